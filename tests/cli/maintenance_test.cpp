// A store of real processes under ordinary maintenance: lost and restored folders, a damaged trace, servers down.
#include <arpa/inet.h>
#include <map>
#include <memory>
#include <sys/socket.h>

#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/node/cluster_rules.hpp"
#include "deploy/runtime/start_up.hpp"
#include "modules/catalog.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/file.hpp"
#include "tests/cli/verb_fixture.hpp"

namespace parley::cli {
namespace {

class Maintenance : public VerbFixture {
 protected:
  // Processes 0 to 3 are servers. Each of the two clients has a gateway of its own.
  static constexpr std::uint32_t kA = 4;
  static constexpr std::uint32_t kB = 5;

  void start_servers(const std::string& protocol, nlohmann::json parameters = nlohmann::json::object()) {
    parameters.update({{"t", 1}, {"clients", 2}, {"operations", 0}, {"think_ticks", 1000}, {"text_bytes", 16}});
    nlohmann::json cluster{{"cluster", "test"}, {"protocol", protocol}, {"parameters", parameters}, {"tick_ms", 1}};
    std::filesystem::create_directory(path("keys"));
    for (std::uint32_t id = 0; id <= kB; ++id) {
      const tcp::Identity identity = tcp::Identity::generate();
      identity.save(path("keys/" + std::to_string(id) + ".key"));
      nlohmann::json process{{"public_key", tcp::to_text(identity.public_key())}};
      if (id < kA) process["address"] = tcp::to_text(addresses_[kB + 1 + id]);
      cluster[id < kA ? "nodes" : "clients"].push_back(process);
    }
    folder_.write("cluster.json", cluster.dump());
    for (std::uint32_t id = 0; id < kA; ++id) start(id);
  }

  // Each process has a folder named by its id, and serves HTTP.
  void start(std::uint32_t id, const Words& more = {}) {
    const std::string name = std::to_string(id);
    std::filesystem::create_directory(path(name));
    Words given = id < kA ? Words{"node", "--metrics"} : Words{"gateway", "--sessions", "1", "--http"};
    given.insert(given.end(),
                 {tcp::to_text(addresses_[id]), "--cluster", path("cluster.json"), "--id", name, "--out", path(name)});
    given.insert(given.end(), more.begin(), more.end());
    running_[id] = std::make_unique<Program>(path(name), given);
    ASSERT_TRUE(becomes(id, "/healthz", "200 OK")) << read_text(path(name + "/stderr.txt"));
  }

  void crash(std::uint32_t id) { running_.erase(id); }

