import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { Habits, Needs } from '../../../conformance/subjects/fast/roles.js';
import { fastLeader, fastLearner, majority } from '../../../conformance/subjects/fast/roles.js';
import type { NodeModule } from '../drive.js';
import { driveRoleModule, loadRoleModule } from '../drive.js';

const slowly = process.env.PAXCHECK_SLOW === 'all';
const more = process.env.PAXCHECK_SLOW !== undefined;

/** So many inputs in each situation are enough to show what is asked here. */
const few = (length: number): { readonly length?: number } => (slowly ? {} : { length });

describe('leaders where clients may propose in some ballots', () => {
  it.each<[string, Habits]>([
    ['lets clients propose when it is free', { opens: true }],
    ['never does, and recovers rightly', {}],
    ...(more
      ? ([['knows more votes than promises tell', { opens: true, remembers: true }]] satisfies [
          string,
          Habits,
        ][])
      : []),
    ...(slowly
      ? ([
          ['prefers what others proposed where it is free', { prefersOthers: true }],
          ['hears everybody', { patient: true }],
        ] satisfies [string, Habits][])
      : []),
  ])(
    'conforms: %s',
    async (who, habits) => {
      const { verdict, tested, profile, symptom } = await driveRoleModule(
        'leader',
        fastLeader(habits),
        who,
        few(2),
      );
      expect([verdict, tested, profile, symptom]).toEqual(['conforms', true, 'fast', undefined]);
    },
    600_000,
  );

  it.each<[string, number, string, Habits]>([
    ['F2: takes any value of a fast ballot', 4, 'accept-takes-highest-vote', { takesAny: true }],
    [
      'F2: takes the last value that it hears of',
      4,
      'accept-takes-highest-vote',
      { takesLast: true },
    ],
    [
      'lets clients propose whatever is reported',
      3,
      'accept-takes-highest-vote',
      { alwaysOpens: true },
    ],
    [
      'F1: takes a majority for enough where clients propose',
      5,
      'decision-has-quorum',
      { opens: true, hasty: true },
    ],
  ])(
    'unsafe: %s',
    async (who, inputs, rule, habits) => {
      const { verdict, symptom, proof, consequence } = await driveRoleModule(
        'leader',
        fastLeader(habits),
        who,
        few(2),
      );
      expect([
        verdict,
        symptom?.rule,
        (proof ?? symptom)?.inputs.length,
        consequence?.property,
      ]).toEqual(['unsafe', rule, inputs, 'Agreement']);
    },
    240_000,
  );

  it('whoever did not say that clients may propose does not let them', async () => {
    const module: NodeModule = { ...fastLeader({ opens: true }), profiles: ['synod'] };
    await expect(driveRoleModule('leader', module, 'a leader')).rejects.toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      hint: expect.stringContaining('"fast"'),
    });
  });
});

it.each(['leader', 'learner'] as const)(
  'the sample for users conforms as a %s',
  async (role) => {
    const module = await loadRoleModule(
      fileURLToPath(new URL('../../../conformance/adapters/javascript/fast.mjs', import.meta.url)),
      role,
    );
    expect(await driveRoleModule(role, module, 'fast.mjs', { length: 2 })).toMatchObject({
      verdict: 'conforms',
      profile: 'fast',
    });
  },
  240_000,
);

describe('learners where clients propose in the lowest ballot', () => {
  it.each<[string, Needs]>([
    ...(more
      ? ([
          [
            'as many as init says',
            (isFast, acceptors, enough) => (isFast ? enough : majority(acceptors)),
          ],
        ] satisfies [string, Needs][])
      : []),
    ...(slowly
      ? ([
          [
            'three quarters',
            (isFast, acceptors) => (isFast ? Math.ceil((3 * acceptors) / 4) : majority(acceptors)),
          ],
          ['all of them', (_, acceptors) => acceptors],
        ] satisfies [string, Needs][])
      : []),
  ])(
    'conforms: waits for %s',
    async (who, needs) => {
      const { verdict, tested, profile, symptom } = await driveRoleModule(
        'learner',
        fastLearner(needs),
        who,
        few(3),
      );
      expect([verdict, tested, profile, symptom]).toEqual(['conforms', true, 'fast', undefined]);
    },
    240_000,
  );

  it.each<[string, number, Needs]>([
    ['F1: a majority in any ballot', 2, (_, acceptors) => majority(acceptors)],
    ...(slowly
      ? ([
          [
            'three, however many there are',
            3,
            (isFast, acceptors) => (isFast ? 3 : majority(acceptors)),
          ],
        ] satisfies [string, number, Needs][])
      : []),
  ])(
    'unsafe: takes %s',
    async (who, inputs, needs) => {
      const { verdict, symptom, proof, consequence } = await driveRoleModule(
        'learner',
        fastLearner(needs),
        who,
        few(3),
      );
      expect([
        verdict,
        symptom?.rule,
        (proof ?? symptom)?.inputs.length,
        consequence?.property,
      ]).toEqual(['unsafe', 'decision-has-quorum', inputs, 'Agreement']);
    },
    240_000,
  );

  // Of four acceptors any three have heard of it.
  it.skipIf(!slowly)(
    'deviates: takes half of them where no client proposes',
    async () => {
      const { verdict, symptom } = await driveRoleModule(
        'learner',
        fastLearner((isFast, acceptors, enough) => (isFast ? enough : acceptors / 2)),
        'half',
      );
      expect([verdict, symptom?.rule]).toEqual(['deviates', 'decision-has-quorum']);
    },
    240_000,
  );
});
