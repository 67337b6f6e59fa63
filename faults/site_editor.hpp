// Edits a message at any depth. ValueEditor::edit walks down from the top, and so seldom reaches a vote inside a
// certificate inside a view change. Here every site, that is every path of fields through the message's type, is
// equally likely, and the rest of the message is made to fit the change.
//
// It signs only through ValueEditor, so it cannot forge either. The order of its draws is part of the trace format.
#pragma once

#include <vector>

#include "faults/value_editor.hpp"

namespace parley::faults {

class SiteEditor {
 public:
  SiteEditor(const Scene& scene, std::span<const reflect::ConstRef> known, Rng& rng)
      : scene_(scene), rng_(rng), editor_(scene, known, rng) {}

  void edit(reflect::Ref message);
  // Overwrites `message` with known parts, or with an answer that quotes `latest`.
  void invent(reflect::Ref message, std::optional<reflect::ConstRef> latest);
  // Replaces the message's first certificate by one that may allow more, and changes nothing else. Returns false if
  // there is none.
  bool rejustify(reflect::Ref message);

 private:
  struct Site {
    reflect::Ref value;
    std::string_view field;
    std::size_t parent = 0;  // the root is its own
    std::uint64_t path = 0;  // a hash; the elements of a list share one
  };
  using Sites = std::vector<Site>;

  bool one_in(std::uint64_t times) { return rng_.below(times) == 0; }
  void collect(const Site& site, bool enters_foreign, Sites& sites) const;
  void edit_one(reflect::Ref root, bool certificates_only);
  void change_atom(const Sites& sites, std::size_t index);
  void change_whole(const Site& site);
  void sign_around(const Sites& sites, std::size_t index);
  void certify(reflect::Ref votes, reflect::Ref certificate);
  void assemble(reflect::Ref votes, reflect::ConstRef example, const Donors& heard);
  void endorse(reflect::Ref message);

  const Scene& scene_;
  Rng& rng_;
  ValueEditor editor_;
};

}  // namespace parley::faults
