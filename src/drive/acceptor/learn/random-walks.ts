/**
 * Generates and runs long, seeded random input sequences, to find behaviour that appears only after
 * many inputs.
 */

import { randomBelow, randomSequence } from '../../../base/random.js';
import type { AcceptorAnswer } from '../acceptor.js';
import { type Alphabet, type InputWord, NO_PROPOSALS } from '../alphabet.js';
import { INITIAL_ACCEPTOR_CONTEXT, TYPE_OK_RULE, checkAnswer } from '../check-answer.js';
import { type Observations, answerKey } from '../observations.js';
import { type Hypothesis, runMachine } from './hypothesis.js';

export interface WalkOptions {
  readonly count: number;
  readonly length: number;
  readonly seed: number;
  readonly withoutRestarts: boolean;
}

/** Generates random walks, drawing each input from those that a correct cluster could send next. */
export function generateWalks(
  alphabet: Alphabet,
  { count, length, seed, withoutRestarts }: WalkOptions,
): InputWord[] {
  const random = randomSequence(seed);
  const allowedInputs = [...alphabet.inputs.keys()].filter(
    (index) => !(withoutRestarts && alphabet.isRestart(index)),
  );
  return Array.from({ length: count }, () => {
    const word: number[] = [];
    let proposals = NO_PROPOSALS;
    while (word.length < length) {
      const legalInputs = allowedInputs.filter(
        (index) => alphabet.addProposal(proposals, index) !== null,
      );
      const index = legalInputs[randomBelow(random, legalInputs.length)]!;
      proposals = alphabet.addProposal(proposals, index)!;
      word.push(index);
    }
    return word;
  });
}

/** A random walk and the acceptor's answer to each of its inputs. */
export interface WalkResult {
  readonly word: InputWord;
  readonly answers: readonly AcceptorAnswer[];
}

/**
 * Sends the random input sequences to the acceptor unchanged. Learning queries, in contrast, may
 * have their values permuted by symmetry reduction.
 */
export async function runWalks(
  observations: Observations,
  words: readonly InputWord[],
): Promise<WalkResult[]> {
  const walkResults: WalkResult[] = [];
  observations.runner.announceWords(words);
  for (const word of words)
    walkResults.push({ word, answers: await observations.runUncached(word) });
  return walkResults;
}

/**
 * Returns the shortest walk prefix that the acceptor and the machine answer differently, or null if
 * they always agree.
 */
export function findWalkMismatch(
  machine: Hypothesis,
  walkResults: readonly WalkResult[],
): InputWord | null {
  const mismatches = walkResults.flatMap(({ word, answers }) => {
    const expectedAnswers = runMachine(machine, word)?.answers ?? [];
    const position = answers.findIndex(
      (answer, index) =>
        expectedAnswers[index] === undefined ||
        answerKey(expectedAnswers[index]) !== answerKey(answer),
    );
    return position < 0 ? [] : [word.slice(0, position + 1)];
  });
  return mismatches.reduce<InputWord | null>(
    (shortestWord, word) =>
      shortestWord === null || word.length < shortestWord.length ? word : shortestWord,
    null,
  );
}

/**
 * Returns a prefix of a random input sequence whose last answer mentions a ballot or value outside
 * the tested range, or null if there is none. Comparing answers with the learned state machine can
 * miss this, because the comparison ignores the contents of refusals.
 */
export const findMalformedAnswer = (
  alphabet: Alphabet,
  walkResults: readonly WalkResult[],
): WalkResult | null => findViolatingPrefix(alphabet, walkResults, (rule) => rule === TYPE_OK_RULE);

/**
 * Returns the first prefix of a random input sequence whose last answer violates a rule selected by
 * `isRelevantRule`, or null if there is none.
 */
export function findViolatingPrefix(
  alphabet: Alphabet,
  walkResults: readonly WalkResult[],
  isRelevantRule: (rule: string) => boolean,
): WalkResult | null {
  for (const { word, answers } of walkResults) {
    let context = INITIAL_ACCEPTOR_CONTEXT;
    for (const [position, index] of word.entries()) {
      const stepResult = checkAnswer(
        context,
        alphabet.inputAt(index),
        answers[position]!,
        alphabet,
      );
      if (stepResult.violations.some(({ rule }) => isRelevantRule(rule)))
        return { word: word.slice(0, position + 1), answers: answers.slice(0, position + 1) };
      ({ context } = stepResult);
    }
  }
  return null;
}
