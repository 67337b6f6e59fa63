#include "modules/build_cache.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <optional>
#include <sodium.h>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

#include "experiment/result.hpp"
#include "modules/toolchain.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"

namespace parley::modules {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kMovableMark = "<source>/";

fs::path cache_folder() {
  for (const auto& [variable, below] :
       {std::pair{"PARLEY_CACHE", ""}, {"XDG_CACHE_HOME", "parley"}, {"HOME", ".cache/parley"}})
    if (const char* value = secure_getenv(variable); value != nullptr && *value != '\0')
      return fs::absolute(value) / below;
  throw EnvironmentError("no folder for compiled code: set PARLEY_CACHE or HOME");
}

// Unlike read_file, of any size.
std::optional<std::string> regular_file_bytes(const fs::path& file) {
  std::error_code error;
  const std::uintmax_t size = fs::file_size(file, error);
  if (error) return std::nullopt;
  std::string bytes(size, '\0');
  if (!std::ifstream(file, std::ios::binary).read(bytes.data(), std::ssize(bytes))) return std::nullopt;
  return bytes;
}

std::string digest_of_bytes(std::string_view bytes) {
  [[maybe_unused]] static const int status = sodium_init();  // selects the fastest implementation
  std::array<unsigned char, 16> digest{};
  crypto_generichash(digest.data(), digest.size(), reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                     nullptr, 0);
  std::array<char, 33> text{};
  return sodium_bin2hex(text.data(), text.size(), digest.data(), digest.size());
}

}  // namespace

std::string digest_of(const std::vector<std::string>& parts) {
  std::string all;
  for (const std::string& part : parts) all.append(std::to_string(part.size())).append(":").append(part);
  return digest_of_bytes(all);
}

std::string digest_of_file(const fs::path& file) {
  if (const std::optional<std::string> bytes = regular_file_bytes(file)) return digest_of_bytes(*bytes);
  throw EnvironmentError("cannot read " + file.string());
}

std::vector<std::string> parse_dependencies(std::string_view rule) {
  std::vector<std::string> files(1);
  for (std::size_t at = rule.find(':') + 1; at < rule.size(); ++at) {
    const std::string_view two = rule.substr(at, 2);
    if (two == "\\ " || two == "\\\t" || two == "\\#" || two == "\\:" || two == "$$") {
      files.back() += rule[++at];
    } else if (two == "\\\n" || rule[at] == ' ' || rule[at] == '\n') {
      files.emplace_back();
    } else {
      files.back() += rule[at];
    }
  }
  std::erase(files, "");
  return files;
}

BuildCache::BuildCache(const fs::path& movable) : folder_(cache_folder()), movable_(movable / "") {
  if (!fs::exists(folder_)) {
    fs::create_directories((folder_ / "").parent_path().parent_path());
    mkdir(folder_.c_str(), S_IRWXU);
  }
  struct stat status {};
  std::string drafts = folder_ / "draft-XXXXXX";
  // The program runs what it finds here.
  if (stat(folder_.c_str(), &status) != 0 || status.st_uid != geteuid() ||
      (status.st_mode & (S_IWGRP | S_IWOTH)) != 0 || mkdtemp(drafts.data()) == nullptr)
    throw EnvironmentError("the cache " + folder_.string() +
                           " must be a folder that only you can write to; choose another with PARLEY_CACHE");
  drafts_ = drafts;
}

BuildCache::~BuildCache() {
  std::error_code ignored;
  fs::remove_all(drafts_, ignored);
}

void BuildCache::publish(const std::string& draft_name, const std::string& name, bool replaces) const {
  const int descriptor = open(draft(draft_name).c_str(), O_RDONLY | O_CLOEXEC);
  const bool synced = descriptor >= 0 && fsync(descriptor) == 0;
  if (descriptor >= 0) close(descriptor);
  if (!synced) throw EnvironmentError("cannot write to the cache " + folder_.string());
  fs::create_directories(entry(name).parent_path());
  // A file system without hard links gets the rename.
  if (!replaces && (link(draft(draft_name).c_str(), entry(name).c_str()) == 0 || errno == EEXIST))
    fs::remove(draft(draft_name));
  else
    fs::rename(draft(draft_name), entry(name));
}

