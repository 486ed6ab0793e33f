/** Renders the sections of docs/reference/measurements.md on mutants and safe variants. */
import { markdownTable } from './cells.js';
import type { RecordedSearch, SearchBounds } from './searches.js';
import { FAMILIES } from './searches.js';

export const formatBounds = (bounds: SearchBounds): string => `(${bounds.join()})`;

/** Returns a table row for each meaning of the bounds, with the families that share it. */
function boundsLegendRows(): string[][] {
  const titlesByLegend = new Map<string, string[]>();
  for (const { title, boundsLegend } of Object.values(FAMILIES))
    titlesByLegend.set(boundsLegend, [...(titlesByLegend.get(boundsLegend) ?? []), title]);
  return [...titlesByLegend].map(([legend, titles]) => [titles.join('; '), legend]);
}

export const shortestRunsSection = (): string[] => [
  '## Shortest counterexamples',
  '',
  '[spec/results.json](../../spec/results.json) has a line for each search of a [known bug](bugs.md) or safe variant. ' +
    'In `results.json`, the field `breaks` gives the length of the shortest counterexample to each violated property. ' +
    'A prepare, promise, accept, vote, crash or internal step counts as one step; learning a value does not count.',
  '',
  ...markdownTable(['model', 'meaning of `bounds` in that file'], boundsLegendRows()),
  '',
  'In `results.json`, each single-decree mutant is checked with three acceptors and the fewest ballots that expose its bug. ' +
    '`paxcheck mutants --run` uses the smallest cluster that exposes each bug, which often has one acceptor. ' +
    'To find the smallest cluster in which a bug violates agreement, we searched up to three acceptors and four ballots.',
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
    'The [safe variants](bugs.md#safe-variants) satisfy every property in every reachable state at these bounds (acceptors, ballots, values):',
    '',
    ...searchedBounds.map((bounds) => `- ${bounds}: ${idsAt(bounds)}`),
    '',
    'Variant H4 lets an acceptor promise a ballot below an earlier promise. With 3 acceptors, 3 ballots and 2 values, we searched H4 only to depth 28, and found no violation.',
    '',
  ];
}
