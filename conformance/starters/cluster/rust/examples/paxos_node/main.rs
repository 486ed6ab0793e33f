//! The program that paxcheck starts. As a Cargo example, it can use your crate, but is no part of it.
mod host;
mod node;

fn main() -> std::io::Result<()> {
    let options = serde_json::json!({"name": "sample-paxos"});
    host::serve(options, |_host| node::PaxosNode::default())
}
