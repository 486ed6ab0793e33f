import { expect, test } from 'vitest';
import { modelNode } from '../../../conformance/subjects/model-node.js';
import { labOf } from '../../../conformance/subjects/nodes/lab.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeModule } from '../module/node.js';
import { ballotsHalfWay } from './half-way.js';

/** After how many runs two values were decided, and whether a rule of safety was broken in any. */
async function search(
  module: NodeModule,
  schedules: number,
): Promise<{ runs: number; isSplit: boolean; isBroken: boolean }> {
  const lab = await labOf(module, { schedules });
  let [runs, isBroken] = [0, false];
  for await (const {
    cluster: { journal },
  } of ballotsHalfWay(lab)) {
    runs++;
    isBroken ||= journal.broken !== undefined;
    if (journal.split !== undefined) return { runs, isSplit: true, isBroken };
  }
  return { runs, isSplit: false, isBroken };
}

test('a correct node keeps all rules in ballots that get half-way (60 runs)', async () => {
  expect(await search(nodeModule('right'), 60)).toEqual({
    runs: 60,
    isSplit: false,
    isBroken: false,
  });
});

const wrong: readonly [string, () => NodeModule][] = [
  ['adds up votes of different ballots', () => nodeModule('keeps-votes')],
  ['adds up votes for a value across ballots (L2)', () => modelNode('L2')],
  ['counts promises of its earlier ballots', () => nodeModule('keeps-promises')],
];
test.each(wrong.filter((_, at) => process.env.PAXCHECK_SLOW !== undefined || at !== 1))(
  'a node that %s decides two values',
  async (_, module) => {
    expect(await search(module(), 200)).toMatchObject({ isSplit: true });
  },
);

test('a node that forgets a promise in a restart, and tells of none, breaks a rule within few runs [promise-kept]', async () => {
  const module = nodeModule('forgets-promise');
  const silent: NodeModule = {
    ...module,
    createNode: async (init) => Object.assign(await module.createNode(init), { start: undefined }),
  };
  expect(await search(silent, 12)).toMatchObject({ isBroken: true });
});

test('no node restarts where there are to be no crashes', async () => {
  const lab = await labOf(nodeModule('right'), { schedules: 12, crashes: 0 });
  for await (const { cluster } of ballotsHalfWay(lab)) expect(cluster.crashes).toBe(0);
});

test('nodes that set a timer when they start are asked for a value all the same', async () => {
  const module = nodeModule('forgets-promise');
  const tick = () => ({ timers: [{ id: 'tick' }] });
  expect(
    await search(
      {
        ...module,
        createNode: async (init) =>
          Object.assign(await module.createNode(init), { start: tick, fire: tick }),
      },
      12,
    ),
  ).toMatchObject({ isBroken: true });
});
