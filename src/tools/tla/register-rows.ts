/** What is asked of registers: correct ones, and every mutant with the fewest ballots that show it. */
import { OF_REGISTERS } from '../../../model/properties/register.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { ballotsFor, REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { Question, Row } from './model.js';
import { replacedInRegisters } from './mutants.js';

type Size = readonly [acceptors: number, ballots: number];

const CORRECT: readonly Size[] = [
  [2, 2],
  [2, 3],
  [3, 2],
  [3, 3],
  [4, 2],
];
const SYMMETRIC: readonly Size[] = [
  [3, 3],
  [5, 2],
];

const INVARIANTS = OF_REGISTERS.map(({ name }) => name);

const question = ([acceptors, ballots]: Size, parts: Partial<Question> = {}): Question => ({
  module: 'Register',
  isRegister: true,
  acceptors,
  ballots,
  values: ballots,
  invariants: INVARIANTS,
  ...parts,
});

const correct = (size: Size, symmetric: boolean): Row => ({
  name: `Register (${size.join()})${symmetric ? ' up to renaming' : ''}`,
  question: question(size, symmetric ? { symmetric } : {}),
});

function mutantRow(
  { id, breaks }: Mutant,
  ballots: number,
  replaced: ReturnType<typeof replacedInRegisters>,
): Row {
  const operators = replaced.get(id);
  const parts = {
    module: operators?.module ?? 'Register',
    // Not where an acceptor is asked who it is.
    symmetric: id !== 'A19' && id !== 'A20',
    invariants:
      id === 'C1' ? ['AppliedOnce'] : breaks === 'agreement' ? ['NoLostUpdate'] : INVARIANTS,
    mutant: { id, ...(operators && { replaced: operators }) },
  };
  return { name: `Register ${id} (3,${ballots})`, question: question([3, ballots], parts) };
}

export function registerRows(): Row[] {
  const replaced = replacedInRegisters();
  return [
    ...CORRECT.map((size) => correct(size, false)),
    ...SYMMETRIC.map((size) => correct(size, true)),
    ...REGISTER_MUTANTS.filter(({ id }) => id !== 'H9').map((mutant) =>
      mutantRow(mutant, ballotsFor(mutant), replaced),
    ),
  ];
}
