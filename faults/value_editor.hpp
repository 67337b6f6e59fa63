// Builds and changes values of any described type as a Dolev-Yao adversary can: from the parts of the messages it
// knows, and with the keys of the faulty processes.
//
// It cannot forge. A signed value is either copied whole from a known message, or passes through sign(), which names a
// faulty signer. Traces record only the seed of an edit, so the order of the draws is part of their format.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "faults/strategy.hpp"
#include "protocols/core/reflect/type.hpp"

namespace parley::faults {

using Donors = InlineVector<reflect::ConstRef, 16>;

// Of one atom by another, throughout a message.
struct Replacement {
  const reflect::Type* type = nullptr;
  std::string_view field;  // empty: in any
  Bytes before;            // empty: of any value
  Bytes after;
  reflect::Ref except = {};  // a part that stays as it is
  bool takes_over = false;   // statements of correct processes change too, and become a liar's
};

class ValueEditor {
 public:
  ValueEditor(const Scene& scene, std::span<const reflect::ConstRef> known, Rng& rng);

  // Changes one place of `value`, or one number wherever it is repeated.
  void edit(reflect::Ref value);
  // Overwrites `value` with a known value of its type, or builds one from known parts.
  void fill(reflect::Ref value, std::string_view field = {});

  // The single operations. Whoever changes a part of a signed statement must sign() that again.
  bool splice(reflect::Ref value, std::string_view field);
  void build(reflect::Ref value, std::string_view field);
  void change(reflect::Ref value, std::string_view field);
  void change_leaf(reflect::Ref value, std::string_view field);
  void change_list(reflect::Ref list, std::string_view field);
  void change_alternative(reflect::Ref variant);
  void splice_keeping_numbers(reflect::Ref value, std::string_view field);
  bool replace_everywhere(reflect::Ref value, std::string_view field, const Replacement& replacement);
  // REQUIRES: `signer` is one of liars().
  void sign(reflect::Ref value, std::optional<ProcessId> signer = std::nullopt);

  Donors known_values(const reflect::Type* type) const;
  bool is_ours(reflect::Ref value) const;
  const InlineVector<ProcessId, 4>& liars() const { return liars_; }
  ProcessId some_liar();

 private:
  bool one_in(std::uint64_t times) { return rng_.below(times) == 0; }
  void change_part(reflect::Ref value, std::string_view field);
  void change_integer(reflect::Ref value, std::string_view field);
  void change_entries(reflect::Ref container, std::string_view field);
  void cosign(reflect::Ref list);

  const Scene& scene_;
  std::span<const reflect::ConstRef> known_;
  Rng& rng_;
  InlineVector<ProcessId, 4> liars_;  // in ascending order
  Replacement last_;                  // of the leaf that was changed
  std::uint32_t room_ = 16;           // for elements that are built, since types may contain themselves
};

}  // namespace parley::faults
