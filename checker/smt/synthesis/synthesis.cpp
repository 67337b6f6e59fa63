#include "checker/smt/synthesis/synthesis.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "checker/smt/contradiction.hpp"
#include "checker/smt/synthesis/candidates.hpp"
#include "checker/smt/synthesis/weaker.hpp"
#include "support/error.hpp"

namespace parley {
namespace {

using Values = std::vector<std::int64_t>;

std::vector<UnknownRange> all_ranges(const ModelTemplate& model, const SynthesisOptions& options) {
  if (model.unknowns().empty())
    throw InputError("synthesize", "", "expected a model with unknowns, or --threshold; found neither");
  std::vector<UnknownRange> result;
  for (const std::string& name : model.unknowns()) result.push_back({.name = name});
  std::set<std::string> named;
  for (const UnknownRange& range : options.ranges) {
    const auto at = std::ranges::find(result, range.name, &UnknownRange::name);
    if (at == result.end())
      throw InputError("--range", "", "expected the name of an unknown, found '" + range.name + "'");
    if (!named.insert(range.name).second)
      throw InputError("--range", "", "expected each unknown once, found '" + range.name + "' again");
    if (range.high < range.low)
      throw InputError("--range", "",
                       "expected the lower end first, found " + range.name + "=" + std::to_string(range.low) + ".." +
                           std::to_string(range.high));
    *at = range;
  }
  return result;
}

std::size_t count_candidates(const std::vector<UnknownRange>& ranges) {
  std::size_t count = 1;
  for (const UnknownRange& range : ranges) {
    const auto width = static_cast<std::uint64_t>(range.high - range.low) + 1;
    if (width > std::numeric_limits<std::size_t>::max() / count) return std::numeric_limits<std::size_t>::max();
    count *= width;
  }
  return count;
}

// Counts through the ranges, the last unknown fastest. False after the last.
bool advance(Values& values, const std::vector<UnknownRange>& ranges) {
  for (std::size_t i = values.size(); i-- > 0;) {
    if (values[i] < ranges[i].high) {
      ++values[i];
      return true;
    }
    values[i] = ranges[i].low;
  }
  return false;
}

std::size_t count_violating(const Formula& constraint, const std::vector<UnknownRange>& ranges) {
  Configuration at;
  for (const UnknownRange& range : ranges) at.parameters.push_back(range.low);
  std::size_t count = 0;
  do count += evaluate(constraint, at) ? 0U : 1U;
  while (advance(at.parameters, ranges));
  return count;
}

// The model's bounds; where one is missing, the default, moved next to the other bound if need be.
UnknownRange within(UnknownRange range, const UnknownBounds& bounds) {
  const std::int64_t width = range.high - range.low;
  range.low = bounds.low.value_or(range.low);
  range.high = bounds.high.value_or(range.high);
  if (range.low > range.high && bounds.low) range.high = range.low + width;
  if (range.low > range.high) range.low = range.high - width;
  return range;
}

class Synthesis {
 public:
  Synthesis(const ModelTemplate& model, const SynthesisOptions& options)
      : model_(model),
        options_(options),
        limits_{options.verify.end, options.verify.stop},
        order_(options.verify.specs) {}

  SynthesisResult run() {
    result_.ranges = all_ranges(model_, options_);
    result_.not_looked_at = result_.candidates = count_candidates(result_.ranges);
    demand_specifications(model_.sample(), order_);
    if (order_.empty())
      for (const Specification& specification : model_.sample().specifications) order_.push_back(specification.name);
    try {
      search();
    } catch (const z3::exception& error) {
      result_.gap = limits_.reached() ? "out of time, or interrupted" : std::string("Z3: ") + error.msg();
    } catch (const ArithmeticOverflow& error) {
      result_.gap = error.what();
    }
    std::ranges::sort(result_.solutions, {}, &Solution::values);
    std::ranges::sort(result_.undecided);
    mark_weakest();
    return std::move(result_);
  }

 private:
  // Three nested boxes of candidates.
  struct Boxes {
    std::vector<UnknownBounds> listed;   // finite: all solutions in it are reported
    std::vector<UnknownBounds> allowed;  // by the caller's ranges
    std::vector<UnknownBounds> claimed;  // by "no solution": the model's bounds, else the caller's
  };

  Boxes choose_ranges(const std::vector<UnknownBounds>& bounds) {
    Boxes boxes;
    for (std::size_t i = 0; i < bounds.size(); ++i) {
      UnknownRange& range = result_.ranges[i];
      const bool given = std::ranges::count(options_.ranges, range.name, &UnknownRange::name) > 0;
      if (!given) range = within(range, bounds[i]);
      boxes.listed.push_back({range.low, range.high});
      const UnknownBounds& allowed = boxes.allowed.emplace_back(given ? boxes.listed.back() : UnknownBounds{});
      boxes.claimed.push_back(
          {bounds[i].low ? bounds[i].low : allowed.low, bounds[i].high ? bounds[i].high : allowed.high});
    }
    return boxes;
  }

