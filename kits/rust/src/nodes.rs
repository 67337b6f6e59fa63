//! A node that Parley keeps in this process, and its steps.

use std::cell::Cell;
use std::mem::ManuallyDrop;
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::sync::atomic::Ordering::Relaxed;

use crate::context::{Step, IS_EXPLAINING, STEP};
use crate::digest::checksum_of;
use crate::tasks::Tasks;
use crate::wire::{self, load, Item, Request};
use crate::{clock, coverage, encode, hash_order, threads, Context, Data, Id, Node};

thread_local!(pub static IS_DROPPING: Cell<bool> = Cell::default());

pub struct Slot<N> {
    id: Id,
    hash_key: u64,
    node: Option<N>,
    tasks: Tasks,
    pub before_new_step: fn(),
}

impl<N> Slot<N> {
    pub fn empty() -> Self {
        Self { id: Id(0), hash_key: 0, node: None, tasks: Tasks::default(), before_new_step: || {} }
    }

    fn begin_step(&self, is_new: bool, answers: Vec<Vec<u8>>) {
        let begun = Step { node: self.id, is_new, answers: answers.into_iter(), now: None, checksum: 0 };
        STEP.with(|step| step.replace(Some(begun)));
    }
}

pub fn end_step() -> u64 {
    clock::end_step();
    STEP.with(|step| step.take()).map_or(0, |step| step.checksum)
}

/// A crash would not have run the node's destructor, so what that does counts for nothing.
impl<N> Drop for Slot<N> {
    fn drop(&mut self) {
        self.begin_step(false, Vec::new());
        IS_DROPPING.with(|is_dropping| {
            is_dropping.set(true);
            let _ = catch_unwind(AssertUnwindSafe(|| drop(self.node.take())));
            is_dropping.set(false);
        });
        end_step();
    }
}

impl<N: Node> Slot<N> {
    fn take_step(&mut self, request: Request, is_new: bool) -> N {
        if request.call == wire::START {
            self.id = Id(request.number as u32);
        }
        self.begin_step(is_new, request.answers);
        clock::begin_step::<N>(self.id);
        if request.call == wire::START && N::HASH_ORDERS > 0 {
            self.hash_key = checksum_of(Context::<N>::of(self.id).choose(N::HASH_ORDERS), &self.id.0);
            hash_order::fix_in_this_thread(self.hash_key);
            hash_order::begin_stream(self.hash_key, &request.input);
        }
        if is_new {
            coverage::take();
            (self.before_new_step)();
        }
        let mut node = match self.node.take() {
            Some(node) => ManuallyDrop::new(node), // a second panic, in its destructor, would abort
            None => return N::start(Context::of(self.id), load(&request.config), load(&request.input)),
        };
        if request.call != wire::MESSAGE {
            node.on_timer(load(&request.input));
        } else if let Some(message) = Data::read(&mut &*request.input) {
            // As in a real decoder, a message is dropped if a text in it is not UTF-8.
            node.on_message(Id(request.number as u32), message);
        }
        ManuallyDrop::into_inner(node)
    }

    pub fn take_steps(&mut self, request: &Request) {
        for (index, step) in request.fields.iter().enumerate() {
            let is_new = request.flags & wire::ENDS_WITH_NEW != 0 && index + 1 == request.fields.len();
            let is_explained = is_new && request.flags & wire::EXPLAINS != 0;
            IS_EXPLAINING.store(is_explained, Relaxed);
            let mut tasks = std::mem::take(&mut self.tasks);
            let node = tasks.take_step(|| self.take_step(load(step), is_new));
            self.tasks = tasks;
            let (effects, node) = (end_step(), self.node.insert(node));
            threads::settle();
            let mut state = Vec::new();
            if is_new || request.flags & wire::RECHECKS != 0 {
                clock::allow_real_time(false);
                let own = node.fingerprint().filter(|_| !hash_order::has_drawn());
                let fingerprint = own.map_or_else(Vec::new, |own| encode(&(own, self.hash_key)));
                state = encode(&(node.view(), fingerprint));
                clock::allow_real_time(true);
            }
            wire::add(Item::Checksums, effects, checksum_of(0, &state), Vec::new());
            if is_new {
                wire::add(Item::State, 0, 0, state);
                coverage::report();
            }
            if is_explained {
                self.tasks.explain();
            }
        }
    }
}
