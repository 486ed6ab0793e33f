/** Runs one query on TLC and parses its output. */

import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { matchNumber } from '../bench/peers/tools.js';
import { Stopwatch } from '../bench/stopwatch.js';
import { tlcArguments } from './jar.js';
import { MODULE_FILES } from './mutants.js';
import { type TlcQuery, formatTlcConfig } from './query.js';

/**
 * TLC's result. For a finished run, `seconds` is CPU time, which does not grow on a busy machine;
 * the field is omitted if CPU time could not be measured. For an unfinished run, `seconds` is
 * wall-clock time.
 */
export type TlcOutcome =
  | {
      readonly kind: 'holds';
      readonly distinct: number;
      readonly generated: number;
      readonly depth: number;
      readonly seconds?: number;
    }
  /**
   * An invariant violation. `length` is the number of steps in the counterexample, which is as
   * short as possible because TLC searches breadth first.
   */
  | {
      readonly kind: 'broken';
      readonly invariant: string;
      readonly length: number;
      readonly seconds?: number;
    }
  | { readonly kind: 'not finished'; readonly seconds: number }
  | { readonly kind: 'failed'; readonly why: string };

export interface TlcSetup {
  readonly jar: string;
  /** An empty folder for TLC's input and output. */
  readonly folder: string;
  readonly maxSeconds: number;
}

/** Runs the query. A TLC failure or timeout is returned as a result, not thrown. */
export async function runTlc(
  { jar, folder, maxSeconds }: TlcSetup,
  query: TlcQuery,
  extraArgs: readonly string[] = [],
): Promise<TlcOutcome> {
  await Promise.all(MODULE_FILES.map((file) => copyFile(file, join(folder, basename(file)))));
  await writeFile(join(folder, 'question.cfg'), formatTlcConfig(query));
  const args = tlcArguments(
    jar,
    folder,
    join(folder, 'question.cfg'),
    join(folder, `${query.module}.tla`),
    extraArgs,
  );
  const { output, stderrTail, hasTimedOut, seconds, cpuSeconds } = await new Stopwatch(
    folder,
    maxSeconds,
  ).run({ command: 'java', args });
  return hasTimedOut
    ? { kind: 'not finished', seconds }
    : parseTlcOutput(output, stderrTail, cpuSeconds);
}

/** Returns the state graph in the DOT format that TLC dumps. */
export async function dumpStateGraph(tlc: TlcSetup, query: TlcQuery): Promise<string> {
  const outcome = await runTlc(tlc, query, [
    '-dump',
    'dot,actionlabels',
    join(tlc.folder, 'graph.dot'),
  ]);
  if (outcome.kind !== 'holds') throw new Error(`TLC did not finish: ${JSON.stringify(outcome)}`);
  return readFile(join(tlc.folder, 'graph.dot'), 'utf8');
}

export function parseTlcOutput(
  output: string,
  stderrTail: string,
  cpuSeconds?: number,
): TlcOutcome {
  const seconds = cpuSeconds === undefined ? {} : { seconds: cpuSeconds };
  const invariant = /^Error: Invariant (\w+) is violated/m.exec(output)?.[1];
  if (invariant !== undefined)
    return {
      kind: 'broken',
      invariant,
      length: Math.max(0, [...output.matchAll(/^State (\d+):/gm)].length - 1),
      ...seconds,
    };
  const counts = /^([\d,]+) states generated, ([\d,]+) distinct states found, 0 states left/m.exec(
    output,
  );
  const depth = matchNumber(output, /depth of the complete state graph search is (\d+)/);
  if (!output.includes('No error has been found') || counts === null || depth === undefined)
    return {
      kind: 'failed',
      why: (/^Error: .*$/m.exec(output)?.[0] ?? stderrTail) || output.slice(-300),
    };
  const [generated, distinct] = [counts[1]!, counts[2]!].map((text) =>
    Number(text.replaceAll(',', '')),
  );
  return { kind: 'holds', distinct: distinct!, generated: generated!, depth, ...seconds };
}
