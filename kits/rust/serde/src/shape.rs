//! The form of a type, as its `Deserialize` reveals it when it is fed made-up values.

use std::sync::Mutex;

use parley::Types;
use serde::de::{value::Error, DeserializeOwned};

use crate::failure;
use crate::read::Reader;

/// Each enum that has been learned, with the variants that it reads.
static ENUMS: Mutex<Vec<(&str, &[&str])>> = Mutex::new(Vec::new());

/// serde counts a skipped variant when it writes but not when it reads, so a later one would arrive as another.
pub fn is_shifted(name: &str, index: u32, variant: &str) -> bool {
    let enums = ENUMS.lock().unwrap();
    let alike = enums.iter().filter(|one| one.0 == name);
    let mut indexes = alike.filter_map(|one| one.1.iter().position(|known| *known == variant)).peekable();
    indexes.peek().is_some() && indexes.all(|read_as| read_as != index as usize)
}

#[derive(Clone, Default)]
pub struct Shape {
    /// As in Parley's schema. It is empty until this part has been visited.
    pub kind: &'static str,
    pub name: &'static str,
    pub names: &'static [&'static str],
    pub parts: Vec<Shape>,
    pub depth: usize,
}

impl Shape {
    /// Each pass takes another variant of some enum.
    pub fn of<T: DeserializeOwned>() -> Result<Self, Error> {
        const MOST_PASSES: usize = 4096;
        let mut shape = Self::default();
        for _ in 0..MOST_PASSES {
            T::deserialize(Reader::Learning(&mut shape))?;
            if shape.is_known() {
                return Ok(shape);
            }
        }
        Err(failure("it names a field or variant that it never reads, such as an alias"))
    }

    pub fn is_known(&self) -> bool {
        !self.kind.is_empty() && self.parts.iter().all(Self::is_known)
    }

    fn is_unit(&self) -> bool {
        matches!(self.kind, "struct" | "tuple") && self.parts.is_empty()
    }

    /// A struct, since Parley names an alternative by its type.
    fn as_variant(&self, name: &'static str) -> Self {
        match self.kind {
            "struct" => Self { name, ..self.clone() },
            _ => Self { kind: "struct", name, names: &["value"], parts: vec![self.clone()], depth: 0 },
        }
    }

    pub fn declare(&self, types: &mut Types) -> usize {
        if self.kind == "union" {
            ENUMS.lock().unwrap().push((self.name, self.names));
        }
        let has_bytes = self.parts.iter().all(|part| part.kind == "nat8");
        let parts = match self.kind {
            "list" if has_bytes => return types.of::<Vec<u8>>(),
            "tuple" if has_bytes && self.parts.len() == 32 => return types.of::<parley::Digest>(),
            "tuple" if self.is_unit() => return types.of::<()>(),
            "union" if self.parts.iter().all(Self::is_unit) => return types.shared("enum", self.name, self.names, &[]),
            "union" => self.parts.iter().zip(self.names).map(|(part, name)| part.as_variant(name)).collect(),
            _ => self.parts.clone(),
        };
        let parts = Vec::from_iter(parts.iter().map(|part| part.declare(types)));
        types.shared(self.kind, self.name, self.names, &parts)
    }
}
