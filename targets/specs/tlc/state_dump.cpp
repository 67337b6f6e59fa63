#include "targets/specs/tlc/state_dump.hpp"

#include <fmt/format.h>

#include "support/error.hpp"
#include "support/replace.hpp"

namespace parley::targets::tlc {
namespace {

std::string dot_string(std::string text) {
  if (text.ends_with('\n')) text.pop_back();
  replace_all(text, "\\", "\\\\");
  replace_all(text, "\"", "\\\"");
  replace_all(text, "\n", "\\n");
  return '"' + text + '"';
}

// In Graphviz's scheme paired12.
std::size_t color_of_action(std::size_t action) {
  return (action + 1) % 12 + 1;
}

}  // namespace

StateDump::StateDump(Dump dump, const Notation& notation, std::vector<finite::ActionCount> actions)
    : dump_(std::move(dump)), notation_(notation), actions_(std::move(actions)) {
  if (dump_.file.empty()) return;
  std::error_code shown_below;
  create_directories(dump_.file.parent_path(), shown_below);
  file_.open(dump_.file);
  if (dump_.is_graph) file_ << "digraph DiskGraph {\nnode [shape=box,style=rounded]\nedge [colorscheme=\"paired12\"]\n";
  require_written();
}

void StateDump::require_written() const {
  if (!file_) throw EnvironmentError("cannot write the states to " + dump_.file.string());
}

void StateDump::add_state(std::size_t number, const finite::State& state, bool is_initial) {
  if (dump_.file.empty()) return;
  const std::string text = notation_.state(state);
  if (dump_.is_graph)
    file_ << fmt::format("{} [label={}{}];\n", number + 1, dot_string(text), is_initial ? ",style = filled" : "");
  else
    file_ << fmt::format("State {}:\n{}\n", number + 1, text);
  require_written();
}

void StateDump::add_step(std::size_t from, std::size_t to, std::size_t action) {
  if (!dump_.is_graph) return;
  file_ << fmt::format("{} -> {} [label={}", from + 1, to + 1,
                       dot_string(dump_.has_labels ? actions_[action].name : ""));
  if (dump_.has_colors) file_ << fmt::format(R"(,color="{0}",fontcolor="{0}")", color_of_action(action));
  file_ << "];\n";
}

void StateDump::close() {
  if (dump_.file.empty()) return;
  if (dump_.has_colors) {
    file_ << "subgraph cluster_legend {\nlabel=\"Actions\"\nnode [colorscheme=\"paired12\",style=filled]\n";
    for (std::size_t at = 0; at < actions_.size(); ++at)
      file_ << fmt::format("{} [fillcolor={}]\n", dot_string(actions_[at].name), color_of_action(at));
    file_ << "}\n";
  }
  if (dump_.is_graph) file_ << "}\n";
  file_.close();
  require_written();
}

}  // namespace parley::targets::tlc
