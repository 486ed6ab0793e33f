/** The arguments with which a command selects subjects and their mechanical mutants. */

import { Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { type SourceMutant, shuffleMutants } from './mutants.js';

export interface MutantSelection {
  readonly mutants?: string;
  readonly sample?: number;
  readonly seed: number;
}

type ErrorReporter = { readonly error: (message: string) => never };

function parsePositive(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.');
  return Number(text);
}

export const createMutantCommand = (name: string, subjectsHelp: string) =>
  new Command(`npm run mutation-score -- ${name}`)
    .argument('[subjects...]', subjectsHelp)
    .option('--mutants <ids>', 'test only these mutants, such as 3,17')
    .option('--sample <n>', 'test only n random mutants', parsePositive)
    .option('--seed <n>', 'the seed of the sample', parsePositive, 1)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 64));

export function refuseUnknownSubjects(
  command: ErrorReporter,
  names: readonly string[],
  knownNames: readonly string[],
): void {
  const unknownName = names.find((name) => !knownNames.includes(name));
  if (unknownName !== undefined)
    command.error(
      `paxcheck: There is no subject named ${unknownName}.\n` +
        `  hint: The subjects are ${knownNames.join(', ')}.`,
    );
}

export function selectMutants(
  command: ErrorReporter,
  all: readonly SourceMutant[],
  { mutants, sample, seed }: MutantSelection,
): readonly SourceMutant[] {
  const findMutant = (id: string): SourceMutant =>
    all.find((mutant) => mutant.id === id) ??
    command.error(`paxcheck: There is no mutant ${id}. The ids are 0 to ${all.length - 1}.`);
  const named = mutants?.split(',').map(findMutant) ?? all;
  return sample === undefined ? named : shuffleMutants(named, seed).slice(0, sample);
}
