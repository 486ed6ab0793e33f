import { expect, test } from 'vitest';
import { sharedBallotNodes } from '../../../../conformance/subjects/shared-ballots.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { singleRoleProfileOf } from '../../adapter/profiles.js';
import { driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';

const SEARCH = { schedules: 5, runs: 10, threads: 1 };

test.each(['refuses', 'answers-same-leader'] as const)(
  'an acceptor that %s when a shared ballot is prepared again conforms',
  { tags: 'long' },
  async (policy) => {
    const { verdict, assumptions } = await driveClusterModule(
      sharedBallotNodes(policy),
      'node',
      SEARCH,
    );
    expect(verdict).toBe('conforms');
    expect(assumptions.join()).toContain('shared-ballot');
  },
);

test.each(['answers-anyone', 'answers-after-restart'] as const)(
  'an acceptor that %s when a shared ballot is prepared again is unsafe [ballot-owned]',
  { tags: 'long' },
  async (policy) => {
    const nodes = sharedBallotNodes(policy);
    const report = await driveClusterModule(nodes, 'node', SEARCH);
    expect(report.verdict).toBe('unsafe');
    expect(report.findings[0]!.check.join()).toContain('no second promise of a shared ballot');
    const replay = readSchedule(
      serializeSchedule(recordedScheduleOf(report.findings[0]!, report)),
    ) as Schedule;
    expect(await driveClusterModule(nodes, 'node', { replay })).toMatchObject({
      verdict: 'unsafe',
    });
  },
);

test('pairs cannot be shared', () =>
  expect(
    driveClusterModule(
      { ...sharedBallotNodes('refuses'), ballots: { kind: 'pair', shared: true } },
      'node',
      SEARCH,
    ),
  ).rejects.toThrow('declares shared ballots, but a pair names the owner'));

test('the tests of one role, which allow any repeated promise, refuse shared ballots', () =>
  expect(() => singleRoleProfileOf(sharedBallotNodes('answers-anyone'))).toThrow('shared ballots'));
