"""Each process delivers the greatest id, unless it is too hasty to wait for all."""

from parley import Id, Node, Parameter, message
from parley.problems import Agreement


@message
class Hello:
    pass


class Picks(Node):
    monitor = Agreement[Id]
    hasty: Parameter[bool] = False
    heard: set[Id]

    def on_start(self):
        self.send_all(Hello())

    def on_hello(self, sender, hello: Hello):
        self.heard.add(sender)
        if len(self.heard) == self.n - self.hasty:
            self.emit(max(self.heard))
