// The per-user cache of compiled code. A file is named by a digest of everything that went into it, is made in a
// private folder and is then renamed into place. So concurrent and interrupted builds need no lock and leave only
// complete entries.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace parley::modules {

std::string digest_of(const std::vector<std::string>& parts);
// Of its content. Throws EnvironmentError.
std::string digest_of_file(const std::filesystem::path& file);

// The prerequisites of the one rule that a compiler's -MD writes.
std::vector<std::string> parse_dependencies(std::string_view rule);

class BuildCache {
 public:
  // Uses $PARLEY_CACHE, else parley/ in the XDG cache folder. Throws EnvironmentError if other users can write there.
  // Files in a `movable` folder are known by their paths within it, so a copy of that folder finds the same objects.
  explicit BuildCache(const std::filesystem::path& movable = {});
  ~BuildCache();
  BuildCache(const BuildCache&) = delete;
  BuildCache& operator=(const BuildCache&) = delete;

  std::filesystem::path entry(const std::string& name) const { return folder_ / name; }
  // A place to make a file before it is renamed to an entry.
  std::filesystem::path draft(const std::string& name) const { return drafts_ / name; }
  // Syncs the draft and makes it the entry. Only with `replaces` does it take the place of one that exists.
  void publish(const std::string& draft_name, const std::string& name, bool replaces = true) const;
  // Writes an entry unless it exists.
  std::filesystem::path write(const std::string& name, std::string_view text) const;

  struct Object {
    std::filesystem::path file;  // empty: not in the cache
    std::vector<std::string> inputs;
    std::vector<std::string> contents = {};  // name and digest of each input from outside the cache
  };
  // The object last compiled under `key`, if none of its inputs has changed or is shadowed on the search path.
  Object find_object(const std::string& key, const std::vector<std::string>& search_path = {}) const;
  // Publishes the draft KEY.o with the inputs that KEY.d lists, unless one was modified while the compiler ran.
  Object keep_object(const std::string& key, std::filesystem::file_time_type started,
                     const std::vector<std::string>& search_path = {}) const;
  // The coverage notes that were written with an object, as the draft KEY.gcno.
  std::filesystem::path notes_of(const Object& object) const;
  // The time that a file written now would have.
  std::filesystem::file_time_type now() const;

 private:
  // The object that these inputs make, and in `consulted` the files that decide its name.
  Object identify(const std::string& key, std::vector<std::string> inputs, const std::vector<std::string>& search_path,
                  std::vector<std::string>& consulted) const;
  // One path on each line, with a mark in place of the movable folder.
  std::string list_paths(const std::vector<std::string>& paths) const;
  std::vector<std::string> read_paths(const std::string& list) const;

  std::filesystem::path folder_;
  std::filesystem::path drafts_;
  std::string movable_;  // empty, or with a final slash
};

}  // namespace parley::modules
