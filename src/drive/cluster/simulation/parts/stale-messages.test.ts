import { expect, test } from 'vitest';
import { polling } from '../../../../../conformance/subjects/designs/polling.js';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../../base/random-choices.js';
import type { DriveLinks } from '../../../../trace/wire/wire.js';
import { createPlainNetwork } from '../../scripts/plain-network.js';
import type { Simulation } from '../policies/policy.js';
import { ALL_WAVES, Waves } from '../policies/waves.js';
import { parseRunNumber } from '../run-id.js';
import { RELEASES_AFTER_CATCH_UP } from './stale-messages.js';

/** n1's proposal is held, and n5 decides another value with `voters`. Returns what n2 then received. */
async function overtake(voters: string[], links: DriveLinks = {}) {
  const harness = await createHarnessOf(5, { ...polling(), links }, { nodes: 5 });
  const cluster = await harness.createCluster();
  const network = createPlainNetwork(harness, cluster);
  const random = Object.assign(new RandomChoices(1, 0), { chance: () => true, pick: () => 'n2' });
  RELEASES_AFTER_CATCH_UP.join(random, harness, parseRunNumber(0))!.start!(
    { network } as Simulation,
    false,
  );
  const waves = new Waves(network);
  await network.perform({ do: 'propose', node: 'n1', value: 'x' });
  await waves.spread(['n1', 'n2', 'n3'], 2);
  const { length } = cluster.performedActions;
  await network.perform({ do: 'propose', node: 'n5', value: 'y' });
  await waves.spread(voters, 4);
  const received = cluster.performedActions
    .slice(length)
    .flatMap((action) =>
      action.do === 'deliver' && action.to === 'n2'
        ? [`${action.from} ${(action.message as { type: string }).type}`]
        : [],
    );
  // The policy must be able to deliver whatever it still lists.
  waves.release(cluster.nodes);
  await waves.spread(cluster.nodes, ALL_WAVES);
  return received;
}

test.each([{}, { once: true }])(
  'a node that has caught up gets the old proposal, on links %j',
  async (links) =>
    expect((await overtake(['n3', 'n4', 'n5'], links)).slice(0, 2)).toEqual([
      'n5 entries',
      'n1 accept',
    ]),
);

test('no answer overtakes a message on a FIFO link', async () =>
  expect((await overtake(['n3', 'n4', 'n5'], { fifo: true }))[0]).toBe('n5 prepare'));

test('a node that has voted for the decision gets no old proposal', async () =>
  expect(await overtake(['n2', 'n4', 'n5'])).not.toContain('n1 accept'));
