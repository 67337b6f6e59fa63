#include "targets/foreign/workloads/client.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "targets/foreign/workloads/logs.hpp"
#include "targets/foreign/workloads/transactions.hpp"

namespace parley::foreign {
namespace {

// In the order of Function.
constexpr std::array<std::string_view, 11> kResultNames{"echo", "id",     "",     "value", "",       "",
                                                        "txn",  "offset", "msgs", "",      "offsets"};

Function draw_function(const Instance& instance, bool is_final, Choices& choices) {
  constexpr std::array kOnRegisters{Function::write, Function::read, Function::read, Function::write, Function::cas};
  if (instance.workload == Workload::kEcho) return Function::echo;
  if (instance.workload == Workload::kUniqueIds) return Function::generate;
  if (instance.workload == Workload::kKafka) return Function::send;
  if (instance.has_transactions()) return Function::txn;
  if (instance.workload == Workload::kLinKv) return kOnRegisters[choices.choose(kOnRegisters.size())];
  return is_final || choices.choose(2) == 1 ? Function::read : Function::add;
}

std::int64_t draw_key(std::uint32_t count, Choices& choices) {
  if (count == 2) return choices.choose(4) == 3 ? 1 : 0;  // uneven, for more contention
  return static_cast<std::int64_t>(choices.choose(count));
}

// Unique values hide nodes that mistake an equal request for a retry, or mishandle a cas that changes nothing.
void repeat_values(Request& request, Choices& choices) {
  constexpr std::uint64_t kOneIn = 3;
  constexpr std::uint64_t kCommonValues = 3;
  if (request.function == Function::read || request.id == 0 || choices.choose(kOneIn) != kOneIn - 1) return;
  const bool keeps_value = request.function == Function::cas && choices.choose(2) == 0;
  request.repeated = keeps_value ? request.operand : static_cast<std::int64_t>(choices.choose(kCommonValues));
}

std::int64_t draw_delta(const Instance& instance, std::int64_t id, Choices& choices) {
  const bool may_be_zero = instance.is_thorough() && id != 0;
  const auto size = static_cast<std::int64_t>((1 + choices.choose(may_be_zero ? 6 : 5)) % 6);
  return instance.workload == Workload::kPnCounter && choices.choose(2) == 1 ? -size : size;
}

}  // namespace

std::string_view type_of(Workload workload, Function function) {
  constexpr std::array<std::string_view, 11> kTypes{"echo",
                                                    "generate",
                                                    "add",
                                                    "read",
                                                    "write",
                                                    "cas",
                                                    "txn",
                                                    "send",
                                                    "poll",
                                                    "commit_offsets",
                                                    "list_committed_offsets"};
  if (workload == Workload::kBroadcast && function == Function::add) return "broadcast";
  return kTypes[static_cast<std::size_t>(function)];
}

std::string_view result_name(Workload workload, Function function) {
  if (workload == Workload::kBroadcast && function == Function::read) return "messages";
  return kResultNames[static_cast<std::size_t>(function)];
}

bool is_definite_error(std::int64_t code) {
  constexpr std::array<std::int64_t, 9> kDefiniteErrors{1, 10, 11, 12, 14, 20, 21, 22, 30};
  return std::ranges::count(kDefiniteErrors, code) > 0;
}

std::vector<Function> functions_of(Workload workload) {
  using enum Function;
  if (workload == Workload::kEcho) return {echo};
  if (workload == Workload::kUniqueIds) return {generate};
  if (workload == Workload::kLinKv) return {read, write, cas};
  if (workload == Workload::kKafka) return {send, poll, commit_offsets, list_committed_offsets};
  return has_transactions(workload) ? std::vector{txn} : std::vector{read, add};
}

std::string echo_text(const Request& request) {
  return "Please echo " + std::to_string(request.id);
}

std::string body_of(Workload workload, Numbering numbering, const Request& request) {
  std::string body =
      fmt::format(R"({{"type":"{}","msg_id":{})", type_of(workload, request.function), numbering.msg_id(request.id));
  const auto add = [&](std::string_view name, std::int64_t value) { body += fmt::format(",\"{}\":{}", name, value); };
  if (request.function == Function::echo) body += ",\"echo\":" + json_string(echo_text(request));
  if (workload == Workload::kLinKv) add("key", request.key);
  if (request.function == Function::write) add("value", request.written());
  if (request.function == Function::cas) {
    add("from", request.operand);
    add("to", request.written());
  }
  if (request.function == Function::send) body += fmt::format(R"(,"key":"{}","msg":{})", request.key, request.id);
  if (request.argument) {
    const char* const of_logs = request.function == Function::list_committed_offsets ? "keys" : "offsets";
    body += fmt::format(",\"{}\":{}", request.function == Function::txn ? "txn" : of_logs, *request.argument);
  }
  if (request.function == Function::add) {
    const bool is_set = workload == Workload::kBroadcast || workload == Workload::kGSet;
    const std::string_view element = workload == Workload::kBroadcast ? "message" : "element";
    add(is_set ? element : "delta", is_set ? request.id : request.operand);
  }
  return body += '}';
}

Reply read_reply(Workload workload, std::string_view body) {
  Reply reply;
  reply.may_report_state = workload == Workload::kLinKv || !has_keys(workload);
  const std::vector<Function> functions = functions_of(workload);
  const auto result_of = [workload](Function function) { return result_name(workload, function); };
  for_each_member(body, [&](std::string_view name, std::string_view value) {
    if (name == "type") {
      reply.type = value;
    } else if (name == "in_reply_to") {
      reply.in_reply_to = integer_of(value);
    } else if (name == "msg_id") {
      reply.msg_id = value;
    } else if (const auto function = std::ranges::find(functions, name, result_of);
               !name.empty() && function != functions.end()) {
      if (!reply.result.empty() && name != reply.result_member) reply.other_member = reply.result_member;
      reply.result_member = result_of(*function);
      reply.result = value;
    } else {
      if (name == "code") reply.code = value;
      reply.other_member = name;
    }
  });
  return reply;
}

std::string check_members(const Reply& reply, bool has_result) {
  if (!reply.msg_id.empty() && !integer_of(reply.msg_id)) return "expected an integer msg_id, or none";
  if (!reply.other_member && (has_result || reply.result.empty())) return {};
  return fmt::format("the member \"{}\" is not allowed in this reply",
                     excerpt(reply.other_member.value_or(std::string(reply.result_member)), 40));
}

// Maelstrom has no schema for init_ok.
std::string check_setup_reply(std::string_view body, bool is_init) {
  const Reply reply = read_reply(Workload::kBroadcast, body);
  const std::int64_t asked = is_init ? 1 : 2;
  std::string problem = is_init ? "" : check_members(reply, false);
  if (reply.in_reply_to != asked) problem = fmt::format("expected in_reply_to {}, the request's msg_id", asked);
  if (problem.empty()) return problem;
  return fmt::format("answered {} with {}: {}", is_init ? "init" : "topology", excerpt(body), problem);
}

std::int64_t requests_per_key(const Instance& instance) {
  const std::int64_t writes = instance.settings.max_writes_per_key;
  if (instance.has_transactions())
    return std::max<std::int64_t>(4 * writes / (instance.settings.max_txn_length + 1), 1);
  return instance.workload == Workload::kKafka ? 8 * writes / 3 : 40;
}

void make_reread(const Instance& instance, std::int64_t key, std::int64_t offset, Request& request) {
  request.make_read_of(key);
  if (instance.has_transactions()) {
    request.function = Function::txn;
    request.argument = fmt::format(R"([["r",{},null]])", key);
  } else if (instance.workload == Workload::kKafka) {
    request.function = Function::poll;
    request.argument = fmt::format(R"({{"{}":{}}})", key, offset);
  }
}

double least_timeout_milliseconds(const Settings& settings) {
  return std::max(settings.availability > 0 ? kPatienceMilliseconds : 1000, 10 * settings.latency);
}

Request Client::next(const Instance& instance, std::int64_t first_key, bool is_final, Choices& choices) {
  const std::uint32_t targets = instance.correct_nodes();
  const bool asks_all = is_final && !instance.has_keys();
  // Where each reply has a deadline, clients must not crowd at one node by chance.
  const bool roams = instance.settings.availability == 0 || instance.roster.clients < targets;
  // A consumer must start over at another node, which may not have its offsets yet.
  const std::uint64_t stay = instance.workload == Workload::kKafka ? 32 : 4;
  const std::uint32_t previous = node;
  if (issued == 0) {
    node = index;
  } else if (asks_all || !is_served || (roams && choices.choose(stay) == stay - 1)) {
    node += asks_all || targets < 3 ? 1 : 1 + static_cast<std::uint32_t>(choices.choose(targets - 1));
  }
  node %= targets;
  is_served = false;
  const Numbering numbering = Numbering::of(instance);
  const std::int64_t id = numbering.nth_id(index, issued++);
  awaited = numbering.msg_id(id);
  Request request{draw_function(instance, is_final, choices), id, instance.correct_node(node), {}, 0, 0, {}, is_final};
  if (instance.has_transactions()) request.argument = draw_transaction(instance, id, first_key, choices);
  if (instance.workload == Workload::kKafka)
    draw_log_request(instance, first_key, positions && node == previous ? *positions : positions.emplace(), request,
                     choices);
  // Nodes confuse 0 with no value, so it is always stored.
  if (id == 0 && !is_final && (instance.is_thorough() ? instance.converges() : instance.has_sets()))
    request.function = Function::add;
  if (id == 0 && instance.workload == Workload::kLinKv) request.function = Function::write;
  if (instance.workload == Workload::kLinKv) request.key = first_key + draw_key(instance.settings.key_count, choices);
  if (request.function == Function::cas) request.operand = last_value;
  if (instance.workload == Workload::kLinKv && instance.is_thorough()) repeat_values(request, choices);
  if (request.function == Function::write) last_value = request.written();
  if (request.function == Function::add && instance.has_counter()) request.operand = draw_delta(instance, id, choices);
  return request;
}

bool Client::accept(const Reply& reply) {
  if (awaited == 0 || reply.in_reply_to != awaited) return false;
  awaited = 0;
  is_served = reply.is_served();
  if (positions && reply.result_member == "msgs") advance_positions(*positions, reply.result);
  last_value = integer_of(reply.result).value_or(last_value);
  return true;
}

}  // namespace parley::foreign
