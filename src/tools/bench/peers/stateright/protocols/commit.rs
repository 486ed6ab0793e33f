//! Two-phase commit. It has the same states and steps as `../../models/commit.ts`.
use stateright::{Model, Property};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    Open,
    Ready,
    Committed,
    Aborted,
}
use Phase::{Aborted, Committed, Open, Ready};

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Message {
    Outcome(Phase),
    IsReady(u8),
}
use Message::{IsReady, Outcome};

#[derive(Clone, Debug, Hash, PartialEq)]
pub struct Transaction {
    coordinator: Phase,
    /// For each member, whether the coordinator has received its `IsReady` message.
    ready: Vec<bool>,
    members: Vec<Phase>,
    messages: BTreeSet<Message>,
}

impl Transaction {
    fn is_atomic(&self) -> bool {
        !(self.members.contains(&Committed) && self.members.contains(&Aborted))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    CoordinatorDecides(Phase),
    CoordinatorCounts(usize),
    MemberEnters(usize, Phase),
}
use Step::{CoordinatorCounts, CoordinatorDecides, MemberEnters};

pub struct TwoPhaseCommit {
    pub members: u8,
}

impl Model for TwoPhaseCommit {
    type State = Transaction;
    type Action = Step;

    fn init_states(&self) -> Vec<Transaction> {
        let members = usize::from(self.members);
        vec![Transaction {
            coordinator: Open,
            ready: vec![false; members],
            members: vec![Open; members],
            messages: BTreeSet::new(),
        }]
    }

    fn actions(&self, state: &Transaction, steps: &mut Vec<Step>) {
        if state.coordinator == Open {
            steps.push(CoordinatorDecides(Aborted));
            if !state.ready.contains(&false) {
                steps.push(CoordinatorDecides(Committed));
            }
            for (id, &is_counted) in state.ready.iter().enumerate() {
                if !is_counted && state.messages.contains(&IsReady(id as u8)) {
                    steps.push(CoordinatorCounts(id));
                }
            }
        }
        for (id, &phase) in state.members.iter().enumerate() {
            if phase == Open {
                steps.extend([MemberEnters(id, Ready), MemberEnters(id, Aborted)]);
            }
            for outcome in [Committed, Aborted] {
                if phase != outcome && state.messages.contains(&Outcome(outcome)) {
                    steps.push(MemberEnters(id, outcome));
                }
            }
        }
    }

    fn next_state(&self, state: &Transaction, step: Step) -> Option<Transaction> {
        let mut next = state.clone();
        match step {
            CoordinatorDecides(outcome) => {
                next.coordinator = outcome;
                next.messages.insert(Outcome(outcome));
            }
            CoordinatorCounts(id) => next.ready[id] = true,
            MemberEnters(id, phase) => {
                next.members[id] = phase;
                if phase == Ready {
                    next.messages.insert(IsReady(id as u8));
                }
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("Atomic", |_, state: &Transaction| {
            state.is_atomic()
        })]
    }
}
