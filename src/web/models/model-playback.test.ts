import { describe, expect, it } from 'vitest';
import { type ModelRun, loadModelRuns } from '../playback/model-file.js';
import { changesAt, playbackOfModelRun } from './model-playback.js';
import { pingReport } from './testing/ping-report.js';

const load = (text: string) =>
  loadModelRuns([{ name: 'saved.json', bytes: new TextEncoder().encode(text) }]);

function runsOf(report: object): readonly ModelRun[] {
  const result = load(JSON.stringify(report, null, 2));
  if (result.kind === 'error') throw new Error(result.message);
  return result.model.runs;
}

/** Returns the messages that the picture shows after the last step. */
function finalMessages(options: Parameters<typeof pingReport>[0]): string[] {
  const run = runsOf(pingReport(options))[0]!;
  const { messages } = playbackOfModelRun(run).sceneAt(run.actions.length);
  return messages.map(({ to, status }) => `${to} ${status}`);
}

describe('the playback of a node model', () => {
  it('lists the counterexample before the witnesses', () => {
    expect(runsOf(pingReport())).toMatchObject([
      { kind: 'Counterexample', property: 'Silent', modelName: 'ping.ts, servers=2' },
      { kind: 'Witness', property: 'CanPing' },
    ]);
  });

  it('opens a counterexample at its violation, and a witness at its start', () => {
    const runs = runsOf(pingReport()).map(playbackOfModelRun);
    expect(runs.map(({ openingStep }) => openingStep)).toEqual([2, 0]);
  });

  it('links a delivery to its sending, and marks the last step', () => {
    expect(playbackOfModelRun(runsOf(pingReport())[0]!).rows).toMatchObject([
      { sentence: 'c takes step ping; sends ping(1) to s1, s2', laneIndex: 0, violations: [] },
      { sentence: 's1 receives ping(1) from c', causeStepIndexes: [0], violations: ['Silent'] },
    ]);
  });

  it("names each message's sender, and numbers its copies", () => {
    const run = runsOf(pingReport({ network: {}, kinds: ['step', 'step'] }))[0]!;
    const { messages } = playbackOfModelRun(run).sceneAt(2);
    expect(messages.flatMap(({ to, text }) => (to === 's1' ? text : []))).toEqual([
      'c: ping(1)',
      'c: ping(1) #2',
    ]);
  });

  it.each([
    [{ vote: { ballot: 2, value: 'x' } }, 'c: ping(2)'],
    [{ ballot: 3, vote: { ballot: 2 } }, 'c: ping(3)'],
    [{ vote: null }, 'c: ping'],
  ])('labels a message with the fields %j by its outermost numbers', (fields, label) => {
    const run = runsOf(pingReport({ fields }))[0]!;
    expect(playbackOfModelRun(run).sceneAt(1).messages[0]!.text).toBe(label);
  });

  it('shows only the changed fields', () => {
    const run = runsOf(pingReport())[0]!;
    expect([0, 1, 2].map((cursor) => changesAt(run, cursor))).toEqual([
      [],
      [],
      [{ path: 's1.seen.count', before: '0', after: '1' }],
    ]);
    expect(playbackOfModelRun(run).sceneAt(2).groups[1]!.nodes[0]!.facts).toEqual([
      { label: 'seen', text: '{count: 1}', isChanged: true },
      { label: 'role', text: '"server"', isChanged: false },
    ]);
  });

  it.each([
    ['persistent', 'step receive', ['s1 delivered', 's2 in flight']],
    ['persistent', 'step receive receive', ['s1 delivered', 's2 in flight']],
    ['persistent', 'step step', ['s1 in flight', 's2 in flight']],
    [{}, 'step step receive', ['s1 delivered', 's2 in flight', 's1 in flight', 's2 in flight']],
    [{ loss: true }, 'step lose', ['s1 lost', 's2 in flight']],
    [{ duplication: true }, 'step duplicate', ['s1 delivered', 's1 in flight', 's2 in flight']],
  ] as const)('follows the messages of network %j through "%s"', (network, kinds, expected) => {
    expect(finalMessages({ network, kinds: kinds.split(' ') })).toEqual(expected);
  });
});

describe('a saved report that the page cannot show', () => {
  const report = pingReport();
  const text = JSON.stringify(report);
  const withViolation = (fields: object): string =>
    JSON.stringify({ ...report, violation: { ...report.violation, ...fields } });

  it.each([
    ['not the output of', '{}'],
    ['not valid JSON', text.slice(0, -9)],
    ['levels deep', text.replace('null', `${'['.repeat(50_000)}${']'.repeat(50_000)}`)],
    ['built-in model', JSON.stringify({ ...report, module: undefined })],
    ['--verbose', JSON.stringify({ ...report, violation: undefined, invariants: [] })],
    ['needs a node model', withViolation({ states: [{ count: 0 }] })],
    ['Save it again', withViolation({ actions: undefined })],
    ['Save it again', text.replace('"node":"c"', '"node":"nobody"')],
  ])('gets a message with "%s"', (expected, content) => {
    expect(JSON.stringify(load(content))).toContain(expected);
  });

  it('never crashes, whichever value is replaced', { tags: 'long' }, () => {
    const damage = (position: number, replacement: unknown): string | undefined => {
      let count = 0;
      const damaged = JSON.stringify(report, (_, value: unknown) =>
        count++ === position ? replacement : value,
      );
      return count > position ? damaged : undefined;
    };
    for (const replacement of [null, 'x', [], {}, [null]])
      for (let position = 1; damage(position, replacement) !== undefined; position++) {
        const result = load(damage(position, replacement)!);
        for (const run of result.kind === 'model' ? result.model.runs : [])
          for (const cursor of run.states.keys())
            expect(() => [
              playbackOfModelRun(run).sceneAt(cursor),
              changesAt(run, cursor),
            ]).not.toThrow();
      }
  });
});
