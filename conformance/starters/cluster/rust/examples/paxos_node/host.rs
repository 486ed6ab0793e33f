//! Hosts your nodes for `paxcheck drive --role cluster`, with a simulated network, clock and disk.
//!
//! The host cannot control threads, sockets, `Instant` or the iteration order of a `HashMap`.
//! They make failures unrepeatable, so use `Host` and `BTreeMap` instead. For async code, see
//! tasks.rs.
//! Real files in `host.dir` keep every write in a crash, so they are not tested for missing syncs.
//! On Unix, `println!` goes to stderr; elsewhere, use `eprintln!`.
//!
//! If your node keeps state in statics, give each node a process of its own with the option
//! `"caps": {"cluster": false}`. That process outlives crashes and runs, so reset the statics
//! whenever the node is created.
#![allow(dead_code)] // Few nodes need the whole host.

use serde_json::{json, Value};
use std::backtrace::Backtrace;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
#[allow(unused_imports)] // The prelude of edition 2018 lacks it.
use std::iter::FromIterator;
use std::mem;
use std::panic::{self, AssertUnwindSafe};
use std::path::PathBuf;

/// Tells paxcheck which release of this file you have copied.
const HOST_VERSION: u32 = 9;

/// A panic in a handler fails the test.
pub trait Node {
    fn on_request(&mut self, _host: &mut Host, _request: Request) {}
    fn on_message(&mut self, _host: &mut Host, _from: &str, _body: Value) {}
    fn on_timer(&mut self, _host: &mut Host, _name: &str) {}
    /// Handles an operator's command, and returns false to refuse it.
    fn on_command(&mut self, _host: &mut Host, _name: &str, _target: &str) -> bool {
        false
    }
    /// Returns the state that a report shows, or null.
    fn on_display(&self, _host: &Host) -> Value {
        Value::Null
    }
}

/// Lets nodes with different roles have different types.
impl Node for Box<dyn Node> {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        (**self).on_request(host, request)
    }
    fn on_message(&mut self, host: &mut Host, from: &str, body: Value) {
        (**self).on_message(host, from, body)
    }
    fn on_timer(&mut self, host: &mut Host, name: &str) {
        (**self).on_timer(host, name)
    }
    fn on_command(&mut self, host: &mut Host, name: &str, target: &str) -> bool {
        (**self).on_command(host, name, target)
    }
    fn on_display(&self, host: &Host) -> Value {
        (**self).on_display(host)
    }
}

pub struct Request {
    pub value: Value,
    /// The request's id, if the options ask for ids.
    pub op: Option<String>,
    /// "read", "write" or "compare-and-set", for registers and logs with reads.
    pub does: Option<String>,
    pub expected: Option<Value>,
}

/// One node's view of the simulation.
#[derive(Default)]
pub struct Host {
    pub id: String,
    pub nodes: Vec<String>,
    /// The first configuration. The other nodes are spares.
    pub members: Vec<String>,
    pub dir: PathBuf,
    /// How often this node has restarted in this run.
    pub incarnation: u64,
    pub disk: Disk,
    /// Whether the clock follows the simulator's, as it does in a liveness check.
    pub is_synchronized: bool,
    /// Whether it does so throughout the run, because the options declare `clocks`.
    pub has_bounded_drift: bool,
    /// Is set by tasks.rs, unless that copy is too old to keep such a bound.
    pub has_exact_tasks: bool,
    now_ms: u64,
    random_state: u64,
    deadlines_ms: BTreeMap<String, u64>,
    settings: Settings,
    outputs: Outputs,
}

#[derive(Default)]
struct Outputs {
    messages: Vec<Value>,
    events: Vec<Value>,
    timer_delays_ms: BTreeMap<String, u64>,
}

impl Host {
    /// Returns this run's choice for a setting, such as a batch size. It is the same for all nodes
    /// and restarts. The first choice is the default.
    pub fn choose<T: Clone + Into<Value>>(&mut self, name: &str, choices: impl AsRef<[T]>) -> T {
        let choices = choices.as_ref();
        let values: Vec<Value> = choices.iter().cloned().map(T::into).collect();
        choices[self.settings.choose(name, &values)].clone()
    }

