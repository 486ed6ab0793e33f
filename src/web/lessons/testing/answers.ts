/**
 * Every question in order, with the answer that Paxos gives and the two buttons that follow it. It
 * is written by hand, so that a wrong `isCorrect` fails the tests.
 */
export const ANSWER_KEY: readonly (readonly [
  lesson: number,
  run: number,
  answer: string,
  review: string,
  onward: string,
])[] = [
  [1, 1, 'After two', 'Show summary', 'Next lesson'],
  [2, 1, 'Yes', 'Show summary', 'Next lesson'],
  [3, 1, 'No, it needs a new ballot', 'See the faulty run', 'Next lesson'],
  [4, 1, 'Wait', 'See the livelock', 'Next lesson'],
  [5, 1, 'x', 'See the faulty run', 'Next lesson'],
  [6, 1, 'Reject it', 'See the faulty run', 'Next question'],
  [6, 2, 'Promise ballot 1', 'Show summary', 'Next lesson'],
  [7, 1, 'Promise and vote', 'See the faulty run', 'Next lesson'],
  [8, 1, 'y', 'See the faulty run', 'Next lesson'],
  [9, 1, 'Reject it', 'See the faulty run', 'Next lesson'],
  [10, 1, 'No', 'See the faulty run', 'Next lesson'],
  [11, 1, 'No', 'Show summary', 'Next question'],
  [11, 2, 'a1 and a3', 'Show summary', 'Next lesson'],
  [12, 1, 'Reject it', 'Show summary', 'Next lesson'],
  [13, 1, 'v1, after writing it', 'See the faulty run', 'Next lesson'],
  [14, 1, 'Yes', 'See the faulty run', 'Next lesson'],
  [15, 1, 'A no-op', 'Show summary', 'Next question'],
  [15, 2, 'x2', 'See the faulty run', 'Next lesson'],
  [16, 1, 'Slot 1 is trimmed', 'See the faulty run', 'Next lesson'],
  [17, 1, 'x2 again', 'Show summary', 'Next lesson'],
  [18, 1, 'Yes', 'Show summary', 'Next question'],
  [18, 2, 'No', 'Show summary', 'Next question'],
  [18, 3, 'Ballot 2 or 3', 'Show summary', 'Next question'],
  [18, 4, 'It heard of ballot 2', 'Show summary', 'Next question'],
  [18, 5, 'Only y', 'Show summary', 'Try a challenge'],
];
