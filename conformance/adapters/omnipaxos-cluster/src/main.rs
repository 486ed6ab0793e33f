//! A cluster adapter for the crate `omnipaxos`, 0.2.0 to 0.2.4. Options:
//!   --snapshots  take a snapshot after every four decided entries
//!   --stop-sign  propose a stop-sign after four decided entries. No next configuration starts
//!   --may-lag    do not check that followers catch up, which a known bug prevents
//!
//! `reconnected` is never called, because the driver protocol has no connections.
mod disk;
#[path = "../../../starters/cluster/rust/examples/paxos_node/host.rs"]
mod host;
mod wire;

use disk::{Disk, Index};
use host::{Host, Request};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::{sequence_paxos::PaxosMsg, Message};
use omnipaxos::storage::{Entry, Snapshot};
use omnipaxos::{util::LogEntry, ClusterConfig, OmniPaxos, ServerConfig};
use serde::{Deserialize, Serialize};
use serde_json::{json, Value};
use std::collections::HashMap;

const TICK_MS: u64 = 100;

fn name(id: u64) -> String {
    format!("n{id}")
}

fn number(name: &str) -> u64 {
    name[1..].parse().unwrap()
}

fn option(flag: &str) -> bool {
    std::env::args().any(|argument| argument == flag)
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Command(String);

/// The state machine is the list of all commands.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct History(Vec<Command>);

impl Entry for Command {
    type Snapshot = History;
}

impl Snapshot<Command> for History {
    fn create(commands: &[Command]) -> Self {
        Self(commands.to_vec())
    }
    fn merge(&mut self, delta: Self) {
        self.0.extend(delta.0)
    }
    fn use_snapshots() -> bool {
        option("--snapshots")
    }
}

fn pair(ballot: Ballot) -> Value {
    if ballot.pid == 0 {
        json!(0)
    } else {
        json!([ballot.n, name(ballot.pid)])
    }
}

fn report_promise(host: &mut Host, ballot: Ballot, round: Ballot, length: Index) {
    let last = json!([pair(round), length]);
    let fields = json!({"ballot": pair(ballot), "to": name(ballot.pid), "last": last});
    host.report().event("promise", fields);
}

struct Node {
    id: u64,
    cluster: ClusterConfig,
    paxos: OmniPaxos<Command, Disk>,
    disk: Disk,
    // What has been reported so far.
    own_ballot: Option<Ballot>,
    proposed: Option<Index>,
    decided: Index,
    applied: Index,
    compacted: Index,
}

impl host::Node for Node {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        self.propose(&request.value);
        self.flush(host);
    }

    fn on_message(&mut self, host: &mut Host, _from: &str, body: Value) {
        self.paxos.handle_incoming(wire::decode(&body));
        self.report_snapshot(true, host);
        self.flush(host);
    }

    fn on_display(&self, _host: &Host) -> Value {
        let state = self.disk.0.borrow();
        json!({
            "promise": state.promise.map(pair), "acceptedRound": state.round.map(pair),
            "compacted": self.compacted, "log": state.log, "stopSign": state.stop_sign.is_some(),
            "decided": self.decided,
        })
    }

    fn on_timer(&mut self, host: &mut Host, name: &str) {
        self.paxos.tick();
        host.set_timer(name, TICK_MS);
        self.flush(host);
    }
}

impl Node {
    fn start(id: u64, nodes: Vec<u64>, disk: Disk) -> Self {
        let cluster = ClusterConfig {
            configuration_id: 1,
            nodes,
            flexible_quorum: None,
        };
        let server = ServerConfig {
            pid: id,
            election_tick_timeout: 1,
            resend_message_tick_timeout: 4,
            buffer_size: 16,
            ..Default::default()
        };
        let paxos = cluster
            .clone()
            .build_for_server(server, disk.clone())
            .unwrap();
        Node {
            id,
            cluster,
            paxos,
            disk,
            own_ballot: None,
            proposed: None,
            decided: 0,
            applied: 0,
            compacted: 0,
        }
    }

