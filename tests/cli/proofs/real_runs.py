"""Whether random runs of the real handlers are runs of a derived automaton. It shares no code with the derivation."""

import collections
import importlib.util
import re
import sys

from parley.testing import Harness


class Automaton:
    def __init__(self, text):
        self.locations = {}
        for name, who, said in re.findall(r"(at\d+): \[0\];  // ([^;\n]*)(.*)", text):
            self.locations[name] = who, set(re.findall(r"sent ([^;]*)", said)), re.findall(r"emitted ([^;]*)", said)
        self.rules = collections.defaultdict(list)
        for source, target, guard, updates in re.findall(r"r\d+: (\w+) -> (\w+) when \((.*)\) do \{(.*)\}", text):
            self.rules[source].append((target, guard.replace("&&", "and"), re.findall(r"(\w+)'", updates)))
        self.assumptions = re.search(r"assumptions \(0\) \{(.*?)\}", text, re.DOTALL)[1].split(";")[:-1]
        self.quotients = sorted(set(re.findall(r"quotient\d+", text)))
        self.names = {int(one) for one in re.findall(r"faulty_p(\d+)", text)}

    def parameters(self, n, t, faulty):
        values = {"n": n, "t": t, "f": len(faulty), "true": True}
        values |= {f"faulty_p{name}": int(name in faulty) for name in self.names}
        for name in self.quotients:
            facts = [one.strip() for one in self.assumptions if name in one]
            values[name] = next(q for q in range(2 * n) if all(eval(one, values | {name: q}) for one in facts))
        return values

    def after(self, states, values, sent, outputs):
        """A state is a location, with the shared variables that the process has raised."""
        moved = {(at, raised) for at, raised in states if "before its start" not in self.locations[at][0]}
        for first in states:
            pending = [first]
            while pending:
                at, raised = pending.pop()
                for target, guard, updates in self.rules[at]:
                    if eval(guard, {}, values):
                        state = target, raised | frozenset(updates)
                        pending.append(state) if "within" in self.locations[target][0] else moved.add(state)
        return {state for state in moved if self.locations[state[0]][1:] == (sent, outputs)}


def is_ignored(protocol, n, t, sender, message):
    """Whether this message changes nothing at any process that has just begun."""

    def state_of(harness):
        return repr((harness.sent, harness.outputs, [getattr(harness.node, name) for name in protocol.__annotations__]))

    for who in range(n):
        harness = Harness(protocol, who, n=n, t=t)
        before = state_of(harness)
        harness.node.receive(sender, message)
        if state_of(harness) != before:
            return False
    return True


def check_run(file, automaton, n, t, rng):
    """For the protocols of generated.py. Returns the number of steps that moved a process, or raises AssertionError."""
    specification = importlib.util.spec_from_file_location(file.stem, file)
    module = sys.modules[file.stem] = importlib.util.module_from_spec(specification)
    specification.loader.exec_module(module)
    faulty = set(rng.sample(range(n), t)) if module.Generated.tolerates_byzantine else set()
    nodes = {who: Harness(module.Generated, who, n=n, t=t) for who in range(n) if who not in faulty}
    parameters = automaton.parameters(n, t, faulty)
    states, flight, moves = {}, [], 0
    for who in nodes:
        role = f"p{who}" if who in automaton.names else "a process"
        states[who] = {(at, frozenset()) for at, one in automaton.locations.items() if one[0] == f"{role}, before its start"}

    def run(who, handler, *arguments):
        harness = nodes[who]
        known, outputs = len(harness.sent), []
        handler(*arguments)
        flight.extend((who, to, message) for to, message in harness.sent[known:] if to in nodes)
        for output in harness.outputs:
            outputs += [str(output)] * (outputs.count(str(output)) < 2)
        texts = {f"{type(message).__name__}{{value: {message.value}}}": message for _, message in harness.sent}
        # A condensed automaton leaves out a message that nobody counts.
        listed = set().union(*(one[1] for one in automaton.locations.values() if one[0] == f"p{who}"))
        sent = {text for text, message in texts.items()
                if who not in automaton.names or text in listed or not is_ignored(module.Generated, n, t, who, message)}
        shared = collections.Counter(name for one in states.values() for name in min(one, key=lambda state: state[0])[1])
        before = states[who]
        states[who] = automaton.after(before, collections.defaultdict(int, {**shared, **parameters}), sent, outputs)
        assert states[who], f"p{who} of {n} cannot get from {before} to having sent {sent} and emitted {outputs}"
        return not before & states[who]

    for who, harness in nodes.items():
        run(who, harness.node.on_start)
    kinds = [module.Initial, module.Echo] + [module.Ready] * hasattr(module.Generated, "on_ready")
    for _ in range(6 * n * n):
        if faulty and rng.random() < 0.3:
            flight.append((rng.choice(sorted(faulty)), rng.choice(sorted(nodes)), rng.choice(kinds)(rng.randrange(2))))
        if flight:
            sender, to, message = flight.pop(rng.randrange(len(flight)))
            moves += run(to, nodes[to].node.receive, sender, message)
    return moves
