/** The lines of an `explore` report that say what was checked, and what was not. */

import { count, plural } from '../../base/base.js';
import type { ActionCounts } from '../../engine/paxos/bfs/search.js';
import { type AppliedReductions, IRREDUCIBLE_PROPERTIES } from '../../engine/paxos/space/reduce.js';
import type { StopReason } from '../../engine/search-limits.js';
import {
  type ExploreReport,
  type PropertyOutcome,
  type SearchFacts,
  type SearchReport,
  type WalkReport,
  describeCoverage,
  hasInvariant,
  isStuck,
  LIMIT_DESCRIPTIONS,
  outDegreeStatistics,
  untakenActionKinds,
} from './explore-report.js';
import { fieldLines } from './layout.js';
import { messageReductionLines, sizeAdviceOf } from './reduction-text.js';

export const isSkippedByReduction = (
  { name, holds }: PropertyOutcome<unknown>,
  { reduced }: SearchFacts,
): boolean => holds === null && Boolean(reduced) && IRREDUCIBLE_PROPERTIES.has(name);

function describeReductions({ prepares, steps }: AppliedReductions): string {
  if (!prepares && !steps) return '--reduce found no reduction that is sound for this model.';
  return [
    ...(prepares ? ['All prepare messages are sent first.'] : []),
    ...(steps
      ? ['Steps that cannot cause a violation are skipped. Equivalent acceptor states are merged.']
      : []),
    'The counts refer to the reduced state space.',
  ].join(' ');
}

function describeSymmetry({ distinct, merged, symmetry }: SearchFacts): string {
  if (distinct === 0) return '';
  const kinds = [
    ...(merged?.acceptors ? ['acceptors'] : []),
    ...(merged?.values ? ['values'] : []),
  ];
  if (kinds.length > 0) return ` after symmetry reduction of ${kinds.join(' and ')}`;
  if (merged !== undefined) return ' without symmetry reduction';
  return symmetry === 'none' ? '' : ' after symmetry reduction';
}

const LIMIT_ADVICE: Partial<Record<StopReason, string>> = {
  states: 'Raise --max-states',
  time: 'Raise --max-seconds',
  interrupt: 'Allow more time',
  memory:
    "Raise --max-memory and, if needed, Node's heap limit (--max-old-space-size=MB in the variable NODE_OPTIONS)",
};

/** Says nothing if every order was compared, or if a sample cannot weaken the verdict. */
function orderLines<R>({ result }: SearchReport<R>): string[] {
  const { keyOrder, inboxOrder, verdict } = result;
  const sampled = [
    ...(keyOrder === 'sampled' ? ['key order'] : []),
    ...(inboxOrder === 'sampled' ? ['inbox order'] : []),
  ];
  return [
    ...(keyOrder === 'explored'
      ? fieldLines('Order', 'The model depends on key order, so each order is a separate state.')
      : []),
    ...(sampled.length > 0 && verdict !== 'unsafe'
      ? fieldLines('Order', `Independence of ${sampled.join(' and ')} was checked on a sample.`)
      : []),
  ];
}

function searchLines<R>(report: SearchReport<R>): string[] {
  const { result } = report;
  const { verdict, reduced, limit, glimpsed = 0, collisionProbability = 0 } = result;
  const lines: string[] = [];
  const add = (label: string, text: string): void => void lines.push(...fieldLines(label, text));
  add(
    'Checked',
    `${plural(result.distinct, 'state')}${describeSymmetry(result)}. ${describeCoverage(report)}`,
  );
  if (isStuck(report) && hasInvariant(report) && !result.complete)
    add(
      'Note',
      'The invariants hold in these states, but may fail in others.' +
        (limit === null ? ' Add --continue to check them all.' : ''),
    );
  const hint = report.model.hintFor?.(verdict);
  if (hint !== undefined) add('Note', hint);
  if (reduced) add('Reduced', describeReductions(reduced));
  if (result.reduction) lines.push(...messageReductionLines(result.reduction));
  for (const property of result.properties)
    if (isSkippedByReduction(property, result))
      add('Skipped', `${property.name} cannot be checked with --reduce.`);
  if (glimpsed > 0)
    add(
      'Note',
      `The search also checked ${plural(glimpsed, 'state')} out of breadth-first order and ` +
        'did not count them. Use --max-seconds to keep the search in breadth-first order.',
    );
  const untakenKinds = untakenActionKinds(result);
  if (untakenKinds.length > 0 && result.distinct > 0)
    add(
      'Warning',
      `These actions never occurred, so they were not tested: ${untakenKinds.join(', ')}.`,
    );
  if (result.symmetry === 'assumed')
    add(
      'Assumed',
      "The model's symmetries were verified only in the first states. A wrong symmetry can hide " +
        'a violation; remove --assume-symmetry to verify every state.',
    );
  lines.push(...orderLines(report));
  if (result.complete && verdict !== 'unsafe' && collisionProbability > 0)
    add(
      'Caveat',
      `A fingerprint collision could hide a state, with probability ${collisionProbability.toExponential(1)}. ` +
        'Use --exact to compare whole states.',
    );
  const advice = limit === null ? undefined : LIMIT_ADVICE[limit];
  // Random runs cannot check a recoverable property.
  const alternative = result.properties.some(({ kind }) => kind === 'recoverable')
    ? 'select only the safety properties with --invariant'
    : 'sample runs with --random 10000';
  const steps = sizeAdviceOf(report);
  if (verdict === 'inconclusive' && advice !== undefined)
    steps.push(`${advice}, use smaller bounds, or ${alternative}.`);
  for (const [index, step] of steps.entries()) add(index === 0 ? 'Next' : 'Or', step);
  return lines;
}

