//! Runs async code under the host. Each node gets a tokio runtime with a paused clock, so it may
//! use `tokio::spawn`, `tokio::time` and `tokio::sync`. This file is optional; copy it unchanged.
//!
//! Run `cargo add --dev tokio --features test-util`, declare `mod tasks;`, and serve your node with
//! `host::serve(options, |host| tasks::start(host, create_node))`.
//!
//! If the node uses `tokio::select!` or `watch`, build it with `RUSTFLAGS="--cfg tokio_unstable"`.
//! Only then can their random choices be seeded, so that failures replay.
#![allow(dead_code, unexpected_cfgs)]

use super::host::{Host, Node, Request};
use serde_json::{json, Value};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::future::{self, Future};
use std::rc::Rc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, Once, PoisonError};
use std::time::Duration;
use std::{mem, panic, process, thread};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::{oneshot, Notify, OnceCell};
use tokio::task::LocalSet;
use tokio::time::{self, error::Elapsed};

/// Each input is handled in a task of its own. A panic in any task fails the test.
pub trait AsyncNode: 'static {
    async fn on_request(&self, _request: Request) {}
    async fn on_message(&self, _from: &str, _body: Value) {}
    /// Returns the reply to another node's `call`.
    async fn on_call(&self, _from: &str, _body: Value) -> Value {
        future::pending().await
    }
    /// Handles an operator's command, and returns false to refuse it.
    async fn on_command(&self, _name: &str, _target: &str) -> bool {
        false
    }
    /// Returns the state that a report shows, or null.
    fn on_display(&self, _host: &Host) -> Value {
        Value::Null
    }
}

/// Gives a node's tasks access to the host.
#[derive(Clone, Default)]
pub struct Handle(Arc<Mutex<Shared>>);

#[derive(Default)]
struct Shared {
    /// The host is lent for each step, so the destructors of a crashed node cannot reach it.
    host: Host,
    callers: BTreeMap<String, oneshot::Sender<Value>>,
    call_count: u64,
    /// Is dropped at the next output, which stops the clock.
    silence: Option<oneshot::Sender<()>>,
}

impl Handle {
    /// Uses the host, as in `handle.with(|host| host.disk.sync())`. For time, use `tokio::time`.
    pub fn with<T>(&self, action: impl FnOnce(&mut Host) -> T) -> T {
        let mut shared = self.lock();
        let result = action(&mut shared.host);
        if shared.host.has_output() {
            shared.silence = None;
        }
        result
    }

    /// Waits for the result of a node's `on_call`.
    pub async fn call(&self, to: &str, body: Value, timeout: Duration) -> Result<Value, Elapsed> {
        let (caller, reply) = oneshot::channel();
        let id = self.register(caller);
        self.with(|host| host.send(to, json!({"rpc": id, "body": body})));
        let body = time::timeout(timeout, reply).await?;
        Ok(body.expect("a waiting caller stays registered"))
    }

    fn register(&self, caller: oneshot::Sender<Value>) -> String {
        let mut shared = self.lock();
        shared.call_count += 1;
        let id = format!("{}.{}", shared.host.incarnation, shared.call_count);
        shared.callers.retain(|_, other| !other.is_closed());
        shared.callers.insert(id.clone(), caller);
        id
    }