    /// The message may be lost, delayed or duplicated, even if the node sends it to itself.
    pub fn send(&mut self, to: &str, body: Value) {
        self.disk.keep_synced();
        self.disk.step.messages += 1;
        let message = Value::from_iter([("to", to.into()), ("message", body)]);
        self.outputs.messages.push(message);
    }

    /// Replaces the timer of that name. It calls `on_timer` once.
    pub fn set_timer(&mut self, name: &str, delay_ms: u64) {
        let deadline_ms = self.now_ms.saturating_add(delay_ms);
        self.deadlines_ms.insert(name.into(), deadline_ms);
        self.outputs.timer_delays_ms.insert(name.into(), delay_ms);
    }

    pub fn cancel_timer(&mut self, name: &str) {
        self.deadlines_ms.remove(name);
        self.outputs.timer_delays_ms.remove(name);
    }

    /// This node's virtual time in milliseconds, which stands still while the node runs.
    pub fn now(&self) -> u64 {
        self.now_ms
    }

    /// A number from a seeded generator (SplitMix64).
    pub fn random(&mut self) -> u64 {
        self.random_state = self.random_state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut bits = self.random_state;
        bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bits ^ (bits >> 31)
    }

    /// Reports one event, as in `host.report().slot(7).decided(&value)`.
    pub fn report(&mut self) -> Report<'_> {
        Report {
            host: self,
            fields: serde_json::Map::new(),
        }
    }

    /// Whether the node has sent or reported anything in this step.
    pub fn has_output(&self) -> bool {
        !self.outputs.messages.is_empty() || !self.outputs.events.is_empty()
    }

    fn start(&mut self, init: &Value) {
        let dir = PathBuf::from(text(&init["dir"]));
        // Each run has new data folders.
        if dir != self.dir {
            let nodes = init["nodes"].as_array().expect("init lists the nodes");
            let members = init["members"].as_array().unwrap_or(nodes);
            *self = Host {
                id: text(&init["node"]).into(),
                nodes: nodes.iter().map(|node| text(node).into()).collect(),
                members: members.iter().map(|node| text(node).into()).collect(),
                dir,
                ..Host::default()
            };
        }
        if let Some(now_ms) = init["now"].as_u64() {
            self.now_ms = now_ms;
            self.is_synchronized = true;
            self.has_bounded_drift = true;
        }
        self.settings = Settings {
            run: init["settings"].clone(),
            ..Settings::default()
        };
        self.random_state = 0;
        for byte in format!("{} {} {}", init["seed"], self.id, self.incarnation).bytes() {
            self.random_state = self.random() ^ u64::from(byte);
        }
    }

    fn crash(&mut self) {
        self.incarnation += 1;
        self.deadlines_ms.clear();
        self.disk.written.clear();
        self.disk.synced.clear();
    }

    fn take_answer(&mut self) -> Value {
        let outputs = mem::take(&mut self.outputs);
        let delays = outputs.timer_delays_ms.into_iter();
        let timers = delays.map(|(name, delay_ms)| json!({"id": name, "after": delay_ms}));
        let mut answer = Value::from_iter([
            ("out", outputs.messages),
            ("events", outputs.events),
            ("timers", timers.collect()),
            ("syncs", mem::take(&mut self.disk.step.syncs)),
        ]);
        if !self.disk.written.is_empty() || !self.disk.synced.is_empty() {
            answer["unsynced"] = true.into();
        }
        self.settings.report_in(&mut answer);
        answer
    }
}

#[derive(Default)]
struct Settings {
    run: Value,
    asked: BTreeSet<String>,
    unreported: Vec<Value>,
}

