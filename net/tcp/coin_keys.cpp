#include "net/tcp/coin_keys.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/tcp/signing_key.hpp"
#include "protocols/core/coin.hpp"
#include "support/error.hpp"
#include "support/place.hpp"

namespace parley::tcp {
namespace {

using SealedSecret = std::array<std::uint8_t, crypto_box_SEALBYTES + sizeof(gpu::coin::Scalar)>;

template <class Array>
Array read_hexadecimal(const support::Place& place) {
  Array bytes{};
  const std::string text = place.text();
  if (text.size() != 2 * bytes.size() ||
      sodium_hex2bin(bytes.data(), bytes.size(), text.data(), text.size(), nullptr, nullptr, nullptr) != 0)
    place.fail(fmt::format("expected {} hexadecimal digits", 2 * bytes.size()));
  return bytes;
}

}  // namespace

nlohmann::json deal_coin(const Cluster& cluster, const CoinScheme& scheme) {
  nlohmann::json dealt = nlohmann::json::array();
  std::uint32_t server = 0;
  for (auto& secret : gpu::coin::deal(scheme.first(static_cast<std::uint32_t>(cluster.node_count)), scheme.threshold)) {
    while (scheme.first(server + 1) <= dealt.size()) ++server;
    const noise::PublicKey owner = channel_key(cluster.keys[server]).value();
    SealedSecret sealed{};
    check(crypto_box_seal(sealed.data(), secret.data(), secret.size(), raw(owner.data())) == 0, "a node's key seals");
    dealt.push_back({{"key", fmt::format("{:02x}", fmt::join(gpu::coin::key_of(secret), ""))},
                     {"sealed_secret", fmt::format("{:02x}", fmt::join(sealed, ""))}});
    sodium_memzero(secret.data(), secret.size());
  }
  return dealt;
}

CoinKeys::CoinKeys(const Cluster& cluster, const Identity& identity, PeerIndex own, const CoinScheme& scheme)
    : identity_(identity),
      self_{own},
      protocol_(cluster.protocol),
      cluster_id_(cluster.id),
      scheme_(scheme),
      servers_(cluster.node_count) {
  const nlohmann::json document{{"coin", cluster.coin}};
  const support::Place root(document, cluster.file);
  const std::string remedy = "; deal them with `parley member deal-coin --cluster FILE`";
  if (cluster.coin.size() != scheme.first(static_cast<std::uint32_t>(servers_)))
    root.fail_at("coin", "expected coin keys for each server" + remedy);
  secrets_.reserve(cluster.coin.size());  // growing would leave copies behind
  for (const support::Place& server : root.require("coin").elements()) {
    server.only({"key", "sealed_secret"});
    keys_.push_back(read_hexadecimal<gpu::coin::Point>(server.require("key")));
    const auto sealed = read_hexadecimal<SealedSecret>(server.require("sealed_secret"));
    if (own >= servers_ || keys_.size() <= scheme.first(own) || keys_.size() > scheme.first(own + 1)) continue;
    gpu::coin::Scalar& secret = secrets_.emplace_back();
    const noise::KeyPair pair = identity.channel_keys();
    const int status = crypto_box_seal_open(secret.data(), sealed.data(), sealed.size(), raw(pair.public_key.data()),
                                            pair.secret.data());
    if (status != 0 || gpu::coin::key_of(secret) != keys_.back())
      server.fail("expected coin keys that were dealt to this server's present public key" + remedy);
  }
  // Otherwise different sets of shares would give different coins, or too few would give it away.
  if (!gpu::coin::is_dealing(keys_, scheme.threshold))
    root.fail_at("coin", "expected coin keys that were dealt together, for the present t and stake" + remedy);
}

CoinKeys::~CoinKeys() {
  for (gpu::coin::Scalar& secret : secrets_) sodium_memzero(secret.data(), secret.size());
}

// The signed bytes without their signer, since all servers must hash the same name.
std::optional<Bytes> CoinKeys::name_in(ProcessId signer, ByteView covered) const {
  if (signer.value < servers_ && scheme_.held_by(signer.value) == 0) return std::nullopt;
  const Bytes prefix = reflect::signature_prefix(protocol_, names::type_name<CommonCoinName>(), signer);
  if (std::ranges::mismatch(prefix, covered).in1 != prefix.end()) return std::nullopt;
  Bytes name = encode(cluster_id_);
  append(name, covered.subspan(prefix.size()));
  return name;
}

SigningKey CoinKeys::signing_key() const {
  return {this, [](const void* key, ByteView covered) {
            const CoinKeys& keys = *static_cast<const CoinKeys*>(key);
            if (const auto name = keys.name_in(keys.self_, covered)) {
              std::vector<std::uint8_t> shares;
              for (const gpu::coin::Scalar& secret : keys.secrets_)
                std::ranges::copy(gpu::coin::make_share(secret, *name), std::back_inserter(shares));
              return shares;
            }
            const SigningKey plain = signing_key_of(keys.identity_);
            return plain.sign(plain.key, covered);
          }};
}

std::optional<bool> CoinKeys::verify(ProcessId signer, ByteView covered, std::span<const std::uint8_t> share) const {
  const std::optional<Bytes> name = name_in(signer, covered);
  if (!name) return std::nullopt;
  constexpr std::size_t kBytes = gpu::coin::kShareBytes;
  if (signer.value >= servers_ || share.size() != kBytes * scheme_.held_by(signer.value)) return false;
  for (std::uint32_t number = scheme_.first(signer.value); !share.empty(); share = share.subspan(kBytes))
    if (!gpu::coin::is_share(keys_[number++], *name, share.first(kBytes))) return false;
  return true;
}

}  // namespace parley::tcp
