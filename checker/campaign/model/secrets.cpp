#include "checker/campaign/model/secrets.hpp"

#include <cstring>
#include <unordered_map>

#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

constexpr std::size_t kLeastSecretBytes = 4;  // of an encoding

// A signature is no secret, and would not survive a change of its statement.
template <class Void, class Visit>
void for_each_long_atom(reflect::BasicRef<Void> value, const Visit& visit) {
  using reflect::Kind;
  const Kind kind = value.type->kind;
  if (kind == Kind::kSigned) return;
  if (!is_atom(*value.type))
    return reflect::for_each_part(value, [&](reflect::BasicRef<Void> part) { for_each_long_atom(part, visit); });
  if (kind != Kind::kInteger && kind != Kind::kString && kind != Kind::kBytes && kind != Kind::kArray) return;
  const Bytes bytes = reflect::bytes_of({value.type, value.data});
  if (bytes.size() - static_cast<std::size_t>(std::ranges::count(bytes, std::byte{0})) >= kLeastSecretBytes)
    visit(value, bytes);
}

std::uint32_t prefix_at(const std::byte* bytes) {
  static_assert(kLeastSecretBytes == sizeof(std::uint32_t));
  std::uint32_t prefix = 0;
  std::memcpy(&prefix, bytes, sizeof(prefix));
  return prefix;
}

}  // namespace

struct Secrets::Atom {
  Bytes bytes;  // encoded
  bool is_hidden = false;
};

// Copies of a world share their layers. Each overrides those below it and is less than half as large, so a change
// copies few atoms on average.
struct Secrets::Layer {
  std::unordered_multimap<std::uint32_t, Atom> atoms;  // by their first bytes
  std::shared_ptr<const Layer> below;

  static const Atom* find(const Layer* layer, const Bytes& bytes) {
    for (; layer != nullptr; layer = layer->below.get())
      for (auto [one, end] = layer->atoms.equal_range(prefix_at(bytes.data())); one != end; ++one)
        if (one->second.bytes == bytes) return &one->second;
    return nullptr;
  }
  static bool hides(const Layer* layer, const Bytes& bytes) {
    const Atom* atom = find(layer, bytes);
    return atom != nullptr && atom->is_hidden;
  }

  // REQUIRES: nothing is below yet.
  bool add(const Atom& atom) {
    if (find(this, atom.bytes) != nullptr) return false;
    atoms.emplace(prefix_at(atom.bytes.data()), atom);
    return true;
  }
};

void Secrets::put(Layer changes) {
  if (changes.atoms.empty()) return;
  while (top_ && top_->atoms.size() <= 2 * changes.atoms.size()) {
    for (const auto& [prefix, atom] : top_->atoms) changes.add(atom);
    top_ = std::shared_ptr(top_->below);
  }
  changes.below = top_;
  top_ = std::make_shared<const Layer>(std::move(changes));
}

void Secrets::add(reflect::ConstRef state) {
  Layer added;
  for_each_long_atom(state, [&](reflect::ConstRef, const Bytes& bytes) {
    if (Layer::find(top_.get(), bytes) == nullptr && added.add({bytes, true})) ++hidden_;
  });
  put(std::move(added));
}

void Secrets::add_derived(reflect::ConstRef state, bool has_read_secret) {
  has_keys_ = has_keys_ || has_read_secret;
  // The step may have replaced the key that it used, so its state does not show whether it had one.
  if (has_read_secret || (has_keys_ && !empty())) add(state);
}

void Secrets::reveal(reflect::ConstRef value) {
  if (empty() && !has_keys_) return;
  Layer shown;
  // A secret may lie within a longer string.
  const Bytes all = reflect::bytes_of(value);
  for (std::size_t at = 0; at + kLeastSecretBytes <= all.size() && !empty(); ++at)
    for (const Layer* layer = top_.get(); layer != nullptr; layer = layer->below.get())
      for (auto [one, end] = layer->atoms.equal_range(prefix_at(&all[at])); one != end; ++one) {
        const Bytes& bytes = one->second.bytes;
        const bool is_there = bytes.size() <= all.size() - at && std::memcmp(bytes.data(), &all[at], bytes.size()) == 0;
        if (is_there && Layer::hides(top_.get(), bytes) && shown.add({bytes, false})) --hidden_;
      }
  // Otherwise add_derived() would take them for keys, once a correct process stores them.
  if (has_keys_)
    for_each_long_atom(value, [&](reflect::ConstRef, const Bytes& bytes) {
      if (Layer::find(top_.get(), bytes) == nullptr) shown.add({bytes, false});
    });
  put(std::move(shown));
}

bool Secrets::garble(reflect::Ref state) const {
  bool has_any = false;
  if (empty()) return false;
  for_each_long_atom(state, [&](reflect::Ref atom, const Bytes& bytes) {
    if (!Layer::hides(top_.get(), bytes)) return;
    has_any = true;
    if (atom.type->kind == reflect::Kind::kString || atom.type->kind == reflect::Kind::kBytes)
      return reflect::with_blob(atom, [](auto& blob) { blob.back() ^= 1; });
    *static_cast<std::uint8_t*>(atom.data) ^= 1U;
  });
  return has_any;
}

}  // namespace parley::faults::campaign
