//! Checks the models in `../../models` with Stateright, on one thread.
//! Like those models, and unlike `../main.rs`, these use ordinary data structures.
//! Set `MAX_SECONDS` to learn how many states a search reaches if it is too large to finish.
mod abd;
mod commit;
mod epaxos;
mod paxos;
mod paxos_commit;
mod raft;

use stateright::{Checker, HasDiscoveries, Model};
use std::time::{Duration, Instant};
use std::{env, hash::Hash, process, thread};

const USAGE: &str = "usage: protocols (bfs | dfs) (paxos ACCEPTORS BALLOTS VALUES | commit MEMBERS \
    | paxos-commit MANAGERS BALLOTS | epaxos RECOVERIES | abd REPLICAS \
    | (raft | raft-folded) TERMS ENTRIES [stale])";

fn exit_with_usage() -> ! {
    eprintln!("{USAGE}");
    process::exit(2)
}

fn parse_bound(text: &str) -> u8 {
    text.parse().unwrap_or_else(|_| exit_with_usage())
}

/// Waits for the search. Exits without dropping the checker, so that freeing its states is not timed.
fn report<M: Model>(checker: impl Checker<M>) -> !
where
    M::State: Clone + PartialEq,
    M::Action: Clone + PartialEq,
{
    let checker = match env::var("MAX_SECONDS") {
        Ok(text) => {
            let seconds = text.parse().unwrap_or_else(|_| exit_with_usage());
            let deadline = Instant::now() + Duration::from_secs(seconds);
            while !checker.is_done() && Instant::now() < deadline {
                thread::sleep(Duration::from_millis(50));
            }
            if !checker.is_done() {
                print!("unfinished after ");
            }
            checker
        }
        Err(_) => checker.join(),
    };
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
    let checker = model
        .checker()
        .threads(1)
        .finish_when(HasDiscoveries::AnyFailures);
    match search {
        "bfs" => report(checker.spawn_bfs()),
        "dfs" => report(checker.spawn_dfs()),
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
        [
            search,
            name @ ("raft" | "raft-folded"),
            terms,
            entries,
            ref bug @ ..,
        ] => {
            let model = raft::Raft {
                terms: parse_bound(terms),
                entries: parse_bound(entries),
                is_folded: name == "raft-folded",
                elects_stale: bug == ["stale"],
            };
            if model.entries > raft::MAX_ENTRIES || !(bug.is_empty() || model.elects_stale) {
                exit_with_usage()
            }
            check(model, search)
        }
        [search, "commit", members] => {
            let members = parse_bound(members);
            check(commit::TwoPhaseCommit { members }, search)
        }
        _ => exit_with_usage(),
    }
}
