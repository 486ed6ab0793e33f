//! Single-decree Paxos on tokio, which tests tasks.rs.
#[path = "examples/paxos_node/host.rs"]
mod host;
#[path = "examples/paxos_node/tasks.rs"]
mod tasks;

use serde_json::{json, Value};
use std::time::Duration;
use tokio::{sync::Mutex, task::JoinSet, time::sleep};

const TIMEOUT: Duration = Duration::from_millis(100);

struct Node {
    handle: tasks::Handle,
    leading: Mutex<()>,
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

impl Node {
    async fn ask_quorum(&self, call: Value) -> Option<Vec<Value>> {
        let nodes = self.handle.with(|host| host.nodes.clone());
        let mut calls = JoinSet::new();
        for peer in nodes.clone() {
            let (handle, call) = (self.handle.clone(), call.clone());
            calls.spawn(async move { handle.call(&peer, call, TIMEOUT).await });
        }
        let mut votes = Vec::new();
        while votes.len() <= nodes.len() / 2 {
            match calls.join_next().await? {
                Ok(Ok(reply)) if reply["ok"] == true => votes.push(reply["vote"].clone()),
                _ => {}
            }
        }
        Some(votes)
    }

    async fn lead(&self, own_value: &Value) -> Option<()> {
        let ballot = self.handle.with(|host| {
            let highest =
                number(&host.disk.read("ballot")).max(number(&host.disk.read("promised")));
            let ballot = (highest / 10 + 1) * 10 + host.id[1..].parse::<u64>().unwrap();
            host.disk.write("ballot", ballot.into());
            host.disk.sync();
            ballot
        });
        let votes = self.ask_quorum(json!({"ballot": ballot})).await?;
        let highest = votes.iter().max_by_key(|vote| number(&vote["ballot"]))?;
        let value = highest.get("value").unwrap_or(own_value);
        self.ask_quorum(json!({"ballot": ballot, "value": value}))
            .await?;
        self.handle.with(|host| host.report().decided(value));
        Some(())
    }
}

impl tasks::AsyncNode for Node {
    async fn on_request(&self, request: host::Request) {
        let Ok(_turn) = self.leading.try_lock() else {
            return;
        };
        while self.lead(&request.value).await.is_none() {
            sleep(Duration::from_millis(
                self.handle.with(|host| host.random() % 200),
            ))
            .await;
        }
    }

    async fn on_call(&self, _from: &str, call: Value) -> Value {
        self.handle.with(|host| {
            if number(&call["ballot"]) < number(&host.disk.read("promised")) {
                return json!({"ok": false});
            }
            host.disk.write("promised", call["ballot"].clone());
            if call.get("value").is_some() {
                host.disk.write("vote", call);
            }
            host.disk.sync();
            json!({"ok": true, "vote": host.disk.read("vote")})
        })
    }
}

fn main() -> std::io::Result<()> {
    host::serve(json!({"complete": ["decided"]}), |host| {
        tasks::start(host, |handle| async {
            Node {
                handle,
                leading: Mutex::default(),
            }
        })
    })
}
