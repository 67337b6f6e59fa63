#include "targets/mappings/itf.hpp"

#include <algorithm>

#include "support/json_text.hpp"

namespace parley::mappings {
namespace {

// Removes the entry if there is no value.
void set_entry(Value& map, const Value& key, const Value* value) {
  const auto at = std::lower_bound(map.keys.begin(), map.keys.end(), key) - map.keys.begin();
  if (at < std::ssize(map.keys) && *(map.keys.begin() + at) == key) {
    map.keys.erase(map.keys.begin() + at);
    map.items.erase(map.items.begin() + at);
  }
  if (value == nullptr) return;
  map.keys.insert(map.keys.begin() + at, key);
  map.items.insert(map.items.begin() + at, *value);
}

}  // namespace

ItfTrace parse_itf(std::string_view text, const std::string& file) {
  const nlohmann::json document = support::parse_json(text, file);
  const support::Place root(document, file);
  const support::Place states = root.require("states");
  ItfTrace trace{file, {}};
  for (const support::Place& state : states.elements()) {
    Value& variables = trace.states.emplace_back();
    for (const auto& [name, value] : state.members())
      if (name != "#meta") variables.add(name, read_itf_value(value));
  }
  if (trace.states.empty()) states.fail("expected at least one state");
  if (!document.contains("params")) return trace;
  // Only the initial state has to give the parameters.
  for (const support::Place& name : root.require("params").elements()) {
    const Value* given = trace.states.front().field(name.text());
    if (given == nullptr) name.fail("expected a parameter that the first state has");
    for (Value& state : trace.states)
      if (state.field(name.text()) == nullptr) state.add(name.text(), *given);
  }
  return trace;
}

void ItfWriter::add(const Value& event) {
  if (const Value* process = event.field("process")) {
    set_entry(states_, *process, event.field("state"));
    set_entry(durable_, *process, event.field("durable"));
  }
  Value rest;
  for (std::size_t at = 0; at < event.keys.size(); ++at)
    if (const std::string& name = event.keys[at].text; name != "state" && name != "durable")
      rest.add(name, event.items[at]);
  out_ << (count_ > 0 ? ",\n"
                      : R"({"#meta":{"format":"ITF","source":"parley"},"vars":["event","states","durable"],"states":[)"
                        "\n");
  out_ << R"({"#meta":{"index":)" << count_++ << R"(},"event":)" << to_json_text(rest, Notation::kItf);
  out_ << R"(,"states":)" << to_json_text(states_, Notation::kItf);
  out_ << R"(,"durable":)" << to_json_text(durable_, Notation::kItf) << '}';
}

void ItfWriter::finish(std::optional<std::uint64_t> loop_from) {
  out_ << "\n]";
  if (loop_from) out_ << R"(,"loop":)" << *loop_from + 1;  // the first state is the header's
  out_ << "}\n";
}

}  // namespace parley::mappings
