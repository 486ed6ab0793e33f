//! The library's storage, which writes through to the host's disk. The caller syncs.
use crate::host::{Disk, Host};
use crate::wire::{decode, encode, number};
use raft::prelude::*;
use raft::{GetEntriesContext, Result, StorageError};
use std::cell::Cell;

#[derive(Default)]
pub struct Store {
    pub state: HardState,
    pub snapshot: Snapshot,
    /// A follower waits for a snapshot that reaches this index.
    pub requested_index: Cell<u64>,
    /// The first entry is trimmed, and only supplies its index and term.
    log: Vec<Entry>,
}

impl Store {
    pub fn open(host: &mut Host) -> Self {
        let (mut store, disk) = (Self::default(), &mut host.disk);
        if let Ok([first, last]) = serde_json::from_value::<[u64; 2]>(disk.read("bounds")) {
            store.state = decode(&disk.read("state"));
            store.snapshot = decode(&disk.read("snapshot"));
            store.log = (first..=last)
                .map(|index| decode(&disk.read(&key_of(index))))
                .collect();
        } else {
            let mut snapshot = Snapshot::default();
            let voters = host.members.iter().map(|member| number(member));
            snapshot.mut_metadata().mut_conf_state().voters = voters.collect();
            store.set_state(HardState::default(), disk);
            store.install(snapshot, disk);
        }
        store
    }

    pub fn last(&self) -> &Entry {
        self.log.last().unwrap()
    }

    /// The term and index at which each term's entries end.
    pub fn term_ends(&self) -> Vec<[u64; 2]> {
        let terms = self.log.chunk_by(|a, b| a.term == b.term);
        let ends = terms.filter_map(<[_]>::last).filter(|end| end.index > 0);
        ends.map(|end| [end.term, end.index]).collect()
    }

    pub fn set_state(&mut self, state: HardState, disk: &mut Disk) {
        disk.write("state", encode(&state));
        self.state = state;
    }

    pub fn append(&mut self, entries: &[Entry], disk: &mut Disk) {
        let Some(first) = entries.first() else { return };
        self.log.retain(|entry| entry.index < first.index);
        self.log.extend_from_slice(entries);
        for entry in entries {
            disk.write(&key_of(entry.index), encode(entry));
        }
        self.write_bounds(disk);
    }

    pub fn install(&mut self, snapshot: Snapshot, disk: &mut Disk) {
        let &SnapshotMetadata { index, term, .. } = snapshot.get_metadata();
        self.log.clear();
        self.append(
            &[Entry {
                index,
                term,
                ..Entry::default()
            }],
            disk,
        );
        self.compact(snapshot, 0, disk);
    }

    pub fn compact(&mut self, snapshot: Snapshot, trailing_entries: u64, disk: &mut Disk) {
        let upto = snapshot
            .get_metadata()
            .index
            .saturating_sub(trailing_entries);
        self.log.retain(|entry| entry.index >= upto);
        self.write_bounds(disk);
        disk.write("snapshot", encode(&snapshot));
        self.snapshot = snapshot;
    }

    fn write_bounds(&self, disk: &mut Disk) {
        disk.write("bounds", [self.log[0].index, self.last().index].into());
    }

    fn position(&self, index: u64) -> Result<usize> {
        let offset = index.checked_sub(self.log[0].index);
        Ok(offset.ok_or(StorageError::Compacted)? as usize)
    }
}

fn key_of(index: u64) -> String {
    format!("entry {index}")
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        let members = self.snapshot.get_metadata().get_conf_state();
        Ok(RaftState::new(self.state.clone(), members.clone()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        let mut entries = self.log[self.position(low - 1)? + 1..self.position(high)?].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        let entry = self.log.get(self.position(index)?);
        Ok(entry.ok_or(StorageError::Unavailable)?.term)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.log[0].index + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last().index)
    }

    fn snapshot(&self, request_index: u64, _to: u64) -> Result<Snapshot> {
        if self.snapshot.get_metadata().index < request_index {
            self.requested_index.set(request_index);
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        Ok(self.snapshot.clone())
    }
}
