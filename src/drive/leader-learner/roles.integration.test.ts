import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import {
  UNSAFE_LEADER_VARIANTS,
  CORRECT_LEADER_VARIANTS,
} from '../../../conformance/subjects/leader-habits.js';
import { UNSAFE_LEARNER_VARIANTS } from '../../../conformance/subjects/learner-habits.js';
import { modelLeader } from '../../../conformance/subjects/model-leader.js';
import { modelLearner } from '../../../conformance/subjects/model-learner.js';
import {
  UNSAFE_STATEFUL_LEADERS,
  CORRECT_STATEFUL_LEADERS,
} from '../../../conformance/subjects/remembering.js';
import {
  detectableMutantIds,
  mutantLeader,
  mutantLearner,
} from '../../../conformance/subjects/roles.js';
import { createChecker } from '../../check/checker.js';
import type { BallotToken, DriveReply } from '../../trace/wire/wire.js';
import type { LocalLeader } from '../adapter/module/module.js';
import {
  type NodeModule,
  type RoleReport,
  driveRoleCommandLine,
  driveRoleModule,
} from '../drive.js';

const driveLeader = (module: NodeModule, length?: number): Promise<RoleReport> =>
  driveRoleModule('leader', module, 'leader', length === undefined ? {} : { length });
const driveLearner = (module: NodeModule, length?: number): Promise<RoleReport> =>
  driveRoleModule('learner', module, 'learner', length === undefined ? {} : { length });
const violatedRules = ({ rules }: RoleReport): string[] =>
  rules.filter(({ result }) => result === 'broken').map(({ id }) => id);

/**
 * For each deliberately buggy leader: the rule that it violates and the number of inputs in the
 * reported counterexample.
 */
const LEADER_MUTANTS: Record<string, [rule: string, inputCount: number]> = {
  P1: ['accept-takes-highest-vote', 3],
  P2: ['accept-takes-highest-vote', 3],
  P3: ['accept-takes-highest-vote', 3],
  P4: ['accept-takes-highest-vote', 3],
  P6: ['accept-takes-highest-vote', 3],
  P8: ['accept-has-quorum', 4],
  P9: ['accept-has-quorum', 1],
  P10: ['one-value-per-ballot', 7],
  P11: ['accept-takes-highest-vote', 4],
  P12: ['accept-has-quorum', 2],
  P14: ['accept-takes-highest-vote', 3],
  Q1: ['accept-has-quorum', 2],
  Q3: ['decision-has-quorum', 4],
  L1: ['decision-has-quorum', 4],
  L2: ['decision-has-quorum', 8],
  L4: ['decision-has-quorum', 8],
  L5: ['decision-has-quorum', 8],
  L6: ['agreement', 9],
  L7: ['decision-has-quorum', 3],
};
/**
 * Buggy leaders that the suite detects only in its later test cases, which takes minutes on a busy
 * machine.
 */
const SLOW_MUTANTS = ['P3', 'P4', 'P6', 'P8', 'P10', 'P11', 'Q3', 'L1', 'L2', 'L4', 'L5', 'L6'];
const RUN_ALL_SLOW_TESTS = process.env.PAXCHECK_SLOW === 'all';

describe('leader suite: mutants', () => {
  test('covers every catalogued mutant that a leader test can detect', () => {
    expect(Object.keys(LEADER_MUTANTS).sort()).toEqual(detectableMutantIds('leader').sort());
  });

  test.each(
    Object.entries(LEADER_MUTANTS).filter(
      ([id]) => RUN_ALL_SLOW_TESTS || !SLOW_MUTANTS.includes(id),
    ),
  )('%s is unsafe', async (id, [rule, inputCount]) => {
    const report = await driveLeader(mutantLeader(id));
    expect(report.verdict).toBe('unsafe');
    expect(violatedRules(report)).toContain(rule);
    expect((report.proof ?? report.symptom)?.inputs).toHaveLength(inputCount);
    expect(report.consequence?.property).toBe('Agreement');
  });
});

