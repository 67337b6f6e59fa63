#include "net/tcp/signature_checker.hpp"

#include <algorithm>
#include <utility>

#include "support/check.hpp"

namespace parley::tcp {
namespace {

constexpr std::size_t kMostRegistered = 64;                // keys: a table takes 60 KB
constexpr std::size_t kRemembered = std::size_t{1} << 15;  // signatures, in each of two sets

}  // namespace

SignatureChecker::SignatureChecker(const std::vector<VerifyKey>& keys, std::size_t nodes)
    : backend_(gpu::make_inline_backend()) {
  initialise_crypto();
  randombytes_buf(naming_key_.data(), naming_key_.size());
  for (const VerifyKey& key : keys) {
    gpu::Bytes32& bytes = keys_.emplace_back();
    std::copy_n(raw(key.data()), bytes.size(), bytes.begin());
    if (is_registered_.size() >= std::min(nodes, kMostRegistered)) continue;
    const gpu::KeyRegistry::Added added = registry_.add(bytes);
    if (added.error != gpu::KeyError::kNone || added.index != is_registered_.size()) break;
    is_registered_.push_back(true);
  }
  is_registered_.resize(keys_.size(), false);
}

void SignatureChecker::accept_retired(ProcessId signer, const VerifyKey& key) {
  gpu::Bytes32& bytes = retired_.emplace_back(signer.value, gpu::Bytes32{}).second;
  std::copy_n(raw(key.data()), bytes.size(), bytes.begin());
}

SignatureChecker::Name SignatureChecker::name_of(ProcessId signer, ByteView statement,
                                                 std::span<const std::uint8_t> signature) const {
  Name name{};
  crypto_generichash_blake2b_state state;
  crypto_generichash_blake2b_init(&state, naming_key_.data(), naming_key_.size(), sizeof name);
  crypto_generichash_blake2b_update(&state, reinterpret_cast<const unsigned char*>(&signer.value), sizeof signer.value);
  crypto_generichash_blake2b_update(&state, signature.data(), signature.size());
  crypto_generichash_blake2b_update(&state, raw(statement.data()), statement.size());
  crypto_generichash_blake2b_final(&state, reinterpret_cast<unsigned char*>(name.data()), sizeof name);
  return name;
}

void SignatureChecker::add(ProcessId signer, ByteView statement, std::span<const std::uint8_t> signature) {
  gpu::Bytes64 fixed{};
  if (signer.value >= keys_.size() || signature.size() != fixed.size()) {
    malformed_ = true;
    return;
  }
  const Name name = name_of(signer, statement, signature);
  if (recent_.contains(name) || older_.contains(name)) {
    ++known_;
    return;
  }
  std::copy(signature.begin(), signature.end(), fixed.begin());
  Waiting& waiting = is_registered_[signer.value] ? of_nodes_ : of_others_;
  waiting.signers.push_back(signer.value);
  waiting.signatures.push_back(fixed);
  waiting.bytes.insert(waiting.bytes.end(), raw(statement.data()), raw(statement.data()) + statement.size());
  waiting.ends.push_back(waiting.bytes.size());
  waiting.names.push_back(name);
}

bool SignatureChecker::verify(const Waiting& waiting, bool registered) {
  std::vector<std::uint8_t> verdicts(waiting.signers.size());
  const gpu::MessageBatch messages{waiting.bytes, waiting.ends};
  if (registered) {
    const gpu::RegisteredVerifyBatch batch{gpu::Rule::kZip215, &registry_, waiting.signers,
                                           waiting.signatures, messages,   verdicts};
    check(gpu::compute(*backend_, batch), "the inline backend never fails");
  } else {
    std::vector<gpu::Bytes32> keys;
    for (const std::uint32_t signer : waiting.signers) keys.push_back(keys_[signer]);
    const gpu::VerifyBatch batch{gpu::Rule::kZip215, keys, waiting.signatures, messages, verdicts};
    check(gpu::compute(*backend_, batch), "the inline backend never fails");
  }
  for (std::size_t index = 0; index < verdicts.size(); ++index)
    if (verdicts[index] != 1 && !is_by_retired_key(waiting, index)) return false;
  return true;
}

bool SignatureChecker::is_by_retired_key(const Waiting& waiting, std::size_t index) {
  const std::size_t begin = index == 0 ? 0 : waiting.ends[index - 1];
  const std::array<std::size_t, 1> end{waiting.ends[index] - begin};
  const gpu::MessageBatch message{std::span(waiting.bytes).subspan(begin, end[0]), end};
  return std::ranges::any_of(retired_, [&](const auto& retired) {
    if (retired.first != waiting.signers[index]) return false;
    std::array<std::uint8_t, 1> verdict{};
    const gpu::VerifyBatch batch{gpu::Rule::kZip215, std::span(&retired.second, 1),
                                 std::span(&waiting.signatures[index], 1), message, verdict};
    check(gpu::compute(*backend_, batch), "the inline backend never fails");
    return verdict[0] == 1;
  });
}

// The vectors keep their memory.
bool SignatureChecker::settle(Waiting& waiting, bool registered) {
  const bool valid = waiting.signers.empty() || verify(waiting, registered);
  verified_ += waiting.signers.size();
  if (valid) remember(waiting.names);
  waiting.signers.clear();
  waiting.signatures.clear();
  waiting.bytes.clear();
  waiting.ends.clear();
  waiting.names.clear();
  return valid;
}

void SignatureChecker::remember(const std::vector<Name>& names) {
  if (recent_.size() + names.size() > kRemembered) older_ = std::exchange(recent_, {});
  recent_.insert(names.begin(), names.end());
}

bool SignatureChecker::all_valid() {
  const bool of_nodes = settle(of_nodes_, true);
  const bool of_others = settle(of_others_, false);
  return !std::exchange(malformed_, false) && of_nodes && of_others;
}

}  // namespace parley::tcp
