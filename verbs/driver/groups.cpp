#include "verbs/driver/groups.hpp"

#include <fmt/format.h>

namespace parley::driver {
namespace {

// A verdict points to the first group that violates its property. Its note must be of that group's saved run, and not
// of the run before it was shrunk.
void describe_saved_run(Group& group, const VerbResult& shown, Journal& journal) {
  if (group.is_known || shown.verdicts.empty()) return;
  for (Tally& tally : journal.tallies) {
    const std::string& property = tally.violation.property;
    const auto saved = std::ranges::find_if(shown.verdicts, [&](const PropertyVerdict& one) {
      return one.property == property && one.verdict == Verdict::kViolated;
    });
    if (saved != shown.verdicts.end()) group.violated.insert(property);
    const auto first = std::ranges::find_if(
        journal.groups, [&](const Group& one) { return one.is_new_finding() && one.violated.contains(property); });
    if (first == journal.groups.end() || &*first != &group) continue;
    tally.violations = std::max<std::uint64_t>(tally.violations, 1);
    tally.violation.note = saved == shown.verdicts.end()
                               ? "in a run that was not kept; the saved one does not violate it"
                               : saved->note.substr(0, saved->note.find('\n'));
  }
}

}  // namespace

Groups::Groups(const Route& route, const Plan& plan, Journal& journal, Recorder& recorder)
    : route_(route),
      plan_(plan),
      journal_(journal),
      recorder_(recorder),
      collects_(plan.keeps_going || !plan.known.empty() || std::ranges::any_of(journal.groups, &Group::is_violation)) {
  for (Group& group : journal.groups) group.is_known = is_known(group);
}

// A run that has not been shrunk may need none of what it has.
bool Groups::is_known(const Group& group) const {
  const Cause certain = group.is_shrunk ? group.cause : Cause{group.cause.property};
  const auto is_listed = [&](const std::string& property) {
    return std::ranges::count(plan_.known, property, &Cause::property) > 0;
  };
  return group.is_violation && std::ranges::all_of(group.violated, is_listed) &&
         std::ranges::any_of(plan_.known, [&](const Cause& line) { return line.covers(certain); });
}

// Shrinking takes many runs. But a run with further faults than its group's may have another cause, and in a known
// group nobody would notice.
bool Groups::is_familiar(const Cause& cause) const {
  const Group* group = group_of({cause});
  if (group == nullptr) return false;
  if (group->cause.needs.empty() || group->cause.needs == cause.needs) return true;
  return !group->is_known && shrunk_before_.contains(cause.line());
}

// A known finding is new if it also violates a property that the list does not name.
void Groups::name_unlisted_property(const Batch& batch, Cause& cause) const {
  for (const PropertyVerdict& one : batch.result.verdicts)
    if (one.verdict == Verdict::kViolated && is_known({cause}) &&
        std::ranges::count(plan_.known, one.property, &Cause::property) == 0)
      cause.property = one.property;
}

Group* Groups::group_of(const Example& example) const {
  for (Group& group : journal_.groups)
    if (group.is_violation == example.is_violation && group.is_shrunk && group.cause.covers(example.cause))
      return &group;
  return nullptr;
}

std::string Groups::stem_for(const Example& example) const {
  const auto suffix_of = [](auto number) { return number == 1 ? "" : fmt::format("-{}", number); };
  for (int number = 1; !example.is_violation; ++number)
    if (std::string stem = route_.prefix + "-undecided" + suffix_of(number);
        std::ranges::count(journal_.groups, stem, &Group::stem) == 0)
      return stem;
  const auto number = 1 + std::ranges::count(journal_.groups, true, &Group::is_violation);
  const std::string last = suffix_of(number);
  if (route_.numbers_last || !collects_) return route_.prefix + "-counterexample" + last;
  std::string property = example.cause.property;
  std::ranges::replace(property, '/', '_');
  return fmt::format("{}-{}-{}-counterexample", route_.prefix, number, property);
}

Group Groups::new_group(const Example& example, std::string stem) const {
  Group group{example.cause, example.is_violation};
  group.is_known = is_known(group);
  if (example.is_violation) group.violated = {example.cause.property};
  group.first_run = group.last_run = journal_.total.runs;
  group.stem = std::move(stem);
  return group;
}

Batch Groups::from_owner(unsigned owner, const std::function<Batch()>& make) const {
  if (plan_.ranks == nullptr) return make();
  const bool owns = plan_.ranks->rank() == owner;
  Batch own = experiment::on_all_ranks([&] { return owns ? make() : Batch{}; });
  const std::string told = plan_.ranks->gather(owns ? encode_batches({own}) : "")[owner];
  return owns ? std::move(own) : std::move(decode_batches(told).front());
}

void Groups::save(Group& group, const Example& example, unsigned owner) {
  const auto present = [&] { return Batch{example.present(group.stem)}; };
  if (owner == 0 && !records()) return;
  const VerbResult shown = (owner == 0 ? present() : from_owner(owner, present)).result;
  if (!records()) return;
  group.lines = shown.lines;
  if (group.is_shrunk && group.is_violation) {
    journal_.metrics.insert(shown.metrics.begin(), shown.metrics.end());
    for (const auto& [name, value] : shown.details.items()) journal_.details.emplace(name, value);
    describe_saved_run(group, shown, journal_);
  }
  const bool is_saved = recorder_.save(group, shown);
  has_failed_to_save_ |= !is_saved && group.is_shrunk && group.is_violation;
  // A draft under a name of its own will go again, so nobody is told of it.
  recorder_.note(journal_, is_saved && (group.is_shrunk || !collects_) ? &group : nullptr);
}

void Groups::save_draft(const Example& example, unsigned owner) {
  draft_stem_ =
      collects_ ? fmt::format("{}-unshrunk-{}-counterexample", route_.prefix, journal_.next_job) : stem_for(example);
  Group& draft = journal_.groups.emplace_back(new_group(example, draft_stem_));
  draft.is_shrunk = false;
  draft.is_known = is_known(draft);
  save(draft, example, owner);
}

std::optional<Group> Groups::take_draft() {
  const auto found = std::ranges::find(journal_.groups, std::exchange(draft_stem_, {}), &Group::stem);
  if (found == journal_.groups.end()) return std::nullopt;
  Group draft = std::move(*found);
  journal_.groups.erase(found);
  return draft;
}

void Groups::keep_early(const Example& example) {
  if (!records()) return;
  if (example.is_violation && draft_stem_.empty()) save_draft(example, 0);
  if (!example.is_violation && group_of(example) == nullptr)
    save(journal_.groups.emplace_back(new_group(example, stem_for(example))), example, 0);
}

void Groups::drop_undecided(const Cause& cause) {
  const auto found = std::ranges::find_if(
      journal_.groups, [&](const Group& group) { return !group.is_violation && group.cause.line() == cause.line(); });
  if (found == journal_.groups.end()) return;
  const Group dropped = std::move(*found);
  journal_.groups.erase(found);
  recorder_.discard(dropped);
}

// `is_news` tells whether the example is the one to keep of its group.
Group& Groups::place(const Example& example, const std::optional<Group>& draft, bool& is_news) {
  is_news = false;
  Group fresh = new_group(example, stem_for(example));
  std::vector<Group*> alike;
  for (Group& group : journal_.groups)
    if (group.is_violation && group.cause.property == fresh.cause.property && group.is_known == fresh.is_known)
      alike.push_back(&group);
  Group* found = group_of(example);
  if (const auto wider = std::ranges::find_if(alike, [&](const Group* one) { return fresh.cause.covers(one->cause); });
      found == nullptr && example.is_violation && wider != alike.end()) {
    found = *wider;
    found->cause = fresh.cause;
    found->files.clear();  // so the recorder moves the earlier example aside
    found->is_shrunk = is_news = true;
  } else if (found == nullptr && example.is_violation && alike.size() >= Journal::kMostGroups) {
    ++journal_.ungrouped;
    return *alike.back();
  }
  if (found != nullptr) {
    is_news |= std::exchange(found->is_missing, false);
    ++found->count;
    found->last_run = fresh.last_run;
    return *found;
  }
  if (draft && draft->stem == fresh.stem) fresh.files = draft->files;
  is_news = true;
  return journal_.groups.emplace_back(std::move(fresh));
}

bool Groups::add(const Batch& batch, unsigned owner) {
  if (!batch.example) {
    draft_stem_.clear();  // a draft that was not shrunk stays as it is
    return false;
  }
  Example example = *batch.example;
  if (!route_.is_search && example.is_violation && !is_familiar(example.cause)) {
    shrunk_before_.insert(example.cause.line());
    save_draft(example, owner);
    example = *from_owner(owner, [&] { return Batch{.example = example.shrink ? example.shrink() : example}; }).example;
  }
  name_unlisted_property(batch, example.cause);
  const std::optional<Group> draft = take_draft();
  bool is_news = false;
  Group& group = place(example, draft, is_news);
  for (const PropertyVerdict& verdict : batch.result.verdicts)
    if (verdict.verdict == Verdict::kViolated) group.violated.insert(verdict.property);
  if (is_news) save(group, example, owner);
  // If its shrinking was interrupted, the run may yet have another cause.
  const bool is_stopped = plan_.stop != nullptr && *plan_.stop;
  if (draft && group.is_known && is_stopped) {
    has_doubt_ = true;
  } else if (draft && records() && draft->stem != group.stem && !has_failed_to_save_) {
    if (!is_news) recorder_.note(journal_, nullptr);
    recorder_.discard(*draft);
  }
  return is_news && group.count == 1 && group.is_new_finding();
}

}  // namespace parley::driver
