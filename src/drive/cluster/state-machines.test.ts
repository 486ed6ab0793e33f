/** Nodes that report only what their state machines apply, restore and reply. */

import { describe, expect, test } from 'vitest';
import { createHarnessOf } from '../../../conformance/subjects/nodes/test-cluster.js';
import { check, readTraces } from '../../index.js';
import { describeOutcome } from '../../report/check/summary.js';
import { sampleOf } from '../../testing/sample.js';
import type { NodeEvent } from '../../trace/wire/wire.js';
import type { NodeModule } from '../adapter/module/node.js';
import { driveClusterModule } from './drive.js';

/**
 * In a script, `5` applies a command at index 5, and `r5` replies to it. `s5` restores a snapshot up
 * to it, `t5` takes one, and `!` is a restart. `b5` applies the command as a batch without `ops`.
 */
const CASES = [
  ['gaps that all replicas share', 'n1 2 3 6; n2 2 3 6', 'conforms'],
  ['a command that another has applied', 'n1 2 3 6; n2 2 6', 'unsafe'],
  ['a command that another applies later', 'n2 2 6; n1 2 3', 'unsafe'],
  ['the first command', 'n1 2 3; n2 3', 'unsafe'],
  ['the first command, which another applies later', 'n2 3; n1 2 3', 'unsafe'],
  ['commands within a snapshot', 'n1 2 3 6; n2 s4 6', 'conforms'],
  ['a command just after a snapshot', 'n1 2 3 6; n2 s2 6', 'unsafe'],
  ['nothing, after going back to an older snapshot', 'n1 2 3 6; n2 2 3 s2 3 6', 'conforms'],
  ['a command that an older snapshot has undone', 'n1 2 3 6; n2 2 3 s2 6', 'unsafe'],
  ['a command between two snapshots', 'n1 2 3 6; n2 s3 s2 6', 'unsafe'],
  ['a command that its own snapshot claims', 'n1 2 3 6; n2 2 t3 6', 'unsafe'],
  ['a gap that its own snapshot covers', 'n1 2 3 6; n2 2 3 t4 6', 'conforms'],
  ['nothing, but applies a command twice', 'n1 2 3 3', 'unsafe'],
  ['nothing, and starts over after a restart', 'n1 2 3 ! 2 3 6', 'conforms'],
  ['nothing, and loads its own snapshot', 'n1 2 3 ! t2 3 6', 'conforms'],
  ['nothing, and keeps its state in a restart', 'n1 2 3 ! t2 6', 'conforms'],
];

describe.each([
  ['multi', false],
  ['multi', true],
  ['whole-log', false],
  ['whole-log', true],
] as const)('%s, with request ids: %s', (profile, requests) => {
  function eventsOf(word: string): NodeEvent[] {
    const index = Number(word.slice(1));
    if (word === '!') return [{ kind: 'restart' }];
    if (word.startsWith('r')) return [{ kind: 'returned', slot: index, op: `request-v${index}` }];
    if (word.startsWith('b'))
      return [
        { kind: 'applied', slot: index, value: `v${index}` },
        { kind: 'executed', slot: index, op: `request-v${index}` },
      ];
    if (/^[st]/.test(word))
      return [{ kind: 'snapshot', upto: index, installed: word.startsWith('s') }];
    const [slot, value, op] = [Number(word), `v${word}`, `request-v${word}`];
    return requests
      ? [
          { kind: 'executed', slot, op },
          { kind: 'applied', slot, value, ops: [op] },
        ]
      : [{ kind: 'applied', slot, value }];
  }

  /** Returns the verdict and headline of a replay, and those of its trace. */
  async function play(script: string, complete: string[]): Promise<string[]> {
    const lines = script.split('; ').map((line) => line.split(' '));
    const module: NodeModule = {
      profiles: [profile],
      complete,
      capabilities: { requests },
      createNode: ({ node }) => ({
        start: () => ({ timers: [{ id: 'apply' }] }),
        fire: () => ({
          events:
            lines
              .find(([at]) => at === node)
              ?.slice(1)
              .flatMap(eventsOf) ?? [],
        }),
        propose: () => undefined,
        deliver: () => undefined,
      }),
    };
    const actions = [
      ...['v2', 'v3', 'v6'].map((value) => ({ do: 'propose', node: 'n1', value }) as const),
      ...lines.map(([node]) => ({ do: 'fire', node: node!, timer: 'apply' }) as const),
    ];
    const replay = { format: 'paxcheck-schedule', version: 1, nodes: 2, seed: 1, actions } as const;
    const { verdict, summary } = await driveClusterModule(module, 'nodes', { replay });
    const { recorder } = (await (await createHarnessOf(2, module)).run(actions, 'none')).cluster;
    expect(recorder.firstViolation !== undefined, 'with the precheck').toBe(verdict === 'unsafe');
    const outcomes = [`${verdict} ${summary}`];
    for await (const trace of readTraces(recorder.serialize(), 'run')) {
      const result = check(trace);
      outcomes.push(`${result.verdict} ${describeOutcome(result)}`);
    }
    return outcomes;
  }

  const twice = (pattern: string): unknown[] =>
    [0, 1].map((): unknown => expect.stringMatching(pattern));

  test.each(sampleOf(1, CASES))('a replica that passes over %s: %s', async (_, script, verdict) =>
    expect(await play(script, ['applied', 'snapshot'])).toEqual(twice(`^${verdict}`)),
  );

  if (requests)
    test.each(
      sampleOf(1, [
        ['n1 2 r3 6', 'unsafe'],
        ['n1 2 6 r3', 'unsafe'],
        ['n1 2 r3 3 6', 'conforms'],
      ]),
    )('an answered request is no entry of the library: %s', async (script, verdict) =>
      expect(await play(script, ['applied', 'snapshot'])).toEqual(twice(`^${verdict}`)),
    );

  if (requests && profile === 'multi')
    test.each(
      sampleOf(1, [
        ['n1 b2 b3; n2 b2 b3', 'conforms'],
        ['n1 2 4; n2 2 4', 'unsafe'],
        ['n1 b2 b4; n2 b2 b4', 'unsafe'],
      ]),
    )('a replica executes only requests of clients: %s', async (script, verdict) =>
      expect(await play(script, ['applied', 'snapshot'])).toEqual(twice(`^${verdict}`)),
    );

  test('a pass names an older snapshot', async () =>
    expect(await play('n1 2 3; n2 2 3 s2 3', ['applied', 'snapshot'])).toEqual(
      twice('^conforms.*older snapshot'),
    ));

  test('if snapshots may be hidden, the headline says when commands were skipped', async () => {
    expect((await play('n1 2 3 6; n2 2 6', ['applied']))[0]).toMatch(
      /^conforms.*skipped commands.*"complete"/,
    );
    expect((await play('n1 2 3 6; n2 2 3 6', ['applied']))[0]).toMatch(/^conforms(?!.*skipped)/);
  });
});
