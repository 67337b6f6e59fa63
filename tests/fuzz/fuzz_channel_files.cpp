// Any text, for each reader of Lightning files: an InputError, or valid channels that survive their rows and all edits.
#include "experiment/readers/channels/graph_edits.hpp"
#include "support/check.hpp"
#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

using namespace parley;

void check_rows(const experiment::ChannelFile& graph) {
  for (const channels::ChannelEnds& ends : graph.channels) {
    const auto again = channels::ends_of(row_of(ends));
    check(again && (*again)[0].terms == ends[0].terms && (*again)[1].terms == ends[1].terms, "a row keeps the terms");
    check(std::max(ends[0].node, ends[1].node) < graph.nodes.size(), "the nodes exist");
  }
}

void check_graph(const experiment::ChannelFile& graph) {
  check(!graph.channels.empty(), "there is a channel");
  check_rows(graph);
  experiment::ChannelFile part = experiment::part_of_graph(graph, 2);
  experiment::attach_jammer(part, 0, 2);
  check_rows(part);
}

void check_payments(const std::vector<experiment::ListedPayment>& payments) {
  check(!payments.empty() && std::ranges::is_sorted(payments, {}, &experiment::ListedPayment::tick),
        "they are in order");
}

}  // namespace

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  const std::string policy = R"("base_fee": 1, "fee_rate_prop": 2, "cltv_expiry_delta": 3, "min_htlc_size_msat": 4,
    "max_htlc_size_msat": 5, "max_htlc_count": 6, "max_in_flight_msat": 7})";
  const std::string direction = R"("short_channel_id": "1x1x0", "amount_msat": "9000msat", "active": true,
    "base_fee_millisatoshi": 1, "fee_per_millionth": 10, "delay": 6})";
  return {input_of(R"({"nodes": [{"pub_key": "a", "alias": "x"}], "edges": [{"channel_id": "1", "node1_pub": "a",
            "node2Pub": "b", "capacity": "90", "node1_policy": null, "node2_policy": {"fee_base_msat": "1",
            "max_htlc_msat": "0", "disabled": false, "inbound_fee_base_msat": -1}}]})"),
          input_of(R"({"channels": [{"source": "a", "destination": "b", )" + direction +
                   R"(, {"source": "b", "destination": "a", )" + direction + "]}"),
          input_of(R"({"sim_network": [{"scid": 1, "capacity_msat": 9, "node_1": {"pubkey": "a", )" + policy +
                   R"(, "node_2": {"pubkey": "b", )" + policy + "}]}"),
          input_of(R"({"nodes": [{"id": "a"}], "adjacency": [[{"scid": "1x1x0/0", "source": "a", "destination": "b",
            "fee_base_msat": 1, "fee_proportional_millionths": 2, "cltv_expiry_delta": 3, "htlc_maximum_msat": 9}]]})"),
          input_of(R"(graph [ node [ id 0 label "a" ] node [ id 1 label "b" alias "x" ] edge [ source 0 target 1
            scid "1x1x0/0" fee_base_msat 1 fee_proportional_millionths 2 cltv_expiry_delta 3
            htlc_maximum_msat "9" ] ])"),
          input_of("channel_id,from_node_id,to_node_id,balance,fee_base,fee_proportional,min_htlc,timelock\n"
                   "0,0,1,50,1,2,3,4\n0,1,0,60,5,6,7,8\n"),
          input_of("id,sender_id,receiver_id,amount(millisat),start_time\n0,1,2,30,9\n1,2,1,5,3\n")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read = [&](const auto& parse, const auto& check_result) {
    try {
      check_result(parse(fuzz::text_of(data, size), "fuzz"));
    } catch (const InputError& error) {
      check(error.file() == "fuzz" && !error.expectation().empty(), "the error names file and expectation");
    }
  };
  read(experiment::parse_channel_json, check_graph);
  read(experiment::parse_channel_gml, check_graph);
  read(experiment::parse_cloth_edges, check_graph);
  read(experiment::parse_cloth_payments, check_payments);
  return 0;
}
