//! Runs an executor of one thread, such as tokio's, until it has nothing to do. It shows that by going to sleep, and
//! its timeout is its next deadline. So the kit replaces the two functions of C in which executors sleep. It also
//! takes the system calls for randomness and sockets.

use std::arch::asm;
use std::cell::Cell;
use std::future::Future;
use std::mem::ManuallyDrop;
use std::pin::Pin;
use std::sync::atomic::{AtomicU32, Ordering::Acquire};
use std::task::{self, Poll, Waker};
use std::time::Duration;

use crate::wire::refuse;
use crate::{clock, hash_order, threads, Context, Node};

const FUTEX: i64 = if cfg!(target_arch = "x86_64") { 202 } else { 98 };
const EPOLL_PWAIT: i64 = if cfg!(target_arch = "x86_64") { 281 } else { 22 };
const GETRANDOM: i64 = if cfg!(target_arch = "x86_64") { 318 } else { 278 };
const SOCKET: i64 = if cfg!(target_arch = "x86_64") { 41 } else { 198 };

#[derive(Clone, Copy)]
enum Sleep {
    For(Duration),
    Until(Duration),
    Forever,
}

// Without a destructor, since a thread still makes system calls after those have run.
thread_local!(static WAKER: Cell<Option<ManuallyDrop<Waker>>> = Cell::default());
thread_local!(static SLEEP: Cell<Option<Sleep>> = Cell::default());

fn replace_waker(new: Option<Waker>) -> Option<Waker> {
    WAKER.with(|waker| waker.replace(new.map(ManuallyDrop::new))).map(ManuallyDrop::into_inner)
}

struct Idle;

impl Future for Idle {
    type Output = Sleep;

    fn poll(self: Pin<&mut Self>, task: &mut task::Context) -> Poll<Sleep> {
        replace_waker(Some(task.waker().clone()));
        SLEEP.with(Cell::take).map_or(Poll::Pending, Poll::Ready)
    }
}

impl Drop for Idle {
    fn drop(&mut self) {
        replace_waker(None);
    }
}

impl<N: Node> Context<N> {
    /// Ends once all tasks wait, and sets `timer` for the first that waits for time. End each handler with
    /// `runtime.block_on(context.until_idle(timer))`.
    pub async fn until_idle(self, timer: N::Timer) {
        let tick = N::TICK.as_nanos();
        let nanoseconds = match Idle.await {
            Sleep::For(length) => length.as_nanos(),
            Sleep::Until(end) => end.as_nanos().saturating_sub(u128::from(self.now()) * tick),
            Sleep::Forever => return self.cancel_timer(timer),
        };
        self.set_timer(timer, (nanoseconds.saturating_sub(1) / tick + 1) as u64)
    }
}

/// A runtime of tokio for one node, whose `select!` draws one of `Node::HASH_ORDERS` seeds. tokio offers that seed only
/// with `--cfg tokio_unstable`.
#[macro_export]
macro_rules! tokio_runtime {
    () => {{
        use ::std::hash::{BuildHasher, Hasher};
        let seed = ::std::collections::hash_map::RandomState::new().build_hasher().finish().to_le_bytes();
        let seed = ::tokio::runtime::RngSeed::from_bytes(&seed); // needs --cfg tokio_unstable, which Parley sets
        ::tokio::runtime::Builder::new_current_thread().enable_time().rng_seed(seed).build().unwrap()
    }};
}

fn wakes_instead(sleep: Sleep) -> bool {
    let waker = replace_waker(None);
    SLEEP.with(|kept| kept.set(waker.as_ref().map(|_| sleep).or_else(|| kept.get())));
    waker.map(Waker::wake).is_some()
}

fn awaits_idleness() -> bool {
    let waker = replace_waker(None);
    let is_set = waker.is_some();
    replace_waker(waker);
    is_set
}

/// Other threads take no time, so they finish first. One of them may end the wait, or wake a task.
fn let_threads_finish() {
    let waker = replace_waker(None); // the kit's own waits are not those of an executor
    clock::stopped(threads::settle);
    replace_waker(waker);
}

/// Whether a handler's wait on a futex returns at once.
fn skips_wait(word: &AtomicU32, expected: u32, sleep: Sleep) -> bool {
    if matches!(sleep, Sleep::Forever) && !awaits_idleness() {
        return false;
    }
    let_threads_finish();
    if word.load(Acquire) != expected || wakes_instead(sleep) {
        return true;
    }
    match sleep {
        Sleep::For(length) if length.is_zero() => false,
        Sleep::Until(end) if clock::has_reached(end) => false,
        _ => refuse("a handler waits for a timeout, but no time passes within a step; use a timer"),
    }
}

extern "C" {
    fn __errno_location() -> *mut i32;
}

/// Both architectures pass the arguments of this variadic function as those of any other.
#[no_mangle]
unsafe extern "C" fn syscall(number: i64, a: i64, b: i64, c: i64, d: i64, e: i64, f: i64) -> i64 {
    const WAIT: i64 = 0;
    const WAIT_BITSET: i64 = 9;
    if number == GETRANDOM {
        return hash_order::getrandom(a as *mut u8, b as usize, c as u32) as i64;
    }
    if number == FUTEX && matches!(b & 0x7f, WAIT | WAIT_BITSET) && clock::is_running() {
        let time = (d as *const [u64; 2]).as_ref().map(|time| Duration::new(time[0], time[1] as u32));
        let sleep = time.map_or(Sleep::Forever, if b & 0x7f == WAIT { Sleep::For } else { Sleep::Until });
        if skips_wait(&*(a as *const AtomicU32), c as u32, sleep) {
            return 0;
        }
    }
    let result: i64;
    #[cfg(target_arch = "x86_64")]
    asm!("syscall", inlateout("rax") number => result, in("rdi") a, in("rsi") b, in("rdx") c, in("r10") d, in("r8") e,
        in("r9") f, lateout("rcx") _, lateout("r11") _, options(nostack));
    #[cfg(target_arch = "aarch64")]
    asm!("svc 0", in("x8") number, inlateout("x0") a => result, in("x1") b, in("x2") c, in("x3") d, in("x4") e,
        in("x5") f, options(nostack));
    if (-4095..0).contains(&result) {
        *__errno_location() = -result as i32;
        return -1;
    }
    result
}

#[no_mangle]
unsafe extern "C" fn epoll_wait(poll: i32, events: *mut u8, most: i32, milliseconds: i32) -> i32 {
    let wait = |time: i32| syscall(EPOLL_PWAIT, poll.into(), events as i64, most.into(), time.into(), 0, 0) as i32;
    let sleep = u64::try_from(milliseconds).map_or(Sleep::Forever, |time| Sleep::For(Duration::from_millis(time)));
    if milliseconds != 0 && awaits_idleness() {
        let_threads_finish();
    }
    match wait(0) {
        0 if milliseconds != 0 && !wakes_instead(sleep) => wait(milliseconds),
        ready => ready,
    }
}

/// What passed through a socket would escape the adversary.
#[no_mangle]
unsafe extern "C" fn socket(domain: i32, kind: i32, protocol: i32) -> i32 {
    if clock::is_serving() {
        refuse("Parley does not control socket, which the program calls; let the library send through the Context");
    }
    syscall(SOCKET, domain.into(), kind.into(), protocol.into(), 0, 0, 0) as i32
}
