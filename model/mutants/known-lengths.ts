/**
 * The expected length of each mutant's shortest counterexample, for agreement and for weaker
 * invariants. The agreement lengths were found by exhaustive search in three independent programs.
 * The model checker is tested against these numbers. A new mutant needs no row here, because
 * `npm run generate` measures it.
 */

import { MEASURED_LENGTHS } from './measured.js';
import type { KnownLength } from './mutant.js';

type KnownLengthTuple = readonly [
  id: string,
  acceptors: number,
  ballots: number,
  values: number,
  length: number | null,
  property?: string,
];

/** Counterexample lengths in the smallest cluster that exposes each mutant. */
const SMALLEST_CLUSTER_LENGTHS: readonly KnownLengthTuple[] = [
  ['A1', 3, 3, 2, 17],
  ['A2', 1, 2, 2, 8],
  ['A3', 1, 2, 2, 8],
  ['A4', 1, 2, 2, 8],
  ['A5', 1, 2, 2, 8],
  ['A6', 1, 2, 2, 8],
  ['A7', 1, 2, 2, 8],
  ['A8', 3, 3, 2, 17],
  ['A9', 3, 3, 2, 17],
  ['A12', 1, 3, 2, 10],
  ['A13', 1, 2, 2, 8],
  ['A14', 3, 3, 2, 17],
  ['A15', 3, 3, 2, 17],
  ['A18', 1, 2, 2, 8],
  ['A19', 1, 2, 2, 8],
  ['A20', 1, 2, 2, 8],
  ['A21', 1, 2, 2, 10],
  ['A26', 1, 1, 2, 4, 'Validity'],
  ['P1', 1, 2, 2, 8],
  ['P2', 3, 2, 2, 12],
  ['P3', 3, 3, 2, 17],
  ['P4', 3, 3, 2, 17],
  ['P6', 3, 3, 2, 17],
  ['P8', 1, 2, 2, 7],
  ['P9', 1, 2, 2, 4],
  ['P10', 1, 1, 2, 6],
  ['P11', 1, 2, 2, 9],
  ['P12', 3, 2, 2, 10],
  ['P14', 1, 2, 2, 8],
  ['Q1', 3, 2, 2, 10],
  ['Q3', 3, 2, 2, 10],
  ['L1', 3, 2, 2, 10],
  ['L2', 3, 4, 2, 20],
  ['L4', 3, 4, 2, 22],
  ['L5', 3, 3, 2, 14],
  ['L6', 3, 2, 2, 11],
  ['L7', 1, 2, 2, 6],
  ['D1', 1, 2, 2, 9],
  ['D2', 1, 2, 2, 9],
  ['D3', 1, 2, 2, 9],
  ['D4', 1, 2, 2, 9],
  ['D6', 3, 4, 2, 23],
  ['D7', 3, 3, 2, 18],
];

/**
 * Counterexample lengths with three acceptors, for mutants that also fail in a smaller cluster. The
 * quorum mutant Q3 is listed with two and four acceptors.
 */
const LARGER_CLUSTER_LENGTHS: readonly KnownLengthTuple[] = [
  ['A2', 3, 2, 2, 12],
  ['A3', 3, 2, 2, 12],
  ['A4', 3, 2, 2, 12],
  ['A5', 3, 2, 2, 12],
  ['A6', 3, 2, 2, 12],
  ['A7', 3, 2, 2, 12],
  ['A12', 3, 3, 2, 14],
  ['A13', 3, 2, 2, 12],
  ['A18', 3, 2, 2, 12],
  ['A19', 3, 2, 2, 12],
  ['A20', 3, 2, 2, 12],
  ['A21', 3, 2, 2, 16],
  ['A26', 3, 1, 2, 6, 'Validity'],
  ['P1', 3, 2, 2, 12],
  ['P8', 3, 2, 2, 10],
  ['P9', 3, 2, 2, 6],
  ['P10', 3, 1, 2, 9],
  ['P11', 3, 2, 2, 13],
  ['P14', 3, 2, 2, 12],
  ['L7', 3, 2, 2, 8],
  ['D1', 3, 2, 2, 13],
  ['D2', 3, 2, 2, 13],
  ['D3', 3, 2, 2, 13],
  ['D4', 3, 2, 2, 13],
  ['Q3', 2, 2, 2, 8],
  ['Q3', 4, 2, 2, 12],
];

/**
 * Counterexample lengths for properties other than agreement. These violations occur before
 * agreement is violated, or without any agreement violation.
 */
const OTHER_PROPERTY_LENGTHS: readonly KnownLengthTuple[] = [
  ['A23', 3, 2, 2, 0, 'FreshBallotDecides'],
  ['A24', 3, 3, 2, 10, 'FreshBallotDecides'],
  ['A25', 3, 2, 2, 11, 'OneValuePerBallot'],
  ['A25', 3, 2, 2, null],
  ['L2', 3, 4, 2, 10, 'DecidedIsChosen'],
  ['L4', 3, 4, 2, 14, 'DecidedIsChosen'],
  ['L5', 3, 3, 2, 10, 'DecidedIsChosen'],
  ['D6', 3, 3, 2, null],
  ['D6', 3, 4, 2, 20, 'SafeAt'],
];

/**
 * The protocol variants that are safe, each with the numbers of acceptors, ballots and values at
 * which every property was verified.
 */
const SAFE_VARIANT_BOUNDS: readonly KnownLengthTuple[] = [
  ['H1', 3, 3, 2, null],
  ['H3', 3, 3, 2, null],
  ['H4', 3, 2, 2, null],
  ['H6', 3, 3, 2, null],
  ['H8', 3, 3, 2, null],
  ['H9', 3, 3, 2, null],
  ['H11', 3, 3, 2, null],
];

const toKnownLength = ([
  id,
  acceptors,
  ballots,
  values,
  length,
  property,
]: KnownLengthTuple): KnownLength => ({
  id,
  acceptors,
  ballots,
  values,
  length,
  ...(property !== undefined && { property }),
});

export const REFERENCE_LENGTHS: readonly KnownLength[] = [
  ...SMALLEST_CLUSTER_LENGTHS,
  ...LARGER_CLUSTER_LENGTHS,
  ...OTHER_PROPERTY_LENGTHS,
  ...SAFE_VARIANT_BOUNDS,
].map(toKnownLength);

export const KNOWN_LENGTHS: readonly KnownLength[] = [...REFERENCE_LENGTHS, ...MEASURED_LENGTHS];

/**
 * Returns the smallest numbers of acceptors, ballots and values that expose the mutant's behaviour,
 * taken from its first entry in `KNOWN_LENGTHS`.
 */
export const smallestBounds = (id: string): KnownLength | undefined =>
  KNOWN_LENGTHS.find((row) => row.id === id);

/**
 * Returns the `KNOWN_LENGTHS` entry for the mutant's shortest violation of agreement or validity,
 * if there is one.
 */
export const knownCounterexample = (id: string): KnownLength | undefined =>
  KNOWN_LENGTHS.find(
    (row) =>
      row.id === id &&
      row.length !== null &&
      (row.property === undefined || row.property === 'Validity'),
  );
