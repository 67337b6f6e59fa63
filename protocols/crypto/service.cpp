#include <algorithm>
#include <set>
#include <utility>

#include "gpu/arith/bytes.hpp"
#include "gpu/cpu/lone_digest.hpp"
#include "gpu/merkle.hpp"
#include "gpu/reed_solomon.hpp"
#include "protocols/core/bulk_crypto.hpp"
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

std::string_view text_of(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::span<std::uint8_t> writable(char* text, std::size_t size) {
  return {reinterpret_cast<std::uint8_t*>(text), size};
}

// Computes a block for each row of the matrix from the first `code.data` blocks, and puts it behind them.
void extend_blocks(const Code& code, std::span<const std::uint16_t> matrix, char* blocks, std::size_t length) {
  if (matrix.empty()) return;
  const gpu::CodeField field = has_long_symbols(code) ? gpu::CodeField::kBinary16 : gpu::CodeField::kBinary8;
  const std::span<std::uint8_t> input = writable(blocks, code.data * length);
  const std::span<std::uint8_t> output = writable(blocks + input.size(), matrix.size() / code.data * length);
  gpu::compute(*backend_for(input.size()), gpu::CodeBatch{field, code.data, length, matrix, input, output});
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

// What a coder takes: fragments of the code, of one length in whole symbols, none twice.
template <class Each>
bool fit_code(const Code& code, std::span<const Each> fragments) {
  std::set<std::uint32_t> seen;
  return std::ranges::all_of(fragments, [&](const Each& fragment) {
    const std::size_t size = fragment.bytes.size();
    return fragment.index < code.fragments && size > 0 && size == fragments.front().bytes.size() &&
           (size % 2 == 0 || !has_long_symbols(code)) && seen.insert(fragment.index).second;
  });
}

// REQUIRES: there is one.
std::size_t bytes_in(std::span<const Fragment> fragments) {
  return fragments.size() * fragments.front().bytes.size();
}

// What the data begin with is how long the payload is; the rest is zeros, or nobody encoded it.
std::optional<std::vector<std::string_view>> payload_parts(std::span<const std::string_view> data) {
  std::vector<std::string_view> parts(data.begin(), data.end());
  std::string head;
  for (std::string_view& part : parts) {
    const std::string_view of_head = part.substr(0, kLengthBytes - head.size());
    head += of_head;
    part.remove_prefix(of_head.size());
  }
  if (head.size() < kLengthBytes) return std::nullopt;
  auto left = gpu::load_little<std::uint64_t>(bytes_of(head).data());
  for (std::string_view& part : parts) {
    if (part.find_first_not_of('\0', left) != std::string_view::npos) return std::nullopt;
    part = part.substr(0, left);
    left -= part.size();
  }
  if (left > 0) return std::nullopt;
  return parts;
}

std::optional<std::string> payload_in(std::span<const std::string_view> data) {
  const auto parts = payload_parts(data);
  if (!parts) return std::nullopt;
  std::string payload;
  payload.reserve(data.size() * data.front().size());
  for (const std::string_view part : *parts) payload += part;
  return payload;
}

// The fragments below `wanted`, from the first `code.data` of those given. It computes only those that are missing, and
// refers to the others.
std::optional<Codeword> fragments_below(std::size_t wanted, const Code& code, std::span<const FragmentView> given) {
  if (code.data == 0 || given.size() < code.data || !fit_code(code, given)) return std::nullopt;
  given = given.first(code.data);
  Codeword word{nullptr, std::vector<std::string_view>(wanted)};
  std::vector<std::size_t> known;
  for (const FragmentView& fragment : given) {
    known.push_back(fragment.index);
    if (fragment.index < wanted) word.fragments[fragment.index] = fragment.bytes;
  }
  std::vector<std::size_t> missing;
  for (std::size_t index = 0; index < wanted; ++index)
    if (word.fragments[index].empty()) missing.push_back(index);
  if (missing.empty()) return word;
  const std::size_t length = given.front().bytes.size();
  word.storage = std::make_unique_for_overwrite<char[]>((code.data + missing.size()) * length);
  char* end = word.storage.get();
  for (const FragmentView& fragment : given) end += fragment.bytes.copy(end, length);
  const auto matrix = with_coder(code, [&](const auto& coder) { return coder.recovery_matrix(known, missing); });
  extend_blocks(code, matrix, word.storage.get(), length);
  for (std::size_t i = 0; i < missing.size(); ++i) word.fragments[missing[i]] = {end + i * length, length};
  return word;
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
  gpu::Bytes32 out{};
  gpu::cpu::lone_digest(gpu::Hash::kSha256, {}, bytes_of(bytes), out.data());
  report_hash(digest_of(out).bytes);
  return digest_of(out);
}

std::uint64_t fragment_bytes(const Code& code, std::uint64_t payload_bytes) {
  const std::uint64_t length = (payload_bytes + kLengthBytes + code.data - 1) / code.data;
  return has_long_symbols(code) ? length + length % 2 : length;
}

std::string chunk_digests(std::string_view bytes, std::size_t chunk_bytes) {
  std::vector<std::size_t> ends;
  for (std::size_t end = 0; end < bytes.size(); ends.push_back(end)) end += std::min(chunk_bytes, bytes.size() - end);
  std::string digests(ends.size() * sizeof(Digest), '\0');
  gpu::compute(*backend_for(bytes.size()),
               gpu::DigestBatch{gpu::Hash::kSha256, {bytes_of(bytes), ends}, writable(digests.data(), digests.size())});
  return digests;
}

Codeword codeword_of(const Code& code, std::string_view payload) {
  const std::uint64_t length = fragment_bytes(code, payload.size());
  Codeword word{std::make_unique_for_overwrite<char[]>(length * std::max(code.data, code.fragments)), {}};
  char* const blocks = word.storage.get();
  gpu::store_little(writable(blocks, kLengthBytes).data(), std::uint64_t{payload.size()});
  std::fill(std::copy(payload.begin(), payload.end(), blocks + kLengthBytes), blocks + length * code.data, '\0');
  if (code.fragments > code.data)
    extend_blocks(code, with_coder(code, [](const auto& coder) { return coder.parity_matrix(); }), blocks, length);
  for (std::size_t index = 0; index < code.fragments; ++index)
    word.fragments.emplace_back(blocks + index * length, length);
  return word;
}

std::optional<Codeword> codeword_from(const Code& code, std::span<const FragmentView> fragments) {
  std::optional<Codeword> word = fragments_below(code.fragments, code, fragments);
  if (!word) return std::nullopt;
  const auto parts = payload_parts(std::span(word->fragments).first(code.data));
  if (!parts) return std::nullopt;
  std::uint64_t payload_bytes = 0;
  for (const std::string_view part : *parts) payload_bytes += part.size();
  if (fragment_bytes(code, payload_bytes) != fragments.front().bytes.size()) return std::nullopt;
  return word;
}

std::vector<std::string> encode(const Code& code, std::string_view payload) {
  const Codeword word = codeword_of(code, payload);
  return {word.fragments.begin(), word.fragments.end()};
}

std::optional<std::string> decode_views(const Code& code, std::span<const FragmentView> fragments) {
  const std::optional<Codeword> data = fragments_below(code.data, code, fragments);
  return data ? payload_in(data->fragments) : std::nullopt;
}

std::optional<std::string> decode(const Code& code, std::span<const Fragment> fragments) {
  std::vector<FragmentView> views;
  for (const Fragment& fragment : fragments) views.push_back({fragment.index, fragment.bytes});
  return decode_views(code, views);
}

std::optional<std::string> correct(const Code& code, std::span<const Fragment> fragments, std::uint32_t errors) {
  if (fragments.empty() || fragments.size() < code.data + std::uint64_t{2} * errors) return std::nullopt;
  // Most fragments are right, so one of another length than the median is just a wrong one.
  std::vector<Fragment> sized(fragments.begin(), fragments.end());
  std::vector<std::size_t> lengths;
  for (const Fragment& fragment : fragments) lengths.push_back(fragment.bytes.size());
  std::ranges::sort(lengths);
  const std::size_t length = lengths[lengths.size() / 2];
  std::set<std::size_t> wrong;
  for (Fragment& fragment : sized) {
    if (fragment.bytes.size() != length) wrong.insert(fragment.index);
    fragment.bytes.resize(length);
  }
  if (!fit_code(code, std::span<const Fragment>(sized))) return std::nullopt;
  return with_coder(code, [&]<class Coder>(const Coder& coder) -> std::optional<std::string> {
    std::vector<typename Coder::Block> blocks;
    for (const Fragment& fragment : sized) {
      const std::span<const std::uint8_t> bytes = bytes_of(fragment.bytes);
      blocks.push_back({fragment.index, {bytes.begin(), bytes.end()}});
    }
    const auto corrected = coder.decode_errors(*backend_for(bytes_in(sized)), blocks);
    if (!corrected) return std::nullopt;
    wrong.insert(corrected->wrong.begin(), corrected->wrong.end());
    if (wrong.size() > errors) return std::nullopt;
    return payload_in(std::array{text_of(corrected->data)});
  });
}

MerkleTree merkle_tree(std::span<const std::string> leaves) {
  std::vector<std::uint8_t> bytes;
  std::vector<std::size_t> ends;
  if (!leaves.empty()) bytes.reserve(leaves.size() * (1 + leaves.front().size()));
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
