#include "experiment/traces/value_table.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "checker/campaign/hosted_usage.hpp"
#include "experiment/traces/foreign_body.hpp"
#include "experiment/traces/typed_values.hpp"

namespace parley::traces {
namespace {

constexpr int kMaxValueDepth = 32;
constexpr std::size_t kNone = std::string_view::npos;

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(' ');
  return first == kNone ? std::string_view() : text.substr(first, text.find_last_not_of(' ') - first + 1);
}

// The punctuation of a text that lies outside its strings and brackets.
struct Outline {
  std::vector<std::size_t> separators;
  std::size_t colon = kNone;
  std::size_t open = kNone;  // the first pair of brackets
  std::size_t close = kNone;
};

std::size_t end_of_string(std::string_view text, std::size_t quote) {
  std::size_t at = quote + 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2U : 1U;
  return at;
}

// None if brackets or quotes are unbalanced.
std::optional<Outline> outline_of(std::string_view text, bool stops_at_colon = false) {
  Outline outline;
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      at = end_of_string(text, at);
      if (at >= text.size()) return std::nullopt;
    } else if (c == '{' || c == '[') {
      if (depth++ == 0 && outline.open == kNone) outline.open = at;
    } else if (c == '}' || c == ']') {
      if (depth == 0) return std::nullopt;
      if (--depth == 0 && outline.close == kNone) outline.close = at;
    } else if (depth == 0 && (c == ',' || c == ';')) {
      outline.separators.push_back(at);
    } else if (depth == 0 && c == ':' && stops_at_colon) {
      outline.colon = at;
      return outline;
    }
  }
  return depth == 0 ? std::optional(std::move(outline)) : std::nullopt;
}

std::vector<std::string_view> items_of(std::string_view text) {
  std::vector<std::string_view> items;
  if (trimmed(text).empty()) return items;
  std::size_t from = 0;
  const Outline outline = outline_of(text).value_or(Outline{});
  for (const std::size_t separator : outline.separators) {
    items.push_back(trimmed(text.substr(from, separator - from)));
    from = separator + 1;
  }
  items.push_back(trimmed(text.substr(from)));
  return items;
}

ValueLayout parse_layout(std::string_view text) {
  const Outline outline = outline_of(text).value_or(Outline{});
  ValueLayout layout{outline.separators.empty() && outline.open == kNone};
  if (layout.is_leaf) return layout;
  if (outline.separators.empty()) {
    layout.open = text.substr(0, outline.open + 1);
    layout.close = text.substr(outline.close);
    text = text.substr(outline.open + 1, outline.close - outline.open - 1);
  }
  for (const std::string_view item : items_of(text)) {
    const std::size_t colon = outline_of(item, true).value_or(Outline{}).colon;
    const bool has_key = colon != kNone && colon > 0;
    layout.parts.push_back({item.substr(0, has_key ? colon : 0), has_key ? trimmed(item.substr(colon + 1)) : item});
  }
  return layout;
}

ValueLayout find_layout(std::string_view text, const TypedValues* typed) {
  const ValueLayout* known = typed == nullptr ? nullptr : typed->find(text);
  return known != nullptr ? *known : parse_layout(text);
}

std::string_view unquoted(std::string_view text) {
  return text.size() > 2 && text.front() == '"' && text.back() == '"' ? text.substr(1, text.size() - 2) : text;
}

class Abbreviation {
 public:
  Abbreviation(const std::vector<ValueNode>& nodes, std::size_t width) : nodes_(nodes), width_(width) {}

  // Unfolds parts breadth first, each only if it still fits.
  std::string of(ValueId id) {
    unfolded_ = {&nodes_[id]};
    std::string best = render(id);
    std::vector<const ValueNode*> queue = folded_;
    for (std::size_t next = 0; next < queue.size() && best.size() < width_; ++next) {
      unfolded_.push_back(queue[next]);
      if (render(id).size() > width_) {
        unfolded_.pop_back();
        continue;
      }
      best = text_;
      for (const ValueNode* node : folded_)
        if (std::ranges::count(queue, node) == 0) queue.push_back(node);
    }
    return best;
  }

 private:
  const std::string& render(ValueId id) {
    text_.clear();
    folded_.clear();
    append(nodes_[id], true);
    return text_;
  }

