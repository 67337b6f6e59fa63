//! Signatures that may be invalid.

use std::any::type_name;

use crate::{decode, encode, Context, Data, Id, Node, Types};

/// A value with a signature that the library must verify itself. The adversary may name any signer, but has only the
/// keys of faulty processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Claimed<T> {
    pub body: T,
    /// As the message says.
    pub signer: Id,
    /// With whose key it was made.
    pub key: Id,
}

impl<T> Claimed<T> {
    /// For the library's callback that verifies. An adapter that called it earlier would hide a forgotten check.
    pub fn is_valid(&self) -> bool {
        self.signer == self.key
    }
}

/// That callback, where a signature is the encoding of a [`Claimed`].
pub fn verify<T: Data>(signer: Id, body: &T, signature: &[u8]) -> bool {
    let is_of_body = |one: Claimed<T>| one.is_valid() && one.signer == signer && encode(&one.body) == encode(body);
    decode(signature).map_or(false, is_of_body)
}

impl<N: Node> Context<N> {
    pub fn claim<T>(self, body: T) -> Claimed<T> {
        Claimed { body, signer: self.id(), key: self.id() }
    }
}

/// Parley sees the body and the field `posing_as`, signed by the owner of the key.
impl<T: Data> Data for Claimed<T> {
    fn declare(types: &mut Types) -> usize {
        let words = type_name::<T>().split(|c: char| !c.is_alphanumeric() && !"_:".contains(c));
        let name: String = words.filter_map(|path| path.rsplit(':').next()).collect();
        let parts = [types.of::<T>(), types.of::<Option<Id>>()];
        let statement = types.named("struct", &name, &["body", "posing_as"], &parts);
        types.add("signed", &[statement])
    }

    fn write(&self, out: &mut Vec<u8>) {
        self.body.write(out);
        ((!self.is_valid()).then_some(self.signer), self.key, Vec::<u8>::new()).write(out)
    }

    fn read(input: &mut &[u8]) -> Option<Self> {
        let (body, posing_as, key, _) = <(T, Option<Id>, Id, Vec<u8>)>::read(input)?;
        // One that poses as itself could not be sent on as it came.
        (posing_as != Some(key)).then_some(Self { body, signer: posing_as.unwrap_or(key), key })
    }
}
