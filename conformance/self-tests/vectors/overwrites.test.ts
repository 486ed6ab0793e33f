/** Faults that show only if records of unequal length replace each other before a restart. */

import { describe, expect, test } from 'vitest';
import type { AcceptorModule } from '../../../src/drive/adapter/module/module.js';
import { driveModule, learnModule } from '../../../src/drive/drive.js';
import { driveRoleModule } from '../../../src/drive/leader-learner/drive.js';
import { sampleOf } from '../../../src/testing/sample.js';
import { type StorageFault, overwritingRoles } from '../../subjects/overwriting.js';
import { type VectorFile, run } from '../../vectors/typescript/runner.js';
import { type Fault, colocatedAdapter } from './colocated-node.js';
import { runModule } from './module-adapter.js';
import { loadShipped } from './shipped-files.js';

const TAIL = 'keeps the tail of a longer value';
const CUT = 'cuts values to 4 bytes';
const TEXT = 'compares a reloaded ballot as text';
const SPILL = 'lets a record run into the next slot';

function overwritesOf(id: string): VectorFile {
  const file = loadShipped(id);
  return { ...file, groups: file.groups.filter((group) => group.id.startsWith('overwrites')) };
}

describe('the vectors that overwrite', () => {
  test.each<[string, StorageFault[]]>(
    sampleOf(1, [
      ['acceptor', [TAIL, CUT, TEXT]],
      ['multi-acceptor', [TAIL, CUT, TEXT, SPILL]],
      ['leader-3', [TAIL, CUT]],
      ['learner-3', [TAIL, CUT]],
    ]),
  )('pass a correct %s, and fail one that: %j', async (id, faults) => {
    const file = overwritesOf(id);
    expect(await runModule(file, overwritingRoles())).toMatchObject({ failures: [], ended: 0 });
    for (const fault of faults)
      expect((await runModule(file, overwritingRoles(fault))).failures, fault).not.toEqual([]);
  });

  test.each(['node-3', 'multi-node-3'])('do the same for a colocated %s', async (id) => {
    const file = overwritesOf(`colocated/${id}`);
    const design = { promisesAt: 'prepare', votesAt: 'proposal', onRival: 'continue' } as const;
    const runWith = (fault?: Fault) =>
      run(file, colocatedAdapter(design, fault), ['restart', 'retry']);
    expect(await runWith()).toMatchObject({ failures: [], ended: 0 });
    for (const fault of [TAIL, CUT, TEXT] as const)
      expect((await runWith(fault)).failures, fault).not.toEqual([]);
  });
});

describe('drive', () => {
  const drive = (module: AcceptorModule) =>
    driveModule(module, 'acceptor', { length: 2, extraStates: 0, walks: { count: 1, length: 4 } });
  /** Smaller ballots leave fewer sets of them to retest. */
  const acceptor = (fault?: StorageFault, hasSlots = false): AcceptorModule => ({
    ...overwritingRoles(fault, hasSlots),
    ballots: { kind: 'integer', max: 100 },
  });

  test.each([TAIL, CUT, TEXT] as const)(
    'proves an acceptor unsafe that %s',
    { tags: 'long' },
    async (fault) => {
      const { verdict, symptom, next } = await drive(acceptor(fault));
      expect([verdict, symptom?.rule]).toEqual(['unsafe', 'restart-remembers']);
      // No declaration rules out a word.
      expect(next.join()).not.toContain('specific values');
      expect(next.join().includes('which the declared ballots.max allows')).toBe(fault === TEXT);
      expect(next.join()).not.toContain('declare its limits');
    },
  );

  test('advises declaring the largest ballot if none is declared', { tags: 'long' }, async () => {
    const { next } = await drive(overwritingRoles(TEXT));
    expect(next.join()).toContain('declare its limits: export ballots');
  });

  test(
    'does not take a file that no longer parses for an unsupported value',
    { tags: 'long' },
    () =>
      expect(drive(acceptor('keeps the tail of longer JSON'))).rejects.toThrow(
        /accept\(1, banana\); .*accept\(2, fig\); crash and restart/,
      ),
  );

  test(
    'fails an acceptor that votes for a value and cannot recover it',
    { tags: 'long' },
    async () => {
      const module = acceptor();
      const unreadable = new Set<string>();
      const report = drive({
        ...module,
        async createAcceptor(init) {
          if (unreadable.has(init.dir)) throw new RangeError('too long');
          const inner = await module.createAcceptor(init);
          return {
            deliver(message) {
              if (message.kind === 'accept' && String(message.value).length > 4)
                unreadable.add(init.dir);
              return inner.deliver(message);
            },
          };
        },
      });
      await expect(report).rejects.toThrow(/too long.*accept\(1, banana\); crash and restart/s);
    },
  );

  test('does not pass an acceptor whose fault is too deep to learn', { tags: 'long' }, async () => {
    const options = { length: 2, extraStates: 0, walks: { count: 1, length: 4 } };
    const { report } = await learnModule(acceptor(TAIL), 'acceptor', options);
    expect(['unsafe', 'inconclusive']).toContain(report.verdict);
  });

  test(`proves a Multi-Paxos acceptor unsafe that ${SPILL}`, { tags: 'long' }, async () => {
    expect((await drive(acceptor(SPILL, true))).verdict).toBe('unsafe');
  });

  test.each([
    ['learner', TAIL, 2],
    ['learner', CUT, 2],
    ['leader', TAIL, 0],
  ] as const)('proves a %s unsafe that %s', { tags: 'long' }, async (role, fault, length) => {
    const report = await driveRoleModule(role, overwritingRoles(fault), role, { length });
    expect(report.verdict).toBe('unsafe');
  });
});
