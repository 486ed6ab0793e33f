/** Keeps a commit's outcomes for as long as their subjects stay the same. */

import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import type { Runner } from './compare.js';
import { type Outcome, type Subject, titleOf } from './subject.js';

const digestOf = (data: unknown): string =>
  createHash('sha256').update(JSON.stringify(data)).digest('hex');

/** Returns a digest of the code that these modules use, without its comments and types. */
export async function digestOfCode(modules: readonly URL[]): Promise<string> {
  const build = await rolldown({
    input: modules.map((url) => fileURLToPath(url)),
    platform: 'node',
    external: (id) => !id.startsWith('.') && !isAbsolute(id),
    treeshake: { moduleSideEffects: false },
  });
  const { output } = await build.generate({ minify: true });
  await build.close();
  return digestOf(output.map((chunk) => chunk.type === 'chunk' && chunk.code));
}

function readEntries(file: string): [string, Outcome][] {
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8')
    .split('\n')
    .flatMap((line) => {
      try {
        return [JSON.parse(line) as [string, Outcome]];
      } catch {
        // An interrupted comparison can leave half a line.
        return [];
      }
    });
}

/** `codeOf` identifies the code that runs a subject. */
export function openCache(
  file: string,
  codeOf: (subject: Subject) => string,
): (run: Runner) => Runner {
  const outcomes = new Map(readEntries(file));
  return (run) => async (subject, seed, isFresh) => {
    const key = digestOf([codeOf(subject), subject.files ?? titleOf(subject), seed]);
    const cached = outcomes.get(key);
    if (cached !== undefined && !isFresh) return cached;
    const outcome = await run(subject, seed, isFresh);
    // An exception may be a mishap of this machine, and any later verdict would look better.
    if (outcome.verdict === 'error') return outcome;
    outcomes.set(key, outcome);
    appendFileSync(file, `\n${JSON.stringify([key, outcome])}`);
    return outcome;
  };
}
