//! Everyday mistakes of libraries. The parameter `kind` chooses one, and `fixed` corrects it.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::marker::PhantomData;
use std::ops::{Bound, Range};
use std::time::Duration;

use parley::problems::*;
use parley::{decode, encode, verify, watched, Claimed, Committed, Context, ConvergingLog, Id, Invariant};
use parley::{LastHeight, Log, Monitor, Node};
use parley_serde::Serde;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc::{channel, unbounded_channel, UnboundedReceiver, UnboundedSender};
use tokio::time::{interval, sleep, timeout, Instant};

#[rustfmt::skip] // the test writes these two modules
mod left;
#[rustfmt::skip]
mod registry;

type Foreign = BTreeMap<String, (Vec<Bound<i128>>, Result<Range<u8>, ()>, Option<f64>)>;

parley::data! {
    #[derive(Default)]
    struct Config { n: u64, t: u64, kind: String, fixed: bool, script: Vec<Vec<u64>> }
    #[derive(Clone, Copy)]
    struct Vote { value: u64 }
    #[derive(Debug, PartialEq)]
    struct Entry { foreign: Serde<Foreign>, age: Duration }
    enum Message { Vote(Claimed<Vote>), Entry(Entry) }
    struct View { is_up: bool }
}

impl LastHeight for Config {
    fn last_height(&self) -> u64 {
        1
    }
}

impl Leaders for Config {
    fn are_replaced(&self) -> bool {
        self.fixed
    }
}

impl Deposits for Config {
    fn deposits(&self) -> Vec<u64> {
        vec![2, 2]
    }
}

fn entry() -> Entry {
    let parts = (vec![Bound::Unbounded, Bound::Excluded(-1 << 70)], Ok(1..200), Some(-1.5));
    Entry { foreign: Serde([("key".into(), parts)].into()), age: Duration::new(2, 5) }
}

async fn count_votes(config: Config, mut inbox: UnboundedReceiver<Message>) -> Option<u64> {
    let mut signers = BTreeMap::<_, BTreeSet<_>>::new();
    loop {
        match inbox.recv().await? {
            Message::Vote(vote) if (vote.is_valid() || !config.fixed) && u64::from(vote.signer.0) < config.n => {
                let alike = signers.entry(vote.body.value).or_default();
                if alike.insert(vote.signer) && alike.len() as u64 == config.n - config.t {
                    return Some(vote.body.value);
                }
            }
            _ => {}
        }
    }
}

/// A worker hands its result to a manager, who sometimes waits for the worker's end instead.
async fn hand_over(context: Context<Tasks>, is_fixed: bool) -> Option<u64> {
    let ((results, mut result), (idle, mut nothing)) = (channel(1), channel::<()>(1));
    let luck = context.choose(8);
    tokio::spawn(watched(async move {
        nothing.recv().await // idle from the start
    }));
    let worker = tokio::spawn(watched(async move {
        sleep(Duration::from_millis(1)).await;
        results.send(6).await.ok()?;
        if luck == 3 {
            return results.send(8).await.ok(); // the rare worker blocks
        }
        results.send(7).await.ok() // the worker blocks
    }));
    sleep(Duration::from_millis(1)).await;
    if is_fixed || !(2..=3).contains(&luck) {
        result.recv().await;
    }
    worker.await.ok()?; // the manager blocks
    drop(idle);
    Some(0)
}

/// Three stalls that differ only in a draw, which shrinking would change. Two are at the same line of a `mod.rs`.
async fn main_loop(context: Context<Tasks>) -> Option<u64> {
    sleep(Duration::from_millis(1)).await;
    let (_sender, mut never) = channel(1);
    match context.choose(3) {
        0 => left::receive(never).await,
        1 => registry::receive_too(never).await,
        _ => never.recv().await, // the third stall
    }
}

/// A task waits for a thread that is still at work when the executor has nothing to do.
async fn offload() -> Option<u64> {
    let (results, mut result) = unbounded_channel();
    std::thread::spawn(move || results.send((0..100_000).fold(0, |sum, one| sum ^ one)));
    result.recv().await
}

/// It writes what serde derives for an enum with a skipped first variant.
struct Shifted;

impl serde::Serialize for Shifted {
    fn serialize<S: serde::Serializer>(&self, writer: S) -> Result<S::Ok, S::Error> {
        writer.serialize_unit_variant("Bound", 1, "Unbounded")
    }
}

impl<'de> serde::Deserialize<'de> for Shifted {
    fn deserialize<D: serde::Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        Bound::<u8>::deserialize(reader).map(|_| Self)
    }
}

