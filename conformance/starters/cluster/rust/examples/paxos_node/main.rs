//! The program that paxcheck starts. As a Cargo example, it can use your crate, but is no part of it.
mod host;
mod node;

fn main() -> std::io::Result<()> {
    // If your node keeps state in statics, reset them when it is created, and give each node its
    // own process with the option "caps": {"cluster": false}.
    let options = serde_json::json!({"name": "sample-paxos"});
    host::serve(options, |_host| node::PaxosNode::default())
}
