"""Replays the vectors of single-decree Paxos against the three roles of paxos.py.

Each test runs this file as a program, because only the end of a process stops every
kind of endless loop, on every system.
"""

import faulthandler
import importlib
import io
import os
import re
import subprocess
import sys
import threading
import time
import traceback
from pathlib import Path
from typing import NoReturn

import pytest
from paxos_runner import (
    Adapter,
    Json,
    Result,
    describe_answer,
    first_of_each_rule,
    load,
    run,
)

PROJECT = Path(__file__).parents[2]
NAMES = [
    "acceptor",
    *(f"{role}-{size}" for role in ("learner", "leader") for size in (3, 4, 5)),
]
STEP_SECONDS = 2  # as in the cluster test
POLLS_PER_SECOND = 10
MAX_PRINTED_LINES = 20
MAX_FRAMES = 5
# Matches a sentence of advice about the adapter, which students cannot change.
ADAPTER_ADVICE = re.compile(r"(?<=\.) [^.]*\b(adapter|colocated)\b[^.]*\.")
# Matches a nack so far ahead that counting up to its ballot would take seconds.
DISTANT_NACK = re.compile(r"\+\d{6}")


@pytest.mark.parametrize("name", NAMES)
def test_vectors(name: str) -> None:
    result = subprocess.run(
        [sys.executable, "-B", "-X", "utf8", __file__, name],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
    )
    if result.returncode != 0:
        pytest.fail(result.stdout + result.stderr, pytrace=False)


def load_for_students(name: str) -> Json:
    file = load(PROJECT / "paxos-vectors" / f"{name}.json")
    rules = file["rules"]
    for rule, text in rules.items():
        rules[rule] = ADAPTER_ADVICE.sub("", text)
    rules["message-format"] = "A role may return only its messages in the handout."
    for group in file["groups"]:
        group["cases"] = [c for c in group["cases"] if not DISTANT_NACK.search(c)]
    return file


def describe_input(step: Json) -> str:
    if step["command"] == "restart":
        return "crash, and run the constructor again"
    if step["command"] == "propose":
        return f"on_request(value={step['value']!r})"
    if step["command"] == "timeout":
        return "on_timeout()"
    fields = ({"sender": step["from"]} if "from" in step else {}) | step["message"]
    arguments = [f"{k}={v!r}" for k, v in fields.items() if k not in ("kind", "of")]
    return f"on_{fields['kind']}({', '.join(arguments)})"


def fail(report: str) -> NoReturn:
    print(report, file=sys.__stdout__, flush=True)
    os._exit(1)  # also ends the main thread, if that is in a loop


class Replay:
    """Runs one vector file, and knows at all times which step paxos.py is in."""

    def __init__(self, file: Json) -> None:
        self.file = file
        self.step_count = 0
        self.begin_case("import paxos.py")

    def begin_case(self, first_step: str) -> None:
        self.steps = [first_step]
        self.step_count += 1
        self.printed = sys.stdout = sys.stderr = io.StringIO()

    def check(self) -> None:
        threading.Thread(target=self.watch, daemon=True).start()
        try:
            self.adapters = importlib.import_module("paxos_adapter")
            self.check_cases()
        except BaseException as error:  # noqa: BLE001 (exit() must not pass)
            cause = error.__cause__ or error
            text = "".join(traceback.format_exception_only(type(cause), cause))
            stack = traceback.extract_tb(cause.__traceback__)
            self.fail_in_step("raised an exception", stack, text.rstrip())

    def start(self, init: Json) -> Adapter:
        self.begin_case(f"run the constructor of {init['role'].title()}")
        adapter: Adapter = self.adapters.ADAPTERS[init["role"]](init)

        def give(step: Json) -> list[Json]:
            self.steps.append(describe_input(step))
            self.step_count += 1
            messages = adapter(step)
            self.steps[-1] += f" -> {describe_answer(messages)}"
            return messages

        return give

    def check_cases(self) -> None:
        results = [
            (result, self.describe_prints())
            for result in run(self.file, self.start, self.adapters.ABILITIES)
        ]
        failures = [result for result, _ in results if result.status == "failed"]
        reports = []
        for failure in first_of_each_rule(failures):
            _case_code, steps = failure.text.split("\n", 1)
            reports.append(steps + prints_of(failure, results))
        if failures:
            rules = ", ".join(failure.rule for failure in first_of_each_rule(failures))
            headline = f"Violates {rules} ({len(failures)} failed). The first of each:"
            fail("\n\n".join([headline, *reports]))
        if all(result.status != "completed" for result, _ in results):
            fail("paxos.py completed no case.")

    def watch(self) -> None:
        """Counts polls, so that a suspended machine does not use up a step's time."""
        step_count, polls = 0, 0
        while polls < STEP_SECONDS * POLLS_PER_SECOND:
            # A loop inside a built-in, such as max(itertools.count()), stops this
            # thread too. Python then prints the handler and its line.
            faulthandler.dump_traceback_later(5 * STEP_SECONDS, exit=True, file=2)
            time.sleep(1 / POLLS_PER_SECOND)
            polls = polls + 1 if step_count == self.step_count else 0
            step_count = self.step_count
        frame = sys._current_frames()[threading.main_thread().ident or 0]
        self.fail_in_step(
            f"did not return within {STEP_SECONDS} s",
            traceback.extract_stack(frame),
            "Look for an endless loop. To wait for more messages, return [].",
        )

    def fail_in_step(
        self, problem: str, stack: traceback.StackSummary, detail: str
    ) -> NoReturn:
        frames = [frame for frame in stack if Path(frame.filename).name == "paxos.py"]
        lines = [
            f"Step {len(self.steps)} {problem}:",
            *(f"{number}. {step}" for number, step in enumerate(self.steps, 1)),
            *(f"paxos.py:{f.lineno}: {f.line}" for f in frames[-MAX_FRAMES:]),
            detail,
        ]
        fail("\n  ".join(lines) + self.describe_prints())

    def describe_prints(self) -> str:
        lines = self.printed.getvalue().splitlines()[-MAX_PRINTED_LINES:]
        return "".join(f"\n  printed: {line}" for line in lines)


def prints_of(failure: Result, results: list[tuple[Result, str]]) -> str:
    """A failure of a whole group shows the case that got furthest."""
    cases = [pair for pair in results if f"{pair[0].id}/".startswith(f"{failure.id}/")]
    return max(cases, key=lambda pair: pair[0].step)[1]


if __name__ == "__main__":
    sys.path.insert(1, str(PROJECT))
    Replay(load_for_students(sys.argv[1])).check()