  void append_leaf(std::string_view text) {
    if (text.size() <= width_) return void(text_ += text);
    std::size_t end = width_;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80) --end;  // not inside a character
    text_.append(text.substr(0, end)).append("…");
  }

  void append(const ValueNode& node, bool is_named) {
    if (node.is_leaf) return append_leaf(node.text);
    const bool is_record = node.open.size() > 1 && node.open.back() == '{';
    const bool is_wrapper = is_record && node.parts.size() == 1 && node.close.size() == 1;
    if (is_wrapper && !is_named) return append(nodes_[node.parts[0].value], false);
    append_leaf(is_record && !is_named ? "{" : node.open);
    if (!node.parts.empty() && std::ranges::count(unfolded_, &node) == 0) {
      folded_.push_back(&node);
      text_ += "…";
    } else {
      append_parts(node);
    }
    append_leaf(node.close);
  }

  void append_parts(const ValueNode& node) {
    for (const ValuePart& part : node.parts) {
      if (&part != node.parts.data()) text_ += ", ";
      if (text_.size() > width_) return void(text_ += "…");
      if (!part.key.empty()) {
        append_leaf(unquoted(part.key));
        text_ += ": ";
      }
      append(nodes_[part.value], false);
    }
  }

  const std::vector<ValueNode>& nodes_;
  std::size_t width_;
  std::string text_;
  std::vector<const ValueNode*> unfolded_;
  std::vector<const ValueNode*> folded_;  // in `text_`
};

class Comparison {
 public:
  Comparison(const ValueTable& table, std::size_t width) : table_(table), width_(width) {}

  std::vector<Difference> take() { return std::move(found_); }

  void compare(ValueId before, ValueId after, const std::string& path) {
    if (before == after) return;
    const ValueNode& a = table_.nodes()[before];
    const ValueNode& b = table_.nodes()[after];
    const std::size_t known = found_.size();
    // An empty dict has the text of an empty list.
    const bool is_dict = (a.text == "[]" && b.open == "{") || (b.text == "[]" && a.open == "{");
    if (is_dict && is_keyed(a) && is_keyed(b)) {
      compare_by_key(a, b, path);
    } else if (!a.is_leaf && !b.is_leaf && a.open == b.open) {
      constexpr std::size_t kShortList = 32;  // reads better whole
      if (is_keyed(a) && is_keyed(b)) {
        compare_by_key(a, b, path);
      } else if (std::max(a.text.size(), b.text.size()) > kShortList) {
        compare_by_position(a, b, path);
      } else {
        return found_.push_back({path, shown(before), shown(after)});
      }
      if (a.close != b.close) found_.push_back({path, suffix_of(a), suffix_of(b)});
    }
    if (found_.size() == known) found_.push_back({path, shown(before), shown(after)});
  }

 private:
  static bool is_keyed(const ValueNode& node) {
    return std::ranges::none_of(node.parts, [](const ValuePart& part) { return part.key.empty(); });
  }

  // As in "signed by p1".
  static std::string suffix_of(const ValueNode& node) { return std::string(trimmed(node.close.substr(1))); }

  std::string shown(ValueId id) const {
    const std::string text = table_.brief(id, width_);
    return text.empty() ? "\"\"" : text;
  }

  static std::string path_to(const std::string& path, const ValueNode& node, std::string_view key) {
    if (node.open == "{" && !key.starts_with('"')) return path + "[" + std::string(key) + "]";
    return (path.empty() ? path : path + ".") + std::string(unquoted(key));
  }
  static std::string path_to(const std::string& path, const ValueNode& node, std::size_t index) {
    if (!node.parts[index].key.empty()) return path_to(path, node, node.parts[index].key);
    return node.open == "{" ? path : path + "[" + std::to_string(index) + "]";
  }

  void compare_by_key(const ValueNode& a, const ValueNode& b, const std::string& path) {
    std::unordered_map<std::string_view, ValueId> left;
    for (const ValuePart& part : a.parts) left.emplace(part.key, part.value);
    const bool is_wrapper = a.open.size() > 1 && a.parts.size() == 1 && b.parts.size() == 1;
    for (const ValuePart& part : b.parts) {
      const auto old = left.find(part.key);
      if (old == left.end()) {
        found_.push_back({path_to(path, b, part.key), "", shown(part.value)});
        continue;
      }
      // The only field of a wrapper adds nothing to a path, unless no other name follows or precedes it.
      const bool is_implied = is_wrapper && (!path.empty() || table_.nodes()[part.value].open.size() > 1);
      if (old->second != part.value) compare(old->second, part.value, is_implied ? path : path_to(path, b, part.key));
      left.erase(old);
    }
    for (const ValuePart& part : a.parts)
      if (left.erase(part.key) > 0) found_.push_back({path_to(path, a, part.key), shown(part.value), ""});
  }

  // By position in `node`: whether `other` lacks the element.
  static std::vector<bool> unmatched(const ValueNode& node, const ValueNode& other) {
    std::unordered_map<ValueId, std::size_t> copies;
    for (const ValuePart& part : other.parts) ++copies[part.value];
    std::vector<bool> lacks(node.parts.size());
    for (std::size_t at = 0; at < node.parts.size(); ++at) {
      std::size_t& left = copies[node.parts[at].value];
      lacks[at] = left == 0;
      if (left > 0) --left;
    }
    return lacks;
  }

