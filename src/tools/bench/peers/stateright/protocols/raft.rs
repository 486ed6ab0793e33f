//! Raft among three peers. Unless it is folded, it has the same states as `../../models/raft.ts`.
use stateright::{Model, Property};

const SERVERS: u8 = 3;
pub const MAX_ENTRIES: u8 = 4;

/// The term of each entry, and then zeros.
#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Log([u8; MAX_ENTRIES as usize]);

impl Log {
    fn entries(&self) -> impl Iterator<Item = u8> {
        self.0.into_iter().take_while(|&term| term > 0)
    }

    fn length(&self) -> u8 {
        self.entries().count() as u8
    }

    fn last_term(&self) -> u8 {
        self.entries().last().unwrap_or(0)
    }

    /// Whether the other log has this log's entries, up to the first `count`.
    fn matches(&self, other: &Log, count: u8) -> bool {
        let mut pairs = self.entries().zip(other.0).take(usize::from(count));
        pairs.all(|(ours, theirs)| ours == theirs)
    }
}

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
enum Body {
    AskVote { last: u8, length: u8 },
    Vote,
    Append { log: Log, commit: u8 },
    Appended { length: u8 },
    Refusal,
}
use Body::{Append, Appended, AskVote, Refusal, Vote};

/// The receiver of a broadcast, which is stored once.
const OTHERS: u8 = u8::MAX;

#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Message {
    from: u8,
    to: u8,
    term: u8,
    body: Body,
}

/// Among three servers one vote elects a candidate, so it need not remember any.
#[derive(Clone, Copy, Debug, Default, Hash, PartialEq)]
#[repr(u8)]
enum Role {
    #[default]
    Follower,
    Candidate,
    /// The length of log that each follower has acknowledged.
    Leader([u8; SERVERS as usize]),
}
use Role::{Candidate, Follower, Leader};

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq)]
struct Server {
    term: u8,
    voted_for: Option<u8>,
    log: Log,
    commit: u8,
    role: Role,
}

impl Server {
    fn is_leader(&self) -> bool {
        matches!(self.role, Leader(_))
    }

    fn message(&self, from: u8, to: u8, body: Body) -> Message {
        let term = self.term;
        Message {
            from,
            to,
            term,
            body,
        }
    }

    fn heartbeat(&self, from: u8, to: u8) -> Message {
        let (log, commit) = (self.log, self.commit);
        self.message(from, to, Append { log, commit })
    }
}

#[derive(Clone, Debug, Default, Hash, PartialEq)]
pub struct Cluster {
    servers: [Server; SERVERS as usize],
    /// Every message sent so far, sorted. A vector is quicker to copy than a `BTreeSet`.
    messages: Vec<Message>,
}

impl Cluster {
    fn send(&mut self, message: Message) {
        if let Err(index) = self.messages.binary_search(&message) {
            self.messages.insert(index, message);
        }
    }

    fn all_pairs(&self, holds: impl Fn(&Server, &Server) -> bool) -> bool {
        let mut servers = self.servers.iter().enumerate();
        servers.all(|(index, a)| self.servers[..index].iter().all(|b| holds(a, b)))
    }
}

/// A server, its new state, and the message that it sends.
#[derive(Clone, Debug, PartialEq)]
pub struct Step(u8, Server, Option<Message>);

pub struct Raft {
    pub terms: u8,
    pub entries: u8,
    /// A leader sends its heartbeats in the step that changes its state, not in steps of their own.
    pub is_folded: bool,
    /// The planted bug: a server also votes for a candidate whose log is behind its own.
    pub elects_stale: bool,
}

impl Raft {
    /// Updates the server, and returns its reply.
    fn receive(&self, server: &mut Server, message: Message) -> Option<Body> {
        let Message {
            from, term, body, ..
        } = message;
        if term < server.term {
            return matches!(body, AskVote { .. } | Append { .. }).then_some(Refusal);
        }
        if term > server.term {
            (server.term, server.voted_for, server.role) = (term, None, Follower);
        }
        match (body, &mut server.role) {
            (AskVote { last, length }, _) if server.voted_for.is_none() => {
                let is_up_to_date = (last, length) >= (server.log.last_term(), server.log.length());
                if is_up_to_date || self.elects_stale {
                    server.voted_for = Some(from);
                    return Some(Vote);
                }
            }
            (Vote, Candidate) => server.role = Leader(Default::default()),
            (Append { log, commit }, _) => {
                let length = log.length();
                if !log.matches(&server.log, length) {
                    server.log = log;
                }
                server.commit = server.commit.max(commit);
                server.role = Follower;
                return Some(Appended { length });
            }
            (Appended { length }, Leader(matched)) if length > matched[usize::from(from)] => {
                matched[usize::from(from)] = length;
                // The leader and this follower are a quorum.
                if server.log.0[usize::from(length - 1)] == term {
                    server.commit = server.commit.max(length);
                }
            }
            _ => {}
        }
        None
    }
}

impl Model for Raft {
    type State = Cluster;
    type Action = Step;

    fn init_states(&self) -> Vec<Cluster> {
        vec![Cluster::default()]
    }

    fn actions(&self, cluster: &Cluster, steps: &mut Vec<Step>) {
        let is_new = |message: &Message| cluster.messages.binary_search(message).is_err();
        for (id, server) in (0..).zip(cluster.servers) {
            let length = server.log.length();
            if !server.is_leader() && server.term < self.terms {
                let mut next = server;
                (next.term, next.voted_for, next.role) = (server.term + 1, Some(id), Candidate);
                let last = server.log.last_term();
                let request = next.message(id, OTHERS, AskVote { last, length });
                steps.push(Step(id, next, Some(request)));
            }
            if server.is_leader() && length < self.entries {
                let mut next = server;
                next.log.0[usize::from(length)] = server.term;
                steps.push(Step(id, next, None));
            }
            if server.is_leader() && !self.is_folded {
                let followers = (0..SERVERS).filter(|&to| to != id);
                let heartbeats = followers.map(|to| server.heartbeat(id, to)).filter(is_new);
                steps.extend(heartbeats.map(|heartbeat| Step(id, server, Some(heartbeat))));
            }
            for &message in &cluster.messages {
                if message.to == id || (message.to == OTHERS && message.from != id) {
                    let mut next = server;
                    let body = self.receive(&mut next, message);
                    let reply = body.map(|body| next.message(id, message.from, body));
                    // Leave out the steps that change nothing, to save copying and hashing a state.
                    if next != server || reply.as_ref().is_some_and(is_new) {
                        steps.push(Step(id, next, reply));
                    }
                }
            }
        }
    }

    fn next_state(&self, cluster: &Cluster, Step(id, server, sent): Step) -> Option<Cluster> {
        let heartbeat =
            (self.is_folded && server.is_leader()).then(|| server.heartbeat(id, OTHERS));
        let mut next = Cluster {
            servers: cluster.servers,
            messages: Vec::with_capacity(cluster.messages.len() + 2),
        };
        next.servers[usize::from(id)] = server;
        next.messages.extend_from_slice(&cluster.messages);
        for message in sent.into_iter().chain(heartbeat) {
            next.send(message);
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("OneLeader", |_, cluster: &Cluster| {
                cluster.all_pairs(|a, b| a.term != b.term || !a.is_leader() || !b.is_leader())
            }),
            Property::always("Agreement", |_, cluster: &Cluster| {
                cluster.all_pairs(|a, b| a.log.matches(&b.log, a.commit.min(b.commit)))
            }),
        ]
    }
}
