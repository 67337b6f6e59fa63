#include "experiment/specs/tla_modules.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "experiment/specs/mapping.hpp"
#include "support/error.hpp"

namespace parley::specs {
namespace {

// Each run is a behaviour with an initial state of its own. A register per run keeps the furthest state of the search,
// so a run passes only if some path takes all its events. Bound names begin with "parley", as TLA+ forbids shadowing.
constexpr std::string_view kCheckModule = R"(---- MODULE ParleyCheck ----
\* Written by Parley for each check.
EXTENDS {mapping}, ParleyEvents, Naturals, Sequences, TLC
LOCAL INSTANCE Json

VARIABLE parley

ParleyLog == ndJsonDeserialize("{events}")
ParleyStarts == <<{starts}>>
ParleyRuns == 1 .. Len(ParleyStarts) - 1
ParleyEnd == ParleyStarts[parley.run + 1]

ParleyInit ==
  /\ TraceInit
  /\ \E parleyRun \in ParleyRuns :
       parley = [run |-> parleyRun, line |-> ParleyStarts[parleyRun], todo |-> <<>>, taken |-> 0, moved |-> FALSE]

\* The texts are compared, because TLC refuses to compare values of different types.
ParleyTake ==
  /\ Len(parley.todo) > 0
  /\ TraceTake(Head(parley.todo))
  /\ parley' = [parley EXCEPT !.todo = Tail(@), !.taken = @ + 1,
                              !.moved = @ \/ ToString(TraceVars') # ToString(TraceVars)]

ParleyAdvance ==
  /\ Len(parley.todo) = 0
  /\ parley.line < ParleyEnd
  /\ IF parley.line = ParleyStarts[parley.run] THEN TRUE ELSE TraceMatches(ParleyLog[parley.line]) = TRUE
  /\ parley' = [parley EXCEPT
       !.line = @ + 1,
       !.todo = IF parley.line + 1 < ParleyEnd THEN TraceActions(ParleyLog[parley.line + 1]) ELSE <<>>]
  /\ UNCHANGED TraceVars

ParleyNext == ParleyTake \/ ParleyAdvance

ASSUME \A parleyRun \in ParleyRuns :
  TLCSet(parleyRun, <<[line |-> 0, todo |-> <<>>, taken |-> 0, moved |-> FALSE], <<>> >>)

ParleyMark ==
  LET parleyBest == TLCGet(parley.run)[1]
  IN IF parley.line > parleyBest.line \/ (parley.line = parleyBest.line /\ Len(parley.todo) < Len(parleyBest.todo))
     THEN TLCSet(parley.run, <<parley, TraceVars>>)
     ELSE TRUE

ParleyReached(parleyRun) ==
  LET parleyBest == TLCGet(parleyRun)[1]
  IN [line |-> parleyBest.line,
      taken |-> parleyBest.taken,
      moved |-> parleyBest.moved,
      action |-> IF Len(parleyBest.todo) = 0 THEN "" ELSE ToString(Head(parleyBest.todo)),
      state |-> IF parleyBest.line = ParleyStarts[parleyRun + 1] THEN "" ELSE ToString(TLCGet(parleyRun)[2])]

ParleyReport == ndJsonSerialize("{reached}", [parleyRun \in ParleyRuns |-> ParleyReached(parleyRun)])
====
)";

constexpr std::string_view kSkeleton = R"(---- MODULE {name} ----
\* Maps the events of a run to the actions of {spec}.
EXTENDS {spec}, ParleyEvents, Integers, Sequences

\* The constants. TraceRun has the run's n, t and parameters; processes are 0 .. TraceRun.n - 1.
{constants}
TraceVars == <<{variables}>>
TraceInit == {init}

\* The actions that an event stands for, as a sequence of any values. For example:
\*   IF event.kind = "timer" THEN << [name |-> "Timeout", process |-> event.process] >> ELSE << >>
TraceActions(event) == << >>

\* The step of {spec} for one of those values. For example:
\*   CASE action.name = "Timeout" -> Timeout(action.process)
TraceTake(action) == FALSE

\* What holds after the event's actions. TRUE leaves the verdict unknown. For example:
\*   event.kind # "crash" => term[event.process] = event.state.term
TraceMatches(event) == TRUE
====
)";

bool is_tla_letter(char character) {
  return std::isalnum(static_cast<unsigned char>(character)) != 0 || character == '_';
}

// Names and single signs, without comments and strings.
std::vector<std::string_view> tla_tokens(std::string_view text) {
  std::vector<std::string_view> tokens;
  for (std::size_t depth = 0, size = 1; !text.empty(); text.remove_prefix(std::min(size, text.size()))) {
    size = 1;
    if (text.starts_with("(*") || (depth > 0 && text.starts_with("*)"))) {
      depth = text.front() == '(' ? depth + 1 : depth - 1;
      size = 2;
    } else if (depth > 0 || std::isspace(static_cast<unsigned char>(text.front())) != 0) {
      continue;
    } else if (text.starts_with("\\*")) {
      size = text.find('\n');
    } else if (text.front() == '"') {
      while (size < text.size() && text[size] != '"' && text[size] != '\n') size += text[size] == '\\' ? 2U : 1U;
      ++size;
    } else {
      while (is_tla_letter(text.front()) && size < text.size() && is_tla_letter(text[size])) ++size;
      tokens.push_back(text.substr(0, size));
    }
  }
  return tokens;
}

