/**
 * The file format "paxcheck-bench" version 1, which `--json` writes and `--against` reads. Task
 * times are in seconds and microbenchmark times in nanoseconds.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import type { MicroResult } from './loops/loops.js';
import type { HostInfo } from './machine.js';
import type { ContenderResult } from './rounds.js';
import type { BenchTask } from './task.js';

export interface TaskResults extends Omit<BenchTask, 'contenders'> {
  readonly results: readonly ContenderResult[];
}

export interface BenchResults {
  readonly format: 'paxcheck-bench';
  readonly version: 1;
  readonly startedAt: string;
  readonly machine: HostInfo;
  readonly runs: number;
  /** The version string of each model checker that was benchmarked, keyed by its name. */
  readonly peers: Readonly<Record<string, string>>;
  /** The reason why each skipped model checker was unavailable, keyed by its name. */
  readonly skipped: Readonly<Record<string, string>>;
  readonly tasks: readonly TaskResults[];
  readonly micro: readonly MicroResult[];
}

/** Thrown if a results file cannot be read or has the wrong format. */
export class ResultsError extends Error {
  override readonly name = 'ResultsError';
}

export const writeResults = (file: string, results: BenchResults): void =>
  writeFileSync(file, `${JSON.stringify(results, null, 2)}\n`);

/** Reads a results file. Throws ResultsError. */
export function readResults(file: string): BenchResults {
  let data: unknown;
  try {
    data = JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new ResultsError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
  const { format, version, tasks, micro } = (data ?? {}) as Partial<
    Record<keyof BenchResults, unknown>
  >;
  if (format !== 'paxcheck-bench')
    throw new ResultsError(`${file}: not a file that "npm run bench -- --json FILE" wrote`);
  if (version !== 1 || !Array.isArray(tasks) || !Array.isArray(micro))
    throw new ResultsError(`${file}: only version 1 of paxcheck-bench is supported`);
  return data as BenchResults;
}
