import { describe, expect, test } from 'vitest';
import { formatNodeAction } from '../report/schedule/action-text.js';
import { readSchedule } from './schedule-file.js';
import type { NodeAction, Schedule } from './schedule.js';

const scheduleJson = (actions: readonly unknown[]): string =>
  JSON.stringify({ format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions });

const ACTION_EXAMPLES: readonly [NodeAction, string][] = [
  [{ do: 'propose', node: 'n1', value: 'x' }, 'propose "x" at n1'],
  [{ do: 'deliver', from: 'n1', to: 'n2', message: { a: 1 } }, 'deliver n1 -> n2: {"a":1}'],
  [{ do: 'drop', from: 'n1', to: 'n2', message: null }, 'drop n1 -> n2: null'],
  [
    { do: 'duplicate', from: 'n1', to: 'n1', message: 'm'.repeat(2000) },
    `duplicate n1 -> n1: "${'m'.repeat(998)}…`,
  ],
  [{ do: 'fire', node: 'n3', timer: 't' }, 'fire timer "t" of n3'],
  [{ do: 'crash', node: 'n3' }, 'crash n3'],
  [{ do: 'restart', node: 'n3' }, 'restart n3'],
  [{ do: 'partition', groups: [['n1'], ['n2', 'n3']] }, 'partition {n1} | {n2, n3}'],
  [{ do: 'heal' }, 'heal the partition'],
  [
    { do: 'quiet', node: 'n2', steps: 9 },
    'liveness check: all faults end, and a client sends new requests, first to n2',
  ],
];

describe('schedule files', () => {
  test('parses and formats every kind of action', () => {
    const actions = ACTION_EXAMPLES.map(([action]) => action);
    expect((readSchedule(scheduleJson(actions)) as Schedule).actions).toEqual(actions);
    expect(ACTION_EXAMPLES.map(([action]) => formatNodeAction(action))).toEqual(
      ACTION_EXAMPLES.map(([, text]) => text),
    );
  });

  test.each<[string, string, string]>([
    ['no JSON', '{', 'the file is not JSON'],
    ['nothing', '\n', 'the file is empty'],
    ['another format', '{"format":"paxos-trace"}', '"format" must be "paxcheck-schedule"'],
    ['no object', '[]', '"format" must be "paxcheck-schedule"'],
    ['another version', '{"format":"paxcheck-schedule","version":2}', '"version" is 2'],
    [
      'too many nodes',
      '{"format":"paxcheck-schedule","version":1,"nodes":99,"seed":1,"actions":[]}',
      '"nodes" must be a number from 1 to 7',
    ],
    ...[['p1'], ['p1', 'p1'], ['p1', '../a1'], 'p1'].map((names): [string, string, string] => [
      `the names ${JSON.stringify(names)}`,
      JSON.stringify({
        format: 'paxcheck-schedule',
        version: 1,
        nodes: 2,
        names,
        seed: 1,
        actions: [],
      }),
      '"names" must list one name for each node',
    ]),
    [
      'a node that it does not name',
      '{"format":"paxcheck-schedule","version":1,"nodes":2,"names":["p1","a1"],"seed":1,"actions":[{"do":"crash","node":"n1"}]}',
      'expected one of p1, a1',
    ],
    [
      'no seed',
      '{"format":"paxcheck-schedule","version":1,"nodes":3,"actions":[]}',
      '"seed" must be a number',
    ],
    [
      'no actions',
      '{"format":"paxcheck-schedule","version":1,"nodes":3,"seed":1}',
      '"actions" must be a list',
    ],
    [
      'an unknown action',
      scheduleJson([{ do: 'heal' }, { do: 'explode' }]),
      'action 2: "do" is "explode"',
    ],
    ['an action in capitals', scheduleJson([{ do: 'HEAL' }]), 'did you mean "heal"?'],
    ['no action', scheduleJson([null]), 'action 1: expected a JSON object'],
    [
      'an unknown node',
      scheduleJson([{ do: 'crash', node: 'n4' }]),
      'action 1: "node" is "n4"; expected one of n1, n2, n3',
    ],
    [
      'an action without "do"',
      scheduleJson([{ do: 'heal' }, { from: 'n1', to: 'n1', message: {} }]),
      'action 2: the field "do" is missing',
    ],
    ['a crash of nobody', scheduleJson([{ do: 'crash' }]), 'action 1: the field "node" is missing'],
    [
      'no message',
      scheduleJson([{ do: 'deliver', from: 'n1', to: 'n2' }]),
      'action 1: the field "message" is missing',
    ],
    [
      'groups of nobody',
      scheduleJson([{ do: 'partition', groups: [['x']] }]),
      'action 1: "groups"',
    ],
    [
      'a timer that is none',
      scheduleJson([{ do: 'fire', node: 'n1', timer: 1 }]),
      'action 1: "timer"',
    ],
    [
      'steps that are none',
      scheduleJson([{ do: 'quiet', node: 'n1', steps: -1 }]),
      'action 1: "steps"',
    ],
  ])('rejects a file with %s', (_, text, problem) => {
    expect(readSchedule(text)).toEqual(expect.stringContaining(problem));
  });
});

describe('a liveness check with unreachable nodes', () => {
  const quiet = { do: 'quiet', node: 'n3', steps: 9 } as const;

  test('names the nodes', () => {
    expect(formatNodeAction({ ...quiet, down: ['n1'] })).toContain('n1 stays unreachable');
    expect(formatNodeAction({ ...quiet, down: ['n1', 'n2'] })).toContain(
      'n1 and n2 stay unreachable, all other faults end',
    );
  });

  test.each([[['n3']], [['n9']], ['n1']])('refuses "down": %j', (down) => {
    expect(readSchedule(scheduleJson([{ ...quiet, down }]))).toContain(
      'a list of nodes other than n3',
    );
  });
});