/**
 * Returns a leader that compares ballots after adding `offset` and halving. Among votes that then
 * tie, it adopts the last one received.
 */
function halvingLeader(offset: 0 | 1): NodeModule {
  const referenceModule = modelLeader();
  return {
    ...referenceModule,
    createLeader: async (init) => {
      const leader = await referenceModule.createLeader!(init);
      let receivedVoteCount = 0;
      const distortBallot = (ballot: BallotToken): number =>
        2 * Math.floor((Number(ballot) + offset) / 2) - offset + Math.min(1, receivedVoteCount++);
      return {
        propose: (value) => leader.propose(value),
        fire: (timer) => leader.fire!(timer),
        deliver: (message, from) =>
          leader.deliver(
            message.kind === 'promise'
              ? {
                  ...message,
                  votes: message.votes.map((vote) => ({
                    ...vote,
                    ballot: distortBallot(vote.ballot),
                  })),
                }
              : message,
            from,
          ),
      };
    },
  };
}

describe('leader suite: votes in neighbouring ballots', () => {
  test.each([0, 1] as const)(
    'a leader that treats votes in adjacent ballots as equally high is unsafe (ballot + %i, halved)',
    async (offset) => {
      const report = await driveLeader(halvingLeader(offset));
      expect(report.verdict).toBe('unsafe');
      expect(violatedRules(report)).toContain('accept-takes-highest-vote');
    },
  );
});

describe('leader suite: state carried over from earlier ballots', () => {
  const EXPECTED_CASES: Record<string, [length: number, rule: string, inputCount: number]> = {
    stubborn: [2, 'accept-takes-highest-vote', 6],
    bored: [2, 'accept-takes-highest-vote', 6],
    impatient: [3, 'accept-takes-highest-vote', 9],
    hasty: [2, 'accept-has-quorum', 6],
    // A request, a timeout into a foreign ballot, and two promises bring that ballot's second value.
    counting: [2, 'one-value-per-ballot', 4],
  };

  test.each(
    UNSAFE_STATEFUL_LEADERS.filter(({ id }) => RUN_ALL_SLOW_TESTS || id !== 'impatient').map(
      ({ id, title, module }) => [id, title, module] as const,
    ),
  )('%s is unsafe: %s', async (id, _, module) => {
    const [length, rule, inputCount] = EXPECTED_CASES[id]!;
    const report = await driveLeader(module(), length);
    expect(report).toMatchObject({ verdict: 'unsafe', consequence: { property: 'Agreement' } });
    expect(report.proof ?? report.symptom).toMatchObject({ rule });
    if (id === 'counting') expect(report.symptom).toMatchObject({ rule: 'ballot-owned' });
    expect((report.proof ?? report.symptom)?.inputs).toHaveLength(inputCount);
  });

  // These correct leaders reuse state from earlier ballots only from their third ballot on, so the
  // search depth must not be reduced.
  test
    .skipIf(!RUN_ALL_SLOW_TESTS)
    .each(CORRECT_STATEFUL_LEADERS.map(({ id, title, module }) => [id, title, module] as const))(
    '%s conforms: %s',
    async (_, __, module) => {
      expect(await driveLeader(module())).toMatchObject({ verdict: 'conforms', others: [] });
    },
  );
});

