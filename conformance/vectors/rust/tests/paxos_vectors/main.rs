//! Replays the vector files in `paxos-vectors/`, or in the folder that `PAXOS_VECTORS` names.

mod adapter;
mod example;
mod runner;
mod vector_file;

use serde_json::Value;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn vector_files() -> Vec<PathBuf> {
    let default_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("paxos-vectors");
    let folder = env::var_os("PAXOS_VECTORS").map_or(default_folder, PathBuf::from);
    let entries = fs::read_dir(&folder)
        .unwrap_or_else(|error| panic!("cannot read {}: {}", folder.display(), error));
    let colocated_entries = fs::read_dir(folder.join("colocated")).into_iter().flatten();
    let mut paths: Vec<PathBuf> = entries
        .chain(colocated_entries)
        .map(|entry| entry.expect("a readable folder"))
        .filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'))
        .map(|entry| entry.path())
        .filter(|path| path.extension() == Some("json".as_ref()))
        .collect();
    assert!(!paths.is_empty(), "no vector files in {}", folder.display());
    paths.sort();
    paths
}

/// Cargo hides the `println!` output of a passing test, but skipped cases must stay visible.
fn show(line: &str) {
    writeln!(io::stdout(), "{line}").expect("stdout");
}

/// Prints the file's summary, and returns the problems to report.
fn replay(file: &Value) -> Vec<String> {
    let summary = runner::run(file, adapter::start, adapter::ABILITIES);
    let id = file["id"].as_str().unwrap_or_default();
    show(&format!("{id}: {summary}"));
    if summary.completed == 0 && summary.failures.is_empty() {
        return vec![format!("{id}: no case was completed")];
    }
    let shown_failures = summary.first_of_each_rule();
    shown_failures.map(ToString::to_string).collect()
}

// Rust's test harness cannot create a test per file at run time, so one test replays all files.
#[test]
fn passes_every_vector_file() {
    let load = |path: &PathBuf| vector_file::load(path).unwrap_or_else(|error| panic!("{}", error));
    let files: Vec<Value> = vector_files().iter().map(load).collect();
    let mut problems: Vec<String> = files.iter().flat_map(replay).collect();
    match vector_file::describe_skips(&files, adapter::ABILITIES) {
        Ok(lines) => lines.iter().for_each(|line| show(line)),
        Err(error) => problems.push(error),
    }
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n\n"));
}
