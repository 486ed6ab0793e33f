/**
 * Finds the *harm* in a run: a failure that shows in what the nodes decide, execute or answer. Unlike
 * a value that is chosen, it does not depend on how the adapter reports promises and votes.
 *
 * Two values count as different only in events of one kind, because an adapter may show the same
 * entry in two forms, such as encoded in `decided` and decoded in `applied`.
 */

import { valueHasOneBatch } from '../../../../model/rules/command-rules.js';
import { stringifyExactJson } from '../../../base/exact-json.js';
import { isSameJson } from '../../../base/objects.js';
import type { Finding } from '../../../check/rules/finding.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { showsProtocol } from '../declarations/outcomes.js';
import type { ClusterRun } from '../harness/harness.js';
import type { ReportedFailure } from './failures.js';

/** A slip in reporting can violate `validity` and `applied-in-order`, so they are not among them. */
const RULES_ON_OUTCOMES = new Set([
  'decision-stable',
  'read-is-fresh',
  'write-follows-reply',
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
  const harms = findings.filter(
    (finding) =>
      (RULES_ON_OUTCOMES.has(finding.rule) || isSuccessWithoutExecution(finding)) &&
      (!comparesTwoReports(finding) || citesLikeOutcome(finding, events)),
  );
  // A whole-log decision names no value, so only the checker can compare two of them.
  if (profile.adoptsWholeLog)
    harms.push(...disagreements.filter(({ line }) => isDecision(events[line - 1]!)));
  // A decision that is invalid as well is reported only under `validity`.
  const violation = recorder.consensusViolation;
  if (violation !== undefined && !profile.hasMutableValue) {
    const conflict = findConflictingDecision(events, profile.hasSlots);
    if (conflict !== undefined) harms.unshift({ ...violation, rule: 'agreement', ...conflict });
  }
  return harms.sort((a, b) => a.line - b.line)[0];
}

/** The other violations of `reply-is-chosen` depend on how votes are reported. */
const isSuccessWithoutExecution = ({ blocked }: Finding): boolean =>
  blocked.some(({ conjunct }) => conjunct === 'success-is-executed');

/** The checker applies these guards to any two events that show a slot's entry, even to votes. */
const comparesTwoReports = ({ rule, blocked }: Finding): boolean =>
  rule === 'decision-stable' || blocked.some(({ conjunct }) => conjunct in valueHasOneBatch);

function citesLikeOutcome({ line, because }: Finding, events: readonly TraceEvent[]): boolean {
  const event = events[line - 1]!;
  return (
    (event.kind === 'returned' || event.kind === 'state' || isDecision(event)) &&
    because.some((cited) => events[cited - 1]?.kind === event.kind)
  );
}

type Decision = Extract<TraceEvent, { kind: 'decided' | 'chosen' | 'applied' | 'returned' }>;

const isDecision = (event: TraceEvent): event is Decision =>
  event.kind === 'decided' || event.kind === 'chosen' || event.kind === 'applied';

/** In a log, the answers of one slot may differ by request. Null may mean that nothing is decided. */
const isAnswerWithDecision = (event: TraceEvent, hasSlots: boolean): event is Decision =>
  event.kind === 'returned' && !hasSlots && event.value !== null;

const describeDecision = ({ at, kind, value, slot }: Decision): string =>
  `${at} ${kind === 'chosen' ? 'decided' : kind} ${stringifyExactJson(value)}` +
  (slot === undefined ? '' : ` in slot ${slot}`);

/** The checker reports the vote that makes a second value chosen, which no node may ever learn. */
function findConflictingDecision(
  events: readonly TraceEvent[],
  hasSlots: boolean,
): Pick<Finding, 'line' | 'at' | 'expected' | 'got' | 'because'> | undefined {
  const firstByKindAndSlot = new Map<string, Decision>();
  for (const [index, event] of events.entries()) {
    if (!isDecision(event) && !isAnswerWithDecision(event, hasSlots)) continue;
    if (event.value === undefined) continue;
    const key = `${event.kind} ${event.slot}`;
    const first = firstByKindAndSlot.get(key);
    if (first === undefined) firstByKindAndSlot.set(key, event);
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

export interface HarmSearch {
  /** The runs that reached their end without harm. */
  readonly harmlessRuns: number;
  /** A run with harm, checked with all rules. */
  readonly run?: ClusterRun | undefined;
}

/** Returns true if the verdict on this failure rests on reported ballots or votes alone. */
export const isUnconfirmed = ({ failureKind, run, rerunDifference }: ReportedFailure): boolean =>
  (failureKind === 'safety' || failureKind === 'consensus') &&
  rerunDifference === null &&
  findHarm(run) === undefined &&
  showsProtocol(run.cluster.recorder.events);
