//! A cluster adapter for TiKV's crate `raft` 0.7.0, with reads through the read index. Lease reads
//! and asynchronous storage are not tested. ../../README.md lists the options, each of which
//! exposes a bug of the library.
#[rustfmt::skip] // The host keeps the style of edition 2021, in which users have copied it.
#[path = "../../../starters/cluster/rust/examples/paxos_node/host.rs"]
mod host;
mod known_bugs;
mod machine;
mod members;
mod store;
mod timeout;
mod wire;

use host::{Host, Request};
use raft::{NO_LIMIT, StateRole, prelude::*};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use store::Store;
use timeout::TimeoutWatcher;
use wire::{name, number};

const TICK_MS: u64 = 100;
const ELECTION_TICKS: usize = 5;

fn draw_config(host: &mut Host, applied: u64) -> Config {
    let max_size_per_msg = host.choose("max_size_per_msg", [1024, 0, 64]);
    let is_limited = host.choose("limit uncommitted size", [false, true]);
    // Nodes differ during an upgrade.
    let pre_vote = host.choose(&format!("pre_vote of {}", host.id), [true, false]);
    Config {
        id: number(&host.id),
        applied,
        election_tick: ELECTION_TICKS,
        heartbeat_tick: 1,
        pre_vote,
        check_quorum: host.choose("check_quorum", [true, false]),
        skip_bcast_commit: host.choose("skip_bcast_commit", [false, true]),
        batch_append: host.choose("batch_append", [false, true]),
        max_size_per_msg,
        max_inflight_msgs: host.choose("max_inflight_msgs", [256, 1, 2]),
        max_uncommitted_size: if is_limited {
            max_size_per_msg + 16
        } else {
            NO_LIMIT
        },
        max_committed_size_per_ready: host.choose("max_committed_size_per_ready", [1024, 1]),
        ..Config::default()
    }
}

struct Node {
    raw: RawNode<Store>,
    timeouts: TimeoutWatcher,
    /// How long a request for a snapshot has been pending.
    resync_ticks: usize,
    /// Entries that wait to be applied.
    committed: VecDeque<Entry>,
    executed: BTreeSet<String>,
    /// The index of the last applied change of members, or 0.
    change_index: u64,
    /// The requests whose clients wait here. Each attempt at a read has a context of its own.
    writes: BTreeSet<String>,
    reads: BTreeMap<Vec<u8>, String>,
    confirmed_reads: Vec<ReadState>,
    forwarded_reads: BTreeSet<Vec<u8>>,
}

impl host::Node for Node {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        let op = request.op.unwrap();
        if request.does.as_deref() == Some("read") {
            self.start_read(op, host);
        } else {
            let command = json!([op, request.value]).to_string();
            // To a client, a refused proposal is a lost request.
            let _ = self.raw.propose(vec![], command.into());
            self.writes.insert(op);
        }
        self.flush(host);
    }

    fn on_message(&mut self, host: &mut Host, _from: &str, body: Value) {
        let message: Message = wire::decode(&body["wire"]);
        if self.must_drop(&message) {
            return;
        }
        // The library refuses some proposals, and answers from removed nodes.
        let _ = self.raw.step(message);
        self.flush(host);
    }

    fn on_command(&mut self, host: &mut Host, name: &str, target: &str) -> bool {
        let is_accepted = self.operate(name, number(target));
        self.flush(host);
        is_accepted
    }

    fn on_timer(&mut self, host: &mut Host, name: &str) {
        if name == "tick" {
            self.tick(host);
        } else {
            self.apply_committed(host);
        }
        self.flush(host);
    }

    fn on_display(&self, _host: &Host) -> Value {
        let raft = &self.raw.raft;
        json!({
            "role": format!("{:?}", raft.state), "term": raft.term, "vote": raft.vote,
            "lastIndex": raft.raft_log.last_index(), "commit": raft.raft_log.committed,
            "members": format!("{:?}", self.members()),
        })
    }
}

impl Node {
    fn start(host: &mut Host) -> Self {
        let store = Store::open(host);
        if host.incarnation > 0 {
            let fields = json!({"log": store.term_ends()});
            host.report().event("restart", fields);
        }
        let config = draw_config(host, store.snapshot.get_metadata().index);
        let timeouts = TimeoutWatcher::default();
        // The initial snapshot has no data.
        let (executed, change_index) =
            serde_json::from_slice(&store.snapshot.data).unwrap_or_default();
        let mut node = Self {
            executed,
            change_index,
            raw: RawNode::new(&config, store, &timeouts.logger()).unwrap(),
            timeouts,
            resync_ticks: 0,
            committed: VecDeque::new(),
            writes: BTreeSet::new(),
            reads: BTreeMap::new(),
            confirmed_reads: vec![],
            forwarded_reads: BTreeSet::new(),
        };
        if host.incarnation > 0 {
            node.report_members(host);
        }
        node.tick(host);
        node.flush(host);
        node
    }

