import { expect, test } from 'vitest';
import { modelNode } from '../../../conformance/subjects/model-node.js';
import { createThreeNodeHarness } from '../../../conformance/subjects/nodes/test-cluster.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeModule } from '../module/node.js';
import { partialBallotRuns } from './partial-ballots.js';

/**
 * Runs the partial-ballot schedules until consensus is violated. Returns the number of runs and
 * which violations occurred.
 */
async function runPartialBallots(
  module: NodeModule,
  schedules: number,
): Promise<{ runs: number; violatesConsensus: boolean; violatesRule: boolean }> {
  const harness = await createThreeNodeHarness(module, { schedules });
  let [runs, violatesRule] = [0, false];
  for await (const {
    cluster: { recorder },
  } of partialBallotRuns(harness)) {
    runs++;
    violatesRule ||= recorder.firstViolation !== undefined;
    if (recorder.consensusViolation !== undefined)
      return { runs, violatesConsensus: true, violatesRule };
  }
  return { runs, violatesConsensus: false, violatesRule };
}

test('a correct node satisfies all rules in partial ballots (60 runs)', async () => {
  expect(await runPartialBallots(nodeModule('right'), 60)).toEqual({
    runs: 60,
    violatesConsensus: false,
    violatesRule: false,
  });
});

const faultyNodes: readonly [string, () => NodeModule][] = [
  ['adds up votes of different ballots', () => nodeModule('keeps-votes')],
  ['adds up votes for a value across ballots (L2)', () => modelNode('L2')],
  ['counts promises of its earlier ballots', () => nodeModule('keeps-promises')],
];
test.each(faultyNodes.filter((_, index) => process.env.PAXCHECK_SLOW !== undefined || index !== 1))(
  'a node that %s decides two values',
  async (_, module) => {
    expect(await runPartialBallots(module(), 200)).toMatchObject({ violatesConsensus: true });
  },
);

test('catches a node that silently loses its promise in a restart within a few runs [promise-kept]', async () => {
  const module = nodeModule('forgets-promise');
  const moduleWithoutRestartReport: NodeModule = {
    ...module,
    createNode: async (init) => Object.assign(await module.createNode(init), { start: undefined }),
  };
  expect(await runPartialBallots(moduleWithoutRestartReport, 12)).toMatchObject({
    violatesRule: true,
  });
});

test('restarts no node if crashes are disabled', async () => {
  const harness = await createThreeNodeHarness(nodeModule('right'), { schedules: 12, crashes: 0 });
  for await (const { cluster } of partialBallotRuns(harness)) expect(cluster.crashCount).toBe(0);
});

test('sends client requests even to nodes that set a timer at start-up', async () => {
  const module = nodeModule('forgets-promise');
  const tick = () => ({ timers: [{ id: 'tick' }] });
  expect(
    await runPartialBallots(
      {
        ...module,
        createNode: async (init) =>
          Object.assign(await module.createNode(init), { start: tick, fire: tick }),
      },
      12,
    ),
  ).toMatchObject({ violatesRule: true });
});
