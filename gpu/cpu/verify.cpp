// Signatures in groups: keys of any sort by one random linear combination, registered ones by their tables; where
// encodings are compared, a group shares one inversion. Not constant-time: keys, signatures and messages are public.
#include <algorithm>
#include <cstdlib>

#include "gpu/arith/chacha20.hpp"
#include "gpu/cpu/kernels.hpp"
#include "gpu/cpu/point_sums.hpp"
#include "gpu/ed25519/msm.hpp"

namespace parley::gpu::cpu {

namespace {

using F = Field51;

Message message_at(const MessageBatch& messages, std::size_t index) {
  const auto bytes = messages.message(index);
  return {bytes.data(), bytes.size()};
}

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

// What the random linear combination is made of.
struct Prepared {
  std::size_t index;
  SignatureParts parts;
  Scalar challenge;
  AffineCached<F> a;
  AffineCached<F> r;
};

// 128 bits each, from a hash of all that is verified (a challenge binds R, A and the message), so that runs replay and
// nobody can choose signatures after them. Odd, so that none is zero.
std::vector<Scalar> coefficients(std::span<const Prepared> group) {
  std::vector<std::uint8_t> transcript;
  for (const Prepared& each : group) {
    for (const Bytes32& part : {encode_scalar(each.challenge), encode_scalar(each.parts.s)})
      transcript.insert(transcript.end(), part.begin(), part.end());
  }
  const Bytes64 digest = sha512(Message{transcript.data(), transcript.size()});
  Bytes32 seed{};
  std::copy_n(digest.begin(), seed.size(), seed.begin());
  std::vector<Scalar> out(group.size());
  for (std::size_t i = 0; i < out.size(); ++i) {
    const auto block = chacha20_block(chacha20_state(seed, i, 0));
    for (std::size_t word = 0; word < 4; ++word) out[i].limb[word] = block[word];
    out[i].limb[0] |= 1;
  }
  return out;
}

// [8] (sum z_i (S_i B - R_i - k_i A_i)) = 0 (Bernstein, Duif, Lange, Schwabe, Yang 2011, section 5, with ZIP 215's 8):
// wrong with probability 2^-128 if a signature is not valid. k_i needs no more than its residue: torsion is gone after
// the 8.
bool all_valid(const Context& context, std::span<const Prepared> group) {
  const std::vector<Scalar> z = coefficients(group);
  std::vector<Scalar> scalars;
  std::vector<AffineCached<F>> points;
  Scalar of_base;
  for (std::size_t i = 0; i < group.size(); ++i) {
    of_base = of_base + z[i] * group[i].parts.s;
    scalars.push_back(z[i]);
    points.push_back(negated(group[i].r));
    scalars.push_back(z[i] * group[i].challenge);
    points.push_back(negated(group[i].a));
  }
  scalars.push_back(of_base);
  points.push_back(context.base().front());
  return is_small_order(multiply_sum<F>(scalars, points));
}

// Halves until the bad ones stand alone: a single one is exact, its coefficient being prime to l.
void divide(const Context& context, std::span<const Prepared> group, std::span<std::uint8_t> verdicts) {
  if (group.empty()) return;
  if (all_valid(context, group)) {
    for (const Prepared& each : group) verdicts[each.index] = 1;
    return;
  }
  if (group.size() == 1) return;
  divide(context, group.first(group.size() / 2), verdicts);
  divide(context, group.subspan(group.size() / 2), verdicts);
}

void combined(const Context& context, const VerifyBatch& batch, std::size_t first, std::size_t last) {
  std::vector<Prepared> group;
  group.reserve(last - first);
  for (std::size_t i = first; i < last; ++i) {
    batch.verdicts[i] = 0;
    const SignatureParts parts = split_signature(batch.signatures[i]);
    if (!parts.canonical) continue;
    const Decoded<F> a = decode_point<F>(batch.keys[i]);
    const Decoded<F> r = decode_point<F>(parts.r);
    if (!a.valid || !r.valid) continue;
    const Scalar challenge = challenge_of(parts.r, batch.keys[i], message_at(batch.messages, i));
    group.push_back({i, parts, challenge, to_affine_cached(a.point), to_affine_cached(r.point)});
  }
  divide(context, group, batch.verdicts);
}

// One by one but for the inversion: libsodium's rule tells signatures apart that differ by torsion, which no random
// linear combination does, and for a few signatures a combination does not pay.
void separate(const Context& context, const VerifyBatch& batch, std::size_t first, std::size_t last) {
  std::vector<Candidate> candidates;
  for (std::size_t i = first; i < last; ++i) {
    batch.verdicts[i] = 0;
    const SignatureParts parts = split_signature(batch.signatures[i]);
    const DecodedKey<F> a = decode_key<F>(batch.rule, batch.keys[i]);
    if (!parts.canonical || !a.valid) continue;
    const Scalar challenge = challenge_of(parts.r, batch.keys[i], message_at(batch.messages, i));
    candidates.push_back({i, parts.r, combine(parts.s, challenge, a.point, context.base().data())});
  }
  settle(batch.rule, candidates, batch.verdicts);
}

// Hashed side by side.
std::vector<Scalar> challenges_of(const Context& context, const RegisteredVerifyBatch& batch,
                                  const std::vector<Candidate>& candidates) {
  std::vector<std::uint8_t> bytes;
  std::vector<std::size_t> ends;
  for (const Candidate& each : candidates) {
    using Part = std::span<const std::uint8_t>;
    const Bytes32& key = batch.registry->key(batch.keys[each.index]);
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
constexpr std::size_t kWorthCombining = 4;

}  // namespace

void run(const Context& context, const VerifyBatch& batch, std::size_t first, std::size_t last) {
  for (; first < last; first += kGroup) {
    const std::size_t end = std::min(last, first + kGroup);
    const bool combining = batch.rule == Rule::kZip215 && end - first >= kWorthCombining;
    (combining ? combined : separate)(context, batch, first, end);
  }
}

void run(const Context& context, const RegisteredVerifyBatch& batch, std::size_t first, std::size_t last) {
  for (; first < last; first += kGroup) by_tables(context, batch, first, std::min(last, first + kGroup));
}

}  // namespace parley::gpu::cpu
