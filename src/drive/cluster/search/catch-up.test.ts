import { expect, test } from 'vitest';
import { sampleOf } from '../../../testing/sample.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';

type Design = 'resends' | 'never resends' | 'keeps silent' | 'answers on demand';

interface Message {
  type: 'entries' | 'missing';
  first: number;
  values?: unknown[];
}

/** n1 alone orders the requests. The designs differ in how its followers learn of them. */
const sequencer = (design: Design, capabilities = {}, deafNode = ''): NodeModule => ({
  profiles: ['multi'],
  complete: ['decided', 'applied'],
  quorums: { kind: 'flexible', phase1: 3, phase2: 1 },
  capabilities,
  createNode({ node, nodes }) {
    const log: unknown[] = [];
    const append = (values: unknown[]) =>
      values.flatMap((value) => {
        const slot = log.push(value);
        return ['decided', 'applied'].map((kind) => ({ kind, slot, value }));
      });
    const entriesFor = (to: string, first: number) => ({
      to,
      message: { type: 'entries', first, values: log.slice(first) },
    });
    const ask = (): Effects => ({
      out: [{ to: 'n1', message: { type: 'missing', first: log.length } }],
    });
    return {
      propose(value) {
        if (node !== 'n1') return design === 'answers on demand' ? ask() : undefined;
        const events = append([value]);
        const followers = design.endsWith('resends') ? nodes.slice(1) : [];
        return { events, out: followers.map((to) => entriesFor(to, log.length - 1)) };
      },
      deliver(message, from) {
        if (node === deafNode) return undefined;
        const { type, first, values = [] } = message as Message;
        if (type === 'missing')
          return design === 'never resends' ? undefined : { out: [entriesFor(from, first)] };
        return first > log.length ? ask() : { events: append(values.slice(log.length - first)) };
      },
    };
  },
});

const drive = (module: NodeModule, options = {}) =>
  driveClusterModule(module, 'nodes', { runs: 10, schedules: 20, quietSteps: 30, ...options });

test(
  'a replica that never gets a lost entry deviates, and its schedule shows the fix',
  { tags: 'long' },
  async () => {
    const report = await drive(sequencer('never resends'), { runs: 0, quietSteps: 10 });
    const finding = report.findings[0]!;
    expect(report.verdict).toBe('deviates');
    expect(finding.actions.map((action) => action.do)).toEqual(['propose', 'drop', 'quiet']);
    expect(finding.laggard).toEqual({
      node: (finding.actions[1] as { to: string }).to,
      position: null,
      goal: 2,
    });
    expect(describeClusterReport(report).join('\n')).toMatch(
      /does not catch up.*Repeats:.*"missing"/s,
    );

    const replay = recordedScheduleOf(finding, report);
    expect((await drive(sequencer('never resends'), { replay })).verdict).toBe('deviates');
    expect((await drive(sequencer('resends'), { replay })).verdict).toBe('conforms');
  },
);

test.each([
  ['resends', {}, 'conforms', 'checked'],
  ['keeps silent', {}, 'conforms', 'untested'],
  ['answers on demand', {}, 'conforms', 'untested'],
  ['answers on demand', { catchUp: true }, 'conforms', 'checked'],
  ['keeps silent', { catchUp: true }, 'deviates', 'checked'],
  ['never resends', { catchUp: false }, 'conforms', 'untested'],
] as const)(
  'a leader that %s, with %j, %s and is %s',
  { tags: 'long' },
  async (design, caps, verdict, check) => {
    const report = await drive(sequencer(design, caps));
    expect(report.verdict).toBe(verdict);
    expect(report.notChecked.join().includes('replicas catch up')).toBe(check === 'untested');
    expect(report.summary.includes('n2 and n3 learned no')).toBe(
      check === 'untested' && !('catchUp' in caps),
    );
  },
);

test.each([
  ['resends', {}, 'conforms', true, undefined],
  ['never resends', {}, 'deviates', true, 'n3'],
  ['resends', { catchUp: true }, 'deviates', false, 'n2'],
  ['resends', { catchUp: false }, 'conforms', false, undefined],
] as const)(
  'if n2 never learns, a leader that %s, with %j, %s',
  { tags: 'long' },
  async (design, caps, verdict, isNamed, laggard) => {
    const report = await drive(sequencer(design, caps, 'n2'), { runs: 0, shrinkRuns: 0 });
    expect([report.verdict, report.findings[0]?.laggard?.node]).toEqual([verdict, laggard]);
    expect(report.summary.includes('n2 learned no new decision')).toBe(isNamed);
  },
);

test.each(
  sampleOf(1, [
    ['keeps silent', 'conforms'],
    ['never resends', 'deviates'],
  ] as const),
)('a leader that %s only with a setting %s', async (design, verdict) => {
  const module: NodeModule = {
    ...sequencer('resends'),
    createNode: (init) =>
      sequencer(init.choose!<Design>('design', ['resends', design])).createNode(init),
  };
  const report = await drive(module, { schedules: 1, actions: 30, quietSteps: 10, shrinkRuns: 0 });
  expect(report.verdict).toBe(verdict);
  expect(report.summary.includes('some settings')).toBe(verdict === 'conforms');
});
