"""p0 leads and sends heartbeats. The others lack an entry, and get it from a new election or from p0's slow chore."""

from parley import Id, Monitor, Node, Parameter, eventually, message


@message
class Beat:
    has_entry: bool


class CaughtUp(Monitor):
    done: set[Id]

    def observe(self, who: Id, output: bool) -> None:
        self.done.add(who)

    @eventually
    def goal(self) -> bool:
        return self.done >= set(self.correct)


class Beats(Node):
    monitor = CaughtUp
    beat: Parameter[int] = 5
    patience: Parameter[int] = 20
    chore: Parameter[int] = 1000
    poll: Parameter[int] = (
        0  # the period of a timer that does nothing; 0: there is none
    )
    watchdog: Parameter[str] = (
        "timer"  # what a heartbeat resets: the timer, a flag, or a reading of the clock
    )
    repairs: Parameter[bool] = False
    phase: Parameter[
        int
    ] = -1  # if given, the chore repairs only after so many heartbeats, modulo 4
    beats: int
    contact: int

    def on_start(self) -> None:
        self.set_timer(self.chore, "chore")
        if self.poll:
            self.set_timer(self.poll, "poll")
        if self.id == 0:
            self.emit(True)
            self.set_timer(self.beat, "beat")
        else:
            self.contact = self.now() if self.watchdog == "clock" else 0
            self.set_timer(self.patience, "patience")

    def on_beat(self, sender: Id, beat: Beat) -> None:
        self.contact = self.now() if self.watchdog == "clock" else 1
        if self.watchdog == "timer":
            self.set_timer(self.patience, "patience")
        if beat.has_entry:
            self.emit(True)

    def on_timer(self, name: str) -> None:
        self.set_timer(getattr(self, name), name)
        if name == "beat":
            self.beats = (self.beats + 1) % 4
            self.broadcast(Beat(False))
        elif (
            name == "chore"
            and self.id == 0
            and self.repairs
            and self.phase in (-1, self.beats)
        ):
            self.broadcast(Beat(True))
        elif name == "patience" and self.misses_leader():
            self.emit(True)

    def misses_leader(self) -> bool:
        if self.watchdog == "clock":
            return self.now() - self.contact >= self.patience
        heard, self.contact = self.contact, 0
        return self.watchdog == "timer" or not heard