impl Settings {
    fn choose(&mut self, name: &str, choices: &[Value]) -> usize {
        assert!(
            !choices.is_empty(),
            "The setting {:?} has no choices. List at least its default.",
            name
        );
        let index = self.run["chosen"]
            .get(name)
            .and_then(|chosen| choices.iter().position(|c| is_same_json(c, chosen)))
            .unwrap_or_else(|| self.draw(name, choices.len()));
        if self.asked.insert(name.into()) {
            let setting = json!({"name": name, "value": choices[index], "index": index});
            self.unreported.push(setting);
        }
        index
    }

    fn draw(&self, name: &str, count: usize) -> usize {
        let Some(seed) = self.run.get("seed") else {
            return 0;
        };
        let mut hash: u32 = 0x811c_9dc5; // FNV-1a
        for byte in format!("{seed} {name} {seed}").bytes() {
            hash = (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        }
        (hash >> 16) as usize % count
    }

    fn report_in(&mut self, answer: &mut Value) {
        if !self.unreported.is_empty() {
            answer["settings"] = mem::take(&mut self.unreported).into();
        }
    }
}

/// Unlike `==`, it takes 1.0 for 1, as paxcheck does.
fn is_same_json(own: &Value, parsed: &Value) -> bool {
    match (own, parsed) {
        (Value::Array(a), Value::Array(b)) => {
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_same_json(a, b))
        }
        (Value::Object(a), Value::Object(b)) => {
            let is_same = |key| b.contains_key(key) && is_same_json(&a[key], &b[key]);
            a.len() == b.len() && a.keys().all(is_same)
        }
        // serde_json may change the last digit of a float that it parses.
        _ if own.is_f64() => serde_json::from_str(&own.to_string()).ok() == parsed.as_f64(),
        _ => own == parsed,
    }
}

/// A crash keeps what was synced before the node's last message or event. That is always a
/// possible crash: the node stopped just after that output, and its later inputs were lost.
/// A crash within a step keeps the syncs before it instead, and some crashes keep every write, as
/// when a process is killed.
#[derive(Default)]
pub struct Disk {
    written: BTreeMap<String, Value>,
    synced: BTreeMap<String, Value>,
    kept: BTreeMap<String, Value>,
    step: DiskStep,
}

/// The latest step's numbers of outputs, its syncs, and the values that each sync replaced.
#[derive(Default)]
struct DiskStep {
    messages: usize,
    events: usize,
    syncs: Vec<Value>,
    replaced: Vec<BTreeMap<String, Value>>,
}

impl Disk {
    pub fn write(&mut self, key: &str, value: Value) {
        self.written.insert(key.into(), value);
    }

    /// Returns the last value written, or null.
    pub fn read(&self, key: &str) -> Value {
        let layers = [&self.written, &self.synced, &self.kept];
        let newest = layers.iter().find_map(|layer| layer.get(key));
        newest.cloned().unwrap_or_default()
    }

    pub fn sync(&mut self) {
        let written = mem::take(&mut self.written);
        if written.is_empty() {
            return;
        }
        let keys = Vec::from_iter(written.keys());
        let replaced = written
            .keys()
            .map(|key| (key.clone(), self.read(key)))
            .collect();
        let sync = json!({"out": self.step.messages, "events": self.step.events, "keys": keys});
        self.step.syncs.push(sync);
        self.step.replaced.push(replaced);
        self.synced.extend(written);
    }

    fn crash_before_sync(&mut self, number: usize) {
        self.keep_synced();
        let undone = self.step.replaced.split_off(number - 1);
        self.kept.extend(undone.into_iter().rev().flatten());
    }

    fn keep_synced(&mut self) {
        self.kept.extend(mem::take(&mut self.synced));
    }
}

/// An integer or, with the option `"ballots": {"kind": "pair"}`, a counter and a node.
pub trait Ballot {
    fn to_json(&self) -> Value;
}

impl Ballot for u64 {
    fn to_json(&self) -> Value {
        json!(self)
    }
}

