// `attack`, `replay` and `test` with --servers.
#include <chrono>
#include <fmt/ranges.h>

#include "experiment/kept_files.hpp"
#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "modules/build_cache.hpp"
#include "modules/libraries.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/document_file.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"
#include "targets/foreign/concurrency.hpp"
#include "targets/servers/calendar.hpp"
#include "targets/servers/campaign.hpp"
#include "targets/servers/finding.hpp"
#include "targets/servers/options.hpp"
#include "targets/servers/run_page.hpp"
#include "targets/servers/scope.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/same_job.hpp"

namespace parley::targets {
namespace {

constexpr double kCampaignSeconds = 60;

std::vector<std::filesystem::path> fault_files(const std::vector<std::filesystem::path>& paths) {
  std::vector<std::filesystem::path> files;
  for (const std::filesystem::path& path : paths) {
    const auto found = is_directory(path) ? experiment::findings_below(path, ".faults.json") : std::vector{path};
    if (found.empty()) throw InputError(path.string(), "", "expected .faults.json files in this folder, found none");
    files.insert(files.end(), found.begin(), found.end());
  }
  return files;
}

class ServersVerb {
 public:
  explicit ServersVerb(const VerbCall& call)
      : command_(call.command),
        listener_(call.listener),
        given_(call.command.own<ServersCommand>()),
        document_(experiment::on_all_ranks([&] { return support::read_json_file(given_.description); })),
        testbed_{{}, false, 1, &call.stop} {}

  VerbResult attack() {
    const ForeignCommand& shared = command_.own<ForeignCommand>();
    if (!command_.files.empty())
      throw InputError("command line", "--servers",
                       "expected no EXPERIMENT, found " + command_.files[0].string() +
                           (shared.nemesis.empty() ? "" : "; separate the faults of --nemesis with commas"));
    experiment::on_all_ranks([&] { return use(overridden_by(shared), shared.virtual_time), true; });
    std::map<std::string, std::string> programs = fingerprints_;
    programs.erase(servers::kEnvironmentFingerprint);
    verbs::require_same_text("the description and its programs", fmt::format("{} {}", document_.dump(), programs));
    const std::vector<std::string> kinds = servers::fault_kinds_of(testbed_.description, testbed_.is_virtual);
    verbs::Campaigns& campaigns = listener_.open_campaigns(command_, *testbed_.stop);
    command_.out = campaigns.command().out;
    servers::CampaignOptions options;
    options.plan_of = [this](std::uint64_t run) {
      return draw_plan(testbed_.description, testbed_.is_virtual, seed(), run);
    };
    options.shrinks = true;
    driver::Budget budget{command_.runs, command_.effort, command_.own<verbs::AttackCommand>().time_limit};
    if (!budget.runs && !budget.effort && !budget.seconds) budget.seconds = kCampaignSeconds;
    const servers::TestSettings& settings = testbed_.description.settings;
    programs["the choice of nodes, workload and faults"] = fmt::format(
        "{} {} {} {}", settings.to_json().dump(), testbed_.is_virtual, settings.latency.value_or(-1), kinds);
    const verbs::Campaigns::Subject subject{given_.description.filename(), programs, "campaign", surroundings()};
    return labelled(campaign(campaigns, options, "servers", budget, subject));
  }

  // The programs that the path leads to are among the fingerprints, so the path itself may change.
  std::map<std::string, std::string> surroundings() const {
    const servers::Description& description = testbed_.description;
    std::set<std::string> programs;
    for (const auto& words : description.commands())
      if (!words.empty()) programs.insert(servers::find_program(description, words.front()));
    std::vector<std::string> libraries;
    std::ranges::transform(programs, std::back_inserter(libraries), modules::digest_of_libraries);
    std::map<std::string, std::string> environment = description.environment;
    environment.erase("PATH");
    std::string settings = fmt::format("{}", environment);
    for (const char* key : {"supervised", "max_faults", "max_fault_seconds"})
      settings += document_.value(key, nlohmann::json()).dump();
    return {{modules::kLibrariesDigest, modules::digest_of(libraries)},
            {"the environment or a limit on faults", modules::digest_of({settings})}};
  }

