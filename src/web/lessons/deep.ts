/**
 * Lessons 7 to 12: durable votes, common implementation bugs, flexible quorums, and an acceptor
 * that is safe but never makes progress.
 */

import type { Lesson } from './lesson.js';

export const ADVANCED_LESSONS: readonly Lesson[] = [
  {
    title: 'What if a crash loses a vote?',
    invariant: 'PromiseReportsHighestVote',
    introduction:
      'p1 gets x chosen in ballot 1. Then an acceptor crashes, which erases its memory but ' +
      'not its disk.',
    question:
      'The votes of a1 and a2 have chosen x. Now a1 is about to crash. What must be on its disk?',
    answer:
      'An acceptor must save each vote before it replies. This faulty a1 saves only its ' +
      'promise, so it reports no vote after the crash, and y is chosen too. In our ' +
      "test, AtlasDB's acceptor also acknowledged a vote that it had not stored.",
    source: {
      section: '2.5',
      text: 'An acceptor records its response in stable storage before sending it.',
    },
    runs: [
      {
        label: 'Example',
        config: { ballots: 2, mutants: ['D2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 crash~a1 ' +
          'prepare2 prepare2~a3 prepare2~a1 accept2y accept2y~a2 accept2y~a1',
        questionStep: 6,
        statesChoice: true,
        answerOptions: [
          {
            label: 'Only its promise',
            isCorrect: false,
            explanation:
              'The crash then erases the vote. p2 asks a1 and a3, never hears of x, and gets y ' +
              'chosen too.',
          },
          {
            label: 'Promise and vote',
            isCorrect: true,
            actions: 'crash~a1 prepare2 prepare2~a3 prepare2~a1 accept2x accept2x~a2 accept2x~a1',
            explanation:
              'a1 may be the only voter that the next leader hears from. It still reports its ' +
              'vote, so p2 must propose x.',
          },
        ],
        answerCell: { step: 10, acceptor: 0, ballot: 1 },
      },
    ],
  },
  {
    title: 'Which reported vote counts?',
    invariant: 'SafeAt',
    introduction:
      'a3 votes for x in ballot 1. Then a1 and a2 vote for y in ballot 2, which a3 never sees.',
    question:
      'a1 reports a vote for y in ballot 2. a3 reports a vote for x in ballot 1. Which ' +
      'value should p1 propose in ballot 3?',
    answer:
      'p1 must propose y, the vote from the highest ballot; lesson 18 proves that this ' +
      'is safe. This faulty leader proposes x, so two values are chosen. In our test, ' +
      "Neo4j 3.4's Paxos also adopted an older vote, because it stored votes without " +
      'their ballots.',
    source: {
      section: '2.2, P2c',
      text:
        'Among the proposals that the quorum reports, the highest-numbered one determines the ' +
        'value.',
    },
    runs: [
      {
        label: 'Example',
        config: { mutants: ['P3'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a3 prepare2 ' +
          'prepare2~a1 prepare2~a2 accept2y accept2y~a1 accept2y~a2 prepare3 ' +
          'prepare3~a1 prepare3~a3 accept3x accept3x~a2 accept3x~a1',
        questionStep: 14,
        answerOptions: [
          {
            label: 'y',
            isCorrect: true,
            actions: 'accept3y accept3y~a2 accept3y~a1',
            explanation:
              'The vote from the highest ballot counts. Ballot 2 has already chosen y, and ' +
              'ballot 3 chooses y again.',
          },
          {
            label: 'x',
            isCorrect: false,
            explanation:
              'The vote for x is the older one. Ballot 2 has since chosen y, so proposing x ' +
              'gets a second value chosen.',
          },
        ],
        answerCell: { step: 15, acceptor: 0, ballot: 2 },
      },
    ],
  },
  {
    title: 'Is a vote also a promise?',
    invariant: 'PromiseReportsHighestVote',
    introduction:
      'These acceptors check every request against their promise, but they have a common bug.',
    question:
      'a2 promised ballot 1 and then voted for y in ballot 2. Now the delayed accept(1, x) ' +
      'arrives. What should a2 do?',
    answer:
      "a2 must reject it: voting in ballot 2 should have raised a2's promise to 2. This " +
      'faulty a2 raises it only on a prepare, so x overwrites its vote for y. Ballot 3 ' +
      'then sees only x and chooses it. The bug needs three ballots to appear.',
    source: {
      section: '2.2, phase 1(b)',
      text:
        'A promise reports the highest-numbered proposal that the acceptor has accepted, ' +
        'which may not be the most recent one.',
    },
    runs: [
      {
        label: 'Example',
        config: { mutants: ['A1'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x prepare2 prepare2~a1 ' +
          'prepare2~a3 accept2y accept2y~a2 accept2y~a1 accept1x~a2 prepare3 ' +
          'prepare3~a2 prepare3~a3 accept3x accept3x~a1 accept3x~a3',
        questionStep: 10,
        namedRequest: 'accept1x~a2',
        answerOptions: [
          {
            label: 'Vote for x',
            isCorrect: false,
            explanation:
              "That overwrites a2's vote for y, which is chosen. Ballot 3 then hears only of x " +
              'and chooses it too.',
          },
          {
            label: 'Reject it',
            isCorrect: true,
            actions:
              'accept1x~a2 prepare3 prepare3~a2 prepare3~a3 accept3y accept3y~a1 accept3y~a3',
            explanation:
              'A vote in ballot 2 also counts as a promise. a2 keeps its vote and reports it in ' +
              'ballot 3, so only y is chosen.',
          },
        ],
        answerCell: { step: 11, acceptor: 1, ballot: 1 },
        concealsAnswerCell: true,
        concealsPromise: true,
      },
    ],
  },
  {
    title: 'Do votes add up across ballots?',
    invariant: 'DecidedIsChosen',
    introduction: 'The leaders keep interrupting each other, so each ballot gets only one vote.',
    question:
      'a3 voted for x in ballot 1, and a2 voted for x in ballot 3. That is two of the three ' +
      'acceptors. Is x chosen?',
    answer:
      'No. A majority must vote in the same ballot (one row of the table). This faulty ' +
      'learner adds up votes from different ballots, so it decides x and later y. In ' +
      "our test, Weave Net's learner made the same mistake.",
    source: {
      section: '2.3',
      text:
        'To learn that a value is chosen, a learner must find that a majority accepted the ' +
        'same proposal (one number and one value).',
    },
    runs: [
      {
        label: 'Example',
        config: { ballots: 4, mutants: ['L2'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a3 prepare2 prepare2~a1 ' +
          'prepare2~a2 accept2y accept2y~a3 prepare4 prepare4~a3 prepare3 prepare3~a1 ' +
          'prepare3~a2 accept3x accept3x~a2 prepare4~a1 accept4y accept4y~a2',
        questionStep: 17,
        answerOptions: [
          {
            label: 'Yes',
            isCorrect: false,
            explanation:
              'No single ballot has two votes, so ballot 4 can still propose y. A learner that ' +
              'counts this way decides both values.',
          },
          {
            label: 'No',
            isCorrect: true,
            actions: 'accept3x~a1',
            explanation:
              'A majority must vote in the same ballot. x is chosen only in step 18, when a1 ' +
              'casts the second vote of ballot 3.',
          },
        ],
        answerCell: { step: 17, acceptor: 1, ballot: 3 },
      },
    ],
  },
  {
    title: 'How small can a quorum be?',
    invariant: 'QuorumsIntersect',
    introduction:
      'This cluster has four acceptors. A leader needs three promises (phase 1), but only ' +
      'two votes (phase 2).',
    question:
      'A leader needs three promises and two votes. a1 and a2 have chosen x. Can a3 and ' +
      'a4 choose y?',
    answer:
      'No. Any three promises include one from a1 or a2, which reports x. Every phase 1 ' +
      'quorum must overlap every phase 2 quorum, but two phase 2 quorums do not need to ' +
      'overlap.',
    source: {
      section: '2.2',
      text:
        'The paper uses majorities. Flexible Paxos (Howard, Malkhi and Spiegelman, 2016) ' +
        'showed that only quorums of different phases must overlap.',
    },
    runs: [
      {
        label: '4 acceptors',
        config: { acceptors: 4, ballots: 2, quorums: [3, 2] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 prepare1~a3 accept1x accept1x~a1 accept1x~a2 ' +
          'prepare2 prepare2~a2 prepare2~a3 prepare2~a4 accept2x accept2x~a3 accept2x~a4',
        questionStep: 7,
        statesChoice: true,
        answerOptions: [
          {
            label: 'Yes',
            isCorrect: false,
            actions:
              'prepare2 prepare2~a3 prepare2~a4 prepare2~a1 accept2x accept2x~a3 accept2x~a4',
            explanation:
              'The promises of a3 and a4 are not enough. The third promise, here from a1, ' +
              'reports x, so p2 must propose x.',
          },
          {
            label: 'No',
            isCorrect: true,
            explanation:
              'p2 first needs three promises. At least one comes from a1 or a2 and reports x, ' +
              'so p2 must propose x.',
          },
        ],
        answerCell: { step: 9, acceptor: 1, ballot: 1 },
      },
      {
        label: '3 acceptors',
        config: { ballots: 2, quorums: [2, 1] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a2 prepare2 prepare2~a3 prepare2~a1 accept2y accept2y~a1',
        fixedActions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a2 accept1x~a3 prepare2 ' +
          'prepare2~a3 prepare2~a1 accept2x accept2x~a1 accept2x~a3',
        questionStep: 5,
        statesChoice: true,
        answerOptions: [
          {
            label: 'a1 and a3',
            isCorrect: true,
            explanation:
              'Neither has voted, so p2 never hears of x. These quorums are too small: in this ' +
              'faulty run, y is chosen too.',
          },
          {
            label: 'a2 and a3',
            isCorrect: false,
            actions: 'prepare2 prepare2~a2 prepare2~a3 accept2x accept2x~a3',
            explanation: 'a2 reports its vote for x, so p2 must propose x.',
          },
        ],
        introduction:
          'This cluster has three acceptors. A leader needs two promises (phase 1), but only ' +
          'one vote (phase 2).',
        question:
          "A leader needs two promises and one vote, so a2's vote has chosen x. Whose " +
          'promises would let p2 propose y?',
        answer:
          'The promises of a1 and a3. That phase 1 quorum excludes a2, the only acceptor that ' +
          'voted for x. p2 never finds out about x, so y is chosen too.',
        answerCell: { step: 10, acceptor: 0, ballot: 2 },
      },
    ],
  },
  {
    title: 'Is safety enough?',
    invariant: 'FreshBallotDecides',
    introduction:
      'These acceptors vote only if ballot > promise. The correct condition is ballot >= promise.',
    question:
      'These acceptors vote only if ballot > promise. a1 and a2 have promised 1. What ' +
      'will they do with accept(1, x)?',
    answer:
      'They reject it, because 1 > 1 is false. The cluster is safe, since it never chooses ' +
      'two values, but here it cannot choose even one. A consensus protocol also needs ' +
      'liveness: it must be able to make progress.',
    source: {
      section: '2.2, phase 2(b)',
      text: 'An acceptor accepts a proposal unless it has already promised a higher number.',
    },
    runs: [
      {
        label: 'Example',
        config: { ballots: 2, mutants: ['A23'] },
        actions:
          'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2 accept1x~a3 ' +
          'prepare2 prepare2~a1 prepare2~a2 accept2y accept2y~a1 accept2y~a2',
        questionStep: 4,
        answerOptions: [
          {
            label: 'Reject it',
            isCorrect: true,
            explanation:
              '1 > 1 is false, so they reject the very ballot that they promised. In this ' +
              'faulty run, nothing is chosen.',
          },
          {
            label: 'Vote for x',
            isCorrect: false,
            actions: 'accept1x~a2 accept1x~a1',
            explanation:
              'They should, but 1 > 1 is false. With >= instead of >, as in this run, they vote ' +
              'and x is chosen.',
          },
        ],
        answerCell: { step: 5, acceptor: 0, ballot: 1 },
      },
    ],
  },
];
