// GraphML. pugixml expands no custom entities and opens no external ones.
#include <pugixml.hpp>
#include <unordered_set>

#include "net/sim/declared_graph.hpp"
#include "support/error.hpp"

namespace parley::sim {
namespace {

std::string_view local_name(const char* qualified) {
  const std::string_view name = qualified;
  return name.substr(name.find(':') + 1);
}

class GraphmlReader {
 public:
  GraphmlReader(std::string_view text, std::string_view file) : text_(text), file_(file) {}

  GraphFile read(std::uint32_t n) {
    const auto parsed = document_.load_buffer(text_.data(), text_.size(), pugi::parse_default, pugi::encoding_utf8);
    if (!parsed && parsed.status != pugi::status_no_document_element)
      fail(static_cast<std::size_t>(parsed.offset), std::string("expected well-formed XML: ") + parsed.description());
    read_children(document_.root(), std::nullopt, 0);
    if (!has_graph_) fail(0, "expected an element <graph>");
    if (graph_.nodes.size() != n) remove_bare_groups();
    GraphFile graph = number_nodes(graph_, file_, [&](std::size_t offset) { return line_of_offset(text_, offset); });
    if (lacks_default_) graph.warnings.emplace_back("<graph> has no edgedefault; edges are read as undirected");
    return graph;
  }

 private:
  static std::size_t offset_of(pugi::xml_node element) { return static_cast<std::size_t>(element.offset_debug()); }

  [[noreturn]] void fail(std::size_t offset, const std::string& expectation) const {
    throw InputError(file_, line_of_offset(text_, offset), expectation);
  }

  static pugi::xml_attribute find(pugi::xml_node element, const char* name) {
    if (const pugi::xml_attribute plain = element.attribute(name)) return plain;
    return element.find_attribute([&](pugi::xml_attribute one) { return local_name(one.name()) == name; });
  }

  std::string_view require(pugi::xml_node element, const char* name) const {
    if (const pugi::xml_attribute found = find(element, name)) return found.value();
    fail(offset_of(element), std::string("expected an attribute ") + name + " of <" + element.name() + ">");
  }

  // `directed` is the enclosing graph's default; nullopt outside a graph.
  void read_children(pugi::xml_node parent, std::optional<bool> directed, int depth) {
    constexpr int kMaxDepth = 64;
    if (depth > kMaxDepth) fail(offset_of(parent), "expected at most 64 levels of nesting");
    for (const pugi::xml_node element : parent.children()) {
      const std::string name(local_name(element.name()));
      const std::size_t offset = offset_of(element);
      if (name == "data" || name == "key") continue;  // these hold arbitrary XML
      if (name == "hyperedge" || name == "locator") fail(offset, "expected no <" + name + ">: it is not supported");
      if ((name == "node" || name == "edge") && !directed) fail(offset, "expected <" + name + "> inside a <graph>");
      if (name == "node") graph_.nodes.push_back({require(element, "id"), offset});
      if (name == "edge") read_edge(element, directed.value_or(false));
      read_children(element, name == "graph" ? open_graph(element, directed) : directed, depth + 1);
    }
  }

  bool open_graph(pugi::xml_node element, std::optional<bool> outer) {
    const std::string direction = find(element, "edgedefault").value();
    if (!direction.empty() && direction != "directed" && direction != "undirected")
      fail(offset_of(element), "expected edgedefault directed or undirected, found " + direction);
    const bool directed = direction.empty() ? outer.value_or(false) : direction == "directed";
    const std::string_view parent = local_name(element.parent().name());
    if (parent == "node") {
      groups_.insert(require(element.parent(), "id"));
    } else if (parent != "edge") {
      if (std::exchange(has_graph_, true)) fail(offset_of(element), "expected one <graph>");
      graph_.directed = directed;
      lacks_default_ = direction.empty();
    }
    return directed;
  }

  void read_edge(pugi::xml_node element, bool directed) {
    if (const std::string own = find(element, "directed").value(); !own.empty()) {
      directed = own == "true" || own == "1";
      if (!directed && own != "false" && own != "0")
        fail(offset_of(element), "expected directed to be true or false, found " + own);
    }
    graph_.links.push_back({require(element, "source"), require(element, "target"), offset_of(element), directed});
  }

  void remove_bare_groups() {
    for (const DeclaredGraph::Link& link : graph_.links) {
      groups_.erase(link.source);
      groups_.erase(link.target);
    }
    std::erase_if(graph_.nodes, [&](const DeclaredGraph::Node& node) { return groups_.contains(node.id); });
  }

  std::string_view text_;
  std::string_view file_;
  pugi::xml_document document_;
  DeclaredGraph graph_;
  std::unordered_set<std::string_view> groups_;
  bool has_graph_ = false;
  bool lacks_default_ = false;
};

}  // namespace

GraphFile parse_graphml(std::string_view text, std::string_view file, std::uint32_t n) {
  return GraphmlReader(text, file).read(n);
}

}  // namespace parley::sim
