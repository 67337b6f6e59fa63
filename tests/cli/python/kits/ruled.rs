//! The protocols of ruled_protocols.py, whose rules are a parameter. Under another name the program is probe.rs.

mod declared;
mod probe;
mod relay;

use std::collections::{BTreeMap, BTreeSet};

use parley::{Context, Digest, Id, Invariant, Monitor, Node, Property, Signed};

parley::data! {
    #[derive(Default)]
    struct Config { n: u64, t: u64, rules: Vec<String> }
    pub struct Ping { value: u64 }
    #[derive(Clone, Copy, Hash)]
    pub struct Vote { value: u64 }
    enum Message { Ping(Ping), Vote(Signed<Vote>) }
    #[derive(Clone, Default)]
    struct View { level: i64, kept: u64, queue: Vec<u64> }
    struct Decisions { correct: BTreeSet<Id>, decided: BTreeSet<Id>, values: BTreeSet<u64> }
}

#[derive(Default, Hash)]
struct Unseen {
    sent: u8,
    heard: BTreeSet<Id>,
    noted: BTreeMap<Id, u64>,
    vote: Option<Signed<Vote>>,
}

struct Ruled(Context<Self>, Config, View, Unseen);

impl Ruled {
    fn follow(&mut self, event: &str, sender: Id, value: u64) {
        let Self(context, config, view, unseen) = self;
        for rule in config.rules.iter().filter(|rule| rule.starts_with(event)) {
            let words: Vec<_> = rule.split(' ').collect();
            let operand: u64 = words[2].parse().unwrap();
            let applies = match words[1] {
                "self" => context.id().0 == operand as u32,
                "value" => value == operand,
                "level" => view.level == operand as i64,
                "heard" => unseen.heard.len() > operand as usize,
                "kept" => view.kept == operand,
                "first" => view.queue.first() == Some(&operand),
                "noted" => unseen.noted.get(&sender) == Some(&operand),
                _ => true,
            };
            let mut may_send = || (unseen.sent < 2).then(|| unseen.sent += 1).is_some();
            match words[3] {
                _ if !applies => {}
                "set" => view.level = value as i64,
                "turn" => view.level = (view.level + 2) % 3 - 1,
                "draw" => view.level = -(context.choose(2) as i64),
                "hear" => unseen.heard.extend([sender]),
                "note" => unseen.noted.extend([(sender, value)]),
                "queue" if !view.queue.contains(&value) => view.queue.push(value),
                "keep" => view.kept = value,
                "persist" => context.persist(&Some(view.kept)),
                "arm" => context.set_timer(value, 5),
                "cancel" => context.cancel_timer(value),
                "emit" => context.emit(value),
                "answer" if may_send() => context.send(sender, &Message::Ping(Ping { value: 1 - value })),
                "ping" if may_send() => context.broadcast(&Message::Ping(Ping { value })),
                "vote" if may_send() => context.broadcast(&Message::Vote(context.sign(Vote { value }))),
                "forward" if may_send() => unseen.vote.iter().for_each(|v| context.send(sender, &Message::Vote(*v))),
                _ => {}
            }
        }
    }
}

impl Node for Ruled {
    const NAME: &'static str = "ruled";
    type Config = Config;
    type Message = Message;
    type Timer = u64;
    type Durable = Option<u64>;
    type View = View;
    type Monitor = Decisions;

    fn start(context: Context<Self>, config: Config, saved: Option<u64>) -> Self {
        let mut node = Self(context, config, View { kept: saved.unwrap_or(0), ..View::default() }, Unseen::default());
        node.follow("start", context.id(), u64::from(context.id().0 % 2));
        node
    }

    fn on_message(&mut self, from: Id, message: Message) {
        match message {
            Message::Ping(ping) => self.follow("ping", from, ping.value % 2),
            Message::Vote(vote) => {
                self.3.vote = Some(vote);
                self.follow("vote", vote.signer, vote.body.value % 2)
            }
        }
    }

    fn on_timer(&mut self, value: u64) {
        self.follow("timer", self.0.id(), value)
    }

    fn view(&self) -> View {
        self.2.clone()
    }

    fn fingerprint(&self) -> Option<Digest> {
        Some(parley::fingerprint_of(&self.3))
    }

    fn invariants() -> Vec<Invariant<View>> {
        vec![
            Invariant::EachProcess("is_short", "", |view| view.queue.len() < 2),
            Invariant::EachPair("are_close", "", |one, other| one.level - other.level < 2),
            Invariant::EachStep("grows", "", |before, after| after.kept >= before.kept),
            Invariant::AllProcesses("are_few", "", |all| all.iter().filter(|view| view.level == 1).count() < 2),
        ]
    }
}

impl Monitor<Config> for Decisions {
    type Output = u64;

    fn start(_: &Config, correct: BTreeSet<Id>) -> Self {
        Self { correct, decided: BTreeSet::new(), values: BTreeSet::new() }
    }

    fn observe(&mut self, who: Id, value: u64) {
        self.decided.insert(who);
        self.values.insert(value);
    }

    fn properties() -> Vec<Property<Self>> {
        vec![
            Property::Always("agreement", "", |d| d.values.len() <= 1),
            Property::Sometimes("decision", "", |d| !d.values.is_empty()),
            Property::EventuallyAlways("termination", "", |d| d.correct.is_subset(&d.decided)),
        ]
    }
}

fn main() {
    match std::env::args().next().unwrap().rsplit('/').next().unwrap() {
        "ruled" => parley::serve::<Ruled>(),
        "declared" => parley::serve::<declared::Declared>(),
        "relay" => parley::serve::<relay::Relay>(),
        "recursive" => parley::serve::<probe::Probe<probe::Tree, false>>(),
        "limited" => parley::serve::<probe::Probe<(), true>>(),
        "early" => {
            let _epoch = std::time::Instant::now();
            parley::serve::<probe::Probe<(), false>>()
        }
        _ => parley::serve::<probe::Probe<(), false>>(),
    }
}
