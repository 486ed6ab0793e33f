//! The library's ids and protobuf values as JSON.
use raft::eraftpb::Message;
use serde_json::{Value, json};

pub fn name(id: u64) -> String {
    format!("n{id}")
}

pub fn number(name: &str) -> u64 {
    name[1..].parse().unwrap()
}

pub fn encode(value: &impl protobuf::Message) -> Value {
    hex::encode(value.write_to_bytes().unwrap()).into()
}

pub fn decode<T: protobuf::Message>(value: &Value) -> T {
    T::parse_from_bytes(&hex::decode(value.as_str().unwrap()).unwrap()).unwrap()
}

/// The receiver reads only `wire`. The other fields are for reports.
pub fn envelope(message: &Message) -> Value {
    json!({
        "type": format!("{:?}", message.msg_type), "term": message.term, "index": message.index,
        "entries": message.entries.len(), "commit": message.commit, "reject": message.reject,
        "wire": encode(message),
    })
}
