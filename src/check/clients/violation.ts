/** Builds the findings of the rules on clients. */

import { type Guard, blockedBy } from '../../../model/guard.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import type { Names } from '../../../model/types.js';
import { shortenWithDigest } from '../../trace/parse/show.js';
import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { PassOverReason } from '../evidence/types.js';
import type { Finding } from '../rules/finding.js';
import type { Answer, Request } from './requests.js';

export interface ClientViolation {
  readonly finding: Finding;
  /** The events that the finding cites. A streaming check keeps no others. */
  readonly events: readonly TracedEvent[];
  /** Set if an unlogged request before this event would explain the finding. */
  readonly effect?: TracedEvent;
  /** The slot of that request, if a late start may excuse its absence. */
  readonly slot?: number;
}

/** A violation, or the reason why a line cannot be judged, with that line. */
export type Outcome = readonly [ClientViolation | PassOverReason, TracedEvent];

/** What is known about the trace once it is judged. */
export interface ReportContext {
  /** True if the lines turned out not to be in real order. */
  readonly hasClockSkew: boolean;
  readonly showsEveryChoice: () => boolean;
  readonly showsEveryExecution: () => boolean;
}

export const MAX_VIOLATIONS = 100;

export const showValue = (value: unknown): string => shortenWithDigest(canonicalJson(value));

export const describeRequest = ({ event }: Request | Answer): string =>
  event.op === undefined && 'value' in event
    ? `the request for ${showValue(event.value)}`
    : `request ${showValue(event.op)}`;

/** Without `text.rule`, the rule is the one that the guard's only condition is named after. */
export function createViolation<C>(
  guard: Guard<C>,
  context: C,
  answer: TracedEvent,
  causes: readonly TracedEvent[],
  text: Pick<Finding, 'expected' | 'got'> & Partial<Pick<Finding, 'rule' | 'severity'>>,
  names?: Names,
): ClientViolation {
  const blocked = blockedBy(guard, context, names);
  const { id: rule, severity } = ruleNamed(text.rule ?? blocked[0]!.conjunct);
  const { line, event } = answer;
  const because = [...new Set(causes.map((cause) => cause.line))]
    .filter((causeLine) => causeLine !== line)
    .sort((a, b) => a - b);
  return {
    finding: { line, rule, severity, at: event.at, blocked, because, ...text },
    events: [answer, ...causes].map((cited) => ({ event: cited.event, line: cited.line })),
  };
}
