// Canonical's libraft 0.15.0, unchanged, as a deterministic node for the lin-kv workload. Every request, reads
// included, goes through the log. See docs/libraries.md for the commands.
#include <iostream>
#include <limits>
#include <map>
#include <memory>
#include <stdexcept>

#include "parley_io.hpp"

namespace libraft_node {
namespace {

json error_body(int code) {
  return {{"type", "error"}, {"code", code}};
}

struct Arguments {
  bool checks_acks = false;
  bool mends_acks = false;
  bool checks_commits = false;
};

class Server {
 public:
  Server(const json& start, Arguments arguments)
      : io_(start), name_(start["node_id"]), names_(start["node_ids"]), arguments_(arguments) {}

  // Returns the lines to print.
  std::string step(const json& message) {
    const json& body = message["body"];
    const std::string src = message["src"];
    const raft_index committed = raft_.commit_index;
    io_.now = message["now"];
    io_.done = {{"type", "done"}};
    if (src == "parley") {
      body["type"] == "start" ? start() : io_.on_timer(body["name"]);
    } else {
      io_.id_of(src) > names_.size() ? request(src, body) : io_.on_message(src, body);
    }
    io_.complete_sends();
    if (raft_state(&raft_) == RAFT_UNAVAILABLE) throw std::runtime_error("libraft has shut down");
    if (raft_state(&raft_) == RAFT_LEADER) claim("leader of term " + std::to_string(raft_.current_term), name_);
    if (arguments_.checks_commits && raft_state(&raft_) == RAFT_LEADER) claim_committed_since(committed);
    if (arguments_.mends_acks && body["type"] == "append_entries") mend_acks(body);
    if (arguments_.checks_acks)
      for (const auto& [dest, sent] : io_.outbox) claim_replicated(sent);
    io_.done["state"] = {{"role", std::array{"", "follower", "candidate", "leader"}.at(raft_.state)},
                         {"term", raft_.current_term},
                         {"uncommitted", raft_last_index(&raft_) - raft_.commit_index},
                         {"disk_requests", io_.disk_requests()}};
    io_.outbox.emplace_back("parley", std::move(io_.done));
    std::string lines;
    for (auto& [dest, sent] : std::exchange(io_.outbox, {}))
      lines += json{{"src", name_}, {"dest", dest}, {"body", std::move(sent)}}.dump() + "\n";
    return lines;
  }

 private:
  struct Call {
    struct raft_apply apply;
    Server* server;
    std::string client;
    json id;
  };

  void require_success(int status) {
    if (status != 0) throw std::runtime_error(std::string(raft_strerror(status)) + ": " + raft_errmsg(&raft_));
  }

  void start() {
    machine_.version = 1;
    machine_.data = this;
    machine_.apply = [](raft_fsm* machine, const raft_buffer* buffer, void** result) {
      const auto* text = static_cast<const char*>(buffer->base);
      *result = &static_cast<Server*>(machine->data)->apply(json::parse(text, text + buffer->len));
      return 0;
    };
    require_success(raft_init(&raft_, &io_.table, &machine_, io_.id_of(name_), name_.c_str()));
    raft_set_heartbeat_timeout(&raft_, 60);
    raft_set_election_timeout(&raft_, 120);
    raft_set_snapshot_threshold(&raft_, std::numeric_limits<unsigned>::max());
    raft_configuration configuration{};
    for (const std::string& name : names_)
      require_success(raft_configuration_add(&configuration, io_.id_of(name), name.c_str(), RAFT_VOTER));
    if (const int status = raft_bootstrap(&raft_, &configuration); status != RAFT_CANTBOOTSTRAP)
      require_success(status);
    require_success(raft_start(&raft_));
  }

  void claim(const std::string& key, const json& value) { io_.done["claims"][key] = value; }

  // A leader commits by counting acknowledgements, so one for an index must be about the leader's entry there
  // (matchIndex in Figure 2 of the Raft paper). This fails long before a client sees the harm.
  void claim_replicated(const json& body) {
    const auto key = [&](raft_index index) {
      return "entry " + std::to_string(index) + " in term " + body["term"].dump();
    };
    if (body["type"] == "append_entries") {
      raft_index index = body["prev_log_index"];
      for (const json& entry : body["entries"]) claim(key(++index), entry);
    }
    if (body["type"] == "append_entries_result" && body["rejected"] == 0 && body["last_log_index"] > 0)
      claim(key(body["last_log_index"]), io_.stored_entry(body["last_log_index"]));
  }

