//! Replays a paxos-vectors file (see its README). The runner compares JSON and has no Paxos logic.

use crate::vector_file::{
    fields, integer, items, number, skip_reasons, text, texts, MATCHED_REPLIES,
};
use serde_json::{json, Value};
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt;
use std::panic::{catch_unwind, AssertUnwindSafe};

const MAX_ANSWER_LENGTH: usize = 160;
/// Stands in the place of a rule in the failure that reports a panic.
const PANIC: &str = "panic";

/// Gives one input to the implementation, and returns the messages that it sends.
/// The runner drops it after its case, so implement `Drop` for a node that must be closed.
pub type Adapter = Box<dyn FnMut(&Value) -> Vec<Value>>;

#[derive(Default)]
pub struct Summary {
    pub completed: usize,
    pub ended: usize,
    pub skipped: usize,
    pub failures: Vec<Failure>,
}

impl Summary {
    /// Returns the first failure of each rule, so that a frequent one cannot hide another.
    pub fn first_of_each_rule(&self) -> impl Iterator<Item = &Failure> {
        let mut rules = HashSet::new();
        let failures = self.failures.iter();
        failures.filter(move |failure| rules.insert(failure.rule.clone()))
    }
}

pub struct Failure {
    pub id: String,
    /// Counts from 1. A group that makes no progress fails in step 0.
    pub step: usize,
    pub rule: String,
    pub sentence: String,
    pub detail: String,
    /// The steps of the case in words.
    pub history: Vec<String>,
}

/// Runs every case of a loaded file. `start` returns a new implementation with empty storage.
/// A panic aborts the file, and becomes its last failure.
pub fn run(file: &Value, start: impl Fn(&Value) -> Adapter, abilities: &[&str]) -> Summary {
    let outputs = fields(&file["outputs"]);
    let name_by_key = outputs.map(|(name, output)| (key_of(&output["message"]), name));
    let name_by_key = &name_by_key.collect();
    let failure = |id, step, rule: &str, detail, history| Failure {
        id,
        step,
        rule: rule.into(),
        sentence: text(&file["rules"][rule]).into(),
        detail,
        history,
    };
    let run_case = |line| {
        let mut replay = Replay {
            file,
            name_by_key,
            drops_late_replies: abilities.contains(&MATCHED_REPLIES),
            adapter: Box::new(|_| Vec::new()),
            seen: HashSet::new(),
            own: Vec::new(),
            history: Vec::new(),
        };
        let (mut step, mut stop) = (0, None);
        let outcome = catch_panic(|| {
            replay.adapter = start(&file["init"]);
            stop = str::split(line, ' ').find_map(|name| {
                step += 1;
                Some((step, replay.step(step, name).err()?))
            });
        });
        // Dropping the node only now keeps a second panic from aborting the process.
        let closing = catch_panic(|| replay.adapter = Box::new(|_| Vec::new()));
        let abort = match (outcome, closing) {
            (Err(cause), _) if step == 0 => Some((0, "starting the node ", cause)),
            (Err(cause), _) => Some((step, "", cause)),
            (_, Err(cause)) => Some((0, "closing the node ", cause)),
            _ => None,
        };
        (replay, stop, abort)
    };
    let mut summary = Summary::default();
    for group in items(&file["groups"]) {
        let group_id = format!("{}/{}", text(&file["id"]), text(&group["id"]));
        let (case_count, ended_before) = (items(&group["cases"]).count(), summary.ended);
        if !skip_reasons(group, abilities).is_empty() {
            summary.skipped += case_count;
            continue;
        }
        let (mut furthest_step, mut furthest_history) = (0, None);
        for line in texts(&group["cases"]) {
            let id = format!("{group_id}/{line}");
            let (replay, stop, abort) = run_case(line);
            match stop {
                None if abort.is_some() => {}
                None => summary.completed += 1,
                Some((step, Stop::Ended)) => {
                    summary.ended += 1;
                    if step > furthest_step {
                        (furthest_step, furthest_history) = (step, Some(replay.describe()));
                    }
                }
                Some((step, Stop::Failed(rule, detail))) => {
                    let failure = failure(id.clone(), step, rule, detail, replay.describe());
                    summary.failures.push(failure);
                }
            }
            if let Some((step, place, cause)) = abort {
                let detail = format!("{place}aborted the file: {cause}");
                let failure = failure(id, step, PANIC, detail, replay.describe());
                summary.failures.push(failure);
                return summary;
            }
        }
        let is_stuck = group["progress"] == true && summary.ended - ended_before == case_count;
        if let Some(history) = furthest_history.filter(|_| is_stuck) {
            let what = text(&group["about"]);
            let failure = failure(group_id, 0, "progress", what.into(), history);
            summary.failures.push(failure);
        }
    }
    summary
}

