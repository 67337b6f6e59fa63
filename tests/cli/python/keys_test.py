"""Own secrets, the VRF and threshold signatures in Python: keys_test.py PROGRAM [unittest options]."""

import hashlib
import itertools
import re
import shutil
import sys
import unittest

sys.dont_write_bytecode = True
from python_case import ROOT, Case

sys.path[:0] = [str(ROOT / "python"), str(ROOT / "tests")]
from parley import Certificate, ThresholdSignature
from parley.testing import signed
from sample_size import small_or_whole

DISARMED = "no altered message got past its receiver's checks"

HEAD = """\
from parley import *
from parley.problems import Agreement

class Alarms(Monitor):
    has_rung: bool
    def observe(self, who: Id, rings: bool):
        self.has_rung |= rings
    @always
    def quiet(self):
        return not self.has_rung
"""

# Nobody is ever sent a cookie, so only a guess of the key could show one.
COOKIES = """
@message
class Show:
    value: int
    cookie: Digest

class Door(Node):
    monitor = Alarms
    key: bytes
    def on_start(self):
        self.key = STORED
        self.emit(False)
        self.broadcast(Show(0, digest("no cookie")))
    def on_show(self, sender, show: Show):
        if show.cookie == digest((USED, show.value)):
            self.emit(True)
"""

# Each process emits the output of p0's proof. TAMPER may send something else first.
PROOFS = """
class Draws(Node):
    monitor = Agreement[int]
    def on_start(self):
        if self.id == 0:
            proof = self.sign(VrfInput(5, 7, b"role"))
            TAMPER
            self.send_all(proof)
    def on_proof(self, sender, proof: VrfProof):
        assert len(proof.signature) in (0, 80)
        self.emit(self.vrf_output(proof))
"""

# A process signs only the value 0. Two seals on another value take two Byzantine processes.
PAIRS = """
from own_signatures import Broadcast, Vote, text_of

@message
class Pair:
    one: Vote
    other: Vote

class Guard(Node):
    monitor = Alarms
    sealed, seal_vote = Broadcast.sealed, Broadcast.seal_altered
    def seal_altered(self, pair):
        return Pair(self.seal_vote(pair.one), self.seal_vote(pair.other))
    def on_start(self):
        self.emit(False)
        self.broadcast(Pair(self.sealed(Vote, 0), self.sealed(Vote, 0)))
    def on_pair(self, sender, pair: Pair):
        votes = (pair.one, pair.other)
        if len({one.seal.key.signer for one in votes if one.value and one.seal.covers(text_of(Vote, one.value))}) == 2:
            self.emit(True)
"""

P = 2**255 - 19
D = -121665 * pow(121666, -1, P)


def plus(a, b):
    cross = D * a[0] * a[1] * b[0] * b[1]
    return (a[0] * b[1] + a[1] * b[0]) * pow(1 + cross, -1, P) % P, (a[0] * b[0] + a[1] * b[1]) * pow(
        1 - cross, -1, P
    ) % P


def multiple(scalar, point):
    result = (0, 1)
    for bit in f"{scalar:b}":
        result = plus(plus(result, result), point) if bit == "1" else plus(result, result)
    return result


