//! Frames, requests and items of the interface (docs/hosted.md).

use std::cell::RefCell;
use std::io::{Read, Write};
use std::mem::ManuallyDrop;
use std::os::unix::{io::FromRawFd, net::UnixStream};
use std::process::exit;

use crate::{encode, Data};

pub const VALIDATE: u8 = 0;
pub const START: u8 = 2;
pub const MESSAGE: u8 = 3;
pub const MONITOR: u8 = 5;
pub const INVARIANT: u8 = 7;
pub const STEPS: u8 = 8;
pub const FALLIBLE: u8 = 9;
pub const BOUNDS: u8 = 10;
pub const ALPHABET: u8 = 11;
pub const OPERATION: u8 = 12;
pub const MEASURES: u8 = 13;

pub const RECHECKS: u8 = 2;
pub const EXPLAINS: u8 = 4;
pub const ENDS_WITH_NEW: u8 = 8;

#[derive(Clone, Copy, Hash)]
pub enum Item {
    Read = 0,
    Choose,
    Clock,
    Write = 4,
    Send,
    Broadcast,
    SetTimer,
    CancelTimer,
    Persist,
    Emit,
    Digest,
    Result,
    Log,
    Throw,
    Refuse = 16,
    State,
    Checksums,
    Toss,
    Ran = 22,
    Compared,
}

crate::data! {
    pub struct Request {
        pub call: u8,
        pub flags: u8,
        pub number: u64,
        pub config: Vec<u8>,
        pub input: Vec<u8>,
        pub fields: Vec<Vec<u8>>,
        pub answers: Vec<Vec<u8>>,
    }
}

type Items = Vec<(u8, u64, u64, Vec<u8>)>;

thread_local!(static REPLY: RefCell<Items> = RefCell::default());

/// Decodes what Parley has sent.
pub fn load<T: Data>(mut bytes: &[u8]) -> T {
    T::read(&mut bytes).unwrap_or_else(|| refuse(&format!("cannot decode a {}", std::any::type_name::<T>())))
}

pub fn add(item: Item, number: u64, other: u64, blob: Vec<u8>) {
    REPLY.with(|reply| reply.borrow_mut().push((item as u8, number, other, blob)));
}

pub fn send_reply() {
    send(&encode(&REPLY.with(RefCell::take)));
}

/// Sends the items so far, of which the last is a question.
pub fn await_answer() -> Vec<u8> {
    REPLY.with(|reply| send(&encode(&*reply.borrow())));
    receive()
}

/// Makes Parley exit 2 with this text. No `catch_unwind` of a library can hide a refusal.
pub fn refuse(why: &str) -> ! {
    send(&encode::<Items>(&vec![(Item::Refuse as u8, 0, 0, why.into())]));
    exit(2)
}

pub fn socket() -> ManuallyDrop<UnixStream> {
    // SAFETY: standard input stays open, and this never closes it.
    ManuallyDrop::new(unsafe { UnixStream::from_raw_fd(0) })
}

pub fn send(frame: &[u8]) {
    socket().write_all(&[&(frame.len() as u32).to_le_bytes(), frame].concat()).unwrap_or_else(|_| exit(0));
}

pub fn receive() -> Vec<u8> {
    let fill = |bytes: &mut [u8]| std::io::stdin().read_exact(bytes).unwrap_or_else(|_| exit(0));
    let mut size = [0; 4];
    fill(&mut size);
    let mut frame = vec![0; u32::from_le_bytes(size) as usize];
    fill(&mut frame);
    frame
}
