//! A stop-sign ends an instance of the library, and the application must start the next.
use crate::disk::{Disk, Index};
use crate::host::{self, Host, Request};
use crate::{Node, TICK_MS, name, number};
use omnipaxos::ClusterConfig;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The library needs at least two.
const MIN_MEMBERS: usize = 2;

pub fn names(ids: &[u64]) -> Vec<String> {
    ids.iter().copied().map(name).collect()
}

#[derive(Clone, Deserialize, Serialize)]
pub struct Configuration {
    id: u32,
    nodes: Vec<u64>,
    /// The entries of all earlier configurations, with their stop-signs.
    pub offset: Index,
}

impl Configuration {
    pub fn cluster(&self) -> ClusterConfig {
        ClusterConfig {
            configuration_id: self.id,
            nodes: self.nodes.clone(),
            flexible_quorum: None,
        }
    }

    /// A message names any configuration but the first. That stands in for a transfer of the state.
    pub fn label(&self, mut message: Value) -> Value {
        if self.id > 1 {
            message["configuration"] = json!(self);
        }
        message
    }
}

pub struct Server {
    disk: Disk,
    configuration: Configuration,
    /// Only a member runs the library.
    node: Option<Node>,
}

impl Server {
    pub fn start(disk: Disk, host: &mut Host) -> Self {
        let stored = disk.0.borrow().configuration.clone();
        let nodes = host.members.iter().map(|name| number(name)).collect();
        let configuration = stored.unwrap_or(Configuration {
            id: 1,
            nodes,
            offset: 0,
        });
        let id = number(&host.id);
        let node = configuration.nodes.contains(&id).then(|| {
            let mut node = Node::start(id, configuration.clone(), disk.clone(), host);
            host.set_timer("tick", TICK_MS);
            node.flush(host);
            node
        });
        Server {
            disk,
            configuration,
            node,
        }
    }

    fn enter(&mut self, next: Configuration, is_received: bool, host: &mut Host) {
        let mut snapshot = json!({"upto": next.offset});
        if is_received {
            snapshot = json!({"upto": next.offset, "installed": true, "last": next.offset});
        }
        host.report().event("snapshot", snapshot);
        let fields = json!({"members": names(&next.nodes), "from": next.offset});
        host.report().event("configure", fields);
        self.disk.0.take();
        self.disk.0.borrow_mut().configuration = Some(next);
        *self = Server::start(self.disk.clone(), host);
    }

    fn step(&mut self, host: &mut Host, input: impl FnOnce(&mut Node, &mut Host)) {
        let Some(node) = &mut self.node else { return };
        input(node, host);
        if let Some(stop_sign) = node.paxos.is_reconfigured() {
            let next = Configuration {
                id: stop_sign.next_config.configuration_id,
                nodes: stop_sign.next_config.nodes,
                offset: node.position(node.decided),
            };
            self.enter(next, false, host);
        }
    }
}

impl host::Node for Server {
    fn on_request(&mut self, host: &mut Host, request: Request) {
        self.step(host, |node, host| node.on_request(host, request));
    }

    fn on_timer(&mut self, host: &mut Host, name: &str) {
        self.step(host, |node, host| node.on_timer(host, name));
    }

    fn on_message(&mut self, host: &mut Host, from: &str, body: Value) {
        let theirs = Configuration::deserialize(&body["configuration"]).ok();
        if theirs.as_ref().map_or(1, |theirs| theirs.id) < self.configuration.id {
            return host.send(from, self.configuration.label(json!({"type": "Moved"})));
        }
        if let Some(next) = theirs.filter(|theirs| theirs.id > self.configuration.id) {
            self.enter(next, true, host);
        }
        if body["type"] != "Moved" {
            self.step(host, |node, host| node.on_message(host, from, body));
        }
    }

    fn on_command(&mut self, host: &mut Host, name: &str, target: &str) -> bool {
        let mut next = self.configuration.cluster();
        next.configuration_id += 1;
        next.nodes.retain(|&id| id != number(target));
        next.nodes.extend((name == "add").then(|| number(target)));
        let mut is_taken = false;
        if next.nodes.len() >= MIN_MEMBERS && next.nodes.len() != self.configuration.nodes.len() {
            self.step(host, |node, host| {
                is_taken = node.paxos.reconfigure(next, None).is_ok();
                node.flush(host);
            });
        }
        is_taken
    }

    fn on_display(&self, host: &Host) -> Value {
        self.node
            .as_ref()
            .map_or(json!("no member"), |node| node.on_display(host))
    }
}
