#!/usr/bin/python3 -S
"""An echo node that first runs probes of system calls, and exits if one fails. All of them pass natively.

An argument names one probe. Without it, those that the tracer models are run.
"""

import ctypes
import errno
import json
import os
import resource
import select
import signal
import socket
import struct
import sys
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)


def longs(*values):
    return (ctypes.c_long * len(values))(*values)


def fails(result, code):
    assert (result, ctypes.get_errno()) == (-1, code), (result, ctypes.get_errno())


def in_child(work):
    pid = os.fork()
    if pid == 0:
        work()
        os._exit(0)
    return pid


def probe_proc():
    assert os.readlink(f"/proc/{os.getpid()}/cwd") == os.getcwd()
    os.close(os.open(f"/proc/{os.getpid()}/task/{threading.get_native_id()}/stat", os.O_RDONLY))
    os.stat(f"/proc/{os.getppid()}")


def probe_masked_waits():
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    poller, none = select.epoll(), bytes(128)
    for wait in (lambda: libc.ppoll(None, 0, None, none), lambda: libc.pselect(0, None, None, None, None, none),
                 lambda: libc.epoll_pwait(poller.fileno(), longs(0, 0), 1, -1, none)):
        signal.setitimer(signal.ITIMER_REAL, 0.002)
        fails(wait(), errno.EINTR)
        signal.raise_signal(signal.SIGALRM)
        fails(wait(), errno.EINTR)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGALRM])


def probe_one_thread_gets_a_signal():
    results = []
    sleeper = threading.Thread(target=lambda: results.append(libc.usleep(50_000)))
    sleeper.start()
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.01)
    sleeper.join()
    assert results == [0]


def probe_child_ids():
    source, sink = os.pipe()
    pid = in_child(lambda: (os.setsid(), os.write(sink, b"%d %d" % (os.getpid(), os.getpgrp())), time.sleep(50)))
    assert os.read(source, 99) == b"%d %d" % (pid, pid)
    os.killpg(pid, signal.SIGTERM)
    assert os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT).si_pid == pid
    os.kill(pid, 0)
    assert os.waitpid(pid, 0) == (pid, signal.SIGTERM)


def probe_polling_for_a_child():
    pid = in_child(lambda: time.sleep(50))
    signal.pidfd_send_signal(os.pidfd_open(pid), signal.SIGTERM)
    while os.waitpid(pid, os.WNOHANG)[0] != pid:
        pass


def probe_own_id():
    assert os.getpriority(os.PRIO_PROCESS, os.getpid()) == os.nice(0)
    assert resource.prlimit(os.getpid(), resource.RLIMIT_CORE) == resource.getrlimit(resource.RLIMIT_CORE)
    assert os.sched_getscheduler(os.getpid()) == os.sched_getscheduler(0)
    os.kill(os.getppid(), 0)


def probe_sender():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    os.kill(os.getpid(), signal.SIGUSR1)
    assert signal.sigwaitinfo([signal.SIGUSR1]).si_pid == os.getpid()


def probe_cancel():
    thread = ctypes.c_ulong()
    assert libc.pthread_create(ctypes.byref(thread), None, libc.sleep, 1_000_000) == 0
    time.sleep(0.01)
    assert libc.pthread_cancel(thread) == libc.pthread_join(thread, None) == 0


def probe_cpu_time():
    before = time.process_time()
    time.sleep(0.2)
    assert time.process_time() - before < 0.1
    while resource.getrusage(resource.RUSAGE_SELF).ru_utime < before + 0.01:
        pass


def probe_clocks():
    assert abs(time.clock_gettime(time.CLOCK_TAI) - time.time()) < 100
    with open(os.environ["PARLEY_DATA"] + "/lease", "wb", buffering=0) as file:
        file.write(b"x")
        assert abs(os.fstat(file.fileno()).st_mtime - time.time()) < 100


def probe_errors():
    source, sink = os.pipe()
    fails(libc.clock_gettime(99, longs(0, 0)), errno.EINVAL)
    fails(libc.nanosleep(longs(0, -1), None), errno.EINVAL)
    fails(libc.kill(os.getpid(), 999), errno.EINVAL)
    fails(libc.fsync(sink), errno.EINVAL)
    fails(libc.fsync(999), errno.EBADF)
    fails(libc.read(sink, longs(0), 1), errno.EBADF)
    assert libc.read(source, longs(0), 0) == 0


def probe_timeouts():
    near, far = socket.socketpair()
    near.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 20_000))
    fails(libc.recv(near.fileno(), longs(0), 1, 0), errno.EAGAIN)
    left = longs(0, 1000)
    assert libc.select(0, None, None, None, left) == left[1] == 0
    far.close()


def probe_timer_files():
    timer, poller = libc.timerfd_create(time.CLOCK_MONOTONIC, 0), select.epoll()
    copy = os.dup(timer)
    os.close(timer)
    assert libc.timerfd_settime(copy, 0, longs(0, 0, 0, 1000), None) == 0
    assert os.read(copy, 8)[0] == 1
    libc.timerfd_settime(copy, 0, longs(0, 0, 0, 10_000_000), None)
    poller.register(copy, select.EPOLLIN)
    os.close(copy)
    assert poller.poll(0.03) == []


def probe_overrun():
    timer = ctypes.c_void_p()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer))
    libc.timer_settime(timer, 0, longs(0, 10_000_000, 0, 10_000_000), None)
    time.sleep(0.055)
    signal.sigwait([signal.SIGALRM])
    assert libc.timer_getoverrun(timer) >= 4
    libc.timer_delete(timer)


def signalfd():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    file = libc.signalfd(-1, (1 << signal.SIGALRM - 1).to_bytes(128, "little"), 0)
    signal.setitimer(signal.ITIMER_REAL, 0.01)
    assert os.read(file, 128)[0] == signal.SIGALRM


def futex():
    assert libc.syscall(202, longs(0), 6, 0, None) == 0  # FUTEX_LOCK_PI


def io_setup():
    assert libc.syscall(206, 1, longs(0)) == 0


def kill():
    pid = in_child(lambda: signal.raise_signal(signal.SIGSTOP))
    assert os.WIFSTOPPED(os.waitpid(pid, os.WUNTRACED)[1])
    os.kill(pid, signal.SIGKILL)


def probe_long_write():
    source, sink = os.pipe()
    threading.Timer(0.01, lambda: os.fdopen(source, "rb").read(200_000)).start()
    assert os.write(sink, bytes(200_000)) == 200_000


for name in sys.argv[1:] or [name for name in dir() if name.startswith("probe_")]:
    globals()[name]()

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
