// Rebuilds maps from their root digests, one height at a time from the top. Subtrees that are here already are not
// asked for, and every page is checked against the digest that named it (as in Castro and Liskov's hierarchical state
// transfer). No I/O: page_transfer.hpp carries the requests.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "net/wire/bytes.hpp"
#include "protocols/core/pages/page.hpp"

namespace parley::tcp {

class PageFetch {
 public:
  // What an abandoned fetch leaves for the next one.
  struct Leaves {
    pages::ByDigest<pages::PagePtr> pages;
    std::uint64_t memory = 0;
  };
  enum class Result : std::uint8_t { kTaken, kUnasked, kMalformed };

  // `local` are roots of maps that may share pages with the wanted ones.
  PageFetch(const std::vector<pages::Digest>& roots, std::vector<pages::PagePtr> local, Leaves leaves);

  // In the order in which take() accepts them. Empty when all have come.
  const std::deque<pages::Digest>& wanted() const { return wanted_; }
  Result take(ByteView bytes);  // untrusted

  // An estimate of what the received pages occupy. Inherited leaves count once they turn out to be wanted.
  std::uint64_t memory() const { return inner_memory_ + (height_ == 0 ? leaves_.memory : 0); }

  // The root with that digest; null if its tree is malformed. REQUIRES: wanted() is empty.
  pages::PagePtr root(const pages::Digest& digest);
  Leaves take_leaves() { return std::move(leaves_); }

 private:
  void begin_height();
  pages::PagePtr find(const pages::Digest& digest) const;

  int height_ = pages::kRootHeight + 1;
  std::deque<pages::Digest> wanted_;
  std::vector<pages::Digest> next_;        // named by the pages that were received at this height
  std::vector<pages::PagePtr> local_;      // one height below, under local pages that matched nothing
  pages::ByDigest<pages::PagePtr> whole_;  // local or assembled pages
  std::vector<std::pair<pages::Digest, pages::PageBody>> inner_;  // received, and not yet assembled
  Leaves leaves_;
  std::uint64_t inner_memory_ = 0;
};

}  // namespace parley::tcp
