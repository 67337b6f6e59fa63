#include "targets/mappings/tla_modules.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "support/error.hpp"
#include "targets/mappings/mapping.hpp"

namespace parley::mappings {
namespace {

// Each run is a behaviour with an initial state of its own. A register per run keeps the furthest state of the search,
// so a run passes only if some path takes all its events, and its other paths then end. A state that breaks an
// invariant has no successor: as TLC's own invariant, it would also condemn a choice that a later event rules out. TLA+
// forbids shadowing, so all names begin with "Parley", and the standard modules are not extended.
constexpr std::string_view kCheckModule = R"(---- MODULE ParleyCheck ----
\* Written by Parley for each check.
EXTENDS {mapping}, ParleyEvents, Naturals
ParleyJson == INSTANCE Json
ParleySeq == INSTANCE Sequences
ParleyTlc == INSTANCE TLC

VARIABLE ParleyAt

ParleyLog == ParleyJson!ndJsonDeserialize("{events}")
ParleyStarts == <<{starts}>>
ParleyLastRegister == ParleySeq!Len(ParleyStarts)
ParleyRuns == 1 .. ParleyLastRegister - 1
ParleyEnd == ParleyStarts[ParleyAt.run + 1]
ParleyLeft(ParleyPlace) == ParleySeq!Len(ParleyPlace.todo)
ParleyBroken == {broken}""
ParleyStart(ParleyRun, ParleyLine) ==
  [run |-> ParleyRun, line |-> ParleyLine, todo |-> <<>>, taken |-> 0, moved |-> FALSE]

ParleyInit == TraceInit /\ \E ParleyRun \in ParleyRuns : ParleyAt = ParleyStart(ParleyRun, ParleyStarts[ParleyRun])

\* The texts are compared, because TLC refuses to compare values of different types.
ParleyTake ==
  /\ TraceTake(ParleyAt.todo[1])
  /\ ParleyAt' = [ParleyAt EXCEPT !.todo = ParleySeq!Tail(@), !.taken = @ + 1,
                                  !.moved = @ \/ ParleyTlc!ToString(TraceVars') # ParleyTlc!ToString(TraceVars)]

ParleyAdvance ==
  /\ IF ParleyAt.line = ParleyStarts[ParleyAt.run] THEN TRUE ELSE TraceMatches(ParleyLog[ParleyAt.line]) = TRUE
  /\ ParleyAt' = [ParleyAt EXCEPT
       !.line = @ + 1,
       !.todo = IF ParleyAt.line + 1 < ParleyEnd THEN TraceActions(ParleyLog[ParleyAt.line + 1]) ELSE <<>>]
  /\ UNCHANGED TraceVars

ParleyKeep(ParleyRegister) ==
  ParleyTlc!TLCSet(ParleyRegister, [at |-> ParleyAt, vars |-> TraceVars, broken |-> "", states |-> 0])

\* TLC notices that a state breaks a temporal formula when it leaves that state, which the last register then has.
ParleyNext ==
  /\ ParleyKeep(ParleyLastRegister)
  /\ ParleyAt.line < ParleyEnd
  /\ ParleyTlc!TLCGet(ParleyAt.run).at.line < ParleyEnd
  /\ ParleyBroken = ""
  /\ IF ParleyLeft(ParleyAt) > 0 THEN ParleyTake ELSE ParleyAdvance

ASSUME \A ParleyRun \in 0 .. ParleyLastRegister :
  ParleyTlc!TLCSet(ParleyRun,
                   [at |-> ParleyStart(ParleyRun % ParleyLastRegister, 0), vars |-> <<>>, broken |-> "", states |-> 0])

\* TLC evaluates a constraint before the properties, so register 0 has the state that breaks one.
ParleyLatest == ParleyKeep(0)

ParleyMark ==
  LET ParleyBest == [ParleyTlc!TLCGet(ParleyAt.run) EXCEPT !.states = @ + 1]
  IN ParleyTlc!TLCSet(ParleyAt.run,
       IF \/ ParleyAt.line > ParleyBest.at.line
          \/ ParleyAt.line = ParleyBest.at.line /\ ParleyLeft(ParleyAt) < ParleyLeft(ParleyBest.at)
       THEN [at |-> ParleyAt, vars |-> TraceVars, broken |-> ParleyBroken, states |-> ParleyBest.states]
       ELSE ParleyBest)

ParleyReached(ParleyBest) ==
  [run |-> ParleyBest.at.run,
   line |-> ParleyBest.at.line,
   taken |-> ParleyBest.at.taken,
   moved |-> ParleyBest.at.moved,
   broken |-> ParleyBest.broken,
   states |-> ParleyBest.states,
   action |-> IF ParleyLeft(ParleyBest.at) = 0 THEN "" ELSE ParleyTlc!ToString(ParleyBest.at.todo[1]),
   state |-> IF ParleyBest.at.line = ParleyStarts[ParleyBest.at.run + 1] THEN ""
             ELSE ParleyTlc!ToString(ParleyBest.vars)]

ParleyReport ==
  ParleyJson!ndJsonSerialize("{reached}",
    [ParleyRun \in 1 .. ParleyLastRegister + 1 |-> ParleyReached(ParleyTlc!TLCGet(ParleyRun - 1))])
====
)";

constexpr std::string_view kFollowModule = R"(---- MODULE ParleyCheck ----
\* Written by Parley for each check.
EXTENDS {mapping}, ParleyEvents, Naturals
{p}Json == INSTANCE Json
{p}Seq == INSTANCE Sequences

VARIABLES {p}Line, {p}Actions

{p}Log == {p}Json!ndJsonDeserialize({events})
{p}Starts == {{{starts}}}
{p}After == {p}Line + 1

{p}Init == TraceInit /\ {p}Line = 1 /\ {p}Actions = <<>>
{p}Take == TraceTake({p}Actions[1]) /\ {p}Actions' = {p}Seq!Tail({p}Actions) /\ UNCHANGED {p}Line
{p}Advance ==
  /\ IF {p}Line \in {p}Starts THEN TRUE ELSE TraceMatches({p}Log[{p}Line]) = TRUE
  /\ {p}Line' = {p}After
  /\ {p}Actions' = IF {p}After \in {p}Starts THEN <<>> ELSE TraceActions({p}Log[{p}After])
  /\ UNCHANGED TraceVars
{p}Next == IF {p}Seq!Len({p}Actions) = 0 THEN {p}Advance ELSE {p}Take
{p}Counts == {p}Line # 0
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
\*   IF traceEvent.kind = "timer" THEN << [name |-> "Timeout", process |-> traceEvent.process] >> ELSE << >>
TraceActions(traceEvent) == << >>

\* The step of {spec} for one of those values. For example:
\*   CASE traceAction.name = "Timeout" -> Timeout(traceAction.process)
TraceTake(traceAction) == FALSE

\* What holds after the event's actions. TRUE leaves the verdict unknown. For example:
\*   traceEvent.kind # "crash" => term[traceEvent.process] = traceEvent.state.term
TraceMatches(traceEvent) == TRUE
====
)";

