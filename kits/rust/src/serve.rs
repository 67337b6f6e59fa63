//! The loop that answers Parley's requests.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe, Location};
use std::process::exit;
use std::sync::Mutex;

use crate::nodes::{end_step, Slot, IS_DROPPING};
use crate::wire::{self, load, Item, Request};
use crate::{clock, coverage, encode, hash_order, options, schema, threads, Data, Id, Monitor, Node};

/// Replies to the requests for one node.
pub type Responder = Box<dyn FnMut(Request)>;

/// Of any thread, and also if it is caught: an executor would hide the panic of a task.
static FIRST_PANIC: Mutex<Option<String>> = Mutex::new(None);

/// Lives as long as the kit's hook does.
struct PanicHook;

impl PanicHook {
    fn note(&self, mut text: String, place: Option<&Location>) {
        if IS_DROPPING.with(Cell::get) {
            return;
        }
        // The text becomes a cause, which `--known` must recognise on another machine.
        if let Some(file) = place.map(Location::file).filter(|file| file.starts_with('/')) {
            text = text.replace(file, coverage::short_name(file));
        }
        FIRST_PANIC.lock().unwrap().get_or_insert(text.replace('\n', " ").replacen("panicked", "a panic", 1));
    }
}

impl Drop for PanicHook {
    fn drop(&mut self) {
        wire::refuse("the program drops Parley's panic hook, which would hide the panics of tasks; keep and call it")
    }
}

/// Answers Parley's requests until Parley ends. Call it from `main`.
pub fn serve<N: Node>() -> ! {
    let words: Vec<String> = std::env::args().collect();
    if words.len() == 3 && words[1] == "--debug" {
        in_new_thread(move || debug::<N>(&words[2]));
    }
    if wire::socket().local_addr().is_err() {
        eprintln!("Parley runs this program: parley attack experiment.json --source {}", words[0]);
        exit(2);
    }
    wire::send(schema::schema_of::<N>().as_bytes());
    let hook = PanicHook;
    panic::set_hook(Box::new(move |info| hook.note(info.to_string(), info.location())));
    clock::begin_serving();
    in_new_thread(answer_all::<N>)
}

/// The main thread may have drawn its hash keys already.
fn in_new_thread(work: impl FnOnce() + Send + 'static) -> ! {
    threads::as_own(|| drop(threads::spawn_own(work).join()));
    exit(101) // as after a panic; the work ends in no other way
}

fn answer_all<N: Node>() {
    match N::HASH_ORDERS {
        0 => hash_order::forbid_draws(),
        _ => hash_order::fix_in_this_thread(0), // for the monitor
    }
    let mut slots = BTreeMap::new();
    loop {
        let request: Request = load(&wire::receive());
        if request.call != wire::STEPS {
            reply_with(|| answer::<N>(&request));
            continue;
        }
        if request.fields[0][0] == wire::START {
            let new = if N::HASH_ORDERS > 0 { hash_order::in_own_thread(responder::<N>) } else { responder::<N>() };
            slots.insert(request.number, new);
        }
        slots.get_mut(&request.number).expect("a node's first step is its start")(request);
    }
}

fn responder<N: Node>() -> Responder {
    let mut slot = Slot::<N>::empty();
    Box::new(move |request| reply_with(|| slot.take_steps(&request)))
}

fn reply_with(work: impl FnOnce()) {
    let unwound = panic::catch_unwind(AssertUnwindSafe(work)).err().map(|_| "a panic".into());
    let noted = FIRST_PANIC.lock().unwrap().take();
    if let Some(text) = noted.or(unwound) {
        end_step();
        clock::allow_real_time(true); // a view may have panicked
        wire::add(Item::Throw, 0, 0, text.into());
    }
    wire::send_reply();
}

fn answer<N: Node>(request: &Request) {
    (0..request.fields.len()).for_each(|index| wire::add(Item::Read, index as u64, 0, Vec::new()));
    let (result, text) = match request.call {
        wire::VALIDATE => validate::<N>(&load(&request.config)),
        wire::INVARIANT => {
            let views = views_in::<N>(&request.fields.concat());
            (N::invariants()[request.number as usize].holds(&views).into(), "")
        }
        wire::MONITOR => (check::<N>(Monitor::start(&load(&request.config), load(&request.input))), ""),
        wire::FALLIBLE..=wire::MEASURES => return options::answer::<N>(request),
        _ => {
            let mut monitor: N::Monitor = load(&request.fields[0]);
            monitor.observe(Id(request.number as u32), load(&request.input));
            (check::<N>(monitor), "")
        }
    };
    wire::add(Item::Result, result, 0, text.into());
}

/// Each is followed by its fingerprint.
fn views_in<N: Node>(mut states: &[u8]) -> Vec<N::View> {
    let mut views = Vec::new();
    while !states.is_empty() {
        let state = <(N::View, Vec<u8>)>::read(&mut states);
        views.push(state.unwrap_or_else(|| wire::refuse("cannot decode a view")).0);
    }
    views
}

fn validate<N: Node>(config: &N::Config) -> (u64, &'static str) {
    N::validate(config).err().map_or((0, ""), |(parameter, expectation)| {
        match N::Config::FIELDS.iter().position(|name| *name == parameter) {
            Some(index) => (1 + index as u64, expectation),
            None => wire::refuse(&format!("validate names {parameter}, which is no parameter")),
        }
    })
}

fn check<N: Node>(monitor: N::Monitor) -> u64 {
    wire::add(Item::Write, 0, 0, encode(&monitor));
    N::Monitor::properties().iter().rev().fold(0, |bits, property| bits << 1 | u64::from(property.is_true(&monitor)))
}

fn debug<N: Node>(file: &str) -> ! {
    extern "C" {
        fn raise(signal: i32) -> i32;
    }
    const SIGTRAP: i32 = 5;
    let mut slot = Slot::<N>::empty();
    // SAFETY: the debugger takes the signal.
    slot.before_new_step = || assert_eq!(unsafe { raise(SIGTRAP) }, 0);
    slot.take_steps(&load(&std::fs::read(file).expect("Parley has written the request")));
    exit(0)
}
