#include "models/finite/problem.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "models/finite/builder.hpp"
#include "models/finite/effects.hpp"

namespace parley::finite {
namespace {

bool is_fairness(Expr expr) {
  if (expr->op == Op::kTemporal) return !expr->args.empty();
  if (expr->op == Op::kNot) {  // \A is ~\E~
    Expr body = expr->args[0];
    while (body->op == Op::kExists) body = body->args[1];
    return body->op == Op::kNot && is_fairness(body->args[0]);
  }
  return (expr->op == Op::kNamed || expr->op == Op::kAnd) && std::ranges::all_of(expr->args, is_fairness);
}

class Poser {
 public:
  Poser(TlcConfig config, const Place& file, Definitions& definitions, Spec& spec)
      : config_(std::move(config)), definitions_(definitions), spec_(spec), b_(spec, file) {}

  Problem pose() && {
    spec_.surroundings.checks_deadlock = config_.checks_deadlock;
    if (has_only_assumptions()) return pose_assumptions();
    read_behavior();
    Expr choose_constants = conjunction("CINIT", "with constants from");
    problem_.constraint = conjunction("CONSTRAINT", "within");
    problem_.action_constraint = conjunction("ACTION_CONSTRAINT", "within");
    read_postconditions();
    read_properties();
    problem_.assumptions = definitions_.assumptions();
    problem_.constants = definitions_.constants();
    spec_.analyze();
    refuse_primes();
    mark_printing_constants(spec_);
    b_.guard_implications(problem_.init);
    require_constants(choose_constants);
    std::erase_if(problem_.constants, [](const auto& one) { return !one.second->free.empty() || one.second->is_vast; });
    std::vector<Expr> first{choose_constants};
    const auto is_open = [&](Expr assumption) { return !spec_.is_closed(assumption); };
    std::ranges::copy_if(problem_.assumptions, std::back_inserter(first), is_open);
    if (std::erase_if(problem_.assumptions, is_open) > 0)
      problem_.notes.emplace_back("only constants that meet the assumptions are checked");
    for (Expr* start : {&problem_.init, &problem_.inductive}) {
      if (*start == nullptr) continue;
      if ((*start)->has_primes && (!spec_.is_quint || start == &problem_.inductive))
        (*start)->place.refuse("expected a state predicate, found an action");
      *start = Builder(spec_, (*start)->place).make(Op::kAnd, {b_.make(Op::kAnd, first), *start});
    }
    for (Property& property : problem_.properties)
      for (Lemma& lemma : property.lemmas)
        if (lemma.formula->has_primes) check_on_steps(lemma);
    warn_as_tlc();
    mark_actions(problem_.next, true, false);
    place_effects(spec_, problem_);
    problem_.is_stateful |= problem_.periodic != nullptr;
    if (problem_.view != nullptr) add_constants_to_view();
    if (spec_.level != nullptr) count_levels();
    if (spec_.trace != nullptr && search_reads_trace()) keep_trace();
    spec_.analyze();
    return std::move(problem_);
  }

 private:
  bool has_only_assumptions() {
    const auto is_given = [](const auto& section) { return !section.second.empty(); };
    const auto needs_states = [&](const auto& section) {
      return is_given(section) && section.first != "SPECIFICATION";
    };
    if (config_.is_for_tlc && spec_.variables.empty()) return std::ranges::none_of(config_.sections, needs_states);
    if (spec_.is_quint || std::ranges::any_of(config_.sections, is_given)) return false;
    return !config_.has_behavior || (definitions_.find("Init") == nullptr && !definitions_.assumptions().empty());
  }

  Problem pose_assumptions() {
    problem_.has_behavior = false;
    problem_.init = problem_.next = b_.boolean(false);
    problem_.constraint = problem_.action_constraint = b_.make(Op::kAnd);
    problem_.behavior = "only the assumptions";
    for (const Reference& reference : config_.sections["SPECIFICATION"]) definition(reference);  // it must exist
    problem_.postconditions = {{"assumptions", b_.make(Op::kAnd, definitions_.assumptions())}};
    problem_.constants = definitions_.constants();
    spec_.analyze();
    mark_printing_constants(spec_);
    require_constants(problem_.constraint);
    std::erase_if(problem_.constants, [](const auto& one) { return !one.second->free.empty() || one.second->is_vast; });
    place_effects(spec_, problem_);
    spec_.analyze();
    return std::move(problem_);
  }

