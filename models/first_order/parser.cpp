#include "models/first_order/parser.hpp"

#include <utility>

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxNesting = 200;

enum Precedence { kNone, kIff, kImplication, kDisjunction, kConjunction, kComparison, kSum, kProduct, kNegation };

Precedence precedence_of(std::string_view text) {
  if (text == "<->") return kIff;
  if (text == "->") return kImplication;
  if (text == "|") return kDisjunction;
  if (text == "&") return kConjunction;
  if (text == "+" || text == "-") return kSum;
  if (text == "*") return kProduct;
  return text.ends_with('=') || text == "<" || text == ">" ? kComparison : kNone;
}

class Parser {
 public:
  explicit Parser(const std::vector<Token>& tokens) : tokens_(tokens) {}

  std::vector<Declaration> file() {
    std::vector<Declaration> declarations;
    while (peek().kind != Token::Kind::kEnd) declaration(declarations.emplace_back());
    return declarations;
  }

 private:
  const Token& peek() const { return tokens_[position_]; }
  const Token& take() { return tokens_[position_++]; }
  bool at(std::string_view text) const { return peek().text == text; }

  bool accept(std::string_view text) {
    if (!at(text)) return false;
    ++position_;
    return true;
  }

  void expect(std::string_view text) {
    if (!accept(text)) reject(peek(), std::string("'").append(text).append("'"));
  }

  const Token& name(std::string_view what = "a name") {
    if (peek().kind != Token::Kind::kName) reject(peek(), what);
    return take();
  }

  const Token& sort() { return at("bool") || at("int") ? take() : name("a sort"); }

  void list(const std::function<void()>& item) {
    item();
    while (accept(",")) item();
  }

  void optional_arguments(const std::function<void()>& item) {
    if (!accept("(")) return;
    if (!at(")")) list(item);
    expect(")");
  }

  Binder binder() {
    Binder result{name("a variable")};
    if (accept(":")) result.sort = sort();
    return result;
  }

  // Annotations only steer how mypyvy prints and minimises states.
  void annotations() {
    while (peek().kind == Token::Kind::kAnnotation) {
      take();
      optional_arguments([&] { name(); });
    }
  }

  void declaration(Declaration& result) {
    is_temporal_ = at("liveness") || at("assume") || at("finite") || at("wellfounded");
    if (is_temporal_) return temporal_declaration(result);
    if (at("mutable") || at("immutable") || at("derived")) return symbol(result);
    if (at("zerostate") || at("axiom")) result.states = 0;
    if (at("twostate") || at("transition")) result.states = 2;
    if ((accept("zerostate") || accept("onestate") || accept("twostate")) && !at("theorem") && !at("definition"))
      reject(peek(), "'theorem' or 'definition'");
    result.keyword = peek();
    if (accept("transition") || accept("definition")) return definition(result);
    if (accept("sat") || accept("unsat")) return trace(result.body);
    if (accept("fbii")) return skip_block();
    if (accept("sort")) {
      result.name = name();
      return annotations();
    }
    if (!(accept("axiom") || accept("init") || accept("safety") || accept("invariant") || accept("theorem")))
      reject(peek(), "a declaration");
    label(result);
    result.body = expression();
  }

  void label(Declaration& result) {
    if (!accept("[")) return;
    result.name = name();
    expect("]");
  }

  // The words of liveness are reserved only where they have a meaning, so other models may use them as names.
  Expression keyword() {
    Expression node{take()};
    node.head.kind = Token::Kind::kReserved;
    return node;
  }

  void temporal_declaration(Declaration& result) {
    if (at("assume")) return member(result);
    result.keyword = take();
    if (result.keyword.text != "liveness") return list([&] { result.domain.push_back(name()); });
    label(result);
    optional_arguments([&] { result.parameters.push_back(sorted_binder()); });
    expect("{");
    while (!accept("}")) member(result.members.emplace_back());
  }

  Binder sorted_binder() {
    const Token& variable = name("a variable");
    expect(":");
    return {variable, name("a declared sort")};
  }

  void member(Declaration& result) {
    result.keyword = peek();
    std::vector<Expression>& operands = result.body.operands;
    if (accept("rank")) return list([&] { operands.push_back(rank()); });
    if (accept("helpful")) {
      operands.push_back(expression());
      if (accept("if")) operands.push_back(expression());
      return;
    }
    if (accept("witness")) {
      result.parameters.push_back(sorted_binder());
      expect(".");
    } else if (accept("assume") || accept("invariant")) {
      label(result);
    } else if (!accept("show")) {
      reject(peek(), "'assume', 'show', 'witness', 'invariant', 'rank', 'helpful' or '}'");
    }
    result.body = expression();
  }

  Expression rank() {
    if (!at("each") && !at("lex") && !at("sum") && !at("when") && !at("timer") && !at("position")) return expression();
    nest();
    Expression node = keyword();
    if (node.head.text == "each") {
      list([&] { node.binders.push_back(binder()); });
      for (const char* clause : {"by", "within"}) {
        if (!at(clause)) continue;
        Expression& added = node.operands.emplace_back(keyword());
        added.operands.push_back(expression());
      }
      expect(".");
      node.operands.push_back(rank());
    } else {
      const bool starts_with_rank = node.head.text == "lex" || node.head.text == "sum";
      expect("(");
      node.operands.push_back(starts_with_rank ? rank() : expression());
      while (accept(",")) node.operands.push_back(rank());
      expect(")");
    }
    --nesting_;
    return node;
  }

