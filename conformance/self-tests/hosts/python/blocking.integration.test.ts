// A proposer that calls its acceptors in a blocking loop runs unedited, in a cluster and on vectors.

import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { findLanguages } from '../languages.js';

const python = findLanguages(['python'])[0]!;
const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

type Edit = readonly [from: string, to: string];
const IGNORES_VOTES: Edit = ['if voted:', 'if False:'];
const SMALL_QUORUM: Edit = ['// 2 + 1', '// 2'];

function assemble(...edits: Edit[]): string {
  const folder = temporaryFolder();
  cpSync(pathOf('blocking'), folder, { recursive: true });
  cpSync(join(python.starterFolder, 'paxos-cluster'), folder, { recursive: true });
  for (const file of ['paxos_runner.py', 'paxos_blocking.py'])
    cpSync(pathOf(`../../../vectors/python/${file}`), join(folder, file));
  const library = join(folder, 'paxos.py');
  for (const [from, to] of edits) {
    const source = readFileSync(library, 'utf8');
    expect(source).toContain(from);
    writeFileSync(library, source.replaceAll(from, to));
  }
  return folder;
}

function drive(...edits: Edit[]): string {
  const search = 'drive --role cluster --strict --nodes 3 --random-runs 40 --max-schedules 10';
  const command = `${search} --shrink-runs 0 --threads 1 -- python3 cluster.py`;
  return runPaxcheck(command.split(' '), { cwd: assemble(...edits) }).stdout;
}

function runPython(folder: string, ...args: string[]): string {
  const { stdout, stderr } = spawnSync('python3', args, { cwd: folder, encoding: 'utf8' });
  return stdout + stderr;
}

function replayVectors(...edits: Edit[]): { completed: number; rules: string[] } {
  const files = [3, 5].map((size) => pathOf(`../../../../traces/vectors/leader-${size}.json`));
  return JSON.parse(runPython(assemble(...edits), 'vectors.py', ...files)) as never;
}

/** Runs a script with a `Leader` whose `propose` has these lines. */
const runLeader = (propose: string[], ...script: string[]): string =>
  runPython(
    assemble(),
    '-c',
    `import threading, time, paxos_blocking
class Leader(paxos_blocking.BlockingLeader):
    def start(self): pass
    def propose(self, value):
        ${propose.join('\n        ')}
def ask(leader, value="x"): return leader({"command": "propose", "value": value})
${script.join('\n')}`,
  );
const CALL = 'self.call("a1", {"kind": "prepare", "ballot": 3})';

describe.runIf(spawnSync('bash', ['-c', python.requires]).status === 0)('a blocking leader', () => {
  test('conforms in a cluster', () => {
    expect(drive()).toMatch(/^CONFORMS/);
  });

  test.each([IGNORES_VOTES, SMALL_QUORUM])('is unsafe in a cluster if %s becomes %s', (...edit) => {
    expect(drive(edit)).toMatch(/^UNSAFE.*agreement/s);
  });

  test('passes the vectors', () => {
    const { completed, rules } = replayVectors();
    expect(rules).toEqual([]);
    expect(completed).toBeGreaterThan(0);
  });

  test.each([
    [...IGNORES_VOTES, 'accept-takes-highest-vote'],
    ['max(voted', 'min(voted', 'accept-takes-highest-vote'],
    [...SMALL_QUORUM, 'accept-has-quorum'],
    ['acks >= majority', 'acks >= 1', 'decision-has-quorum'],
    ['self.round += 1', 'self.round = 1', 'progress'],
  ])('fails the vectors if %s becomes %s', (from, to, rule) => {
    expect(replayVectors([from, to]).rules).toContain(rule);
  });

  test('takes requests in turn, and sleeps until a timeout', () => {
    const output = runLeader(
      ['self.send(value)', 'time.sleep(3600)'],
      'leader = Leader({})',
      'print(ask(leader), ask(leader, "y"), leader({"command": "timeout"}))',
    );
    expect(output).toBe("['x'] [] ['y']\n");
  });

  test('gets a reply that arrives while it still waits for another acceptor', () => {
    const output = runLeader(
      [`print(${CALL}, ${CALL.replace('a1', 'a2')}["kind"])`],
      'leader = Leader({}); ask(leader)',
      'leader({"command": "deliver", "from": "a2", "message": {"kind": "promise", "ballot": 3}})',
      'leader({"command": "timeout"})',
    );
    expect(output).toBe('None promise\n');
  });

  test('runs its finally after the case, and not at a restart', () => {
    const output = runLeader(
      [`try: ${CALL}`, 'finally: print("finally")'],
      'leader = Leader({}); ask(leader)',
      'leader({"command": "restart"}); leader({"command": "timeout"}); print("restarted")',
      'Leader({})',
    );
    expect(output).toBe('restarted\nfinally\n');
  });

  test.each(['except Exception: pass', 'except: pass', 'except: time.sleep(1)'])(
    'leaves no thread if it retries after %s',
    (handler) => {
      const output = runLeader(
        ['while True:', `    try: ${CALL}`, `    ${handler}`],
        'for _ in range(3): ask(Leader({}))',
        'Leader({})',
        'for thread in threading.enumerate()[1:]: thread.join()',
        'print("ended")',
      );
      expect(output).toBe('ended\n');
    },
  );

  test.each([
    [['{}[0]'], /in propose.*KeyError/s],
    [
      [
        'paxos_blocking.MAX_STEP_SECONDS = 0.1',
        CALL,
        'lock = threading.Lock(); lock.acquire(); lock.acquire()',
      ],
      /may wait only in `call`.*in propose/s,
    ],
    [
      [
        'while True:',
        '    try:',
        `        try: ${CALL}`,
        '        except: pass',
        '    except: pass',
      ],
      /bare `except:`.*in propose/s,
    ],
  ])('ends the test with the place of its fault: %j', (lines, message) => {
    const script = 'leader = Leader({}); ask(leader); leader({"command": "timeout"}); Leader({})';
    expect(runLeader(lines, script)).toMatch(message);
  });

  test('may not call outside propose', () => {
    expect(runLeader(['pass'], 'self = Leader({})', CALL)).toContain('only within `propose`');
  });
});
