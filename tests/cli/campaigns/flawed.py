"""Each process delivers the greatest id once all have answered it. The parameter `bug` plants one bug."""

from parley import Id, Node, Parameter, message
from parley.problems import Agreement


@message
class Hello:
    pass


@message
class Answer:
    pass


def require(condition):
    assert condition


class Flawed(Node):
    monitor = Agreement[Id]
    bug: Parameter[str] = "none"
    heard: set[Id]

    def on_start(self):
        self.send_all(Hello())

    def on_hello(self, sender, hello: Hello):
        if self.bug == "first_assertion":
            raise AssertionError
        if self.bug == "second_assertion":
            raise AssertionError
        require(self.bug != "first_caller")
        require(self.bug != "second_caller")
        if self.bug != "nobody_answers":
            self.send(sender, Answer())

    def on_answer(self, sender, answer: Answer):
        self.heard.add(sender)
        if self.bug == "all_wait" or self.bug == "one_waits" and self.id == 0:
            return
        if len(self.heard) == self.n - (self.bug == "hasty"):
            self.emit(max(self.heard))
