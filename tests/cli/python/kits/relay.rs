//! A process sends each offered request to the others, and all commit it at the height of its number.

use parley::{Committed, Context, Id, Log, Node};

use crate::{probe::Config, Ping};

parley::data! {
    #[derive(Clone)]
    pub struct OfferedRequest { number: u64, payload: Vec<u8> }
    pub enum Message { Request(OfferedRequest) }
}

pub struct Relay(Context<Self>);

impl Node for Relay {
    const NAME: &'static str = "relay";
    type Config = Config;
    type Message = Message;
    type Timer = ();
    type Durable = ();
    type View = Ping;
    type Monitor = Log<OfferedRequest>;

    fn start(context: Context<Self>, _: Config, _: ()) -> Self {
        Self(context)
    }

    fn on_message(&mut self, from: Id, Message::Request(request): Message) {
        if from == self.0.id() {
            self.0.broadcast(&Message::Request(request.clone()));
        }
        self.0.emit(Committed { height: request.number, value: request })
    }

    fn view(&self) -> Ping {
        Ping { value: 0 }
    }
}