  void compare_by_position(const ValueNode& a, const ValueNode& b, const std::string& path) {
    if (a.parts.size() == b.parts.size()) {
      for (std::size_t at = 0; at < a.parts.size(); ++at)
        if (a.parts[at].value != b.parts[at].value) compare(a.parts[at].value, b.parts[at].value, path_to(path, b, at));
      return;
    }
    std::vector<bool> is_added = unmatched(b, a);
    const std::vector<bool> is_removed = unmatched(a, b);
    for (std::size_t at = 0; at < a.parts.size(); ++at) {
      if (!is_removed[at]) continue;
      if (a.open != "{" && at < b.parts.size() && is_added[at]) {  // replaced in its place
        is_added[at] = false;
        compare(a.parts[at].value, b.parts[at].value, path_to(path, b, at));
      } else {
        found_.push_back({path_to(path, a, at), shown(a.parts[at].value), ""});
      }
    }
    for (std::size_t at = 0; at < b.parts.size(); ++at)
      if (is_added[at]) found_.push_back({path_to(path, b, at), "", shown(b.parts[at].value)});
  }

  const ValueTable& table_;
  std::size_t width_;
  std::vector<Difference> found_;
};

}  // namespace

ValueId ValueTable::add(std::string_view text, int depth) {
  if (const auto known = ids_.find(text); known != ids_.end()) return known->second;
  const ValueLayout layout = depth < kMaxValueDepth ? find_layout(text, typed_) : ValueLayout{};
  ValueNode node{text, layout.is_leaf, layout.open, layout.close};
  for (const ValueLayout::Part& part : layout.parts) {
    node.parts.push_back({part.key, add(part.text, depth + 1)});
    node.height = std::max(node.height, nodes_[node.parts.back().value].height + 1);
  }
  if (node.height > kMaxValueDepth) node = {text};
  const auto id = static_cast<ValueId>(nodes_.size());
  nodes_.push_back(std::move(node));
  ids_.emplace(text, id);
  return id;
}

ValueId ValueTable::add_state(std::string_view text) {
  if (text.starts_with("MixedState{honest: "))
    if (const ValueLayout wrapper = find_layout(text, typed_); !wrapper.parts.empty())
      text = wrapper.parts.front().text;
  if (faults::hosted_keeps_nodes) text = own_texts_.emplace_front(without_fields_from(text, "fingerprint"));
  return add(text);
}

std::string ValueTable::brief(ValueId id, std::size_t width) const {
  return Abbreviation(nodes_, width).of(id);
}

std::vector<Difference> ValueTable::compare(ValueId before, ValueId after, std::size_t width) const {
  Comparison comparison(*this, width);
  comparison.compare(before, after, "");
  return comparison.take();
}

std::string brief(std::string_view text, std::size_t width, const TypedValues* typed) {
  ValueTable table(typed);
  return table.brief(table.add(text), width);
}

std::string without_fields_from(std::string_view text, std::string_view field) {
  std::string_view kept = text;
  const ValueLayout layout = parse_layout(text);
  for (const ValueLayout::Part& part : layout.parts)
    if (part.key == field) kept = text.substr(0, static_cast<std::size_t>(part.key.data() - text.data()));
  if (kept.size() == text.size()) return std::string(text);
  return std::string(kept.substr(0, kept.find_last_not_of(", ") + 1)) + "}";
}

std::string_view kind_of(std::string_view text) {
  constexpr std::string_view kType = "\"type\":";
  constexpr std::size_t kLongest = 64;
  if (const std::string_view type = body_type(text); !type.empty()) return type.substr(0, kLongest);
  if (const std::size_t type = text.starts_with('{') ? text.find(kType) : kNone; type != kNone) {
    const std::string_view rest = trimmed(text.substr(type + kType.size()));
    if (rest.size() > 1 && rest[0] == '"' && rest[1] != '"')
      return rest.substr(1, std::min(end_of_string(rest, 0) - 1, kLongest));
  }
  const std::string_view name = text.substr(0, std::min(text.find_first_of("{[( :,\""), kLongest));
  return name.empty() || name.find_first_of("-0123456789") == 0 ? "value" : name;
}

std::string to_line(const Difference& difference, bool is_contrast) {
  const std::string place = difference.path.empty() ? "" : difference.path + ": ";
  if (is_contrast) {
    const auto side = [](const std::string& text) { return text.empty() ? "absent" : text; };
    return place + side(difference.before) + " vs " + side(difference.after);
  }
  if (difference.before.empty()) return place + "added " + difference.after;
  if (difference.after.empty()) return place + "removed " + difference.before;
  return place + difference.before + " -> " + difference.after;
}

}  // namespace parley::traces