async fn decide(context: Context<Tasks>, config: Config, mut inbox: UnboundedReceiver<Message>) -> Option<u64> {
    match config.kind.as_str() {
        "selects" => tokio::select! {
            value = async { 7 } => Some(value),
            () = async {} => config.fixed.then_some(7),
        },
        "hands_over" => hand_over(context, config.fixed).await,
        "stalls_apart" => main_loop(context).await,
        "offloads" | "own_offloads" => offload().await,
        "skips_variant" => Some(encode(&Serde(Shifted)).len() as u64),
        "verifies" => {
            let signature = encode(&context.claim(Vote { value: 7 }));
            let posing = encode(&Claimed { body: Vote { value: 7 }, signer: Id(9), key: context.id() });
            let is_valid = |signer, value, bytes: &[u8]| verify(signer, &Vote { value }, bytes);
            if is_valid(Id(9), 7, &signature) || is_valid(context.id(), 8, &signature) || is_valid(Id(9), 7, &posing) {
                parley::fail("a wrong signature is valid");
            }
            is_valid(context.id(), 7, &signature).then_some(0)
        }
        "unverified_vote" => {
            (0..config.n as u32).for_each(|to| context.send(Id(to), &Message::Vote(context.claim(Vote { value: 7 }))));
            count_votes(config, inbox).await
        }
        "own_types" => {
            let tables = || Serde((HashSet::<u8>::from_iter(0..20), HashMap::<u8, u8>::from_iter((0..20).zip(1..))));
            assert_eq!(encode(&tables()), encode(&tables()));
            context.broadcast(&Message::Entry(entry()));
            matches!(inbox.recv().await?, Message::Entry(got) if got == entry()).then_some(0)
        }
        _ => {
            let (begin, mut ticks) = (Instant::now(), interval(Duration::from_millis(7)));
            for _ in 0..3 {
                ticks.tick().await;
            }
            tokio::task::yield_now().await;
            sleep(Duration::from_secs(1)).await;
            timeout(Duration::from_secs(60), inbox.recv()).await.err()?;
            Some(begin.elapsed().as_millis() as u64)
        }
    }
}

struct Tasks {
    context: Context<Self>,
    runtime: Runtime,
    inbox: UnboundedSender<Message>,
}

impl Node for Tasks {
    const NAME: &'static str = "shipped";
    const RESILIENCE: u32 = 3;
    const HASH_ORDERS: u64 = 4;
    type Config = Config;
    type Message = Message;
    type Timer = ();
    type Durable = ();
    type View = Serde<Range<u64>>;
    type Monitor = Log<u64>;

    fn start(context: Context<Self>, config: Config, _: ()) -> Self {
        let runtime = match config.kind.as_str() {
            "own_runtime" | "own_offloads" => Builder::new_current_thread().enable_all().build().unwrap(),
            _ => parley::tokio_runtime!(),
        };
        let (inbox, messages) = unbounded_channel();
        runtime.spawn(watched(async move {
            if let Some(value) = decide(context, config, messages).await {
                context.emit(Committed { height: 1, value });
            }
        }));
        runtime.block_on(context.until_idle(()));
        Self { context, runtime, inbox }
    }

    fn on_message(&mut self, _: Id, message: Message) {
        let _ = self.inbox.send(message);
        self.on_timer(())
    }

    fn on_timer(&mut self, _: ()) {
        self.runtime.block_on(self.context.until_idle(()))
    }

    fn view(&self) -> Self::View {
        Serde(1..2)
    }

    fn invariants() -> Vec<Invariant<Self::View>> {
        vec![Invariant::EachPair("are_whole", "", |one, other| one.0 == (1..2) && one == other)]
    }
}

/// The twin of SCRIPTED in shipped_test.py.
struct Scripted<M, D = ()>(PhantomData<(M, D)>);

impl<M: Monitor<Config>, D: parley::Data + 'static> Node for Scripted<M, D> {
    const NAME: &'static str = "shipped";
    type Config = Config;
    type Message = Message;
    type Timer = ();
    type Durable = D;
    type View = View;
    type Monitor = M;

    fn start(context: Context<Self>, config: Config, _: D) -> Self {
        for line in config.script.iter().filter(|line| line[0] == context.id().0.into()) {
            let output = match line[1] {
                0 | 1 => encode(&(line[1] == 1).then_some(Id(line[2] as u32))),
                2 => encode(&ChannelOutput::Signed(PaymentSigned { amount: line[2] })),
                3 => encode(&ChannelOutput::Accepted(PaymentAccepted { amount: line[2] })),
                5 => encode(&Committed { height: line[2], value: 0u64 }),
                _ => encode(&ChannelOutput::Settled(ChannelSettled { payouts: line[2..].into() })),
            };
            context.emit(decode(&output).unwrap());
        }
        Self(PhantomData)
    }

    fn on_message(&mut self, _: Id, _: Message) {}

    fn view(&self) -> View {
        View { is_up: true }
    }
}

fn main() {
    match std::env::args().next().unwrap().rsplit('/').next().unwrap() {
        "election" | "replaced" => parley::serve::<Scripted<Election>>(),
        "durable_election" => parley::serve::<Scripted<Election, u64>>(),
        "converging" => parley::serve::<Scripted<ConvergingLog<u64>>>(),
        "channel" => parley::serve::<Scripted<Channel>>(),
        _ => parley::serve::<Tasks>(),
    }
}
