//! The driver protocol for a process that hosts all nodes. Nothing here depends on the library.
use serde::Serialize;
use serde_json::{json, Value};
use std::any::Any;
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::{collections::HashMap, fs::File, io::Write, path::Path};

#[derive(Default, Serialize)]
pub struct Answer {
    id: Value,
    #[serde(skip_serializing_if = "Option::is_none")]
    ok: Option<bool>,
    pub out: Vec<Value>,
    pub events: Vec<Value>,
    pub timers: Vec<Value>,
}

pub trait Node {
    /// A handle to the state that survives a crash.
    type Disk: Clone + Default;
    fn start(id: u64, members: Vec<u64>, disk: Self::Disk) -> Self;
    /// Handles `init` (after `start`), `propose`, `deliver` or `fire`.
    fn handle(&mut self, command: &Value, answer: &mut Answer);
}

pub fn name(id: u64) -> String {
    format!("n{id}")
}

fn number(name: &Value) -> u64 {
    name.as_str().unwrap()[1..].parse().unwrap()
}

struct Cluster<N: Node> {
    nodes: HashMap<u64, N>,
    disks: HashMap<u64, N::Disk>,
}

impl<N: Node> Cluster<N> {
    fn start(&mut self, id: u64, init: &Value) {
        // Only the data folder tells a new run from a restart.
        let marker = Path::new(init["dir"].as_str().unwrap()).join("used");
        if File::create_new(marker).is_ok() {
            self.disks.insert(id, N::Disk::default());
        }
        let names = init["nodes"].as_array().unwrap();
        let members = names.iter().map(number).collect();
        let node = N::start(id, members, self.disks[&id].clone());
        self.nodes.insert(id, node);
    }

    fn step(&mut self, command: &Value) -> Answer {
        let id = number(&command["node"]);
        let mut answer = Answer {
            id: command["id"].clone(),
            ..Default::default()
        };
        if command["command"] == "init" {
            self.start(id, command);
            answer.ok = Some(true);
        }
        let node = self.nodes.get_mut(&id).unwrap();
        node.handle(command, &mut answer);
        answer
    }
}

fn message_of(panic: &(dyn Any + Send)) -> &str {
    match panic.downcast_ref::<String>() {
        Some(message) => message,
        None => panic.downcast_ref::<&str>().unwrap_or(&"panic"),
    }
}

pub fn serve<N: Node>(mut hello: Value) {
    let mut cluster = Cluster::<N> {
        nodes: HashMap::new(),
        disks: HashMap::new(),
    };
    for line in std::io::stdin().lines() {
        let command: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let id = &command["id"];
        let text = match command["command"].as_str().unwrap() {
            "stop" => return,
            "hello" => {
                hello["id"] = id.clone();
                hello.to_string()
            }
            "crash" => json!({"id": id, "ok": true}).to_string(),
            "init" | "propose" | "deliver" | "fire" => {
                match catch_unwind(AssertUnwindSafe(|| cluster.step(&command))) {
                    Ok(answer) => serde_json::to_string(&answer).unwrap(),
                    Err(panic) => {
                        json!({"id": id, "error": {"message": message_of(&*panic)}}).to_string()
                    }
                }
            }
            _ => json!({"id": id, "unsupported": true}).to_string(),
        };
        std::io::stdout()
            .write_all((text + "\n").as_bytes())
            .unwrap();
    }
}
