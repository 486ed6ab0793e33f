import { describe, expect, it } from 'vitest';
import type { Activation } from '../../../../../model/whole-log/membership.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { checkInOrder, checkPerNode, headerOf } from './testing/traces.js';

// In these tests a node's id is one letter, so a string stands for a list of nodes.
const nodesOf = (letters: string): string[] => letters.match(/./g) ?? [];

type Step = readonly object[];

const each = (nodes: string, fields: object): Step =>
  nodesOf(nodes).map((at) => ({ at, ...fields }));
const accept = (at: string, ballot: number, upto: number): Step => [
  { at, kind: 'accept', ballot, upto },
];
const vote = (nodes: string, ballot: number, upto: number): Step =>
  each(nodes, { kind: 'accepted', ballot, upto });
const chosen = (at: string, ballot: number, upto: number): Step => [
  { at, kind: 'chosen', ballot, upto },
];

/** The first of `nodes` is the leader. */
const elect = (nodes: string, ballot: number, upto: number): Step => [
  ...each(nodes, { kind: 'promise', ballot, to: nodes[0] }),
  ...accept(nodes[0]!, ballot, upto),
];
const commit = (nodes: string, ballot: number, upto: number): Step => [
  ...accept(nodes[0]!, ballot, upto),
  ...vote(nodes, ballot, upto),
  ...chosen(nodes[0]!, ballot, upto),
];

/** `voters` is a list of members, or `members+outgoing`. */
function configure(nodes: string, voters: string, from?: number, fields: object = {}): Step {
  const [members, outgoing] = voters.split('+').map(nodesOf);
  return each(nodes, { kind: 'configure', members, outgoing, from, ...fields });
}
const change = (at: string, ballot: number, from: number, voters: string): Step => [
  ...accept(at, ballot, from),
  ...configure(at, voters, from),
];
const pending = (at: string, ballot: number, from: number): Step => [
  ...accept(at, ballot, from),
  { at, kind: 'configure', pending: true, from },
];

const eventsOf = (steps: readonly Step[]): TraceEvent[] =>
  JSON.parse(JSON.stringify(steps.flat())) as TraceEvent[];

/** Nodes a, b and c are the voters, and a has committed one entry in ballot 1. */
const START = [
  each('de', { kind: 'restart' }),
  configure('abc', 'abc'),
  elect('ab', 1, 0),
  commit('abc', 1, 1),
];

function expectConforms(activation: Activation, ...steps: Step[]): void {
  const header = headerOf(activation, nodesOf('abcde'));
  const events = eventsOf([...START, ...steps]);
  expect(checkInOrder(header, events).verdict).toBe('conforms');
  expect(checkPerNode(header, events).verdict).toBe('conforms');
}

/** Expects the first violation at the last event. */
function expectViolation(rule: string, activation: Activation, ...steps: Step[]): void {
  const events = eventsOf([...START, ...steps]);
  const result = checkInOrder(headerOf(activation, nodesOf('abcde')), events);
  expect(result.first).toMatchObject({ rule, line: events.length });
  expect(result.verdict).not.toBe('conforms');
}

const untestedRules = (activation: Activation, ...steps: Step[]): string[] =>
  checkInOrder(headerOf(activation, nodesOf('abcde')), eventsOf([...START, ...steps]))
    .lacking.filter(({ kinds }) => kinds.includes('configure'))
    .map(({ rule }) => rule);

