/**
 * Handwritten examples of the rules on membership changes. Each violating trace goes on until two
 * different entries are chosen.
 */

import { type RulePair, commit, election, ENTRY_CHOSEN, nodesOf, promises, votes } from './runs.js';

/** Node n1 appends a change as entry `from` of ballot 1, and uses it at once. */
const appendChange = (from: number, voters: string): string[] => [
  `n1 accept 1 ${from}`,
  `n1 configure from=${from} ${voters}`,
];

/** Node n1 appends a change as entry `from` of ballot 1, and announces it without using it. */
const announceChange = (from: number, voters: string): string[] => [
  `n1 accept 1 ${from}`,
  `n1 configure from=${from} ${voters} pending=true`,
];

/** Node n1 commits a change with n2, and only then uses it. */
const commitChange = (from: number, voters: string): string[] => [
  ...announceChange(from, voters),
  ...votes('n1', 1, ['n2'], from),
  `n1 configure from=${from} ${voters}`,
];

/** Nodes n2 and n3 know only entry 1 and the first configuration, and commit an entry 2. */
const OLD_MAJORITY_COMMITS = [...election('n2', 2, ['n3'], 1), ...commit('n2', 2, ['n3'], 2)];

/** In a cluster of four, all nodes have entry 1, and only n1 has entry 2. */
const FOUR_NODE_START = [
  ...election('n1', 1, ['n2', 'n3'], 0),
  ...commit('n1', 1, ['n2', 'n3', 'n4'], 1),
  'n1 accept 1 2',
  'n1 accepted 1 2',
];
const N1_REMOVES_N4 = 'n1 configure from=2 members=[n1,n2,n3]';
const N2_TAKES_OVER = [...election('n2', 2, ['n3', 'n4'], 1), 'n2 accept 2 2'];
const N2_REMOVES_N1 = 'n2 configure from=2 members=[n2,n3,n4]';

/** After those two removals, {n2, n4} and {n1, n3} are both quorums. */
const DISJOINT_QUORUMS_COMMIT = [
  ...votes('n2', 2, ['n4'], 2),
  ...election('n1', 3, ['n3'], 2),
  ...commit('n1', 3, ['n3'], 3),
];

/** Node n3 learns the stop-sign in entry 2, and goes on as the only member. */
const N3_SUCCEEDS = [
  'n3 accepted 1 2',
  'n3 decided 2',
  'n3 configure from=2 members=[n3]',
  ...election('n3', 2, [], 2),
  ...commit('n3', 2, [], 3),
];

