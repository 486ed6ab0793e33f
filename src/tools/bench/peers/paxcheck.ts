/** Runs paxcheck's built CLI and library as a user would. The timings include Node's start-up. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { REPO_ROOT } from './dist.js';
import { bundleModelProgram } from './models/bundle.js';
import type { ModelRequest } from './models/main.js';
import { type ModelSize, formsOf } from './models/workloads.js';
import type { BenchAnswer, Contender } from './peers.js';
import type { Workload } from './workloads.js';

export const PAXCHECK_NAME = 'paxcheck';
/** The name under which the report lists a second paxcheck checkout, given with --beside. */
export const OTHER_CHECKOUT_NAME = 'earlier';

export interface PaxcheckBuild {
  readonly name: string;
  /** The path of the built CLI's entry file. */
  readonly main: string;
  /** The root folder of the checkout. */
  readonly root: string;
}

export const THREAD_MODES = ['1 thread', '2 threads'] as const;

interface ExplorationJson {
  readonly verdict: string;
  readonly complete: boolean;
  readonly distinct: number;
  readonly depth: number;
  readonly threads?: number;
  readonly violation?: { readonly length: number };
}

/** Parses the JSON output of `explore` or models/main.ts. Returns undefined for other output. */
function parseExploration(output: string): ExplorationJson | undefined {
  try {
    const json = JSON.parse(output) as Partial<ExplorationJson>;
    return typeof json.distinct === 'number' && typeof json.depth === 'number'
      ? (json as ExplorationJson)
      : undefined;
  } catch {
    return undefined;
  }
}

function readStateCount(output: string): BenchAnswer | undefined {
  const json = parseExploration(output);
  if (json?.complete !== true || json.verdict !== 'conforms') return undefined;
  const { distinct, depth, threads } = json;
  return { count: distinct, depth, ...(threads !== undefined && { threads }) };
}

function readViolationLength(output: string): BenchAnswer | undefined {
  const length = parseExploration(output)?.violation?.length;
  return length === undefined ? undefined : { count: length };
}

/**
 * Returns two benchmark entries for paxcheck: one with a single thread, which is the baseline of
 * all time ratios, and one with two threads.
 */
export function paxcheckContenders(
  { acceptors, ballots, slots, isRegister, values, symmetry }: Workload,
  { name, main }: PaxcheckBuild,
): Contender[] {
  const protocolArgs = isRegister
    ? ['--protocol', 'register', '--invariant', 'NoLostUpdate']
    : [
        '--values',
        String(values),
        '--invariant',
        'Agreement',
        ...(slots === undefined ? [] : ['--slots', String(slots)]),
      ];
  const args = [
    main,
    'explore',
    '--acceptors',
    String(acceptors),
    '--ballots',
    String(ballots),
    '--symmetry',
    symmetry,
    ...protocolArgs,
    '--json',
  ];
  return THREAD_MODES.map((mode, extraThreads): Contender => ({
    who: name,
    mode,
    prepare: async () => ({
      command: process.execPath,
      args: [...args, '--threads', String(1 + extraThreads)],
      parseOutput: readStateCount,
    }),
  }));
}

/** Returns one benchmark entry for each form of a custom model. */
export function paxcheckModelContenders(
  size: ModelSize,
  { name, main }: PaxcheckBuild,
): Contender[] {
  const entryPointUrl = (file: string): string => new URL(`../${file}`, pathToFileURL(main)).href;
  return formsOf(size).map((form) => ({
    who: name,
    mode: form,
    prepare: async (folder) => {
      const program = await bundleModelProgram(folder, entryPointUrl('model.js'));
      const request: ModelRequest = { packageUrl: entryPointUrl('index.js'), form, size };
      return {
        command: process.execPath,
        args: [program, JSON.stringify(request)],
        parseOutput: readStateCount,
      };
    },
  }));
}

export interface ModuleRequest {
  /** The model's path in this checkout. */
  readonly file: string;
  /** The values of `--param`. */
  readonly params: readonly string[];
}

export const MODULE_MODES = {
  reduced: '--reduce',
  unreduced: 'unreduced',
  faulty: '--reduce with a bug',
} as const;

function moduleArgs({ file, params }: ModuleRequest, main: string): string[] {
  const args = [main, 'explore', '--module', join(REPO_ROOT, file), '--threads', '1', '--json'];
  return [...args, ...params.flatMap((param) => ['--param', param])];
}

/** Returns benchmark entries for `explore --module` on one thread, with and without `--reduce`. */
export function paxcheckModuleContenders(
  request: ModuleRequest,
  { name, main }: PaxcheckBuild,
): Contender[] {
  return [true, false].map((isReduced) => ({
    who: name,
    mode: isReduced ? MODULE_MODES.reduced : MODULE_MODES.unreduced,
    prepare: async () => ({
      command: process.execPath,
      args: [...moduleArgs(request, main), ...(isReduced ? ['--reduce'] : [])],
      parseOutput(output) {
        const answer = readStateCount(output);
        return answer && { count: answer.count, isReduced };
      },
    }),
  }));
}

export const UNSAFE_EXIT_CODE = 1;

/** Its answer is the number of states that it visited before it had a counterexample. */
export const paxcheckFaultyModuleContender = (
  request: ModuleRequest,
  { name, main }: PaxcheckBuild,
): Contender => ({
  who: name,
  mode: MODULE_MODES.faulty,
  prepare: async () => ({
    command: process.execPath,
    args: [...moduleArgs(request, main), '--reduce'],
    exitCode: UNSAFE_EXIT_CODE,
    parseOutput(output) {
      const json = parseExploration(output);
      return json?.verdict === 'unsafe' ? { count: json.distinct, isReduced: true } : undefined;
    },
  }),
});

export const paxcheckA1Contender = ({ name, main }: PaxcheckBuild): Contender => ({
  who: name,
  mode: 'as it comes',
  prepare: async () => ({
    command: process.execPath,
    args: [main, 'explore', '--mutant', 'A1', '--json'],
    exitCode: UNSAFE_EXIT_CODE,
    parseOutput: readViolationLength,
  }),
});
