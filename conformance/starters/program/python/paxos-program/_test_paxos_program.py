"""Tests the program under partitions, crashes and message faults.

To keep a failure as a regression test, move paxos-failure.json into paxos-schedules/.
"""

import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

ADAPTER = Path(__file__).with_name("paxos_adapter.py")
PROJECT = ADAPTER.parent.parent
SCHEDULES = sorted(PROJECT.glob("paxos-schedules/[!.]*.json"))


def drive(capsys: pytest.CaptureFixture[str], *options: str) -> None:
    paxcheck = os.environ.get("PAXCHECK", "npx --no paxcheck")
    arguments = shlex.join(["--program", str(ADAPTER), "--strict", *options])
    # The program runs on the first python3 of the path, which should be pytest's.
    path = os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])
    with capsys.disabled():  # progress and errors appear on stderr at once
        result = subprocess.run(
            f"{paxcheck} drive {arguments}",
            shell=True,
            cwd=PROJECT,
            env=os.environ | {"PATH": path},
            stdout=subprocess.PIPE,
            encoding="utf-8",
            check=False,
        )
    if result.returncode != 0:
        pytest.fail(result.stdout or "paxcheck failed; see above.", pytrace=False)
    with capsys.disabled():  # a pass names what it left untested
        encoding = sys.stdout.encoding
        print("\n" + result.stdout.encode(encoding, "replace").decode(encoding))


@pytest.mark.parametrize("schedule", SCHEDULES, ids=[path.name for path in SCHEDULES])
def test_saved_schedule(schedule: Path, capsys: pytest.CaptureFixture[str]) -> None:
    drive(capsys, "--replay", str(schedule))


def test_program_under_faults(capsys: pytest.CaptureFixture[str]) -> None:
    # If your program has a fixed number of nodes, add "--nodes" and that number.
    drive(capsys, "--random-runs", "600", "--save", "paxos-failure.json")