impl<Owner: AsRef<str>> Ballot for (u64, Owner) {
    fn to_json(&self) -> Value {
        json!([self.0, self.1.as_ref()])
    }
}

pub struct Vote<B> {
    pub slot: Option<u64>,
    pub ballot: B,
    pub value: Value,
}

impl<B: Ballot> Vote<B> {
    fn to_json(&self) -> Value {
        let mut vote = json!({"ballot": self.ballot.to_json(), "value": self.value});
        if let Some(slot) = self.slot {
            vote["slot"] = slot.into();
        }
        vote
    }
}

#[must_use = "name the event, for example with .decided(&value)"]
pub struct Report<'a> {
    host: &'a mut Host,
    fields: serde_json::Map<String, Value>,
}

impl Report<'_> {
    /// Adds the slot, which single-decree nodes omit.
    pub fn slot(self, slot: u64) -> Self {
        self.with("slot", slot)
    }

    /// Adds another optional field, such as `from`, `floor` or `ops`.
    pub fn with(mut self, field: &str, value: impl Into<Value>) -> Self {
        self.fields.insert(field.into(), value.into());
        self
    }

    /// Reports a value of the node's own, which no client has requested.
    pub fn propose(self, value: &Value) {
        self.event("propose", json!({"value": value}));
    }

    pub fn prepare(self, ballot: impl Ballot) {
        self.event("prepare", json!({"ballot": ballot.to_json()}));
    }

    pub fn promise<B: Ballot>(self, ballot: B, votes: &[Vote<B>]) {
        let votes: Value = votes.iter().map(Vote::to_json).collect();
        let fields = json!({"ballot": ballot.to_json(), "votes": votes});
        self.event("promise", fields);
    }

    pub fn accept(self, ballot: impl Ballot, value: &Value) {
        let fields = json!({"ballot": ballot.to_json(), "value": value});
        self.event("accept", fields);
    }

    pub fn accepted(self, ballot: impl Ballot, value: &Value) {
        let fields = json!({"ballot": ballot.to_json(), "value": value});
        self.event("accepted", fields);
    }

    pub fn decided(self, value: &Value) {
        self.event("decided", json!({"value": value}));
    }

    pub fn applied(self, slot: u64, value: &Value) {
        self.event("applied", json!({"slot": slot, "value": value}));
    }

    pub fn executed(self, slot: u64, op: &str) {
        self.event("executed", json!({"slot": slot, "op": op}));
    }

    pub fn skipped(self, slot: u64, op: &str) {
        self.event("skipped", json!({"slot": slot, "op": op}));
    }

    pub fn returned(self, op: &str) {
        self.event("returned", json!({"op": op}));
    }

    pub fn read(self, op: &str, upto: u64) {
        self.event("read", json!({"op": op, "upto": upto}));
    }

    pub fn snapshot(self, upto: u64) {
        self.event("snapshot", json!({"upto": upto}));
    }

    /// Reports any other event of paxcheck's spec/trace-format.md or spec/whole-logs.md.
    pub fn event(self, kind: &str, mut fields: Value) {
        let event = fields.as_object_mut().expect("fields must be an object");
        event.extend(self.fields);
        event.insert("kind".into(), kind.into());
        self.host.disk.keep_synced();
        self.host.disk.step.events += 1;
        self.host.outputs.events.push(fields);
    }
}

/// Answers paxcheck's commands until it stops. `create_node` runs at each start and restart.
///
/// `options` holds a `name`, and any fields of the answer to `hello` in spec/driver-protocol.md.
/// A node without a disk passes `"caps": {"crash": false}`. One with a lease passes
/// `"clocks": {"drift": 0.1}`, and its clock then runs up to 10% fast or slow.
pub fn serve<N: Node>(options: Value, create_node: impl FnMut(&mut Host) -> N) -> io::Result<()> {
    let mut answers = take_stdout()?;
    let mut cluster = Cluster {
        create_node,
        members: BTreeMap::new(),
    };
    record_panics();
    for line in io::stdin().lines() {
        let mut command: Value = serde_json::from_str(&line?)?;
        let id = command["id"].take();
        let mut answer = match text(&command["command"]) {
            "stop" => break,
            "hello" => hello(&options),
            "init" | "crash" | "propose" | "deliver" | "fire" | "operate" | "state" => {
                cluster.answer(command)
            }
            _ => json!({"unsupported": true}),
        };
        answer["id"] = id;
        let mut line = serde_json::to_vec(&answer)?;
        line.push(b'\n');
        io::stdout().flush()?;
        answers.write_all(&line)?;
    }
    Ok(())
}

