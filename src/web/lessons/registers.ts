/**
 * Lessons 13 and 14: how a register whose value changes, as in lightweight transactions, can lose
 * an update.
 */
import type { Lesson } from './lesson.js';

export const REGISTER_LESSONS: readonly Lesson[] = [
  {
    title: 'Must a read write?',
    introduction:
      'A register has one value that changes: each ballot makes the next from ' +
      'the last. p1 makes v1 of v0, and a1 votes for it.',
    question:
      'p2 only wants to read. a1 reports v1, and a2 reports nothing. What would you tell the client as p2?',
    answer:
      'v1, but not before it is chosen. This p2 told v1 and left it at that. Nobody told p3 ' +
      'of it, and so v3 is made without it: the client saw an update that is lost. A read ' +
      'writes what it found, unless a majority has it already.',
    source: {
      section: '2.3',
      text: 'Whoever needs to know whether a value is chosen can have a proposer issue a proposal: then one is.',
    },
    runs: [
      {
        label: 'the run',
        config: { isRegister: true, leaders: 3, mutants: ['C2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 prepare2 prepare2~a1 ' +
          'prepare2~a2 prepare3 prepare3~a2 prepare3~a3 accept3x accept3x~a2 accept3x~a3',
        questionStep: 8,
        answerOptions: [
          { label: 'v1' },
          {
            label: 'v0',
            actions: 'accept1x~a3',
            explanation:
              'Now a3 votes for v1, too, and it is chosen. For all that p2 ' +
              'knew, it was so before: then v0 was out of date.',
          },
          {
            label: 'v1, once written',
            actions: 'accept2y accept2y~a1 accept2y~a2',
            explanation:
              'p2 writes what it found, and changes nothing: v2 is v1 again. It is ' +
              'chosen, and all that comes later is made from it.',
          },
        ],
        answerCell: { step: 14, acceptor: 0, ballot: 1 },
      },
    ],
  },
  {
    title: 'May a promise be forgotten?',
    introduction:
      'p1 makes v1, and one acceptor votes for it. p2 hears nothing of that, and makes its own v2 of v0.',
    question:
      'v2 is chosen, and a2 knows it. Its value is safe with the data. May a2 delete its promise, to save space?',
    answer:
      'No. The old accept(1) comes late, and nothing keeps a2 from voting for it. So v1 is ' +
      'chosen, too, and p1 tells its client that all went well; but v2 was made without it. ' +
      'A promise stays as long as an older message can come.',
    source: {
      section: '2.2',
      text: 'An acceptor must remember the highest number to which it has promised itself, whatever else it forgets.',
    },
    runs: [
      {
        label: 'the run',
        config: { isRegister: true, ballots: 2, mutants: ['C3'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a3 accept1x accept1x~a3 prepare2 prepare2~a1 ' +
          'prepare2~a2 accept2x accept2x~a1 accept2x~a2 learn~a2 accept1x~a2',
        questionStep: 11,
        answerOptions: [
          { label: 'yes' },
          {
            label: 'no',
            actions: 'accept1x~a2',
            explanation:
              'The old accept(1) comes late, and a2 refuses it. Only v2 is ' +
              'chosen, and p1 knows that it has to try again.',
          },
        ],
        answerCell: { step: 13, acceptor: 1, ballot: 1 },
      },
    ],
  },
];
