/** Runs paxcheck's built CLI as a user would. The timings include Node's start-up. */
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
  readonly threads: number;
  readonly violation?: { readonly length: number };
}

/** Parses the JSON output of `explore`, or returns undefined for any other output. */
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
  return json?.complete === true && json.verdict === 'conforms'
    ? { count: json.distinct, depth: json.depth, threads: json.threads }
    : undefined;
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

export const UNSAFE_EXIT_CODE = 1;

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
