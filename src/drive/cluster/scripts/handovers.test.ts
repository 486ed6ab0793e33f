import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import type {
  NodeVote,
  SingleDecreeDisk,
} from '../../../../conformance/subjects/nodes/single-decree.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../conformance/subjects/registers/node.js';
import type { ClientDeed } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { restartRuns } from './handovers.js';
import { reusedBallotRuns } from './reused-ballot.js';

/**
 * Runs the handovers until consensus is violated. Returns the number of runs and
 * which violations occurred.
 */
async function runHandovers(
  module: NodeModule,
  schedules: number,
  unsupported?: ClientDeed,
): Promise<{ runs: number; violatesConsensus: boolean; violatesRule: boolean }> {
  const harness = await createThreeNodeHarness(module, { schedules });
  if (unsupported !== undefined) harness.hosts.operationTypes.delete(unsupported);
  let [runs, violatesRule] = [0, false];
  for await (const {
    cluster: { recorder },
  } of restartRuns(harness)) {
    runs++;
    violatesRule ||= recorder.firstViolation !== undefined;
    if (recorder.consensusViolation !== undefined)
      return { runs, violatesConsensus: true, violatesRule };
  }
  return { runs, violatesConsensus: false, violatesRule };
}

test('a correct node satisfies all rules in all twelve handovers', { tags: 'long' }, async () => {
  expect(await runHandovers(nodeModule('right'), 60)).toEqual({
    runs: 12,
    violatesConsensus: false,
    violatesRule: false,
  });
});

test('catches a node that silently loses its promise in a restart within a few runs [promise-kept]', async () => {
  const module = nodeModule('forgets-promise');
  const moduleWithoutRestartReport: NodeModule = {
    ...module,
    createNode: async (init) => Object.assign(await module.createNode(init), { start: undefined }),
  };
  expect(await runHandovers(moduleWithoutRestartReport, 12)).toMatchObject({
    violatesRule: true,
  });
});

test.each([
  ['right', []],
  ['reuses-ballot', ['ballot-owned']],
] as const)('restarting the leader of %s in phase 2 violates %j', async (variant, expected) => {
  const harness = await createThreeNodeHarness(nodeModule(variant), { schedules: 1 });
  const rules = [];
  for await (const { cluster } of reusedBallotRuns(harness))
    rules.push(cluster.recorder.firstViolation?.rule);
  expect(rules).toEqual(expected);
});

test('restarts no node if crashes are disabled', async () => {
  const harness = await createThreeNodeHarness(nodeModule('right'), { schedules: 12, crashes: 0 });
  expect(await restartRuns(harness).next()).toMatchObject({ done: true });
});

test('sends client requests even to nodes that set a timer at start-up', async () => {
  const module = nodeModule('forgets-promise');
  const tick = () => ({ timers: [{ id: 'tick' }] });
  expect(
    await runHandovers(
      {
        ...module,
        createNode: async (init) =>
          Object.assign(await module.createNode(init), { start: tick, fire: tick }),
      },
      12,
    ),
  ).toMatchObject({ violatesRule: true });
});

/** A register that changes its stored state as it restarts. */
function forgetfulRegister(forget: (disk: SingleDecreeDisk<NodeVote>) => void): NodeModule {
  const module = registerModule();
  return {
    ...module,
    async createNode(init) {
      const node = await module.createNode(init);
      forget((node.state!() as { disk: SingleDecreeDisk<NodeVote> }).disk);
      return node;
    },
  };
}

test.each([undefined, 'compare-and-set'] as const)(
  'a register gets all handovers, which show a lost vote (unsupported: %s)',
  { tags: 'long' },
  async (unsupported) => {
    expect(await runHandovers(registerModule(), 60, unsupported)).toEqual({
      runs: 12,
      violatesConsensus: false,
      violatesRule: false,
    });
    const module = forgetfulRegister((disk) => (disk.vote = null));
    expect((await runHandovers(module, 12, unsupported)).violatesConsensus).toBe(true);
  },
);

test('the handovers show that a register loses its promise in a restart', async () => {
  const module = forgetfulRegister((disk) => (disk.promised = disk.vote?.ballot ?? 0));
  expect((await runHandovers(module, 12)).violatesConsensus).toBe(true);
});

test.each([
  ['stores', false],
  ['forgets', true],
])('the leader of a register that %s its ballot is restarted in phase 2', async (_, forgets) => {
  const module = forgetfulRegister((disk) => forgets && (disk.opened = 0));
  const runs = reusedBallotRuns(await createThreeNodeHarness(module, { schedules: 1 }));
  expect((await runs.next()).done).toBe(!forgets);
});
