//! Which lines a step has run. Built by Parley, a program has a flag for each block, and addr2line knows their lines.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::ptr::{addr_of, null_mut};
use std::sync::atomic::{AtomicPtr, AtomicUsize, Ordering::Relaxed};
use std::sync::Mutex;
use std::time::Duration;

use crate::schema::{list, object, quoted};
use crate::wire::{self, Item};

static FLAGS: AtomicPtr<u8> = AtomicPtr::new(null_mut());
static ADDRESSES: AtomicPtr<[usize; 2]> = AtomicPtr::new(null_mut());
static BLOCKS: AtomicUsize = AtomicUsize::new(0);
/// The block of each site.
static SITES: Mutex<Vec<usize>> = Mutex::new(Vec::new());
/// The crates of a registry that are under test.
static LIBRARIES: Mutex<Vec<&str>> = Mutex::new(Vec::new());

#[no_mangle]
extern "C" fn __sanitizer_cov_bool_flag_init(begin: *mut u8, end: *mut u8) {
    FLAGS.store(begin, Relaxed);
    BLOCKS.store(end as usize - begin as usize, Relaxed);
}

#[no_mangle]
extern "C" fn __sanitizer_cov_pcs_init(begin: *mut [usize; 2], _end: *mut [usize; 2]) {
    ADDRESSES.store(begin, Relaxed);
}

extern "C" {
    static __executable_start: u8;
}

fn is_tested(file: &str, libraries: &[&str]) -> bool {
    let is_foreign =
        ["/rustc/", "/rustc-", "/rustlib/", "/rust/deps/", "/registry/src/", "cargo/registry/", "/vendor/"];
    let is_named = |name: &&str| file.contains(&format!("/{name}-")) || file.contains(&format!("/{name}/"));
    (libraries.iter().any(is_named) || !is_foreign.iter().any(|part| file.contains(part)))
        && !Path::new(file).starts_with(env!("CARGO_MANIFEST_DIR"))
        && file.starts_with('/')
}

/// Leaves out what no step runs, and the traits that are usually derived.
fn counts_for_coverage(function: &str) -> bool {
    let of_parley = [" as parley::monitor::", " as parley::data::", ">::fingerprint", "drop_in_place"];
    let derived = ["fmt", "clone", "cmp", "hash", "default", "ops::drop"];
    let is_main = function.split("::").nth(1) == Some("main");
    let module = function.split_once(" as core::").map_or("", |(_, rest)| rest);
    !is_main
        && !of_parley.iter().any(|part| function.contains(part))
        && !derived.iter().any(|one| module.starts_with(one))
}

/// A file's name, with enough of its folders to tell one `mod.rs` or `lib.rs` from another.
pub fn short_name(file: &str) -> &str {
    let is_telling = |rest: &&str| !["mod.rs", "lib.rs", "main.rs", "src/"].iter().any(|one| rest.starts_with(one));
    file.rmatch_indices('/').map(|(at, _)| &file[at + 1..]).find(is_telling).unwrap_or(file)
}

/// A row for each address and each call that was inlined around it: its index, line, file and function.
fn look_up(program: &Path, addresses: impl Iterator<Item = usize>) -> Option<String> {
    let (scratch, libraries) = (&program.with_extension(process::id().to_string()), LIBRARIES.lock().unwrap());
    #[allow(unused_unsafe)] // in later releases of Rust
    // SAFETY: the linker has made that symbol.
    let start = unsafe { addr_of!(__executable_start) } as usize;
    // A block that was optimised away has no address.
    let offsets = Vec::from_iter(addresses.map(|address| format!("{:x}\n", address.saturating_sub(start))));
    fs::write(scratch, offsets.concat()).ok()?;
    let input = File::open(scratch).and_then(|file| fs::remove_file(scratch).map(|()| file)).ok()?;
    let output = File::create(scratch).ok()?;
    if let Ok(mut child) = Command::new("addr2line").arg("-afiCe").arg(program).stdin(input).stdout(output).spawn() {
        while let Ok(None) = child.try_wait() {
            std::thread::sleep(Duration::from_millis(2)); // Parley gives up on a program that uses no CPU at all
        }
    }
    let output = fs::read(scratch).and_then(|text| fs::remove_file(scratch).map(|()| text)).ok()?;
    let mut rows = String::new();
    for (index, frames) in String::from_utf8_lossy(&output).split("\n0x").enumerate() {
        for frame in Vec::from_iter(frames.lines().skip(1)).chunks_exact(2) {
            let (file, line) = frame[1].rsplit_once(':')?;
            let line = line.split(' ').next()?.parse().unwrap_or(0);
            if line > 0 && is_tested(file, &libraries) {
                rows.extend([format!("{index}\t{line}\t{file}\t{}\n", frame[0])]);
            }
        }
    }
    (!output.is_empty()).then_some(rows)
}

