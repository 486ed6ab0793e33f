//! Workarounds for the bugs of 0.7.0 that ../../README.md describes. An option turns off each one.
use crate::Node;
use raft::{INVALID_ID, INVALID_INDEX, prelude::*};

const RESYNC_TIMEOUT_TICKS: usize = 10;

fn option(flag: &str) -> bool {
    std::env::args().any(|argument| argument == flag)
}

impl Node {
    pub fn must_drop(&mut self, message: &Message) -> bool {
        match message.msg_type {
            MessageType::MsgReadIndex if self.is_leader() => {
                let is_new = self
                    .forwarded_reads
                    .insert(message.entries[0].data.to_vec());
                !is_new && !option("--duplicate-reads")
            }
            MessageType::MsgSnapshot => {
                let index = message.get_snapshot().get_metadata().index;
                index < self.raw.raft.pending_request_snapshot && !option("--stale-snapshots")
            }
            _ => false,
        }
    }

    pub fn step_down_if_no_voter(&mut self) {
        if self.is_leader() && !self.raw.raft.promotable() && !option("--keep-leading") {
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, INVALID_ID);
        }
    }

    /// The follower and the leader each remember a request for a snapshot.
    pub fn time_out_resync(&mut self) {
        let raft = &mut self.raw.raft;
        let is_pending = raft.pending_request_snapshot != INVALID_INDEX
            || raft
                .prs()
                .iter()
                .any(|(_, peer)| peer.pending_request_snapshot != INVALID_INDEX);
        self.resync_ticks = if is_pending { self.resync_ticks + 1 } else { 0 };
        if self.resync_ticks < RESYNC_TIMEOUT_TICKS || option("--endless-resync") {
            return;
        }
        raft.pending_request_snapshot = INVALID_INDEX;
        for (_, progress) in raft.mut_prs().iter_mut() {
            progress.pending_request_snapshot = INVALID_INDEX;
        }
    }
}
