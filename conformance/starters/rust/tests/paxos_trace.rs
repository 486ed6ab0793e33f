//! Three nodes log a change of leader, and paxcheck judges the logs. Put your own nodes in the place of `Node` and `lead`.
use std::collections::BTreeMap;

// Your own code can use it, too, once lib.rs has `pub mod paxos_trace;`. Then write here `use my_crate::paxos_trace;`.
#[path = "../src/paxos_trace.rs"]
mod paxos_trace;
use paxos_trace::{check, text, trace_folder, PaxosTrace};

const MAJORITY: usize = 2;

/// Stands in for a node of yours. What matters are its calls of `log`: put the same ones into your code.
struct Node {
    id: &'static str,
    trace: PaxosTrace,
    electors: Vec<usize>, // whose promises it counted as leader
    promised: u64,
    votes: BTreeMap<u64, (u64, String)>, // slot -> ballot, value
}

impl Node {
    fn prepare(&mut self, ballot: u64, first: u64) -> Vec<(u64, u64, String)> {
        if ballot <= self.promised {
            return vec![];
        }
        self.promised = ballot;
        let votes: Vec<_> = self.votes.range(first..).map(|(slot, (ballot, value))| (*slot, *ballot, value.clone())).collect();
        let reported: Vec<_> = votes.iter().map(|(slot, ballot, value)| format!(r#"{{"slot":{slot},"ballot":{ballot},"value":{}}}"#, text(value))).collect();
        // And "floor", if slots below it were trimmed.
        self.trace.log("promise", &format!(r#""ballot":{ballot},"from":{first},"votes":[{}]"#, reported.join(",")));
        votes
    }

    fn accept(&mut self, ballot: u64, slot: u64, value: &str) -> bool {
        if ballot < self.promised {
            return false;
        }
        self.promised = ballot;
        self.votes.insert(slot, (ballot, value.to_string()));
        self.trace.log("accepted", &format!(r#""slot":{slot},"ballot":{ballot},"value":{}"#, text(value)));
        true
    }
}

/// Phase 1 for all slots from `first` on. Returns what is to be proposed: the highest votes, and no-ops between them.
fn lead(nodes: &mut [Node], leader: usize, ballot: u64, first: u64, quorum: &[usize]) -> Vec<(u64, String)> {
    nodes[leader].trace.log("prepare", &format!(r#""ballot":{ballot},"from":{first}"#));
    let mut votes: Vec<_> = quorum.iter().flat_map(|&index| nodes[index].prepare(ballot, first)).collect();
    nodes[leader].electors = quorum.to_vec();
    votes.sort_by_key(|(_, ballot, _)| *ballot);
    let values: BTreeMap<_, _> = votes.into_iter().map(|(slot, _, value)| (slot, value)).collect();
    let end = values.keys().last().map_or(first, |last| last + 1);
    (first..end).map(|slot| (slot, values.get(&slot).cloned().unwrap_or("no-op".to_string()))).collect()
}

fn quorum_field(nodes: &[Node], members: &[usize]) -> String {
    let ids: Vec<_> = members.iter().map(|&index| text(nodes[index].id)).collect();
    format!(r#""quorum":[{}]"#, ids.join(","))
}

fn propose(nodes: &mut [Node], leader: usize, ballot: u64, slot: u64, value: &str, reached: &[usize]) {
    let proposal = format!(r#""slot":{slot},"ballot":{ballot},"value":{}"#, text(value));
    nodes[leader].trace.log("accept", &format!("{proposal},{}", quorum_field(nodes, &nodes[leader].electors)));
    let voters: Vec<_> = reached.iter().copied().filter(|&index| nodes[index].accept(ballot, slot, value)).collect();
    if voters.len() >= MAJORITY {
        nodes[leader].trace.log("decided", &format!("{proposal},{}", quorum_field(nodes, &voters)));
    }
}

#[test]
fn a_new_leader_keeps_what_was_chosen() {
    let folder = trace_folder("init-sample"); // CI ignores this name: use another one for your own nodes
    let ids = ["n1", "n2", "n3"];
    let mut nodes = ids.map(|id| Node { id, trace: PaxosTrace::open(&folder, id, &ids), electors: vec![], promised: 0, votes: BTreeMap::new() });

    lead(&mut nodes, 0, 1, 1, &[0, 1]);
    propose(&mut nodes, 0, 1, 1, "x", &[0, 1]);
    propose(&mut nodes, 0, 1, 2, "y", &[]); // nobody hears of it
    propose(&mut nodes, 0, 1, 3, "z", &[0, 1]);

    let chosen = lead(&mut nodes, 2, 2, 1, &[1, 2]); // the first node is gone
    for (slot, value) in &chosen {
        propose(&mut nodes, 2, 2, *slot, value, &[1, 2]);
    }
    for node in &nodes {
        for (slot, value) in &chosen {
            node.trace.log("applied", &format!(r#""slot":{slot},"value":{}"#, text(value)));
        }
    }
    check(&folder);
}
