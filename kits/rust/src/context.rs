//! The effects of the step that is being taken.

use std::cell::RefCell;
use std::marker::PhantomData;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use crate::digest::checksum_of;
use crate::wire::{self, load, refuse, Item};
use crate::{encode, CommonCoinName, Id, Monitor, Node, Signed};

pub struct Step {
    pub node: Id,
    pub is_new: bool, // and not a repetition
    pub answers: std::vec::IntoIter<Vec<u8>>,
    pub now: Option<u64>,
    pub checksum: u64,
}

thread_local!(pub static STEP: RefCell<Option<Step>> = RefCell::default());

pub static IS_EXPLAINING: AtomicBool = AtomicBool::new(false);

/// Whether a finding will show what this step prints. A logger can save its work otherwise.
pub fn is_explaining() -> bool {
    IS_EXPLAINING.load(Relaxed)
}

/// Violates `handlers_return`.
#[track_caller]
pub fn fail(why: &str) -> ! {
    panic!("{why}")
}

pub fn is_in_step() -> bool {
    STEP.with(|step| step.borrow().is_some())
}

pub fn is_step_new() -> bool {
    STEP.with(|step| matches!(*step.borrow(), Some(Step { is_new: true, .. })))
}

/// All that a node may use of the world. A library's callbacks may keep copies of it.
pub struct Context<N> {
    id: Id,
    node: PhantomData<fn(N)>,
}

impl<N> Copy for Context<N> {}

impl<N> Clone for Context<N> {
    fn clone(&self) -> Self {
        *self
    }
}

/// So that a node can derive `Hash` for its fingerprint.
impl<N> std::hash::Hash for Context<N> {
    fn hash<H: std::hash::Hasher>(&self, _: &mut H) {}
}

impl<N: Node> Context<N> {
    pub(crate) fn of(id: Id) -> Self {
        Self { id, node: PhantomData }
    }

    fn in_step<T>(self, work: impl FnOnce(&mut Step) -> T) -> T {
        STEP.with(|step| match &mut *step.borrow_mut() {
            Some(step) if step.node == self.id => work(step),
            Some(_) => refuse("a step used the Context of another node; look for a global that nodes share"),
            None => refuse("only a handler may have effects, draw or read the clock, and only on its own thread"),
        })
    }

    fn act(self, item: Item, number: u64, other: u64, blob: Vec<u8>) {
        self.in_step(|step| {
            step.checksum = checksum_of(step.checksum, &(item, number, other, &blob));
            if step.is_new {
                wire::add(item, number, other, blob);
            }
        })
    }

    /// A repetition that lacks an answer has diverged, and its checksum shows that.
    fn ask(self, item: Item, number: u64, blob: Vec<u8>) -> u64 {
        self.act(item, number, 0, blob);
        let answer = self.in_step(|step| step.answers.next().or_else(|| step.is_new.then(wire::await_answer)));
        answer.map_or(0, |bytes| load(&bytes))
    }

    pub fn id(self) -> Id {
        self.id
    }

    pub fn sign<T>(self, body: T) -> Signed<T> {
        Signed { body, signer: self.id }
    }

    pub fn send(self, to: Id, message: &N::Message) {
        self.act(Item::Send, to.0.into(), 0, encode(message))
    }

    /// Sends to every other server.
    pub fn broadcast(self, message: &N::Message) {
        self.act(Item::Broadcast, 0, 0, encode(message))
    }

    /// Tells the monitor.
    pub fn emit(self, output: <N::Monitor as Monitor<N::Config>>::Output) {
        self.act(Item::Emit, 0, 0, encode(&output))
    }

    /// Arms a timer, or arms it anew.
    pub fn set_timer(self, timer: N::Timer, ticks: u64) {
        self.set_timer_between(timer, ticks, ticks)
    }

    /// Lets Parley choose the delay.
    pub fn set_timer_between(self, timer: N::Timer, least: u64, most: u64) {
        if least > most {
            refuse("set_timer_between needs least <= most");
        }
        self.act(Item::SetTimer, least, most, encode(&timer))
    }

    pub fn cancel_timer(self, timer: N::Timer) {
        self.act(Item::CancelTimer, 0, 0, encode(&timer))
    }

    /// Replaces what survives a crash. Later effects wait until it is on disk.
    pub fn persist(self, value: &N::Durable) {
        self.act(Item::Persist, 0, 0, encode(value))
    }

    /// A number below `bound`. The simulator samples it, and the explorer tries each.
    #[track_caller]
    pub fn choose(self, bound: u64) -> u64 {
        assert!(bound > 0, "choose needs a positive bound");
        self.ask(Item::Choose, bound, Vec::new()) % bound
    }

    /// Needs shares of that coin by distinct servers, which together outweigh t.
    pub fn toss_coin(self, name: CommonCoinName, shares: &[Signed<CommonCoinName>]) -> Option<u32> {
        shares.first().filter(|share| share.body == name)?;
        self.ask(Item::Toss, 0, encode(&shares.to_vec())).checked_sub(1).map(|coin| coin as u32)
    }

    /// This process's own clock, in ticks. It stands still during a step.
    pub fn now(self) -> u64 {
        let now = self.in_step(|step| step.now).unwrap_or_else(|| self.ask(Item::Clock, 0, Vec::new()));
        self.in_step(|step| *step.now.insert(now))
    }
}
