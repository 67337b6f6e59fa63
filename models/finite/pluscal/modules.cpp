#include "models/finite/pluscal/modules.hpp"

#include <algorithm>
#include <charconv>
#include <fmt/ranges.h>
#include <optional>

#include "models/finite/pluscal/comparison.hpp"
#include "models/finite/pluscal/translator.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"

namespace parley::finite::pluscal {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr std::string_view kHowToUseStored = "--stored-translation checks the stored text instead";

std::size_t start_of_line(std::string_view text, std::size_t at) {
  return text.substr(0, at).rfind('\n') + 1;
}

std::size_t after_line(std::string_view text, std::size_t at) {
  return std::min(text.find('\n', at), text.size() - 1) + 1;
}

// The start of the comment line that begins with these words.
std::size_t find_marker(std::string_view text, std::string_view words, std::size_t from) {
  for (std::size_t at = from; (at = text.find(words, at)) != kNowhere; ++at)
    if (const std::size_t start = start_of_line(text, at); text.find_first_not_of(" \t\\(*", start) == at) return start;
  return kNowhere;
}

// Where a module keeps its translation, with the lines that mark it.
struct Region {
  std::size_t begin = kNowhere;
  std::size_t end = kNowhere;
  std::string_view stored = {};  // between the marks

  explicit Region(std::string_view text) : begin(find_marker(text, "BEGIN TRANSLATION", 0)) {
    const std::size_t last = find_marker(text, "END TRANSLATION", begin);
    if (last == kNowhere) return;
    end = after_line(text, last);
    stored = text.substr(after_line(text, begin), last - after_line(text, begin));
  }
  bool is_marked() const { return end != kNowhere; }
};

// `text` begins with the word algorithm.
bool goes_on_as_algorithm(std::string_view text) {
  Tokens tokens(text, 0);
  return tokens.peek(1).is_name() &&
         tokens.peek(2).is_among(" { variable variables define macro procedure fair process begin ");
}

// Prose may mention --algorithm too. So one that opens a line or a comment comes first. Another counts only if the
// module has a translation, or if the next words are those of an algorithm.
std::size_t find_algorithm(std::string_view text, bool is_marked) {
  std::size_t mention = kNowhere;
  for (std::size_t at = 0; (at = text.find("--", at)) != kNowhere; ++at) {
    std::string_view rest = text.substr(at + 2);
    if (rest.starts_with("fair")) rest = support::trim(rest.substr(4));
    if (!rest.starts_with("algorithm")) continue;
    const std::size_t line = start_of_line(text, at);
    const std::string_view before = support::trim(text.substr(line, at - line));
    if (before.find("\\*") != kNowhere) continue;
    const bool is_in_module = text.find("MODULE") < at && text.find("====", at) != kNowhere;
    if ((before.empty() || before.ends_with('*')) && (is_marked || is_in_module)) return at;
    if (is_marked || (is_in_module && goes_on_as_algorithm(rest))) mention = std::min(mention, at);
  }
  return mention;
}

bool has_word(std::string_view text, std::string_view words) {
  for (Tokens tokens(text, 0); !tokens.peek().text.empty();)
    if (tokens.take().is_among(words)) return true;
  return false;
}

// The line in the place of the error, and what follows it there.
std::pair<std::uint32_t, std::string_view> line_of(const InputError& error) {
  const std::string_view place = error.place();
  std::uint32_t line = 0;
  if (!place.starts_with("line ")) return {};
  const char* end = place.data() + place.size();
  const char* rest = std::from_chars(place.data() + 5, end, line).ptr;
  return {line, std::string_view(rest, end)};
}

std::string place_text(Position at) {
  return fmt::format("line {}, column {}", at.line, at.column);
}

std::string as_string(const Text& text) {
  std::string all;
  for (const Text::Line& line : text.lines) all.append(line.text).append("\n");
  return all;
}

Syntax parse_units(std::string_view units) {
  return parse_tla_syntax(fmt::format("---- MODULE Translation ----\n{}\n====\n", units), "Translation.tla")[0];
}

// The error of the parser may be at the word after the faulty expression, which can come from anywhere.
void require_valid(const Text& units, std::string_view what) {
  try {
    parse_units(as_string(units));
  } catch (const InputError& error) {
    const std::size_t line = std::clamp<std::size_t>(line_of(error).first, 2, units.lines.size() + 1) - 2;
    std::string expectation = error.expectation();
    replace_all(expectation, "found ====", "found its end");
    throw Mistake(units.lines[line].origin, fmt::format("cannot parse {} as TLA+: {}", what, expectation));
  }
}

[[noreturn]] void refuse_syntax(const Algorithm& algorithm, const Text& translation, const InputError& error) {
  if (!algorithm.definitions.empty()) require_valid(laid_out(algorithm.definitions), "this definition");
  for (const Expression& one : algorithm.expressions) require_valid("E == " + laid_out(one), "this expression");
  require_valid(translation, "the translation of this, which may bind the name of a variable,");
  throw Mistake(algorithm.at, error.expectation());
}

// Options on the command line of the TLA+ tools, and their release, show only in what they wrote.
void follow_conventions(std::string_view stored, Options& options) {
  const auto has = [&](std::string_view part) { return stored.find(part) != kNowhere; };
  options.adds_labels |= has("\n" + options.label_root + "1");
  options.keeps_pc |= has("pc' =");
  options.keeps_termination |= has("\nTermination ==");
  options.names_terminating = !has("\nTermination ==") || has("\nTerminating ==");
}

void splice(std::string_view text, const Region& region, const Text& translation, Position algorithm, Module& module) {
  std::uint32_t line = 1;
  const auto copy = [&](std::string_view part) {
    module.text += part;
    for (const char byte : part)
      if (byte == '\n') module.origins.push_back({line++, 0});
  };
  const auto add = [&](const Text& lines) {
    module.text += as_string(lines);
    for (const Text::Line& one : lines.lines) module.origins.push_back(one.origin.line != 0 ? one.origin : algorithm);
  };
  copy(text.substr(0, region.begin));
  if (!module.text.empty() && !module.text.ends_with('\n')) {
    module.text += '\n';
    module.origins.push_back({line, 0});
  }
  add(Text("\\* BEGIN TRANSLATION").add_below(translation).add_below("\\* END TRANSLATION"));
  line += static_cast<std::uint32_t>(std::ranges::count(text.substr(region.begin, region.end - region.begin), '\n'));
  copy(text.substr(region.end));
  module.origins.push_back({line, 0});
}

std::string warning_of_differences(const std::string& file, std::vector<std::string> names) {
  constexpr std::size_t kMostNames = 5;
  if (names.size() > kMostNames + 1) {
    names[kMostNames] = fmt::format("and {} more", names.size() - kMostNames);
    names.resize(kMostNames + 1);
  }
  const bool is_fairness = names.size() == 1 && names[0] == "Spec";
  return fmt::format(
      "{}: the stored translation differs from the algorithm in {}. The algorithm is checked; {}, and {}", file,
      fmt::join(names, ", "),
      is_fairness ? "state any fairness in it, as in PlusCal options (wf)" : "--write-translation updates the file",
      kHowToUseStored);
}

Module untranslated(const std::string& file, std::string_view reason) {
  return {.warning = fmt::format("{}: the PlusCal algorithm is not checked, since {}", file, reason)};
}

Module translated(std::string_view text, const std::string& file, std::size_t start, Region region) {
  Algorithm algorithm = read_algorithm(text, start);
  follow_conventions(region.stored, algorithm.options);
  expand_macros(algorithm);
  complete_labels(algorithm);
  choose_unique_names(algorithm);
  const Text translation = Translator(algorithm).translate();

  std::optional<Meanings> stored;
  Meanings fresh;
  try {
    stored = meanings_in(parse_units(region.stored));
  } catch (const InputError&) {  // then it differs in everything
  }
  try {
    fresh = meanings_in(parse_units(as_string(translation)));
  } catch (const InputError& error) {
    if (!stored) return untranslated(file, "only SANY may be able to parse it; the stored translation is");
    refuse_syntax(algorithm, translation, error);
  }
  const bool has_stored = !stored || !stored->empty();
  const std::vector<std::string> names = differences(fresh, stored.value_or(Meanings()));
  Module module{true, names.empty(), algorithm.options.checks_termination, fresh.contains(kDefaultValue)};
  if (!names.empty() && has_stored) module.warning = warning_of_differences(file, names);
  if (!region.is_marked()) {
    const std::size_t length = rest_of_comment(text.substr(start));
    if (length == kNowhere) throw Mistake(algorithm.at, "expected the algorithm within a comment, between (* and *)");
    const std::size_t next = text.find_first_not_of(" \t", start + length);
    region.begin = region.end = next != kNowhere && text[next] == '\n' ? next + 1 : start + length;
  }
  splice(text, region, translation, algorithm.at, module);
  algorithm.expressions.push_back(algorithm.definitions);
  for (const Expression& one : algorithm.expressions)
    std::ranges::copy_if(one, std::back_inserter(module.names), &Token::is_name);
  return module;
}

Module module_of(std::string_view text, const std::string& file) {
  const Region region(text);
  const std::size_t start = find_algorithm(text, region.is_marked());
  if (start == kNowhere) return {};
  if (!region.is_marked() && has_word(without_comments(text.substr(0, text.rfind("===="))), " VARIABLE VARIABLES "))
    return untranslated(file, "the module declares variables and has no lines BEGIN TRANSLATION and END TRANSLATION");
  try {
    return translated(text, file, start, region);
  } catch (const Mistake& mistake) {
    const bool has_stored = !support::trim(region.stored).empty();
    throw InputError(file, place_text(mistake.at),
                     has_stored ? fmt::format("{}; {}", mistake.what(), kHowToUseStored) : mistake.what());
  }
}

void restore_lines(Syntax& node, const std::vector<Position>& origins) {
  node.line = origins.at(node.line - 1).line;
  for (Syntax& part : node.parts) restore_lines(part, origins);
}

}  // namespace

