//! Checks the models in `../../models` with Stateright, on one thread.
//! Like those models, and unlike `../main.rs`, these use ordinary data structures.
mod abd;
mod commit;
mod epaxos;
mod paxos;
mod paxos_commit;

use stateright::{Checker, Model};
use std::{env, hash::Hash, process};

const USAGE: &str =
    "usage: protocols (bfs | dfs) (paxos ACCEPTORS BALLOTS VALUES | commit MEMBERS \
    | paxos-commit MANAGERS BALLOTS | epaxos RECOVERIES | abd REPLICAS)";

fn exit_with_usage() -> ! {
    eprintln!("{USAGE}");
    process::exit(2)
}

fn parse_bound(text: &str) -> u8 {
    text.parse().unwrap_or_else(|_| exit_with_usage())
}

/// Exits without dropping the checker, so that freeing its states is not timed.
fn report<M: Model>(checker: impl Checker<M>) -> !
where
    M::State: Clone + PartialEq,
    M::Action: Clone + PartialEq,
{
    println!(
        "{} states, {} violations",
        checker.unique_state_count(),
        checker.discoveries().len()
    );
    process::exit(0)
}

fn check<M>(model: M, search: &str) -> !
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Hash + PartialEq + Send + Sync,
    M::Action: Clone + PartialEq,
{
    let checker = model.checker().threads(1);
    match search {
        "bfs" => report(checker.spawn_bfs().join()),
        "dfs" => report(checker.spawn_dfs().join()),
        _ => exit_with_usage(),
    }
}

fn main() {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match arguments[..] {
        [search, "paxos", acceptors, ballots, values] => {
            let model = paxos::Paxos {
                acceptors: parse_bound(acceptors),
                ballots: parse_bound(ballots),
                values: parse_bound(values),
            };
            check(model, search)
        }
        [search, "paxos-commit", managers, ballots] => {
            let (managers, ballots) = (parse_bound(managers), parse_bound(ballots));
            check(paxos_commit::PaxosCommit { managers, ballots }, search)
        }
        [search, "epaxos", recoveries] => {
            let recoveries = parse_bound(recoveries);
            check(epaxos::EPaxos { recoveries }, search)
        }
        [search, "abd", replicas] => {
            let replicas = parse_bound(replicas);
            check(abd::AbdRegister { replicas }, search)
        }
        [search, "commit", members] => {
            let members = parse_bound(members);
            check(commit::TwoPhaseCommit { members }, search)
        }
        _ => exit_with_usage(),
    }
}
