/**
 * Lessons 15 to 17: gaps, compaction and retries in a replicated log (Multi-Paxos). In the scripted
 * steps below, the letters x, z and u stand for the commands of slots 1 to 3, and y, w and v for
 * their no-ops.
 */

import type { Lesson } from './lesson.js';

export const LOG_LESSONS: readonly Lesson[] = [
  {
    title: 'What if the log has a gap?',
    invariant: 'SafeAt',
    introduction:
      'Multi-Paxos chooses one command for each slot of a log, which the replicas r1 and r2 ' +
      'execute. p1 proposes x1, x2 and x3, but x2 reaches no acceptor.',
    question:
      'x1 and x3 are chosen. The promises to p2 report no vote in slot 2. What should p2 ' +
      'propose there?',
    answer:
      'p2 should propose a no-op (∅2), a command that does nothing. The promises show ' +
      'that nothing was chosen in slot 2, and x3 cannot run until that slot is filled. In ' +
      'slots 1 and 3, p2 must propose the reported commands.',
    source: {
      section: '3',
      text:
        'A new leader fills each gap with a no-op command, so that the commands after the gap ' +
        'can be executed.',
    },
    runs: [
      {
        label: 'x2 gets no vote',
        config: { slots: 3, ballots: 2 },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1z accept1u ' +
          'accept1x~a1 accept1x~a2 accept1u~a1 accept1u~a2 prepare2 prepare2~a2 ' +
          'prepare2~a3 accept2w accept2w~a2 accept2w~a3',
        questionStep: 13,
        statesChoice: true,
        answerOptions: [
          {
            label: 'A no-op',
            isCorrect: true,
            explanation:
              'No promise reports a vote in slot 2, so any value is safe there. A no-op (∅2) fills ' +
              'the gap and lets the replicas execute x3.',
          },
          {
            label: 'Nothing',
            isCorrect: false,
            actions: 'accept2x accept2x~a2 accept2x~a3 accept2u accept2u~a2 accept2u~a3',
            explanation:
              'x1 can be executed. x3 is chosen too, but it cannot be executed while slot 2 ' +
              'stays empty.',
          },
        ],
        answerCell: { step: 16, acceptor: 2, ballot: 2 },
      },
      {
        label: 'x2 arrives',
        config: { slots: 3, ballots: 2, mutants: ['M7'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1z accept1u accept1z~a1 accept1z~a2 ' +
          'accept1u~a2 prepare2 prepare2~a2 prepare2~a3 accept2w accept2w~a2 accept2w~a3',
        questionStep: 11,
        answerOptions: [
          {
            label: 'A no-op',
            isCorrect: false,
            explanation:
              'Slot 2 is no gap, because a2 reports a vote in it. x2 is already chosen there, ' +
              'and the no-op (∅2) is chosen too.',
          },
          {
            label: 'x2',
            isCorrect: true,
            actions: 'accept2z accept2z~a2 accept2z~a3',
            explanation:
              'A reported command may already be chosen, as x2 is here. p2 adopts it, and ' +
              'ballot 2 chooses x2 again.',
          },
        ],
        introduction:
          'This time p1 starts with slot 2. Command x2 gets two votes, and command x3 gets one.',
        question:
          'a2 reports votes for x2 in slot 2 and x3 in slot 3. a3 reports no vote. What ' +
          'should p2 propose in slot 2?',
        answer:
          'p2 must propose x2, because a2 reported a vote for it. This faulty leader treats ' +
          'slot 2 as a gap and proposes a no-op (∅2). Both are chosen, so the replicas r1 and r2 ' +
          'disagree about slot 2.',
        answerCell: { step: 12, acceptor: 1, ballot: 2 },
      },
    ],
  },
  {
    title: 'Is a trimmed slot empty?',
    invariant: 'PromiseReportsHighestVote',
    missedSlot: 0,
    introduction:
      'Acceptors trim (compact) old slots of the log to save space. First, p1 gets x1 chosen ' +
      'in slot 1. Replica r1 learns that, but r2 does not.',
    question:
      "a2 has learned that x1 is chosen and has trimmed slot 1. Now p2 asks for a2's votes. " +
      'What should a2 report for slot 1?',
    answer:
      'a2 must say that slot 1 is trimmed, because its vote is gone. This faulty acceptor ' +
      'reports only that it has no vote. p2 then treats slot 1 as empty, and a no-op (∅1) is chosen ' +
      'in the same slot as x1.',
    source: {
      section: '2.2, phase 1(b)',
      text:
        'A promise reports the highest-numbered proposal that the acceptor has accepted. In a ' +
        'replicated log, this applies to every slot.',
    },
    runs: [
      {
        label: 'Example',
        config: { slots: 2, ballots: 2, mutants: ['M8'] },
        safeVariant: 'H12',
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 learnx~a2 ' +
          'prepare2 prepare2~a2 prepare2~a3 accept2y accept2y~a2 accept2y~a3',
        questionStep: 8,
        namedRequest: 'prepare2~a2',
        statesChoice: true,
        answerOptions: [
          {
            label: 'No vote',
            isCorrect: false,
            explanation:
              'p2 then takes slot 1 for a gap and fills it with a no-op (∅1), although x1 is already ' +
              'chosen there.',
          },
          {
            label: 'Slot 1 is trimmed',
            isCorrect: true,
            actions: 'prepare2~a2 prepare2~a3 accept2z accept2z~a2 accept2z~a3',
            explanation:
              'Only decided slots are trimmed, so p2 leaves slot 1 alone and goes on to slot 2. ' +
              'It can get x1 from a snapshot.',
          },
        ],
        answerCell: { step: 9, acceptor: 1, ballot: 1 },
      },
    ],
  },
  {
    title: 'Can a retry run twice?',
    requests: [
      { client: 'c1', kind: 'pay', ballot: 1 },
      { client: 'c1', kind: 'pay', ballot: 2 },
    ],
    invariant: 'SafeAt',
    introduction:
      'Client c1 asks p1 to pay $10 (x2, in slot 2). It gets no reply and retries at p2, ' +
      'which uses slot 1 (x1). The replicas r1 and r2 each keep the account.',
    question:
      'x1, a retry of the payment x2, is chosen in slot 1. a1 reported a vote for x2 in ' +
      'slot 2. What should p1 propose there?',
    answer:
      'p1 must propose x2, because a3 may have voted for it too. So one request is chosen in ' +
      'two slots. To pay only once, replicas record executed requests in a duplicate table and ' +
      'skip x2. Snapshots must include that table.',
    source: {
      section: '3',
      text:
        'Each slot is a separate instance of consensus. A new leader completes every slot in ' +
        'which a vote is reported.',
    },
    runs: [
      {
        label: 'Example',
        config: { slots: 2 },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1z accept1z~a1 prepare2 prepare2~a2 ' +
          'prepare2~a3 accept2x accept2x~a2 accept2x~a3 prepare3 prepare3~a1 prepare3~a2 ' +
          'accept3z accept3z~a1 accept3z~a2',
        questionStep: 14,
        statesChoice: true,
        answerOptions: [
          {
            label: 'x2 again',
            isCorrect: true,
            explanation:
              'For all p1 knows, a3 voted too and x2 is chosen. It is up to the replicas to ' +
              'skip the duplicate, or c1 pays twice.',
          },
          {
            label: 'Nothing',
            isCorrect: false,
            actions: 'accept3x accept3x~a1 accept3x~a2',
            explanation:
              'x1 pays once, but slot 2 stays undecided, so no later command can ever be ' +
              'executed.',
          },
        ],
        answerCell: { step: 17, acceptor: 1, ballot: 2 },
      },
    ],
  },
];
