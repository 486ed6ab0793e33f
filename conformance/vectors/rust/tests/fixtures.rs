//! Tests the runner itself against the fixtures, whose results are known.

#[path = "paxos_vectors/runner.rs"]
mod runner;
#[path = "paxos_vectors/vector_file.rs"]
mod vector_file;

use runner::{Adapter, Failure, Summary};
use serde_json::{json, Value};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::{env, fs};
use vector_file::{describe_skips, items, load, text, texts};

fn fixture(name: &str) -> PathBuf {
    let default_folder =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../traces/vectors/fixtures");
    let folder = env::var_os("PAXOS_VECTOR_FIXTURES").map_or(default_folder, PathBuf::from);
    folder.join(name)
}

fn expected_runs() -> Vec<Value> {
    let bytes = fs::read(fixture("expected.json")).unwrap();
    let expected: Value = serde_json::from_slice(&bytes).unwrap();
    let lists = ["runs", "optionalRuns", "modelRuns"].iter();
    let runs = lists.flat_map(|list| items(&expected[list]));
    runs.cloned().collect()
}

fn scripted_adapter(script: Value) -> Adapter {
    let mut history = Vec::new();
    Box::new(move |input| {
        history.push(input.clone());
        let count = history.iter().filter(|earlier| *earlier == input).count();
        let is_due = |entry: &Value| entry["occurrence"] == 0 || entry["occurrence"] == count;
        let entry = items(&script).find(|entry| entry["input"] == *input && is_due(entry));
        entry.map_or(Vec::new(), |entry| {
            items(&entry["outputs"]).cloned().collect()
        })
    })
}

fn list(strings: &Value) -> Vec<&str> {
    texts(strings).collect()
}

fn replay(run: &Value, start: impl Fn(&Value) -> Adapter) -> Summary {
    let file = load(&fixture(text(&run["file"]))).unwrap();
    runner::run(&file, start, &list(&run["abilities"]))
}

fn assert_expected_results(translate: fn(&Value) -> Value) {
    let runs = expected_runs();
    assert!(!runs.is_empty());
    for run in runs {
        let summary = replay(&run, |_| {
            let mut adapter = scripted_adapter(run["script"].clone());
            Box::new(move |input| adapter(input).iter().map(translate).collect())
        });
        let failures = summary
            .failures
            .iter()
            .map(|failure| json!({"id": failure.id, "step": failure.step, "rule": failure.rule}));
        let actual = json!({
            "completed": summary.completed,
            "ended": summary.ended,
            "skipped": summary.skipped,
            "failures": failures.collect::<Value>(),
        });
        assert_eq!(actual, run["expected"], "{}", run["name"]);
    }
}

#[test]
fn gives_the_expected_result_for_every_script() {
    assert_expected_results(Value::clone);
}

#[test]
fn treats_whole_floats_as_integers() {
    assert_expected_results(|message| {
        let mut message = message.clone();
        for value in message.as_object_mut().unwrap().values_mut() {
            if let Some(float) = value.as_f64() {
                *value = json!(float);
            }
        }
        message
    });
}

#[test]
fn refuses_missing_and_invalid_files_by_name() {
    let entries = fs::read_dir(fixture("invalid")).unwrap();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    assert!(!paths.is_empty());
    paths.push(fixture("absent.json"));
    for path in paths {
        let error = load(&path)
            .err()
            .unwrap_or_else(|| panic!("loaded {:?}", path));
        assert!(error.contains(path.to_str().unwrap()), "{}", error);
    }
}

#[test]
fn refuses_an_outcome_that_names_an_undefined_output() {
    let error = load(&fixture("model-undefined-output.json")).unwrap_err();
    assert!(error.contains(r#""ping-b" is not defined"#), "{}", error);
}

#[test]
fn explains_failures_and_skipped_cases() {
    let mut runs = expected_runs();
    runs.retain(|run| run["file"] != "small.json");
    assert!(!runs.is_empty());
    for run in runs {
        let files = [load(&fixture(text(&run["file"]))).unwrap()];
        let skips = describe_skips(&files, &list(&run["abilities"])).unwrap();
        assert_eq!(skips, list(&run["skips"]));
        if let Some(report) = run.get("report") {
            let summary = replay(&run, |_| scripted_adapter(run["script"].clone()));
            assert_eq!(summary.failures[0].to_string(), list(report).join("\n"));
        }
    }
}

#[test]
fn refuses_a_misspelled_ability() {
    let files = [load(&fixture("optional.json")).unwrap()];
    let expected = r#"Unknown ability "restrat". Use: matched-replies, restart, retry"#;
    assert_eq!(describe_skips(&files, &["restrat"]), Err(expected.into()));
}

/// Panics in one place. After that, it panics again when it is dropped.
struct Fragile {
    place: &'static str,
    is_broken: bool,
}

impl Fragile {
    fn reach(&mut self, here: &str) {
        self.is_broken = here == self.place;
        assert!(!self.is_broken, "disk full in {}", here);
    }
}

impl Drop for Fragile {
    fn drop(&mut self) {
        assert!(!self.is_broken, "a later panic");
        self.reach("close");
    }
}

#[test]
fn a_panic_aborts_the_file_with_its_steps() {
    let file = load(&fixture("small.json")).unwrap();
    for (place, steps, count) in [
        ("start", "a2:V$1x@1\n  starting the node", 1),
        ("deliver", "\n  3. a1:P$1\n  step 3", 1),
        ("restart", " -> no answer\n  5. X\n  step 5", 2),
        ("close", "\n  5. ?$1v\n  closing the node", 1),
    ] {
        let start = |_: &Value| -> Adapter {
            assert!(place != "start", "disk full in start");
            let is_broken = false;
            let mut node = Fragile { place, is_broken };
            Box::new(move |input| {
                node.reach(text(&input["command"]));
                let prepare = |_| json!({"kind": "prepare", "ballot": 3});
                input.get("value").map(prepare).into_iter().collect()
            })
        };
        let failures = runner::run(&file, start, &["restart"]).failures;
        assert_eq!(failures.len(), count);
        let report = failures[count - 1].to_string();
        let end = format!("{steps} aborted the file: disk full in {place}");
        assert!(report.ends_with(&end), "{}", report);
    }
}

#[test]
fn drops_each_adapter_before_the_next_one_starts() {
    for run in expected_runs() {
        let script = Rc::new(run["script"].clone());
        let summary = replay(&run, |_| {
            assert_eq!(Rc::strong_count(&script), 1);
            let held = Rc::clone(&script);
            Box::new(move |input| scripted_adapter(Value::clone(&held))(input))
        });
        assert!(summary.failures.iter().all(|each| each.rule != "panic"));
        assert_eq!(Rc::strong_count(&script), 1);
    }
}

#[test]
fn shows_the_first_failure_of_each_rule() {
    let mut summary = Summary::default();
    for (step, rule) in "aaabacd".chars().enumerate() {
        summary.failures.push(Failure {
            id: String::new(),
            step,
            rule: rule.to_string(),
            sentence: String::new(),
            detail: String::new(),
            history: Vec::new(),
        });
    }
    let steps = summary.first_of_each_rule().map(|failure| failure.step);
    assert_eq!(steps.collect::<Vec<_>>(), [0, 3, 5, 6]);
}
