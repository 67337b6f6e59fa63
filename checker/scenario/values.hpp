// Between terms and a protocol's values.
#pragma once

#include <optional>

#include "checker/scenario/term.hpp"
#include "protocols/core/erased.hpp"

namespace parley::scenario {

// Unlike to_text(), it abbreviates nothing.
Term term_of(reflect::ConstRef value);

// A message with a string `body` that holds {"type": "read", "key": 1} is read{key: 1}.
Term message_term(reflect::ConstRef message);
bool may_have_json_body(const reflect::Type& message);
// The other way round: whether the term is such a body for another program, and its whole message among `nodes` nodes.
bool is_json_body(const Term& term, const ProtocolTable& table);
Term json_message(Term body, ProcessId from, ProcessId to, std::uint32_t nodes);

// Of another program, the state is the JSON that it reports.
Term state_term(reflect::ConstRef state, const ProtocolTable& table);
bool reports_json_state(const ProtocolTable& table);

// Why no value of the type can match; empty if one can. A term that is to be built must name its signers.
std::string misfit(const Term& term, const reflect::Type& type, bool is_built = false);

// Is offered each signed part of a value that is being built. Returns whether it has dealt with it.
using Quote = FunctionRef<bool(const Term&, reflect::Ref)>;

// What the term leaves out stays as it is. REQUIRES: no misfit.
void build_value(const Term& term, reflect::Ref value, Quote quote);

}  // namespace parley::scenario
