"""Runs beside a server, and logs what a program on its host can observe: `witness.py MODE HOST PEER`."""

import ctypes
import errno
import mmap
import os
import select
import signal
import socket
import sys
import threading
import time
from pathlib import Path

mode, host, peer = sys.argv[1:4]
libc = ctypes.CDLL(None, use_errno=True)
is_restart = Path("born").exists()
Path("born").touch()


def say(*words):
    os.write(1, (" ".join(map(str, ("saw", *words))) + "\n").encode())


def repeat(name, step):
    """Says when a step takes long. The steps of "sleep" leave no gap, in which a pause could go unseen."""

    def loop():
        began = time.monotonic()
        while True:
            step()
            ended = time.monotonic()
            if ended - began > 0.8:
                say("slow", name)
            began = ended
            if name != "sleep":
                time.sleep(0.05)
                began = time.monotonic()

    threading.Thread(target=loop, daemon=True).start()


def faults():
    listener = socket.create_server((host, 8000))
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind((host, 8000))
    while (sender := socket.socket()).connect_ex((peer, 8000)) != 0:
        time.sleep(0.01)
    receiver, file, epoch = listener.accept()[0], os.open("born", os.O_WRONLY), time.time() - time.monotonic()
    threading.excepthook = lambda failure: say("reset" if failure.exc_type is ConnectionResetError else "error")
    repeat("send", lambda: datagrams.sendto(b"x", (peer, 8000)))
    repeat("send", lambda: sender.send(b"x"))
    repeat("udp", lambda: datagrams.recv(9))
    repeat("tcp", lambda: receiver.recv(999))
    repeat("sync", lambda: os.fsync(file))
    repeat("sleep", lambda: time.sleep(0.05))
    repeat("date", lambda: abs(time.time() - time.monotonic() - epoch) > 1.5 and say("jump"))


def disk():
    names = ["fsync", "msync", "renamed", *(f"plain{number}" for number in range(12))]
    if is_restart:
        assert not any(b"\0" in file.read_bytes() for file in Path().glob("appended*"))
        return say("lost", *{name[:5] for name in names if Path(name).read_bytes() != b"new"})
    for name in names:
        Path(name).write_bytes(b"old")
    while not Path("go").exists():
        time.sleep(0.02)
    with mmap.mmap(os.open("msync", os.O_RDWR), 3) as memory:
        memory[:] = b"new"
        memory.flush()
    for name in [*names[3:], "fsync", "temporary"]:
        Path(name).write_bytes(b"new")
    os.fdatasync(os.open("temporary", os.O_WRONLY))
    Path("temporary").rename("renamed")
    os.fsync(os.open("fsync", os.O_WRONLY))
    for number in range(40):
        with Path(f"appended{number % 20}").open("ab") as file:
            file.write(b"x" * 5000)


def overtaking():
    """Twelve files are written once before a sync and once while it is stalled. The disk is then idle."""
    names = [f"log{number}" for number in range(12)]
    if is_restart:
        return say("kept", *sorted({Path(name).read_text() for name in names} - {"early late"}))
    while not Path("go").exists():
        time.sleep(0.02)
    time.sleep(0.5)
    for name in names:
        file = os.open(name, os.O_WRONLY | os.O_CREAT)
        os.write(file, b"early")
        threading.Thread(target=os.fsync, args=[file]).start()
        threading.Timer(0.5, os.write, [file, b" late"]).start()


def late_names():
    """Makes files while the sync of their folder is stalled."""
    if is_restart:
        return say("kept", *{file.name.rstrip("0123456789") for file in Path().glob("*[0-9]")})
    while not Path("go").exists():
        time.sleep(0.02)
    time.sleep(0.5)
    Path("early0").touch()
    threading.Thread(target=os.fsync, args=[os.open(".", os.O_RDONLY)]).start()
    time.sleep(0.5)
    Path("late0").touch()


def write_through():
    file = os.open("born", os.O_WRONLY | os.O_DSYNC)
    repeat("short", lambda: os.pwrite(file, b"x", 0))
    repeat("long", lambda: os.pwrite(file, b"x" * 50000, 0))


def attributes():
    if is_restart:
        return say(*os.listxattr("born"), os.getxattr("born", "user.kept"), os.getxattr("linked", "user.early"))
    for name in ("user.kept", "user.removed"):
        os.setxattr("born", name, b"a\0b")
    os.removexattr(os.open("born", os.O_RDONLY), "user.removed")
    unnamed = os.open(".", os.O_TMPFILE | os.O_WRONLY)
    os.setxattr(unnamed, "user.early", b"c")
    os.link(f"/proc/self/fd/{unnamed}", "linked", dst_dir_fd=os.open(".", os.O_RDONLY))
    os.sync()


