// Signatures in groups: keys of any sort by one random linear combination, registered ones by their tables; where
// encodings are compared, a group shares one inversion. Not constant-time: keys, signatures and messages are public.
#include <algorithm>
#include <cstdlib>

#include "gpu/arith/chacha20.hpp"
#include "gpu/cpu/curve.hpp"
#include "gpu/cpu/lone_digest.hpp"
#include "gpu/cpu/point_sums.hpp"

namespace parley::gpu::cpu {

namespace {

using F = Field51;

// A point [S]B - [k]A that waits for its encoding.
struct Candidate {
  std::size_t index;
  Bytes32 r;
  Point<F> point;
};

void settle(Rule rule, const std::vector<Candidate>& candidates, std::span<std::uint8_t> verdicts) {
  std::vector<F> inverses;
  for (const Candidate& each : candidates) inverses.push_back(each.point.z);
  std::vector<F> scratch(inverses.size());
  invert_all(inverses.data(), scratch.data(), inverses.size());
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    const Candidate& each = candidates[i];
    const Bytes32 encoding = encode_with(to_projective(each.point), inverses[i]);
    verdicts[each.index] = matches(rule, each.point, encoding, each.r) ? 1 : 0;
  }
}

const Bytes32& signer_of(const VerifyBatch& batch, std::size_t index) {
  return batch.keys[index];
}
const Bytes32& signer_of(const RegisteredVerifyBatch& batch, std::size_t index) {
  return batch.registry->key(batch.keys[index]);
}

// Hashed side by side.
template <class Signatures, class Each>
std::vector<Scalar> challenges_of(const Context& context, const Signatures& batch,
                                  const std::vector<Each>& candidates) {
  std::vector<std::uint8_t> bytes;
  std::vector<std::size_t> ends;
  for (const Each& each : candidates) {
    using Part = std::span<const std::uint8_t>;
    const Bytes32& key = signer_of(batch, each.index);
    for (const Part part : {Part(each.r), Part(key), batch.messages.message(each.index)})
      bytes.insert(bytes.end(), part.begin(), part.end());
    ends.push_back(bytes.size());
  }
  std::vector<std::uint8_t> digests(ends.size() * sizeof(Bytes64));
  run(context, DigestBatch{Hash::kSha512, {bytes, ends}, digests}, 0, ends.size());
  std::vector<Scalar> challenges(ends.size());
  for (std::size_t i = 0; i < challenges.size(); ++i) {
    Bytes64 digest{};
    std::copy_n(&digests[i * digest.size()], digest.size(), digest.begin());
    challenges[i] = scalar_from_wide(digest);
  }
  return challenges;
}

// A signature whose parts all decode.
struct Prepared {
  std::size_t index;
  Bytes32 r;
  Scalar s;
  Scalar challenge;
  Point<F> minus_a;
  Point<F> minus_r;
};

std::vector<Prepared> prepare(const Context& context, const VerifyBatch& batch, std::size_t first, std::size_t last) {
  std::vector<Bytes32> encodings;
  for (std::size_t i = first; i < last; ++i) {
    encodings.push_back(batch.keys[i]);
    std::copy_n(batch.signatures[i].begin(), sizeof(Bytes32), encodings.emplace_back().begin());
  }
  const std::vector<Decoded<F>> points = decode_points(context.features, encodings);
  const auto is_allowed = [&](std::size_t at) {
    if (!points[at].valid) return false;
    return batch.rule == Rule::kZip215 || (is_canonical_encoding(encodings[at]) && !is_small_order(points[at].point));
  };
  std::vector<Prepared> group;
  group.reserve(last - first);
  for (std::size_t i = first, at = 0; i < last; ++i, at += 2) {
    const SignatureParts parts = split_signature(batch.signatures[i]);
    if (parts.canonical && is_allowed(at) && is_allowed(at + 1))
      group.push_back({i, parts.r, parts.s, {}, negated(points[at].point), negated(points[at + 1].point)});
  }
  const std::vector<Scalar> challenges = challenges_of(context, batch, group);
  for (std::size_t i = 0; i < group.size(); ++i) group[i].challenge = challenges[i];
  return group;
}

// 128 bits each, from a hash of all that is verified (a challenge binds R, A and the message), so that runs replay and
// nobody can choose signatures after them. Odd, so that none is zero.
std::vector<Scalar> coefficients(std::span<const Prepared> group) {
  std::vector<std::uint8_t> transcript;
  for (const Prepared& each : group) {
    for (const Bytes32& part : {encode_scalar(each.challenge), encode_scalar(each.s)})
      transcript.insert(transcript.end(), part.begin(), part.end());
  }
  Bytes32 seed{};
  lone_digest(Hash::kSha256, {}, transcript, seed.data());
  std::vector<Scalar> out(group.size());
  std::array<std::uint32_t, 16> block{};
  for (std::size_t i = 0; i < out.size(); ++i) {
    if (i % 4 == 0) block = chacha20_block(chacha20_state(seed, i / 4, 0));
    for (std::size_t word = 0; word < 4; ++word) out[i].limb[word] = block[4 * (i % 4) + word];
    out[i].limb[0] |= 1;
  }
  return out;
}

// [8] (sum z_i (S_i B - R_i - k_i A_i)) = 0 (Bernstein, Duif, Lange, Schwabe, Yang 2011, section 5, with ZIP 215's 8):
// wrong with probability 2^-128 if a signature is not valid. k_i needs no more than its residue: torsion is gone after
// the 8.
bool vanishes(const Context& context, std::span<const Prepared> group, std::span<const Scalar> z) {
  std::vector<Multiple> multiples;
  multiples.reserve(2 * group.size());
  Scalar of_base;
  for (std::size_t i = 0; i < group.size(); ++i) {
    of_base = of_base + z[i] * group[i].s;
    multiples.push_back({z[i], group[i].minus_r});
    Multiple of_key{z[i] * group[i].challenge, group[i].minus_a};
    if (const Scalar opposite = negated(of_key.scalar); opposite.limb.back() == 0)
      of_key = {opposite, negated(of_key.point)};
    multiples.push_back(of_key);
  }
  return is_small_order(sum_of_multiples(context, of_base, multiples));
}

// Under ZIP 215 any coefficient that is prime to l decides a single signature exactly, so it is chosen to halve the
// doublings. libsodium's rule tells apart points that differ by torsion, and allows no coefficient.
bool is_valid_alone(const Context& context, Rule rule, const Prepared& each) {
  if (rule == Rule::kZip215) return vanishes(context, {&each, 1}, std::array{shortening_factor(each.challenge)});
  const Multiple of_key{each.challenge, each.minus_a};
  return equal(sum_of_multiples(context, each.s, {&of_key, 1}), negated(each.minus_r));
}

// A group that fails is not halved: whatever a sender does, a signature is in one combination and one single check.
void by_combination(const Context& context, const VerifyBatch& batch, std::size_t first, std::size_t last) {
  const std::size_t worth_combining = context.features.avx2 ? 3 : 8;
  std::ranges::fill(batch.verdicts.subspan(first, last - first), 0);
  const std::vector<Prepared> group = prepare(context, batch, first, last);
  const bool are_valid =
      batch.rule == Rule::kZip215 && group.size() >= worth_combining && vanishes(context, group, coefficients(group));
  for (const Prepared& each : group)
    batch.verdicts[each.index] = are_valid || is_valid_alone(context, batch.rule, each) ? 1 : 0;
}

constexpr AffineCached<F> kNoTerm;

// The entries that add up to a multiple. The tables of many keys do not fit the cache, so they are fetched ahead.
template <std::size_t Width>
void choose_terms(const AffineCached<F>* table, const Scalar& scalar, std::span<LaneTerms> terms, std::size_t lane) {
  for (std::size_t window = 0; window < terms.size(); ++window) {
    const int digit = signed_digit(scalar, window, Width);
    const AffineCached<F>* entry = digit == 0 ? &kNoTerm : table + (window << (Width - 1)) + (std::abs(digit) - 1);
    terms[window].entry[lane] = entry;
    terms[window].minus[lane] = digit < 0;
    __builtin_prefetch(&entry->sum);
    __builtin_prefetch(&entry->difference.limb[3]);
    __builtin_prefetch(&entry->t2d.limb.back());
  }
}

// Of the first `lanes` lanes.
std::array<Point<F>, kSumLanes> sum_terms([[maybe_unused]] const Features& features, std::span<LaneTerms> terms,
                                          std::size_t lanes) {
  std::array<Point<F>, kSumLanes> sums{};
#if defined(__x86_64__)
  if (features.avx2 && lanes > 1) {
    for (std::size_t lane = lanes; lane < kSumLanes; ++lane)
      for (LaneTerms& term : terms) term.entry[lane] = &kNoTerm;
    sum_points_avx2(terms.data(), terms.size(), sums.data());
    return sums;
  }
#endif
  for (std::size_t lane = 0; lane < lanes; ++lane)
    for (const LaneTerms& term : terms)
      if (term.entry[lane] != &kNoTerm)
        sums[lane] = to_point(add_signed(sums[lane], *term.entry[lane], term.minus[lane]));
  return sums;
}

void by_tables(const Context& context, const RegisteredVerifyBatch& batch, std::size_t first, std::size_t last) {
  std::vector<Candidate> candidates;
  std::vector<Scalar> responses;
  candidates.reserve(last - first);
  for (std::size_t i = first; i < last; ++i) {
    batch.verdicts[i] = 0;
    const SignatureParts parts = split_signature(batch.signatures[i]);
    if (!parts.canonical) continue;
    candidates.push_back({i, parts.r, {}});
    responses.push_back(parts.s);
  }
  const std::vector<Scalar> challenges = challenges_of(context, batch, candidates);
  std::array<LaneTerms, kBaseWindows + kKeyWindows> terms{};
  for (std::size_t at = 0; at < candidates.size(); at += kSumLanes) {
    const std::size_t lanes = std::min(kSumLanes, candidates.size() - at);
    for (std::size_t lane = 0; lane < lanes; ++lane) {
      const AffineCached<F>* key = batch.registry->table(batch.keys[candidates[at + lane].index]);
      choose_terms<8>(context.base().data(), responses[at + lane], std::span(terms).first(kBaseWindows), lane);
      choose_terms<4>(key, challenges[at + lane], std::span(terms).last(kKeyWindows), lane);
    }
    const std::array<Point<F>, kSumLanes> sums = sum_terms(context.features, terms, lanes);
    for (std::size_t lane = 0; lane < lanes; ++lane) candidates[at + lane].point = sums[lane];
  }
  settle(batch.rule, candidates, batch.verdicts);
}

constexpr std::size_t kGroup = 256;

}  // namespace

void run(const Context& context, const VerifyBatch& batch, std::size_t first, std::size_t last) {
  // Vectors work from tables, which must stay in the cache. Without them, buckets gain from a large group.
  const std::size_t size = context.features.avx2 ? 32 : kGroup;
  for (; first < last; first += size) by_combination(context, batch, first, std::min(last, first + size));
}

void run(const Context& context, const RegisteredVerifyBatch& batch, std::size_t first, std::size_t last) {
  for (; first < last; first += kGroup) by_tables(context, batch, first, std::min(last, first + kGroup));
}

}  // namespace parley::gpu::cpu
