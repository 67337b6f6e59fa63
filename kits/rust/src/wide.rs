//! Wide numbers, times and shared pointers.

use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use crate::{impl_data, Data};

fn write_wide(number: u128, out: &mut Vec<u8>) {
    if number < 0x80 {
        return out.push(number as u8);
    }
    out.push(number as u8 | 0x80);
    write_wide(number >> 7, out)
}

fn read_wide(input: &mut &[u8]) -> Option<u128> {
    let (groups, rest) = input.split_at(1 + input.iter().position(|group| *group < 0x80)?);
    *input = rest;
    groups.iter().rev().try_fold(0u128, |number, group| Some(number.checked_mul(0x80)? | u128::from(group & 0x7f)))
}

fn ordered(bits: i64) -> i64 {
    bits ^ (bits >> 63 & i64::MAX)
}

impl_data! {
    [] u128, |types| types.add("natural", &[]), |value, out| write_wide(*value, out), |input| read_wide(input)
}
impl_data! {
    [] i128, |types| types.add("integer", &[]), |value, out| write_wide((value << 1 ^ value >> 127) as u128, out),
    |input| read_wide(input).map(|zigzag| (zigzag >> 1) as i128 ^ -((zigzag & 1) as i128))
}
impl_data! {
    [] f64, |types| types.add("float", &[]), |value, out| ordered(value.to_bits() as i64).write(out),
    |input| i64::read(input).map(|bits| f64::from_bits(ordered(bits) as u64))
}
impl_data! {
    [] Duration, |types| types.of::<u128>(), |value, out| value.as_nanos().write(out),
    |input| {
        let nanoseconds = u128::read(input)?;
        Some(Duration::new((nanoseconds / 1_000_000_000).try_into().ok()?, (nanoseconds % 1_000_000_000) as u32))
    }
}
impl_data! {
    [] SystemTime, |types| types.of::<u128>(),
    |value, out| value.duration_since(UNIX_EPOCH).unwrap_or_else(|_| crate::refuse("a time is before 1970")).write(out),
    |input| UNIX_EPOCH.checked_add(Data::read(input)?)
}
impl_data! {
    [T: Data] Rc<T>, |types| types.of::<T>(), |value, out| T::write(value, out), |input| T::read(input).map(Rc::new)
}
impl_data! {
    [T: Data] Arc<T>, |types| types.of::<T>(), |value, out| T::write(value, out), |input| T::read(input).map(Arc::new)
}
