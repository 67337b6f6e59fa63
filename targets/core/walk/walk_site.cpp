#include "targets/core/walk/walk_site.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sstream>
#include <utility>

#include "experiment/machine.hpp"
#include "explain/views/diagram.hpp"
#include "support/error.hpp"
#include "targets/core/walk/assets.hpp"

namespace parley::targets {

namespace {

using explore::Path;
using explore::WalkView;
using nlohmann::json;
using tcp::HttpAnswer;
using tcp::HttpRequest;

constexpr std::size_t kLongestPath = 10'000;
constexpr std::size_t kMostRows = 400;  // of the diagram
constexpr std::chrono::seconds kSearch{20};
constexpr std::uint64_t kMostSearched = 5'000'000;  // states

HttpAnswer refuse(unsigned status, std::string_view why) {
  return {.status = status, .body = fmt::format("{}\n", why)};
}

HttpAnswer answer_json(const json& value) {
  return {.type = "application/json", .body = value.dump(-1, ' ', false, json::error_handler_t::replace)};
}

// The value of a parameter in a query; empty when it is not there.
std::string_view parameter(std::string_view query, std::string_view name) {
  while (!query.empty()) {
    const std::string_view pair = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(query.size(), pair.size() + 1));
    if (pair.starts_with(name) && pair.substr(name.size()).starts_with('=')) return pair.substr(name.size() + 1);
  }
  return {};
}

// Numbers between dots.
std::optional<Path> read_path(std::string_view text) {
  Path path;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find('.'));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), path.emplace_back());
    if (error != std::errc() || end != word.data() + word.size() || path.size() > kLongestPath) return std::nullopt;
  }
  return path;
}

// A page from elsewhere whose name was made to mean this machine would name itself here.
bool is_for_loopback(std::string_view host) {
  const std::string_view name = host.substr(0, host.rfind(':'));
  return name == "127.0.0.1" || name == "localhost" || host == "localhost";
}

json names_of(PropertySet set, std::span<const PropertyInfo> properties) {
  json names = json::array();
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (set.contains(index)) names.push_back(properties[index].name);
  return names;
}

json steps_of(const WalkView& view, std::span<const PropertyInfo> properties) {
  json steps = json::array();
  for (const explore::WalkStep& step : view.steps) {
    json& told = steps.emplace_back(json{{"ordinal", steps.size()},
                                         {"process", step.process},
                                         {"kind", step.kind},
                                         {"text", step.text},
                                         {"broken", names_of(step.broken, properties)},
                                         {"witnessed", names_of(step.witnessed, properties)}});
    if (step.from) told["from"] = *step.from;
    if (!step.choices.empty()) told["choices"] = step.choices;
  }
  return steps;
}

json properties_of(const WalkView& view, std::span<const PropertyInfo> properties) {
  json list = json::array();
  for (std::size_t index = 0; index < properties.size(); ++index)
    list.push_back({{"name", properties[index].name},
                    {"kind", to_string(properties[index].kind)},
                    {"formula", properties[index].formula},
                    {"broken", view.broken.contains(index)},
                    {"witnessed", view.witnessed.contains(index)},
                    {"unfulfilled", view.unfulfilled.contains(index)}});
  return list;
}

// The state of whoever took the last step as it was before; nothing when it had none.
std::optional<std::string> state_before_last(const world::Trace& trace) {
  const std::uint32_t who = trace.steps.back().process;
  for (std::size_t at = trace.steps.size() - 1; at-- > 0;)
    if (trace.steps[at].process == who) return trace.steps[at].state_text;
  return std::nullopt;
}

json processes_of(const WalkView& view) {
  json list = json::array();
  for (const explore::WalkProcess& process : view.processes) {
    json messages = json::array();
    for (const explore::WalkMessage& message : process.messages)
      messages.push_back({{"from", message.from}, {"text", message.text}});
    json& told = list.emplace_back(json{{"id", process.id},
                                        {"faulty", process.faulty},
                                        {"up", process.up},
                                        {"state", process.state},
                                        {"durable", process.durable},
                                        {"timers", process.timers},
                                        {"messages", messages}});
    if (view.trace.steps.empty() || view.trace.steps.back().process != process.id) continue;
    if (const std::optional<std::string> before = state_before_last(view.trace)) told["before"] = *before;
  }
  return list;
}

std::string_view name_of(explore::Ending ending) {
  if (ending == explore::Ending::kNone) return "none";
  return ending == explore::Ending::kEnd ? "end" : "cut";
}

std::string diagram_of(const world::Trace& trace) {
  if (trace.steps.empty()) return "";
  return explain::processes_in(trace) > explain::kMostDrawn ? "Too many processes to draw."
                                                            : explain::to_svg(trace, {kMostRows});
}

std::string about(const Experiment& experiment) {
  std::string text;
  if (!experiment.is_plain) text = fmt::format("n = {}, t = {}", experiment.n, experiment.t);
  const auto description = experiment.document.find("description");
  if (description != experiment.document.end() && description->is_string())
    text += (text.empty() ? "" : " · ") + description->get<std::string>();
  return text;
}

}  // namespace

WalkSite::WalkSite(Experiment experiment, std::unique_ptr<explore::Walk> walk, const std::atomic<bool>& stop)
    : experiment_(std::move(experiment)),
      walk_(std::move(walk)),
      beginnings_(walk_->at({})->steps.size()),
      stop_(stop) {}

