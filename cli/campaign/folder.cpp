#include "cli/campaign/folder.hpp"

#include <fcntl.h>
#include <fstream>
#include <unistd.h>

#include "cli/report/campaign_page.hpp"
#include "experiment/kept_files.hpp"
#include "verbs/attack/attack_command.hpp"

namespace parley::cli {
namespace {

using Paths = std::vector<std::filesystem::path>;

// A campaign without findings is worth keeping if it is unfinished, or took long.
bool is_worth_keeping(const std::filesystem::path& journal) {
  constexpr double kLongSeconds = 60;
  const nlohmann::json object = nlohmann::json::parse(std::ifstream(journal), nullptr, false);
  if (!object.contains("is_complete") || object["is_complete"] != true) return true;
  return object.value("/total/seconds"_json_pointer, nlohmann::json(0)) > kLongSeconds;
}

// The folder may be the user's own, with other files of such plain names.
bool is_page_of_run(const std::filesystem::path& file) {
  std::string text;
  if (is_regular_file(file)) std::getline(std::ifstream(file), text, '\0');
  return text.find(R"(<a href="nodes/">The nodes' logs</a>)") != std::string::npos;
}

}  // namespace

// A folder that cannot be written has no lock. The first finding then says so.
CampaignLock::CampaignLock(const std::filesystem::path& folder) {
  std::error_code ignored;
  create_directories(folder, ignored);
  descriptor_ = open((folder / ".campaign.lock").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666);
  is_refused_ = descriptor_ >= 0 && lockf(descriptor_, F_TLOCK, 0) != 0 && (errno == EAGAIN || errno == EACCES);
}

CampaignLock::~CampaignLock() {
  if (descriptor_ >= 0) close(descriptor_);
}

std::filesystem::path clear_earlier_campaign(const Command& command) {
  Paths files = experiment::files_named(command.out,
                                        "@(attack|servers)-?(onward-|point+([0-9])-)?(unshrunk-+([0-9])-|+([0-9])-*-)"
                                        "@(counterexample|undecided)?(-+([0-9]))"
                                        ".@(trace.jsonl|scenario|faults.json|itf.json|html|log|edn|history.edn)");
  std::error_code ignored;
  std::erase_if(files, [&](const std::filesystem::path& file) {
    const auto is_it = [&](const std::filesystem::path& input) { return equivalent(file, input, ignored); };
    return is_it(command.own<verbs::AttackCommand>().from) || std::ranges::any_of(command.files, is_it);
  });
  const Paths journals = journals_in(command.out);
  if (journals.empty() && exists(command.out / "campaign.html", ignored))
    files.push_back(command.out / "campaign.html");
  std::ranges::move(experiment::files_named(command.out, "servers-run.@(faults.json|html|log|history.edn)"),
                    std::back_inserter(files));
  if (exists(command.out, ignored) && is_page_of_run(command.out / "run.html"))
    files.insert(files.end(), {command.out / "run.html", command.out / "history.edn"});
  const bool is_precious = !files.empty() || std::ranges::any_of(journals, is_worth_keeping);
  // Journals go first, so that none is left to name files that have gone.
  for (std::filesystem::path journal : journals) {
    files.insert(files.begin(), journal);
    files.push_back(journal.replace_extension(".html"));
  }
  if (is_precious) return experiment::move_aside(files);
  for (const std::filesystem::path& file : files) remove(file, ignored);
  return {};
}

}  // namespace parley::cli