/// Kept beside the program, since Parley starts that several times.
fn rows() -> Option<String> {
    let program = std::env::current_exe().ok().filter(|_| BLOCKS.load(Relaxed) > 0)?;
    let (kept, scratch) = (program.with_extension("lines"), program.with_extension(process::id().to_string()));
    let stamp = format!("{:?}\n", fs::metadata(&program).ok()?.modified().ok()?);
    if let Some(rows) = fs::read_to_string(&kept).unwrap_or_default().strip_prefix(&stamp) {
        return Some(rows.into());
    }
    // SAFETY: the compiler has made an address for each flag.
    let address = |block| unsafe { (*ADDRESSES.load(Relaxed).add(block))[0] };
    let rows = look_up(&program, (0..BLOCKS.load(Relaxed)).map(address))?;
    fs::write(&scratch, stamp + &rows).and_then(|()| fs::rename(scratch, kept)).ok()?;
    Some(rows)
}

/// Members of the schema.
pub fn declare(libraries: &[&'static str]) -> Option<[(&'static str, String); 2]> {
    *LIBRARIES.lock().unwrap() = libraries.into();
    let (rows, mut sites) = (rows()?, SITES.lock().unwrap());
    let mut functions = BTreeMap::<_, Vec<[usize; 2]>>::new();
    for row in rows.lines() {
        let [block, line, file, name]: [&str; 4] = Vec::from_iter(row.splitn(4, '\t')).try_into().ok()?;
        if !counts_for_coverage(name) {
            continue;
        }
        let block = block.parse().ok().filter(|block| *block < BLOCKS.load(Relaxed))?;
        if sites.last() != Some(&block) {
            sites.push(block);
        }
        let function = (Path::new(file), name.trim_end_matches("::{{closure}}"));
        functions.entry(function).or_default().push([sites.len() - 1, line.parse().ok()?]);
    }
    let mut folder = PathBuf::from(functions.keys().next()?.0);
    while folder.pop() && !functions.keys().all(|(file, _)| file.starts_with(&folder)) {}
    let functions = functions.iter().filter_map(|((file, name), sites)| {
        let lines = || sites.iter().map(|site| site[1]);
        Some(object([
            ("file", quoted(file.strip_prefix(&folder).ok()?.to_str()?)),
            ("name", quoted(name.rsplit("::").next()?)),
            ("lines", format!("{:?}", [lines().min()?, lines().max()?])),
            ("sites", format!("{sites:?}")),
        ]))
    });
    Some([("functions", list(functions)), ("sources", quoted(folder.to_str()?))])
}

/// The flag of each site since the last call.
pub fn take() -> Vec<u8> {
    let flags = FLAGS.load(Relaxed);
    // SAFETY: each site is a block, and no other thread runs between steps.
    SITES.lock().unwrap().iter().map(|block| unsafe { flags.add(*block).replace(0) }).collect()
}

pub fn report() {
    wire::add(Item::Ran, 0, 0, take());
}

/// The first two frames of the code under test, since the first is often a helper.
pub fn place_of(stack: &[usize]) -> Option<String> {
    static KNOWN: Mutex<Option<BTreeMap<Vec<usize>, Option<String>>>> = Mutex::new(None);
    let find = || {
        let rows = look_up(&std::env::current_exe().ok()?, stack.iter().map(|after_call| after_call - 1))?;
        let place = |row: &str| {
            let [_, line, file, _]: [&str; 4] = Vec::from_iter(row.splitn(4, '\t')).try_into().ok()?;
            Some(format!("{}:{line}", short_name(file)))
        };
        let mut places = Vec::from_iter(rows.lines().filter_map(place));
        places.dedup();
        places.truncate(2);
        (!places.is_empty()).then(|| places.join(", called from "))
    };
    KNOWN.lock().unwrap().get_or_insert_with(BTreeMap::new).entry(stack.into()).or_insert_with(find).clone()
}
