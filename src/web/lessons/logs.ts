/**
 * Lessons 15 and 16: gaps and compaction in a replicated log (Multi-Paxos). In the scripted steps
 * below, the letters x, z and u stand for the commands of slots 1 to 3, and y, w and v for their
 * no-ops.
 */
import type { Lesson } from './lesson.js';

export const LOG_LESSONS: readonly Lesson[] = [
  {
    title: 'What belongs in a gap?',
    introduction:
      'A log has a decision in each slot, and one promise for all. p1 proposes x1, x2 and x3; x2 reaches nobody.',
    question:
      'p2 hears of votes in slots 1 and 3, and of none in slot 2. What should it propose in slot 2?',
    answer:
      'A no-op, n2. Nobody can execute x3 before slot 2 is decided, and the promises say that ' +
      'nothing was chosen there. For slots 1 and 3 p2 must propose what was reported.',
    source: {
      section: '3',
      text:
        'The new leader fills the gap with a command that changes nothing, ' +
        'so that the commands after it can be executed.',
    },
    runs: [
      {
        label: 'x2 is lost',
        config: { slots: 3, ballots: 2 },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1z accept1u ' +
          'accept1x~a1 accept1x~a2 accept1u~a1 accept1u~a2 prepare2 prepare2~a2 ' +
          'prepare2~a3 accept2w accept2w~a2 accept2w~a3',
        questionStep: 13,
        answerOptions: [
          { label: 'a no-op' },
          {
            label: 'nothing',
            actions: 'accept2x accept2x~a2 accept2x~a3 accept2u accept2u~a2 accept2u~a3',
            explanation:
              'x1 can be executed. x3 is chosen, but has to wait for slot 2, for as long as nobody fills it.',
          },
        ],
        answerCell: { step: 16, acceptor: 2, ballot: 2 },
      },
      {
        label: 'x2 comes first',
        config: { slots: 3, ballots: 2, mutants: ['M7'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1z accept1u accept1z~a1 accept1z~a2 ' +
          'accept1u~a2 prepare2 prepare2~a2 prepare2~a3 accept2w accept2w~a2 accept2w~a3',
        questionStep: 11,
        answerOptions: [
          { label: 'a no-op' },
          {
            label: 'x2',
            actions: 'accept2z accept2z~a2 accept2z~a3',
            explanation: 'x2 was chosen there already, and so it stays.',
          },
        ],
        introduction: 'Now p1 begins with slot 2: x2 gets two votes, and x3 one.',
        question: 'a2 reports x2 and x3, and a3 reports no vote. What should p2 propose in slot 2?',
        answer:
          'x2, for a vote for it is reported. This p2 takes the slot for a gap, and fills it: ' +
          'x2 and the no-op are both chosen. Some nodes execute x2, and others do not.',
        answerCell: { step: 12, acceptor: 1, ballot: 2 },
      },
    ],
  },
  {
    title: 'When may a slot be trimmed?',
    introduction: 'A log grows, and so acceptors trim it. x1 is going to be chosen in slot 1.',
    question:
      'a2 knows that x1 is chosen, and has trimmed slot 1. Now p2 asks for its votes. What should a2 say of slot 1?',
    answer:
      'Its vote for x1, or that the slot was trimmed. This a2 says that it ' +
      'never voted there: p2 takes slot 1 for empty, and a no-op is chosen, ' +
      'too. A slot that is trimmed is not an empty one.',
    source: {
      section: '2.2, phase 1(b)',
      text:
        'A promise tells of the highest-numbered proposal that the acceptor ' +
        'has accepted; in a log, of that in each slot.',
    },
    runs: [
      {
        label: 'the run',
        config: { slots: 2, ballots: 2, mutants: ['M8'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 learnx~a2 ' +
          'prepare2 prepare2~a2 prepare2~a3 accept2y accept2y~a2 accept2y~a3',
        questionStep: 8,
        answerOptions: [
          { label: 'no vote' },
          {
            label: 'its vote for x1',
            actions: 'prepare2~a2 prepare2~a3 accept2x accept2x~a2 accept2x~a3',
            explanation:
              'So it does if it keeps the vote. p2 must propose x1, and it stays chosen.',
          },
        ],
        answerCell: { step: 9, acceptor: 1, ballot: 1 },
      },
    ],
  },
];