  void search() {
    constexpr int kMaxUnboundedTries = 200;
    CandidateSet open(model_, limits_);
    const Boxes boxes = choose_ranges(open.bounds());
    result_.candidates = count_candidates(result_.ranges);
    if (result_.candidates <= kMaxCandidates) result_.inadmissible = count_violating(open.constraint(), result_.ranges);
    result_.not_looked_at = result_.candidates - result_.inadmissible;
    for (std::size_t examined = 0; examine_one(open, boxes.listed);) {
      --result_.not_looked_at;
      if (options_.progress) options_.progress(examined, result_.candidates);
      if (++examined < kMaxCandidates) continue;
      result_.gap = "stopped after " + std::to_string(examined) + " candidates";
      return;
    }
    result_.not_looked_at = 0;
    for (int i = 0; i < kMaxUnboundedTries && result_.solutions.empty(); ++i)
      if (!examine_one(open, boxes.allowed)) break;
    if (open.pick(boxes.allowed)) {
      result_.gap = "an unknown is unbounded: bound it in the assumptions or with --range";
    } else if (open.pick(boxes.claimed)) {
      result_.gap = "--range does not cover the model's bounds";
    }
  }

  std::optional<ThresholdAutomaton> instance(const Values& values) const {
    try {
      return model_.with(values);
    } catch (const InputError&) {
      return std::nullopt;  // these values make no model
    }
  }

  // False if no candidate is left in the box.
  bool examine_one(CandidateSet& open, const std::vector<UnknownBounds>& box) {
    const std::optional<Values> values = open.pick(box);
    if (!values) return false;
    const auto automaton = instance(*values);
    if (automaton && !find_contradiction(*automaton, limits_)) {
      decide(open, *automaton, *values);
    } else {
      ++result_.inadmissible;
    }
    open.exclude(*values);
    return true;
  }

  // One violation is enough, and the specification that failed last is the likeliest to fail again.
  void decide(CandidateSet& open, const ThresholdAutomaton& automaton, const Values& values) {
    ++result_.verified;
    std::stop_source refuted;
    const std::stop_callback forward(limits_.stop, [&] { refuted.request_stop(); });
    VerifyOptions options = options_.verify;
    options.specs = order_;
    options.threads = 1;
    options.stop = refuted.get_token();
    options.on_result = [&](const SpecResult& verdict) {
      if (options_.verify.on_result) options_.verify.on_result(verdict);
      if (verdict.counterexample) refuted.request_stop();
    };
    const std::vector<SpecResult> verdicts = verify(automaton, options);
    const auto violated = std::ranges::find(verdicts, Verdict::kViolated, &SpecResult::verdict);
    if (violated != verdicts.end()) {
      ++result_.counterexamples;
      open.exclude(
          Refutation{values, automaton, *find_specification(automaton, violated->spec), *violated->counterexample});
      const auto at = order_.begin() + (violated - verdicts.begin());
      std::rotate(order_.begin(), at, at + 1);
    } else if (std::ranges::count(verdicts, Verdict::kUnknown, &SpecResult::verdict) > 0) {
      result_.undecided.push_back(values);
    } else {
      result_.solutions.push_back({.values = values});
      if (options_.on_solution) options_.on_solution(values);
    }
  }

  // One representative of each class of equals is compared with the others; the rest share its fate.
  void mark_weakest() {
    struct Class {
      ThresholdAutomaton automaton;
      std::vector<std::size_t> members;  // positions among the solutions
    };
    std::vector<Class> weakest;
    for (std::size_t i = 0; i < result_.solutions.size(); ++i) {
      if (limits_.reached()) return;  // none is known to be weakest
      ThresholdAutomaton automaton = model_.with(result_.solutions[i].values);
      bool beaten = false;
      for (std::size_t j = 0; j < weakest.size() && !beaten;) {
        const bool is_below = is_weaker(weakest[j].automaton, automaton);
        const bool is_above = is_weaker(automaton, weakest[j].automaton);
        if (is_below) {
          beaten = true;
          if (is_above) weakest[j].members.push_back(i);
        } else if (is_above) {
          weakest.erase(weakest.begin() + static_cast<std::ptrdiff_t>(j));
        } else {
          ++j;
        }
      }
      if (!beaten) weakest.push_back({std::move(automaton), {i}});
    }
    for (const Class& equal : weakest)
      for (const std::size_t member : equal.members) result_.solutions[member].weakest = true;
  }

  const ModelTemplate& model_;
  const SynthesisOptions& options_;
  Limits limits_;
  std::vector<std::string> order_;  // of the specifications
  SynthesisResult result_;
};

}  // namespace

SynthesisResult synthesize(const ModelTemplate& model, const SynthesisOptions& options) {
  return Synthesis(model, options).run();
}

}  // namespace parley
