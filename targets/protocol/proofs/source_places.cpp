#include "targets/protocol/proofs/source_places.hpp"

#include <algorithm>
#include <charconv>
#include <dlfcn.h>
#include <fstream>
#include <sstream>

#include "modules/tool.hpp"
#include "support/cpp_tokens.hpp"

namespace parley::targets {
namespace {

// 0 if the line lacks the word, and most where it looks like the word's declaration.
int likeness_to_declaration(std::string_view line, std::string_view word) {
  support::CppTokens tokens(line);
  int likeness = 0;
  for (std::string_view before, token; !(token = tokens.next()).empty(); before = token)
    if (token == word) likeness = std::max(likeness, before == "struct" || before == "void" ? 2 : 1);
  return likeness;
}

bool has_any(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [text](std::string_view part) { return text.contains(part); });
}

// "clamp" of "_ZSt5clampImE...", and "__sort_fn" of "_ZNKSt6ranges9__sort_fnclI...".
std::string_view library_name_in(std::string_view mangled) {
  for (;;) {
    mangled.remove_prefix(std::min(mangled.find_first_of("0123456789"), mangled.size()));
    std::size_t length = 0;
    mangled = {std::from_chars(mangled.begin(), mangled.end(), length).ptr, mangled.end()};
    const std::string_view name = mangled.substr(0, length);
    if (name != "ranges" && name != "__detail") return name;
    mangled.remove_prefix(name.size());
  }
}

// Whether the function only chooses a method or a capacity by size.
bool is_scalable(std::string_view function, std::string_view file) {
  const std::string_view name = library_name_in(function);
  if (file.contains("/ranges_algo.h")) return has_any(name, {"sort", "heap", "merge", "select", "nth_element"});
  if (file.contains("/stl_algo.h")) return !has_any(name, {"min", "max", "clamp"});
  return has_any(file, {"/stl_heap.h", "deque", "bvector", "hashtable", "basic_string"});
}

}  // namespace

SourcePlaces::SourcePlaces(const modules::SourceFolder& folder) : files_{folder.protocol} {
  files_.insert(files_.end(), folder.headers.begin(), folder.headers.end());
  files_.insert(files_.end(), folder.sources.begin(), folder.sources.end());
}

derive::SourceLine SourcePlaces::of_word(std::string_view word) {
  if (const auto known = words_.find(word); known != words_.end()) return known->second;
  derive::SourceLine best{files_.front(), 1};
  int most = 0;
  for (const std::filesystem::path& file : files_) {
    std::ifstream in(file);
    std::size_t number = 1;
    for (std::string line; std::getline(in, line); ++number)
      if (const int likeness = likeness_to_declaration(line, word); likeness > most) {
        best = {file, number};
        most = likeness;
      }
  }
  return words_[std::string(word)] = best;
}

const std::string& SourcePlaces::lines_of(std::span<void* const> stack) {
  std::vector<std::string> command{"addr2line", "--inlines", "--functions", "--exe", build};
  const std::size_t without_addresses = command.size();
  for (void* const address : stack)
    // One byte back is within the call, and not after it.
    if (Dl_info module{}; dladdr(address, &module) != 0 && build == module.dli_fname)
      command.push_back(fmt::format("{:#x}", static_cast<char*>(address) - static_cast<char*>(module.dli_fbase) - 1));
  const auto [entry, is_new] = stacks_.try_emplace(command);
  if (is_new && command.size() > without_addresses) entry->second = modules::run_until_stopped(command, nullptr).output;
  return entry->second;
}

std::optional<derive::SourceLine> SourcePlaces::of_stack(std::span<void* const> stack) {
  return first_in(lines_of(stack));
}

std::optional<derive::SourceLine> SourcePlaces::of_comparison(std::span<void* const> stack) {
  std::istringstream lines(lines_of(stack));
  for (std::string function, line; std::getline(lines, function) && std::getline(lines, line);) {
    if (auto place = first_in(line)) return place;
    if (is_scalable(function, line) || !has_any(line, {"/c++/", "/boost/", "/derive/cpp/"})) break;
  }
  return std::nullopt;
}

derive::SourceLine SourcePlaces::shown(derive::SourceLine place) {
  if (place.file.starts_with(working_folder_)) place.file.erase(0, working_folder_.size());
  return place;
}

std::optional<derive::SourceLine> SourcePlaces::first_in(std::string_view output) const {
  std::optional<derive::SourceLine> first;
  std::size_t least = output.size();
  for (const std::filesystem::path& file : files_) {
    const std::string start = file.string() + ':';
    for (std::size_t at = 0; (at = output.find(start, at)) < least; ++at) {
      const std::string_view rest = output.substr(at + start.size());
      std::size_t line = 0;
      std::from_chars(rest.data(), rest.data() + rest.size(), line);
      if (line == 0) continue;
      first = {file, line};
      least = at;
    }
  }
  return first;
}

}  // namespace parley::targets
