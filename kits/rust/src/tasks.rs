//! Where tasks wait, for the finding of a stall.
//!
//! A future that has to wait keeps a clone of its task's waker. While a finding is explained, a watched task is polled
//! with a waker that notes the stack at each clone, which has the lines of the `.await`s that are under way. The
//! task waits there for as long as the clone lives, unless it is polled again.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, Weak};
use std::task::{Context, Poll, RawWaker, RawWakerVTable, Wake, Waker};

use crate::wire::{self, Item};
use crate::{coverage, is_explaining};

struct NotedClone {
    waker: Waker,
    stack: Vec<usize>, // return addresses, the innermost first
}

impl Wake for NotedClone {
    fn wake(self: Arc<Self>) {
        self.waker.wake_by_ref()
    }
}

/// Of a task's last poll.
struct Wait {
    step: u64,
    clones: Vec<Weak<NotedClone>>,
}

/// The watched tasks of one node.
#[derive(Default)]
pub struct Tasks {
    steps: u64,
    waits: Vec<Weak<Wait>>,
}

thread_local!(static OF_STEP: RefCell<Tasks> = RefCell::default());

impl Tasks {
    pub fn take_step<T>(&mut self, step: impl FnOnce() -> T) -> T {
        self.steps += 1;
        OF_STEP.with(|tasks| tasks.replace(std::mem::take(self)));
        let result = step();
        *self = OF_STEP.with(RefCell::take);
        self.waits.retain(|wait| wait.strong_count() > 0);
        result
    }

    /// Of the tasks that wait at one place, it gives the one that has done so for the most steps.
    pub fn explain(&self) {
        let mut ages = BTreeMap::new();
        for wait in self.waits.iter().filter_map(Weak::upgrade) {
            for place in wait.clones.iter().filter_map(|clone| coverage::place_of(&clone.upgrade()?.stack)) {
                let age = ages.entry(place).or_insert(0);
                *age = (self.steps - wait.step).max(*age);
            }
        }
        for (place, age) in ages {
            wire::add(Item::Log, 0, 0, format!("blocked: {age} a task at {place}").into());
        }
    }
}

struct Watcher<'a> {
    waker: &'a Waker,
    clones: Mutex<Vec<Weak<NotedClone>>>,
}

extern "C" {
    fn backtrace(addresses: *mut usize, most: i32) -> i32;
}

/// Only borrowed wakers have this table, so none is woken by value.
static WATCHING: RawWakerVTable = RawWakerVTable::new(note_and_clone, wake, wake, |_| {});

unsafe fn note_and_clone(watcher: *const ()) -> RawWaker {
    const MOST_FRAMES: usize = 32;
    let (watcher, mut stack) = (&*watcher.cast::<Watcher>(), vec![0; MOST_FRAMES]);
    let frames = backtrace(stack.as_mut_ptr(), MOST_FRAMES as i32);
    stack.truncate(frames as usize);
    let clone = Arc::new(NotedClone { waker: watcher.waker.clone(), stack });
    watcher.clones.lock().unwrap().push(Arc::downgrade(&clone));
    // A Waker is a transparent RawWaker.
    std::mem::transmute::<Waker, RawWaker>(clone.into())
}

unsafe fn wake(watcher: *const ()) {
    (*watcher.cast::<Watcher>()).waker.wake_by_ref()
}

/// See [`watched`].
pub struct Watched<F> {
    future: Pin<Box<F>>,
    wait: Option<Arc<Wait>>,
}

/// The same future. The finding of a stall names the lines at which it waits. Give it to the executor as a task.
pub fn watched<F: Future>(future: F) -> Watched<F> {
    Watched { future: Box::pin(future), wait: None }
}

impl<F: Future> Future for Watched<F> {
    type Output = F::Output;

    fn poll(mut self: Pin<&mut Self>, task: &mut Context) -> Poll<F::Output> {
        self.wait = None;
        if !is_explaining() {
            return self.future.as_mut().poll(task);
        }
        let watcher = Watcher { waker: task.waker(), clones: Mutex::default() };
        // SAFETY: the waker is only lent, and ends before the watcher does.
        let waker = unsafe { Waker::from_raw(RawWaker::new((&watcher as *const Watcher).cast(), &WATCHING)) };
        let result = self.future.as_mut().poll(&mut Context::from_waker(&waker));
        drop(waker);
        if result.is_pending() {
            OF_STEP.with(|tasks| {
                let mut tasks = tasks.borrow_mut();
                let wait = Arc::new(Wait { step: tasks.steps, clones: watcher.clones.into_inner().unwrap() });
                tasks.waits.push(Arc::downgrade(&wait));
                self.wait = Some(wait);
            });
        }
        result
    }
}
