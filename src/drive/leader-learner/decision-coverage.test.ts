import { expect, it } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import { type NodeModule, driveRoleModule } from '../drive.js';

function learnerThatIsSilent(situation: string | undefined, repeatsDecisions = false): NodeModule {
  const usedDisks = new Set<unknown>();
  let firstBallot: unknown;
  return {
    disks: 'names',
    profiles: ['multi'],
    capabilities: { restart: true, crash: true },
    createLearner({ nodes, dir }) {
      const isRestarted = usedDisks.has(dir);
      usedDisks.add(dir);
      const votersByProposal = new Map<string, Set<unknown>>();
      const decisionsBySlot = new Map<unknown, unknown>();
      return {
        deliver(message, from) {
          if (message.kind !== 'accepted') return [];
          const { slot = 1, ballot, value } = message;
          firstBallot ??= ballot;
          if (repeatsDecisions && decisionsBySlot.has(slot))
            return [{ kind: 'decided', slot, value: decisionsBySlot.get(slot) }];
          if (situation === 'after a restart' && isRestarted) return [];
          if (situation === 'in a later ballot' && ballot !== firstBallot) return [];
          if (situation === `in slot ${slot}`) return [];
          const key = JSON.stringify([slot, ballot]);
          const voters = (votersByProposal.get(key) ?? new Set()).add(from);
          votersByProposal.set(key, voters);
          if (voters.size * 2 <= nodes.length) return [];
          decisionsBySlot.set(slot, value);
          return [{ kind: 'decided', slot, value }];
        },
      };
    },
  };
}

it.each(sampleOf(1, [[[]], [['after a restart']], [['in a later ballot']], [['in slot 2']]]))(
  'names the situations in which a learner never decides: %j',
  async (situations) => {
    const report = await driveRoleModule('learner', learnerThatIsSilent(situations[0]), 'l', {
      length: 2,
    });
    expect(report.verdict).toBe('conforms');
    expect(report.notChecked.filter((note) => /^decisions (in|after) /.test(note))).toEqual(
      situations.map((situation) => `decisions ${situation} (the learner made none)`),
    );
  },
);

it('does not count a repeated decision as one in a later ballot', { tags: 'long' }, async () => {
  const learner = learnerThatIsSilent('in a later ballot', true);
  const report = await driveRoleModule('learner', learner, 'l', { length: 3 });
  expect(report.verdict).toBe('conforms');
  expect(report.notChecked).toContain('decisions in a later ballot (the learner made none)');
});
