/** Derives the settings of the text report from the options of `explore`. */
import type { ExploreTextOptions } from '../../report/explore/violation-text.js';
import { showArgument } from '../../trace/parse/show.js';
import { paintVerdict } from '../terminal/terminal.js';
import { exploreFlagOf, isGiven } from './option-conflicts.js';

/** The options that decide which counterexample is found. */
const MODEL_OPTIONS: ReadonlySet<string> = new Set([
  'module',
  'param',
  'protocol',
  'mutant',
  'acceptors',
  'ballots',
  'values',
  'slots',
  'window',
  'entries',
  'stamp',
  'quorums',
  'invariant',
  'symmetry',
  'assumeSymmetry',
  'exact',
  'reduce',
  'exhaust',
  'random',
  'depth',
  'seed',
  'maxStates',
  'maxSeconds',
]);

function formatCommand(options: object): string {
  const flags = Object.entries(options)
    .filter(([name, value]) => MODEL_OPTIONS.has(name) && isGiven(name, value))
    .flatMap(([name, values]: [string, unknown]) =>
      [values]
        .flat()
        .map((value) =>
          value === true
            ? exploreFlagOf(name)
            : `${exploreFlagOf(name)} ${showArgument(String(value))}`,
        ),
    );
  return ['paxcheck explore', ...flags].join(' ');
}

export const textOptionsFor = (
  options: { readonly invariant?: readonly string[]; readonly verbose?: true | undefined },
  canOpen = false,
): ExploreTextOptions => ({
  paint: paintVerdict,
  selectedInvariants: options.invariant?.length ? options.invariant : undefined,
  verbose: options.verbose,
  command: formatCommand(options),
  canOpen,
});