    fn is_leader(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    fn tick(&mut self, host: &mut Host) {
        self.timeouts.replace_new_timeout(&mut self.raw.raft, host);
        self.raw.tick();
        self.time_out_resync();
        host.set_timer("tick", TICK_MS);
    }

    fn flush(&mut self, host: &mut Host) {
        let was_idle = self.committed.is_empty();
        self.handle_readies(host);
        match host.choose("apply delay in ms", [0, 5, 50]) {
            0 => self.apply_committed(host),
            delay_ms if was_idle && !self.committed.is_empty() => host.set_timer("apply", delay_ms),
            _ => (),
        }
        self.answer_reads(host);
        let requested_index = self.raw.store().requested_index.get();
        if self.snapshot_index() < requested_index && requested_index <= self.applied() {
            self.take_snapshot(host);
        }
    }

    fn apply_committed(&mut self, host: &mut Host) {
        while let Some(entry) = self.committed.pop_front() {
            self.apply(&entry, host);
            self.handle_readies(host);
        }
    }

    /// Follows the order that the crate documents, in which a leader sends before it writes.
    fn handle_readies(&mut self, host: &mut Host) {
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            self.report_promise_and_accepts(&ready, host);
            let mut sent = ready.take_messages();
            self.send(&sent, host);
            self.save(&ready, host);
            self.send(ready.persisted_messages(), host);
            self.confirm_reads(ready.take_read_states(), host);
            self.decide(ready.take_committed_entries(), host);

            let mut rest = self.raw.advance_append(ready);
            if self.applied() < self.snapshot_index() {
                self.raw.advance_apply_to(self.snapshot_index());
            }
            if rest.commit_index().is_some() {
                let state = self.raw.raft.hard_state();
                self.raw.mut_store().set_state(state, &mut host.disk);
            }
            self.send(rest.messages(), host);
            self.decide(rest.take_committed_entries(), host);
            sent.extend(rest.take_messages());
            for message in sent.iter().filter(|message| message.has_snapshot()) {
                self.raw.report_snapshot(message.to, SnapshotStatus::Finish);
            }
        }
    }

    fn report_promise_and_accepts(&self, ready: &Ready, host: &mut Host) {
        let HardState { term, vote, .. } = self.raw.raft.hard_state();
        let store = self.raw.store();
        if vote != raft::INVALID_ID && (term, vote) != (store.state.term, store.state.vote) {
            let last = [store.last().term, store.last().index];
            let fields = json!({"ballot": term, "to": name(vote), "last": last});
            host.report().event("promise", fields);
        }
        for entry in ready.entries().iter().filter(|_| self.is_leader()) {
            let fields = json!({"ballot": term, "upto": entry.index});
            host.report().event("accept", fields);
            if members::is_change(entry) {
                let fields = json!({"pending": true, "from": entry.index});
                host.report().event("configure", fields);
            }
        }
    }

    fn save(&mut self, ready: &Ready, host: &mut Host) {
        if !ready.snapshot().is_empty() {
            self.install(ready.snapshot().clone(), host);
        }
        let store = self.raw.mut_store();
        store.append(ready.entries(), &mut host.disk);
        if let Some(state) = ready.hs() {
            store.set_state(state.clone(), &mut host.disk);
        }
        if ready.must_sync() {
            host.disk.sync();
        }
        if let Some(last) = ready.entries().last().filter(|_| self.is_leader()) {
            let fields = json!({"ballot": last.term, "upto": last.index});
            host.report().event("accepted", fields);
        }
    }

    fn send(&self, messages: &[Message], host: &mut Host) {
        for message in messages {
            // Without an index, the answer only tells an old leader the term.
            let is_answer = message.msg_type == MessageType::MsgAppendResponse;
            if is_answer && !message.reject && message.index > 0 {
                let last = self.raw.store().last().index;
                let fields = json!({"ballot": message.term, "upto": message.index, "last": last});
                host.report().event("accepted", fields);
            }
            host.send(&name(message.to), wire::envelope(message));
        }
    }

    fn decide(&mut self, entries: Vec<Entry>, host: &mut Host) {
        if let Some(last) = entries.last() {
            host.report().event("decided", json!({"upto": last.index}));
        }
        self.committed.extend(entries);
    }
}

fn main() -> std::io::Result<()> {
    let options = json!({
        "name": "tikv-raft", "profiles": ["whole-log"], "activation": "commit",
        "commands": members::COMMANDS, "spares": 1,
        "caps": {"requests": true, "reads": true, "catchUp": true},
        "complete": [
            "promise", "accept", "accepted", "decided", "snapshot", "configure",
            "restart", "applied", "executed", "skipped", "returned",
        ],
    });
    host::serve(options, Node::start)
}
