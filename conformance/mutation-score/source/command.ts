/** `npm run mutation-score -- source [subjects]`: scores both routes on mechanical mutants. */
import { describeSourceScore, meetsTarget, scoreSource } from './score.js';
import type { SourceScore } from './score.js';
import { SOURCE_SUBJECTS } from './subjects.js';

/** Prints each subject's score, and returns the exit code: 1 if a route misses its target. */
export async function printSourceScores(names: string[], isJson: boolean): Promise<number> {
  const knownNames = SOURCE_SUBJECTS.map(({ name }) => name);
  const unknownName = names.find((name) => !knownNames.includes(name));
  if (unknownName !== undefined) {
    process.stderr.write(
      `paxcheck: There is no subject named ${unknownName}.\n` +
        `  hint: The subjects are ${knownNames.join(', ')}. Omit the name to score them all.\n`,
    );
    return 64;
  }
  const scores: SourceScore[] = [];
  for (const subject of SOURCE_SUBJECTS) {
    if (names.length > 0 && !names.includes(subject.name)) continue;
    const score = await scoreSource(subject);
    if (!isJson) process.stdout.write(`${describeSourceScore(score).join('\n')}\n`);
    scores.push(score);
  }
  if (isJson)
    process.stdout.write(
      `${JSON.stringify({ format: 'paxcheck-source-mutation-score', version: 1, scores })}\n`,
    );
  return scores.every(meetsTarget) ? 0 : 1;
}
