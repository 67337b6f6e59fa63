#!/usr/bin/env python3
"""A correct Maelstrom node for every workload (the argument), without the extension. Tests break copies of it."""

import json
import os
import queue
import sys
import threading
import time

workload = sys.argv[1]
me, peers = None, []
updates = {}  # by client and message id: an element or a delta
forwarded = []
inbox = queue.SimpleQueue()
generated = 0
LOG = os.environ["PARLEY_DATA"] + "/updates"


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    send(request["src"], **{"type": body["type"] + "_ok", **fields, "in_reply_to": body["msg_id"]})


def learn(news):
    with open(LOG, "a") as log:
        log.write(json.dumps(news) + "\n")
    updates.update(news)


def gossip():
    for peer in peers:
        send(peer, type="gossip", updates=updates)


def tick():
    while True:
        time.sleep(0.1)
        inbox.put({"body": {"type": "tick"}})


def listen():
    for line in sys.stdin:
        inbox.put(json.loads(line))


if os.path.exists(LOG):
    with open(LOG) as saved:
        for line in saved.read().split("\n")[:-1]:
            updates.update(json.loads(line))

for task in tick, listen:
    threading.Thread(target=task, daemon=True).start()

while True:
    message = inbox.get()
    body = message["body"]
    kind = body["type"]
    if kind == "tick" and updates:
        gossip()
    if kind == "init":
        me = body["node_id"]
        peers = [node for node in body["node_ids"] if node != me]
        print(me, "is ready", file=sys.stderr, flush=True)
        reply(message)
    elif kind == "topology":
        reply(message)
    elif kind == "echo":
        reply(message, echo=body["echo"])
    elif kind == "generate":
        generated += 1
        reply(message, id=[me, generated])
    elif "in_reply_to" in body:
        reply(forwarded[body["in_reply_to"]], **body)
    elif kind in ("read", "write", "cas") and workload == "lin-kv":
        send("lin-kv", **{**body, "msg_id": len(forwarded)})
        forwarded.append(message)
    elif kind == "gossip":
        if news := {key: value for key, value in body["updates"].items() if key not in updates}:
            learn(news)
    elif kind == "read":
        values = list(updates.values())
        field = "messages" if workload == "broadcast" else "value"
        reply(message, **{field: sum(values) if workload.endswith("counter") else values})
    elif kind in ("add", "broadcast"):
        learn({f"{message['src']} {body['msg_id']}": body.get("message", body.get("element", body.get("delta")))})
        reply(message)
