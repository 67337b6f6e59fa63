// The node of parley/node.hpp, for any protocol: a tcp::Node on a strand of the user's executor, with a queue of
// requests before it and one of outputs behind it.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include <boost/asio/any_io_executor.hpp>
#include <boost/system/error_code.hpp>
#include <boost/version.hpp>

#include "modules/module.hpp"
#include "net/runtime/storage.hpp"
#include "net/runtime/transport.hpp"

namespace parley::runtime {

// What an operator should know, as `parley node` logs it (docs/operations/monitoring.md).
struct Event {
  enum class Level : std::uint8_t { kInfo, kWarning, kError };

  Level level = Level::kInfo;
  std::string name;  // such as peer_down
  std::string text;  // one line, with the node's id, the name and the details
};

struct NodeOptions {
  std::filesystem::path cluster;              // the file that all nodes share, with the parameters (docs/deploy.md)
  std::filesystem::path key;                  // this node's secret key, which tells which one it is
  std::filesystem::path folder = {};          // of the log; or else a `storage`
  std::shared_ptr<Transport> transport = {};  // null: encrypted TCP, at the addresses of the cluster file
  std::shared_ptr<Storage> storage = {};
  std::filesystem::path trace = {};  // a file for `parley replay`; empty: none
  // With so many outputs unread, the node takes no requests and no messages.
  std::size_t max_outputs = 1024;
  std::chrono::milliseconds stop_limit{2000};  // for the disk, and again for the transport
  // Called on the executor. Empty: warnings and errors go to standard error.
  std::function<void(const Event&)> on_event = {};
};

struct NodeCounters {
  std::uint64_t steps = 0;
  std::uint64_t delivered = 0;  // messages of other nodes that reached the handler
  std::uint64_t malformed = 0;
  std::uint64_t forged = 0;   // messages with a signature that does not verify
  std::uint64_t dropped = 0;  // for lack of room, here or in the transport
};

namespace detail {

// Asio's objects pass between a program and the library, and differ between releases of Boost. The library defines
// this only for its own release, so the linker refuses a program with another, and says why by this name.
template <int kBoostVersion>
struct ParleyWasBuiltWithAnotherBoostThan {
  static void check();
};

// An asynchronous operation. It completes exactly once.
class Operation {
 public:
  virtual ~Operation() = default;
  // Posts the handler. `result` is null, or an output or the counters, which it moves from.
  virtual void complete(boost::system::error_code error, void* result) = 0;
};

// Thread-safe: each call but the constructor and the destructor only posts to the strand.
class EmbeddedNode {
 public:
  EmbeddedNode(const boost::asio::any_io_executor& executor, const modules::ProtocolModule& protocol,
               NodeOptions options);
  ~EmbeddedNode();
  EmbeddedNode(const EmbeddedNode&) = delete;
  EmbeddedNode& operator=(const EmbeddedNode&) = delete;

  ProcessId self() const;
  void submit(Erased::Message request, std::shared_ptr<Operation> operation) const;
  void receive(std::shared_ptr<Operation> operation) const;
  void count(std::shared_ptr<Operation> operation) const;
  void stop(std::shared_ptr<Operation> operation) const;
  // A function that aborts the operation if that still waits. It may outlive the node.
  std::function<void()> canceller(const std::shared_ptr<Operation>& operation) const;

 private:
  class Core;
  std::shared_ptr<Core> core_;
};

}  // namespace detail
}  // namespace parley::runtime
