#include "net/world/trace.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <istream>
#include <limits>
#include <sodium/utils.h>
#include <system_error>
#include <utility>

#include "net/world/held_steps.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/privacy.hpp"

namespace parley::world {

namespace {

using nlohmann::json;

constexpr std::array<std::pair<EventKind, std::string_view>, 6> kKinds{{{EventKind::kStart, "start"},
                                                                        {EventKind::kDeliver, "deliver"},
                                                                        {EventKind::kInject, "inject"},
                                                                        {EventKind::kTimer, "timer"},
                                                                        {EventKind::kCrash, "crash"},
                                                                        {EventKind::kRestart, "restart"}}};

constexpr std::size_t kLongestLine = std::size_t{64} << 20;
constexpr int kDeepest = 2 * support::kDeepestDocument;  // the header encloses an experiment

// Reads the members of one line's object; every error names the file, the line and the member.
class LineReader {
 public:
  LineReader(const json& object, const std::string& file, std::size_t line)
      : object_(object), file_(file), line_(line) {}

  LineReader of(const json& item) const { return LineReader(item, file_, line_); }

  [[noreturn]] void fail(std::string_view member, std::string_view expectation) const {
    throw InputError(file_, "line " + std::to_string(line_) + ", /" + std::string(member), expectation);
  }

  std::uint64_t number(std::string_view member, bool required, std::uint64_t most) const {
    const json* value = find(member, required);
    if (value == nullptr) return 0;
    if (!value->is_number_unsigned() || value->get<std::uint64_t>() > most)
      fail(member, "expected a whole number from 0 to " + std::to_string(most));
    return value->get<std::uint64_t>();
  }
  std::uint32_t process(std::string_view member, bool required) const {
    return static_cast<std::uint32_t>(number(member, required, 0xffffffff));
  }
  std::string text(std::string_view member, bool required) const {
    const json* value = find(member, required);
    if (value == nullptr) return {};
    if (!value->is_string()) fail(member, "expected a string");
    return value->get<std::string>();
  }
  bool flag(std::string_view member) const {
    const json* value = find(member, false);
    if (value != nullptr && !value->is_boolean()) fail(member, "expected true or false");
    return value != nullptr && value->get<bool>();
  }
  std::vector<std::string> texts(std::string_view member) const {
    std::vector<std::string> texts;
    for (const json& item : list(member)) {
      if (!item.is_string()) fail(member, "expected a list of strings");
      texts.push_back(item.get<std::string>());
    }
    return texts;
  }
  template <class T>
  std::vector<T> numbers(std::string_view member) const {
    std::vector<T> numbers;
    for (const json& item : list(member)) {
      if (!fits<T>(item)) fail(member, "expected a list of whole numbers");
      numbers.push_back(item.get<T>());
    }
    return numbers;
  }
  ProcessSet processes(std::string_view member) const {
    constexpr std::uint32_t kMostProcesses = 1U << 24;
    ProcessSet set;
    for (const std::uint32_t id : numbers<std::uint32_t>(member)) {
      if (id >= kMostProcesses) fail(member, "expected a list of processes");
      set.insert(ProcessId{id});
    }
    return set;
  }

  // The member, an empty list when it is absent.
  const json& list(std::string_view member) const {
    static const json kNone = json::array();
    const json* value = find(member, false);
    if (value == nullptr) return kNone;
    if (!value->is_array()) fail(member, "expected a list");
    return *value;
  }
  template <class T>
  static bool fits(const json& value) {
    return value.is_number_unsigned() && value.get<std::uint64_t>() <= std::numeric_limits<T>::max();
  }
  const json* find(std::string_view member, bool required) const {
    const auto found = object_.find(member);
    if (found != object_.end()) return &*found;
    if (required) fail(member, "expected this member, it is missing");
    return nullptr;
  }

