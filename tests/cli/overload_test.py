"""The stores on a narrow link, in simulated time: overload_test.py PROGRAM [unittest options]."""

import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from overload import LINK_BYTES_PER_TICK, SESSIONS, VALUE_BYTES, figures, throughput

PROGRAM = Path(sys.argv.pop(1)).resolve()
VALUES_PER_SECOND = 1000 * LINK_BYTES_PER_TICK / VALUE_BYTES


class Overload(unittest.TestCase):
    def test_raft_fills_the_link(self) -> None:
        bound = VALUES_PER_SECOND / 3  # two followers and the reply
        for sessions in (64, 256, 1024):
            self.assertGreater(throughput(PROGRAM, "raft", sessions), 0.8 * bound, sessions)

    def test_no_client_starves_where_only_the_window_cuts_a_batch(self) -> None:
        for protocol in ("pbft", "hotstuff"):
            found = figures(PROGRAM, protocol, 256)
            self.assertLess(found["latency_ms_p99"], 3 * found["latency_ms_p50"], protocol)

    def test_four_times_the_saturating_load_keeps_the_throughput(self) -> None:
        # Three peers and the reply. With Bullshark, each server proposes a quarter of the values.
        for protocol, copies in {"pbft": 4, "hotstuff": 4, "tendermint": 4, "bullshark": 1.75}.items():
            with self.subTest(protocol):
                saturated = throughput(PROGRAM, protocol, SESSIONS[protocol])
                self.assertGreater(saturated, 0.6 * VALUES_PER_SECOND / copies)
                self.assertGreater(throughput(PROGRAM, protocol, 4 * SESSIONS[protocol]), 0.8 * saturated)


if __name__ == "__main__":
    unittest.main()
