// Carries messages that hold large maps. The message goes as a reference (large_maps.hpp), the receiver pulls the pages
// that it lacks, and only then hands the message to its protocol. To the protocol it is one message that was slow, or
// lost. Payloads, after their tag:
//   kRequest  digests               kPages  (length u32, page)..., in the order asked; none: the offer is gone
//   kDone     nothing: the sender may release the pages
//
// One request is in flight, so a transfer needs no buffer beyond one reply. A node fetches from one peer at a time, and
// has one offer open per peer; further such messages to that peer are dropped, as protocols repeat them.
//
// Thread safety: none.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>

#include "net/tcp/pages/large_maps.hpp"
#include "net/tcp/pages/page_fetch.hpp"
#include "net/world/event.hpp"

namespace parley::tcp {

class PageTransfer {
 public:
  struct Limits {
    std::size_t max_payload = 0;
    std::uint64_t max_memory = 0;  // of the pages received for one message
  };
  struct Callbacks {
    std::function<void(ProcessId to, ByteView payload)> send;  // must not call back into this object
    std::function<void(world::MessageKey, ByteView rest, LargeMaps)> deliver;
    std::function<void(ProcessId)> on_malformed;
    std::function<void()> on_too_large;
  };

  PageTransfer(Limits limits, Callbacks callbacks) : limits_(limits), callbacks_(std::move(callbacks)) {}

  // Keeps the maps for `to` to fetch. False while it is busy with earlier ones: the reference is then not to be sent.
  bool offer(ProcessId to, const LargeMaps& maps);
  // Maps that this node holds anyway; their pages are not fetched.
  void set_local(const LargeMaps& maps);

  // Untrusted. REQUIRES: has_page_tag(payload).
  void receive(world::MessageKey key, ByteView payload);
  void on_peer_down(ProcessId peer);

  // To be called once a second unless is_idle(). Timeouts count these calls, so a node's own stall blames no peer.
  void tick();
  bool is_idle() const { return offers_.empty() && !fetch_ && received_.empty() && spare_.pages.empty(); }

 private:
  struct Offer {
    pages::ByDigest<pages::PagePtr> pages;  // the roots, and the children of each page that was sent
    int idle_ticks = 0;
  };
  struct Reference {
    world::MessageKey key;
    Bytes payload;
  };
  struct Fetch {
    Reference reference;
    PageFetch pages;
    std::uint64_t bytes = 0;
    std::uint64_t ticks = 0;
    int idle_ticks = 0;
  };

  void on_reference(world::MessageKey key, ByteView payload);
  void on_request(ProcessId from, ByteView digests);
  void on_pages(ProcessId from, ByteView records);
  bool is_fetching_from(ProcessId peer) const { return fetch_ && fetch_->reference.key.from == peer; }
  void advance();
  void begin();
  void request();
  void finish();
  void abandon();

  Limits limits_;
  Callbacks callbacks_;
  std::map<ProcessId, Offer> offers_;
  std::deque<Reference> waiting_;  // at most one per peer
  std::optional<Fetch> fetch_;
  std::vector<pages::PagePtr> local_;
  std::vector<pages::PagePtr> received_;  // last; the protocol may have ignored them, and newer ones differ little
  PageFetch::Leaves spare_;
  int idle_ticks_ = 0;  // since the last fetch
};

}  // namespace parley::tcp
