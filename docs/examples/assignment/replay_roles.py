"""Replays the vectors of single-decree Paxos against the three roles of paxos.py."""

import re
from collections import Counter
from pathlib import Path

import pytest
from paxos_runner import first_of_each_rule, load, run

from paxos_adapter import ABILITIES, ADAPTERS

VECTOR_FOLDER = Path(__file__).parents[2] / "paxos-vectors"
NAMES = [
    "acceptor",
    *(f"{role}-{size}" for role in ("learner", "leader") for size in (3, 4, 5)),
]
STATUSES = ("completed", "ended", "skipped", "failed")
# Matches a sentence of advice about the adapter, which students cannot change.
ADAPTER_ADVICE = re.compile(r"(?<=\.) [^.]*\b(adapter|colocated)\b[^.]*\.")


@pytest.mark.parametrize("name", NAMES)
def test_vectors(name: str) -> None:
    file = load(VECTOR_FOLDER / f"{name}.json")
    for rule, text in file["rules"].items():
        file["rules"][rule] = ADAPTER_ADVICE.sub("", text)
    results = list(run(file, ADAPTERS[file["init"]["role"]], ABILITIES))
    counts = Counter(result.status for result in results)
    summary = ", ".join(f"{counts[status]} {status}" for status in STATUSES)
    failures = [result.text for result in first_of_each_rule(results)]
    if failures or not counts["completed"]:
        pytest.fail("\n\n".join([summary, *failures]), pytrace=False)