fn hello(options: &Value) -> Value {
    let mut hello = json!({
        "version": 1,
        "hostVersion": HOST_VERSION,
        "implementation": {"name": "node", "language": "rust"},
        "roles": ["node"],
        "complete": ["prepare", "promise", "accept", "accepted", "decided"],
    });
    for (field, value) in options.as_object().expect("options must be an object") {
        match field.as_str() {
            "name" => hello["implementation"]["name"] = value.clone(),
            _ => hello[field] = value.clone(),
        }
    }
    // The names' order becomes that of the nodes. With serde_json's feature preserve_order, which
    // any dependency can enable, it could be that of a HashMap.
    if let Some(Value::Object(roles)) = hello.get_mut("nodeRoles") {
        let sorted = BTreeMap::from_iter(mem::take(roles));
        roles.extend(sorted);
    }
    // A replica that passes over commands must then report the snapshot that holds them.
    if let Value::Array(kinds) = &mut hello["complete"] {
        let has = |kind: &str| kinds.contains(&kind.into());
        let is_missing = has("applied") && !has("snapshot");
        kinds.extend(is_missing.then(|| "snapshot".into()));
    }
    for cap in [
        "cluster", "crash", "display", "syncs", "clock", "settings", "unsynced",
    ] {
        hello["caps"][cap] = (options["caps"][cap] != false).into();
    }
    hello
}

const SECOND_START_ADVICE: &str = "The node cannot start in a process that has created a node \
    before. Move any setup that works only once into main. If the node keeps state in statics, add \
    \"caps\": {\"cluster\": false} to the options of serve, which gives each node its own process. \
    That process outlives crashes and runs, so reset the statics whenever the node is created.";

const OLD_TASKS_ADVICE: &str = "This copy of tasks.rs is too old to keep a bound on clock drift. \
    Delete it, and run \"paxcheck init --template cluster\".";

struct Cluster<N, F> {
    create_node: F,
    /// A crashed member has no node.
    members: BTreeMap<String, (Host, Option<N>)>,
}

impl<N: Node, F: FnMut(&mut Host) -> N> Cluster<N, F> {
    fn answer(&mut self, command: Value) -> Value {
        let name = text(&command["node"]).to_owned();
        let previous = self.members.get(&name);
        let is_restart =
            previous.is_some_and(|(host, _)| host.dir.to_str() == command["dir"].as_str());
        let is_later_start = command["command"] == "init" && !self.members.is_empty();
        if let Ok(answer) = panic::catch_unwind(AssertUnwindSafe(|| self.step(command))) {
            return answer;
        }
        let failure = LAST_PANIC.take();
        // With an empty disk and no input, what sets this start apart is the state of the process.
        if is_later_start && !is_restart {
            let message = format!("{SECOND_START_ADVICE}\n{failure}");
            return json!({"error": {"message": message, "hostLimit": true}});
        }
        let mut answer = json!({"error": {"message": failure}});
        if let Some((host, _)) = self.members.get_mut(&name) {
            host.settings.report_in(&mut answer);
        }
        answer
    }

