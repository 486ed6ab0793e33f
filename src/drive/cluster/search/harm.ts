/**
 * Finds the *harm* in a run: a failure that shows in what the nodes decide, execute or answer. Unlike
 * a value that is chosen, it does not depend on how the adapter reports promises and votes.
 */
import { stringifyExactJson } from '../../../base/exact-json.js';
import { isSameJson } from '../../../base/objects.js';
import type { Finding } from '../../../check/rules/finding.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { ClusterRun } from '../harness.js';

/** A slip in reporting can violate `validity` and `applied-in-order`, so they are not among them. */
const RULES_ON_OUTCOMES = new Set([
  'decision-stable',
  'read-is-fresh',
  'linearizable',
  'failed-has-no-effect',
  'snapshots-agree',
  'executed-once',
  'same-commands',
  'batch-is-whole',
]);

export function findHarm({ cluster: { recorder, profile } }: ClusterRun): Finding | undefined {
  const { events } = recorder;
  const { findings } = recorder.summary();
  const disagreements = findings.filter(({ rule }) => rule === 'agreement');
  const harms = findings.filter(({ rule }) => RULES_ON_OUTCOMES.has(rule));
  // A whole-log decision names no value, so only the checker can compare two of them.
  if (profile.adoptsWholeLog)
    harms.push(...disagreements.filter(({ line }) => isDecision(events[line - 1]!)));
  // A decision that is invalid as well is reported only under `validity`.
  const violation = recorder.consensusViolation;
  if (violation !== undefined && !profile.hasMutableValue) {
    const conflict = findConflictingDecision(events);
    if (conflict !== undefined) harms.unshift({ ...violation, rule: 'agreement', ...conflict });
  }
  return harms.sort((a, b) => a.line - b.line)[0];
}

type Decision = Extract<TraceEvent, { kind: 'decided' | 'chosen' | 'applied' }>;

const isDecision = (event: TraceEvent): event is Decision =>
  event.kind === 'decided' || event.kind === 'chosen' || event.kind === 'applied';

const describeDecision = ({ at, kind, value, slot }: Decision): string =>
  `${at} ${kind === 'applied' ? kind : 'decided'} ${stringifyExactJson(value)}` +
  (slot === undefined ? '' : ` in slot ${slot}`);

/** The checker reports the vote that makes a second value chosen, which no node may ever learn. */
function findConflictingDecision(
  events: readonly TraceEvent[],
): Pick<Finding, 'line' | 'at' | 'expected' | 'got' | 'because'> | undefined {
  const firstBySlot = new Map<unknown, Decision>();
  for (const [index, event] of events.entries()) {
    if (!isDecision(event) || event.value === undefined) continue;
    const first = firstBySlot.get(event.slot);
    if (first === undefined) firstBySlot.set(event.slot, event);
    else if (!isSameJson(first.value, event.value))
      return {
        line: index + 1,
        at: event.at,
        expected: `the same value, since ${describeDecision(first)}`,
        got: describeDecision(event),
        because: [events.indexOf(first) + 1],
      };
  }
  return undefined;
}
