//! Within a step, `Instant` and `SystemTime` read the node's clock.

use std::cell::Cell;
use std::io::Error;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use crate::wire::refuse;
use crate::{Context, Id, Node};

const CLOCK_GETTIME: i64 = if cfg!(target_arch = "x86_64") { 228 } else { 113 };
const CLOCK_NANOSLEEP: i64 = if cfg!(target_arch = "x86_64") { 230 } else { 115 };
const NANOSLEEP: i64 = if cfg!(target_arch = "x86_64") { 35 } else { 101 };
const CLOCK_REALTIME: i32 = 0;
const YEAR_2020: i64 = 1_577_836_800;
const GIGA: u128 = 1_000_000_000;
const MOST_READINGS: u32 = 100_000;

#[derive(Clone, Copy)]
struct Clock {
    node: Id,
    nanoseconds: fn(Id) -> u128,
    readings: u32,
}

thread_local!(static CLOCK: Cell<Option<Clock>> = Cell::default());
thread_local!(static ALLOWS_REAL_TIME: Cell<bool> = Cell::default());

static IS_SERVING: AtomicBool = AtomicBool::new(false);
static WAS_READ_EARLY: AtomicBool = AtomicBool::new(false);

pub fn begin_serving() {
    IS_SERVING.store(true, Relaxed);
}

pub fn is_serving() -> bool {
    IS_SERVING.load(Relaxed)
}

/// For this thread. A node could compare the real time with its own.
pub fn allow_real_time(allows: bool) {
    ALLOWS_REAL_TIME.with(|kept| kept.set(allows));
}

fn note_real_reading() {
    if !IS_SERVING.load(Relaxed) {
        WAS_READ_EARLY.store(true, Relaxed);
    } else if !ALLOWS_REAL_TIME.with(|allows| allows.replace(true)) {
        refuse("a view, a fingerprint or another thread reads the clock; read it in a handler, and pass the time on");
    }
}

pub fn begin_step<N: Node>(node: Id) {
    let nanoseconds = |node| u128::from(Context::<N>::of(node).now()) * N::TICK.as_nanos();
    CLOCK.with(|clock| clock.set(Some(Clock { node, nanoseconds, readings: 0 })));
}

pub fn end_step() {
    CLOCK.with(Cell::take);
}

/// Whether this thread is in a handler.
pub fn is_running() -> bool {
    CLOCK.with(Cell::get).is_some()
}

/// For the kit's own work within a step, which may sleep and read the real time.
pub fn stopped<T>(work: impl FnOnce() -> T) -> T {
    let clock = CLOCK.with(Cell::take);
    let result = work();
    CLOCK.with(|kept| kept.set(clock));
    result
}

/// Whether the node's monotonic clock has reached that time.
pub fn has_reached(time: Duration) -> bool {
    CLOCK.with(Cell::get).map_or(false, |clock| stopped(|| (clock.nanoseconds)(clock.node)) >= time.as_nanos())
}

extern "C" {
    fn syscall(number: i64, ...) -> i64;
}

/// The linker prefers this to the function of C.
#[no_mangle]
unsafe extern "C" fn clock_gettime(kind: i32, time: *mut [i64; 2]) -> i32 {
    // It is taken out, since an allocator may read the time while Parley is asked.
    let clock = match CLOCK.with(Cell::take) {
        Some(clock) => clock,
        None => {
            note_real_reading();
            return syscall(CLOCK_GETTIME, i64::from(kind), time) as i32;
        }
    };
    if WAS_READ_EARLY.load(Relaxed) {
        refuse("a step reads the node's clock, but the real one was read before parley::serve; move that to start");
    }
    if clock.readings == MOST_READINGS {
        refuse(&format!("a step reads the clock {MOST_READINGS} times, but no time passes within it; use a timer"));
    }
    let now = (clock.nanoseconds)(clock.node);
    *time = [(now / GIGA) as i64 + if kind == CLOCK_REALTIME { YEAR_2020 } else { 0 }, (now % GIGA) as i64];
    CLOCK.with(|kept| kept.set(Some(Clock { readings: clock.readings + 1, ..clock })));
    0
}

fn forbid_sleep_in_step() {
    if CLOCK.with(Cell::take).is_some() {
        refuse("a handler sleeps, but no time passes within a step; use a timer");
    }
}

/// `thread::sleep` calls this or the next, depending on the release of Rust.
#[no_mangle]
unsafe extern "C" fn nanosleep(time: *const [i64; 2], left: *mut [i64; 2]) -> i32 {
    forbid_sleep_in_step();
    syscall(NANOSLEEP, time, left) as i32
}

#[no_mangle]
unsafe extern "C" fn clock_nanosleep(kind: i32, flags: i32, time: *const [i64; 2], left: *mut [i64; 2]) -> i32 {
    forbid_sleep_in_step();
    match syscall(CLOCK_NANOSLEEP, i64::from(kind), i64::from(flags), time, left) {
        0 => 0,
        _ => Error::last_os_error().raw_os_error().unwrap_or(0),
    }
}
