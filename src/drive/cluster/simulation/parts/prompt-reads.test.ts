import { describe, expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../../base/random-choices.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { UNWATCHED } from '../../timers/timer-roles.js';
import { Clients, SCRIPTED_CLIENTS } from '../clients.js';
import { Network } from '../network.js';
import { NodeTime } from '../node-time.js';
import { parseRunNumber } from '../run-id.js';
import { PROMPT_READS } from './prompt-reads.js';

describe.each(['multi', 'register'] as const)('under the profile %s', (profile) => {
  /** Every node acknowledges a write at once. Each move returns the nodes that then got a read. */
  async function start(declared: Pick<NodeModule, 'clocks'> = { clocks: { drift: 0.1 } }) {
    const asked: string[] = [];
    const timers = [{ id: 'tick', after: 10 }];
    const harness = await createThreeNodeHarness({
      profiles: [profile],
      capabilities: { reads: true },
      ...declared,
      createNode: ({ node }) => ({
        setTime: () => undefined,
        deliver: () => undefined,
        start: () => ({ timers }),
        fire: () => ({ timers }),
        propose(value, { op, does } = {}) {
          if (does !== 'read') return { events: [{ kind: 'returned', op }] };
          asked.push(node);
          return { events: profile === 'register' ? [{ kind: 'returned', op, value }] : [] };
        },
      }),
    });
    const cluster = await harness.createCluster();
    cluster.recorder.stopChecking();
    const random = Object.assign(new RandomChoices(1, 0), { chance: (rate: number) => rate > 0.5 });
    const network = new Network(cluster, random, new NodeTime(cluster, UNWATCHED), () => false);
    const limits = { proposals: 100, values: 100 };
    const clients = new Clients(harness, network, random.pickEach(SCRIPTED_CLIENTS), limits);
    PROMPT_READS.join(random, harness, parseRunNumber(0))!.start!(
      { harness, network, clients },
      false,
    );
    return {
      write: async (node: string) => {
        const does = profile === 'register' && { does: 'write' as const };
        await network.perform({ do: 'propose', node, value: cluster.proposalCount, ...does });
        return asked.splice(0);
      },
      tick: async (node: string) => {
        await network.fire(cluster.timersAt(node)[0]!);
        return asked.splice(0);
      },
    };
  }

  test("the others are asked after each leader's first writes", async () => {
    const { write } = await start();
    expect(await write('n1')).toEqual(['n2', 'n3']);
    expect(await write('n1')).toEqual(['n2', 'n3']);
    expect(await write('n1')).toEqual([]);
    expect(await write('n2')).toEqual(['n1', 'n3']);
  });

  test('only a former leader is asked as it resumes', async () => {
    const { write, tick } = await start();
    await write('n1');
    await write('n2');
    expect([await tick('n1'), await tick('n2'), await tick('n3')]).toEqual([['n1'], [], []]);
    await write('n1');
    expect(await tick('n1')).toEqual([]);
  });

  test('nodes without a bound get no such reads', async () =>
    expect(await (await start({})).write('n1')).toEqual([]));
});
