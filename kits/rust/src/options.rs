//! What a protocol may declare beyond its handlers and properties.

use std::cmp::Ordering;

use crate::wire::{self, load, Item, Request};
use crate::{context, encode, schema, Data, Id, Monitor, Node, Signed};

type Output<N> = <<N as Node>::Monitor as Monitor<<N as Node>::Config>>::Output;

/// For [`Node::declarations`].
#[non_exhaustive]
pub enum Declaration<N: Node> {
    /// Names a parameter of type `Vec<u64>` with a weight for each server, 1 by default. `t` is then an amount.
    Stake(&'static str),
    /// Names a parameter of type `Vec<Vec<Id>>` that Parley fills with the neighbours of each server.
    Topology(&'static str),
    /// Strings that mean something to the handlers, for the adversary to try.
    Words(&'static [&'static str]),
    /// Crates from a registry whose lines count for coverage. Those from a path or from git always do.
    Libraries(&'static [&'static str]),
    /// The handlers call [`compare`].
    Compares,
    /// The only processes that may be faulty.
    Fallible(fn(&N::Config) -> Vec<Id>),
    /// `explore` does not go on from a state in which this is false of a process.
    WithinBounds(fn(&N::Config, &N::View) -> bool),
    /// What the adversary of `explore` may send.
    Alphabet(fn(&N::Config, &Domain) -> Vec<N::Message>),
    /// Which outputs begin or end a client's operation.
    OperationOf(fn(&Output<N>) -> Option<Operation>),
    /// Metrics of a simulation.
    Measures(fn(&N::Monitor) -> Vec<(&'static str, f64)>),
}

/// One end of what a client has asked for. Its id need only be unique within its process.
pub struct Operation {
    pub id: u64,
    pub ends: bool,
}

crate::data! {
    /// A signature on it is a share of that coin.
    #[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
    pub struct CommonCoinName {
        pub instance: u64,
        pub round: u64,
    }

    /// What the adversary of `explore` makes its messages from. It may sign in the name of each of the signers.
    pub struct Domain {
        pub values: Vec<u64>,
        pub signers: Vec<Id>,
        known: Vec<(u64, Vec<u8>)>,
    }
}

impl Domain {
    /// The statements that Byzantine processes have been sent.
    pub fn seen<N: Node, T: Data>(&self) -> Vec<Signed<T>> {
        let index = schema::first_types::<N>().of::<Signed<T>>() as u64;
        self.known.iter().filter(|one| one.0 == index).map(|one| load(&one.1)).collect()
    }
}

/// As `a.cmp(&b)`. The adversary sees both numbers, and moves those of its messages to the bound.
#[track_caller]
pub fn compare<T: Into<i128>>(a: T, b: T) -> Ordering {
    let (a, b): (i128, i128) = (a.into(), b.into());
    if context::is_step_new() {
        let site = std::panic::Location::caller().line().into();
        wire::add(Item::Compared, site, 0, encode(&(a.to_string(), b.to_string())));
    }
    a.cmp(&b)
}

pub fn answer<N: Node>(request: &Request) {
    let (config, fields): (N::Config, _) = (load(&request.config), request.fields.concat());
    for declaration in N::declarations() {
        let (number, other, blob) = match (request.call, declaration) {
            (wire::FALLIBLE, Declaration::Fallible(list)) => (0, 0, encode(&list(&config))),
            (wire::BOUNDS, Declaration::WithinBounds(holds)) => (holds(&config, &load(&fields)).into(), 0, vec![]),
            (wire::ALPHABET, Declaration::Alphabet(list)) => {
                let messages = list(&config, &load(&request.input));
                messages.iter().for_each(|one| wire::add(Item::Broadcast, 0, 0, encode(one)));
                (0, 0, vec![])
            }
            (wire::OPERATION, Declaration::OperationOf(find)) => {
                find(&load(&request.input)).map_or((0, 0, vec![]), |one| (1 + u64::from(one.ends), one.id, vec![]))
            }
            (wire::MEASURES, Declaration::Measures(list)) => {
                let lines = list(&load(&fields)).into_iter().map(|(name, value)| format!("{name} {value}\n"));
                (0, 0, lines.flat_map(String::into_bytes).collect())
            }
            _ => continue,
        };
        wire::add(Item::Result, number, other, blob);
    }
}
