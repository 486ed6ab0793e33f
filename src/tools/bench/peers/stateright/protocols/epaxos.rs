//! One EPaxos instance with recovery. It has the same states as `docs/examples/epaxos.ts`.
use stateright::{Model, Property};
use std::collections::BTreeSet;

const REPLICAS: u8 = 3;
const COMMAND_LEADER: u8 = 0;
const KNOWS_CONFLICT: u8 = 2;

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Value {
    Noop,
    Independent,
    Dependent,
}
use Value::{Dependent, Independent, Noop};

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Status {
    Preaccepted,
    Accepted,
    Committed,
}
use Status::{Accepted, Committed, Preaccepted};

/// A status, a ballot and a value.
type Vote = Option<(Status, u8, Value)>;

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Body {
    Prepare,
    PrepareOk(Vote),
    Propose(Status, Value),
    PreacceptOk(Value),
    AcceptOk,
}
use Body::{AcceptOk, PreacceptOk, Prepare, PrepareOk, Propose};

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq)]
struct Replica {
    promised: u8,
    vote: Vote,
    /// The request to which the replica awaits a reply.
    request: Option<Body>,
}

#[derive(Clone, Debug, Default, Hash, PartialEq)]
pub struct Instance {
    replicas: [Replica; REPLICAS as usize],
    /// The sender, ballot and body. Only the ballot's owner awaits a reply, so no receiver is stored.
    messages: BTreeSet<(u8, u8, Body)>,
}

/// A replica's new state, and the message that it sends in its promised ballot.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome(Replica, Option<Body>);

fn request(promised: u8, vote: Vote, body: Body) -> Outcome {
    let request = Some(body);
    Outcome(
        Replica {
            promised,
            vote,
            request,
        },
        request,
    )
}

fn reply(promised: u8, vote: Vote, body: Option<Body>) -> Outcome {
    Outcome(
        Replica {
            promised,
            vote,
            request: None,
        },
        body,
    )
}

fn lead(ballot: u8, status: Status, value: Value) -> Outcome {
    request(
        ballot,
        Some((status, ballot, value)),
        Propose(status, value),
    )
}

fn seen_by(id: u8, value: Value) -> Value {
    if id == KNOWS_CONFLICT {
        Dependent
    } else {
        value
    }
}

impl Replica {
    fn committed(self) -> Option<Value> {
        let (status, _, value) = self.vote?;
        (status == Committed).then_some(value)
    }

    fn commit(self, value: Value) -> Outcome {
        let ballot = self.vote.map_or(0, |(_, ballot, _)| ballot);
        reply(self.promised, Some((Committed, ballot, value)), None)
    }

    fn recover(self, id: u8, from: u8, reported: Vote) -> Outcome {
        match self.vote.max(reported) {
            Some((Committed, _, value)) => self.commit(value),
            Some((Accepted, _, value)) => lead(self.promised, Accepted, value),
            Some(_) if id == COMMAND_LEADER || from == COMMAND_LEADER => {
                lead(self.promised, Preaccepted, seen_by(id, Independent))
            }
            _ => {
                let votes = self.vote.into_iter().chain(reported);
                let value = votes.map(|(_, _, value)| value).min();
                lead(self.promised, Accepted, value.unwrap_or(Noop))
            }
        }
    }

    fn receive(self, id: u8, (from, ballot, body): (u8, u8, Body)) -> Option<Outcome> {
        let has_accepted = matches!(self.vote, Some((Accepted, voted, _)) if voted == ballot);
        Some(match (body, self.request) {
            _ if from == id || ballot < self.promised => return None,
            (Prepare, _) if ballot > self.promised => {
                reply(ballot, self.vote, Some(PrepareOk(self.vote)))
            }
            _ if self.committed().is_some() => return None,
            (Propose(Preaccepted, value), _) if !has_accepted => {
                let value = seen_by(id, value);
                reply(
                    ballot,
                    Some((Preaccepted, ballot, value)),
                    Some(PreacceptOk(value)),
                )
            }
            (Propose(Accepted, value), _) => {
                reply(ballot, Some((Accepted, ballot, value)), Some(AcceptOk))
            }
            _ if ballot != self.promised => return None,
            (PrepareOk(reported), Some(Prepare)) => self.recover(id, from, reported),
            (PreacceptOk(Independent), Some(Propose(Preaccepted, value))) if ballot == 0 => {
                self.commit(value)
            }
            (PreacceptOk(value), Some(Propose(Preaccepted, _))) => lead(ballot, Accepted, value),
            (AcceptOk, Some(Propose(Accepted, value))) => self.commit(value),
            _ => return None,
        })
    }
}

pub struct EPaxos {
    pub recoveries: u8,
}

impl Model for EPaxos {
    type State = Instance;
    type Action = (u8, Outcome);

    fn init_states(&self) -> Vec<Instance> {
        vec![Instance::default()]
    }

    fn actions(&self, state: &Instance, steps: &mut Vec<Self::Action>) {
        for (id, replica) in (0..).zip(state.replicas) {
            if id == COMMAND_LEADER && replica == Replica::default() {
                steps.push((id, lead(0, Preaccepted, Independent)));
            }
            for ballot in replica.promised + 1..=self.recoveries {
                if 2 * ballot % REPLICAS == id && replica.committed().is_none() {
                    steps.push((id, request(ballot, replica.vote, Prepare)));
                }
            }
            for &message in &state.messages {
                match replica.receive(id, message) {
                    Some(outcome) if outcome.0 != replica => steps.push((id, outcome)),
                    _ => {}
                }
            }
        }
    }

    fn next_state(&self, state: &Instance, step: Self::Action) -> Option<Instance> {
        let (id, Outcome(replica, sent)) = step;
        let mut next = state.clone();
        next.replicas[usize::from(id)] = replica;
        next.messages
            .extend(sent.map(|body| (id, replica.promised, body)));
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("Consistency", |_, state: &Instance| {
            let committed = state.replicas.into_iter().filter_map(Replica::committed);
            committed.clone().min() == committed.max()
        })]
    }
}