bool is_tla_letter(char character) {
  return std::isalnum(static_cast<unsigned char>(character)) != 0 || character == '_';
}

// A constant operator keeps its parameters, as in Send(_,_).
void add_declared(std::span<const std::string_view> tokens, std::vector<std::string>& names) {
  for (std::size_t at = 0; at < tokens.size() && is_tla_letter(tokens[at].front()); ++at) {
    std::string& name = names.emplace_back(tokens[at++]);
    if (at < tokens.size() && tokens[at] == "(")
      while (at < tokens.size() && !name.ends_with(')')) name += tokens[at++];
    if (at == tokens.size() || tokens[at] != ",") return;
  }
}

std::string string_literal(std::string_view text) {
  std::string made = "\"";
  for (const char one : text)
    made += one == '\n' ? "\\n" : one == '"' || one == '\\' ? std::string{'\\', one} : std::string{one};
  return made + '"';
}

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}

}  // namespace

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

std::string events_module(std::string_view header_file) {
  return fmt::format(R"(---- MODULE ParleyEvents ----
\* Written by Parley for each check.
LOCAL INSTANCE Json
\* The header that the runs of this check share.
TraceRun == ndJsonDeserialize({})[1]
====
)",
                     string_literal(header_file));
}

std::string follow_module(std::string_view mapping, std::span<const std::size_t> starts, std::string_view events_file,
                          std::string_view prefix) {
  return fmt::format(kFollowModule, fmt::arg("mapping", mapping), fmt::arg("events", string_literal(events_file)),
                     fmt::arg("starts", fmt::format("{}", fmt::join(starts, ", "))), fmt::arg("p", prefix));
}

std::string check_module(std::string_view mapping, std::span<const std::size_t> starts, const CheckConfig& config) {
  std::string broken;
  for (const std::string& name : config.invariants) broken += fmt::format("IF ~{0} THEN \"{0}\" ELSE ", name);
  return fmt::format(kCheckModule, fmt::arg("mapping", mapping), fmt::arg("events", kEventsFile),
                     fmt::arg("starts", fmt::format("{}", fmt::join(starts, ", "))), fmt::arg("reached", kReachedFile),
                     fmt::arg("broken", broken));
}

CheckConfig split_config(std::string_view own_config, const std::string& file) {
  CheckConfig config{std::string(own_config)};
  std::vector<std::string>* section = nullptr;
  for (const std::string_view token : tla_tokens(own_config)) {
    if (is_among(token, {"INIT", "NEXT", "SPECIFICATION", "POSTCONDITION", "POSTCONDITIONS", "VIEW", "SYMMETRY",
                         "CONSTRAINT", "CONSTRAINTS", "ACTION_CONSTRAINT", "ACTION_CONSTRAINTS"}))
      throw InputError(file, fmt::format("line {}", 1 + std::count(own_config.data(), token.data(), '\n')),
                       fmt::format("expected no {}, because the runs determine what is searched", token));
    if (is_among(token, {"INVARIANT", "INVARIANTS", "PROPERTY", "PROPERTIES"})) {
      section = token.front() == 'I' ? &config.invariants : &config.properties;
    } else if (is_among(token, {"CONSTANT", "CONSTANTS", "ALIAS", "CHECK_DEADLOCK"})) {
      section = nullptr;
    } else if (section != nullptr) {
      section->emplace_back(token);
    }
    if (section != nullptr) std::fill_n(config.text.begin() + (token.data() - own_config.data()), token.size(), ' ');
  }
  config.text +=
      "\nINIT ParleyInit\nNEXT ParleyNext\nCONSTRAINT ParleyLatest\nINVARIANT ParleyMark\nPOSTCONDITION ParleyReport\n"
      "CHECK_DEADLOCK FALSE\n";
  return config;
}

std::string check_config(std::string_view own_config, const std::string& file) {
  return split_config(own_config, file).text.replace(0, own_config.size(), own_config);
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
    if (token == "EXTENDS") add_declared(rest, outline.extended);
    if (token == "INSTANCE") add_declared(rest, outline.instantiated);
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
      constants +=
          constant[at] == '_' ? fmt::format("traceArgument{}", (at - open + 1) / 2) : std::string{constant[at]};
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

}  // namespace parley::mappings