describe('a change that is in force once it is appended', () => {
  const addD = change('a', 1, 2, 'abcd');

  it('counts neither learners nor the old quorums', () => {
    expectViolation('chosen-has-votes', 'append', commit('ade', 1, 2));
    expectViolation('chosen-has-votes', 'append', addD, commit('ab', 1, 2));
    expectConforms('append', addD, commit('abd', 1, 2));
  });

  it('is inherited through a vote, a snapshot and a restart', () => {
    const restart = [{ at: 'b', kind: 'restart', log: [[1, 2]] }];
    const snapshot = [{ at: 'b', kind: 'snapshot', upto: 2, installed: true, ballot: 1 }];
    for (const inheritance of [vote('b', 1, 2), restart, snapshot]) {
      const steps = [addD, commit('acd', 1, 2), inheritance];
      expectViolation('leader-has-quorum', 'append', ...steps, elect('bc', 2, 2));
      expectConforms('append', ...steps, elect('bcd', 2, 2));
    }
  });

  it('is rolled back when its entry is truncated', () => {
    const overwritten = [addD, elect('bc', 2, 1), commit('bca', 2, 2)];
    expectConforms('append', ...overwritten, elect('ab', 3, 2), commit('ab', 3, 3));
  });

  it('does not count a leader that removes itself', () => {
    const removeA = change('a', 1, 2, 'bc');
    expectViolation('chosen-has-votes', 'append', removeA, commit('ab', 1, 2));
    expectConforms('append', removeA, commit('abc', 1, 2));
  });

  it('needs both majorities while it is joint', () => {
    const joint = change('a', 1, 2, 'cde+abc');
    expectViolation('chosen-has-votes', 'append', joint, commit('ade', 1, 2));
    expectViolation('chosen-has-votes', 'append', joint, commit('abc', 1, 2));
    expectConforms(
      'append',
      joint,
      commit('acd', 1, 2),
      change('a', 1, 3, 'cde'),
      commit('ade', 1, 3),
    );
  });

  it('is reported where the leader makes it too early or too large', () => {
    expectViolation('one-change-at-a-time', 'append', addD, change('a', 1, 3, 'abcde'));
    expectViolation('commit-before-change', 'append', elect('bc', 2, 1), change('b', 2, 2, 'bc'));
    expectViolation('configurations-intersect', 'append', change('a', 1, 2, 'abcde'));
    expectViolation('activation-is-due', 'append', configure('a', 'ab', 3));
    expectViolation('activation-is-due', 'append', configure('b', 'ab', 2));
  });

  it('may be logged by the leader just before its entry', () => {
    const earlyAddD = configure('a', 'abcd', 2);
    const earlyAddE = configure('a', 'abcde', 3);
    expectConforms('append', earlyAddD, commit('abd', 1, 2), earlyAddE, commit('ade', 1, 3));
    expectViolation('chosen-has-votes', 'append', earlyAddD, commit('ab', 1, 2));
    expectViolation('one-change-at-a-time', 'append', earlyAddD, accept('a', 1, 2), earlyAddE);
    expectViolation('commit-before-change', 'append', elect('bc', 2, 1), configure('b', 'bc', 2));
    expectViolation('configurations-intersect', 'append', configure('a', 'abcde', 2));
  });

  describe('without `from`', () => {
    const unplaced = (at: string, ballot: number, upto: number, voters: string): Step => [
      ...accept(at, ballot, upto),
      ...configure(at, voters),
    ];

    it("is the entry of the leader's last event", () => {
      const first = unplaced('a', 1, 2, 'abcd');
      expectViolation(
        'commit-before-change',
        'append',
        elect('bc', 2, 1),
        unplaced('b', 2, 2, 'bc'),
      );
      expectViolation('one-change-at-a-time', 'append', first, unplaced('a', 1, 3, 'abcde'));
      expectConforms('append', first, commit('abd', 1, 2), unplaced('a', 1, 3, 'abcde'));
      expect(untestedRules('append', first, configure('b', 'abcd'))).toEqual([]);
    });

    it('is no change if it repeats the voters', () => {
      expectConforms('append', unplaced('a', 1, 2, 'abc'), unplaced('a', 1, 3, 'abcd'));
    });

    it('may be any entry of a batch', () => {
      const toTwo = [change('a', 1, 2, 'ab'), commit('ab', 1, 2)];
      const steps = [...toTwo, unplaced('a', 1, 4, 'b'), vote('b', 1, 3), elect('b', 2, 3)];
      const header = headerOf('append', nodesOf('abcde'));
      expect(checkInOrder(header, eventsOf([...START, ...steps])).findings).toEqual([]);
      expectViolation(
        'leader-has-quorum',
        'append',
        ...toTwo,
        unplaced('a', 1, 3, 'b'),
        elect('b', 2, 2),
      );
    });

    it('leaves the rules untested after any other event', () => {
      expect(
        untestedRules('append', accept('a', 1, 2), vote('a', 1, 2), configure('a', 'ab')),
      ).toEqual(['one-change-at-a-time', 'commit-before-change']);
    });
  });

  it('must have the same voters at every node', () => {
    expectViolation(
      'configuration-of-slot',
      'append',
      addD,
      vote('b', 1, 2),
      configure('b', 'abce', 2),
    );
  });

  it('must have quorums whose phases intersect', () => {
    const quorums = { kind: 'flexible', phase1: 1, phase2: 2 };
    expectViolation('quorums-intersect', 'append', configure('b', 'abc', undefined, { quorums }));
  });
});

