// The pages that a write-ahead log refers to (large_maps.hpp), each written once, in append-only files beside it:
//   pages-N.dat   records of   length u32 | digest 32 | the page's encoding
// Pages are durable before the log entry that names them is written, so a torn record is never referenced. When enough
// has been written, the log's next snapshot also moves the live pages out of files that are mostly garbage.
//
// Thread safety: one thread at a time, except for take_snapshot_request().
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "net/tcp/file.hpp"
#include "protocols/core/pages/paged_map.hpp"

namespace parley::tcp {

class PageFiles {
 public:
  // Throws EnvironmentError. REQUIRES: the caller holds the folder's lock.
  explicit PageFiles(std::string folder);

  // Recovery. Maps that are loaded share their common pages. Throws InputError for a missing or damaged page.
  PagedMap load(const pages::Digest& root);
  void end_recovery();

  // Makes the maps durable; returns 0 or an errno. After ENOSPC the same call may be repeated.
  // With `is_snapshot`, they are all that the next log file refers to, and drop_garbage() follows once it is durable.
  [[nodiscard]] int write(std::span<const PagedMap> maps, bool is_snapshot);
  void drop_garbage();

  // Whether a snapshot would free much space. True once per request.
  bool take_snapshot_request() { return wants_snapshot_.load() && wants_snapshot_.exchange(false); }

 private:
  struct Place {
    std::uint32_t file = 0;
    std::uint32_t length = 0;
    std::uint64_t offset = 0;
  };
  struct Appender;

  std::string path_of(std::uint32_t file) const;
  void scan(std::uint32_t file);
  pages::PagePtr load_page(const pages::Digest& digest, int height);
  std::uint64_t total_bytes() const;
  bool has_much_garbage() const;
  void mark(const pages::Page& page, pages::ByDigest<Place>& live) const;
  void forget_garbage(std::span<const PagedMap> maps);
  bool open_file();
  bool append_page(const pages::Page& page, Appender& appender);

  std::string folder_;
  pages::ByDigest<Place> stored_;                 // with a page, all below it
  std::map<std::uint32_t, std::uint64_t> sizes_;  // by file
  std::vector<std::uint32_t> garbage_;            // files that only the old log needs
  File current_;                                  // the last of sizes_, if this process appends to it
  std::uint64_t cleaned_bytes_ = 0;               // total_bytes() after the last cleaning
  bool is_cleaning_ = false;
  std::atomic<bool> wants_snapshot_ = false;

  // Recovery only.
  std::map<std::uint32_t, File> readers_;
  std::unordered_multimap<pages::Digest, Place, pages::DigestHash> found_;
  pages::ByDigest<std::weak_ptr<pages::Page>> loaded_;
};

}  // namespace parley::tcp
