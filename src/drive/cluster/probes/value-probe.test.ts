import { describe, expect, test } from 'vitest';
import { batches } from '../../../../conformance/subjects/designs/batches.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { numberRun } from '../simulation/run-id.js';

type Design = 'ops' | 'own values' | 'whole-log';
type Change = (command: unknown) => unknown;

const same: Change = (command) => command;
const damage: Change = (command) => `${String(command)}?`;
const wrap: Change = (command) => ({ from: 'client', command });
const encode: Change = (command) => Buffer.from(String(command)).toString('hex');

/** n2 alone orders and applies the requests, which the others forward. */
const sequencer = (design: Design, entryOf: Change, forward: Change): NodeModule => ({
  profiles: [design === 'whole-log' ? design : 'multi'],
  complete: ['applied'],
  quorums: { kind: 'flexible', phase1: 3, phase2: 1 },
  capabilities: { requests: true },
  createNode({ node }) {
    const done = new Set<unknown>();
    const apply = ([command, op]: unknown[]) => {
      if (done.has(op)) return undefined;
      const value = entryOf(command);
      const entry = { slot: done.add(op).size, value, ...(design === 'ops' && { ops: [op] }) };
      const own = design === 'own values' ? [{ kind: 'propose', value }] : [];
      return { events: [...own, { kind: 'applied', ...entry }] };
    };
    return {
      propose: (command, request) =>
        node === 'n2'
          ? apply([command, request?.op])
          : { out: [{ to: 'n2', message: [forward(command), request?.op] }] },
      deliver: (message) => apply(message as unknown[]),
    };
  },
});

const drive = (module: NodeModule, options = {}) =>
  driveClusterModule(module, 'nodes', { runs: 0, schedules: 5, ...options });

describe.each(['ops', 'own values', 'whole-log'] as const)('with %s', (design) => {
  test('a damaged command is unsafe, also in a replay, until it is fixed', async () => {
    const report = await drive(sequencer(design, wrap, damage));
    expect([report.verdict, report.findings[0]?.rule]).toEqual(['unsafe', 'validity']);
    const replay = readSchedule(serializeSchedule(recordedScheduleOf(report.findings[0]!, report)));
    expect((await drive(sequencer(design, wrap, damage), { replay })).verdict).toBe('unsafe');
    expect((await drive(sequencer(design, wrap, same), { replay })).findings).toEqual([]);
  });

  test('the advice for a wrong guess works, also in a replay', { tags: 'long' }, async () => {
    const module = sequencer(design, wrap, encode);
    const report = await drive(module, { shrinkRuns: 0 });
    expect(report.next.join()).toContain('export verbatim = false');
    const replay = recordedScheduleOf(report.findings[0]!, report);
    expect((await drive({ ...module, verbatim: false }, { replay })).findings).toEqual([]);
    const { findings, caveats } = await drive({ ...module, verbatim: false });
    expect(findings).toEqual([]);
    expect(caveats?.join()).toContain('as the module declares');
  });

  test('a declaration finds the damage that the probe takes for an encoding', async () => {
    const module = sequencer(design, (command) => wrap(damage(command)), same);
    expect((await drive(module)).findings).toEqual([]);
    const verbatim = design === 'ops' || ['command'];
    const report = await drive({ ...module, verbatim }, { shrinkRuns: 0 });
    expect(report.findings[0]?.rule).toBe('validity');
    expect(report.next.join()).toContain('The module declares that each entry');
  });

  test.each(
    sampleOf(1, [
      ['plain', same, false],
      ['wrapped', wrap, false],
      ['paired', (command: unknown) => ['client', command], false],
      ['encoded', encode, true],
    ]),
  )('%s commands are not blamed', async (_, entryOf, isNamed) => {
    const report = await drive(sequencer(design, entryOf, same));
    expect(report.findings).toEqual([]);
    expect(report.caveats?.join().includes('values were not compared') ?? false).toBe(isNamed);
  });
});

test('a pass counts the entries that show no request', async () => {
  const { notChecked } = await drive({ ...sequencer('whole-log', wrap, same), verbatim: true });
  expect(notChecked.join()).toMatch(/the commands of \d+ entries that show no request/);
});

test('a pass counts the batches that are encoded only when large', { tags: 'long' }, async () => {
  let caveats = '';
  for (let index = 0; index < 30 && !caveats.includes('encoded batches'); index++) {
    const report = await drive(batches({ encodesLargeBatches: true }), {
      runs: 1,
      run: numberRun({ kind: 'timed', index }),
      schedules: 0,
    });
    expect(report.findings).toEqual([]);
    caveats = report.caveats?.join() ?? '';
  }
  expect(caveats).toMatch(/\d+ entr.* taken for encoded batches/);
});

test.each([
  ['encodes all commands', encode, same, []],
  ['damages forwarded commands', wrap, damage, ['validity']],
])(
  'a setting that %s is judged by its own probe',
  { tags: 'long' },
  async (_, entryOf, forward, rules) => {
    const designs = [sequencer('ops', wrap, same), sequencer('ops', entryOf, forward)];
    const module: NodeModule = {
      ...designs[0]!,
      createNode: (init) => designs[init.choose!('design', [0, 1])]!.createNode(init),
    };
    const report = await drive(module, { runs: 10, actions: 30, shrinkRuns: 0 });
    expect(report.findings.map(({ rule }) => rule)).toEqual(rules);
    expect(report.caveats?.join().includes('some settings')).toBe(rules.length === 0);
  },
);

test(
  'a setting that encodes commands hides no later failure, and is probed once',
  { tags: 'long' },
  async () => {
    let probeCount = 0;
    const module: NodeModule = {
      ...sequencer('ops', wrap, same),
      createNode(init) {
        if (!init.choose!('encodes', [false, true]))
          return sequencer('ops', wrap, same).createNode(init);
        // Simulated runs have their own seeds.
        if (init.node === 'n1' && init.seed === 1) probeCount++;
        let entryCount = 0;
        const overflowing: Change = (command) => {
          if (++entryCount > 5) throw new Error('the buffer is full');
          return encode(command);
        };
        return sequencer('ops', overflowing, same).createNode(init);
      },
    };
    const { findings } = await drive(module, {
      runs: 10,
      actions: 30,
      quietSteps: 10,
      seed: 1,
      shrinkRuns: 5,
      keepGoing: true,
    });
    expect(new Set(findings.map(({ rule }) => rule))).toEqual(new Set(['assertion']));
    expect(findings[0]).not.toHaveProperty('hidesValues');
    expect(findings[0]!.differs).toBeUndefined();
    // A probe that sees no command tries again at the leader.
    expect(probeCount).toBe(2);
  },
);
