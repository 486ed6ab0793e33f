/**
 * Lessons 13 and 14: how a register whose value changes, as in lightweight transactions, can lose
 * an update.
 */

import type { Lesson } from './lesson.js';

export const REGISTER_LESSONS: readonly Lesson[] = [
  {
    title: 'What may a read return?',
    requests: [
      { client: 'c1', kind: 'update', ballot: 1 },
      { client: 'c2', kind: 'read', ballot: 2 },
      { client: 'c3', kind: 'update', ballot: 3 },
    ],
    invariant: 'ReadIsChosen',
    introduction:
      'A register holds a value that changes. For client c1, p1 updates the initial value v0 ' +
      'to v1. Only a1 votes for v1.',
    question:
      'c2 asks p2 to read a register that began as v0. a1 reports a vote for v1, and a2 ' +
      'none. What should p2 return?',
    answer:
      'p2 must get v1 chosen before returning it. This faulty p2 returns v1 at once. p3 ' +
      'never sees v1 and computes v3 from v0, so an update that a client has read is lost. ' +
      'A read may skip the write only if a majority already has the value.',
    source: {
      section: '2.3',
      text:
        'A learner that needs to know whether a value is chosen can ask a proposer to issue a ' +
        'proposal.',
    },
    runs: [
      {
        label: 'Example',
        config: { isRegister: true, leaders: 3, mutants: ['C2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 prepare2 prepare2~a1 ' +
          'prepare2~a2 prepare3 prepare3~a2 prepare3~a3 accept3x accept3x~a2 accept3x~a3',
        questionStep: 8,
        answerOptions: [
          {
            label: 'v1 now',
            isCorrect: false,
            explanation:
              'With one vote, v1 is not chosen. p3 can miss it and build on v0, which loses an ' +
              'update that c2 has read.',
          },
          {
            label: 'v1, after writing it',
            isCorrect: true,
            actions: 'accept2y accept2y~a1 accept2y~a2',
            explanation:
              'v1 may not be chosen yet, so p2 writes it back unchanged, as v2. Once v2 is ' +
              'chosen, every later value builds on it.',
          },
          {
            label: 'v0',
            isCorrect: false,
            actions: 'accept1x~a3',
            explanation:
              'A vote by a3 chooses v1, as in this run. p2 cannot tell whether that happened ' +
              'before the read, so v0 could be stale.',
          },
        ],
        answerCell: { step: 14, acceptor: 0, ballot: 1 },
      },
    ],
  },
  {
    title: 'Is an old promise still needed?',
    requests: [
      { client: 'c1', kind: 'update', ballot: 1 },
      { client: 'c2', kind: 'update', ballot: 2 },
    ],
    invariant: 'NoLostUpdate',
    introduction:
      'p1 updates the register from v0 to v1, and only a3 votes for v1. p2 does not see ' +
      'that vote and updates v0 to v2.',
    question:
      'v2 is chosen. Once a2 has learned this and stored v2, does a2 still need its promise?',
    answer:
      'Yes. Without the promise, a2 votes for a delayed accept from ballot 1. v1 is then ' +
      'chosen and p1 reports success, but v2 does not include that update. An acceptor must ' +
      'keep its promise while older messages can still arrive.',
    source: {
      section: '2.2',
      text: 'An acceptor must always remember the highest number that it has promised.',
    },
    runs: [
      {
        label: 'Example',
        config: { isRegister: true, ballots: 2, mutants: ['C3'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a3 accept1x accept1x~a3 prepare2 prepare2~a1 ' +
          'prepare2~a2 accept2x accept2x~a1 accept2x~a2 learn~a2 accept1x~a2',
        questionStep: 11,
        statesChoice: true,
        answerOptions: [
          {
            label: 'Yes',
            isCorrect: true,
            actions: 'accept1x~a2',
            explanation:
              'a2 still needs its promise to reject the delayed accept from ballot 1. Only v2 ' +
              'is chosen, and no update is lost.',
          },
          {
            label: 'No',
            isCorrect: false,
            explanation:
              'The accept for v1 is still in flight. Without its promise, a2 votes for it, so ' +
              'p1 reports an update that v2 lacks.',
          },
        ],
        answerCell: { step: 13, acceptor: 1, ballot: 1 },
      },
    ],
  },
];
