import { describe, expect, test } from 'vitest';
import { logLeader } from '../../../conformance/subjects/logs/leader.js';
import { logLearner } from '../../../conformance/subjects/logs/learner.js';
import { LOG_SUBJECTS } from '../../../conformance/subjects/logs/logs.js';
import { createChecker } from '../../check/checker.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import type { NodeModule, RoleReport } from '../drive.js';
import { driveRoleModule } from '../drive.js';

const slowly = process.env.PAXCHECK_SLOW !== undefined;
/** Below they are looked at more closely, or another is wrong in much the same way. */
const SLOW = [
  'log-no-floor',
  'log-lowest-floor',
  'log-floor-too-low',
  'log-last-two',
  'log-one-gap',
  'log-insists',
];
const wrong = (['leader', 'learner'] as const).flatMap((role) =>
  LOG_SUBJECTS[role]
    .filter(({ id, expected }) => expected === 'unsafe' && (slowly || !SLOW.includes(id)))
    .map(({ id, title, module }) => [role, id, title, module] as const),
);

/** What too few promises tell of, they propose all the same. */
const BELOW_FLOORS = [
  'log-no-floor',
  'log-lowest-floor',
  'log-old-votes',
  'log-floor-too-low',
  'log-insists',
];

const driveLeader = (module: NodeModule): Promise<RoleReport> =>
  driveRoleModule('leader', module, 'leader', { length: 1 });

describe('leaders and learners of logs', () => {
  test.each(wrong)('%s %s is unsafe: %s', async (role, id, __, module) => {
    const report = await driveRoleModule(role, module(), role, { length: 2 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      profile: 'multi',
      symptom: { slot: expect.any(Number) as number },
      consequence: { property: 'Agreement' },
    });
    expect(report.symptom?.rule).toBe(
      role === 'learner'
        ? 'decision-has-quorum'
        : BELOW_FLOORS.includes(id)
          ? 'accept-has-quorum'
          : 'accept-takes-highest-vote',
    );
  });

  test('correct ones conform, in two slots and more', async () => {
    const [leader, learner] = [
      await driveLeader(logLeader(undefined, true)),
      await driveRoleModule('learner', logLearner(), 'learner', { length: 2 }),
    ];
    for (const [{ verdict, tested, notChecked }, slots] of [
      [leader, 'three'],
      [learner, 'two'],
    ] as const) {
      expect([verdict, tested]).toEqual(['conforms', true]);
      expect(notChecked.join()).toContain(`more than ${slots} slots`);
    }
    expect(leader.bounds.situations.filter(({ reached }) => !reached)).toEqual([]);
  });

  test.each(['log-last-two', 'log-one-gap'])(
    '%s shows where there are three slots, and not before',
    async (id) => {
      const { symptom, bounds } = await driveLeader(
        LOG_SUBJECTS.leader.find((subject) => subject.id === id)!.module(),
      );
      expect(symptom!.inputs.join()).toContain('in slot 3');
      expect(
        bounds.situations.filter(({ name }) => name.includes('trimmed')).length,
      ).toBeGreaterThan(1);
    },
  );

  test('what it costs to ignore a floor is shown with acceptors that have not trimmed the slot', async () => {
    const { symptom, consequence } = await driveLeader(
      LOG_SUBJECTS.leader.find(({ id }) => id === 'log-no-floor')!.module(),
    );
    expect(symptom!.inputs).toEqual([
      'propose x',
      'a1: promise(3) from slot 2 on that reports no vote',
      'a2: promise(3) that reports no vote',
    ]);
    expect(symptom!.expected).toContain('a1 says nothing of this slot, which is below its floor');
    expect(consequence!.run.join()).toMatch(/-> a2: .*-> a3: /);
  });

  // Others are among the correct ones above, or in the mutation score.
  test.each(slowly ? ['log', 'log-waits', 'log-resigns', 'log-repeats'] : ['log-repeats'])(
    'whatever a correct leader does about trimmed slots is no error: %s',
    async (id) => {
      const { verdict, others, bounds } = await driveLeader(
        LOG_SUBJECTS.leader.find((subject) => subject.id === id)!.module(),
      );
      expect([verdict, others]).toEqual(['conforms', []]);
      expect(bounds.situations.filter(({ reached }) => !reached)).toEqual([]);
    },
  );

  test('a case is the trace of a log: the checker says the same of it', async () => {
    const { symptom } = await driveLeader(LOG_SUBJECTS.leader[0]!.module());
    const [header, ...events] = symptom!.trace;
    const checker = createChecker(header);
    for (const event of events) checker.add(event);
    const { verdict, findings } = checker.result();
    expect([verdict, ...findings.map(({ rule, slot }) => `${rule} in slot ${slot}`)]).toEqual([
      'unsafe',
      `${symptom!.rule} in slot ${symptom!.slot}`,
    ]);
  });

  test.runIf(process.env.PAXCHECK_SLOW)(
    'a no-op that hello does not name is a value that nobody asked for, and the report says what to do',
    async () => {
      const { noop: _, ...module } = logLeader(undefined, true);
      const report = await driveRoleModule('leader', module, 'leader', { length: 2 });
      expect(report.others.concat(report.symptom ?? []).map(({ rule }) => rule)).toContain(
        'validity',
      );
      expect(report.next.join()).toContain('"noop"');
    },
  );

  /** As it was before there were slots in what leaders say. */
  const withoutSlots = (out: readonly DriveAnnouncement[]): DriveAnnouncement[] =>
    out.map((message) =>
      message.kind === 'prepare' ? message : (({ slot: _, ...rest }) => rest)(message),
    );

  test('who names no slot is asked about one only, and the report says so', async () => {
    const { createLearner, ...module } = logLearner();
    const report = await driveRoleModule(
      'learner',
      {
        ...module,
        createLearner: async (init) => {
          const learner = await createLearner!(init);
          return {
            deliver: async (message, from) =>
              withoutSlots((await learner.deliver(message, from)) as readonly DriveAnnouncement[]),
          };
        },
      },
      'learner',
      { length: 2 },
    );
    expect(report).toMatchObject({
      verdict: 'conforms',
      notChecked: expect.arrayContaining(['several slots: its answers name none']) as string[],
    });
  });

  test('who names slots and did not say that it decides a log is told what to say', async () => {
    const { profiles: _, ...module } = logLeader();
    await expect(
      driveLeader({
        ...module,
        createLeader: () => ({
          propose: () => [{ kind: 'accept', slot: 1, ballot: 2, value: 'x' }],
          deliver: () => [],
        }),
      }),
    ).rejects.toMatchObject({ hint: expect.stringContaining('"profiles": ["multi"]') as string });
  });
});
