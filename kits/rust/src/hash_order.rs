//! Fixes the order of `HashMap` and `HashSet`. The standard library draws keys once in each thread, and counts them up
//! for each table. So a node gets a thread of its own, whose keys Parley chooses. Generators such as
//! `rand::thread_rng` also belong to a thread, and get their seeds from the same choice.

use std::cell::{Cell, RefCell};
use std::collections::hash_map::RandomState;
use std::sync::mpsc::channel;

use crate::digest::checksum_of;
use crate::serve::Responder;
use crate::wire::refuse;
use crate::{clock, context, threads};

const MOST_OF_GETENTROPY: usize = 256;
/// Another thread may make tables, since most are never iterated. The checks of determinism watch the rest.
const SIZE_OF_HASH_KEYS: usize = 16;

/// The random bytes of a node.
struct Stream {
    key: u64,
    /// By size, so that a crate which seeds itself once in each process does not shift what others get.
    draws: [u64; MOST_OF_GETENTROPY + 1],
}

thread_local!(static KEY: Cell<Option<u64>> = Cell::default());
thread_local!(static STREAM: RefCell<Option<Stream>> = RefCell::default());
thread_local!(static IS_FORBIDDEN: Cell<bool> = Cell::default());

extern "C" {
    fn getentropy(buffer: *mut u8, size: usize) -> i32;
}

fn next_of_stream(size: usize) -> Option<u64> {
    STREAM.with(|stream| {
        let mut stream = stream.borrow_mut();
        let stream = stream.as_mut().filter(|_| context::is_in_step())?;
        stream.draws[size] += 1;
        Some(checksum_of(stream.key, &(size, stream.draws[size])))
    })
}

/// The standard library calls this function of C through a weak symbol, so that a program can replace it.
#[no_mangle]
pub unsafe extern "C" fn getrandom(buffer: *mut u8, size: usize, _flags: u32) -> isize {
    let size = size.min(MOST_OF_GETENTROPY);
    if size == 0 {
        return 0; // a test whether the call exists
    }
    if let Some(key) = KEY.with(Cell::take).or_else(|| next_of_stream(size)) {
        (0..size).for_each(|at| buffer.add(at).write(checksum_of(key, &at) as u8));
    } else if IS_FORBIDDEN.with(Cell::get) {
        refuse(
            "the program makes a HashMap or HashSet, whose order is random, or calls getrandom, as rand does; \
             set Node::HASH_ORDERS to the number of orders and seeds to try, and draw only in a handler",
        );
    } else if clock::is_serving() && size != SIZE_OF_HASH_KEYS {
        refuse("another thread calls getrandom, as rand does; draw in a handler, and pass the number or a seed on");
    } else if getentropy(buffer, size) != 0 {
        return -1;
    }
    size as isize
}

/// The thread must not have made a table yet.
pub fn fix_in_this_thread(key: u64) {
    KEY.with(|next| next.set(Some(key)));
    let _ = RandomState::new();
    forbid_draws();
}

/// What the node has saved is part of the key, so that a restart does not repeat a nonce that the node remembers.
pub fn begin_stream(key: u64, saved: &[u8]) {
    let begun = Stream { key: checksum_of(key, &saved), draws: [0; MOST_OF_GETENTROPY + 1] };
    STREAM.with(|stream| stream.replace(Some(begun)));
}

/// The node then has a generator whose state no fingerprint sees.
pub fn has_drawn() -> bool {
    STREAM.with(|stream| stream.borrow().as_ref().map_or(false, |stream| stream.draws.iter().any(|count| *count > 0)))
}

pub fn forbid_draws() {
    IS_FORBIDDEN.with(|is_forbidden| is_forbidden.set(true));
}

/// The thread ends when the result is dropped.
pub fn in_own_thread(make: fn() -> Responder) -> Responder {
    let ((ask, requests), (tell, answered)) = (channel(), channel());
    threads::spawn_own(move || requests.into_iter().map(make()).try_for_each(|done| tell.send(done)).unwrap_or(()));
    Box::new(move |request| ask.send(request).ok().and(answered.recv().ok()).expect("a node's thread goes on"))
}
