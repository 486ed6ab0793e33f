/** Formats the result of `paxcheck explore` as text. */
import type { Exploration, PropertyResult } from '../../engine/engine.js';
import type { AppliedReductions } from '../../engine/space/reduce.js';
import { IRREDUCIBLE_PROPERTIES } from '../../engine/space/reduce.js';
import { count, plural } from '../../base/base.js';
import type { ExploreReport } from './explore-report.js';
import {
  describeCoverage,
  describeOutcome,
  describeSetup,
  formatActionCounts,
  mainViolationOf,
  outDegreeStatistics,
  untakenActionKinds,
} from './explore-report.js';
import { fieldLines, headlineLines, modelName, propertyTableLines } from './layout.js';
import type { ExploreTextOptions } from './violation-text.js';
import {
  counterexampleCommandLines,
  hiddenViolationLines,
  violationLines,
} from './violation-text.js';

const isSkipped = ({ name, holds }: PropertyResult, { reduced }: Exploration): boolean =>
  holds === null && reduced !== null && IRREDUCIBLE_PROPERTIES.has(name);

function describePropertyResult(property: PropertyResult, exploration: Exploration): string {
  const { holds, run, kind } = property;
  const { exploredLength, reduced, complete } = exploration;
  if (isSkipped(property, exploration)) return 'not checked with --reduce';
  if (holds === null && complete) return 'unknown';
  if (holds === null)
    return (
      `not ${kind === 'possibility' ? 'reached' : 'violated'} within ` +
      `${plural(exploredLength, 'step')}${reduced?.prepares ? ' after the prepares' : ''}`
    );
  if (holds) return kind === 'possibility' ? 'reachable' : 'holds';
  return run === undefined
    ? 'unreachable'
    : `violated after ${plural(run.transitions.length, 'step')}`;
}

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

function describeSymmetry({ merged }: Exploration): string {
  const kinds = [...(merged.acceptors ? ['acceptors'] : []), ...(merged.values ? ['values'] : [])];
  return kinds.length === 0
    ? 'without symmetry reduction'
    : `after symmetry reduction of ${kinds.join(' and ')}`;
}

function counterexampleTitle(
  { run }: PropertyResult,
  { reduced, limit, exploredLength }: Exploration,
): string {
  if (reduced) return 'Counterexample (a shorter one may exist without --reduce)';
  return limit === null || run!.transitions.length <= exploredLength
    ? 'Shortest counterexample'
    : 'Counterexample (a shorter one may exist, because the search stopped early)';
}

/** Lists the limits of the result: reductions, and properties or actions that were not checked. */
function caveatLines(exploration: Exploration): string[] {
  const { properties, reduced, glimpsed } = exploration;
  const untakenActions = untakenActionKinds(exploration);
  return [
    ...(reduced === null ? [] : fieldLines('Reduced', describeReductions(reduced))),
    ...properties
      .filter((property) => isSkipped(property, exploration))
      .flatMap(({ name }) => fieldLines('Skipped', `${name} cannot be checked with --reduce.`)),
    ...(glimpsed > 0
      ? fieldLines(
          'Note',
          `The search also checked ${plural(glimpsed, 'state')} out of breadth-first order and ` +
            'did not count them. Use --max-seconds to keep the search in breadth-first order.',
        )
      : []),
    ...(untakenActions.length > 0
      ? fieldLines(
          'Warning',
          `These actions never occurred, so they were not tested: ${untakenActions.join(', ')}.`,
        )
      : []),
  ];
}

function verboseLines({ exploration, seconds, threads = 1 }: ExploreReport): string[] {
  const { depth, transitions, frontier, actions, bytes, properties } = exploration;
  const degree = outDegreeStatistics(exploration);
  return [
    ...fieldLines(
      'Graph',
      `depth ${depth}, ${plural(transitions, 'transition')}, ${degree.least} to ${degree.most} ` +
        `per state (mean ${degree.mean})` +
        (frontier > 0 ? `, ${plural(frontier, 'state')} not expanded` : ''),
    ),
    ...fieldLines('Actions', formatActionCounts(actions)),
    ...fieldLines(
      'Used',
      `${seconds.toFixed(2)} s, ${plural(threads, 'thread')}, ` +
        `${(bytes / 2 ** 20).toFixed(1)} MB for states`,
    ),
    ...propertyTableLines(properties, (property) => describePropertyResult(property, exploration)),
  ];
}

export function describeExploration(
  report: ExploreReport,
  options: ExploreTextOptions = {},
): string[] {
  const { exploration, protocol, mutant } = report;
  const { verdict, distinct, properties } = exploration;
  const selectedViolation = mainViolationOf(exploration, options.selectedInvariants);
  const violation = selectedViolation ?? mainViolationOf(exploration);
  return [
    ...headlineLines(verdict, `${modelName(mutant)}: ${describeOutcome(report)}`, options.paint),
    ...describeSetup(report),
    ...(violation === undefined
      ? []
      : [...violationLines(protocol, violation, counterexampleTitle(violation, exploration)), '']),
    ...fieldLines(
      'Checked',
      `${count(distinct)} states ${describeSymmetry(exploration)}. ${describeCoverage(exploration)}`,
    ),
    ...(report.hint === undefined ? [] : fieldLines('Note', report.hint)),
    ...caveatLines(exploration),
    ...hiddenViolationLines(properties, violation, options.verbose),
    ...(selectedViolation?.run?.transitions.length ? counterexampleCommandLines(options) : []),
    ...(options.verbose === true ? verboseLines(report) : []),
  ];
}
