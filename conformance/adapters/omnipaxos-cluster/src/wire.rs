//! Messages as JSON, with the name of the library's innermost variant as their `type`.
use crate::Command;
use omnipaxos::messages::Message;
use serde::Deserialize;
use serde_json::{Value, json};

/// Serde writes a variant as an object with one key or, if it has no data, as a string.
fn variant(value: &Value) -> (&str, &Value) {
    match value.as_object().and_then(|object| object.iter().next()) {
        Some((name, data)) => (name, data),
        None => (value.as_str().unwrap(), &Value::Null),
    }
}

pub fn encode(message: &Message<Command>) -> Value {
    let content = json!(message);
    let (_protocol, envelope) = variant(&content);
    let (name, _data) = variant(&envelope["msg"]);
    json!({"type": name, "content": content})
}

pub fn decode(message: &Value) -> Message<Command> {
    Message::deserialize(&message["content"]).unwrap()
}
