import { afterEach, describe, expect, it, vi } from 'vitest';
import { readRecordedSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { LocalNode, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { describeFinding } from '../report/failure-text.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';

/** Each node decides whatever it is asked to. */
const hastyNodes = (overrides: Partial<LocalNode> = {}): NodeModule => ({
  capabilities: { display: true, crash: true },
  createNode: ({ node }) => {
    const values: unknown[] = [];
    return {
      propose: (value) => {
        globalThis.console.debug('%s takes', node, value);
        values.push(value);
        return { out: [{ to: 'n3', message: value }], events: [{ kind: 'decided', value }] };
      },
      deliver: () => undefined,
      state: () => ({ node, values }),
      ...overrides,
    };
  },
});

const ACTIONS: NodeAction[] = [
  { do: 'propose', node: 'n1', value: 'line 1' },
  { do: 'crash', node: 'n3' },
  { do: 'restart', node: 'n3' },
  { do: 'deliver', from: 'n1', to: 'n3', message: 'line 1' },
  { do: 'propose', node: 'n2', value: 'y' },
];

const debug = vi.spyOn(console, 'debug').mockImplementation(() => {});
afterEach(() => expect(Reflect.get(console, 'debug')).toBe(debug));

async function record(module: NodeModule, actions = ACTIONS) {
  const report = await driveClusterModule(module, 'hasty', {
    keepGoing: true,
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });
  const finding = report.findings[0]!;
  const schedule = recordedScheduleOf(finding, report);
  expect(readRecordedSchedule(serializeSchedule(schedule))).toEqual(schedule);
  expect(describeFinding(finding, true).join()).not.toMatch(/Read:|--verbose/);
  return { ...schedule, text: describeFinding(finding, false).join('\n') };
}

const fail = (): never => {
  throw new Error('see line 7');
};

describe('the recording of a failure', () => {
  it('gives each step its own sends, events, output and state, even beside another test', async () => {
    const [first, second] = await Promise.all([record(hastyNodes()), record(hastyNodes())]);
    expect(second).toEqual(first);
    expect(first.start![1]).toEqual({ node: 'n2', state: { node: 'n2', values: [] } });
    expect(first.steps![4]).toMatchObject({
      out: [{ to: 'n3', message: 'y' }],
      events: [{ number: 5 }, { number: 6, event: { kind: 'decided' } }],
      printed: ['n2 takes y'],
    });
    expect(first.failure).toMatchObject({ rule: 'agreement', step: 4, cited: [0] });
    expect(first.text).toContain('state.values[0] = "y"');
    expect(first.text).not.toContain('"event 1"');
  });

  it('cites the earlier violation that leads to the disagreement', async () => {
    const deliver = () => ({
      events: [
        { kind: 'promise', ballot: 2, votes: [] },
        { kind: 'propose', value: 'undecided' },
        { kind: 'accepted', ballot: 1, value: 'undecided' },
      ],
    });
    const { failure, text } = await record(hastyNodes({ deliver }));
    expect(failure!.title).toBe(
      'n2 violates agreement in step 5, after a violation of promise-kept in step 4',
    );
    expect(text).toContain('n3 restarted');
    expect(failure!.cited).toEqual([0, 2, 3]);
  });

  it('marks the restart that the explanation lists', async () => {
    const { failure, text } = await record(
      hastyNodes({
        propose: (value) => ({
          events: [
            value === 'x'
              ? { kind: 'promise', ballot: 2, votes: [] }
              : { kind: 'accepted', ballot: 1, value },
          ],
        }),
      }),
      [
        { do: 'propose', node: 'n1', value: 'x' },
        { do: 'crash', node: 'n1' },
        { do: 'restart', node: 'n1' },
        { do: 'propose', node: 'n1', value: 'y' },
      ],
    );
    expect(text).toContain('n1 restarted');
    expect(failure!.cited).toEqual([0, 2]);
  });

  it('cites a crash within a step, although the explanation has none of its events', async () => {
    const module = hastyNodes({
      deliver: () => ({ syncs: [{ out: 0, events: 0, keys: ['votes'] }] }),
      crashBeforeSync: () => {},
    });
    const { failure, text } = await record(
      { ...module, capabilities: { ...module.capabilities, syncs: true } },
      [
        { do: 'propose', node: 'n1', value: 'x' },
        { do: 'deliver', from: 'n1', to: 'n3', message: 'x', crashBeforeSync: 1 },
        { do: 'propose', node: 'n2', value: 'y' },
      ],
    );
    expect(failure!.cited).toEqual([0, 1]);
    expect(text).toContain('* 2. deliver');
  });

  it('asks for a display state only once per step of a finding', { tags: 'long' }, async () => {
    const state = vi.fn(() => 0);
    const { findings, bounds } = await driveClusterModule(hastyNodes({ state }), 'hasty', {
      runs: 5,
      schedules: 20,
    });
    const steps = findings.flatMap((finding) => [...finding.start!, ...finding.steps!]);
    expect(state).toHaveBeenCalledTimes(steps.filter((step) => 'state' in step).length);
    expect(bounds.systematic?.pruned ?? null).toBeNull();
  });

  it('keeps the verdict and the output if the state function throws', async () => {
    const { failure, steps, text } = await record(hastyNodes({ state: fail }));
    expect(failure!.verdict).toBe('unsafe');
    expect(steps![4]!.printed).toEqual(['n2 takes y']);
    expect(text).toContain('the state command failed: Error: see line 7');
  });

  it('shows nothing of a replay that differs from the finding', async () => {
    let calls = 0;
    const { steps, text } = await record(
      hastyNodes({ deliver: () => ({ out: [{ to: 'n1', message: ++calls }] }) }),
    );
    expect(steps![3]).toEqual({ node: 'n3', out: [{ to: 'n1', message: 1 }] });
    expect(text).toContain('did not repeat this run');
  });

  it('has what a node printed before it failed an assertion', async () => {
    const deliver = (): never => {
      globalThis.console.debug('last words');
      return fail();
    };
    const { failure, steps } = await record(hastyNodes({ deliver }));
    expect(failure).toMatchObject({ rule: 'assertion', step: 3, got: 'Error: see line 7' });
    expect(steps![3]).toEqual({ node: 'n3', printed: ['last words'] });
  });

  it('has one step for the liveness check of a stuck cluster', async () => {
    const { failure, steps } = await record(hastyNodes({ propose: () => undefined }), [
      ACTIONS[0]!,
      { do: 'quiet', node: 'n1', steps: 50 },
    ]);
    expect(steps).toMatchObject([{ node: 'n1', state: { values: [] } }, {}]);
    expect(failure!.explanation.join('\n')).toMatch(/Ends in.*propose/s);
  });

  it('has what the nodes print when a failed liveness check begins', async () => {
    const propose = (): undefined => {
      globalThis.console.debug('no such address');
    };
    const { text } = await record(hastyNodes({ propose }), [
      { do: 'quiet', node: 'n1', steps: 50 },
    ]);
    expect(text).toMatch(/! 1\. liveness check.*\n +printed: no such address/);
  });

  it.each([20, 100])("shows a program's error after %i steps of a long log", async (errorStep) => {
    let count = 0;
    const timers = [{ id: 'tick', after: 10 }];
    const chatty: NodeModule = {
      capabilities: { timers: true, sockets: true },
      createNode: ({ node }) => ({
        start: () => ((count = 0), node === 'n1' ? { timers } : undefined),
        propose: () => undefined,
        deliver: () => undefined,
        fire() {
          globalThis.console.debug(
            ++count === errorStep ? 'a.b.DecoderException' : 'INFO'.padEnd(999),
          );
          return { timers };
        },
      }),
    };
    const { text } = await record(chatty, [{ do: 'quiet', node: 'n1', steps: 50 }]);
    expect(text).toMatch(/more lines with --verbose\)\n +printed: a\.b\.DecoderException/);
  });

  it('shows the last message of a cluster that then only idles', async () => {
    let hasSent = false;
    const idleNodes = hastyNodes({
      propose: (value) => {
        const out = hasSent ? [] : [{ to: 'n2', message: { type: 'ask', value } }];
        hasSent = true;
        return { out };
      },
    });
    const { failure } = await record(idleNodes, [{ do: 'quiet', node: 'n1', steps: 50 }]);
    expect(failure!.explanation.join('\n')).toMatch(/Ends in: +deliver n1 -> n2/);
  });
});
