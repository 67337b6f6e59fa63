"""parley.kernels against the definitions, and protocols that use it: kernels_test.py PROGRAM [unittest options]."""

import ctypes
import ctypes.util
import hashlib
import itertools
import os
import random
import shutil
import struct
import sys
import unittest

sys.dont_write_bytecode = True
from python_case import PARLEY, ROOT, Case

os.environ["PARLEY"] = PARLEY
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "tests")]
from parley import kernels
from sample_size import small_or_whole


def times(a, b):
    """In GF(2^8)."""
    product = 0
    for bit in range(7, -1, -1):
        product = (product << 1) ^ (0x11D if product & 128 else 0) ^ (a if b >> bit & 1 else 0)
    return product


INVERSE = {a: next(b for b in range(256) if times(a, b) == 1) for a in range(1, 8)}


def interpolated(values, x):
    result = 0
    for point, value in enumerate(values):
        for other in set(range(len(values))) - {point}:
            value = times(value, times(x ^ other, INVERSE[point ^ other]))
        result ^= value
    return result


def tree_hash(leaves):
    """RFC 6962, section 2.1."""
    if len(leaves) == 1:
        return hashlib.sha256(b"\0" + leaves[0]).digest()
    split = 1 << (len(leaves) - 1).bit_length() - 1
    return hashlib.sha256(b"\1" + tree_hash(leaves[:split]) + tree_hash(leaves[split:])).digest()


def keystream(key, words):
    stream = ctypes.create_string_buffer(8 * words)
    sodium = ctypes.CDLL(ctypes.util.find_library("sodium"))
    sodium.crypto_stream_chacha20(stream, ctypes.c_ulonglong(8 * words), bytes(8), key)
    return struct.unpack(f"<{words}Q", stream.raw)


