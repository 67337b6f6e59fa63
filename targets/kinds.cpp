#include "targets/kinds.hpp"

#include <fmt/format.h>
#include <fstream>
#include <ranges>
#include <sstream>

#include "support/lenient_json.hpp"
#include "support/text_file.hpp"
#include "targets/automata/options.hpp"
#include "targets/first_order/options.hpp"
#include "targets/foreign/options.hpp"
#include "targets/histories/options.hpp"
#include "targets/mappings/options.hpp"
#include "targets/protocol/options.hpp"
#include "targets/servers/options.hpp"
#include "targets/specs/options.hpp"
#include "targets/studies/options.hpp"

namespace parley::targets {

namespace {

bool is_named_as_finding(const Glance& file) {
  return file.path.filename().string().find("-counterexample") != std::string::npos;
}

bool records_violation(const Glance& file) {
  return is_named_as_finding(file) || !support::text_or_empty(file.object, "violation").empty() ||
         !support::text_or_empty(file.object, "property").empty();
}

// `export` writes such files too, beside their traces or without a page.
bool is_run_of_verify(const Glance& file) {
  return std::filesystem::exists(file.stem + ".html") && !std::filesystem::exists(file.stem + ".trace.jsonl");
}

bool is_python_protocol(const Glance& file) {
  const auto imports_parley = [](const std::filesystem::path& path) {
    return path.extension() == ".py" &&
           (experiment::file_mentions(path, "from parley ") || experiment::file_mentions(path, "from parley.") ||
            experiment::file_mentions(path, "parley.Node"));
  };
  if (!is_directory(file.path))
    return imports_parley(file.path) || (!file.start.starts_with("#!") && !file.mentions("init_ok"));
  std::error_code unreadable;
  return std::ranges::any_of(std::filesystem::directory_iterator(file.path, unreadable), imports_parley);
}

bool has_adapter_in_cmake(const Glance& file) {
  return experiment::file_mentions((is_directory(file.path) ? file.path : file.path.parent_path()) / "CMakeLists.txt",
                                   "parley_adapter(");
}

bool is_experiment_document(const Glance& file) {
  return !file.has("experiment") && !file.has("parley_trace") &&
         (file.has("protocol") || file.has("study") || file.has("system") || file.has("experiments"));
}

constexpr auto kAnyFile = [](const Glance& /*file*/) { return true; };
constexpr std::string_view kOfCode = "attack tour explore simulate up load gateway";
constexpr std::string_view kOfProvable = "attack tour explore simulate up load gateway verify";
constexpr std::string_view kOfSpecification = "verify tour explore attack simulate";

// clang-format off
constexpr InputKind kInputKinds[] = {
    {"a trace", &kProtocolTarget, ".trace.jsonl", nullptr,
     "replay test conform export attack tour explore simulate up load gateway", "trace viewer", "", "", "",
     records_violation, ".html"},
    {"a scenario", &kProtocolTarget, ".scenario", nullptr, "test up", "trace viewer"},
    {"a run of servers", &kServersTarget, ".faults.json", nullptr, "replay test", "timeline", "", "", "",
     records_violation},
    {"a run of a threshold automaton", &kAutomatonTarget, ".counterexample.json", nullptr, "replay", "diagram", "", "",
     "", kAnyFile},
    {"a run of a first-order model", &kFirstOrderTarget, ".pyv-run.json", nullptr, "replay", "diagram", "", "", "",
     kAnyFile},
    {"a run of a specification", &kSpecificationTarget, ".itf.json", nullptr, "replay test", "steps", "", "", "",
     is_run_of_verify},
    {"a case of a study", &kStudyTarget, ".study.json", [](const Glance& file) { return !file.has("study"); },
     "replay", "story", "", "", "", kAnyFile},
    {"a history", &kHistoryTarget, ".edn .history.jsonl", nullptr, "check tour", "timeline", "",
     "starters/starter.edn", "", is_named_as_finding},
    {"an experiment", &kProtocolTarget, "", is_experiment_document,
     "attack tour explore simulate up load gateway report conform", "trace viewer"},
    {"a description of servers", &kServersTarget, "",
     [](const Glance& file) { return file.has("start") && file.has("client") && !file.object["start"].is_number(); },
     "attack tour", "timeline", "--servers", "servers/starter"},
    {"a threshold automaton", &kAutomatonTarget, ".ta .eta", nullptr, "verify tour synthesize", "diagram", "",
     "starters/starter.ta"},
    {"a threshold automaton in TLA+", &kAutomatonTarget, ".tla",
     [](const Glance& file) { return file.mentions("ProcessesLocations"); }, "verify tour synthesize", "diagram"},
    {"a first-order model", &kFirstOrderTarget, ".pyv", nullptr, "verify tour", "diagram", "", "starters/starter.pyv"},
    {"a TLA+ specification", &kSpecificationTarget, ".tla", nullptr, kOfSpecification, "steps", "",
     "starters/starter.tla starters/starter.cfg", "", nullptr, ".cfg"},
    {"a Quint specification", &kSpecificationTarget, ".qnt", nullptr, kOfSpecification, "steps", "",
     "starters/starter.qnt"},
    {"a library in C or C++", &kProtocolTarget, ".cpp .cc /", has_adapter_in_cmake, kOfCode, "trace viewer",
     "--source", "cpp/starter", "kits/cpp"},
    {"a protocol in C++", &kProtocolTarget, "/ .hpp", [](const Glance& file) { return file.holds(".hpp"); },
     kOfProvable, "trace viewer", "--source", "starter", "", nullptr, ".cpp .cc .h"},
    {"a protocol in Python", &kProtocolTarget, ".py /", is_python_protocol, kOfProvable, "trace viewer", "--source",
     "python/starter"},
    {"a protocol in Go", &kProtocolTarget, ".go /", [](const Glance& file) { return file.holds(".go"); }, kOfCode,
     "trace viewer", "--source", "go/starter", "kits/go/src/parley"},
    {"a protocol in Rust", &kProtocolTarget, ".rs /",
     [](const Glance& file) { return file.holds(".rs") || file.holds("/Cargo.toml"); }, kOfCode, "trace viewer",
     "--source", "rust/starter", "kits/rust"},
    {"a built protocol", &kProtocolTarget, "",
     [](const Glance& file) {
       // A hosted program must spell these members of its schema (docs/hosted.md).
       const auto is_hosted = [&] {
         return file.mentions("resilience") && (file.mentions("parley") || file.mentions("tolerates_byzantine"));
       };
       return (file.is_binary() && file.holds(".so")) ||
              (file.is_binary() ? is_hosted() : file.start.starts_with("#!") && file.mentions("tolerates_byzantine"));
     }, kOfCode, "trace viewer", "--source"},
    {"a Maelstrom node", &kNodesTarget, "",
     [](const Glance& file) {
       return file.is_binary() || file.start.starts_with("#!") || file.path.extension() == ".py";
     }, "attack tour", "trace viewer", "--bin"}};
// clang-format on

// Process-wide, as the loaded modules are.
std::vector<InputKind> all_kinds(std::begin(kInputKinds), std::end(kInputKinds));
// A later one may refer to the options of an earlier one, and its claim comes first.
// The target of a new row comes last.
std::vector<const TargetType*> all_targets = [] {
  std::vector<const TargetType*> types{&kProtocolTarget, &kStudyTarget,         &kAutomatonTarget, &kFirstOrderTarget,
                                       &kHistoryTarget,  &kSpecificationTarget, &kNodesTarget,     &kMappingTarget};
  for (const InputKind& kind : kInputKinds)
    if (std::ranges::count(types, kind.target) == 0) types.push_back(kind.target);
  return types;
}();

// Sets the stem. The ending of a folder is a slash.
bool has_ending_of(const InputKind& kind, Glance& file) {
  std::error_code absent;
  const std::string name = file.path.string() + (is_directory(file.path, absent) ? "/" : "");
  std::istringstream endings{std::string(kind.endings)};
  for (std::string ending; endings >> ending;) {
    if (!name.ends_with(ending)) continue;
    file.stem = name.substr(0, name.size() - ending.size());
    return true;
  }
  return kind.endings.empty();
}

const InputKind* recognise(Glance& file) {
  if (std::error_code absent; !is_regular_file(file.path, absent) && !is_directory(file.path, absent)) return nullptr;
  file.start.resize(std::size_t{1} << 20);
  std::ifstream in(file.path);
  file.start.resize(static_cast<std::size_t>(in.read(file.start.data(), std::ssize(file.start)).gcount()));
  const std::string text = support::normalize_text(file.start);
  for (const std::size_t end : {text.find('\n'), text.size()})
    if (!file.object.is_object()) file.object = nlohmann::json::parse(text.substr(0, end), nullptr, false);
  for (const InputKind& kind : all_kinds)
    if (has_ending_of(kind, file) && (kind.matches == nullptr || kind.matches(file))) return &kind;
  return nullptr;
}

const TargetType& target_of(const Command& command) {
  for (const TargetType* type : all_targets | std::views::reverse)
    if (type->claims != nullptr && type->claims(command)) return *type;
  if (command.kind != nullptr) return *command.kind->target;
  // The file may be missing or a pipe. The target that its name suggests knows best what to say of that.
  Glance file{command.files.empty() ? "" : command.files.front()};
  for (const InputKind& kind : all_kinds)
    if (kind.takes(command.verb) && kind.option.empty() && !kind.endings.empty() && has_ending_of(kind, file))
      return *kind.target;
  return usual_target(command.verb);
}

}  // namespace

bool InputKind::takes(std::string_view verb) const {
  return experiment::lists_word(verbs, verb);
}

std::span<const InputKind> input_kinds() {
  return all_kinds;
}

void add_input_kind(const InputKind& kind) {
  all_kinds.insert(all_kinds.begin(), kind);
  if (std::ranges::count(all_targets, kind.target) == 0) all_targets.push_back(kind.target);
}

std::span<const TargetType* const> target_types() {
  return all_targets;
}

Target open_target(Command command) {
  const TargetType& type = target_of(command);
  return type.open(std::move(command));
}

const TargetType& usual_target(std::string_view verb) {
  const auto takes_it = [&](const InputKind& kind) { return kind.takes(verb); };
  const InputKind* first = std::ranges::find_if(kInputKinds, takes_it);
  return first == std::end(kInputKinds) ? kProtocolTarget : *first->target;
}

const InputKind* kind_of_input(const std::filesystem::path& path) {
  Glance file{path};
  return recognise(file);
}

std::string stem_of_finding(const std::filesystem::path& file) {
  Glance seen{file};
  if (file.extension() == ".html" && is_named_as_finding(seen)) return file.parent_path() / file.stem();
  const auto may_be = [&](const InputKind& kind) { return kind.is_finding != nullptr && has_ending_of(kind, seen); };
  const InputKind* kind = std::ranges::any_of(all_kinds, may_be) ? recognise(seen) : nullptr;
  return kind != nullptr && kind->is_finding != nullptr && file.extension() != ".edn" && kind->is_finding(seen)
             ? seen.stem
             : "";
}

}  // namespace parley::targets
