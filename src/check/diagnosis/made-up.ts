/** Values that are under way though nobody put them forward: what breaks validity as soon as one of them is chosen. */
import { blockedBy } from '../../../model/guard.js';
import { validity } from '../../../model/rules/cluster-rules.js';
import type { Bench } from '../rules/context.js';
import { exercise, isComplete } from '../rules/context.js';
import type { Compiled } from '../rules/compile.js';
import { isSerious } from '../rules/finding.js';
import { madeUpValues, putForward } from '../rules/learner.js';
import { clientRequest } from '../rules/prerequisites.js';
import type { Finding } from '../rules/finding.js';

/**
 * After the last line, for a value may be put forward in a line further down. Nothing is told where something else is wrong: that may be
 * why; nor of what is chosen, for that was judged then.
 */
export function judgeMadeUp(bench: Bench<Compiled>): void {
  const { state, compiled, findings } = bench;
  if (!isComplete(bench, 'propose') || findings.some(isSerious)) return;
  const made = madeUpValues(bench).filter((value) => !state.settled.includes(value));
  const places = state.accepts.flatMap(({ ballot, value }) =>
    made.includes(value)
      ? [{ value, line: state.lineOf('accept', ballot, value) ?? Infinity }]
      : [],
  );
  const [first] = places.sort((one, other) => one.line - other.line);
  const event = compiled.trace.events.find(({ line }) => line === first?.line)?.event;
  if (first === undefined || event === undefined) return;
  exercise(bench, 'validity');
  const finding: Finding = {
    line: first.line,
    rule: 'validity',
    severity: 'safety',
    at: event.at,
    because: [],
    blocked: blockedBy(
      validity,
      { value: first.value, proposed: putForward(bench, first.value) },
      compiled.names,
    ),
    expected: 'a value that somebody put forward',
    got: `${event.kind}: ${compiled.names.value(first.value)}, which may yet be chosen`,
  };
  findings.push(finding);
  bench.onFinding?.(finding, [clientRequest(bench)]);
}
