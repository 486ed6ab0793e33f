import { describe, expect, test } from 'vitest';
import { type NodeRoles, LAYOUTS } from '../../../../conformance/subjects/separate-roles.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { Layout } from './layout.js';

const declaring = (nodeRoles: NodeRoles): Layout =>
  new Layout({ nodeRoles } as HelloAnswer, Object.keys(nodeRoles));
const named = (name: keyof typeof LAYOUTS): Layout => declaring(LAYOUTS[name]);
const undeclared = (nodes: string): Layout => new Layout({} as HelloAnswer, nodes.split(' '));
const messagesTo = (nodes: string) => nodes.split(' ').map((to) => ({ to }));

describe('nodes that declare nothing', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const layout = undeclared('n1 n2 n3');

  test('all lead, vote, learn and take requests', () => {
    expect(layout).toMatchObject({
      leaders: nodes,
      acceptors: nodes,
      learners: nodes,
      clients: nodes,
      majority: 2,
      leadersVote: true,
    });
    expect([layout.clientFor('n2'), layout.learnerFor('n2')]).toEqual(['n2', 'n2']);
    expect(layout.withCompanions(['n2'])).toEqual(['n2']);
    expect(layout.speaksFor('n1', 'n2')).toBe(false);
  });

  test('form a group of the first distinct nodes', () => {
    expect(layout.groupOf(['n3', 'n3', 'n1', 'n2'], 2)).toEqual(['n3', 'n1']);
  });

  test('can replace a leader only among three members or more', () => {
    expect(layout.canReplace('n1')).toBe(true);
    expect(layout.canReplace('n1', ['n1', 'n2'])).toBe(false);
    expect(undeclared('n1 n2').canReplace('n1')).toBe(false);
  });
});

describe('declared roles', () => {
  test('make a majority of the acceptors alone', () => {
    expect(named('twelve')).toMatchObject({ majority: 4, leadersVote: false });
    expect(named('voting leaders')).toMatchObject({ majority: 2, leadersVote: true });
    expect(named('textbook').countVoters(['p1', 'a1', 'a1', 'l1', 'a3'])).toBe(2);
  });

  test('send requests to the clients, or else to the leaders', () => {
    expect(named('replicas').clients).toEqual(['r1', 'r2']);
    expect(named('textbook').clients).toEqual(['p1', 'p2']);
    expect(named('textbook').clients).toContain(named('textbook').clientFor('a3'));
  });

  test.each<[keyof typeof LAYOUTS, string[], string[]]>([
    ['textbook', ['l1'], ['l2']],
    ['replicas', ['r1'], ['r2']],
    ['one client', ['c1'], ['c1']],
    ['learning acceptors', ['a1'], ['a2']],
    ['no learner', [], []],
  ])('give the leaders of "%s" the companions %j and %j', (name, first, second) => {
    const layout = named(name);
    expect([layout.companionsOf('p1'), layout.companionsOf('p2')]).toEqual([first, second]);
  });

  test('add each companion to a group once, unless it leads or votes', () => {
    expect(named('one client').withCompanions(['p1', 'p2'])).toEqual(['p1', 'p2', 'c1']);
    expect(named('learning acceptors').withCompanions(['p1', 'a3'])).toEqual(['p1', 'a3']);
    const layout = declaring({ p1: ['leader'], p2: ['leader', 'learner'], a1: ['acceptor'] });
    expect(layout.withCompanions(['p1'])).toEqual(['p1']);
  });

  test("credit a leader with any learner's decision, but not with another leader's", () => {
    const layout = named('learning acceptors');
    expect(['p1', 'a3', 'p2'].map((node) => layout.speaksFor(node, 'p1'))).toEqual([
      true,
      true,
      false,
    ]);
  });

  test.each<[keyof typeof LAYOUTS, string, string, string]>([
    ['textbook', 'a leader beside its acceptors', 'l1 a3 p2 p1 a1 a2', 'p2 a3 a1'],
    ['textbook', 'the first leader if the list has none', 'a2 a1 a3', 'p1 a2 a1'],
    ['voting leaders', "the leader's own vote", 'a1 l1 p2 p1', 'p2 a1'],
    ['one acceptor', 'the only acceptor', 'p2 a1 p1', 'p2 a1'],
  ])('form a group of two votes in "%s" with %s', (name, _, order, group) => {
    expect(named(name).groupOf(order.split(' '), 2).join(' ')).toBe(group);
  });

  test('add a leader only to nodes that have none', () => {
    expect(named('textbook').withLeader(['a1', 'p2'])).toEqual(['a1', 'p2']);
    expect(named('textbook').withLeader(['a1'])).toEqual(['p1', 'a1']);
  });

  test.each<[keyof typeof LAYOUTS, string, string, boolean]>([
    ['textbook', 'p1', 'a1 a2 a3', true],
    ['textbook', 'p1', 'l1 l2', false],
    ['textbook', 'p1', 'a1 l1', false],
    ['learning acceptors', 'a1', 'a1 a2 a3', false],
    ['one acceptor', 'p1', 'a1', true],
    ['one server', 's1', 's1', false],
  ])(
    'say whether in "%s" messages from %s to %s are a broadcast: %s',
    (name, from, to, expected) => {
      expect(named(name).isBroadcast(from, messagesTo(to))).toBe(expected);
    },
  );

  test('can replace a leader only by another, and with a majority without it', () => {
    expect(named('one acceptor').canReplace('p1')).toBe(true);
    expect(named('one leader').canReplace('p1')).toBe(false);
    const layout = declaring({ p1: ['leader', 'acceptor'], p2: ['leader'], a1: ['acceptor'] });
    expect([layout.canReplace('p1'), layout.canReplace('p2')]).toEqual([false, true]);
  });
});
