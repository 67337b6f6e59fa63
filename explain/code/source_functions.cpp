#include "explain/code/source_functions.hpp"

#include <algorithm>
#include <cctype>
#include <span>
#include <utility>

#include "support/cpp_tokens.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"

namespace parley::explain {
namespace {

struct CodeToken {
  std::string_view text;
  std::uint32_t line = 0;
};
using CodeTokens = std::span<const CodeToken>;

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

std::vector<CodeToken> code_tokens(std::string_view text) {
  std::vector<CodeToken> found;
  support::CppTokens tokens(text);
  CodeToken last{text, 1};
  for (std::string_view token; !(token = tokens.next()).empty(); found.push_back(last))
    last = {token, last.line + static_cast<std::uint32_t>(std::count(last.text.data(), token.data(), '\n'))};
  return found;
}

// The bracket that closes the one at `at`, or the last token.
std::size_t closing_bracket(CodeTokens tokens, std::size_t at) {
  for (int depth = 0; at + 1 < tokens.size(); ++at) {
    const std::string_view text = tokens[at].text;
    if (text == "(" || text == "[" || text == "{") ++depth;
    if ((text == ")" || text == "]" || text == "}") && --depth == 0) break;
  }
  return at;
}

struct Definition {
  std::string name;
  CodeTokens parameters;
  std::uint32_t first = 0;
  std::uint32_t last = 0;
};

// Of the function whose parameters follow `head`; empty if those parentheses are something else.
std::string declared_name(CodeTokens head) {
  const auto keyword = std::ranges::find(head, "operator", &CodeToken::text);
  std::string name;
  for (const CodeToken& token : CodeTokens(keyword, head.end())) name += token.text;
  if (!name.empty() || head.empty()) return name == "operator" ? "operator()" : name;
  if (const auto equals = std::ranges::find(head, "=", &CodeToken::text); head.back().text == "]")
    return std::string(equals == head.begin() || equals == head.end() ? "lambda" : (equals - 1)->text);
  name = head.back().text;
  return name == "alignas" || name == "decltype" || name == "requires" || name == "__attribute__" ? "" : name;
}

std::vector<Definition> definitions_in(CodeTokens tokens) {
  std::vector<Definition> found;
  Definition next;
  bool has_initializers = false;
  for (std::size_t at = 0, head = 0; at < tokens.size(); ++at) {
    const std::string_view text = tokens[at].text;
    if (text == "(" || text == "[" || (text == "{" && has_initializers && is_name_character(tokens[at - 1].text[0]))) {
      const std::size_t end = closing_bracket(tokens, at);
      if (text == "(" && next.name.empty())
        next = {declared_name(tokens.subspan(head, at - head)), tokens.subspan(at, end - at), tokens[head].line};
      at = end;
    } else if (text == ":" && !next.name.empty()) {
      has_initializers = true;
    } else if (text == "{" || text == "}" || text == ";" || text == ":" || text == "struct" || text == "namespace") {
      if (text == "{" && !next.name.empty()) {
        at = closing_bracket(tokens, at);
        next.last = tokens[at].line;
        found.push_back(next);
      }
      next = {};
      has_initializers = false;
      head = at + 1;
    }
  }
  return found;
}

// The type that the fewest overloads share.
std::string distinct_name(const Definition& one, const std::vector<Definition>& all) {
  std::string name = one.name;
  std::ptrdiff_t fewest = std::ranges::count(all, one.name, &Definition::name);
  for (const CodeToken& word : one.parameters) {
    if (std::isupper(static_cast<unsigned char>(word.text[0])) == 0) continue;
    const std::ptrdiff_t sharing = std::ranges::count_if(all, [&](const Definition& other) {
      return other.name == one.name && std::ranges::count(other.parameters, word.text, &CodeToken::text) > 0;
    });
    if (sharing < fewest) name = one.name + "(" + std::string(word.text) + ")";
    fewest = std::min(fewest, sharing);
  }
  return name;
}

void read_tests(CodeTokens body, FunctionWords& words) {
  std::size_t tested_until = words.head.contains("bool") ? body.size() : 0;
  for (std::size_t at = 1; at + 1 < body.size(); ++at) {
    const std::string_view text = body[at].text;
    const std::string_view next = body[at + 1].text;
    if (text == "if" || ((text == "&" || text == "|") && next == text)) ++words.tests;
    if (text == "if") {
      tested_until = std::max(tested_until, closing_bracket(body, at + 1));
    } else if (at < tested_until && next == "(" && is_name_character(text[0]) && body[at - 1].text != ".") {
      words.rules.emplace(text);
    }
  }
}

// Reads one expression such as `a.b[i]->c`, and what the tokens around it do with it.
class AccessReader {
 public:
  AccessReader(CodeTokens body, std::size_t first) : body_(body), first_(first), last_(first) {
    names.emplace_back(body[first].text);
    while (last_ + 3 < body.size()) {
      const std::size_t name = after(1) == "." ? 2 : after(1) == "-" && after(2) == ">" ? 3 : 0;
      if (name == 0 && after(1) != "[") break;
      last_ = name == 0 ? closing_bracket(body, last_ + 1) : last_ + name;
      if (name != 0) names.emplace_back(after(0));
    }
  }

