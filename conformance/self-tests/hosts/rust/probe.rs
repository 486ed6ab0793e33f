//! A node that runs the steps in its requests; see ../README.md.
#[path = "examples/paxos_node/host.rs"]
mod host;

use host::{Host, Node, Report, Request, Vote};
use serde_json::{json, Value};
use std::collections::BTreeMap;

#[derive(Default)]
struct Probe {
    last_request: Value,
    timer_steps: BTreeMap<String, Value>,
}

impl Node for Probe {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        self.last_request = json!([request.op, request.does, request.expected]);
        self.run(host, &request.value);
    }

    fn on_command(&mut self, host: &mut Host, name: &str, target: &str) -> bool {
        host.send("n3", json!([name, target, host.members]));
        name == "add"
    }

    fn on_message(&mut self, host: &mut Host, from: &str, body: Value) {
        note(json!({"from": from, "body": body}), host);
    }

    fn on_display(&self, host: &Host) -> Value {
        json!([host.id, host.disk.read("a")])
    }

    fn on_timer(&mut self, host: &mut Host, name: &str) {
        self.run(host, &self.timer_steps[name].clone());
    }
}

impl Probe {
    fn run(&mut self, host: &mut Host, steps: &Value) {
        for step in steps.as_array().unwrap() {
            self.run_step(host, step);
        }
    }

    fn run_step(&mut self, host: &mut Host, step: &Value) {
        let text = |field: &str| step[field].as_str().unwrap();
        match text("do") {
            "send" => host.send(text("to"), step["body"].clone()),
            "identify" => note(
                json!({"id": host.id, "nodes": host.nodes, "dir": host.dir}),
                host,
            ),
            "request" => note(self.last_request.clone(), host),
            "now" => note(json!(host.now()), host),
            "random" => note(json!(host.random()), host),
            "choose" => {
                let choices = step["choices"].as_array().unwrap();
                note(host.choose(text("name"), choices), host);
            }
            "setTimer" => {
                self.timer_steps
                    .insert(text("name").into(), step["steps"].clone());
                host.set_timer(text("name"), step["ms"].as_u64().unwrap());
            }
            "cancelTimer" => host.cancel_timer(text("name")),
            "report" => report_all(host, step["slot"].as_u64()),
            "event" => host.report().event(text("kind"), step["fields"].clone()),
            "print" => println!("{}", text("text")),
            "fail" => panic!("{}", text("text")),
            "write" => host.disk.write(text("key"), step["value"].clone()),
            "read" => note(json!([host.disk.read(text("key"))]), host),
            "sync" => host.disk.sync(),
            "mutate" => {
                // The written list has moved, so only the one that is read can be changed.
                host.disk.write(text("key"), json!([1]));
                host.disk.read(text("key"))[0] = json!(3);
            }
            other => panic!("unknown step {}", other),
        }
    }
}

fn note(value: Value, host: &mut Host) {
    host.send("n3", value);
}

fn report_in(host: &mut Host, slot: Option<u64>) -> Report<'_> {
    match slot {
        Some(slot) => host.report().slot(slot),
        None => host.report(),
    }
}

fn report_all(host: &mut Host, slot: Option<u64>) {
    let value = json!("x");
    let vote = Vote {
        slot,
        ballot: 1,
        value: value.clone(),
    };
    host.report().prepare(2);
    host.report().promise(2, &[]);
    host.report().promise(2, &[vote]);
    report_in(host, slot).accept(2, &value);
    report_in(host, slot).accepted(2, &value);
    report_in(host, slot).decided(&value);
}

struct Acceptor {
    acceptors: Vec<String>,
}

impl Node for Acceptor {
    fn on_message(&mut self, host: &mut Host, from: &str, _body: Value) {
        host.send(from, json!(self.acceptors));
    }
}

fn main() -> std::io::Result<()> {
    let roles = json!({
        "p1": ["leader"],
        "constructor": ["leader"],
        "a-1": ["acceptor"],
        "A_2": ["acceptor", "learner"],
    });
    let mut options = json!({"name": "probe"});
    if std::env::args().any(|argument| argument == "roles") {
        options["nodeRoles"] = roles.clone();
    }
    host::serve(options, |host| -> Box<dyn Node> {
        let mut acceptors = host.nodes.clone();
        acceptors.retain(|node| roles[node][0] == "acceptor");
        if acceptors.contains(&host.id) {
            Box::new(Acceptor { acceptors })
        } else {
            Box::new(Probe::default())
        }
    })
}
