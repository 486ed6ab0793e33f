//! Paxos Commit. It has the same states as `docs/examples/paxos-commit.ts`.
use stateright::{Model, Property};
use std::collections::BTreeSet;

const ACCEPTORS: u8 = 3;

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    Working,
    Prepared,
    Committed,
    Aborted,
}
use Status::{Aborted, Committed, Prepared, Working};

/// A ballot and a value.
type Vote = Option<(u8, Status)>;
/// An instance and a ballot.
type Round = (u8, u8);

/// The last field of a reply is the acceptor that sent it.
#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
pub enum Message {
    Phase1a(Round),
    Phase1b(Round, Vote, u8),
    Phase2a(Round, Status),
    Phase2b(Round, Status, u8),
    Outcome(Status),
}
use Message::{Outcome, Phase1a, Phase1b, Phase2a, Phase2b};

#[derive(Clone, Debug, Hash, PartialEq)]
pub struct Transaction {
    managers: Vec<Status>,
    /// The promise and the vote, by instance and acceptor.
    acceptors: Vec<[(u8, Vote); ACCEPTORS as usize]>,
    messages: BTreeSet<Message>,
}

impl Transaction {
    fn acceptor(&self, instance: u8, id: u8) -> (u8, Vote) {
        self.acceptors[usize::from(instance)][usize::from(id)]
    }

    fn is_chosen_in(&self, round: Round, value: Status) -> bool {
        let votes = Phase2b(round, value, 0)..Phase2b(round, value, ACCEPTORS);
        self.messages.range(votes).count() >= 2
    }

    /// Reports are sorted, so each one but the first is the highest of some quorum of two.
    fn proposable_values(&self, round: Round) -> impl Iterator<Item = Status> + '_ {
        let reports = self
            .messages
            .iter()
            .filter_map(move |message| match *message {
                Phase1b(other, vote, _) if other == round => Some(vote),
                _ => None,
            });
        reports
            .skip(1)
            .map(|vote| vote.map_or(Aborted, |(_, value)| value))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    Send(Message),
    Learn(usize, Status),
}

pub struct PaxosCommit {
    pub managers: u8,
    pub ballots: u8,
}

impl Model for PaxosCommit {
    type State = Transaction;
    type Action = Step;

    fn init_states(&self) -> Vec<Transaction> {
        vec![Transaction {
            managers: vec![Working; self.managers.into()],
            acceptors: vec![Default::default(); self.managers.into()],
            messages: BTreeSet::new(),
        }]
    }

    fn actions(&self, state: &Transaction, steps: &mut Vec<Step>) {
        let is_sent = |message| state.messages.contains(&message);
        for outcome in [Committed, Aborted] {
            for (id, &status) in state.managers.iter().enumerate() {
                if status != outcome && is_sent(Outcome(outcome)) {
                    steps.push(Step::Learn(id, outcome));
                }
            }
        }
        let mut send = |message| {
            if !is_sent(message) {
                steps.push(Step::Send(message));
            }
        };
        for instance in 0..self.managers {
            if state.managers[usize::from(instance)] == Working {
                send(Phase2a((instance, 0), Prepared));
                send(Phase2a((instance, 0), Aborted));
            }
            for round in (1..self.ballots).map(|ballot| (instance, ballot)) {
                send(Phase1a(round));
                if !is_sent(Phase2a(round, Prepared)) && !is_sent(Phase2a(round, Aborted)) {
                    for value in state.proposable_values(round) {
                        send(Phase2a(round, value));
                    }
                }
            }
        }
        let is_chosen = |instance, value| {
            (0..self.ballots).any(|ballot| state.is_chosen_in((instance, ballot), value))
        };
        if (0..self.managers).all(|instance| is_chosen(instance, Prepared)) {
            send(Outcome(Committed));
        }
        if (0..self.managers).any(|instance| is_chosen(instance, Aborted)) {
            send(Outcome(Aborted));
        }
        for &message in &state.messages {
            let (Phase1a(round) | Phase2a(round, _)) = message else {
                continue;
            };
            let (instance, ballot) = round;
            for id in 0..ACCEPTORS {
                let (promised, vote) = state.acceptor(instance, id);
                match message {
                    Phase1a(_) if ballot > promised => send(Phase1b(round, vote, id)),
                    Phase2a(_, value) if ballot >= promised => send(Phase2b(round, value, id)),
                    _ => {}
                }
            }
        }
    }

    fn next_state(&self, state: &Transaction, step: Step) -> Option<Transaction> {
        let mut next = state.clone();
        match step {
            Step::Learn(id, outcome) => next.managers[id] = outcome,
            Step::Send(message) => {
                next.messages.insert(message);
                let mut store = |(instance, ballot): Round, id: u8, vote| {
                    next.acceptors[usize::from(instance)][usize::from(id)] = (ballot, vote);
                };
                match message {
                    Phase1b(round, vote, id) => store(round, id, vote),
                    Phase2b(round, value, id) => store(round, id, Some((round.1, value))),
                    Phase2a((instance, 0), value) => next.managers[usize::from(instance)] = value,
                    _ => {}
                }
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("Consistent", |_, state: &Transaction| {
            !(state.managers.contains(&Committed) && state.managers.contains(&Aborted))
        })]
    }
}
