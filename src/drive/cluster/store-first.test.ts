/** Replays crashes between a leader's own promise or vote and its request. */

import { describe, expect, test } from 'vitest';
import type { NodeAction } from '../../schedule/schedule.js';
import type { NodeEvent } from '../../trace/wire/wire.js';
import type { Effects, NodeModule } from '../adapter/module/node.js';
import { driveClusterModule } from './drive.js';

interface Step {
  readonly node: string;
  readonly events: NodeEvent[];
  /** The node has reported so many events at its first sync, and crashes before its second. */
  readonly cutAfter?: number;
}

/** Each step of the script is a node's answer to a request. Returns the violated rules. */
async function replay(
  declarations: Partial<NodeModule>,
  steps: readonly Step[],
): Promise<string[]> {
  const valueOf = (index: number): string => ['x', 'y'][index] ?? `step ${index}`;
  const propose = (value: unknown): Effects => {
    const { events = [], cutAfter } = steps.find((_, index) => valueOf(index) === value) ?? {};
    const sync = { out: 0, events: cutAfter ?? 0 };
    return { events, syncs: cutAfter === undefined ? [] : [sync, sync] };
  };
  const actions = steps.flatMap(({ node, cutAfter }, index): NodeAction[] => {
    const request = { do: 'propose', node, value: valueOf(index) } as const;
    return cutAfter === undefined
      ? [request]
      : [
          { ...request, crashBeforeSync: 2 },
          { do: 'restart', node },
        ];
  });
  const module: NodeModule = {
    complete: ['prepare', 'promise', 'accept', 'accepted'],
    capabilities: { crash: true, syncs: true },
    ...declarations,
    createNode: () => ({ propose, deliver: () => ({}), crashBeforeSync: () => undefined }),
  };
  const { findings } = await driveClusterModule(module, 'scripted', {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });
  return findings.map(({ rule }) => rule);
}

describe.each<[string, Partial<NodeModule>, { slot?: number }]>([
  ['single-decree Paxos', {}, {}],
  ['shared ballots', { ballots: { kind: 'integer', shared: true } }, {}],
  ['a log', { profiles: ['multi'] }, { slot: 1 }],
])('a store-first leader of %s', (_, declarations, slot) => {
  const vote = (ballot: number, value: string) => ({ ...slot, ballot, value });
  const elect = (ballot: number, votes: object[] = []): Step[] => [
    {
      node: 'n1',
      events: [
        { kind: 'promise', ballot, votes },
        { kind: 'prepare', ballot },
      ],
    },
    { node: 'n2', events: [{ kind: 'promise', ballot, votes: [] }] },
  ];
  const propose = (ballot: number, value: string, kinds = ['accepted', 'accept']): Step => ({
    node: 'n1',
    events: kinds.map((kind) => ({ kind, ...vote(ballot, value) })),
  });

  describe.each([
    ['before', 1],
    ['after', 0],
  ])('that reports its vote %s the sync, and crashes before it sends', (_, cutAfter) => {
    const stored = { ...propose(1, 'x', ['accepted']), cutAfter };
    const reelected = [stored, ...elect(2, [vote(1, 'x')])];

    test('may adopt that vote', async () =>
      expect(await replay(declarations, [...elect(1), ...reelected, propose(2, 'x')])).toEqual([]));

    test('needs no phase 1 in the first ballot, unless ballots are shared', async () =>
      expect(await replay(declarations, [...reelected, propose(2, 'x')])).toHaveLength(
        declarations.ballots ? 1 : 0,
      ));

    test('must not ignore that vote [accept-takes-highest-vote]', { tags: 'long' }, async () =>
      expect(await replay(declarations, [...elect(1), ...reelected, propose(2, 'y')])).toEqual([
        'accept-takes-highest-vote',
      ]),
    );
  });

  test('must not reuse its ballot after a restart [ballot-owned]', async () => {
    const crash = { node: 'n1', events: [], cutAfter: 0 };
    const steps = [...elect(1), propose(1, 'x'), crash, propose(1, 'y')];
    expect(await replay(declarations, steps)).toEqual(['ballot-owned']);
  });
});