/// Returns the message of a panic as an error.
fn catch_panic(action: impl FnOnce()) -> Result<(), String> {
    catch_unwind(AssertUnwindSafe(action)).map_err(|payload| {
        let literal = payload.downcast_ref::<&str>().map(|text| text.to_string());
        let message = literal.or_else(|| payload.downcast_ref::<String>().cloned());
        message.unwrap_or_else(|| "a panic without a message".into())
    })
}

/// Why a case stops early. A failure carries the violated rule and what was sent, in words.
enum Stop<'a> {
    Ended,
    Failed(&'a str, String),
}

/// The state of one case.
struct Replay<'a> {
    file: &'a Value,
    name_by_key: &'a HashMap<String, &'a str>,
    drops_late_replies: bool,
    adapter: Adapter,
    seen: HashSet<&'a str>,
    own: Vec<i64>,
    /// The label, name and messages of each step and retry. A wait or undelivered input has `None`.
    history: Vec<(String, &'a str, Option<Vec<Value>>)>,
}

impl<'a> Replay<'a> {
    fn step(&mut self, step: usize, name: &'a str) -> Result<(), Stop<'a>> {
        let label = format!("{step}. ");
        let Some(wait) = self.file["waits"].get(name) else {
            return self.give(name, label);
        };
        self.history.push((label, name, None));
        let mut retries = (0..number(&wait["times"])).flat_map(|_| texts(&wait["retry"]));
        while !texts(&wait["until"]).any(|name| self.seen.contains(name)) {
            self.give(retries.next().ok_or(Stop::Ended)?, "     ".into())?;
        }
        Ok(())
    }

    fn give(&mut self, name: &'a str, label: String) -> Result<(), Stop<'a>> {
        let entry = &self.file["inputs"][name];
        let ballot = &entry["input"]["message"]["ballot"];
        let is_late = ballot["plus"] == 0 && number(&ballot["own"]) < self.own.len() as i64;
        if self.drops_late_replies && is_late {
            self.history
                .push((label + "too late to deliver: ", name, None));
            return Ok(());
        }
        self.history.push((label, name, None));
        self.seen.insert(name);
        self.seen.extend(texts(&entry["facts"]));
        let input = self.with_own_ballots(&entry["input"]);
        let mut messages = (self.adapter)(&input);
        messages.sort_by(|a, b| text(&a["kind"]).cmp(text(&b["kind"])));
        let result = match entry.get("outcomes") {
            Some(outcomes) => self.check_outcomes(&messages, outcomes),
            None => messages.iter().try_for_each(|sent| {
                let mut parts = parts_of(&with_highest_votes(sent), self.file).into_iter();
                parts.try_for_each(|part| self.check(part, sent))
            }),
        };
        self.history.last_mut().expect("this step").2 = Some(messages);
        result
    }

    /// Compares all messages of a step with each outcome that the model allows.
    fn check_outcomes(&mut self, sent: &[Value], outcomes: &'a Value) -> Result<(), Stop<'a>> {
        let (outputs, is_fifo) = (&self.file["outputs"], self.file["fifo"] == true);
        let messages_of = |outcome: &Value| -> Vec<Value> {
            let names = texts(&outcome["sent"]);
            names.map(|name| outputs[name]["message"].clone()).collect()
        };
        let key = key_of_all(sent, is_fifo);
        let is_match = |outcome: &&Value| key_of_all(&messages_of(outcome), is_fifo) == key;
        let Some(outcome) = items(outcomes).find(is_match) else {
            let allowed: Vec<_> = items(outcomes).map(messages_of).collect();
            let detail = describe_mismatch(sent, &allowed, is_fifo);
            return Err(Stop::Failed("model-allows", detail));
        };
        if outcome["ends"] == true {
            return Err(Stop::Ended);
        }
        for name in texts(&outcome["sent"]) {
            self.seen.insert(name);
            self.seen.extend(texts(&outputs[name]["facts"]));
        }
        Ok(())
    }

    fn with_own_ballots(&self, value: &Value) -> Value {
        match self.file.get("ownBallots").and(value.get("own")) {
            Some(own) => json!(self.own[number(own) as usize - 1] + number(&value["plus"])),
            None => map_children(value, |_, item| self.with_own_ballots(item)),
        }
    }

    fn with_relative_ballots(&self, field: &str, value: &Value) -> Value {
        if let ("ballot", Some(ballot)) = (field, integer(value)) {
            let plus = ballot % number(&self.file["ownBallots"]["multipleOf"]);
            if let Ok(index) = self.own.binary_search(&(ballot - plus)) {
                return json!({"own": index + 1, "plus": plus});
            }
        }
        map_children(value, |key, item| self.with_relative_ballots(key, item))
    }

    fn check(&mut self, mut part: Value, sent: &Value) -> Result<(), Stop<'a>> {
        let (file, kind) = (self.file, text(&sent["kind"]));
        let fail = |rule| Err(Stop::Failed(rule, format!("sent {sent}")));
        if texts(&file["ignored"]).any(|ignored| ignored == kind) {
            return Ok(());
        }
        if fields(&file["limits"]).any(|(field, limit)| part[field].as_f64() > limit.as_f64()) {
            return Err(Stop::Ended);
        }
        if let (Some(own), Some(ballot)) = (file.get("ownBallots"), integer(&part["ballot"])) {
            let is_reply = texts(&own["replyKinds"]).any(|reply| reply == kind);
            let is_owned = ballot > 0 && ballot % number(&own["multipleOf"]) == 0;
            match (is_reply, is_owned) {
                (true, true) => return Ok(()),
                (true, false) => part = self.with_relative_ballots("", &part),
                (false, true) => part["ballot"] = json!({"own": self.open(ballot)?, "plus": 0}),
                (false, false) => return fail(text(&own["rule"])),
            }
        }
        let Some(&name) = self.name_by_key.get(&key_of(&part)) else {
            return fail(file["unlisted"][kind].as_str().unwrap_or("message-format"));
        };
        let (output, is_seen) = (&file["outputs"][name], |name| self.seen.contains(name));
        if is_seen(name) {
            return Ok(());
        }
        let is_met = |lists: &'a Value| items(lists).any(|names| texts(names).all(is_seen));
        let unmet = items(&output["needs"]).find(|need| !is_met(&need["anyOf"]));
        let forbidden = items(&output["notAfter"])
            .find(|ban| texts(&ban["names"]).any(is_seen) && !is_met(&ban["unless"]));
        if let Some(violation) = unmet.or(forbidden) {
            return fail(text(&violation["rule"]));
        }
        self.seen.insert(name);
        self.seen.extend(texts(&output["facts"]));
        Ok(())
    }

    /// Returns the position of the ballot in `own`, and appends it if it is new.
    fn open(&mut self, ballot: i64) -> Result<usize, Stop<'a>> {
        let index = self.own.partition_point(|&earlier| earlier < ballot);
        if self.own.get(index) != Some(&ballot) {
            if index < self.own.len() || index as i64 == number(&self.file["ownBallots"]["count"]) {
                return Err(Stop::Ended);
            }
            self.own.push(ballot);
        }
        Ok(index + 1)
    }

    /// Returns one line for each step and retry. Equal lines in a row become one.
    fn describe(&self) -> Vec<String> {
        let mut runs: Vec<(String, usize)> = Vec::new();
        for (label, name, sent) in &self.history {
            let entry = self.file["waits"]
                .get(name)
                .unwrap_or(&self.file["inputs"][name]);
            let words = entry["text"].as_str().map(|text| self.fill_text(text));
            let answer = sent.as_deref().map(describe_answer).unwrap_or_default();
            let line = format!("{label}{}{answer}", words.as_deref().unwrap_or(name));
            match runs.last_mut() {
                Some((last, count)) if *last == line => *count += 1,
                _ => runs.push((line, 1)),
            }
        }
        let lines = runs.into_iter().map(|(line, count)| match count {
            1 => line,
            _ => format!("{line} ({count} times)"),
        });
        lines.collect()
    }

    /// Replaces `$n`, `$n+k` and `$n-k` by the real ballot.
    fn fill_text(&self, text: &str) -> String {
        let fill = |piece: &str| {
            let (position, rest) = leading_integer(piece)?;
            let (plus, rest) = leading_integer(rest).unwrap_or((0, rest));
            let ballot = self.own.get((position - 1) as usize)?;
            Some(format!("{}{rest}", ballot + plus))
        };
        let mut pieces = text.split('$');
        let start = pieces.next().unwrap_or_default().to_string();
        pieces.fold(start, |filled, piece| {
            filled + &fill(piece).unwrap_or(format!("${piece}"))
        })
    }
}

/// Splits a text into the signed integer at its start and the rest.
fn leading_integer(text: &str) -> Option<(i64, &str)> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let rest = unsigned.trim_start_matches(|letter: char| letter.is_ascii_digit());
    Some((text[..text.len() - rest.len()].parse().ok()?, rest))
}

