/**
 * Defines and runs the `paxcheck live` checks of the reference protocol and of the bugs that no
 * safety invariant catches. The results are recorded because the checks are slow.
 */

import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { type Duel, RETRY_POLICIES } from '../../../model/liveness/dueling-leaders.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { plural } from '../../base/base.js';
import { checkLiveness } from '../../engine/paxos/liveness/liveness.js';
import { buildProtocol } from '../../engine/paxos/model-config.js';

/** A mutant and a retry policy, named as in the options of `paxcheck live`. */
export interface LivenessCase {
  readonly acceptors: number;
  readonly mutant?: string;
  readonly retry?: 'never' | 'own';
}

export interface RecordedLiveness extends LivenessCase {
  readonly states: number;
  /**
   * The number of steps after which a lone leader with a live quorum may fail to decide, or null if
   * it always decides.
   */
  readonly stuckAfter: number | null;
  /**
   * The lengths of the initial path (stem) and of the repeated cycle of an infinite run without a
   * decision, or null if there is no such run.
   */
  readonly endless: readonly [stem: number, cycle: number] | null;
}

/** The liveness checks to record. They use three acceptors, unless two are known to be enough. */
export const LIVENESS_CASES: readonly LivenessCase[] = [
  { acceptors: 2, mutant: 'A23' },
  { acceptors: 2, retry: 'never' },
  { acceptors: 2, retry: 'own' },
  { acceptors: 3 },
  ...MUTANTS.filter(({ id, breaks }) => breaks === 'progress' && id !== 'A23').map(({ id }) => ({
    acceptors: 3,
    mutant: id,
  })),
];

export const isSameLivenessCase = (a: LivenessCase, b: LivenessCase): boolean =>
  a.acceptors === b.acceptors && a.mutant === b.mutant && a.retry === b.retry;

/** Runs the liveness check with two leaders. */
export function runLivenessCase(livenessCase: LivenessCase): RecordedLiveness {
  const { retry = 'higher', ...model } = livenessCase;
  const { machines, quorums, leader } = buildProtocol({ ...model, ballots: 1, values: 2 });
  const duel: Duel = {
    leaders: 2,
    values: 2,
    quorums,
    machine: machines[0] as AcceptorMachine<AcceptorState>,
    leader,
    retry: RETRY_POLICIES[retry],
  };
  const { states, stuck, livelock } = checkLiveness(duel);
  return {
    ...livenessCase,
    states,
    stuckAfter: stuck?.steps.length ?? null,
    endless: livelock && [livelock.lasso.stem.length, livelock.lasso.cycle.length],
  };
}

export const describeLiveness = ({ acceptors, stuckAfter, endless }: RecordedLiveness): string =>
  [
    stuckAfter === null
      ? 'live'
      : stuckAfter === 0
        ? 'stuck from the start'
        : `stuck after ${plural(stuckAfter, 'step')}`,
    ...(endless === null
      ? []
      : [`livelock of ${plural(endless[1], 'step')} after ${plural(endless[0], 'step')}`]),
    plural(acceptors, 'acceptor'),
  ].join('; ');
