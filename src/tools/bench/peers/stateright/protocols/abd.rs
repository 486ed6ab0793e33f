//! The register of `docs/examples/abd-register.ts` on reliable FIFO channels, with two clients that
//! each write and then read. Stateright's tester keeps the history, so the states differ from ours.
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};
use stateright::{Model, Property};

const CLIENTS: u8 = 2;
const OPERATIONS: u8 = 2;
const WRITE: u8 = 0;

/// Ordered by version, and then by writer. Each client writes its own number.
#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    version: u8,
    writer: Option<u8>,
}

#[derive(Clone, Copy, Debug, Hash, PartialEq)]
struct Message {
    operation: u8,
    is_second_phase: bool,
    entry: Entry,
}

#[derive(Clone, Copy, Debug, Hash, PartialEq)]
struct Call {
    is_second_phase: bool,
    replies: u8,
    entry: Entry,
}

#[derive(Clone, Debug, Hash, PartialEq)]
struct Client {
    done: u8,
    call: Option<Call>,
    /// One channel for each replica.
    requests: Vec<Vec<Message>>,
    replies: Vec<Vec<Message>>,
}

impl Client {
    fn ask(&mut self, is_second_phase: bool, entry: Entry) {
        self.call = Some(Call {
            is_second_phase,
            replies: 0,
            entry,
        });
        for channel in &mut self.requests {
            channel.push(Message {
                operation: self.done,
                is_second_phase,
                entry,
            });
        }
    }
}

#[derive(Clone, Debug, Hash, PartialEq)]
pub struct Cluster {
    clients: Vec<Client>,
    replicas: Vec<Entry>,
    history: LinearizabilityTester<u8, Register<Option<u8>>>,
}

impl Cluster {
    fn invoke(&mut self, id: u8) {
        let client = &mut self.clients[usize::from(id)];
        let operation = match client.done {
            WRITE => RegisterOp::Write(Some(id)),
            _ => RegisterOp::Read,
        };
        client.ask(false, Entry::default());
        self.history
            .on_invoke(id, operation)
            .expect("one open call");
    }

    fn answer(&mut self, id: u8, replica: usize) {
        let client = &mut self.clients[usize::from(id)];
        let request = client.requests[replica].remove(0);
        let stored = &mut self.replicas[replica];
        *stored = request.entry.max(*stored);
        let entry = match request.is_second_phase {
            true => Entry::default(),
            false => *stored,
        };
        client.replies[replica].push(Message { entry, ..request });
    }

    fn hear(&mut self, id: u8, replica: usize) {
        let client = &mut self.clients[usize::from(id)];
        let reply = client.replies[replica].remove(0);
        let Some(call) = &mut client.call else { return };
        if reply.operation != client.done || reply.is_second_phase != call.is_second_phase {
            return;
        }
        call.replies |= 1 << replica;
        call.entry = call.entry.max(reply.entry);
        if 2 * call.replies.count_ones() as usize <= self.replicas.len() {
            return;
        }
        let entry = call.entry;
        let result = match (call.is_second_phase, client.done) {
            (false, WRITE) => {
                let (version, writer) = (entry.version + 1, Some(id));
                return client.ask(true, Entry { version, writer });
            }
            (false, _) => return client.ask(true, entry),
            (true, WRITE) => RegisterRet::WriteOk,
            (true, _) => RegisterRet::ReadOk(entry.writer),
        };
        client.call = None;
        client.done += 1;
        self.history.on_return(id, result).expect("an open call");
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    Invoke(u8),
    Answer(u8, usize),
    Hear(u8, usize),
}

pub struct AbdRegister {
    pub replicas: u8,
}

impl Model for AbdRegister {
    type State = Cluster;
    type Action = Step;

    fn init_states(&self) -> Vec<Cluster> {
        let replicas = usize::from(self.replicas);
        let client = Client {
            done: 0,
            call: None,
            requests: vec![vec![]; replicas],
            replies: vec![vec![]; replicas],
        };
        vec![Cluster {
            clients: vec![client; usize::from(CLIENTS)],
            replicas: vec![Entry::default(); replicas],
            history: LinearizabilityTester::new(Register(None)),
        }]
    }

    fn actions(&self, state: &Cluster, steps: &mut Vec<Step>) {
        for (id, client) in (0..).zip(&state.clients) {
            if client.call.is_none() && client.done < OPERATIONS {
                steps.push(Step::Invoke(id));
            }
            for replica in 0..state.replicas.len() {
                if !client.requests[replica].is_empty() {
                    steps.push(Step::Answer(id, replica));
                }
                if !client.replies[replica].is_empty() {
                    steps.push(Step::Hear(id, replica));
                }
            }
        }
    }

    fn next_state(&self, state: &Cluster, step: Step) -> Option<Cluster> {
        let mut next = state.clone();
        match step {
            Step::Invoke(id) => next.invoke(id),
            Step::Answer(id, replica) => next.answer(id, replica),
            Step::Hear(id, replica) => next.hear(id, replica),
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("Linearizable", |_, state: &Cluster| {
            state.history.is_consistent()
        })]
    }
}
