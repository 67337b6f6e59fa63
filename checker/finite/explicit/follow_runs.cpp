#include "checker/finite/explicit/follow_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/unordered/unordered_flat_set.hpp>

#include "checker/finite/explicit/searches.hpp"
#include "checker/finite/explicit/temporal.hpp"
#include "models/finite/notation.hpp"
#include "support/error.hpp"

namespace parley::finite {
namespace {

// The temporal conjuncts of the properties that a finite run may refute, such as [](P => []Q).
struct TemporalSafety {
  TemporalSafety(Workshop& workshop, Budget& budget) : formulas(workshop.spec, budget) {
    for (std::size_t at = 0; at < workshop.problem.properties.size(); ++at)
      for (Expr conjunct : workshop.problem.properties[at].temporal) add(at, conjunct);
  }

  void add(std::size_t property, Expr conjunct) try {
    const Formulas::Id formula = formulas.add(conjunct, true);
    std::set<std::size_t> own;
    formulas.add_safety_atoms(formula, own);
    if (own.empty()) return;
    atoms.merge(own);
    demands.push_back(formula);
    properties.push_back(property);
  } catch (const InputError& error) {
    throw Exhausted(error.what());
  }

  Formulas formulas;
  std::vector<Formulas::Id> demands;
  std::vector<std::size_t> properties;  // of each demand
  std::set<std::size_t> atoms;
};

class RunFollower {
 public:
  RunFollower(Workshop& workshop, Model& model, TemporalSafety& safety, const RunsToFollow& given)
      : workshop_(workshop),
        safety_(safety),
        spec_(workshop.spec),
        model_(model),
        machine_(model.machine),
        line_(place_of(given.line)),
        actions_(place_of(given.actions)),
        init_(machine_.plan(model.compiler.compile(workshop.problem.init, true))),
        successors_(machine_, model.compiler, workshop.problem.next) {
    for (const std::size_t atom : safety.atoms)
      atoms_[atom] = model.compiler.compile(safety.formulas.atoms()[atom].formula);
    // All runs start from the same states, apart from their line, so those are computed once.
    machine_.begin(Workshop::kLargeStack);
    machine_.load_next(Row(machine_.width()).data());
    machine_.perform(init_, [&] {
      if (!machine_.is_complete()) fail(workshop_.problem.init, {}, {});
      first_.emplace_back(machine_.next(), machine_.next() + machine_.width());
      return false;
    });
  }

  FollowedRun follow(std::size_t start, std::size_t end) {
    seen_.clear();
    open_.clear();
    best_.reset();
    for (Row row : first_) {
      row[line_] = small_word(start);
      machine_.load(row.data());
      add({row, safety_.demands}, broken_by(Lemma::When::kInitially, row, {}));
    }
    // One path to the end is enough. Only a run that is rejected costs a visit of all states that match its events.
    explore::StateList steps(machine_.width());
    while (!open_.empty() && best_->row[line_] != small_word(end)) {
      budget_.spend(machine_.width());
      const Visit from = std::move(open_.back());
      open_.pop_back();
      steps.clear();
      machine_.load(from.row.data());
      if (!successors_.append(steps)) fail(workshop_.problem.next, from.row, {});
      // Backwards, so that the first successor is on top of the stack.
      for (std::size_t at = steps.size(); at-- > 0;) add_step(from, Row(steps[at], steps[at] + machine_.width()));
    }
    return best_ ? described(*best_, end) : FollowedRun{};
  }

 private:
  struct Visit {
    Row row;
    std::vector<Formulas::Id> demands;  // what is left of those of `safety_`
    std::size_t taken = 0;  // these two tell the caller whether a run that conforms has exercised the specification
    bool has_moved = false;
    std::size_t broken = kNone;  // the property that ends this path
  };

  static constexpr std::size_t kNone = SIZE_MAX;

  const std::string& name_at(std::size_t variable) const { return spec_.symbols[spec_.variables[variable].now].name; }
  // Bookkeeping, which the user's specification does not have. It is neither shown nor counted as a move.
  bool is_own(std::size_t variable) const {
    return variable == line_ || variable == actions_ || name_at(variable).starts_with("TLC::");
  }
  std::size_t place_of(const std::string& name) const {
    std::size_t at = 0;
    while (spec_.symbols[spec_.variables.at(at).now].name != name) ++at;
    return at;
  }

  // An undefined term might hide the path that conforms, so no run may be rejected after one. The machine does not know
  // why a term is undefined, and the Interpreter is asked.
  [[noreturn]] void fail(Expr formula, const Row& now, const Row& next) {
    const auto plain = [&](const Row& row) {
      State state;
      for (const Word word : row) state.push_back(machine_.plain(word));
      return state;
    };
    Interpreter interpreter(spec_, budget_);
    interpreter.load(plain(now), plain(next), {});
    const bool is_step = formula == workshop_.problem.init || formula == workshop_.problem.next;
    Value doubt = interpreter.find_undefined(formula, is_step, is_step);
    throw Exhausted(
        fmt::format("{}{}", doubt == nullptr ? "some part of " + formula->place.text() + " has no value" : doubt->text,
                    now.empty() ? "" : fmt::format(", at line {} of the events", machine_.number(now[line_]))));
  }

