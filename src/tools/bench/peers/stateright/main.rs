//! The synod model, a log of several slots with one promise for all of them, or a register, for Stateright, packed by hand: a state is the set of messages sent, in one word.
//!
//! What acceptors remember, and what a promise reports, are functions of it. Bounds are constants, so that loops unroll. An action is the
//! state that it leads to, for Stateright wants both, and this is the cheapest way to give them.
use stateright::{Checker, Model, Property, Representative};

const fn bound(text: &str) -> usize {
    text.as_bytes()[0] as usize - b'0' as usize
}
const A: usize = bound(env!("SYNOD_ACCEPTORS"));
const B: usize = bound(env!("SYNOD_BALLOTS"));
const V: usize = bound(env!("SYNOD_VALUES"));
const S: usize = bound(env!("SYNOD_SLOTS"));
/// The "value" of a ballot is the ballot that its own was made from, or 0: see `model/register.ts`. Then V is B.
const REGISTER: bool = bound(env!("SYNOD_REGISTER")) == 1;

const MAJORITY: usize = A / 2 + 1;
/// Bits of one acceptor: a promise in each ballot, then for each slot a vote in each ballot.
const COLUMN: usize = (1 + S) * B;
const PREPARES: usize = A * COLUMN;
/// For each ballot in each slot so many bits: the value proposed, counted from 1, or 0.
const WIDTH: usize = if V <= 3 { 2 } else { 3 };
const VALUES: usize = PREPARES + B;
const BALLOTS: u64 = (1 << B) - 1;
const _: () = assert!(
    VALUES + WIDTH * B * S <= 64 && V <= 7,
    "these bounds do not fit into the word"
);

#[derive(Clone, Copy, Debug, Eq, Hash, PartialEq)]
struct State(u64);

/// One above the highest ballot, or 0.
fn above(ballots: u64) -> usize {
    (u64::BITS - ballots.leading_zeros()) as usize
}

impl State {
    fn promises(self, a: usize) -> u64 {
        self.0 >> (a * COLUMN) & BALLOTS
    }
    fn votes(self, a: usize, s: usize) -> u64 {
        self.0 >> (a * COLUMN + (1 + s) * B) & BALLOTS
    }
    fn value(self, b: usize, s: usize) -> usize {
        (self.0 >> (VALUES + WIDTH * (s * B + b)) & ((1 << WIDTH) - 1)) as usize
    }
    fn with(self, bits: u64, at: usize) -> State {
        State(self.0 | bits << at)
    }

    /// The values that the leader of b may propose in the slot, as bits: for each ballot, whether a quorum reports no vote above it.
    fn safe(self, b: usize, s: usize) -> u64 {
        let mut reporting = [0; B + 1];
        for a in (0..A).filter(|&a| self.promises(a) >> b & 1 == 1) {
            reporting[above(self.votes(a, s) & ((1 << b) - 1))] += 1;
        }
        let (mut safe, mut up_to) = (0, 0);
        for (c, &promises) in reporting.iter().enumerate().take(b + 1) {
            up_to += promises;
            if up_to >= MAJORITY {
                match c {
                    _ if REGISTER => safe |= u64::from(c == 0 || promises > 0) << c,
                    0 => safe = (1 << V) - 1,
                    _ if promises > 0 => safe |= 1 << (self.value(c - 1, s) - 1),
                    _ => {}
                }
            }
        }
        safe
    }

    fn is_chosen(self, b: usize, s: usize) -> bool {
        (0..A).filter(|&a| self.votes(a, s) >> b & 1 == 1).count() >= MAJORITY
    }

    /// No update is lost: what is made later is made from what is chosen, in however many steps.
    fn keeps(self) -> bool {
        (0..B).filter(|&b| self.is_chosen(b, 0)).all(|b| {
            (b + 1..B).filter(|&c| self.value(c, 0) != 0).all(|c| {
                let mut at = c + 1;
                while at > b + 1 {
                    at = self.value(at - 1, 0) - 1;
                }
                at == b + 1
            })
        })
    }

    fn agrees(self, s: usize) -> bool {
        let mut chosen = 0;
        for b in (0..B).filter(|&b| self.is_chosen(b, s)) {
            if chosen != 0 && chosen != self.value(b, s) {
                return false;
            }
            chosen = self.value(b, s);
        }
        true
    }
}

impl Representative for State {
    /// Columns sorted, values numbered by their first use: one state of each orbit. Those of a register have no other names.
    fn representative(&self) -> State {
        let mut columns: [u64; A] =
            std::array::from_fn(|a| self.0 >> (a * COLUMN) & ((1 << COLUMN) - 1));
        columns.sort_unstable();
        let kept = if REGISTER { u64::MAX } else { BALLOTS };
        let mut state = State(self.0 & kept << PREPARES);
        for (a, &column) in columns.iter().enumerate() {
            state = state.with(column, a * COLUMN);
        }
        for s in (0..S).filter(|_| !REGISTER) {
            let (mut name, mut next) = ([0; V + 1], 0);
            for b in 0..B {
                let value = self.value(b, s);
                if value != 0 && name[value] == 0 {
                    next += 1;
                    name[value] = next;
                }
                state = state.with(name[value], VALUES + WIDTH * (s * B + b));
            }
        }
        state
    }
}

struct Synod;

impl Model for Synod {
    type State = State;
    type Action = State;

    fn init_states(&self) -> Vec<State> {
        vec![State(0)]
    }

    fn actions(&self, &state: &State, after: &mut Vec<State>) {
        for a in 0..A {
            let promised = above((0..S).fold(state.promises(a), |all, s| all | state.votes(a, s)));
            for b in 0..B {
                if b >= promised && state.0 >> (PREPARES + b) & 1 == 1 {
                    after.push(state.with(1, a * COLUMN + b));
                }
                for s in 0..S {
                    if b + 1 >= promised
                        && state.value(b, s) != 0
                        && state.votes(a, s) >> b & 1 == 0
                    {
                        after.push(state.with(1, a * COLUMN + (1 + s) * B + b));
                    }
                }
            }
        }
        for b in 0..B {
            if state.0 >> (PREPARES + b) & 1 == 0 {
                after.push(state.with(1, PREPARES + b));
            }
            for s in (0..S).filter(|&s| state.value(b, s) == 0) {
                let safe = state.safe(b, s);
                for v in (0..V).filter(|v| safe >> v & 1 == 1) {
                    after.push(state.with(v as u64 + 1, VALUES + WIDTH * (s * B + b)));
                }
            }
        }
    }

    fn next_state(&self, _: &State, after: State) -> Option<State> {
        Some(after)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("Agreement", |_, state: &State| {
            if REGISTER {
                state.keeps()
            } else {
                (0..S).all(|s| state.agrees(s))
            }
        })]
    }
}

/// Arguments: how many threads, and whether states are merged that differ only in names ("full") or not ("none").
fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let checker = Synod
        .checker()
        .threads(arguments[1].parse().expect("a number of threads"));
    let checker = if arguments[2] == "full" {
        checker.symmetry()
    } else {
        checker
    };
    let checker = checker.spawn_dfs().join();
    checker.assert_properties();
    println!("{} states", checker.unique_state_count());
}
