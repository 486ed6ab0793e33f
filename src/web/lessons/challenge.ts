/** After the lessons: one rule is dropped. Whoever has understood them gets two values chosen, in as few steps as the shortest run. */
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import type { Config } from '../run/config.js';
import { DEFAULT_CONFIG } from '../run/config.js';
import type { Run } from '../run/run.js';
import { play } from '../run/run.js';
import { verdictsOf } from '../run/verdicts.js';

/** Mutants, the easier ones first. */
export const CHALLENGES = ['P12', 'A2', 'P1', 'D2', 'A12', 'P3', 'A1'] as const;

const known = (id: string) =>
  KNOWN_LENGTHS.find(
    (row) =>
      row.id === id && row.acceptors === DEFAULT_CONFIG.acceptors && row.property === undefined,
  );

export function runOfChallenge(id: string): Run {
  const { ballots, values } = known(id)!;
  return { config: { ...DEFAULT_CONFIG, ballots, values, mutants: [id] }, acts: [] };
}

/** The steps of the shortest run to two chosen values in this cluster; null if that was never asked, or there is none. */
export function shortestIn({
  acceptors,
  ballots,
  values,
  quorums,
  mutants,
  origin,
  isRegister,
}: Config): number | null {
  const row =
    mutants.length === 1 && quorums === 'majority' && origin === undefined && !isRegister
      ? known(mutants[0]!)
      : undefined;
  return row?.acceptors === acceptors && row.ballots === ballots && row.values === values
    ? row.length
    : null;
}

/** After how many steps two values are chosen, without those that only lose a message; null if they are not yet. */
export function stepsToTwo(run: Run, cursor: number): number | null {
  const first =
    verdictsOf(play(run)).find(({ property }) => property.name === 'Agreement')?.first ?? null;
  return first === null || first > cursor
    ? null
    : run.acts.slice(0, first).filter(({ kind }) => kind !== 'lose').length;
}
