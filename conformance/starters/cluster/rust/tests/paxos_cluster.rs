//! Runs examples/paxos_node in paxcheck's cluster simulator.
//! To keep a failure as a regression test, move paxos-failure.json into paxos-schedules/.
use serde_json::Value;
use std::io::{self, Write};
use std::process::{Command, Stdio};

#[test]
fn survives_faults() {
    let options = "--random-runs 600 --max-schedules 120 --save";
    drive(options, "paxos-failure.json", &build_node());
}

#[test]
fn survives_saved_schedules() {
    let Ok(entries) = std::fs::read_dir("paxos-schedules") else {
        return;
    };
    let node = build_node();
    for entry in entries.map(Result::unwrap) {
        let path = entry.path().display().to_string();
        if path.ends_with(".json") && !entry.file_name().to_string_lossy().starts_with('.') {
            drive("--replay", &path, &node);
        }
    }
}

/// Returns the program's path. `cargo test --test` does not build examples itself.
fn build_node() -> String {
    let build = Command::new(env!("CARGO"))
        .args(["build", "--quiet", "--example", "paxos_node"])
        .arg("--message-format=json-render-diagnostics")
        .stderr(Stdio::inherit())
        .output()
        .expect("cannot start Cargo");
    assert!(build.status.success(), "cannot build examples/paxos_node");
    String::from_utf8_lossy(&build.stdout)
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .find_map(|message| message["executable"].as_str().map(String::from))
        .expect("Cargo built no program")
}

/// Panics with paxcheck's report unless the cluster conforms. `schedule` follows the last option.
fn drive(options: &str, schedule: &str, node: &str) {
    let paxcheck = std::env::var("PAXCHECK").unwrap_or("npx --no paxcheck".into());
    let command = format!("{paxcheck} drive --role cluster --strict {options}");
    let output = if cfg!(windows) {
        // Only cmd finds npx.cmd. The variable keeps the quotes from being escaped.
        let line = format!(r#"{command} "{schedule}" -- "{node}""#);
        Command::new("cmd")
            .args(["/C", "%PAXCHECK_LINE%"])
            .env("PAXCHECK_LINE", line)
            .output()
    } else {
        let line = format!(r#"{command} "$0" -- "$1""#);
        Command::new("sh")
            .args(["-c", &line, schedule, node])
            .output()
    };
    let output = output.expect("cannot start a shell to run paxcheck");
    let report = [output.stderr, output.stdout].concat();
    let report = String::from_utf8_lossy(&report);
    assert!(output.status.success(), "{}:\n{}", schedule, report);
    // A pass names what it left untested, and Cargo would hide a `println!`.
    write!(io::stdout(), "\n{report}").expect("cannot print the report");
}
