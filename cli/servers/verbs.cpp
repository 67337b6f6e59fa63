#include "cli/servers/verbs.hpp"

#include <chrono>
#include <fmt/ranges.h>

#include "cli/foreign/concurrency.hpp"
#include "cli/foreign/starter.hpp"
#include "cli/output.hpp"
#include "cli/servers/run_page.hpp"
#include "experiment/ranks.hpp"
#include "experiment/same_job.hpp"
#include "experiment/servers/campaign.hpp"
#include "experiment/servers/finding.hpp"
#include "support/document_file.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"

namespace parley::cli {
namespace {

constexpr double kCampaignSeconds = 60;

std::string for_shell(std::string word) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || std::strchr("/._-=,:", c) != nullptr; };
  if (std::ranges::all_of(word, is_plain)) return word;
  replace_all(word, "'", "'\\''");
  return '\'' + word + '\'';
}

class ServersVerb {
 public:
  ServersVerb(const Command& command, const ServersCommand& given, const std::atomic<bool>& stop)
      : command_(command),
        given_(given),
        document_(on_all_ranks([&] { return faults::read_json_file(given.description); })),
        testbed_{{}, false, 1, &stop} {}

  int attack(const ForeignCommand& shared) {
    if (!command_.files.empty())
      throw InputError("command line", "--servers", "expected no EXPERIMENT, found " + command_.files[0].string());
    on_all_ranks([&] { return use(overridden_by(shared), shared.virtual_time), true; });
    std::map<std::string, std::string> programs = fingerprints_;
    programs.erase(servers::kEnvironmentFingerprint);
    require_same_text("the description and its programs", fmt::format("{} {}", document_.dump(), programs));
    servers::fault_kinds_of(testbed_.description, testbed_.is_virtual);
    remove_earlier_runs();
    servers::CampaignOptions options = limits("servers");
    options.plan_of = [this](std::uint64_t run) {
      return draw_plan(testbed_.description, testbed_.is_virtual, seed(), run);
    };
    if (!command_.runs && !command_.effort) options.seconds = kCampaignSeconds;
    if (given_.shared_options.contains("--time-limit")) {
      if (!(shared.time_limit > 0)) throw InputError("command line", "--time-limit", "expected a positive number");
      options.seconds = shared.time_limit;
    }
    options.keeps_going = command_.keep_going;
    options.shrinks = true;
    return conclude(campaign(options));
  }

  int test() {
    VerbResult all;
    for (std::size_t index = 0; index < command_.files.size(); ++index) {
      const servers::Plan plan = load(command_.files[index]).plan;
      servers::CampaignOptions options = limits(index == 0 ? "test" : fmt::format("test-{}", index + 1));
      if (!command_.runs && !command_.effort) options.runs = testbed_.is_virtual ? 30 : 3;
      options.plan_of = [&](std::uint64_t run) { return reseeded(plan, seed(), run); };
      VerbResult one = campaign(options);
      for (PropertyVerdict& found : one.verdicts) {
        if (command_.files.size() > 1) found.property.insert(0, command_.files[index].string() + ':');
        all.verdicts.push_back(found);
      }
      for (const char* name : {"runs", "cpu_seconds"}) all.metrics[name] += one.metrics[name];
      all.lines.insert(all.lines.end(), one.lines.begin(), one.lines.end());
      all.files.insert(all.files.end(), one.files.begin(), one.files.end());
    }
    return conclude(std::move(all));
  }

  int replay() {
    if (command_.files.size() > 1) throw InputError("command line", "--servers", "expected one file to replay");
    const servers::Finding finding = load(command_.files[0]);
    const servers::Run run = run_plan(testbed_, finding.plan);
    VerbResult result = present(run, "replay", true);
    result.lines.insert(result.lines.end(), run.notes.begin(), run.notes.end());
    result.metrics = run.metrics;
    result.verdicts = run.verdicts;
    for (PropertyVerdict& found : result.verdicts) found.note.clear();
    if (result.verdicts.empty()) {
      result.verdicts = {{"runs_complete", Verdict::kUnknown, 0, run.was_stopped ? "stopped" : run.gap}};
    } else if (!finding.property.empty() && run.violation() == nullptr) {
      result.verdicts = {{finding.property, Verdict::kUnknown, 0,
                          "it did not recur; parley test tries these faults under many seeds"}};
    }
    if (finding.is_virtual) result.facts["digest"] = run.digest;
    if (!finding.digest.empty()) result.facts["replay"] = finding.digest == run.digest ? "exact" : "differs";
    for (const auto& [name, digest] : fingerprints_)
      if (finding.digest != run.digest && finding.fingerprints.contains(name) &&
          finding.fingerprints.at(name) != digest)
        result.lines.push_back(name + " has changed since the run was recorded");
    return conclude(std::move(result));
  }

 private:
  std::uint64_t seed() const { return command_.seed.value_or(1); }
  faults::Place place() const { return {document_, given_.description}; }

  servers::Description overridden_by(const ForeignCommand& shared) const {
    const nlohmann::json values{{"workload", shared.workload},
                                {"node_count", shared.nodes},
                                {"rate", shared.rate},
                                {"latency", shared.latency.value_or(0)},
                                {"nemesis", shared.nemesis},
                                {"recovery_time", shared.recovery_time},
                                {"consistency_models", shared.isolation.models}};
    const auto option_of = [](std::string key) { return replace_all(key, "_", "-"), "--" + key; };
    nlohmann::json overrides = nlohmann::json::object();
    for (const auto& [key, value] : values.items())
      if (given_.shared_options.contains(option_of(key))) overrides[key] = value;
    const auto parse = [&] {
      return servers::parse_description(place(), {overrides, "command line"}, command_.settings);
    };
    try {
      if (!shared.concurrency.empty())
        overrides["concurrency"] = parse_concurrency(shared.concurrency, parse().settings.nodes);
      return parse();
    } catch (const InputError& error) {
      if (error.file() != "command line" || !error.place().starts_with('/')) throw;
      throw InputError(error.file(), option_of(error.place().substr(1)), error.expectation());
    }
  }

