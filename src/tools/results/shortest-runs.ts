/** Renders the sections of docs/reference/measurements.md on mutants and safe variants. */
import { markdownTable } from './cells.js';
import type { FamilyName, RecordedSearch, SearchBounds } from './searches.js';
import { FAMILIES } from './searches.js';

export const formatBounds = (bounds: SearchBounds): string => `(${bounds.join()})`;

/**
 * Returns the length of the run that violates the safety property, or else of the longest
 * violating run. Returns null if the bug only makes a state unreachable.
 */
function counterexampleLength({ breaks }: RecordedSearch): number | null {
  return breaks.Agreement ?? breaks.NoLostUpdate ?? Object.values(breaks).at(-1) ?? null;
}

/** Returns a family's table row, with the range of its bugs' counterexample lengths. */
function familyRow(searches: readonly RecordedSearch[], protocol: FamilyName): string[] {
  const { title, boundsLegend, mutants } = FAMILIES[protocol];
  const lengths = mutants.flatMap(({ id }) => {
    const search = searches
      .filter((candidate) => candidate.protocol === protocol && candidate.id === id)
      .filter(({ breaks }) => Object.keys(breaks).length > 0)
      .at(-1);
    return (search && counterexampleLength(search)) ?? [];
  });
  return [title, `${Math.min(...lengths)} to ${Math.max(...lengths)}`, boundsLegend];
}

export const shortestRunsSection = (searches: readonly RecordedSearch[]): string[] => [
  '## Shortest counterexamples',
  '',
  '[spec/results.json](../../spec/results.json) has a line for each search of a [known bug](bugs.md). ' +
    'Its field `breaks` gives the length of the shortest counterexample to each violated property. ' +
    'A prepare, promise, accept, vote, crash or internal step counts as one step; learning a value does not count.',
  '',
  ...markdownTable(
    ['model', 'steps', 'meaning of `bounds` in the file'],
    (Object.keys(FAMILIES) as FamilyName[]).map((protocol) => familyRow(searches, protocol)),
  ),
  '',
  'The recorded single-decree searches use three acceptors and the fewest ballots that expose the bug. ' +
    '`paxcheck mutants --run` uses the smallest cluster that exposes each bug, which often has one acceptor. ' +
    'To confirm that those clusters are minimal, we checked that agreement holds with fewer acceptors (and up to four ballots), ' +
    'and with fewer ballots (and up to three acceptors).',
  '',
];

export function safeVariantsSection(searches: readonly RecordedSearch[]): string[] {
  const safeSearches = FAMILIES.synod.mutants
    .filter(({ breaks }) => breaks === 'nothing')
    .flatMap(({ id }) =>
      searches.filter((search) => search.protocol === 'synod' && search.id === id),
    );
  const searchedBounds = [...new Set(safeSearches.map(({ bounds }) => formatBounds(bounds)))];
  const idsAt = (wanted: string): string =>
    safeSearches
      .filter(({ bounds }) => formatBounds(bounds) === wanted)
      .map(({ id }) => id)
      .join(', ');
  return [
    '## Safe variants',
    '',
    'The [safe variants](bugs.md#safe-variants) satisfy every property in every reachable state at these bounds (acceptors, ballots, values). ' +
      '[spec/results.json](../../spec/results.json) has the state counts.',
    '',
    ...searchedBounds.map((bounds) => `- ${bounds}: ${idsAt(bounds)}`),
    '',
    'H4 has too many states for a complete search at (3,3,2); no run of up to 28 steps violates a property there.',
    '',
  ];
}