HttpAnswer WalkSite::respond(const HttpRequest& request) try {
  if (!is_for_loopback(request.host)) return refuse(403, "ask for 127.0.0.1 or localhost");
  if (request.path == "/follow") return request.is_post ? follow(request.body) : refuse(405, "POST a trace");
  if (request.is_post) return refuse(405, "only /follow takes a body");
  if (request.path == "/") return {.type = "text/html; charset=utf-8", .body = std::string(kWalkHtml)};
  if (request.path == "/walk.css") return {.type = "text/css; charset=utf-8", .body = std::string(kWalkCss)};
  if (request.path == "/walk.js") return {.type = "text/javascript; charset=utf-8", .body = std::string(kWalkJs)};
  const bool known = request.path == "/view" || request.path == "/trace" || request.path == "/find";
  if (!known) return refuse(404, "there are /, /view, /trace, /find and /follow");
  const std::optional<Path> path = read_path(parameter(request.query, "path"));
  if (!path) return refuse(400, "expected path=NUMBERS, with dots between them");
  if (request.path == "/view") return view(*path);
  return request.path == "/trace" ? trace(*path) : find(*path, parameter(request.query, "property"));
} catch (const InputError& error) {  // the instance turns out to be too large for an explorer, or a trace is none
  return refuse(422, error.what());
}

HttpAnswer WalkSite::view(const Path& path) {
  const Path taken = path.empty() && beginnings_ == 1 ? Path{0} : path;  // nothing to choose
  const std::optional<WalkView> view = walk_->at(taken);
  if (!view) return refuse(404, "the path leaves the states of this experiment");
  const std::span<const PropertyInfo> properties = walk_->properties();
  const std::size_t events = view->trace.steps.size() + (view->trace.failure ? 1U : 0U);
  json told{{"name", experiment_.protocol},
            {"about", about(experiment_)},
            {"path", taken},
            {"least", beginnings_ == 1 ? 1 : 0},
            {"first", events + 1 - std::max<std::size_t>(taken.size(), 1)},
            {"processes", processes_of(*view)},
            {"steps", steps_of(*view, properties)},
            {"properties", properties_of(*view, properties)},
            {"ending", name_of(view->ending)},
            {"diagram", diagram_of(view->trace)}};
  if (experiment_.is_plain) told["state"] = view->trace.steps.empty() ? "" : view->trace.steps.back().state_text;
  return answer_json(told);
}

HttpAnswer WalkSite::trace(const Path& path) {
  std::optional<WalkView> view = walk_->at(path);
  if (!view) return refuse(404, "the path leaves the states of this experiment");
  const std::span<const PropertyInfo> properties = walk_->properties();
  for (std::size_t index = 0; index < properties.size(); ++index) {
    const bool undone = view->ending == explore::Ending::kEnd && view->unfulfilled.contains(index);
    if (view->trace.violation.empty() && (view->broken.contains(index) || undone))
      world::set_violation(view->trace, properties[index].name, properties);
  }
  view->trace.experiment = experiment_.document;
  std::ostringstream text;
  world::print_trace(view->trace, text);
  return {.body = std::move(text).str()};
}

HttpAnswer WalkSite::find(const Path& path, std::string_view property) {
  const std::span<const PropertyInfo> properties = walk_->properties();
  const auto wanted = std::find_if(properties.begin(), properties.end(),
                                   [&](const PropertyInfo& known) { return known.name == property; });
  if (wanted == properties.end()) return refuse(404, "there is no such property");
  if (!walk_->at(path)) return refuse(404, "the path leaves the states of this experiment");
  explore::Limits limits;
  limits.max_states = kMostSearched;
  limits.max_bytes = static_cast<std::size_t>(experiment::memory_bytes() / 4);
  limits.deadline = std::chrono::steady_clock::now() + kSearch;
  limits.stop = &stop_;
  const explore::FoundWay found = walk_->find(path, static_cast<std::size_t>(wanted - properties.begin()), limits);
  if (found.path) return answer_json({{"path", *found.path}});
  const bool sure = found.outcome == explore::Outcome::kExhausted;
  return answer_json({{"note", sure ? fmt::format("No run from here on leads there: all states were seen.")
                                    : fmt::format("None found: {}. parley explore searches without these limits.",
                                                  to_string(found.outcome))}});
}

HttpAnswer WalkSite::follow(std::string_view text) {
  std::istringstream in{std::string(text)};
  const world::Trace trace = world::parse_trace(in, "trace");
  if (trace.protocol != experiment_.protocol)
    return refuse(422, fmt::format("expected a trace of {}, found one of {}", experiment_.protocol, trace.protocol));
  const explore::Followed followed = walk_->follow(trace);
  const std::string note = followed.stopped.empty() ? fmt::format("All {} steps of the trace.", trace.steps.size())
                                                    : fmt::format("{} of {} steps of the trace: {}", followed.steps,
                                                                  trace.steps.size(), followed.stopped);
  return answer_json({{"path", followed.path}, {"note", note}, {"stopped", !followed.stopped.empty()}});
}

std::string WalkSite::place_of(const world::Trace& trace) {
  const explore::Followed followed = walk_->follow(trace);
  if (followed.steps == 0 && !trace.steps.empty()) throw InputError(experiment_.file.string(), "", followed.stopped);
  return fmt::format("#{}", fmt::join(followed.path, "."));
}

}  // namespace parley::targets