    fn step(&mut self, command: Value) -> Value {
        let name = text(&command["node"]);
        let (host, node) = self.members.entry(name.into()).or_default();
        // A handler that panicked may have left outputs.
        host.outputs = Outputs::default();
        if command["command"] != "crash" && command["command"] != "state" {
            host.disk.step = DiskStep::default();
            host.is_synchronized = command["elapsed"].is_number();
            let elapsed_ms = command["elapsed"].as_u64().unwrap_or(0);
            host.now_ms = host.now_ms.saturating_add(elapsed_ms);
        }
        match text(&command["command"]) {
            "init" => {
                *node = None;
                host.start(&command);
                *node = Some((self.create_node)(host));
                let has_tasks = host.deadlines_ms.contains_key("clock:tick");
                if host.has_bounded_drift && has_tasks && !host.has_exact_tasks {
                    return json!({"error": {"message": OLD_TASKS_ADVICE, "hostLimit": true}});
                }
                let mut answer = host.take_answer();
                answer["ok"] = true.into();
                answer
            }
            "crash" => {
                *node = None;
                if let Some(number) = command["beforeSync"].as_u64() {
                    host.disk.crash_before_sync(number as usize);
                } else if command["keepsWrites"] == true {
                    host.disk.sync();
                    host.disk.keep_synced();
                }
                host.crash();
                json!({"ok": true})
            }
            "operate" => {
                let node = node.as_mut().expect("the node is down");
                let is_taken =
                    node.on_command(host, text(&command["name"]), text(&command["target"]));
                let mut answer = host.take_answer();
                answer["refused"] = (!is_taken).into();
                answer
            }
            "state" => match node.as_ref().map(|node| node.on_display(host)) {
                None | Some(Value::Null) => json!({"unsupported": true}),
                Some(state) => json!({"state": state}),
            },
            _ => {
                dispatch(node.as_mut().expect("the node is down"), host, command);
                host.take_answer()
            }
        }
    }
}

fn dispatch(node: &mut impl Node, host: &mut Host, mut command: Value) {
    match text(&command["command"]) {
        "propose" => {
            let request = Request {
                value: command["value"].take(),
                op: command["op"].as_str().map(String::from),
                does: command["does"].as_str().map(String::from),
                expected: command.get("expected").cloned(),
            };
            node.on_request(host, request);
        }
        "deliver" => {
            let body = command["message"].take();
            node.on_message(host, text(&command["from"]), body);
        }
        _ => {
            let name = text(&command["timer"]);
            // paxcheck also fires cancelled timers.
            if let Some(deadline_ms) = host.deadlines_ms.remove(name) {
                if host.is_synchronized && deadline_ms > host.now_ms {
                    return host.set_timer(name, deadline_ms - host.now_ms);
                }
                host.now_ms = host.now_ms.max(deadline_ms);
                node.on_timer(host, name);
            }
        }
    }
}

fn text(field: &Value) -> &str {
    field.as_str().expect("the command lacks a string field")
}

thread_local! {
    static LAST_PANIC: Cell<String> = const { Cell::new(String::new()) };
}

/// The stack is gone once a panic is caught, so a hook must record it.
fn record_panics() {
    panic::set_hook(Box::new(|info| {
        let payload = info.payload();
        let message = match payload.downcast_ref::<String>() {
            Some(message) => message,
            None => *payload.downcast_ref::<&str>().unwrap_or(&"panic"),
        };
        eprintln!("{info}");
        LAST_PANIC.set(format!("{message}\n{}", Backtrace::force_capture()));
    }));
}

/// Returns the stream that paxcheck reads, and sends later prints to stderr.
#[cfg(unix)]
#[allow(unsafe_code)]
fn take_stdout() -> io::Result<impl Write> {
    use std::os::fd::AsFd;
    unsafe extern "C" {
        fn dup2(from: i32, to: i32) -> i32;
    }
    let answers = io::stdout().as_fd().try_clone_to_owned()?;
    // SAFETY: dup2 touches no memory, and both descriptors stay open.
    if unsafe { dup2(2, 1) } < 0 {
        return Err(io::Error::last_os_error());
    }
    Ok(std::fs::File::from(answers))
}

#[cfg(not(unix))]
fn take_stdout() -> io::Result<impl Write> {
    Ok(io::stdout())
}
