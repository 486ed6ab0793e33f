//! The library's election timeouts cannot be seeded, so each one that it draws is replaced by one
//! from the host. Drawing more often would separate candidates that the library leaves in step.
use crate::{host::Host, store::Store};
use raft::Raft;
use slog::{Drain, Logger, Never, OwnedKVList, Record};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// Only the library's log shows every draw, since the term, role and timeout may all stay the same.
#[derive(Clone, Default)]
pub struct TimeoutWatcher {
    has_drawn: Arc<AtomicBool>,
}

impl TimeoutWatcher {
    pub fn logger(&self) -> Logger {
        Logger::root(self.clone(), slog::o!())
    }

    /// The library reads its timeout only at the start of a tick, so call this before each one.
    pub fn replace_new_timeout(&self, raft: &mut Raft<Store>, host: &mut Host) {
        if self.has_drawn.swap(false, Relaxed) {
            let min_ticks = raft.election_timeout();
            raft.set_randomized_election_timeout(min_ticks + host.random() as usize % min_ticks);
        }
    }
}

impl Drain for TimeoutWatcher {
    type Ok = ();
    type Err = Never;

    fn log(&self, record: &Record, _: &OwnedKVList) -> Result<(), Never> {
        let text = record.msg().to_string();
        if text.starts_with("reset election timeout") {
            self.has_drawn.store(true, Relaxed);
        }
        Ok(())
    }
}