def point_of(data):
    sign, y = divmod(int.from_bytes(data, "little"), 2**255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    roots = [pow(square, (P + 3) // 8, P) * one % P for one in (1, pow(2, (P - 1) // 4, P))]
    return next(((x if x % 2 == sign else P - x, y) for x in roots if x * x % P == square and y < P), None)


def rfc_9381_output(seed, alpha):
    """Sections 5.1, 5.2 and 5.4.1.1, for ECVRF-EDWARDS25519-SHA512-TAI."""

    def data_of(point):
        return (point[1] | point[0] % 2 << 255).to_bytes(32, "little")

    secret = int.from_bytes(hashlib.sha512(seed).digest()[:32], "little") & 2**254 - 8 | 2**254
    key = data_of(multiple(secret, point_of((4 * pow(5, -1, P) % P).to_bytes(32, "little"))))
    tries = (point_of(hashlib.sha512(b"\3\1" + key + alpha + bytes([count, 0])).digest()[:32]) for count in range(256))
    return hashlib.sha512(b"\3\3" + data_of(multiple(64 * secret, next(filter(None, tries)))) + b"\0").digest()


class OwnSignatures(Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "examples/python/own_signatures", self.folder, dirs_exist_ok=True)

    def test_an_equivocation_is_found_only_with_the_seal(self):
        flawed = "experiment.json --source . --set parameters/quorum=2"
        for line in [
            f"attack {flawed} --budget 1000",
            *small_or_whole([], [f"simulate {flawed}", f"explore {flawed}"]),
        ]:
            self.assertEqual(self.parley(1, line)["agreement"], "violated")
        self.edit("own_signatures.py", "def seal_altered", "def _unused")
        self.parley(0, f"attack {flawed} --budget 10", DISARMED)
        # A longer campaign gets a true vote accepted under another name, by registering the voter's key as its own.
        for budget in small_or_whole([], [500]):
            self.parley(0, f"attack {flawed} --budget {budget}", "receivers rejected every altered Proposal")

    def test_the_adversary_seals_for_accomplices_and_nobody_else(self):
        self.write("pairs.py", HEAD + PAIRS)
        for status, t, runs in small_or_whole([(0, 1, 20)], [(0, 1, 500), (1, 2, 5000)]):  # its shrinking is slow
            self.write("pairs.json", {"protocol": "pairs", "n": 3, "t": t, "attack": {"pin": ["n", "t"]}})
            self.parley(status, f"attack pairs.json --source pairs.py --budget {runs}")

    def test_a_mistake_in_the_seal_is_refused(self):
        self.edit("own_signatures.py", "return self.sealed(type(altered)", "self.sealed(type(altered)")
        self.parley(2, "attack experiment.json --source . --budget 1000", "seal_altered must return the message")


class Secrets(Case):
    def run_protocol(self, status, text, line, *said, **experiment):
        self.write("keyed.py", HEAD + text)
        self.write("keyed.json", {"protocol": "keyed", "n": 2, "t": 0, "deploy": {"seconds": 120}} | experiment)
        return self.parley(status, f"{line} keyed.json --source keyed.py", *said)

    def outputs_in(self, file):
        return {int(one) for one in re.findall(r'"outputs":\s*\["(\d+)"', file.read_text())}

    def test_a_digest_of_a_secret_is_beyond_the_adversary(self):
        for status, stored, used in [
            (1, "b'a public key'", "self.key"),
            (0, "b''", "self.own_secret()"),
            (0, "digest(self.own_secret())", "self.key"),
        ]:
            text = COOKIES.replace("STORED", stored).replace("USED", used)
            self.run_protocol(status, text, f"attack --budget {1000 if status else 60}", t=1)

    def test_a_public_value_beside_a_key_is_no_secret(self):
        text = COOKIES.replace("STORED", "self.own_secret() and b'a public key'").replace("USED", "self.key")
        self.run_protocol(1, text, "attack --budget 1000", t=1)

    def test_each_real_node_has_a_new_secret_that_its_trace_replays(self):
        text = """
class Tell(Node):
    monitor = Agreement[int]
    def on_start(self):
        assert self.own_secret() == self.own_secret()
        self.emit(int.from_bytes(self.own_secret()[:7]))
    def on_nothing(self, sender, proof: VrfProof): ...
"""
        self.run_protocol(1, text, "simulate --runs 1 --out symbolic")
        self.run_protocol(1, text, "up --out real")
        symbolic, real = (next((self.folder / name).glob("*.trace.jsonl")) for name in ("symbolic", "real"))
        self.assertEqual(len(self.outputs_in(symbolic) | self.outputs_in(real)), 4)
        self.parley(1, f"replay {real} --source keyed.py")

    def test_a_thousand_keys_stay_secret(self):
        stored = "[digest((secret, at)) for secret in [self.own_secret()] for at in range(1100)]"
        text = COOKIES.replace("key: bytes", "key: list[bytes]").replace("STORED", stored)
        self.run_protocol(0, text.replace("USED", "self.key[-1]"), "attack --budget 10", t=1)

    def test_a_key_that_is_derived_after_the_start_stays_secret(self):
        later = """
    def on_timer(self):
        self.key, self.is_ready = KEY, True
"""
        for status, stored, key in [
            (0, "b''", "digest(self.own_secret())"),
            (0, "digest(self.own_secret())", "digest(self.key)"),
            (1, "digest(self.own_secret())", "digest('a public key')"),
        ]:
            text = COOKIES.replace("STORED", stored + "; self.set_timer(1)").replace("USED", "self.key")
            text = text.replace("key: bytes", "key: bytes\n    is_ready: bool").replace("if show", "if self.is_ready and show")
            self.run_protocol(status, text + later.replace("KEY", key), f"attack --budget {1000 if status else 60}", t=1)

    def test_real_nodes_follow_the_rfc(self):
        self.run_protocol(0, PROOFS.replace("TAMPER", ""), "up --out real")
        seed = bytes.fromhex(next(self.folder.glob("real/**/0.key")).read_text().split()[1])
        alpha = b"parley-signed-2\0keyed\0VerifiableRandomInput\0" + bytes([0, 1, 5, 7, 4]) + b"role"
        trace = next(self.folder.glob("real/*.trace.jsonl"))
        self.assertEqual(self.outputs_in(trace), {int.from_bytes(rfc_9381_output(seed, alpha)[:8], "little")})
        self.parley(0, f"replay {trace} --source keyed.py")

    def test_real_nodes_refuse_a_wrong_proof(self):
        other = "self.sign(VrfInput(6)).signature"
        text = PROOFS.replace("TAMPER", f"self.broadcast(spoiled(self.sign(VrfInput(1)), {other}))")
        text += "def spoiled(proof, signature):\n    vars(proof)['signature'] = signature\n    return proof\n"
        self.run_protocol(3, text, "up --out real", "1 messages of correct processes had an invalid signature")
        self.assertEqual(len(self.outputs_in(next(self.folder.glob("real/*.trace.jsonl")))), 1)

    def test_the_explorer_varies_outputs_and_never_makes_two_equal(self):
        text = """
class Compare(Node):
    monitor = Alarms
    def on_start(self):
        self.broadcast(self.sign(VrfInput()))
    def on_proof(self, sender, proof: VrfProof):
        theirs, own = self.vrf_output(proof), self.vrf_output(self.sign(VrfInput()))
        self.emit(self.id == 0 and RINGS)
"""
        for rings in ["own < theirs", "own > theirs", *small_or_whole([], ["own % 2 == 0", "own % 2 == 1"])]:
            self.run_protocol(1, text.replace("RINGS", rings), "explore")
        self.run_protocol(0, text.replace("RINGS", "own == theirs"), "explore", "and VRF output had 2 values")

    def test_the_explorer_lets_an_output_elect_every_server(self):
        text = """
class Elect(Node):
    monitor = Alarms
    def on_start(self):
        self.emit(self.id == 0 and self.vrf_output(self.sign(VrfInput(3))) % self.n == LEADER)
    def on_proof(self, sender, proof: VrfProof): ...
"""
        for n in small_or_whole([3], [3, 6, 7]):
            for leader in range(n):
                self.run_protocol(1, text.replace("LEADER", str(leader)), "explore", n=n)

    def test_the_adversary_makes_a_threshold_signature_exactly_with_enough_keys(self):
        text = """
@message
class Claim:
    value: int

class Guard(Node):
    monitor = Alarms
    def on_start(self):
        self.broadcast(ThresholdSignature(Certificate((self.sign(Claim(0)),))))
    def on_signature(self, sender, signature: ThresholdSignature[Claim]):
        self.emit(signature.verifies(Claim(1), 2, self.n))
"""
        self.run_protocol(0, text, "attack --budget 60", n=3, t=1)
        self.run_protocol(1, text, "attack --budget 2000", n=3, t=2)

    def test_the_explorer_says_which_keys_it_left_unused(self):
        text = """
@message
class Claim:
    value: int

class Guard(Node):
    monitor = Alarms
    def seal_altered(self, message):
        return message
    def on_start(self):
        self.emit(False)
    def on_signature(self, sender, signature: ThresholdSignature[Claim]): ...
"""
        said = "lists of up to 4", "replayed no seal", "holds (bounded)"
        liar = {"process": 3, "strategies": [{"type": "equivocate"}]}
        self.run_protocol(0, text, "explore", *said, n=4, t=1, faults={"byzantine": [liar]})
        self.run_protocol(0, text, "attack --budget 20", "only after a check with its secret", n=4, t=1)

    def test_shares_combine_exactly_from_the_threshold(self):
        stake = (5, 1, 3, 2)
        for size, threshold in itertools.product(range(6), range(1, 13)):
            for signers in itertools.combinations(range(5), size):
                shares = Certificate(tuple(signed(7, one) for one in signers))
                made = ThresholdSignature.combine(shares, threshold, stake)
                self.assertEqual(made is not None, 4 not in signers and sum(stake[one] for one in signers) >= threshold)
                self.assertEqual(ThresholdSignature(shares).verifies(7, threshold, stake), made is not None)
                if made:
                    kept = [stake[one.signer] for one in made.shares.votes]
                    self.assertTrue(sum(kept) - min(kept) < threshold <= sum(kept))
                    self.assertFalse(made.verifies(8, threshold, stake))
        self.assertIsNone(ThresholdSignature(Certificate((signed(7, 0),) * 3)).open(2, 4))


if __name__ == "__main__":
    unittest.main(verbosity=2)
