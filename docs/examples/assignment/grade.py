"""Grades submissions, and prints a table of results as CSV.

Run it in the folder paxos-assignment, whose paxos.py it overwrites.
Usage: python3 grade.py SUBMISSION.py...
"""

import csv
import json
import os
import shutil
import subprocess
import sys

ROLE_POINTS = {"acceptor": 15, "learner": 10, "leader": 15}
CLUSTER_POINTS = {"conforms": 40, "deviates": 20, "error": 10}
CLUSTER_TEST = [
    *("npx", "--no", "paxcheck", "drive", "--role=cluster", "--json"),
    *("--random-runs=600", "--max-schedules=120"),
    *("--", sys.executable, "paxos-cluster/paxos_main.py"),
]


def run(command: list[str]) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(
        command,
        env=os.environ | {"PYTHONHASHSEED": "0"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
    )


def passes(role: str) -> bool:
    return run([sys.executable, "-m", "pytest", "tests", "-k", role]).returncode == 0


def run_cluster_test() -> tuple[str, str]:
    """Returns the verdict, or "error" if a node failed, and the reason for it."""
    result = run(CLUSTER_TEST)
    if not result.stdout:
        sys.exit(f"paxcheck printed no report:\n{result.stderr}")
    report = json.loads(result.stdout)
    if "error" in report and report.get("verdict") != "unsafe":
        return "error", report["error"]["message"].splitlines()[0]
    return report["verdict"], report["summary"]


def grade(submission: str) -> list[object]:
    shutil.rmtree("__pycache__", ignore_errors=True)
    shutil.copyfile(submission, "paxos.py")
    passed = [role for role in ROLE_POINTS if passes(role)]
    verdict, reason = run_cluster_test()
    points = sum(ROLE_POINTS[role] for role in passed)
    # A file that does nothing is safe too, so partial credit needs two working roles.
    if verdict == "conforms" or len(passed) >= 2:
        points += CLUSTER_POINTS.get(verdict, 0)
    roles = ["pass" if role in passed else "fail" for role in ROLE_POINTS]
    return [submission, points, *roles, verdict, reason]


if __name__ == "__main__":
    table = csv.writer(sys.stdout, lineterminator="\n")
    table.writerow(["submission", "points", *ROLE_POINTS, "cluster", "reason"])
    for path in sys.argv[1:]:
        table.writerow(grade(path))
        sys.stdout.flush()
