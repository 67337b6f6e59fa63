#include "models/finite/tla/syntax.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <fmt/format.h>
#include <map>
#include <memory>
#include <tree_sitter/api.h>

#include "models/finite/builder.hpp"
#include "models/finite/tla/syntax_error.hpp"
#include "support/text_file.hpp"

extern "C" const TSLanguage* tree_sitter_tlaplus();

namespace parley::finite {
namespace {

bool is_listed_in(std::string_view words, std::string_view word) {
  return words.find(fmt::format(" {} ", word)) != std::string_view::npos;
}

std::string usual_spelling(std::string_view type, std::string_view text) {
  constexpr std::string_view kNamedAlike =
      " lnot land lor equiv leq geq approx asymp cong doteq gg ll in notin prec succ preceq succeq propto sim simeq "
      "sqsubset sqsupset sqsubseteq sqsupseteq subset supset subseteq supseteq oplus ominus odot oslash otimes bigcirc "
      "bullet div star sqcap sqcup uplus times wr cdot ";
  static const std::map<std::string_view, std::string_view> others{
      {"negative", "-."},         {"always", "[]"},   {"eventually", "<>"},      {"implies", "=>"},
      {"plus_arrow", "-+->"},     {"iff", "\\equiv"}, {"leads_to", "~>"},        {"assign", ":="},
      {"bnf_rule", "::="},        {"neq", "/="},      {"cap", "\\intersect"},    {"cup", "\\union"},
      {"dots_2", ".."},           {"circ", "\\o"},    {"nat_number_set", "Nat"}, {"int_number_set", "Int"},
      {"real_number_set", "Real"}};
  if (others.contains(type)) return std::string(others.at(type));
  return is_listed_in(kNamedAlike, type) ? fmt::format("\\{}", type) : std::string(text);
}

class SyntaxCopier {
 public:
  SyntaxCopier(std::string_view text, std::string_view file) : text_(text), file_(file) {}

  Syntax copy(TSNode node) {
    constexpr std::string_view kIgnored =
        " def_eq set_in gets all_map_to maps_to langle_bracket rangle_bracket rangle_bracket_sub case_box case_arrow "
        "label_as bullet_conj bullet_disj header_line single_line double_line terminal_proof non_terminal_proof "
        "use_or_hide extramodular_text escape_char ";
    const Nesting nesting(depth_, place_of(node));
    Syntax made{ts_node_type(node), "", place_of(node).line};
    for (std::uint32_t at = 0, count = ts_node_named_child_count(node); at < count; ++at)
      if (const TSNode part = ts_node_named_child(node, at); !is_listed_in(kIgnored, ts_node_type(part)))
        made.parts.push_back(copy(part));
    if (made.parts.empty()) made.text = usual_spelling(made.type, text_of(node));
    if (made.type.ends_with("fix_op_symbol")) made.text = made[0].text;
    if (made.type == "fairness") made.text = text_of(node).substr(0, 2);
    return made;
  }

 private:
  Place place_of(TSNode node) const { return {file_, ts_node_start_point(node).row + 1}; }
  std::string_view text_of(TSNode node) const {
    return text_.substr(ts_node_start_byte(node), ts_node_end_byte(node) - ts_node_start_byte(node));
  }

  std::string_view text_;
  std::string_view file_;
  std::size_t depth_ = 0;
};

// On some mistakes the parser's recovery never ends. This follows its log, and stops it at the first.
struct ParseWatch {
  static void note(void* payload, TSLogType, const char* text) {
    ParseWatch& watch = *static_cast<ParseWatch*>(payload);
    const std::string_view message = text;
    if (watch.is_cancelled != 0) return;
    if (const std::size_t at = message.find("row:"); message.starts_with("process") && at != std::string_view::npos)
      std::from_chars(text + at + 4, text + message.size(), watch.row);
    if (const std::size_t at = message.find("col:"); message.starts_with("process") && at != std::string_view::npos)
      std::from_chars(text + at + 4, text + message.size(), watch.byte);
    if (message.starts_with("resume") || --watch.messages_left == 0) watch.is_cancelled = 1;
  }

