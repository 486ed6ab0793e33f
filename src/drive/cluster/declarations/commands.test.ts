import { describe, expect, test } from 'vitest';
import { reconfiguringModule } from '../../../../conformance/subjects/log-reconfiguration.js';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readRecordedSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { NodeAction, Schedule } from '../../../schedule/schedule.js';
import { sampleSize } from '../../../testing/sample.js';
import type { Effects, LocalNode, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';
import { expectPinnedBug } from '../testing/pinned-bugs.js';

const drive = (module: NodeModule, options = {}) =>
  driveClusterModule(module, 'nodes', {
    runs: 20,
    schedules: 1,
    threads: 1,
    shrinkRuns: 0,
    ...options,
  });

/** Passes the effects of every input through `edit`. */
function withEffects(
  edit: (effects: Exclude<Effects, undefined | { skip: unknown }>) => Effects,
): NodeModule {
  const module = reconfiguringModule();
  return {
    ...module,
    async createNode(init) {
      const node = (await module.createNode(init)) as Required<LocalNode>;
      const edited = (effects: unknown) => edit(effects as object);
      return {
        propose: (value) => edited(node.propose(value)),
        deliver: (message, from) => edited(node.deliver(message, from)),
        fire: (timer) => edited(node.fire(timer)),
        operate: (name, target) => edited(node.operate(name, target)),
        state: () => node.state(),
      };
    },
  };
}

test.each([
  [{ commands: ['add', 'add'] }, /repeated command "add"/],
  [{ commands: [''] }, /invalid or repeated command ""/],
  [{ commands: 'add' }, /commands/],
  [{ spares: -1 }, /spares/],
  [{ commands: [] }, /spares, but no command/],
  [{ profiles: ['synod'] }, /need a replicated log/],
  [{ quorums: { kind: 'flexible', phase1: 3, phase2: 1 } }, /majority quorums/],
  [{ complete: ['accepted', 'decided'] }, /not the membership/],
])('the declaration %j is refused', (fields, cause) =>
  expect(drive({ ...reconfiguringModule(), ...fields } as NodeModule)).rejects.toThrow(cause),
);

test.each([
  ['changes-too-early', /configuration-of-slot/, true],
  ['keeps-phase-1', /accept-has-quorum/, false],
  ['counts-removed-votes', /decision-has-quorum/, false],
  ['snapshot-lacks-configuration', /configuration-of-slot|has-quorum/, false],
] as const)('the bug %s first violates %s', { tags: 'replays' }, (bug, rule, isEven) =>
  expectPinnedBug(
    `reconfiguration/${bug}`,
    {
      faulty: () => reconfiguringModule(bug),
      correct: reconfiguringModule,
      kind: 'timed',
      isEven,
      options: { quietSteps: 0, actions: 300 },
    },
    ({ findings: [finding] }) => expect(finding?.cause ?? finding?.rule).toMatch(rule),
  ),
);

describe('a search with commands', { tags: 'long' }, () => {
  test('passes the correct node, and says what it reached', async () => {
    const report = await drive(reconfiguringModule(), {
      runs: sampleSize(64, 130),
    });
    expect(describeClusterReport(report).join('\n')).toMatch(
      /^CONFORMS.*commands: sent [\d,]+; not refused: add \d+, remove \d+; membership changes completed [1-9]/s,
    );
    // Whether some stall is excused for a lack of members depends on the runs.
    const untested = report.notChecked.filter(
      (text) => !text.startsWith('recovery from some stalls'),
    );
    expect(untested.filter((text) => /command|member|spare/.test(text))).toEqual([]);
  });

  test.runIf(process.env.PAXCHECK_SLOW)('shrinks, shows, saves and replays a command', async () => {
    const faulty = () => reconfiguringModule('counts-removed-votes');
    const report = await drive(faulty(), { shrinkRuns: 1000, shrinkSeconds: 600 });
    const [unshrunk] = (await drive(faulty())).findings;
    expect(report.findings[0]!.harm?.observed).toBe(true);
    expect(report.findings[0]!.actions.length).toBeLessThan(unshrunk!.actions.length / 4);
    expect(describeClusterReport(report).join('\n')).toMatch(/command "remove" for n\d at n\d/);
    const text = serializeSchedule(recordedScheduleOf(report.findings[0]!, report));
    const replay = readRecordedSchedule(text) as Schedule;
    expect(replay.continuedAfter).toBeLessThan(60);
    const [finding] = (await drive(faulty(), { replay })).findings;
    expect(finding!.cause ?? finding!.rule).toBe('decision-has-quorum');
    expect((await drive(reconfiguringModule(), { replay })).verdict).toBe('conforms');
    expect((await drive({ ...faulty(), commands: ['add'] }, { replay })).summary).toContain(
      '"remove", which the nodes do not declare',
    );
  });

  test('lists the commands that were always refused', async () => {
    const report = await drive({ ...reconfiguringModule(), commands: ['add'] }, { nodes: 3 });
    expect(report.notChecked.join()).toMatch(/always refused.*: add,spares.*membership changes/);
  });

  test('says so if no minority could be taken down after a change', async () => {
    const report = await drive(reconfiguringModule(), { quietSteps: 0 });
    expect(report.notChecked.join()).toContain('a minority down after a change');
  });

  test('does not guess an unreported membership', async () => {
    const module = withEffects(({ events = [], ...effects }) => ({
      ...effects,
      events: events.filter(({ kind }) => kind === 'decided' || kind === 'propose'),
    }));
    const report = await drive({ ...module, complete: ['decided'] });
    expect(report.verdict).toBe('conforms');
    expect(report.notChecked.join()).toContain('the membership is unknown');
  });
});

describe('the liveness check after a change', () => {
  const check = { do: 'quiet', node: 'n1', steps: 100, catchUp: true } as const;
  const withoutMessagesTo = (node: string) =>
    withEffects(({ out = [], ...effects }) => ({
      ...effects,
      out: out.filter(({ to }) => to !== node),
    }));

  async function run(module: NodeModule, name: string, target: string, last: NodeAction = check) {
    const harness = await createHarnessOf(4, module);
    const serve = { ...check, catchUp: false };
    const command = { do: 'operate', node: 'n1', name, target } as const;
    return harness.run([serve, command, serve, last], 'consensus', false, { nodes: 4 });
  }

  test('waits for an added node, but for no spare or removed one', { tags: 'long' }, async () => {
    // Confirming a stall takes forty times these steps, which still let a correct node catch up.
    const brief = { ...check, steps: 10 };
    expect((await run(reconfiguringModule(), 'add', 'n4', brief)).stuckNode).toBeNull();
    const { stuckNode } = await run(withoutMessagesTo('n4'), 'add', 'n4', brief);
    expect(stuckNode?.laggard?.node).toBe('n4');
    for (const node of ['n3', 'n4'])
      expect((await run(withoutMessagesTo(node), 'remove', 'n3')).stuckNode).toBeNull();
  });

  test('sends no request to a removed node', async () => {
    const { cluster } = await run(reconfiguringModule(), 'remove', 'n3', { ...check, node: 'n3' });
    expect(cluster.performedActions).not.toContainEqual(
      expect.objectContaining({ do: 'propose', node: 'n3' }),
    );
  });

  test.each([
    ['add', 'n4', true],
    ['remove', 'n3', false],
  ])('after "%s %s", takes one member for a minority: %s', async (name, target, isMinority) => {
    const { cluster, stuckNode } = await run(reconfiguringModule(), name, target, {
      ...check,
      down: ['n2'],
    });
    expect([cluster.isPartitioned, stuckNode]).toEqual([isMinority, null]);
  });
});
