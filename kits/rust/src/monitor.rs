//! Properties of outputs, and invariants of views.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

use crate::{encode, wire, Data, Id};

/// Sees the outputs of correct processes. All that it remembers must be in its fields, which Parley copies.
pub trait Monitor<Config>: Data {
    type Output: Data;
    /// Parley times the operations of a standard problem by its name.
    const PROBLEM: &'static str = "Monitor";
    /// It also sees the outputs of servers that later stop for good.
    const UNIFORM: bool = false;
    /// It also sees the outputs of all faulty processes that do not lie.
    const SEES_RESTARTED: bool = false;
    /// Properties that only one variant of the output tests, each with the index of that variant.
    const TESTED_BY: &'static [(&'static str, usize)] = &[];

    fn start(config: &Config, correct: BTreeSet<Id>) -> Self;
    fn observe(&mut self, who: Id, output: Self::Output);
    fn properties() -> Vec<Property<Self>>;
}

type Text = &'static str;

/// Each has a name, what it means, and its condition.
pub enum Property<M> {
    /// True after every output.
    Always(Text, Text, fn(&M) -> bool),
    /// True in some run.
    Sometimes(Text, Text, fn(&M) -> bool),
    /// Becomes true once the network is healthy.
    Eventually(Text, Text, fn(&M) -> bool),
    /// Becomes true and stays true once the network is healthy.
    EventuallyAlways(Text, Text, fn(&M) -> bool),
}

impl<M> Property<M> {
    pub(crate) fn entry(&self) -> [Text; 3] {
        match *self {
            Self::Always(name, formula, _) => ["always", name, formula],
            Self::Sometimes(name, formula, _) => ["sometimes", name, formula],
            Self::Eventually(name, formula, _) => ["eventually", name, formula],
            Self::EventuallyAlways(name, formula, _) => ["eventually_always", name, formula],
        }
    }

    pub(crate) fn is_true(&self, monitor: &M) -> bool {
        let (Self::Always(.., is_true)
        | Self::Sometimes(.., is_true)
        | Self::Eventually(.., is_true)
        | Self::EventuallyAlways(.., is_true)) = self;
        is_true(monitor)
    }
}

/// A condition on the views of correct processes that are up, with its name and what it means.
pub enum Invariant<View> {
    EachProcess(Text, Text, fn(&View) -> bool),
    EachPair(Text, Text, fn(&View, &View) -> bool),
    /// Of the views before and after a step on a message or timer.
    EachStep(Text, Text, fn(&View, &View) -> bool),
    AllProcesses(Text, Text, fn(&[View]) -> bool),
}

impl<View> Invariant<View> {
    pub(crate) fn entry(&self) -> [Text; 3] {
        match *self {
            Self::EachProcess(name, formula, _) => ["each_process", name, formula],
            Self::EachPair(name, formula, _) => ["each_pair", name, formula],
            Self::EachStep(name, formula, _) => ["each_step", name, formula],
            Self::AllProcesses(name, formula, _) => ["all_processes", name, formula],
        }
    }

    pub(crate) fn holds(&self, views: &[View]) -> bool {
        match self {
            Self::EachProcess(.., holds) => holds(&views[0]),
            Self::EachPair(.., holds) => holds(&views[0], &views[1]),
            Self::EachStep(.., holds) => holds(&views[1], &views[0]),
            Self::AllProcesses(.., holds) => holds(views),
        }
    }
}

/// What [`Log`] needs of a config.
pub trait LastHeight {
    /// Every correct server must reach it.
    fn last_height(&self) -> u64;
}

crate::data! {
    /// The output that [`Log`] checks. A process may repeat it.
    pub struct Committed<Value> {
        pub height: u64,
        pub value: Value,
    }

    /// The monitor of consensus on a sequence of values.
    pub struct Log<Value> {
        goal: u64,
        behind: BTreeSet<Id>,
        values: BTreeMap<u64, Value>,
        has_forked: bool,
    }

    /// [`Log`] for a workload that may overshoot its goal. What one correct server reaches, all must reach.
    pub struct ConvergingLog<Value> {
        log: Log<Value>,
        servers: BTreeSet<Id>,
    }
}

impl<Config: Data + LastHeight, Value: Data> Monitor<Config> for Log<Value> {
    type Output = Committed<Value>;
    const UNIFORM: bool = true;

    fn start(config: &Config, mut correct: BTreeSet<Id>) -> Self {
        let n: u32 = wire::load(&encode(config));
        correct.retain(|id| id.0 < n);
        Self { goal: config.last_height(), behind: correct, values: BTreeMap::new(), has_forked: false }
    }

    fn observe(&mut self, who: Id, Committed { height, value }: Self::Output) {
        self.has_forked |= encode(&value) != encode(self.values.entry(height).or_insert(value));
        if height >= self.goal {
            self.behind.remove(&who);
        }
    }

    fn properties() -> Vec<Property<Self>> {
        properties_of_log::<Value, Self>()
    }
}

impl<Config: Data + LastHeight, Value: Data> Monitor<Config> for ConvergingLog<Value> {
    type Output = Committed<Value>;
    const UNIFORM: bool = true;

    fn start(config: &Config, correct: BTreeSet<Id>) -> Self {
        let log = Log::start(config, correct);
        Self { servers: log.behind.clone(), log }
    }

    fn observe(&mut self, who: Id, output: Self::Output) {
        if output.height > self.log.goal && self.servers.contains(&who) {
            (self.log.goal, self.log.behind) = (output.height, self.servers.clone());
        }
        Monitor::<Config>::observe(&mut self.log, who, output)
    }

    fn properties() -> Vec<Property<Self>> {
        properties_of_log::<Value, Self>()
    }
}

impl<Value> Borrow<Log<Value>> for ConvergingLog<Value> {
    fn borrow(&self) -> &Log<Value> {
        &self.log
    }
}

fn properties_of_log<Value, M: Borrow<Log<Value>>>() -> Vec<Property<M>> {
    vec![
        Property::Always("agreement", "no two values are committed at one height", |log| !log.borrow().has_forked),
        Property::Sometimes("commit", "a value is committed", |log| !log.borrow().values.is_empty()),
        Property::Eventually("termination", "every correct server reaches the last height", |log| {
            log.borrow().behind.is_empty()
        }),
    ]
}