  std::size_t messages_left = 0;
  std::size_t is_cancelled = 0;
  std::uint32_t row = 0;
  std::uint32_t byte = 0;  // in that row
};

using OwnedTree = std::unique_ptr<TSTree, void (*)(TSTree*)>;

// Null if the watch cancels it, or if it takes longer than a limit that is not zero.
TSTree* parse_until_stopped(TSParser* parser, std::string_view text, const ParseWatch& watch,
                            std::chrono::microseconds limit) {
#if TREE_SITTER_LANGUAGE_VERSION >= 15  // release 0.25 brought this callback, and 0.26 removed the two setters below
  const auto deadline = std::chrono::steady_clock::now() + limit;
  auto must_stop = [&] {
    return watch.is_cancelled != 0 || (limit.count() > 0 && std::chrono::steady_clock::now() > deadline);
  };
  const auto ask = [](TSParseState* state) { return (*static_cast<decltype(must_stop)*>(state->payload))(); };
  const auto read = [](void* payload, std::uint32_t at, TSPoint, std::uint32_t* size) {
    const std::string_view whole = *static_cast<const std::string_view*>(payload);
    const std::string_view rest = whole.substr(std::min<std::size_t>(at, whole.size()));
    *size = static_cast<std::uint32_t>(rest.size());
    return rest.data();
  };
  return ts_parser_parse_with_options(parser, nullptr, {&text, read, TSInputEncodingUTF8, nullptr}, {&must_stop, ask});
#else
  ts_parser_set_cancellation_flag(parser, &watch.is_cancelled);
  ts_parser_set_timeout_micros(parser, static_cast<std::uint64_t>(limit.count()));
  return ts_parser_parse_string(parser, nullptr, text.data(), static_cast<std::uint32_t>(text.size()));
#endif
}

// Logging is slow, so there is a brief attempt without it.
OwnedTree faultless_tree(const std::string& text, std::string_view written, const std::string& file) {
  ParseWatch watch{1000 * text.size()};
  for (const bool is_watched : {false, true}) {
    const std::unique_ptr<TSParser, void (*)(TSParser*)> parser(ts_parser_new(), ts_parser_delete);
    if (!ts_parser_set_language(parser.get(), tree_sitter_tlaplus()))
      Place{file}.refuse("this release of libtree-sitter cannot load the grammar of TLA+");
    if (is_watched) ts_parser_set_logger(parser.get(), {&watch, ParseWatch::note});
    const std::chrono::microseconds limit(is_watched ? 0 : 2 * std::ssize(text));
    OwnedTree tree(parse_until_stopped(parser.get(), text, watch, limit), ts_tree_delete);
    if (tree != nullptr && !ts_node_has_error(ts_tree_root_node(tree.get()))) return tree;
  }
  throw syntax_error(written, watch.row, watch.byte, file);
}

// After an operand, a /\ or \/ is no bullet.
bool ends_with_operand(std::string_view line) {
  const auto is_letter = [](unsigned char byte) { return std::isalnum(byte) != 0 || byte == '_' || byte == '\\'; };
  const std::string_view word(std::find_if_not(line.rbegin(), line.rend(), is_letter).base(), line.end());
  if (!word.empty())
    return word.find('\\') == std::string_view::npos &&
           !is_listed_in(" IF THEN ELSE IN CASE ENABLED UNCHANGED SUBSET UNION DOMAIN ", word);
  return line.ends_with(">>") || (line.find_last_of(")]}\"'") + 1 == line.size() && !line.ends_with("[]"));
}

// The grammar's scanner writes its open lists and proofs to 1,024 bytes without a check, and has 16 bits for a column.
// This errs on the side of too many.
class ScannerLimits {
 public:
  void check(std::string_view line, const Place& place) {
    constexpr std::size_t kMostBytes = 1000;
    std::size_t column = 0;
    std::string_view before;
    for (std::size_t at = 0; at < line.size(); ++at) {
      if ((line[at] & 0xc0) == 0x80) continue;
      ++column;
      if (line[at] == ' ' || line[at] == '\r') continue;
      if (at == 0) is_in_list_ = false;
      note(before, line.substr(at), column);
      before = line.substr(0, at + 1);
      if (is_in_list_ && column > INT16_MAX) place.refuse("expected at most 32,767 columns in a bulleted list");
      if (3 * bullets_.size() + 4 * (levels_.size() + unnumbered_levels_) > kMostBytes)
        place.refuse("expected bulleted lists and proofs that nest at most 250 deep");
    }
  }

