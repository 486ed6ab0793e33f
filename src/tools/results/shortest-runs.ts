/**
 * Renders the sections of docs/reference/measurements.md on what `paxcheck explore` finds for mutants and safe
 * variants.
 */
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { count } from '../../base/base.js';
import type { Comparison } from '../tla/comparison.js';
import { markdownTable, formatTlcCell } from './cells.js';
import type { SearchBounds, FamilyName, RecordedSearch } from './searches.js';
import { FAMILIES } from './searches.js';

const formatBounds = (bounds: SearchBounds): string => `(${bounds.join()})`;

/** Formats the violations and their lengths, such as "SafeAt 14, Agreement 17". */
export const formatViolations = ({ breaks }: RecordedSearch): string =>
  Object.entries(breaks)
    .map(([name, length]) => `${name} ${length ?? 'never'}`)
    .join(', ') || 'nothing';

/**
 * Formats the mutant's known counterexample lengths for clusters that do not have three acceptors.
 */
const formatOtherClusterSizes = (id: string): string =>
  KNOWN_LENGTHS.flatMap((row) =>
    row.id === id && row.acceptors !== 3 && row.length !== null
      ? [
          `${formatBounds([row.acceptors, row.ballots, row.values])}: ${row.property ?? 'Agreement'} ${row.length}`,
        ]
      : [],
  )
    .sort()
    .join('; ') || '-';

const searchesFor = (
  searches: readonly RecordedSearch[],
  protocol: FamilyName,
  id: string,
): RecordedSearch[] =>
  searches.filter((search) => search.protocol === protocol && search.id === id);

/** Returns a table row for each faulty mutant: its id, title and violations. */
const mutantRows = (searches: readonly RecordedSearch[], protocol: FamilyName): string[][] =>
  FAMILIES[protocol].mutants.flatMap(({ id, title, breaks }) =>
    breaks === 'nothing'
      ? []
      : [
          [
            id,
            title,
            searchesFor(searches, protocol, id)
              .map((search) => `${formatBounds(search.bounds)}: ${formatViolations(search)}`)
              .join('; '),
          ],
        ],
  );

/**
 * Formats TLC's results for a replicated log mutant. The recorded comparisons of such mutants have
 * names such as "Log M1 (3,2,2,2)".
 */
const formatLogTlcCell = (rows: readonly Comparison[], id: string): string =>
  rows
    .filter(({ name }) => name.startsWith(`Log ${id} `))
    .map(formatTlcCell)
    .join('');

export const shortestRunsSection = (
  searches: readonly RecordedSearch[],
  rows: readonly Comparison[],
): string[] => [
  '## Shortest runs',
  '',
  'What breaks in each of the [known bugs](bugs.md), and after how many actions. ' +
    'Prepare, promise, accept, vote, crash and act count as one action each; learning is ' +
    'free. `npx paxcheck explore --mutant A1` finds them again.',
  '',
  '### One decision',
  '',
  'Bounds are (acceptors, ballots, values): three acceptors, and the fewest ballots that show ' +
    'the bug. If it loses agreement with fewer acceptors, the smallest such cluster is given, ' +
    'too. In a cluster smaller than that it keeps agreement: with fewer acceptors in up to four ' +
    'ballots, with fewer ballots in up to three acceptors.',
  '',
  ...markdownTable(
    ['bug', 'what it does', 'breaks', 'with other numbers of acceptors'],
    mutantRows(searches, 'synod').map((cells) => [...cells, formatOtherClusterSizes(cells[0]!)]),
  ),
  '',
  ...(['multi', 'execution', 'reconfiguration', 'fast', 'lease', 'whole'] as const).flatMap(
    (protocol) => [
      `### ${FAMILIES[protocol].title}`,
      '',
      `Bounds are (${FAMILIES[protocol].boundsLegend}).`,
      '',
      ...(protocol === 'multi'
        ? markdownTable(
            ['bug', 'what it does', 'breaks', 'TLC'],
            mutantRows(searches, protocol).map((cells) => [
              ...cells,
              formatLogTlcCell(rows, cells[0]!),
            ]),
          )
        : protocol === 'lease' || protocol === 'whole'
          ? markdownTable(
              [protocol === 'whole' ? 'without the rule' : 'bug', 'breaks'],
              mutantRows(searches, protocol).map((cells) => cells.slice(1)),
            )
          : markdownTable(['bug', 'what it does', 'breaks'], mutantRows(searches, protocol))),
      '',
    ],
  ),
];

export const safeVariantsSection = (searches: readonly RecordedSearch[]): string[] => [
  '## Safe variants',
  '',
  'Every property holds in all states. H4 has too many in (3,3,2) to see them ' +
    'all: no run of up to 28 actions breaks anything there.',
  '',
  ...markdownTable(
    ['variant', 'what it does', 'bounds', 'states', 'up to renaming', 'depth'],
    FAMILIES.synod.mutants.flatMap(({ id, title, breaks }) =>
      breaks === 'nothing'
        ? searchesFor(searches, 'synod', id).map(({ bounds, states, renamed, depth }) => [
            id,
            title,
            formatBounds(bounds),
            count(states!),
            count(renamed!),
            String(depth),
          ])
        : [],
    ),
  ),
];

export const reducedCountsTable = (searches: readonly RecordedSearch[]): string[] =>
  markdownTable(
    ['what', 'states that are left'],
    searches.flatMap(({ id, bounds, renamed }) =>
      id === undefined ? [[`Synod ${formatBounds(bounds)}`, count(renamed!)]] : [],
    ),
  );
