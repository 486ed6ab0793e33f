//! Logs what the nodes of a Paxos do, for `paxcheck check`: a file for each node, a line for each thing that it did.
use std::fs::{self, File, OpenOptions};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;

/// The log of one node.
pub struct PaxosTrace {
    node: String,
    file: Mutex<(File, usize)>,
}

const HEADER: &str = concat!(
    r#""format":"paxos-trace","version":"1.6","profile":"multi","quorums":{"kind":"majority"},"#,
    r#""since":0,"#, // logging begins with the run; if a node ran before, give the first new slot
    r#""ballots":{"kind":"integer"},"order":"per-node","durable":"before-send","noop":"no-op","#, // or "pair": [counter, node]
    r#""complete":["prepare","promise","accept","accepted","applied","snapshot"],"#, // without the kinds that you do not log
    // r#""exceptions":[],"#, // enable for textbook Paxos, with version 1.10
    r#""source":{"implementation":"my-paxos"}"#,
);

impl PaxosTrace {
    /// Begins the log of a node, or goes on with it after a restart. Panics if it cannot be written, as `log` does.
    pub fn open(folder: &Path, node: &str, nodes: &[&str]) -> Self {
        let path = folder.join(format!("{node}.ndjson"));
        let lines = fs::read_to_string(&path).map_or(0, |text| text.lines().count());
        let mut file = OpenOptions::new().create(true).append(true).open(path).expect("cannot open the trace file");
        if lines == 0 {
            // Each "acceptor" counts in majorities.
            let all: Vec<_> = nodes.iter().map(|id| format!(r#"{{"id":{},"roles":["acceptor","leader","learner"]}}"#, text(id))).collect();
            // The id is that of the run: logs of several tests can be checked together.
            let id = text(&folder.display().to_string());
            file.write_all(format!("{{{HEADER},\"id\":{id},\"nodes\":[{}]}}\n", all.join(",")).as_bytes()).expect("cannot write the trace file");
        }
        PaxosTrace { node: text(node), file: Mutex::new((file, lines.saturating_sub(1))) }
    }

    /// Logs one thing that the node did; `fields` are JSON. Call it with each promise and each vote once that is saved, before it is sent.
    pub fn log(&self, kind: &str, fields: &str) {
        let (file, count) = &mut *self.file.lock().unwrap();
        let line = format!("{{\"at\":{},\"i\":{count},\"kind\":\"{kind}\",{fields}}}\n", self.node);
        file.write_all(line.as_bytes()).expect("cannot write the trace file");
        *count += 1;
    }
}

/// A text as JSON.
pub fn text(value: &str) -> String {
    let escaped = value.chars().map(|each| match each {
        '"' | '\\' => format!("\\{each}"),
        '\0'..='\x1f' => format!("\\u{:04x}", each as u32),
        _ => each.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}

/// Creates an empty folder for one test's trace, under $PAXCHECK_TRACES or in a temporary folder. A repeated name gets a number.
pub fn trace_folder(name: &str) -> PathBuf {
    let shared = std::env::var_os("PAXCHECK_TRACES").filter(|path| !path.is_empty());
    let root = shared.map_or_else(|| std::env::temp_dir().join(format!("paxos-{}", std::process::id())), PathBuf::from);
    fs::create_dir_all(&root).expect("cannot create the trace folder");
    let name = name.replace(|each: char| !each.is_alphanumeric() && each != '-', "_");
    let (mut folder, mut number) = (root.join(&name), 1);
    while let Err(error) = fs::create_dir(&folder) {
        assert!(error.kind() == ErrorKind::AlreadyExists, "cannot create the trace folder: {error}");
        number += 1;
        folder = root.join(format!("{name}-{number}"));
    }
    folder
}

/// Panics with paxcheck's report unless the trace conforms. --strict assumes that every event was logged.
pub fn check(folder: &Path) {
    let command = std::env::var("PAXCHECK").unwrap_or("npx --no paxcheck".to_string());
    let output = if cfg!(windows) {
        // Only cmd finds npx.cmd. The variable keeps the quotes from being escaped.
        let line = format!("{command} check --strict \"{}\"", folder.display());
        Command::new("cmd").args(["/C", "%PAXCHECK_LINE%"]).env("PAXCHECK_LINE", line).output()
    } else {
        Command::new("sh").arg("-c").arg(format!("{command} check --strict \"$0\"")).arg(folder).output()
    };
    let output = output.expect("cannot start a shell to run paxcheck");
    let report = [output.stdout, output.stderr].concat();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&report));
    // A pass names what it left untested, and Cargo would hide a `println!`.
    std::io::stdout().write_all(&report).expect("cannot print the report");
}
