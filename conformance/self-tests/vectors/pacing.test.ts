/** Tests three textbook bugs in slow leaders. The slow tests pace every faulty leader of ours. */

import { describe, expect, it } from 'vitest';
import type { NodeModule } from '../../../src/drive/adapter/module/module.js';
import { driveRoleModule } from '../../../src/drive/drive.js';
import { sampleOf } from '../../../src/testing/sample.js';
import { modelLeader } from '../../subjects/model-leader.js';
import { type Adapter, type Message, run } from '../../vectors/typescript/runner.js';
import { type Fault, colocatedAdapter } from './colocated-node.js';
import { startModule } from './module-adapter.js';
import {
  type Pacing,
  PACINGS,
  countingTicks,
  droppingRequests,
  pacedModule,
  proposingOnTimer,
  restartingTimer,
} from './pacing.js';
import { loadShipped } from './shipped-files.js';

async function rulesOf(
  id: string,
  start: (init: Message) => Adapter | Promise<Adapter>,
  groupIds = /^(pace|timed-out)/,
) {
  const file = loadShipped(id);
  const groups = file.groups.filter((group) => groupIds.test(group.id));
  const { failures, completed } = await run({ ...file, groups }, start, ['restart', 'retry']);
  expect(completed).toBeGreaterThan(0);
  return failures.map(({ rule }) => rule);
}

const slowLeader = (module: NodeModule) => async (init: Message) =>
  PACINGS['does both'](await startModule(module, init), init);

const droppingNode = (fault?: Fault) =>
  colocatedAdapter(
    { promisesAt: 'prepare', votesAt: 'proposal', onRival: 'step down', dropsRequests: true },
    fault,
  );

const slowNode = (fault?: Fault) => (init: Message) =>
  countingTicks(droppingNode(fault)(init), init);

describe('a leader that counts ticks and drops requests', () => {
  it(
    'fails the vectors only if it does not store its ballot [one-value-per-ballot]',
    { tags: 'long' },
    async () => {
      expect(await rulesOf('leader-3', slowLeader(modelLeader()))).toEqual([]);
      expect(await rulesOf('leader-3', slowLeader(modelLeader({ forgetsBallot: true })))).toContain(
        'one-value-per-ballot',
      );
    },
  );

  it.each([
    [true, 'unsafe'],
    [false, 'conforms'],
  ])(
    'gets its verdict from drive (forgets: %s)',
    { tags: 'long' },
    async (forgetsBallot, verdict) => {
      const module = pacedModule(modelLeader({ forgetsBallot }), PACINGS['does both']);
      expect((await driveRoleModule('leader', module, 'leader', {})).verdict).toBe(verdict);
    },
  );
});

describe('a leader whose timer restarts at every message', () => {
  const pace: Pacing = (adapter, init) => restartingTimer(droppingRequests(adapter, init), init);

  it.each([
    [true, ['one-value-per-ballot']],
    [false, []],
  ])(
    'fails the vectors only if it forgets its ballot (%s)',
    { tags: 'long' },
    async (forgetsBallot, rules) => {
      const module = modelLeader({ forgetsBallot });
      const start = async (init: Message) => pace(await startModule(module, init), init);
      expect([...new Set(await rulesOf('leader-3', start))]).toEqual(rules);
    },
  );

  it('is unsafe in drive if it forgets its ballot', { tags: 'long' }, async () => {
    const module = pacedModule(modelLeader({ forgetsBallot: true }), pace);
    expect((await driveRoleModule('leader', module, 'leader', {})).verdict).toBe('unsafe');
  });
});

describe('a node that proposes only on its timer', () => {
  it.each<[string, Fault | undefined]>([
    ['colocated/node-3', undefined],
    ['colocated/node-5', undefined],
    ['colocated/node-3', 'counts its own vote after a refusal'],
    ['colocated/node-5', 'counts a vote of its previous ballot'],
  ])('in %s fails the timed copies only with a fault: %s', async (id, fault) => {
    const node = colocatedAdapter(
      { promisesAt: 'prepare', votesAt: 'decision', onRival: 'continue' },
      fault,
    );
    const start = (init: Message) => proposingOnTimer(node(init), init);
    expect((await rulesOf(id, start, /^pace-timed/)).length > 0).toBe(fault !== undefined);
  });
});

describe.each(['colocated/node-5', 'colocated/multi-node-5'])('such a node in %s', (id) => {
  it('passes if it is correct', async () => {
    expect(await rulesOf(id, slowNode())).toEqual([]);
  });

  it.each<Fault>(
    sampleOf(1, ['keeps the promises of its previous ballot', 'counts a repeated promise twice']),
  )('fails if it %s [accept-has-quorum]', async (fault) => {
    expect(await rulesOf(id, slowNode(fault))).toContain('accept-has-quorum');
  });

  it.each<Fault>(['keeps the promises of its previous ballot', 'counts a repeated promise twice'])(
    'fails if it %s, and proposes only on its timer [accept-has-quorum]',
    async (fault) => {
      const start = (init: Message) => proposingOnTimer(droppingNode(fault)(init), init);
      expect(await rulesOf(id, start, /^pace-minority/)).toContain('accept-has-quorum');
    },
  );
});