const MAX_LISTED_ACTIONS = 5;

function walkLines<R>(report: WalkReport<R>): string[] {
  const { limit, never = [], kinds = 0 } = report.result;
  const lines = fieldLines('Checked', describeCoverage(report));
  if (limit !== null)
    lines.push(...fieldLines('Warning', `Stopped early: ${LIMIT_DESCRIPTIONS[limit]}.`));
  if (never.length > 0)
    lines.push(
      ...fieldLines(
        'Warning',
        `${never.length} of ${kinds} actions never occurred, so they were not tested: ` +
          never.slice(0, MAX_LISTED_ACTIONS).join(', ') +
          (never.length > MAX_LISTED_ACTIONS ? ', ...' : ''),
      ),
    );
  return lines;
}

export function coverageLines<R>(report: ExploreReport<R>): string[] {
  const { skipped = [] } = report;
  const lines = report.random === undefined ? searchLines(report) : walkLines(report);
  if (skipped.length > 0)
    lines.push(...fieldLines('Skipped', `${skipped.join(', ')} (not selected by --invariant)`));
  if (!hasInvariant(report))
    lines.push(
      ...fieldLines(
        'Warning',
        `${skipped.length > 0 ? 'No selected property is an invariant' : 'The model has no invariant'}, ` +
          'so this result says nothing about safety. An invariant is a property of kind "state" or "step".',
      ),
    );
  return lines;
}

function actionLines(actions: ActionCounts | undefined): string[] {
  if (actions === undefined) return [];
  const counts = Object.entries(actions).flatMap(([kind, times]) =>
    times > 0 ? [`${kind} ${count(times)}`] : [],
  );
  return fieldLines('Actions', counts.join(', ') || 'none');
}

function describeGraph({ depth, transitions, degrees, frontier = 0 }: SearchFacts): string {
  const degree = degrees && outDegreeStatistics(degrees, transitions);
  return [
    `depth ${count(depth)}`,
    plural(transitions, 'transition'),
    ...(degree ? [`${degree.least} to ${degree.most} per state (mean ${degree.mean})`] : []),
    ...(frontier > 0 ? [`${plural(frontier, 'state')} not expanded`] : []),
  ].join(', ');
}

/** Returns the statistics that `--verbose` adds. */
export function statisticsLines<R>(report: ExploreReport<R>): string[] {
  const time = `${report.seconds.toFixed(2)} s`;
  if (report.random === undefined) {
    const { actions, bytes, threads = 1 } = report.result;
    return [
      ...fieldLines('Graph', describeGraph(report.result)),
      ...actionLines(actions),
      ...fieldLines(
        'Used',
        `${time}, ${plural(threads, 'thread')}, ${(bytes / 2 ** 20).toFixed(1)} MB for states`,
      ),
    ];
  }
  const { distinct, steps, longest, actions } = report.result;
  const states =
    distinct === undefined
      ? ''
      : `${distinct.exact ? '' : 'at least '}${count(distinct.count)} distinct states in `;
  return [
    ...fieldLines(
      'Visited',
      `${states}${plural(steps, 'step')}, which took ${time}. The longest run had ${plural(longest, 'step')}.`,
    ),
    ...actionLines(actions),
  ];
}
