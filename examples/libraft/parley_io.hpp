// libraft's raft_io table on top of Parley's deterministic extension (docs/foreign.md). Messages become JSON, the tick
// and the disk become timers, and the log becomes durable keys. Like libraft's own libuv backend, the disk completes
// appends and truncations in the order of their submission, and stores term and vote synchronously.
// Snapshots and membership changes are not used.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <deque>
#include <memory_resource>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

extern "C" {
#include <raft.h>
}

namespace libraft_node {

using nlohmann::json;

// All that libraft allocates between two starts, so that a crash can discard it without the library's cooperation.
class Arena {
 public:
  Arena() {
    heap_.data = this;
    heap_.malloc = [](void* self, std::size_t size) { return static_cast<Arena*>(self)->allocate(size); };
    heap_.calloc = [](void* self, std::size_t count, std::size_t size) {
      return static_cast<Arena*>(self)->allocate(count * size);
    };
    heap_.realloc = [](void* self, void* old, std::size_t size) {
      void* fresh = static_cast<Arena*>(self)->allocate(size);
      if (old != nullptr) std::memcpy(fresh, old, std::min(size, (static_cast<Header*>(old) - 1)->size));
      return fresh;
    };
    heap_.free = [](void*, void*) {};
    raft_heap_set(&heap_);
  }

 private:
  struct alignas(std::max_align_t) Header {
    std::size_t size;
  };

  void* allocate(std::size_t size) {
    auto* header = static_cast<Header*>(memory_.allocate(sizeof(Header) + size));
    header->size = size;
    return std::memset(header + 1, 0, size);
  }

  std::pmr::monotonic_buffer_resource memory_;
  raft_heap heap_{};
};

inline raft_buffer buffer_of(const std::string& bytes) {
  return {std::memcpy(raft_malloc(bytes.size()), bytes.data(), bytes.size()), bytes.size()};
}

// [term, type, data]. Commands are JSON; other entries are lists of bytes.
inline json encode_entry(const raft_entry& entry) {
  const auto* bytes = static_cast<const std::uint8_t*>(entry.buf.base);
  const std::vector<std::uint8_t> data(bytes, bytes + entry.buf.len);
  return json::array({entry.term, entry.type, entry.type == RAFT_COMMAND ? json::parse(data) : json(data)});
}

inline raft_entry* decode_entries(const json& list) {
  if (list.empty()) return nullptr;
  auto* entries = static_cast<raft_entry*>(raft_calloc(list.size(), sizeof(raft_entry)));
  for (std::size_t index = 0; index < list.size(); ++index) {
    const json& entry = list[index];
    std::string bytes = entry[1] == RAFT_COMMAND ? entry[2].dump() : "";
    if (entry[1] != RAFT_COMMAND)
      for (const json& byte : entry[2]) bytes += static_cast<char>(byte.get<int>());
    const raft_buffer buffer = buffer_of(bytes);
    entries[index] = {entry[0], entry[1], buffer, buffer.base};
  }
  return entries;
}

// Calls `field(name, member)` for the plain fields of a message, to write or to read them.
template <class Message, class Field>
void for_each_field(Message& message, const Field& field) {
  if (message.type == RAFT_IO_REQUEST_VOTE) {
    field("term", message.request_vote.term);
    field("candidate_id", message.request_vote.candidate_id);
    field("last_log_index", message.request_vote.last_log_index);
    field("last_log_term", message.request_vote.last_log_term);
  } else if (message.type == RAFT_IO_REQUEST_VOTE_RESULT) {
    field("term", message.request_vote_result.term);
    field("vote_granted", message.request_vote_result.vote_granted);
    field("pre_vote", message.request_vote_result.pre_vote);
  } else if (message.type == RAFT_IO_APPEND_ENTRIES) {
    field("term", message.append_entries.term);
    field("prev_log_index", message.append_entries.prev_log_index);
    field("prev_log_term", message.append_entries.prev_log_term);
    field("leader_commit", message.append_entries.leader_commit);
  } else {
    field("term", message.append_entries_result.term);
    field("rejected", message.append_entries_result.rejected);
    field("last_log_index", message.append_entries_result.last_log_index);
  }
}

// By libraft's number.
inline const std::vector<std::string> kMessageTypes{"", "append_entries", "append_entries_result", "request_vote",
                                                    "request_vote_result"};

class ParleyIo {
 public:
  explicit ParleyIo(const json& start)
      : storage_(start["storage"]), seed_(start["seed"]), servers_(start["node_ids"].get<std::vector<std::string>>()) {
    while (storage_.contains(log_key(log_length_ + 1))) ++log_length_;
    table.version = 1;
    table.impl = this;
    table.init = [](raft_io*, raft_id, const char*) { return 0; };
    table.time = [](raft_io* io) -> raft_time { return of(io).now; };
    table.random = [](raft_io* io, int least, int most) { return of(io).draw(least, most); };
    table.start = [](raft_io* io, unsigned period, raft_io_tick_cb tick, raft_io_recv_cb receive) {
      of(io).tick_ = tick;
      of(io).receive_ = receive;
      of(io).done["timers"]["tick"] = of(io).tick_ms_ = period;
      return 0;
    };
    table.send = [](raft_io* io, raft_io_send* request, const raft_message* message, raft_io_send_cb callback) {
      of(io).send(*message);
      of(io).sends_.emplace_back(request, callback);
      return 0;
    };
    add_storage();
  }

  void on_timer(const std::string& name) {
    if (name == "disk") return complete_disk_request();
    done["timers"]["tick"] = tick_ms_;
    tick_(&table);
  }

