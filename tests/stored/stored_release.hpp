// A folder with what a release wrote.
#pragma once

#include <nlohmann/json.hpp>

#include "deploy/cluster/cluster_folder.hpp"
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {

class StoredRelease : public ScriptFixture {
 protected:
  void unpack(const std::string& release) const {
    expect_status(0, "cp -r \"$SOURCE\"/tests/stored/data/" + release +
                         "/* .; cmake -E tar xf stored.tar.xz; chmod 600 */*/keys/*");
  }

  // The recorded ports may be taken by now. Returns one more free port.
  std::string use_free_ports(const std::string& file) const {
    nlohmann::json cluster = json_in(file);
    const auto nodes = static_cast<std::uint32_t>(cluster["nodes"].size());
    const std::vector<tcp::Address> addresses = deploy::loopback_addresses(nodes + 1);
    for (std::size_t node = 0; node < nodes; ++node) cluster["nodes"][node]["address"] = tcp::to_text(addresses[node]);
    folder_.write(file, cluster.dump());
    return std::to_string(addresses.back().port);
  }

  nlohmann::json json_in(const std::string& file) const {
    return nlohmann::json::parse(read_text(folder_.path() / file));
  }

  bool has_violated(const std::string& property) const {
    return std::ranges::any_of(json_in("result.json").at("verdicts"), [&](const nlohmann::json& verdict) {
      return verdict.at("property") == property && verdict.at("verdict") == "violated";
    });
  }

  // The trace keeps all steps and its verdict. A counterexample's scenario shows the same violation.
  void expect_same_run(const std::string& name, const std::string& options = "") const {
    const std::string file = "traces/" + name + ".trace.jsonl";
    const std::string text = read_text(folder_.path() / file);
    const std::string violation = nlohmann::json::parse(text.substr(0, text.find('\n'))).value("violation", "");
    expect_status(violation.empty() ? 0 : 1, "parley replay --quiet --json result.json " + file + options);
    EXPECT_EQ(json_in("result.json").at("metrics").at("steps"), std::ranges::count(text, '\n') - 1) << name;
    if (violation.empty()) return;
    EXPECT_TRUE(has_violated(violation)) << name;
    expect_output(1, "parley test scenarios/" + name + ".scenario" + options, violation + " is violated");
  }

  // Runs `commands` beside the store's servers and gateway, on free ports. Descriptor 3 is the line protocol.
  std::string with_store(const std::string& protocol, const std::string& commands) const {
    const std::string port = use_free_ports("stores/" + protocol + "/cluster.json");
    return expect_status(0, "cd stores/" + protocol + "; port=" + port + R"(
        trap 'kill $(jobs -p); wait' EXIT
        common='--cluster cluster.json --out . --seconds 120'
        for id in 0 1 2 3; do parley node $common --id $id --no-trace --quiet & done
        parley gateway $common --sessions 2 --lines 127.0.0.1:$port >gateway.log &
        timeout 60 bash -c 'until grep -qs lines gateway.log; do sleep 0.05; done'
        exec 3<>/dev/tcp/127.0.0.1/$port
        until echo 'SET new value' >&3; read -r answer <&3; [ "$answer" = OK ]; do test $SECONDS -lt 90; done
        )" + commands);
  }

  void expect_twelve_values_in_each_store() const {
    std::string expected;
    for (int key = 0; key < 12; ++key) expected += "VALUE " + std::to_string(key) + "\n";
    for (const char* protocol : {"raft", "pbft", "hotstuff", "tendermint", "bullshark"})
      EXPECT_PRED_FORMAT2(testing::IsSubstring, expected,
                          with_store(protocol, R"(printf 'GET %s\n' k{0..11} >&3; head -n 12 <&3)"));
  }
};

}  // namespace parley::cli
