#include <algorithm>
#include <numeric>

#include "gpu/arith/blake2b.hpp"
#include "gpu/arith/sha256.hpp"
#include "gpu/arith/sha512.hpp"
#include "gpu/cpu/hash_lanes.hpp"
#include "gpu/cpu/lone_digest.hpp"

namespace parley::gpu::cpu {

namespace {

template <Hash hash>
void run_alone(const Message* message, std::uint8_t* const* digest) {
  lone_digest(hash, {}, {message->data, message->length}, *digest);
}

HashLanes one_by_one(Hash hash) {
  switch (hash) {
    case Hash::kSha256:
      return {1, run_alone<Hash::kSha256>};
    case Hash::kSha512:
      return {1, run_alone<Hash::kSha512>};
    case Hash::kBlake2b256:
      break;
  }
  return {1, run_alone<Hash::kBlake2b256>};
}

// Up to so many messages, a library that takes them in turn beats AVX2.
[[maybe_unused]] std::size_t slower_in_lanes(Hash hash) {
  if (hash == Hash::kBlake2b256) return 1;
  return hash == Hash::kSha256 ? 3 : 2;
}

constexpr std::size_t kMostLanes = 16;

// Fills the lanes up with what comes. Too few for them go the way that suits their number, with the last one repeated.
class LaneGroup {
 public:
  LaneGroup(Hash hash, const Features& features, const HashLanes& lanes)
      : hash_(hash), features_(features), lanes_(lanes) {}
  void add(const Message& message, std::uint8_t* digest) {
    messages_[count_] = message;
    digests_[count_] = digest;
    if (++count_ == lanes_.lanes) flush();
  }
  void flush() {
    if (count_ == 0) return;
    const HashLanes way = count_ == lanes_.lanes ? lanes_ : hash_lanes(hash_, features_, count_);
    for (std::size_t i = count_; i < lanes_.lanes; ++i) {
      messages_[i] = messages_[count_ - 1];
      digests_[i] = digests_[count_ - 1];
    }
    for (std::size_t at = 0; at < count_; at += way.lanes) way.run(&messages_[at], &digests_[at]);
    count_ = 0;
  }

 private:
  Hash hash_;
  const Features& features_;
  const HashLanes& lanes_;
  std::size_t count_ = 0;
  std::array<Message, kMostLanes> messages_{};
  std::array<std::uint8_t*, kMostLanes> digests_{};
};

}  // namespace

HashLanes hash_lanes(Hash hash, [[maybe_unused]] const Features& features, [[maybe_unused]] std::size_t messages) {
#if defined(__x86_64__)
  if (hash == Hash::kSha256 && features.sha && messages > 1) return sha256_with_sha_extensions();
  if (features.avx512 && messages > 4) return hash_with_avx512(hash);
  if (features.avx2 && messages > slower_in_lanes(hash)) return hash_with_avx2(hash);
#endif
  return one_by_one(hash);
}

std::size_t blocks_of(Hash hash, std::size_t message_bytes) {
  switch (hash) {
    case Hash::kSha256:
      return sha256_blocks(message_bytes);
    case Hash::kSha512:
      return sha512_blocks(message_bytes);
    case Hash::kBlake2b256:
      break;
  }
  return blake2b_blocks(message_bytes);
}

void run(const Context& context, const DigestBatch& batch, std::size_t first, std::size_t last) {
  if (last - first == 1)
    return lone_digest(batch.hash, {}, batch.messages.message(first), &batch.digests[first * digest_bytes(batch.hash)]);
  const HashLanes lanes = hash_lanes(batch.hash, context.features, last - first);
  const auto blocks = [&](std::size_t i) { return blocks_of(batch.hash, batch.messages.message(i).size()); };
  // Lanes want messages of equally many blocks side by side.
  std::vector<std::size_t> order(last - first);
  std::iota(order.begin(), order.end(), first);
  const auto longer = [&](std::size_t a, std::size_t b) { return blocks(a) > blocks(b); };
  if (lanes.lanes > 1 && !std::is_sorted(order.begin(), order.end(), longer))
    std::stable_sort(order.begin(), order.end(), longer);
  LaneGroup group(batch.hash, context.features, lanes);
  std::size_t current = 0;
  for (const std::size_t i : order) {
    if (blocks(i) != current) group.flush();
    current = blocks(i);
    const auto bytes = batch.messages.message(i);
    group.add({bytes.data(), bytes.size()}, batch.digests.data() + i * digest_bytes(batch.hash));
  }
  group.flush();
}

void run(const Context& context, const NodeBatch& batch, std::size_t first, std::size_t last) {
  const HashLanes lanes = hash_lanes(batch.hash, context.features, last - first);
  std::array<std::array<std::uint8_t, 65>, kMostLanes> nodes{};
  for (std::array<std::uint8_t, 65>& node : nodes) node[0] = 1;
  LaneGroup group(batch.hash, context.features, lanes);
  for (std::size_t i = first; i < last; ++i) {
    std::array<std::uint8_t, 65>& node = nodes[(i - first) % lanes.lanes];
    std::memcpy(node.data() + 1, batch.children[2 * i].data(), 32);
    std::memcpy(node.data() + 33, batch.children[2 * i + 1].data(), 32);
    group.add({node.data(), node.size()}, batch.parents[i].data());
  }
  group.flush();
}

}  // namespace parley::gpu::cpu
