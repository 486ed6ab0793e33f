/** Gives the result of `paxcheck explore` to the user, for either model checker. */

import { exitCodeOf } from '../../base/exit-code.js';
import { exploreJson } from '../../report/explore/explore-json.js';
import {
  type AnyRun,
  type ExploreReport,
  CORE_SAFETY_PROPERTIES,
  hasInvariant,
  lacksProgress,
  reportedViolationOf,
  witnessOf,
} from '../../report/explore/explore-report.js';
import { describeExploration } from '../../report/explore/explore-text.js';
import { toPrintableJson } from '../../report/text/terminal.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { print, printError } from '../terminal/print.js';
import { saveResult } from '../terminal/save-text.js';
import { chooseExitCode } from '../terminal/strict-note.js';
import { paintVerdict } from '../terminal/terminal.js';
import { markTrace } from '../terminal/trace-output.js';
import type { ExploreOptions } from './explore-options.js';
import { COUNTEREXAMPLE } from './explore-outputs.js';
import { formatExploreCommand } from './repeat-command.js';

/** Serializes the counterexample as a trace, or returns undefined if there is no violation. */
function counterexampleTrace<R extends AnyRun>(report: ExploreReport<R>): string | undefined {
  const violation = reportedViolationOf(report);
  const lines = violation && report.model.traceOf?.(violation.run, violation.name);
  if (lines === undefined) return undefined;
  const [header, ...events] = lines as [TraceHeader, ...TraceEvent[]];
  return writeTrace(header, events);
}

/** Returns a user's model's report with its witnesses, or undefined if it has no run to show. */
function modelRunsJson<R extends AnyRun>(report: ExploreReport<R>): string | undefined {
  const hasRun =
    reportedViolationOf(report) !== undefined ||
    report.result.properties.some((property) => witnessOf(report.model, property) !== undefined);
  return hasRun ? JSON.stringify(exploreJson(report, true)) : undefined;
}

/** Writes the trace, or prints a note if `text` is undefined because there was no violation. */
function saveCounterexample(text: string | undefined, file: string): void {
  if (text === undefined)
    printError(`paxcheck: No counterexample was found, so ${file} was not written.`);
  else saveResult({ ...COUNTEREXAMPLE, file }, markTrace(text, 'explore', file));
}

/**
 * Warns if `check` finds no violation in the saved trace. A violation of safety always shows (see
 * mutant-defaults.slow.test.ts), but a weaker property may concern steps that have not happened.
 */
async function warnIfTraceHidesViolation<R extends AnyRun>(
  report: ExploreReport<R>,
  file: string,
): Promise<void> {
  const { describeLemmaViolations, traceOf } = report.model;
  const violation = reportedViolationOf(report);
  if (violation === undefined || traceOf === undefined) return;
  const { name, run } = violation;
  if (describeLemmaViolations === undefined || CORE_SAFETY_PROPERTIES.includes(name)) return;
  const [{ order: _order, events: _count, ...header }, ...events] = traceOf(run, name) as [
    TraceHeader,
    ...TraceEvent[],
  ];
  const checker = (await import('../../check/checker.js')).createChecker(header);
  for (const event of events) checker.add(event);
  if (checker.result().first === undefined)
    printError(
      `paxcheck: "paxcheck check" will find no violation in ${file}. ${name} concerns the model's ` +
        'state and what can happen next, but a trace shows only the events so far.',
    );
}

/** Prints the report, sets the exit code, and saves or opens the counterexample on request. */
export async function printReport<R extends AnyRun>(
  report: ExploreReport<R>,
  options: ExploreOptions,
): Promise<void> {
  if (options.saveTrace !== undefined) {
    saveCounterexample(counterexampleTrace(report), options.saveTrace);
    await warnIfTraceHidesViolation(report, options.saveTrace);
  }
  const textOptions = {
    paint: paintVerdict,
    verbose: options.verbose,
    command: formatExploreCommand(options),
  };
  print(
    options.json
      ? toPrintableJson(exploreJson(report, options.verbose))
      : describeExploration(report, textOptions).join('\n'),
  );
  const { verdict } = report.result;
  const isUntested = verdict !== 'inconclusive' && !hasInvariant(report);
  process.exitCode = chooseExitCode(
    (isStrict) =>
      exitCodeOf({ verdict, isUntested, hasSeriousViolation: lacksProgress(report) }, isStrict),
    options.strict === true,
  );
  if (options.open === true) {
    const { showRunInBrowser } = await import('../terminal/browser.js');
    if (report.model.isUserModel === true)
      await showRunInBrowser('run.json', modelRunsJson(report));
    else await showRunInBrowser('run.ndjson', counterexampleTrace(report));
  }
}
