//! Single-decree Paxos over UDP: an ordinary program, which knows nothing of paxcheck.
//!
//!     sample-node INDEX PORT PORT PORT
//!
//! Type a value to propose it. A node prints `decided VALUE` once it knows the decision.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::net::UdpSocket;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

const MIN_RETRY_MS: u64 = 500;

/// A ballot and its value. A refusal has the acceptor's promise in place of the ballot.
type Vote = (u64, String);

fn no_vote() -> Vote {
    (0, "-".into())
}

enum Input {
    Request(String),
    Message(String),
}

#[derive(Default)]
struct Attempt {
    ballot: u64,
    latest: Vote,
    promises: BTreeSet<usize>,
    votes: BTreeSet<usize>,
}

struct Node {
    index: usize,
    ports: Vec<u16>,
    socket: UdpSocket,
    state_file: String,
    promised: u64,
    last_ballot: u64,
    vote: Vote,
    own_value: Option<String>,
    highest_refusal: u64,
    attempt: Attempt,
}

impl Node {
    fn start(index: usize, ports: Vec<u16>) -> io::Result<Self> {
        let state_file = format!("sample-node-{index}.state");
        let stored = fs::read_to_string(&state_file).unwrap_or("0 0 0 -".into());
        let fields: Vec<&str> = stored.split(' ').collect();
        let number = |at: usize| fields[at].parse().expect("a stored ballot");
        Ok(Self {
            socket: UdpSocket::bind(("127.0.0.1", ports[index]))?,
            promised: number(0),
            last_ballot: number(1),
            vote: (number(2), fields[3].into()),
            own_value: None,
            highest_refusal: 0,
            attempt: Attempt::default(),
            index,
            ports,
            state_file,
        })
    }

    /// Whenever the power fails, the file holds the old state or the new one.
    fn store(&self) -> io::Result<()> {
        let (ballot, value) = &self.vote;
        let text = format!("{} {} {ballot} {value}", self.promised, self.last_ballot);
        let temporary = format!("{}.new", self.state_file);
        let mut file = File::create(&temporary)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        fs::rename(temporary, &self.state_file)?;
        // Until its folder is synced, a power failure can undo the rename.
        File::open(".")?.sync_all()
    }

    fn tell(&self, node: usize, kind: &str, ballot: u64, (voted, value): &Vote) {
        let line = format!("{kind} {} {ballot} {voted} {value}", self.index);
        let address = ("127.0.0.1", self.ports[node]);
        // A message may be lost anyway.
        let _ = self.socket.send_to(line.as_bytes(), address);
    }

    fn tell_all(&self, kind: &str, vote: &Vote) {
        for node in 0..self.ports.len() {
            self.tell(node, kind, self.attempt.ballot, vote);
        }
    }

    /// No two nodes, and no two starts of one node, use the same ballot.
    fn propose(&mut self) -> io::Result<()> {
        let count = self.ports.len() as u64;
        let highest = self.last_ballot.max(self.highest_refusal);
        self.last_ballot = (highest / count + 1) * count + self.index as u64;
        self.store()?;
        self.attempt = Attempt::default();
        self.attempt.ballot = self.last_ballot;
        self.tell_all("prepare", &no_vote());
        Ok(())
    }

    fn answer(&mut self, from: usize, ballot: u64, proposal: Option<Vote>) -> io::Result<()> {
        if ballot < self.promised {
            self.tell(from, "refusal", ballot, &(self.promised, "-".into()));
            return Ok(());
        }
        self.promised = ballot;
        let mut kind = "promise";
        if let Some(vote) = proposal {
            (self.vote, kind) = (vote, "accepted");
        }
        self.store()?;
        self.tell(from, kind, ballot, &self.vote);
        Ok(())
    }

    fn on_promise(&mut self, from: usize, vote: Vote) {
        let attempt = &mut self.attempt;
        attempt.latest = vote.max(attempt.latest.clone());
        if !attempt.promises.insert(from) || attempt.promises.len() != self.ports.len() / 2 + 1 {
            return;
        }
        let (voted, value) = attempt.latest.clone();
        let adopted = (voted > 0).then_some(value);
        if let Some(value) = adopted.or(self.own_value.clone()) {
            self.tell_all("accept", &(self.attempt.ballot, value));
        }
    }

    fn on_accepted(&mut self, from: usize, vote: Vote) {
        let votes = &mut self.attempt.votes;
        if votes.insert(from) && votes.len() == self.ports.len() / 2 + 1 {
            self.tell_all("decided", &vote);
        }
    }

    fn receive(&mut self, line: &str) -> io::Result<()> {
        let fields: Vec<&str> = line.split(' ').collect();
        let number = |at: usize| fields[at].parse::<u64>().expect("a number");
        let (from, ballot) = (number(1) as usize, number(2));
        let vote: Vote = (number(3), fields[4].into());
        let is_current = ballot == self.attempt.ballot;
        match fields[0] {
            "prepare" => self.answer(from, ballot, None)?,
            "accept" => self.answer(from, ballot, Some(vote))?,
            "promise" if is_current => self.on_promise(from, vote),
            "accepted" if is_current => self.on_accepted(from, vote),
            "refusal" => self.highest_refusal = self.highest_refusal.max(vote.0),
            "decided" => {
                println!("decided {}", vote.1);
                self.own_value = None;
            }
            _ => {}
        }
        Ok(())
    }
}

fn main() -> io::Result<()> {
    let mut numbers = std::env::args().skip(1).flat_map(|text| text.parse());
    let index: u16 = numbers.next().expect("an index and the ports");
    let mut node = Node::start(index.into(), numbers.collect())?;
    let (messages, inputs) = mpsc::channel();
    let (requests, socket) = (messages.clone(), node.socket.try_clone()?);
    thread::spawn(move || {
        for line in io::stdin().lines().map_while(Result::ok) {
            requests.send(Input::Request(line)).unwrap();
        }
    });
    thread::spawn(move || {
        let mut data = [0; 128];
        while let Ok(size) = socket.recv(&mut data) {
            let line = String::from_utf8_lossy(&data[..size]).into();
            messages.send(Input::Message(line)).unwrap();
        }
    });
    loop {
        let retry_ms = MIN_RETRY_MS + RandomState::new().hash_one(index) % MIN_RETRY_MS;
        let input = match node.own_value {
            Some(_) => inputs.recv_timeout(Duration::from_millis(retry_ms)),
            None => inputs.recv().map_err(RecvTimeoutError::from),
        };
        match input {
            Ok(Input::Message(line)) => node.receive(&line)?,
            Ok(Input::Request(value)) => {
                node.own_value = Some(value);
                node.propose()?;
            }
            Err(_) => node.propose()?,
        }
    }
}
