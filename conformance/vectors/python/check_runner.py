"""Tests the runner itself against the fixtures that traces/vectors/README.md describes."""

from __future__ import annotations

import copy
import json
import os
import re
from collections import Counter
from contextlib import suppress
from pathlib import Path

import pytest

from paxos_runner import (
    Adapter,
    Json,
    Result,
    describe_skips,
    first_of_each_rule,
    load,
    lookup_key,
    run,
)

DEFAULT_FIXTURES = Path(__file__).parent / "../../../traces/vectors/fixtures"
FIXTURES = Path(os.environ.get("PAXOS_VECTOR_FIXTURES", DEFAULT_FIXTURES))
SMALL = FIXTURES / "small.json"
EXPECTED = json.loads((FIXTURES / "expected.json").read_text("utf-8"))
RUNS = EXPECTED["runs"] + EXPECTED["optionalRuns"] + EXPECTED["modelRuns"]


def scripted(script: list[Json]) -> Adapter:
    history: list[Json] = []

    def handle(step: Json) -> list[Json]:
        history.append(step)
        count = history.count(step)
        matches = (e for e in script if e["input"] == step and e["occurrence"] in (0, count))
        return next((entry["outputs"] for entry in matches), [])

    return handle


@pytest.mark.parametrize("fixture", RUNS, ids=lambda fixture: fixture["name"])
def test_reports_the_expected_results(fixture: Json) -> None:
    file, script = load(FIXTURES / fixture["file"]), copy.deepcopy(fixture["script"])
    results = list(run(file, lambda _: scripted(script), fixture["abilities"]))
    counts = Counter(result.status for result in results)
    failures = [result for result in results if result.status == "failed"]
    assert fixture["expected"] == {
        **{status: counts[status] for status in ("completed", "ended", "skipped")},
        "failures": [{"id": f.id, "step": f.step, "rule": f.rule} for f in failures],
    }
    assert script == fixture["script"], "The runner changed the adapter's messages."
    if "skips" in fixture:
        assert describe_skips([file], fixture["abilities"]) == fixture["skips"]
    if "report" in fixture:
        assert failures[0].text.splitlines() == fixture["report"]


def test_refuses_a_misspelled_ability_unless_no_file_lists_the_abilities() -> None:
    with pytest.raises(ValueError, match='"restrat". Use: matched-replies, restart, retry'):
        describe_skips([load(FIXTURES / "optional.json")], ["restrat"])
    lines = describe_skips([load(SMALL)], ["restrat", "retry", "any-strings"])
    assert lines == ['Undeclared ability "restart" (1 skipped).']


def test_refuses_invalid_and_missing_files() -> None:
    paths = sorted((FIXTURES / "invalid").glob("*.json"))
    assert paths
    for path in [*paths, FIXTURES / "absent.json"]:
        with pytest.raises(ValueError, match=f"cannot use the vector file .*{path.name}"):
            load(path)


def test_refuses_an_outcome_that_names_an_undefined_output() -> None:
    with pytest.raises(ValueError, match='undefined output "ping-b"'):
        load(FIXTURES / "model-undefined-output.json")


@pytest.mark.parametrize("field", json.loads(SMALL.read_text("utf-8")))
def test_names_a_missing_field(field: str, tmp_path: Path) -> None:
    file, path = load(SMALL), tmp_path / "broken.json"
    del file[field]
    path.write_text(json.dumps(file))
    with pytest.raises(ValueError, match=f"file.{field} is missing"):
        load(path)


@pytest.mark.parametrize("kind", [OSError, SystemExit, StopIteration, pytest.skip.Exception])
@pytest.mark.parametrize(
    ("place", "steps"),
    [
        ("start", "a2:V$1x@1\n  starting the node"),
        ("deliver", "\n  3. a1:P$1\n  step 3"),
        ("restart", "\n  4. a2:P$1 -> no answer\n  5. X\n  step 5"),
        ("getter", "\n  1. Rx\n  step 1"),
        ("close", "\n  5. ?$1v\n  closing the node"),
    ],
)
def test_aborts_the_file_with_its_steps(place: str, steps: str, kind: type[BaseException]) -> None:
    errors: list[BaseException] = []

    def reach(here: str) -> None:
        if errors or here == place:
            errors.append(OSError("a later error") if errors else kind("disk full"))
            raise errors[-1]

    class Node:
        def __init__(self, _: Json) -> None:
            reach("start")

        @property
        def ballot(self) -> int:
            reach("getter")
            return 3

        def __call__(self, step: Json) -> list[Json]:
            reach(step["command"])
            return [{"kind": "prepare", "ballot": self.ballot}] if "value" in step else []

        def close_node(self) -> None:
            reach("close")

    with pytest.raises(RuntimeError, match=re.escape(f"{steps} aborted the file: ") + ".*full"):
        list(run(load(SMALL), Node, ["restart"]))


def test_reports_a_violation_although_closing_fails() -> None:
    class Node:
        def __init__(self, _: Json) -> None:
            pass

        def __call__(self, _: Json) -> list[Json]:
            return [{"kind": "decided", "value": "unproposed"}]

        def close_node(self) -> None:
            raise OSError("disk full")

    assert next(iter(run(load(SMALL), Node, ["restart"]))).status == "failed"


@pytest.mark.parametrize("raises", [False, True])
def test_closes_each_node_before_the_next_one_starts(raises: bool) -> None:
    events: list[str] = []

    class Node:
        def __init__(self, script: list[Json]) -> None:
            self.handle = scripted(script)
            events.append("start ")

        def __call__(self, step: Json) -> list[Json]:
            if raises:
                raise OSError("disk full")
            events.append("restart " if step["command"] == "restart" else "input ")
            return self.handle(step)

        def close_node(self) -> None:
            events.append("close ")

    def replay(fixture: Json) -> None:
        file = load(FIXTURES / fixture["file"])
        with suppress(RuntimeError):
            list(run(file, lambda _: Node(fixture["script"]), fixture["abilities"]))

    for fixture in EXPECTED["optionalRuns"]:
        replay(fixture)
    assert re.fullmatch("((re)?start (input )*close )+", "".join(events))
    assert raises or "restart " in events


def test_an_adapter_cannot_change_the_file() -> None:
    def handle(step: Json) -> list[Json]:
        step.get("message", {}).clear()
        step.clear()
        return []

    def start(init: Json) -> Adapter:
        init["nodes"].clear()
        return handle

    file = load(SMALL)
    assert list(run(file, start, []))
    assert file == load(SMALL)


def test_compares_messages_as_json_values() -> None:
    assert lookup_key({"a": 1, "b": [2]}) == lookup_key({"b": [2.0], "a": 1})
    assert lookup_key({"a": 1}) != lookup_key({"a": True})
    assert lookup_key({"a": []}) != lookup_key({"a": {}})


def test_shows_the_first_failure_of_each_rule() -> None:
    failures = [Result("", "failed", rule, step) for step, rule in enumerate("aaabacd")]
    shown = first_of_each_rule([Result("", "completed"), *failures])
    assert [failure.step for failure in shown] == [0, 3, 5, 6]
