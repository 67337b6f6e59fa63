#include "experiment/modules/build_cache.hpp"

#include <array>
#include <cstdlib>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include "experiment/result.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

namespace fs = std::filesystem;

fs::path cache_folder() {
  for (const auto& [variable, below] :
       {std::pair{"PARLEY_CACHE", ""}, {"XDG_CACHE_HOME", "parley"}, {"HOME", ".cache/parley"}})
    if (const char* value = secure_getenv(variable); value != nullptr && *value != '\0')
      return fs::absolute(value) / below;
  throw EnvironmentError("no folder for compiled code: set PARLEY_CACHE or HOME");
}

// Empty if an input is missing.
std::string object_name(const std::string& key, const std::vector<std::string>& inputs) {
  std::vector<std::string> parts{key};
  for (const std::string& input : inputs) {
    if (!fs::is_regular_file(input)) return {};
    parts.push_back(input);
    parts.push_back(faults::read_file(input));
  }
  return digest_of(parts) + ".o";
}

}  // namespace

std::string digest_of(const std::vector<std::string>& parts) {
  std::string all;
  for (const std::string& part : parts) all.append(std::to_string(part.size())).append(":").append(part);
  std::array<unsigned char, 16> digest{};
  crypto_generichash(digest.data(), digest.size(), reinterpret_cast<const unsigned char*>(all.data()), all.size(),
                     nullptr, 0);
  return fmt::format("{:02x}", fmt::join(digest, ""));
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

BuildCache::BuildCache() : folder_(cache_folder()) {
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

void BuildCache::publish(const std::string& draft_name, const std::string& name) const {
  const int descriptor = open(draft(draft_name).c_str(), O_RDONLY | O_CLOEXEC);
  const bool synced = descriptor >= 0 && fsync(descriptor) == 0;
  if (descriptor >= 0) close(descriptor);
  if (!synced) throw EnvironmentError("cannot write to the cache " + folder_.string());
  fs::create_directories(entry(name).parent_path());
  fs::rename(draft(draft_name), entry(name));
}

fs::path BuildCache::write(const std::string& name, std::string_view text) const {
  if (!fs::exists(entry(name))) {
    write_text(draft("text"), std::string(text));
    publish("text", name);
  }
  return entry(name);
}

BuildCache::Object BuildCache::find_object(const std::string& key) const {
  if (!fs::exists(entry(key + ".d"))) return {};
  std::vector<std::string> inputs = parse_dependencies(faults::read_file(entry(key + ".d")));
  const std::string name = object_name(key, inputs);
  if (name.empty() || !fs::exists(entry(name))) return {};
  return {entry(name), std::move(inputs)};
}

BuildCache::Object BuildCache::keep_object(const std::string& key, fs::file_time_type started) const {
  std::vector<std::string> inputs = parse_dependencies(faults::read_file(draft(key + ".d")));
  const std::string name = object_name(key, inputs);
  if (name.empty()) return {};
  // After hashing, so that no edit falls between the check and the digest. Later times come from a skewed clock.
  const fs::file_time_type hashed = now();
  for (const std::string& input : inputs)
    if (const auto modified = fs::last_write_time(input); modified > started && modified <= hashed) return {};
  if (fs::exists(draft(key + ".gcno"))) publish(key + ".gcno", name + ".gcno");
  publish(key + ".o", name);
  publish(key + ".d", key + ".d");
  return {entry(name), std::move(inputs)};
}

fs::file_time_type BuildCache::now() const {
  write_text(draft("clock"), "\n");
  return fs::last_write_time(draft("clock"));
}

}  // namespace parley::cli
