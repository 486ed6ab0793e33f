//! The lease node that ../README.md describes. With the argument `tokio`, it uses tokio's time.
#[path = "examples/paxos_node/host.rs"]
mod host;
#[path = "examples/paxos_node/tasks.rs"]
mod tasks;

use host::{Host, Node, Request};
use serde_json::{json, Value};
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use tokio::sync::mpsc::{unbounded_channel, UnboundedSender};
use tokio::time::{timeout, Duration, Instant};

const DRIFT: f64 = 0.2;
const GRANT_MS: u64 = 600;
const LEASE_MS: u64 = 400;
const RENEWAL_MS: u64 = 250;

fn has_argument(name: &str) -> bool {
    std::env::args().any(|argument| argument == name)
}

#[derive(Default)]
enum Clock {
    #[default]
    Host,
    Tokio {
        origin: Instant,
        delays_ms: UnboundedSender<u64>,
    },
}

impl Clock {
    fn now_ms(&self, host: &Host) -> u64 {
        match self {
            Clock::Host => host.now(),
            Clock::Tokio { origin, .. } => origin.elapsed().as_millis() as u64,
        }
    }

    fn plan_round(&self, host: &mut Host, delay_ms: u64) {
        match self {
            Clock::Host => host.set_timer("round", delay_ms),
            Clock::Tokio { delays_ms, .. } => delays_ms.send(delay_ms).unwrap(),
        }
    }
}

#[derive(Default)]
struct Round {
    ballot: u64,
    slot: u64,
    start_ms: u64,
    /// The type of the replies, until the round is over.
    awaits: Option<&'static str>,
    replies: BTreeMap<String, Value>,
    op: Option<String>,
}

#[derive(Default)]
struct Lease {
    clock: Clock,
    log: Vec<Value>,
    writes: VecDeque<Request>,
    round: Round,
    promised: u64,
    lease_end_ms: u64,
    grantee: String,
    grant_end_ms: u64,
}

impl Node for Lease {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        if self.clock.now_ms(host) >= self.lease_end_ms {
            return;
        }
        if request.does.as_deref() == Some("read") {
            let upto = self.log.len() as u64;
            return host.report().read(&request.op.unwrap(), upto);
        }
        self.writes.push_back(request);
        if self.round.awaits.is_none() {
            self.start_round(host);
        }
    }

    fn on_message(&mut self, host: &mut Host, from: &str, message: Value) {
        for vote in message["log"].as_array().unwrap() {
            self.learn(host, vote);
        }
        self.handle(host, from, message);
    }

    fn on_timer(&mut self, host: &mut Host, _name: &str) {
        self.start_round(host);
    }
}

impl Lease {
    fn new(host: &mut Host, clock: Clock) -> Self {
        let promised = host.disk.read("promised").as_u64().unwrap_or(0);
        let mut node = Lease {
            clock,
            promised,
            ..Lease::default()
        };
        node.grant(host, ""); // It may have granted a lease just before a crash.
        node
    }

    fn grant(&mut self, host: &mut Host, grantee: &str) {
        self.round.awaits = None;
        self.lease_end_ms = 0;
        self.grantee = grantee.into();
        self.grant_end_ms = self.clock.now_ms(host) + GRANT_MS;
        let delay_ms = GRANT_MS + host.random() % GRANT_MS;
        self.clock.plan_round(host, delay_ms);
    }

    fn start_round(&mut self, host: &mut Host) {
        let rank = host.nodes.iter().position(|node| *node == host.id).unwrap();
        self.round = Round {
            ballot: (self.promised / 10 + 1) * 10 + rank as u64,
            slot: self.log.len() as u64 + 1,
            start_ms: self.clock.now_ms(host),
            awaits: Some("promise"),
            ..Round::default()
        };
        self.clock.plan_round(host, RENEWAL_MS);
        self.broadcast(host, "prepare", Value::Null);
    }

    fn broadcast(&mut self, host: &mut Host, kind: &str, vote: Value) {
        let Round { ballot, slot, .. } = self.round;
        let message = json!({"type": kind, "ballot": ballot, "slot": slot, "vote": vote});
        let mut nodes = host.nodes.clone();
        nodes.sort_by_key(|node| *node != host.id); // Stores the ballot before it leaves.
        for node in nodes {
            self.send(host, &node, message.clone());
        }
    }

    fn send(&mut self, host: &mut Host, to: &str, mut message: Value) {
        if to == host.id {
            return self.handle(host, to, message);
        }
        message["log"] = self.log.clone().into();
        host.send(to, message);
    }

