import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ClusterReport } from '../../drive/drive.js';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const cwd = temporaryFolder();

// The node cannot restart. After LIES slots, it also decides a value that nobody requested.
writeFileSync(
  join(cwd, 'node.mjs'),
  `export const profiles = ['multi'], capabilities = { crash: true }, disks = 'names';
  export function createNode({ memory }) {
    if (memory.hasStarted) throw new Error('corrupt journal');
    memory.hasStarted = true;
    let slot = 0;
    const decide = (value) => ({ events: [{ kind: 'decided', slot: ++slot, value }] });
    return { propose: (value) => decide(slot >= process.env.LIES ? 'lie' : value), deliver() {} };
  }`,
);

const TEST = 'drive --role cluster --module node.mjs --nodes 1 --random-runs 20'.split(' ');
const drive = (args: string[], env = {}) => runPaxcheck([...TEST, ...args], { cwd, env });
const LIES = { LIES: '1' };

test('a failed assertion exits with 4, and its JSON has both the finding and the error', () => {
  const { status, stdout } = drive(['--strict', '--json']);
  expect(status).toBe(4);
  expect(JSON.parse(stdout)).toMatchObject({
    findings: [{ rule: 'assertion', got: 'Error: corrupt journal' }],
    error: { code: 'ADAPTER_ERROR', schedule: { actions: [{ do: 'crash' }, { do: 'restart' }] } },
  });
  expect(drive(['--keep-going', '--format', 'junit'])).toMatchObject({
    status: 4,
    stdout: expect.stringMatching(/<failure[^>]*stops with an error/),
  });
});

test('--keep-going saves each failure, and each printed command repeats its failure', () => {
  const { status, stdout } = drive(['--keep-going', '--save', 'bug.json'], LIES);
  expect(status).toBe(1);
  const commands = [...stdout.matchAll(/^Reproduce: paxcheck (.*)/gm)].map((match) => match[1]!);
  expect(commands[1]).toContain('--replay bug-2.json');
  expect(commands.map((line) => runPaxcheck(line.split(' '), { cwd, env: LIES }).status)).toEqual([
    1, 4,
  ]);
});

test('a short run number repeats its failure, and saves a schedule that replays', () => {
  const search = ['--max-schedules', '0', '--crashes', '0', '--json'];
  const findingOf = (args: string[]) =>
    (JSON.parse(drive([...search, ...args], { LIES: '8' }).stdout) as ClusterReport).findings[0]!;
  const { rule, actions, simulatedRun } = findingOf([]);
  expect(simulatedRun).toBeLessThan(1000);
  const repeated = findingOf(['--run', String(simulatedRun), '--save', 'run.json']);
  expect(repeated).toMatchObject({ rule, actions, simulatedRun });
  expect(findingOf(['--replay', 'run.json'])).toMatchObject({ rule });
});

test.each(['1204000000038', '404000000052'])('refuses --run %s of an earlier release', (run) => {
  const { status, stderr } = drive(['--run', run]);
  expect(status).toBe(64);
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain('Save the schedule with that release');
});

function knownFailureOptions(ids: readonly string[]): string[] {
  const failures = ids.map((id) => ({ id, issue: 'https://example.org/7' }));
  writeFileSync(
    join(cwd, 'known.json'),
    JSON.stringify({ format: 'paxcheck-known-failures', version: 1, failures }),
  );
  return ['--known-failures', 'known.json'];
}

test('a search that an assertion ends does not call a known failure fixed', () => {
  const { status, stderr } = drive(knownFailureOptions(['validity']));
  expect(stderr).not.toContain('now passes');
  expect(status).toBe(4);
  expect(drive(knownFailureOptions(['validity', 'assertion'])).stderr).toContain('now passes');
});

test('a known failure does not excuse a search that ran out of time', () => {
  const failures = [{ id: 'validity', issue: 'https://example.org/7' }];
  writeFileSync(
    join(cwd, 'known.json'),
    JSON.stringify({ format: 'paxcheck-known-failures', version: 1, failures }),
  );
  // The scripted partition is run even if no time is left.
  const limits = ['--nodes', '2', '--max-seconds', '0.000001'];
  const { status, stdout, stderr } = drive([...limits, '--known-failures', 'known.json'], {
    LIES: '0',
  });
  expect([status, stdout]).toEqual([2, expect.stringMatching(/^UNSAFE.*^Continue:/ms)]);
  expect(stderr).toContain('do not excuse missing evidence: time ran out');
});

test.each([
  [['validity'], 4],
  [['assertion'], 1],
  [['validity', 'assertion'], 0],
])('with the known failures %j, the other failures give exit code %i', (ids, status) => {
  expect(drive(['--strict', ...knownFailureOptions(ids)], LIES).status).toBe(status);
});

test('the command that continues an unfinished test keeps --strict', () => {
  const { stdout } = drive(['--strict', '--crashes', '0', '--max-seconds', '0.001']);
  const words = /^Continue: +paxcheck (.*)/m.exec(stdout)![1]!.split(' ');
  expect(words).toContain('--strict');
  expect(runPaxcheck(words, { cwd, env: LIES }).status).toBe(1);
});

test('nodes that start too slowly at one size have not refused it, and --nodes leaves it out', () => {
  const host = new URL(
    '../../../conformance/starters/cluster/javascript/paxos-cluster/',
    import.meta.url,
  );
  writeFileSync(
    join(cwd, 'slow-start.mjs'),
    `import { serve } from '${host.href}host.mjs';
    import { PaxosNode } from '${host.href}node.mjs';
    serve({ name: 'node' }, (host) => {
      if (host.nodes.length === 4) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      return new PaxosNode(host);
    });`,
  );
  const test =
    'drive --role cluster --random-runs 2 --max-schedules 2 --timeout 4 --start-timeout 4';
  const driveWith = (...options: string[]) =>
    runPaxcheck([...test.split(' '), ...options, '--', process.execPath, 'slow-start.mjs'], {
      cwd,
    });
  expect(driveWith()).toMatchObject({
    status: 4,
    stderr: expect.stringMatching(/ADAPTER_TIMEOUT.*use --nodes 3/s),
  });
  expect(driveWith('--nodes', '3').status).toBe(0);
});
