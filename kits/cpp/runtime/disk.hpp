// A node's disk is the journal of its changes, which Parley keeps. A restart decides what a power cut has left of it,
// by the rules of docs/virtual-time.md.
#pragma once

#include <functional>
#include <memory>

#include "../values.hpp"

namespace parley::kit::detail {

inline constexpr std::int64_t kMostFileBytes = 64 << 20;
// Each node's folder for temporary files. It is empty at first, and the same on every machine.
inline constexpr std::string_view kOwnTempFolder = "/parley";

// Traces hold these numbers.
enum class DiskAction : std::uint8_t {
  kRoot,  // a folder of the machine gets a number
  kCreate,
  kMkdir,
  kLink,
  kRemove,
  kRename,
  kWrite,
  kTruncate,
  kSync,  // of all if the file is 0
  kPowerCut,
  kStart  // of a node whose client has written
};

struct FolderEntry {
  std::uint64_t folder = 0;
  std::string name = {};

  friend auto operator<=>(const FolderEntry&, const FolderEntry&) = default;
};

struct DiskChange {
  DiskAction action = DiskAction::kRoot;
  std::uint64_t file = 0;
  FolderEntry from = {};  // the names that it frees and takes
  FolderEntry to = {};
  std::int64_t offset = 0;
  Bytes data = {};  // of a power cut: its draws
  bool is_synced = false;
};

struct Inode {
  std::string label;
  bool is_folder = false;
  Bytes data = {};
  std::map<std::string, std::uint64_t> names = {};
  std::shared_ptr<std::uint8_t> mirror = {};  // shared memory with the same bytes, once the file has been mapped
};

struct OpenFile {
  std::uint64_t file = 0;  // 0 for a folder of the machine
  std::string path;
  int flags = 0;
  std::int64_t offset = 0;
  std::vector<std::string> listed = {};  // of a folder, whose offset counts these
};

class Disk {
 public:
  // Plays the journal, and draws whether the power was cut at its end.
  explicit Disk(std::string_view journal);

  // Journals and applies it. Returns its file, which it may have made.
  std::uint64_t change(DiskChange change);

  Inode& inode(std::uint64_t number) { return inodes_[number - 1]; }
  bool is_folder(std::uint64_t file) { return file != 0 && inode(file).is_folder; }
  // 0 if the node has made nothing in that folder of the machine.
  std::uint64_t root_of(const std::string& path) const;
  std::uint64_t earlier_starts() const { return earlier_starts_; }
  // Of all that the node's later calls depend on.
  std::string fingerprint() const;

  std::map<int, std::shared_ptr<OpenFile>> open_files;
  std::uint64_t temporary_names = 0;

 private:
  using Changes = std::vector<DiskChange>;
  using Draw = std::function<std::uint64_t(std::uint64_t bound)>;

  void journal(const DiskChange& change);
  void allocate(const DiskChange& change);
  void apply(const DiskChange& change);
  void keep_names(Changes& changes, const Draw& draw);
  Changes cut_power(Changes changes, const Draw& draw, bool is_new);

  std::vector<Inode> inodes_;
  std::map<std::string, std::uint64_t> roots_;
  std::uint64_t earlier_starts_ = 0;
  std::uint64_t checksum_ = 0;
};

}  // namespace parley::kit::detail