  // As in TLC, a formula after _POSSIBLE is watched by a constraint that is always true.
  void read_postconditions() {
    const auto constant = [&](const Reference& reference) {
      Expr formula = definition(reference);
      spec_.analyze();
      if (formula->is_temporal || !spec_.is_closed(formula))
        reference.place.refuse("expected a formula without variables, found " + reference.name);
      return formula;
    };
    for (const Reference& reference : config_.sections["POSTCONDITION"])
      problem_.postconditions.push_back({reference.name, constant(reference)});
    for (const Reference& reference : config_.sections["_PERIODIC"]) problem_.periodic = constant(reference);
    for (const Reference& reference : config_.sections["_POSSIBLE"]) {
      Expr formula = definition(reference);
      if (formula->is_temporal)
        reference.place.refuse("expected a state predicate or an action, found " + reference.name);
      Expr note = b_.native("Witness", {b_.constant(spec_.values.string(reference.name))});
      note->alternative = b_.boolean(true);
      spec_.surroundings.witnesses.try_emplace(reference.name);
      spec_.analyze();
      (formula->has_primes ? problem_.action_constraint : problem_.constraint)
          ->args.push_back(b_.make(Op::kIf, {formula, note, note->alternative}));
      problem_.postconditions.push_back({reference.name, formula, true});
    }
  }

  Expr definition(const Reference& reference) {
    Expr found = definitions_.find(reference.name);
    if (found == nullptr)
      reference.place.refuse("expected a definition without parameters, found " + reference.name +
                             "; the module has none of exactly that spelling and case");
    return found;
  }

  Expr conjunction(const std::string& section, std::string_view role) {
    std::vector<Expr> parts;
    for (const Reference& reference : config_.sections[section]) {
      parts.push_back(definition(reference));
      problem_.behavior += fmt::format(", {} {}", role, reference.name);
    }
    return b_.make(Op::kAnd, parts);
  }

  // Null if the section is empty.
  Expr single(const std::string& section, bool is_behavior = true) {
    const std::vector<Reference>& given = config_.sections[section];
    if (given.size() > 1) given[1].place.refuse(fmt::format("expected one {}, found also {}", section, given[1].name));
    if (given.empty()) return nullptr;
    if (is_behavior) problem_.behavior.append(problem_.behavior.empty() ? "" : " and ").append(given[0].name);
    return definition(given[0]);
  }

  // These are evaluated in one state, where x' would be read as x.
  void refuse_primes() {
    for (const std::string section : {"CONSTRAINT", "VIEW"})
      for (const Reference& reference : config_.sections[section])
        if (definition(reference)->has_primes)
          reference.place.refuse(fmt::format("expected a {} without primes, found the action {}{}", section,
                                             reference.name, section == "VIEW" ? "" : "; use ACTION_CONSTRAINT"));
  }

  void read_behavior() {
    if (Expr whole = single("SPECIFICATION")) {
      split_behavior(whole);
      if (problem_.init == nullptr || problem_.next == nullptr)
        whole->place.refuse("expected a specification of the form Init /\\ [][Next]_vars");
    }
    const auto choose = [&](Expr& formula, const std::string& section, const std::string& usual, const char* option) {
      if (formula == nullptr && config_.sections[section].empty()) {
        if (definitions_.find(usual) == nullptr)
          b_.place().refuse(fmt::format("expected a definition of {}, or another name after {}", usual, option));
        config_.sections[section].push_back({usual, b_.place()});
      }
      if (formula != nullptr && config_.is_for_tlc && !config_.sections[section].empty())
        config_.sections[section][0].place.refuse(fmt::format("expected SPECIFICATION or {}, found both", section));
      if (Expr given = single(section)) formula = given;
    };
    choose(problem_.init, "INIT", spec_.is_quint ? "init" : "Init", "--init");
    choose(problem_.next, "NEXT", spec_.is_quint ? "step" : "Next", spec_.is_quint ? "--step" : "--next");
  }