  // Of the machine's state or step, which is given again for an error.
  std::size_t broken_by(Lemma::When when, const Row& now, const Row& next) {
    const MaybeFlaw flaw = model_.check(when);
    if (flaw && flaw->is_undefined) fail(flaw->formula, now, next);
    return flaw ? flaw->property : kNone;
  }

  // Takes the visit's demands over the step from `now` to its state, and returns the property that this refutes.
  std::size_t refuted_by(const Row& now, Visit& visit) {
    const auto is_true = [&](std::size_t atom) {
      machine_.load(now.data());
      machine_.load_next(visit.row.data());
      const Word truth = machine_.eval(atoms_.at(atom));
      if (truth != kTrueWord && truth != kFalseWord) fail(safety_.formulas.atoms()[atom].formula, now, visit.row);
      return truth == kTrueWord;
    };
    for (std::size_t at = 0; at < visit.demands.size(); ++at) {
      visit.demands[at] = safety_.formulas.rest(visit.demands[at], is_true);
      if (visit.demands[at] == safety_.formulas.constant(false)) return safety_.properties[at];
    }
    return kNone;
  }

  void add_step(const Visit& from, Row row) {
    Visit to{std::move(row), from.demands, from.taken, from.has_moved};
    if (to.row[line_] == from.row[line_]) ++to.taken;  // a step either takes an action or moves on to the next event
    for (std::size_t at = 0; at < to.row.size(); ++at) to.has_moved |= to.row[at] != from.row[at] && !is_own(at);
    machine_.load(from.row.data());
    machine_.load_next(to.row.data());
    std::size_t broken = broken_by(Lemma::When::kEveryStep, from.row, to.row);
    if (broken == kNone) broken = refuted_by(from.row, to);
    add(std::move(to), broken);
  }

  void add(Visit visit, std::size_t broken) {
    // An atom is about a step's first state, so a stuttering step shows the new state to the formulas.
    if (broken == kNone) broken = refuted_by(visit.row, visit);
    Row key = visit.row;
    key.insert(key.end(), visit.demands.begin(), visit.demands.end());
    // A step that breaks a property does not mark its state as seen, since a sound step may lead there too.
    if (broken == kNone && !seen_.insert(std::move(key)).second) return;
    machine_.load(visit.row.data());
    visit.broken = broken != kNone ? broken : broken_by(Lemma::When::kEveryState, visit.row, {});
    if (!machine_.is_sequence(visit.row[actions_])) throw Exhausted("TraceActions gives no sequence for some event");
    // A rejection is explained at the furthest state: the latest event, then the fewest actions left. Among equals, one
    // that breaks no property wins, since then the run is stuck for another reason.
    const auto progress = [&](const Visit& one) {
      return std::tuple(machine_.number(one.row[line_]), -std::ssize(machine_.items(one.row[actions_])),
                        one.broken == kNone);
    };
    // A step to the next event that breaks a property does not get there, or a run could end with it and conform.
    if (visit.broken != kNone && best_ && machine_.number(visit.row[line_]) > machine_.number(best_->row[line_])) {
      best_->broken = visit.broken;
      return;
    }
    if (!best_ || progress(visit) > progress(*best_)) best_ = visit;
    if (visit.broken == kNone) open_.push_back(std::move(visit));
  }

  FollowedRun described(const Visit& visit, std::size_t end) {
    FollowedRun run{
        static_cast<std::size_t>(machine_.number(visit.row[line_])), visit.taken, visit.has_moved, "", "", ""};
    if (run.line == end) return run;
    const auto text = [&](Word value) { return to_text(spec_, machine_.plain(value)); };
    if (const Words left = machine_.items(visit.row[actions_]); !left.empty()) run.action = text(left[0]);
    std::vector<std::string> parts;
    for (std::size_t at = 0; at < visit.row.size(); ++at)
      if (!is_own(at)) parts.push_back(name_at(at) + " |-> " + text(visit.row[at]));
    run.state = fmt::format("[{}]", fmt::join(parts, ", "));
    if (visit.broken != kNone) run.broken = workshop_.problem.properties[visit.broken].name;
    return run;
  }

  Workshop& workshop_;
  TemporalSafety& safety_;
  Spec& spec_;
  Model& model_;
  Machine& machine_;
  Budget budget_{workshop_.stop, workshop_.max_bytes};
  std::size_t line_;
  std::size_t actions_;
  Act* init_;
  Successors successors_;
  std::map<std::size_t, Code*> atoms_;
  std::vector<Row> first_;
  boost::unordered_flat_set<Row> seen_;
  std::vector<Visit> open_;
  std::optional<Visit> best_;
};

}  // namespace

FollowedRuns follow_runs(Workshop& workshop, const RunsToFollow& given) {
  FollowedRuns all;
  all.obstacle = obstacle_of([&] {
    Budget budget(workshop.stop, workshop.max_bytes);
    TemporalSafety safety(workshop, budget);
    workshop.with_model([&](Model& model) {
      all.runs.clear();  // the workshop may begin again, on a larger stack
      RunFollower follower(workshop, model, safety, given);
      for (std::size_t at = 0; at + 1 < given.starts.size(); ++at)
        all.runs.push_back(follower.follow(given.starts[at], given.starts[at + 1]));
    });
  });
  return all;
}

}  // namespace parley::finite
