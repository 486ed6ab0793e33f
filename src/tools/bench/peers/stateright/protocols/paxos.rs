//! Single-decree Paxos with an explicit set of messages. It has the same states and steps as
//! `../../models/paxos.ts`.
use stateright::{Model, Property};
use std::collections::BTreeSet;

type Ballot = u8;
type Value = u8;
type AcceptorId = u8;

/// Votes are ordered by ballot.
#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
pub struct Vote {
    ballot: Ballot,
    value: Value,
}

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, AcceptorId, Option<Vote>),
    Accept(Ballot, Value),
    Voted(Ballot, AcceptorId, Value),
}
use Message::{Accept, Prepare, Promise, Voted};

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq)]
struct Acceptor {
    promised: Ballot,
    last_vote: Option<Vote>,
}

#[derive(Clone, Debug, Hash, PartialEq)]
pub struct Cluster {
    acceptors: Vec<Acceptor>,
    messages: BTreeSet<Message>,
}

pub struct Paxos {
    pub acceptors: u8,
    pub ballots: u8,
    pub values: u8,
}

impl Paxos {
    fn is_quorum(&self, count: usize) -> bool {
        2 * count > usize::from(self.acceptors)
    }

    /// Adds the messages that the leader of the ballot can send.
    fn lead(&self, ballot: Ballot, messages: &BTreeSet<Message>, sends: &mut Vec<Message>) {
        if !messages.contains(&Prepare(ballot)) {
            sends.push(Prepare(ballot));
            return;
        }
        if (0..self.values).any(|value| messages.contains(&Accept(ballot, value))) {
            return;
        }
        let reports: Vec<Option<Vote>> = messages
            .iter()
            .filter_map(|message| match *message {
                Promise(promised, _, last_vote) if promised == ballot => Some(last_vote),
                _ => None,
            })
            .collect();
        // A value is safe if the highest vote that some quorum reports is for it, or is absent.
        let is_safe = |value: &Value| {
            reports.iter().any(|highest| {
                highest.is_none_or(|vote| vote.value == *value)
                    && self.is_quorum(reports.iter().filter(|report| *report <= highest).count())
            })
        };
        let safe_values = (0..self.values).filter(is_safe);
        sends.extend(safe_values.map(|value| Accept(ballot, value)));
    }

    fn agrees(&self, cluster: &Cluster) -> bool {
        let votes: Vec<Vote> = cluster
            .messages
            .iter()
            .filter_map(|message| match *message {
                Voted(ballot, _, value) => Some(Vote { ballot, value }),
                _ => None,
            })
            .collect();
        let mut chosen = votes
            .iter()
            .filter(|vote| self.is_quorum(votes.iter().filter(|other| other == vote).count()));
        chosen
            .next()
            .is_none_or(|first| chosen.all(|vote| vote.value == first.value))
    }
}

impl Model for Paxos {
    type State = Cluster;
    /// Each step sends one message, which identifies the step.
    type Action = Message;

    fn init_states(&self) -> Vec<Cluster> {
        vec![Cluster {
            acceptors: vec![Acceptor::default(); usize::from(self.acceptors)],
            messages: BTreeSet::new(),
        }]
    }

    fn actions(&self, cluster: &Cluster, sends: &mut Vec<Message>) {
        for ballot in 1..=self.ballots {
            self.lead(ballot, &cluster.messages, sends);
        }
        for message in &cluster.messages {
            for (id, acceptor) in cluster.acceptors.iter().enumerate() {
                match *message {
                    Prepare(ballot) if ballot > acceptor.promised => {
                        sends.push(Promise(ballot, id as AcceptorId, acceptor.last_vote))
                    }
                    Accept(ballot, value) if ballot >= acceptor.promised => {
                        sends.push(Voted(ballot, id as AcceptorId, value))
                    }
                    _ => {}
                }
            }
        }
    }

    fn next_state(&self, cluster: &Cluster, sent: Message) -> Option<Cluster> {
        let mut next = cluster.clone();
        match sent {
            Promise(ballot, id, _) => next.acceptors[usize::from(id)].promised = ballot,
            Voted(ballot, id, value) => {
                next.acceptors[usize::from(id)] = Acceptor {
                    promised: ballot,
                    last_vote: Some(Vote { ballot, value }),
                }
            }
            Prepare(_) | Accept(..) => {}
        }
        next.messages.insert(sent);
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("Agreement", Paxos::agrees)]
    }
}