 private:
  const json& object_;
  const std::string& file_;
  std::size_t line_;
};

EventKind read_kind(const LineReader& reader) {
  const std::string name = reader.text("kind", true);
  for (const auto& [kind, known] : kKinds)
    if (known == name) return kind;
  reader.fail("kind", "expected start, deliver, inject, timer, crash or restart");
}

TraceSend read_send(const LineReader& reader) {
  TraceSend send;
  send.sequence = reader.process("sequence", true);
  if (reader.find("to", false) != nullptr) send.to = reader.numbers<std::uint32_t>("to");
  send.text = reader.text("text", false);
  return send;
}

std::vector<TraceSend> read_sends(const LineReader& reader) {
  std::vector<TraceSend> sends;
  for (const json& item : reader.list("sends")) {
    if (!item.is_object()) reader.fail("sends", "expected a list of objects");
    sends.push_back(read_send(reader.of(item)));
  }
  return sends;
}

TraceStep read_step(const LineReader& reader) {
  TraceStep step;
  step.tick = reader.number("tick", false, ~std::uint64_t{0});
  step.kind = read_kind(reader);
  step.process = reader.process("process", true);
  const bool message = step.kind == EventKind::kDeliver || step.kind == EventKind::kInject;
  step.from = reader.process("from", message);
  step.sequence = reader.process("sequence", step.kind == EventKind::kDeliver);
  step.message = reader.text("message", step.kind == EventKind::kInject);
  step.timer = reader.text("timer", step.kind == EventKind::kTimer);
  step.text = reader.text("text", false);
  step.choices = reader.numbers<std::uint64_t>("choices");
  step.sends = read_sends(reader);
  step.outputs = reader.texts("outputs");
  step.timers = reader.texts("timers");
  step.state = reader.text("state", false);
  step.state_text = reader.text("state_text", false);
  step.sent = reader.process("sent", false);
  step.cut = reader.process("cut", false);
  if (const std::uint32_t point = reader.process("crash_at", false)) step.cut = {point, reader.processes("reaches")};
  step.cut.loses_outputs = reader.flag("loses_outputs");
  step.is_stop = reader.flag("is_stop");
  step.digest = reader.number("digest", false, ~std::uint64_t{0});
  return step;
}

FailedStep read_failure(const LineReader& reader) {
  const json& failure = *reader.find(kFailure, true);
  if (!failure.is_object()) reader.fail(kFailure, "expected an object");
  return {read_step(reader.of(failure)), reader.of(failure).text("what", true)};
}

Trace read_header(const LineReader& reader) {
  if (reader.number("parley_trace", true, 3) == 0) reader.fail("parley_trace", "expected trace version 1, 2 or 3");
  Trace trace;
  trace.protocol = reader.text("protocol", true);
  trace.engine = reader.text("engine", true);
  trace.seed = reader.number("seed", false, ~std::uint64_t{0});
  if (const json* experiment = reader.find("experiment", false)) trace.experiment = *experiment;
  trace.violation = reader.text("violation", false);
  trace.faulty = reader.numbers<std::uint32_t>("faulty");
  trace.stopped = reader.processes("stopped");
  trace.has_timers = reader.flag("has_timers");
  trace.dates_crashes = reader.flag("dates_crashes");
  if (reader.find("loop_from", false) != nullptr) trace.loop_from = reader.number("loop_from", true, ~std::uint64_t{0});
  if (reader.find("owed_from", false) != nullptr) trace.owed_from = reader.number("owed_from", true, ~std::uint64_t{0});
  if (reader.find("repeats_from", false) != nullptr)
    trace.repeats_from = reader.number("repeats_from", true, ~std::uint64_t{0});
  if (reader.find(kFailure, false) != nullptr) trace.failure = read_failure(reader);
  return trace;
}

json parse_line(const std::string& text, const std::string& file, std::size_t line) {
  if (support::nests_deeper_than(text, kDeepest))
    throw InputError(file, "line " + std::to_string(line),
                     "expected at most " + std::to_string(kDeepest) + " levels of nesting");
  json value = json::parse(text, nullptr, false);
  // The parser takes a zero byte for the end, which would hide the steps behind a zeroed line break.
  if (!value.is_object() || text.find('\0') != std::string::npos)
    throw InputError(file, "line " + std::to_string(line), "expected one JSON object a line, as in a trace");
  return value;
}

}  // namespace

void set_violation(Trace& trace, std::string_view property, std::span<const PropertyInfo> properties) {
  const auto found = std::ranges::find(properties, property, &PropertyInfo::name);
  trace.violation = property;
  trace.has_timers = found != properties.end() && is_liveness(found->kind);
}

std::string contrast(std::string_view made, std::string_view recorded) {
  constexpr std::size_t kBefore = 60;
  constexpr std::size_t kShown = 120;
  const auto common = static_cast<std::size_t>(std::ranges::mismatch(made, recorded).in1 - made.begin());
  const std::size_t from = common - std::min(common, kBefore);
  const auto excerpt = [from](std::string_view text) {
    const bool is_cut = text.size() > from + kShown;
    return (from > 0 ? "..." : "") + std::string(text.substr(from, kShown)) + (is_cut ? "..." : "");
  };
  return excerpt(made) + ", recorded was " + excerpt(recorded);
}

std::string describe_timer(const std::string& timer, const TickRange* after) {
  if (after == nullptr) return "cancel " + timer;
  const std::string most = after->most == after->least ? "" : " to " + std::to_string(after->most.count);
  return "set " + timer + " for " + std::to_string(after->least.count) + most + " ticks";
}

std::string_view name_of(EventKind kind) {
  for (const auto& [known, name] : kKinds)
    if (known == kind) return name;
  return "start";
}

bool is_of_protocol_alone(const Trace& trace) {
  const nlohmann::json::json_pointer embedded("/deploy/embedded");
  return trace.engine == "explore" || trace.engine == "verify" ||
         (trace.engine == "node" && trace.experiment.contains(embedded) && trace.experiment[embedded] == true);
}

ProcessSet correct_in(const Trace& trace, std::uint32_t processes) {
  ProcessSet correct = ProcessSet::first(processes);
  for (const std::uint32_t id : trace.faulty) correct.erase(ProcessId{id});
  return correct;
}

std::string to_hex(const Bytes& bytes) {
  std::string text(2 * bytes.size(), '\0');
  sodium_bin2hex(text.data(), text.size() + 1, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
  return text;
}

std::optional<Bytes> from_hex(std::string_view text) {
  if (text.empty()) return Bytes();
  // Steps are compared by their text, so bytes have one spelling.
  if (text.size() % 2 != 0 || std::ranges::any_of(text, [](char c) { return c >= 'A' && c <= 'F'; }))
    return std::nullopt;
  Bytes bytes(text.size() / 2);
  auto* const out = reinterpret_cast<unsigned char*>(bytes.data());
  if (sodium_hex2bin(out, bytes.size(), text.data(), text.size(), nullptr, nullptr, nullptr) != 0) return std::nullopt;
  return bytes;
}

json header_to_json(const Trace& trace) {
  json header{{"parley_trace", 1}, {"protocol", trace.protocol}, {"engine", trace.engine}, {"seed", trace.seed}};
  header["release"] = PARLEY_VERSION;
  trace.stopped.for_each([&](ProcessId id) { header["stopped"].push_back(id.value); });
  // A reader of version 1 would ignore these members, and replay another run.
  const auto has_crash_at = [](const TraceStep& step) { return step.cut != 0 && !step.cut.counts_writes; };
  if (!trace.stopped.empty() || std::ranges::any_of(trace.steps, has_crash_at)) header["parley_trace"] = 2;
  if (std::ranges::any_of(trace.steps, [](const TraceStep& step) { return step.cut.loses_outputs; }))
    header["parley_trace"] = 3;
  if (!trace.experiment.is_null()) header["experiment"] = trace.experiment;
  if (!trace.violation.empty()) header["violation"] = trace.violation;
  if (!trace.faulty.empty()) header["faulty"] = trace.faulty;
  if (trace.loop_from) header["loop_from"] = *trace.loop_from;
  if (trace.owed_from) header["owed_from"] = *trace.owed_from;
  if (trace.repeats_from) header["repeats_from"] = *trace.repeats_from;
  if (trace.has_timers) header["has_timers"] = true;
  if (trace.dates_crashes) header["dates_crashes"] = true;
  if (trace.failure) header[kFailure] = failure_to_json(*trace.failure);
  return header;
}

json failure_to_json(const FailedStep& failed) {
  json failure = step_to_json(failed.step);
  failure["what"] = failed.what;
  return failure;
}

json step_to_json(const TraceStep& step) {
  json line{{"kind", name_of(step.kind)}, {"process", step.process}, {"tick", step.tick}};
  if (step.kind == EventKind::kDeliver || step.kind == EventKind::kInject) line["from"] = step.from;
  if (step.kind == EventKind::kDeliver) line["sequence"] = step.sequence;
  if (!step.message.empty()) line["message"] = step.message;
  if (!step.timer.empty()) line["timer"] = step.timer;
  if (!step.text.empty()) line["text"] = step.text;
  if (!step.choices.empty()) line["choices"] = step.choices;
  for (const TraceSend& send : step.sends) {
    json item{{"sequence", send.sequence}, {"text", send.text}};
    if (send.to) item["to"] = *send.to;
    line["sends"].push_back(std::move(item));
  }
  if (!step.outputs.empty()) line["outputs"] = step.outputs;
  if (!step.state.empty()) line["state"] = step.state;
  if (!step.state_text.empty()) line["state_text"] = step.state_text;
  if (step.sent != 0) line["sent"] = step.sent;
  if (step.cut != 0) line[step.cut.counts_writes ? "cut" : "crash_at"] = step.cut.point;
  step.cut.reached.for_each([&](ProcessId id) { line["reaches"].push_back(id.value); });
  if (step.cut.loses_outputs) line["loses_outputs"] = true;
  if (step.is_stop) line["is_stop"] = true;
  if (step.digest != 0) line["digest"] = step.digest;
  return line;
}

void print_trace(const Trace& trace, std::ostream& out) {
  out << support::write_json(header_to_json(trace)) << '\n';
  for (const TraceStep& step : trace.steps) {
    json line = step_to_json(step);
    if (trace.has_timers && !step.timers.empty()) line["timers"] = step.timers;
    out << support::write_json(line) << '\n';
  }
}

void write_trace(const Trace& trace, const std::filesystem::path& path) {
  std::ofstream out = support::open_output(path);
  print_trace(trace, out);
  out.flush();
  if (out) return;
  std::error_code error;
  if (std::filesystem::is_regular_file(path, error)) std::filesystem::remove(path, error);  // it is no whole trace
  throw EnvironmentError("cannot write " + path.string() + ": check that its folder exists and has room");
}

Trace parse_trace(std::istream& in, const std::string& file) {
  std::string text;
  std::size_t line = 1;
  if (!std::getline(in, text)) throw InputError(file, "line 1", "expected the header of a trace, found nothing");
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    throw InputError(file, "line 1", "expected a trace in UTF-8, as it was written, found UTF-16");
  const json header = parse_line(text, file, line);
  Trace trace = read_header(LineReader(header, file, line));
  HeldSteps steps;
  while (std::getline(in, text)) {
    ++line;
    if (text.empty()) continue;
    if (text.size() > kLongestLine)
      throw InputError(file, "line " + std::to_string(line), "expected a line of at most 64 MiB");
    const json object = parse_line(text, file, line);
    const LineReader reader(object, file, line);
    const std::string kind = reader.text("kind", false);
    if (kind == kFailure) {
      trace.failure = read_failure(reader);
      steps.lose_outputs();  // the failing step builds on those that are held
    } else if (kind != kRelease) {
      steps.add(read_step(reader), reader.flag(kHeld));
    } else if (!steps.release(reader.process("steps", true), reader.number("tick", true, ~std::uint64_t{0}))) {
      reader.fail("steps", "expected at most as many as are held");
    }
  }
  trace.steps = std::move(steps).finish();
  return trace;
}

Trace read_trace(const std::filesystem::path& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error))
    throw InputError(path.string(), "", "expected a trace, found a folder");
  if (support::is_idle_pipe(path)) throw InputError(path.string(), "", "expected a trace, found a pipe");
  if (std::filesystem::is_character_file(path, error))
    throw InputError(path.string(), "", "expected a trace, found a device");
  std::ifstream in(path, std::ios::binary);
  if (!in) throw InputError(path.string(), "", "expected a readable trace file");
  return parse_trace(in, path.string());
}

}  // namespace parley::world
