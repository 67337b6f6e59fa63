//! A step ends once every thread of the library has ended, or waits for another thread, as those of an idle pool do.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::sync::Mutex;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use crate::clock;
use crate::wire::refuse;

const TASKS: &str = "/proc/self/task";
const FUTEX: &str = if cfg!(target_arch = "x86_64") { "202" } else { "98" };
const PATIENCE: Duration = Duration::from_secs(3);
const ADVICE: &str = "Parley cannot schedule that, so finish the work within the handler, or use a timer";

/// The kit's own threads.
static OWN: Mutex<Vec<i32>> = Mutex::new(Vec::new());

thread_local!(static FOLDER: File = readable(File::open(TASKS)));

extern "C" {
    fn gettid() -> i32;
}

fn readable<T>(result: std::io::Result<T>) -> T {
    result.unwrap_or_else(|error| refuse(&format!("cannot read {TASKS}: {error}")))
}

pub fn as_own(work: impl FnOnce()) {
    // SAFETY: it has no precondition.
    let id = unsafe { gettid() };
    OWN.lock().unwrap().push(id);
    clock::allow_real_time(true);
    work();
    OWN.lock().unwrap().retain(|own| *own != id);
}

pub fn spawn_own(work: impl FnOnce() + Send + 'static) -> JoinHandle<()> {
    const STACK_BYTES: usize = 8 << 20; // as a main thread has
    let spawned = thread::Builder::new().stack_size(STACK_BYTES).spawn(|| as_own(work));
    spawned.unwrap_or_else(|error| refuse(&format!("cannot start a thread: {error}")))
}

fn library_threads() -> Vec<i32> {
    let own = OWN.lock().unwrap();
    // The folder has two links, and one for each thread.
    if readable(FOLDER.with(File::metadata)).nlink() == 2 + own.len() as u64 {
        return Vec::new();
    }
    let all = readable(fs::read_dir(TASKS)).filter_map(|task| task.ok()?.file_name().to_str()?.parse().ok());
    all.filter(|id| !own.contains(id)).collect()
}

/// How often an idle thread has been scheduled. None if it is busy or has just ended.
fn turns_if_idle(id: i32) -> Option<String> {
    let read = |name| fs::read_to_string(format!("{TASKS}/{id}/{name}")).ok();
    let (call, status) = (read("syscall")?, read("status")?);
    let words: Vec<_> = call.split(' ').collect();
    if words.len() < 5 || !status.contains("State:\tS") || read("syscall")? != call {
        return None;
    }
    // The fourth argument of futex(2) is its timeout.
    if words[0] != FUTEX || words[4] != "0x0" {
        refuse(&format!("a thread outlives a step, and waits for real time or for input; {ADVICE}"));
    }
    Some(status.lines().filter(|line| line.contains("ctxt_switches")).collect())
}

/// One thread may wake another that was just seen idle, so two passes must agree.
pub fn settle() {
    let (mut before, mut begin) = (Some(Vec::new()), None);
    loop {
        let turns: Option<Vec<_>> = library_threads().into_iter().map(turns_if_idle).collect();
        if turns.is_some() && turns == before {
            return;
        }
        if turns.is_none() {
            if begin.get_or_insert_with(Instant::now).elapsed() > PATIENCE {
                refuse(&format!("a thread outlives a step, and goes on computing; {ADVICE}"));
            }
            thread::sleep(Duration::from_micros(20));
        }
        before = turns;
    }
}