def resize():
    files = [Path(f"table{number}") for number in range(30)]
    if is_restart:
        return say("sizes", *sorted({file.stat().st_size for file in files}))
    for file in files:
        file.touch()
    while not Path("go").exists():
        time.sleep(0.02)
    for file in files:
        os.truncate(file, 100_000)


def ages():
    """Of two folders that the first life has made, and of files that each life empties."""
    Path("/tmp/file").write_text("")
    Path("folder/inner").mkdir(parents=True, exist_ok=True)
    Path("emptied").write_text("")
    os.ftruncate(os.open("shortened", os.O_WRONLY | os.O_CREAT), 0)
    found = [os.stat(name) for name in ("folder", "folder/inner", "/tmp/file")]
    say("touched", all(time.time() - os.stat(name).st_mtime < 1 for name in ("emptied", "shortened")))
    say("ages", *sorted({round(time.time() - at) for one in found for at in (one.st_mtime, one.st_ctime)}))


def connected():
    listener = socket.create_server((host, 0))
    return socket.create_connection(listener.getsockname()), listener.accept()[0]


def interrupted():
    def wait(name, function, *arguments):
        result = function(*arguments)
        say(result if result >= 0 else errno.errorcode[ctypes.get_errno()], name)

    room, (timed, untimed) = ctypes.create_string_buffer(64), connected()
    partial, sender = connected()
    os.write(sender.detach(), b"abc")
    for end in (timed, partial):
        end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, (900).to_bytes(16, "little"))
    for call in (
        ("epoll", libc.epoll_wait, libc.epoll_create1(0), room, 1, -1),
        ("signal", libc.sigwaitinfo, bytes(128), None),
        ("partial", libc.recv, partial.detach(), room, 8, socket.MSG_WAITALL),
        ("poll", libc.poll, None, 0, 900_000),
        ("timed", libc.read, timed.detach(), room, 1),
        ("untimed", libc.read, untimed.detach(), room, 1),
    ):
        threading.Thread(target=wait, args=call).start()


def sandbox():
    say("connect", errno.errorcode[socket.socket().connect_ex(("127.0.0.1", int(sys.argv[4])))])
    say("interfaces", *sorted(name for _, name in socket.if_nameindex()))
    say("writable", os.access(sys.argv[5], os.W_OK), "name", socket.gethostbyname(socket.gethostname()) == host)
    say("words", sys.argv[6:])


def memory():
    time.sleep(0.05 * int(host[-1]))
    say("again" if is_restart else "first", *(file.name for file in Path("/dev/shm").iterdir()))
    Path("/dev/shm/segment").touch()


def temporary():
    Path("/tmp/log").write_text("data")


def session():
    say("session", os.getsid(0))


def slow_start():
    with Path("born").open("a") as file:
        file.write("x")
    starts = Path("born").stat().st_size
    while starts == 5 and not Path("go").exists():
        time.sleep(0.1)
    if starts <= 5:
        sys.exit("not yet")


def signalfd():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    file = libc.signalfd(-1, (1 << signal.SIGALRM - 1).to_bytes(128, "little"), 0)
    signal.setitimer(signal.ITIMER_REAL, 0.01)
    select.select([file], [], [])
    say("signal", os.read(file, 1024)[0], select.select([file], [], [], 0)[0])


def reload():
    signal.signal(signal.SIGHUP, lambda *_: say("hangup"))
    Path("pid").write_text(str(os.getpid()))


def spin():
    lock = ctypes.byref(ctypes.c_int())
    libc.pthread_spin_init(lock, 0)
    libc.pthread_spin_lock(lock)
    for _ in range(50):
        threading.Timer(0.005, libc.pthread_spin_unlock, [lock]).start()
        result = libc.pthread_spin_lock(lock)
    say("locked", result)


def compiled(text):
    """A function of one pointer, from its machine code."""
    code = mmap.mmap(-1, 4096, prot=mmap.PROT_READ | mmap.PROT_WRITE | mmap.PROT_EXEC)
    code.write(bytes.fromhex(text))
    function = ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_void_p)(ctypes.addressof(ctypes.c_char.from_buffer(code)))
    function.code = code
    return function


def spin_without_pause():
    loop = compiled("8b07 85c0 74fa c3")  # returns the int at its argument, once that is not 0
    flag = ctypes.c_int()
    threading.Timer(0.005, setattr, [flag, "value", 1]).start()
    say("flag", loop(ctypes.byref(flag)))


