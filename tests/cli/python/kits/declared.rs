//! The twin of declared.py.

use std::collections::BTreeSet;

use parley::{compare, CommonCoinName, Context, Declaration, Digest, Id, Monitor, Node, Operation, Property, Signed};

parley::data! {
    #[derive(Default)]
    pub struct Config { n: u64, t: u64, kind: String, stake: Vec<u64>, links: Vec<Vec<Id>> }
    pub struct Say { word: String, amount: i64 }
    pub enum Message { Share(Signed<CommonCoinName>), Say(Say) }
    #[derive(Clone, Default)]
    pub struct View { shares: Vec<Signed<CommonCoinName>>, count: u64 }
    pub struct Decided { values: BTreeSet<i64> }
}

impl Monitor<Config> for Decided {
    type Output = i64;

    fn start(_: &Config, _: BTreeSet<Id>) -> Self {
        Self { values: BTreeSet::new() }
    }

    fn observe(&mut self, _: Id, value: i64) {
        self.values.extend((value >= 0).then_some(value));
    }

    fn properties() -> Vec<Property<Self>> {
        vec![Property::Always("agreement", "", |decided| decided.values.len() <= 1)]
    }
}

const COIN: CommonCoinName = CommonCoinName { instance: 0, round: 1 };

pub struct Declared {
    context: Context<Self>,
    kind: String,
    view: View,
}

fn say(word: &str, amount: i64) -> Message {
    Message::Say(Say { word: word.into(), amount })
}

impl Node for Declared {
    const NAME: &'static str = "declared";
    const RESILIENCE: u32 = 2;
    type Config = Config;
    type Message = Message;
    type Timer = ();
    type Durable = ();
    type View = View;
    type Monitor = Decided;

    fn start(context: Context<Self>, config: Config, _: ()) -> Self {
        let mut node = Self { context, kind: config.kind.clone(), view: View::default() };
        match config.kind.as_str() {
            "coin" => {
                context.broadcast(&Message::Share(context.sign(COIN)));
                node.on_message(context.id(), Message::Share(context.sign(COIN)))
            }
            "degree" => {
                context.emit(-1);
                context.emit(config.links[context.id().0 as usize].len() as i64)
            }
            "counts" => context.send(context.id(), &say("hello", 1)),
            _ => {
                context.emit(0);
                context.broadcast(&say("hello", 1))
            }
        }
        node
    }

    fn on_message(&mut self, from: Id, message: Message) {
        let context = self.context;
        match (self.kind.as_str(), message) {
            ("coin", Message::Share(share)) if share.body == COIN && !self.view.shares.contains(&share) => {
                self.view.shares.push(share);
                context.toss_coin(COIN, &self.view.shares).into_iter().for_each(|coin| context.emit(coin.into()))
            }
            ("counts", message) => {
                self.view.count += 1;
                context.send(context.id(), &message)
            }
            ("word", Message::Say(say)) if say.word == "sesame" => context.emit(1),
            ("amount", Message::Say(say)) if compare(say.amount, 123456789).is_eq() => context.emit(1),
            (kind, Message::Say(say)) if kind == format!("trusts_{}", from.0) && say.amount != 1 => context.emit(1),
            _ => {}
        }
    }

    fn view(&self) -> View {
        self.view.clone()
    }

    fn fingerprint(&self) -> Option<Digest> {
        Some(Digest::default())
    }

    fn declarations() -> Vec<Declaration<Self>> {
        vec![
            Declaration::Stake("stake"),
            Declaration::Topology("links"),
            Declaration::Words(&["sesame"]),
            Declaration::Compares,
            Declaration::Fallible(|config: &Config| (1..config.n as u32).map(Id).collect()),
            Declaration::WithinBounds(|_, view: &View| view.count < 4),
            Declaration::Alphabet(|_, domain| {
                domain.seen::<Self, _>().into_iter().map(Message::Share).chain([say("", 123456789)]).collect()
            }),
            Declaration::OperationOf(|value: &i64| Some(Operation { id: 0, ends: *value >= 0 })),
            Declaration::Measures(|decided: &Decided| vec![("decided", decided.values.iter().sum::<i64>() as f64)]),
        ]
    }
}