  VerbResult test() {
    const std::vector<std::filesystem::path> files = fault_files(command_.files);
    for (const std::filesystem::path& file : files) load(file);  // so that a bad one costs no time
    verbs::Campaigns& campaigns = listener_.open_campaigns(command_, *testbed_.stop);
    VerbResult all;
    for (std::size_t index = 0; index < files.size(); ++index) {
      const servers::Finding finding = load(files[index]);
      driver::Budget budget{command_.runs, command_.effort};
      if (!budget.runs && !budget.effort) budget.runs = testbed_.is_virtual ? 30 : 3;
      servers::CampaignOptions options;
      options.plan_of = [&](std::uint64_t run) {
        return reseeded(plan_to_test(finding, fingerprints_, run == 0), seed(), run);
      };
      VerbResult one =
          campaign(campaigns, options, index == 0 ? "test" : fmt::format("test-{}", index + 1), budget, {files[index]});
      for (PropertyVerdict& found : one.verdicts) {
        if (files != std::vector{command_.files[0]}) found.property.insert(0, files[index].string() + ':');
        all.verdicts.push_back(found);
      }
      for (const char* name : {"runs", "cpu_seconds"}) all.metrics[name] += one.metrics[name];
      all.facts.insert(one.facts.extract("date"));
      all.lines.insert(all.lines.end(), one.lines.begin(), one.lines.end());
      all.files.insert(all.files.end(), one.files.begin(), one.files.end());
    }
    experiment::add_scope({{{"plan", "those of each file"}},
                           {{"others", "all others"}},
                           {{"reruns", "other seeds give other runs, so a rare bug needs a larger --budget"}}},
                          all);
    return labelled(std::move(all));
  }

  VerbResult replay() {
    if (command_.files.size() > 1) throw InputError("command line", "--servers", "expected one file to replay");
    const servers::Finding finding = load(command_.files[0]);
    const servers::Run run = run_plan(testbed_, finding.plan);
    VerbResult result = present(run, "replay");
    result.facts.clear();
    result.lines.insert(result.lines.end(), run.notes.begin(), run.notes.end());
    std::ranges::move(servers::outage_lines(run.metrics), std::back_inserter(result.lines));
    if (finding.plan.edition == foreign::Edition::kFirst)
      result.lines.emplace_back(
          "this run has the network of release 0.6, which recorded it; parley test tries today's");
    result.metrics = run.metrics;
    result.verdicts = run.verdicts;
    for (PropertyVerdict& found : result.verdicts) found.note.clear();
    if (result.verdicts.empty()) {
      result.verdicts = {{"runs_complete", Verdict::kUnknown, 0, run.was_stopped ? "stopped" : run.gap}};
    } else if (!finding.property.empty() && run.violation() == nullptr) {
      result.verdicts = {{finding.property, Verdict::kUnknown, 0,
                          "it did not recur; parley test tries these faults under many seeds"}};
    }
    if (finding.is_virtual) result.facts["digest"] = run.recorded_digest;
    if (!finding.digest.empty()) result.facts["replay"] = finding.digest == run.recorded_digest ? "exact" : "differs";
    for (const auto& [name, digest] : fingerprints_)
      if (finding.digest != run.recorded_digest && finding.fingerprints.contains(name) &&
          finding.fingerprints.at(name) != digest)
        result.lines.push_back(name + " has changed since the run was recorded");
    return labelled(std::move(result));
  }

 private:
  std::uint64_t seed() const { return command_.seed.value_or(1); }
  support::Place place() const { return {document_, given_.description}; }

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
    if (given_.max_outage) overrides["max_outage"] = *given_.max_outage;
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
    testbed_ = {std::move(description),
                is_virtual,
                command_.threads,
                testbed_.stop,
                command_.verb_has(verbs::VerbRow::kCampaign),
                servers::date_of_new_runs()};
  }

  servers::Finding load(const std::filesystem::path& file) {
    const nlohmann::json content = support::read_json_file(file);
    servers::Finding finding = servers::read_finding({content, file}, place(), command_.settings);
    use(finding.description, finding.is_virtual);
    return finding;
  }

  [[noreturn]] void refuse_cluster(const servers::Run& run, const std::string& name) const {
    const VerbResult shown = present(run, name);
    const std::vector<std::filesystem::path> stored = experiment::store(shown, command_.out, std::nullopt);
    const std::size_t end = run.gap.find('\n');
    if (end != std::string::npos) fmt::print(stderr, "{}\n", run.gap.substr(end + 1));
    throw InputError(
        given_.description.string(), "",
        fmt::format("the cluster did not start: {} (see {})", run.gap.substr(0, end), stored.back().string()));
  }

