// Whole traces in the Informal Trace Format.
#pragma once

#include <optional>
#include <ostream>

#include "targets/mappings/value.hpp"

namespace parley::mappings {

inline constexpr std::string_view kItfExtension = ".itf.json";

struct ItfTrace {
  std::string file;
  std::vector<Value> states;  // records, by variable; at least one
};

// Throws InputError.
ItfTrace parse_itf(std::string_view text, const std::string& file);

// Writes the events of one run as states of the variables `event`, `states` and `durable`.
class ItfWriter {
 public:
  explicit ItfWriter(std::ostream& out) : out_(out) {}

  void add(const Value& event);
  // The run goes on for ever with the steps from `loop_from`.
  void finish(std::optional<std::uint64_t> loop_from);

 private:
  std::ostream& out_;
  Value states_{Value::Kind::kMap};
  Value durable_{Value::Kind::kMap};
  std::size_t count_ = 0;
};

}  // namespace parley::mappings
