//! The state machine, which is the set of executed requests, and its snapshots.
use crate::{Node, host::Host, members::is_change};
use raft::prelude::*;
use serde_json::{Value, json};

impl Node {
    pub fn applied(&self) -> u64 {
        self.raw.raft.raft_log.applied
    }

    pub fn apply(&mut self, entry: &Entry, host: &mut Host) {
        if is_change(entry) {
            self.apply_change(entry, host);
        } else if !entry.data.is_empty() {
            let (op, value): (String, Value) = serde_json::from_slice(&entry.data).unwrap();
            let op = op.as_str();
            if self.executed.insert(op.into()) {
                host.report().executed(entry.index, op);
            } else {
                host.report().skipped(entry.index, op);
            }
            host.report().with("ops", [op]).applied(entry.index, &value);
            if self.writes.remove(op) {
                host.report().slot(entry.index).returned(op);
            }
        }
        self.raw.advance_apply_to(entry.index);
        // A new member accepts only a snapshot that lists it.
        let interval = host.choose("snapshot interval", [6, 1, 3, 1000]);
        if is_change(entry) || entry.index >= self.snapshot_index() + interval {
            self.take_snapshot(host);
        }
    }

    pub fn start_read(&mut self, op: String, host: &mut Host) {
        let context = format!("{:x}.{}.{}", host.random(), host.id, host.incarnation);
        self.reads.insert(context.clone().into(), op);
        self.raw.read_index(context.into());
    }

    /// An answer may be a copy, or older than a restart, but it must reach the node that asked.
    pub fn confirm_reads(&mut self, reads: Vec<ReadState>, host: &Host) {
        for read in reads {
            let context = String::from_utf8_lossy(&read.request_ctx);
            let reader = context.split('.').nth(1);
            assert!(
                reader == Some(&host.id),
                "received the answer to another node's read"
            );
            self.confirmed_reads.push(read);
        }
    }

    pub fn answer_reads(&mut self, host: &mut Host) {
        let applied = self.applied();
        for read in self
            .confirmed_reads
            .iter()
            .filter(|read| read.index <= applied)
        {
            if let Some(op) = self.reads.remove(&read.request_ctx) {
                self.reads.retain(|_, retried| *retried != op);
                host.report().read(&op, applied);
            }
        }
        self.confirmed_reads.retain(|read| read.index > applied);
    }

    pub fn snapshot_index(&self) -> u64 {
        self.raw.store().snapshot.get_metadata().index
    }

    pub fn take_snapshot(&mut self, host: &mut Host) {
        let mut snapshot = Snapshot::new();
        snapshot.data = json!([self.executed, self.change_index]).to_string().into();
        let metadata = snapshot.mut_metadata();
        metadata.index = self.applied();
        metadata.term = self.raw.store().term(metadata.index).unwrap();
        metadata.set_conf_state(self.members());
        let trailing_entries = host.choose("trailing entries", [8, 0, 2]);
        let store = self.raw.mut_store();
        store.compact(snapshot, trailing_entries, &mut host.disk);
        host.disk.sync();
        host.report().snapshot(self.applied());
    }

    pub fn install(&mut self, snapshot: Snapshot, host: &mut Host) {
        let &SnapshotMetadata { index, term, .. } = snapshot.get_metadata();
        (self.executed, self.change_index) = serde_json::from_slice(&snapshot.data).unwrap();
        self.committed.clear();
        self.raw.mut_store().install(snapshot, &mut host.disk);
        let fields = json!({"installed": true, "upto": index, "ballot": term, "last": index});
        host.report().event("snapshot", fields);
        host.report().event("decided", json!({"upto": index}));
    }
}
