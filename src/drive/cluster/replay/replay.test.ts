import { expect, test } from 'vitest';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';

type Encode = (type: string, value: unknown) => unknown;
const plain: Encode = (type, value) => ({ type, value });

/** n2 grants the first value that it is asked for. The bug: it grants later values too. */
const arbiter = (onConflict: 'grant' | 'correct' | 'ignore', encode = plain): NodeModule => ({
  complete: ['decided'],
  createNode: ({ node }) => {
    let first: unknown;
    return {
      propose: (value) => ({ out: [{ to: 'n2', message: encode('ask', value) }] }),
      deliver: (message, from) => {
        const value: unknown = Object.values(message as object)[1];
        if (node !== 'n2') return { events: [{ kind: 'decided', value }] };
        first ??= value;
        if (value !== first && onConflict === 'ignore') return undefined;
        return {
          out: [{ to: from, message: encode('grant', onConflict === 'grant' ? value : first) }],
        };
      },
    };
  },
});

const request = (node: string, value: string): NodeAction[] => [
  { do: 'propose', node, value },
  { do: 'deliver', from: node, to: 'n2', message: plain('ask', value) },
  { do: 'deliver', from: 'n2', to: node, message: plain('grant', value) },
];
const CONFLICT = [...request('n1', 'x'), ...request('n3', 'y')];

const replay = (module: NodeModule, actions = CONFLICT): Promise<ClusterReport> =>
  driveClusterModule(module, 'nodes', {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });

test.each([
  ['grant', 'unsafe', '6 matched, 0 skipped'],
  ['correct', 'conforms', '6 matched (1 with a changed message), 0 skipped'],
  ['ignore', 'conforms', '5 matched, 1 skipped'],
] as const)('nodes that %s a conflicting value: %s, %s', async (onConflict, verdict, counts) => {
  const report = await replay(arbiter(onConflict));
  expect(report.verdict).toBe(verdict);
  expect(describeClusterReport(report).join('\n')).toContain(counts);
});

test('a new field changes neither verdict', async () => {
  const encode: Encode = (type, value) => ({ type, value, hops: 1 });
  expect(await replay(arbiter('grant', encode))).toMatchObject({
    verdict: 'unsafe',
    replay: { matched: 6, changed: 4, skipped: 0 },
  });
  expect((await replay(arbiter('ignore', encode))).verdict).toBe('conforms');
});

test('a bug does not pass because one kind of message was renamed', async () => {
  const encode: Encode = (type, value) => plain(type === 'grant' ? 'allow' : type, value);
  expect((await replay(arbiter('grant', encode))).verdict).toBe('unsafe');
  expect(await replay(arbiter('ignore', encode))).toMatchObject({
    verdict: 'inconclusive',
    summary: expect.stringContaining('"allow" in place of the message "grant"'),
  });
});

test('a substitute is never a message that a later action names', async () => {
  const [propose, ...deliveries] = request('n1', 'x');
  const report = await replay(arbiter('ignore'), [propose!, request('n1', 'y')[1]!, ...deliveries]);
  expect(report.replay).toEqual({ matched: 3, changed: 0, skipped: 1, departedAt: 2 });
});

test('a schedule without a decision passes only if the nodes report decisions', async () => {
  const actions = CONFLICT.slice(0, 2);
  const silent: NodeModule = {
    createNode: () => ({ propose: () => undefined, deliver: () => undefined }),
  };
  expect((await replay(arbiter('ignore'), actions)).verdict).toBe('conforms');
  expect((await replay(silent, actions.slice(0, 1))).tested).toBe(false);
  expect((await replay(arbiter('ignore'), [])).tested).toBe(false);
});

test.each<[string, Encode, NodeAction[]]>([
  ['no "ask" message', (type, value) => plain(`${type}-value`, value), CONFLICT],
  ['the field "value"', (type, command) => ({ type, command }), CONFLICT],
  [
    '0 of its 1 "deliver"',
    plain,
    [CONFLICT[0]!, { do: 'deliver', from: 'n1', to: 'n2', message: 'CgF4' }],
  ],
  ['0 of its 1 "fire"', plain, [...CONFLICT, { do: 'fire', node: 'n1', timer: 'election' }]],
  ['0 of its 1 "crash"', plain, [...CONFLICT, { do: 'crash', node: 'n1' }]],
  ['a write request', plain, [{ do: 'propose', node: 'n1', value: 'x', does: 'write' }]],
])("another implementation's schedule does not pass: %s", async (reason, encode, actions) => {
  expect(await replay(arbiter('correct', encode), actions)).toMatchObject({
    verdict: 'inconclusive',
    tested: true,
    summary: expect.stringContaining(reason),
  });
});