describe('a change that is in force once it is applied', () => {
  const first = [pending('a', 1, 2), commit('ab', 1, 2)];

  it('leaves the old quorums in force until then', () => {
    expectConforms(
      'commit',
      ...first,
      commit('ab', 1, 3),
      configure('a', 'abcd', 2),
      chosen('a', 1, 3),
    );
    expectViolation(
      'chosen-has-votes',
      'commit',
      ...first,
      configure('a', 'abcd', 2),
      commit('ab', 1, 3),
    );
  });

  it('chooses entries at the moment when the leader applies it', () => {
    const steps = [...first, accept('a', 1, 3), vote('ad', 1, 3)];
    const decided = each('d', { kind: 'decided', upto: 3 });
    expectViolation('decided-is-chosen', 'commit', ...steps, decided);
    const toTwo = [...first, configure('a', 'ab', 2), pending('a', 1, 3), commit('ab', 1, 3)];
    const alone = [accept('a', 1, 4), vote('ad', 1, 4), configure('a', 'a', 3)];
    expectConforms('commit', ...toTwo, ...alone, each('d', { kind: 'decided', upto: 4 }));
  });

  it('may be applied again after a restart', () => {
    const restart = [each('b', { kind: 'restart' }), configure('b', 'abc', 0)];
    expectConforms(
      'commit',
      ...first,
      configure('ab', 'abcd', 2),
      ...restart,
      configure('b', 'abcd', 2),
    );
  });

  it('comes with an installed snapshot', () => {
    const snapshot = each('c', { kind: 'snapshot', upto: 2, installed: true, ballot: 1 });
    expectViolation(
      'leader-has-quorum',
      'commit',
      ...first,
      configure('a', 'abcd', 2),
      snapshot,
      elect('cb', 2, 2),
    );
  });

  it('is reported where it comes too early or is too large', () => {
    expectViolation('activation-is-due', 'commit', pending('a', 1, 2), configure('a', 'ab', 2));
    expectViolation('activation-is-due', 'commit', pending('a', 1, 2), configure('a', 'ab'));
    expectViolation('one-change-at-a-time', 'commit', pending('a', 1, 2), pending('a', 1, 3));
    expectViolation('configurations-intersect', 'commit', ...first, configure('a', 'ade'));
  });

  it('leaves the rules untested that need `pending`', () => {
    expect(untestedRules('commit', ...first, configure('a', 'ab'))).toEqual([]);
    expect(untestedRules('commit', commit('ab', 1, 2), configure('a', 'ab', 2))).toEqual([
      'one-change-at-a-time',
    ]);
    expect(untestedRules('commit', commit('ab', 1, 2), configure('a', 'ab'))).toContain(
      'activation-is-due',
    );
  });

  it('is not applied by a node that names earlier voters without `from`', () => {
    const propose = (upto: number, voters: string): Step[] => [
      accept('a', 1, upto),
      configure('a', voters, undefined, { pending: true }),
    ];
    const steps = [
      ...propose(2, 'abcd'),
      commit('ab', 1, 2),
      configure('a', 'abcd'),
      ...propose(3, 'abcde'),
      vote('b', 1, 3),
    ];
    const election = elect('bcd', 2, 3);
    expectViolation(
      'configuration-is-current',
      'commit',
      ...steps,
      configure('b', 'abc'),
      election,
    );
    expectConforms('commit', ...steps, configure('b', 'abcd'), election);
  });

  it('must be applied before an election with the next change in the log', () => {
    const second = [configure('a', 'abcd', 2), pending('a', 1, 3), vote('b', 1, 3)];
    expectViolation('configuration-is-current', 'commit', ...first, ...second, elect('bc', 2, 3));
  });
});

describe('a stop-sign', () => {
  const stopped = [pending('a', 1, 2), commit('ab', 1, 2)];

  it('may replace all members, who start with a higher ballot', () => {
    const migrate = each('de', { kind: 'snapshot', upto: 2, installed: true });
    expectConforms(
      'stop-sign',
      ...stopped,
      migrate,
      configure('ade', 'de', 2),
      elect('de', 2, 2),
      commit('de', 2, 3),
    );
  });

  it('is the last entry of its configuration, in later ballots too', () => {
    expectViolation('stop-sign-is-last', 'stop-sign', ...stopped, accept('a', 1, 3));
    expectViolation(
      'stop-sign-is-last',
      'stop-sign',
      ...stopped,
      configure('a', 'ab', 2),
      accept('a', 1, 3),
    );
    expectViolation(
      'stop-sign-is-last',
      'stop-sign',
      ...stopped,
      elect('bc', 2, 2),
      accept('b', 2, 3),
    );
  });

  it('must be chosen before the next configuration starts', () => {
    expectViolation('activation-is-due', 'stop-sign', pending('a', 1, 2), configure('d', 'de', 2));
  });
});

