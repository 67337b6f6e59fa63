//! The first frame, in which the program declares its types and properties.

use std::any::{type_name, TypeId};
use std::collections::BTreeMap;

use crate::{coverage, encode, Data, Declaration, Monitor, Node};

const INTERFACE: u32 = 3;

/// The types of a schema. Each method gives an index in it.
#[derive(Default)]
pub struct Types {
    declared: Vec<String>,
    indexes: BTreeMap<TypeId, Option<usize>>, // None while its parts are declared
    error: Option<String>,
}

impl Types {
    pub fn of<T: Data>(&mut self) -> usize {
        if let Some(known) = self.indexes.get(&TypeId::of::<T>()) {
            if known.is_none() {
                self.error = Some(format!("{} contains itself; give each level of nesting a type", type_name::<T>()));
            }
            return known.unwrap_or(0);
        }
        self.indexes.insert(TypeId::of::<T>(), None);
        let index = T::declare(self);
        self.indexes.insert(TypeId::of::<T>(), Some(index));
        index
    }

    pub fn add(&mut self, kind: &str, parts: &[usize]) -> usize {
        self.named(kind, "", &[], parts)
    }

    pub fn around<T: Data>(&mut self, kind: &str) -> usize {
        let part = self.of::<T>();
        self.add(kind, &[part])
    }

    pub fn named(&mut self, kind: &str, name: &str, names: &[&str], parts: &[usize]) -> usize {
        let names = list(names.iter().map(|name| quoted(name.trim_start_matches("r#"))));
        self.declared.push(format!(r#"{{"kind":"{kind}","name":"{name}","names":{names},"parts":{parts:?}}}"#));
        self.declared.len() - 1
    }

    /// As `named`, but reuses an equal type. The adversary moves values only between places of one type.
    pub fn shared(&mut self, kind: &str, name: &str, names: &[&str], parts: &[usize]) -> usize {
        let last = self.named(kind, name, names, parts);
        let first = self.declared.iter().position(|one| *one == self.declared[last]).unwrap_or(last);
        self.declared.truncate(last.max(first + 1));
        first
    }

    /// For a type that cannot be declared. Parley exits 2 with this text.
    pub fn refuse(&mut self, why: String) -> usize {
        self.error = Some(why);
        0
    }
}

pub fn quoted(text: &str) -> String {
    let escape = |c: char| if c < ' ' || c == '"' || c == '\\' { format!("\\u{:04x}", c as u32) } else { c.into() };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

pub fn list(elements: impl IntoIterator<Item = String>) -> String {
    format!("[{}]", Vec::from_iter(elements).join(","))
}

pub fn object<'a>(members: impl IntoIterator<Item = (&'a str, String)>) -> String {
    let members: Vec<_> = members.into_iter().map(|(name, value)| format!("{}:{value}", quoted(name))).collect();
    format!("{{{}}}", members.join(","))
}

fn entry(texts: [&str; 3], testers: &[(&str, usize)]) -> String {
    let tester = testers.iter().find(|one| one.0 == texts[1]).map(|one| ("tested_by", one.1.to_string()));
    object(["kind", "name", "formula"].into_iter().zip(texts.map(quoted)).chain(tester))
}

/// The types within messages have the same indexes here as in the schema.
pub fn first_types<N: Node>() -> Types {
    let mut types = Types::default();
    types.of::<N::Message>();
    types
}

fn optional_members<N: Node>() -> Vec<(&'static str, String)> {
    let (mut members, mut calls, mut libraries) = (Vec::new(), Vec::new(), Vec::new());
    for declaration in N::declarations() {
        match declaration {
            Declaration::Stake(name) => members.push(("stake", quoted(name))),
            Declaration::Topology(name) => members.push(("topology", quoted(name))),
            Declaration::Words(words) => members.push(("words", list(words.iter().copied().map(quoted)))),
            Declaration::Libraries(names) => libraries.extend_from_slice(names),
            Declaration::Compares => members.push(("compares", true.to_string())),
            Declaration::Fallible(_) => calls.push("fallible"),
            Declaration::WithinBounds(_) => calls.push("within_bounds"),
            Declaration::Alphabet(_) => calls.push("alphabet"),
            Declaration::OperationOf(_) => calls.push("operation_of"),
            Declaration::Measures(_) => calls.push("measures"),
        }
    }
    members.push(("calls", list(calls.into_iter().map(quoted))));
    members.extend(coverage::declare(&libraries).into_iter().flatten());
    members
}

pub fn schema_of<N: Node>() -> String {
    let mut types = first_types::<N>();
    let monitor = types.of::<N::Monitor>();
    let mut limits = String::from("one schedule of threads within a step");
    if N::HASH_ORDERS > 0 {
        limits = format!("{limits}; random seeds and orders of hash tables per node: {}", N::HASH_ORDERS);
    }
    let mut members = vec![
        ("interface", INTERFACE.to_string()),
        ("keeps_nodes", true.to_string()),
        ("name", quoted(N::NAME)),
        ("limits", quoted(&limits)),
        ("config", types.of::<N::Config>().to_string()),
        ("defaults", format!("{:?}", encode(&N::Config::default()))),
        ("ranges", object(N::RANGES.iter().map(|(name, values)| (*name, values.to_string())))),
        ("state", types.of::<N::View>().to_string()),
        ("message", types.of::<N::Message>().to_string()),
        ("timer", types.of::<N::Timer>().to_string()),
        ("output", types.of::<<N::Monitor as Monitor<N::Config>>::Output>().to_string()),
        ("monitor", types.named("struct", N::Monitor::PROBLEM, &["state"], &[monitor]).to_string()),
        ("properties", list(N::Monitor::properties().iter().map(|one| entry(one.entry(), N::Monitor::TESTED_BY)))),
        ("invariants", list(N::invariants().iter().map(|one| entry(one.entry(), &[])))),
        ("uniform", N::Monitor::UNIFORM.to_string()),
        ("sees_restarted", N::Monitor::SEES_RESTARTED.to_string()),
        ("resilience", N::RESILIENCE.to_string()),
        ("tolerates_byzantine", (!N::CRASH_ONLY).to_string()),
    ];
    if TypeId::of::<N::Durable>() != TypeId::of::<()>() {
        members.push(("durable", types.of::<N::Durable>().to_string()));
    }
    members.extend(optional_members::<N>());
    members.extend(types.error.map(|error| ("error", quoted(&error))));
    members.push(("types", list(types.declared)));
    object(members)
}
