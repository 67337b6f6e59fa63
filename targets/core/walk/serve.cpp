#include "targets/core/walk/serve.hpp"

#include <chrono>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "support/error.hpp"
#include "support/streams.hpp"
#include "targets/core/walk/walk_site.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/explore/plain/explore_plain.hpp"

namespace parley::targets {

namespace {

constexpr std::chrono::milliseconds kPoll{50};

// Ends the loop when the flag is set.
void watch(boost::asio::steady_timer& timer, boost::asio::io_context& io, const std::atomic<bool>& stop) {
  timer.expires_after(kPoll);
  timer.async_wait([&](const boost::system::error_code&) {
    if (stop) return io.stop();
    watch(timer, io, stop);
  });
}

std::unique_ptr<explore::Walk> begin_walk(const Command& command, Experiment& experiment,
                                          const std::atomic<bool>& stop) {
  if (experiment.is_plain) return modules::plugin<verbs::PlainPlugin>().walk(experiment);
  if (experiment.is_study)
    experiment.place().require("study").fail("expected a protocol or a system: a study has no states to walk through");
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  entry.validate(experiment);
  verbs::refuse_missing_links(entry, experiment);
  if (experiment.explore.faulty)
    throw InputError(experiment.file.string(), "/explore/faulty",
                     "expected none with --serve; name one set in /faults/byzantine");
  return entry.walk(experiment, verbs::verb_options(command, experiment, stop));
}

}  // namespace

VerbOutcome serve_states(const VerbCall& call, const Experiment& experiment, std::unique_ptr<explore::Walk> walk,
                         const world::Trace* trace) {
  const auto& [command, stop, listener] = call;
  static_cast<void>(walk->at({0}));  // an instance that is too large is an error now, not of the first request
  WalkSite site(experiment, std::move(walk), stop);
  const std::string place = trace ? site.place_of(*trace) : "";
  boost::asio::io_context io;
  tcp::HttpServer server(
      io, {"127.0.0.1", command.own<verbs::ExploreCommand>().port},
      [&site](const tcp::HttpRequest& request) { return site.respond(request); }, WalkSite::kLimits);
  listener.answer(fmt::format("http://127.0.0.1:{}/{}\n", server.port(), place));
  boost::asio::steady_timer timer(io);
  watch(timer, io, stop);
  io.run();
  return only_status(experiment::kExitHolds);
}

VerbOutcome serve_walk(const VerbCall& call) try {
  const auto& [command, stop, listener] = call;
  const std::filesystem::path& file = command.files.front();
  std::optional<world::Trace> trace;
  if (file.string().ends_with(".trace.jsonl")) trace = world::read_trace(file);
  Experiment experiment = verbs::experiment_of(command);
  std::unique_ptr<explore::Walk> walk = begin_walk(command, experiment, stop);
  return serve_states(call, experiment, std::move(walk), trace ? &*trace : nullptr);
} catch (const explore::Interrupted&) {
  support::complain("stopped before the page was ready");
  return only_status(experiment::kExitUndecided);
}

}  // namespace parley::targets
