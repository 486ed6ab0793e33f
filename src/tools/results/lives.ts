/** What `paxcheck live` says, kept because it takes a while: of the reference, and of what no invariant of safety catches. */
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import type { Duel } from '../../../model/duel.js';
import { RETRIES } from '../../../model/duel.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { synod } from '../../../model/synod.js';
import { liveness } from '../../engine/liveness/liveness.js';
import { plural } from '../../base/base.js';

/** The mutant and the way to retry, as the options of `paxcheck live` name them. */
export interface Asked {
  readonly acceptors: number;
  readonly mutant?: string;
  readonly retry?: 'never' | 'own';
}

export interface RecordedLife extends Asked {
  readonly states: number;
  /** Steps after which a leader left alone with a quorum need not decide; null: it always does. */
  readonly stuckAfter: number | null;
  /** Steps of a run without end and without a decision, to the cycle and in it; null: there is none. */
  readonly endless: readonly [stem: number, cycle: number] | null;
}

/** Each in the smallest cluster that shows it; a test holds the list to the catalogue. */
export const ASKED: readonly Asked[] = [
  { acceptors: 2, mutant: 'A23' },
  { acceptors: 2, retry: 'never' },
  { acceptors: 2, retry: 'own' },
  { acceptors: 3 },
  { acceptors: 3, mutant: 'A24' },
];

export const isSameLife = (one: Asked, other: Asked): boolean =>
  one.acceptors === other.acceptors && one.mutant === other.mutant && one.retry === other.retry;

/** With two leaders. */
export function askLive(asked: Asked): RecordedLife {
  const { acceptors, mutant, retry = 'higher' } = asked;
  const { machines, quorums, leader } =
    mutant === undefined
      ? synod(acceptors, 1, 2)
      : synodWith(mutantNamed(mutant)!, acceptors, 1, 2);
  const duel: Duel = {
    leaders: 2,
    values: 2,
    quorums,
    machine: machines[0] as AcceptorMachine<AcceptorState>,
    leader,
    retry: RETRIES[retry],
  };
  const { states, stuck, endless } = liveness(duel);
  return {
    ...asked,
    states,
    stuckAfter: stuck?.steps.length ?? null,
    endless: endless && [endless.lasso.stem.length, endless.lasso.cycle.length],
  };
}

export const lifeText = ({ acceptors, stuckAfter, endless }: RecordedLife): string =>
  [
    stuckAfter === null
      ? 'live'
      : stuckAfter === 0
        ? 'stuck from the start'
        : `stuck after ${plural(stuckAfter, 'step')}`,
    ...(endless === null
      ? []
      : [
          `a run without end or decision: ${plural(endless[0], 'step')}, then ${endless[1]} again and again`,
        ]),
    plural(acceptors, 'acceptor'),
  ].join('; ');
