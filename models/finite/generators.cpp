#include "models/finite/generators.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>

#include "support/text_file.hpp"

namespace parley::finite {
namespace {

struct AnnotatedType {
  std::string name;  // Int, Set, "->", "<<", "{" and so on
  std::vector<AnnotatedType> parts = {};
  std::vector<std::string> fields = {};
};

class AnnotationReader {
 public:
  AnnotationReader(std::string_view file, std::size_t start, Place place)
      : file_(file), rest_(file.substr(start)), place_(place) {}

  AnnotatedType read() {
    const Nesting nesting(depth_, place_);
    AnnotatedType first = read_operand();
    if (!accept("->")) return first;
    return {"->", {first, read()}};
  }

  void expect(std::string_view text) {
    if (!accept(text))
      place_.refuse(fmt::format("cannot generate values of this @type: expected `{}` before `{:.20}`", text,
                                support::take_line(rest_)));
  }

 private:
  bool accept(std::string_view text) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n\\*$"), rest_.size()));
    return rest_.starts_with(text) && (rest_.remove_prefix(text.size()), true);
  }

  std::string word() {
    std::string letters;
    for (accept(""); !rest_.empty() && (std::isalnum(static_cast<unsigned char>(rest_[0])) != 0 || rest_[0] == '_');
         rest_.remove_prefix(1))
      letters += rest_[0];
    return letters;
  }

  AnnotatedType read_list(AnnotatedType type, std::string_view end) {
    do {
      if (type.name == "{") type.fields.push_back(word()), expect(":");
      type.parts.push_back(read());
    } while (accept(","));
    expect(end);
    return type;
  }

  AnnotatedType read_operand() {
    if (accept("(")) return read_list({}, ")").parts[0];
    if (accept("<<")) return read_list({"<<"}, ">>");
    if (accept("{")) return read_list({"{"}, "}");
    const std::string name = word();
    if (name == "Set" || name == "Seq") return expect("("), read_list({name}, ")");
    const std::string_view after = rest_;
    constexpr std::string_view kAlias = "@typeAlias:";
    for (std::size_t at = 0; (at = file_.find(kAlias, at)) != std::string_view::npos;) {
      rest_ = file_.substr(at += kAlias.size());
      if (word() != name || !accept("=")) continue;
      AnnotatedType meant = read();
      expect(";");
      rest_ = after;
      return meant;
    }
    rest_ = after;
    const bool is_uninterpreted =
        !name.empty() && std::ranges::none_of(name, [](char c) { return c >= 'a' && c <= 'z'; });
    if (!is_uninterpreted && name != "Int" && name != "Bool" && name != "Str")
      place_.refuse("cannot generate values of a variant, or of a @type that this file does not define: " + name);
    return {name};
  }

  std::string_view file_;
  std::string_view rest_;
  Place place_;
  std::size_t depth_ = 0;
};

AnnotatedType annotated_type(const Variable& variable) {
  constexpr std::string_view kMark = "@type:";
  const std::string text = support::read_text_file(variable.place.file, 64);
  std::string_view rest = text;
  for (std::uint32_t line = 0; line < variable.place.line; ++line) support::take_line(rest);
  const std::string_view before = std::string_view(text).substr(0, text.size() - rest.size());
  const std::size_t mark = before.rfind(kMark);
  // A comma at the end of a line between them is that of another variable.
  if (mark == std::string_view::npos || before.find(",\n", before.find(';', mark)) < before.size() - 2)
    variable.place.refuse("expected a @type annotation before this variable, for Gen");
  AnnotationReader reader(text, mark + kMark.size(), variable.place);
  AnnotatedType type = reader.read();
  reader.expect(";");
  return type;
}

std::optional<std::int64_t> constant_size(Expr expr) {
  expr = bare(expr);
  if (expr->op == Op::kConstant && expr->value->kind == Kind::kInteger && std::abs(expr->value->number) < 1000)
    return expr->value->number;
  if (expr->op != Op::kAdd && expr->op != Op::kMultiply) return std::nullopt;
  const auto a = constant_size(expr->args[0]);
  const auto b = constant_size(expr->args[1]);
  if (!a || !b || std::abs(*a * *b) > 100'000) return std::nullopt;
  return expr->op == Op::kAdd ? *a + *b : *a * *b;
}

struct ValueGenerator {
  Expr pick(Expr set) {
    if (picks.size() == 2000) b.place().refuse("cannot encode a Gen with more than 2,000 parts");
    return picks.emplace_back(b.symbol(fmt::format("{}{}", kGenerated, spec.symbols.size())), set).first;
  }

  Expr pick_text(const std::string& suffix) {
    std::vector<Value> texts;
    for (const std::string& literal : literals)
      if (literal.ends_with(suffix)) texts.push_back(spec.values.string(literal));
    for (std::int64_t at = 0; at <= size; ++at)
      texts.push_back(spec.values.string(fmt::format("fresh{}{}", at, suffix)));
    spec.cut_sets.insert("STRING");
    return pick(b.constant(spec.values.set(texts)));
  }

  Expr value(const AnnotatedType& type) {
    const std::string& name = type.name;
    if (name == "Int") return pick(b.all_like(spec.values.integer(0)));
    if (name == "Bool") return pick(b.make(Op::kSet, {b.boolean(false), b.boolean(true)}));
    if (type.parts.empty()) return pick_text(name == "Str" ? "" : "_OF_" + name);
    if (name == "->") return b.pairs_as_function(Shape::kUntyped, value({"Set", {{"<<", type.parts}}}));
    if (name == "{" || name == "<<") {
      std::vector<std::pair<Value, Expr>> entries;
      entries.reserve(type.parts.size());
      for (const AnnotatedType& part : type.parts)
        entries.emplace_back(name == "{" ? spec.values.string(type.fields[entries.size()])
                                         : spec.values.integer(std::ssize(entries) + 1),
                             value(part));
      return b.fields(Op::kRecord, Shape::kUntyped, entries);
    }
    std::vector<Expr> items;
    while (std::ssize(items) < size) items.push_back(value(type.parts[0]));
    Expr all = b.tuple(Op::kRecord, Shape::kUntyped, items);
    Expr count = pick(b.make(Op::kRange, {b.integer(0), b.integer(size)}));
    const auto item = [&](Expr at) { return b.apply(all, at); };
    return name == "Seq" ? b.sequence(count, item) : b.map(b.make(Op::kRange, {b.integer(1), count}), item);
  }

  Spec& spec;
  const Builder& b;
  std::int64_t size;
  const std::set<std::string>& literals;
  std::vector<std::pair<Expr, Expr>> picks = {};
};

}  // namespace

Expr generated_equation(Spec& spec, const Builder& b, Expr target, Expr size, const std::set<std::string>& literals) {
  Expr symbol = bare(target)->op == Op::kPrime ? bare(bare(target)->args[0]) : bare(target);
  const auto variable = std::ranges::find(spec.variables, symbol->symbol, &Variable::now);
  const std::optional<std::int64_t> most = constant_size(size);
  if (symbol->op != Op::kSymbol || variable == spec.variables.end() || !most) return nullptr;
  ValueGenerator generator{spec, b, *most, literals};
  Expr made = b.make(Op::kEqual, {target, generator.value(annotated_type(*variable))});
  for (const auto& [picked, set] : generator.picks) made = b.make(Op::kExists, {set, made}, {picked->symbol});
  return made;
}

}  // namespace parley::finite
