//! What nodes do, read off their public interface and the messages that they send, as lines of a paxos-trace.
use crate::configuration::Configuration;
use crate::{Command, Node};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::sequence_paxos::{PaxosMessage, PaxosMsg};
use omnipaxos::messages::Message;
use omnipaxos::util::{LogEntry, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// Ballots start over in each configuration. The trace adds this number to them for each earlier configuration.
const ROUNDS_PER_CONFIGURATION: u32 = 1000;

/// Ballots are kept by name, because the crate's order of ballots ignores their configuration.
#[derive(Default)]
pub struct Trace {
    /// With a line break after each.
    pub lines: String,
    prepared: BTreeSet<String>,
    /// Whose promises reached the leader of a ballot.
    heard: BTreeMap<String, BTreeSet<NodeId>>,
    /// How long the log of a ballot's leader was when it was looked at last.
    led: BTreeMap<String, usize>,
    decided: BTreeMap<NodeId, usize>,
    compacted: BTreeMap<NodeId, usize>,
    /// The nodes whose last step delivered a message that can carry a snapshot.
    synced: BTreeSet<NodeId>,
}

pub fn header(nodes: &[NodeId], full: bool) -> String {
    let activation = if full { r#","activation":"stop-sign""# } else { "" };
    let nodes = nodes.iter().map(|node| format!(r#"{{"id":"n{node}","roles":["acceptor","leader","learner"]}}"#)).collect::<Vec<_>>().join(",");
    format!(r#"{{"format":"paxos-trace","version":"1.6","profile":"whole-log","stamp":"history"{activation},"nodes":[{nodes}],"quorums":{{"kind":"majority"}},"ballots":{{"kind":"pair"}},"order":"total","since":0,"complete":["promise","accept","accepted","restart","snapshot","configure"],"durable":"before-send","source":{{"implementation":"omnipaxos","version":"0.2.4"}}}}"#)
}

/// 0: none, where a log ends.
fn named(ballot: Ballot) -> String {
    if ballot == Ballot::default() { "0".into() } else { format!(r#"[{},"n{}"]"#, (ballot.config_id - 1) * ROUNDS_PER_CONFIGURATION + ballot.n, ballot.pid) }
}

/// The `last` field of a promise. A new instance without a vote reports nothing about the entries of earlier configurations.
fn reported(accepted: Ballot, length: usize, offset: usize) -> String {
    if accepted == Ballot::default() && offset > 0 { String::new() } else { format!(r#","last":[{},{}]"#, named(accepted), offset + length) }
}

fn members(nodes: &[NodeId]) -> String {
    format!(r#","members":[{}]"#, nodes.iter().map(|id| format!(r#""n{id}""#)).collect::<Vec<_>>().join(","))
}

impl Trace {
    fn tell(&mut self, at: NodeId, kind: &str, fields: &str) {
        self.lines += &format!("{{\"at\":\"n{at}\",\"kind\":\"{kind}\"{fields}}}\n");
    }

    /// A message arrives.
    pub fn deliver(&mut self, message: &Message<Command>) {
        if let Message::SequencePaxos(PaxosMessage { from, msg: PaxosMsg::Promise(promise), .. }) = message {
            self.heard.entry(named(promise.n)).or_default().insert(*from);
        }
        if let Message::SequencePaxos(PaxosMessage { to, msg: PaxosMsg::Promise(_) | PaxosMsg::AcceptSync(_), .. }) = message {
            self.synced.insert(*to);
        }
    }

    pub fn configure(&mut self, at: NodeId, configuration: &Configuration) {
        self.tell(at, "configure", &format!(r#"{},"from":{}"#, members(&configuration.cluster.nodes), configuration.offset));
    }

    /// A node moves to a later configuration, with its own state or with a fetched one.
    pub fn enter(&mut self, at: NodeId, next: &Configuration, fetched: bool) {
        let installed = if fetched { format!(r#","installed":true,"last":{}"#, next.offset) } else { String::new() };
        self.tell(at, "snapshot", &format!(r#","upto":{},"value":"{}"{installed}"#, next.offset, next.initial_state));
        self.configure(at, next);
        self.decided.remove(&at);
        self.compacted.remove(&at);
    }

    /// The crate trims the entries of every snapshot that it takes or installs.
    fn compact(&mut self, node: &Node, configuration: &Configuration) {
        let (me, length) = (node.get_pid(), node.get_compacted_idx());
        let installed = if self.synced.remove(&me) { r#","installed":true"# } else { "" };
        if self.compacted.insert(me, length).unwrap_or(0) < length {
            let upto = configuration.offset + length;
            self.tell(me, "snapshot", &format!(r#","upto":{upto},"value":"{}"{installed}"#, configuration.state_after(node, length)));
            self.tell(me, "trim", &format!(r#","upto":{upto}"#));
        }
    }

    pub fn restart(&mut self, node: &Node, configuration: &Configuration) {
        // A new instance without a promise reports nothing about the ballots of earlier configurations, which it never takes part in.
        if node.get_promise() == Ballot::default() && configuration.offset > 0 {
            return self.tell(node.get_pid(), "restart", "");
        }
        let promised = if node.get_promise() == Ballot::default() { "[]".into() } else { named(node.get_promise()) };
        self.tell(node.get_pid(), "restart", &format!(r#","promised":{promised}"#));
    }

    /// The library gave up: what the node did after that is not known.
    pub fn stopped(&mut self, at: NodeId) {
        self.tell(at, "lost", "");
    }

    /// What a node did in its last step.
    pub fn look(&mut self, node: &Node, configuration: &Configuration, sent: &[Message<Command>]) {
        let (me, offset) = (node.get_pid(), configuration.offset);
        self.compact(node, configuration);
        for message in sent {
            let Message::SequencePaxos(PaxosMessage { msg, to, .. }) = message else { continue };
            match msg {
                // A leader promises its own ballot as it asks for it; later it asks again who missed that.
                PaxosMsg::Prepare(prepare) if self.prepared.insert(named(prepare.n)) => {
                    let ballot = named(prepare.n);
                    self.tell(me, "prepare", &format!(r#","ballot":{ballot}"#));
                    self.tell(me, "promise", &format!(r#","ballot":{ballot},"to":"n{me}"{}"#, reported(prepare.n_accepted, prepare.accepted_idx, offset)));
                    self.heard.entry(ballot).or_default().insert(me);
                }
                PaxosMsg::Promise(promise) => self.tell(me, "promise", &format!(r#","ballot":{},"to":"n{to}"{}"#, named(promise.n), reported(promise.n_accepted, promise.accepted_idx, offset))),
                PaxosMsg::Accepted(accepted) => self.tell(me, "accepted", &format!(r#","ballot":{},"upto":{},"last":{}"#, named(accepted.n), offset + accepted.accepted_idx, offset + node.get_accepted_idx())),
                _ => {}
            }
        }
        let ballot = node.get_promise();
        let leads = node.get_current_leader() == Some((me, true));
        let before = self.led.get(&named(ballot)).copied();
        let upto = offset + node.get_accepted_idx();
        if leads && before != Some(upto) {
            self.lead(me, ballot, upto, before.is_none());
            if let Some(LogEntry::StopSign(stop_sign, _)) = node.get_accepted_idx().checked_sub(1).and_then(|last| node.read(last)) {
                self.tell(me, "configure", &format!(r#"{},"pending":true,"from":{upto}"#, members(&stop_sign.next_config.nodes)));
            }
        }
        let known = self.decided.insert(me, node.get_decided_idx()).unwrap_or(0);
        if node.get_decided_idx() > known {
            // What a leader finds decided as it begins, others have counted.
            let (kind, counted) = if leads && before.is_some() { ("chosen", format!(r#","ballot":{}"#, named(ballot))) } else { ("decided", String::new()) };
            self.tell(me, kind, &format!(r#"{counted},"upto":{}"#, offset + node.get_decided_idx()));
        }
    }

    fn lead(&mut self, me: NodeId, ballot: Ballot, upto: usize, begins: bool) {
        let quorum = if begins { format!(r#","quorum":[{}]"#, self.heard[&named(ballot)].iter().map(|id| format!(r#""n{id}""#)).collect::<Vec<_>>().join(",")) } else { String::new() };
        self.tell(me, "accept", &format!(r#","ballot":{},"upto":{upto}{quorum}"#, named(ballot)));
        self.tell(me, "accepted", &format!(r#","ballot":{},"upto":{upto}"#, named(ballot)));
        self.led.insert(named(ballot), upto);
    }
}
