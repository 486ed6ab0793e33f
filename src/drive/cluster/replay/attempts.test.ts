import { expect, test } from 'vitest';
import type { NodeAction, Recording } from '../../../schedule/schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';

interface Tuning {
  /** The ticks after which a node asks n2 for its value, with a new ballot each time. */
  readonly timeout: number;
  /** The ticks after a grant for which n2 grants nothing else. */
  readonly trust: number;
  readonly isFixed: boolean;
}

const TICK = { timers: [{ id: 'tick', after: 10 }] };

/** n2 grants a value, which its client then decides. The bug: it later grants another. */
const arbiter = (tuning: Partial<Tuning> = {}): NodeModule => ({
  complete: ['decided'],
  createNode: ({ node }) => {
    const { timeout = 10, trust = 0, isFixed = false } = tuning;
    let [ticks, ballot, value]: [number, number, unknown] = [0, 0, undefined];
    return {
      start: () => TICK,
      propose: (request) => void (value = node === 'n2' ? value : request),
      fire() {
        if (++ticks < timeout || node === 'n2' || value === undefined) return TICK;
        ticks = 0;
        return { ...TICK, out: [{ to: 'n2', message: { type: 'ask', ballot: ++ballot, value } }] };
      },
      deliver(received, from) {
        const message = received as { ballot: number; value: unknown };
        if (node !== 'n2')
          return message.ballot === ballot
            ? { events: [{ kind: 'decided', value: message.value }] }
            : undefined;
        if (value !== undefined && value !== message.value && (isFixed || ticks < trust))
          return undefined;
        [ticks, value] = [0, message.value];
        return { out: [{ to: from, message: { ...message, type: 'grant' } }] };
      },
    };
  },
});

const ticks = (node: string, count: number): NodeAction[] =>
  Array<NodeAction>(count).fill({ do: 'fire', node, timer: 'tick' });

const request = (node: string, value: string): NodeAction[] => [
  { do: 'propose', node, value },
  ...ticks(node, 10),
  { do: 'deliver', from: node, to: 'n2', message: { type: 'ask', ballot: 1, value } },
  { do: 'deliver', from: 'n2', to: node, message: { type: 'grant', ballot: 1, value } },
];
const CONFLICT = [...request('n1', 'x'), ...ticks('n2', 8), ...request('n3', 'y')];

const replay = (
  module: NodeModule,
  actions = CONFLICT,
  recording: Recording = {},
): Promise<ClusterReport> =>
  driveClusterModule(module, 'nodes', {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions, ...recording },
  });

test.each<[string, Partial<Tuning>]>([
  ['is as it was', {}],
  ['is longer', { timeout: 25 }],
  ['ends in silence, and is longer', { trust: 12 }],
])('a bug still shows, and its fix passes, if a timeout %s', async (_, tuning) => {
  expect((await replay(arbiter(tuning))).verdict).toBe('unsafe');
  expect((await replay(arbiter({ ...tuning, isFixed: true }))).verdict).toBe('conforms');
});

test('only the recording shows that a node now asks twice, although every step matches', async () => {
  const { steps = [] } = (await replay(arbiter())).findings[0]!;
  expect(await replay(arbiter({ timeout: 4 }), CONFLICT, { steps })).toMatchObject({
    verdict: 'unsafe',
    replay: { departedAt: 5 },
  });
  expect((await replay(arbiter({ timeout: 4, isFixed: true }), CONFLICT, { steps })).verdict).toBe(
    'conforms',
  );
});

test('the adapted run is an ordinary schedule', async () => {
  const module = arbiter({ timeout: 25 });
  const { summary, findings } = await replay(module);
  expect(summary).toContain('the replay adapted the schedule');
  const { actions } = findings[0]!;
  expect(await replay(module, [...actions])).toMatchObject({
    verdict: 'unsafe',
    replay: { matched: actions.length, changed: 0, skipped: 0 },
  });
});

test('a pass says how much has matched and where the nodes departed, and advises a search', async () => {
  const report = await replay(arbiter({ timeout: 12, isFixed: true }));
  expect(report.replay).toMatchObject({ matched: 33, skipped: 1, departedAt: 12 });
  expect(report.summary).toContain(
    'first departed from it in step 12, and the replay matched 33 of its 34 steps',
  );
  expect(describeClusterReport(report).join(' ')).toContain('search without --replay');
});

test('nodes that follow the schedule get no other run', async () => {
  const unfinished = await replay(arbiter(), CONFLICT.slice(0, -1));
  expect(unfinished.verdict).toBe('conforms');
  expect(unfinished.summary).not.toContain('departed');
});

test('a fix may prevent nearly all of a schedule', async () => {
  const grant = CONFLICT.at(-1)!;
  const report = await replay(arbiter({ isFixed: true }), [
    ...CONFLICT,
    ...Array<NodeAction>(20).fill(grant),
  ]);
  expect(report).toMatchObject({ verdict: 'conforms', replay: { skipped: 21 } });
});

test('another seed is tried, since it may decide which node acts', async () => {
  const module: NodeModule = {
    complete: ['decided'],
    createNode: ({ node, nodes, seed }) => {
      const isSilent = seed - nodes.indexOf(node) === 1;
      return {
        propose: (value) => (isSilent ? undefined : { out: [{ to: 'n2', message: value }] }),
        deliver: (value) => ({ events: [{ kind: 'decided', value }] }),
      };
    },
  };
  const actions = ['x', 'y'].flatMap((value): NodeAction[] => [
    { do: 'propose', node: 'n1', value },
    { do: 'deliver', from: 'n1', to: 'n2', message: value },
  ]);
  expect((await replay(module, actions)).verdict).toBe('unsafe');
});
