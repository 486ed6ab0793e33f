import { describe, expect, test } from 'vitest';
import { modelNode } from '../../../../conformance/subjects/model-node.js';
import { NODE_VARIANTS } from '../../../../conformance/subjects/node-habits.js';
import { type NodeBug, nodeModule } from '../../../../conformance/subjects/node.js';
import {
  createHarnessOf,
  reportingOnlyDecisions,
  withoutSearchForHarm,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { storedSchedule } from '../../../testing/stored-schedule.js';
import type { Effects, LocalNode, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import type { NodeFailure } from '../node-failure.js';
import { MAX_EVENTS_PER_RUN } from '../recording/trace-recorder.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import type { ClusterReport } from '../report/report.js';
import type { RunKind } from '../simulation/run-id.js';
import {
  type PinnedBug,
  expectPinnedBug,
  findSchedule,
  searchForVerdict,
} from '../testing/pinned-bugs.js';
import { reportOnSuite } from '../testing/reports.js';
import { runClusterSuite } from './search.js';

const driveNodes = (
  module: NodeModule,
  options: DriveClusterOptions = {},
): Promise<ClusterReport> =>
  driveClusterModule(module, 'subject', { schedules: 60, runs: 60, shrinkRuns: 400, ...options });

const scheduleOf = (report: ClusterReport): Schedule =>
  recordedScheduleOf(report.findings[0]!, report);

const pinned = (bug: NodeBug, kind: RunKind, options: DriveClusterOptions = {}): PinnedBug => ({
  faulty: () => nodeModule(bug),
  correct: () => nodeModule('right'),
  kind,
  options,
});

/** Shrinks a stored run of the bug, which is kept at its full length. The report must pass `check`. */
async function expectShrunkRun(
  bug: NodeBug,
  kind: RunKind,
  check: (report: ClusterReport) => void,
): Promise<void> {
  async function shrinkAndCheck({ nodes, seed, actions }: Schedule): Promise<void> {
    const { hosts, disks } = await createHarnessOf(nodes, nodeModule(bug));
    const options = { nodes, seed, schedules: 0, runs: 0, shrinkRuns: 400, firstRun: actions };
    const { progress, isLate } = withoutSearchForHarm();
    const report = await runClusterSuite(
      hosts,
      disks,
      { ...options, isLate: isLate! },
      progress,
    ).then(reportOnSuite);
    check(report);
    expect(report.findings[0]!.actions.length).toBeLessThan(actions.length);
  }

  const search = pinned(bug, kind, { shrinkRuns: 0 });
  await shrinkAndCheck(
    await storedSchedule(`modules/unshrunk/${bug}`, () => findSchedule(search, shrinkAndCheck)),
  );
}

describe('cluster suite: a correct node', () => {
  test(
    'conforms with crashes and satisfies every exercised ' +
      'single-decree rule (3 nodes, 60 + 300 schedules)',
    async () => {
      const report = await driveNodes(nodeModule('right'), { runs: 300 });
      expect(report).toMatchObject({
        role: 'cluster',
        verdict: 'conforms',
        tested: true,
        findings: [],
        assumptions: [],
      });
      expect(report.bounds).toMatchObject({
        nodes: 3,
        restarts: 'crash',
        systematic: { schedules: 60, departures: 2, complete: 0, exhausted: false },
        random: { runs: 300 },
      });
      expect(report.bounds.quiet.phases).toBeGreaterThan(80);
      const satisfiedRules = report.rules
        .filter(({ result }) => result === 'kept')
        .map(({ id }) => id);
      expect(satisfiedRules).toEqual(
        expect.arrayContaining([
          'promise-kept',
          'promise-reports-highest-vote',
          'restart-remembers',
          'accept-takes-highest-vote',
          'decision-has-quorum',
          'agreement',
          'validity',
        ]),
      );
    },
  );

  test('the systematic search covers all schedules with one deviation from in-order delivery (2 nodes, 20 actions)', async () => {
    const bounds = {
      nodes: 2,
      departures: 1,
      actions: 20,
      proposals: 2,
      crashes: 1,
      schedules: 10_000,
      runs: 0,
    };
    const report = await driveNodes(nodeModule('right'), bounds);
    expect(report).toMatchObject({
      verdict: 'conforms',
      bounds: { systematic: { complete: 1, exhausted: true }, random: { runs: 0 } },
    });
    // Reference run: nodes do not report their state, so no run is pruned.
    const { capabilities, ...otherExports } = nodeModule('right');
    const unprunedReport = await driveNodes(
      { ...otherExports, capabilities: { ...capabilities, state: false } },
      bounds,
    );
    expect(unprunedReport).toMatchObject({
      verdict: 'conforms',
      bounds: { systematic: { complete: 1, exhausted: true, pruned: null } },
    });
    expect(unprunedReport.bounds.systematic!.schedules).toBe(report.bounds.systematic!.schedules);
    expect(report.bounds.systematic!.pruned).toBeGreaterThan(20);
    expect(unprunedReport.rules.map(({ id, result }) => [id, result])).toEqual(
      report.rules.map(({ id, result }) => [id, result]),
    );
  });

  test('conforms with one node and with five', async () => {
    expect(
      await driveNodes(nodeModule('right'), { nodes: 1, schedules: 20, runs: 20 }),
    ).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
    expect(
      await driveNodes(nodeModule('right'), { nodes: 5, schedules: 20, runs: 20 }),
    ).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
  });
});

describe('cluster suite: nodes with a bug', () => {
  function expectShortViolation(report: ClusterReport, rule: string): void {
    expect(report).toMatchObject({
      verdict: 'unsafe',
      tested: true,
      findings: [{ rule, verdict: 'unsafe' }],
    });
    const [finding] = report.findings;
    const { harm, line, events, actions } = finding!;
    // Two decisions take two whole ballots of nine actions each.
    expect(actions.length).toBeLessThanOrEqual(harm?.observed ? 30 : 14);
    expect(finding).not.toHaveProperty('differs');
    expect(finding!.check.join('\n')).toContain(`[${rule}] at ${finding!.at}`);
    expect(report.rules.find(({ id }) => id === rule)?.result).toBe('broken');
    // The last action must be the one that does the harm, or else causes the violating event.
    expect(events[(harm?.observed ? harm.line : line!) - 1]!.action).toBe(actions.length - 1);
  }

  test.each<[NodeBug, string]>([
    ['forgets-promise', 'restart-remembers'],
    ['own-value', 'accept-takes-highest-vote'],
    ['invents', 'decision-has-quorum'],
  ])('%s is unsafe and violates %s', async (bug, rule) => {
    expectShortViolation(await driveNodes(nodeModule(bug)), rule);
  });

  test.each<[NodeBug, DriveClusterOptions]>([
    ['counts-twice', { proposals: 1, crashes: 0 }],
    ['minority', {}],
  ])('%s is unsafe and violates decision-has-quorum', { tags: 'replays' }, (bug, options) =>
    expectPinnedBug(`node/${bug}`, pinned(bug, 'aimed', options), (report) =>
      expectShortViolation(report, 'decision-has-quorum'),
    ),
  );

  test('keeps searching past harmless violations until nodes that share ballots decide two values [agreement]', async () => {
    const report = await driveNodes(nodeModule('shares-ballots'), { schedules: 300 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      findings: [{ rule: 'agreement', severity: 'consensus' }],
      summary: expect.stringMatching(/violates agreement after n\d violates /),
    });
    expect(
      await driveNodes(nodeModule('shares-ballots'), { replay: scheduleOf(report) }),
    ).toMatchObject({ verdict: 'unsafe', findings: [{ rule: 'agreement' }] });
  });

  test(
    'reuses-ballot: sends a request to a restarted node before it ' +
      'relearns its lost ballot [ballot-owned]',
    async () => {
      const report = await driveNodes(nodeModule('reuses-ballot'), { runs: 0, schedules: 300 });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        findings: [{ rule: 'ballot-owned', verdict: 'unsafe' }],
      });
      // Two values are proposed and decided, each after an election.
      expect(report.findings[0]!.actions.length).toBeLessThanOrEqual(30);
    },
  );

  test.each<[NodeBug, string, RunKind]>([
    ['keeps-votes', 'decision-has-quorum', 'leaderships'],
    ['keeps-promises', 'accept-has-quorum', 'timed'],
  ])(
    '%s: state carried into the next ballot is unsafe and violates %s',
    { tags: 'replays' },
    (bug, rule, kind) =>
      expectPinnedBug(`node/${bug}`, pinned(bug, kind), (report) => {
        expect(report.verdict).toBe('unsafe');
        expect(report.rules.find(({ id }) => id === rule)?.result).toBe('broken');
      }),
  );

  test(
    'mutant L2, which adds up votes for a value across ballots, is unsafe',
    { tags: 'replays' },
    () =>
      expectPinnedBug(
        'node/L2',
        { faulty: () => modelNode('L2'), correct: () => modelNode('reference'), kind: 'aimed' },
        (report) => expect(report).toMatchObject({ verdict: 'unsafe' }),
      ),
  );

  test.each<NodeBug>(['ballots-as-text', 'stores-as-text'])(
    '%s is unsafe with two-digit ballots',
    { tags: 'replays' },
    (bug) =>
      expectPinnedBug(`node/${bug}`, pinned(bug, 'aimed'), (report) =>
        expect(report).toMatchObject({ verdict: 'unsafe' }),
      ),
  );

  test('simulated runs reach two-digit ballots', async () => {
    const options = { shrinkRuns: 0 };
    const { findings } = await searchForVerdict(
      'unsafe',
      pinned('ballots-as-text', 'aimed', options),
    );
    expect(findings[0]!.trace).toMatch(/"ballot":\[?\d\d/);
  });

  describe('a node that overwrites its higher vote [promise-reports-highest-vote]', () => {
    const failure = {
      verdict: 'unsafe',
      findings: [{ rule: 'promise-reports-highest-vote', verdict: 'unsafe' }],
    };

    test('is exposed as unsafe by a late vote', { tags: 'replays' }, () =>
      expectPinnedBug('node/overwrites', pinned('overwrites', 'overtaking'), (report) =>
        expect(report).toMatchObject(failure),
      ),
    );

    // Shrinking only removes actions, so the bound holds for a run that needs few proposals.
    test('has a run that shrinks to 16 actions', { tags: 'replays' }, () =>
      expectShrunkRun('overwrites', 'leaderships', (report) => {
        expect(report).toMatchObject(failure);
        expect(report.findings[0]!.actions.length).toBeLessThanOrEqual(16);
      }),
    );
  });

  test.each(['decision-on-disk', 'decision-told-on'])(
    'a node that persists its decision conforms without reporting it again after a restart (%s)',
    async (variantId) => {
      const { module } = NODE_VARIANTS.find(({ id }) => id === variantId)!;
      expect(await driveNodes(module(), { schedules: 100, runs: 30 })).toMatchObject({
        verdict: 'conforms',
        findings: [],
      });
    },
  );

  test('finds a quorum of half the nodes by splitting a cluster of four by default', async () => {
    const report = await driveNodes(nodeModule('half'), { schedules: 20, runs: 0, shrinkRuns: 50 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      bounds: { nodes: 4 },
      findings: [{ rule: 'agreement' }],
    });
    expect(await driveNodes(nodeModule('half'), { replay: scheduleOf(report) })).toMatchObject({
      verdict: 'unsafe',
      findings: [{ rule: 'agreement' }],
    });
    expect(await driveNodes(nodeModule('right'), { schedules: 20, runs: 0 })).toMatchObject({
      verdict: 'conforms',
      bounds: { nodes: 3, halves: 4 },
    });
  });

  test(
    'never-retries: deviates because it gets stuck in the ' +
      'liveness phase, although it violates no rule',
    async () => {
      const report = await driveNodes(nodeModule('never-retries'));
      expect(report).toMatchObject({
        verdict: 'deviates',
        tested: true,
        findings: [
          { rule: 'stuck', severity: 'liveness', verdict: 'deviates', expected: 'a decision' },
        ],
      });
      expect(report.findings[0]!.actions.at(-1)).toMatchObject({ do: 'quiet' });
      expect(
        await driveNodes(nodeModule('never-retries'), { quietSteps: 0, schedules: 10, runs: 10 }),
      ).toMatchObject({ verdict: 'conforms' });
      expect(
        await driveNodes(nodeModule('never-retries'), { replay: scheduleOf(report) }),
      ).toMatchObject({
        verdict: 'deviates',
        findings: [{ rule: 'stuck' }],
      });
      expect(await driveNodes(nodeModule('right'), { replay: scheduleOf(report) })).toMatchObject({
        verdict: 'conforms',
        bounds: { replayed: report.findings[0]!.actions.length },
      });
    },
  );

  // Shrinking only removes actions, and a run that loses its accepts needs eight: the request,
  // two prepares, two promises, two lost accepts and the liveness phase.
  test('never-retries: a stuck run shrinks to eight actions', { tags: 'replays' }, () =>
    expectShrunkRun('never-retries', 'timed', ({ findings }) => {
      expect(findings).toMatchObject([{ rule: 'stuck' }]);
      expect(findings[0]!.actions.length).toBeLessThanOrEqual(8);
    }),
  );

  test.each<[NodeBug, string, number]>([
    ['own-value', 'agreement', 2],
    ['minority', 'agreement', 0],
    ['invents', 'validity', 2],
  ])(
    'with only decisions reported, %s is unsafe by %s (%i crashes)',
    async (bug, rule, crashes) => {
      const report = await driveNodes(reportingOnlyDecisions(nodeModule(bug)), {
        schedules: 20,
        runs: 300,
        seed: 2,
        crashes,
        shrinkRuns: 60,
      });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        findings: [{ rule, severity: 'consensus' }],
      });
      expect(report.notChecked.join('\n')).toContain(
        'rules that need every promise, accept, accepted',
      );
    },
  );

  test('nodes that batch their writes on a timer pass the liveness phase', async () => {
    const module = nodeModule('right');
    const batchingModule: NodeModule = {
      ...module,
      capabilities: { crash: true },
      createNode: async (init) => {
        const node = await module.createNode(init);
        const heldEffects: Exclude<Effects, undefined | { skip: unknown }>[] = [];
        const hold = async (effects: Effects | Promise<Effects>): Promise<Effects> => {
          const step = await effects;
          if (step === undefined || 'skip' in step) return step;
          heldEffects.push(step);
          return { timers: [...(step.timers ?? []), { id: 'write', after: 1 }] };
        };
        const release = (): Effects => {
          const releasedEffects = heldEffects.splice(0);
          return {
            out: releasedEffects.flatMap(({ out = [] }) => out),
            events: releasedEffects.flatMap(({ events = [] }) => events),
          };
        };
        return {
          propose: (value) => hold(node.propose(value)),
          deliver: (message, from) => hold(node.deliver(message, from)),
          fire: (timer) => (timer === 'write' ? release() : hold(node.fire!(timer))),
          start: () => node.start?.(),
        };
      },
    };
    expect(await driveNodes(batchingModule, { schedules: 20, runs: 10 })).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
  });

  test('a correct node that reports only decisions conforms', async () => {
    expect(await driveNodes(reportingOnlyDecisions(nodeModule('right')))).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
  });
});