 private:
  void note(std::string_view before, std::string_view rest, std::size_t column) {
    const bool is_junction =
        rest.starts_with("/\\") || rest.starts_with("\\/") || rest.starts_with("∧") || rest.starts_with("∨");
    if (is_junction && (before.empty() || !ends_with_operand(before))) {
      bullets_.erase(bullets_.lower_bound(column), bullets_.end());
      bullets_.insert(column);
      is_in_list_ = true;
    } else if (rest.starts_with("<+>") || (rest.starts_with("<*>") && follows_proof_)) {
      ++unnumbered_levels_;
    } else if (rest.starts_with("QED") && unnumbered_levels_ > 0) {
      --unnumbered_levels_;
    } else if (rest[0] == '<' && !before.ends_with('<')) {
      const std::string_view level = rest.substr(0, rest.find_first_not_of("0123456789", 1));
      if (rest.substr(level.size()).starts_with('>')) levels_.insert(level);
    }
    follows_proof_ = rest[0] == 'F' && before.ends_with("PROO");
  }

  std::set<std::size_t> bullets_;  // columns
  std::set<std::string_view> levels_;
  std::size_t unnumbered_levels_ = 0;
  bool is_in_list_ = false;
  bool follows_proof_ = false;
};

// The end of the text if there is none.
std::size_t next_header(std::string_view text, std::size_t from) {
  while ((from = text.find("----", from)) != std::string_view::npos) {
    const std::size_t word = std::min(text.find_first_not_of("- \t", from), text.size());
    if (text.substr(word).starts_with("MODULE")) return from;
    from = word;
  }
  return text.size();
}

}  // namespace

std::string without_comments(std::string_view text) {
  std::string kept;
  const auto blank = [&](std::size_t count) {
    for (const char byte : text.substr(0, count))
      if ((byte & 0xc0) != 0x80) kept += byte == '\n' || byte == '\t' ? byte : ' ';
    text.remove_prefix(std::min(count, text.size()));
  };
  if (const std::size_t header = next_header(text, 0); header < text.size()) blank(header);
  for (std::size_t depth = 0; !text.empty();) {
    if (text.starts_with("(*") || (depth > 0 && text.starts_with("*)"))) {
      depth = text[0] == '(' ? depth + 1 : depth - 1;
      blank(2);
    } else if (depth > 0 || text.starts_with("\\*")) {
      blank(depth > 0 ? 1 : text.find_first_of("\r\n"));
    } else {
      std::size_t end = 0;
      if (text[0] == '"')
        for (end = 1; end + 2 < text.size() && text[end] != '"' && text[end] != '\n';)
          end += text[end] == '\\' ? 2U : 1U;
      kept += text.substr(0, end + 1);
      text.remove_prefix(std::min(end + 1, text.size()));
    }
  }
  return kept;
}

std::vector<Syntax> parse_tla_syntax(std::string_view text, const std::string& file) {
  if (next_header(text, 0) == text.size()) Place{file, 1}.refuse("expected a header such as ---- MODULE Name ----");
  // SANY has a tab stop at every eighth column, and columns decide where an item of a list ends.
  std::string plain;
  std::size_t column = 0;
  for (const char byte : without_comments(text)) {
    const std::size_t count = byte == '\t' ? 8 - column % 8 : 1;
    plain.append(count, byte == '\t' ? ' ' : byte);
    column = byte == '\n' ? 0 : column + ((byte & 0xc0) == 0x80 ? 0 : count);
  }
  ScannerLimits limits;
  Place place{file};
  for (std::string_view rest = plain; !rest.empty();) {
    ++place.line;
    limits.check(support::take_line(rest), place);
  }
  // The grammar sees other words in the place of these. It reserves the names, and TLA+ does not. After a stray quote
  // it would read a comment, at whose end tree-sitter 0.20 crashes if it is stopped.
  std::string shown = plain;
  for (const char* name : {"Nat", "Int", "Real", "(*"})
    for (std::size_t at = 0; (at = shown.find(name, at)) != std::string::npos;) shown[++at] = 'x';
  const OwnedTree tree = faultless_tree(shown, plain, file);
  std::vector<Syntax> modules = SyntaxCopier(plain, file).copy(ts_tree_root_node(tree.get())).parts;
  std::erase_if(modules, [](const Syntax& one) { return one.type != "module"; });
  if (modules.empty()) Place{file, 1}.refuse("expected a module");
  return modules;
}

}  // namespace parley::finite
