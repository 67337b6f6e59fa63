#include "protocols/core/masking.hpp"

#include <algorithm>
#include <set>

#include "gpu/arith/bytes.hpp"
#include "gpu/arith/modular.hpp"
#include "gpu/reed_solomon.hpp"
#include "gpu/secrecy.hpp"
#include "protocols/core/bulk_crypto.hpp"
#include "protocols/core/wipe.hpp"
#include "protocols/crypto/backend_for.hpp"

namespace parley::crypto {

namespace {

using Coder = gpu::ReedSolomon<gpu::Binary8>;
using gpu::Modulo61;

void append(std::string& text, const Key& key) {
  text.append(reinterpret_cast<const char*>(key.bytes.data()), key.bytes.size());  // iterators would make a copy
}

Key key_of(const Digest& digest) {
  return {digest.bytes};
}

// Powers of x by squaring; a^(p-2) is the inverse of a.
std::uint64_t inverse(std::uint64_t a) {
  std::uint64_t result = 1;
  for (std::uint64_t exponent = kModulus - 2; exponent != 0; exponent >>= 1, a = Modulo61::multiply(a, a))
    if ((exponent & 1) != 0) result = Modulo61::multiply(result, a);
  return result;
}

// `count` vectors like `secret` that nobody can tell without the key.
std::vector<Elements> random_vectors(std::size_t count, std::size_t length, const Key& key) {
  std::vector<Elements> vectors;
  for (std::size_t at = 0; at < count; ++at)
    vectors.push_back(add_masks(Elements(length, 0), std::array{Mask{derive_key(key, "coefficient", at), false}}));
  return vectors;
}

// The value at 0 of the polynomial that is 1 at point `at` and 0 at the others.
std::uint64_t lagrange_at_zero(std::span<const std::uint64_t> points, std::size_t at) {
  std::uint64_t numerator = 1;
  std::uint64_t denominator = 1;
  for (std::size_t other = 0; other < points.size(); ++other) {
    if (other == at) continue;
    numerator = Modulo61::multiply(numerator, points[other]);
    denominator = Modulo61::multiply(denominator, Modulo61::subtract(points[other], points[at]));
  }
  return Modulo61::multiply(numerator, inverse(denominator));
}

}  // namespace

bool is_canonical(const Elements& elements) {
  std::uint64_t bits = 0;  // without a branch, so that the loop is vectorised
  for (const std::uint64_t element : elements) bits |= element | (element + 1);
  return bits <= kModulus;
}

void add_to(Elements& sum, const Elements& other) {
  std::transform(sum.begin(), sum.end(), other.begin(), sum.begin(),
                 [](std::uint64_t x, std::uint64_t y) { return Modulo61::add(x, y); });
}

Elements add(const Elements& a, const Elements& b) {
  Elements sum = a;
  add_to(sum, b);
  return sum;
}

std::uint64_t multiply_add(std::uint64_t a, std::uint64_t b, std::uint64_t c) {
  return Modulo61::add(Modulo61::multiply(a, b), c);
}

Key derive_key(const Key& key, std::string_view purpose, std::uint64_t number) {
  std::string text("parley-derive-1");
  text.reserve(text.size() + sizeof key + sizeof number + purpose.size());
  const ScopedWipe wipe_text(text);
  append(text, key);
  std::array<char, 8> digits{};
  gpu::store_little(reinterpret_cast<std::uint8_t*>(digits.data()), number);
  text.append(digits.begin(), digits.end()).append(purpose);
  return key_of(sha256(text));
}

KeyPair key_pair(const Key& secret) {
  return {secret, {gpu::x25519_public(secret.bytes)}};
}

std::optional<Key> agree(const KeyPair& own, const Key& theirs) {
  auto shared = gpu::x25519(own.secret.bytes, theirs.bytes);
  const ScopedWipe wipe_shared(shared);
  if (!shared) return std::nullopt;
  std::string text("parley-agree-1");
  text.reserve(text.size() + 3 * sizeof(Key));
  const ScopedWipe wipe_text(text);
  append(text, {*shared});
  append(text, std::min(own.public_key, theirs));
  append(text, std::max(own.public_key, theirs));
  return key_of(sha256(text));
}

std::string seal(const Key& key, std::uint64_t number, std::string_view plain) {
  return gpu::seal(key.bytes, number, plain);
}

std::optional<std::string> unseal(const Key& key, std::uint64_t number, std::string_view sealed) {
  return gpu::unseal(key.bytes, number, sealed);
}

Elements add_masks(const Elements& start, std::span<const Mask> masks) {
  std::vector<gpu::Mask> streams;
  streams.reserve(masks.size());
  const ScopedWipe wipe_streams(streams);
  for (const Mask& mask : masks) {
    gpu::Mask& stream = streams.emplace_back();
    std::copy(mask.key.bytes.begin(), mask.key.bytes.end(), stream.key.begin());
    stream.subtract = mask.subtract;
  }
  Elements sum(start.size());
  const std::size_t keystream = 8 * sum.size() * streams.size();
  gpu::compute(*backend_for(keystream), gpu::MaskBatch{gpu::Group::kModulo61, streams, start, sum});
  return sum;
}

std::vector<std::string> share_bytes(const Sharing& sharing, std::string_view secret, const Key& randomness) {
  std::vector<std::uint8_t> data;
  data.reserve(secret.size() * (sharing.holders + 1));
  const ScopedWipe wipe_data(data);
  data.assign(secret.begin(), secret.end());
  data.resize(secret.size() * sharing.threshold);
  const std::size_t words = (data.size() - secret.size() + 7) / 8;
  gpu::Mask stream{randomness.bytes};
  const ScopedWipe wipe_stream(stream);
  Elements drawn(words, 0);
  const ScopedWipe wipe_drawn(drawn);
  const std::shared_ptr<gpu::Backend> backend = backend_for(data.size());
  gpu::compute(*backend, gpu::MaskBatch{gpu::Group::kModulo64, {&stream, 1}, Elements(words, 0), drawn});
  for (std::size_t at = secret.size(); at < data.size(); ++at) {
    const std::size_t place = at - secret.size();
    data[at] = static_cast<std::uint8_t>(drawn[place / 8] >> (8 * (place % 8)));
  }
  std::vector<std::uint8_t> parity =
      Coder(sharing.threshold, sharing.holders + 1).encode(*backend, data, secret.size());
  const ScopedWipe wipe_parity(parity);
  data.insert(data.end(), parity.begin(), parity.end());
  std::vector<std::string> shares;
  for (std::size_t holder = 1; holder <= sharing.holders; ++holder) {
    const auto begin = data.begin() + static_cast<std::ptrdiff_t>(holder * secret.size());
    shares.emplace_back(begin, begin + static_cast<std::ptrdiff_t>(secret.size()));
  }
  return shares;
}

std::optional<std::string> recover_bytes(const Sharing& sharing, std::span<const Fragment> shares) {
  std::vector<Coder::Block> blocks;
  std::set<std::uint32_t> seen;
  for (const Fragment& share : shares) {
    const bool fits = share.index < sharing.holders && share.bytes.size() == shares.front().bytes.size();
    if (!fits || share.bytes.empty() || !seen.insert(share.index).second) return std::nullopt;
    blocks.push_back({share.index + std::size_t{1}, {share.bytes.begin(), share.bytes.end()}});
  }
  if (blocks.size() < sharing.threshold) return std::nullopt;
  const auto backend = backend_for(shares.size() * shares.front().bytes.size());
  const auto found = Coder(sharing.threshold, sharing.holders + 1).decode_errors(*backend, blocks);
  if (!found) return std::nullopt;
  const auto end = found->data.begin() + static_cast<std::ptrdiff_t>(shares.front().bytes.size());
  return std::string(found->data.begin(), end);
}

std::vector<Elements> share_elements(const Sharing& sharing, const Elements& secret, const Key& randomness) {
  const std::vector<Elements> coefficients = random_vectors(sharing.threshold - 1, secret.size(), randomness);
  std::vector<Elements> shares;
  for (std::uint64_t point = 1; point <= sharing.holders; ++point) {
    Elements share(secret.size(), 0);
    for (const Elements& coefficient : coefficients)
      for (std::size_t at = 0; at < share.size(); ++at)
        share[at] = Modulo61::multiply(Modulo61::add(share[at], coefficient[at]), point);
    shares.push_back(add(share, secret));
  }
  return shares;
}

std::optional<Elements> recover_elements(const Sharing& sharing, std::span<const ElementsShare> shares) {
  if (shares.size() < sharing.threshold) return std::nullopt;
  shares = shares.first(sharing.threshold);
  std::vector<std::uint64_t> points;
  for (const ElementsShare& share : shares) {
    const std::uint64_t point = std::uint64_t{share.holder} + 1;
    const bool fits = share.holder < sharing.holders && share.elements.size() == shares.front().elements.size();
    if (!fits || std::find(points.begin(), points.end(), point) != points.end()) return std::nullopt;
    points.push_back(point);
  }
  Elements secret(shares.front().elements.size(), 0);
  for (std::size_t share = 0; share < shares.size(); ++share) {
    const std::uint64_t weight = lagrange_at_zero(points, share);
    for (std::size_t at = 0; at < secret.size(); ++at)
      secret[at] = Modulo61::add(secret[at], Modulo61::multiply(weight, shares[share].elements[at]));
  }
  return secret;
}

}  // namespace parley::crypto
