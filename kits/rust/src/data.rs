//! The types that Parley can read, alter and show, and their encoding.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Digest, Types};

/// A type of messages, outputs, views and the like. [`data!`](crate::data!) implements it.
pub trait Data: Sized + 'static {
    /// The names of a struct's fields.
    const FIELDS: &'static [&'static str] = &[];

    fn declare(types: &mut Types) -> usize;
    fn write(&self, out: &mut Vec<u8>);
    fn read(input: &mut &[u8]) -> Option<Self>;
}

/// The bytes of a value, for a library that takes blocks or signatures as bytes.
pub fn encode<T: Data>(value: &T) -> Vec<u8> {
    let mut out = Vec::with_capacity(64);
    value.write(&mut out);
    out
}

/// The inverse of [`encode`]; `None` for any other bytes.
pub fn decode<T: Data>(bytes: &[u8]) -> Option<T> {
    T::read(&mut &*bytes).filter(|value| encode(value) == bytes)
}

/// A process. The servers are 0 to n - 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id(pub u32);

/// A struct with a verified signature. An adapter may build one freely, but Parley refuses a node that sends one of
/// another process without having received it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Signed<T> {
    pub body: T,
    pub signer: Id,
}

#[doc(hidden)]
#[macro_export]
macro_rules! impl_data {
    ([$($generics:tt)*] $type:ty, |$types:ident| $declare:expr, |$value:pat_param, $out:ident| $write:expr,
     |$input:ident| $read:expr $(, $fields:expr)?) => {
        #[allow(unused_variables)]
        impl<$($generics)*> $crate::Data for $type {
            $(const FIELDS: &'static [&'static str] = $fields;)?
            fn declare($types: &mut $crate::Types) -> usize { $declare }
            fn write(&self, $out: &mut Vec<u8>) { let $value = self; $write }
            fn read($input: &mut &[u8]) -> Option<Self> { $read }
        }
    };
}

