/** Formats a result of the general model checker as text. */
import { count, plural } from '../../../base/base.js';
import type { ProtocolPropertyResult } from '../../../engine/general/types.js';
import { toPrintable } from '../../../trace/parse/show.js';
import { indent } from '../../text/lines.js';
import { escapeWorkflowCommands } from '../../text/terminal.js';
import { COMPLETE_SEARCH_TEXT, LIMIT_DESCRIPTIONS } from '../explore-report.js';
import type {
  GeneralReport,
  GeneralSearchReport,
  GeneralWalkReport,
  Violation,
} from './general-report.js';
import {
  describeOutcome,
  describeWalkCoverage,
  hasInvariant,
  shortestViolation,
} from './general-report.js';
import { commandLine, fieldLines, headlineLines, propertyTableLines } from '../layout.js';
import type { ExploreTextOptions } from '../violation-text.js';
import { counterexampleCommandLines, hiddenViolationLines } from '../violation-text.js';

function violationLines<S, A>(
  { model, random }: GeneralReport<S, A>,
  { name, run }: Violation<S, A>,
  verbose: boolean,
): string[] {
  const { length } = run.transitions;
  const title =
    random === undefined ? 'Shortest counterexample' : 'Counterexample (a shorter one may exist)';
  const { sentence } = model.describeViolation(name);
  return [
    ...fieldLines('Violated', sentence === undefined ? name : `${name}. ${sentence}`),
    '',
    length === 0
      ? 'The initial state already violates this property.'
      : `${title}, ${plural(length, 'step')}:`,
    ...indent(model.counterexampleLines(run, verbose)),
    '',
  ];
}

function describeCoverage<S, A>({ result }: GeneralSearchReport<S, A>): string {
  if (result.complete) return COMPLETE_SEARCH_TEXT;
  if (result.limit === null) return 'The search stopped at the first violation.';
  return `The search covered all runs of up to ${plural(result.exploredLength, 'step')}, but no longer runs.`;
}

const LIMIT_ADVICE: Readonly<Record<string, string>> = {
  states: 'Raise --max-states',
  time: 'Raise --max-seconds',
  memory: "Raise --max-memory and Node's heap limit (NODE_OPTIONS=--max-old-space-size=MB)",
};

function searchLines<S, A>(report: GeneralSearchReport<S, A>): string[] {
  const { distinct, symmetry, collisionProbability, verdict, limit, complete } = report.result;
  const advice = LIMIT_ADVICE[limit ?? ''];
  const lines = fieldLines(
    'Checked',
    `${plural(distinct, 'state')}${symmetry === 'none' ? '' : ' after symmetry reduction'}. ${describeCoverage(report)}`,
  );
  if (symmetry === 'assumed')
    lines.push(
      ...fieldLines(
        'Assumed',
        "The model's symmetries were verified only in the first states. A wrong symmetry can hide " +
          'a violation; remove --assume-symmetry to verify every state.',
      ),
    );
  if (complete && verdict !== 'unsafe' && collisionProbability > 0)
    lines.push(
      ...fieldLines(
        'Caveat',
        `A fingerprint collision could hide a state, with probability ${collisionProbability.toExponential(1)}. ` +
          'Use --exact to compare whole states.',
      ),
    );
  if (verdict === 'inconclusive' && advice !== undefined)
    lines.push(
      ...fieldLines('Next', `${advice}, use smaller bounds, or sample runs with --random 10000.`),
    );
  return lines;
}

function walkLines<S, A>(report: GeneralWalkReport<S, A>, command: string | undefined): string[] {
  const { limit } = report.result;
  return [
    ...fieldLines('Checked', describeWalkCoverage(report)),
    ...(limit === null
      ? []
      : fieldLines('Warning', `Stopped early: ${LIMIT_DESCRIPTIONS[limit]}.`)),
    ...(command === undefined ? [] : [commandLine('Repeat', command)]),
  ];
}

function statisticsLines<S, A>(report: GeneralReport<S, A>): string[] {
  const time = `${report.seconds.toFixed(2)} s`;
  if (report.random !== undefined)
    return fieldLines(
      'Visited',
      `${plural(report.result.steps, 'step')} in ${time}. The longest run had ${plural(report.result.longest, 'step')}.`,
    );
  const { depth, transitions, bytes } = report.result;
  return [
    ...fieldLines('Graph', `depth ${count(depth)}, ${plural(transitions, 'transition')}`),
    ...fieldLines('Used', `${time}, ${(bytes / 2 ** 20).toFixed(1)} MB`),
  ];
}

function describePropertyResult<S, A>({ holds, kind, run }: ProtocolPropertyResult<S, A>): string {
  if (holds === null) return 'unknown';
  if (kind === 'possibility') return holds ? 'reachable' : 'unreachable';
  return run === undefined ? 'holds' : `violated after ${plural(run.transitions.length, 'step')}`;
}

/** Returns the lines on what was not checked, and the commands that the user may want next. */
function closingLines<S, A>(
  report: GeneralReport<S, A>,
  violation: Violation<S, A> | undefined,
  options: ExploreTextOptions,
): string[] {
  const { model, result, skipped } = report;
  const hint = model.hintFor?.(result.verdict);
  const lines = hint === undefined ? [] : fieldLines('Note', hint);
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
  if (violation === undefined) return lines;
  lines.push(
    ...hiddenViolationLines<ProtocolPropertyResult<S, A>>(
      result.properties,
      violation,
      options.verbose,
    ),
  );
  if (model.traceOf !== undefined) lines.push(...counterexampleCommandLines(options));
  else if (options.command !== undefined)
    lines.push(commandLine('Save', `${options.command} --json > counterexample.json`));
  return lines;
}

export function describeGeneralResult<S, A>(
  report: GeneralReport<S, A>,
  options: ExploreTextOptions,
): string[] {
  const { model, result } = report;
  const violation = shortestViolation(report);
  const verbose = options.verbose === true;
  const body = [
    ...model.setupLines,
    ...(violation === undefined ? [] : violationLines(report, violation, verbose)),
    ...(report.random === undefined ? searchLines(report) : walkLines(report, options.command)),
    ...closingLines(report, violation, options),
    ...(verbose ? statisticsLines(report) : []),
    ...((verbose || result.verdict === 'deviates') && result.properties.length > 0
      ? propertyTableLines<ProtocolPropertyResult<S, A>>(result.properties, describePropertyResult)
      : []),
  ];
  // Any line can quote the user's text. The headline is escaped before it gets its colour.
  const headline = toPrintable(`${model.name}: ${describeOutcome(report)}`);
  return [...headlineLines(result.verdict, headline, options.paint), ...body.map(toPrintable)].map(
    escapeWorkflowCommands,
  );
}
