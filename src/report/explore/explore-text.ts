/** Formats the result of `paxcheck explore` as text. */

import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import { toPrintable } from '../../trace/parse/show.js';
import { indent } from '../text/lines.js';
import { escapeWorkflowCommands } from '../text/terminal.js';
import { actionCoverageLines, coverageWarnings, missingFieldCaveat } from './action-coverage.js';
import { coverageLines, isSkippedByReduction, statisticsLines } from './coverage-text.js';
import {
  type AnyRun,
  type ExploreReport,
  type ModelDescription,
  type PropertyOutcome,
  type Violation,
  describeOutcome,
  formatExploredLength,
  isStuck,
  reportedViolationOf,
  selectViolation,
  verdictOf,
  witnessOf,
} from './explore-report.js';
import { commandLine, fieldLines, headlineLines } from './layout.js';

export interface ExploreTextOptions {
  readonly paint?: (heading: Verdict | 'stuck') => string;
  /** Adds the search statistics and the result of every property. */
  readonly verbose?: boolean | undefined;
  /** The command that repeats the search. Without it, the report suggests no commands. */
  readonly command?: string;
}

/** Describes a violated property and lists the steps of its counterexample. */
export function violationLines<R extends AnyRun>(
  model: ModelDescription<R>,
  { name, because, run }: Violation<R>,
  title = 'Shortest counterexample',
  verbose = false,
): string[] {
  const { length } = run.transitions;
  const { sentence } = model.describeViolation(name);
  return [
    ...fieldLines('Violated', sentence === undefined ? name : `${name}. ${sentence}`),
    ...(because === undefined ? [] : fieldLines('Observed', because)),
    '',
    length === 0
      ? 'The initial state already violates this property.'
      : `${title}, ${plural(length, 'step')}:`,
    ...indent(model.counterexampleLines(run, verbose)),
    ...(model.finalStateLines?.(run, name) ?? []),
  ];
}

function counterexampleTitle<R extends AnyRun>(
  report: ExploreReport<R>,
  { run, walk }: Violation<R>,
): string {
  if (report.random !== undefined)
    return `Counterexample${walk === undefined ? '' : ` from run ${walk}`} (a shorter one may exist)`;
  const { reduced, limit, exploredLength } = report.result;
  if (reduced || 'shorterMayExist' in run)
    return 'Counterexample (a shorter one may exist without --reduce)';
  return limit === null || run.transitions.length <= exploredLength
    ? 'Shortest counterexample'
    : 'Counterexample (a shorter one may exist, because the search stopped early)';
}

function describeProperty<R extends AnyRun>(
  report: ExploreReport<R>,
  property: PropertyOutcome<R>,
): string {
  const { holds, kind, run, walk, foundLength = 0 } = property;
  if (holds === null) {
    const undecided = kind === 'possibility' ? 'not reached' : 'not violated';
    if (report.random !== undefined) return `${undecided} in these runs`;
    if (report.result.distinct === 0) return 'not checked';
    if (isSkippedByReduction(property, report.result)) return 'not checked with --reduce';
    return report.result.complete
      ? 'unknown'
      : `${undecided} within ${formatExploredLength(report.result)}`;
  }
  if (holds && kind !== 'possibility') return 'holds';
  if (holds) return walk === undefined ? 'reachable' : `reached in run ${walk}`;
  if (run === undefined) return 'unreachable';
  const { length } = run.transitions;
  return walk === undefined
    ? `violated after ${plural(length, 'step')}`
    : `violated in run ${walk} after ${plural(foundLength, 'step')}; shortened to ${length}`;
}

/** Returns a blank line and a table with the result of each property. */
function propertyTableLines<R extends AnyRun>(report: ExploreReport<R>): string[] {
  const { properties } = report.result;
  const width = Math.max(...properties.map(({ name }) => name.length));
  const rows = properties.map(
    (property) => `  ${property.name.padEnd(width)}  ${describeProperty(report, property)}`,
  );
  return rows.length === 0 ? [] : ['', 'Properties:', ...rows];
}

function witnessLines<R extends AnyRun>({ model, result, random }: ExploreReport<R>): string[] {
  return result.properties.flatMap((property) => {
    const run = witnessOf(model, property);
    if (run === undefined) return [];
    const title = random !== undefined || 'shorterMayExist' in run ? 'A run' : 'Shortest run';
    return [
      '',
      `${title} that satisfies ${property.name}, ${plural(run.transitions.length, 'step')}:`,
      ...indent(model.counterexampleLines(run, false)),
      ...(model.finalStateLines?.(run, property.name) ?? []),
    ];
  });
}

/** Suggests the commands that show and save the counterexample. */
function counterexampleCommandLines<R extends AnyRun>(
  report: ExploreReport<R>,
  command: string | undefined,
): string[] {
  const { traceOf, canOpen } = report.model;
  const violation = reportedViolationOf(report);
  if (command === undefined || violation === undefined) return [];
  const viewLines = canOpen === true ? [commandLine('View', `${command} --open`)] : [];
  if (traceOf === undefined)
    return [...viewLines, commandLine('Save', `${command} --json > counterexample.json`)];
  if (violation.run.transitions.length === 0) return [];
  return [...viewLines, commandLine('Save', `${command} --save-trace counterexample.ndjson`)];
}

export function describeExploration<R extends AnyRun>(
  report: ExploreReport<R>,
  { paint, verbose = false, command }: ExploreTextOptions = {},
): string[] {
  const { model, result } = report;
  const violation = reportedViolationOf(report) ?? selectViolation(result.properties);
  // Without a counterexample, only the table shows which property causes the deviation.
  const showsTable = verbose || (result.verdict === 'deviates' && violation === undefined);
  const hiddenCount = result.properties.filter(
    (property) => property.holds === false && property !== violation,
  ).length;
  const body = [
    ...model.setupLines,
    ...(violation === undefined
      ? []
      : [...violationLines(model, violation, counterexampleTitle(report, violation), verbose), '']),
    ...result.properties.flatMap(
      ({ name, unresolved }) =>
        (unresolved && model.describeUnresolved?.(unresolved, name).lines) ?? [],
    ),
    ...coverageLines(report),
    ...actionCoverageLines(report, verbose),
    ...(showsTable || hiddenCount === 0
      ? []
      : fieldLines('Hidden', `${plural(hiddenCount, 'other violation')}; use --verbose.`)),
    ...(report.random === undefined ? [] : [commandLine('Repeat', report.again)]),
    ...counterexampleCommandLines(report, command),
    ...(verbose ? statisticsLines(report) : []),
    ...(showsTable ? propertyTableLines(report) : []),
    ...(verbose ? witnessLines(report) : []),
  ];
  const verdict = verdictOf(report);
  const isDoubtful =
    model.isUserModel === true && verdict === 'conforms' && coverageWarnings(report).length > 0;
  const caveat =
    missingFieldCaveat(report) ?? (isDoubtful ? ', but part of the model had no effect' : '');
  // Any line can quote the user's text. The headline is escaped before it gets its colour.
  const headline = toPrintable(`${model.name}: ${describeOutcome(report)}${caveat}`);
  const heading = isStuck(report) ? 'stuck' : verdict;
  return [...headlineLines(heading, headline, paint), ...body.map(toPrintable)].map(
    escapeWorkflowCommands,
  );
}