fn describe_message(message: &Value) -> String {
    let is_send = message["kind"] == "send" && fields(message).count() == 3;
    if let (true, Some(content), Some(to)) =
        (is_send, message.get("message"), message["to"].as_str())
    {
        return format!("{content} to {to}");
    }
    let others = fields(message).filter(|(key, _)| *key != "kind");
    let mut details: Vec<String> = others.map(|(key, item)| format!("{key} {item}")).collect();
    details.sort();
    format!("{}({})", text(&message["kind"]), details.join(", "))
}

/// Lists the messages that were sent and those of each allowed outcome, one on each line.
fn describe_mismatch(sent: &[Value], allowed: &[Vec<Value>], is_fifo: bool) -> String {
    let list = |messages: &[Value]| {
        let lines: Vec<String> = messages.iter().map(describe_message).collect();
        match lines.is_empty() {
            true => ":\n    nothing".to_string(),
            false => format!(":\n    {}", lines.join("\n    ")),
        }
    };
    let order = match is_fifo {
        true => ", in this order for each recipient",
        false => "",
    };
    let lists: Vec<String> = allowed.iter().map(|messages| list(messages)).collect();
    let (sent, allowed) = (list(sent), lists.join("\n  or"));
    format!("sent{sent}\n  the model allows{order}{allowed}")
}

