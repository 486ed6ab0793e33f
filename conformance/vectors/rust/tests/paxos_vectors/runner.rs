//! Replays a paxos-vectors file (see its README). The runner compares JSON and has no Paxos logic.

use crate::vector_file::{fields, integer, items, number, text, texts};
use serde_json::{json, Value};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt;
use std::panic::{catch_unwind, AssertUnwindSafe};

/// Gives one input to the implementation, and returns the messages that it sends.
pub type Adapter = Box<dyn FnMut(&Value) -> Vec<Value>>;

#[derive(Default)]
pub struct Summary {
    pub completed: usize,
    pub ended: usize,
    pub skipped: usize,
    pub failures: Vec<Failure>,
}

pub struct Failure {
    pub id: String,
    /// Counts from 1. A group that makes no progress fails in step 0.
    pub step: usize,
    pub rule: String,
    pub sentence: String,
    pub detail: String,
}

/// Runs every case of a loaded file. `start` returns a new implementation with empty storage.
pub fn run(file: &Value, start: impl Fn(&Value) -> Adapter, abilities: &[&str]) -> Summary {
    let outputs = fields(&file["outputs"]);
    let name_by_key = outputs.map(|(name, output)| (key_of(&output["message"]), name));
    let name_by_key = &name_by_key.collect();
    let failure = |id, step, rule: &str, detail| Failure {
        id,
        step,
        rule: rule.into(),
        sentence: text(&file["rules"][rule]).into(),
        detail,
    };
    let run_case = |line| {
        let mut replay = Replay {
            file,
            name_by_key,
            adapter: start(&file["init"]),
            seen: HashSet::new(),
            own: Vec::new(),
        };
        let mut steps = (1..).zip(str::split(line, ' '));
        steps.find_map(|(step, name)| Some((step, name, replay.step(name).err()?)))
    };
    let mut summary = Summary::default();
    for group in items(&file["groups"]) {
        let group_id = format!("{}/{}", text(&file["id"]), text(&group["id"]));
        let (case_count, ended_before) = (items(&group["cases"]).count(), summary.ended);
        if !texts(&group["requires"]).all(|ability| abilities.contains(&ability)) {
            summary.skipped += case_count;
            continue;
        }
        for line in texts(&group["cases"]) {
            let id = format!("{group_id}/{line}");
            match catch_unwind(AssertUnwindSafe(|| run_case(line))) {
                Err(_) => panic!("the panic above occurred in the case {id}"),
                Ok(None) => summary.completed += 1,
                Ok(Some((_, _, Stop::Ended))) => summary.ended += 1,
                Ok(Some((step, name, Stop::Failed(rule, message)))) => {
                    let detail = format!("({name}) sent {message}");
                    summary.failures.push(failure(id, step, rule, detail));
                }
            }
        }
        if group["progress"] == true && summary.ended - ended_before == case_count {
            let detail = format!("no case was completed, such as {}", group["cases"][0]);
            let failure = failure(group_id, 0, "progress", detail);
            summary.failures.push(failure);
        }
    }
    summary
}

/// Why a case stops early. A failure carries the violated rule and the message.
enum Stop<'a> {
    Ended,
    Failed(&'a str, Value),
}

/// The state of one case.
struct Replay<'a> {
    file: &'a Value,
    name_by_key: &'a HashMap<String, &'a str>,
    adapter: Adapter,
    seen: HashSet<&'a str>,
    own: Vec<i64>,
}

