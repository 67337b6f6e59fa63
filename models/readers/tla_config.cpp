#include "models/readers/tla_config.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include "models/readers/tla_lexer.hpp"
#include "models/readers/tla_meaning.hpp"

namespace parley {
namespace {

constexpr auto kConfigKeywords = std::to_array<std::string_view>(
    {"SPECIFICATION", "INIT", "NEXT", "INVARIANT", "INVARIANTS", "PROPERTY", "PROPERTIES", "CONSTANT", "CONSTANTS",
     "CHECK_DEADLOCK", "CONSTRAINT", "CONSTRAINTS", "ACTION_CONSTRAINT", "ACTION_CONSTRAINTS", "SYMMETRY", "VIEW",
     "ALIAS", "POSTCONDITION"});

class ConfigParser {
 public:
  ConfigParser(std::string_view text, std::string_view file_name, const TlaModule& module)
      : cursor_(tokenize_tla_config(text, file_name), file_name), module_(module) {}

  TlaConfig run() {
    while (cursor_.peek().kind != TokenKind::kEnd) read_section();
    return config_;
  }

 private:
  void read_section() {
    if (cursor_.accept("SPECIFICATION")) {
      read_once(config_.specification);
    } else if (cursor_.accept("INIT")) {
      read_once(config_.init);
    } else if (cursor_.accept("NEXT")) {
      read_once(config_.next);
    } else if (cursor_.accept("INVARIANT") || cursor_.accept("INVARIANTS")) {
      while (at_name()) config_.invariants.push_back(definition());
    } else if (cursor_.accept("PROPERTY") || cursor_.accept("PROPERTIES")) {
      while (at_name()) config_.properties.push_back(definition());
    } else if (cursor_.accept("CONSTANT") || cursor_.accept("CONSTANTS")) {
      while (at_name()) read_constant();
    } else if (cursor_.accept("CHECK_DEADLOCK")) {
      if (!cursor_.accept("FALSE")) cursor_.fail_expected("CHECK_DEADLOCK FALSE (deadlock is not checked)");
    } else {
      cursor_.fail_expected("SPECIFICATION, INIT, NEXT, INVARIANT, PROPERTY or CONSTANT");
    }
  }

  bool at_name() const {
    return cursor_.peek().kind == TokenKind::kIdentifier &&
           std::ranges::count(kConfigKeywords, cursor_.peek().text) == 0;
  }

  Token definition() {
    for (const TlaDefinition& candidate : module_.definitions)
      if (candidate.parameters.empty() && cursor_.accept(candidate.name.text)) return candidate.name;
    cursor_.fail_expected("a definition of the module without parameters");
  }

  void read_once(std::optional<Token>& slot) {
    const Token place = cursor_.peek();
    const bool repeated = slot.has_value();
    slot = definition();
    if (repeated || (config_.specification && (config_.init || config_.next)))
      cursor_.fail(place, "expected one SPECIFICATION, or one INIT and one NEXT, found also " + describe(place));
  }

  void read_constant() {
    const auto name = std::ranges::find(module_.constants, cursor_.peek().text, &Token::text);
    if (name == module_.constants.end()) return skip_model_value();
    cursor_.take();
    if (cursor_.at("<")) cursor_.fail(cursor_.peek(), "expected '=' and a value, found the substitution '<-'");
    cursor_.expect("=");
    if (name->text == kTlaProcesses) return config_.constants.push_back({kTlaProcessCount, set_size()});
    config_.constants.push_back({name->text, number()});
  }

  // "p1 = p1" only introduces a name, for use in the set of processes.
  void skip_model_value() {
    const std::string_view name = cursor_.peek().text;
    const auto has_name = [&](const TlaDefinition& other) { return other.name.text == name; };
    if (cursor_.peek(1).text != "=" || cursor_.peek(2).text != name ||
        std::ranges::any_of(module_.definitions, has_name))
      cursor_.fail_expected("a constant of the module");
    for (int i = 0; i < 3; ++i) cursor_.take();
  }

  std::int64_t number() {
    const std::string_view digits = cursor_.peek().text;
    std::int64_t value = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), value).ec != std::errc())
      cursor_.fail_expected("a natural number");
    cursor_.take();
    return value;
  }

  std::int64_t set_size() {
    std::set<std::string_view> members;
    cursor_.expect("{");
    while (!cursor_.accept("}")) {
      if (!members.empty()) cursor_.expect(",");
      if (cursor_.peek().kind == TokenKind::kPunctuation) cursor_.fail_expected("a process");
      members.insert(cursor_.take().text);
    }
    return static_cast<std::int64_t>(members.size());
  }

  TaCursor cursor_;
  const TlaModule& module_;
  TlaConfig config_;
};

}  // namespace

TlaConfig parse_tla_config(std::string_view text, std::string_view file_name, const TlaModule& module) {
  return ConfigParser(text, file_name, module).run();
}

}  // namespace parley