const Module& Modules::read(std::string_view text, const std::string& file) {
  if (modules_.contains(file)) return modules_.at(file);
  Module module = uses_stored_ ? Module() : module_of(text, file);
  if (writer_ != nullptr && !module.is_current) {
    writer_(file, module.text);
    module = module_of(std::string(module.text), file);  // for the lines of the new file
  }
  return modules_[file] = std::move(module);
}

std::vector<Syntax> Modules::parse(std::string_view text, const std::string& file) {
  const Module& module = read(text, file);
  if (!module.is_translated) return parse_tla_syntax(text, file);
  try {
    std::vector<Syntax> all = parse_tla_syntax(module.text, file);
    for (Syntax& one : all) restore_lines(one, module.origins);
    return all;
  } catch (const InputError& error) {
    const auto [line, rest] = line_of(error);
    if (line == 0) throw;
    const Position at = module.origins[std::min<std::size_t>(line, module.origins.size()) - 1];
    throw InputError(file, at.column != 0 ? place_text(at) : fmt::format("line {}{}", at.line, rest),
                     error.expectation());
  }
}

void Modules::require_current() const {
  for (const auto& [file, module] : modules_)
    if (!module.is_current)
      throw InputError(file, "", "SANY needs the translation of the algorithm in the file; add --write-translation");
}

InputError Modules::explained(const InputError& error) const {
  std::string place = error.place();
  std::string expectation = error.expectation();
  const auto [line, rest] = line_of(error);
  if (const auto found = modules_.find(error.file()); found != modules_.end() && rest.empty())
    for (const Token& name : found->second.names)
      if (name.at.line == line && place == error.place() && expectation.ends_with("found " + name.text))
        place = place_text(name.at);
  for (const auto& [file, module] : modules_)
    if (!module.warning.empty()) expectation += ". Note that " + module.warning;
  return {error.file(), place, expectation};
}

}  // namespace parley::finite::pluscal
