/** Finds the acceptor rule violations that cause a cluster counterexample. */

import type { Run } from '../../engine/paxos/counterexample/run.js';
import type { Alphabet } from './alphabet.js';
import { INITIAL_ACCEPTOR_CONTEXT, checkAnswer } from './check-answer.js';
import { inputForAcceptor } from './replay.js';

export interface RuleViolationInRun {
  readonly rule: string;
  readonly acceptor: string;
  /** The 1-based position of the action in the counterexample. */
  readonly action: number;
}

/** Returns the first violation of each rule by the given acceptors, in the order of the run. */
export function findViolationsInRun(
  run: Run,
  acceptors: readonly number[],
  alphabet: Alphabet,
): RuleViolationInRun[] {
  const violations = acceptors.flatMap((acceptor) => {
    let context = INITIAL_ACCEPTOR_CONTEXT;
    return run.transitions.flatMap(({ action, replies }, index): RuleViolationInRun[] => {
      const input = inputForAcceptor(action, acceptor);
      if (input === null) return [];
      const checkResult = checkAnswer(context, input, { replies, ballotMentions: [] }, alphabet);
      ({ context } = checkResult);
      return checkResult.violations.map(({ rule }) => ({
        rule,
        acceptor: alphabet.names.acceptor(acceptor),
        action: index + 1,
      }));
    });
  });
  violations.sort((a, b) => a.action - b.action);
  return violations.filter(
    ({ rule }, index) => violations.findIndex((candidate) => candidate.rule === rule) === index,
  );
}