    fn flush(&mut self, host: &mut Host) {
        self.report_snapshot(false, host);
        self.send(host);
        self.report_log(host);
        if self.decided >= self.compacted + 4 && option("--snapshots") {
            self.paxos.snapshot(None, true).unwrap();
            self.report_snapshot(false, host);
        }
    }

    fn propose(&mut self, value: &Value) {
        // A stopped configuration refuses proposals, which to a client is a lost request.
        let _ = if option("--stop-sign") && self.decided >= 4 {
            let next = ClusterConfig {
                configuration_id: 2,
                ..self.cluster.clone()
            };
            self.paxos.reconfigure(next, None)
        } else {
            self.paxos.append(Command::deserialize(value).unwrap())
        };
    }

    fn send(&mut self, host: &mut Host) {
        let mut messages = Vec::new();
        #[cfg(feature = "old-api")]
        messages.extend(self.paxos.outgoing_messages());
        #[cfg(not(feature = "old-api"))]
        self.paxos.take_outgoing_messages(&mut messages);
        messages.retain(|message| message.get_receiver() != 0); // 0.2.0 writes to "no leader".
        for message in messages {
            let to = name(message.get_receiver());
            host.send(&to, wire::encode(&message));
            let Message::SequencePaxos(message) = message else {
                continue;
            };
            match message.msg {
                PaxosMsg::Prepare(m) if self.own_ballot != Some(m.n) && m.n.pid == self.id => {
                    (self.own_ballot, self.proposed) = (Some(m.n), None);
                    report_promise(host, m.n, m.n_accepted, m.accepted_idx)
                }
                PaxosMsg::Promise(m) => report_promise(host, m.n, m.n_accepted, m.accepted_idx),
                PaxosMsg::Accepted(m) => {
                    let fields = json!({"ballot": pair(m.n), "upto": m.accepted_idx});
                    host.report().event("accepted", fields);
                }
                _ => {}
            }
        }
    }

    fn report_log(&mut self, host: &mut Host) {
        let (state, length) = (self.disk.0.borrow(), self.disk.length());
        let leads = self.own_ballot.is_some()
            && state.promise == self.own_ballot
            && state.round == self.own_ballot;
        if leads && self.proposed.replace(length) != Some(length) {
            let ballot = pair(state.round.unwrap());
            for kind in ["accept", "accepted"] {
                host.report()
                    .event(kind, json!({"ballot": ballot, "upto": length}));
            }
        }
        if self.decided != self.paxos.get_decided_idx() {
            self.decided = self.paxos.get_decided_idx();
            host.report()
                .event("decided", json!({"upto": self.decided}));
        }
        while self.applied < self.decided {
            let Some(LogEntry::Decided(command)) = self.paxos.read(self.applied) else {
                break;
            };
            self.applied += 1;
            host.report()
                .event("applied", json!({"slot": self.applied, "value": command}));
        }
    }

    fn report_snapshot(&mut self, installed: bool, host: &mut Host) {
        if self.compacted == self.paxos.get_compacted_idx() {
            return;
        }
        self.compacted = self.paxos.get_compacted_idx();
        self.applied = self.applied.max(self.compacted);
        let Some(LogEntry::Snapshotted(entry)) = self.paxos.read(0) else {
            panic!("the snapshot is unreadable")
        };
        let fields =
            json!({"upto": self.compacted, "value": entry.snapshot, "installed": installed});
        host.report().event("snapshot", fields);
    }
}

fn main() -> std::io::Result<()> {
    let options = json!({
        "name": "omnipaxos", "profiles": ["whole-log"], "stamp": "history",
        "ballots": {"kind": "pair"}, "links": {"fifo": true, "once": true},
        "complete": ["promise", "accept", "accepted", "decided", "snapshot"],
        "caps": {"catchUp": !option("--may-lag")},
    });
    // The library's storage interface has no sync, so every write is durable.
    let mut disks = HashMap::new();
    host::serve(options, |host| {
        let id = number(&host.id);
        if host.incarnation == 0 {
            disks.insert(id, Disk::default());
        }
        let members = host.nodes.iter().map(|name| number(name)).collect();
        let mut node = Node::start(id, members, disks[&id].clone());
        host.set_timer("tick", TICK_MS);
        node.flush(host);
        node
    })
}
