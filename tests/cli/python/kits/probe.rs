//! Each process signs its id for the others. The parameter `kind` says what a process commits on such a vote.

use std::collections::{BTreeMap, HashSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{mpsc::channel, Arc, Condvar, Mutex, Once};
use std::time::{Duration, Instant};

use parley::{
    certified, decode, encode, fingerprint_of, Committed, Context, Data, Digest, Id, LastHeight, Log, Node, Signed,
};

use crate::{Ping, Vote};

parley::data! {
    #[derive(Default)]
    pub struct Config { n: u64, t: u64, kind: String, merges: bool }
    pub struct Proof { votes: Vec<Signed<Vote>> }
    pub enum Message { Vote(Signed<Vote>), Proof(Signed<Proof>) }
    pub struct Tree { children: Vec<Tree> }
    enum Colour { Red, Green }
    enum Shape { Ping(Ping), Vote(Vote) }
    pub struct View {
        small: i8, byte: u8, short: i16, least: i64, most: u64, text: String, colour: Colour, pair: (u32, u32),
        shape: Shape, by_id: BTreeMap<Id, Option<bool>>,
    }
}

impl LastHeight for Config {
    fn last_height(&self) -> u64 {
        0
    }
}

static REGISTRY: AtomicU64 = AtomicU64::new(0);
static POOL: Once = Once::new();
static GLOBAL: AtomicU64 = AtomicU64::new(0);

pub struct Probe<Durable, const ORDERED: bool> {
    context: Context<Self>,
    config: Config,
    _saved: Durable,
    since: Option<Instant>,
    count: u64, // which the fingerprint leaves out
}

fn deep() -> u64 {
    let large = [0u8; 3 << 20];
    large.iter().take(1).count() as u64
}

/// As the crate getrandom gets it for `rand::thread_rng`.
fn entropy() -> u64 {
    extern "C" {
        fn syscall(number: i64, ...) -> i64;
    }
    let mut word = 0u64;
    unsafe { syscall(if cfg!(target_arch = "x86_64") { 318 } else { 278 }, &mut word as *mut u64, 8usize, 0usize) };
    word
}

/// `decode` must not panic, nor accept another spelling.
fn decodes_damaged(whole: &[u8]) -> u64 {
    let is_wrong = |at: &usize| {
        let mut damaged = whole.to_vec();
        damaged[at / 256] ^= *at as u8;
        decode::<View>(&damaged[..at / 256]).is_some()
            || decode::<View>(&damaged).map_or(false, |again| encode(&again) == whole) != (at % 256 == 0)
    };
    (0..256 * whole.len()).step_by(5).filter(is_wrong).count() as u64
}

impl<Durable: Data, const ORDERED: bool> Node for Probe<Durable, ORDERED> {
    const NAME: &'static str = "probe";
    const HASH_ORDERS: u64 = if ORDERED { 2 } else { 0 };
    type Config = Config;
    type Message = Message;
    type Timer = ();
    type Durable = Durable;
    type View = View;
    type Monitor = Log<u64>;

    fn start(context: Context<Self>, config: Config, _saved: Durable) -> Self {
        context.broadcast(&Message::Vote(context.sign(Vote { value: context.id().0.into() })));
        REGISTRY.fetch_or((context.id() == Id(0)).into(), Ordering::Relaxed);
        Self { context, config, _saved, since: None, count: 0 }
    }

    fn on_message(&mut self, _: Id, message: Message) {
        let context = self.context;
        let commit = move |value| context.emit(Committed { height: 0, value });
        let prove = |vote| context.broadcast(&Message::Proof(context.sign(Proof { votes: vec![vote] })));
        self.count += 1;
        match (self.config.kind.as_str(), message) {
            ("forwards", Message::Vote(vote)) => prove(vote),
            ("mints", Message::Vote(vote)) => prove(Signed { body: Vote { value: 9 }, ..vote }),
            ("counts", _) => commit(self.count / 2),
            ("waits", _) => context.set_timer((), 5),
            ("global", _) => commit(GLOBAL.fetch_add(1, Ordering::Relaxed) / 4),
            ("random", _) => commit(fingerprint_of(&std::fs::read("/proc/sys/kernel/random/uuid").unwrap())[0].into()),
            ("elapsed" | "timed_view", _) => {
                self.since = Some(Instant::now());
                context.set_timer((), 50)
            }
            ("timed_thread", _) => {
                let begin = Instant::now();
                commit(std::thread::spawn(move || u64::from(begin.elapsed().is_zero())).join().unwrap())
            }
            ("naps", _) => {
                let begin = Instant::now();
                std::thread::sleep(Duration::from_millis(1));
                assert!(!begin.elapsed().is_zero());
            }
            ("sleeps", _) => drop(channel::<()>().1.recv_timeout(Duration::from_secs(60))),
            ("late", _) => drop(std::thread::spawn(|| std::thread::sleep(Duration::from_secs(60)))),
            ("detached", _) => drop(std::thread::spawn(move || commit(1))),
            ("pool", _) => {
                POOL.call_once(|| drop(std::thread::spawn(std::thread::park)));
                commit(0)
            }
            ("asks_thread" | "waits_in_vain", _) => {
                let (shared, asks) = (Arc::new((Mutex::new(()), Condvar::new())), self.config.kind == "asks_thread");
                let (lock, theirs) = (shared.0.lock().unwrap(), shared.clone());
                std::thread::spawn(move || theirs.0.lock().map(|_lock| asks.then(|| theirs.1.notify_one())).is_ok());
                assert!(!shared.1.wait_timeout(lock, Duration::from_secs(60)).unwrap().1.timed_out());
                commit(0)
            }
            ("entropy", _) => commit(entropy()),
            ("entropy_aside", _) => commit(std::thread::spawn(entropy).join().unwrap()),
            ("socket", _) => drop(std::net::UdpSocket::bind("127.0.0.1:0")),
            ("own_hook", _) => std::panic::set_hook(Box::new(|_| {})),
            ("stack", _) => commit(deep()),
            ("memory", _) => commit(vec![0u8; 3 << 30].len() as u64),
            ("quorum", _) => {
                let of = |votes: [(u32, u64); 3]| votes.map(|(id, body)| Signed { body, signer: Id(id) });
                let found =
                    [(2, 7), (1, 7), (2, 8), (4, 7)].map(|last| certified(&of([(0, 7), (1, 7), last]), 4).copied());
                assert_eq!(found, [Some(7), None, None, None]);
                commit(0)
            }
            ("process", _) => commit(std::process::id().into()),
            ("orders", _) if self.count > 1 => {}
            ("orders", _) => commit(HashSet::<u64>::from_iter(0..20).iter().fold(0, |sum, one| sum * 3 + one)),
            ("draws", _) => commit(context.choose(2) * context.choose(3) / 2),
            ("decodes", _) => commit(decodes_damaged(&encode(&self.view()))),
            ("thread", _) => std::thread::spawn(move || commit(0)).join().unwrap(),
            ("panics", _) => {
                println!("last words");
                panic!("planted")
            }
            ("panics_aside", _) => drop(std::thread::spawn(|| panic!("planted")).join()),
            ("registry", _) => commit(1 - REGISTRY.load(Ordering::Relaxed)),
            ("exits", _) => std::process::exit(7),
            ("spins", _) => loop {
                std::hint::spin_loop()
            },
            _ => commit(0),
        }
    }

    fn on_timer(&mut self, _: ()) {
        if let Some(since) = self.since {
            let is_due = (50..5000).contains(&since.elapsed().as_millis());
            return self.context.emit(Committed { height: 0, value: u64::from(is_due && self.context.id() == Id(0)) });
        }
        self.count += 1;
        match self.count {
            0..=19 => self.context.set_timer((), 5),
            _ => self.context.emit(Committed { height: 0, value: 0 }),
        }
    }

    fn view(&self) -> View {
        let (text, colour, shape) = ("é".into(), Colour::Green, Shape::Vote(Vote { value: 9 }));
        let (least, most, by_id) = (i64::MIN, u64::MAX, [(Id(2), None)].into());
        let has_lease = self.config.kind == "timed_view" && self.since.map_or(false, |at| at.elapsed().as_secs() < 1);
        let byte = 200 + u8::from(has_lease);
        View { small: -3, byte, short: -300, least, most, text, colour, pair: (7, 8), shape, by_id }
    }

    fn fingerprint(&self) -> Option<Digest> {
        self.config.merges.then(Digest::default)
    }

    fn validate(config: &Config) -> Result<(), (&'static str, &'static str)> {
        config.kind.chars().next().map(drop).ok_or(("kind", "must be given"))
    }
}
