"""JetStream through libnats. Each element is a subject. Given a number of replicas, it only creates the stream."""

import json
import sys
from ctypes import CDLL, byref, c_char_p, c_int64, c_void_p
from typing import Any

from parley_client import run

nats = CDLL("libnats.so")
nats.natsMsg_GetData.restype = nats.natsStatus_GetText.restype = c_char_p


def check(status: int) -> None:
    if status != 0:
        raise OSError(nats.natsStatus_GetText(status).decode())


class Stream:
    def __init__(self, host: str) -> None:
        self.server = c_void_p()
        check(nats.natsConnection_ConnectTo(byref(self.server), f"nats://{host}:4222".encode()))

    def close(self) -> None:
        nats.natsConnection_Destroy(self.server)

    def call(self, subject: str, **body: Any) -> Any:
        message, text = c_void_p(), json.dumps(body).encode()
        check(nats.natsConnection_RequestString(byref(message), self.server, subject.encode(), text, c_int64(3000)))
        reply = json.loads(nats.natsMsg_GetData(message))
        nats.natsMsg_Destroy(message)
        if "error" in reply:
            raise OSError(reply["error"]["description"])
        return reply

    def add(self, element: int) -> None:
        self.call(f"set.{element}")

    def elements(self) -> list[str]:
        info = self.call("$JS.API.STREAM.INFO.set", subjects_filter=">")
        if not info["cluster"].get("leader"):
            raise OSError("the stream has no leader")
        return [subject.removeprefix("set.") for subject in info["state"].get("subjects", [])]


if len(sys.argv) > 2:
    Stream(sys.argv[1]).call("$JS.API.STREAM.CREATE.set", name="set", subjects=["set.*"], num_replicas=int(sys.argv[2]))
else:
    run(Stream)
