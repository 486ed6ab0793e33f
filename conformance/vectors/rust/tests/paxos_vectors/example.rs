//! A small Multi-Paxos that stands in for your implementation. Single-decree Paxos uses slot 1 only.

use std::collections::{BTreeMap, HashMap, HashSet};

pub type Ballot = u64;
pub type Slot = u64;

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub slot: Slot,
    pub ballot: Ballot,
    pub value: String,
}

#[derive(Clone)]
pub struct Promise {
    pub ballot: Ballot,
    pub votes: Vec<Proposal>,
    /// The first slot that the leader asked about, if it named one.
    pub from: Option<Slot>,
    /// The number of slots that the acceptor has discarded.
    pub trimmed: Slot,
}

#[derive(Clone)]
pub enum Message {
    Prepare { ballot: Ballot, from: Option<Slot> },
    Promise(Promise),
    Accept(Proposal),
    Accepted(Proposal),
    Nack { promised: Ballot },
    Decided { slot: Slot, value: String },
}

#[derive(Clone, Default)]
struct AcceptorState {
    promised: Ballot,
    votes: BTreeMap<Slot, Proposal>,
    trimmed: Slot,
}

#[derive(Default)]
pub struct Acceptor {
    memory: AcceptorState,
    storage: AcceptorState,
    decisions: HashMap<Slot, String>,
    /// Replies wait here until the state that they announce is in stable storage.
    outbox: Vec<Message>,
}

impl Acceptor {
    pub fn receive(&mut self, message: Message) {
        let (state, decisions) = (&mut self.memory, &self.decisions);
        self.outbox.push(match message {
            Message::Prepare { ballot, from } if ballot >= state.promised => {
                state.promised = ballot;
                let votes = state.votes.range(from.unwrap_or(1)..);
                Message::Promise(Promise {
                    ballot,
                    votes: votes.map(|(_, vote)| vote.clone()).collect(),
                    from,
                    trimmed: state.trimmed,
                })
            }
            Message::Accept(Proposal { slot, .. }) if decisions.contains_key(&slot) => {
                let value = decisions[&slot].clone();
                Message::Decided { slot, value }
            }
            Message::Accept(vote) if vote.ballot >= state.promised && vote.slot > state.trimmed => {
                state.promised = vote.ballot;
                state.votes.insert(vote.slot, vote.clone());
                Message::Accepted(vote)
            }
            _ => Message::Nack {
                promised: state.promised,
            },
        });
    }

    /// Keeps the slot's vote, because a later leader must still hear of the value in phase 1.
    pub fn learn(&mut self, slot: Slot, value: String) {
        self.decisions.insert(slot, value);
    }

    /// Discards the slots up to `upto`, which must be chosen.
    pub fn trim(&mut self, upto: Slot) {
        self.memory.trimmed = self.memory.trimmed.max(upto);
        self.memory.votes.retain(|&slot, _| slot > upto);
    }

    /// Completes the pending writes, and returns the replies that waited for them.
    pub fn flush(&mut self) -> Vec<Message> {
        self.storage = self.memory.clone();
        std::mem::take(&mut self.outbox)
    }

    pub fn restart(&mut self) {
        self.memory = self.storage.clone();
        self.decisions.clear();
        self.outbox.clear();
    }
}

#[derive(Default)]
pub struct Learner {
    quorum: usize,
    voters: HashMap<Proposal, HashSet<String>>,
}

impl Learner {
    pub fn new(quorum: usize) -> Self {
        let voters = HashMap::new();
        Self { quorum, voters }
    }

    pub fn receive(&mut self, sender: &str, message: Message) -> Vec<Message> {
        if let Message::Accepted(vote) = message {
            let voters = self.voters.entry(vote.clone()).or_default();
            if voters.insert(sender.into()) && voters.len() == self.quorum {
                let Proposal { slot, value, .. } = vote;
                return vec![Message::Decided { slot, value }];
            }
        }
        Vec::new()
    }

    pub fn restart(&mut self) {
        self.voters.clear();
    }
}

#[derive(Clone, Default)]
pub struct LeaderConfig {
    pub quorum: usize,
    /// The leader owns the multiples of this number.
    pub ballot_step: Ballot,
    pub last_slot: Slot,
    /// The value that fills gaps in the replicated log.
    pub noop: String,
}

#[derive(Default)]
enum Phase {
    #[default]
    Idle,
    Preparing(HashMap<String, Promise>),
    Leading {
        next_slot: Slot,
    },
}

#[derive(Default)]
pub struct Leader {
    config: LeaderConfig,
    /// The only field in stable storage. A leader must not reuse a ballot after a restart.
    ballot: Ballot,
    rival_ballot: Ballot,
    phase: Phase,
    /// The values that clients have requested and that are not known to be chosen.
    requests: Vec<String>,
    learner: Learner,
}

impl Leader {
    pub fn new(config: LeaderConfig) -> Self {
        Self {
            learner: Learner::new(config.quorum),
            config,
            ..Self::default()
        }
    }