  // A campaign that holds leaves its first run to look at, and so does one that is interrupted in it.
  VerbResult campaign(verbs::Campaigns& campaigns, servers::CampaignOptions options, const std::string& prefix,
                      const driver::Budget& budget, const verbs::Campaigns::Subject& subject) const {
    std::vector<experiment::KeptFile> sample;
    bool is_sample_cut_short = false;
    options.present = [this](const servers::Run& run, const std::string& name) { return present(run, name); };
    options.inspect_first = [&](const servers::Run& run) {
      if (run.has_failed_to_start) refuse_cluster(run, prefix + "-undecided");
      sample = present(run, prefix + "-run").files;
      is_sample_cut_short = run.was_stopped;
    };
    foreign::RunDigest digest;
    driver::Route route = route_of(testbed_, options);
    route.prefix = prefix;
    route.observe = [&](const VerbResult& one) {
      if (one.facts.contains("digest")) digest.add(one.facts.at("digest"));
    };
    VerbResult result = campaigns.run(route, budget, subject);
    if (testbed_.is_virtual) result.facts["digest"] = fmt::format("{:016x}", digest.value);
    if (experiment::exit_status(result) == experiment::kExitHolds || is_sample_cut_short)
      result.files = std::move(sample);
    if (testbed_.is_virtual) result.facts["date"] = servers::date_text(testbed_.date);
    add_campaign_scope(testbed_, result);
    return result;
  }

  std::string command_to_replay(const std::string& file) const {
    std::vector<std::string> words{"parley", "replay", command_.out / file, "--servers", given_.description};
    for (const std::string& assignment : command_.settings) words.insert(words.end(), {"--set", assignment});
    return cluster::shell_line(words);
  }

  std::vector<std::string> summary_of(const servers::Run& run, const std::string& file) const {
    std::vector<std::string> lines{run.faults.empty() ? "without faults:" : "after these faults:"};
    if (run.plan.preload > 0) lines[0].insert(0, fmt::format("with a preload of {} requests, ", run.plan.preload));
    for (const servers::StruckFault& fault : run.faults)
      lines.push_back(fmt::format("  at {:.3f} s: {}", servers::seconds_of(fault.from), fault.text));
    for (const PropertyVerdict& found : run.verdicts) {
      if (found.verdict == Verdict::kHolds || found.reason == experiment::VerdictReason::kNotWitnessed) continue;
      const std::string text = found.property + ": " + found.note;
      for (std::string_view rest = text; !rest.empty();) lines.emplace_back(support::take_line(rest));
    }
    if (lines.size() == run.faults.size() + 1)
      lines.emplace_back(run.was_stopped ? "the run was interrupted" : "nothing was violated");
    lines.push_back((testbed_.is_virtual ? "replay: " : "rerun: ") + command_to_replay(file));
    return lines;
  }

  VerbResult present(const servers::Run& run, const std::string& name) const {
    const std::string property = run.violation() == nullptr ? "" : run.violation()->property;
    const std::vector<std::string> summary = summary_of(run, name + ".faults.json");
    const std::string title =
        given_.description.stem().string() + (property.empty() ? ": one run" : " violates " + property);
    const servers::Finding finding{
        testbed_.description, testbed_.is_virtual, run.plan, property, testbed_.is_virtual ? run.recorded_digest : "",
        fingerprints_};
    VerbResult shown;
    shown.files = {{name + ".faults.json", finding_text(finding)},
                   {name + ".history.edn", run.history},
                   {name + ".html", servers_page(run, testbed_.description.settings.nodes, title, summary)},
                   {name + ".log", servers_log(run)}};
    shown.lines = summary;
    shown.verdicts = run.verdicts;
    shown.facts["replay"] = command_to_replay(shown.files.front().name);
    if (property.empty()) return shown;
    shown.metrics["replay_cpu_seconds"] = run.metrics.at("cpu_seconds");
    count_in_finding(run, shown);
    return shown;
  }

  VerbResult labelled(VerbResult result) const {
    result.verb = command_.verb;
    result.file = given_.description;
    result.seed = seed();
    result.facts["time"] = testbed_.is_virtual ? "virtual" : "real";
    result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begun_).count();
    return result;
  }

  Command command_;
  verbs::Listener& listener_;
  const ServersCommand& given_;
  nlohmann::json document_;
  servers::Testbed testbed_;
  std::map<std::string, std::string> fingerprints_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

template <VerbResult (ServersVerb::*kVerb)()>
VerbOutcome on_servers(const VerbCall& call) {
  ServersVerb verb(call);
  return {(verb.*kVerb)()};
}

}  // namespace

Target open_servers(Command command) {
  static constexpr Target::Verb kVerbs[] = {{"attack", on_servers<&ServersVerb::attack>},
                                            {"replay", on_servers<&ServersVerb::replay>},
                                            {"test", on_servers<&ServersVerb::test>}};
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
