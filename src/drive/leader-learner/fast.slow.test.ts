import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  type FastLeaderOptions,
  type QuorumSizeRule,
  fastLeader,
  fastLearner,
  majority,
} from '../../../conformance/subjects/fast/roles.js';
import { type NodeModule, driveRoleModule, loadRoleModule } from '../drive.js';

const RUN_ALL_SLOW_TESTS = process.env.PAXCHECK_SLOW === 'all';

/**
 * Returns options that limit the number of inputs explored per test case, except when
 * PAXCHECK_SLOW=all.
 */
const lengthLimitOptions = (length: number): { readonly length?: number } =>
  RUN_ALL_SLOW_TESTS ? {} : { length };

describe('Fast Paxos leaders', () => {
  it.each<[string, FastLeaderOptions]>([
    ['lets clients propose when it is free', { opensFastBallots: true }],
    ['never does, and recovers rightly', {}],
    ...([
      [
        'knows more votes than promises tell',
        { opensFastBallots: true, remembersEarlierVotes: true },
      ],
    ] satisfies [string, FastLeaderOptions][]),
    ...(RUN_ALL_SLOW_TESTS
      ? ([
          ['prefers what others proposed where it is free', { prefersReportedValue: true }],
          ['hears everybody', { waitsForAllPromises: true }],
        ] satisfies [string, FastLeaderOptions][])
      : []),
  ])('a leader that %s conforms', async (description, variant) => {
    const { verdict, tested, profile, symptom } = await driveRoleModule(
      'leader',
      fastLeader(variant),
      description,
      lengthLimitOptions(variant.remembersEarlierVotes === true ? 2 : 1),
    );
    expect([verdict, tested, profile, symptom]).toEqual(['conforms', true, 'fast', undefined]);
  });

  it.each<[string, number, string, FastLeaderOptions]>([
    [
      'F2: takes any value of a fast ballot',
      4,
      'accept-takes-highest-vote',
      { adoptsArbitraryValue: true },
    ],
    [
      'F2: takes the last value that it hears of',
      4,
      'accept-takes-highest-vote',
      { adoptsLastReportedValue: true },
    ],
    [
      'lets clients propose whatever is reported',
      3,
      'accept-takes-highest-vote',
      { alwaysOpensFastBallot: true },
    ],
    [
      'F1: takes a majority for enough where clients propose',
      5,
      'decision-has-quorum',
      { opensFastBallots: true, usesMajorityAsFastQuorum: true },
    ],
  ])('a leader is unsafe: %s', async (description, inputCount, rule, variant) => {
    const { verdict, symptom, proof, consequence } = await driveRoleModule(
      'leader',
      fastLeader(variant),
      description,
      lengthLimitOptions(2),
    );
    expect([
      verdict,
      symptom?.rule,
      (proof ?? symptom)?.inputs.length,
      consequence?.property,
    ]).toEqual(['unsafe', rule, inputCount, 'Agreement']);
  });

  it('rejects an "any" accept from a leader that does not declare the fast profile', async () => {
    const module: NodeModule = { ...fastLeader({ opensFastBallots: true }), profiles: ['synod'] };
    await expect(driveRoleModule('leader', module, 'a leader')).rejects.toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      hint: expect.stringContaining('"fast"'),
    });
  });
});

it.each(['leader', 'learner'] as const)(
  'the Fast Paxos example adapter conforms as a %s',
  async (role) => {
    const module = await loadRoleModule(
      fileURLToPath(new URL('../../../conformance/adapters/javascript/fast.mjs', import.meta.url)),
      role,
    );
    expect(
      await driveRoleModule(role, module, 'fast.mjs', { length: role === 'leader' ? 1 : 2 }),
    ).toMatchObject({
      verdict: 'conforms',
      profile: 'fast',
    });
  },
);

describe('Fast Paxos learners', () => {
  it.each<[string, QuorumSizeRule]>([
    ...([
      [
        'as many as init says',
        (isFast, acceptors, fastQuorumSize) => (isFast ? fastQuorumSize : majority(acceptors)),
      ],
    ] satisfies [string, QuorumSizeRule][]),
    ...(RUN_ALL_SLOW_TESTS
      ? ([
          [
            'three quarters',
            (isFast, acceptors) => (isFast ? Math.ceil((3 * acceptors) / 4) : majority(acceptors)),
          ],
          ['all of them', (_, acceptors) => acceptors],
        ] satisfies [string, QuorumSizeRule][])
      : []),
  ])('a learner conforms if it waits for %s', async (description, requiredVotes) => {
    const { verdict, tested, profile, symptom } = await driveRoleModule(
      'learner',
      fastLearner(requiredVotes),
      description,
      lengthLimitOptions(3),
    );
    expect([verdict, tested, profile, symptom]).toEqual(['conforms', true, 'fast', undefined]);
  });

  it.each<[string, number, QuorumSizeRule]>([
    ['F1: a majority in any ballot', 2, (_, acceptors) => majority(acceptors)],
    ...(RUN_ALL_SLOW_TESTS
      ? ([
          [
            'three, however many there are',
            3,
            (isFast, acceptors) => (isFast ? 3 : majority(acceptors)),
          ],
        ] satisfies [string, number, QuorumSizeRule][])
      : []),
  ])('a learner is unsafe if its quorum is %s', async (description, inputCount, requiredVotes) => {
    const { verdict, symptom, proof, consequence } = await driveRoleModule(
      'learner',
      fastLearner(requiredVotes),
      description,
      lengthLimitOptions(3),
    );
    expect([
      verdict,
      symptom?.rule,
      (proof ?? symptom)?.inputs.length,
      consequence?.property,
    ]).toEqual(['unsafe', 'decision-has-quorum', inputCount, 'Agreement']);
  });

  // With four acceptors, every phase 1 quorum of three intersects any two voters.
  it.skipIf(!RUN_ALL_SLOW_TESTS)(
    'a learner that decides on half of the acceptors in a classic ballot deviates',
    async () => {
      const { verdict, symptom } = await driveRoleModule(
        'learner',
        fastLearner((isFast, acceptors, fastQuorumSize) =>
          isFast ? fastQuorumSize : acceptors / 2,
        ),
        'half',
      );
      expect([verdict, symptom?.rule]).toEqual(['deviates', 'decision-has-quorum']);
    },
  );
});