  void on_message(const std::string& src, const json& body) {
    raft_message message{};
    message.type = static_cast<unsigned short>(std::ranges::find(kMessageTypes, body["type"].get<std::string>()) -
                                               kMessageTypes.begin());
    message.server_id = id_of(src);
    message.server_address = src.c_str();
    for_each_field(message, [&](const char* name, auto& member) { body[name].get_to(member); });
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
      message.append_entries.entries = decode_entries(body["entries"]);
      message.append_entries.n_entries = static_cast<unsigned>(body["entries"].size());
    }
    receive_(&table, &message);
  }

  // Callbacks must not run inside the call that asked for them.
  void complete_sends() {
    while (!sends_.empty())
      for (const auto& [request, callback] : std::exchange(sends_, {})) callback(request, 0);
  }

  std::size_t disk_requests() const { return disk_.size(); }
  // Null if the disk has no such entry.
  json stored_entry(raft_index index) const { return storage_.value(log_key(index), json()); }

  raft_io table{};
  std::uint64_t now = 0;
  std::vector<std::pair<std::string, json>> outbox;  // dest and body
  json done;                                         // the body that will end this step

  // libraft's ids start at 1. A client gets one beyond the servers'.
  raft_id id_of(const std::string& node) const {
    return static_cast<raft_id>(std::find(servers_.begin(), servers_.end(), node) - servers_.begin()) + 1;
  }

 private:
  struct DiskRequest {
    json entries;
    raft_index truncate_from = 0;  // 0: it appends
    raft_io_append* request = nullptr;
    raft_io_append_cb callback = nullptr;
  };

  static ParleyIo& of(raft_io* io) { return *static_cast<ParleyIo*>(io->impl); }
  static std::string log_key(raft_index index) { return "log/" + std::to_string(index); }

  void add_storage() {
    table.set_term = [](raft_io* io, raft_term term) { return of(io).write("term", term), of(io).write("vote", 0); };
    table.set_vote = [](raft_io* io, raft_id id) { return of(io).write("vote", id); };
    table.bootstrap = [](raft_io* io, const raft_configuration* configuration) {
      if (of(io).storage_.contains("term")) return RAFT_CANTBOOTSTRAP;
      raft_entry first{1, RAFT_CHANGE, {}, nullptr};
      raft_configuration_encode(configuration, &first.buf);
      of(io).log_length_ = 1;  // a crash may have left this entry without a term
      of(io).write(log_key(1), encode_entry(first));
      return io->set_term(io, 1);
    };
    table.load = [](raft_io* io, raft_term* term, raft_id* vote, raft_snapshot** snapshot, raft_index* start,
                    raft_entry** entries, std::size_t* count) {
      of(io).delete_stale_tail();
      const json& storage = of(io).storage_;
      json log = json::array();
      for (raft_index index = 1; index <= of(io).log_length_; ++index) log.push_back(storage[log_key(index)]);
      *term = storage["term"];
      *vote = storage.value("vote", raft_id{0});
      *snapshot = nullptr;
      *start = 1;
      *entries = decode_entries(log);
      *count = log.size();
      return 0;
    };
    table.append = [](raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count,
                      raft_io_append_cb callback) {
      return of(io).submit({encode(entries, count), 0, request, callback});
    };
    table.truncate = [](raft_io* io, raft_index index) { return of(io).submit({json::array(), index}); };
  }

  // A crash between the writes of a truncation or an append can leave entries behind a gap. Once the gap was filled
  // again, the next start would take them for part of the log.
  void delete_stale_tail() {
    std::vector<std::string> stale;
    for (const auto& entry : storage_.items())
      if (entry.key().starts_with("log/") && std::stoull(entry.key().substr(4)) > log_length_)
        stale.push_back(entry.key());
    for (const std::string& key : stale) write(key, nullptr);
  }

  static json encode(const raft_entry* entries, unsigned count) {
    json list = json::array();
    for (unsigned index = 0; index < count; ++index) list.push_back(encode_entry(entries[index]));
    return list;
  }

  int draw(int least, int most) {
    seed_ = seed_ * 6364136223846793005 + 1442695040888963407;  // Knuth's MMIX generator
    return least + static_cast<int>(seed_ >> 33) % (most - least);
  }

  int write(const std::string& key, const json& value) {
    done["writes"][key] = storage_[key] = value;
    return 0;
  }

  void send(const raft_message& message) {
    // After a change of term, libraft may address a result to a leader that it does not know.
    if (message.server_id == 0 || message.server_id > servers_.size()) return;
    json body{{"type", kMessageTypes.at(message.type)}};
    for_each_field(message, [&](const char* name, const auto& member) { body[name] = member; });
    if (message.type == RAFT_IO_APPEND_ENTRIES)
      body["entries"] = encode(message.append_entries.entries, message.append_entries.n_entries);
    outbox.emplace_back(servers_[message.server_id - 1], std::move(body));
  }

  void wait_for_disk() { done["timers"]["disk"] = json::array({1, 100}); }

  int submit(DiskRequest request) {
    if (disk_.empty()) wait_for_disk();
    disk_.push_back(std::move(request));
    return 0;
  }

  void complete_disk_request() {
    const DiskRequest first = std::move(disk_.front());
    disk_.pop_front();
    if (!disk_.empty()) wait_for_disk();
    while (first.truncate_from != 0 && log_length_ >= first.truncate_from) write(log_key(log_length_--), nullptr);
    for (const json& entry : first.entries) write(log_key(++log_length_), entry);
    if (first.callback != nullptr) first.callback(first.request, 0);
  }

  json storage_;
  std::uint64_t seed_;
  std::vector<std::string> servers_;
  raft_index log_length_ = 0;
  unsigned tick_ms_ = 0;
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  std::vector<std::pair<raft_io_send*, raft_io_send_cb>> sends_;
  std::deque<DiskRequest> disk_;
};

}  // namespace libraft_node
