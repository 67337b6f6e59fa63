// Where a node keeps what it persists (docs/embedding.md). The node releases nothing that depends on a write until the
// storage has reported it durable. With transport.hpp, this is what a program implements to put a node on its own disk
// and network. memory.cpp has versions of both that need no operating system.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "protocols/core/ids.hpp"

namespace parley::runtime {

// The node makes one call at a time.
class Storage {
 public:
  struct Records {
    std::optional<std::vector<std::byte>> snapshot;  // stands for all records before it
    std::vector<std::vector<std::byte>> entries;
    bool is_copy = false;  // of load(): they come from a backup, so later ones may be missing
  };

  // A node that starts from another's records would break its own promises.
  struct Owner {
    std::string cluster;  // with the protocol's name
    ProcessId node;
    friend bool operator==(const Owner&, const Owner&) = default;
  };

  virtual ~Storage() = default;

  // The last snapshot and the entries since, in order. The node's constructor calls it, and passes on what it throws.
  // It must first wait for a write that an earlier node has left unfinished.
  virtual Records load(const Owner& owner) = 0;

  // Adds the records, and calls `done` from any thread once they are durable. The next write comes after that. A crash
  // may keep any prefix of the records, but no part of one. An error stops the node.
  virtual void write(Records records, std::function<void(std::error_code)> done) = 0;
};

// Outlives a node, but not the program. It belongs to the first owner that loads it. Thread-safe.
class MemoryStorage : public Storage {
 public:
  Records load(const Owner& owner) override;
  void write(Records records, std::function<void(std::error_code)> done) override;

 private:
  std::mutex mutex_;
  std::optional<Owner> owner_;
  Records kept_;
};

// The log of NodeOptions::folder as a storage, for one of your own to build on. It has the same format and the same
// checks for damage and ownership, and writes on a thread of its own. It locks the folder from load() until it is gone.
class DiskStorage : public Storage {
 public:
  explicit DiskStorage(std::filesystem::path folder);
  ~DiskStorage() override;
  DiskStorage(const DiskStorage&) = delete;
  DiskStorage& operator=(const DiskStorage&) = delete;

  // Throws InputError for a log that is damaged or another's, and EnvironmentError for a folder that it cannot use.
  Records load(const Owner& owner) override;
  // While the disk is full, it tries again. REQUIRES: load() has returned.
  void write(Records records, std::function<void(std::error_code)> done) override;

 private:
  class Writer;

  std::filesystem::path folder_;
  std::unique_ptr<Writer> writer_;
};

}  // namespace parley::runtime
