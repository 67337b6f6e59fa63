"""Tiny protocols with known answers, each aimed at something that an abstraction could miss.

Every process broadcasts Ping(0). A process emits if its handler sets `bad`, and `quiet` says that none ever does.
"""

import textwrap

TEMPLATE = """\
import collections, enum, fractions, logging, types
from parley import *

class Quiet(Monitor):
    heard: set[Id]

    def observe(self, who: Id, output: int) -> None:
        self.heard.add(who)

    @always
    def quiet(self) -> bool:
        return not self.heard

    @eventually
    def loud(self) -> bool:
        return self.correct <= self.heard

@message
class Ping:
    value: int

@message
class Pong:
    pass

@message
class Pair:
    values: tuple[int, int]

@message
class Natural:
    value: Nat

class Lenient(enum.Enum):
    OTHER, SEVEN = 0, 7

    @classmethod
    def _missing_(cls, value):
        return cls.OTHER

TABLE, SEVEN = types.MappingProxyType({{7: True}}), fractions.Fraction(7)

class Tiny(Node):
    monitor = Quiet
    resilience = 3
{members}

    def on_start(self):
        self.broadcast(Ping(0))

    def on_ping(self, sender, ping: Ping):
        value, bad = ping.value, False
{handler}
        if bad:
            self.emit(0)
"""
SEEN = "seen: set[Id]"
ADD = "self.seen.add(sender)\n"
ONES = "if value == 1:\n    self.seen.add(sender)\n"
KEYED = "by: collections.defaultdict[int, set[Id]]"
CRASHES = "\ntolerates_byzantine = False"
TIMER = "late: bool\ndef on_timer(self):\n    self.late = True"
BOUNDED = "view: int\ndef within_bounds(self):\n    return self.view < 1"
VOTES = "votes: dict[Id, int]"
VALUES, KEEP = "values: set[int]", "self.values.add(value)\n"
LARGE = "bad = self.t > 1 and "  # so that the runs after a proof do not show it
ON_PONG = "\ndef on_pong(self, sender, pong: Pong):\n    self.emit(0)"
ON_PAIR = "def on_pair(self, sender, pair: Pair):\n    one, two = pair.values\n    if self.t > 1 and {}:\n        self.emit(0)"
PAIRS = "pairs: set[tuple[Id, int]]"
CLOSED, CLOSE = "\nk: int\nclosed: bool", "self.closed |= value == 1\nif value < 2:\n    return\n"
TAKE = "    self.k += 1\n    self.broadcast(Ping(0))\n"  # without a message, k would be taken for a count of senders
TOLD = "\nk: int\ndef on_natural(self, sender, natural: Natural):\n    pass"
BIG = "if value < 2:\n    return\n"
PINGS, BY = "votes: dict[Id, Ping]", "self.by[x].add(sender)"
BITS = "by: collections.defaultdict[bool, set[Id]]"
COUNTS = "self.votes[sender] = value\ncounts = collections.Counter(self.votes.values())\n"


def thrice(test, then=""):
    """It takes three integers above 1. Each is passed on, so that a location tells which they were."""
    step = f"if self.k < 3 and {test}:\n    self.k += 1\n    self.broadcast(Natural(value))\n"
    return "if value < 2:\n    return\n" + step + then + LARGE + "self.k == 3"


def in_three_steps(differ):
    """No step compares more than two of the three integers."""
    lines = ["if value < 2:\n    return", "if not self.a:\n    self.a = value"]
    lines += [f"elif not self.{new}:\n    self.{new} = value if {differ.format('value', 'self.' + old)} else 0" for old, new in ("ab", "bc")]
    return "a: int\nb: int\nc: int", "\n".join([*lines, "else:\n    " + LARGE + differ.format("self.c", "self.a")])


def by_method(*body):
    """The same, where these lines return whether x and y differ."""
    members, handler = in_three_steps("self.differ({}, {})")
    return "\n    ".join([members + "\ndef differ(self, x, y):", *body]), handler


