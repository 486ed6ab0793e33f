import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../adapter/module/node.js';

/** n1 and n2 call n3 without pause. It serves once their calls have come in the given pattern. */
const duel = (pattern: string): NodeModule => ({
  profiles: ['multi'],
  disks: 'names',
  links: { fifo: true },
  createNode({ node }) {
    let [callers, slot] = ['', 0];
    return {
      start: () => (node === 'n3' ? {} : { out: [{ to: 'n3', message: 'call' }] }),
      deliver(message, from) {
        callers += from.slice(1);
        return { out: [{ to: from, message }] };
      },
      propose: (value) =>
        callers.includes(pattern) ? { events: [{ kind: 'decided', slot: ++slot, value }] } : {},
    };
  },
});

async function check(pattern: string) {
  const harness = await createThreeNodeHarness(duel(pattern));
  return harness.run([{ do: 'quiet', node: 'n1', steps: 200 }], 'consensus');
}

test('an overdue check ends a duel that taking turns and favouring a node both keep up', async () => {
  const [first, second] = [await check('2112211'), await check('2112211')];
  expect(first.stuckNode).toBeNull();
  expect(second.cluster.performedActions).toEqual(first.cluster.performedActions);
});

test('a duel that no order ends is still stuck', async () => {
  expect((await check('never')).stuckNode?.property.name).toBe('liveness check');
});
