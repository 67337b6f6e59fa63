"""`habits.py MODE NAME` does what ordinary daemons do, and logs what it observes. On links, n0 sends and n1 receives."""

import errno
import fcntl
import itertools
import os
import socket
import sys
import threading
import time

mode, name = sys.argv[1:3]
born = time.monotonic()


def say(*words):
    os.write(1, (" ".join(map(str, ("saw", *words))) + "\n").encode())


def age():
    return round(time.monotonic() - born, 1)


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def timers():
    """Sends after 2 s on two connections, of which one has a timeout. Connects anew at the times in its arguments."""
    if name == "n1":
        listener = socket.create_server(("", 8000))
        while True:
            link = listener.accept()[0]
            threading.Thread(target=lambda end=link: outcome(end.recv, 1) == b"x" and say("data", age())).start()
    time.sleep(0.5)
    patient, hasty = (socket.create_connection(("n1", 8000)) for _ in range(2))
    hasty.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 3000)
    for at in map(float, sys.argv[3:]):
        threading.Timer(at - 0.5, lambda: say("connect", outcome(socket.socket().connect, ("n1", 8000)), age())).start()
    time.sleep(1.5)
    patient.send(b"x")
    hasty.send(b"y")
    say("hasty", outcome(hasty.recv, 1), age())
    time.sleep(5000)


def numbers():
    """Says how a sequence of datagrams, and one of bytes, differ from what was sent."""
    port = socket.socket(type=socket.SOCK_DGRAM)
    if name == "n0":
        time.sleep(0.2)
        link = socket.create_connection(("n1", 8000))
        for number in itertools.count():
            port.sendto(b"%d" % number, ("n1", 8000))
            link.send(b"%d\n" % number)
            time.sleep(0.05)
    port.bind(("", 8000))
    link = socket.create_server(("", 8000)).accept()[0]

    def read():
        last = age()
        for number, line in enumerate(link.makefile()):
            if int(line) != number or age() - last > 0.35:
                say("stall" if int(line) == number else "garbage")
            last = age()

    threading.Thread(target=read).start()
    seen = {-1}
    while True:
        number = int(port.recv(9))
        if number <= max(seen):
            say("copy" if number in seen else "late")
        if number > 30 and number - 30 not in seen:
            say("lost")
        seen.add(number)


def addresses():
    def bound(kind, port):
        end = socket.socket(socket.AF_INET6 if ":" in kind else socket.AF_INET)
        if kind == "only::":
            end.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        end.bind((kind.removeprefix("only"), port))
        return end

    def connect(listener, address, port):
        with socket.create_connection((address, port)) as link:
            end, peer = listener.accept()
            return peer[0], end.getsockname(), link.getsockname()[0], link.getpeername()

    kinds = ["0.0.0.0", "127.0.0.1", "::", "only::", "::1", "::ffff:10.77.0.1"]
    for port, kind in enumerate(kinds, 8000):
        if isinstance(listener := outcome(bound, kind, port), str):  # a kernel without IPv6
            continue
        listener.listen()
        for other in kinds:
            say(kind, "bind", other, outcome(lambda *given: bound(*given).close(), other, port))
        for other in ("127.0.0.1", "10.77.0.1", "::1", "::ffff:10.77.0.1"):
            say(kind, "connect", other, outcome(connect, listener, other, port))
    for interface, request in itertools.product((b"eth0", b"lo", b"absent"), (0x8915, 0x8917, 0x8919, 0x891B, 0x8921)):
        say(interface, request, outcome(fcntl.ioctl, socket.socket(), request, interface.ljust(40, b"\0")))
    sys.exit()


def run_folder():
    say(*sorted(os.listdir("/run")))
    os.makedirs("/run/folder", exist_ok=True)
    fcntl.lockf(os.open("/run/pid", os.O_WRONLY | os.O_CREAT), fcntl.LOCK_EX | fcntl.LOCK_NB)


def date():
    os.mkdir("made")
    os.mknod("dated")
    os.utime("dated", (time.time() + 60,) * 2)
    say(round(time.time()), *(round(os.stat(file).st_mtime - time.time()) for file in ("made", "dated")))


globals()[mode]()
time.sleep(5000)