/// Declares types and implements [`Data`] for them: structs with named fields, enums without data, and enums whose
/// variants hold one value each, of different types.
#[macro_export]
macro_rules! data {
    () => {};
    ($(#[$meta:meta])* $vis:vis struct $name:ident $(<$($generic:ident),+>)? {
        $($(#[$field_meta:meta])* $field_vis:vis $field:ident: $type:ty),* $(,)?
    } $($rest:tt)*) => {
        $(#[$meta])* $vis struct $name $(<$($generic),+>)? { $($(#[$field_meta])* $field_vis $field: $type),* }
        $crate::impl_data!([$($($generic: $crate::Data),+)?] $name $(<$($generic),+>)?,
            |types| {
                let parts = [$(types.of::<$type>()),*];
                types.named("struct", stringify!($name), Self::FIELDS, &parts)
            },
            |value, out| { $($crate::Data::write(&value.$field, out);)* },
            |input| Some(Self { $($field: $crate::Data::read(input)?),* }),
            &[$(stringify!($field)),*]);
        $crate::data!($($rest)*);
    };
    ($(#[$meta:meta])* $vis:vis enum $name:ident {
        $($(#[$variant_meta:meta])* $variant:ident),+ $(,)?
    } $($rest:tt)*) => {
        $(#[$meta])* $vis enum $name { $($(#[$variant_meta])* $variant),+ }
        $crate::impl_data!([] $name,
            |types| types.named("enum", stringify!($name), &[$(stringify!($variant)),+], &[]),
            |value, out| match value { $(Self::$variant => $crate::Data::write(&(Self::$variant as u64), out)),+ },
            |input| [$(Self::$variant),+].into_iter().nth($crate::Data::read(input)?));
        $crate::data!($($rest)*);
    };
    ($(#[$meta:meta])* $vis:vis enum $name:ident {
        $($(#[$variant_meta:meta])* $variant:ident($type:ty)),+ $(,)?
    } $($rest:tt)*) => {
        $(#[$meta])* $vis enum $name { $($(#[$variant_meta])* $variant($type)),+ }
        const _: () = {
            enum VariantIndex { $($variant),+ }
            $crate::impl_data!([] $name,
                |types| {
                    let parts = [$(types.of::<$type>()),+];
                    types.add("union", &parts)
                },
                |value, out| match value {
                    $(Self::$variant(held) => {
                        $crate::Data::write(&(VariantIndex::$variant as u64), out);
                        $crate::Data::write(held, out)
                    }),+
                },
                |input| match [$(VariantIndex::$variant),+].get(<usize as $crate::Data>::read(input)?)? {
                    $(VariantIndex::$variant => $crate::Data::read(input).map(Self::$variant)),+
                });
        };
        $crate::data!($($rest)*);
    };
    ($($other:tt)+) => {
        compile_error!("data! takes structs with named fields, enums without data, and enums like `A(X), B(Y)`");
    };
}

#[inline]
fn take<'a>(input: &mut &'a [u8], size: usize) -> Option<&'a [u8]> {
    let taken = input.get(..size)?;
    *input = &input[size..];
    Some(taken)
}

fn write_number(mut number: u64, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn read_number(input: &mut &[u8]) -> Option<u64> {
    let size = 1 + input.iter().position(|group| *group < 0x80)?;
    Some(take(input, size)?.iter().rev().fold(0, |number, group| number << 7 | u64::from(group & 0x7f)))
}

fn write_all<'a, T: Data>(elements: impl ExactSizeIterator<Item = &'a T>, out: &mut Vec<u8>) {
    elements.len().write(out);
    elements.for_each(|element| element.write(out));
}

fn read_all<T: Data>(input: &mut &[u8]) -> Option<Vec<T>> {
    const MOST_EMPTY_ELEMENTS: usize = 1 << 20;
    let count = usize::read(input).filter(|count| *count <= input.len().max(MOST_EMPTY_ELEMENTS))?;
    let mut all = Vec::with_capacity(count.min(input.len()));
    for _ in 0..count {
        all.push(T::read(input)?);
    }
    Some(all)
}

macro_rules! numbers {
    ($($nat:ty, $int:ty, $bits:literal;)+) => {$(
        impl_data!([] $nat, |types| types.add(concat!("nat", $bits), &[]),
            |value, out| write_number(*value as u64, out), |input| read_number(input)?.try_into().ok());
        impl_data!([] $int, |types| types.add(concat!("int", $bits), &[]),
            |value, out| ((value << 1 ^ value >> (<$int>::BITS - 1)) as $nat).write(out),
            |input| <$nat>::read(input).map(|zigzag| (zigzag >> 1) as $int ^ -((zigzag & 1) as $int)));
    )+};
}
numbers!(u16, i16, "16"; u32, i32, "32"; u64, i64, ""; usize, isize, "";);

macro_rules! tuples {
    ($($($part:ident $index:tt)+;)+) => {$(
        impl_data!([$($part: Data),+] ($($part,)+),
            |types| { let parts = [$(types.of::<$part>()),+]; types.add("tuple", &parts) },
            |value, out| { $(value.$index.write(out);)+ }, |input| Some(($($part::read(input)?,)+)));
    )+};
}
tuples!(A 0 B 1; A 0 B 1 C 2; A 0 B 1 C 2 D 3;);

impl_data! { [] (), |types| types.named("struct", "Unit", &[], &[]), |_, out| {}, |input| Some(()) }
impl_data! { [] u8, |types| types.add("nat8", &[]), |value, out| out.push(*value), |input| Some(take(input, 1)?[0]) }
impl_data! {
    [] i8, |types| types.add("int8", &[]), |value, out| out.push(*value as u8), |input| Some(u8::read(input)? as i8)
}
impl_data! {
    [] bool, |types| types.add("bool", &[]), |value, out| out.push(*value as u8), |input| Some(u8::read(input)? == 1)
}
impl_data! { [] Id, |types| types.add("id", &[]), |value, out| value.0.write(out), |input| u32::read(input).map(Id) }
impl_data! {
    [] String, |types| types.add("str", &[]),
    |value, out| write_all(value.as_bytes().iter(), out), |input| String::from_utf8(read_all(input)?).ok()
}
impl_data! {
    [] Digest, |types| types.add("digest", &[]),
    |value, out| out.extend(value), |input| take(input, 32)?.try_into().ok()
}
impl_data! {
    [T: Data] Vec<T>,
    |types| if types.of::<T>() == types.of::<u8>() { types.add("bytes", &[]) } else { types.around::<T>("list") },
    |value, out| write_all(value.iter(), out), |input| read_all(input)
}
impl_data! {
    [T: Data] Option<T>, |types| types.around::<T>("optional"),
    |value, out| write_all(value.iter(), out), |input| Some(read_all(input)?.pop())
}
impl_data! {
    [T: Data] Box<T>, |types| types.of::<T>(), |value, out| T::write(value, out), |input| T::read(input).map(Box::new)
}
impl_data! {
    [T: Data + Ord] BTreeSet<T>, |types| types.around::<T>("set"),
    |value, out| write_all(value.iter(), out), |input| read_all(input).map(Self::from_iter)
}
impl_data! {
    [K: Data + Ord, V: Data] BTreeMap<K, V>,
    |types| { let parts = [types.of::<K>(), types.of::<V>()]; types.add("map", &parts) },
    |value, out| {
        value.len().write(out);
        value.iter().for_each(|(key, mapped)| { key.write(out); mapped.write(out) })
    },
    |input| read_all(input).map(Self::from_iter)
}
impl_data! {
    [T: Data] Signed<T>, |types| types.around::<T>("signed"),
    |value, out| { value.body.write(out); (value.signer, Vec::<u8>::new()).write(out) },
    |input| <(T, Id, Vec<u8>)>::read(input).map(|(body, signer, _)| Signed { body, signer })
}

/// The statement that more than two thirds of the `n` servers have signed, if there is one.
pub fn certified<T: PartialEq>(votes: &[Signed<T>], n: u64) -> Option<&T> {
    votes.iter().map(|vote| &vote.body).find(|body| {
        let alike = votes.iter().filter(|vote| vote.body == **body && u64::from(vote.signer.0) < n);
        3 * BTreeSet::from_iter(alike.map(|vote| vote.signer)).len() as u64 > 2 * n
    })
}
