/** TLC, asked one question. */
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Stopwatch } from '../bench/stopwatch.js';
import { tlcArguments } from '../bench/peers/tlc.js';
import { numberIn } from '../bench/peers/tools.js';
import type { Question } from './model.js';
import { configText } from './model.js';
import { MODULE_FILES } from './mutants.js';

/** `seconds` are CPU time: TLC on a busy machine takes no more of it. Absent where nobody could tell. */
export type Answer =
  | {
      readonly kind: 'holds';
      readonly distinct: number;
      readonly generated: number;
      readonly depth: number;
      readonly seconds?: number;
    }
  /** `length`: of the run to the state in which the invariant is broken; TLC goes breadth first, so it is a shortest one. */
  | {
      readonly kind: 'broken';
      readonly invariant: string;
      readonly length: number;
      readonly seconds?: number;
    }
  | { readonly kind: 'not finished'; readonly seconds: number }
  | { readonly kind: 'failed'; readonly why: string };

export interface Tlc {
  readonly jar: string;
  /** An empty folder for what it reads and writes. */
  readonly folder: string;
  readonly maxSeconds: number;
}

/** Asks; never rejects because of what TLC does. */
export async function ask(
  { jar, folder, maxSeconds }: Tlc,
  question: Question,
  more: readonly string[] = [],
): Promise<Answer> {
  await Promise.all(MODULE_FILES.map((file) => copyFile(file, join(folder, basename(file)))));
  await writeFile(join(folder, 'question.cfg'), configText(question));
  const args = tlcArguments(
    jar,
    folder,
    join(folder, 'question.cfg'),
    join(folder, `${question.module}.tla`),
    more,
  );
  const { output, complaint, tooSlow, seconds, cpuSeconds } = await new Stopwatch(
    folder,
    maxSeconds,
  ).run({ command: 'java', args, read: () => undefined });
  return tooSlow ? { kind: 'not finished', seconds } : read(output, complaint, cpuSeconds);
}

/** The state graph, as TLC writes it for Graphviz. */
export async function dumpedGraph(tlc: Tlc, question: Question): Promise<string> {
  const answer = await ask(tlc, question, [
    '-dump',
    'dot,actionlabels',
    join(tlc.folder, 'graph.dot'),
  ]);
  if (answer.kind !== 'holds') throw new Error(`TLC did not finish: ${JSON.stringify(answer)}`);
  return readFile(join(tlc.folder, 'graph.dot'), 'utf8');
}

export function read(output: string, complaint: string, cpuSeconds?: number): Answer {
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
  const depth = numberIn(output, /depth of the complete state graph search is (\d+)/);
  if (!output.includes('No error has been found') || counts === null || depth === undefined)
    return {
      kind: 'failed',
      why: (/^Error: .*$/m.exec(output)?.[0] ?? complaint) || output.slice(-300),
    };
  const [generated, distinct] = [counts[1]!, counts[2]!].map((text) =>
    Number(text.replaceAll(',', '')),
  );
  return { kind: 'holds', distinct: distinct!, generated: generated!, depth, ...seconds };
}
