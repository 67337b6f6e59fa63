//! Encodes a value as its shape says.

use std::any::type_name;

use parley::Data;
use serde::de::value::Error;
use serde::ser::{self, Serialize, Serializer};

use crate::{failure, shape};

type Name = &'static str;
type Done = Result<(), Error>;

pub struct Writer<'a>(pub &'a mut Vec<u8>);

impl Writer<'_> {
    fn after(self, value: impl Data) -> Self {
        value.write(self.0);
        self
    }

    /// Those of a hash table are sorted, so that equal tables have one encoding.
    fn entries<C>(self, entries: impl Iterator<Item = impl Serialize>) -> Done {
        let (mut bytes, mut bounds) = (Vec::new(), vec![0]);
        for entry in entries {
            entry.serialize(Writer(&mut bytes))?;
            bounds.push(bytes.len());
        }
        let mut all = Vec::from_iter(bounds.windows(2).map(|ends| &bytes[ends[0]..ends[1]]));
        if type_name::<C>()
            .split('<')
            .next()
            .map_or(false, |name| name.ends_with("HashMap") || name.ends_with("HashSet"))
        {
            all.sort();
        }
        self.after(all.len()).0.extend(all.concat());
        Ok(())
    }
}

fn checked(name: Name, index: u32, variant: Name) -> Result<u32, Error> {
    if shape::is_shifted(name, index, variant) {
        return Err(failure(&format!("{name} skips a variant before {variant}; put the skipped one last")));
    }
    Ok(index)
}

/// Methods that write one value, and then return nothing or the writer of the parts.
macro_rules! writes {
    ($result:ty, $finish:expr, $($method:ident($($name:tt: $type:ty),*) $value:expr;)+) => {$(
        fn $method(self, $($name: $type),*) -> Result<$result, Error> {
            Ok(self.after($value)).map($finish)
        }
    )+};
}

impl Serializer for Writer<'_> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    writes! { (), drop,
        serialize_bool(value: bool) value;
        serialize_u8(value: u8) value;
        serialize_u16(value: u16) value;
        serialize_u32(value: u32) value;
        serialize_u64(value: u64) value;
        serialize_u128(value: u128) value;
        serialize_i8(value: i8) value;
        serialize_i16(value: i16) value;
        serialize_i32(value: i32) value;
        serialize_i64(value: i64) value;
        serialize_i128(value: i128) value;
        serialize_f32(value: f32) f64::from(value);
        serialize_f64(value: f64) value;
        serialize_char(value: char) value.to_string();
        serialize_str(value: &str) value.to_string();
        serialize_bytes(value: &[u8]) value.to_vec();
        serialize_none() false;
        serialize_unit() ();
        serialize_unit_struct(_: Name) ();
        serialize_unit_variant(name: Name, index: u32, variant: Name) checked(name, index, variant)?;
    }

    writes! { Self, Self::from,
        serialize_seq(count: Option<usize>) count.ok_or_else(|| failure("a list does not tell its length"))?;
        serialize_map(count: Option<usize>) count.ok_or_else(|| failure("a map does not tell its length"))?;
        serialize_tuple(_: usize) ();
        serialize_tuple_struct(_: Name, _: usize) ();
        serialize_struct(_: Name, _: usize) ();
        serialize_tuple_variant(name: Name, index: u32, variant: Name, _: usize) checked(name, index, variant)?;
        serialize_struct_variant(name: Name, index: u32, variant: Name, _: usize) checked(name, index, variant)?;
    }

    fn is_human_readable(&self) -> bool {
        false
    }

    fn collect_seq<C: IntoIterator>(self, list: C) -> Done
    where
        C::Item: Serialize,
    {
        self.entries::<C>(list.into_iter())
    }

    fn collect_map<K: Serialize, V: Serialize, C: IntoIterator<Item = (K, V)>>(self, map: C) -> Done {
        self.entries::<C>(map.into_iter())
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Done {
        value.serialize(self.after(true))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Done {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Done {
        value.serialize(self.after(checked(name, index, variant)?))
    }
}

macro_rules! parts {
    ($($trait:ident $($method:ident($($name:ty)?))+;)+) => {$(
        impl ser::$trait for Writer<'_> {
            type Ok = ();
            type Error = Error;

            $(
                fn $method<T: Serialize + ?Sized>(&mut self, $(_: $name,)? value: &T) -> Done {
                    value.serialize(Writer(self.0))
                }

                $(fn skip_field(&mut self, name: $name) -> Done {
                    Err(failure(&format!("it sometimes skips its field {name}")))
                })?
            )+

            fn end(self) -> Done {
                Ok(())
            }
        }
    )+};
}

parts! {
    SerializeSeq serialize_element();
    SerializeTuple serialize_element();
    SerializeTupleStruct serialize_field();
    SerializeTupleVariant serialize_field();
    SerializeMap serialize_key() serialize_value();
    SerializeStruct serialize_field(Name);
    SerializeStructVariant serialize_field(Name);
}
