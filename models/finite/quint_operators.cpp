// Quint's operators, with the meaning and the errors that its simulator gives them.
#include <map>

#include "models/finite/operators.hpp"

namespace parley::finite {
namespace {

// Quint's manual writes the variables of a subscript as a set.
Expr watched(const Use& use) {
  Expr given = bare(use[1]);
  return given->op == Op::kSet ? use.build.tuple(Op::kRecord, Shape::kTuple, given->args) : given;
}

Expr as_in_tla(std::string_view name, const Use& use) {
  static const std::map<std::string_view, std::string_view> names{{"not", "\\lnot"},
                                                                  {"and", "\\land"},
                                                                  {"or", "\\lor"},
                                                                  {"iff", "\\equiv"},
                                                                  {"implies", "=>"},
                                                                  {"actionAll", "\\land"},
                                                                  {"actionAny", "\\lor"},
                                                                  {"eq", "="},
                                                                  {"neq", "/="},
                                                                  {"ite", "$IfThenElse"},
                                                                  {"igt", ">"},
                                                                  {"ilt", "<"},
                                                                  {"igte", "\\geq"},
                                                                  {"ilte", "\\leq"},
                                                                  {"iadd", "+"},
                                                                  {"isub", "-"},
                                                                  {"iuminus", "-."},
                                                                  {"imul", "*"},
                                                                  {"ipow", "^"},
                                                                  {"Bool", "BOOLEAN"},
                                                                  {"Int", "Int"},
                                                                  {"Nat", "Nat"},
                                                                  {"Set", "$SetEnumerate"},
                                                                  {"in", "\\in"},
                                                                  {"union", "\\union"},
                                                                  {"intersect", "\\intersect"},
                                                                  {"exclude", "\\"},
                                                                  {"subseteq", "\\subseteq"},
                                                                  {"powerset", "SUBSET"},
                                                                  {"flatten", "UNION"},
                                                                  {"allLists", "Seq"},
                                                                  {"isFinite", "IsFiniteSet"},
                                                                  {"size", "Cardinality"},
                                                                  {"to", ".."},
                                                                  {"get", "$FcnApply"},
                                                                  {"field", "$FcnApply"},
                                                                  {"item", "$FcnApply"},
                                                                  {"keys", "DOMAIN"},
                                                                  {"fieldNames", "DOMAIN"},
                                                                  {"append", "Append"},
                                                                  {"concat", "\\o"},
                                                                  {"head", "Head"},
                                                                  {"tail", "Tail"},
                                                                  {"length", "Len"},
                                                                  {"select", "SelectSeq"},
                                                                  {"next", "'"},
                                                                  {"enabled", "ENABLED"},
                                                                  {"always", "[]"},
                                                                  {"eventually", "<>"},
                                                                  {"leadsTo", "~>"},
                                                                  {"orKeep", "$SquareAct"},
                                                                  {"mustChange", "$AngleAct"}};
  if (name == "weakFair" || name == "strongFair")
    return tla_operator(name == "weakFair" ? kWeak : kStrong, {use.build, {watched(use), use[0]}, use.invoke});
  if (name == "orKeep" || name == "mustChange")
    return tla_operator(names.at(name), {use.build, {use[0], watched(use)}, use.invoke});
  return names.contains(name) ? tla_operator(names.at(name), use) : nullptr;
}

Value label_of(Expr expr) {
  if (expr->op != Op::kConstant) expr->place.refuse("expected a literal as the name of a field or variant");
  return expr->value;
}

Expr functions_of_shape(const Builder& b, Shape shape, Expr domain, Expr range) {
  Expr made = b.make(Op::kFunctions, {domain, range});
  made->shape = shape;
  return made;
}

Expr quint_set_operator(std::string_view name, const Use& use) {
  const Builder& b = use.build;
  if (name == "contains") return b.make(Op::kIn, {use[1], use[0]});
  if (name == "exists") return b.over(Op::kExists, use[0], use.unary(1));
  if (name == "forall")
    return b.negation(b.over(Op::kExists, use[0], [&](Expr x) { return b.negation(use.invoke(1, {x})); }));
  if (name == "filter") return b.over(Op::kFilter, use[0], use.unary(1));
  if (name == "map") return b.map(use[0], use.unary(1));
  if (name == "fold") return b.fold(use[0], use[1], use.binary(2));
  if (name == "tuples") return b.tuple(Op::kProduct, Shape::kTuple, use.all());
  if (name == "setOfMaps") return functions_of_shape(b, Shape::kMap, use[0], use[1]);
  if (name == "allListsUpTo")
    return b.over(Op::kFlatMap, b.make(Op::kRange, {b.integer(0), use[1]}), [&](Expr size) {
      return functions_of_shape(b, Shape::kList, b.make(Op::kRange, {b.integer(1), size}), use[0]);
    });
  if (name != "chooseSome" && name != "getOnlyElement") return nullptr;
  Expr least = b.over(Op::kChoose, use[0], [&](Expr) { return b.boolean(true); });
  if (name == "chooseSome") return least;
  return b.provided(b.make(Op::kEqual, {b.make(Op::kCardinality, {use[0]}), b.integer(1)}), least,
                    "getOnlyElement needs a set of one element");
}

Expr replaced(const Builder& b, Expr function, Expr key, Builder::Body from_old) {
  return b.provided(b.has_key(function, key), b.update(function, key, from_old), "there is no such entry to replace");
}

Expr with_entry(const Builder& b, Expr map, Expr key, Expr item) {
  Expr keys = b.make(Op::kUnion, {b.make(Op::kDomain, {map}), b.make(Op::kSet, {key})});
  return b.function(Shape::kMap, keys, [&](Expr at) {
    return b.make(Op::kIf, {b.make(Op::kEqual, {at, key}), item, b.apply(map, at)});
  });
}

Expr quint_map_operator(std::string_view name, const Use& use) {
  const Builder& b = use.build;
  if (name == "mapBy") return b.function(Shape::kMap, use[0], use.unary(1));
  if (name == "setToMap") {
    Expr map = b.pairs_as_function(Shape::kMap, use[0]);
    Expr keys = b.make(Op::kCardinality, {b.make(Op::kDomain, {map})});
    return b.provided(b.at_most(b.make(Op::kCardinality, {use[0]}), keys), map, "a key has two values");
  }
  if (name == "put") return with_entry(b, use[0], use[1], use[2]);
  if (name == "set" || name == "with") return replaced(b, use[0], use[1], [&](Expr) { return use[2]; });
  if (name == "setBy") return replaced(b, use[0], use[1], use.unary(2));
  if (name != "Map") return nullptr;
  Expr map = b.tuple(Op::kRecord, Shape::kMap, {});
  for (Expr pair : use.all()) map = with_entry(b, map, b.apply(pair, b.integer(1)), b.apply(pair, b.integer(2)));
  return map;
}

Expr quint_list_operator(std::string_view name, const Use& use) {
  const Builder& b = use.build;
  if (name == "List") return b.tuple(Op::kRecord, Shape::kList, use.all());
  if (name == "nth") return b.apply(use[0], b.plus(use[1], 1));
  if (name == "indices") return b.make(Op::kRange, {b.integer(0), b.plus(b.length(use[0]), -1)});
  if (name == "replaceAt") return replaced(b, use[0], b.plus(use[1], 1), [&](Expr) { return use[2]; });
  if (name == "foldl") return b.fold_left(use[0], use[1], use.binary(2));
  if (name == "foldr") return b.fold_right(use[0], use[1], use.binary(2, true));
  if (name == "range") {
    const auto item = [&](Expr at) { return b.make(Op::kAdd, {use[0], b.plus(at, -1)}); };
    return b.provided(b.at_most(use[0], use[1]), b.sequence(b.make(Op::kSubtract, {use[1], use[0]}), item),
                      "the range ends before it starts");
  }
  if (name != "slice") return nullptr;
  Expr fits = b.make(Op::kAnd,
                     {b.at_most(b.integer(0), use[1]), b.at_most(use[1], use[2]), b.at_most(use[2], b.length(use[0]))});
  return b.provided(fits, b.slice(use[0], use[1], use[2]), "the slice lies outside the list");
}

Expr matched(const Use& use, std::size_t at) {
  const Builder& b = use.build;
  if (label_of(use[at])->text == "_") return use.invoke(at + 1, {use[0]});
  Expr result = use.invoke(at + 1, {b.apply(use[0], use[at])});
  Expr others = at + 2 < use.args.size() ? matched(use, at + 2) : b.with_text(Op::kUndefined, "no case matches");
  return b.make(Op::kIf, {b.has_key(use[0], use[at]), result, others});
}

Expr other_quint_operator(std::string_view name, const Use& use) {
  const Builder& b = use.build;
  if (name == "assign") return b.with_text(Op::kEqual, kAssignment, {b.make(Op::kPrime, {use[0]}), use[1]});
  if (name == "assert") return b.assertion(use[0]);
  if (name == "q::debug") return use.all(1).back();
  if (name == "idiv") return b.make(Op::kQuotient, {use[0], use[1]});
  if (name == "imod") return b.make(Op::kRemainder, {use[0], use[1]});
  if (name == "Tup") return b.tuple(Op::kRecord, Shape::kTuple, use.all());
  if (name == "matchVariant") return matched(use, 1);
  if (name != "Rec" && name != "variant") return nullptr;
  std::vector<std::pair<Value, Expr>> entries;
  for (std::size_t at = 0; at < use.args.size(); at += 2) entries.emplace_back(label_of(use[at]), use[at + 1]);
  return b.fields(Op::kRecord, name == "Rec" ? Shape::kRecord : Shape::kVariant, entries);
}

}  // namespace

Expr quint_operator(std::string_view name, const Use& use) {
  for (const auto group :
       {as_in_tla, quint_set_operator, quint_map_operator, quint_list_operator, other_quint_operator})
    if (Expr made = group(name, use)) return made;
  return nullptr;
}

}  // namespace parley::finite
