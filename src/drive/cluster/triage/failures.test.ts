import { expect, test } from 'vitest';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';

/** Each node promises ballot 7 at its first request, although nobody prepares it. */
const steppingUp: NodeModule = {
  complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
  createNode: () => ({
    propose: () => ({ events: [{ kind: 'promise', ballot: 7, votes: [] }] }),
    deliver: () => undefined,
  }),
};

test('a deviation that only a later step reveals is reported [promise-has-prepare]', async () => {
  const actions = ['n1', 'n2', 'n3'].map((node) => ({ do: 'propose', node, value: 'x' }) as const);
  const replay = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions } as const;
  const { findings } = await driveClusterModule(steppingUp, 'node', { replay });
  expect(findings).toMatchObject([{ rule: 'promise-has-prepare', at: 'n1', verdict: 'deviates' }]);
  expect(findings[0]!.violations).toHaveLength(1);
});
