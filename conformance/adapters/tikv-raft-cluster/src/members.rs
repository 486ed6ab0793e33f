//! Operator commands, and the changes of members that they cause.
use crate::wire::name;
use crate::{Node, host::Host};
use protobuf::Message as _;
use raft::prelude::*;
use serde_json::json;

/// `demote` also adds a spare as a learner, and `joint` adds or removes its target through a joint
/// configuration. `resync` makes the follower that receives it request a snapshot.
pub const COMMANDS: [&str; 6] = ["add", "remove", "demote", "joint", "transfer", "resync"];

pub fn is_change(entry: &Entry) -> bool {
    entry.entry_type == EntryType::EntryConfChangeV2
}

impl Node {
    pub fn members(&self) -> ConfState {
        self.raw.raft.prs().conf().to_conf_state()
    }

    /// Returns false to refuse the command.
    pub fn operate(&mut self, command: &str, target: u64) -> bool {
        let ConfState {
            voters, learners, ..
        } = self.members();
        let (is_voter, is_learner) = (voters.contains(&target), learners.contains(&target));
        let mut single = ConfChangeSingle::new();
        single.node_id = target;
        single.change_type = match command {
            "resync" => return self.raw.request_snapshot().is_ok(),
            _ if !self.is_leader() || voters == [target] => return false,
            "transfer" if is_voter => {
                self.raw.transfer_leader(target);
                return true;
            }
            "add" | "joint" if !is_voter => ConfChangeType::AddNode,
            "remove" | "joint" if is_voter || is_learner => ConfChangeType::RemoveNode,
            "demote" if !is_learner => ConfChangeType::AddLearnerNode,
            _ => return false,
        };
        let mut change = ConfChangeV2::new();
        change.changes.push(single);
        if command == "joint" {
            change.transition = ConfChangeTransition::Implicit;
        }
        self.raw.propose_conf_change(vec![], change).is_ok()
    }

    pub fn apply_change(&mut self, entry: &Entry, host: &mut Host) {
        let change = ConfChangeV2::parse_from_bytes(&entry.data).unwrap();
        self.raw.apply_conf_change(&change).unwrap();
        self.change_index = entry.index;
        self.report_members(host);
        self.step_down_if_no_voter();
    }

    pub fn report_members(&self, host: &mut Host) {
        let members = self.members();
        let names = |ids: Vec<u64>| Vec::from_iter(ids.into_iter().map(name));
        host.report()
            .with("members", names(members.voters))
            .with("outgoing", names(members.voters_outgoing))
            .event("configure", json!({"from": self.change_index}));
    }
}