describe('cluster suite: model nodes from the mutant catalogue', () => {
  test('the reference node conforms in random schedules (3 nodes, 20 schedules)', async () => {
    expect(await driveNodes(modelNode('reference'), { schedules: 0, runs: 20 })).toMatchObject({
      verdict: 'conforms',
      tested: true,
      findings: [],
    });
  });

  test.each([['P1', 'accept-takes-highest-vote'] as const, ['L7', 'decision-has-quorum'] as const])(
    'random schedules find that %s is unsafe and violates %s',
    async (id, rule) => {
      expect(
        await driveNodes(modelNode(id), { schedules: 0, runs: 60, shrinkRuns: 40 }),
      ).toMatchObject({
        verdict: 'unsafe',
        findings: [{ rule }],
      });
    },
  );
});

describe('cluster suite: reproducibility', () => {
  test('the same seed gives the same transcript and report, and another seed a different transcript', async () => {
    const run = async (seed: number): Promise<[string, string]> => {
      const lines: string[] = [];
      const report = await driveNodes(nodeModule('right'), {
        seed,
        runs: 3,
        schedules: 3,
        transcript: (line) => lines.push(line),
      });
      return [lines.join('\n'), JSON.stringify(report)];
    };
    const [firstRun, repeatedRun, otherSeedRun] = [await run(1), await run(1), await run(2)];
    expect(repeatedRun).toEqual(firstRun);
    expect(otherSeedRun[0]).not.toBe(firstRun[0]);
  });

  test('replay reproduces a finding, does not blame a correct node and counts an impossible action', async () => {
    const report = await driveNodes(nodeModule('own-value'));
    const schedule = scheduleOf(report);
    const { rule, line, check, events } = report.findings[0]!;
    expect(await driveNodes(nodeModule('own-value'), { replay: schedule })).toMatchObject({
      verdict: 'unsafe',
      findings: [{ rule, line, check, events }],
    });
    expect(await driveNodes(nodeModule('right'), { replay: schedule })).toMatchObject({
      verdict: 'conforms',
    });
    const impossibleReplay = await driveNodes(nodeModule('right'), {
      replay: {
        ...schedule,
        actions: [
          ...schedule.actions,
          { do: 'deliver', from: 'n1', to: 'n2', message: 'never sent' },
        ],
      },
    });
    expect(impossibleReplay).toMatchObject({
      verdict: 'conforms',
      replay: { matched: schedule.actions.length, skipped: 1 },
    });
  });

  test('reports a violation of nondeterministic nodes and notes that it did not recur', async () => {
    let callCount = 0;
    const module: NodeModule = {
      ...nodeModule('right'),
      capabilities: {},
      complete: ['decided'],
      createNode: () => ({
        propose: () => ({
          events: [{ kind: 'decided', value: ++callCount % 7 === 0 ? 'y' : 'x' }],
        }),
        deliver: () => undefined,
      }),
    };
    const report = await driveNodes(module, { quietSteps: 0 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      findings: [{ severity: 'consensus', differs: expect.any(String) }],
    });
    expect(describeClusterReport(report).join('\n')).toContain('not deterministic');
  });
});

