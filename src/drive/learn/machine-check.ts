/**
 * Checks the acceptor rules on a learned machine, for input sequences of any length that a correct
 * cluster can send. If the machine satisfies all rules of severity `safety`, agreement holds in a
 * cluster of such acceptors of any size (spec/synod.md).
 */
import type { Alphabet, ProposalCode, InputWord } from '../acceptor/alphabet.js';
import { NO_PROPOSALS } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import type { AcceptorContext } from '../acceptor/check-answer.js';
import { INITIAL_ACCEPTOR_CONTEXT, checkAnswer } from '../acceptor/check-answer.js';
import { isSafetyRule } from '../acceptor/review.js';

export interface MachineCheck {
  /** A shortest violating input sequence for each violated rule. */
  readonly violations: ReadonlyMap<string, InputWord>;
  /** False if the search stopped before it had visited every reachable node. */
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
 * Searches breadth-first until a safety rule is violated, `limit` nodes have been found, or the
 * search is complete.
 */
export function checkMachine(
  alphabet: Alphabet,
  machine: Hypothesis,
  limit = 100_000,
): MachineCheck {
  const violations = new Map<string, InputWord>();
  // Treat every prepare as already sent, which shrinks the search. Only the harmless rule
  // promise-has-prepare could notice.
  const prepares = Array.from({ length: alphabet.ballots }, (_, index) => index + 1);
  const nodes: SearchNode[] = [
    {
      state: 0,
      proposals: NO_PROPOSALS,
      context: { ...INITIAL_ACCEPTOR_CONTEXT, prepares },
      word: [],
    },
  ];
  const visited = new Set<string>();
  for (const { state, proposals, context, word } of nodes) {
    for (const [index, transition] of machine[state]!.moves) {
      const nextProposals = alphabet.addProposal(proposals, index);
      if (nextProposals === null) continue;
      // No rule depends on nacks or their claims, and keeping them would enlarge the search.
      const stepResult = checkAnswer(
        context,
        alphabet.input(index),
        {
          ...transition.answer,
          mentions: [],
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
      if (visited.has(key)) continue;
      if (nodes.length >= limit) return { violations, isComplete: false, nodeCount: nodes.length };
      visited.add(key);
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
