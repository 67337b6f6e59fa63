// Four notaries in one program.
#pragma once

#include <gtest/gtest.h>

#include <boost/asio.hpp>

#include "examples/embedded/notary.hpp"
#include "net/tcp/identity.hpp"
#include "parley/node.hpp"
#include "tests/cli/temp_folder.hpp"

namespace parley::runtime {

namespace asio = boost::asio;
using boost::system::error_code;
using Notary = Node<notary::Protocol>;

// Counts what is sent, and passes it on.
class Tap : public Transport {
 public:
  explicit Tap(std::shared_ptr<Transport> inner) : inner_(std::move(inner)) {}
  void start(ProcessId self, Inbox inbox) override { inner_->start(self, std::move(inbox)); }
  SendResult send(ProcessId to, std::span<const std::byte> frame) override {
    ++sent;
    return inner_->send(to, frame);
  }
  void stop(std::chrono::milliseconds limit, const std::function<void()>& done) override {
    ++stops;
    inner_->stop(limit, done);
  }

  std::atomic<int> sent = 0;
  std::atomic<int> stops = 0;

 private:
  std::shared_ptr<Transport> inner_;
};

class Embedded : public testing::Test {
 protected:
  Embedded() {
    std::string nodes;
    std::vector<asio::ip::tcp::acceptor> free_ports;
    for (std::size_t id = 0; id < storages.size(); ++id) {
      const tcp::Identity identity = tcp::Identity::generate();
      identity.save(folder.path() / std::to_string(id), false);
      const asio::ip::tcp::endpoint any(asio::ip::address_v4::loopback(), 0);
      nodes += std::string(id == 0 ? "" : ",") + R"({"address": "127.0.0.1:)" +
               std::to_string(free_ports.emplace_back(io, any).local_endpoint().port()) + R"(", "public_key": ")" +
               tcp::to_text(identity.public_key()) + "\"}";
      storages.at(id) = std::make_shared<MemoryStorage>();
    }
    folder.write("cluster.json",
                 R"({"cluster": "test", "protocol": "notary", "parameters": {"t": 1}, "nodes": [)" + nodes + "]}");
  }

  NodeOptions options(std::size_t id, const std::string& transport = "memory") const {
    NodeOptions made{.cluster = folder.path() / "cluster.json", .key = folder.path() / std::to_string(id)};
    made.storage = storages.at(id);
    if (transport != "tcp") made.transport = memory.transport();
    if (transport == "own") made.transport = std::make_shared<Tap>(made.transport);
    return made;
  }

  std::vector<Notary> all_nodes(const std::string& transport = "memory") {
    std::vector<Notary> nodes;
    nodes.reserve(storages.size());
    for (std::size_t id = 0; id < storages.size(); ++id) nodes.emplace_back(io.get_executor(), options(id, transport));
    return nodes;
  }

  template <class T>
  T await(std::future<T> result) {
    // Asio may fulfil the future on another thread, after the last handler here has run.
    const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(60);
    while (result.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
      if (std::chrono::steady_clock::now() > limit) throw std::runtime_error("nothing happens");
      io.restart();
      io.run_one_for(std::chrono::milliseconds(10));
    }
    return result.get();
  }

  void settle() {
    io.restart();
    io.poll();
  }

  cli::TempFolder folder;
  asio::io_context io;
  MemoryNetwork memory;
  std::array<std::shared_ptr<Storage>, 4> storages;
};

}  // namespace parley::runtime
