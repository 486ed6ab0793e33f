import { describe, expect, test } from 'vitest';
import type { LeaderBug } from '../../../conformance/subjects/registers/leader.js';
import { registerLeader } from '../../../conformance/subjects/registers/leader.js';
import type { RoleReport } from '../drive.js';
import { driveRoleModule } from '../drive.js';
import type { NodeModule } from '../module/module.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const drive = (bug: LeaderBug): Promise<RoleReport> =>
  driveRoleModule('leader', registerLeader(bug), bug, { length: 2 });

describe('leaders of registers', () => {
  test('a correct one conforms, and its value changes', async () => {
    const report = await drive('right');
    expect(report).toMatchObject({
      verdict: 'conforms',
      profile: 'register',
      tested: true,
      others: [],
    });
    expect(report.rules.find(({ id }) => id === 'accept-takes-highest-vote')?.result).toBe('kept');
  });

  const bugs: readonly [LeaderBug, string][] = [
    ['any-value', 'accept-takes-highest-vote'],
    ['heedless', 'accept-takes-highest-vote'],
    ['cached-value', 'accept-takes-highest-vote'],
    ['counts-twice', 'decision-has-quorum'],
    ['minority', 'accept-has-quorum'],
  ];
  test.each(bugs.filter(([bug]) => SLOW || bug !== 'cached-value'))(
    '%s: unsafe, breaks %s',
    async (bug, rule) => {
      const report = await drive(bug);
      expect(report).toMatchObject({ verdict: 'unsafe', profile: 'register' });
      expect(report.rules.find(({ id }) => id === rule)?.result).toBe('broken');
    },
  );

  test('one that never says what is chosen cannot be told from one that heeds no vote: unsafe, and told what to say if it is a register', async () => {
    const { createLeader } = registerLeader('plain');
    const silent: NodeModule = {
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
    const report = await driveRoleModule('leader', silent, 'silent', { length: 2 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'accept-takes-highest-vote' },
    });
    expect(report.next.join()).toContain('"profiles": ["register"]');
  });

  test.runIf(SLOW)(
    'one that does not say so is told that it looks like a register, and is not unsafe',
    async () => {
      const report = await drive('plain');
      expect(report).toMatchObject({
        verdict: 'inconclusive',
        changes: true,
        summary: expect.stringContaining(
          'this looks like a register: its value changed after a decision',
        ),
      });
      expect(report.next.join()).toContain('"profiles": ["register"]');
      expect(report.symptom).toBeUndefined();
    },
  );
});