  // Fairness rules out no finite run.
  void split_behavior(Expr part) {
    if (!part->is_temporal) {
      problem_.init =
          problem_.init == nullptr ? part : Builder(spec_, part->place).make(Op::kAnd, {problem_.init, part});
    } else if (part->op == Op::kNamed || part->op == Op::kAnd) {
      for (Expr arg : part->args) split_behavior(arg);
    } else if (part->op == Op::kAlways && !part->args[0]->is_temporal) {
      if (problem_.next != nullptr || bare(part->args[0])->text != kStuttering)
        part->place.refuse("cannot encode a specification with [] other than in one [][Next]_vars");
      problem_.next = bare(part->args[0])->args[0];
      stuttering_ = bare(part->args[0])->args[1];
    } else {
      problem_.fairness.push_back(part);
      if (!is_fairness(part))
        problem_.notes.push_back("the temporal formula at " + part->place.text() + " is assumed only for liveness");
    }
  }

  bool is_rigid(Expr expr) {
    spec_.analyze();
    return !expr->has_primes && std::ranges::all_of(spec_.variables, [&](const Variable& variable) {
      return variable.is_constant || !std::ranges::binary_search(expr->free, variable.now);
    });
  }

  void split_property(Expr part, Lemma::When when, const std::string& name, Property& property) {
    if (part->op == Op::kNamed) {
      split_property(part->args[0], when, part->text, property);
    } else if (part->op == Op::kAnd) {
      for (Expr arg : part->args) split_property(arg, when, name, property);
    } else if (part->op == Op::kAlways) {
      std::size_t at = property.temporal.size();
      split_property(part->args[0], Lemma::When::kEveryState, name, property);
      for (; at < property.temporal.size(); ++at)
        property.temporal[at] = Builder(spec_, part->place).make(Op::kAlways, {property.temporal[at]});
    } else if (!part->is_temporal) {
      property.lemmas.push_back({name, part, when});
    } else if (part->op == Op::kNot && part->args[0]->op == Op::kNot) {
      split_property(part->args[0]->args[0], when, name, property);
    } else if (part->op == Op::kNot && part->args[0]->op == Op::kExists && is_rigid(part->args[0]->args[0])) {
      // Over a set that is the same in all states, \A commutes with [] and conjunction.
      const Builder b(spec_, part->place);
      const ExprNode& exists = *part->args[0];
      const auto quantify = [&](Expr& formula) {
        formula = b.negation(b.make(Op::kExists, {exists.args[0], b.negation(formula)}, exists.binds));
      };
      Property inner{};
      split_property(b.negation(exists.args[1]), when, name, inner);
      for (const Lemma& lemma : inner.lemmas) quantify(property.lemmas.emplace_back(lemma).formula);
      for (Expr formula : inner.temporal) quantify(property.temporal.emplace_back(formula));
    } else {
      property.temporal.push_back(part);
    }
  }

  void read_properties() {
    for (const std::string section : {"INDUCTIVE", "INVARIANT", "PROPERTY"})
      for (const Reference& reference : config_.sections[section]) {
        if (std::ranges::count(problem_.properties, reference.name, &Property::name) > 0) continue;
        Expr formula = definition(reference);
        if (section == "INDUCTIVE") problem_.inductive = formula;
        if (section == "PROPERTY" && spec_.is_quint) {
          spec_.analyze();
          formula = b_.without_assignments(formula);
        }
        if (section != "PROPERTY" && formula->is_temporal)
          formula = Builder(spec_, formula->place).make(Op::kAlways, {formula});
        split_property(formula, section == "PROPERTY" ? Lemma::When::kInitially : Lemma::When::kEveryState,
                       reference.name, problem_.properties.emplace_back(Property{reference.name}));
      }
    if (config_.checks_deadlock) {
      Expr can_move = Builder(spec_, problem_.next->place).make(Op::kEnabled, {problem_.next});
      problem_.properties.push_back({"no_deadlock", {{"no_deadlock", can_move, Lemma::When::kWithinConstraints}}});
    }
    if (problem_.properties.empty() && (!config_.needs_property || !config_.sections["SPECIFICATION"].empty()))
      problem_.properties.push_back({"steps_are_defined", {{"steps_are_defined", b_.boolean(true)}}});
    if (problem_.properties.empty() && (spec_.has_assertions || !problem_.postconditions.empty()))
      problem_.properties.push_back({"steps_are_defined", {{"steps_are_defined", b_.boolean(true)}}});
    if (problem_.properties.empty())
      b_.place().refuse("expected something to check; name an invariant with --inv, or check runs with conform --tla");
    problem_.view = single("VIEW", false);
    problem_.symmetry = single("SYMMETRY", false);
    for (const Reference& reference : config_.sections["ALIAS"]) problem_.alias = definition(reference);
  }

