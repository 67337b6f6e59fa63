// Which function of a step called which, and which changed a field. The counters say only what ran, so the rest is
// read from the source by name.
#pragma once

#include "explain/code/run_record.hpp"
#include "explain/code/source_functions.hpp"

namespace parley::explain {

// What speaks against a function.
struct Clue {
  std::size_t function = 0;
  std::size_t step = 0;
  std::uint32_t line = 0;  // 0: any that ran in the step
  std::string text = {};   // continues "it ..."
  double strength = 1;     // at most 1
  bool is_direct = false;  // it says more than a comparison of runs can
};
using Clues = std::vector<Clue>;

class RunCode {
 public:
  // `report` must outlive this object, and have the paths of the record's steps.
  RunCode(RunRecord record, const CodeReport& report);

  const RunRecord& record() const { return record_; }
  const RecordedStep& step(std::size_t at) const { return record_.steps[at]; }
  // Empty unless the step is a handler of a correct process.
  const CodePath& path(std::size_t at) const;

  const SourceFunction& source(std::size_t function) const { return report_.functions[function]; }
  const FunctionWords& words(std::size_t function) const { return functions_[function].words; }
  // Whether a test depends on its result.
  bool is_rule(std::size_t function) const { return functions_[function].is_rule; }
  bool calls(std::size_t caller, std::size_t callee) const;
  // The fields of the state that it names.
  const FieldIds& uses(std::size_t function) const { return functions_[function].uses; }

  // These give each clue the text "sets FIELD" or "VERB TYPE", followed by `ending`.
  Clues writers(std::size_t at, FieldId field, const std::string& ending) const;
  Clues makers(std::size_t at, const std::string& type, const std::string& verb, const std::string& ending) const;

 private:
  struct Function {
    FunctionWords words;
    bool is_rule = false;
    FieldIds uses = {};
    std::vector<std::pair<FieldId, std::uint32_t>> writes = {};  // with their lines
  };

  RunRecord record_;
  const CodeReport& report_;
  std::vector<Function> functions_;
};

}  // namespace parley::explain
