//! A cluster adapter for the crate `omnipaxos`, 0.2.0 to 0.2.4. Options:
//!   --snapshots  take a snapshot after every few decided entries
//!   --stop-sign  add and remove members, through stop-signs
//!   --may-lag    do not check that followers catch up, which a known bug prevents
//!   --drop-stale lose each stale `AcceptSync` that would fail a debug assertion of 0.2.4
//!
//! `reconnected` is never called, because the driver protocol has no connections.
mod disk;
#[rustfmt::skip] // The host keeps the style of edition 2021, in which users have copied it.
#[path = "../../../starters/cluster/rust/examples/paxos_node/host.rs"]
mod host;
mod members;
mod wire;

use disk::{Disk, Index};
use host::{Host, Request};
use members::{Configuration, Server};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::{Message, sequence_paxos::PaxosMsg};
use omnipaxos::storage::{Entry, Snapshot};
use omnipaxos::{OmniPaxos, ServerConfig, util::LogEntry};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashMap};

const TICK_MS: u64 = 100;
/// Each configuration counts its ballots anew, but reported ones must keep increasing.
const ROUNDS_PER_CONFIGURATION: u32 = 1_000_000;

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
        json!([
            (ballot.config_id - 1) * ROUNDS_PER_CONFIGURATION + ballot.n,
            name(ballot.pid)
        ])
    }
}

struct Node {
    id: u64,
    configuration: Configuration,
    paxos: OmniPaxos<Command, Disk>,
    disk: Disk,
    electors: BTreeSet<String>,
    /// The log's length before this step.
    earlier_length: Index,
    // What has been reported so far.
    own_ballot: Option<Ballot>,
    proposed: Option<Index>,
    decided: Index,
    applied: Index,
    compacted: Index,
}

