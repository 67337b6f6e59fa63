#!/usr/bin/python3 -S
"""A Maelstrom node that hands out ids: node.py plain|stepped BUG."""

import json
import sys

mode, bug = sys.argv[1:]


def id_for(node, count, client, number):
    """None is no answer."""
    assert bug != "failure" or count < 2, "planted"
    if bug == "stall" and count >= 1 and number >= 2:
        return None
    return {"disagreement": count, "fault": [node, count]}.get(bug, [node, client, number])


if mode == "stepped":
    from parley_node import Node, run

    class Ids(Node):
        def start(self):
            self.count = 0

        def on_generate(self, request):
            self.count += 1
            if found := id_for(self.peers, self.count, request.src, request.body["msg_id"]):
                self.reply(request, id=found)

    run(Ids)
else:
    for count, line in enumerate(sys.stdin):
        request = json.loads(line)
        body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
        body["id"] = id_for(request["dest"], count, request["src"], body["in_reply_to"])
        if body["id"] is not None:
            print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)
