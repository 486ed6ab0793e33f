import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule } from '../../../schedule/schedule-file.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';

type Reader = (read: { node: string; count: number; slot: number }) => boolean | Effects;

/** A log that decides every request at once, and answers the reads that `reader` allows. */
function log(reader: Reader, reads = true): NodeModule {
  let [slot, count] = [0, 0];
  return {
    profiles: ['multi'],
    disks: 'names',
    capabilities: { reads },
    createNode: ({ node }) => ({
      deliver: () => undefined,
      propose(value, { does, op } = {}) {
        if (does !== 'read') return { events: [{ kind: 'decided', slot: ++slot, value }] };
        const answer = reader({ node, count: ++count, slot });
        if (typeof answer !== 'boolean') return answer;
        return answer ? { events: [{ kind: 'read', op: op!, upto: slot }] } : {};
      },
    }),
  };
}

async function stallOf(module: NodeModule, check: object = { version: 4 }) {
  const harness = await createThreeNodeHarness(module);
  const { stuckNode, error, cluster } = await harness.run(
    [
      { do: 'propose', node: 'n1', does: 'read', value: '1' },
      { do: 'quiet', node: 'n1', steps: 50, ...check },
    ],
    'consensus',
    true,
  );
  expect(error ?? cluster.recorder.firstViolation).toBeUndefined();
  return stuckNode?.property.name;
}

const onlyFirst: Reader = ({ count }) => count === 1;
const SKIP = { skip: { reason: 'no reads here' } };

test.each<[string, Reader]>([
  ['only n2 answers', ({ node }) => node === 'n2'],
  ['the first five are lost', ({ count }) => count > 5],
  ['they need a further write', ({ slot }) => slot > 1],
  ['every node skips them', () => SKIP],
])('reads are not stuck if %s', async (_, reader) => {
  expect(await stallOf(log(reader))).toBeUndefined();
});

test.each<[string, Reader]>([
  ['only one from before the check was answered', onlyFirst],
  ['followers skip them, and the leader is silent', ({ node }) => node !== 'n3' && SKIP],
])('reads are stuck if %s', async (_, reader) => {
  expect(await stallOf(log(reader))).toBe('read check');
});

test('no read is needed without caps.reads, with nodes down, or in an earlier schedule', async () => {
  expect(await stallOf(log(onlyFirst, false))).toBeUndefined();
  expect(await stallOf(log(onlyFirst), { version: 4, down: ['n3'] })).toBeUndefined();
  expect(await stallOf(log(onlyFirst), {})).toBeUndefined();
});

test('a check of a later version is refused, because it may ask for more', () => {
  const actions = [{ do: 'quiet', node: 'n1', steps: 50, version: 99 }];
  const file = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions };
  expect(readSchedule(JSON.stringify(file))).toContain('needs a newer paxcheck');
});