  // TLA+ gives no meaning to an action as a PROPERTY. Its author most likely wants it of every step.
  void check_on_steps(Lemma& lemma) {
    const bool is_bare = std::exchange(lemma.when, Lemma::When::kEveryStep) == Lemma::When::kInitially;
    if (!is_bare || spec_.is_quint) return;
    if (config_.is_for_tlc)
      lemma.formula->place.refuse(
          fmt::format("expected a temporal formula such as [][A]_vars, found the action {}", lemma.name));
    problem_.notes.push_back(fmt::format("{} is an action without [], and is checked on every step", lemma.name));
  }

  void warn_as_tlc() {
    std::vector<std::string>& notes = problem_.notes;
    for (const Variable& variable : spec_.variables) {
      const std::string& name = spec_.symbols[variable.now].name;
      if (stuttering_ != nullptr && !variable.is_constant && !name.starts_with("TLC::") &&
          !std::ranges::binary_search(stuttering_->free, variable.now))
        notes.push_back(fmt::format("the subscript at {} leaves out {}; steps that change only that are not checked",
                                    stuttering_->place.text(), name));
    }
    for (const Reference& reference : config_.sections["INVARIANT"])
      if (Expr formula = definition(reference); !spec_.is_quint && formula->free.empty() && !formula->is_temporal)
        notes.push_back(fmt::format("the invariant {} mentions no variable", reference.name));
    const bool is_constrained =
        !config_.sections["CONSTRAINT"].empty() || !config_.sections["ACTION_CONSTRAINT"].empty();
    const auto is_temporal = [](const Property& property) { return !property.temporal.empty(); };
    if (is_constrained && std::ranges::any_of(problem_.properties, is_temporal))
      notes.emplace_back("a run that leaves the constraints is not checked for liveness, which may hide a violation");
  }

  // Each value that --cinit allows is another instance, whose states must not merge with those of the others.
  void add_constants_to_view() {
    std::vector<Expr> parts{problem_.view};
    for (const Variable& variable : spec_.variables)
      if (variable.is_constant) parts.emplace_back(b_.make(Op::kSymbol))->symbol = variable.now;
    if (parts.size() > 1) problem_.view = Builder(spec_, parts[0]->place).tuple(Op::kRecord, Shape::kUntyped, parts);
  }

  // The level is a variable that the view leaves out, so a state has that of its shortest run, as in TLC.
  void count_levels() {
    spec_.analyze();
    if (std::ranges::binary_search(problem_.init->free, spec_.level->symbol))
      spec_.level->place.refuse("cannot encode TLCGet in an assumption or the initial predicate");
    Expr counts = b_.make(Op::kEqual, {b_.make(Op::kPrime, {spec_.level}), b_.plus(spec_.level, 1)});
    problem_.init = b_.make(Op::kAnd, {problem_.init, b_.make(Op::kEqual, {spec_.level, b_.integer(1)})});
    problem_.next = b_.make(Op::kAnd, {counts, problem_.next});
    hide_from_view(spec_.level->symbol);
  }

  void hide_from_view(Symbol hidden) {
    std::vector<Expr> others;
    for (const Variable& variable : spec_.variables)
      if (variable.now != hidden) others.emplace_back(b_.make(Op::kSymbol))->symbol = variable.now;
    if (problem_.view == nullptr) problem_.view = b_.tuple(Op::kRecord, Shape::kUntyped, others);
  }

