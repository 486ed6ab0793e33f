//! Replays the vector files in `paxos-vectors/`, or in the folder that `PAXOS_VECTORS` names.

mod adapter;
mod example;
mod runner;
mod vector_file;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

const SHOWN_FAILURES: usize = 3;

fn vector_files() -> Vec<PathBuf> {
    let default_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("paxos-vectors");
    let folder = env::var_os("PAXOS_VECTORS").map_or(default_folder, PathBuf::from);
    let mut paths: Vec<PathBuf> = fs::read_dir(&folder)
        .unwrap_or_else(|error| panic!("cannot read {}: {error}", folder.display()))
        .map(|entry| entry.expect("a readable folder").path())
        .filter(|path| path.extension() == Some("json".as_ref()))
        .collect();
    assert!(!paths.is_empty(), "no vector files in {}", folder.display());
    paths.sort();
    paths
}

/// Prints the file's summary, and returns the problems to report.
fn replay(path: &Path) -> Vec<String> {
    let file = match vector_file::load(path) {
        Ok(file) => file,
        Err(error) => return vec![error],
    };
    let summary = runner::run(&file, adapter::start, adapter::ABILITIES);
    let id = file["id"].as_str().unwrap_or_default();
    // Cargo hides the `println!` output of a passing test, but skipped cases must stay visible.
    let line = format!("{id}: {summary}\n");
    io::stdout().write_all(line.as_bytes()).expect("stdout");
    if summary.completed == 0 && summary.failures.is_empty() {
        return vec![format!("{id}: no case was completed")];
    }
    let shown_failures = summary.failures.iter().take(SHOWN_FAILURES);
    shown_failures.map(ToString::to_string).collect()
}

// Rust's test harness cannot create a test per file at run time, so one test replays all files.
#[test]
fn passes_every_vector_file() {
    let paths = vector_files();
    let problems: Vec<String> = paths.iter().flat_map(|path| replay(path)).collect();
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n\n"));
}
