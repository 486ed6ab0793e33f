/** Handwritten examples of the rules on elections, replication and restarts. */

import {
  type RulePair,
  commit,
  election,
  ENTRY_APPENDED,
  ENTRY_CHOSEN,
  N1_ELECTED,
  promises,
  votes,
} from './runs.js';

export const REPLICATION_PAIRS: readonly RulePair[] = [
  {
    rule: 'promise-is-highest',
    start: ['n1 promise 1 n1'],
    kept: {
      about: 'n2 promises ballot 1 and then ballot 2',
      lines: ['n2 promise 1 n1', ...election('n3', 2, ['n2'], 0)],
    },
    broken: {
      about: 'n2 goes back from ballot 2 to ballot 1, and both leaders commit an entry 1 with it',
      before: election('n3', 2, ['n2'], 0),
      violation: 'n2 promise 1 n1',
      after: ['n1 accept 1 0', ...commit('n1', 1, ['n2'], 1), ...commit('n3', 2, ['n2'], 1)],
    },
  },
  {
    rule: 'one-promise-per-ballot',
    start: [...N1_ELECTED, 'n3 promise 1 n3'],
    kept: {
      about: 'n2 repeats its promise to n1, and the other candidate of ballot 1 loses',
      lines: ['n2 promise 1 n1', ...commit('n1', 1, ['n2'], 1)],
    },
    broken: {
      about: 'n2 promises ballot 1 to n3 too, so two leaders each commit their own entry 1',
      violation: 'n2 promise 1 n3',
      after: ['n3 accept 1 0', ...commit('n1', 1, ['n2'], 1), ...commit('n3', 1, ['n2'], 1)],
    },
  },
  {
    rule: 'one-leader-per-ballot',
    start: ENTRY_CHOSEN,
    kept: {
      about: 'n2 takes over in a ballot of its own',
      lines: election('n2', 2, ['n3'], 1),
    },
    broken: {
      about: 'n3 writes another entry 1 in ballot 1, which no node can tell from the chosen one',
      violation: 'n3 accept 1 1',
      after: ['n3 accepted 1 1', 'n3 chosen 1 1'],
    },
  },
  {
    rule: 'leader-only-appends',
    start: ENTRY_CHOSEN,
    kept: {
      about: 'n1 repeats its length, and then appends',
      lines: ['n1 accept 1 1', 'n1 accept 1 2'],
    },
    broken: {
      about: 'n1 drops the chosen entry 1, and commits another in the same ballot',
      violation: 'n1 accept 1 0',
      after: commit('n1', 1, ['n3'], 1),
    },
  },
  {
    rule: 'leader-has-chosen',
    start: [...ENTRY_CHOSEN, ...promises('n2', 2, ['n3'])],
    kept: { about: 'n2 begins its ballot with the chosen entry 1', lines: ['n2 accept 2 1'] },
    broken: {
      about: 'n2 wins the election with the chosen entry 1, but then drops and replaces it',
      violation: 'n2 accept 2 0',
      after: commit('n2', 2, ['n3'], 1),
    },
  },
  {
    rule: 'vote-has-accept',
    start: ENTRY_CHOSEN,
    kept: {
      about: 'n2 votes for entry 2 after n1 has appended it',
      lines: commit('n1', 1, ['n2'], 2),
    },
    broken: {
      about:
        'n2 votes for an entry 2 that n1 has not written, and n1 counts that for its own entry 2',
      violation: 'n2 accepted 1 2',
      after: [
        ...commit('n1', 1, [], 2),
        ...election('n2', 2, ['n3'], 2),
        ...commit('n2', 2, ['n3'], 3),
      ],
    },
  },
  {
    rule: 'vote-keeps-log',
    start: [...ENTRY_CHOSEN, ...commit('n1', 1, ['n2'], 2)],
    kept: {
      about: 'n2 answers a delayed message for entry 1, and keeps entry 2',
      lines: ['n2 accepted 1 1 last=2'],
    },
    broken: {
      about: 'a delayed message makes n2 drop the chosen entry 2, so n2 and n3 can replace it',
      violation: 'n2 accepted 1 1 last=1',
    },
  },
  {
    rule: 'vote-cuts-stale-tail',
    start: [
      ...N1_ELECTED,
      'n1 accept 1 3',
      'n1 accepted 1 3',
      ...election('n2', 2, ['n3'], 0),
      'n2 accept 2 1',
      'n2 accepted 2 1',
    ],
    header: { stamp: 'history' },
    kept: {
      about: 'n1 overwrites entry 1, and truncates entries 2 and 3',
      lines: ['n1 accepted 2 1 last=1'],
    },
    broken: {
      about:
        'n1 overwrites entry 1 but keeps entries 2 and 3, and its longer log then displaces the chosen entry 2',
      violation: 'n1 accepted 2 1 last=3',
      after: [
        ...commit('n2', 2, ['n3'], 2),
        ...election('n1', 3, ['n3'], 3),
        ...votes('n1', 3, ['n3'], 3),
      ],
    },
  },
  {
    rule: 'decided-is-chosen',
    start: ENTRY_APPENDED,
    kept: {
      about: 'n2 decides entry 1 after a quorum has voted for it',
      lines: ['n2 accepted 1 1', 'n1 chosen 1 1', 'n2 decided 1'],
    },
    broken: {
      about: 'n1 decides entry 1 with only its own vote, so n2 and n3 can choose another',
      violation: 'n1 decided 1',
    },
  },
  {
    rule: 'decided-only-grows',
    header: { complete: ['promise', 'accept', 'accepted', 'chosen', 'decided'] },
    start: [...ENTRY_CHOSEN, ...commit('n1', 1, ['n2'], 2), 'n2 decided 2'],
    kept: {
      about: 'n2 repeats its decided index, and learns a lower one only after a restart',
      lines: [
        'n2 decided 2',
        'n1 decided 1',
        'n2 crash',
        'n2 restart promised=1 log=[[1,2]]',
        'n2 decided 1',
      ],
    },
    broken: {
      about: 'n2 takes a lower decided index from a late message, but both entries stay chosen',
      violation: 'n2 decided 1',
      verdict: 'deviates',
    },
  },
  {
    rule: 'restart-remembers',
    start: [
      ...ENTRY_CHOSEN,
      ...election('n2', 2, ['n3'], 1),
      ...commit('n2', 2, ['n3'], 2),
      'n3 crash',
    ],
    kept: {
      about: 'n3 recovers from a snapshot that knows only its last ballot and its length',
      lines: ['n3 restart promised=2 log=[[2,2]]'],
    },
    broken: {
      about: 'n3 recovers without the chosen entry 2, so n1 and n3 can replace it',
      violation: 'n3 restart promised=2 log=[[1,1]]',
    },
  },
];