describe('leader suite: common implementation mistakes and quirks', () => {
  const QUICK_VARIANTS = [
    'outvoted',
    'signed',
    'restless',
    'truthy',
    'doubting-first',
    'listening',
    'moving',
    'dismissive',
    'textual',
  ];

  test.each(
    UNSAFE_LEADER_VARIANTS.filter(
      ({ id }) => RUN_ALL_SLOW_TESTS || QUICK_VARIANTS.includes(id),
    ).map(({ id, title, module }) => [id, title, module] as const),
  )('%s is unsafe: %s', async (_, __, module) => {
    expect(await driveLeader(module(), 2)).toMatchObject({
      verdict: 'unsafe',
      consequence: { property: 'Agreement' },
    });
  });

  test('accepts clock-based ballots that exceed 31 bits', async () => {
    expect(
      await driveLeader(CORRECT_LEADER_VARIANTS.find(({ id }) => id === 'timing')!.module(), 1),
    ).toMatchObject({ verdict: 'conforms', tested: true });
  });

  test('finds a disagreement between two leaders that count half of the acceptors as a majority, without restarts', async () => {
    const { capabilities: _, ...halvingLeader } = UNSAFE_LEADER_VARIANTS.find(
      ({ id }) => id === 'halving',
    )!.module();
    const { verdict, proof, consequence } = await driveLeader(halvingLeader, 1);
    expect([verdict, consequence?.property]).toEqual(['unsafe', 'Agreement']);
    expect(proof?.steps).toContain(
      'the leader is cut off, and p2 starts with the same implementation',
    );
  });

  test('reports ballots that differ between runs as nondeterminism', async () => {
    let clock = 0;
    const report = await driveLeader(
      {
        createLeader: () => ({
          propose: () => ({ kind: 'prepare', ballot: 2 + 3 * clock++ }),
          deliver: () => [],
        }),
      },
      1,
    );
    expect(report).toMatchObject({
      verdict: 'inconclusive',
      nondeterministic: { inputs: ['propose x'] },
      next: [expect.stringContaining('deterministic')],
    });
  });

  test('makes a leader pass each very high rival ballot only once', async () => {
    const referenceModule = modelLeader();
    let highNackCount = 0;
    const countingLeader: NodeModule = {
      ...referenceModule,
      createLeader: async (init) => {
        const leader = await referenceModule.createLeader!(init);
        const deliver = (message: DriveReply, from: string) => (
          message.kind === 'nack' && Number(message.promised) > 2 ** 28 && highNackCount++,
          leader.deliver(message, from)
        );
        return {
          propose: (value) => leader.propose(value),
          fire: (timer) => leader.fire!(timer),
          deliver,
        };
      },
    };
    expect((await driveLeader(countingLeader, 1)).verdict).toBe('conforms');
    // Two cases cross each of 2^31 and 2^32, with two nacks each.
    expect(highNackCount).toBeGreaterThan(0);
    expect(highNackCount).toBeLessThanOrEqual(8);
  });

  test('duplicates promises for a leader that waits for each one twice', async () => {
    const report = await driveLeader(
      CORRECT_LEADER_VARIANTS.find(({ id }) => id === 'doubting')!.module(),
      1,
    );
    expect(report).toMatchObject({ verdict: 'conforms', tested: true });
    expect(
      report.bounds.situations.every(({ name }) => name.includes('promises arrive twice')),
    ).toBe(true);
  });

  test('states the assumption if a case needs acceptors to promise a ballot again', async () => {
    const { assumptions, verdict } = await driveLeader(
      UNSAFE_STATEFUL_LEADERS.find(({ id }) => id === 'counting')!.module(),
      2,
    );
    expect([
      verdict,
      assumptions.some((line) => line.includes('promise the same ballot twice')),
    ]).toEqual(['unsafe', true]);
  });

  test('passes a leader whose pair ballots count from 1 and which takes 0 for no vote', async () => {
    expect((await driveLeader(modelLeader({ ballotKind: 'pair' }), 1)).verdict).toBe('conforms');
  });

  test('reports the state limit that ended a search early and the option that raises it', async () => {
    const report = await driveRoleModule('leader', modelLeader(), 'leader', {
      length: 1,
      maxStates: 3,
    });
    expect(report).toMatchObject({
      verdict: 'inconclusive',
      summary:
        'the scenario "generated cases: proposes" has more than 3 states; raise --max-states',
    });
  });
});