fn describe_answer(sent: &[Value]) -> String {
    let mut texts = Vec::new();
    for words in sent.iter().map(describe_message) {
        if !texts.contains(&words) {
            texts.push(words);
        }
    }
    let answer = texts.join("; ");
    match answer.char_indices().nth(MAX_ANSWER_LENGTH) {
        Some((end, _)) => format!(" -> sends {}...", &answer[..end]),
        None if sent.is_empty() => " -> no answer".into(),
        None => format!(" -> sends {answer}"),
    }
}

/// Reduces a promise to the form that the file lists: each slot's highest vote, by slot.
fn with_highest_votes(message: &Value) -> Value {
    let slot = |vote: &Value| number(&vote["slot"]);
    let ballot = |vote: &Value| integer(&vote["ballot"]);
    let has_ballots = items(&message["votes"]).all(|vote| ballot(vote).is_some());
    let mut reduced = message.clone();
    if message["kind"] != "promise" || !has_ballots {
        return reduced;
    }
    if let Some(Value::Array(votes)) = reduced.get_mut("votes") {
        votes.sort_by_key(|vote| (slot(vote), Reverse(ballot(vote))));
        votes.dedup_by(|vote, last| {
            let is_older = ballot(vote) < ballot(last);
            slot(vote) == slot(last) && (is_older || key_of(vote) == key_of(last))
        });
    }
    reduced
}

/// Splits a promise into one part for each slot. Any other message is its only part.
fn parts_of(message: &Value, file: &Value) -> Vec<Value> {
    let has_lists =
        message["votes"].is_array() && message.get("decided").iter().all(|list| list.is_array());
    if file.get("promiseSlots").is_none() || message["kind"] != "promise" || !has_lists {
        return vec![message.clone()];
    }
    let part_for = |slot| {
        let in_slot = |field| -> Value {
            let list = items(&message[field]).filter(|item| number(&item["slot"]) == slot);
            list.cloned().collect()
        };
        let kept = fields(message).filter(|(key, _)| !["floor", "decided"].contains(key));
        let mut part: Value = kept.map(|(key, item)| (key, item.clone())).collect();
        (part["slot"], part["votes"]) = (json!(slot), in_slot("votes"));
        if in_slot("decided") != json!([]) {
            part["decided"] = in_slot("decided");
        }
        part
    };
    let slots = number(&message["floor"]).max(1)..=number(&file["promiseSlots"]);
    slots.map(part_for).collect()
}

/// Copies a list or object, and changes each item. The items of a list have no key.
fn map_children(value: &Value, change: impl Fn(&str, &Value) -> Value) -> Value {
    match value {
        Value::Object(_) => fields(value)
            .map(|(key, item)| (key, change(key, item)))
            .collect(),
        Value::Array(_) => items(value).map(|item| change("", item)).collect(),
        _ => value.clone(),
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
        Value::Array(_) => format!(
            "[{}]",
            items(value).map(key_of).collect::<Vec<_>>().join(",")
        ),
        _ => integer(value).map_or_else(|| value.to_string(), |number| number.to_string()),
    }
}

/// Returns a key that ignores the order of the messages, except for each recipient if `is_fifo`.
fn key_of_all(messages: &[Value], is_fifo: bool) -> Vec<String> {
    let mut sorted: Vec<&Value> = messages.iter().collect();
    sorted.sort_by_key(|message| key_of(if is_fifo { &message["to"] } else { message }));
    sorted.into_iter().map(key_of).collect()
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
        write!(out, "{}", self.id)?;
        for line in &self.history {
            write!(out, "\n  {line}")?;
        }
        match self.step {
            0 => write!(out, "\n  {}", self.detail)?,
            step => write!(out, "\n  step {step} {}", self.detail)?,
        }
        match self.rule.as_str() {
            PANIC => Ok(()),
            rule => write!(out, "\n  [{rule}] {}", self.sentence),
        }
    }
}