    fn lock(&self) -> MutexGuard<'_, Shared> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

// Tokio does not reveal its timers, so two of the host's stand in for them. Ticks keep pace with
// the simulator, and lengthen while the node is silent. A leap forces a timeout.
const TICK: &str = "clock:tick";
const LEAP: &str = "clock:leap";
const SHORTEST_TICK_MS: u64 = 10;
const LEAP_MS: u64 = 10_000;

// While the host's clock follows the simulator's, there are no leaps. Tokio's clock lags, because
// it stops at each output. It catches up at twice the speed, since a jump would expire calls that
// have only just left. Beyond this lag, ticks start at 1 ms, to keep up with frequent outputs.
const TOLERATED_LAG_MS: u64 = 100;

// With a bound on drift, tokio's clock must neither lag nor lead. It jumps to the host's before each
// input, so its timers are late by up to a tick. A tick is then the node's silence divided by this.
const TICKS_PER_SILENCE: u64 = 4;

pub struct Tasks<N> {
    node: Rc<OnceCell<N>>,
    handle: Handle,
    tick_ms: u64,
    /// The host's time at the latest step, and at the latest one that was not a silent tick.
    stepped_at_ms: u64,
    active_at_ms: u64,
    lag_ms: u64,
    /// Is set if the drift is bounded.
    idleness: Option<Arc<Idleness>>,
    handlers: LocalSet,
    runtime: Runtime,
}

/// Starts a node. Its handlers wait until `create_node` has finished.
pub fn start<N: AsyncNode, F: Future<Output = N> + 'static>(
    host: &mut Host,
    create_node: impl FnOnce(Handle) -> F + 'static,
) -> Tasks<N> {
    notice_panics();
    let mut builder = Builder::new_current_thread();
    builder.enable_time().start_paused(true);
    builder.on_thread_start(|| IS_BLOCKING_THREAD.set(true));
    host.has_exact_tasks = true;
    let idleness = host.has_bounded_drift.then(|| Idleness::new(&mut builder));
    watch_clock(&mut builder, idleness.clone());
    let _seed = host.random().to_le_bytes();
    #[cfg(tokio_unstable)]
    builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&_seed));
    let mut tasks = Tasks {
        node: Rc::default(),
        handle: Handle::default(),
        tick_ms: 0,
        stepped_at_ms: host.now(),
        active_at_ms: 0,
        lag_ms: 0,
        idleness,
        handlers: LocalSet::new(),
        runtime: builder.build().expect("tokio cannot start"),
    };
    let (node, handle) = (tasks.node.clone(), tasks.handle.clone());
    tasks.spawn(host, async move {
        node.get_or_init(|| create_node(handle)).await;
    });
    tasks
}

async fn created<N>(node: &OnceCell<N>) -> &N {
    node.get_or_init(future::pending).await
}

impl<N> Tasks<N> {
    fn spawn(&mut self, host: &mut Host, task: impl Future<Output = ()> + 'static) {
        self.handlers.spawn_local(task);
        self.step(host, async {});
        self.active_at_ms = host.now();
        if self.tick_ms == 0 || self.tick_ms > self.shortest_tick_ms() {
            self.set_tick(host, self.shortest_tick_ms());
        }
    }

    fn shortest_tick_ms(&self) -> u64 {
        if self.lag_ms > TOLERATED_LAG_MS {
            1
        } else {
            SHORTEST_TICK_MS
        }
    }

    /// Time beyond the pending tick is not owed, because the simulator has skipped it.
    fn owed_ms(&self, host: &Host) -> u64 {
        self.lag_ms + self.tick_ms.min(host.now() - self.stepped_at_ms)
    }

    fn step(&mut self, host: &mut Host, pass_time: impl Future) {
        HAS_PANICKED.set(false);
        *BLOCKING_PANIC.lock().unwrap() = None;
        let elapsed = Duration::from_millis(host.now() - self.stepped_at_ms);
        mem::swap(host, &mut self.handle.lock().host);
        let passed_ms = self.handlers.block_on(&self.runtime, async {
            let start = time::Instant::now();
            if let Some(idleness) = &self.idleness {
                time::advance(elapsed).await;
                idleness.wait().await;
            } else {
                pass_time.await;
                // A paused clock advances only when every task is idle.
                time::sleep(Duration::from_millis(1)).await;
            }
            start.elapsed().as_millis() as u64
        });
        mem::swap(host, &mut self.handle.lock().host);
        if HAS_PANICKED.get() {
            // The host has recorded the message already.
            panic::resume_unwind(Box::new(()));
        }
        let blocking_panic = BLOCKING_PANIC.lock().unwrap().take();
        if let Some(message) = blocking_panic {
            panic!("a spawn_blocking task {}", message.replacen('\n', " ", 1));
        }
        if host.is_synchronized {
            self.lag_ms = self.owed_ms(host).saturating_sub(passed_ms);
            host.cancel_timer(LEAP);
        } else {
            host.set_timer(LEAP, LEAP_MS);
        }
        self.stepped_at_ms = host.now();
    }

