/** What is asked of logs: correct ones, and every mutant in the smallest bounds that show it. */
import { BALLOTS_OF_LOG_MUTANTS, LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import type { Question, Row } from './model.js';
import { replacedInLogs } from './mutants.js';

type Size = readonly [acceptors: number, ballots: number, slots: number, values: number];

const CORRECT: readonly Size[] = [
  [2, 2, 2, 1],
  [2, 2, 2, 2],
  [3, 1, 3, 1],
  [3, 2, 2, 1],
];
const SYMMETRIC: readonly Size[] = [[3, 2, 2, 2]];

/** `values`: in each slot. */
const question = (
  [acceptors, ballots, slots, values]: Size,
  parts: Partial<Question> = {},
): Question => ({
  module: 'Log',
  acceptors,
  ballots,
  slots,
  values,
  invariants: ['Agreement'],
  ...parts,
});

export function logRows(): Row[] {
  const replaced = replacedInLogs();
  const size: Size = [3, BALLOTS_OF_LOG_MUTANTS, 2, 2];
  return [
    ...CORRECT.map((one) => ({ name: `Log (${one.join()})`, question: question(one) })),
    ...SYMMETRIC.map((one) => ({
      name: `Log (${one.join()}) up to renaming`,
      question: question(one, { symmetric: true }),
    })),
    ...LOG_MUTANTS.flatMap(({ id }) => {
      const operators = replaced.get(id);
      return operators === undefined
        ? []
        : [
            {
              name: `Log ${id} (${size.join()})`,
              question: question(size, {
                module: operators.module,
                symmetric: true,
                mutant: { id, replaced: operators },
              }),
            },
          ];
    }),
  ];
}
