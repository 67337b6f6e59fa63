//! Monitors of elections and payment channels.

use std::collections::{BTreeMap, BTreeSet};

use crate::{encode, wire, Data, Id, Monitor, Property};

/// What [`Election`] needs of a config.
pub trait Leaders {
    /// Leaders may fail, and others take their place.
    fn are_replaced(&self) -> bool;
}

/// What [`Channel`] needs of a config.
pub trait Deposits {
    /// The parties are the first processes, one for each.
    fn deposits(&self) -> Vec<u64>;
}

crate::data! {
    /// A process emits the leader that it has learned, which may be itself, or `None` if it is in doubt.
    pub struct Election {
        is_replaced: bool,
        correct: BTreeSet<Id>,
        servers: BTreeSet<Id>,
        known: BTreeMap<Id, Id>,
        has_changed: bool,
    }

    pub struct PaymentSigned { pub amount: u64 }
    pub struct PaymentAccepted { pub amount: u64 }
    /// The chain emits it, with a payout for each party.
    pub struct ChannelSettled { pub payouts: Vec<u64> }
    pub enum ChannelOutput { Signed(PaymentSigned), Accepted(PaymentAccepted), Settled(ChannelSettled) }

    /// The monitor of a payment channel.
    pub struct Channel {
        deposits: Vec<u64>,
        owed: BTreeMap<Id, i128>,
        pub payments: u64,
        settlements: Vec<Vec<u64>>,
    }
}

impl Election {
    fn leaders(&self) -> usize {
        self.servers.iter().filter(|id| self.known.get(id) == Some(id)).count()
    }
}

impl<Config: Data + Leaders> Monitor<Config> for Election {
    type Output = Option<Id>;
    const PROBLEM: &'static str = "LeaderElection";

    fn start(config: &Config, correct: BTreeSet<Id>) -> Self {
        let n: u32 = wire::load(&encode(config));
        let servers = correct.iter().copied().filter(|id| id.0 < n).collect();
        Self { is_replaced: config.are_replaced(), correct, servers, known: BTreeMap::new(), has_changed: false }
    }

    fn observe(&mut self, who: Id, leader: Option<Id>) {
        // With durable state, faulty processes are observed too.
        if !self.correct.contains(&who) {
            return;
        }
        let differs = self.known.iter().any(|(other, known)| leader.map_or(*other == who, |new| new != *known));
        self.has_changed |= differs && !self.is_replaced;
        self.known.remove(&who);
        self.known.extend(leader.map(|leader| (who, leader)));
    }

    fn properties() -> Vec<Property<Self>> {
        let agree = "unless leaders can be replaced, correct processes learn the same leader, and keep it";
        vec![
            Property::Always("one_leader", "no two correct processes lead at a time", |e| e.leaders() <= 1),
            Property::Always("agreement", agree, |e| !e.has_changed),
            Property::Sometimes("election", "some correct process leads", |e| e.leaders() > 0),
            Property::EventuallyAlways(
                "termination",
                "a correct process leads, and all correct servers know it",
                |e| e.leaders() == 1 && BTreeSet::from_iter(e.servers.iter().map(|id| e.known.get(id))).len() == 1,
            ),
        ]
    }
}

impl Channel {
    fn conserves(&self) -> bool {
        let summary = |amounts: &[u64]| (amounts.len(), amounts.iter().copied().map(i128::from).sum::<i128>());
        self.settlements.len() <= 1 && self.settlements.iter().all(|paid| summary(paid) == summary(&self.deposits))
    }

    fn pays_what_is_owed(&self) -> bool {
        let mut payouts = self.settlements.iter().flat_map(|paid| (0..).zip(paid));
        payouts.all(|(party, paid)| self.owed.get(&Id(party)) <= Some(&i128::from(*paid)))
    }
}

impl<Config: Deposits> Monitor<Config> for Channel {
    type Output = ChannelOutput;
    const PROBLEM: &'static str = "PaymentChannel";
    const TESTED_BY: &'static [(&'static str, usize)] =
        &[("conservation", 2), ("no_honest_loss", 2), ("settlement", 2)];

    fn start(config: &Config, correct: BTreeSet<Id>) -> Self {
        let deposits = config.deposits();
        let owed = correct.into_iter().filter_map(|id| Some((id, i128::from(*deposits.get(id.0 as usize)?)))).collect();
        Self { deposits, owed, payments: 0, settlements: Vec::new() }
    }

    fn observe(&mut self, who: Id, output: ChannelOutput) {
        self.payments += u64::from(matches!(output, ChannelOutput::Accepted(_)));
        let gain = match output {
            ChannelOutput::Signed(payment) => -i128::from(payment.amount),
            ChannelOutput::Accepted(payment) => payment.amount.into(),
            ChannelOutput::Settled(settled) => {
                self.settlements.truncate(1);
                return self.settlements.push(settled.payouts);
            }
        };
        self.owed.entry(who).and_modify(|owed| *owed += gain);
    }

    fn properties() -> Vec<Property<Self>> {
        let once = "the chain pays out once, and exactly the sum of all deposits";
        let enough = "a correct party is paid at least its deposit, minus what it signed away, plus what it accepted";
        vec![
            Property::Always("conservation", once, Self::conserves),
            Property::Always("no_honest_loss", enough, Self::pays_what_is_owed),
            Property::Sometimes("payment", "some correct party accepts a payment", |c| c.payments > 0),
            Property::Eventually("settlement", "the channel is settled, if a party is correct", |c| {
                !c.settlements.is_empty() || c.owed.is_empty()
            }),
        ]
    }
}
