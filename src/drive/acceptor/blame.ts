/** Which rules of an acceptor are broken in a run of a cluster, and where first: what the run is due to. */
import type { Run } from '../../engine/counterexample/run.js';
import type { Alphabet } from './alphabet.js';
import { NEW_ACCEPTOR, judge } from './judge.js';
import { inputOf } from './replay.js';

export interface Blame {
  readonly rule: string;
  readonly acceptor: string;
  /** The number of the action in the run, from 1 on. */
  readonly action: number;
}

/** For each rule that one of these acceptors breaks the first action in which it does, in the order of the run. */
export function blamesOf(run: Run, acceptors: readonly number[], alphabet: Alphabet): Blame[] {
  const found = acceptors.flatMap((acceptor) => {
    let context = NEW_ACCEPTOR;
    return run.transitions.flatMap(({ action, replies }, at): Blame[] => {
      const input = inputOf(action, acceptor);
      if (input === null) return [];
      const judged = judge(context, input, { replies, claims: [] }, alphabet);
      ({ context } = judged);
      return judged.broken.map(({ rule }) => ({
        rule,
        acceptor: alphabet.names.acceptor(acceptor),
        action: at + 1,
      }));
    });
  });
  found.sort((one, other) => one.action - other.action);
  return found.filter(({ rule }, at) => found.findIndex((first) => first.rule === rule) === at);
}
