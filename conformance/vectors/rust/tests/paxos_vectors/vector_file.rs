//! Reads and validates a paxos-vectors file, and gives typed access to its JSON.

use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::{error::Error, fs, path::Path};

pub const MATCHED_REPLIES: &str = "matched-replies";
/// The ability to check `outcomes`. It belongs to the runner, so the user need not declare it.
const CHOICES: &str = "choices";

/// The fields that a file must have, with their types. `*` stands for every key of an object.
const SHAPE: &str = r#"{
  "id": "", "init": {}, "rules": {"*": ""}, "ignored": [""], "unlisted": {"*": ""},
  "limits": {"*": 0}, "inputs": {"*": {"input": {}, "facts": [""]}},
  "outputs": {"*": {"message": {}, "facts": [""], "needs": [{"rule": "", "anyOf": [[""]]}],
                    "notAfter": [{"rule": "", "names": [""]}]}},
  "waits": {"*": {"until": [""], "retry": [""], "times": 0}},
  "groups": [{"id": "", "about": "", "requires": [""], "progress": true, "cases": [""]}]
}"#;

/// Refuses a missing, malformed or newer file.
pub fn load(path: &Path) -> Result<Value, String> {
    read(path).map_err(|error| format!("cannot load {}: {error}", path.display()))
}

fn read(path: &Path) -> Result<Value, Box<dyn Error>> {
    let file: Value = serde_json::from_slice(&fs::read(path)?)?;
    if file["format"] != "paxos-vectors" {
        return Err("not a paxos-vectors file".into());
    }
    if integer(&file["version"]) != Some(1) {
        return Err(format!("version {}; this runner reads version 1", file["version"]).into());
    }
    check_shape(&file, &serde_json::from_str(SHAPE)?, "")?;
    let require = |table: &str, name: &str| match file[table].get(name) {
        Some(_) => Ok(()),
        None => Err(format!("{name:?} is not defined in {table:?}")),
    };
    if let Some(own) = file.get("ownBallots") {
        let shape = json!({"multipleOf": 0, "count": 0, "rule": ""});
        check_shape(own, &shape, "/ownBallots")?;
        require("rules", text(&own["rule"]))?;
    }
    let lines = items(&file["groups"]).flat_map(|group| texts(&group["cases"]));
    let steps = lines.flat_map(|line| line.split(' '));
    let inputs = steps.filter(|name| file["waits"].get(name).is_none());
    let retries = fields(&file["waits"]).flat_map(|(_, wait)| texts(&wait["retry"]));
    for name in inputs.chain(retries) {
        require("inputs", name)?;
    }
    for outcome in fields(&file["inputs"]).flat_map(|(_, input)| items(&input["outcomes"])) {
        check_shape(outcome, &json!({"sent": [""]}), "/inputs/outcomes")?;
        texts(&outcome["sent"]).try_for_each(|name| require("outputs", name))?;
    }
    for (_, output) in fields(&file["outputs"]) {
        for condition in items(&output["needs"]).chain(items(&output["notAfter"])) {
            require("rules", text(&condition["rule"]))?;
        }
    }
    fields(&file["unlisted"]).try_for_each(|(_, rule)| require("rules", text(rule)))?;
    Ok(file)
}

fn check_shape(value: &Value, shape: &Value, path: &str) -> Result<(), String> {
    if std::mem::discriminant(value) != std::mem::discriminant(shape) {
        return Err(format!("the field {path} is missing or has the wrong type"));
    }
    let check_field = |key, shape| check_shape(&value[key], shape, &format!("{path}/{key}"));
    items(value).try_for_each(|item| check_shape(item, &shape[0], path))?;
    match shape.get("*") {
        Some(shape) => fields(value).try_for_each(|(key, _)| check_field(key, shape)),
        None => fields(shape).try_for_each(|(key, shape)| check_field(key, shape)),
    }
}

/// Returns the declared assumptions that rule out a group, or else the abilities that it lacks.
pub fn skip_reasons<'a>(group: &'a Value, abilities: &[&str]) -> Vec<&'a str> {
    let is_declared = |name: &&str| abilities.contains(name);
    let mut reasons: Vec<&str> = texts(&group["unless"]).filter(is_declared).collect();
    if reasons.is_empty() {
        let is_missing = |name: &&str| *name != CHOICES && !is_declared(name);
        reasons.extend(texts(&group["requires"]).filter(is_missing));
    }
    reasons
}

/// Returns one line for each reason to skip cases. Refuses a misspelled ability.
pub fn describe_skips(files: &[Value], abilities: &[&str]) -> Result<Vec<String>, String> {
    let entries = files.iter().flat_map(|file| fields(&file["abilities"]));
    let sentences: BTreeMap<&str, &str> = entries.map(|(name, line)| (name, text(line))).collect();
    let is_unknown = |name: &&&str| !sentences.is_empty() && !sentences.contains_key(**name);
    if let Some(name) = abilities.iter().find(is_unknown) {
        let names: Vec<&str> = sentences.keys().copied().collect();
        return Err(format!(
            "Unknown ability {name:?}. Use: {}",
            names.join(", ")
        ));
    }
    let mut counts = BTreeMap::new();
    if abilities.contains(&MATCHED_REPLIES) {
        counts.insert(MATCHED_REPLIES, 0);
    }
    for group in files.iter().flat_map(|file| items(&file["groups"])) {
        for name in skip_reasons(group, abilities) {
            *counts.entry(name).or_default() += items(&group["cases"]).count();
        }
    }
    let describe = |(name, count)| {
        let label = match abilities.contains(&name) {
            true => "Assumption",
            false => "Undeclared ability",
        };
        let sentence = sentences.get(name).unwrap_or(&"");
        let line = format!("{label} {name:?} ({count} skipped). {sentence}");
        line.trim_end().to_string()
    };
    Ok(counts.into_iter().map(describe).collect())
}

/// Also accepts 3.0, which is the same JSON number as 3.
pub fn integer(value: &Value) -> Option<i64> {
    let is_whole = |float: &f64| float.fract() == 0.0 && float.abs() < i64::MAX as f64;
    let whole_float = value.as_f64().filter(is_whole);
    value.as_i64().or(whole_float.map(|float| float as i64))
}

// `load` has checked the file's types, so these accessors need not report errors.

pub fn number(value: &Value) -> i64 {
    integer(value).unwrap_or_default()
}

pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub fn texts(list: &Value) -> impl Iterator<Item = &str> {
    items(list).map(text)
}

pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub fn fields(object: &Value) -> impl Iterator<Item = (&str, &Value)> {
    let entries = object.as_object().into_iter().flatten();
    entries.map(|(key, value)| (key.as_str(), value))
}
