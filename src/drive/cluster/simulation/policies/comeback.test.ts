import { expect, test } from 'vitest';
import { type NodeBug, nodeModule } from '../../../../../conformance/subjects/node.js';
import {
  createHarnessOf,
  reportingOnlyDecisions,
} from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../../base/random-choices.js';
import { sampleOf } from '../../../../testing/sample.js';
import { learnTraits } from '../../probes/probes.js';
import { Clients } from '../clients.js';
import { Network } from '../network.js';
import { NodeTime } from '../node-time.js';
import { Comeback } from './comeback.js';
import { Mail } from './mail.js';

const CLIENTS = { leaderAffinity: 1, readShare: 0, clientsPerNode: 1, patienceSteps: 4 };
const CONTESTS = 80;

/** Plays contests on five nodes whose messages arrive at most once, and lists the values that each has decided. */
async function* playContests(bug: NodeBug): AsyncGenerator<unknown[]> {
  const module = { ...reportingOnlyDecisions(nodeModule(bug)), links: { once: true } };
  const harness = await createHarnessOf(5, module, { nodes: 5 });
  const { timers, pace } = await learnTraits(harness);
  for (let index = 0; index < CONTESTS; index++) {
    const cluster = await harness.createCluster();
    const time = new NodeTime(cluster, timers);
    const random = new RandomChoices(1, index);
    const network = new Network(cluster, random, time, () => false, Infinity, pace);
    const clients = new Clients(harness, network, CLIENTS, { proposals: 6, values: 6 });
    await new Comeback(new Mail(network), clients).play();
    yield cluster.recorder.events.flatMap((event) =>
      event.kind === 'decided' ? [event.value] : [],
    );
  }
}

test(
  'a correct cluster decides one value in each contest, mostly at two leaders',
  { tags: 'long' },
  async () => {
    const decisions = [];
    for await (const values of playContests('right')) decisions.push(values);
    for (const values of decisions) expect(new Set(values).size).toBe(1);
    expect(decisions.filter(({ length }) => length === 2).length).toBeGreaterThan(0.8 * CONTESTS);
  },
);

test.each(
  sampleOf(1, [
    'keeps-promises',
    'keeps-votes',
    'late-promise',
    'reuses-ballot',
    'overwrites',
    'forgets-promise',
  ] as const),
)('the bug %s makes two leaders disagree [agreement]', async (bug) => {
  let valueCount = 0;
  for await (const values of playContests(bug)) {
    valueCount = new Set(values).size;
    if (valueCount > 1) break;
  }
  expect(valueCount).toBe(2);
});
