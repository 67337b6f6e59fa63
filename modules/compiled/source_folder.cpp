#include "modules/compiled/source_folder.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>

#include "support/cpp_tokens.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::modules {
namespace {

namespace fs = std::filesystem;

bool is_word_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

std::set<fs::path> code_files(const fs::path& root) {
  constexpr std::size_t kMaxEntries = 100'000;
  std::set<fs::path> files;
  std::size_t entries = 0;
  for (fs::recursive_directory_iterator entry(root), end; entry != end; ++entry) {
    if (++entries > kMaxEntries)
      throw InputError(root.string(), "", "expected the folder of one protocol; this one has over 100,000 files");
    const fs::path& path = entry->path();
    const std::string name = path.filename();
    if (name.starts_with('.') || (entry->is_directory() && (name == "tests" || fs::exists(path / "CMakeCache.txt")))) {
      entry.disable_recursion_pending();
    } else if (entry->is_regular_file() && !path.stem().string().ends_with("_test")) {
      for (const char* extension : {".hpp", ".h", ".hh", ".cpp", ".cc", ".cxx", ".proto"})
        if (name.ends_with(extension)) files.insert(path);
    }
  }
  return files;
}

// The header of the folder that a path in Parley's tree stands for; empty if there is none.
fs::path alias_target(const SourceFolder& folder, const fs::path& include, const std::vector<fs::path>& includes) {
  const std::string text = include;
  const bool in_tree = text.starts_with("protocols/") || text.starts_with("models/maps/");
  if (!in_tree || text.find("..") != std::string::npos || fs::exists(folder.root / include)) return {};
  if (text == "models/maps/" + folder.protocol.filename().string())
    return folder.model_maps.empty() ? fs::path() : folder.model_maps.front();
  fs::path sibling = folder.protocol.parent_path() / include.filename();
  if (include.parent_path().filename() == folder.protocol.stem() && fs::exists(sibling)) return sibling;
  for (const fs::path& built_in : includes)
    if (fs::exists(built_in / include)) return {};
  for (const fs::path& header : folder.headers)
    if (header.filename() == include.filename()) return header;
  return {};
}

}  // namespace

SourceScan scan_source(std::string_view text) {
  SourceScan scan;
  // In the text, not among the tokens, so that longer names such as __builtin_source_location count.
  scan.asks_for_path = text.find("__FILE__") != text.npos || text.find("source_location") != text.npos;
  std::array<std::string_view, 2> before;
  const std::string plain = support::normalize_text(std::string(text));
  support::CppTokens tokens(plain);
  for (std::string_view token; !(token = tokens.next_with_directives()).empty();) {
    const bool is_class = before[0] == "struct" || before[0] == "class";
    scan.defines_protocol |= before[1] == "Protocol" && (is_class || before[0] == "using") &&
                             (token == "{" || token == ":" || token == "final" || token == "=");
    scan.defines_model_map |= before[1] == "ModelMap" && token == "<";
    scan.defines_refinement |= before[0] == "Refinement" && before[1] == "parley_refinement";
    scan.defines_main |= before[0] == "int" && before[1] == "main" && token == "(";
    if (before[0] == "#" && before[1] == "include" && token.size() > 2 && token[0] == '"')
      scan.includes.emplace_back(token.substr(1, token.size() - 2));
    before = {before[1], token};
  }
  return scan;
}

SourceFolder read_source_folder(const fs::path& folder, const std::vector<fs::path>& includes) {
  SourceFolder found;
  found.root = fs::canonical(folder);
  std::set<std::string> included;
  std::vector<fs::path> protocols;
  for (const fs::path& file : code_files(found.root)) {
    if (file.string().find_first_of("\"\\\n\r") != std::string::npos)
      throw InputError(file.string(), "", "expected a path without quotes, backslashes or line breaks");
    if (file.extension() == ".proto" || file.native().ends_with(".pb.cc")) {
      (file.extension() == ".proto" ? found.schemas : found.generated_sources).push_back(file);
      continue;
    }
    const SourceScan scan = scan_source(support::read_file(file));
    if (scan.defines_main) continue;
    included.insert(scan.includes.begin(), scan.includes.end());
    found.asks_for_path |= scan.asks_for_path;
    const bool is_header = file.extension().string().starts_with(".h");
    (is_header ? found.headers : found.sources).push_back(file);
    if (!is_header && scan.defines_refinement) found.refinement = file;
    if (is_header && scan.defines_model_map) found.model_maps.push_back(file);
    if (is_header && scan.defines_protocol) protocols.push_back(file);
  }
  if (protocols.size() > 1)  // a map may have an alias of that name
    std::erase_if(protocols, [&](const fs::path& file) { return std::ranges::count(found.model_maps, file) > 0; });
  if (protocols.size() > 1)
    throw InputError(folder.string(), "",
                     "expected one protocol, found " + protocols[0].string() + " and " + protocols[1].string());
  if (protocols.empty() || !std::ranges::all_of(protocols[0].stem().string(), is_word_character))
    throw InputError(
        folder.string(), "",
        "expected a header NAME.hpp that defines parley::NAME::Protocol; parley new DIR writes an example");
  found.protocol = protocols[0];
  found.included.assign(included.begin(), included.end());
  for (const std::string& include : included)
    if (fs::path target = alias_target(found, include, includes); !target.empty()) found.aliases[include] = target;
  return found;
}

}  // namespace parley::modules
