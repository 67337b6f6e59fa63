// Evidence against functions from what one counterexample does, without comparing it with others.
#pragma once

#include "explain/code/line_counter.hpp"
#include "explain/code/run_code.hpp"

namespace parley::explain {

// The functions that set a breaking field, or else those that show the violation in the last step.
Clues violation_origins(const RunCode& code, const std::vector<BlockingField>& breaking);

// The functions that change or send something in the decisive step. That of a faulty process acts through the steps
// that receive its messages.
Clues decisive_origins(const RunCode& code, std::size_t decisive);

// Those that set a breaking field and leave it unsaved.
Clues unsaved_writers(const RunCode& code, const std::vector<BlockingField>& breaking);
// If the step is a crash: those that made a change to a durable field which it loses.
Clues lost_writers(const RunCode& code, std::size_t crash);

// If the decisive step involves an altered or made-up message: its handler, and the rules that take a part of it.
Clues checks_of_lie(const RunCode& code, std::size_t decisive, const reflect::Type& message);
// All that run on such messages. The fewer kinds of them have an effect, the stronger.
Clues readers_of_lies(const RunCode& code);

// Of a stall: the handlers and predicates that keep running in its second half.
Clues idling_checks(const RunCode& code);
// Of a stall: functions with lines that never run. The strength is their share.
Clues unreached_lines(const RunCode& code, const std::vector<Site>& sites);

}  // namespace parley::explain
