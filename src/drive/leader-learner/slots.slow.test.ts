import { describe, expect, test } from 'vitest';
import { logLeader } from '../../../conformance/subjects/logs/leader.js';
import { logLearner } from '../../../conformance/subjects/logs/learner.js';
import { LOG_SUBJECTS } from '../../../conformance/subjects/logs/logs.js';
import { createChecker } from '../../check/checker.js';
import { expectWholeRunTrace } from '../../testing/trace-schema.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import { type NodeModule, type RoleReport, driveRoleModule } from '../drive.js';

const unsafeVariants = (['leader', 'learner'] as const).flatMap((role) =>
  LOG_SUBJECTS[role]
    .filter(({ expected }) => expected === 'unsafe')
    .map(({ id, title, module }) => [role, id, title, module] as const),
);

/** Leader variants that propose in a slot even though too few promises cover that slot. */
const FLOOR_IGNORING_VARIANTS = [
  'log-no-floor',
  'log-lowest-floor',
  'log-old-votes',
  'log-floor-too-low',
  'log-insists',
];

const driveLeader = (module: NodeModule, length = 1): Promise<RoleReport> =>
  driveRoleModule('leader', module, 'leader', { length });

describe('Multi-Paxos leaders and learners', () => {
  test.each(unsafeVariants)('%s %s is unsafe: %s', async (role, id, __, module) => {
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
        : FLOOR_IGNORING_VARIANTS.includes(id)
          ? 'accept-has-quorum'
          : 'accept-takes-highest-vote',
    );
  });

  test('correct leaders and learners conform in two or more slots', async () => {
    const [leader, learner] = [
      await driveLeader(logLeader(undefined, true)),
      await driveRoleModule('learner', logLearner(), 'learner', { length: 2 }),
    ];
    for (const { verdict, tested } of [leader, learner])
      expect([verdict, tested]).toEqual(['conforms', true]);
    expect(leader.notChecked.join()).toMatch(/more than 10\d slots/);
    expect(learner.notChecked.join()).toContain('more than 2 slots');
    expect(leader.bounds.situations.filter(({ reached }) => !reached)).toEqual([]);
  });

  test.each(['log-last-two', 'log-one-gap'])('%s is detected only with three slots', async (id) => {
    const { module } = LOG_SUBJECTS.leader.find((subject) => subject.id === id)!;
    const { symptom } = await driveLeader(module(), 2);
    expect(symptom!.inputs.join()).toContain('in slot 3');
  });

  test('shows the safety impact of a leader that counts a promise for a slot that the acceptor has trimmed', async () => {
    const { symptom, consequence } = await driveLeader(
      LOG_SUBJECTS.leader.find(({ id }) => id === 'log-no-floor')!.module(),
      2,
    );
    expect(symptom!.inputs).toEqual([
      'propose x',
      expect.stringMatching(/^a1: promise\(3\) from slot \d on/),
      expect.stringMatching(/^a[23]: promise\(3\) that/),
    ]);
    expect(symptom!.expected).toContain('promises from a1 do not count');
    expect(consequence!.run.join()).toMatch(/-> a2: .*-> a3: /);
  });

  // The other correct leader variants are tested earlier in this file or by the mutation score.
  test.each(['log', 'log-waits', 'log-resigns', 'log-repeats'])(
    'accepts every correct way of handling trimmed slots: %s',
    async (id) => {
      const { verdict, others, bounds } = await driveLeader(
        LOG_SUBJECTS.leader.find((subject) => subject.id === id)!.module(),
      );
      expect([verdict, others]).toEqual(['conforms', []]);
      expect(bounds.situations.filter(({ reached }) => !reached)).toEqual([]);
    },
  );

  test("the trace checker finds the same violation and slot in a reported case's trace", async () => {
    const { symptom } = await driveLeader(LOG_SUBJECTS.leader[0]!.module());
    const [header, ...events] = symptom!.trace;
    expectWholeRunTrace(symptom!.trace.map((line) => JSON.stringify(line)).join('\n'));
    const checker = createChecker(header);
    for (const event of events) checker.add(event);
    const { verdict, findings } = checker.result();
    expect([verdict, findings[0]!.slot]).toEqual(['unsafe', symptom!.slot]);
    // The case repeats its request, so the leader may repeat its fault in the next slot.
    expect(new Set(findings.map(({ rule }) => rule))).toEqual(new Set([symptom!.rule]));
  });

  test('reports an undeclared no-op as a validity violation and advises declaring it', async () => {
    const { noop: _, ...module } = logLeader(undefined, true);
    const report = await driveLeader(module);
    expect(report.others.concat(report.symptom ?? []).map(({ rule }) => rule)).toContain(
      'validity',
    );
    expect(report.next.join()).toContain('export noop =');
  });

  /** Removes the slot numbers, as in an adapter that was written before the protocol had them. */
  const removeSlotNumbers = (out: readonly DriveAnnouncement[]): DriveAnnouncement[] =>
    out.map((message) =>
      message.kind === 'prepare'
        ? message
        : (({ slot: _, ...messageWithoutSlot }) => messageWithoutSlot)(message),
    );

  test('tests only one slot, and says so, if the implementation never names a slot', async () => {
    const { createLearner, ...module } = logLearner();
    const report = await driveRoleModule(
      'learner',
      {
        ...module,
        createLearner: async (init) => {
          const learner = await createLearner!(init);
          return {
            deliver: async (message, from) =>
              removeSlotNumbers(
                (await learner.deliver(message, from)) as readonly DriveAnnouncement[],
              ),
          };
        },
      },
      'learner',
      { length: 2 },
    );
    expect(report).toMatchObject({
      verdict: 'conforms',
      notChecked: expect.arrayContaining(['multiple slots (no answer named a slot)']) as string[],
    });
  });

  test('advises declaring the multi profile if an implementation names slots without it', async () => {
    const { profiles: _, ...module } = logLeader();
    await expect(
      driveLeader({
        ...module,
        createLeader: () => ({
          propose: () => [{ kind: 'accept', slot: 1, ballot: 2, value: 'x' }],
          deliver: () => [],
        }),
      }),
    ).rejects.toMatchObject({
      hint: expect.stringContaining('export profiles = ["multi"]') as string,
    });
  });
});
