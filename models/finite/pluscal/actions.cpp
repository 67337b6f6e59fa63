// The action of a label follows every path to the next labels. A variable is primed once the path has assigned to it.
#include <algorithm>
#include <fmt/format.h>

#include "models/finite/pluscal/translator.hpp"

namespace parley::finite::pluscal {
namespace {

// `while TRUE` is translated without a test.
bool is_true(const Expression& test) {
  return (test.size() == 1 && test[0].is("TRUE")) ||
         (test.size() == 3 && test[0].is("(") && test[1].is("TRUE") && test[2].is(")"));
}

}  // namespace

std::string in_quotes(const std::string& name) {
  return '"' + name + '"';
}

// What the executing process sees of it.
Text Translator::own(const std::string& variable, bool is_primed) const {
  const Text whole = is_primed ? variable + "'" : variable;
  return per_process_.contains(variable) ? whole + "[" + self_ + "]" : whole;
}

Text Translator::value(const Expression& expression, const Path& path, const Routine* scope) const {
  if (expression.empty()) return kDefaultValue;
  return laid_out(expression, [&](const std::string& name) {
    const std::string variable = algorithm_.unique_name(name, scope != nullptr ? *scope : *routine_);
    // An algorithm writes pc[self] itself.
    const bool is_control = variable == "pc" || (variable == "stack" && !algorithm_.procedures.empty());
    if (is_control) return Text(path.changed.contains(variable) ? variable + "'" : variable);
    return own(variable, path.changed.contains(variable));
  });
}

// As the right side of = or \in: in parentheses, unless it has nothing that might bind less tightly.
Text Translator::operand(const Expression& expression, const Path& path, const Routine* scope) const {
  std::size_t depth = 0;
  bool is_tight = true;
  for (const Token& token : expression) {
    if (token.is_among(" ) ] } >> ")) --depth;
    const bool is_atom = std::isalnum(static_cast<unsigned char>(token.text[0])) != 0 || token.text[0] == '"';
    if (depth == 0 && !is_atom) is_tight &= token.is_among(R"( ( ) [ ] { } << >> () . .. + - * % \cup \o )");
    if (token.is_among(" ( [ { << ")) ++depth;
  }
  const Text text = value(expression, path, scope);
  return is_tight ? text : "(" + text + ")";
}

Text Translator::unchanged(const std::set<std::string>& variables) const {
  std::vector<Text> names;
  for (const Token& variable : variables_)
    if (variables.contains(variable.text)) names.emplace_back(variable.text);
  return "UNCHANGED " + (names.size() == 1 ? names[0] : "<< " + joined(names, ", ") + " >>");
}

void Translator::set(const std::string& variable, const Text& value, Position at, Path& path) const {
  if (!path.changed.insert(variable).second)
    throw Mistake(at, fmt::format("expected one assignment to {} in a step, found a second", variable));
  const bool is_part = per_process_.contains(variable);
  const Text whole = is_part ? "[" + variable + " EXCEPT ![" + self_ + "] = " + value + "]" : value;
  path.conjuncts.push_back((variable + "' = " + whole).from(at));
}

void Translator::set_all(const Values& values, Position at, Path& path) const {
  for (const auto& [variable, text] : values) set(variable, text, at, path);
}

// Without a label, control goes on within the step.
void Translator::go_to(const std::string& label, Position at, Path& path) const {
  if (has_pc_ && !label.empty()) set("pc", in_quotes(label), at, path);
}

std::string Translator::label_of(const Token& label) const {
  const auto found = routine_->labels.find(label.text);
  if (found == routine_->labels.end())
    throw Mistake(label.at, "expected a label of this process or procedure, found " + label.text);
  return found->second;
}

// `end` is the label after the block. Empty if the next statement has none.
std::string Translator::label_after(const Block& block, std::size_t at, const std::string& end) const {
  return at + 1 == block.size() ? end : block[at + 1].has_label() ? label_of(block[at + 1].label) : "";
}

void Translator::add_routine(const Routine& routine, const std::string& end) {
  enter(routine);
  const bool is_shared = algorithm_.has_processes() && (routine.head.is_choice || routine.head.value.empty());
  const std::string parameter = is_shared ? "(self)" : "";
  actions_.clear();
  add_actions(routine.body, end, parameter);
  if (!has_pc_ || routine.head.unique.empty()) return;
  // A step is named after the innermost disjunct, so even a lone label is one.
  const Text any = actions_.size() == 1 ? "\\/ " + actions_[0] : joined(actions_, " \\/ ");
  define(routine.head.unique + parameter, any, routine.head.name.at);
}

void Translator::add_actions(const Block& block, const std::string& end, const std::string& parameter) {
  for (std::size_t at = 0; at < block.size(); ++at) {
    const Statement& statement = block[at];
    if (statement.has_label()) {
      const std::string label = label_of(statement.label);
      Path path;
      if (has_pc_) path.conjuncts.push_back(own("pc") + " = " + in_quotes(label));
      follow(block, at, end, statement.at, path);
      std::set<std::string> others;
      for (const Token& variable : variables_)
        if (!path.changed.contains(variable.text)) others.insert(variable.text);
      if (!others.empty()) path.conjuncts.push_back(unchanged(others));
      const std::string name = has_pc_ ? label : algorithm_.has_processes() ? routine_->head.unique : "Next";
      // Without a test of pc, the first line would be the first statement's.
      if (!has_pc_) path.conjuncts.insert(path.conjuncts.begin(), "TRUE");
      define(actions_.emplace_back(name + parameter), bulleted("/\\ ", path.conjuncts), statement.label.at);
    }
    for (const Block& branch : statement.branches)
      add_actions(branch, statement.kind == Statement::kWhile ? label_of(statement.label) : label_after(block, at, end),
                  parameter);
  }
}

// From the statement `first`, whatever its label, to the next label.
void Translator::follow(const Block& block, std::size_t first, const std::string& end, Position at, Path& path) {
  using enum Statement::Kind;
  for (std::size_t index = first; index < block.size(); ++index) {
    const Statement& statement = block[index];
    const std::string next = label_after(block, index, end);
    at = statement.at;
    if (statement.kind == kWhile) return add_loop(block, index, end, path);
    if (statement.kind == kGoto) return go_to(label_of(statement.target), at, path);
    if (statement.kind == kCall) return add_call(statement, sequel_of_call(block, index), next, path);
    if (statement.kind == kReturn) return add_return(at, path);
    if (statement.branches.empty()) {
      add_simple(statement, path);
    } else {
      const bool jumps = has_jump(statement);
      std::vector<Path> branches;
      for (const Block& branch : statement.branches)
        enter_block(branch, jumps ? next : "", at, branches.emplace_back(Path{path.changed}));
      add_branches(statement, std::move(branches), path);
      if (jumps) return;
    }
    if (!next.empty()) return go_to(next, at, path);
  }
  go_to(end, at, path);
}

void Translator::enter_block(const Block& block, const std::string& end, Position at, Path& path) {
  if (!block.empty() && block[0].has_label()) return go_to(label_of(block[0].label), at, path);
  follow(block, 0, end, at, path);
}

void Translator::add_simple(const Statement& statement, Path& path) const {
  if (statement.kind == Statement::kAssign) return add_assignments(statement, path);
  Text made = statement.kind == Statement::kSkip ? "TRUE" : value(statement.operands[0], path);
  if (statement.kind == Statement::kPrint) made = "PrintT(" + made + ")";
  if (statement.kind == Statement::kAssert) {
    const auto place = [](Position at) { return fmt::format("line {}, column {}", at.line, at.column); };
    const std::string call =
        statement.expanded_at.line == 0 ? "" : " of macro called at " + place(statement.expanded_at);
    made = "Assert(" + (made + ",").add_below(in_quotes("Failure of assertion at " + place(statement.at) + call + "."));
    made += ")";
  }
  path.conjuncts.push_back(std::move(made).from(statement.at));
}

// All sides of `||` are evaluated before any variable changes.
void Translator::add_assignments(const Statement& statement, Path& path) const {
  std::map<std::string, std::vector<const Assignment*>> by_variable;
  for (const Assignment& one : statement.assignments) {
    const std::string variable = algorithm_.unique_name(one.variable.text, *routine_);
    if (variable == "pc" || std::ranges::count(variables_, variable, &Token::text) == 0)
      throw Mistake(one.variable.at, "expected a variable of the algorithm, found " + one.variable.text);
    std::vector<const Assignment*>& all = by_variable[variable];
    if (!all.empty() && (one.path.empty() || all[0]->path.empty()))
      throw Mistake(one.variable.at, fmt::format("expected one assignment to {} in a step, found a second", variable));
    all.push_back(&one);
  }
  const Path before{path.changed};
  for (const auto& [variable, all] : by_variable) {
    if (all[0]->path.empty()) {
      set(variable, operand(all[0]->value, before), statement.at, path);
      continue;
    }
    Text updates;
    for (const Assignment* one : all) {
      Text update = per_process_.contains(variable) ? "![" + self_ + "]" : "!";
      for (const Expression& part : one->path) update += value(part, before);
      updates.add_below(update + " = " + value(one->value, before) + (one == all.back() ? "]" : ","));
    }
    path.changed.insert(variable);
    path.conjuncts.push_back((Text(fmt::format("{0}' = [{0} EXCEPT ", variable)) + updates).from(statement.at));
  }
}

// Each branch leaves unchanged what only the others assign to.
void Translator::add_branches(const Statement& statement, std::vector<Path> branches, Path& path) const {
  std::set<std::string> changed;
  for (const Path& branch : branches) changed.insert(branch.changed.begin(), branch.changed.end());
  std::vector<Text> texts;
  for (Path& branch : branches) {
    std::set<std::string> others = changed;
    for (const std::string& variable : branch.changed) others.erase(variable);
    if (!others.empty()) branch.conjuncts.push_back(unchanged(others));
    if (branch.conjuncts.empty()) branch.conjuncts.emplace_back("TRUE");
    texts.push_back(bulleted("/\\ ", branch.conjuncts));
  }
  Text made;
  if (statement.kind == Statement::kEither) {
    made = bulleted("\\/ ", texts);
  } else if (statement.kind == Statement::kWith) {
    std::string margin;
    for (const Declaration& one : statement.bindings) {
      const Text bound = value(one.value, path);
      const std::string& name = one.name.text;
      // Its uses would get the variable's prime and subscript.
      if (std::ranges::count(variables_, name, &Token::text) > 0)
        throw Mistake(one.name.at, "expected a new name after `with`, found the variable " + name);
      made.add_below(margin +
                     (one.is_choice ? "\\E " + name + " \\in " + bound + ":" : "LET " + name + " == " + bound + " IN"));
      margin += "  ";
    }
    made.add_below(margin + texts[0]);
  } else {
    made = "IF " + value(statement.operands[0], path);
    made.add_below("   THEN " + texts[0]).add_below("   ELSE " + texts[1]);
  }
  path.changed = std::move(changed);
  path.conjuncts.push_back(std::move(made).from(statement.at));
}

// The step that finds the test false goes on with what follows the loop.
void Translator::add_loop(const Block& block, std::size_t at, const std::string& end, Path& path) {
  const Statement& loop = block[at];
  if (is_true(loop.operands[0])) return enter_block(loop.branches[0], label_of(loop.label), loop.at, path);
  std::vector<Path> branches(2, Path{path.changed});
  enter_block(loop.branches[0], label_of(loop.label), loop.at, branches[0]);
  const std::string next = label_after(block, at, end);
  next.empty() ? follow(block, at + 1, end, loop.at, branches[1]) : go_to(next, loop.at, branches[1]);
  add_branches(loop, std::move(branches), path);
}

// A frame of the stack has the label to return to, and the values that the procedure's variables had before the call.
// Before a `return`, the call replaces the caller's frame.
void Translator::add_call(const Statement& call, const Statement* sequel, const std::string& next, Path& path) const {
  const Routine& callee = algorithm_.procedure(call.target);
  if (call.operands.size() != callee.parameters.size())
    throw Mistake(call.at, fmt::format("expected {} arguments of {}, found {}", callee.parameters.size(),
                                       call.target.text, call.operands.size()));
  const bool is_tail = sequel != nullptr && sequel->kind == Statement::kReturn;
  Values values;
  for (std::size_t at = 0; at < call.operands.size(); ++at)
    values[callee.parameters[at].unique] = operand(call.operands[at], path);
  if (!is_tail || &callee != routine_) {
    const Text top = "Head(" + own("stack") + ").";
    const Text label = is_tail ? top + "pc" : in_quotes(sequel != nullptr ? label_of(sequel->target) : next);
    Text frame = "procedure |-> " + in_quotes(callee.head.unique);
    (frame += ",").add_below("pc |-> " + label);
    for (const auto* some : {&callee.variables, &callee.parameters})
      for (const Declaration& one : *some) (frame += ",").add_below(one.unique + " |-> " + own(one.unique));
    values["stack"] =
        ("<< [" + frame + "] >>").add_below("\\o " + (is_tail ? "Tail(" + own("stack") + ")" : own("stack")));
    if (is_tail)
      for (const Declaration& one : routine_->variables) values[one.unique] = top + one.unique;
  }
  set_all(values, call.at, path);
  for (const Declaration& one : callee.variables) set(one.unique, operand(one.value, path, &callee), call.at, path);
  go_to(callee.labels.at(callee.body[0].label.text), call.at, path);
}

void Translator::add_return(Position at, Path& path) const {
  const Text top = "Head(" + own("stack") + ").";
  set("pc", top + "pc", at, path);
  for (const auto* some : {&routine_->variables, &routine_->parameters})
    for (const Declaration& one : *some) set(one.unique, top + one.unique, at, path);
  set("stack", "Tail(" + own("stack") + ")", at, path);
}

}  // namespace parley::finite::pluscal
