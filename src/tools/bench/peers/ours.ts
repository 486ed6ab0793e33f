/** Our own command line, as a user would run it: built, and with the start of Node on the clock. */
import type { Answer, Contender } from './peers.js';
import type { Bounds } from './yardstick.js';

export const OURS = 'paxcheck';
/** Another checkout. */
export const EARLIER = 'earlier';

export interface Build {
  readonly who: string;
  /** The built command line. */
  readonly main: string;
  /** The checkout. */
  readonly root: string;
}

export const THREADS = ['1 thread', '2 threads'] as const;

interface ExplorationJson {
  readonly verdict: string;
  readonly complete: boolean;
  readonly distinct: number;
  readonly depth: number;
  readonly threads: number;
  readonly violation?: { readonly length: number };
}

/** Undefined for anything else than the JSON of `explore`. */
function explorationIn(output: string): ExplorationJson | undefined {
  try {
    const json = JSON.parse(output) as Partial<ExplorationJson>;
    return typeof json.distinct === 'number' && typeof json.depth === 'number'
      ? (json as ExplorationJson)
      : undefined;
  } catch {
    return undefined;
  }
}

function countOfStates(output: string): Answer | undefined {
  const json = explorationIn(output);
  return json?.complete === true && json.verdict === 'conforms'
    ? { count: json.distinct, depth: json.depth, threads: json.threads }
    : undefined;
}

function lengthOfViolation(output: string): Answer | undefined {
  const length = explorationIn(output)?.violation?.length;
  return length === undefined ? undefined : { count: length };
}

/** One thread, the base of all ratios, and two. */
export function oursExploring(
  { acceptors, ballots, slots, isRegister, values, symmetry }: Bounds,
  { who, main }: Build,
): Contender[] {
  const family = isRegister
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
    ...family,
    '--json',
  ];
  return THREADS.map((mode, others) => ({
    who,
    mode,
    prepare: async () => ({
      command: process.execPath,
      args: [...args, '--threads', String(1 + others)],
      read: countOfStates,
    }),
  }));
}

export const UNSAFE = 1;

export const oursAtA1 = ({ who, main }: Build): Contender => ({
  who,
  mode: 'as it comes',
  prepare: async () => ({
    command: process.execPath,
    args: [main, 'explore', '--mutant', 'A1', '--json'],
    exitCode: UNSAFE,
    read: lengthOfViolation,
  }),
});