describe.skipIf(!RUN_ALL_SLOW_TESTS)(
  'leader suite: behaviour that correct leaders may have',
  () => {
    test.each<[string, NodeModule]>([
      ['the reference, its ballots integers', modelLeader()],
      ['the reference, its ballots pairs', modelLeader({ ballotKind: 'pair' })],
      ['H6: no phase 1 on the lowest ballot', mutantLeader('H6')],
      [
        'no fire, no restarts, no word of what is chosen',
        { ...modelLeader({ learner: () => [] }), capabilities: { timers: false } },
      ],
    ])('%s: conforms', async (_, module) => {
      const report = await driveLeader(module, 2);
      expect(report).toMatchObject({ verdict: 'conforms', tested: true, others: [] });
      expect(report.symptom).toBeUndefined();
      expect(report.rules.find(({ id }) => id === 'accept-takes-highest-vote')?.result).toBe(
        'kept',
      );
    });

    test('a leader may send accepts to only a quorum of acceptors', async () => {
      const referenceModule = modelLeader();
      const module: NodeModule = {
        ...referenceModule,
        createLeader: async (init) => {
          const leader = await referenceModule.createLeader!(init);
          const limitAcceptsToQuorum = async (out: ReturnType<LocalLeader['deliver']>) =>
            ((await out) as readonly { kind: string }[]).map((message) =>
              message.kind === 'accept' ? { ...message, to: init.nodes.slice(0, 2) } : message,
            ) as never;
          return {
            propose: (value) => leader.propose(value),
            fire: (timer) => leader.fire!(timer),
            deliver: (message, from) => limitAcceptsToQuorum(leader.deliver(message, from)),
          };
        },
      };
      expect((await driveLeader(module, 2)).verdict).toBe('conforms');
    });

    test('reports rules that were never exercised as not tested [vacuity]', async () => {
      const report = await driveLeader(
        { ...modelLeader({ learner: () => [] }), capabilities: {} },
        1,
      );
      expect(report.rules.find(({ id }) => id === 'decision-has-quorum')?.result).toBe(
        'not tested',
      );
      expect(report.notChecked.join()).toContain('restarts (export capabilities');
    });
  },
);

