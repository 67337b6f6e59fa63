#include "net/foreign/services.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

constexpr std::uint64_t kSeqWindow = 32;  // how many past states seq-kv may expose

struct Call {
  std::string type;
  std::map<std::string, std::string, std::less<>> fields;

  bool has(std::string_view name) const { return fields.contains(name); }
};

std::string error_members(int code, std::string_view text) {
  return fmt::format(R"("type":"error","code":{},"text":{})", code, json_string(text));
}

// Applies the call to a register, whose value is empty if the key is absent. Returns the members of the reply.
std::string access_register(const Call& call, std::string& value) {
  const bool creates = call.has("create_if_not_exists") && call.fields.at("create_if_not_exists") == "true";
  if (call.type == "write") {
    value = call.fields.at("value");
    return R"("type":"write_ok")";
  }
  if (value.empty() && !(call.type == "cas" && creates)) return error_members(20, "key does not exist");
  if (call.type == "read") return R"("type":"read_ok","value":)" + value;
  if (!value.empty() && value != call.fields.at("from"))
    return error_members(22, fmt::format("current value {} is not {}", value, call.fields.at("from")));
  value = call.fields.at("to");
  return R"("type":"cas_ok")";
}

// A call that changes nothing may be ordered at any time since the caller's previous one. Others happen now.
std::string access_seq(Services& services, const Call& call, const std::string& caller, Choices& choices) {
  std::uint64_t& seen = services.seq_seen[caller];
  std::vector<Version>& versions = services.seq[call.fields.at("key")];
  seen = services.seq_time - choices.choose(std::min(services.seq_time - seen + 1, kSeqWindow));
  const auto later = std::ranges::upper_bound(versions, seen, {}, &Version::time);
  const std::string past = later == versions.begin() ? "" : std::prev(later)->value;
  std::string value = past;
  std::string reply = access_register(call, value);
  if (value == past) return reply;
  value = versions.empty() ? "" : versions.back().value;
  reply = access_register(call, value);
  seen = ++services.seq_time;
  versions.push_back({seen, value});
  if (versions.size() > kSeqWindow) versions.erase(versions.begin());
  return reply;
}

std::string access_lww(Services& services, const Call& call, Choices& choices) {
  std::array<Version, 2>& replicas = services.lww[call.fields.at("key")];
  if (choices.choose(2) == 0) replicas.fill(Version(replicas[replicas[0].time < replicas[1].time ? 1 : 0]));
  Version& replica = replicas[choices.choose(2)];
  std::string reply = access_register(call, replica.value);
  if (reply.ends_with("_ok\"") && call.type != "read") replica.time = ++services.lww_time;
  return reply;
}

std::string answer_call(Services& services, const Message& request, const Call& call, Choices& choices) {
  const bool is_oracle = request.dest == "lin-tso";
  if (is_oracle && call.type == "ts") return fmt::format(R"("type":"ts_ok","ts":{})", services.next_timestamp++);
  if (is_oracle || (call.type != "read" && call.type != "write" && call.type != "cas"))
    return error_members(10, fmt::format("{} does not support the type {}", request.dest, excerpt(call.type, 40)));
  if (request.dest == "seq-kv") return access_seq(services, call, request.src, choices);
  if (request.dest == "lww-kv") return access_lww(services, call, choices);
  return access_register(call, services.lin[call.fields.at("key")]);
}

}  // namespace

Message serve(Services& services, const Message& request, Choices& choices) {
  // Absent fields are null, as in Maelstrom: Go's client library omits empty ones.
  Call call{{}, {{"key", "null"}, {"value", "null"}, {"from", "null"}, {"to", "null"}}};
  for_each_member(request.body, [&](std::string_view name, std::string_view value) {
    if (name == "type") call.type = string_of(value).value_or("");
    call.fields[std::string(name)] = canonical(value);
  });
  std::string body = "{" + answer_call(services, request, call, choices);
  if (call.has("msg_id")) body += ",\"in_reply_to\":" + call.fields.at("msg_id");
  return {body + "}", request.dest, request.src};
}

}  // namespace parley::foreign
