//! What nodes do, read off their public state and the messages that they send, as lines of a paxos-trace.
use crate::membership::change_in;
use crate::service::text;
use crate::Node;
use raft::eraftpb::{Entry, Message, MessageType};
use raft::{StateRole, Storage};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub struct Trace {
    /// With a line break after each.
    pub lines: String,
    asked: BTreeSet<(u64, u64)>,
    /// By term, how long the leader's log was when it was looked at last.
    led: BTreeMap<u64, u64>,
    committed: BTreeMap<u64, u64>,
}

pub fn header(nodes: &[u64], full: bool) -> String {
    let service = if full { r#","activation":"commit","noop":"noop""# } else { "" };
    let nodes = nodes.iter().map(|node| format!(r#"{{"id":"n{node}","roles":["acceptor","leader","learner"]}}"#)).collect::<Vec<_>>().join(",");
    format!(r#"{{"format":"paxos-trace","version":"1.6","profile":"whole-log","stamp":"entry"{service},"nodes":[{nodes}],"quorums":{{"kind":"majority"}},"ballots":{{"kind":"integer"}},"order":"total","since":0,"complete":["promise","accept","accepted","restart","snapshot","configure"],"durable":"before-send","source":{{"implementation":"raft (tikv)","version":"0.7.0"}}}}"#)
}

impl Trace {
    pub fn tell(&mut self, at: u64, kind: &str, fields: &str) {
        self.lines += &format!("{{\"at\":\"n{at}\",\"kind\":\"{kind}\",{fields}}}\n");
    }

    /// With the terms of all entries, as its storage has them. Of the trimmed entries, it has only the last one's term.
    pub fn restart(&mut self, node: &Node) {
        let store = node.store();
        let last = store.last_index().expect("a log");
        let trimmed = store.first_index().expect("a log") - 1;
        let ends = (trimmed.max(1)..=last).filter(|&index| index == last || store.term(index) != store.term(index + 1));
        let log = ends.map(|index| format!("[{},{index}]", store.term(index).expect("an entry"))).collect::<Vec<_>>().join(",");
        let promised = match node.raft.term { 0 => "[]".into(), term => term.to_string() };
        self.tell(node.raft.id, "restart", &format!(r#""promised":{promised},"log":[{log}]"#));
    }

    /// A leader has more entries, or its first ones; what it sends is sent after that.
    pub fn lead(&mut self, node: &Node) {
        let (term, upto) = (node.raft.term, node.raft.raft_log.last_index());
        // The only voter elects itself without a message, and has already appended its first entry.
        if node.raft.state == StateRole::Leader && self.asked.insert((node.raft.id, term)) {
            self.stand(node.raft.id, term, node.raft.raft_log.term(upto - 1).expect("an entry"), upto - 1);
        }
        if node.raft.state == StateRole::Leader && self.led.insert(term, upto) != Some(upto) {
            self.tell(node.raft.id, "accept", &format!(r#""ballot":{term},"upto":{upto}"#));
        }
    }

    fn stand(&mut self, me: u64, term: u64, last_term: u64, last_index: u64) {
        self.tell(me, "prepare", &format!(r#""ballot":{term}"#));
        self.tell(me, "promise", &format!(r#""ballot":{term},"to":"n{me}","last":[{last_term},{last_index}]"#));
    }

    /// Logs what a leader's new entries hold: a write, or a membership change, which takes effect only when it is applied.
    pub fn announce(&mut self, node: &Node, entries: &[Entry]) {
        for entry in entries.iter().filter(|_| node.raft.state == StateRole::Leader) {
            if change_in(entry).is_some() {
                self.tell(node.raft.id, "configure", &format!(r#""pending":true,"from":{}"#, entry.index));
            } else if !entry.data.is_empty() {
                self.tell(node.raft.id, "propose", &format!(r#""op":"{0}","value":"{0}","slot":{1}"#, text(&entry.data), entry.index));
            }
        }
    }

    /// It has written what it has.
    pub fn written(&mut self, node: &Node) {
        if node.raft.state == StateRole::Leader {
            self.tell(node.raft.id, "accepted", &format!(r#""ballot":{},"upto":{}"#, node.raft.term, node.raft.raft_log.last_index()));
        }
    }

    pub fn send(&mut self, node: &Node, message: &Message) {
        let (me, term) = (message.from, message.term);
        match message.get_msg_type() {
            // It votes for itself as it asks the first one.
            MessageType::MsgRequestVote if self.asked.insert((me, term)) => self.stand(me, term, message.log_term, message.index),
            MessageType::MsgRequestVoteResponse if !message.reject => {
                let log = &node.raft.raft_log;
                self.tell(me, "promise", &format!(r#""ballot":{term},"to":"n{}","last":[{},{}]"#, message.to, log.last_term(), log.last_index()));
            }
            // Without an index it only tells an old leader the term.
            MessageType::MsgAppendResponse if !message.reject && message.index > 0 => {
                self.tell(me, "accepted", &format!(r#""ballot":{term},"upto":{},"last":{}"#, message.index, node.raft.raft_log.last_index()));
            }
            _ => {}
        }
    }

    pub fn commit(&mut self, node: &Node) {
        let (me, upto) = (node.raft.id, node.raft.raft_log.committed);
        if self.committed.insert(me, upto).unwrap_or(0) >= upto {
            return;
        }
        if node.raft.state == StateRole::Leader {
            self.tell(me, "chosen", &format!(r#""ballot":{},"upto":{upto}"#, node.raft.term));
        } else {
            self.tell(me, "decided", &format!(r#""upto":{upto}"#));
        }
    }
}