    pub fn request(&mut self, value: String) -> Vec<Message> {
        self.requests.push(value.clone());
        match self.phase {
            Phase::Idle => self.open_ballot(),
            _ => self.propose(vec![value]),
        }
    }

    pub fn open_ballot(&mut self) -> Vec<Message> {
        let step = self.config.ballot_step;
        let ballot = (self.ballot.max(self.rival_ballot) / step + 1) * step;
        self.ballot = ballot;
        self.phase = Phase::Preparing(HashMap::new());
        vec![Message::Prepare { ballot, from: None }]
    }

    pub fn receive(&mut self, sender: &str, message: Message) -> Vec<Message> {
        match (message, &mut self.phase) {
            (Message::Promise(promise), Phase::Preparing(promises))
                if promise.ballot == self.ballot =>
            {
                promises.insert(sender.into(), promise);
                if promises.len() == self.config.quorum {
                    let quorum = promises.drain().map(|(_, promise)| promise).collect();
                    return self.lead(quorum);
                }
            }
            (Message::Nack { promised }, _) => self.rival_ballot = self.rival_ballot.max(promised),
            (message, _) => {
                let decisions = self.learner.receive(sender, message);
                if let [Message::Decided { value, .. }] = &decisions[..] {
                    self.requests.retain(|request| request != value);
                }
                return decisions;
            }
        }
        Vec::new()
    }

    pub fn restart(&mut self) {
        *self = Self {
            ballot: self.ballot,
            ..Self::new(self.config.clone())
        };
    }

    /// Adopts the highest reported vote of each slot, fills the gaps, and appends the requests.
    fn lead(&mut self, quorum: Vec<Promise>) -> Vec<Message> {
        // A promise says nothing about the slots that its acceptor has trimmed.
        let trimmed = quorum.iter().map(|promise| promise.trimmed).max();
        let next_slot = trimmed.unwrap_or(0) + 1;
        let votes = || quorum.iter().flat_map(|promise| &promise.votes);
        let value_of = |slot| {
            let in_slot = votes().filter(|vote| vote.slot == slot);
            let highest = in_slot.max_by_key(|vote| vote.ballot);
            highest
                .map_or(&self.config.noop, |vote| &vote.value)
                .clone()
        };
        let last_voted_slot = votes().map(|vote| vote.slot).max().unwrap_or(0);
        let adopted: Vec<String> = (next_slot..=last_voted_slot).map(value_of).collect();
        let requests = self
            .requests
            .iter()
            .filter(|value| !adopted.contains(value));
        let values = adopted.iter().chain(requests).cloned().collect();
        self.phase = Phase::Leading { next_slot };
        self.propose(values)
    }

    /// Proposes the values in the next free slots, if phase 1 is complete.
    fn propose(&mut self, values: Vec<String>) -> Vec<Message> {
        let Phase::Leading { next_slot } = &mut self.phase else {
            return Vec::new();
        };
        let free_slots = *next_slot..=self.config.last_slot;
        *next_slot += values.len() as Slot;
        let ballot = self.ballot;
        let accept = |(slot, value)| {
            Message::Accept(Proposal {
                slot,
                ballot,
                value,
            })
        };
        free_slots.zip(values).map(accept).collect()
    }
}

/// Leader and acceptor in one. Its methods return only the messages for other nodes.
pub struct ColocatedNode {
    name: String,
    leader: Leader,
    acceptor: Acceptor,
}

impl ColocatedNode {
    pub fn new(name: String, config: LeaderConfig) -> Self {
        Self {
            name,
            leader: Leader::new(config),
            acceptor: Acceptor::default(),
        }
    }

    pub fn request(&mut self, value: String) -> Vec<Message> {
        self.run_leader(|leader| leader.request(value))
    }

    pub fn open_ballot(&mut self) -> Vec<Message> {
        self.run_leader(Leader::open_ballot)
    }

    pub fn receive(&mut self, sender: &str, message: Message) -> Vec<Message> {
        if let Message::Prepare { .. } | Message::Accept(_) = message {
            self.acceptor.receive(message);
            return self.acceptor.flush();
        }
        self.run_leader(|leader| leader.receive(sender, message))
    }

    pub fn restart(&mut self) {
        self.leader.restart();
        self.acceptor.restart();
    }

    /// The node's own promise or vote counts only if its acceptor grants and stores it.
    fn run_leader(&mut self, step: impl FnOnce(&mut Leader) -> Vec<Message>) -> Vec<Message> {
        // The acceptor would refuse a new ballot below its promise.
        self.leader.rival_ballot = self.leader.rival_ballot.max(self.acceptor.memory.promised);
        let mut sent = step(&mut self.leader);
        for message in &sent {
            if let Message::Prepare { .. } | Message::Accept(_) = message {
                self.acceptor.receive(message.clone());
            }
        }
        let name = self.name.clone();
        for own_reply in self.acceptor.flush() {
            sent.extend(self.receive(&name, own_reply));
        }
        sent
    }
}
