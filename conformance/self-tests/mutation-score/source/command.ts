/** `npm run mutation-score -- source [subjects] [options]`: scores tests on mechanical mutants. */
import { Option } from '@commander-js/extra-typings';
import { isKnownUnsafe } from './known-unsafe.js';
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
import type { MutantSelection } from './selection.js';
import { createMutantCommand, refuseUnknownSubjects, selectMutants } from './selection.js';
import { mutateNode, NODE_SUBJECTS, SOURCE_SUBJECTS } from './subjects.js';

interface Selection extends MutantSelection {
  readonly only?: SearchName;
  readonly knownUnsafe?: boolean;
}

const command = createMutantCommand(
  'source',
  'the subjects to mutate (default: all but the whole nodes)',
)
  .option('--known-unsafe', 'test only the known unsafe mutants of whole nodes')
  .addOption(new Option('--only <search>', 'whole nodes: run one search').choices(SEARCH_NAMES));

async function scoreNode(
  subject: string,
  selection: Selection,
  print: (lines: string[]) => void,
): Promise<NodeScore> {
  const { mutants, load } = await mutateNode(subject);
  const searches = selection.only === undefined ? SEARCH_NAMES : [selection.only];
  const testedMutants = [];
  for (const mutant of selectMutants(command, mutants, selection)) {
    const isKnown = isKnownUnsafe(subject, mutant.id);
    if (selection.knownUnsafe === true && !isKnown) continue;
    const neededSearches = isKnown ? searches.slice(0, 1) : searches;
    const tested = { ...mutant, ...(await testNodeMutant(load(mutant), neededSearches)) };
    print([describeNodeMutant(tested)]);
    testedMutants.push(tested);
  }
  return { subject, mutantCount: mutants.length, testedMutants };
}

/** Prints each subject's score, and returns the exit code: 1 if a score misses its target. */
export async function printSourceScores(args: string[], isJson: boolean): Promise<number> {
  const given = command.parse(args, { from: 'user' }).args;
  const selection = command.opts();
  const names = given.length === 0 && selection.knownUnsafe === true ? NODE_SUBJECTS : given;
  const knownNames = [...SOURCE_SUBJECTS.map(({ name }) => name), ...NODE_SUBJECTS];
  refuseUnknownSubjects(command, names, knownNames);
  function print(lines: string[]): void {
    (isJson ? process.stderr : process.stdout).write(`${lines.join('\n')}\n`);
  }
  const scores: SourceScore[] = [];
  for (const subject of SOURCE_SUBJECTS) {
    if (names.length > 0 && !names.includes(subject.name)) continue;
    const score = await scoreSource(subject, (all) => selectMutants(command, all, selection));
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