  bool is_member() const { return before(1) == "." || (before(2) == "-" && before(1) == ">"); }
  bool is_call() const { return after(1) == "("; }
  // As in `Channel& channel = node.channel;`, which neither reads nor writes.
  bool only_renames() const { return binds_reference() && after(1) == ";" && after(0) != "]"; }

  bool writes() const {
    static const std::set<std::string> changing{"append",   "assign",    "clear",     "emplace", "emplace_back",
                                                "erase",    "extract",   "insert",    "reset",   "insert_or_assign",
                                                "pop_back", "pop_front", "push_back", "resize",  "try_emplace"};
    const auto is_step = [](std::string_view a, std::string_view b) { return a == b && (a == "+" || a == "-"); };
    const bool is_declared = !before(1).empty() && before(1) != "else" &&
                             (is_name_character(before(1)[0]) || before(1) == "&" || before(1) == ">");
    const bool is_operator = after(1).size() == 1 && std::string_view("+-*/|&^").find(after(1)) != std::string::npos;
    if ((after(1) == "=" && after(2) != "=") || (is_operator && after(2) == "=")) return !is_declared;
    return is_step(before(2), before(1)) || is_step(after(1), after(2)) || changing.contains(names.back()) ||
           before(2) == "exchange" || before(2) == "erase_if" || (binds_reference() && before(5) != "const");
  }

  std::vector<std::string> names;

 private:
  std::string_view before(std::size_t count) const { return count <= first_ ? body_[first_ - count].text : ""; }
  std::string_view after(std::size_t count) const {
    return last_ + count < body_.size() ? body_[last_ + count].text : "";
  }
  bool binds_reference() const { return before(1) == "=" && before(3) == "&"; }

