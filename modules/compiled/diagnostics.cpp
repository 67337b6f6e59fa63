#include "modules/compiled/diagnostics.hpp"

#include <cstdlib>
#include <cxxabi.h>
#include <fmt/format.h>
#include <fstream>
#include <memory>
#include <set>
#include <sstream>

#include "support/replace.hpp"

namespace parley::modules {
namespace {

bool is_in_name(char character) {
  return std::isalnum(static_cast<unsigned char>(character)) != 0 || character == '_';
}

// What follows `key`, up to one of `ends`.
std::string text_after(const std::string& line, std::string_view key, const char* ends) {
  const std::size_t found = line.find(key);
  if (found == std::string::npos) return {};
  const std::size_t begin = found + key.size();
  return line.substr(begin, line.find_first_of(ends, begin) - begin);
}

// Whether the line has the name, or the name and an underscore, followed by one of `next` or by nothing.
bool declares_name(const std::string& line, const std::string& name, std::string_view next) {
  for (std::size_t at = line.find(name); at < line.find("//"); at = line.find(name, at + 1)) {
    const std::size_t end = line.find_first_not_of("_ ", at + name.size());
    if ((at == 0 || !is_in_name(line[at - 1])) &&
        (end == std::string::npos || next.find(line[end]) != std::string::npos))
      return true;
  }
  return false;
}

// The compiler gives no place for a field, so this looks for its declaration after that of its class.
std::string quote_declaration(const std::string& type, const std::string& field,
                              const std::vector<std::filesystem::path>& headers) {
  for (const std::filesystem::path& header : headers) {
    std::ifstream in(header);
    bool is_inside = false;
    std::size_t number = 1;
    for (std::string line; std::getline(in, line); ++number) {
      is_inside |= declares_name(line, "struct " + type, "{:f") || declares_name(line, "class " + type, "{:f");
      if (is_inside &&
          (field.empty() || (declares_name(line, field, ";={,[") && line.find("return ") == std::string::npos)))
        return fmt::format("{}:{}: {}\n", header.string(), number, line.substr(line.find_first_not_of(" \t")));
    }
  }
  return {};
}

std::string bare_type(const std::string& qualified) {
  return qualified.substr(qualified.find_last_of(": ") + 1);
}

// The lines before an error say what was being instantiated.
struct Instantiation {
  std::string type;
  std::string field;
  std::string field_type;
  std::string argument;  // the first of the innermost template
  std::string caller;    // "FILE:LINE"

  void read(const std::string& line) {
    if (line.find("In instantiation of") != std::string::npos) {
      *this = {};
      type = bare_type(text_after(line, "[with T = ", "<;]"));
      argument = text_after(text_after(line, "[with ", ";]"), " = ", "<&");
    }
    if (field.empty() && line.find("kRefusedField") != std::string::npos) {
      field = text_after(line, "{\"", "\"\\");
      type = bare_type(text_after(line, "Owner = ", "<;"));
      field_type = text_after(line.substr(0, line.rfind(']')), "; T = ", "");
      replace_all(field_type, "const ", "");
    }
    if (line.ends_with("required from here")) caller = line.substr(0, line.rfind(':', line.rfind(':') - 1));
  }

  std::string report(const std::string& rule, const std::vector<std::filesystem::path>& headers) const {
    if (rule.starts_with("what is "))
      return fmt::format("{}: error: {} is refused.\nParley: {}\n", caller, bare_type(argument), rule);
    const std::string subject = field.empty() ? type : fmt::format("the field {} of {}", field, type);
    return fmt::format("{}error: {}Parley: {}\n", quote_declaration(type.empty() ? "Protocol" : type, field, headers),
                       subject.empty() ? "" : subject + " is refused.\n", rule);
  }
};

// Empty for an ordinary error.
std::string rule_of_error(const std::string& error) {
  if (const std::string name = text_after(error, "no type named '", "'");
      !name.empty() && error.ends_with("::Protocol'"))
    return "Protocol needs a type " + name;
  return text_after(error, "static assertion failed: Parley: ", "");
}

std::string demangled(const std::string& symbol) {
  const std::unique_ptr<char, void (*)(void*)> name(abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr),
                                                    &std::free);
  return name && symbol.starts_with("_Z") ? name.get() : symbol;
}

}  // namespace

std::string source_naming_refused_fields(const std::filesystem::path& protocol) {
  return fmt::format(
      "#include \"{0}\"\n#include \"modules/refused_fields.hpp\"\n"
      "bool walked = parley::Process<parley::{1}::Protocol>;\n"
      "auto named = parley::modules::kNamesRefusedFields<parley::{1}::Protocol>;\n",
      protocol.string(), protocol.stem().string());
}

// After the first error, only those about a type are reported. The others mostly follow from them.
std::string shorten_diagnostics(const std::string& output, const std::vector<std::filesystem::path>& headers) {
  std::vector<std::pair<Instantiation, std::string>> errors;
  Instantiation context;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    for (const char* quote : {"\u2018", "\u2019"}) replace_all(line, quote, "'");
    context.read(line);
    const std::string error = text_after(line, " error: ", "");
    if (error.empty() || error == "static assertion failed") continue;  // the user's own check of Process
    const std::string rule = rule_of_error(error);
    if (rule.empty() && errors.empty()) return output;
    if (!rule.empty() && (errors.empty() || !context.type.empty() || rule.starts_with("what is ")))
      errors.emplace_back(context, rule);
  }
  std::string report;
  for (auto [place, rule] : errors) {
    for (const auto& [other, reason] : errors)
      if (rule == "its type is refused" && other.field_type == place.field_type) rule = reason;
    const std::string one = place.report(rule, headers);
    if (report.find(one.substr(0, one.find("Parley: "))) == std::string::npos) report += one;
  }
  return report.empty() ? output : report;
}

std::string shorten_link_errors(const std::string& output) {
  constexpr std::size_t kShown = 8;
  std::set<std::string> missing;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    for (const char* before : {"undefined reference to `", "undefined symbol: "})
      if (const std::string symbol = text_after(line, before, "'"); !symbol.empty())
        missing.insert("nothing defines " + demangled(symbol));
    if (const std::string library = text_after(line, "cannot find -l", ":"); !library.empty())
      missing.insert("cannot find the library " + library);
  }
  if (missing.empty()) return output;
  std::string report;
  std::size_t shown = 0;
  for (const std::string& one : missing)
    if (shown++ < kShown) report += "error: " + one + "\n";
  if (missing.size() > kShown) report += fmt::format("and {} more\n", missing.size() - kShown);
  return report +
         "Parley: list the libraries that the handlers use in parley_build.json, in the protocol's folder, as in "
         "{\"libraries\": [\"sodium\"]}\n";
}

}  // namespace parley::modules