// A constant operator keeps its parameters, as in Send(_,_).
void add_declared(std::span<const std::string_view> tokens, std::vector<std::string>& names) {
  for (std::size_t at = 0; at < tokens.size() && is_identifier(tokens[at]); ++at) {
    std::string& name = names.emplace_back(tokens[at++]);
    if (at < tokens.size() && tokens[at] == "(")
      while (at < tokens.size() && !name.ends_with(')')) name += tokens[at++];
    if (at == tokens.size() || tokens[at] != ",") return;
  }
}

}  // namespace

std::string events_module() {
  return fmt::format(R"(---- MODULE ParleyEvents ----
\* Written by Parley for each check.
LOCAL INSTANCE Json
\* The header of the first run. All runs share it, except for the field faulty.
TraceRun == ndJsonDeserialize("{}")[1]
====
)",
                     kHeaderFile);
}

std::string check_module(std::string_view mapping, std::span<const std::size_t> starts) {
  return fmt::format(kCheckModule, fmt::arg("mapping", mapping), fmt::arg("events", kEventsFile),
                     fmt::arg("starts", fmt::format("{}", fmt::join(starts, ", "))), fmt::arg("reached", kReachedFile));
}

std::string check_config(std::string_view own_config, const std::string& file) {
  for (const std::string_view token : tla_tokens(own_config))
    for (const std::string_view keyword :
         {"INIT", "NEXT", "SPECIFICATION", "POSTCONDITION", "POSTCONDITIONS", "VIEW", "SYMMETRY", "CONSTRAINT",
          "CONSTRAINTS", "ACTION_CONSTRAINT", "ACTION_CONSTRAINTS"})
      if (token == keyword)
        throw InputError(file, fmt::format("line {}", 1 + std::count(own_config.data(), token.data(), '\n')),
                         fmt::format("expected no {}, because the runs determine what TLC searches", keyword));
  return fmt::format(
      "{}\nINIT ParleyInit\nNEXT ParleyNext\nINVARIANT ParleyMark\nPOSTCONDITION ParleyReport\nCHECK_DEADLOCK FALSE\n",
      own_config);
}

bool matches_everything(std::string_view mapping) {
  const std::vector<std::string_view> tokens = tla_tokens(mapping);
  const std::vector<std::string_view> definition{"TraceMatches", "(", "", ")", "=", "=", "TRUE", "", ""};
  const auto found =
      std::search(tokens.begin(), tokens.end(), definition.begin(), definition.end(),
                  [](std::string_view token, std::string_view wanted) { return wanted.empty() || token == wanted; });
  if (found == tokens.end()) return false;
  const auto after = found + std::ssize(definition) - 2;
  return is_identifier(after[0]) || after[0] == after[1];  // the next definition, or a line of ==== or ----
}

TlaOutline outline_of_module(std::string_view text) {
  const std::vector<std::string_view> tokens = tla_tokens(text);
  TlaOutline outline;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    const std::string_view token = tokens[at];
    const std::span rest = std::span(tokens).subspan(at + 1);
    if (token == "CONSTANT" || token == "CONSTANTS") add_declared(rest, outline.constants);
    if (token == "VARIABLE" || token == "VARIABLES") add_declared(rest, outline.variables);
    const bool is_defined = rest.size() >= 2 && rest[0] == "=" && rest[1] == "=";
    if (is_defined && (token == "Init" || (outline.init.empty() && token.ends_with("Init")))) outline.init = token;
  }
  return outline;
}

std::string skeleton_module(std::string_view name, std::string_view spec, const TlaOutline& outline) {
  std::string constants;
  for (const std::string& constant : outline.constants) {
    const std::size_t open = std::min(constant.find('('), constant.size());
    constants += "Trace" + constant.substr(0, open);
    for (std::size_t at = open; at < constant.size(); ++at)
      constants += constant[at] == '_' ? fmt::format("argument{}", (at - open + 1) / 2) : std::string{constant[at]};
    constants += " == {}\n";
  }
  return fmt::format(kSkeleton, fmt::arg("name", name), fmt::arg("spec", spec), fmt::arg("constants", constants),
                     fmt::arg("variables", fmt::format("{}", fmt::join(outline.variables, ", "))),
                     fmt::arg("init", outline.init.empty() ? "Init" : outline.init));
}

std::string skeleton_config(const TlaOutline& outline) {
  std::string text = "\\* Parley adds INIT, NEXT and POSTCONDITION.\n";
  for (const std::string& constant : outline.constants)
    text += fmt::format("CONSTANT {0} <- Trace{0}\n", constant.substr(0, constant.find('(')));
  return text;
}

}  // namespace parley::specs