    fn set_tick(&mut self, host: &mut Host, tick_ms: u64) {
        self.tick_ms = tick_ms.min(LEAP_MS);
        host.set_timer(TICK, self.tick_ms);
    }
}

impl<N> Drop for Tasks<N> {
    /// A destructor may spawn a task, which needs the runtime.
    fn drop(&mut self) {
        let _context = self.runtime.enter();
        self.handlers = LocalSet::new();
        self.node = Rc::default();
    }
}

impl<N: AsyncNode> Node for Tasks<N> {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        let node = self.node.clone();
        self.spawn(host, async move {
            created(&node).await.on_request(request).await;
        });
    }

    fn on_message(&mut self, host: &mut Host, from: &str, mut message: Value) {
        let (node, handle, from) = (self.node.clone(), self.handle.clone(), from.to_owned());
        self.spawn(host, async move {
            if let Some(id) = message["rpcReply"].as_str() {
                let caller = handle.lock().callers.remove(id);
                if let Some(caller) = caller {
                    let _ = caller.send(message["body"].take());
                }
            } else if message["rpc"].is_string() {
                let body = message["body"].take();
                let reply = created(&node).await.on_call(&from, body).await;
                let envelope = json!({"rpcReply": message["rpc"], "body": reply});
                handle.with(|host| host.send(&from, envelope));
            } else {
                created(&node).await.on_message(&from, message).await;
            }
        });
    }

    fn on_command(&mut self, host: &mut Host, name: &str, target: &str) -> bool {
        let (node, name, target) = (self.node.clone(), name.to_owned(), target.to_owned());
        let (sender, mut is_taken) = oneshot::channel();
        self.spawn(host, async move {
            let _ = sender.send(created(&node).await.on_command(&name, &target).await);
        });
        is_taken.try_recv() != Ok(false)
    }

    fn on_timer(&mut self, host: &mut Host, name: &str) {
        let limit = Duration::from_millis(if host.is_synchronized {
            // The step itself takes a millisecond.
            self.owed_ms(host).min(2 * self.tick_ms).saturating_sub(1)
        } else if name == LEAP {
            LEAP_MS
        } else {
            self.tick_ms
        });
        let (silence, output) = oneshot::channel();
        self.handle.lock().silence = Some(silence);
        self.step(host, async { time::timeout(limit, output).await });
        if host.has_output() {
            self.active_at_ms = host.now();
        }
        if host.is_synchronized {
            let silent_ms = host.now() - self.active_at_ms;
            let tick_ms = if host.has_bounded_drift {
                silent_ms / TICKS_PER_SILENCE
            } else {
                silent_ms.min(2 * self.tick_ms)
            };
            return self.set_tick(host, tick_ms.max(self.shortest_tick_ms()));
        }
        let silent_ms = if host.has_output() { 0 } else { self.tick_ms };
        self.set_tick(host, SHORTEST_TICK_MS + silent_ms * 3 / 2);
    }

    fn on_display(&self, host: &Host) -> Value {
        let node = self.node.get();
        node.map_or(Value::Null, |node| node.on_display(host))
    }
}

/// Finds the end of a step without a sleep, which would move the clock.
#[derive(Default)]
struct Idleness {
    parked: Notify,
    /// These count the threads of `spawn_blocking`.
    started: AtomicUsize,
    stopped: AtomicUsize,
}

