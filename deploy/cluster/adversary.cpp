#include "deploy/cluster/adversary.hpp"

#include <fmt/format.h>

#include "net/tcp/signed_types.hpp"
#include "net/tcp/signing_key.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::deploy {

FaultyKeys load_faulty_keys(const std::filesystem::path& folder, const ProcessSet& faulty) {
  FaultyKeys keys;
  faulty.for_each([&](ProcessId id) {
    keys.emplace(id, tcp::Identity::load((folder / "keys" / fmt::format("{}.key", id.value)).string()));
  });
  return keys;
}

RealAdversary::RealAdversary(ErasedConfig config, FaultyKeys keys)
    : config_(std::move(config)), keys_(std::move(keys)) {
  const auto example = Erased::Message::default_of(config_.table());
  signed_types_ = tcp::signed_types_within(reflect::const_ref(example));
}

std::optional<Erased::Message> RealAdversary::message_of(const std::string& text) const {
  const std::optional<Bytes> bytes = world::from_hex(text);
  if (!bytes) return std::nullopt;
  return decode<Erased::Message>(*bytes, {}, value_ops_of<Erased>(config_)).value;
}

Bytes RealAdversary::covered_by(const reflect::SignedView& value) const {
  return reflect::covered_bytes(config_.table().facts.name, value, &signed_types_);
}

void RealAdversary::overhear(const std::string& message) {
  const std::optional<Erased::Message> decoded = signed_types_.empty() ? std::nullopt : message_of(message);
  if (!decoded) return;
  reflect::for_each_signed(reflect::const_ref(*decoded), [&](const reflect::SignedView& value) {
    overheard_.emplace(covered_by(value), value.signature);
  });
}

std::optional<std::string> RealAdversary::sign(const std::string& message) const {
  std::optional<Erased::Message> decoded = message_of(message);
  if (!decoded || !sign_parts(reflect::ref(*decoded))) return std::nullopt;
  return world::to_hex(encode(*decoded));
}

// Inner statements first, because a signature covers those within its statement.
bool RealAdversary::sign_parts(reflect::Ref value) const {
  bool has_all = true;
  reflect::for_each_part(value, [&](reflect::Ref part) { has_all = sign_parts(part) && has_all; });
  if (value.type->kind != reflect::Kind::kSigned) return has_all;
  const reflect::Fields parts(value);
  const ProcessId signer = reflect::as<ProcessId>(parts[1]);
  auto& signature = reflect::as<std::vector<std::uint8_t>>(parts[2]);
  const Bytes covered = covered_by({{value.type, value.data}, {parts[0].type, parts[0].data}, signer, signature});
  if (const auto known = overheard_.find(covered); known != overheard_.end()) {
    signature = known->second;
  } else if (const auto own = keys_.find(signer); own != keys_.end()) {
    const SigningKey key = tcp::signing_key_of(own->second);
    signature = key.sign(key.key, covered);
  }
  return has_all && !signature.empty();
}

}  // namespace parley::deploy
