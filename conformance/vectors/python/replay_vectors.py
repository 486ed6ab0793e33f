"""Replays each vector file against the adapters in paxos_adapter.py."""

import json
import os
from collections import Counter
from pathlib import Path

import pytest

from paxos_adapter import ABILITIES, ADAPTERS, PROFILES
from paxos_runner import Json, Result, load, run

FAILURES_SHOWN = 3
STATUSES = ("completed", "ended", "skipped", "failed")


def find_vector_files() -> list[Path]:
    """Looks in $PAXOS_VECTORS, or else in the nearest paxos-vectors/ above this file."""
    candidates = (parent / "paxos-vectors" for parent in Path(__file__).resolve().parents)
    nearest = next(filter(Path.is_dir, candidates), "paxos-vectors")
    folder = Path(os.environ.get("PAXOS_VECTORS") or nearest)
    paths = sorted(folder.glob("*.json"))
    if not paths:
        hint = "Set PAXOS_VECTORS, or run `paxcheck init --vectors`."
        pytest.fail(f"No vector files in {folder.resolve()}. {hint}", pytrace=False)
    return paths


def has_adapter(file: Json) -> bool:
    return file["init"]["role"] in ADAPTERS and file["init"]["profile"] in PROFILES


def describe(file: Json, failure: Result) -> str:
    lines = [failure.id]
    if failure.step:
        message = json.dumps(failure.message, default=repr)
        lines.append(f"step {failure.step} ({failure.step_name}) sent {message}")
    return "\n  ".join([*lines, f"[{failure.rule}] {file['rules'][failure.rule]}"])


VECTOR_FILES = find_vector_files()


def test_some_file_has_an_adapter() -> None:
    assert any(has_adapter(load(path)) for path in VECTOR_FILES), "Every file would be skipped."


@pytest.mark.parametrize("path", VECTOR_FILES, ids=lambda path: path.stem)
def test_vectors(path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = load(path)
    if not has_adapter(file):
        pytest.skip("no adapter for this role and profile")
    results = list(run(file, ADAPTERS[file["init"]["role"]], ABILITIES))
    counts = Counter(result.status for result in results)
    summary = f"{file['id']}: " + ", ".join(f"{counts[status]} {status}" for status in STATUSES)
    # Ended and skipped cases limit what a pass proves, so the summary appears on success too.
    with capsys.disabled():
        print(f"\n{summary}", end=" ")
    failures = [result for result in results if result.status == "failed"][:FAILURES_SHOWN]
    if failures:
        pytest.fail("\n\n".join([summary, *(describe(file, f) for f in failures)]), pytrace=False)
    if not counts["completed"]:
        pytest.fail(f"{summary}\nNo case was completed.", pytrace=False)
