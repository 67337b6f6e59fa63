//! Gives a library in Rust Parley's adversary and model checker (docs/kits.md). The library's state is never copied:
//! Parley restores a node by repeating its inputs.

mod claimed;
mod clock;
mod context;
mod coverage;
mod data;
mod digest;
#[cfg(any(target_arch = "x86_64", target_arch = "aarch64"))]
mod executor;
mod hash_order;
mod monitor;
mod nodes;
mod options;
pub mod problems;
mod schema;
mod serve;
mod tasks;
pub mod testing;
mod threads;
mod wide;
mod wire;

pub use claimed::{verify, Claimed};
pub use context::{fail, is_explaining, Context};
pub use data::{certified, decode, encode, Data, Id, Signed};
pub use digest::{computed, fingerprint_of, hash, Digest};
pub use monitor::{Committed, ConvergingLog, Invariant, LastHeight, Log, Monitor, Property};
pub use options::{compare, CommonCoinName, Declaration, Domain, Operation};
pub use schema::Types;
pub use serve::serve;
pub use tasks::{watched, Watched};
pub use wire::refuse;

/// One process. Declare its types within [`data!`].
pub trait Node: Sized + 'static {
    const NAME: &'static str;
    /// It needs n > `RESILIENCE` * t.
    const RESILIENCE: u32 = 0;
    /// Faulty processes are not Byzantine.
    const CRASH_ONLY: bool = false;
    /// A node draws one of so many seeds for the order of `HashMap` and `HashSet` and for `getrandom`, and gets a
    /// thread. 0 refuses those.
    const HASH_ORDERS: u64 = 0;
    /// How long a tick is for `Instant` and `SystemTime`.
    const TICK: std::time::Duration = std::time::Duration::from_millis(1);
    /// For some parameters, a JSON list of the values that campaigns draw.
    const RANGES: &'static [(&'static str, &'static str)] = &[];

    /// A struct that begins with `n: u64, t: u64`. Its other fields are parameters.
    type Config: Data + Default;
    /// An enum whose variants hold one struct each, which may be [`Signed`].
    type Message: Data;
    /// Names a timer; `()` if there is at most one.
    type Timer: Data;
    /// What survives a crash; `()` for nothing.
    type Durable: Data;
    /// A struct of what guides the search, what findings show and what invariants read.
    type View: Data;
    type Monitor: Monitor<Self::Config>;

    /// Runs at the start and after each restart. Until the first `persist`, `saved` is zero or empty.
    fn start(context: Context<Self>, config: Self::Config, saved: Self::Durable) -> Self;

    fn on_message(&mut self, from: Id, message: Self::Message);

    fn on_timer(&mut self, _timer: Self::Timer) {
        wire::refuse("a node that sets a timer needs the method on_timer")
    }

    fn view(&self) -> Self::View;

    /// Nodes with equal views and fingerprints must behave alike for ever. Without one, no states are merged.
    fn fingerprint(&self) -> Option<Digest> {
        None
    }

    /// The error is a parameter, and what it must be.
    fn validate(_config: &Self::Config) -> Result<(), (&'static str, &'static str)> {
        Ok(())
    }

    fn invariants() -> Vec<Invariant<Self::View>> {
        Vec::new()
    }

    fn declarations() -> Vec<Declaration<Self>> {
        Vec::new()
    }
}