export const MEMBERSHIP_PAIRS: readonly RulePair[] = [
  {
    rule: 'one-change-at-a-time',
    start: [...ENTRY_CHOSEN, ...appendChange(2, 'members=[n1,n2]')],
    kept: {
      about: 'n1 commits the removal of n3 before it removes n2',
      lines: [
        ...votes('n1', 1, ['n2'], 2),
        ...appendChange(3, 'members=[n1]'),
        ...votes('n1', 1, [], 3),
      ],
    },
    broken: {
      about:
        'n1 removes both peers without them and commits alone, while they choose another entry 2',
      before: ['n1 accept 1 3'],
      violation: 'n1 configure from=3 members=[n1]',
      after: [...votes('n1', 1, [], 3), ...OLD_MAJORITY_COMMITS],
    },
  },
  {
    rule: 'configurations-intersect',
    start: [...ENTRY_CHOSEN, 'n1 accept 1 2'],
    kept: {
      about: 'n1 removes two peers through a joint configuration',
      lines: [
        'n1 configure from=2 members=[n1] outgoing=[n1,n2,n3]',
        ...votes('n1', 1, ['n2'], 2),
        ...appendChange(3, 'members=[n1]'),
        ...votes('n1', 1, [], 3),
      ],
    },
    broken: {
      about:
        'n1 removes two peers in one step and commits alone, while they choose another entry 2',
      violation: 'n1 configure from=2 members=[n1]',
      after: [...votes('n1', 1, [], 2), ...OLD_MAJORITY_COMMITS],
    },
  },
  {
    rule: 'commit-before-change',
    header: { nodes: nodesOf(4) },
    start: [...FOUR_NODE_START, N1_REMOVES_N4, ...N2_TAKES_OVER],
    kept: {
      about: 'n2 commits an entry of its own ballot before it removes n1',
      lines: [
        ...votes('n2', 2, ['n3', 'n4'], 2),
        'n2 accept 2 3',
        'n2 configure from=3 members=[n2,n3,n4]',
        ...votes('n2', 2, ['n4'], 3),
      ],
    },
    broken: {
      about:
        'n2 removes n1 in its first entry, and n1 returns with a competing change and a disjoint quorum',
      violation: N2_REMOVES_N1,
      after: DISJOINT_QUORUMS_COMMIT,
    },
  },
  {
    rule: 'activation-is-due',
    header: { nodes: nodesOf(4), activation: 'commit' },
    start: FOUR_NODE_START,
    kept: {
      about: 'n1 uses its change after three of the four old voters have chosen it',
      lines: [
        ...['n2 accepted 1 2', 'n3 accepted 1 2', 'n1 chosen 1 2'],
        N1_REMOVES_N4,
        ...commit('n1', 1, ['n2'], 3),
      ],
    },
    broken: {
      about: 'n1 and n2 each use a change that is not chosen, and commit with disjoint quorums',
      violation: N1_REMOVES_N4,
      after: [...N2_TAKES_OVER, N2_REMOVES_N1, ...DISJOINT_QUORUMS_COMMIT],
    },
  },
  {
    rule: 'configuration-is-current',
    header: { activation: 'commit' },
    start: [...ENTRY_CHOSEN, ...commitChange(2, 'members=[n1,n2]')],
    kept: {
      about: 'n2 is elected in the first configuration, which is one change behind its log',
      lines: [...election('n2', 2, ['n3'], 2), ...commit('n2', 2, ['n3'], 3)],
    },
    broken: {
      about:
        'n2 is elected two changes behind its log, while n1 commits alone in the latest configuration',
      before: [...commitChange(3, 'members=[n1]'), ...promises('n2', 2, ['n3'])],
      violation: 'n2 accept 2 3',
      after: [...commit('n1', 1, [], 4), ...commit('n2', 2, ['n3'], 4)],
    },
  },
  {
    rule: 'stop-sign-is-last',
    header: { stamp: 'history', activation: 'stop-sign' },
    start: [...ENTRY_CHOSEN, ...announceChange(2, 'members=[n3]')],
    kept: {
      about: 'the old configuration ends at its stop-sign, and the new one writes entry 3',
      lines: [...votes('n1', 1, ['n2'], 2), ...N3_SUCCEEDS],
    },
    broken: {
      about: 'n1 appends behind the stop-sign, so both configurations choose an entry 3',
      violation: 'n1 accept 1 3',
      after: [...votes('n1', 1, ['n2'], 3), ...N3_SUCCEEDS],
    },
  },
  {
    rule: 'chosen-has-votes',
    variant: 'learner',
    header: { nodes: nodesOf(5) },
    start: [
      ...nodesOf(5).map(({ id }) => `${id} configure members=[n1,n2,n3]`),
      ...ENTRY_CHOSEN,
      'n1 accept 1 2',
      'n1 accepted 1 2',
    ],
    kept: {
      about: 'two of the three voters commit entry 2 without the two learners',
      lines: ['n2 accepted 1 2', 'n1 chosen 1 2'],
    },
    broken: {
      about: 'n1 counts the two learners, while the other two voters choose another entry 2',
      before: ['n4 accepted 1 2', 'n5 accepted 1 2'],
      violation: 'n1 chosen 1 2',
      after: OLD_MAJORITY_COMMITS,
    },
  },
];
