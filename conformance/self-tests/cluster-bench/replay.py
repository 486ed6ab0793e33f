"""Measures an adapter without paxcheck, on the commands of a transcript.

Usage: replay.py TRANSCRIPT ADAPTER...
The transcript's data folders are created in the working folder. The result is printed as JSON.
"""

import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, field


@dataclass
class Transcript:
    """Each command and answer is paired with the name of its process."""

    commands: list[tuple[str, bytes]] = field(default_factory=list)
    answers: list[tuple[str, object]] = field(default_factory=list)
    folders: set[str] = field(default_factory=set)

    def process_names(self) -> set[str]:
        return {name for name, _ in self.commands}


Outputs = dict[str, list[bytes]]
Replay = Callable[[Transcript, list[str]], Outputs]


def read_transcript(path: str) -> Transcript:
    transcript = Transcript()
    with open(path, encoding="utf-8") as lines:
        for entry in map(json.loads, lines):
            if "answer" in entry:
                transcript.answers.append((entry["of"], entry["answer"]))
                continue
            line = json.dumps(entry["command"], separators=(",", ":")) + "\n"
            transcript.commands.append((entry["of"], line.encode()))
            if "dir" in entry["command"]:
                transcript.folders.add(entry["command"]["dir"])
    return transcript


def replay_from_file(transcript: Transcript, adapter: list[str]) -> Outputs:
    """Gives each process all its commands at once, so that it never waits."""
    outputs: Outputs = {}
    for name in transcript.process_names():
        with (
            tempfile.TemporaryFile(dir=".") as commands,
            tempfile.TemporaryFile(dir=".") as answers,
        ):
            commands.writelines(line for to, line in transcript.commands if to == name)
            commands.seek(0)
            subprocess.run(adapter, stdin=commands, stdout=answers, check=True)
            answers.seek(0)
            outputs[name] = answers.readlines()
    return outputs


def replay_in_lock_step(transcript: Transcript, adapter: list[str]) -> Outputs:
    """Waits for each answer before the next command, as a simulator must."""
    processes = {
        name: subprocess.Popen(adapter, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        for name in transcript.process_names()
    }
    outputs: Outputs = {name: [] for name in processes}
    for name, line in transcript.commands:
        process = processes[name]
        assert process.stdin and process.stdout
        process.stdin.write(line)
        process.stdin.flush()
        outputs[name].append(process.stdout.readline())
    for process in processes.values():
        process.communicate()
    return outputs


def child_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(replay: Replay, transcript: Transcript, adapter: list[str]) -> float:
    """Returns the CPU seconds of the adapter's processes."""
    for folder in transcript.folders:
        os.makedirs(folder)
    start = child_cpu_seconds()
    outputs = replay(transcript, adapter)
    seconds = child_cpu_seconds() - start
    for folder in transcript.folders:
        shutil.rmtree(folder)
    for name, lines in outputs.items():
        recorded = [answer for sender, answer in transcript.answers if sender == name]
        if list(map(json.loads, lines)) != recorded:
            sys.exit(f"The answers of {name} differ from those in the transcript")
    return seconds


def main() -> None:
    transcript, adapter = read_transcript(sys.argv[1]), sys.argv[2:]
    result = {
        "commandCount": len(transcript.commands),
        "fileSeconds": measure(replay_from_file, transcript, adapter),
        "lockStepSeconds": measure(replay_in_lock_step, transcript, adapter),
    }
    print(json.dumps(result))


if __name__ == "__main__":
    main()
