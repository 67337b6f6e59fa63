#!/usr/bin/python3 -S
"""The same as ids.py, with the deterministic extension."""

import sys

from parley_node import Node, run


class Ids(Node):
    def start(self):
        self.count = 0

    def on_generate(self, request):
        self.count += 1
        self.reply(request, id=self.count if "broken" in sys.argv else [*self.peers, self.count])


run(Ids)
