//! Lets Parley read and alter a library's own types through serde. It is a crate apart, so that the kit needs no other.

mod read;
mod shape;
mod write;

use std::any::type_name;

use parley::{Data, Types};
use serde::de::{value::Error, DeserializeOwned};
use serde::Serialize;

/// Makes [`Data`] of a type that a format without field names, such as bincode, could carry.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Serde<T>(pub T);

impl<T: Serialize + DeserializeOwned + 'static> Data for Serde<T> {
    fn declare(types: &mut Types) -> usize {
        match shape::Shape::of::<T>() {
            Ok(shape) => shape.declare(types),
            Err(error) => types.refuse(format!("cannot learn the form of {}: {error}", type_name::<T>())),
        }
    }

    fn write(&self, out: &mut Vec<u8>) {
        if let Err(error) = self.0.serialize(write::Writer(out)) {
            parley::refuse(&format!("cannot encode a {}: {error}", type_name::<T>()))
        }
    }

    fn read(input: &mut &[u8]) -> Option<Self> {
        T::deserialize(read::Reader::Bytes(input)).ok().map(Serde)
    }
}

fn failure(why: &str) -> Error {
    serde::de::Error::custom(why)
}
