//! Translates between the vectors' JSON and the example's types. Edit this file to test your code.

use crate::example::{
    Acceptor, ColocatedNode, Leader, LeaderConfig, Learner, Message, Promise, Proposal, Slot,
};
use crate::runner::Adapter;
use serde_json::{json, Value};

/// Remove the abilities that your implementation lacks; the runner then skips their cases.
/// Add `matched-replies` if blocking RPC keeps duplicate and late replies from your leader.
pub const ABILITIES: &[&str] = &[
    "restart",
    "retry",
    "pending-writes",
    "wide-ballots",
    "any-strings",
    "prepare-from",
    "decided",
    "decided-gaps",
    "trim",
    "install",
];

/// Creates a new implementation with empty storage. Delete the roles that you lack, and their files.
/// A leader that counts its own promise and vote without a message is `colocated`, not `leader`.
pub fn start(init: &Value) -> Adapter {
    let has_slots = init["profile"] == "multi";
    let quorum = list(&init["nodes"]).len() / 2 + 1;
    match text(&init["role"]) {
        "acceptor" => acceptor(has_slots),
        "leader" => leader(init, quorum, has_slots),
        "colocated" => colocated(init, quorum, has_slots),
        "learner" => learner(quorum, has_slots),
        role => panic!("no adapter for the role {}", role),
    }
}

fn acceptor(has_slots: bool) -> Adapter {
    let mut acceptor = Acceptor::default();
    Box::new(move |input| {
        match text(&input["command"]) {
            "deliver" => acceptor.receive(decode(&input["message"])),
            // Call the code that handles your commit or learn message.
            "decided" => acceptor.learn(number(&input["slot"]), text(&input["value"]).into()),
            // The example has no state machine, so a snapshot only trims the replicated log.
            "trim" | "install" => acceptor.trim(number(&input["upto"])),
            "restart" => acceptor.restart(),
            _ => panic!("unexpected input {}", input),
        }
        if input["hold"] == true {
            return Vec::new();
        }
        encode_all(acceptor.flush(), "decided", has_slots)
    })
}

fn leader_config(init: &Value, quorum: usize, has_slots: bool) -> LeaderConfig {
    LeaderConfig {
        quorum,
        ballot_step: list(&init["leaders"]).len() as u64,
        last_slot: if has_slots { Slot::MAX } else { 1 },
        noop: init["noop"].as_str().unwrap_or_default().into(),
    }
}

fn leader(init: &Value, quorum: usize, has_slots: bool) -> Adapter {
    let mut leader = Leader::new(leader_config(init, quorum, has_slots));
    Box::new(move |input| {
        let sent = match text(&input["command"]) {
            "deliver" => leader.receive(text(&input["from"]), decode(&input["message"])),
            "propose" => leader.request(text(&input["value"]).into()),
            "timeout" => leader.open_ballot(),
            "restart" => {
                leader.restart();
                Vec::new()
            }
            _ => panic!("unexpected input {}", input),
        };
        encode_all(sent, "chosen", has_slots)
    })
}

fn colocated(init: &Value, quorum: usize, has_slots: bool) -> Adapter {
    let config = leader_config(init, quorum, has_slots);
    let mut node = ColocatedNode::new(text(&init["node"]).into(), config);
    Box::new(move |input| {
        let sent = match text(&input["command"]) {
            "deliver" => node.receive(text(&input["from"]), decode(&input["message"])),
            "propose" => node.request(text(&input["value"]).into()),
            "timeout" => node.open_ballot(),
            "restart" => {
                node.restart();
                Vec::new()
            }
            _ => panic!("unexpected input {}", input),
        };
        encode_all(sent, "chosen", has_slots)
    })
}

fn learner(quorum: usize, has_slots: bool) -> Adapter {
    let mut learner = Learner::new(quorum);
    Box::new(move |input| {
        let sent = match text(&input["command"]) {
            "deliver" => learner.receive(text(&input["from"]), decode(&input["message"])),
            "restart" => {
                learner.restart();
                Vec::new()
            }
            _ => panic!("unexpected input {}", input),
        };
        encode_all(sent, "decided", has_slots)
    })
}

fn decode(message: &Value) -> Message {
    match text(&message["kind"]) {
        "prepare" => Message::Prepare {
            ballot: number(&message["ballot"]),
            from: message["from"].as_u64(),
        },
        "promise" => Message::Promise(Promise {
            ballot: number(&message["ballot"]),
            votes: list(&message["votes"]).iter().map(decode_vote).collect(),
            from: None,
            trimmed: message["floor"].as_u64().unwrap_or(1) - 1,
        }),
        "accept" => Message::Accept(decode_vote(message)),
        "accepted" => Message::Accepted(decode_vote(message)),
        "nack" => Message::Nack {
            promised: number(&message["promised"]),
        },
        _ => panic!("unexpected message {}", message),
    }
}

fn decode_vote(vote: &Value) -> Proposal {
    Proposal {
        slot: vote["slot"].as_u64().unwrap_or(1),
        ballot: number(&vote["ballot"]),
        value: text(&vote["value"]).into(),
    }
}

/// The vectors call a leader's decision `chosen`, and a learner's or acceptor's `decided`.
fn encode_all(messages: Vec<Message>, decision_kind: &str, has_slots: bool) -> Vec<Value> {
    let with_value = |slot: Slot, value: &str, mut fields: Value| {
        fields["value"] = json!(value);
        if has_slots {
            fields["slot"] = json!(slot);
        }
        fields
    };
    let in_slot = |vote: &Proposal, fields: Value| with_value(vote.slot, &vote.value, fields);
    let encode = |message: &Message| match message {
        Message::Prepare { ballot, .. } => json!({"kind": "prepare", "ballot": ballot}),
        Message::Promise(promise) => {
            let encode_vote = |vote: &Proposal| in_slot(vote, json!({"ballot": vote.ballot}));
            let votes: Vec<Value> = promise.votes.iter().map(encode_vote).collect();
            let mut fields = json!({"kind": "promise", "ballot": promise.ballot, "votes": votes});
            if let Some(from) = promise.from {
                fields["from"] = json!(from);
            }
            if promise.trimmed > 0 {
                fields["floor"] = json!(promise.trimmed + 1);
            }
            fields
        }
        Message::Accept(vote) => in_slot(vote, json!({"kind": "accept", "ballot": vote.ballot})),
        Message::Accepted(vote) => {
            in_slot(vote, json!({"kind": "accepted", "ballot": vote.ballot}))
        }
        Message::Nack { promised } => json!({"kind": "nack", "promised": promised}),
        Message::Decided { slot, value } => {
            with_value(*slot, value, json!({"kind": decision_kind}))
        }
    };
    messages.iter().map(encode).collect()
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn number(value: &Value) -> u64 {
    value.as_u64().expect("an integer")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}