  // An ALIAS does not count, since it gets the trace from the run that it shows.
  bool search_reads_trace() {
    spec_.analyze();
    const auto reads = [&](Expr formula) {
      const Symbol now = spec_.trace->symbol;
      return formula != nullptr && (std::ranges::binary_search(formula->free, now) ||
                                    std::ranges::binary_search(formula->free, spec_.symbols[now].next));
    };
    if (reads(problem_.init))
      spec_.trace->place.refuse("cannot encode Trace in an assumption or the initial predicate");
    std::vector<Expr> all{problem_.next, problem_.constraint, problem_.action_constraint, problem_.view};
    all.insert(all.end(), problem_.fairness.begin(), problem_.fairness.end());
    for (const Property& property : problem_.properties) {
      all.insert(all.end(), property.temporal.begin(), property.temporal.end());
      for (const Lemma& lemma : property.lemmas) all.push_back(lemma.formula);
    }
    return std::ranges::any_of(all, reads);
  }

  // Like the level, the trace is a variable that the view leaves out. So a state has that of the first run to it.
  void keep_trace() {
    std::vector<std::pair<Value, Expr>> fields;
    for (const Variable& variable : spec_.variables)
      if (const std::string& name = spec_.symbols[variable.now].name; !name.starts_with("TLC::"))
        fields.emplace_back(spec_.values.string(name), b_.make(Op::kSymbol)).second->symbol = variable.now;
    Expr state = b_.fields(Op::kRecord, Shape::kUntyped, fields);
    Expr trace = spec_.trace;
    Expr starts = b_.make(Op::kEqual, {trace, b_.tuple(Op::kRecord, Shape::kUntyped, {state})});
    Expr grows = b_.make(Op::kEqual, {b_.make(Op::kPrime, {trace}), b_.append(trace, b_.make(Op::kPrime, {state}))});
    problem_.init = b_.make(Op::kAnd, {problem_.init, starts});
    problem_.next = b_.make(Op::kAnd, {problem_.next, grows});
    spec_.variables.push_back({trace->symbol, spec_.symbols[trace->symbol].next, false, trace->place});
    hide_from_view(trace->symbol);
  }

  void require_constants(Expr chooser) {
    if (!chooser->args.empty() && !config_.overrides.empty())
      problem_.notes.emplace_back("--cinit does not vary the constants that a .cfg file or --set gives");
    for (const Variable& variable : spec_.variables)
      if (variable.is_constant && !std::ranges::binary_search(chooser->free, variable.now))
        variable.place.refuse(fmt::format("expected a value for the constant {}, from a .cfg file, --set or --cinit",
                                          spec_.symbols[variable.now].name));
  }

  // An action is the first definition in a branch of a disjunction. Quint also finds those within another action's
  // conjunction, and TLC does not.
  void mark_actions(Expr expr, bool is_branch, bool is_in_action) {
    if (!expr->has_primes || !visited_.insert(expr).second) return;
    if (expr->op == Op::kAnd && expr->args.size() > 1 && is_in_action && !spec_.is_quint) return;
    if (expr->op == Op::kNamed && is_branch) {
      expr->is_action = true;
      if (std::ranges::count(problem_.actions, expr->text) == 0) problem_.actions.push_back(expr->text);
      return mark_actions(expr->args[0], false, expr != problem_.next);
    }
    const Op op = expr->op;
    if (op != Op::kNamed && op != Op::kAnd && op != Op::kOr && op != Op::kExists && op != Op::kIf) return;
    for (Expr arg : expr->args) {
      mark_actions(arg, is_branch || op == Op::kOr, is_in_action);
      if (op == Op::kAnd && arg->is_action) is_branch = false;
    }
  }

  TlcConfig config_;
  Definitions& definitions_;
  Spec& spec_;
  Builder b_;
  Problem problem_;
  Expr stuttering_ = nullptr;  // UNCHANGED of the subscript in [][Next]_vars
  std::set<Expr> visited_;
};

}  // namespace

Problem pose_problem(TlcConfig config, const Place& file, Definitions& definitions, Spec& spec) {
  return Poser(std::move(config), file, definitions, spec).pose();
}

}  // namespace parley::finite
