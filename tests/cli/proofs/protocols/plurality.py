"""Each process echoes what process 0 tells it, or 0 after a timeout, and waits for a value with t + 1 echoes."""

from parley import Id, Monitor, Node, eventually, message


class Termination(Monitor):
    done: set[Id]

    def observe(self, who: Id, value: int) -> None:
        self.done.add(who)

    @eventually
    def termination(self) -> bool:
        return self.correct <= self.done


@message
class Announce:
    value: int


@message
class Echo:
    value: int


class Plurality(Node):
    monitor = Termination
    resilience = 6

    echoes: dict[Id, int]
    done: bool

    def on_start(self) -> None:
        self.set_timer(9)

    def on_timer(self) -> None:
        self.on_announce(0, Announce(0))

    def on_announce(self, sender: Id, announce: Announce) -> None:
        if sender == 0 and self.id not in self.echoes:
            self.send_all(Echo(announce.value))

    def on_echo(self, sender: Id, echo: Echo) -> None:
        value = self.echoes.setdefault(sender, echo.value)
        if not self.done and list(self.echoes.values()).count(value) > self.t:
            self.done = True
            self.emit(value)
