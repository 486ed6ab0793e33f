/** What TLC is asked: a module within bounds, and what must hold. */
import { sizeOf } from '../../../model/quorum.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { majorities } from '../../../model/quorum.js';
import type { Replaced } from './mutants.js';

export interface Bounds {
  readonly acceptors: number;
  readonly ballots: number;
  readonly values: number;
}

export interface Question extends Bounds {
  readonly module: string;
  /** Its values are ballots, so that `values` says nothing. */
  readonly isRegister?: boolean;
  /** Of a log, whose `values` are those of each slot. */
  readonly slots?: number;
  /** States that differ only in the names of acceptors and values are one; of a register or a log, in those of acceptors. */
  readonly symmetric?: boolean;
  /** Invariants by name. */
  readonly invariants: readonly string[];
  /** Of behaviours: what the module says it refines. */
  readonly refines?: string;
  /** The operators in place of others, and the quorums. */
  readonly mutant?: { readonly id: string; readonly replaced?: Replaced };
}

/** A question with a name: a row of spec/tla/results.json. */
export interface Row {
  readonly name: string;
  readonly question: Question;
  /** Why TLC is not asked. */
  readonly notAsked?: string;
}

const numbers = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index);
const names = (prefix: string, count: number): string =>
  numbers(1, count)
    .map((number) => `${prefix}${number}`)
    .join(', ');

/** The smallest quorums of the mutant, or majorities. All that are at least as large are quorums, too. */
function quorumSizes({ acceptors, mutant }: Question): readonly [phase1: number, phase2: number] {
  const { phase1, phase2 } =
    mutantNamed(mutant?.id ?? '')?.quorums?.(acceptors) ?? majorities(acceptors);
  const smallest = (quorums: readonly number[]): number => Math.min(...quorums.map(sizeOf));
  return [smallest(phase1), smallest(phase2)];
}

/** Acceptors are model values where they may be renamed, and numbers where a mutant asks who they are. */
export function configText(question: Question): string {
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
  } = question;
  const [size1, size2] = quorumSizes(question);
  const constants = [
    `Value = {${isRegister ? numbers(0, ballots).join(', ') : slots === undefined ? names('v', values) : numbers(0, slots * values - 1).join(', ')}}`,
    ...(slots === undefined ? [] : [`Slots = ${slots}`, 'Agreement <- AgreementInSlots']),
    ...(module === 'Consensus'
      ? []
      : [
          `Acceptor = {${names(symmetric ? 'a' : '', acceptors)}}`,
          `MaxBallot = ${ballots}`,
          `Size1 = ${size1}`,
          `Size2 = ${size2}`,
        ]),
    ...(module === 'Consensus' || module === 'Voting' ? [] : ['None = None']),
    ...Object.entries(mutant?.replaced?.operators ?? {}).map(
      ([operator, by]) => `${operator} <- ${by}`,
    ),
  ];
  const isOther = isRegister || slots !== undefined;
  return [
    `SPECIFICATION ${isRegister ? 'RegisterSpec' : slots === undefined ? 'Spec' : 'LogSpec'}`,
    ...(invariants.length > 0 ? [`INVARIANTS ${invariants.join(' ')}`] : []),
    ...(refines === undefined ? [] : [`PROPERTY ${refines}`]),
    ...(symmetric ? [`SYMMETRY ${isOther ? 'AcceptorSymmetry' : 'Symmetry'}`] : []),
    'CONSTANTS',
    ...constants.map((constant) => `  ${constant}`),
    '',
  ].join('\n');
}
