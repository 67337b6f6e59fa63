"""`socket_calls.py SEQUENCES MIB` prints the results of generated sequences of socket calls on loopback, one a line.

Further sequences begin with a transfer to a slow reader: three of MIB, three of half as much, and so on down to 1.
"""

import errno
import fcntl
import os
import random
import select
import signal
import socket
import struct
import sys
import termios
import threading
import time
import zlib

SOL = socket.SOL_SOCKET
BRIEF = struct.pack("ll", 0, 50_000)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGPIPE])


def failure(error):
    has_signal = signal.SIGPIPE in signal.sigpending() and signal.sigwait([signal.SIGPIPE])
    return errno.errorcode[error.errno] + "+SIGPIPE" * bool(has_signal)


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return failure(error)


class Sequence:
    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.ports = [2000 + 2 * seed, 2001 + 2 * seed]
        self.listeners, self.ends = [], []

    def fresh(self):
        new = socket.socket()
        new.setsockopt(SOL, socket.SO_REUSEADDR, 1)  # the model has no TIME_WAIT
        new.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        new.setblocking(False)
        return new

    def port(self):
        return self.ports[self.rng.random() < 0.15]

    def listen(self):
        new = self.fresh()
        new.bind((self.rng.choice(["127.0.0.1", "0.0.0.0"]), self.port()))
        new.listen()
        self.listeners.append(new)
        return new.getsockname(), new.getsockopt(SOL, socket.SO_ACCEPTCONN)

    def connect(self):
        new = self.fresh()
        new.setblocking(self.rng.random() < 0.5)
        result = new.connect_ex(("127.0.0.1", self.port()))
        if result != errno.ECONNREFUSED:
            self.ends.append(new)
        new.setblocking(False)
        return result

    def accept(self):
        new, address = self.rng.choice(self.listeners).accept()
        new.setblocking(False)
        self.ends.append(new)
        return address[0], new.getsockname(), new.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY)

    def unlisten(self):
        self.listeners.pop().close()

    def send(self, end):
        return end.send(self.rng.randbytes(self.rng.choice([1, 10, 3000])), self.rng.choice([0, socket.MSG_NOSIGNAL]))

    def receive(self, end):
        data, address = end.recvfrom(self.rng.choice([4, 9999]), self.rng.choice([0, 0, socket.MSG_PEEK]))
        return len(data), zlib.crc32(data), address

    def read(self, end):
        """Unlike recvfrom, these can be made without the tracer."""
        size = self.rng.choice([4, 9999])
        data = os.read(end.fileno(), size) if self.rng.random() < 0.5 else end.recv(size)
        return len(data), zlib.crc32(data)

    def write(self, end):
        return os.writev(end.fileno(), [b"a", self.rng.randbytes(self.rng.choice([10, 3000]))])

    def misread(self):
        return os.read(self.rng.choice(self.listeners).fileno(), 1)

    def shutdown(self, end):
        end.shutdown(self.rng.choice([socket.SHUT_WR, socket.SHUT_WR, socket.SHUT_RDWR]))

    def close(self, end):
        self.ends.remove(end)
        end.close()

    def abort(self, end):
        end.setsockopt(SOL, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.close(end)

    def duplicate(self, end):
        self.ends.append(end.dup())

    def poll(self, end):
        poller = select.poll()
        poller.register(end, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
        return [events & ~select.POLLERR for _, events in poller.poll(0)]  # a reset is only a hang-up in the model

    def error(self, end):
        return end.getsockopt(SOL, socket.SO_ERROR)

    def peer(self, end):
        return end.getpeername()[0]

    def transfer(self, size):
        """Each end blocks or polls, in pieces of its own size. The reader naps, so that all buffers fill."""
        self.listen()
        self.ends.append(self.fresh())
        self.ends[0].setblocking(True)
        self.ends[0].connect(("127.0.0.1", self.listeners[0].getsockname()[1]))
        select.select(self.listeners, [], [])
        self.accept()
        writer, reader = self.rng.sample(self.ends, 2)
        for end in self.ends:
            end.settimeout(self.rng.choice([None, 100]))
        data = memoryview(self.rng.randbytes(65_521) * (size // 65_521 + 1))[:size]
        piece, wanted = (self.rng.choice([8192, 50_000, 1_000_003, size]) for _ in range(2))
        naps = sorted([0, *self.rng.choices(range(size), k=3)])
        thread = threading.Thread(target=lambda: [writer.sendall(data[at : at + piece]) for at in range(0, size, piece)])
        thread.start()
        got, count = memoryview(bytearray(size)), 0
        while count < size:
            while naps and naps[0] <= count:
                time.sleep(0.02 if naps.pop(0) else 0.1)
            count += reader.recv_into(got[count : count + wanted]) or sys.exit("the transfer ended early")
        thread.join()
        for end in self.ends:
            end.setblocking(False)
        return f"transfer={count} intact={zlib.crc32(got) == zlib.crc32(data)}"

    def step(self, name):
        call = getattr(self, name)
        try:
            if call.__code__.co_argcount == 1:
                return f"{name}={call()}"
            end = self.rng.choice(self.ends)
            name += str(self.ends.index(end))
            return f"{name}={call(end)}"
        except IndexError:
            return "-"
        except OSError as error:
            return f"{name}={failure(error)}"
        finally:
            time.sleep(0.001)

    def run(self):
        weights = {"listen": 1, "connect": 2, "accept": 3, "unlisten": 0.5, "send": 4, "receive": 3, "shutdown": 1.5}
        weights.update(close=1.5, abort=0.5, duplicate=0.5, poll=3, error=1, peer=1, read=3, write=2, misread=0.3)
        names = ["listen", "connect", "accept", *self.rng.choices(list(weights), list(weights.values()), k=27)]
        return "; ".join(self.step(name) for name in names)


def blocking_transfer():
    """One write of more than all buffers hold, to a reader that begins late."""
    listener = socket.create_server(("127.0.0.1", 0))
    writer = socket.create_connection(listener.getsockname())
    data = random.Random(0).randbytes(6 << 20)
    threading.Thread(target=lambda: (writer.sendall(data), writer.close())).start()
    time.sleep(0.05)
    return listener.accept()[0].makefile("rb").read() == data


def blocking_read_is_reset():
    listener = socket.create_server(("127.0.0.1", 0))
    reader = socket.create_connection(listener.getsockname())
    threading.Timer(0.01, listener.close).start()
    return outcome(reader.recv, 1)


def blocking_write_is_reset():
    """The first write returns what it has sent, and the next one the error."""
    listener = socket.create_server(("127.0.0.1", 0))
    writer = socket.create_connection(listener.getsockname())
    threading.Timer(0.5, listener.close).start()
    return 0 < writer.send(bytes(64 << 20)) < 64 << 20, outcome(writer.send, b"x"), outcome(writer.send, b"x")


def timeouts():
    """An accepted socket has those of its listener."""
    listener = socket.create_server(("127.0.0.1", 0))
    for option in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
        listener.setsockopt(SOL, option, BRIEF)
    with socket.create_connection(listener.getsockname()):
        end = listener.accept()[0]
        return outcome(end.recv, 1), 0 < end.send(bytes(64 << 20)) < 64 << 20


def send_queue_empties():
    listener = socket.create_server(("127.0.0.1", 0))
    writer = socket.create_connection(listener.getsockname())
    writer.send(b"abc")
    time.sleep(0.5)
    return fcntl.ioctl(writer, termios.TIOCOUTQ, b"1234") == bytes(4)


sequences, most = int(sys.argv[1]), int(sys.argv[2]) << 20
for number in range(sequences):
    print("result", number, Sequence(number).run())
for number in range(3 * (most >> 20).bit_length()):
    sequence = Sequence(sequences + number)
    print("result", sequence.transfer(most >> number // 3), sequence.run())
print("result", blocking_transfer(), blocking_read_is_reset())
print("result", *blocking_write_is_reset(), *timeouts(), send_queue_empties())