    fn learn(&mut self, host: &mut Host, vote: &Value) {
        let slot = vote["slot"].as_u64().unwrap();
        if slot > self.log.len() as u64 {
            self.log.push(vote.clone());
            let report = host.report().slot(slot).with("ops", vote["ops"].clone());
            report.decided(&vote["value"]);
        }
    }

    fn handle(&mut self, host: &mut Host, from: &str, message: Value) {
        if message["type"] == "prepare" || message["type"] == "accept" {
            return self.answer(host, from, message);
        }
        let round = &mut self.round;
        if message["ballot"] != round.ballot || message["type"].as_str() != round.awaits {
            return;
        }
        round.replies.insert(from.into(), message["vote"].clone());
        if 2 * round.replies.len() <= host.nodes.len() {
            return;
        }
        if message["type"] == "promise" {
            return self.propose(host);
        }
        self.learn(host, &message["vote"]);
        if let Some(op) = &self.round.op {
            host.report().slot(self.round.slot).returned(op);
        }
        self.start_round(host);
    }

    fn answer(&mut self, host: &mut Host, from: &str, mut message: Value) {
        let ballot = message["ballot"].as_u64().unwrap();
        let is_bound = from != self.grantee && self.clock.now_ms(host) < self.grant_end_ms;
        if is_bound || ballot < self.promised {
            return;
        }
        if from != host.id {
            self.grant(host, from);
        }
        self.promised = ballot;
        host.disk.write("promised", ballot.into());
        let key = format!("vote {}", message["slot"]);
        if message["type"] == "accept" {
            host.disk.write(&key, message["vote"].clone());
            message["type"] = "accepted".into();
        } else {
            message["vote"] = host.disk.read(&key);
            message["type"] = "promise".into();
        }
        host.disk.sync();
        self.send(host, from, message);
    }

    fn propose(&mut self, host: &mut Host) {
        let round = &mut self.round;
        let votes = std::mem::take(&mut round.replies).into_values();
        let mut vote = votes.max_by_key(|vote| vote["ballot"].as_u64()).unwrap();
        if vote.is_null() {
            if has_argument("from-reply") {
                round.start_ms = self.clock.now_ms(host);
            }
            self.lease_end_ms = round.start_ms + LEASE_MS;
            let Some(write) = self.writes.pop_front() else {
                round.awaits = None;
                return;
            };
            vote = json!({"slot": round.slot, "value": write.value, "ops": [write.op]});
            round.op = write.op;
        }
        vote["ballot"] = round.ballot.into();
        round.awaits = Some("accepted");
        self.broadcast(host, "accept", vote);
    }
}

#[derive(Clone)]
struct AsyncLease(tasks::Handle, Rc<RefCell<Lease>>);

impl AsyncLease {
    async fn new(handle: tasks::Handle) -> Self {
        let (delays_ms, mut plans) = unbounded_channel();
        let origin = Instant::now();
        let lease = handle.with(|host| Lease::new(host, Clock::Tokio { origin, delays_ms }));
        let node = AsyncLease(handle, Rc::new(RefCell::new(lease)));
        let timed = node.clone();
        tokio::task::spawn_local(async move {
            let mut delay_ms = GRANT_MS;
            loop {
                match timeout(Duration::from_millis(delay_ms), plans.recv()).await {
                    Ok(plan) => delay_ms = plan.unwrap(),
                    Err(_) => timed.with(Lease::start_round),
                }
            }
        });
        node
    }

    fn with(&self, action: impl FnOnce(&mut Lease, &mut Host)) {
        self.0.with(|host| action(&mut self.1.borrow_mut(), host));
    }
}

impl tasks::AsyncNode for AsyncLease {
    async fn on_request(&self, request: Request) {
        self.with(|lease, host| lease.on_request(host, request));
    }

    async fn on_message(&self, from: &str, message: Value) {
        self.with(|lease, host| lease.on_message(host, from, message));
    }
}

fn main() -> std::io::Result<()> {
    let options = json!({
        "name": "lease",
        "profiles": ["multi"],
        "complete": ["decided", "returned"],
        "caps": {"reads": true},
        "clocks": {"drift": DRIFT},
    });
    if has_argument("tokio") {
        host::serve(options, |host| tasks::start(host, AsyncLease::new))
    } else {
        host::serve(options, |host| Lease::new(host, Clock::Host))
    }
}
