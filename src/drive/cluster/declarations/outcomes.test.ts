import { describe, expect, test } from 'vitest';
import { instances } from '../../../../conformance/subjects/designs/instances.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { readSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import type { HelloAnswer, NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import { Outcomes } from './outcomes.js';

function outcomesOf(profile: string, ...events: NodeEvent[]): NodeEvent[] {
  const outcomes = new Outcomes(driveProfileOf({ profiles: [profile] } as unknown as HelloAnswer));
  return events.flatMap((event) => outcomes.of(event) ?? []);
}

describe('the outcomes of events', () => {
  const entry = { slot: 1, value: 'x' };

  test('name no ballots, quorums or recovered votes', () =>
    expect(
      outcomesOf(
        'multi',
        { kind: 'accepted', ballot: 1, ...entry },
        { kind: 'restart', promised: 1, votes: [] },
        { kind: 'chosen', ballot: 1, quorum: ['n1'], ...entry },
        { kind: 'decided', ballot: 2, slot: 1 },
      ),
    ).toEqual([{ kind: 'restart' }, { kind: 'chosen', ...entry }]));

  test('take the value of a decision from its ballot, if that has only one', () => {
    const proposal = { kind: 'accept', ballot: 1, ...entry };
    const decision = { kind: 'decided', ballot: 1, slot: 1 };
    expect(outcomesOf('multi', proposal, decision)).toEqual([{ kind: 'decided', ...entry }]);
    expect(outcomesOf('multi', proposal, { ...proposal, value: 'y' }, decision)).toEqual([]);
  });

  test('take the requests of a batch from its proposals, if those agree', () => {
    const proposalOf = (op: string): NodeEvent => ({ kind: 'accept', ...entry, ops: [op] });
    const decision = { kind: 'decided', ...entry };
    expect(outcomesOf('multi', proposalOf('a'), decision)).toEqual([{ ...decision, ops: ['a'] }]);
    expect(outcomesOf('multi', proposalOf('a'), proposalOf('b'), decision)).toEqual([decision]);
  });

  test.each(['whole-log', 'register'])('of %s nodes include no decision', (profile) =>
    expect(outcomesOf(profile, { kind: 'decided', value: 'x' }, { kind: 'returned' })).toEqual([
      { kind: 'returned' },
    ]),
  );
});

const drive = (module: NodeModule, options: DriveClusterOptions) =>
  driveClusterModule(module, 'nodes', { schedules: 1, runs: 4, shrinkRuns: 0, ...options });