def under_two_keys(members, store, differ):
    """Three steps each use a tally under two of three integers, x and y. Process k sends the message for step k."""
    members += TOLD + "\na: int\nb: int\ndef differ(self, sender, x, y):\n    " + store + "\n    return " + differ
    lines = ["if value < 2 or sender != self.k:\n    return", "x, y = (self.b, self.a) if self.k == 3 else (value, self.b or self.a)"]
    lines += ["if not self.k:\n    self.a, self.k = value, 1", "elif self.k < 3 and self.differ(sender, x, y):\n    self.b = value\n" + TAKE[:-1]]
    return members, "\n".join([*lines, "elif self.k == 3:\n    " + LARGE + "self.differ(sender, x, y)"])


def in_a_kept_set(differ):
    """Each pair of three integers is put into a set, and one of them into y. A later step looks at the set."""
    members = VALUES + "\na: int\nb: int\ny: int\nk: int\ndef on_pong(self, sender, pong: Pong):\n"
    look = f"if self.k < 3 and {differ}:\n    self.values = set()\n{TAKE}if self.k == 3 and self.t > 1:\n    self.emit(0)"
    fill = "x, y = (self.b, self.a) if self.k == 2 else (value, self.b or self.a)\n    self.values, self.y, self.b = {x, y}, y, x"
    return members + textwrap.indent(look, " " * 4), BIG + "if not self.a:\n    self.a = value\nelif not self.values:\n    " + fill