  std::optional<Expression> temporal_operator() {
    const bool takes_call = at("weak") || at("strong") || at("taken") || at("enabled");
    if (!is_temporal_ || !(takes_call || at("always") || at("eventually"))) return std::nullopt;
    Expression node = keyword();
    if (takes_call && peek().kind != Token::Kind::kName) reject(peek(), "a transition");
    node.operands.push_back(takes_call ? call() : expression(kNegation));
    return node;
  }

  void symbol(Declaration& result) {
    if (at("immutable")) result.mutability = Mutability::kImmutable;
    const bool derived = take().text == "derived";
    if (derived && !at("relation")) reject(peek(), "'relation'");
    if (!at("relation") && !at("constant") && !at("function")) reject(peek(), "'relation', 'constant' or 'function'");
    result.keyword = take();
    result.name = name();
    if (result.keyword.text != "constant") optional_arguments([&] { result.domain.push_back(sort()); });
    if (result.keyword.text != "relation") {
      expect(":");
      result.range = sort();
    }
    annotations();
    if (!derived) return;
    result.mutability = Mutability::kDerived;
    expect(":");
    result.body = expression();
  }

  void definition(Declaration& result) {
    result.name = name();
    optional_arguments([&] { result.parameters.push_back(binder()); });
    if (result.states == 2 && accept("modifies"))
      list([&] { result.modifies.push_back(name()); });
    else if (!accept("="))
      reject(peek(), result.states == 2 ? "'modifies' or '='" : "'='");
    result.body = expression();
  }

  void trace(Expression& body) {
    expect("trace");
    expect("{");
    while (!accept("}")) {
      Expression component{peek()};
      if (accept("any")) {
        expect("transition");
      } else if (!accept("assert")) {
        component.operands.push_back(call());
        while (accept("|")) component.operands.push_back(call());
      } else if (at("init")) {
        component.head = take();
      } else {
        component.operands.push_back(expression());
      }
      body.operands.push_back(std::move(component));
    }
  }

  Expression call() {
    Expression result{name("a transition, 'any transition', 'assert' or '}'")};
    optional_arguments([&] { result.operands.push_back(at("*") ? Expression{take()} : expression()); });
    return result;
  }

  void skip_block() {
    expect("{");
    for (std::size_t open = 1; open > 0; take()) {
      if (peek().kind == Token::Kind::kEnd) expect("}");
      if (at("{")) ++open;
      if (at("}")) --open;
    }
  }

  void nest() {
    if (++nesting_ > kMaxNesting) reject(peek(), "at most 200 levels of nesting", "more");
  }

  Expression expression(int loosest = kIff) {
    const std::size_t outer = nesting_;
    nest();
    Expression left = primary();
    while (precedence_of(peek().text) >= loosest) {
      nest();
      Expression node{take()};
      const Precedence level = precedence_of(node.head.text);
      node.operands.push_back(std::move(left));
      do {
        node.operands.push_back(expression(level == kImplication ? level : level + 1));
      } while ((level == kConjunction || level == kDisjunction) && accept(node.head.text));
      if ((level == kIff || level == kComparison) && precedence_of(peek().text) == level)
        reject(peek(), "parentheses, because this operator does not chain");
      left = std::move(node);
    }
    nesting_ = outer;
    return left;
  }

  Expression primary() {
    if (std::optional<Expression> temporal = temporal_operator()) return *std::move(temporal);
    Expression node{peek()};
    const auto operand = [&] { node.operands.push_back(expression()); };
    if (accept("&") || accept("|")) return expression(precedence_of(node.head.text) + 1);
    if (accept("(")) {
      node = expression();
      expect(")");
    } else if (accept("!") || accept("~")) {
      node.operands.push_back(expression(kNegation));
    } else if (accept("forall") || accept("exists")) {
      list([&] { node.binders.push_back(binder()); });
      expect(".");
      operand();
    } else if (at("if")) {
      for (const char* keyword : {"if", "then", "else"}) {
        expect(keyword);
        operand();
      }
    } else if (accept("let")) {
      node.binders.push_back(binder());
      for (const char* keyword : {"=", "in"}) {
        expect(keyword);
        operand();
      }
    } else if (accept("new") || accept("distinct")) {
      expect("(");
      list(operand);
      expect(")");
    } else if (peek().kind == Token::Kind::kNumber || at("true") || at("false")) {
      take();
    } else {
      if (!accept("safety")) name("an expression");
      while (accept("'")) ++node.primes;
      optional_arguments(operand);
    }
    return node;
  }

  const std::vector<Token>& tokens_;
  std::size_t position_ = 0;
  std::size_t nesting_ = 0;
  bool is_temporal_ = false;
};

}  // namespace

std::vector<Declaration> parse(const std::vector<Token>& tokens) {
  return Parser(tokens).file();
}

}  // namespace parley::first_order
