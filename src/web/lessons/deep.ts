/**
 * Lessons 7 to 12: durable votes, common implementation bugs, flexible quorums, and an acceptor
 * that is safe but never makes progress.
 */
import type { Lesson } from './lesson.js';

export const ADVANCED_LESSONS: readonly Lesson[] = [
  {
    title: 'What if an acceptor forgets?',
    introduction:
      'x is going to be chosen by a1 and a2. Then a1 crashes, and its vote was not on disk.',
    question:
      'p2 has heard from a3, which never voted. With a1 it has a majority. What will a1 say?',
    answer:
      'That it never voted. So p2 is free to propose y, and a second value is ' +
      'chosen. An acceptor writes its vote to disk before it answers.',
    source: {
      section: '2.5',
      text: 'An acceptor records its intended response in stable storage before it sends the response.',
    },
    runs: [
      {
        label: 'the run',
        config: { ballots: 2, mutants: ['D2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 crash~a1 ' +
          'prepare2 prepare2~a3 prepare2~a1 accept2y accept2y~a2 accept2y~a1',
        questionStep: 9,
        answerOptions: [
          { label: 'that it never voted' },
          {
            label: 'its vote for x',
            actions: 'prepare2~a1 accept2x accept2x~a2 accept2x~a1',
            explanation: 'So it does with its vote on disk. p2 must propose x, and x stays chosen.',
          },
        ],
        answerCell: { step: 10, acceptor: 0, ballot: 1 },
      },
    ],
  },
  {
    title: 'Two votes are reported: which one counts?',
    introduction: 'a3 votes for x in ballot 1. Then ballot 2 goes by without a3, and for y.',
    question:
      'a1 reports y in ballot 2, a3 reports x in ballot 1. What would you propose as the leader of ballot 3?',
    answer:
      'y, from the higher ballot: it could be proposed there only because x had no chance ' +
      'in ballot 1 any more. This leader takes x, and makes it two.',
    source: {
      section: '2.2, P2c',
      text: 'It is the highest-numbered proposal accepted by the quorum that fixes the value, not any accepted one.',
    },
    runs: [
      {
        label: 'the run',
        config: { mutants: ['P3'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a3 prepare2 ' +
          'prepare2~a1 prepare2~a2 accept2y accept2y~a1 accept2y~a2 prepare3 ' +
          'prepare3~a1 prepare3~a3 accept3x accept3x~a2 accept3x~a1',
        questionStep: 14,
        answerOptions: [
          { label: 'x' },
          {
            label: 'y',
            actions: 'accept3y accept3y~a2 accept3y~a1',
            explanation: 'y was chosen in ballot 2 already, and so it stays.',
          },
        ],
        answerCell: { step: 15, acceptor: 0, ballot: 2 },
      },
    ],
  },
  {
    title: 'An acceptor from a blog post',
    introduction:
      'Its code compares every prepare and every accept with its promise. It looks right.',
    question:
      'y is chosen. a2 has promised ballot 1 and voted in ballot 2. Now the ' +
      'old accept(1, x) arrives. What would you do as a2?',
    answer:
      'Refuse: who votes in ballot 2 is past ballot 1. This code raises its promise only ' +
      'for a prepare. So x overwrites y, a2 tells ballot 3 of x alone, and x is chosen, ' +
      'too. With two ballots nobody would notice; it takes three.',
    source: {
      section: '2.2, phase 1(b)',
      text:
        'A response to a prepare holds the highest-numbered proposal that the ' +
        'acceptor has accepted; the one accepted last will not do.',
    },
    runs: [
      {
        label: 'the run',
        config: { mutants: ['A1'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x prepare2 prepare2~a1 ' +
          'prepare2~a3 accept2y accept2y~a2 accept2y~a1 accept1x~a2 prepare3 ' +
          'prepare3~a2 prepare3~a3 accept3x accept3x~a1 accept3x~a3',
        questionStep: 10,
        answerOptions: [
          { label: 'vote for x' },
          {
            label: 'refuse',
            actions:
              'accept1x~a2 prepare3 prepare3~a2 prepare3~a3 accept3y accept3y~a1 accept3y~a3',
            explanation: 'a2 can tell ballot 3 of y, its highest vote, and y stays chosen.',
          },
        ],
        answerCell: { step: 11, acceptor: 1, ballot: 1 },
      },
    ],
  },
  {
    title: 'Do votes add up?',
    introduction: 'Leaders come and go, and each ballot gets a single vote.',
    question:
      'a3 voted for x in ballot 1, and a2 in ballot 3. That makes two of three acceptors. Is x chosen?',
    answer:
      'No: in no row of the table is there a majority. This learner adds up votes of different ' +
      'ballots and decides x. Ballot 4 is still free to go for y, and does.',
    source: {
      section: '2.3',
      text:
        'To learn that a value is chosen, a learner must find out that a proposal, ' +
        'one number with one value, was accepted by a majority.',
    },
    runs: [
      {
        label: 'the run',
        config: { ballots: 4, mutants: ['L2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a3 prepare2 prepare2~a1 ' +
          'prepare2~a2 accept2y accept2y~a3 prepare4 prepare4~a3 prepare3 prepare3~a1 ' +
          'prepare3~a2 accept3x accept3x~a2 prepare4~a1 accept4y accept4y~a2',
        questionStep: 17,
        answerOptions: [
          { label: 'yes' },
          {
            label: 'no',
            actions: 'accept3x~a1',
            explanation: 'Only with this vote is x chosen: two in the same ballot.',
          },
        ],
        answerCell: { step: 17, acceptor: 1, ballot: 3 },
      },
    ],
  },
  {
    title: 'How small can a quorum be?',
    introduction: 'Four acceptors: a leader needs three promises, but only two votes.',
    question: 'x is chosen by a1 and a2. Can ballot 2 choose y, with the votes of a3 and a4?',
    answer:
      'No. Any three who promise include a1 or a2, and that one reports x. A quorum of promises ' +
      'must meet every quorum of votes; two quorums of votes need not meet.',
    source: {
      section: '2.2',
      text:
        'It speaks of majorities. That only quorums of promises must meet quorums of votes was ' +
        'found later: Flexible Paxos, Howard, Malkhi and Spiegelman, 2016.',
    },
    runs: [
      {
        label: '3 promises, 2 votes',
        config: { acceptors: 4, ballots: 2, quorums: [3, 2] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 prepare1~a3 accept1x accept1x~a1 accept1x~a2 ' +
          'prepare2 prepare2~a2 prepare2~a3 prepare2~a4 accept2x accept2x~a3 accept2x~a4',
        questionStep: 7,
        answerOptions: [
          {
            label: 'yes',
            actions:
              'prepare2 prepare2~a3 prepare2~a4 prepare2~a1 accept2x accept2x~a3 accept2x~a4',
            explanation:
              'Two promises are not enough, and the third, of a1, tells of x. So ballot 2 is for x.',
          },
          { label: 'no' },
        ],
        answerCell: { step: 9, acceptor: 1, ballot: 1 },
      },
      {
        label: '2 promises, 1 vote',
        config: { ballots: 2, quorums: [2, 1] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a2 prepare2 prepare2~a3 prepare2~a1 accept2y accept2y~a1',
        questionStep: 5,
        answerOptions: [
          { label: 'of a1 and a3' },
          {
            label: 'of a2 and a3',
            actions: 'prepare2 prepare2~a2 prepare2~a3 accept2x accept2x~a3',
            explanation: 'a2 tells of x, and so p2 must propose x.',
          },
        ],
        introduction: 'Three acceptors: a leader needs two promises, and a single vote.',
        question: 'x is chosen by a2 alone. Whose promises would let p2 propose y?',
        answer:
          'Those of a1 and a3: two promises and one vote need not meet. Nobody tells p2 of x, and y is chosen, too.',
        answerCell: { step: 10, acceptor: 0, ballot: 2 },
      },
    ],
  },
  {
    title: 'Safe, but is it of any use?',
    introduction:
      'This acceptor votes only if the ballot is above its promise. The rule says: not below it.',
    question:
      'a1 and a2 have promised ballot 1. Now accept(1, x) comes to them. What will they do?',
    answer:
      'They refuse, for 1 > 1 is false. Two values will never be chosen here, and neither will ' +
      'one. To be safe is half of it: something good must be possible, too.',
    source: {
      section: '2.2, phase 2(b)',
      text:
        'An acceptor that receives an accept for the number that it has promised ' +
        'accepts it; it refuses only if it has responded to a higher one.',
    },
    runs: [
      {
        label: 'the run',
        config: { ballots: 2, mutants: ['A23'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 accept1x~a3 ' +
          'prepare2 prepare2~a1 prepare2~a2 accept2y accept2y~a1 accept2y~a2',
        questionStep: 4,
        answerOptions: [
          {
            label: 'vote for x',
            actions: 'accept1x~a2 accept1x~a1',
            explanation: 'With >= in place of > they do, and x is chosen.',
          },
          { label: 'refuse' },
        ],
        answerCell: { step: 5, acceptor: 0, ballot: 1 },
      },
    ],
  },
];