  // The whole response; empty if nothing listens.
  std::string ask(std::uint32_t id, const std::string& head, const std::string& fields = {},
                  const std::string& body = {}) const {
    const tcp::File socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const sockaddr_in to{AF_INET, htons(addresses_[id].port), {inet_addr("127.0.0.1")}, {}};
    if (::connect(socket.descriptor(), reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0) return {};
    const std::string request =
        head + " HTTP/1.0\r\n" + fields + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
    ::send(socket.descriptor(), request.data(), request.size(), MSG_NOSIGNAL);
    std::string response(1U << 16U, '\0');
    const ssize_t size = ::recv(socket.descriptor(), response.data(), response.size(), MSG_WAITALL);
    return response.substr(0, static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  }

  bool becomes(std::uint32_t id, const std::string& page, const std::string& text) const {
    return wait_until([&] { return has(ask(id, "GET " + page), text); });
  }
  static bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

  void expect_write(std::uint32_t gateway, const std::string& value) const {
    EXPECT_PRED2(has, ask(gateway, "PUT /kv/a", {}, R"({"value": ")" + value + "\"}"), "200 OK");
    EXPECT_PRED2(has, ask(kB, "GET /kv/a"), R"("value":")" + value + '"');
  }

 private:
  std::vector<tcp::Address> addresses_ = deploy::loopback_addresses(10);
  std::map<std::uint32_t, std::unique_ptr<Program>> running_;
};

class GatewayFolder : public Maintenance, public testing::WithParamInterface<const char*> {};

TEST_P(GatewayFolder, MayBeLostOrRestoredFromABackup) {
  start_servers(GetParam());
  start(kA);
  start(kB);
  expect_write(kA, "one");
  expect_write(kB, "two");
  crash(kA);
  std::filesystem::rename(path("4"), path("backup"));
  start(kA);
  expect_write(kA, "one");
  expect_write(kB, "two");
  crash(kA);
  std::filesystem::remove_all(path("4"));
  std::filesystem::rename(path("backup"), path("4"));
  start(kA);
  expect_write(kA, "one");
}

INSTANTIATE_TEST_SUITE_P(Stores, GatewayFolder, testing::Values("raft", "pbft", "hotstuff"));

TEST_F(Maintenance, ReadinessFollowsTheQuorumAndADamagedTraceStopsNoNode) {
  start_servers("raft");
  start(kB);
  expect_write(kB, "one");
  for (const std::uint32_t id : {0U, kB}) EXPECT_TRUE(becomes(id, "/readyz", "200 OK"));
  crash(2);
  crash(3);
  for (const std::uint32_t id : {0U, kB}) EXPECT_TRUE(becomes(id, "/readyz", "not_ready"));
  EXPECT_TRUE(becomes(0, "/healthz", R"("peers_up": 1, "peers": 3)"));
  const std::string trace = "2/node-2.trace.jsonl";
  folder_.write(trace, read_text(path(trace)).replace(50, 20, 20, '\0'));
  start(2);
  expect_write(kB, "two");
  EXPECT_TRUE(becomes(2, "/readyz", "200 OK"));
  EXPECT_PRED2(has, ask(2, "GET /healthz"), R"("trace": "ended")");
  EXPECT_TRUE(exists(trace + ".damaged"));
}

TEST_F(Maintenance, AnUnsafeOverrideIsLoggedAndCounted) {
  start_servers("raft", {{"commit_quorum", 1}});
  EXPECT_PRED2(has, ask(0, "GET /metrics"), R"(parley_unsafe_overrides{cluster="test",protocol="raft",node="0"} 1)");
  EXPECT_PRED2(has, read_text(path("0/stderr.txt")), "commit_quorum=1");
}

TEST_F(Maintenance, AGatewayChecksTokenHostAndOrigin) {
  start_servers("raft");
  start(kA, {"--allow-host", "KV.example", "--token-file", folder_.write("token", "secret\n")});
  const auto create = [&](const std::string& fields) {
    return ask(kA, "POST /kv/a/cas", fields, R"({"expected": null, "value": "1"})");
  };
  const std::string token = "Authorization: bearer secret\r\n";
  EXPECT_PRED2(has, create(""), "WWW-Authenticate: Bearer");
  EXPECT_PRED2(has, create("Authorization: Bearer secre\r\n"), "401 Unauthorized");
  EXPECT_PRED2(has, ask(kA, "GET /metrics"), "401 Unauthorized");
  EXPECT_PRED2(has, create(token + "Host: other.example\r\n"), "403 Forbidden");
  EXPECT_PRED2(has, create(token + "Host: localhost\r\nOrigin: http://other.example\r\n"), "403 Forbidden");
  EXPECT_PRED2(has, create(token + "Host: kv.example:443\r\n"), "200 OK") << "no refused request may have written";
}

// Some protocols need another n, but parameters are read before that is checked.
TEST_F(Maintenance, EveryListedOverrideIsAParameterOfItsProtocol) {
  for (const modules::ProtocolSummary& protocol : modules::protocol_summaries()) {
    if (verbs::protocol_named(protocol.name) == nullptr) continue;
    nlohmann::json values;
    for (const UnsafeParameter& parameter : modules::loaded_module(protocol.name).table->unsafe)
      if (parameter.is_unsafe == nullptr) values[std::string(parameter.name)] = deploy::safe_value_of(parameter);
    if (values.empty()) continue;
    const nlohmann::json experiment{
        {"protocol", protocol.name}, {"n", 4}, {"t", 0}, {"parameters", values}, {"max_ticks", 1}};
    const std::string error = run({"simulate", folder_.write("one.json", experiment.dump()), "--runs", "1"}).err;
    EXPECT_FALSE(has(error, ": /protocol")) << error;
    for (const auto& parameter : experiment["parameters"].items()) EXPECT_FALSE(has(error, parameter.key())) << error;
  }
}

}  // namespace
}  // namespace parley::cli