impl host::Node for Node {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        // A stopped configuration refuses proposals, which to a client is a lost request.
        let _ = self
            .paxos
            .append(Command::deserialize(request.value).unwrap());
        self.flush(host);
    }

    fn on_message(&mut self, host: &mut Host, from: &str, body: Value) {
        let message = wire::decode(&body);
        if let Message::SequencePaxos(message) = &message {
            #[cfg(not(feature = "old-api"))]
            if self.is_stale_sync(&message.msg) && option("--drop-stale") {
                return;
            }
            if matches!(&message.msg, PaxosMsg::Promise(m) if Some(m.n) == self.own_ballot) {
                self.electors.insert(from.into());
            }
        }
        self.paxos.handle_incoming(message);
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
    fn start(id: u64, configuration: Configuration, disk: Disk, host: &mut Host) -> Self {
        let server = ServerConfig {
            pid: id,
            election_tick_timeout: host.choose("election_tick_timeout", [1, 2]),
            resend_message_tick_timeout: host.choose("resend_message_tick_timeout", [4, 1]),
            // Earlier releases never flush a partial batch.
            #[cfg(not(feature = "old-api"))]
            batch_size: host.choose("batch_size", [1, 2, 3]),
            #[cfg(not(feature = "old-api"))]
            flush_batch_tick_timeout: 1,
            buffer_size: 16,
            ..Default::default()
        };
        let paxos = configuration
            .cluster()
            .build_for_server(server, disk.clone())
            .unwrap();
        Node {
            id,
            configuration,
            paxos,
            earlier_length: disk.length(),
            disk,
            electors: BTreeSet::new(),
            own_ballot: None,
            proposed: None,
            decided: 0,
            applied: 0,
            compacted: 0,
        }
    }

    /// Whether the message would synchronise this node again in its ballot, over decided entries.
    #[cfg(not(feature = "old-api"))]
    fn is_stale_sync(&self, message: &PaxosMsg<Command>) -> bool {
        let PaxosMsg::AcceptSync(sync) = message else {
            return false;
        };
        let state = self.disk.0.borrow();
        state.promise == Some(sync.n)
            && state.round == Some(sync.n)
            && sync.log_sync.sync_idx < self.paxos.get_decided_idx()
    }

    fn flush(&mut self, host: &mut Host) {
        self.report_snapshot(false, host);
        self.send(host);
        self.report_log(host);
        self.earlier_length = self.disk.length();
        if option("--snapshots")
            && self.decided >= self.compacted + host.choose("snapshot interval", [4, 1, 8])
        {
            self.paxos.snapshot(None, true).unwrap();
            self.report_snapshot(false, host);
        }
    }

    fn position(&self, index: Index) -> Index {
        self.configuration.offset + index
    }

    fn report_promise(&self, host: &mut Host, ballot: Ballot, round: Ballot, length: Index) {
        // Before it promises, a node writes its partial batch, and tells nobody of that vote.
        if self.disk.length() > self.earlier_length {
            let vote = json!({"ballot": pair(round), "upto": self.position(length)});
            if round.pid == self.id {
                host.report().event("accept", vote.clone());
            }
            host.report().event("accepted", vote);
        }
        let mut fields = json!({"ballot": pair(ballot), "to": name(ballot.pid)});
        // A new instance knows nothing of the entries of earlier ones.
        if round.pid != 0 || self.configuration.offset == 0 {
            fields["last"] = json!([pair(round), self.position(length)]);
        }
        host.report().event("promise", fields);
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
            host.send(&to, self.configuration.label(wire::encode(&message)));
            let Message::SequencePaxos(message) = message else {
                continue;
            };
            match message.msg {
                PaxosMsg::Prepare(m) if self.own_ballot != Some(m.n) && m.n.pid == self.id => {
                    (self.own_ballot, self.proposed) = (Some(m.n), None);
                    self.electors = BTreeSet::from([host.id.clone()]);
                    self.report_promise(host, m.n, m.n_accepted, m.accepted_idx)
                }
                PaxosMsg::Promise(m) => {
                    self.report_promise(host, m.n, m.n_accepted, m.accepted_idx)
                }
                PaxosMsg::Accepted(m) => {
                    let fields =
                        json!({"ballot": pair(m.n), "upto": self.position(m.accepted_idx)});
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
        if leads && self.proposed != Some(length) {
            let upto = self.position(length);
            let fields = json!({"ballot": pair(state.round.unwrap()), "upto": upto});
            let mut accept = fields.clone();
            // Only the promises that it has received show whether a leader inherits a stop-sign.
            if self.proposed.is_none() && option("--stop-sign") {
                accept["quorum"] = json!(self.electors);
            }
            host.report().event("accept", accept);
            if let Some(stop_sign) = &state.stop_sign {
                let members = members::names(&stop_sign.next_config.nodes);
                host.report().event(
                    "configure",
                    json!({"pending": true, "members": members, "from": upto}),
                );
            }
            host.report().event("accepted", fields);
            self.proposed = Some(length);
        }
        if self.decided != self.paxos.get_decided_idx() {
            self.decided = self.paxos.get_decided_idx();
            host.report()
                .event("decided", json!({"upto": self.position(self.decided)}));
        }
        while self.applied < self.decided {
            let Some(LogEntry::Decided(command)) = self.paxos.read(self.applied) else {
                break;
            };
            self.applied += 1;
            let slot = self.position(self.applied);
            host.report()
                .event("applied", json!({"slot": slot, "value": command}));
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
        let upto = self.position(self.compacted);
        let fields = json!({"upto": upto, "value": entry.snapshot, "installed": installed});
        host.report().event("snapshot", fields);
    }
}

fn main() -> std::io::Result<()> {
    let mut options = json!({
        "name": "omnipaxos", "profiles": ["whole-log"], "stamp": "history",
        "ballots": {"kind": "pair"}, "links": {"fifo": true, "once": true},
        "complete": ["promise", "accept", "accepted", "decided", "applied", "snapshot"],
        "caps": {"catchUp": !option("--may-lag")},
    });
    if option("--stop-sign") {
        options["activation"] = json!("stop-sign");
        options["commands"] = json!(["add", "remove"]);
        options["spares"] = json!(1);
        options["complete"]
            .as_array_mut()
            .unwrap()
            .push(json!("configure"));
    }
    // The library's storage interface has no sync, so every write is durable.
    let mut disks = HashMap::new();
    host::serve(options, |host| {
        if host.incarnation == 0 {
            disks.insert(host.id.clone(), Disk::default());
        }
        Server::start(disks[&host.id].clone(), host)
    })
}
