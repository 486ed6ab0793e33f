import assert from 'node:assert';
import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { createMemoryStore } from '../../adapter/module/model-acceptor.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import type { NodeFailure } from '../node-failure.js';

const SMALL_BUDGET = { schedules: 1, runs: 0, shrinkRuns: 5, actions: 40, quietSteps: 0 };

const drive = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'node', { ...SMALL_BUDGET, ...options }).catch(
    (error: unknown) => (error as NodeFailure).report!,
  );

interface Assertions {
  readonly init?: (size: number) => boolean;
  readonly propose?: (value: unknown) => boolean;
  /** Holds whenever the node sends a proposal. `received` has the messages since its start. */
  readonly accept?: (value: unknown, received: readonly Message[], size: number) => boolean;
}

interface Message {
  readonly from: string;
  readonly text: string;
}

const asserting = (module: NodeModule, holds: Assertions): NodeModule => ({
  ...module,
  createNode: async (init) => {
    const size = init.nodes.length;
    assert(holds.init?.(size) ?? true, 'bad size');
    const node = await module.createNode(init);
    const [propose, deliver] = [node.propose.bind(node), node.deliver.bind(node)];
    const received: Message[] = [];
    return Object.assign(node, {
      propose: (...request: Parameters<typeof propose>) => {
        assert(holds.propose?.(request[0]) ?? true, 'bad value');
        return propose(...request);
      },
      deliver: async (message: unknown, from: string) => {
        received.push({ from, text: JSON.stringify(message) });
        const effects = await deliver(message, from);
        for (const event of effects && 'events' in effects ? (effects.events ?? []) : [])
          if (event.kind === 'accept')
            assert(holds.accept?.(event.value, received, size) ?? true, 'bad proposal');
        return effects;
      },
    });
  },
});

const HAS_MAJORITY: Assertions = {
  accept: (_, received, size) => 2 * new Set(received.map(({ from }) => from)).size > size,
};
/** In these tests, the empty value is chosen before any other is proposed. */
const ADOPTS_EMPTY: Assertions = {
  accept: (value, received) => value === '' || !received.some(({ text }) => text.includes('""')),
};

test.each([
  ['half', HAS_MAJORITY, /only with more than 3 nodes.*--nodes 3/],
  ['drops-empty', ADOPTS_EMPTY, /the value "", refuse it in propose/],
] as const)(
  'a true assertion does not make the node "%s" pass',
  { tags: 'long' },
  async (bug, holds, advice) => {
    expect((await drive(asserting(nodeModule('right'), holds))).verdict).toBe('conforms');
    expect((await drive(nodeModule(bug))).verdict).toBe('unsafe');
    const module = asserting(nodeModule(bug), holds);
    const failed = { verdict: 'inconclusive', findings: [{ rule: 'assertion' }] };
    const report = await drive(module);
    expect(report).toMatchObject(failed);
    expect(report.next.join('\n')).toMatch(advice);
    expect(
      await driveClusterModule(module, bug, { ...SMALL_BUDGET, keepGoing: true }),
    ).toMatchObject(failed);
  },
);

test(
  'a failure in the first run of five nodes is reported, unless --nodes excludes it',
  { tags: 'long' },
  async () => {
    const module = asserting(nodeModule('right'), {
      accept: (_value, _received, size) => size < 5,
    });
    const options = { runs: 1, quietSteps: 200 };
    const { findings, next } = await drive(module, options);
    expect(findings).toMatchObject([{ rule: 'assertion', nodes: 5 }]);
    expect(next[0]).toMatch(/5 nodes.*--nodes 3/);
    expect((await drive(module, { ...options, nodes: 3 })).findings).toEqual([]);
  },
);

const REFUSALS: Assertions = { init: (size) => size === 3, propose: (value) => value !== '' };

test('nodes may refuse a size in init, and a value in propose', async () => {
  const { verdict, notChecked } = await drive(asserting(nodeModule('right'), REFUSALS), {
    runs: 1,
  });
  expect(verdict).toBe('conforms');
  for (const line of [/^4 nodes.*bad size/, /^5 nodes.*bad size/, /^the value "".*bad value/])
    expect(notChecked).toContainEqual(expect.stringMatching(line));
});

test('refusing one value does not skip the others', { tags: 'long' }, async () => {
  const disks = createMemoryStore();
  const save = (dir: string, state: object): void =>
    disks.save(dir, JSON.parse(JSON.stringify(state).replaceAll(' ', '')) as object);
  const module = asserting(nodeModule('right', { ...disks, save }), REFUSALS);
  expect((await drive(module)).verdict).toBe('unsafe');
});
