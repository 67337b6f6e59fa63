// Who may include whom. A part is a folder with a responsibility of its own.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/tidy/source.hpp"

namespace parley::tidy {

struct Part {
  std::string_view folder;
  std::vector<std::string_view> may_include;  // beside itself
};

// The first entry that a path is inside of is its part, so the deeper folders come first. Of an entry that ends in a
// slash, each subfolder is a part, and so are the files beside them.
inline const std::vector<Part> kParts{
    {"support", {}},
    {"protocols/core", {}},
    {"protocols/crypto", {"protocols/core", "gpu"}},
    {"protocols/", {"protocols/core"}},
    {"models", {"protocols"}},
    {"checker/campaign", {"protocols/core", "faults", "net/world", "net/sim", "checker/explore"}},
    {"checker/scenario", {"protocols/core", "faults", "net/world", "checker/campaign"}},
    {"faults", {"protocols/core"}},
    {"net/world", {"protocols/core", "faults"}},
    {"net/sim", {"protocols/core", "faults", "net/world"}},
    {"net/wire", {"protocols/core", "net/world"}},
    {"net/cluster", {"net/tcp"}},
    {"tracer", {"protocols/core"}},
    {"net/foreign", {"protocols/core", "tracer"}},
    {"net/runtime", {"protocols/core"}},
    {"net/tcp", {"protocols/core", "faults", "net/world", "net/wire", "net/runtime", "gpu"}},
    {"net/http", {"protocols/core", "net/tcp"}},
    {"net/store", {"protocols", "faults", "net/world", "net/wire", "net/tcp", "net/http"}},
    {"checker/smt", {"protocols/core", "models"}},
    {"checker/inductive", {"protocols/core", "models", "checker/smt"}},
    {"checker/derive", {"protocols/core", "models", "checker/smt"}},
    {"checker/finite/symbolic", {"protocols/core", "models"}},
    {"checker/finite/explicit", {"protocols/core", "models", "net/world", "checker/finite", "checker/explore"}},
    {"checker/explore", {"protocols/core", "net/world", "faults"}},
    {"checker/history", {"protocols/core", "net/world"}},
    {"checker/conform", {"protocols/core", "models", "net/world", "faults"}},
    {"checker/concretize", {"protocols/core", "models", "net/world", "faults", "checker/smt", "checker/conform"}},
    {"gpu", {}},
    {"experiment/", {"protocols", "models", "faults", "net", "checker", "experiment"}},
    {"modules/", {"protocols", "models", "faults", "net", "checker", "gpu", "experiment", "modules"}},
    {"verbs/", {"protocols", "models", "faults", "net", "checker", "gpu", "experiment", "modules", "verbs"}},
    {"explain/", {"protocols", "models", "faults", "net", "checker", "experiment", "modules", "verbs", "explain"}},
    {"deploy/",
     {"protocols", "models", "faults", "tracer", "net", "checker", "gpu", "experiment", "modules", "verbs",
      "explain/views", "explain/timeline", "deploy"}},
    {"targets/",
     {"protocols", "models", "faults", "tracer", "net", "checker", "experiment", "modules", "verbs", "explain",
      "deploy", "targets"}},
    {"studies", {"protocols", "models", "faults", "net", "checker", "gpu", "experiment", "modules"}},
    // The layers of the command line, from the bottom. Only the pages look at the checkers' types.
    {"cli/report",
     {"protocols/core", "models", "net", "checker/smt", "experiment", "modules", "verbs", "explain", "deploy",
      "targets"}},
    {"cli/result", {"protocols/core", "net", "experiment", "modules", "verbs", "explain", "targets", "cli/report"}},
    {"cli/campaign", {"net", "experiment", "modules", "verbs", "explain", "targets", "cli/report", "cli/result"}},
    {"cli/console",
     {"experiment", "modules", "verbs", "explain", "targets", "cli/report", "cli/result", "cli/campaign"}},
    {"cli/verbs",
     {"gpu", "net", "experiment", "modules", "verbs", "explain", "deploy/runtime", "targets", "cli/report",
      "cli/result", "cli/console"}},
    {"cli/input", {"net", "experiment", "modules", "verbs", "targets"}},
    {"cli/", {"models", "net", "experiment", "modules", "verbs", "explain", "deploy", "targets", "cli"}},
    {"parley", {"protocols", "models", "net/runtime", "modules", "verbs", "deploy/runtime", "targets"}},
    {"tests",
     {"protocols", "models", "faults", "net", "checker", "gpu", "experiment", "modules", "verbs", "studies", "cli",
      "parley", "explain", "deploy", "targets"}},
    {"bench",
     {"protocols", "models", "faults", "net", "checker", "gpu", "experiment", "modules", "verbs", "studies", "cli",
      "tests", "explain", "deploy", "targets"}},
};

inline bool inside(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (folder.ends_with('/') || path.substr(folder.size()).starts_with('/'));
}

inline const Part* find_part(std::string_view path) {
  for (const Part& part : kParts)
    if (inside(path, part.folder)) return &part;
  return nullptr;
}

// The name of the part that holds `path`, e.g. net/tcp, or protocols/broadcast; empty outside of all parts.
inline std::string part_of(std::string_view path) {
  const Part* part = find_part(path);
  if (part == nullptr) return {};
  if (!part->folder.ends_with('/')) return std::string(part->folder);
  const std::size_t end = path.find('/', part->folder.size());
  return std::string(path.substr(0, end == std::string_view::npos ? part->folder.size() - 1 : end));
}

// Every part may include support/.
inline bool may_include(std::string_view from, std::string_view to) {
  const std::string target = part_of(to);
  if (part_of(from) == target || target == "support") return true;
  for (const std::string_view right : find_part(from)->may_include)
    if (target == right || to == right || inside(target, right)) return true;
  return false;
}

// The quoted or bracketed file of an include line; empty for other lines.
inline std::string included(std::string_view line, char open, char close) {
  if (!line.starts_with("#include ") || line.size() < 10 || line[9] != open) return {};
  return std::string(line.substr(10, line.find(close, 10) - 10));
}

inline Findings check_layering(const Source& source) {
  Findings findings;
  if (!is_code(source) || find_part(source.path) == nullptr) return findings;
  for (std::size_t line = 0; line < source.code.size(); ++line) {
    const std::string file = included(source.code[line], '"', '"');
    if (file.empty() || file.ends_with(".pb.h")) continue;  // generated into the build folder
    if (inside(source.path, "tests/examples") && inside(file, "examples")) continue;  // examples are in no layer
    if (find_part(file) == nullptr)
      findings.push_back({source.path, line + 1, "include from the root of the repository, or in <>: " + file});
    else if (!may_include(source.path, file))
      findings.push_back({source.path, line + 1, part_of(source.path) + " must not include " + file});
  }
  return findings;
}

// Protocols depend on nothing but the standard library and the header-only parts of Boost that the field walk needs.
inline Findings check_foreign_includes(const Source& source) {
  Findings findings;
  if (!is_code(source) || !source.path.starts_with("protocols/")) return findings;
  for (std::size_t line = 0; line < source.code.size(); ++line) {
    const std::string file = included(source.code[line], '<', '>');
    const bool standard = file.find_first_of("/.") == std::string::npos;
    if (!standard && !file.starts_with("boost/pfr/") && !file.starts_with("boost/container/") &&
        !file.starts_with("boost/describe/"))
      findings.push_back({source.path, line + 1, "protocols include the standard library and Boost only: " + file});
  }
  return findings;
}

using PartGraph = std::map<std::string, std::set<std::string>>;

inline PartGraph part_graph(const std::vector<Source>& sources) {
  PartGraph graph;
  for (const Source& source : sources) {
    if (!is_code(source)) continue;
    const std::string from = part_of(source.path);
    for (const std::string& line : source.code) {
      const std::string to = part_of(included(line, '"', '"'));
      if (!to.empty() && to != from) graph[from].insert(to);
    }
  }
  return graph;
}

// The parts on some cycle: what stays when parts without includes of what stays are taken away, again and again.
inline std::set<std::string> parts_on_cycles(PartGraph graph) {
  for (bool changed = true; changed;) {
    changed = false;
    for (auto& [part, targets] : graph)
      changed = std::erase_if(targets,
                              [&](const std::string& to) {
                                const auto found = graph.find(to);
                                return found == graph.end() || found->second.empty();
                              }) > 0 ||
                changed;
  }
  std::set<std::string> cyclic;
  for (const auto& [part, targets] : graph)
    if (!targets.empty()) cyclic.insert(part);
  return cyclic;
}

}  // namespace parley::tidy
