#include "experiment/traces/typed_values.hpp"

#include <utility>

#include "protocols/core/print.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::traces {

void TypedValues::add(reflect::ConstRef value) {
  constexpr std::size_t kMostBytes = std::size_t{32} << 20;
  if (bytes_ >= kMostBytes) return;
  std::string text = reflect::text_of(value);
  if (layouts_.contains(text)) return;
  bytes_ += text.size();
  add(value, texts_.emplace_back(std::move(text)));
}

const ValueLayout* TypedValues::find(std::string_view text) const {
  const auto found = layouts_.find(text);
  return found == layouts_.end() ? nullptr : &found->second;
}

const ValueLayout& TypedValues::add(reflect::ConstRef value, std::string_view text) {
  if (const ValueLayout* known = find(text)) return *known;
  return layouts_.emplace(text, layout_of(value, text)).first->second;
}

ValueLayout TypedValues::layout_of(reflect::ConstRef value, std::string_view text) {
  const reflect::Type& type = *value.type;
  ValueLayout layout;
  switch (type.kind) {
    case reflect::Kind::kOptional:
    case reflect::Kind::kVariant:
    case reflect::Kind::kErased:
      reflect::for_each_part(value, [&](reflect::ConstRef content) { layout = layout_of(content, text); });
      return layout;
    case reflect::Kind::kSigned: {
      const reflect::ConstRef statement = reflect::Fields(value)[0];
      const std::size_t size = reflect::text_of(statement).size();
      layout = add(statement, text.substr(0, size));
      if (layout.close.empty()) return {};
      layout.close = text.substr(size - layout.close.size());
      return layout;
    }
    default:
      break;
  }
  if (!text.ends_with('}') && !text.ends_with(']')) return layout;  // also an array that is shown as its digest
  const std::size_t open = type.kind == reflect::Kind::kStruct ? type.name.size() + 1 : 1;
  if (open >= text.size()) return layout;
  if (type.kind == reflect::Kind::kSequence && type.name == "dict" && type.count(value.data) > 0) {
    layout = {false, "{", "}", parts_of(value, text.substr(open))};
    for (ValueLayout::Part& entry : layout.parts)
      if (const ValueLayout* pair = find(entry.text); pair != nullptr && pair->parts.size() == 2 && pair->open == "[")
        entry = {pair->parts[0].text, pair->parts[1].text};
    return layout;
  }
  return {false, text.substr(0, open), text.substr(text.size() - 1), parts_of(value, text.substr(open))};
}

std::vector<ValueLayout::Part> TypedValues::parts_of(reflect::ConstRef value, std::string_view inside) {
  const reflect::Type& type = *value.type;
  const bool is_map = type.kind == reflect::Kind::kOrdered && type.parts.size() == 2;
  const auto take = [&](std::size_t size) {
    constexpr std::size_t kSeparator = 2;  // ", " or ": "
    return std::exchange(inside, inside.substr(std::min(size + kSeparator, inside.size()))).substr(0, size);
  };
  std::vector<ValueLayout::Part> parts;
  std::string_view key;
  std::size_t count = 0;
  const auto add_part = [&](reflect::ConstRef part) {
    const std::size_t index = count++;
    if (part.type->is_added && part.type->count(part.data) == 0) return;
    if (type.kind == reflect::Kind::kStruct) key = take(type.names[index].size());
    const std::string_view text = take(reflect::text_of(part).size());
    if (is_map && index % 2 == 0) return void(key = text);
    add(part, text);
    parts.push_back({key, text});
  };
  if (type.kind == reflect::Kind::kProcessSet)
    reflect::as<ProcessSet>(value).for_each([&](ProcessId id) { add_part(reflect::const_ref(id)); });
  reflect::for_each_part(value, add_part);
  return parts;
}

}  // namespace parley::traces
