/** `npm run mutation-score -- source [subjects] [options]`: scores tests on mechanical mutants. */

import { describeSourceScore, meetsTarget, scoreSource, type SourceScore } from './score.js';
import { createMutantCommand, refuseUnknownSubjects, selectMutants } from './selection.js';
import { SOURCE_SUBJECTS } from './subjects.js';

const command = createMutantCommand('source', 'the subjects to mutate (default: all)');

/** Prints each subject's score, and returns the exit code: 1 if a score misses its target. */
export async function printSourceScores(args: string[], isJson: boolean): Promise<number> {
  const names = command.parse(args, { from: 'user' }).args;
  const knownNames = SOURCE_SUBJECTS.map(({ name }) => name);
  refuseUnknownSubjects(command, names, knownNames);
  const scores: SourceScore[] = [];
  for (const subject of SOURCE_SUBJECTS) {
    if (names.length > 0 && !names.includes(subject.name)) continue;
    const score = await scoreSource(subject, (all) => selectMutants(command, all, command.opts()));
    (isJson ? process.stderr : process.stdout).write(`${describeSourceScore(score).join('\n')}\n`);
    scores.push(score);
  }
  if (isJson)
    process.stdout.write(
      `${JSON.stringify({ format: 'paxcheck-source-mutation-score', version: 1, scores })}\n`,
    );
  return scores.every(meetsTarget) ? 0 : 1;
}
