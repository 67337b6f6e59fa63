// The one hosted program of this process, with a worker for each thread that calls it. It is process-wide because the
// functions of a protocol's table are given no context. table.hpp forwards them to a worker (worker.hpp), which
// exchanges frames with a process (child.hpp) and remembers the outcomes (outcomes.hpp).
#pragma once

#include "modules/hosted/replayer.hpp"

namespace parley::hosted {

// Throws InputError.
void start_host(const std::filesystem::path& file);
const Schema& hosted_schema();

// Fails as a handler in C++ would if the call did. The outcome is valid until this thread's next call.
[[gnu::no_dangling]] const Outcome& call_host(Call call);
const Outcome& call_host(KeptCall& kept);

// Tests the fingerprints by which kept nodes were merged. Returns whether there are any. Throws InputError.
bool check_merges();

// Throws InputError, and so does every later call: an engine that drops the first must not reach a verdict.
[[noreturn]] void refuse_program(const std::string& why);
void require_no_refusal();

void set_rechecks(Rechecks rechecks);
void debug_next_step();

// The calls of `work` go to a new process, and nothing remembered answers them.
void in_fresh_process(FunctionRef<void()> work);

}  // namespace parley::hosted