# A name, the property, the members and the handler.
RIGHT = [
    ("too_few_byzantine", "quiet", SEEN, ONES + "bad = len(self.seen) > self.t"),
    ("crashes_do_not_lie", "quiet", CRASHES, "bad = value == 1"),
    ("views_of_a_dict", "quiet", KEYED, "self.by[value].add(sender)\nbad = not self.by.values() or value not in self.by.keys()"),
    ("cancelled_timer", "quiet", TIMER, "self.set_timer(5)\nself.cancel_timer()\nbad = self.late"),
    ("endless_views", "quiet", BOUNDED, "bad = self.view < 0\nself.view += 1"),
    ("arithmetic_in_a_range", "quiet", "", "bad = 0 <= value < 3 and value % 3 + (1 - value) != 1"),
    ("arithmetic_without_lies", "quiet", CRASHES, "bad = value % 4 == 3"),
    ("sum_of_bits", "quiet", VOTES, "if value in (0, 1):\n    self.votes[sender] = value\nbad = sum(self.votes.values()) > self.t"),
    ("leader_of_any_view", "quiet", "", "bad = sender == value % self.n and value == 0 and sender != 0"),
    ("logged_text", "quiet", SEEN, ADD + "logging.info(f'{sender} sends {value}, which makes {len(self.seen)}')"),
    ("most_common_value", "quiet", VOTES, "self.votes[sender] = value\nbest, count = collections.Counter(self.votes.values()).most_common(1)[0]\nbad = count > self.t and best != 0"),
    ("loop_over_values", "quiet", KEYED, "self.by[value].add(sender)\nfor one, who in list(self.by.items()):\n    size = len(who)\n    if size > self.t and one != 0:\n        bad = True"),
    ("values_with_a_quorum", "quiet", KEYED, "self.by[value].add(sender)\nbad = len([one for one in self.by if len(self.by[one]) > self.t]) > 1"),
    ("any_of_a_set", "quiet", "values: set[int]", "self.values.add(value)\nbad = not any(one == value for one in self.values)"),
    ("counted_bits", "quiet", KEYED, "if value in (0, 1):\n    self.by[value].add(sender)\nbad = sum(1 for _ in self.by) > 2"),
    ("one_timer_at_a_time", "quiet", "on: bool\ndef on_timer(self, which: int):\n    self.on = False", "if not self.on:\n    self.on = True\n    self.set_timer(5, value)"),
    ("loop_over_a_counter", "quiet", VOTES, COUNTS + "for one, count in counts.items():\n    if count > self.t and one != 0:\n        self.emit(0)"),
    ("higher_threshold_first", "quiet", KEYED, "self.by[value].add(sender)\nsize = len(self.by[value])\nbad = size > 2 * self.t and not size > self.t or size < 1"),
    ("greatest_count", "quiet", VOTES, COUNTS + "bad = max(counts.values()) > max(self.t, counts[0])"),
    ("messages_as_votes", "quiet", PINGS, "kept = self.votes.setdefault(sender, ping)\nbad = kept.value != 0 and list(self.votes.values()).count(kept) > self.t"),
    ("votes_above_a_value", "quiet", VOTES, "self.votes.setdefault(sender, value)\nbad = value > 0 and sum(one >= value for one in self.votes.values()) > self.t"),
    ("loop_over_a_copy", "quiet", BITS, "self.by[value == 1].add(sender)\nfor bit, who in list(self.by.items()):\n    bad |= len(self.by[not bit]) >= 0 and bit and len(who) > self.t"),
    ("all_correct_others", "loud", SEEN, ADD + "bad = len(self.seen) >= self.n - self.t - 1"),
    ("all_that_stay_up", "loud", SEEN + CRASHES, ADD + "bad = len(self.seen) >= self.n - self.t - 1"),
]
FLAWED = [
    ("enough_byzantine", "quiet", SEEN, ONES + "bad = len(self.seen) >= self.t"),
    ("only_for_large_t", "quiet", SEEN, ONES + "bad = len(self.seen) >= 3"),
    ("repeated_sender", "quiet", "count: int", "self.count += value == 1\nbad = self.count > self.t"),
    ("repeated_in_a_list", "quiet", "seen: list[Id]", "if value == 1:\n    self.seen.append(sender)\nbad = len(self.seen) > self.t"),
    ("sender_under_two_keys", "quiet", KEYED, "self.by[value].add(sender)\nbad = len(self.by[0]) + len(self.by[1]) >= self.n"),
    ("own_vote", "quiet", SEEN, ONES + "self.seen.add(self.id)\nbad = len(self.seen) > self.t"),
    ("alias", "quiet", SEEN, "alias = self.seen\nalias.add(sender)\nbad = len(self.seen) > self.t"),
    ("removed_member", "quiet", SEEN + "\nwas: bool", ADD + "if value == 1:\n    self.seen.discard(sender)\nbad = self.was and not self.seen\nself.was |= bool(self.seen)"),
    ("view_used_twice", "quiet", KEYED, "self.by[value].add(sender)\nsets = self.by.values()\nbad = any(sets) and sum(len(one) for one in sets) > 0"),
    ("empty_view", "quiet", KEYED, "bad = not self.by.values()\nself.by[value].add(sender)"),
    ("pairs_of_two_tallies", "quiet", "a: dict[Id, int]\nb: dict[Id, int]", "(self.b if self.a else self.a)[sender] = 0\nbad = bool(self.b) and any(one not in self.b.items() for one in self.a.items())"),
    ("element_of_an_empty_tally", "quiet", "a: dict[Id, int]", "one, total = None, 0\nfor one in self.a.values():\n    total += one\nbad = one is None"),
    ("level_of_a_logger", "quiet", "", "bad = logging.getLogger().isEnabledFor(50)"),
    ("ordered_ids", "quiet", "", "bad = sender > self.id + 2"),
    ("last_id", "quiet", "", "bad = sender == self.n - 1"),
    ("two_ids", "quiet", "", "bad = sender == 3 and self.id == 2"),
    ("last_of_a_range", "quiet", "last: Parameter[Id] = 4", "bad = self.t > 1 and 3 < sender <= self.last"),
    ("id_in_a_field", "quiet", "last: Id | None", "bad = self.last == sender\nself.last = sender"),
    ("neither_value", "quiet", "", "bad = value not in (0, 1)"),
    ("last_branch", "quiet", "", "if value == 0:\n    pass\nelif value != 1:\n    bad = True"),
    ("negative_value", "quiet", "", "bad = value < -5"),
    ("value_of_a_parameter", "quiet", "key: Parameter[int] = 4711", "bad = value == self.key"),
    ("value_in_a_field", "quiet", "last: int", "bad = self.last == 4711\nself.last = value"),
    ("value_above_n", "quiet", "", LARGE + "value > self.n"),
    ("residue", "quiet", "", LARGE + "value % 4 == 3"),
    ("quotient_above_n", "quiet", "", LARGE + "value // 20 > self.n"),
    ("value_as_a_divisor", "quiet", "", LARGE + "1 // (value - 9) > 5"),
    ("leader_of_a_late_view", "quiet", "", LARGE + "sender == value % self.n and sender not in (0, 1)"),
    ("bound_in_a_variable", "quiet", "", "limit = 9\n" + LARGE + "value > limit"),
    ("bound_in_a_field", "quiet", "limit: int = 9", LARGE + "value > self.limit"),
    ("bound_of_a_kept_value", "quiet", "last: int", LARGE + "self.last > 9\nself.last = value"),
    ("bound_in_a_builtin", "quiet", "", LARGE + "max(value, 9) != 9"),
    ("value_in_a_range", "quiet", "", LARGE + "value in range(5, 8)"),
    ("value_in_a_dict", "quiet", "", LARGE + "{5: True}.get(value, False)"),
    ("value_in_two_sets", "quiet", "", "some = {7, 8}\nsome &= {value}\n" + LARGE + "bool(some)"),
    ("constant_among_values", "quiet", "values: set[int]", LARGE + "7 in self.values\nself.values.add(value)"),
    ("constant_among_keys", "quiet", KEYED, "self.by[value].add(sender)\n" + LARGE + "len(self.by[7]) > 0"),
    ("constant_among_votes", "quiet", VOTES, "self.votes[sender] = value\n" + LARGE + "9 in self.votes.values()"),
    ("three_values", "quiet", "values: set[int]", "self.values.add(value)\n" + LARGE + "len(self.values) > 2"),
    ("two_large_values", "quiet", "last: int", LARGE + "min(value, self.last) > 5 and value != self.last\nself.last = value"),
    ("two_further_values", "quiet", ON_PAIR.format("one not in (0, 1) and two not in (0, 1) and one != two"), ""),
    ("further_values_in_tuples", "quiet", ON_PAIR.format("one > 1 and two > 1 and (one,) != (two,)"), ""),
    ("three_further_values", "quiet", "a: int\nb: int", "if value not in (0, 1):\n    " + LARGE + "self.b != 0 and value != self.a != self.b != value\n    self.a, self.b = value, self.a"),
    ("ever_new_values", "quiet", "known: dict[int, bool]\nlevel: int", "if not self.known.get(value) and self.level < 5:\n    self.known[value] = True\n    self.level += 1\n    self.broadcast(Ping(0))\n" + LARGE + "self.level == 5"),
    ("split_votes", "quiet", SEEN + "\n" + KEYED, "if value in (0, 1) or sender in self.seen:\n    return\n" + ADD + "self.by[value].add(sender)\nbad = len(self.seen) > 2 and all(len(one) < 2 for one in self.by.values())"),
    ("three_in_three_steps", "quiet", *in_three_steps("{} != {}")),
    ("three_by_a_list", "quiet", *in_three_steps("not [{}].count({})")),
    ("three_by_a_set", "quiet", *in_three_steps("len({{{}, {}}}) == 2")),
    ("three_by_a_method", "quiet", *in_three_steps("{{{}}}.isdisjoint([{}])")),
    ("three_by_a_dict", "quiet", *in_three_steps("{{{0}: 0, {1}: 1}}[{0}] == 0")),
    ("three_by_keys", "quiet", *in_three_steps("{{{}: 0}}.keys() != {{{}: 0}}.keys()")),
    ("three_by_pop", "quiet", *in_three_steps("{{{}: False}}.pop({}, True)")),
    ("three_by_values", "quiet", in_three_steps("")[0] + "\ndef differ(self, x, y):\n    d = {x: 0}\n    d[y] = 1\n    return 0 in d.values()", in_three_steps("self.differ({}, {})")[1]),
    ("three_by_tuples", "quiet", *in_three_steps("({}, 0) > ({}, 0)")),
    ("three_by_messages", "quiet", *in_three_steps("Ping({}) > Ping({})")),
    ("three_by_sorting", "quiet", *in_three_steps("sorted([({}, 0), ({}, 1)])[0][1]")),
    ("three_by_an_iterator", "quiet", *in_three_steps("{} not in reversed([{}])")),
    ("three_by_match", "quiet", *by_method("y = Ping(y)", "match x:", "    case y.value:", "        return False", "return True")),
    ("three_by_the_ends_of_a_set", "quiet", *by_method("return min({x, y}) != max({x, y})")),
    ("three_by_a_proper_subset", "quiet", *by_method("return {x} < {x, y}")),
    ("three_by_the_rest_of_a_set", "quiet", *by_method("return {x, y} - {x} == {y}")),
    ("member_and_another", "quiet", *in_a_kept_set("any(one == self.y for one in self.values) and any(one != self.y for one in self.values)")),
    ("entry_of_an_earlier_copy", "quiet", *under_two_keys(VOTES, "self.votes[sender] = x\n    old = self.votes.copy()\n    self.votes[sender] = y", "old[sender] != self.votes[sender]")),
    ("member_under_another_key", "quiet", *under_two_keys(KEYED, BY, "sender in self.by[x] and sender not in self.by[y]")),
    ("difference_of_two_keys", "quiet", *under_two_keys(KEYED, BY, "bool(self.by[x] - self.by[y])")),
    ("another_key_is_missing", "quiet", *under_two_keys(KEYED, "self.by[y].add(sender)", "x not in self.by")),
    ("pair_under_another_key", "quiet", *under_two_keys(PAIRS, "self.pairs.add((sender, x))", "(sender, y) not in self.pairs")),
    ("sizes_of_two_keys", "quiet", *under_two_keys(KEYED, "self.by[x].update([sender, self.id] if sender == 2 else [sender])", "len(self.by[x]) != len(self.by[y])")),
    ("count_of_a_kept_message", "quiet", PINGS, BIG + "kept = self.votes.setdefault(sender, ping)\n" + LARGE + "list(self.votes.values()).count(kept) < len(self.votes)"),
    ("counter_of_messages", "quiet", PINGS, "self.votes[sender] = ping\n" + LARGE + "len(self.votes) > 3 and collections.Counter(self.votes.values()).most_common(1)[0][1] == 1"),
    ("entries_in_a_tuple", "quiet", VOTES, BIG + "self.votes.setdefault(sender, value)\n" + LARGE + "1 in self.votes and 2 in self.votes and self.votes[1] not in (self.votes[2], 0)"),
    ("votes_around_a_value", "quiet", VOTES, BIG + "self.votes.setdefault(sender, value)\nlow = 0\nhigh = 0\nfor one in self.votes.values():\n    if one < value:\n        low += 1\n    elif one > value:\n        high += 1\n" + LARGE + "(low, high, len(self.votes)) == (1, 3, 6)"),
    ("least_and_greatest_size", "quiet", KEYED, BIG + "self.by[value].add(sender)\n" + LARGE + "max(len(who) for who in self.by.values()) == 3 and min(len(who) for who in self.by.values()) == 1 and len(self.by[value]) == 2"),
    ("counts_of_a_kept_set", "quiet", VOTES + "\n" + VALUES + "\ndef on_pong(self, sender, pong: Pong):\n    count = list(self.votes.values()).count\n    if self.t > 1 and self.values and max(count(one) for one in self.values) == 3 and min(count(one) for one in self.values) == 1 and any(count(one) == 2 for one in self.values):\n        self.emit(0)", BIG + KEEP + "self.votes.setdefault(sender, value)"),
    ("dict_grows_in_its_loop", "quiet", BITS, "self.by[value == 1].add(sender)\nfor bit in self.by if self.t > 1 else ():\n    bad = len(self.by[not bit]) < 0"),
    ("three_by_removal", "quiet", VALUES + TOLD, "old = set(self.values)\nif value > 1:\n    " + KEEP + "old &= {value}\n" + thrice("not old")),
    ("emptied_one_by_one", "quiet", VALUES + CLOSED, CLOSE + "if not self.closed:\n    " + KEEP + "elif self.k < 3 and value in self.values:\n    self.values.remove(value)\n" + TAKE + LARGE + "self.k == 3"),
    ("three_entries", "quiet", "d: dict[int, int]" + CLOSED, CLOSE + "if not self.closed and value not in self.d and self.k < 3:\n    self.d[value] = self.k\n" + TAKE + "elif self.closed and 3 <= self.k < 6 and self.d.get(value) == self.k - 3:\n" + TAKE + LARGE + "self.k == 6"),
    ("three_quorums", "quiet", KEYED + TOLD, "if sender in self.by[value]:\n    return\nself.by[value].add(sender)\n" + thrice("len(self.by[value]) == self.t")),
    ("three_new_keys", "quiet", KEYED + TOLD, thrice("value not in self.by", "self.by[value].add(sender)\n")),
    ("three_new_pairs", "quiet", PAIRS + TOLD, thrice("sender == 1 and (sender, value) not in self.pairs", "self.pairs.add((sender, value))\n")),
    ("three_by_any", "quiet", VALUES + TOLD, thrice("not any(one == value for one in self.values)", KEEP)),
    ("three_by_intersection", "quiet", VALUES + TOLD, thrice("not self.values & {value}", KEEP)),
    ("three_by_growth", "quiet", VALUES + TOLD, "before = len(self.values)\nif value > 1:\n    " + KEEP + thrice("before != 0 and len(self.values) > before")),
    ("number_of_pairs", "quiet", PAIRS, "self.pairs.add((sender, value))\n" + LARGE + "len(self.pairs) > 4 * self.n"),
    ("second_turn_of_a_counter", "quiet", VOTES + "\non: bool", COUNTS + "for one, count in counts.items():\n    if one == 0 and self.on and value == 1 and self.t > 1:\n        self.emit(0)\n    if one == 1:\n        self.on = True\nself.on = False"),
    ("variable_of_a_counter", "quiet", VOTES, COUNTS + "for one, count in counts.items():\n    last = one\n" + LARGE + "len(self.votes) > count and last == 0"),
    ("tie_in_a_counter", "quiet", VOTES, COUNTS + "best, count = counts.most_common(1)[0]\n" + LARGE + "best > 1 and count == counts[0] == counts[1]"),
    ("counted_keys", "quiet", KEYED, "self.by[value].add(sender)\n" + LARGE + "sum(1 for _ in self.by) > 4"),
    ("votes_for_all_keys", "quiet", KEYED, "self.by[value].add(sender)\n" + LARGE + "sum(len(who) for who in self.by.values()) > 4 * self.n"),
    ("counted_in_a_loop", "quiet", VALUES, KEEP + "k = 0\nfor _ in self.values:\n    k += 1\n" + LARGE + "k > 4"),
    ("counted_by_assignments", "quiet", VALUES, KEEP + "k = 0\nfor _ in list(self.values):\n    k = k + 1\n" + LARGE + "k > 4"),
    ("counted_in_a_list", "quiet", VALUES, KEEP + LARGE + "len([*self.values]) > 4"),
    ("counted_by_enumerate", "quiet", VALUES, KEEP + LARGE + "any(at > 3 for at, _ in enumerate(self.values))"),
    ("counted_by_removal", "quiet", VALUES, KEEP + "rest, k = set(self.values), 0\nwhile rest:\n    rest.remove(next(iter(rest)))\n    k += 1\n" + LARGE + "k > 4"),
    ("counted_in_a_counter", "quiet", VOTES, "self.votes[sender] = value\n" + LARGE + "len(collections.Counter(self.votes.values()).most_common()) > 4"),
    ("keys_of_three_sizes", "quiet", KEYED, "if value not in (0, 1):\n    self.by[value].add(sender)\n" + LARGE + "all(any(len(who) == k for who in self.by.values()) for k in (1, 2, 3))"),
    ("counted_timers", "quiet", "armed: int\nfired: int\ndef on_timer(self, which: int):\n    self.fired += 1\n    if self.fired == 4 and self.t > 1:\n        self.emit(0)", "if self.armed < 4 and not self.fired:\n    self.armed += 1\n    self.set_timer(5, value)"),
    ("order_of_a_set", "quiet", "", LARGE + "value > 1 and next(iter({value, 1})) != 1"),
    ("tie_in_a_set", "quiet", "", LARGE + "value > 1 and max({value, 1}, key=lambda one: 0) != 1"),
    ("popped_from_a_set", "quiet", "", LARGE + "value > 1 and {value, 1}.pop() != 1"),
    ("order_of_a_sorted_dict", "quiet", "d: Sorted[dict[int, bool]]", "if not self.d and value not in (0, 1):\n    self.d = {1: True, value: True}\nelif self.d:\n    " + LARGE + "next(iter(self.d)) != 1"),
    ("residues_of_votes", "quiet", VOTES, "self.votes[sender] = value\n" + LARGE + "0 < sum(1 for one in self.votes.values() if one > 5 and one % 2) < sum(1 for one in self.votes.values() if one > 5)"),
    ("value_in_a_mapping", "quiet", "", LARGE + "value in TABLE"),
    ("value_of_an_enum", "quiet", "", LARGE + "Lenient(value) == Lenient.SEVEN"),
    ("value_of_a_fraction", "quiet", "", LARGE + "value == SEVEN"),
    ("set_and_range", "quiet", "", LARGE + "not {value}.isdisjoint(range(5, 7))"),
    ("negative_in_a_field", "quiet", "last: Nat", "if self.t > 1:\n    self.last = value"),
    ("negative_in_a_message", "quiet", "def on_natural(self, sender, natural: Natural):\n    pass", "if self.t > 1:\n    self.broadcast(Natural(value))"),
    ("negative_key", "quiet", "by: collections.defaultdict[Nat, set[Id]]", "if self.t > 1:\n    self.by[value].add(sender)"),
    ("negative_threshold", "quiet", "spare: Nat", "self.spare = 1 - self.t"),
    ("timer_of_a_value", "loud", "on: bool\ndef on_timer(self, which: int):\n    self.emit(0)", "if not self.on:\n    self.on = True\n    self.set_timer(5, 7)\nif self.t > 1:\n    self.cancel_timer(value)"),
    ("key_of_no_member", "quiet", VOTES + "\nd: collections.defaultdict[int, bool]", "sum(1 for one in self.votes.values() if self.d[one])\n" + LARGE + "not self.d"),
    ("tally_of_no_member", "quiet", VOTES + "\n" + KEYED, "any(len(self.by[one]) > self.t for one in self.votes.values())\n" + LARGE + "1 not in self.by"),
    ("iterator_in_a_loop", "quiet", VOTES, "once = iter([1])\nself.votes[sender] = value\n" + LARGE + "sum(1 for _ in self.votes.values() for _ in once) == 1 < len(self.votes)"),
    ("union_with_a_list", "quiet", SEEN, "if self.t > 1:\n    self.seen = self.seen | [sender]"),
    ("timer_by_an_equal_name", "loud", "on: bool\ndef on_timer(self, which: int):\n    self.emit(0)", "if not self.on:\n    self.on = True\n    self.set_timer(5, 1)\n    self.cancel_timer(True if self.t > 1 else 0)"),
    ("value_as_an_index", "quiet", "", "[0, 1][value]"),
    ("timer", "quiet", TIMER, "self.set_timer(5)\nbad = self.late"),
    ("negative_delay", "quiet", TIMER, "self.set_timer(3 - self.t)"),
    ("method_of_a_list", "quiet", "a: dict[Id, int]", "self.a.values().count(0)"),
    ("length_of_a_generator", "quiet", "a: dict[Id, int]", "len(one for one in self.a)"),
    ("division_by_a_count", "quiet", SEEN, "1 // len(self.seen)"),
    ("output_at_the_bounds", "quiet", BOUNDED, "self.view += 1\nbad = True"),
    ("message_at_the_bounds", "quiet", BOUNDED + CRASHES + ON_PONG, "self.view += 1\nself.broadcast(Pong())"),
    ("reply", "quiet", CRASHES + ON_PONG, "self.send(sender, Pong())"),
    ("message_to_itself", "quiet", CRASHES + ON_PONG, "self.send(self.id, Pong())"),
    ("draw", "quiet", "", "bad = self.choose(8) == 7"),
    ("waits_for_itself", "loud", SEEN, ADD + "bad = len(self.seen) >= self.n - self.t"),
    ("waits_for_the_crashed", "loud", SEEN + CRASHES, ADD + "bad = len(self.seen) >= self.n - self.t"),
    ("waits_for_one", "loud", "", "bad = sender == 0 or self.id == 0"),
    ("spoiled_by_a_byzantine", "loud", "off: bool", "self.off |= value == 1\nbad = not self.off"),
    ("spoiled_by_a_timer", "loud", SEEN + "\n" + TIMER, ADD + "self.set_timer(1)\nbad = len(self.seen) > self.t and not self.late"),
]


def tiny(members, handler):
    return TEMPLATE.format(members=textwrap.indent(members, " " * 4), handler=textwrap.indent(handler, " " * 8))