def delay():
    """One PAUSE serves a spin, and then a delay of 1,000 rounds."""
    loop = compiled("31c0 f390 0307 3de8030000 7cf5 c3")  # adds the int at its argument until the sum is 1,000
    step = ctypes.c_int()
    threading.Timer(0.005, setattr, [step, "value", 1000]).start()
    loop(ctypes.byref(step))
    began, step.value = time.monotonic(), 1
    loop(ctypes.byref(step))
    say("brief", time.monotonic() - began < 0.1)


def loops():
    (empty, _open), (ended, closed) = connected(), connected()
    closed.close()
    poller, room = select.poll(), ctypes.create_string_buffer(9)
    poller.register(empty, select.POLLIN | select.POLLOUT)
    for name, step in (
        ("poll", poller.poll),
        ("recv", lambda: libc.recv(empty.fileno(), room, 9, socket.MSG_DONTWAIT)),
        ("end", lambda: ended.recv(9)),
    ):
        (timer := threading.Timer(0.05, list)).start()
        while not timer.finished.is_set():
            step()
        say("left", name)
    began, file = time.monotonic(), os.open("born", os.O_WRONLY)
    for _ in range(500):
        select.select([empty], [], [], 0)
        os.write(file, b"x")
    say("worked", time.monotonic() - began < 0.1)


def pipes():
    """A reader of a FIFO waits for a writer that leaves at once. Then a loop polls a socket until it has data."""
    os.mkfifo("/tmp/fifo")
    threading.Timer(0.01, Path("/tmp/fifo").write_text, ["text"]).start()
    say("read", Path("/tmp/fifo").read_text())
    reader, writer = socket.socketpair()
    reader.setblocking(False)
    threading.Timer(0.01, writer.send, [b"data"]).start()
    while libc.read(reader.fileno(), ctypes.create_string_buffer(9), 9) < 0:
        pass
    say("polled")


def crash():
    if is_restart:
        sys.exit("\033[1;31mcannot\033[0m recover")


def crash_once():
    if is_restart and not Path("crashed").exists():
        Path("crashed").touch()
        crash()


def unmodelled():
    libc.syscall(425, 1, 0)  # io_uring_setup
    crash()


def read_only():
    if is_restart:
        os.mkdir("/var/witness")


def ipv6():
    if is_restart:
        socket.socket(socket.AF_INET6).bind(("fd00::1", 7000))


def grumble():
    """Meets limits of the sandbox in every life, but ends for a reason of its own."""
    for attempt in (lambda: socket.socket(socket.AF_INET6).bind(("fd00::1", 7000)), lambda: os.mkdir("/var/witness")):
        try:
            attempt()
        except OSError as error:
            say(error)
    say(os.strerror(errno.ENOSPC))
    crash()


def age():
    boot = int(Path("/proc/stat").read_text().split("btime")[1].split()[0])
    started = int(Path("/proc/self/stat").read_text().split()[21]) / os.sysconf("SC_CLK_TCK")
    say(is_restart, round(time.time() - boot - started))


def transfer():
    """Sends more than a connection can queue, in pieces of several sizes, to a reader that sometimes naps."""
    data = bytes(range(251)) * 100_000
    listener = socket.create_server((host, 7100))

    def send(size):
        with listener.accept()[0] as link:
            for at in range(0, len(data), size):
                link.sendall(data[at : at + size])

    for size in (8192, 1_000_003):
        threading.Thread(target=send, args=[size]).start()
        got = bytearray()
        with socket.create_connection((host, 7100)) as link:
            time.sleep(0.2)
            while part := link.recv(50_000):
                got += part
                time.sleep(0.001)
        say("whole", size, got == data)


def uncontrolled():
    say(Path("/proc/sys/kernel/random/uuid").read_text().strip())


def uncontrolled_file():
    Path("identity").write_text(Path("/proc/sys/kernel/random/uuid").read_text())


def uncontrolled_send():
    with socket.create_server(("127.0.0.1", 7100)), socket.create_connection(("127.0.0.1", 7100)) as link:
        link.sendall(Path("/proc/sys/kernel/random/uuid").read_bytes())
        time.sleep(1)


def lease():
    renewed = time.monotonic()
    while time.monotonic() < renewed + 30:
        renewed = time.monotonic()
        time.sleep(1)
    sys.exit("the lease has expired")


def daemon():
    if os.fork() == 0:
        os.setsid()


globals()[mode]()
Path("watching").touch()
time.sleep(1000)
