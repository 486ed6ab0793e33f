import { describe, expect, test } from 'vitest';
import {
  type RegisterLeaderBug,
  registerLeader,
} from '../../../conformance/subjects/registers/leader.js';
import { type Trace, checkAll, readTraces } from '../../index.js';
import type { NodeModule } from '../adapter/module/module.js';
import { type RoleReport, driveRoleModule } from '../drive.js';

const driveRegisterLeader = (bug: RegisterLeaderBug, length = 2): Promise<RoleReport> =>
  driveRoleModule('leader', registerLeader(bug), bug, { length });

/** Returns the verdict of `check` on the trace of the case that proves the leader unsafe. */
async function checkCaseTrace({ proof, symptom }: RoleReport): Promise<string> {
  const text = (proof ?? symptom)!.trace.map((line) => `${JSON.stringify(line)}\n`).join('');
  const traces: Trace[] = [];
  for await (const trace of readTraces(text, 'case')) traces.push(trace);
  return (await checkAll(traces))[0]!.verdict;
}

describe('register leaders', () => {
  test('a correct register leader conforms', async () => {
    const report = await driveRegisterLeader('right');
    expect(report).toMatchObject({
      verdict: 'conforms',
      profile: 'register',
      tested: true,
      others: [],
    });
    expect(report.rules.find(({ id }) => id === 'accept-takes-highest-vote')?.result).toBe('kept');
  });

  const bugs: readonly [RegisterLeaderBug, string][] = [
    ['any-value', 'accept-takes-highest-vote'],
    ['heedless', 'accept-takes-highest-vote'],
    ['cached-value', 'accept-takes-highest-vote'],
    ['counts-twice', 'decision-has-quorum'],
    ['minority', 'accept-has-quorum'],
  ];
  test.each(bugs)('the %s leader is unsafe and violates %s', async (bug, rule) => {
    const report = await driveRegisterLeader(bug);
    expect(report).toMatchObject({ verdict: 'unsafe', profile: 'register' });
    expect(report.rules.find(({ id }) => id === rule)?.result).toBe('broken');
    expect(await checkCaseTrace(report)).toBe('unsafe');
  });

  test('a leader that miscounts votes only after its first update is unsafe', async () => {
    const module = registerLeader('right');
    const miscountingLeader: NodeModule = {
      ...module,
      createLeader: async (init) => {
        const leader = await module.createLeader!(init);
        let hasChosen = false;
        return {
          propose: (value, operation) => leader.propose(value, operation),
          fire: (timer) => leader.fire!(timer),
          deliver: async (message, from) => {
            if (hasChosen && message.kind === 'accepted') await leader.deliver(message, 'itself');
            const out = await leader.deliver(message, from);
            hasChosen ||= ([out].flat() as readonly { kind: string }[]).some(
              ({ kind }) => kind === 'chosen',
            );
            return out;
          },
        };
      },
    };
    const report = await driveRoleModule('leader', miscountingLeader, 'late');
    expect(report).toMatchObject({ verdict: 'unsafe', symptom: { rule: 'decision-has-quorum' } });
    expect(await checkCaseTrace(report)).toBe('unsafe');
  });

  test(
    'an undeclared register that never announces a chosen value is ' +
      'unsafe, with advice to declare the profile',
    async () => {
      const { createLeader } = registerLeader('plain');
      const leaderWithoutChosen: NodeModule = {
        createLeader: async (init) => {
          const leader = await createLeader!(init);
          return {
            propose: (value) => leader.propose(value),
            fire: (timer) => leader.fire!(timer),
            deliver: async (message, from) =>
              ([await leader.deliver(message, from)].flat() as readonly { kind: string }[]).filter(
                ({ kind }) => kind !== 'chosen',
              ) as never,
          };
        },
      };
      const report = await driveRoleModule('leader', leaderWithoutChosen, 'silent', { length: 2 });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        symptom: { rule: 'accept-takes-highest-vote' },
      });
      expect(report.next.join()).toContain('export profiles = ["register"]');
    },
  );

  test('an undeclared register is unsafe, with advice to declare the profile', async () => {
    const report = await driveRegisterLeader('plain', 1);
    expect(report).toMatchObject({ verdict: 'unsafe', changes: true });
    expect(report.next.join()).toContain('export profiles = ["register"]');
  });
});
