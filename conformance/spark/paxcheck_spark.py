"""Runs paxcheck on a Spark cluster, and merges the results into one verdict.

Split the simulated runs of a cluster test, or the traces in a folder, into shards:

    spark-submit paxcheck_spark.py --out results --shards 64 \\
        drive --role cluster --random-runs 1000000 -- ./my-node
    spark-submit paxcheck_spark.py --out results --shards 64 check /logs/traces

Check one folder of log files per task:

    spark-submit paxcheck_spark.py --out results --folder /logs/a --folder /logs/b \\
        check --map ceph

Every machine needs paxcheck, and the same files at the same paths.
The exit code is that of "paxcheck merge", or 2 if a task failed in every attempt.
"""

from __future__ import annotations

import argparse
import json
import shlex
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NoReturn

from pyspark import SparkConf, SparkContext

EXIT_INCONCLUSIVE = 2
EXIT_USAGE = 64
# The formats of the last line that "check --json" and "drive --json" print.
FINAL_FORMATS = ("paxcheck-summary", "paxcheck-drive")
MAX_SHOWN_STDERR_BYTES = 4000


class ArgumentParser(argparse.ArgumentParser):
    """Exits with paxcheck's code for usage errors, because 2 is a verdict."""

    def error(self, message: str) -> NoReturn:
        self.exit(EXIT_USAGE, f"{self.format_usage()}{self.prog}: {message}\n")


def parse_options(arguments: Sequence[str]) -> argparse.Namespace:
    parser = ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--out", type=Path, required=True, help="a new folder for the JSON results")
    parser.add_argument(
        "--paxcheck",
        type=shlex.split,
        default="paxcheck",
        help="the command that starts paxcheck on every machine",
    )
    split = parser.add_mutually_exclusive_group(required=True)
    split.add_argument("--shards", type=int, help="the number of tasks")
    split.add_argument("--folder", action="append", help="a folder to check in a task of its own")
    parser.add_argument(
        "command", nargs=argparse.REMAINDER, help="check or drive, and its arguments"
    )
    options = parser.parse_args(arguments)
    if options.command[:1] not in (["check"], ["drive"]):
        parser.error('expected "check" or "drive" after the options')
    if options.folder and options.command[0] != "check":
        parser.error('--folder applies only to "check"; use --shards')
    if options.shards is not None and options.shards < 1:
        parser.error(f"--shards must be at least 1, but is {options.shards}")
    if options.out.exists():
        parser.error(f"{options.out} exists; remove it or pass another --out")
    return options


def task_commands(options: argparse.Namespace) -> list[list[str]]:
    subcommand, *arguments = options.command
    start = [*options.paxcheck, subcommand, "--json"]
    if options.folder:
        return [[*start, *arguments, folder] for folder in options.folder]
    return [
        [*start, "--shard", f"{number}/{options.shards}", *arguments]
        for number in range(1, options.shards + 1)
    ]


def is_complete(output: bytes) -> bool:
    try:
        last_line = json.loads(output.rstrip().rpartition(b"\n")[2])
    except ValueError:
        return False
    return isinstance(last_line, dict) and last_line.get("format") in FINAL_FORMATS


def run_task(command: list[str]) -> bytes:
    """Returns the JSON result. Raises an error, so that Spark retries, if there is none.

    The exit code cannot decide this: an unsafe verdict and a crash both exit with 1.
    """
    process = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if not is_complete(process.stdout):
        stderr = process.stderr[-MAX_SHOWN_STDERR_BYTES:].decode(errors="replace")
        raise RuntimeError(
            f"{shlex.join(command)} exited with {process.returncode} "
            f"before it printed a result:\n{stderr}"
        )
    return process.stdout


def run_on_spark(commands: list[list[str]]) -> list[bytes]:
    conf = SparkConf().setIfMissing("spark.app.name", "paxcheck")
    with SparkContext(conf=conf) as spark:
        return spark.parallelize(commands, len(commands)).map(run_task).collect()


def is_strict(command: list[str]) -> bool:
    """The words after "--" belong to the adapter."""
    end = command.index("--") if "--" in command else len(command)
    return "--strict" in command[:end]


def main(arguments: Sequence[str]) -> int:
    options = parse_options(arguments)
    try:
        options.out.mkdir(parents=True)
        for number, result in enumerate(run_on_spark(task_commands(options)), 1):
            (options.out / f"{number}.json").write_bytes(result)
        merge = [*options.paxcheck, "merge", str(options.out)]
        if is_strict(options.command):
            merge.append("--strict")
        return subprocess.run(merge, check=False).returncode
    except Exception as error:
        # An uncaught exception would exit with 1, which means "unsafe".
        print(f"paxcheck_spark: no verdict: {error}", file=sys.stderr)
        return EXIT_INCONCLUSIVE


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
