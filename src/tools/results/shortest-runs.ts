/** Renders the sections of docs/reference/measurements.md on mutants and safe variants. */
import { count } from '../../base/base.js';
import { markdownTable } from './cells.js';
import type { FamilyName, RecordedSearch, SearchBounds } from './searches.js';
import { FAMILIES } from './searches.js';

export const formatBounds = (bounds: SearchBounds): string => `(${bounds.join()})`;

/** Returns the violated safety property, or else the violation that takes the most steps. */
function formatLastViolation({ breaks }: RecordedSearch): string {
  const violations = Object.entries(breaks);
  const [name, length] =
    violations.find(([property]) => property === 'Agreement' || property === 'NoLostUpdate') ??
    violations.at(-1)!;
  return `${name} | ${length ?? 'unreachable'}`;
}

/** Returns a table of a family's bugs. Bugs with the same bounds and result share a row. */
function familyLines(searches: readonly RecordedSearch[], protocol: FamilyName): string[] {
  const idsByResult = new Map<string, string[]>();
  for (const { id } of FAMILIES[protocol].mutants) {
    const search = searches
      .filter((candidate) => candidate.protocol === protocol && candidate.id === id)
      .filter(({ breaks }) => Object.keys(breaks).length > 0)
      .at(-1);
    if (search === undefined) continue;
    const result = `${formatBounds(search.bounds)} | ${formatLastViolation(search)}`;
    idsByResult.set(result, [...(idsByResult.get(result) ?? []), id]);
  }
  const separator = protocol === 'lease' ? '; ' : ', ';
  return [
    `### ${FAMILIES[protocol].title}`,
    '',
    ...markdownTable(
      ['bugs', `bounds (${FAMILIES[protocol].boundsLegend})`, 'violated property', 'steps'],
      [...idsByResult].map(([result, ids]) => [ids.join(separator), ...result.split(' | ')]),
    ),
    '',
  ];
}

export const shortestRunsSection = (searches: readonly RecordedSearch[]): string[] => [
  '## Shortest counterexamples',
  '',
  'Each table gives the length of the shortest counterexample for the [known bugs](bugs.md). ' +
    'A prepare, promise, accept, vote, crash or internal step counts as one step. Learning a value does not count. ' +
    'A bug usually violates a lemma (a supporting invariant in the proof of agreement) in fewer steps. ' +
    '`paxcheck explore --mutant A1 --verbose` lists the violated lemmas.',
  '',
  'The single-decree bugs use three acceptors and the fewest ballots that expose the bug. ' +
    'Many also fail with one acceptor, so `paxcheck mutants --run` uses the smallest cluster that exposes each bug. ' +
    'To confirm that those clusters are minimal, we checked that agreement holds with fewer acceptors (and up to four ballots), ' +
    'and with fewer ballots (and up to three acceptors).',
  '',
  ...(Object.keys(FAMILIES) as FamilyName[]).flatMap((protocol) => familyLines(searches, protocol)),
];

export const safeVariantsSection = (searches: readonly RecordedSearch[]): string[] => [
  '## Safe variants',
  '',
  'These variants satisfy every property in every reachable state. H4 has too many states for a ' +
    'complete search at (3,3,2); no run of up to 28 steps violates a property there.',
  '',
  ...markdownTable(
    ['variant', 'bounds', 'states', 'with symmetry reduction', 'depth'],
    FAMILIES.synod.mutants
      .filter(({ breaks }) => breaks === 'nothing')
      .flatMap(({ id }) =>
        searches.filter((search) => search.protocol === 'synod' && search.id === id),
      )
      .map(({ id, bounds, states, renamed, depth }) => [
        id!,
        formatBounds(bounds),
        count(states!),
        count(renamed!),
        String(depth),
      ]),
  ),
  '',
];
