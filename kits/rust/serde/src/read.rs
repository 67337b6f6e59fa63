//! Decodes a value, or makes one up to learn its shape.

use parley::Data;
use serde::de::{self, value::Error, DeserializeSeed, Deserializer, IntoDeserializer, Visitor};

use crate::failure;
use crate::shape::Shape;

type Name = &'static str;
type Made<'de, V> = Result<<V as Visitor<'de>>::Value, Error>;

pub enum Reader<'a, 'b> {
    Bytes(&'a mut &'b [u8]),
    Learning(&'a mut Shape),
}

impl<'a, 'b> Reader<'a, 'b> {
    fn note(&mut self, kind: Name, name: Name, names: &'static [Name], parts: usize) -> Result<(), Error> {
        const MOST_DEPTH: usize = 32;
        if let Self::Learning(shape) = self {
            if shape.depth == MOST_DEPTH {
                return Err(failure("it contains itself"));
            }
            (shape.kind, shape.name, shape.names) = (kind, name, names);
            shape.parts.resize(parts, Shape { depth: shape.depth + 1, ..Shape::default() });
        }
        Ok(())
    }

    fn take<T: Data>(&mut self, example: T) -> Result<T, Error> {
        match self {
            Self::Bytes(input) => T::read(input).ok_or_else(|| failure("these bytes encode no value")),
            Self::Learning(_) => Ok(example),
        }
    }

    fn into_part(self, index: usize) -> Self {
        match self {
            Self::Learning(shape) => Self::Learning(&mut shape.parts[index]),
            bytes => bytes,
        }
    }

    fn parts(self, count: usize) -> Parts<'a, 'b> {
        Parts(self, 0..count)
    }
}

macro_rules! leaves {
    ($($method:ident $visit:ident $kind:literal $example:expr;)+) => {$(
        fn $method<V: Visitor<'de>>(mut self, visitor: V) -> Made<'de, V> {
            self.note($kind, "", &[], 0)?;
            visitor.$visit(self.take($example)?)
        }
    )+};
}

impl<'de> Deserializer<'de> for Reader<'_, '_> {
    type Error = Error;

    leaves! {
        deserialize_bool visit_bool "bool" false;
        deserialize_u8 visit_u8 "nat8" 1;
        deserialize_u16 visit_u16 "nat16" 1;
        deserialize_u32 visit_u32 "nat32" 1;
        deserialize_u64 visit_u64 "nat" 1;
        deserialize_u128 visit_u128 "natural" 1;
        deserialize_i8 visit_i8 "int8" 1;
        deserialize_i16 visit_i16 "int16" 1;
        deserialize_i32 visit_i32 "int32" 1;
        deserialize_i64 visit_i64 "int" 1;
        deserialize_i128 visit_i128 "integer" 1;
        deserialize_f32 visit_f64 "float" 1.0;
        deserialize_f64 visit_f64 "float" 1.0;
        deserialize_char visit_string "str" "1".into();
        deserialize_str visit_string "str" "1".into();
        deserialize_string visit_string "str" "1".into();
        deserialize_bytes visit_byte_buf "bytes" vec![1; 32];
        deserialize_byte_buf visit_byte_buf "bytes" vec![1; 32];
    }

    serde::forward_to_deserialize_any!(identifier ignored_any);

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Made<'de, V> {
        Err(failure("it needs a format that describes itself, as with `tag`, `untagged` or `flatten`"))
    }

    fn deserialize_option<V: Visitor<'de>>(mut self, visitor: V) -> Made<'de, V> {
        self.note("optional", "", &[], 1)?;
        match self.take(true)? {
            true => visitor.visit_some(self.into_part(0)),
            false => visitor.visit_none(),
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Made<'de, V> {
        self.deserialize_unit_struct("Unit", visitor)
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(mut self, name: Name, visitor: V) -> Made<'de, V> {
        self.note("struct", name, &[], 0)?;
        visitor.visit_unit()
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: Name, visitor: V) -> Made<'de, V> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(mut self, visitor: V) -> Made<'de, V> {
        self.note("list", "", &[], 1)?;
        let count = self.take(1)?;
        visitor.visit_seq(self.parts(count))
    }

    fn deserialize_map<V: Visitor<'de>>(mut self, visitor: V) -> Made<'de, V> {
        self.note("map", "", &[], 2)?;
        let count = self.take(1usize)?.saturating_mul(2);
        visitor.visit_map(self.parts(count))
    }

    fn deserialize_tuple<V: Visitor<'de>>(mut self, count: usize, visitor: V) -> Made<'de, V> {
        self.note("tuple", "", &[], count)?;
        visitor.visit_seq(self.parts(count))
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(self, _: Name, count: usize, visitor: V) -> Made<'de, V> {
        self.deserialize_tuple(count, visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(mut self, name: Name, fields: &'static [Name], visitor: V) -> Made<'de, V> {
        self.note("struct", name, fields, fields.len())?;
        visitor.visit_seq(self.parts(fields.len()))
    }

    fn deserialize_enum<V: Visitor<'de>>(mut self, name: Name, variants: &'static [Name], visitor: V) -> Made<'de, V> {
        self.note("union", name, variants, variants.len())?;
        visitor.visit_enum(self)
    }
}

impl<'de> de::EnumAccess<'de> for Reader<'_, '_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(mut self, seed: S) -> Result<(S::Value, Self), Error> {
        let index = match &self {
            Self::Learning(shape) => shape.parts.iter().position(|part| !part.is_known()).unwrap_or(0),
            Self::Bytes(_) => self.take(0)?,
        };
        Ok((seed.deserialize(IntoDeserializer::<Error>::into_deserializer(index))?, self.into_part(index)))
    }
}

impl<'de> de::VariantAccess<'de> for Reader<'_, '_> {
    type Error = Error;

    fn unit_variant(mut self) -> Result<(), Error> {
        self.note("struct", "", &[], 0)
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, count: usize, visitor: V) -> Made<'de, V> {
        self.deserialize_tuple(count, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, fields: &'static [Name], visitor: V) -> Made<'de, V> {
        self.deserialize_struct("", fields, visitor)
    }
}

struct Parts<'a, 'b>(Reader<'a, 'b>, std::ops::Range<usize>);

impl<'de> de::SeqAccess<'de> for Parts<'_, '_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        let whole = match &mut self.0 {
            Reader::Bytes(input) => Reader::Bytes(input),
            Reader::Learning(shape) => Reader::Learning(shape),
        };
        self.1.next().map(|index| seed.deserialize(whole.into_part(index))).transpose()
    }
}

impl<'de> de::MapAccess<'de> for Parts<'_, '_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        self.next_key_seed(seed)?.ok_or_else(|| failure("a value has no key"))
    }
}
