#!/usr/bin/python3 -S
"""A Maelstrom node that hands out ids. With the argument `broken`, they lack its name, so two nodes repeat them."""

import json
import sys

for count, line in enumerate(sys.stdin):
    request = json.loads(line)
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
    if body["type"] == "generate_ok":
        body["id"] = count if "broken" in sys.argv else [request["dest"], count]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)
