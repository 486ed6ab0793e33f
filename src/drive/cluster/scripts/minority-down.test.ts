import { expect, test } from 'vitest';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import type { ClusterReport } from '../report/report.js';
import { numberRun } from '../simulation/run-id.js';

/** Each node decides a request in a slot of its own, once `isEnough` accepts the nodes that answered. */
const waitingFor = (isEnough: (answered: Set<string>, size: number) => boolean): NodeModule => ({
  profiles: ['multi'],
  createNode: ({ node, nodes }) => {
    const requests: { value: unknown; answered: Set<string> }[] = [];
    return {
      propose: (value) => {
        const index = requests.push({ value, answered: new Set() }) - 1;
        return { out: nodes.map((to) => ({ to, message: { type: 'ask', index } })) };
      },
      deliver: (message, from) => {
        const { type, index } = message as { type: string; index: number };
        if (type === 'ask') return { out: [{ to: from, message: { type: 'answer', index } }] };
        const { value, answered } = requests[index]!;
        const slot = nodes.length * index + nodes.indexOf(node) + 1;
        return isEnough(answered.add(from), nodes.length)
          ? { events: [{ kind: 'decided', slot, value }] }
          : {};
      },
    };
  },
});

const drive = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'log', { schedules: 20, runs: 5, quietSteps: 50, ...options });

const ALL = waitingFor((answered, size) => answered.size === size);

test.each([3, 4, 5])(
  '%i nodes that wait for a majority conform',
  { tags: 'long' },
  async (nodes) => {
    const report = await drive(
      waitingFor((answered, size) => 2 * answered.size > size),
      { nodes },
    );
    expect(report.verdict).toBe('conforms');
    expect(report.bounds.quiet.minorityDown).toBeGreaterThan(0);
  },
);

test(
  'a node that waits for all is stuck, which is shown at once and shrunk after the search',
  { tags: 'long' },
  async () => {
    const lines: string[] = [];
    const log = (text: string) => void lines.push(text);
    const report = await drive(ALL, { nodes: 3, runs: 101, notify: log, progress: log });
    expect(report).toMatchObject({ verdict: 'deviates', bounds: { random: { runs: 101 } } });
    expect(report.summary).toMatch(/while n\d is unreachable/);
    const milestone = /unreachable \[stuck\]|^10[01] of|Now shortening/;
    expect(lines.flatMap((line) => milestone.exec(line) ?? [])).toEqual([
      'unreachable [stuck]',
      '100 of',
      '101 of',
      'Now shortening',
    ]);
    const { actions } = report.findings[0]!;
    const replay = { format: 'paxcheck-schedule', version: 1, seed: 1, nodes: 3, actions } as const;
    expect((await drive(ALL, { replay })).findings).toMatchObject([{ rule: 'stuck' }]);
  },
);

test('five nodes must tolerate two failures', { tags: 'long' }, async () => {
  const report = await drive(
    waitingFor((answered, size) => answered.size >= size - 1),
    { nodes: 5 },
  );
  expect(report.summary).toMatch(/while n\d and n\d are unreachable/);
});

test.each(['n1', 'n2', 'n3'])(
  'a cluster that depends on %s is stuck without it',
  { tags: 'long' },
  async (node) => {
    const report = await drive(
      waitingFor((answered) => answered.has(node)),
      { nodes: 3 },
    );
    expect(report.summary).toContain(`while ${node} is unreachable`);
  },
);

test('a node may wait for all if it declares such quorums', { tags: 'long' }, async () => {
  const report = await drive({ ...ALL, quorums: { kind: 'flexible', phase1: 1, phase2: 3 } });
  expect(report.verdict).toBe('conforms');
});

test.each([
  [4, 'liveness check'],
  [3, 'liveness check with nodes down'],
])('in a rolling outage, waiting for %i of 3 nodes fails the %s', async (needed, trigger) => {
  const module = waitingFor((answered) => answered.size >= needed);
  const run = numberRun({ kind: 'rolling' });
  const { findings } = await drive(module, { nodes: 3, run, quietSteps: 10 });
  expect(findings).toMatchObject([{ trigger }]);
});

test('an interim report can count the runs since its last finding', { tags: 'long' }, async () => {
  let refresh: ((signal: string) => ClusterReport) | undefined;
  const stuck: NodeModule = { createNode: () => ({ propose: () => ({}), deliver: () => ({}) }) };
  await drive(stuck, { nodes: 3, onFindings: (_, given) => (refresh ??= given) });
  expect(refresh?.('SIGINT').bounds.random?.runs).toBe(5);
});
