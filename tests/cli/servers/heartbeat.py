"""`heartbeat.py NAME`: n1 sends heartbeats, and the other nodes exit after 30 s without one."""

import socket
import sys
import time

link = socket.socket(type=socket.SOCK_DGRAM)
link.bind(("", 7000))
link.settimeout(30)
while sys.argv[1] != "n1":
    link.recv(1)
while True:
    for peer in ("n0", "n2"):
        link.sendto(b"x", (peer, 7000))
    time.sleep(0.2)
