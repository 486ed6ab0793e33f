/** Rejects combinations of `explore` options that make no sense. */
import { resolve } from 'node:path';
import { modelProfileOf } from '../../../model/profiles.js';
import { IRREDUCIBLE_PROPERTIES } from '../../engine/space/reduce.js';
import { flagOf } from '../terminal/options.js';
import { UsageError } from '../terminal/usage-error.js';
import type { ProtocolName } from './protocols.js';
import { impliedProtocol, protocolRowOf } from './protocols.js';

/** The largest number of slots for which an exhaustive search can finish. */
export const MAX_EXHAUSTIVE_SLOTS = 4;

interface CombinedOptions {
  protocol: ProtocolName;
  mutant?: string | undefined;
  quorums: string;
  open?: true | undefined;
  slots?: number | undefined;
  window?: number | undefined;
  values?: number | undefined;
  random?: number | undefined;
  depth?: number | undefined;
  seed?: number | undefined;
  graph?: string | undefined;
  trace?: string | undefined;
  checkpoint?: string | undefined;
  checkpointSeconds?: number | undefined;
  resume?: true | undefined;
  threads?: number | undefined;
  reduce?: true | undefined;
  maxStates?: number | undefined;
  invariant: readonly string[];
}

/**
 * Throws UsageError for an option that would have no effect, or that would make the check less
 * thorough than its report suggests.
 */
export function rejectConflictingOptions(options: CombinedOptions): void {
  requireOption(
    options,
    ['resume', 'checkpointSeconds'],
    'checkpoint',
    'Add --checkpoint with the folder that holds the saved search.',
  );
  requireOption(
    options,
    ['depth', 'seed'],
    'random',
    'Add --random with a number of runs. To limit an exhaustive search, use --max-states, --max-seconds or --max-memory.',
  );
  rejectOptionsForProtocol(options);
  const optionsIgnoredByRandom = (
    ['graph', 'checkpoint', 'threads', 'reduce', 'maxStates'] as const
  ).filter((name) => options[name] !== undefined);
  if (options.random !== undefined && optionsIgnoredByRandom.length > 0)
    throw new UsageError(
      `--random cannot be combined with ${optionsIgnoredByRandom.map(flagOf).join(', ')}.`,
      'Remove one of the options. Random runs use one thread and store no states.',
    );
  if (
    options.graph !== undefined &&
    options.trace !== undefined &&
    resolve(options.graph) === resolve(options.trace)
  )
    throw new UsageError(
      '--graph and --save-trace name the same file.',
      'Use two different files.',
    );
  const unreducibleInvariant = options.invariant.find((name) => IRREDUCIBLE_PROPERTIES.has(name));
  if (options.reduce && unreducibleInvariant !== undefined)
    throw new UsageError(
      `${unreducibleInvariant} cannot be checked with --reduce.`,
      `Remove --reduce or --invariant ${unreducibleInvariant}.`,
    );
}

/** Throws UsageError if one of `names` was given without `requiredOption`. */
function requireOption(
  options: CombinedOptions,
  names: readonly (keyof CombinedOptions)[],
  requiredOption: keyof CombinedOptions,
  hint: string,
): void {
  const givenOption = names.find((name) => options[name] !== undefined);
  if (givenOption !== undefined && options[requiredOption] === undefined)
    throw new UsageError(`${flagOf(givenOption)} needs ${flagOf(requiredOption)}.`, hint);
}

/** Throws UsageError for options that the selected protocol does not support. */
function rejectOptionsForProtocol(options: CombinedOptions): void {
  const { profile, hasWindow } = protocolRowOf(impliedProtocol(options));
  const { hasDerivedValues, hasFastBallots } = modelProfileOf({ profile });
  if (hasDerivedValues && options.values !== undefined)
    throw new UsageError(
      '--values does not apply to a register.',
      'Remove --values. Each ballot derives a new value from an earlier value.',
    );
  if (hasDerivedValues && options.slots !== undefined)
    throw new UsageError(
      '--slots does not apply to a register.',
      'Remove --slots, or use --protocol multi.',
    );
  if ((options.slots ?? 0) > MAX_EXHAUSTIVE_SLOTS)
    requireOption(
      options,
      ['slots'],
      'random',
      `An exhaustive search supports at most ${MAX_EXHAUSTIVE_SLOTS} slots. Use fewer slots, or add --random 100.`,
    );
  if (!hasWindow && options.window !== undefined)
    throw new UsageError(
      '--window needs --protocol reconfiguration.',
      'Add --protocol reconfiguration, or remove --window.',
    );
  if (hasFastBallots && (options.slots ?? 1) > 1)
    throw new UsageError(
      '--slots does not apply to Fast Paxos, whose model has one slot.',
      'Remove --slots, or use --protocol multi.',
    );
  if (hasFastBallots && options.open === true)
    throw new UsageError(
      '--open cannot show Fast Paxos counterexamples.',
      'Remove --open. The report lists the steps, and --save-trace writes them to a file.',
    );
  if (hasFastBallots && options.quorums !== 'majority')
    throw new UsageError(
      '--quorums does not apply to Fast Paxos.',
      'Remove --quorums. Fast ballots use the smallest safe fast quorums.',
    );
  if (hasWindow && options.quorums !== 'majority')
    throw new UsageError(
      '--quorums does not apply to reconfiguration.',
      'Remove --quorums. Each quorum is a majority of the current members.',
    );
}

export const WHOLE_LOG_OPTIONS: ReadonlySet<string> = new Set([
  'entries',
  'stamp',
  'acceptors',
  'ballots',
  'mutant',
  'maxStates',
  'trace',
  'json',
  'strict',
  'verbose',
]);
export const EXECUTION_OPTIONS: ReadonlySet<string> = new Set([
  'acceptors',
  'slots',
  'mutant',
  'maxStates',
  'json',
  'strict',
  'verbose',
]);
/**
 * The default values of options. An option that has its default value is treated as
 * absent from the command line.
 */
const OPTION_DEFAULTS: Readonly<Record<string, unknown>> = {
  protocol: 'synod',
  quorums: 'majority',
  symmetry: 'full',
  invariant: [],
};

export const isGiven = (name: string, value: unknown): boolean =>
  value !== undefined && JSON.stringify(value) !== JSON.stringify(OPTION_DEFAULTS[name]);

const RENAMED_FLAGS: Readonly<Record<string, string>> = {
  entries: '--log-length',
  exhaust: '--continue',
  memory: '--max-memory',
  trace: '--save-trace',
};

/** Returns the current flag of an `explore` option. */
export const exploreFlagOf = (name: string): string => RENAMED_FLAGS[name] ?? flagOf(name);

/** Throws UsageError if an option outside `allowedOptions` was given. */
export function rejectOptionsExcept(
  allowedOptions: ReadonlySet<string>,
  options: object,
  protocolName: string,
): void {
  const unsupportedOption = Object.entries(options).find(
    ([name, value]) => !allowedOptions.has(name) && isGiven(name, value),
  );
  if (unsupportedOption !== undefined)
    throw new UsageError(
      `${exploreFlagOf(unsupportedOption[0])} does not apply to --protocol ${protocolName}.`,
      `Remove the option. This protocol supports ${[...allowedOptions].map(exploreFlagOf).join(', ')}.`,
    );
}
