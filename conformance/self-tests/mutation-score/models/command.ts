/** `npm run mutation-score -- models [subjects] [options]`: scores the vectors of node models. */

import { createMutantCommand, refuseUnknownSubjects, selectMutants } from '../source/selection.js';
import { type ModelScore, describeModelScore, meetsModelTarget, scoreModel } from './score.js';
import { type Params, MODEL_SUBJECTS } from './subjects.js';

const command = createMutantCommand('models', 'the models to mutate (default: all)').option(
  '--params <json>',
  'other parameters of the model, such as {"recoveries":3}',
  (text) => JSON.parse(text) as Params,
);

/** Prints each model's score, and returns the exit code: 1 if a score misses its target. */
export async function printModelScores(args: string[], isJson: boolean): Promise<number> {
  const names = command.parse(args, { from: 'user' }).args;
  const options = command.opts();
  refuseUnknownSubjects(
    command,
    names,
    MODEL_SUBJECTS.map(({ name }) => name),
  );
  const scores: ModelScore[] = [];
  for (const { name, params } of MODEL_SUBJECTS) {
    if (names.length > 0 && !names.includes(name)) continue;
    const subject = { name, params: { ...params, ...options.params } };
    const score = await scoreModel(subject, (all) => selectMutants(command, all, options));
    (isJson ? process.stderr : process.stdout).write(`${describeModelScore(score).join('\n')}\n`);
    scores.push(score);
  }
  if (isJson)
    process.stdout.write(
      `${JSON.stringify({ format: 'paxcheck-model-mutation-score', version: 1, scores })}\n`,
    );
  return scores.every(meetsModelTarget) ? 0 : 1;
}
