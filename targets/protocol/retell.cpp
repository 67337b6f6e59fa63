#include "targets/protocol/retell.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "net/world/complete.hpp"
#include "net/world/replay.hpp"
#include "support/json_text.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::targets {
namespace {

// Of texts and states. A trace that holds its states has paid for them already.
constexpr std::size_t kMaxTerseBytes = std::size_t{16} << 20;
constexpr std::size_t kMaxWholeBytes = std::size_t{256} << 20;

// What carrying out a step cannot do without.
world::TraceStep bare(const world::TraceStep& step) {
  world::TraceStep bare;
  bare.tick = step.tick;
  bare.kind = step.kind;
  bare.process = step.process;
  bare.from = step.from;
  bare.sequence = step.sequence;
  bare.message = step.message;
  bare.timer = step.timer;
  bare.choices = step.choices;
  bare.digest = step.digest;
  bare.cut = step.cut;
  return bare;
}

using Said = std::array<std::vector<std::string>, 5>;

// What a step says for people, as a file has it: bytes that are no text are replaced there.
Said said_by(const world::TraceStep& step, bool with_timers) {
  Said said;
  auto& [event, sends, outputs, state, timers] = said;
  event = {support::write_json(step.text)};
  for (const world::TraceSend& send : step.sends)
    sends.push_back(fmt::format("message {} to {}: {}", send.sequence,
                                send.to ? fmt::format("{}", fmt::join(*send.to, ", ")) : "all",
                                support::write_json(send.text)));
  for (const std::string& output : step.outputs) outputs.push_back("output " + support::write_json(output));
  state = {support::write_json(step.state_text)};
  if (with_timers)
    for (const std::string& timer : step.timers) timers.push_back(support::write_json(timer));
  return said;
}

// Before release 0.4, pairs had no brackets and strings no escapes.
bool differs_only_in_notation(Said happened, Said said) {
  for (Said* texts : {&happened, &said})
    for (std::vector<std::string>& part : *texts)
      for (std::string& text : part) std::erase_if(text, [](char c) { return c == '[' || c == ']' || c == '\\'; });
  return happened == said;
}

// Empty if there is none.
std::string first_difference(const Said& happened, const Said& said, bool is_old) {
  const auto [made_part, found_part] = std::ranges::mismatch(happened, said);
  if (made_part == happened.end() || (is_old && differs_only_in_notation(happened, said))) return "";
  const auto [made, found] = std::ranges::mismatch(*made_part, *found_part);
  return world::contrast(made == made_part->end() ? "nothing" : *made, found == found_part->end() ? "nothing" : *found);
}

std::string kind_of_output(const std::string& text) {
  return text.substr(0, text.find('{'));
}

// Later code may report more, for a new property. So a run is compared only in the kinds of output that it has.
class KnownOutputs {
 public:
  explicit KnownOutputs(const std::vector<world::TraceStep>& recorded) {
    for (const world::TraceStep& step : recorded)
      for (const std::string& output : step.outputs) kinds_.insert(kind_of_output(output));
  }
  world::TraceStep only_those(world::TraceStep step) const {
    std::erase_if(step.outputs, [&](const std::string& output) {
      return output.ends_with('}') && !kinds_.contains(kind_of_output(output));
    });
    return step;
  }

 private:
  std::set<std::string> kinds_;
};

struct Divergence {
  std::size_t step = 0;
  std::string text;
};

// Puts what happens when the run is carried out in the place of what the file says of it, which nothing else depends
// on. Says where they differ; terse steps say nothing.
std::optional<Divergence> carry_out_again(const Experiment& experiment, world::Trace& trace, bool is_old) {
  const std::size_t max_bytes = world::is_terse(trace) ? kMaxTerseBytes : kMaxWholeBytes;
  const std::vector<world::TraceStep> recorded = std::exchange(trace.steps, {});
  for (const world::TraceStep& step : recorded) trace.steps.push_back(bare(step));
  verbs::find_protocol(experiment).complete(experiment, trace, max_bytes);
  const KnownOutputs known(recorded);
  for (std::size_t at = 0; at < recorded.size() && !trace.steps[at].state_text.empty(); ++at) {
    if (recorded[at].state_text.empty()) continue;
    const Said happened = said_by(known.only_those(trace.steps[at]), trace.has_timers);
    const std::string difference = first_difference(happened, said_by(recorded[at], trace.has_timers), is_old);
    if (!difference.empty()) return Divergence{at, fmt::format("diverges at step {}: expected {}", at, difference)};
  }
  return std::nullopt;
}

// The interpreter stops only at a state or choice that differs, which may be long after a message did.
void end_at_divergence(const std::optional<Divergence>& retold, VerbResult& result, world::Trace& trace) {
  auto step = static_cast<std::size_t>(result.metrics.at("steps"));
  const auto known = std::ranges::find(result.verdicts, "replay", &PropertyVerdict::property);
  if (known == result.verdicts.end() && !retold) return;
  if (known == result.verdicts.end()) {
    result.verdicts.push_back({"replay", Verdict::kViolated, result.seconds, retold->text});
  } else if (retold && retold->step < step) {
    known->note = retold->text;
  }
  if (retold) step = std::min(step, retold->step);
  const bool fails = std::ranges::count(result.verdicts, kHandlersReturn.name, &PropertyVerdict::property) > 0;
  if (fails || step >= trace.steps.size()) return;
  const bool was_possible = !trace.steps[step].state_text.empty();
  trace.steps.resize(was_possible ? step + 1 : step);
  trace.failure.reset();
}

}  // namespace

void end_at_failure(const VerbResult& result, world::Trace& trace) {
  constexpr std::string_view kSubject = "the handler ";
  const auto failed = std::ranges::find(result.verdicts, kHandlersReturn.name, &PropertyVerdict::property);
  if (failed == result.verdicts.end()) {
    if (trace.failure) trace.failure->what += " (in the recorded run, not in this replay)";
    return;
  }
  const auto step = static_cast<std::size_t>(result.metrics.at("steps"));
  if (step < trace.steps.size()) {
    trace.failure = {trace.steps[step], ""};
    trace.steps.resize(step);
  }
  if (!trace.failure) return;
  world::TraceStep event = bare(trace.failure->step);
  event.text = trace.failure->step.text;
  trace.failure = {std::move(event), failed->note.substr(failed->note.find(kSubject) + kSubject.size())};
}

void retell(const Experiment& experiment, world::Trace& trace, VerbResult& result, bool is_old) {
  end_at_divergence(carry_out_again(experiment, trace, is_old), result, trace);
}

}  // namespace parley::targets
