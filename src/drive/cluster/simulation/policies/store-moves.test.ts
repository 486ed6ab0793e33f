import { expect, test } from 'vitest';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../../base/random-choices.js';
import { logStore } from '../../testing/log-store.js';
import { UNWATCHED } from '../../timers/timer-roles.js';
import { Clients, SCRIPTED_CLIENTS } from '../clients.js';
import { Network } from '../network.js';
import { NodeTime } from '../node-time.js';
import { Stage } from './stage.js';
import { begin } from './store-moves.js';

test("only a crash of the operation's node ends the wait for its answer", async () => {
  const store = logStore({});
  const capabilities = { ...store.capabilities, crash: true };
  const harness = await createHarnessOf(3, { ...store, capabilities });
  const cluster = await harness.createCluster({ nodes: 3 });
  const random = new RandomChoices(1, 1);
  const network = new Network(cluster, random, new NodeTime(cluster, UNWATCHED), () => false);
  const limits = { proposals: Infinity, values: Infinity };
  const clients = new Clients(harness, network, random.pickEach(SCRIPTED_CLIENTS), limits);
  const endOf = await begin(new Stage(network, clients, harness.traits), 'read', 'n1');

  await network.reboot('n2');
  expect(endOf()).toBeUndefined();
  await network.reboot('n1');
  expect(endOf()).toBe('crash');
});
