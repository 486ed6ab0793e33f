/** Finds the acceptor rule violations that cause a cluster counterexample. */
import type { Run } from '../../engine/counterexample/run.js';
import type { Alphabet } from './alphabet.js';
import { NEW_ACCEPTOR, judge } from './judge.js';
import { inputOf } from './replay.js';

export interface Blame {
  readonly rule: string;
  readonly acceptor: string;
  /** The 1-based position of the action in the counterexample. */
  readonly action: number;
}

/** Returns the first violation of each rule by the given acceptors, in the order of the run. */
export function blamesOf(run: Run, acceptors: readonly number[], alphabet: Alphabet): Blame[] {
  const violations = acceptors.flatMap((acceptor) => {
    let context = NEW_ACCEPTOR;
    return run.transitions.flatMap(({ action, replies }, index): Blame[] => {
      const input = inputOf(action, acceptor);
      if (input === null) return [];
      const checked = judge(context, input, { replies, claims: [] }, alphabet);
      ({ context } = checked);
      return checked.broken.map(({ rule }) => ({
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
