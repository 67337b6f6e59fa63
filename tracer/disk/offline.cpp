#include "tracer/disk/offline.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fnmatch.h>

#include "tracer/disk/disk.hpp"

namespace parley::tracer {

void replace_contents(const std::filesystem::path& folder, const std::filesystem::path& source) {
  create_directories(folder);
  for (const auto& entry : std::filesystem::directory_iterator(folder)) remove_all(entry.path());
  std::map<ino_t, std::filesystem::path> copies;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(source)) {
    const std::filesystem::path target = folder / entry.path().lexically_relative(source);
    struct stat status {};
    granted(lstat(entry.path().c_str(), &status), "lstat");
    if (const auto [first, is_new] = copies.try_emplace(status.st_ino, target); !is_new) {
      create_hard_link(first->second, target);
    } else if (S_ISDIR(status.st_mode)) {
      create_directory(target, entry.path());
    } else if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode)) {
      granted(mknod(target.c_str(), status.st_mode, 0), "mknod");
    } else {
      std::filesystem::copy(entry.path(), target, std::filesystem::copy_options::copy_symlinks);
    }
  }
}

// Only in a word other than zero: most of a preallocated file is never read, but the high bytes of a length are.
std::string flip_bit(const std::filesystem::path& folder, const char* pattern, std::span<char* const> spared, Rng rng) {
  namespace fs = std::filesystem;
  constexpr long kWord = 8;
  const auto draw_from = [&rng](const auto& all) {
    return std::next(all.begin(), static_cast<long>(rng.below(all.size())));
  };
  std::set<std::string> names;
  for (const auto& entry : fs::recursive_directory_iterator(folder))
    if (const std::string name = entry.path().lexically_relative(folder);
        is_regular_file(entry.symlink_status()) && fnmatch(pattern, name.c_str(), 0) == 0)
      names.insert(name);
  for (const char* name : spared) names.erase(name);
  while (!names.empty()) {
    const std::string name = names.extract(draw_from(names)).value();
    const Descriptor file(open((folder / name).c_str(), O_RDWR | O_CLOEXEC));
    const DiskModel::Contents contents = differences(file.get(), {});
    if (contents.pages.empty()) continue;
    const auto& [number, page] = *draw_from(contents.pages);
    const std::size_t used = std::min(page->size(), file_size(folder / name) - number * page->size());
    std::size_t at = 0;
    do at = rng.below(used);
    while (std::ranges::count(std::span(*page).subspan(at - at % kWord, kWord), 0) == kWord);
    const auto byte = static_cast<char>((*page)[at] ^ 1 << rng.below(8));
    const auto offset = static_cast<off_t>(number * page->size() + at);
    granted(pwrite(file.get(), &byte, 1, offset), "a write");
    return fmt::format("a bit flips in byte {} of {}", offset, name);
  }
  return {};
}

}  // namespace parley::tracer
