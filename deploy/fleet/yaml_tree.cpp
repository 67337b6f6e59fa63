#include "deploy/fleet/yaml_tree.hpp"

#include <fmt/format.h>
#include <map>
#include <set>
#include <span>
#include <yaml.h>

#include "support/error.hpp"

namespace parley::deploy::hosts {
namespace {

class YamlReader {
 public:
  YamlReader(std::string_view text, const std::string& file) : file_(file) {
    if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  }
  ~YamlReader() {
    yaml_document_delete(&document_);
    yaml_parser_delete(&parser_);
  }
  YamlReader(const YamlReader&) = delete;
  YamlReader& operator=(const YamlReader&) = delete;

  YamlNode read() {
    YamlNode root = next_document();
    if (const YamlNode more = next_document(); more.kind != Kind::kNull) fail(more.line, "one YAML document");
    return root;
  }

 private:
  using Kind = YamlNode::Kind;

  [[noreturn]] void fail(std::size_t line, const std::string& expected) const {
    throw InputError(file_, fmt::format("line {}", line), "expected " + expected);
  }

  YamlNode next_document() {
    yaml_document_delete(&document_);
    if (yaml_parser_load(&parser_, &document_) == 0)
      fail(parser_.problem_mark.line + 1,
           fmt::format("YAML: {}", parser_.problem != nullptr ? parser_.problem : "no memory"));
    return yaml_document_get_root_node(&document_) == nullptr ? YamlNode() : convert(1, 0);
  }

  // Aliases can make a short text endless or huge.
  YamlNode convert(int index, int depth) {
    constexpr int kDeepest = 100;
    constexpr std::size_t kMostBytes = std::size_t{64} << 20;
    static const std::set<std::string_view> nulls{"", "~", "null", "Null", "NULL"};
    const yaml_node_t& from = *yaml_document_get_node(&document_, index);
    YamlNode node{.line = from.start_mark.line + 1};
    bytes_ += sizeof node;
    if (depth > kDeepest || bytes_ > kMostBytes)
      fail(node.line, "at most 100 levels and 64 MiB, with aliases expanded");
    if (from.type == YAML_SCALAR_NODE) {
      node.text.assign(reinterpret_cast<const char*>(from.data.scalar.value), from.data.scalar.length);
      bytes_ += node.text.size();
      if (from.data.scalar.style != YAML_PLAIN_SCALAR_STYLE || !nulls.contains(node.text))
        node.kind = *from.tag == '!' ? Kind::kTagged : Kind::kScalar;
    } else if (from.type == YAML_SEQUENCE_NODE) {
      node.kind = Kind::kList;
      for (const int item : std::span(from.data.sequence.items.start, from.data.sequence.items.top))
        node.children.push_back(convert(item, depth + 1));
    } else {
      node.kind = Kind::kMapping;
      node.children = members_of({from.data.mapping.pairs.start, from.data.mapping.pairs.top}, depth + 1);
    }
    return node;
  }

  std::vector<YamlNode> members_of(std::span<const yaml_node_pair_t> pairs, int depth) {
    std::vector<YamlNode> members;
    std::map<std::string, std::size_t> positions;
    const auto merge = [&](YamlNode& mapping) {
      if (mapping.kind != Kind::kMapping) fail(mapping.line, "a mapping to merge");
      for (YamlNode& member : mapping.children)
        if (positions.emplace(member.key, members.size()).second) members.push_back(std::move(member));
    };
    for (const yaml_node_pair_t& pair : pairs) {
      const YamlNode key = convert(pair.key, depth);
      YamlNode value = convert(pair.value, depth);
      value.key = key.text;
      value.line = key.line;
      if (key.text == "<<") {
        for (YamlNode& mapping : value.kind == Kind::kList ? std::span(value.children) : std::span(&value, 1))
          merge(mapping);
      } else {
        const auto [position, is_new] = positions.emplace(key.text, members.size());
        (is_new ? members.emplace_back() : members[position->second]) = std::move(value);
      }
    }
    return members;
  }

  const std::string& file_;
  yaml_parser_t parser_{};
  yaml_document_t document_{};
  std::size_t bytes_ = 0;
};

}  // namespace

YamlNode parse_yaml(std::string_view text, const std::string& file) {
  return text.empty() ? YamlNode() : YamlReader(text, file).read();
}

}  // namespace parley::deploy::hosts
