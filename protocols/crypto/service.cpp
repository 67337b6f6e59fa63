#include <algorithm>
#include <set>
#include <utility>

#include "gpu/arith/bytes.hpp"
#include "gpu/merkle.hpp"
#include "gpu/reed_solomon.hpp"
#include "protocols/core/crypto.hpp"
#include "protocols/core/hash_watch.hpp"
#include "protocols/crypto/backend_for.hpp"

namespace parley::crypto {

namespace {

constexpr std::uint64_t kLengthBytes = 8;

// GF(2^8) tells 256 fragments apart; more of them take symbols of two bytes.
bool has_long_symbols(const Code& code) {
  return code.fragments > 256;
}

// What `act` makes of the code's coder.
template <class Act>
auto with_coder(const Code& code, Act&& act) {
  if (has_long_symbols(code)) return act(gpu::ReedSolomon<gpu::Binary16>(code.data, code.fragments));
  return act(gpu::ReedSolomon<gpu::Binary8>(code.data, code.fragments));
}

std::span<const std::uint8_t> bytes_of(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

std::string text_of(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

Digest digest_of(const gpu::Bytes32& bytes) {
  Digest digest;
  std::copy(bytes.begin(), bytes.end(), digest.bytes.begin());
  return digest;
}

gpu::Bytes32 bytes_of(const Digest& digest) {
  gpu::Bytes32 bytes{};
  std::copy(digest.bytes.begin(), digest.bytes.end(), bytes.begin());
  return bytes;
}

// Blocks that a coder takes: of the code, of one length in whole symbols, none twice. Nothing where it would not.
template <class Coder>
std::optional<std::vector<typename Coder::Block>> blocks_of(const Coder& coder, std::span<const Fragment> fragments) {
  std::vector<typename Coder::Block> blocks;
  std::set<std::uint32_t> seen;
  for (const Fragment& fragment : fragments) {
    const bool fits = fragment.index < coder.blocks() && fragment.bytes.size() == fragments.front().bytes.size() &&
                      fragment.bytes.size() % sizeof(typename Coder::Symbol) == 0;
    if (!fits || fragment.bytes.empty() || !seen.insert(fragment.index).second) return std::nullopt;
    const std::span<const std::uint8_t> bytes = bytes_of(fragment.bytes);
    blocks.push_back({fragment.index, {bytes.begin(), bytes.end()}});
  }
  return blocks;
}

// REQUIRES: there is one.
std::size_t bytes_in(std::span<const Fragment> fragments) {
  return fragments.size() * fragments.front().bytes.size();
}

// What the data begin with is how long the payload is; the rest is zeros, or nobody encoded it.
std::optional<std::string> payload_in(std::span<const std::uint8_t> data) {
  if (data.size() < kLengthBytes) return std::nullopt;
  const auto length = gpu::load_little<std::uint64_t>(data.data());
  data = data.subspan(kLengthBytes);
  if (length > data.size()) return std::nullopt;
  const auto rest = data.subspan(length);
  if (std::any_of(rest.begin(), rest.end(), [](std::uint8_t byte) { return byte != 0; })) return std::nullopt;
  return text_of(data.first(length));
}

// These nodes are also the siblings in the paths of the other leaves.
void report_way_to_root(std::uint64_t size, std::uint32_t index, std::string_view leaf, const MerklePath& path) {
  gpu::Bytes32 node = gpu::merkle_leaf(gpu::Hash::kSha256, bytes_of(leaf));
  report_hash(digest_of(node).bytes);
  for (auto sibling = path.begin(); size > 1 && sibling != path.end(); size = (size + 1) / 2, index /= 2) {
    if ((index ^ 1U) >= size) continue;
    const gpu::Bytes32 other = bytes_of(*sibling++);
    node = gpu::merkle_node(gpu::Hash::kSha256, index % 2 == 0 ? node : other, index % 2 == 0 ? other : node);
    report_hash(digest_of(node).bytes);
  }
}

}  // namespace

Digest sha256(std::string_view bytes) {
  const std::span<const std::uint8_t> data = bytes_of(bytes);
  const std::array<std::size_t, 1> ends{data.size()};
  gpu::Bytes32 out{};
  gpu::compute(*backend_for(data.size()), gpu::DigestBatch{gpu::Hash::kSha256, {data, ends}, out});
  report_hash(digest_of(out).bytes);
  return digest_of(out);
}

std::uint64_t fragment_bytes(const Code& code, std::uint64_t payload_bytes) {
  const std::uint64_t length = (payload_bytes + kLengthBytes + code.data - 1) / code.data;
  return has_long_symbols(code) ? length + length % 2 : length;
}

std::vector<std::string> encode(const Code& code, std::string_view payload) {
  const std::uint64_t length = fragment_bytes(code, payload.size());
  std::vector<std::uint8_t> data(length * code.data);
  gpu::store_little(data.data(), std::uint64_t{payload.size()});
  std::copy(payload.begin(), payload.end(), data.begin() + kLengthBytes);
  std::vector<std::uint8_t> parity;
  if (code.fragments > code.data)
    parity = with_coder(code, [&](const auto& coder) { return coder.encode(*backend_for(data.size()), data, length); });
  std::vector<std::string> fragments;
  for (std::uint32_t index = 0; index < code.fragments; ++index) {
    const std::span<const std::uint8_t> all = index < code.data ? data : parity;
    fragments.push_back(text_of(all.subspan((index < code.data ? index : index - code.data) * length, length)));
  }
  return fragments;
}

std::optional<std::string> decode(const Code& code, std::span<const Fragment> fragments) {
  return with_coder(code, [&](const auto& coder) -> std::optional<std::string> {
    const auto blocks = blocks_of(coder, fragments);
    if (!blocks || blocks->size() < code.data) return std::nullopt;
    const auto data = coder.decode_erasures(*backend_for(bytes_in(fragments)), *blocks);
    return data ? payload_in(*data) : std::nullopt;
  });
}

std::optional<std::string> correct(const Code& code, std::span<const Fragment> fragments, std::uint32_t errors) {
  return with_coder(code, [&](const auto& coder) -> std::optional<std::string> {
    const auto blocks = blocks_of(coder, fragments);
    if (!blocks || blocks->size() < code.data + std::uint64_t{2} * errors) return std::nullopt;
    const auto corrected = coder.decode_errors(*backend_for(bytes_in(fragments)), *blocks);
    if (!corrected || corrected->wrong.size() > errors) return std::nullopt;
    return payload_in(corrected->data);
  });
}

MerkleTree merkle_tree(std::span<const std::string> leaves) {
  std::vector<std::uint8_t> bytes;
  std::vector<std::size_t> ends;
  for (const std::string& leaf : leaves) {
    bytes.push_back(0);  // marks a leaf, as in merkle_leaf()
    bytes.insert(bytes.end(), bytes_of(leaf).begin(), bytes_of(leaf).end());
    ends.push_back(bytes.size());
  }
  std::vector<gpu::Bytes32> hashes(leaves.size());
  const std::span digests(reinterpret_cast<std::uint8_t*>(hashes.data()), hashes.size() * sizeof(gpu::Bytes32));
  const std::shared_ptr<gpu::Backend> backend = backend_for(bytes.size() + digests.size());
  gpu::compute(*backend, gpu::DigestBatch{gpu::Hash::kSha256, {bytes, ends}, digests});
  const gpu::MerkleTree tree(*backend, gpu::Hash::kSha256, std::move(hashes));
  MerkleTree result{digest_of(tree.root()), {}};
  report_hash(result.root.bytes);
  for (std::size_t index = 0; index < leaves.size(); ++index) {
    MerklePath& path = result.paths.emplace_back();
    for (const gpu::Bytes32& sibling : tree.prove(index)) path.push_back(digest_of(sibling));
  }
  return result;
}

bool merkle_verify(const Digest& root, std::uint32_t size, std::uint32_t index, std::string_view leaf,
                   const MerklePath& path) {
  if (index >= size) return false;
  if (is_watched()) report_way_to_root(size, index, leaf, path);
  gpu::MerklePath siblings;
  for (const Digest& digest : path) siblings.push_back(bytes_of(digest));
  return gpu::merkle_verify(gpu::Hash::kSha256, bytes_of(root), size, index,
                            gpu::merkle_leaf(gpu::Hash::kSha256, bytes_of(leaf)), siblings);
}

}  // namespace parley::crypto
