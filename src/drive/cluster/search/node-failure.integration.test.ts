import { expect, test } from 'vitest';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterCommand, driveClusterModule } from '../drive.js';
import type { NodeFailure } from '../node-failure.js';

const OPTIONS = { nodes: 2, schedules: 0, runs: 5, shrinkSeconds: Infinity };

const failureOf = (report: Promise<unknown>): Promise<NodeFailure> =>
  report.catch((error: unknown) => error) as Promise<NodeFailure>;

/** Each request is sent to all nodes. A node fails on its third message. */
const MODULE: NodeModule = {
  createNode: ({ nodes }) => {
    let received = 0;
    return {
      propose: (value) => ({ out: nodes.map((to) => ({ to, message: value })) }),
      deliver: (message) => {
        if (++received === 3) throw new Error(`no room for ${JSON.stringify(message)}`);
        return undefined;
      },
    };
  },
};

/** The same node as a process, which an uncaught exception ends. */
const script = (cluster: boolean): string => `
  const received = {};
  require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, command, node, value } = JSON.parse(line);
    if (command === 'init') received[node] = 0;
    if (command === 'deliver' && ++received[node] === 3) throw new Error('no room');
    const answers = {
      hello: { version: 1, implementation: { name: 'x' }, roles: ['node'], caps: { cluster: ${cluster} } },
      propose: { out: ['n1', 'n2'].map((to) => ({ to, message: value })) },
      deliver: { out: [] },
    };
    console.log(JSON.stringify({ id, ...(answers[command] ?? { ok: true }) }));
  });`;

/** Three messages must be sent, and delivered. */
const FEWEST_ACTIONS = 6;

test("shrinks the schedule of a module's exception, and replays it", async () => {
  const { code, schedule, shrinking } = await failureOf(driveClusterModule(MODULE, 'x', OPTIONS));
  expect(code).toBe('ADAPTER_ERROR');
  expect(schedule.actions).toHaveLength(FEWEST_ACTIONS);
  expect(shrinking?.originalActions).toBeGreaterThan(FEWEST_ACTIONS);
  await expect(driveClusterModule(MODULE, 'x', { replay: schedule })).rejects.toMatchObject({
    code,
    schedule,
  });
});

test('names the limit that ended shrinking', async () => {
  const { shrinking } = await failureOf(
    driveClusterModule(MODULE, 'x', { ...OPTIONS, shrinkRuns: 0 }),
  );
  expect(shrinking).toMatchObject({ runs: 0, stoppedBy: 'shrink-runs' });
});

test('does not swap the failure for another one', async () => {
  const reasons = ['first reason'];
  const propose = (): never => {
    throw new Error(reasons.pop() ?? 'other reason');
  };
  const module: NodeModule = { createNode: () => ({ propose, deliver: () => undefined }) };
  const { message, shrinking } = await failureOf(driveClusterModule(module, 'x', OPTIONS));
  expect(message).toContain('first reason');
  expect(shrinking).toBeUndefined();
});

test.each([false, true])(
  'restarts a process that exits (caps.cluster %s)',
  async (cluster) => {
    const { code, stderr, schedule, shrinking } = await failureOf(
      driveClusterCommand([process.execPath, '-e', script(cluster)], {
        ...OPTIONS,
        timeout: 20_000,
      }),
    );
    expect(code).toBe('ADAPTER_EXITED');
    expect(stderr).toContain('Error: no room');
    expect(schedule.actions).toHaveLength(FEWEST_ACTIONS);
    expect(shrinking?.stoppedBy).toBeUndefined();
  },
  60_000,
);

test('names the node and the input on which a handler blocks', async () => {
  const blocking = script(true).replace("throw new Error('no room')", 'return');
  const { code, hint } = await failureOf(
    driveClusterCommand([process.execPath, '-e', blocking], OPTIONS),
  );
  expect(code).toBe('ADAPTER_TIMEOUT');
  expect(hint).toMatch(/^Node n\d is probably blocked or looping on the message "\w+" from n\d/);
}, 60_000);

test('names a handler that blocks in the very first request', async () => {
  const blocking = script(true).replace('const answers', "if (command === 'propose') return; $&");
  const { hint } = await failureOf(
    driveClusterCommand([process.execPath, '-e', blocking], OPTIONS),
  );
  expect(hint).toMatch(/^Node n\d is probably blocked or looping on the request "z"/);
}, 60_000);

test('a limit of the host is no failed assertion', async () => {
  const limited = script(true).replace(
    'deliver: { out: [] }',
    "deliver: { error: { message: 'no threads', hostLimit: true } }",
  );
  const { hint, report } = await failureOf(
    driveClusterCommand([process.execPath, '-e', limited], { ...OPTIONS, shrinkRuns: 0 }),
  );
  expect(hint).toContain('not a bug of the node');
  expect(report).toBeUndefined();
}, 60_000);

/** Like the Go and Rust hosts, it takes any failed start but the process's first for its limit. */
const failingStart = (reason: string): string[] => [
  process.execPath,
  '-e',
  script(true)
    .replace('++received[node] === 3', 'false')
    .replace(
      "if (command === 'init') received[node] = 0;",
      `const hostLimit = Object.keys(received).length > 0;
      const reason = command === 'init' && (${reason});
      const message = (hostLimit ? 'globals\\n' : '') + reason;
      if (reason) return console.log(JSON.stringify({ id, error: { message, hostLimit } }));
      if (command === 'init') received[node] = 0;`,
    ),
];

test.each([
  ['also in a new process', "node === 'n2' && 'no member'", false],
  ['only after another', "hostLimit && 'set twice'", true],
  ['otherwise in a new process', "node === 'n2' && (hostLimit ? 'set twice' : 'locked')", true],
  ['only among four nodes', "hostLimit && node === 'n4' && 'set twice'", true],
  ['only among five nodes', "hostLimit && node === 'n5' && 'set twice'", true],
])(
  'tells who is to blame for a start that fails %s',
  { timeout: 60_000 },
  async (_, reason, isLimit) => {
    const options = { schedules: 0, runs: 1, shrinkRuns: 0 };
    const { hint } = await failureOf(driveClusterCommand(failingStart(reason), options));
    expect(hint.includes('not a bug of the node')).toBe(isLimit);
  },
);

test('replaces a process that an earlier run has spoiled, and blames nobody', async () => {
  const spoiled = script(true)
    .replace('++received[node] === 3', 'false')
    .replace(
      'const answers = {',
      `if (command === 'init' && node === 'n1' && (received.runs = (received.runs ?? 0) + 1) > 3)
         return console.log(JSON.stringify({ id, error: { message: 'spoiled', needsNewProcess: true } }));
       const answers = {`,
    );
  const drive = (text: string) => driveClusterCommand([process.execPath, '-e', text], OPTIONS);
  await expect(drive(spoiled)).resolves.toHaveProperty('verdict');
  await expect(drive(spoiled.replace('true } }', 'false } }'))).rejects.toThrow(/spoiled/);
});