fs::path BuildCache::write(const std::string& name, std::string_view text) const {
  if (!fs::exists(entry(name))) {
    experiment::write_text(draft("text"), std::string(text));
    publish("text", name);
  }
  return entry(name);
}

std::string BuildCache::list_paths(const std::vector<std::string>& paths) const {
  std::string list;
  for (std::string path : paths) {
    if (!movable_.empty() && path.starts_with(movable_)) path.replace(0, movable_.size(), kMovableMark);
    list.append(path).append("\n");
  }
  return list;
}

std::vector<std::string> BuildCache::read_paths(const std::string& list) const {
  std::vector<std::string> paths;
  std::istringstream lines(list);
  for (std::string path; std::getline(lines, path); paths.push_back(path))
    if (path.starts_with(kMovableMark)) path.replace(0, kMovableMark.size(), movable_);
  return paths;
}

BuildCache::Object BuildCache::identify(const std::string& key, std::vector<std::string> inputs,
                                        const std::vector<std::string>& search_path,
                                        std::vector<std::string>& consulted) const {
  Object object{{}, std::move(inputs)};
  HeaderLookups lookups(search_path);
  const std::string generated = folder_ / "";
  std::vector<std::string> digests;
  for (const std::string& input : object.inputs) {
    const std::optional<std::string> text = regular_file_bytes(input);
    if (!text) return {};
    lookups.add(input, *text);
    digests.push_back(digest_of_bytes(*text));
    if (!input.starts_with(generated)) object.contents.push_back(input.substr(input.rfind('/') + 1) + digests.back());
  }
  consulted = lookups.candidates();
  consulted.insert(consulted.end(), object.inputs.begin(), object.inputs.end());
  object.file = entry(digest_of({key, list_paths(consulted), digest_of(digests)}) + ".o");
  return object;
}

BuildCache::Object BuildCache::find_object(const std::string& key, const std::vector<std::string>& search_path) const {
  if (!fs::exists(entry(key + ".read"))) return {};
  std::vector<std::string> consulted;
  Object object = identify(key, read_paths(support::read_file(entry(key + ".read"))), search_path, consulted);
  if (!fs::exists(object.file)) return {};
  return object;
}

BuildCache::Object BuildCache::keep_object(const std::string& key, fs::file_time_type started,
                                           const std::vector<std::string>& search_path) const {
  std::vector<std::string> consulted;
  Object object = identify(key, parse_dependencies(support::read_file(draft(key + ".d"))), search_path, consulted);
  const std::string name = object.file.filename();
  if (name.empty()) return {};
  // After hashing, so that no edit falls between the check and the digest. Later times come from a skewed clock.
  const fs::file_time_type hashed = now();
  for (const std::string& input : consulted)
    if (const auto modified = fs::last_write_time(input); modified > started && modified <= hashed) return {};
  // Two copies of a folder make objects that are equally good, but each fits only its own notes. So the first stays.
  if (fs::exists(draft(key + ".gcno"))) publish(key + ".gcno", digest_of_file(draft(key + ".o")) + ".gcno");
  publish(key + ".o", name, false);
  experiment::write_text(draft(key + ".read"), list_paths(object.inputs));
  publish(key + ".read", key + ".read");
  return object;
}

fs::path BuildCache::notes_of(const Object& object) const {
  return entry(digest_of_file(object.file) + ".gcno");
}

fs::file_time_type BuildCache::now() const {
  experiment::write_text(draft("clock"), "\n");
  return fs::last_write_time(draft("clock"));
}

}  // namespace parley::modules