impl<'a> Replay<'a> {
    fn step(&mut self, name: &'a str) -> Result<(), Stop<'a>> {
        let Some(wait) = self.file["waits"].get(name) else {
            return self.give(name);
        };
        let mut retries = (0..number(&wait["times"])).flat_map(|_| texts(&wait["retry"]));
        while !texts(&wait["until"]).any(|name| self.seen.contains(name)) {
            self.give(retries.next().ok_or(Stop::Ended)?)?;
        }
        Ok(())
    }

    fn give(&mut self, name: &'a str) -> Result<(), Stop<'a>> {
        let entry = &self.file["inputs"][name];
        self.seen.insert(name);
        self.seen.extend(texts(&entry["facts"]));
        let input = self.with_own_ballots(&entry["input"]);
        let mut messages = (self.adapter)(&input);
        messages.sort_by(|a, b| text(&a["kind"]).cmp(text(&b["kind"])));
        messages.iter().try_for_each(|message| self.check(message))
    }

    fn with_own_ballots(&self, value: &Value) -> Value {
        let fill = |value| self.with_own_ballots(value);
        match value {
            Value::Object(object) if object.contains_key("own") => {
                json!(self.own[number(&value["own"]) as usize - 1] + number(&value["plus"]))
            }
            Value::Object(_) => fields(value).map(|(key, item)| (key, fill(item))).collect(),
            Value::Array(_) => items(value).map(fill).collect(),
            _ => value.clone(),
        }
    }

    fn check(&mut self, sent: &Value) -> Result<(), Stop<'a>> {
        let (file, kind, mut message) = (self.file, text(&sent["kind"]), sent.clone());
        let fail = |rule| Err(Stop::Failed(rule, sent.clone()));
        if texts(&file["ignored"]).any(|ignored| ignored == kind) {
            return Ok(());
        }
        if fields(&file["limits"]).any(|(field, limit)| sent[field].as_f64() > limit.as_f64()) {
            return Err(Stop::Ended);
        }
        if let (Some(own), Some(ballot)) = (file.get("ownBallots"), integer(&sent["ballot"])) {
            if ballot <= 0 || ballot % number(&own["multipleOf"]) != 0 {
                return fail(text(&own["rule"]));
            }
            let index = self.own.partition_point(|&earlier| earlier < ballot);
            if self.own.get(index) != Some(&ballot) {
                if index < self.own.len() || index as i64 == number(&own["count"]) {
                    return Err(Stop::Ended);
                }
                self.own.push(ballot);
            }
            message["ballot"] = json!({"own": index + 1, "plus": 0});
        }
        let Some(&name) = self.name_by_key.get(&key_of(&message)) else {
            return fail(file["unlisted"][kind].as_str().unwrap_or("message-format"));
        };
        let (output, is_seen) = (&file["outputs"][name], |name| self.seen.contains(name));
        if is_seen(name) {
            return Ok(());
        }
        let is_met = |need: &'a Value| items(&need["anyOf"]).any(|names| texts(names).all(is_seen));
        let unmet = items(&output["needs"]).find(|need| !is_met(need));
        let forbidden = items(&output["notAfter"]).find(|ban| texts(&ban["names"]).any(is_seen));
        if let Some(violation) = unmet.or(forbidden) {
            return fail(text(&violation["rule"]));
        }
        self.seen.insert(name);
        self.seen.extend(texts(&output["facts"]));
        Ok(())
    }
}

/// Equal JSON values get equal keys. `Value`'s own equality would tell 3 from 3.0.
fn key_of(value: &Value) -> String {
    match value {
        Value::Object(_) => {
            let sorted: BTreeMap<_, _> = fields(value).collect();
            let entry = |(key, item)| format!("{key:?}:{},", key_of(item));
            format!("{{{}}}", sorted.into_iter().map(entry).collect::<String>())
        }
        Value::Array(_) => format!("[{}]", Vec::from_iter(items(value).map(key_of)).join(",")),
        _ => integer(value).map_or_else(|| value.to_string(), |number| number.to_string()),
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{} completed, {} ended, ", self.completed, self.ended)?;
        write!(
            out,
            "{} skipped, {} failed",
            self.skipped,
            self.failures.len()
        )
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self.step {
            0 => writeln!(out, "{}\n  {}", self.id, self.detail)?,
            step => writeln!(out, "{}\n  step {step} {}", self.id, self.detail)?,
        }
        write!(out, "  [{}] {}", self.rule, self.sentence)
    }
}