  // Works around that bug, so that a campaign gets past it: an answer covers no more than its request.
  void mend_acks(const json& request) {
    const raft_index covered = request["prev_log_index"].get<raft_index>() + request["entries"].size();
    for (auto& [dest, sent] : io_.outbox)
      if (sent["type"] == "append_entries_result" && sent["rejected"] == 0 && sent["last_log_index"] > covered)
        sent["last_log_index"] = covered;
  }

  // Counting replicas commits only an entry of the leader's own term (Figure 2, the last rule for leaders).
  void claim_committed_since(raft_index before) {
    const bool has_committed =
        names_.size() > 1 && raft_.commit_index > before && raft_.commit_index <= raft_.last_stored;
    claim("term of what the leader of term " + std::to_string(raft_.current_term) + " commits",
          has_committed ? io_.stored_entry(raft_.commit_index)[0] : json(raft_.current_term));
  }

  void reply(const Call& call, json body) {
    body["in_reply_to"] = call.id;
    io_.outbox.emplace_back(call.client, std::move(body));
  }

  void request(const std::string& client, const json& body) {
    constexpr int kUnavailable = 11;
    constexpr int kIndefinite = 13;
    Call& call = calls_.emplace_back(Call{{}, this, client, body["msg_id"]});
    call.apply.data = &call;
    const raft_buffer command = buffer_of(body.dump());
    const int refusal =
        raft_apply(&raft_, &call.apply, &command, 1, [](struct raft_apply* applied, int status, void* result) {
          const Call& finished = *static_cast<Call*>(applied->data);
          finished.server->reply(finished, status == 0 ? *static_cast<json*>(result) : error_body(kIndefinite));
        });
    if (refusal != 0) reply(call, error_body(refusal == RAFT_NOTLEADER ? kUnavailable : kIndefinite));
  }

  json& apply(const json& command) {
    constexpr int kNoKey = 20;
    constexpr int kPreconditionFailed = 22;
    claim("entry " + std::to_string(raft_last_applied(&raft_) + 1), command);
    const std::string type = command["type"];
    json& value = values_[command["key"].dump()];
    if (type != "write" && value.is_null()) return result_ = error_body(kNoKey);
    if (type == "cas" && value != command["from"]) return result_ = error_body(kPreconditionFailed);
    result_ = {{"type", type + "_ok"}};
    if (type == "read") result_["value"] = value;
    if (type != "read") value = command[type == "cas" ? "to" : "value"];
    return result_;
  }

  Arena arena_;
  ParleyIo io_;
  std::string name_;
  std::vector<std::string> names_;
  Arguments arguments_;
  raft_fsm machine_{};
  raft raft_{};
  std::deque<Call> calls_;
  std::map<std::string, json> values_;
  json result_;
};

}  // namespace
}  // namespace libraft_node

int main(int argc, char** argv) {
  using libraft_node::json;
  std::vector<std::string> words(argv + 1, argv + argc);
  const auto take = [&](const char* word) { return std::erase(words, word) > 0; };
  const libraft_node::Arguments arguments{take("acks"), take("mend"), take("commits")};
  if (!words.empty()) {
    std::cerr << "usage: libraft_node [acks] [mend] [commits]\n";
    return 2;
  }
  std::ios::sync_with_stdio(false);
  std::unique_ptr<libraft_node::Server> server;
  for (std::string line; std::getline(std::cin, line);) {
    const json message = json::parse(line);
    const json& body = message["body"];
    if (body["type"] == "init") {
      const json answer{{"type", "init_ok"}, {"in_reply_to", body["msg_id"]}, {"parley", 1}};
      std::cout << json{{"src", message["dest"]}, {"dest", message["src"]}, {"body", answer}} << '\n' << std::flush;
      continue;
    }
    if (body["type"] == "start") server = std::make_unique<libraft_node::Server>(body, arguments);
    std::cout << server->step(message) << std::flush;
  }
}
