#include "targets/compiled/diagnostics.hpp"

#include <fmt/format.h>
#include <fstream>
#include <sstream>

#include "support/replace.hpp"

namespace parley::cli {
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

}  // namespace

std::string shorten_diagnostics(const std::string& output, const std::vector<std::filesystem::path>& headers) {
  std::string type;
  std::string field;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    for (const char* quote : {"\u2018", "\u2019"}) replace_all(line, quote, "'");
    if (line.find("In instantiation of") != std::string::npos) {
      field.clear();
      type = bare_type(text_after(line, "[with T = ", "<;]"));
    }
    if (field.empty() && line.find("kRefusedField") != std::string::npos) {
      field = text_after(line, "{\"", "\"\\");
      type = bare_type(text_after(line, "Owner = ", "<;"));
    }
    const std::string error = text_after(line, " error: ", "");
    if (error.empty() || error == "static assertion failed") continue;  // the user's own check of Process
    std::string rule = text_after(error, "static assertion failed: Parley: ", "");
    if (const std::string name = text_after(error, "no type named '", "'");
        !name.empty() && error.ends_with("::Protocol'"))
      rule = "Protocol needs a type " + name;
    if (rule.empty()) break;
    const std::string subject = field.empty() ? type : fmt::format("the field {} of {}", field, type);
    return fmt::format("{}error: {}Parley: {}\n", quote_declaration(type.empty() ? "Protocol" : type, field, headers),
                       subject.empty() ? "" : subject + " is refused.\n", rule);
  }
  return output;
}

}  // namespace parley::cli
