/**
 * Checks the acceptor rules on a learned machine, for input sequences of any length that a correct
 * cluster can send. If the machine satisfies all rules of severity `safety`, agreement holds in a
 * cluster of such acceptors of any size (spec/synod.md).
 */

import { type Alphabet, type ProposalCode, type InputWord, NO_PROPOSALS } from '../alphabet.js';
import { type AcceptorContext, INITIAL_ACCEPTOR_CONTEXT, checkAnswer } from '../check-answer.js';
import { isSafetyRule } from '../review.js';
import type { Hypothesis } from './hypothesis.js';

export interface MachineCheck {
  /** A shortest violating input sequence for each violated rule. */
  readonly violations: ReadonlyMap<string, InputWord>;
  /**
   * False if the search stopped before it had visited every reachable combination of machine state
   * and message history.
   */
  readonly isComplete: boolean;
  /** The number of search nodes, each a machine state combined with a message history. */
  readonly nodeCount: number;
}

interface SearchNode {
  readonly state: number;
  readonly proposals: ProposalCode;
  readonly context: AcceptorContext;
  readonly word: InputWord;
}

/**
 * Checks the learned machine against the acceptor rules by breadth-first search. The search stops
 * when a safety rule is violated, when `maxNodes` search nodes have been found, or when no new
 * nodes remain.
 */
export function checkMachine(
  alphabet: Alphabet,
  machine: Hypothesis,
  maxNodes = 100_000,
): MachineCheck {
  const violations = new Map<string, InputWord>();
  // Treat every prepare as already sent, which shrinks the search. This affects only the rule
  // promise-has-prepare, which is not needed for safety.
  const prepares = Array.from({ length: alphabet.ballots }, (_, index) => index + 1);
  const nodes: SearchNode[] = [
    {
      state: 0,
      proposals: NO_PROPOSALS,
      context: { ...INITIAL_ACCEPTOR_CONTEXT, prepares },
      word: [],
    },
  ];
  const visitedKeys = new Set<string>();
  for (const { state, proposals, context, word } of nodes) {
    for (const [index, transition] of machine[state]!.moves) {
      const nextProposals = alphabet.addProposal(proposals, index);
      if (nextProposals === null) continue;
      // Drop nacks, and the ballots and votes that the acceptor mentions when it refuses a request.
      // No rule depends on this information, and keeping it would enlarge the search.
      const stepResult = checkAnswer(
        context,
        alphabet.inputAt(index),
        {
          ...transition.answer,
          ballotMentions: [],
          replies: transition.answer.replies.filter(({ kind }) => kind !== 'nack'),
        },
        alphabet,
      );
      const extendedWord = [...word, index];
      for (const { rule } of stepResult.violations)
        if (!violations.has(rule)) violations.set(rule, extendedWord);
      if (stepResult.violations.some(({ rule }) => isSafetyRule(rule)))
        return { violations, isComplete: false, nodeCount: nodes.length };
      const key = `${transition.to} ${nextProposals} ${JSON.stringify(stepResult.context.history)}`;
      if (visitedKeys.has(key)) continue;
      if (nodes.length >= maxNodes)
        return { violations, isComplete: false, nodeCount: nodes.length };
      visitedKeys.add(key);
      nodes.push({
        state: transition.to,
        proposals: nextProposals,
        context: stepResult.context,
        word: extendedWord,
      });
    }
  }
  return { violations, isComplete: true, nodeCount: nodes.length };
}