describe('leader suite: quorum errors, adapter errors and nondeterminism', () => {
  const countingLeader = (isQuorum: (promiseSenders: string[]) => boolean): NodeModule => ({
    createLeader: (init) => {
      const promiseSenders: string[] = [];
      let [clientValue, hasProposed]: [unknown, boolean] = [undefined, false];
      const ballot = init.leaders!.indexOf(init.node) + 1;
      return {
        propose: (value) => ((clientValue ??= value), { kind: 'prepare', ballot }),
        deliver: (message, from) => {
          if (message.kind === 'promise' && message.votes.length === 0) promiseSenders.push(from);
          if (hasProposed || !isQuorum(promiseSenders)) return [];
          hasProposed = true;
          return { kind: 'accept', ballot, value: clientValue };
        },
      };
    },
  });

  test("finds a leader that counts one acceptor's duplicate promises [accept-has-quorum]", async () => {
    const report = await driveLeader(
      countingLeader((promiseSenders) => promiseSenders.length >= 2),
    );
    expect(report).toMatchObject({ verdict: 'unsafe', symptom: { rule: 'accept-has-quorum' } });
    expect(report.symptom?.inputs).toEqual([
      'propose x',
      'a1: promise(2) that reports no vote',
      'a1: promise(2) that reports no vote',
    ]);
  });

  test.skipIf(!RUN_ALL_SLOW_TESTS)(
    'finds a leader that counts half of 4 acceptors as a majority [accept-has-quorum]',
    async () => {
      const halfQuorumLeader: NodeModule = {
        createLeader: (init) =>
          countingLeader((promiseSenders) => new Set(promiseSenders).size * 2 >= init.nodes.length)
            .createLeader!(init),
      };
      const report = await driveLeader(halfQuorumLeader, 3);
      // Any two of four acceptors intersect any three voters, so accepting two promises violates
      // the rule but is not unsafe.
      expect(['deviates', 'inconclusive']).toContain(report.verdict);
      expect(report.symptom).toMatchObject({
        rule: 'accept-has-quorum',
        numbers: 'the leader heard that 2 of 4 acceptors promised ballot 2; needed: 3',
      });
    },
  );

  test.skipIf(!RUN_ALL_SLOW_TESTS)(
    "finds a leader that uses another leader's ballot [ballot-owned]",
    async () => {
      const foreignBallotLeader: NodeModule = {
        createLeader: () => ({
          propose: () => ({ kind: 'prepare', ballot: 3 }),
          deliver: () => [],
        }),
      };
      const report = await driveLeader(foreignBallotLeader, 1);
      expect(report).toMatchObject({
        tested: false,
        verdict: 'inconclusive',
        symptom: { rule: 'ballot-owned', inputs: ['propose x'] },
      });
    },
  );

  test('reports a silent leader as not tested, and a wrong ballot kind as an adapter error', async () => {
    expect(
      await driveLeader({ createLeader: () => ({ propose: () => [], deliver: () => [] }) }, 1),
    ).toMatchObject({ tested: false, verdict: 'inconclusive' });
    await expect(
      driveLeader(
        {
          createLeader: () => ({
            propose: () => ({ kind: 'prepare', ballot: [1, 'p1'] }),
            deliver: () => [],
          }),
        },
        1,
      ),
    ).rejects.toMatchObject({ code: 'ADAPTER_INVALID_ANSWER' });
  });

  test('reports two different answers to the same inputs as inconclusive and shows both', async () => {
    let callCount = 0;
    const flakyLeader: NodeModule = {
      createLeader: () => ({
        propose: () => (++callCount > 3 ? [] : { kind: 'prepare', ballot: 2 }),
        deliver: () => [],
      }),
    };
    expect(await driveLeader(flakyLeader, 2)).toMatchObject({
      verdict: 'inconclusive',
      nondeterministic: {
        inputs: ['propose x'],
        first: ['sends prepare(2)'],
        second: ['no answer'],
      },
    });
  });

  test('reruns reported cases, so a violation that does not recur is flagged as nondeterministic', async () => {
    let callCount = 0;
    // This leader counts a duplicate promise toward its quorum, but only the first time that it
    // receives one.
    const onceWrongLeader: NodeModule = {
      createLeader: (init) =>
        countingLeader((promiseSenders) =>
          new Set(promiseSenders).size < 2 && promiseSenders.length === 2
            ? ++callCount === 1
            : new Set(promiseSenders).size >= 2,
        ).createLeader!(init),
    };
    const report = await driveLeader(onceWrongLeader, 2);
    expect(report.symptom?.inputs).toHaveLength(3);
    expect(report.nondeterministic).toMatchObject({
      inputs: report.symptom!.inputs,
      first: ['sends accept(2, x)'],
      second: ['no answer'],
    });
  });

  test("the trace checker finds the same violation in a reported case's trace", async () => {
    const { symptom } = await driveLeader(mutantLeader('P1'));
    const [header, ...events] = symptom!.trace;
    const { order: _, events: __, ...checkerHeader } = header;
    const checker = createChecker(checkerHeader);
    const findings = events.flatMap((event) => checker.add(event));
    expect(findings.map(({ rule }) => rule)).toEqual([symptom!.rule]);
    expect(checker.result().verdict).toBe('unsafe');
  });
});

