// The suspects for a handler that has failed.
#include <algorithm>

#include "explain/code/suspects.hpp"

namespace parley::explain {
namespace {

std::set<std::string> words_at(SourceFunction function, std::uint32_t line) {
  function.lines = {function.lines[line - function.first]};
  return words_of(function).all;
}

// The names in a line. One that few functions use weighs most.
std::map<std::string, double> weigh_names(const CodeReport& report, const Suspect& place) {
  std::map<std::string, double> weights;
  const std::set<std::string> names = words_at(report.functions[place.function], place.line);
  for (const SourceFunction& function : report.functions)
    for (const std::string& word : words_of(function).all)
      if (names.contains(word) && word != "if" && std::isalpha(static_cast<unsigned char>(word[0])) != 0)
        ++weights[word];
  for (auto& [name, weight] : weights) weight = 1 / weight;
  return weights;
}

}  // namespace

// The counters do not say who called whom. A function lies deeper than those that name it.
std::vector<Suspect> unfinished_calls(LineCounter& counter, std::size_t step) {
  std::map<std::size_t, std::uint32_t> lines;
  for (const std::uint32_t id : counter.unfinished()) {
    std::uint32_t& line = lines[counter.sites()[id].function];
    line = std::max(line, counter.sites()[id].line);  // that of a lambda, rather than of its call
  }
  std::map<std::size_t, std::size_t> depths;
  for (std::size_t round = 0; round < lines.size(); ++round) {
    for (const auto& caller : lines) {
      const FunctionWords words = words_of(counter.functions()[caller.first]);
      for (const auto& callee : lines) {
        if (const std::string name = plain_name(counter.functions()[callee.first]);
            words.all.contains(name) && !words.head.contains(name))
          depths[callee.first] = std::max(depths[callee.first], depths[caller.first] + 1);
      }
    }
  }
  std::vector<Suspect> calls;
  calls.reserve(lines.size());
  for (const auto& [function, line] : lines) calls.push_back({function, line, step});
  std::ranges::stable_sort(calls, std::greater(), [&](const Suspect& call) { return depths[call.function]; });
  return calls;
}

// It is the test that shares most names with the failing line, where it last ran. A rule of an unfinished call has a
// head start. It ranks after the two innermost calls, or before a caller that only dispatches.
void add_earlier_check(CodeReport& report) {
  std::vector<Suspect>& calls = report.suspects;
  if (calls.empty()) return;
  std::map<std::pair<std::size_t, std::uint32_t>, std::size_t> last_steps;
  for (std::size_t step = 0; step < report.path_of.size(); ++step)
    for (const auto& [function, lines] : report.paths[report.path_of[step]])
      if (std::ranges::count(calls, function, &Suspect::function) == 0)
        for (const std::uint32_t line : lines) last_steps[{function, line}] = step;
  const std::map<std::string, double> weights = weigh_names(report, calls.front());
  constexpr double kRuleBonus = 1;
  FunctionWords callers;
  for (const Suspect& call : calls) callers.rules.merge(words_of(report.functions[call.function]).rules);
  std::optional<Suspect> best;
  double most = 0;
  for (const auto& [place, step] : last_steps) {
    const SourceFunction& function = report.functions[place.first];
    const std::set<std::string> words = words_at(function, place.second);
    if (!words.contains("if") && !(words.contains("return") && words_of(function).head.contains("bool"))) continue;
    double shared = 0;
    for (const auto& [name, weight] : weights) shared += words.contains(name) ? weight : 0;
    if (shared > 0 && is_rule_of(callers, function)) shared += kRuleBonus;
    if (shared <= most) continue;
    most = shared;
    best = {.function = place.first, .line = place.second, .step = step, .is_earlier_check = true};
  }
  const bool has_caller = calls.size() > 1 && !only_dispatches(words_of(report.functions[calls[1].function]));
  if (best) calls.insert(calls.begin() + (has_caller ? 2 : 1), *best);
}

}  // namespace parley::explain
