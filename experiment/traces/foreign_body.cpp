#include "experiment/traces/foreign_body.hpp"

#include "experiment/traces/value_table.hpp"

namespace parley::traces {
namespace {

std::string_view without_quotes(std::string_view text) {
  return text.size() >= 2 && text.starts_with('"') && text.ends_with('"') ? text.substr(1, text.size() - 2) : text;
}

// The names and values of the body's members.
std::vector<std::pair<std::string_view, std::string_view>> body_members(std::string_view text) {
  if (!text.starts_with("Message{body: \"{") && !text.starts_with("Response{body: \"{")) return {};
  const std::size_t begin = text.find('"') + 1;
  ValueTable table;
  const ValueId body = table.add(text.substr(begin, text.rfind("}\"") + 1 - begin));
  std::vector<std::pair<std::string_view, std::string_view>> members;
  for (const ValuePart& part : table.nodes()[body].parts)
    members.emplace_back(without_quotes(part.key), table.nodes()[part.value].text);
  return members;
}

}  // namespace

std::string_view body_type(std::string_view text) {
  for (const auto& [name, value] : body_members(text))
    if (name == "type") return without_quotes(value);
  return {};
}

std::string with_body_type(std::string_view text) {
  std::string type;
  std::string members;
  const auto add = [&](std::string_view name, std::string_view value) {
    members.append(members.empty() ? "" : ", ").append(name).append(": ") += value;
  };
  for (const auto& [name, value] : body_members(text))
    name == "type" ? void(type = without_quotes(value)) : add(name, value);
  if (type.empty()) return std::string(text);
  // All services share one process, so only the envelope tells them apart.
  for (const std::string service : {"lin-kv", "seq-kv", "lww-kv", "lin-tso"})
    if (text.ends_with("dest: \"" + service + "\"}")) add("dest", service);
  return type + '{' + members + '}';
}

}  // namespace parley::traces
