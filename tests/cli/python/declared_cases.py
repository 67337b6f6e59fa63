"""What a hosted protocol may declare, in any language: kits/declared.py and its twins in Go and Rust."""


class DeclaredCases:
    def declared(self, status, kind, *texts, verb="attack --budget 300", stake=(), **experiment):
        given = {"protocol": "declared", "n": 3, "t": 1, "parameters": {"kind": kind, "stake": stake}}
        self.write("declared.json", given | {"attack": {"pin": ["all"]}} | experiment)
        return self.parley(status, f"{verb} declared.json --source '{self.declared_source}'", *texts)

    def test_fallible_and_stake_say_who_lies(self):
        self.declared(0, "trusts_0")
        self.declared(1, "trusts_1")
        self.declared(0, "trusts_1", stake=[5, 5, 2], t=4)
        self.declared(2, "trusts_1", "total stake of 12", stake=[5, 5, 2], t=6)

    def test_all_get_one_coin(self):
        self.declared(0, "coin", verb="attack --budget 50")
        self.declared(3, "coin", verb="simulate", stake=[1, 1, 9], t=2, faults={"byzantine": [MUTE]})

    def test_topology_operations_and_measures(self):
        for topology, degree in (("ring", 2), ("complete", 4)):
            self.declared(0, "degree", verb="simulate --runs 1", n=5, topology={"type": topology})
            self.assertEqual(self.result["metrics"]["decided"], degree)
            self.assertEqual(self.result["metrics"]["operations"], 5)

    def test_alphabet_and_bounds(self):
        self.declared(1, "amount", "123456789", verb="explore", explore={"faulty": 1})
        self.declared((0, 3), "counts", verb="explore", explore={"faulty": 0}, n=1, t=0)
        self.assertIn(self.result["metrics"]["states"], range(4, 9))

    def test_the_adversary_learns_words_and_bounds(self):
        for kind in ("word", "amount"):
            self.declared(1, kind, verb="attack --budget 5000")
        self.declared(0, "amount", attack={"without": ["compare"]})


MUTE = {"process": 2, "strategies": [{"type": "mute"}]}
