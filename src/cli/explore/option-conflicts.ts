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
    'name the folder that the search is saved in: --checkpoint <dir>',
  );
  requireOption(
    options,
    ['depth', 'seed'],
    'random',
    'it is for random runs: --random <n>; a search is limited by --max-states, --max-seconds or --memory',
  );
  rejectOptionsForProtocol(options);
  const optionsIgnoredByRandom = (
    ['graph', 'checkpoint', 'threads', 'reduce', 'maxStates'] as const
  ).filter((name) => options[name] !== undefined);
  if (options.random !== undefined && optionsIgnoredByRandom.length > 0)
    throw new UsageError(
      `--random does not go together with ${optionsIgnoredByRandom.map(flagOf).join(', ')}`,
      'random runs are taken one after the other and keep no states; leave out one or the other',
    );
  if (
    options.graph !== undefined &&
    options.trace !== undefined &&
    resolve(options.graph) === resolve(options.trace)
  )
    throw new UsageError('--graph and --trace name the same file', 'give each a file of its own');
  const unreducibleInvariant = options.invariant.find((name) => IRREDUCIBLE_PROPERTIES.has(name));
  if (options.reduce && unreducibleInvariant !== undefined)
    throw new UsageError(
      `${unreducibleInvariant} cannot be checked with --reduce`,
      'leave out --reduce, or that invariant',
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
    throw new UsageError(`${flagOf(givenOption)} needs ${flagOf(requiredOption)}`, hint);
}

/** Throws UsageError for options that the selected protocol does not support. */
function rejectOptionsForProtocol(options: CombinedOptions): void {
  const { profile, hasWindow } = protocolRowOf(impliedProtocol(options));
  const { hasDerivedValues, hasFastBallots } = modelProfileOf({ profile });
  if (hasDerivedValues && options.values !== undefined)
    throw new UsageError(
      '--values has no meaning for a register',
      'leave it out: each ballot makes a value of its own from an earlier one',
    );
  if (hasDerivedValues && options.slots !== undefined)
    throw new UsageError(
      '--slots has no meaning for a register',
      'leave it out, or explore a log: --protocol multi',
    );
  if ((options.slots ?? 0) > MAX_EXHAUSTIVE_SLOTS)
    requireOption(
      options,
      ['slots'],
      'random',
      `no search of more than ${MAX_EXHAUSTIVE_SLOTS} slots comes to an end; take random runs: --random 100`,
    );
  if (!hasWindow && options.window !== undefined)
    throw new UsageError(
      '--window is for logs that decide about their members',
      'leave it out, or explore these: --protocol reconfiguration',
    );
  if (hasFastBallots && (options.slots ?? 1) > 1)
    throw new UsageError(
      '--slots has no meaning for fast ballots, which are explored for one decision',
      'leave it out, or explore a log: --protocol multi',
    );
  if (hasFastBallots && options.open === true)
    throw new UsageError(
      '--open: the page has no ballots in which clients propose',
      'leave it out: the report shows the run, and --trace writes it as a log',
    );
  if (hasFastBallots && options.quorums !== 'majority')
    throw new UsageError(
      '--quorums has no meaning for fast ballots',
      'leave it out: they need larger quorums than the others, and have the smallest that are safe',
    );
  if (hasWindow && options.quorums !== 'majority')
    throw new UsageError(
      '--quorums has no meaning where members change',
      'leave it out: they are majorities of the members',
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
]);
export const EXECUTION_OPTIONS: ReadonlySet<string> = new Set([
  'acceptors',
  'slots',
  'mutant',
  'maxStates',
  'json',
  'strict',
]);
/**
 * The default values of options, as strings. An option that has its default value is treated as
 * absent from the command line.
 */
const OPTION_DEFAULTS: Readonly<Record<string, string>> = {
  quorums: 'majority',
  symmetry: 'full',
  invariant: '',
};

/** Throws UsageError if an option outside `allowedOptions` was given. */
export function rejectOptionsExcept(
  allowedOptions: ReadonlySet<string>,
  options: object,
  protocolDescription: string,
): void {
  const unsupportedOption = Object.entries(options).find(
    ([name, value]) =>
      !allowedOptions.has(name) && value !== undefined && String(value) !== OPTION_DEFAULTS[name],
  );
  if (unsupportedOption !== undefined)
    throw new UsageError(
      `${flagOf(unsupportedOption[0])} has no meaning for ${protocolDescription}`,
      `leave it out; there are ${[...allowedOptions].map(flagOf).join(', ')}`,
    );
}
