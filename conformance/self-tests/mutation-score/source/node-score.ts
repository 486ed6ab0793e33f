/** Scores the default cluster search on the mechanical mutants of a whole node. */
import type { ClusterModule } from '../../../../src/drive/drive.js';
import type { SearchResult } from './cluster-search.js';
import { searchCluster, SEARCHES } from './cluster-search.js';
import { isKnownUnsafe } from './known-unsafe.js';
import type { SourceMutant } from './mutants.js';

const TARGET_PERCENT = 95;

export const SEARCH_NAMES = ['default', 'reference'] as const;
export type SearchName = (typeof SEARCH_NAMES)[number];
type SearchResults = Partial<Record<SearchName, SearchResult>>;

export interface NodeScore {
  readonly subject: string;
  readonly mutantCount: number;
  readonly testedMutants: readonly (SourceMutant & SearchResults)[];
}

/** An error ends any search, so a longer one would not show whether the mutant is also unsafe. */
const hasSurvived = ({ outcome }: SearchResult): boolean =>
  outcome !== 'unsafe' && outcome !== 'error';

/** Runs the searches in order, for as long as the mutant survives. */
export async function testNodeMutant(
  module: ClusterModule,
  searches: readonly SearchName[],
): Promise<SearchResults> {
  const results: SearchResults = {};
  for (const name of searches) {
    results[name] = await searchCluster(module, SEARCHES[name]);
    if (!hasSurvived(results[name])) break;
  }
  return results;
}

/** Returns undefined if a mutant lacks a search that the score depends on. */
function countUnsafe({
  subject,
  testedMutants,
}: NodeScore): { found: number; unsafe: number } | undefined {
  let [found, missed] = [0, 0];
  for (const { id, default: result, reference } of testedMutants) {
    if (result === undefined) return undefined;
    if (result.outcome === 'unsafe') found++;
    if (!hasSurvived(result)) continue;
    if (isKnownUnsafe(subject, id) || reference?.outcome === 'unsafe') missed++;
    else if (reference === undefined) return undefined;
  }
  return { found, unsafe: found + missed };
}

export function missesNodeTarget(score: NodeScore): boolean {
  const counts = countUnsafe(score);
  return counts !== undefined && 100 * counts.found < TARGET_PERCENT * counts.unsafe;
}

export function describeNodeMutant(mutant: SourceMutant & SearchResults): string {
  const results = SEARCH_NAMES.flatMap((name) => {
    if (mutant[name] === undefined) return [];
    const { outcome, detail, cpuSeconds } = mutant[name];
    return `${name}: ${outcome} (${detail}; ${cpuSeconds.toFixed(1)} CPU s)`;
  });
  return [`mutant ${mutant.id}`, ...results, mutant.description].join('\t');
}

/** Lists the ids of each outcome in the form that `--mutants` takes, followed by the score. */
export function describeNodeScore(score: NodeScore): string[] {
  const { subject, mutantCount, testedMutants } = score;
  const idsByOutcome = new Map<string, string[]>();
  for (const name of SEARCH_NAMES)
    for (const { id, [name]: result } of testedMutants) {
      if (result === undefined) continue;
      const label = `${name} search, ${result.outcome}`;
      idsByOutcome.set(label, [...(idsByOutcome.get(label) ?? []), id]);
    }
  const counts = countUnsafe(score);
  return [
    `${subject}: ${testedMutants.length} of ${mutantCount} mutants tested`,
    ...[...idsByOutcome].map(([label, ids]) => `  ${label}: ${ids.length} (${ids.join()})`),
    counts === undefined
      ? '  No score: it needs both searches.'
      : `  The default search found ${counts.found} of ${counts.unsafe} unsafe mutants, not counting errors.`,
  ];
}