  CodeTokens body_;
  std::size_t first_;
  std::size_t last_;
};

void read_accesses(CodeTokens body, std::uint32_t first_line, FunctionWords& words) {
  for (std::size_t at = 1; at < body.size(); ++at) {
    if (!is_name_character(body[at].text[0])) continue;
    const AccessReader reader(body, at);
    if (reader.is_member() || reader.only_renames()) continue;
    if (reader.is_call()) words.calls.insert(reader.names.back());
    words.accesses.push_back({reader.names, first_line + body[at].line - 1, reader.writes()});
  }
}

// Spells a function of Python so that the readers above find its head, tests, calls and assignments.
std::vector<CodeToken> as_if_cpp(CodeTokens python) {
  static const std::map<std::string_view, std::vector<std::string_view>> spellings{
      {"and", {"&", "&"}}, {"or", {"|", "|"}},         {"not", {"!"}},         {"elif", {"if"}},
      {"add", {"insert"}}, {"setdefault", {"insert"}}, {"update", {"insert"}}, {"extend", {"append"}},
      {"pop", {"erase"}},  {"discard", {"erase"}},     {"remove", {"erase"}},  {"send_all", {"broadcast"}}};
  std::vector<CodeToken> tokens;
  std::string_view closer = "{";  // of the head or the test that the next colon ends
  std::size_t closed_at = 0;
  for (std::size_t at = 0; at < python.size(); ++at) {
    const auto [text, line] = python[at];
    const bool is_outermost = at > closed_at;
    const bool begins_line = is_outermost && line != python[at - 1].line;
    if (is_outermost && (text == "(" || text == "[" || text == "{")) closed_at = closing_bracket(python, at);
    if (begins_line) tokens.push_back({";", line});
    if (text == "self" && at + 3 < python.size() && python[at + 1].text == "." && python[at + 3].text == "(") {
      ++at;
    } else if (text == ":" && is_outermost && !closer.empty()) {
      tokens.push_back({std::exchange(closer, {}), line});
    } else if (const auto other = spellings.find(text); other != spellings.end()) {
      for (const std::string_view word : other->second) tokens.push_back({word, line});
    } else {
      tokens.push_back({text == "None" && at > 0 && python[at - 1].text == ">" ? "void" : text, line});
    }
    if (!begins_line || tokens.back().text != "if") continue;
    tokens.push_back({"(", line});
    closer = ")";
  }
  for (const std::string_view last : {";", "}"}) tokens.push_back({last, python.empty() ? 1 : python.back().line});
  return tokens;
}

}  // namespace

std::vector<SourceFunction> functions_in(const std::string& file, std::string_view text) {
  std::string plain = support::normalize_text(std::string(text));
  replace_all(plain, "\t", "    ");
  std::vector<std::string> lines(1);
  for (const char c : plain) c == '\n' ? void(lines.emplace_back()) : lines.back().push_back(c);
  const std::vector<CodeToken> tokens = code_tokens(plain);
  const std::vector<Definition> definitions = definitions_in(tokens);
  std::vector<SourceFunction> functions;
  functions.reserve(definitions.size());
  for (const Definition& one : definitions)
    functions.push_back(
        {file, distinct_name(one, definitions), one.first, {lines.begin() + one.first - 1, lines.begin() + one.last}});
  return functions;
}

FunctionWords words_of(const SourceFunction& function) {
  std::string text;
  for (const std::string& line : function.lines) text.append(line).append("\n");
  FunctionWords words;
  const bool is_python = function.file.ends_with(".py");
  if (is_python) replace_all(text, "//", "/");
  const std::vector<CodeToken> tokens = is_python ? as_if_cpp(code_tokens(text)) : code_tokens(text);
  for (const CodeToken& token : tokens) {
    if (token.text == "{" && words.head.empty()) words.head = words.all;
    words.all.emplace(token.text);
  }
  const CodeTokens body{std::ranges::find(tokens, "{", &CodeToken::text), tokens.end()};
  read_tests(body, words);
  read_accesses(body, function.first, words);
  return words;
}

std::string plain_name(const SourceFunction& function) {
  return function.name.substr(0, function.name.find('('));
}

bool has_statement(const SourceFunction& function, std::uint32_t line) {
  return function.lines[line - function.first].find_first_not_of(" {});") != std::string::npos;
}

bool has_any(const std::set<std::string>& words, const std::set<std::string>& wanted) {
  return std::ranges::any_of(wanted, [&](const std::string& word) { return words.contains(word); });
}

bool has_effects(const FunctionWords& words) {
  return has_any(words.all, {"send", "broadcast", "multicast", "emit", "persist"});
}

}  // namespace parley::explain
