"""Other programs' graphs and payments mean what they say, and bad ones are refused with their place."""

import json
import re
import unittest
from typing import Any

from bolt7_files import cloth, core_lightning, gossip_gml, gossip_json, key, lnd, simln
from payment_case import PaymentCase, channel, payment

FILE = {"file": "graph"}


class Files(PaymentCase):
    def read(self, text: str, **parameters: Any) -> Any:
        self.write("graph", text)
        self.simulate(**{"channels": FILE, "payments": 1} | parameters)
        return self.trace()[0]["experiment"]["parameters"]

    def test_fees_and_expiries_are_those_of_bolt_7(self) -> None:
        direct = ("4999999", "60")
        for graph in (lnd, core_lightning, simln, cloth, gossip_json, gossip_gml):
            for payer, offline, first in ((1, [], []), (0, [], [("5010198", "80")]), (0, [1], [("5020398", "100")])):
                load = [payment(payer, 2, 4_999_999)]
                self.read(graph(), schedule=load, offline={"nodes": offline}, final_expiry=18 + 42)
                htlcs = [re.findall(r"amount: (\d+), expiry: (\d+)", add)[0] for add in self.sent("Add")]
                self.assertEqual(htlcs, [*first, direct], graph.__name__)

    def test_every_term_is_read(self) -> None:
        end = [1, 10_000_000, 200, 2000, 20, 7, 9_000_000, 30, 9_500_000]
        for graph, given in ((lnd, 7), (core_lightning, 7), (simln, 9), (cloth, 6)):
            self.assertEqual(self.read(graph())["channels"][0][1], end[:given])

    def test_gossip_has_the_largest_htlc_for_a_capacity(self) -> None:
        for graph in (gossip_json, gossip_gml):
            read = self.read(graph(), offline={"nodes": ["D"]})
            self.assertEqual(read["channels"][0][1], [1, 10_000_000, 200, 2000, 20, 7, 20_000_000])
            self.assertEqual((len(read["channels"]), read["offline"]), (4, {"nodes": [3]}))
            self.assertIn("htlc_maximum_msat stands in", self.said)

    def test_other_spellings_give_the_same_graph(self) -> None:
        reversed_columns = "\r\n".join(";".join(line.split(",")[::-1]) for line in cloth().splitlines())
        for graph, other in (
            (lnd, re.sub("_([a-z])", lambda match: match[1].upper(), lnd())),
            (core_lightning, re.sub(r'(_msat": )(\d+)', r'\1"\2msat"', core_lightning())),
            (core_lightning, core_lightning().replace('"amount_msat": 20000000', '"satoshis": 20000')),
            (core_lightning, '{"result": ' + core_lightning() + "}"),
            (simln, simln().replace("20000000,", "20000000.0,")),
            (gossip_json, gossip_json().replace("minimim", "minimum")),
            (cloth, cloth().replace("10000000", "1e+07").replace(",7,", ",7.0,")),
            (cloth, "\ufeffA title\r\n" + reversed_columns.replace("balance", "Balance(millisat)")),
        ):
            self.assertEqual(self.read(other), self.read(graph()))

    def test_a_disabled_or_unannounced_direction_carries_nothing(self) -> None:
        graphs = [json.loads(graph()) for graph in (lnd, lnd, core_lightning, core_lightning)]
        graphs[0]["edges"][1]["node1_policy"]["disabled"] = True
        graphs[1]["edges"][1]["node1_policy"] = None
        graphs[2]["channels"][2]["active"] = False
        del graphs[3]["channels"][2]
        for graph in graphs:
            for payer, fee in ((0, 404), (2, 202)):
                load = [payment(payer, 2 - payer, 1000)]
                self.read(json.dumps(graph), channels=FILE | {"terms": {"slots": 9}}, schedule=load)
                self.assertEqual(self.result["metrics"]["fee"], fee)

    def test_payments_come_from_a_table_and_nodes_have_names(self) -> None:
        self.write("paid.csv", f"id,sender_id,receiver_id,amount(millisat),start_time\n0,A,C,50,9\n1,{key(1)},A,8,2\n")
        read = self.read(lnd(), schedule={"file": "paid.csv"}, offline={"nodes": ["D"]})
        self.assertEqual(read["schedule"], [payment(1, 0, 8, 2), payment(0, 2, 50, 9)])
        self.assertEqual(read["offline"], {"nodes": [3]})

    def test_a_trace_needs_no_file(self) -> None:
        self.read(simln(), amount=100, jam={"victim": 1, "targets": 1}, patience_ticks=50)
        (self.folder / "graph").unlink()
        self.parley(0, "replay out/simulate.trace.jsonl")

    def test_a_part_runs_on_real_nodes(self) -> None:
        self.write("graph", lnd())
        self.experiment(
            {"deploy": {"seconds": 120}, "properties": ["conservation", "no_honest_loss", "settlement"]},
            channels=FILE | {"part": 3},
            schedule=[payment("A", "C", 1000)],
            patience_ticks=200,
        )
        self.parley(0, "up e.json")

    def test_up_has_time_for_the_default_load(self) -> None:
        self.read(lnd(), payments=100)
        self.assertEqual(self.trace()[0]["experiment"]["deploy"], {"tick_ms": 1, "seconds": 160})

    def test_unknown_capacities_get_a_warning(self) -> None:
        self.read(lnd().replace('"20000"', '"0"'))
        self.assertIn("4 channels have capacity 0", self.said)

    def test_an_lnd_topology_is_routed_or_refused(self) -> None:
        self.write("graph", lnd())
        top = {"topology": {"type": "lnd"} | FILE}
        self.assertEqual(self.simulate(top, amount=1000)["success"], 1)
        self.experiment(top | {"protocol": "htlc_network"})
        self.parley(2, "simulate e.json", "/topology", "lightning_network routes")

    def test_bad_files_name_their_place(self) -> None:
        self.experiment(channels=FILE)
        for text, said in (
            ("{}", "sim_network (SimLN)"),
            (lnd().replace('"100"', f'"{2**32}"'), "/edges/0/node1_policy/fee_base_msat"),
            (lnd().replace('"channel_id": "1"', '"channel_id": "0"'), "/edges/1/channel_id"),
            (lnd().replace("false", "true"), "not disabled"),
            (core_lightning().replace("1x1x0", "0x1x0"), "/channels/2/short_channel_id"),
            (simln().replace(key(1), key(0)), "/sim_network/0: expected a channel between two"),
            (gossip_json().replace("1x1x0", "0x1x0"), "/adjacency/1/1/scid: expected each direction"),
            (gossip_gml().replace("msat 200 ", "msat -1 "), "line 8/fee_base_msat: expected a whole number"),
            (gossip_gml().replace("target 3", "target 4"), "line 11"),
            (gossip_gml().replace("edge [ source 0", "edge\u00a0 [ source 0"), "line 7: expected a key"),
            (cloth().replace(",1000,", ",1.000,"), "line 2: expected fee_proportional"),
            (cloth().replace(",1000,", ",1,000,"), "line 2: expected 10 fields"),
            (cloth().rsplit("\n", 2)[0], "line 8: expected the opposite edge"),
            ("id,edge1_id,edge2_id,node1_id,node2_id,capacity\n", "table of edges"),
        ):
            self.write("graph", text)
            self.parley(2, "simulate e.json", "graph: ", said)

    def test_bad_parameters_name_their_place(self) -> None:
        for place, value in (
            ("channels/0", [channel(0, 0)]),
            ("channels/0", [channel(0, 1, 10**15)]),
            ("schedule/0/to", [payment(0, "nobody", 1)]),
            ("schedule/0", [payment(0, 2, 1)]),
            ("offline/nodes", {"nodes": [2]}),
            ("jam/victim", {"victim": 2}),
            ("jam", True),
            ("final_expiry", 1),
        ):
            self.experiment(**{"channels": [channel(0, 1)], place.split("/")[0]: value})
            self.parley(2, "simulate e.json", f"/parameters/{place}:")
        self.parley(2, "simulate e.json --set parameters=3", "/parameters: expected an object")


if __name__ == "__main__":
    unittest.main()
