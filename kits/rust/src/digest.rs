//! Digests and fingerprints. The adversary never looks for collisions, so SipHash serves for both.

#![allow(deprecated)] // DefaultHasher may change between releases of Rust, and traces hold these values

use std::hash::{Hash, Hasher, SipHasher};

use crate::wire::{self, Item};
use crate::{context, encode, Data};

pub type Digest = [u8; 32];

pub fn checksum_of(key: u64, value: &impl Hash) -> u64 {
    let mut hasher = SipHasher::new_with_keys(key, 0);
    value.hash(&mut hasher);
    hasher.finish()
}

/// For [`Node::fingerprint`](crate::Node::fingerprint).
pub fn fingerprint_of(value: &impl Hash) -> Digest {
    let halves = [checksum_of(0, value).to_le_bytes(), checksum_of(1, value).to_le_bytes()];
    std::array::from_fn(|at| halves[at / 8 % 2][at % 8])
}

/// The digest of a value. The adversary sees it being computed, and can fit its messages to it.
pub fn hash<T: Data>(value: &T) -> Digest {
    let name = std::any::type_name::<T>().rsplit(':').next();
    computed(fingerprint_of(&(name, encode(value))))
}

/// Shows the adversary a digest of the library's own hash function, and returns it.
pub fn computed(digest: Digest) -> Digest {
    if context::is_step_new() {
        wire::add(Item::Digest, 0, 0, digest.to_vec());
    }
    digest
}