impl Idleness {
    fn new(builder: &mut Builder) -> Arc<Self> {
        let idleness = Arc::new(Self::default());
        let (at_start, at_stop) = (idleness.clone(), idleness.clone());
        builder.thread_keep_alive(Duration::ZERO);
        // Unlike `on_thread_start`, this runs before `spawn_blocking` returns.
        builder.thread_name_fn(move || {
            at_start.started.fetch_add(1, Ordering::SeqCst);
            "blocking".into()
        });
        builder.on_thread_stop(move || {
            at_stop.stopped.fetch_add(1, Ordering::SeqCst);
        });
        idleness
    }

    /// Waking a task keeps the runtime from advancing its clock.
    fn on_park(&self) {
        if self.started.load(Ordering::SeqCst) > self.stopped.load(Ordering::SeqCst) {
            thread::sleep(Duration::from_micros(200));
        }
        self.parked.notify_waiters();
    }

    async fn wait(&self) {
        loop {
            let stopped = self.stopped.load(Ordering::SeqCst);
            self.parked.notified().await;
            if self.started.load(Ordering::SeqCst) == stopped {
                return;
            }
        }
    }
}

thread_local! {
    static HAS_PANICKED: Cell<bool> = const { Cell::new(false) };
    static IS_BLOCKING_THREAD: Cell<bool> = const { Cell::new(false) };
}

/// Carries a panic of `spawn_blocking` to the host's thread.
static BLOCKING_PANIC: Mutex<Option<String>> = Mutex::new(None);

/// Tokio catches a task's panic, and tells only those who await the task.
fn notice_panics() {
    static INSTALL: Once = Once::new();
    INSTALL.call_once(|| {
        let record = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            // A later panic is usually a consequence of the first.
            if !HAS_PANICKED.replace(true) {
                record(info);
                let message = info.to_string();
                if let Some(reason) = REFUSALS.iter().find(|text| message.contains(**text)) {
                    stop_at_limit(reason);
                }
                if IS_BLOCKING_THREAD.get() {
                    BLOCKING_PANIC.lock().unwrap().get_or_insert(message);
                }
            }
        }));
    });
}

/// Tokio's panics at code that would work on a full runtime. Their wording depends on its version.
const REFUSALS: [&str; 4] = [
    "cannot call `block_in_place`",
    "can call blocking only when running on the multi-threaded runtime",
    "A Tokio 1.x context was found, but IO is disabled",
    "there is no signal driver running",
];

/// paxcheck recognizes this line, and gives advice instead of blaming the node.
fn stop_at_limit(reason: &str) -> ! {
    eprintln!("fatal error: tokio host: {reason}");
    process::exit(1)
}

const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Ends the wait before paxcheck's default `--timeout` does.
const MAX_IDLE_POLLS: u32 = 15;

/// The virtual time at which the running node's tasks all wait, if they do.
static IDLE_AT: Mutex<Option<time::Instant>> = Mutex::new(None);

/// An idle runtime advances its paused clock at once, unless a `spawn_blocking` task is running.
fn watch_clock(builder: &mut Builder, idleness: Option<Arc<Idleness>>) {
    builder.on_thread_park(move || {
        *IDLE_AT.lock().unwrap() = Some(time::Instant::now());
        if let Some(idleness) = &idleness {
            idleness.on_park();
        }
    });
    builder.on_thread_unpark(|| *IDLE_AT.lock().unwrap() = None);
    static START: Once = Once::new();
    START.call_once(|| drop(thread::spawn(stop_when_clock_stands)));
}

fn stop_when_clock_stands() {
    let (mut previous, mut idle_polls) = (None, 0);
    while idle_polls < MAX_IDLE_POLLS {
        thread::sleep(POLL_INTERVAL);
        let idle_at = *IDLE_AT.lock().unwrap();
        if idle_at.is_some() {
            if idle_at != previous {
                (previous, idle_polls) = (idle_at, 0);
            }
            idle_polls += 1;
        }
    }
    stop_at_limit("a spawn_blocking task does not end");
}
