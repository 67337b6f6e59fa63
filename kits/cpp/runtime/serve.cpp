// The schema, and the loop that answers Parley's requests.
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <sys/stat.h>
#include <unistd.h>

#include "coverage.hpp"
#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

template <class Range, class Show>
std::string json_list(const Range& all, Show show) {
  std::string out;
  for (const auto& one : all) out += (out.empty() ? "" : ",") + show(one);
  return "[" + out + "]";
}

std::string json_of_type(const Declared& type) {
  return R"({"kind":)" + json_of(type.kind) + R"(,"name":)" + json_of(type.name) + R"(,"names":)" +
         json_list(type.names, &json_of) + R"(,"parts":)" +
         json_list(type.parts, [](std::size_t part) { return std::to_string(part); }) + "}";
}

std::string json_of_entry(const Entry& entry) {
  return R"({"kind":)" + json_of(entry.kind) + R"(,"name":)" + json_of(entry.name) + R"(,"formula":)" +
         json_of(entry.formula) + "}";
}

std::string schema_of(Program& given) {
  Types& types = given.types;
  std::string out = R"({"interface":3,"keeps_nodes":true,"schedules":true,"ranges":{})";
  const auto add = [&](const char* member, const std::string& value) { out += "," + json_of(member) + ":" + value; };
  const auto add_type = [&](const char* member, std::size_t index) { add(member, std::to_string(index)); };
  given.output = given.monitor.declare_output(types);
  add("name", json_of(given.name));
  add("limits", json_of("threads switch only at locks, waits, sends and writes, not at atomics or global locks, mostly "
                        "early in a step, and at most two are held, only in untimed campaigns; memory is sequentially "
                        "consistent, no wakeup is spurious, and no thread reaches another's thread-local variables"));
  add("defaults", json_list(given.defaults, [](unsigned char byte) { return std::to_string(byte); }));
  add("properties", json_list(given.monitor.properties, &json_of_entry));
  add("invariants", json_list(given.invariants, [](const AnyInvariant& one) { return json_of_entry(one.entry); }));
  add("resilience", std::to_string(given.resilience));
  add("tolerates_byzantine", given.is_crash_only ? "false" : "true");
  add("uniform", given.monitor.is_uniform ? "true" : "false");
  add("sees_restarted", given.monitor.sees_restarted ? "true" : "false");
  add_type("config", given.config);
  add_type("state", given.view);
  add_type("message", given.message.index);
  add_type("output", given.output.index);
  add_type("timer", types.add({"struct", {declare<std::string>(types)}, "Timer", {"name"}}));
  add_type("monitor", types.add({"struct", {given.monitor.declare_state(types)}, "Monitor", {"state"}}));
  if (given.durable && given.write_every.count() > 0) {
    add_type(
        "durable",
        types.add({"struct", {given.durable->index, declare<std::uint64_t>(types)}, "Saved", {"value", "starts"}}));
  } else if (given.durable) {
    add_type("durable", given.durable->index);
  } else {
    add_type("journal", declare<std::vector<DiskChange>>(types));
    if (given.has_files) add_type("durable", declare<std::vector<DiskChange>>(types));
  }
  add("types", json_list(types.all, &json_of_type));
  return out + declare_coverage() + "}";
}

void validate(std::string_view config) {
  const auto [parameter, expectation] =
      program->validate ? program->validate(config) : std::pair<std::string, std::string>();
  if (parameter.empty()) return add_item(Item::kResult, 0);
  const std::vector<std::string>& names = program->types.all[program->config].names;
  const auto named = std::ranges::find(names, parameter);
  if (named == names.end()) refuse("validate names " + parameter + ", which is no parameter");
  add_item(Item::kResult, static_cast<std::uint64_t>(named - names.begin()) + 1, 0, expectation);
}

void answer(const Request& request) {
  is_explained = (request.flags & kExplains) != 0;
  if (request.call == Call::kSteps && request.fields.empty()) return explain_changed_globals();
  if (request.call == Call::kSteps) return take_steps(request);
  if (request.call == Call::kValidate) return validate(request.config);
  std::string fields;
  for (std::size_t index = 0; index < request.fields.size(); ++index) {
    add_item(Item::kRead, index);
    fields += request.fields[index];
  }
  if (request.call == Call::kInvariant)
    return add_item(Item::kResult, program->invariants.at(request.number).holds(fields) ? 1 : 0);
  const Judgement judgement =
      request.call == Call::kMonitor
          ? program->monitor.start(request.config, request.input)
          : program->monitor.observe(fields, {static_cast<std::uint32_t>(request.number)}, request.input);
  add_item(Item::kWrite, 0, 0, judgement.state);
  add_item(Item::kResult, judgement.true_properties);
}

}  // namespace

void serve_program(Program given, int argc, char** argv) {
  const std::string_view option = argc > 1 ? argv[1] : "";
  is_debugged = argc == 3 && option == "--debug";
  struct stat input {};
  if (!is_debugged && option != "--write-lines" && (fstat(STDIN_FILENO, &input) != 0 || !S_ISSOCK(input.st_mode))) {
    std::fprintf(stderr, "Parley runs this program: parley attack experiment.json --source %s\n", argv[0]);
    _exit(2);
  }
  prepare_places();
  if (option == "--write-lines") _exit(write_lines() ? 0 : 1);
  if (given.tick.count() <= 0) refuse("a tick must be positive");
  if (given.has_files && given.durable) refuse("a protocol has either files or a Durable");
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread has started
  if (!given.durable) setenv("TMPDIR", std::string(kOwnTempFolder).c_str(), 1);
  const std::string schema = schema_of(given);
  program = &given;
  find_thread_locals();
  find_node_globals(given.node_globals);
  catch_failures();
  if (is_debugged) {
    std::ifstream file(argv[2], std::ios::binary);
    const std::string frame(std::istreambuf_iterator<char>(file), {});
    forbid_other_calls();
    answer(load<Request>(frame));
    std::fflush(stdout);
    _exit(0);
  }
  forbid_other_calls();
  watch_globals();
  for (send_greeting(schema);; send_items()) answer(load<Request>(receive_frame()));
}

}  // namespace parley::kit::detail
