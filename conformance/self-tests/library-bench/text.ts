/** The benchmark's progress lines and its Markdown tables. */

import { median } from '../../../src/tools/bench/statistics.js';
import { releaseOf } from './releases.js';
import type { Score } from './score.js';
import type { AttributedFailure, Search } from './search.js';

function describeFailure(failure: AttributedFailure): string {
  const { rule, trigger, foundAfterRuns, length, bug, replay, got } = failure;
  const facts = [trigger === undefined ? rule : `${rule} on ${trigger}`, `length ${length}`];
  if (foundAfterRuns !== undefined) facts.push(`after ${foundAfterRuns} runs`);
  if (replay !== undefined) facts.push(`replay: ${replay}`);
  return `  ${bug?.title ?? `not attributed: ${got.slice(0, 80)}`} (${facts.join(', ')})`;
}

export function describeSearch({
  release,
  seed,
  verdict,
  runs,
  cpuSeconds,
  failures,
}: Search): string[] {
  const facts = [verdict];
  if (runs !== undefined) facts.push(`${runs} runs`);
  if (cpuSeconds !== undefined) facts.push(`${cpuSeconds.toFixed(0)} CPU s`);
  return [`${release}, seed ${seed}: ${facts.join(', ')}`, ...failures.map(describeFailure)];
}

function medianCell(values: readonly (number | undefined)[]): string {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? '' : median(known).toFixed(0);
}

function fixCell({ bug, detections }: Score): string {
  if (bug.fixed === undefined) return 'none';
  const confirmed = detections.filter(({ replay }) => replay === 'fixed');
  return `${bug.fixed.split('@')[1]!} (${confirmed.length})`;
}

const COLUMNS: Readonly<Record<string, (score: Score) => string>> = {
  release: ({ bug }) => `\`${bug.faulty}\``,
  bug: ({ bug }) => bug.title,
  source: ({ bug }) => bug.source,
  seeds: ({ searches, detections }) => `${detections.length} of ${searches.length}`,
  'runs to find it': ({ detections }) =>
    medianCell(detections.map(({ foundAfterRuns }) => foundAfterRuns)),
  'CPU s of the whole search': ({ searches }) =>
    medianCell(searches.map(({ cpuSeconds }) => cpuSeconds)),
  actions: ({ detections }) => medianCell(detections.map(({ length }) => length)),
  'fix (confirming replays)': fixCell,
};

function markdownTable(scores: readonly Score[]): string[] {
  const headings = Object.keys(COLUMNS);
  const rows = scores.map((score) => Object.values(COLUMNS).map((cell) => cell(score)));
  return [headings, headings.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
}

const CAPTIONS = {
  published: 'Bugs of published releases',
  tuned: 'Undone fixes that were used for tuning',
  untuned: 'Undone fixes that were not used for tuning',
};

const groupOf = ({ bug }: Score): string => releaseOf(bug.faulty).undoneFix?.group ?? 'published';

export const markdownTables = (allScores: readonly Score[]): string[] =>
  Object.entries(CAPTIONS).flatMap(([group, caption]) => {
    const scores = allScores.filter((score) => groupOf(score) === group);
    if (scores.length === 0) return [];
    const found = scores.filter(({ detections }) => detections.length > 0);
    return [
      `${caption}: ${found.length} of ${scores.length} found with some seed`,
      '',
      ...markdownTable(scores),
      '',
    ];
  });