  void use(servers::Description description, bool is_virtual) {
    fingerprints_ = fingerprints_of(description);
    testbed_ = {std::move(description), is_virtual, command_.threads, testbed_.stop};
  }

  servers::Finding load(const std::filesystem::path& file) {
    const nlohmann::json content = faults::read_json_file(file);
    servers::Finding finding = servers::read_finding({content, file}, place(), command_.settings);
    use(finding.description, finding.is_virtual);
    return finding;
  }

  servers::CampaignOptions limits(const std::string& prefix) const {
    servers::CampaignOptions options;
    options.runs = command_.runs.value_or(options.runs);
    options.cpu_seconds = command_.effort.value_or(options.cpu_seconds);
    options.present = [this, prefix](const servers::Run& run, const std::string& name) {
      return present(run, prefix + '-' + name, name != "run");
    };
    return options;
  }

  VerbResult campaign(const servers::CampaignOptions& options) const {
    std::string failure;
    VerbResult result = run_campaign(testbed_, options, failure);
    if (failure.empty()) return result;
    if (is_first_rank()) store(result, command_.out, std::nullopt);
    if (const std::size_t end = failure.find('\n'); end != std::string::npos && is_first_rank())
      fmt::print(stderr, "{}\n", failure.substr(end + 1));
    throw InputError(given_.description.string(), "",
                     fmt::format("the cluster did not start: {} (see {})", failure.substr(0, failure.find('\n')),
                                 (command_.out / result.files.back().name).string()));
  }

  // They would be taken for this campaign's.
  void remove_earlier_runs() const {
    std::error_code ignored;
    for (const std::string name : {"run", "undecided", "counterexample", "counterexample-2", "counterexample-3"})
      for (const char* ending : {".faults.json", ".history.edn", ".html", ".log"})
        if (is_first_rank()) std::filesystem::remove(command_.out / ("servers-" + name + ending), ignored);
  }

  std::vector<std::string> summary_of(const servers::Run& run, const std::string& file) const {
    std::vector<std::string> lines{run.faults.empty() ? "without faults:" : "after these faults:"};
    for (const servers::StruckFault& fault : run.faults)
      lines.push_back(fmt::format("  at {:.3f} s: {}", servers::seconds_of(fault.from), fault.text));
    for (const PropertyVerdict& found : run.verdicts) {
      if (found.verdict == Verdict::kHolds) continue;
      const std::string text = found.property + ": " + found.note;
      for (std::string_view rest = text; !rest.empty();) lines.emplace_back(support::take_line(rest));
    }
    if (lines.size() == run.faults.size() + 1) lines.emplace_back("nothing was violated");
    lines.push_back(fmt::format("{}: parley replay {} --servers {}", testbed_.is_virtual ? "replay" : "rerun",
                                for_shell(command_.out / file), for_shell(given_.description)));
    for (const std::string& assignment : command_.settings) lines.back() += " --set " + for_shell(assignment);
    return lines;
  }

  VerbResult present(const servers::Run& run, const std::string& name, bool is_told) const {
    const std::string property = run.violation() == nullptr ? "" : run.violation()->property;
    const std::vector<std::string> summary = summary_of(run, name + ".faults.json");
    const std::string title =
        given_.description.stem().string() + (property.empty() ? ": one run" : " violates " + property);
    const servers::Finding finding{
        testbed_.description, testbed_.is_virtual, run.plan, property, testbed_.is_virtual ? run.digest : "",
        fingerprints_};
    VerbResult shown;
    shown.files = {{name + ".faults.json", finding_text(finding)},
                   {name + ".history.edn", run.history},
                   {name + ".html", servers_page(run, testbed_.description.settings.nodes, title, summary)},
                   {name + ".log", servers_log(run)}};
    if (is_told) shown.lines = summary;
    if (!property.empty())
      shown.metrics = {{"shrunk_faults", run.faults.size()}, {"replay_cpu_seconds", run.metrics.at("cpu_seconds")}};
    return shown;
  }

  int conclude(VerbResult result) const {
    result.verb = command_.verb;
    result.file = given_.description;
    result.seed = seed();
    result.facts["time"] = testbed_.is_virtual ? "virtual" : "real";
    result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begun_).count();
    if (exit_status(result) != kExitHolds)
      std::erase_if(result.files, [](const KeptFile& file) { return file.name.find("-run.") != std::string::npos; });
    return finish(command_, result);
  }

  const Command& command_;
  const ServersCommand& given_;
  nlohmann::json document_;
  servers::Testbed testbed_;
  std::map<std::string, std::string> fingerprints_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

}  // namespace

int run_servers(const Command& command, const ServersCommand& given, const ForeignCommand& shared,
                const std::atomic<bool>& stop) {
  if (given.writes_starter) return write_servers_starter(command);
  ServersVerb verb(command, given, stop);
  return command.verb == "attack" ? verb.attack(shared) : command.verb == "test" ? verb.test() : verb.replay();
}

}  // namespace parley::cli
