//! A storage that outlives its node, for both versions of the `Storage` trait.
use crate::{Command, Configuration, History};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::storage::{StopSign, Storage, StorageResult};
use std::{cell::RefCell, rc::Rc};

#[cfg(feature = "old-api")]
pub use {u64 as Index, u64 as Appended};
#[cfg(not(feature = "old-api"))]
pub type Index = usize;
#[cfg(not(feature = "old-api"))]
type Appended = ();

#[derive(Default)]
pub struct State {
    pub configuration: Option<Configuration>,
    pub log: Vec<Command>,
    /// Stays 0 before 0.2.3, where the library subtracts the trimmed entries itself.
    offset: Index,
    pub promise: Option<Ballot>,
    pub round: Option<Ballot>,
    decided: Index,
    compacted: Index,
    snapshot: Option<History>,
    pub stop_sign: Option<StopSign>,
}

#[derive(Clone, Default)]
pub struct Disk(pub Rc<RefCell<State>>);

impl Disk {
    pub fn length(&self) -> Index {
        let state = self.0.borrow();
        state.compacted + state.log.len() as Index + state.stop_sign.is_some() as Index
    }
    #[allow(clippy::unnecessary_cast)] // Before 0.2.3, an index is a u64.
    fn position(&self, index: Index) -> usize {
        (index - self.0.borrow().offset) as usize
    }
}

macro_rules! fields {
    ($($field:ident: $set:ident($input:ty), $get:ident -> $output:ty;)*) => {$(
        fn $set(&mut self, value: $input) -> StorageResult<()> {
            self.0.borrow_mut().$field = value.into();
            Ok(())
        }
        fn $get(&self) -> StorageResult<$output> { Ok(self.0.borrow().$field.clone()) }
    )*};
}

impl Storage<Command> for Disk {
    fields! {
        promise: set_promise(Ballot), get_promise -> Option<Ballot>;
        round: set_accepted_round(Ballot), get_accepted_round -> Option<Ballot>;
        decided: set_decided_idx(Index), get_decided_idx -> Index;
        compacted: set_compacted_idx(Index), get_compacted_idx -> Index;
        snapshot: set_snapshot(Option<History>), get_snapshot -> Option<History>;
        stop_sign: set_stopsign(Option<StopSign>), get_stopsign -> Option<StopSign>;
    }
    fn append_entry(&mut self, entry: Command) -> StorageResult<Appended> {
        self.append_entries(vec![entry])
    }
    fn append_entries(&mut self, entries: Vec<Command>) -> StorageResult<Appended> {
        self.0.borrow_mut().log.extend(entries);
        #[cfg(feature = "old-api")]
        return self.get_log_len();
        #[cfg(not(feature = "old-api"))]
        Ok(())
    }
    fn append_on_prefix(&mut self, from: Index, entries: Vec<Command>) -> StorageResult<Appended> {
        let kept = self.position(from);
        self.0.borrow_mut().log.truncate(kept);
        self.append_entries(entries)
    }
    fn get_entries(&self, from: Index, to: Index) -> StorageResult<Vec<Command>> {
        Ok(self
            .0
            .borrow()
            .log
            .get(self.position(from)..self.position(to))
            .unwrap_or_default()
            .into())
    }
    fn get_suffix(&self, from: Index) -> StorageResult<Vec<Command>> {
        Ok(self
            .0
            .borrow()
            .log
            .iter()
            .skip(self.position(from))
            .cloned()
            .collect())
    }
    fn get_log_len(&self) -> StorageResult<Index> {
        Ok(self.0.borrow().log.len() as Index)
    }
    fn trim(&mut self, upto: Index) -> StorageResult<()> {
        let rest = self.get_suffix(upto)?;
        let mut state = self.0.borrow_mut();
        (state.log, state.offset) = (rest, if cfg!(feature = "old-api") { 0 } else { upto });
        Ok(())
    }
    #[cfg(not(feature = "old-api"))]
    fn write_atomically(
        &mut self,
        operations: Vec<omnipaxos::storage::StorageOp<Command>>,
    ) -> StorageResult<()> {
        use omnipaxos::storage::StorageOp::*;
        operations
            .into_iter()
            .try_for_each(|operation| match operation {
                AppendEntry(entry) => self.append_entry(entry),
                AppendEntries(entries) => self.append_entries(entries),
                AppendOnPrefix(from, entries) => self.append_on_prefix(from, entries),
                SetPromise(ballot) => self.set_promise(ballot),
                SetDecidedIndex(index) => self.set_decided_idx(index),
                SetAcceptedRound(ballot) => self.set_accepted_round(ballot),
                SetCompactedIdx(index) => self.set_compacted_idx(index),
                Trim(index) => self.trim(index),
                SetStopsign(sign) => self.set_stopsign(sign),
                SetSnapshot(snapshot) => self.set_snapshot(snapshot),
            })
    }
}
