import { describe, expect, test } from 'vitest';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import {
  type NodeRoles,
  type SeparateDesign,
  LAYOUTS,
  SEPARATE_PROFILES,
  separateRoles,
} from '../../../../conformance/subjects/separate-roles.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { sampleOf } from '../../../testing/sample.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import type { ClusterHarness } from '../harness/harness.js';
import { learnTraits } from '../probes/probes.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { handoverGroupsOf } from '../scripts/handovers.js';
import { createPlainNetwork } from '../scripts/plain-network.js';
import { splitClusterRuns } from '../scripts/split-cluster.js';
import { POLICIES } from './policies/policies.js';
import { type RunKind, numberRun } from './run-id.js';
import { simulateRun } from './simulator.js';

type LayoutName = keyof typeof LAYOUTS;

const NAMES = Object.keys(LAYOUTS) as LayoutName[];
const KINDS = Object.keys(POLICIES) as RunKind[];

const harnessOf = (
  nodeRoles: NodeRoles,
  profile: SeparateDesign['profile'] = 'synod',
  bug?: SeparateDesign['bug'],
): Promise<ClusterHarness> =>
  createHarnessOf(
    Object.keys(nodeRoles).length,
    separateRoles({ profile, nodeRoles, ...(bug && { bug }) }),
  );

const drive = (design: SeparateDesign, options: DriveClusterOptions) =>
  driveClusterModule(separateRoles(design), 'separate roles', options);

/** If a register loses an update, a finding's `rule` may be a later one than its cause. */
const causesOf = ({ findings }: Awaited<ReturnType<typeof drive>>): string[] =>
  findings.map(({ rule, cause = rule }) => cause);

describe('a request for a leader that takes none', () => {
  async function actionsOfRequest(target: string): Promise<string[]> {
    const harness = await harnessOf(LAYOUTS['one client']);
    const cluster = await harness.createCluster();
    await createPlainNetwork(harness, cluster).request(target, { value: 'x' });
    return cluster.performedActions.map((action) =>
      'to' in action
        ? `${action.from} to ${action.to}`
        : `${action.do} ${'node' in action ? action.node : ''}`,
    );
  }

  test('goes through its client at once', async () => {
    expect(await actionsOfRequest('p1')).toEqual(['propose c1', 'c1 to p1']);
  });

  test('waits for a client that asks another leader first', async () => {
    expect(await actionsOfRequest('p2')).toEqual(['propose c1', 'fire c1', 'c1 to p2']);
  });

  test('is left to the policy if it is meant for the client', async () => {
    expect(await actionsOfRequest('c1')).toEqual(['propose c1']);
  });
});

describe('the scripted runs', () => {
  test.each<[string, NodeRoles, string, string, string]>([
    ['separate leaders', LAYOUTS.textbook, 'p1 a1 a2', 'p2 a3 a2', 'a2'],
    ['one leader', LAYOUTS['one leader'], 'p1 a1 a2', 'p1 a3 a2', 'a2'],
    ['voting leaders', LAYOUTS['voting leaders'], 'p1 a1', 'p2 p1', 'p1'],
    [
      'one voting leader',
      { a1: ['leader', 'acceptor'], a2: ['acceptor'], a3: ['acceptor'] },
      'a1 a2',
      'a1 a3',
      'a1',
    ],
  ])(
    'hand over between majorities with one common acceptor, given %s',
    async (_, roles, first, second, common) => {
      expect(handoverGroupsOf(await harnessOf(roles))).toEqual({
        first: first.split(' '),
        second: second.split(' '),
        common,
      });
    },
  );

  test('split the acceptors, with a leader and its client on each side', async () => {
    const { value } = await splitClusterRuns(await harnessOf(LAYOUTS.replicas)).next();
    expect(value).toHaveProperty('actions.0', {
      do: 'partition',
      groups: [
        ['r1', 'p1', 'a1'],
        ['r2', 'p2', 'a2', 'a3'],
      ],
    });
  });
});

