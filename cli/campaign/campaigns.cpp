#include "cli/campaign/campaigns.hpp"

#include <fmt/ranges.h>
#include <unistd.h>

#include "cli/campaign/conclusion.hpp"
#include "cli/report/campaign_page.hpp"
#include "cli/report/trace/viewer.hpp"
#include "cli/result/explained.hpp"
#include "experiment/evidence.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/scope.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/trace_text.hpp"
#include "modules/build_cache.hpp"
#include "modules/libraries.hpp"
#include "support/cpu_clock.hpp"
#include "support/document_file.hpp"
#include "support/streams.hpp"
#include "support/text_file.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/same_job.hpp"
#include "verbs/command/settle.hpp"

namespace parley::cli {
namespace {

nlohmann::json finding_to_json(const driver::Group& group, const std::filesystem::path& out) {
  std::vector<std::string> files;
  files.reserve(group.files.size());
  for (const std::string& file : group.files) files.push_back(out / file);
  return {{"property", group.cause.property},
          {"cause", group.cause.line()},
          {"known", group.is_known},
          {"shrunk", group.is_shrunk},
          {"count", group.count},
          {"first_run", group.first_run},
          {"replay", group.replay},
          {"files", files}};
}

// The terminal prints a group's lines with the result's.
nlohmann::json explanation_with_lines(const driver::Group& group, const std::filesystem::path& out) {
  nlohmann::json object = group.explanation;
  if (object.is_null())
    object = {{"property", group.cause.property},
              {"trace", group.files.empty() ? group.stem : (out / group.files.front()).string()},
              {"replay", group.replay},
              {"text", group.lines.empty() ? "Replay: " + group.replay + '\n' : ""}};
  for (const std::string& line : group.lines) object["text"].get_ref<std::string&>() += line + '\n';
  return object;
}

// Of the words --bin and --arg, and of the files that they name.
std::string digest_of_program(std::vector<std::string> words) {
  constexpr std::string_view kArgument = "--arg=";
  std::error_code absent;
  for (std::string& word : words) {
    const std::filesystem::path file = word.substr(word.starts_with(kArgument) ? kArgument.size() : 0);
    if (is_regular_file(file, absent) && access(file.c_str(), R_OK) == 0) word = modules::digest_of_file(file);
  }
  return modules::digest_of(words);
}

// What those words run besides: a program that is found on the path, shared libraries, and the modules beside a script.
std::string digest_of_imports(const std::vector<std::string>& words) {
  std::set<std::string> digests;
  std::error_code absent;
  for (const std::string& word : words) {
    std::filesystem::path file = word.starts_with("--arg=") ? word.substr(word.find('=') + 1) : word;
    if (!is_regular_file(file, absent)) file = modules::program_on_path(word);
    if (!is_regular_file(file, absent) || access(file.c_str(), R_OK) != 0) continue;
    digests.insert({modules::digest_of_file(file), modules::digest_of_libraries(file)});
    if (!std::ranges::contains(std::array{".py", ".rb", ".js", ".mjs"}, file.extension())) continue;
    for (const std::filesystem::path& other : std::filesystem::directory_iterator(absolute(file).parent_path(), absent))
      if (other.extension() == file.extension() && is_regular_file(other, absent) && access(other.c_str(), R_OK) == 0)
        digests.insert(modules::digest_of_file(other));
  }
  return modules::digest_of({digests.begin(), digests.end()});
}

// The folder may have moved, and examples may have gone. The next finding of such a group is saved again.
driver::Journal as_found_in(const Command& command, driver::Journal journal) {
  for (driver::Group& group : journal.groups) {
    if (!group.files.empty() && exists(command.out / group.files.front())) {
      if (group.files.front().ends_with(".trace.jsonl"))
        group.replay = targets::replay_command(command, {command.out / group.files.front()});
      continue;
    }
    group.files.clear();
    group.is_missing = true;
  }
  return journal;
}

}  // namespace

CommandCampaigns::CommandCampaigns(Command command, const std::atomic<bool>& stop)
    : verbs::Campaigns(std::move(command), stop),
      plan_{
          {}, command_.own<verbs::AttackCommand>().keep_going, {}, command_.max_memory_mib, &stop, experiment::ranks()},
      is_first_(experiment::ranks() == nullptr || experiment::ranks()->rank() == 0) {
  const verbs::AttackCommand& given = command_.own<verbs::AttackCommand>();
  experiment::on_all_ranks([&] {
    if (!given.known.empty())
      plan_.known = driver::parse_known_findings(support::read_text_file(given.known, 16), given.known.string());
    if (!keeps_journal() || !lock_.emplace(command_.out).is_refused()) return true;
    if (given.resume) throw InputError(command_.out.string(), "", "cannot resume a campaign that is still running");
    command_.out /= fmt::format("beside-{}", getpid());
    support::complain("warning: another campaign is using that folder, so this one writes to " + command_.out.string());
    return true;
  });
  if (!given.known.empty()) verbs::require_same_file("the known findings", given.known);
  must_clear_ = keeps_journal() && (!given.resume || journals_in(command_.out).empty());
  if (given.resume && must_clear_ && !command_.quiet)
    support::complain(command_.out.string() + " has no campaign to resume, so a new one begins");
}

std::filesystem::path CommandCampaigns::path_of(const std::string& journal) const {
  return command_.out / (journal + std::string(kJournalExtension));
}

std::optional<driver::Journal> CommandCampaigns::stored_journal(const std::string& name) const {
  if (!command_.own<verbs::AttackCommand>().resume) return std::nullopt;
  const std::filesystem::path file = path_of(name);
  std::string text = experiment::on_all_ranks([&] {
    if (!is_first_ || !exists(file)) return std::string();
    return journal_text(as_found_in(command_, driver::parse_journal(support::read_file(file), file)));
  });
  if (experiment::ranks() != nullptr) text = experiment::ranks()->gather(text).front();
  return text.empty() ? std::nullopt : std::optional(driver::parse_journal(text, file));
}

void CommandCampaigns::end_with(const std::string& journal) {
  const std::optional<driver::Journal> last = stored_journal(journal);
  renews_budgets_ = last && last->is_complete;
}

driver::Journal CommandCampaigns::open_journal(const driver::Budget& budget, Subject subject) const {
  subject.digests["the program"] = digest_of_program(command_.program);
  const std::optional<driver::Journal> stored = stored_journal(subject.journal);
  driver::Journal journal = stored.value_or(driver::Journal{});
  experiment::on_all_ranks([&] {
    if (command_.own<verbs::AttackCommand>().resume && is_first_ && !stored && journals_.empty() &&
        !journals_in(command_.out).empty())
      throw InputError(command_.out.string(), "", "cannot resume its campaign, because only one of the two is a sweep");
    return true;
  });
  if (!command_.program.empty()) subject.surroundings[modules::kLibrariesDigest] = digest_of_imports(command_.program);
  for (const auto& [name, digest] : subject.surroundings) journal.identity.try_emplace(name, digest);
  subject.digests.merge(subject.surroundings);
  for (const auto& [name, digest] : subject.digests)
    if (stored && journal.identity[name] != digest)
      throw InputError(path_of(subject.journal).string(), "",
                       fmt::format("cannot resume the campaign on {}, because {} is not the same; without --resume, a "
                                   "new one begins and this one's findings move aside",
                                   journal.title, name));
  journal.title = subject.title;
  journal.identity = subject.digests;
  journal.is_complete |= budget.share_of(journal.of_budget) >= 1;
  if (journal.is_complete && renews_budgets_) {
    journal.is_complete = false;
    journal.of_budget = {};
  }
  return journal;
}

VerbResult CommandCampaigns::run(const driver::Route& route, const driver::Budget& budget, const Subject& subject) {
  driver::Journal journal = open_journal(budget, subject);
  journal_file_ = path_of(subject.journal);
  plan_.budget = budget;
  next_write_ = 0;
  CampaignProgress progress(budget, journal, command_.quiet);
  progress_ = &progress;
  VerbResult result = driver::run_campaign(route, plan_, journal, *this);
  progress_ = nullptr;
  qualify(route, result);
  journal.verdicts = experiment::findings_to_json(result)["verdicts"];
  write_journal(journal, false);
  for (PropertyVerdict& verdict : result.verdicts)
    for (const driver::Group& group : journal.groups)
      if (verdict.evidence.empty() && !group.files.empty() && group.violated.contains(verdict.property) &&
          group.is_known == (verdict.reason == experiment::VerdictReason::kKnown))
        verdict.evidence = command_.out / group.files.front();
  journals_.push_back(std::move(journal));
  return result;
}

// Not before a run has ended, so that a mistyped command leaves everything in its place.
void CommandCampaigns::clear_once() {
  if (must_clear_) moved_to_ = clear_earlier_campaign(command_);
  must_clear_ = false;
}

void CommandCampaigns::complain_once(const std::string& text) {
  if (complaints_.insert(text).second) support::complain(text);
}

bool CommandCampaigns::write_files(driver::Group& group, const std::vector<experiment::KeptFile>& files) {
  const auto is_own = [&](const experiment::KeptFile& file) { return std::ranges::count(group.files, file.name) > 0; };
  try {
    clear_once();
    std::vector<std::filesystem::path> others;
    if (group.files.empty()) others = experiment::files_of_trace(command_.out / (group.stem + ".trace.jsonl"));
    for (const experiment::KeptFile& file : files)
      if (!is_own(file) && std::ranges::count(others, command_.out / file.name) == 0)
        others.push_back(command_.out / file.name);
    experiment::move_aside(others);
    for (const experiment::KeptFile& file : files) {
      experiment::write_atomically(command_.out / file.name, file.text, true);
      if (!is_own(file)) group.files.push_back(file.name);
    }
    return true;
  } catch (const EnvironmentError& error) {
    complain_once(error.what());
    return false;
  }
}

// The trace comes first, because explaining it runs the user's code again.
bool CommandCampaigns::save(driver::Group& group, const VerbResult& shown) {
  const bool is_saved = write_files(group, driver::files_of(shown));
  if (shown.traces.empty()) {
    group.replay = shown.facts.at("replay");
    return is_saved;
  }
  const experiment::KeptTrace& kept = shown.traces.front();
  group.replay = targets::replay_command(command_, {command_.out / kept.name});
  if (!group.is_shrunk) return is_saved;
  VerbResult framed = experiment::without_files(shown);
  if (experiment::scope_of(framed).limits.empty())
    experiment::add_scope({{}, {}, {{"run", "only this run; the campaign's page lists the faults"}}}, framed);
  verbs::settle_result(command_, framed);
  for (const targets::ExplainedTrace& one : targets::explain_counterexamples(command_, shown)) {
    if (!one.explanation.property.empty()) group.explanation = explained_json(one);
    if (is_saved) write_files(group, {{explain::viewer_name(one.file), explained_page(one, framed)}});
  }
  return is_saved;
}

void CommandCampaigns::discard(const driver::Group& draft) {
  std::error_code ignored;
  for (const std::string& file : draft.files) remove(command_.out / file, ignored);
}

// A campaign goes on without its journal, since its verdict does not depend on that.
void CommandCampaigns::write_journal(const driver::Journal& journal, bool syncs) {
  if (!keeps_journal()) return;
  next_write_ = support::steady_seconds() + std::clamp(journal.total.seconds / 20, 0.5, 10.0);
  written_groups_ = journal.groups.size();
  const std::filesystem::path page = std::filesystem::path(journal_file_).replace_extension(".html");
  try {
    clear_once();
    experiment::write_atomically(journal_file_, journal_text(journal), syncs);
    experiment::write_atomically(page, campaign_page(journal), false);
    if (std::ranges::count(pages_, page) == 0) pages_.push_back(page);
  } catch (const EnvironmentError& error) {
    complain_once(std::string("warning: ") + error.what());
  }
}

void CommandCampaigns::note(const driver::Journal& journal, const driver::Group* news) {
  constexpr double kWorthASync = 60;  // seconds of work
  progress_->update(journal);
  if (news != nullptr || journal.groups.size() != written_groups_ || support::steady_seconds() >= next_write_)
    write_journal(journal, journal.total.seconds > kWorthASync);
  if (news != nullptr && news->is_violation && announced_.insert(news->stem).second)
    progress_->announce(fmt::format("{} finding of {} is saved as {}", news->is_known ? "a known" : "a",
                                    news->cause.property, (command_.out / news->files.front()).string()));
}

std::vector<std::string> CommandCampaigns::files() const {
  std::vector<std::string> all;
  for (const driver::Journal& journal : journals_)
    for (const driver::Group& group : journal.groups) all.insert(all.end(), group.files.begin(), group.files.end());
  return all;
}

void CommandCampaigns::print(const VerbResult& result) const {
  for (const driver::Journal& journal : journals_)
    for (const driver::Group& group : journal.groups)
      if (!group.is_known && !group.explanation.is_null()) support::say("{}\n", group.explanation.value("text", ""));
  support::say_text(explain::own_lines(result));
  VerbResult rest = result;
  VerbResult table;  // programs read a line for each property
  if (isatty(STDOUT_FILENO) == 0) table.verdicts = std::exchange(rest.verdicts, {});
  support::say_text(experiment::to_lines(table) + explain::summary_text(rest));
  for (const std::string& file : files())
    if (std::ranges::count(result.files, file, &experiment::KeptFile::name) == 0)
      support::say("{}: {}\n", file.ends_with(".html") ? "page" : label_of_file(file), (command_.out / file).string());
  for (const std::filesystem::path& page : pages_) support::say("campaign: {}\n", page.string());
  if (!moved_to_.empty()) support::say("the earlier campaign has moved to {}\n", moved_to_.string());
}

// Only now is the whole scope known. In a sweep, each campaign is one point.
void CommandCampaigns::complete_pages(const VerbResult& result) try {
  for (std::size_t index = 0; index < pages_.size() && pages_.size() == journals_.size(); ++index) {
    nlohmann::json shown = index < result.points.size() ? result.points[index] : experiment::to_json(result);
    shown.update(
        {{"verb", result.verb}, {"file", result.file}, {"command", command_.line}, {"version", PARLEY_VERSION}});
    experiment::write_atomically(pages_[index], campaign_page(journals_[index], shown), false);
  }
} catch (const EnvironmentError& error) {
  complain_once(std::string("warning: ") + error.what());
}

int CommandCampaigns::finish(VerbResult result) {
  result.verb = command_.verb;
  verbs::settle_result(command_, result);
  if (!is_first_) return experiment::exit_status(result);
  for (const driver::Journal& journal : journals_)
    for (const driver::Group& group : journal.groups) {
      result.details[group.is_violation ? "findings" : "undecided"].push_back(finding_to_json(group, command_.out));
      if (group.is_violation) result.details["explanations"].push_back(explanation_with_lines(group, command_.out));
    }
  if (!command_.quiet) print(result);
  complete_pages(result);
  const auto save = [&] {
    if (!result.files.empty()) clear_once();
    experiment::make_way_for(result, command_.out);
    for (const experiment::KeptFile& file : std::exchange(result.files, {})) {
      experiment::write_atomically(command_.out / file.name, file.text, false);
      if (!command_.quiet) support::say("file: {}\n", (command_.out / file.name).string());
    }
    experiment::store(result, command_.out, std::nullopt);
  };
  return end_verb(command_, result, save, campaign_remarks(command_, result, journals_));
}

}  // namespace parley::cli
