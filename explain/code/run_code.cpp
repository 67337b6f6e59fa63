#include "explain/code/run_code.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::explain {

RunCode::RunCode(RunRecord record, const CodeReport& report) : record_(std::move(record)), report_(report) {
  for (const SourceFunction& source : report.functions) functions_.push_back({words_of(source)});
  std::set<std::size_t> ran;
  for (const CodePath& one : report.paths)
    for (const auto& [function, lines] : one) ran.insert(function);
  for (const std::size_t index : ran) {
    Function& function = functions_[index];
    const auto tests_it = [&](std::size_t caller) { return words(caller).rules.contains(plain_name(source(index))); };
    function.is_rule = !function.words.head.contains("void") &&
                       (function.words.head.contains("bool") || std::ranges::any_of(ran, tests_it));
    if (source(index).name == "apply") continue;  // it writes the durable value, whose names are like the state's
    for (const Access& access : function.words.accesses) {
      for (const FieldId field : record_.fields.named_by(access.names)) {
        function.uses.insert(field);
        if (access.writes) function.writes.emplace_back(field, access.line);
      }
    }
  }
}

const CodePath& RunCode::path(std::size_t at) const {
  static const CodePath none;
  return step(at).is_handler ? report_.paths[report_.path_of[at]] : none;
}

bool RunCode::calls(std::size_t caller, std::size_t callee) const {
  return caller != callee && words(caller).calls.contains(plain_name(source(callee)));
}

// The optimiser leaves some lines unmarked, so one that did not seem to run will do if there is no other.
Clues RunCode::writers(std::size_t at, FieldId field, const std::string& ending) const {
  const FieldTree& fields = record_.fields;
  Clues marked;
  Clues unmarked;
  for (const auto& [function, lines] : path(at)) {
    for (const auto& [written, line] : functions_[function].writes) {
      const bool overlaps = fields.is_within(written, field) || fields.is_within(field, written);
      if (!overlaps || !step(at).changed.contains(written)) continue;
      const std::string text = fmt::format("sets {}{}", fmt::join(fields.names_of(written), "."), ending);
      (lines.contains(line) ? marked : unmarked).push_back({function, at, line, text});
    }
  }
  return marked.empty() ? unmarked : marked;
}

Clues RunCode::makers(std::size_t at, const std::string& type, const std::string& verb,
                      const std::string& ending) const {
  Clues clues;
  for (const auto& [function, lines] : path(at)) {
    const FunctionWords& own = words(function);
    if (!has_effects(own) || own.head.contains(type)) continue;
    for (const Access& access : own.accesses)
      if (access.names.front() == type)
        clues.push_back({function, at, access.line, fmt::format("{} {}{}", verb, type, ending)});
  }
  return clues;
}

}  // namespace parley::explain
