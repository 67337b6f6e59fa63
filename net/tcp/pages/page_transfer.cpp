#include "net/tcp/pages/page_transfer.hpp"

#include <algorithm>
#include <bit>

namespace parley::tcp {
namespace {

constexpr std::size_t kReplyBytes = std::size_t{1} << 20U;  // unless one page is longer
constexpr std::size_t kRequestDigests = 512;
constexpr int kOfferTicks = 5;  // without a request, after which an offer may be replaced
constexpr int kSilentTicks = 16;
constexpr int kKeepTicks = 30;
// A peer that is slower, while others wait, loses its turn: it may be Byzantine. What it has sent is kept.
constexpr std::uint64_t kMinBytesPerTick = std::uint64_t{256} << 10U;
constexpr std::uint64_t kGraceTicks = 4;

Bytes tagged(PageTag tag) {
  return Bytes(1, static_cast<std::byte>(tag));
}

std::vector<pages::PagePtr> roots_of(const LargeMaps& maps) {
  std::vector<pages::PagePtr> roots;
  roots.reserve(maps.size());
  for (const LargeMap& large : maps) roots.push_back(large.map.root());
  return roots;
}

}  // namespace

bool PageTransfer::offer(ProcessId to, const LargeMaps& maps) {
  if (const auto open = offers_.find(to); open != offers_.end() && open->second.idle_ticks < kOfferTicks) return false;
  Offer& offer = offers_[to] = {};
  for (const pages::PagePtr& root : roots_of(maps)) offer.pages.emplace(root->digest(), root);
  return true;
}

void PageTransfer::set_local(const LargeMaps& maps) {
  local_ = roots_of(maps);
}

void PageTransfer::receive(world::MessageKey key, ByteView payload) {
  switch (static_cast<PageTag>(payload.front())) {
    case PageTag::kReference:
      return on_reference(key, payload);
    case PageTag::kRequest:
      return on_request(key.from, payload.subspan(1));
    case PageTag::kPages:
      return on_pages(key.from, payload.subspan(1));
    case PageTag::kDone:
      offers_.erase(key.from);
      return;
  }
  callbacks_.on_malformed(key.from);
}

void PageTransfer::on_request(ProcessId from, ByteView digests) {
  if (digests.size() % sizeof(pages::Digest) != 0) return callbacks_.on_malformed(from);
  Bytes reply = tagged(PageTag::kPages);
  const auto open = offers_.find(from);
  for (; open != offers_.end() && !digests.empty(); digests = digests.subspan(sizeof(pages::Digest))) {
    Offer& offer = open->second;
    const auto known = offer.pages.find(load_digest(digests));
    if (known == offer.pages.end()) break;
    offer.idle_ticks = 0;
    const pages::PagePtr page = known->second;
    const Bytes bytes = pages::encode_page(*page);
    if (reply.size() > 1 && reply.size() + 4 + bytes.size() > std::min(kReplyBytes, limits_.max_payload)) break;
    append_le(reply, static_cast<std::uint32_t>(bytes.size()));
    append(reply, bytes);
    for (const pages::PagePtr& child : page->children) offer.pages.emplace(child->digest(), child);
  }
  callbacks_.send(from, reply);
}

// A peer's new reference replaces its earlier one, whose pages it no longer keeps.
void PageTransfer::on_reference(world::MessageKey key, ByteView payload) {
  if (!parse_reference(payload)) return callbacks_.on_malformed(key.from);
  if (is_fetching_from(key.from)) abandon();
  Reference reference{key, Bytes(payload.begin(), payload.end())};
  const auto earlier = std::ranges::find_if(waiting_, [&](const Reference& each) { return each.key.from == key.from; });
  if (earlier == waiting_.end()) {
    waiting_.push_back(std::move(reference));
  } else {
    *earlier = std::move(reference);
  }
  advance();
}

void PageTransfer::on_pages(ProcessId from, ByteView records) {
  if (!is_fetching_from(from)) return;
  const std::uint64_t before = fetch_->bytes;
  const bool is_gone = records.empty();
  PageFetch::Result result = PageFetch::Result::kTaken;
  while (!records.empty() && result == PageFetch::Result::kTaken && fetch_->pages.memory() <= limits_.max_memory) {
    const std::size_t length = records.size() < 4 ? records.size() : load_le<std::uint32_t>(records.data());
    result =
        length + 4 > records.size() ? PageFetch::Result::kMalformed : fetch_->pages.take(records.subspan(4, length));
    if (result != PageFetch::Result::kTaken) break;
    fetch_->bytes += length;
    records = records.subspan(4 + length);
  }
  if (fetch_->pages.memory() > limits_.max_memory) {
    fetch_.reset();
    callbacks_.on_too_large();
  } else if (result == PageFetch::Result::kMalformed || is_gone) {
    abandon();
    if (!is_gone) callbacks_.on_malformed(from);
  } else if (fetch_->bytes > before) {  // else it answers a repeated request, and must not start a second stream
    fetch_->idle_ticks = 0;
    fetch_->pages.wanted().empty() ? finish() : request();
  }
  advance();
}

void PageTransfer::advance() {
  while (!fetch_ && !waiting_.empty()) {
    begin();
    fetch_->pages.wanted().empty() ? finish() : request();
  }
}

void PageTransfer::begin() {
  const PageReference reference = parse_reference(waiting_.front().payload).value();
  std::vector<pages::Digest> roots;
  roots.reserve(reference.roots.size());
  for (const PageReference::Root& root : reference.roots) roots.push_back(root.digest);
  std::vector<pages::PagePtr> local = local_;
  local.insert(local.end(), received_.begin(), received_.end());
  fetch_ = Fetch{std::move(waiting_.front()), PageFetch(roots, std::move(local), std::exchange(spare_, {}))};
  waiting_.pop_front();
  idle_ticks_ = 0;
}

void PageTransfer::request() {
  const std::deque<pages::Digest>& wanted = fetch_->pages.wanted();
  const std::size_t count =
      std::min({wanted.size(), kRequestDigests, (limits_.max_payload - 1) / sizeof(pages::Digest)});
  Bytes payload = tagged(PageTag::kRequest);
  for (std::size_t at = 0; at < count; ++at) append_digest(payload, wanted[at]);
  callbacks_.send(fetch_->reference.key.from, payload);
}

void PageTransfer::finish() {
  Fetch fetch = std::move(*fetch_);
  fetch_.reset();
  const world::MessageKey key = fetch.reference.key;
  callbacks_.send(key.from, tagged(PageTag::kDone));
  const PageReference reference = parse_reference(fetch.reference.payload).value();
  LargeMaps maps;
  for (const PageReference::Root& root : reference.roots) {
    pages::PagePtr page = fetch.pages.root(root.digest);
    if (!page) return callbacks_.on_malformed(key.from);
    maps.push_back({root.position, PagedMap(std::move(page))});
  }
  received_ = roots_of(maps);
  callbacks_.deliver(key, reference.rest, std::move(maps));
}

void PageTransfer::abandon() {
  spare_ = fetch_->pages.take_leaves();
  fetch_.reset();
}

void PageTransfer::on_peer_down(ProcessId peer) {
  offers_.erase(peer);
  std::erase_if(waiting_, [&](const Reference& reference) { return reference.key.from == peer; });
  if (is_fetching_from(peer)) abandon();
  advance();
}

void PageTransfer::tick() {
  for (auto& [peer, offer] : offers_) ++offer.idle_ticks;
  std::erase_if(offers_, [](const auto& open) { return open.second.idle_ticks > kKeepTicks; });
  if (!fetch_) {
    if (++idle_ticks_ < kKeepTicks) return;
    idle_ticks_ = 0;
    received_.clear();
    spare_ = {};
    return;
  }
  const int idle = ++fetch_->idle_ticks;
  const bool is_slow = ++fetch_->ticks > kGraceTicks + fetch_->bytes / kMinBytesPerTick;
  if (idle >= kSilentTicks || (is_slow && !waiting_.empty())) {
    abandon();
    advance();
  } else if (idle > 1 && std::has_single_bit(static_cast<unsigned>(idle))) {
    request();
  }
}

}  // namespace parley::tcp
