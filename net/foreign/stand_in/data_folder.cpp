#include "net/foreign/stand_in/data_folder.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "tracer/system.hpp"

namespace parley::tracer {
namespace {

constexpr std::size_t kBlockBytes = 512;
constexpr std::uintmax_t kMostDataMib = 64;

// A JSON string of any bytes, in which text stays readable.
std::string percent_encoded(std::string_view bytes) {
  std::string text = "\"";
  for (const char byte : bytes) {
    const auto code = static_cast<unsigned char>(byte);
    if (code < ' ' || code > '~' || byte == '%' || byte == '"' || byte == '\\') {
      text += fmt::format("%{:02x}", code);
    } else {
      text += byte;
    }
  }
  return text + '"';
}

std::string percent_decoded(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); at += text[at] == '%' ? 3U : 1U)
    bytes +=
        text[at] == '%' ? static_cast<char>(std::stoi(std::string(text.substr(at + 1, 2)), nullptr, 16)) : text[at];
  return bytes;
}

}  // namespace

void DataFolder::restore(std::string_view storage) {
  for (const auto& entry : std::filesystem::directory_iterator(root_)) remove_all(entry.path());
  known_.clear();
  foreign::for_each_member(storage, [&](std::string_view key, std::string_view value) {
    known_[percent_decoded(key)] = percent_decoded(foreign::string_of(value).value_or(""));
  });
  for (const auto& [key, value] : known_) {
    const std::string name = key.substr(0, key.rfind('/'));
    if (key.ends_with('/')) create_directories(root_ / name);
    if (!key.ends_with("/size")) continue;
    std::string bytes(std::stoul(value), '\0');
    for (std::size_t at = 0; at < bytes.size(); at += kBlockBytes)
      if (const auto block = known_.find(name + "/" + std::to_string(at / kBlockBytes)); block != known_.end())
        bytes.replace(at, block->second.size(), block->second);
    if (!(std::ofstream(root_ / name, std::ios::binary) << bytes << std::flush))
      throw EnvironmentError("cannot get its data back: cannot write " + (root_ / name).string());
  }
}

// Files are compared whole, since a write through mmap leaves no other sign.
std::map<std::string, std::string> DataFolder::scan() const {
  std::map<std::string, std::string> found;
  std::uintmax_t total = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root_)) {
    const std::string prefix = entry.path().lexically_relative(root_).string() + "/";
    if (entry.is_symlink()) throw EnvironmentError("has a symbolic link in $PARLEY_DATA, which cannot be saved");
    if (entry.is_directory()) found[prefix] = "";
    if (!entry.is_regular_file()) continue;
    if (total += entry.file_size(); total > kMostDataMib << 20)
      throw EnvironmentError("has more than " + std::to_string(kMostDataMib) + " MiB in $PARLEY_DATA");
    const std::string bytes = contents_of(entry.path());
    found[prefix + "size"] = std::to_string(bytes.size());
    for (std::size_t at = 0; at < bytes.size(); at += kBlockBytes) {
      const std::string_view block = std::string_view(bytes).substr(at, kBlockBytes);
      const std::size_t used = block.find_last_not_of('\0') + 1;
      if (used > 0) found[prefix + std::to_string(at / kBlockBytes)] = block.substr(0, used);
    }
  }
  return found;
}

std::string DataFolder::changes() {
  const std::map<std::string, std::string> before = std::exchange(known_, scan());
  std::string members;
  const auto add = [&](const std::string& key, const std::string& value) {
    members.append(members.empty() ? "" : ",").append(percent_encoded(key)).append(":").append(value);
  };
  for (const auto& [key, value] : before)
    if (!known_.contains(key)) add(key, "null");
  for (const auto& [key, value] : known_)
    if (const auto old = before.find(key); old == before.end() || old->second != value)
      add(key, percent_encoded(value));
  return members;
}

}  // namespace parley::tracer