describe('outcomesOnly', () => {
  const outcomesOnly = true;

  test(
    'passes Mencius, says what was judged, and asks for no events',
    { tags: 'long' },
    async () => {
      const report = await drive(instances({ isMencius: true }), { outcomesOnly });
      expect(report).toMatchObject({ verdict: 'conforms', outcomesOnly });
      expect(report.summary).toContain('only decisions, applied entries and answers were judged');
      expect(report.next.join()).not.toContain('Report every');
    },
  );

  test('fails a faulty Mencius', { tags: 'long' }, async () => {
    const nodes = instances({ isMencius: true, bug: 'revokes-with-command' });
    expect((await drive(nodes, { outcomesOnly, runs: 40 })).findings).toMatchObject([
      { rule: 'agreement', verdict: 'unsafe' },
    ]);
  });

  test(
    'stays on in a saved schedule and in the command that reproduces it',
    { tags: 'long' },
    async () => {
      const report = await drive(nodeModule('minority'), { outcomesOnly });
      expect(report.findings).toMatchObject([{ rule: 'agreement', harm: { observed: true } }]);
      expect(describeClusterReport(report).join('\n')).toMatch(/Reproduce: .* --outcomes-only/);
      const saved = JSON.stringify(recordedScheduleOf(report.findings[0]!, report));
      const replay = readSchedule(saved) as Schedule;
      const [finding] = (await drive(nodeModule('minority'), { replay })).findings;
      expect([finding!.rule, finding!.cause, finding!.notRecorded]).toEqual([
        'agreement',
        undefined,
        undefined,
      ]);
    },
  );

  test('sees a conflicting decision that names only its ballot', async () => {
    const nodes: NodeModule = {
      createNode: ({ node }) => ({
        propose: (value) => ({
          events: [
            { kind: 'accept', ballot: node === 'n1' ? 1 : 2, value },
            node === 'n1' ? { kind: 'decided', value } : { kind: 'decided', ballot: 2 },
          ],
        }),
        deliver: () => undefined,
      }),
    };
    const actions = ['n1', 'n2'].map((node) => ({ do: 'propose', node, value: node }) as const);
    const replay = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions } as const;
    expect((await drive(nodes, { outcomesOnly, replay })).verdict).toBe('unsafe');
  });

  test.each([
    ['x', 'conforms'],
    ['y', 'unsafe'],
  ])('lets a replica apply x before %s is decided: %s', async (decided, verdict) => {
    const nodes: NodeModule = {
      profiles: ['multi'],
      complete: ['accepted', 'decided', 'applied'],
      createNode: () => ({
        propose: (value) => ({
          events:
            value === 'y'
              ? []
              : [
                  { kind: 'applied', slot: 1, value },
                  { kind: 'decided', slot: 1, value: decided },
                ],
        }),
        deliver: () => undefined,
      }),
    };
    const actions = ['y', 'x'].map((value) => ({ do: 'propose', node: 'n1', value }) as const);
    const replay = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions } as const;
    expect((await drive(nodes, { outcomesOnly, replay })).verdict).toBe(verdict);
  });

  test.each(['synod', 'multi'] as const)('compares the decisions in %s states', async (profile) => {
    const slot = profile === 'multi' ? { slot: 1 } : {};
    const nodes: NodeModule = {
      profiles: [profile],
      createNode: () => ({
        propose: (value) => ({
          events: [{ kind: 'state', promised: 1, decided: [{ ...slot, value }] }],
        }),
        deliver: () => undefined,
      }),
    };
    const verdictOf = async (...values: string[]): Promise<string> => {
      const actions = values.map(
        (value, index) => ({ do: 'propose', node: `n${index + 1}`, value }) as const,
      );
      const replay = {
        format: 'paxcheck-schedule',
        version: 1,
        nodes: 3,
        seed: 1,
        actions,
      } as const;
      return (await drive(nodes, { outcomesOnly, replay })).verdict;
    };
    expect([await verdictOf('x', 'x'), await verdictOf('x', 'y')]).toEqual(['conforms', 'unsafe']);
  });

  test('does not pass nodes that report no outcome', { tags: 'long' }, async () => {
    const nodes = raftModule('right', { profile: 'whole-log' });
    const report = await drive(nodes, { outcomesOnly, runs: 1, quietSteps: 0, nodes: 3 });
    expect(report).toMatchObject({ verdict: 'inconclusive', tested: false });
    expect(report.next.join()).toContain('"kind":"applied"');
  });
});

describe('the search for harm', { tags: 'long' }, () => {
  test('finds what continuing the run does not, after it has shown the violation', async () => {
    const notices: string[] = [];
    const savedFirst: unknown[] = [];
    const { findings } = await drive(nodeModule('ballots-as-text'), {
      seed: 15,
      schedules: 20,
      runs: 600,
      notify: (text) => notices.push(text),
      onFindings: (report) => {
        if (notices.every((text) => !text.includes('Now searching')))
          savedFirst.push(report.verdict);
      },
    });
    expect(savedFirst).toContain('unsafe');
    expect(notices.filter((text) => text.includes('Now searching'))).toHaveLength(1);
    expect(findings).toMatchObject([
      { rule: 'accept-takes-highest-vote', harm: { observed: true, rule: 'agreement' } },
    ]);
  });

  test('keeps the verdict on a variant, and says what to do', async () => {
    const report = await drive(instances({ isMencius: true }), { nodes: 3, shrinkSeconds: 600 });
    expect(report.findings).toMatchObject([
      { verdict: 'unsafe', harm: { observed: false, searchedRuns: 4 } },
    ]);
    expect(describeClusterReport(report).join('\n')).toMatch(/nor in 4 runs[^]*--outcomes-only/);
    const replay = recordedScheduleOf(report.findings[0]!, report);
    const replayed = await drive(instances({ isMencius: true }), { replay });
    expect(replayed.findings[0]!.harm).not.toHaveProperty('searchedRuns');
  });
});
