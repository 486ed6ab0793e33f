/**
 * Lessons 1 to 6: when a value is chosen, quorum intersection, one value per ballot, duelling
 * leaders, adopting reported votes, and keeping promises.
 */
import type { Lesson } from './lesson.js';

export const BASIC_LESSONS: readonly Lesson[] = [
  {
    title: 'When is a value chosen?',
    introduction:
      'p1 is a proposer, or leader. It asks the acceptors a1 to a3 for x, in ballot 1 (others say: round 1).',
    question: 'p1 has sent accept(1, x), and it is on its way to the acceptors. When is x chosen?',
    answer:
      'With the second vote: a majority of the three has voted for x in one ballot. ' +
      'Nobody in the cluster knows it yet. Chosen is a fact about votes; a learner ' +
      'finds out later, from the accepted messages.',
    source: {
      section: '2.2',
      text: 'A value is chosen when a majority of the acceptors has accepted it in one proposal: a number and a value.',
    },
    runs: [
      {
        label: 'the run',
        config: { ballots: 2 },
        actions: 'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2',
        questionStep: 4,
        answerOptions: [
          {
            label: 'now',
            actions: 'prepare2 prepare2~a2 prepare2~a3 accept2y accept2y~a2 accept2y~a3',
            explanation:
              'Not by being proposed: nobody had voted for x, and so ballot 2 could choose y.',
          },
          {
            label: 'with one vote',
            actions:
              'accept1x~a1 prepare2 prepare2~a2 prepare2~a3 accept2y accept2y~a2 accept2y~a3',
            explanation: 'One vote did not hold it: y is chosen, and x never will be.',
          },
          { label: 'with two' },
        ],
        answerCell: { step: 6, acceptor: 1, ballot: 1 },
      },
    ],
  },
  {
    title: 'Must quorums overlap?',
    introduction: 'In this cluster one acceptor is enough, for a promise and for a vote.',
    question:
      'x is chosen, by a1 alone. Now p2 opens ballot 2, and asks a2 and nobody else. What will it hear?',
    answer:
      'Nothing of x, for a2 never heard of it. So y is chosen, too. Two majorities ' +
      'always share an acceptor, and that one would have told.',
    source: {
      section: '2.2',
      text: 'Any two majorities have at least one acceptor in common; on this everything else is built.',
    },
    runs: [
      {
        label: 'the run',
        config: { ballots: 2, quorums: [1, 1] },
        actions:
          'prepare1 prepare1~a1 accept1x accept1x~a1 prepare2 prepare2~a2 accept2y accept2y~a2',
        questionStep: 4,
        answerOptions: [
          {
            label: 'that x is chosen',
            actions: 'prepare2 prepare2~a1 accept2x accept2x~a2',
            explanation: 'Only a1 could say so. Had p2 asked a1, it would have proposed x.',
          },
          { label: 'nothing of x' },
        ],
        answerCell: { step: 6, acceptor: 1, ballot: 1 },
      },
    ],
  },
  {
    title: 'May a leader change its mind?',
    introduction: 'p1 leads ballot 1, and proposes x. It does not write down that it did.',
    question:
      'p1 has forgotten its x, and now wants y. Every acceptor keeps its rules. May p1 propose y in ballot 1?',
    answer:
      'No. An acceptor that promised ballot 1 votes in it whenever it is asked, ' +
      'and so both get chosen. A ballot must stand for one value: a leader ' +
      'remembers its ballots, or never uses a number again.',
    source: {
      section: '2.2, 2.5',
      text:
        'Different proposals have different numbers; a proposer keeps the ' +
        'highest number that it has used in stable storage.',
    },
    runs: [
      {
        label: 'the run',
        config: { leaders: 1, ballots: 2, mutants: ['P10'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1y accept1x~a1 accept1y~a2 accept1y~a1 accept1x~a2',
        questionStep: 4,
        answerOptions: [
          { label: 'yes' },
          {
            label: 'in a new ballot',
            actions: 'prepare2 prepare2~a1 prepare2~a2 accept2y accept2y~a1 accept2y~a2',
            explanation:
              'A new ballot asks first. Nobody reported a vote for x, and so y could be chosen, and nothing else.',
          },
        ],
        answerCell: { step: 7, acceptor: 1, ballot: 1 },
      },
    ],
  },
  {
    title: 'Can two leaders block each other?',
    introduction:
      'p1 and p2 both want to lead. Everybody keeps every rule, and no message is lost.',
    question:
      'All three acceptors have refused x, for they had promised ballot 2 by then. What would you do as p1?',
    answer:
      'If both try again at once, this may never end: step 21 is step 5 again, ' +
      'with higher ballots. Here p2 falls silent, and x is chosen. Real systems ' +
      'elect one leader, or wait a random time.',
    source: {
      section: '2.4',
      text:
        'Two proposers can go on with higher and higher numbers, none of which is ever ' +
        'chosen; so a distinguished proposer must be the only one that tries.',
    },
    runs: [
      {
        label: 'the duel, and its end',
        config: { ballots: 4 },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 prepare1~a3 prepare2 accept1x prepare2~a1 ' +
          'accept1x~a1 prepare2~a2 accept1x~a2 prepare2~a3 accept1x~a3 prepare3 ' +
          'prepare3~a1 prepare3~a2 prepare3~a3 accept2y accept2y~a1 accept2y~a2 ' +
          'accept2y~a3 prepare4 accept3x accept3x~a1 accept3x~a2',
        questionStep: 12,
        answerOptions: [
          { label: 'try again at once' },
          {
            label: 'wait a while',
            actions: 'accept2y accept2y~a1 accept2y~a2',
            explanation: 'p2 had the time that it needed: y is chosen.',
          },
        ],
        answerCell: { step: 8, acceptor: 0, ballot: 1 },
        cycle: [5, 21],
      },
    ],
  },
  {
    title: 'Must a leader listen?',
    introduction:
      'x is going to be chosen in ballot 1. Then p2 opens ballot 2, and would rather have y.',
    question: 'a1 and a2 report their votes for x. What would you propose as p2?',
    answer:
      'Only x: for all it knows, x is chosen, and here it is. This leader does ' +
      'not listen. It proposes y, and a second value is chosen.',
    source: {
      section: '2.2, P2c',
      text:
        'The value of a proposal is that of the highest-numbered proposal that its quorum ' +
        'has accepted below it; only if there is none may it be any value.',
    },
    runs: [
      {
        label: 'the run',
        config: { ballots: 2, mutants: ['P1'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 prepare2 ' +
          'prepare2~a1 prepare2~a2 accept2y accept2y~a1 accept2y~a2',
        questionStep: 9,
        answerOptions: [
          { label: 'y' },
          {
            label: 'x',
            actions: 'accept2x accept2x~a1 accept2x~a2',
            explanation: 'x is chosen once more, in ballot 2. The same value twice does no harm.',
          },
        ],
        answerCell: { step: 10, acceptor: 0, ballot: 1 },
      },
    ],
  },
  {
    title: 'What is a promise worth?',
    introduction:
      'accept(1, x) is slow. Meanwhile p2 opens ballot 2, hears of no vote, and proposes y.',
    question:
      'Now the old accept(1, x) arrives at a1, which has promised ballot 2. What would you do as a1?',
    answer:
      'Refuse. p2 proposed y only because a1 had promised to vote in no lower ' +
      'ballot. Here a1 votes all the same, and both values get chosen.',
    source: {
      section: '2.2, P1a and 2.5',
      text:
        'An acceptor accepts a proposal only if it has not responded to a prepare with a higher ' +
        'number; and it must remember that, even if it fails and restarts.',
    },
    runs: [
      {
        label: 'an old message',
        config: { ballots: 2, mutants: ['A2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x prepare2 prepare2~a1 prepare2~a2 ' +
          'accept2y accept1x~a1 accept1x~a2 accept2y~a1 accept2y~a2',
        questionStep: 8,
        answerOptions: [
          { label: 'vote for x' },
          {
            label: 'refuse',
            actions: 'accept1x~a1 accept2y~a1 accept2y~a2',
            explanation: 'y is chosen, and x never will be: p2 could rely on the promise.',
          },
        ],
        answerCell: { step: 9, acceptor: 0, ballot: 1 },
      },
      {
        label: 'a crash',
        config: { ballots: 2, mutants: ['D1'] },
        actions:
          'prepare1 prepare1~a3 prepare2 prepare2~a1 prepare2~a2 accept2y crash~a1 ' +
          'prepare1~a1 accept1x accept1x~a1 accept1x~a3 accept2y~a1 accept2y~a2',
        questionStep: 7,
        answerOptions: [
          { label: 'promise ballot 1' },
          {
            label: 'refuse',
            actions: 'prepare1~a1 accept2y~a1 accept2y~a2',
            explanation: 'So it does with its promise on disk: y is chosen, and x never will be.',
          },
        ],
        introduction:
          'a1 promises ballot 2, and p2 proposes y. Then a1 crashes, and its promise was not on disk.',
        question: 'The old prepare(1) arrives at a1. What will it answer now?',
        answer:
          'It promises ballot 1, as if ballot 2 had never been, and votes for x there. Nobody ' +
          'broke a rule on purpose: the promise was lost, and both values get chosen.',
        answerCell: { step: 10, acceptor: 0, ballot: 1 },
      },
    ],
  },
];
