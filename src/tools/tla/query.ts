/**
 * Defines a TLC query, which is a module with bounds and invariants, and generates its
 * configuration file.
 */

import { mutantNamed } from '../../../model/mutants/mutants.js';
import { majorities, sizeOf } from '../../../model/quorum.js';
import { range } from '../../../model/util/lists.js';
import type { OperatorOverrides } from './mutants.js';

const numberedNames = (prefix: string, count: number): string =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`).join(', ');

export interface TlcBounds {
  readonly acceptors: number;
  readonly ballots: number;
  readonly values: number;
}

export interface TlcQuery extends TlcBounds {
  readonly module: string;
  /** True for a register. A register's values are its ballots, so `values` is ignored. */
  readonly isRegister?: boolean;
  /** The number of slots of a replicated log, each with `values` values. */
  readonly slots?: number;
  /**
   * Whether to use symmetry reduction: over acceptors and values, or only over acceptors for a
   * register or replicated log.
   */
  readonly symmetric?: boolean;
  /** The names of the invariants to check. */
  readonly invariants: readonly string[];
  /** The name of a temporal property that states a refinement. */
  readonly refines?: string;
  /**
   * The mutant to check: its id, which determines the quorum sizes, and the TLA+ operators that it
   * overrides.
   */
  readonly mutant?: { readonly id: string; readonly overrides?: OperatorOverrides };
}

/** A query with the name under which spec/tla/results.json records its result. */
export interface NamedQuery {
  readonly name: string;
  readonly query: TlcQuery;
  /** The reason why TLC is not run on this query. */
  readonly skipReason?: string;
}

/**
 * Returns the minimum quorum sizes that the mutant uses, which are majorities by default. Every
 * larger set is also a quorum.
 */
function quorumSizes({ acceptors, mutant }: TlcQuery): readonly [phase1: number, phase2: number] {
  const { phase1, phase2 } =
    mutantNamed(mutant?.id ?? '')?.quorums?.(acceptors) ?? majorities(acceptors);
  const smallestSize = (quorums: readonly number[]): number => Math.min(...quorums.map(sizeOf));
  return [smallestSize(phase1), smallestSize(phase2)];
}

/**
 * Generates TLC's configuration file. With symmetry reduction, acceptors are TLC model values.
 * Without it they are numbers, because some mutants compute with an acceptor's number.
 */
export function formatTlcConfig(query: TlcQuery): string {
  const {
    module,
    isRegister = false,
    slots,
    acceptors,
    ballots,
    values,
    symmetric = false,
    invariants,
    refines,
    mutant,
  } = query;
  const [phase1Size, phase2Size] = quorumSizes(query);
  const constants = [
    'Value = {' +
      (isRegister
        ? range(0, ballots).join(', ')
        : slots === undefined
          ? numberedNames('v', values)
          : range(0, slots * values - 1).join(', ')) +
      '}',
    ...(slots === undefined ? [] : [`Slots = ${slots}`, 'Agreement <- AgreementInSlots']),
    ...(module === 'Consensus'
      ? []
      : [
          `Acceptor = {${numberedNames(symmetric ? 'a' : '', acceptors)}}`,
          `MaxBallot = ${ballots}`,
          `Size1 = ${phase1Size}`,
          `Size2 = ${phase2Size}`,
        ]),
    ...(module === 'Consensus' || module === 'Voting' ? [] : ['None = None']),
    ...Object.entries(mutant?.overrides?.operators ?? {}).map(
      ([operator, replacement]) => `${operator} <- ${replacement}`,
    ),
  ];
  const hasOnlyAcceptorSymmetry = isRegister || slots !== undefined;
  return [
    `SPECIFICATION ${isRegister ? 'RegisterSpec' : slots === undefined ? 'Spec' : 'LogSpec'}`,
    ...(invariants.length > 0 ? [`INVARIANTS ${invariants.join(' ')}`] : []),
    ...(refines === undefined ? [] : [`PROPERTY ${refines}`]),
    ...(symmetric ? [`SYMMETRY ${hasOnlyAcceptorSymmetry ? 'AcceptorSymmetry' : 'Symmetry'}`] : []),
    'CONSTANTS',
    ...constants.map((constant) => `  ${constant}`),
    '',
  ].join('\n');
}