describe('cluster suite: configuration, adapter errors and reports', () => {
  test("passes the adapter's declared quorums to the nodes and the checker", async () => {
    const requested: unknown[] = [];
    const module = nodeModule('right');
    const quorums = { kind: 'flexible', phase1: 2, phase2: 2 } as const;
    const report = await driveNodes(
      {
        ...module,
        quorums,
        createNode: (init) => (requested.push(init.quorums), module.createNode(init)),
      },
      { schedules: 5, runs: 5 },
    );
    expect(report).toMatchObject({ verdict: 'conforms', tested: true });
    expect(requested[0]).toEqual(quorums);
  });

  test('rejects quorums that are impossible for the cluster size and suggests --nodes', async () => {
    const quorums = { kind: 'flexible', phase1: 4, phase2: 2 } as const;
    await expect(driveNodes({ ...nodeModule('right'), quorums })).rejects.toMatchObject({
      code: 'ADAPTER_INVALID_ANSWER',
      message: expect.stringMatching(/invalid for 3 nodes: .*phase1.*got 4/),
      hint: expect.stringContaining('--nodes'),
    });
    // These nodes use majorities regardless of the declared quorums.
    expect(
      await driveNodes(
        { ...nodeModule('right'), quorums: { ...quorums, phase1: 3 } },
        { schedules: 1, runs: 0 },
      ),
    ).toMatchObject({ verdict: 'deviates', findings: [{ rule: 'accept-has-quorum' }] });
  });

  test('advises a node that counts its own unreported vote to report it', async () => {
    const module = nodeModule('right');
    const dropAcceptedEvents = (effects: Effects): Effects =>
      effects === undefined || 'skip' in effects
        ? effects
        : {
            ...effects,
            events: (effects.events ?? []).filter(({ kind }) => kind !== 'accepted'),
          };
    const createNode: NodeModule['createNode'] = async (init) => {
      const node = await module.createNode(init);
      return {
        propose: (value) => node.propose(value),
        deliver: async (message, from) =>
          from === init.node
            ? dropAcceptedEvents(await node.deliver(message, from))
            : node.deliver(message, from),
        fire: (timer) => node.fire!(timer),
        state: () => node.state!(),
      };
    };
    const report = await driveNodes({ ...module, createNode }, { schedules: 100, runs: 0 });
    expect(report.findings[0]).toMatchObject({ rule: 'decision-has-quorum' });
    expect(report.findings[0]!.slips).toMatchObject([{ id: 'unreported-own-vote' }]);
    expect((await driveNodes(nodeModule('minority'))).findings[0]!.slips).toBeUndefined();
  });

  test("attaches the schedule that caused a node's failure to the error", async () => {
    const throwingModule = (): NodeModule => {
      const module = nodeModule('right');
      const createNode: NodeModule['createNode'] = async (init) => {
        const node = await module.createNode(init);
        return {
          propose: (value) => node.propose(value),
          fire: (timer) => node.fire!(timer),
          deliver: (message, from) =>
            (message as { kind: string }).kind === 'accepted'
              ? Promise.reject(new Error('index out of range'))
              : node.deliver(message, from),
        };
      };
      return { ...module, capabilities: { crash: true }, createNode };
    };
    const failure = (await driveNodes(throwingModule()).catch(
      (error: unknown) => error,
    )) as NodeFailure;
    expect(failure).toMatchObject({
      name: 'DriverError',
      code: 'ADAPTER_ERROR',
      schedule: { format: 'paxcheck-schedule', nodes: 3 },
    });
    expect(failure.schedule.actions.at(-1)).toMatchObject({
      do: 'deliver',
      message: { kind: 'accepted' },
    });
    await expect(driveNodes(throwingModule(), { replay: failure.schedule })).rejects.toMatchObject({
      code: 'ADAPTER_ERROR',
      message: expect.stringContaining('index out of range'),
    });
  });

  test('treats messages as equal regardless of field order', async () => {
    const module = nodeModule('never-retries');
    let callCount = 0;
    const reorderFields = (message: unknown): unknown =>
      ++callCount % 2 === 0
        ? message
        : Object.fromEntries(Object.entries(message as object).reverse());
    const reorderMessages = (effects: Effects): Effects =>
      effects === undefined || 'skip' in effects
        ? effects
        : {
            ...effects,
            out: (effects.out ?? []).map(({ to, message }) => ({
              to,
              message: reorderFields(message),
            })),
          };
    const createNode: NodeModule['createNode'] = async (init) => {
      const node = await module.createNode(init);
      return {
        propose: async (value) => reorderMessages(await node.propose(value)),
        deliver: async (message, from) => reorderMessages(await node.deliver(message, from)),
        fire: async (timer) => reorderMessages(await node.fire!(timer)),
        state: () => node.state!(),
      };
    };
    // Only a search repeats a failing run to see whether it differs.
    const report = await searchForVerdict('deviates', {
      faulty: () => ({ ...module, createNode }),
      kind: 'rolling',
      options: { shrinkRuns: 400 },
    });
    expect(report).toMatchObject({ verdict: 'deviates', findings: [{ rule: 'stuck' }] });
    expect(report.findings[0]).not.toHaveProperty('differs');
  });

  const node = (overrides: Partial<LocalNode>): NodeModule => ({
    createNode: () => ({ propose: () => undefined, deliver: () => undefined, ...overrides }),
  });

  test('finds the safety impact of a violation among seven nodes', async () => {
    const createNodeWithoutPhase1 = ({
      node: nodeId,
      nodes,
    }: {
      node: string;
      nodes: readonly string[];
    }) => {
      const ballot = 1 + nodes.indexOf(nodeId);
      return {
        deliver: () => undefined,
        propose: (value: unknown) => ({
          events: [
            { kind: 'prepare', ballot },
            { kind: 'accept', ballot, value },
          ],
        }),
      };
    };
    const report = await driveNodes(
      { complete: ['prepare', 'promise', 'accept'], createNode: createNodeWithoutPhase1 },
      { nodes: 7, schedules: 1, runs: 0 },
    );
    expect(report).toMatchObject({
      verdict: 'unsafe',
      findings: [{ rule: 'accept-has-quorum' }],
    });
  });

  test('reports nodes without any events as not tested', async () => {
    expect(await driveNodes(node({}))).toMatchObject({
      verdict: 'inconclusive',
      tested: false,
      summary: expect.stringContaining('nothing was tested'),
    });
  });

  test('lists inputs that a node skips as assumptions', async () => {
    const report = await driveNodes(
      node({ propose: () => ({ skip: { reason: 'no leader yet' } }) }),
      {
        schedules: 2,
        runs: 2,
      },
    );
    expect(report.assumptions).toEqual(['The module skipped some inputs: no leader yet']);
  });

  test('finds two decided values in one slot of a replicated log', async () => {
    const replicatedLogModule = (
      value: (requestedValue: unknown, nodeId: string) => unknown,
    ): NodeModule => ({
      profiles: ['multi'],
      complete: ['decided'],
      createNode: ({ node: nodeId }) => ({
        propose: (requestedValue) => ({
          events: [{ kind: 'decided', slot: 4, value: value(requestedValue, nodeId) }],
        }),
        deliver: () => undefined,
      }),
    });
    expect(
      await driveNodes(
        replicatedLogModule(() => 'x'),
        { values: 1, proposals: 2, schedules: 0, runs: 20, quietSteps: 0 },
      ),
    ).toMatchObject({ verdict: 'conforms', tested: true });
    const report = await driveNodes(replicatedLogModule((requested) => requested));
    expect(report).toMatchObject({
      verdict: 'unsafe',
      findings: [
        {
          rule: expect.stringMatching(/agreement|decision-stable/),
          actions: [{ do: 'propose' }, { do: 'propose' }],
        },
      ],
    });
    expect(report.findings[0]!.check.join('\n')).toContain('in slot 4');
  });

  test.each<[string, Partial<LocalNode>, string, RegExp]>([
    [
      'a message to nobody',
      { propose: () => ({ out: [{ to: 'n9', message: 1 }] }) },
      'ADAPTER_INVALID_ANSWER',
      /to the unknown node/,
    ],
    [
      'an event of another node',
      { propose: () => ({ events: [{ kind: 'decided', at: 'n7', value: 1 }] }) },
      'ADAPTER_INVALID_ANSWER',
      /belongs to n7/,
    ],
    [
      'a proposal without a value',
      { propose: () => ({ events: [{ kind: 'propose' }] }) },
      'ADAPTER_INVALID_ANSWER',
      /the event has no value/,
    ],
    [
      'an event that the kit logs',
      { propose: () => ({ events: [{ kind: 'crash' }] }) },
      'ADAPTER_INVALID_ANSWER',
      /paxcheck logs \w+ events itself/,
    ],
    [
      'no event of the format',
      { propose: () => ({ events: [{ kind: 'decided' }] }) },
      'ADAPTER_INVALID_ANSWER',
      /field "value": expected a value/,
    ],
    [
      'an exception',
      {
        propose: () => {
          throw new Error('out of cheese');
        },
      },
      'ADAPTER_ERROR',
      /out of cheese/,
    ],
    [
      'messages without end',
      {
        deliver: (message) => ({
          out: Array.from({ length: 30_000 }, () => ({ to: 'n1', message })),
        }),
        propose: () => ({ out: [{ to: 'n1', message: 0 }] }),
      },
      'ADAPTER_FLOOD',
      /messages in flight/,
    ],
    [
      'timers without end',
      {
        propose: () => ({ timers: Array.from({ length: 10_001 }, (_, id) => ({ id: `t${id}` })) }),
      },
      'ADAPTER_FLOOD',
      /timers/,
    ],
    [
      'events without end',
      {
        propose: (value) => ({
          events: Array.from({ length: MAX_EVENTS_PER_RUN + 1 }, () => ({
            kind: 'decided',
            value,
          })),
        }),
      },
      'ADAPTER_FLOOD',
      /events in one run/,
    ],
  ])('reports %s as an adapter error', async (_, overrides, code, message) => {
    await expect(driveNodes(node(overrides))).rejects.toMatchObject({
      name: 'DriverError',
      code,
      message: expect.stringMatching(message),
    });
  });

  test(
    'the text report has the verdict, the numbered schedule with ' +
      "events, the checker's explanation and the bounds",
    async () => {
      const text = describeClusterReport(await driveNodes(nodeModule('own-value'))).join('\n');
      expect(text).toMatch(
        /^UNSAFE {2}buggy node own-value \(TypeScript\): a node in a 3-node cluster violates accept-takes-highest-vote, and the cluster then violates agreement \(\d+ runs, 0 simulated\)\n/,
      );
      expect(text).toMatch(/\n {2}1\. propose "[xyz]" at n\d\n/);
      expect(text).toMatch(/\n {7}n\d promise \d+, no vote\n/);
      expect(text).toMatch(
        /Cause: .*\[accept-takes-highest-vote\] at n\d\n[^]*Expected: [^]*Actual: [^]*Consequence[^]*Confirmed: the nodes themselves violate agreement/,
      );
      expect(text).toMatch(/\nChecked: +3 nodes[^]*systematic schedules?: /);
    },
  );
});