it('does not expect missing votes from learners that log nothing', () => {
  const events = eventsOf([...START.slice(1), pending('a', 1, 2), configure('a', 'ab', 2)]);
  const { first } = checkInOrder(headerOf('commit', nodesOf('abcde')), events);
  expect(first?.rule).toBe('activation-is-due');
});

it("takes a change right after a deposed leader's entry for that leader's own", () => {
  expectViolation(
    'commit-before-change',
    'append',
    change('a', 1, 2, 'abcd'),
    vote('a', 1, 2),
    elect('bc', 2, 1),
    elect('acd', 3, 2),
    change('b', 2, 2, 'abcd'),
  );
});

it.each([
  ['snapshots-agree', { kind: 'snapshot', upto: 3 }],
  ['applied-is-decided', { kind: 'applied', slot: 1 }],
])('reports %s although a gap leaves the chosen entries in doubt', (rule, fields) => {
  const events = eventsOf([
    ...START,
    commit('ab', 1, 2),
    each('c', { kind: 'lost' }),
    elect('cb', 2, 2),
    commit('cab', 2, 3),
    each('a', { ...fields, value: 'x' }),
    each('b', { ...fields, value: 'y' }),
  ]);
  const { verdict, findings } = checkInOrder(headerOf('commit', nodesOf('abcde')), events);
  expect([verdict, findings.at(-1)?.rule]).toEqual(['unsafe', rule]);
});

describe('a trace that starts in mid-run', () => {
  const header = headerOf('append', nodesOf('abcde'));
  const commits = (from: number): Step[] =>
    Array.from({ length: 30 }, (_, index) => commit('ab', 7, from + index));

  it('may lack the change that explains a small quorum', () => {
    expect(checkInOrder(header, eventsOf(commits(50))).findings).toEqual([]);
  });

  describe('whose leader was the only voter until it applied a change', () => {
    const decided = (upto: number): Step => each('a', { kind: 'decided', upto });
    const checkWith = (...steps: Step[]) =>
      checkInOrder(
        headerOf('commit', nodesOf('abcde')),
        eventsOf([
          commit('abcde', 7, 49),
          ...commits(50),
          pending('a', 7, 80),
          commit('a', 7, 81),
          configure('a', 'ab'),
          accept('a', 7, 82),
          vote('a', 7, 82),
          ...steps,
        ]),
      );

    it('may decide the entries that the leader chose alone', () => {
      expect(checkWith(decided(81)).findings).toEqual([]);
    });

    it('cannot pass with a decision that lacks the votes of the new voters', () => {
      const result = checkWith(vote('b', 7, 82), accept('a', 7, 83), decided(83));
      expect(result).toMatchObject({ verdict: 'inconclusive', findings: [] });
    });
  });

  it('neither passes nor blames a commit without a quorum of a logged change', () => {
    const known = [...commits(50), change('a', 7, 80, 'ab'), ...commits(80)];
    const events = eventsOf([...known, commit('a', 7, 110)]);
    expect(checkInOrder(header, events)).toMatchObject({ verdict: 'inconclusive', findings: [] });
  });
});

describe('a snapshot of an unchosen entry, after a `configure` without `from`', () => {
  const snapshot = [...accept('a', 1, 2), { at: 'c', kind: 'snapshot', upto: 2, installed: true }];

  it("is a violation if a node has only repeated everybody's voters [snapshot-is-chosen]", () => {
    expectViolation('snapshot-is-chosen', 'commit', configure('cd', 'abc'), snapshot);
  });

  it('is not judged if the voters have changed', () => {
    const events = eventsOf([...START, configure('c', 'abcd'), snapshot]);
    const { first, verdict } = checkInOrder(headerOf('commit', nodesOf('abcde')), events);
    expect([first?.rule, verdict]).toEqual([undefined, 'inconclusive']);
  });
});
