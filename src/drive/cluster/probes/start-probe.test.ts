import { expect, test } from 'vitest';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { watchJoining, watchLargerStart } from './start-probe.js';

/** Returns the calm starts of three to five nodes, each of which greets n1 at the given time. */
async function calmStartsOf(joinMs: readonly number[], failing?: string): Promise<unknown[]> {
  const harness = await createHarnessOf(
    5,
    {
      capabilities: { timers: true, sockets: true },
      createNode: ({ node, nodes }) => ({
        start: () => ({ timers: [{ id: 'join', after: joinMs[nodes.indexOf(node)]! }] }),
        propose: () => undefined,
        deliver: () => undefined,
        fire: () => ({
          out: [{ to: 'n1', message: { type: 'join' } }],
          ...(node === failing && { uncaught: 'no seat' }),
        }),
      }),
    },
    { nodes: 3 },
  );
  const joining = (await watchJoining(harness))!;
  const maxCalmMs = await watchLargerStart(harness, joining, 5);
  harness.traits = { ...harness.traits, joining, maxCalmMs };
  const lengths: unknown[] = [];
  for (const nodes of [3, 4, 5]) {
    await harness.createCluster({ nodes }).catch(() => undefined);
    lengths.push(harness.latestSchedule.calmMs);
  }
  return lengths;
}

// Three nodes have joined after 1,495 ms, which gives each node of a calm start one second.
test.each([
  ['does not grow if all nodes join at once', [1495, 1495], [3000, 3000, 3000]],
  ['grows to twice the time of a later node', [1495, 2245], [3000, 4000, 4500]],
  ['grows with each node if they join in turn', [2500, 3500], [3000, 4000, 5000]],
])('the calm start of a larger cluster %s', async (_, laterMs, lengths) => {
  expect(await calmStartsOf([0, 700, 1495, ...laterMs])).toEqual(lengths);
});

test('heartbeats whose labels never repeat soon stop counting as news', async () => {
  const beat = { timers: [{ id: 'beat', after: 100 }] };
  let count = 0;
  const harness = await createHarnessOf(3, {
    capabilities: { timers: true, sockets: true },
    createNode: () => ({
      start: () => beat,
      propose: () => undefined,
      deliver: () => undefined,
      fire: () => ({ ...beat, out: [{ to: 'n1', message: { type: `id${count++}` } }] }),
    }),
  });
  // Twice the time of 16 heartbeats, and 10 ms.
  expect(3 * (await watchJoining(harness))!.calmMsPerNode).toBeCloseTo(3210);
});

test('a start in which a node fails shortens no other', async () => {
  expect(await calmStartsOf([0, 700, 1495, 1495, 1495], 'n5')).toEqual([3000, 4000, 5000]);
});
