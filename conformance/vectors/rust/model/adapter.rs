//! Connects the vectors of your model to your implementation. Fill in `node`.

use crate::runner::Adapter;
use serde_json::Value;

/// Vectors from a model need no abilities.
pub const ABILITIES: &[&str] = &[];

/// Lists the model's groups. Delete those that you do not implement, and their vector files.
pub fn start(init: &Value) -> Adapter {
    match init["role"].as_str() {
        Some("GROUP") => node(init),
        _ => panic!("no adapter for the group {}", init["role"]),
    }
}

/// Runs once for each case. The adapter returns what the node sent, with one entry for each message
/// and recipient, including the node itself. Messages have the same JSON form as in the model:
/// `vec![json!({"kind": "send", "to": "p2", "message": ...})]`
fn node(_init: &Value) -> Adapter {
    // Create your node with empty storage. `_init` has "node" (its name), "nodes" and "params".
    Box::new(move |input| match input["command"].as_str() {
        // Give input["message"] from input["from"] to your node.
        Some("deliver") => todo!("Fill in the deliver command in adapter.rs"),
        // Take the model's step input["name"], such as a timeout. A disabled step sends nothing.
        // If the model's step reads its inbox, give input["inbox"] to your node first.
        Some("step") => todo!("Fill in the step command in adapter.rs"),
        // Recreate your node from its storage, and send nothing. Only a model with crashes needs this.
        _ => todo!("Fill in the restart command in adapter.rs"),
    })
}
