/** `npm run mutation-score -- source [subjects] [options]`: scores tests on mechanical mutants. */
import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { SourceMutant } from './mutants.js';
import { shuffleMutants } from './mutants.js';
import type { NodeScore, SearchName } from './node-score.js';
import {
  describeNodeMutant,
  describeNodeScore,
  missesNodeTarget,
  SEARCH_NAMES,
  testNodeMutant,
} from './node-score.js';
import { describeSourceScore, meetsTarget, scoreSource } from './score.js';
import type { SourceScore } from './score.js';
import { mutateNode, NODE_SUBJECTS, SOURCE_SUBJECTS } from './subjects.js';

interface Selection {
  readonly mutants?: string;
  readonly sample?: number;
  readonly seed: number;
  readonly only?: SearchName;
}

function parsePositive(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.');
  return Number(text);
}

const command = new Command('npm run mutation-score -- source')
  .argument('[subjects...]', 'the subjects to mutate (default: all but the whole nodes)')
  .option('--mutants <ids>', 'test only these mutants, such as 3,17')
  .option('--sample <n>', 'test only n random mutants', parsePositive)
  .option('--seed <n>', 'the seed of the sample', parsePositive, 1)
  .addOption(new Option('--only <search>', 'whole nodes: run one search').choices(SEARCH_NAMES))
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 64));

function selectMutants(
  all: readonly SourceMutant[],
  { mutants, sample, seed }: Selection,
): readonly SourceMutant[] {
  const findMutant = (id: string): SourceMutant =>
    all.find((mutant) => mutant.id === id) ??
    command.error(`paxcheck: There is no mutant ${id}. The ids are 0 to ${all.length - 1}.`);
  const named = mutants?.split(',').map(findMutant) ?? all;
  return sample === undefined ? named : shuffleMutants(named, seed).slice(0, sample);
}

async function scoreNode(
  subject: string,
  selection: Selection,
  print: (lines: string[]) => void,
): Promise<NodeScore> {
  const { mutants, load } = await mutateNode(subject);
  const searches = selection.only === undefined ? SEARCH_NAMES : [selection.only];
  const testedMutants = [];
  for (const mutant of selectMutants(mutants, selection)) {
    const tested = { ...mutant, ...(await testNodeMutant(load(mutant), searches)) };
    print([describeNodeMutant(tested)]);
    testedMutants.push(tested);
  }
  return { subject, mutantCount: mutants.length, testedMutants };
}

/** Prints each subject's score, and returns the exit code: 1 if a score misses its target. */
export async function printSourceScores(args: string[], isJson: boolean): Promise<number> {
  const names = command.parse(args, { from: 'user' }).args;
  const selection = command.opts();
  const knownNames = [...SOURCE_SUBJECTS.map(({ name }) => name), ...NODE_SUBJECTS];
  const unknownName = names.find((name) => !knownNames.includes(name));
  if (unknownName !== undefined)
    command.error(
      `paxcheck: There is no subject named ${unknownName}.\n` +
        `  hint: The subjects are ${knownNames.join(', ')}.`,
    );
  function print(lines: string[]): void {
    (isJson ? process.stderr : process.stdout).write(`${lines.join('\n')}\n`);
  }
  const scores: SourceScore[] = [];
  for (const subject of SOURCE_SUBJECTS) {
    if (names.length > 0 && !names.includes(subject.name)) continue;
    const score = await scoreSource(subject, (all) => selectMutants(all, selection));
    print(describeSourceScore(score));
    scores.push(score);
  }
  const nodeScores: NodeScore[] = [];
  for (const subject of NODE_SUBJECTS.filter((name) => names.includes(name))) {
    const score = await scoreNode(subject, selection, print);
    print(describeNodeScore(score));
    nodeScores.push(score);
  }
  if (isJson)
    process.stdout.write(
      `${JSON.stringify({ format: 'paxcheck-source-mutation-score', version: 1, scores, nodeScores })}\n`,
    );
  return scores.every(meetsTarget) && !nodeScores.some(missesNodeTarget) ? 0 : 1;
}
