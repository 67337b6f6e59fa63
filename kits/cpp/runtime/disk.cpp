#include "disk.hpp"

#include <algorithm>
#include <ranges>

#include "../context.hpp"
#include "state.hpp"

namespace parley::kit::detail {
namespace {

constexpr std::int64_t kSectorBytes = 512;
constexpr std::int64_t kPageBytes = 4096;

bool is_of_name(const DiskChange& change) {
  return change.action >= DiskAction::kCreate && change.action <= DiskAction::kRename;
}

bool is_of_data(const DiskChange& change) {
  return change.action == DiskAction::kWrite || change.action == DiskAction::kTruncate;
}

std::int64_t end_of(const DiskChange& change) {
  return change.offset + std::ssize(change.data);
}

// A synced write saves the file's size, and the writes that share a page with it.
bool is_saved_by(const DiskChange& change, const DiskChange& sync) {
  const bool is_of_file = is_of_data(change) && change.file == sync.file;
  if (sync.action == DiskAction::kSync)
    return sync.file == 0 || is_of_file || change.from.folder == sync.file || change.to.folder == sync.file;
  const auto reaches = [](const DiskChange& one, const DiskChange& other) {
    return end_of(one) > other.offset / kPageBytes * kPageBytes;
  };
  return is_of_file && (change.action == DiskAction::kTruncate || (reaches(change, sync) && reaches(sync, change)));
}

}  // namespace

Disk::Disk(std::string_view journal) {
  if (journal.empty()) return;
  checksum_ = checksum_of(0, journal);
  Changes changes;
  std::vector<std::size_t> unsynced;
  for (DiskChange& change : load<Changes>(journal)) {
    allocate(change);
    if (change.action == DiskAction::kStart) ++earlier_starts_;
    if (change.action == DiskAction::kSync || change.is_synced)
      std::erase_if(unsynced, [&](std::size_t at) { return changes[at].is_synced = is_saved_by(changes[at], change); });
    if (change.action == DiskAction::kPowerCut) {
      Reader draws{{reinterpret_cast<const char*>(change.data.data()), change.data.size()}};
      changes = cut_power(
          std::move(changes), [&](std::uint64_t /*bound*/) { return draws.number(); }, false);
      unsynced.clear();
    }
    if (!is_of_name(change) && !is_of_data(change)) continue;
    if (!change.is_synced) unsynced.push_back(changes.size());
    changes.push_back(std::move(change));
  }
  if (!unsynced.empty() && choose(4) != 0) {  // else only the process was killed
    std::string draws;
    const auto draw = [&](std::uint64_t bound) {
      const std::uint64_t drawn = choose(bound);
      put_number(draws, drawn);
      return drawn;
    };
    changes = cut_power(std::move(changes), draw, true);
    this->journal({.action = DiskAction::kPowerCut, .data = {draws.begin(), draws.end()}});
  }
  for (const DiskChange& change : changes) apply(change);
}

std::uint64_t Disk::change(DiskChange change) {
  if (change.action <= DiskAction::kMkdir) change.file = inodes_.size() + 1;
  journal(change);
  allocate(change);
  apply(change);
  return change.file;
}

std::uint64_t Disk::root_of(const std::string& path) const {
  const auto found = roots_.find(path);
  return found == roots_.end() ? 0 : found->second;
}

std::string Disk::fingerprint() const {
  if (checksum_ == 0 && open_files.empty()) return {};
  std::string all = encoding_of(std::pair(checksum_, temporary_names));
  for (const auto& [number, open] : open_files)
    put_all(all, std::tie(number, open->file, open->path, open->flags, open->offset, open->listed));
  return all;
}

void Disk::journal(const DiskChange& change) {
  const std::string list_of_one = '\1' + encoding_of(change);
  act(Item::kPersist, 0, 0, list_of_one);
  checksum_ = checksum_of(checksum_, list_of_one);
}

void Disk::allocate(const DiskChange& change) {
  if (change.action > DiskAction::kMkdir) return;
  inodes_.push_back({change.to.name, change.action != DiskAction::kCreate});
  if (change.action == DiskAction::kRoot) roots_[change.to.name] = change.file;
}

void Disk::apply(const DiskChange& change) {
  if (change.from.folder != 0) inode(change.from.folder).names.erase(change.from.name);
  if (change.to.folder != 0) inode(change.to.folder).names[change.to.name] = change.file;
  if (!is_of_data(change)) return;
  Inode& file = inode(change.file);
  const auto end = static_cast<std::size_t>(end_of(change));
  if (change.action == DiskAction::kTruncate && end < file.data.size() && file.mirror != nullptr)
    std::fill(file.mirror.get() + end, file.mirror.get() + file.data.size(), 0);
  if (change.action == DiskAction::kTruncate || end > file.data.size()) file.data.resize(end);
  std::ranges::copy(change.data, file.data.begin() + change.offset);
  if (file.mirror != nullptr) std::ranges::copy(change.data, file.mirror.get() + change.offset);
}

// Changes of one name stay in order, and so do moves between folders with the changes of folders.
void Disk::keep_names(Changes& changes, const Draw& draw) {
  std::set<FolderEntry> needed;
  bool needs_folders = false;
  bool needs_moves = false;
  for (DiskChange& change : std::views::reverse(changes)) {
    if (!is_of_name(change)) continue;
    const bool is_of_folder = is_folder(change.file);
    const bool is_move = change.action == DiskAction::kRename && change.from.folder != change.to.folder;
    change.is_synced = change.is_synced || needed.contains(change.from) || needed.contains(change.to) ||
                       (is_of_folder && needs_folders) || (is_move && needs_moves) || draw(2) == 0;
    if (!change.is_synced) continue;
    for (const FolderEntry& entry : {change.from, change.to})
      if (entry.folder != 0) needed.insert(entry);
    needs_folders |= is_move;
    needs_moves |= is_of_folder;
  }
}

// Gives what remains, all of it synced. Of each file's unsynced writes a prefix remains, which may be torn. A draw of 0
// loses nothing.
Disk::Changes Disk::cut_power(Changes changes, const Draw& draw, bool is_new) {
  constexpr std::array kActions{"Root", "Create", "Mkdir", "Link", "Remove", "Rename", "Write", "Truncate"};
  const auto lose = [&](const DiskChange& change, const std::string& part) {
    if (is_new)
      explain("disk", part + " unsynced " + kActions[static_cast<std::size_t>(change.action)] + " of " +
                          inode(change.file).label);
  };
  keep_names(changes, draw);
  std::map<std::uint64_t, std::uint64_t> prefixes;  // by file
  std::set<std::uint64_t> torn;
  for (const DiskChange& change : changes)
    if (is_of_data(change) && !change.is_synced) ++prefixes[change.file];
  for (auto& [file, count] : prefixes) {
    count -= draw(count + 1);
    if (count > 0 && draw(3) == 2) torn.insert(file);
  }
  Changes kept;
  for (DiskChange& change : changes) {
    if (!change.is_synced && (is_of_name(change) || prefixes[change.file] == 0)) {
      lose(change, "an");
      continue;
    }
    if (!change.is_synced) --prefixes[change.file];
    if (std::exchange(change.is_synced, true) || change.action != DiskAction::kWrite || !torn.contains(change.file)) {
      kept.push_back(std::move(change));
      continue;
    }
    for (std::int64_t from = change.offset, until = 0; from < end_of(change); from = until) {
      until = std::min(end_of(change), (from / kSectorBytes + 1) * kSectorBytes);
      const Bytes sector(change.data.begin() + (from - change.offset), change.data.begin() + (until - change.offset));
      if (draw(2) == 0)
        kept.push_back({DiskAction::kWrite, change.file, {}, {}, from, sector, true});
      else
        lose(change, "a sector of an");
    }
  }
  return kept;
}

}  // namespace parley::kit::detail
