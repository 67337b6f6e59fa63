// The members of NodeCore that sign and verify.
#include "net/tcp/coin_keys.hpp"
#include "net/tcp/node_core.hpp"
#include "net/tcp/signature_checker.hpp"
#include "net/tcp/signing_key.hpp"
#include "net/tcp/verifier.hpp"

namespace parley::tcp {

void NodeCore::open_kernels(const Cluster& cluster) {
  if (options_.uses_kernels) verifier_ = std::make_unique<Verifier>(io_, cluster.kernels);
}

void NodeCore::open_coin(const Cluster& cluster, const CoinScheme& scheme) {
  coin_ = std::make_unique<CoinKeys>(cluster, identity_, self_.value, scheme);
}

SigningKey NodeCore::signing_key() const {
  if (coin_ && self_.value < servers_) return coin_->signing_key();
  if (options_.clients_sign || self_.value < servers_) return signing_key_of(identity_);
  return {};
}

void NodeCore::add_signature(ProcessId signer, ByteView statement, std::span<const std::uint8_t> signature) {
  if (!signatures_) {
    // A server with a process of its own has room for tables of the first clients too, which a pool keeps busiest.
    constexpr std::size_t kMostSharing = 64;
    const bool has_room = verifier_ && servers_ <= kMostSharing;
    signatures_ = std::make_unique<SignatureChecker>(
        *keys_, has_room ? keys_->size() : std::min<std::size_t>(servers_, kMostSharing));
    for (const auto& [process, former] : former_keys_)
      for (const VerifyKey& key : former.retired) signatures_->accept_retired(ProcessId{process}, key);
  }
  const std::optional<bool> is_share = coin_ ? coin_->verify(signer, statement, signature) : std::nullopt;
  if (!is_share) return signatures_->add(signer, statement, signature);
  has_bad_share_ |= !*is_share;
}

bool NodeCore::all_signatures_valid() {
  return !signatures_ || settle_signatures(signatures_->all_valid());
}

void NodeCore::verify_signatures(const std::function<void(bool)>& then) {
  if (!verifier_ || !signatures_ || !verifier_->takes(signatures_->waiting())) return then(all_signatures_valid());
  verifier_->start(*signatures_, [this, then](bool are_valid) {
    metrics_.signatures.dispatched += signatures_->verified() - metrics_.signatures.verified;
    metrics_.signatures.on_device = verifier_->on_device();
    then(settle_signatures(are_valid));
  });
}

void NodeCore::await_signatures() {
  if (verifier_) verifier_->finish();
}

bool NodeCore::settle_signatures(bool are_valid) {
  SignatureMetrics& counts = metrics_.signatures;
  const std::uint64_t batch = signatures_->verified() - counts.verified;
  counts.verified += batch;
  counts.batches += batch > 0 ? 1 : 0;
  counts.largest_batch = std::max(counts.largest_batch, batch);
  return !std::exchange(has_bad_share_, false) && are_valid;
}

}  // namespace parley::tcp
