// Where a protocol's code may add a key to a map with `[]`, and where it may tell which keys a map has. Names are told
// apart by their spelling alone, and a reference whose type is in doubt counts as a map of maps without end.
#pragma once

#include <map>
#include <optional>

#include "targets/protocol/proofs/code_outline.hpp"

namespace parley::targets {

class MapUses {
 public:
  // `code` must outlive this object.
  explicit MapUses(const CodeOutline& code);

  // Both also hold for the name of a called function that does so.
  bool adds_key(std::size_t at) const;
  bool sees_keys(std::size_t at) const;

 private:
  using Names = std::set<std::string_view>;
  // For each name, how many `[]` lead through the last map in it.
  using Levels = std::map<std::string_view, std::size_t>;

  std::string_view word(std::size_t at) const { return code_.word(at); }
  void note_declared(std::size_t type);
  void note_open(std::size_t type);
  std::optional<std::size_t> next_declarator(std::size_t name) const;
  bool is_ever_indexed(std::string_view name) const;
  std::size_t levels_of_value(std::size_t first) const;
  std::pair<std::size_t, std::size_t> after_subscripts(std::size_t name, bool counts_at) const;
  bool calls(const Names& functions, std::size_t at) const;
  void spread(Names& functions, bool (MapUses::*test)(std::size_t) const);

  const CodeOutline& code_;
  Levels types_{{"map", 1}, {"unordered_map", 1}};
  Levels maps_;
  Names open_types_{"auto", ")"};  // with the parameters of templates; a bracket ends a decltype
  bool has_own_subscript_ = false;
  Names adders_;
  Names seers_;
};

}  // namespace parley::targets
