//! A single-decree Paxos node. Replace it with calls to your own implementation.
use crate::host::{Host, Node, Request, Vote};
use serde_json::{json, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The volatile state. The disk holds the last own "ballot", the "promised" one and the "vote".
#[derive(Default)]
pub struct PaxosNode {
    request: Value,
    round: Round,
    highest_rival: u64,
    has_decided: bool,
}

#[derive(Default)]
struct Round {
    ballot: u64,
    /// The last vote of each acceptor that has promised.
    promises: BTreeMap<String, Option<Vote<u64>>>,
    proposal: Option<Value>,
    voters: BTreeSet<String>,
}

impl Node for PaxosNode {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        self.request = request.value;
        if self.round.ballot == 0 {
            self.start_round(host);
        }
    }

    fn on_display(&self, host: &Host) -> Value {
        json!({"promised": host.disk.read("promised"), "vote": host.disk.read("vote")})
    }

    fn on_timer(&mut self, host: &mut Host, _name: &str) {
        self.start_round(host);
    }

    fn on_message(&mut self, host: &mut Host, from: &str, body: Value) {
        let ballot = body["ballot"].as_u64().unwrap_or(0);
        let promised = stored_ballot(host, "promised");
        let is_current = ballot == self.round.ballot;
        match body["type"].as_str().unwrap() {
            "prepare" | "accept" if ballot < promised => {
                host.send(from, json!({"type": "nack", "ballot": promised}));
            }
            "prepare" => promise(host, from, ballot),
            "accept" => vote(host, from, ballot, &body["value"]),
            "promise" if is_current => self.on_promise(host, from, parse_vote(&body["vote"])),
            "accepted" if is_current => self.on_accepted(host, from),
            "nack" => self.highest_rival = self.highest_rival.max(ballot),
            "decided" => self.decide(host, &body["value"]),
            _ => {}
        }
    }
}

impl PaxosNode {
    fn start_round(&mut self, host: &mut Host) {
        if self.has_decided {
            return;
        }
        let ballot = own_ballot_above(host, stored_ballot(host, "ballot").max(self.highest_rival));
        // After a restart, the same ballot could otherwise carry a second value.
        save(host, "ballot", json!(ballot));
        self.round = Round {
            ballot,
            ..Round::default()
        };
        host.report().prepare(ballot);
        broadcast(host, json!({"type": "prepare", "ballot": ballot}));
        // Each run draws one of these. The first is the default.
        let timeout_ms: u64 = host.choose("timeout", [100, 400]);
        let delay_ms = timeout_ms + host.random() % timeout_ms;
        host.set_timer("retry", delay_ms);
    }

    fn on_promise(&mut self, host: &mut Host, from: &str, vote: Option<Vote<u64>>) {
        let round = &mut self.round;
        round.promises.insert(from.into(), vote);
        if round.proposal.is_some() || round.promises.len() < quorum(host) {
            return;
        }
        let votes = round.promises.values().flatten();
        let highest = votes.max_by_key(|vote| vote.ballot);
        let value = highest.map_or(&self.request, |vote| &vote.value);
        round.proposal = Some(value.clone());
        host.report().accept(round.ballot, value);
        let message = json!({"type": "accept", "ballot": round.ballot, "value": value});
        broadcast(host, message);
    }

    fn on_accepted(&mut self, host: &mut Host, from: &str) {
        let Some(value) = self.round.proposal.clone() else {
            return;
        };
        if self.round.voters.insert(from.into()) && self.round.voters.len() == quorum(host) {
            self.decide(host, &value);
            broadcast(host, json!({"type": "decided", "value": value}));
        }
    }

    fn decide(&mut self, host: &mut Host, value: &Value) {
        self.has_decided = true;
        host.cancel_timer("retry");
        host.report().decided(value);
    }
}

fn promise(host: &mut Host, leader: &str, ballot: u64) {
    save(host, "promised", json!(ballot));
    let vote = host.disk.read("vote");
    host.report().promise(ballot, parse_vote(&vote).as_slice());
    let reply = json!({"type": "promise", "ballot": ballot, "vote": vote});
    host.send(leader, reply);
}

fn vote(host: &mut Host, leader: &str, ballot: u64, value: &Value) {
    save(host, "promised", json!(ballot));
    save(host, "vote", json!({"ballot": ballot, "value": value}));
    host.report().accepted(ballot, value);
    host.send(leader, json!({"type": "accepted", "ballot": ballot}));
}

fn save(host: &mut Host, key: &str, value: Value) {
    host.disk.write(key, value);
    host.disk.sync();
}

fn stored_ballot(host: &Host, key: &str) -> u64 {
    host.disk.read(key).as_u64().unwrap_or(0)
}

fn parse_vote(vote: &Value) -> Option<Vote<u64>> {
    Some(Vote {
        slot: None,
        ballot: vote["ballot"].as_u64()?,
        value: vote["value"].clone(),
    })
}

/// Of n nodes, each owns every n-th ballot.
fn own_ballot_above(host: &Host, ballot: u64) -> u64 {
    let count = host.nodes.len() as u64;
    let position = host.nodes.iter().position(|node| *node == host.id).unwrap();
    ballot.next_multiple_of(count) + position as u64 + 1
}

fn quorum(host: &Host) -> usize {
    host.nodes.len() / 2 + 1
}

fn broadcast(host: &mut Host, message: Value) {
    for node in host.nodes.clone() {
        host.send(&node, message.clone());
    }
}