test('the probes see that a leader behind a client starts a ballot for each request', async () => {
  const { pace } = await learnTraits(await harnessOf(LAYOUTS.replicas, 'multi'));
  expect(pace).toEqual({ slowness: 1, callsOneByOne: false, broadcastsTwice: true });
});

describe('correct nodes', () => {
  const cases = SEPARATE_PROFILES.flatMap((profile) => NAMES.map((name) => ({ profile, name })));

  test.each(sampleOf(2, cases))(
    'pass the start of each kind of run ($profile, $name)',
    async ({ profile, name }) => {
      const harness = await harnessOf(LAYOUTS[name], profile);
      const bounds = { runs: 1, sizes: [harness.nodes.length], actions: 60 };
      let decisionCount = 0;
      for (const kind of KINDS) {
        const { cluster, stuckNode } = await simulateRun(harness, bounds, numberRun({ kind }));
        expect([cluster.recorder.summary().findings, stuckNode], kind).toEqual([[], null]);
        decisionCount += cluster.recorder.events.filter((event) =>
          /decided|chosen/.test(event.kind),
        ).length;
      }
      expect(decisionCount).toBeGreaterThan(0);
    },
  );

  test.each<[SeparateDesign['profile'], LayoutName]>([
    ['synod', 'textbook'],
    ['synod', 'one leader'],
    ['multi', 'replicas'],
    ['multi', 'one acceptor'],
    ['register', 'one client'],
    ['register', 'no learner'],
    ['fast', 'learning acceptors'],
    ['fast', 'voting leaders'],
  ])('conform in a search (%s, %s)', { tags: 'long' }, async (profile, name) => {
    const report = await drive({ profile, nodeRoles: LAYOUTS[name] }, { schedules: 10, runs: 34 });
    expect(report).toMatchObject({ verdict: 'conforms', tested: true });
  });
});

describe.each<[SeparateDesign['profile'], LayoutName, NonNullable<SeparateDesign['bug']>, string]>([
  ['synod', 'textbook', 'ignores-votes', 'accept-takes-highest-vote'],
  ['multi', 'replicas', 'forgets-votes', 'promise-covers-slots'],
  ['register', 'one client', 'ignores-promise', 'promise-kept'],
  ['fast', 'learning acceptors', 'small-fast-quorum', 'decision-has-quorum'],
])('a bug (%s, %s, %s)', (profile, name, bug, rule) => {
  const design = { profile, nodeRoles: LAYOUTS[name], bug };

  test(`is found, shrunk and replayed [${rule}]`, { tags: 'long' }, async () => {
    const report = await drive(design, { schedules: 10, runs: 100, shrinkRuns: 600 });
    expect([report.verdict, causesOf(report)]).toEqual(['unsafe', [rule]]);
    const schedule = recordedScheduleOf(report.findings[0]!, report);
    // Two ballots among bare majorities take about 24 actions.
    expect(schedule.actions.length).toBeLessThan(36);
    const replay = readSchedule(serializeSchedule(schedule)) as Schedule;
    const replayed = await drive(design, { replay });
    expect(replayed).toMatchObject({ verdict: 'unsafe', replay: { changed: 0, skipped: 0 } });
    expect(causesOf(replayed)).toEqual([rule]);
  });
});

test.each<RunKind>(['overtaking', 'ballots'])(
  'runs of the kind %s make leaders that ignore votes disagree',
  async (kind) => {
    const harness = await harnessOf(LAYOUTS.textbook, 'synod', 'ignores-votes');
    const bounds = { runs: 1, sizes: [harness.nodes.length] };
    let hasDisagreed = false;
    for (let index = 0; index < 30 && !hasDisagreed; index++) {
      const { cluster } = await simulateRun(harness, bounds, numberRun({ kind, index }), {
        stopsAt: () => false,
      });
      hasDisagreed = cluster.recorder.shouldStop('consensus');
    }
    expect(hasDisagreed).toBe(true);
  },
);
