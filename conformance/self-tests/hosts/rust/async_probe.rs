//! The probe for tokio's timers; see ../README.md.
#[path = "examples/paxos_node/host.rs"]
mod host;
#[path = "examples/paxos_node/tasks.rs"]
mod tasks;

use serde_json::json;
use tokio::time::{sleep, Duration, Instant};

struct Probe(tasks::Handle, Instant);

impl Probe {
    fn note_time(&self) {
        let time_ms = self.1.elapsed().as_millis() as u64;
        self.0.with(|host| host.send("n3", json!(time_ms)));
    }
}

impl tasks::AsyncNode for Probe {
    async fn on_request(&self, request: host::Request) {
        for step in request.value.as_array().unwrap() {
            match step["do"].as_str().unwrap() {
                "now" => self.note_time(),
                "beat" => loop {
                    sleep(Duration::from_millis(step["ms"].as_u64().unwrap())).await;
                    self.note_time();
                },
                other => panic!("unknown step {}", other),
            }
        }
    }
}

fn main() -> std::io::Result<()> {
    host::serve(json!({"name": "probe"}), |host| {
        tasks::start(host, |handle| async { Probe(handle, Instant::now()) })
    })
}
