// Power cuts in real time, where only syncs are seen: each file goes back to what it held at its last one. Names are
// durable at once.
#pragma once

#include "net/foreign/tracer/disk.hpp"

namespace parley::tracer {

class SyncedFiles {
 public:
  explicit SyncedFiles(std::filesystem::path root) : root_(std::move(root)) {}

  void sync(const std::filesystem::path& file);
  void sync_all();
  // REQUIRES: no process uses the folder.
  void cut_power();

 private:
  std::vector<std::filesystem::path> files() const;

  std::filesystem::path root_;
  std::map<std::pair<dev_t, ino_t>, DiskModel::Contents> copies_;  // a tmpfs does not reuse the numbers of inodes
};

}  // namespace parley::tracer