class Kernels(unittest.TestCase):
    def setUp(self):
        self.random = random.Random(1)

    def test_fragments_are_the_values_of_polynomials(self):
        for data, count, size in [(1, 1, 0), (1, 3, 5), (2, 4, 1), (3, 7, 40), (5, 6, 77)]:
            payload = self.random.randbytes(size)
            fragments = kernels.encode(payload, data, count)
            self.assertEqual(
                b"".join(fragments[:data]).rstrip(b"\0"), (struct.pack("<Q", size) + payload).rstrip(b"\0")
            )
            columns = list(zip(*fragments[:data]))
            self.assertEqual(fragments, tuple(bytes(interpolated(one, x) for one in columns) for x in range(count)))
            for some in itertools.combinations(range(count), data):
                self.assertEqual(kernels.decode({at: fragments[at] for at in some[::-1]}, data, count), payload)

    def test_wrong_fragments_are_corrected_up_to_the_bound(self):
        for count in (7, 300):  # the second has symbols of two bytes
            payload = self.random.randbytes(100)
            known = dict(list(enumerate(kernels.encode(payload, 3, count)))[-7:])
            for wrong, index in enumerate(list(known)[:3], 1):
                known[index] = self.random.randbytes(len(known[index]))
                self.assertEqual(kernels.decode(known, 3, count, errors=2), payload if wrong <= 2 else None)

    def test_a_fragment_of_another_length_is_corrected(self):
        right = dict(enumerate(kernels.encode(b"some payload", 3, 7)))
        for first, second in itertools.product([b"", right[0][1:], right[0] + b"x"], repeat=2):
            self.assertEqual(kernels.decode(right | {0: first, 5: second}, 3, 7, errors=2), b"some payload")
            self.assertIsNone(kernels.decode(right | {0: first, 5: second}, 3, 7, errors=1))

    def test_nonsense_from_a_peer_decodes_to_nothing(self):
        a, b, _ = kernels.encode(b"some payload", 2, 3)
        for known in [
            {},
            {0: a},
            {0: a, 3: b},
            {0: a, -1: b},
            {0: a, 2**32 + 1: b},
            {0: a, 1: b[1:]},
            {0: b"", 1: b""},
        ]:
            self.assertIsNone(kernels.decode(known, 2, 3))
        self.assertIsNone(kernels.decode({0: b"\xff" * 9, 1: b"\xff" * 9}, 2, 3))

    def test_trees_follow_the_rfc(self):
        for size in range(1, 14):
            leaves = [self.random.randbytes(at * 7) for at in range(size)]
            root, paths = kernels.merkle_tree(leaves)
            self.assertEqual(root, tree_hash(leaves))
            for at, path in enumerate(paths):
                places = [
                    index for index in range(-1, size + 1) if kernels.merkle_verify(root, size, index, leaves[at], path)
                ]
                self.assertEqual(places, [at])
                self.assertFalse(kernels.merkle_verify(root, size, at, leaves[at] + b"x", path))
                self.assertFalse(kernels.merkle_verify(root, size, at, leaves[at], (*path, root)))
                self.assertEqual(kernels.merkle_verify(root, size, at, leaves[at], path[:-1]), size == 1)

    def test_masks_are_keystreams_and_cancel(self):
        a, b = self.random.randbytes(32), self.random.randbytes(32)
        vector = [kernels.MODULUS - 1, 0, *(self.random.randrange(kernels.MODULUS) for _ in range(35))]
        masked = kernels.add_masks(vector, add=[a], subtract=[b])
        terms = zip(vector, keystream(a, len(vector)), keystream(b, len(vector)))
        self.assertEqual(masked, tuple((x + plus - minus) % kernels.MODULUS for x, plus, minus in terms))
        other = kernels.add_masks(vector, add=[b], subtract=[a])
        self.assertEqual(kernels.add_vectors([masked, other]), tuple(2 * x % kernels.MODULUS for x in vector))
        self.assertEqual(kernels.add_masks([], add=[a]), ())

    def test_two_secrets_agree_on_a_key(self):
        a, b, c = (self.random.randbytes(32) for _ in range(3))
        shared = kernels.agree(a, kernels.public_key(b))
        self.assertEqual(shared, kernels.agree(b, kernels.public_key(a)))
        self.assertNotIn(kernels.agree(c, kernels.public_key(a)), (shared, None))
        self.assertEqual([kernels.agree(a, bytes(32)), kernels.agree(a, b"short")], [None, None])

    def test_a_callers_mistake_raises(self):
        for mistake in [
            lambda: kernels.encode(b"", 0, 1),
            lambda: kernels.encode(b"", 3, 2),
            lambda: kernels.encode(b"", 1, 2**16 + 1),
            lambda: kernels.encode("text", 1, 1),
            lambda: kernels.decode({}, 1, 1, errors=-1),
            lambda: kernels.merkle_tree([]),
            lambda: kernels.add_masks([kernels.MODULUS]),
            lambda: kernels.add_masks([0], add=[b"short"]),
            lambda: kernels.add_vectors([[1], [1, 2]]),
            lambda: kernels.add_vectors([]),
            lambda: kernels.public_key(b""),
        ]:
            self.assertRaises(ValueError, mistake)


class Protocols(Case):
    def take(self, example):
        shutil.copytree(ROOT / "examples/python" / example, self.folder, dirs_exist_ok=True)

    def test_a_mebibyte_is_dispersed(self):
        self.take("dispersal")
        self.parley(0, "simulate experiment.json --source . --runs 1 --set parameters/payload_bytes=1048576")

    def test_the_adversary_deals_fragments_that_are_no_codeword(self):
        self.take("dispersal")
        self.parley(0, f"attack experiment.json --source . --budget {small_or_whole(20, 500)}")
        self.edit("dispersal.py", "found if found == root else None", "found")
        verdicts = self.parley(1, "attack experiment.json --source . --budget 3000")
        self.assertEqual(verdicts["agreement"], "violated")

    def test_safeclouds_tokens(self):
        self.take("papers/safecloud")
        attack = "attack experiment.json --source . --set parameters/tokens="
        # The manual's command finds the flaw of the default.
        flaws = [("running_total", 0, "paid_by_correct"), ("no_ceiling", 1, "no_overcharge")]
        for tokens, t, name in small_or_whole([], flaws):
            self.parley(1, f"{attack}{tokens} --set t={t} --set 'properties=[\"{name}\"]' --budget 1000")
        sound = '["authentic_playback", "playback", "no_overcharge", "paid_by_correct"]'
        self.parley(0, f"{attack}line_per_payee --set 'properties={sound}' --budget {small_or_whole(15, 300)}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
