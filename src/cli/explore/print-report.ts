/** Gives the result of `paxcheck explore` to the user, for either model checker. */
import { exitCodeOf } from '../../base/exit-code.js';
import { exploreJson } from '../../report/explore/explore-json.js';
import type { AnyRun, ExploreReport } from '../../report/explore/explore-report.js';
import { hasInvariant, reportedViolationOf } from '../../report/explore/explore-report.js';
import { describeExploration } from '../../report/explore/explore-text.js';
import { toPrintableJson } from '../../report/text/terminal.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { print } from '../terminal/print.js';
import { paintVerdict } from '../terminal/terminal.js';
import type { ExploreOptions } from './explore-options.js';
import { formatExploreCommand } from './repeat-command.js';
import { saveCounterexample } from './save-run.js';

/** Serializes the counterexample as a trace, or returns undefined if there is no violation. */
function counterexampleTrace<R extends AnyRun>(report: ExploreReport<R>): string | undefined {
  const violation = reportedViolationOf(report);
  const lines = violation && report.model.traceOf?.(violation.run, violation.name);
  if (lines === undefined) return undefined;
  const [header, ...events] = lines as [TraceHeader, ...TraceEvent[]];
  return writeTrace(header, events);
}

/** Prints the report, sets the exit code, and saves or opens the counterexample on request. */
export async function printReport<R extends AnyRun>(
  report: ExploreReport<R>,
  options: ExploreOptions,
): Promise<void> {
  if (options.trace !== undefined) saveCounterexample(counterexampleTrace(report), options.trace);
  const textOptions = {
    paint: paintVerdict,
    verbose: options.verbose,
    command: formatExploreCommand(options),
  };
  print(
    options.json
      ? toPrintableJson(exploreJson(report))
      : describeExploration(report, textOptions).join('\n'),
  );
  const { verdict } = report.result;
  const isUntested = verdict !== 'inconclusive' && !hasInvariant(report);
  process.exitCode = exitCodeOf({ verdict, isUntested }, options.strict);
  if (options.open === true) {
    const { showRunInBrowser } = await import('../terminal/browser.js');
    await showRunInBrowser('run.ndjson', counterexampleTrace(report));
  }
}
