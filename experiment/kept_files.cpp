#include "experiment/kept_files.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <fmt/format.h>
#include <fstream>
#include <unistd.h>

#include "experiment/result.hpp"
#include "support/error.hpp"
#include "support/privacy.hpp"

namespace parley::experiment {
namespace {

constexpr const char* kEarlierMark = ".parley";

// One more than the highest, so that the numbers keep their order when a user deletes some.
std::filesystem::path make_numbered_folder(const std::filesystem::path& parent) {
  create_directories(parent);
  std::ofstream(parent / kEarlierMark).flush();
  std::uint64_t highest = 0;
  for (const auto& entry : std::filesystem::directory_iterator(parent)) {
    const std::string name = entry.path().filename();
    std::uint32_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    highest = std::max<std::uint64_t>(highest, number);
  }
  while (!create_directory(parent / std::to_string(++highest))) continue;
  return parent / std::to_string(highest);
}

}  // namespace

void write_atomically(const std::filesystem::path& path, std::string_view text, bool syncs) {
  std::error_code ignored;  // opening tells
  create_directories(path.parent_path(), ignored);
  const std::filesystem::path part = path.parent_path() / ("." + path.filename().string() + ".part");
  const std::unique_ptr<FILE, int (*)(FILE*)> file(std::fopen(part.c_str(), "we"), &std::fclose);
  if (file != nullptr && std::fwrite(text.data(), 1, text.size(), file.get()) == text.size() &&
      std::fflush(file.get()) == 0 && (!syncs || fsync(fileno(file.get())) == 0) &&
      std::rename(part.c_str(), path.c_str()) == 0)
    return;
  const std::string reason = std::generic_category().message(errno);
  remove(part, ignored);
  throw EnvironmentError(fmt::format("cannot write {}: {}", path.string(), reason));
}

std::filesystem::path move_aside(std::vector<std::filesystem::path> files) {
  std::error_code absent;
  std::erase_if(files, [&](const std::filesystem::path& file) { return !is_regular_file(file, absent); });
  if (files.empty()) return {};
  return move_aside_within(files.front().parent_path(), files);
}

std::filesystem::path move_aside_within(const std::filesystem::path& out, std::vector<std::filesystem::path> paths) {
  std::error_code absent;
  std::erase_if(paths, [&](const std::filesystem::path& path) { return !exists(path, absent); });
  if (paths.empty()) return {};
  try {
    std::filesystem::path folder = make_numbered_folder(out / "earlier");
    for (const std::filesystem::path& path : paths) {
      const std::filesystem::path target = folder / path.lexically_relative(out);
      create_directories(target.parent_path());
      if (!exists(target)) rename(path, target);  // it may be listed twice
    }
    return folder;
  } catch (const std::filesystem::filesystem_error& error) {
    throw EnvironmentError(fmt::format("cannot move the earlier {} aside: {}; choose another folder with --out",
                                       paths.front().string(), error.code().message()));
  }
}

bool has_other_text(const std::filesystem::path& file, std::string_view text) {
  std::error_code absent;
  if (!is_regular_file(file, absent)) return false;
  std::ifstream in(file, std::ios::binary);
  return !std::equal(text.begin(), text.end(), std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>());
}

bool is_sample_trace(const std::filesystem::path& file) {
  const std::string name = file.filename();
  const auto has = [&](const char* word) { return name.find(word) != std::string::npos; };
  return (name.starts_with("simulate") || name.starts_with("explore")) && name.ends_with(".trace.jsonl") &&
         !has("counterexample") && !has("violation");
}

// The files of one result belong together, so all move if one must.
void make_way_for(const VerbResult& result, const std::filesystem::path& folder) {
  std::error_code absent;
  std::vector<std::filesystem::path> files;
  for (const KeptTrace& kept : result.traces)
    if (is_regular_file(folder / kept.name, absent) && (kept.counterexample || !is_sample_trace(kept.name)))
      std::ranges::move(files_of_trace(folder / kept.name), std::back_inserter(files));
  const auto differs = [&](const KeptFile& kept) { return has_other_text(folder / kept.name, kept.text); };
  if (files.empty() && std::ranges::none_of(result.files, differs)) return;
  for (const KeptFile& kept : result.files) files.push_back(folder / kept.name);
  std::erase_if(files, [&](const std::filesystem::path& file) { return !is_regular_file(file, absent); });
  move_aside_within(folder, files);
}

std::vector<std::filesystem::path> findings_below(const std::filesystem::path& folder, std::string_view ending) {
  std::vector<std::filesystem::path> files;
  for (std::filesystem::recursive_directory_iterator entry(folder); entry != end(entry); ++entry) {
    const std::string name = entry->path().filename();
    if (name == "earlier" && exists(entry->path() / kEarlierMark)) entry.disable_recursion_pending();
    if (name.ends_with(ending) && !name.starts_with('.')) files.push_back(entry->path());
  }
  std::ranges::sort(files);
  std::ranges::for_each(files, support::inherit_privacy);
  return files;
}

std::vector<std::filesystem::path> files_of_trace(const std::filesystem::path& trace) {
  const std::string stem = trace.parent_path() / trace.stem().stem();
  return {trace, stem + ".html", stem + ".scenario", stem + ".edn"};
}

}  // namespace parley::experiment
