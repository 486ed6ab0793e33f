/**
 * Checks the acceptor rules on a learned machine, for input sequences of any length that a correct
 * cluster can send. If the machine satisfies all rules of severity `safety`, agreement holds in a
 * cluster of such acceptors of any size (spec/synod.md).
 */
import type { Alphabet, Carried, Word } from '../acceptor/alphabet.js';
import { NOTHING_CARRIED } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import type { Context } from '../acceptor/judge.js';
import { NEW_ACCEPTOR, judge } from '../acceptor/judge.js';
import { isSafety } from '../acceptor/review.js';

export interface MachineCheck {
  /** A shortest violating input sequence for each violated rule. */
  readonly breaches: ReadonlyMap<string, Word>;
  /** False if the search stopped before it had visited every reachable node. */
  readonly complete: boolean;
  /** The number of search nodes, each a machine state combined with a message history. */
  readonly places: number;
}

interface SearchNode {
  readonly state: number;
  readonly carried: Carried;
  readonly context: Context;
  readonly word: Word;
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
  const violations = new Map<string, Word>();
  // Treat every prepare as already sent, which shrinks the search. Only the harmless rule
  // promise-has-prepare could notice.
  const prepares = Array.from({ length: alphabet.ballots }, (_, index) => index + 1);
  const nodes: SearchNode[] = [
    { state: 0, carried: NOTHING_CARRIED, context: { ...NEW_ACCEPTOR, prepares }, word: [] },
  ];
  const visited = new Set<string>();
  for (const { state, carried, context, word } of nodes) {
    for (const [index, transition] of machine[state]!.moves) {
      const nextProposals = alphabet.carry(carried, index);
      if (nextProposals === null) continue;
      // No rule depends on nacks or their claims, and keeping them would enlarge the search.
      const stepResult = judge(
        context,
        alphabet.input(index),
        {
          ...transition.answer,
          claims: [],
          replies: transition.answer.replies.filter(({ kind }) => kind !== 'nack'),
        },
        alphabet,
      );
      const extendedWord = [...word, index];
      for (const { rule } of stepResult.broken)
        if (!violations.has(rule)) violations.set(rule, extendedWord);
      if (stepResult.broken.some(({ rule }) => isSafety(rule)))
        return { breaches: violations, complete: false, places: nodes.length };
      const key = `${transition.to} ${nextProposals} ${JSON.stringify(stepResult.context.history)}`;
      if (visited.has(key)) continue;
      if (nodes.length >= limit)
        return { breaches: violations, complete: false, places: nodes.length };
      visited.add(key);
      nodes.push({
        state: transition.to,
        carried: nextProposals,
        context: stepResult.context,
        word: extendedWord,
      });
    }
  }
  return { breaches: violations, complete: true, places: nodes.length };
}