describe('learner suite', () => {
  test.each([
    ['L1', 1, 'decision-has-quorum'],
    ...(RUN_ALL_SLOW_TESTS ? [['L2', 2, 'decision-has-quorum'] as const] : []),
    ['L5', 2, 'decision-has-quorum'],
    ['L6', 3, 'agreement'],
    ['L7', 1, 'decision-has-quorum'],
  ] as const)('%s is unsafe', async (id, inputCount, rule) => {
    const report = await driveLearner(mutantLearner(id));
    expect(report).toMatchObject({ verdict: 'unsafe', symptom: { rule } });
    expect((report.proof ?? report.symptom)?.inputs).toHaveLength(inputCount);
  });

  test('a learner that keys object values by String() is unsafe', async () => {
    const module: NodeModule = {
      values: { kind: 'json' },
      createLearner({ nodes }) {
        const [voters, valuesByText] = [new Map<number, Set<string>>(), new Map<string, unknown>()];
        return {
          deliver(message: DriveReply, from) {
            if (message.kind !== 'accepted') return [];
            const [ballot, name] = [Number(message.ballot), String(message.value)];
            if (!valuesByText.has(name)) valuesByText.set(name, message.value);
            voters.set(ballot, (voters.get(ballot) ?? new Set()).add(from));
            return 2 * voters.get(ballot)!.size > nodes.length
              ? [{ kind: 'decided', value: valuesByText.get(name) }]
              : [];
          },
        };
      },
    };
    expect(await driveLearner(module)).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'agreement' },
    });
  });

  test.each(UNSAFE_LEARNER_VARIANTS.map(({ id, title, module }) => [id, title, module] as const))(
    '%s is unsafe: %s',
    async (_, __, module) => {
      expect(await driveLearner(module())).toMatchObject({
        verdict: 'unsafe',
        symptom: { rule: 'decision-has-quorum' },
      });
    },
  );

  test('does not use ballots above the declared maximum, and reports that limit', async () => {
    const limitedResult = await driveLearner(
      {
        ...UNSAFE_LEARNER_VARIANTS.find(({ id }) => id === 'table')!.module(),
        ballots: { kind: 'integer', max: 63 },
      },
      2,
    );
    expect(limitedResult).toMatchObject({
      verdict: 'conforms',
      notChecked: expect.arrayContaining(['ballots above 63']) as string[],
    });
  });

  test.skipIf(!RUN_ALL_SLOW_TESTS)(
    'mutant L4 conforms as a learner, because its bug needs promises and learners receive none',
    async () => {
      expect(await driveLearner(mutantLearner('L4'))).toMatchObject({
        verdict: 'conforms',
        tested: true,
      });
    },
  );

  test.skipIf(!RUN_ALL_SLOW_TESTS)('the reference learner conforms', async () => {
    expect(await driveLearner(modelLearner(), 3)).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
  });

  test('reports a learner that never decides as not tested', async () => {
    expect(
      await driveLearner(
        modelLearner(() => []),
        3,
      ),
    ).toMatchObject({ verdict: 'inconclusive', tested: false });
  });
});

describe('leader and learner example adapters', () => {
  const exampleAdapter = (name: string): string[] => [
    process.execPath,
    fileURLToPath(new URL(`../../../conformance/adapters/javascript/${name}.mjs`, import.meta.url)),
  ];
  const longTimeouts = { timeout: 20_000, startTimeout: 40_000 };
  const driveExampleAdapter = (role: 'leader' | 'learner', length?: number): Promise<RoleReport> =>
    driveRoleCommandLine(role, exampleAdapter(role), {
      ...longTimeouts,
      ...(length !== undefined && { length }),
    });

  test('the JavaScript leader conforms in every situation, including restarts (1 more input)', async () => {
    const report = await driveExampleAdapter('leader', 1);
    expect(report).toMatchObject({
      verdict: 'conforms',
      role: 'leader',
      tested: true,
      bounds: { restarts: 'crash' },
    });
    expect(report.bounds.situations.filter(({ reached }) => !reached)).toEqual([]);
    expect(report.rules.filter(({ result }) => result === 'kept').map(({ id }) => id)).toEqual(
      expect.arrayContaining([
        'ballot-owned',
        'ballot-opened',
        'accept-has-quorum',
        'accept-takes-highest-vote',
      ]),
    );
  });

  test('the JavaScript learner conforms (3 inputs)', async () => {
    expect(await driveExampleAdapter('learner', 3)).toMatchObject({
      verdict: 'conforms',
      role: 'learner',
      tested: true,
    });
  });

  test.skipIf(!RUN_ALL_SLOW_TESTS).each(['leader', 'learner'] as const)(
    'the JavaScript %s conforms with the default bounds',
    async (role) => {
      expect(await driveExampleAdapter(role)).toMatchObject({ verdict: 'conforms', tested: true });
    },
  );
});
