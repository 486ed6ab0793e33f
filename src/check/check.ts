/** Checks a trace, whatever it is of. */
import { joinParts } from '../trace/parts.js';
import { isFast } from '../trace/wire/fast.js';
import { isWhole } from '../trace/wire/whole.js';
import type { Trace } from '../trace/trace.js';
import { checkDecision } from './decision/decision.js';
import { explained } from './decision/hidden-events.js';
import { claimed } from './decision/claims.js';
import { onlyDecisions } from './profiles/fast/decisions-only.js';
import { checkRegister, isRegister } from './profiles/register/register.js';
import { linearizeWhole, wholeTrace } from './decision/whole.js';
import { checkLog, isLog } from './profiles/multi/stream/log-check.js';
import { checkWhole, checkWholeParts } from './profiles/whole-log/check.js';
import type { CheckOptions, CheckResult } from './analysis/result.js';

export type { CheckOptions, CheckResult } from './analysis/result.js';

/** Checks a complete trace in memory. A broken rule is a finding, never an exception. Without an order between nodes it is checked in one that explains it, if there is one. */
export function check(trace: Trace, options: CheckOptions = {}): CheckResult {
  if (trace.header.order !== 'total') return checkParts([trace], options);
  if (isWhole(trace.header)) return checkWhole(trace);
  if (isLog(trace.header)) return checkLog(trace, options);
  const inOrder = (whole: Trace): CheckResult =>
    claimed(explained(checkDecision(wholeTrace(whole), options), options), whole);
  const part = isFast(trace.header)
    ? onlyDecisions(
        trace.header,
        trace.events.map(({ event }) => event),
      )
    : null;
  if (part !== null)
    return part.claim(inOrder({ ...trace, header: part.header, events: part.of(trace.events) }));
  return isRegister(trace.header)
    ? checkRegister([trace], ([labelled]) => inOrder(labelled!))
    : inOrder(trace);
}

/** Checks logs of single nodes that belong to one run. Throws TraceError if they do not fit together. */
export function checkParts(traces: readonly Trace[], options: CheckOptions = {}): CheckResult {
  if (traces[0] !== undefined && isWhole(traces[0].header)) return checkWholeParts(traces);
  return traces.length > 0 && traces.every(({ header }) => isRegister(header))
    ? checkRegister(traces, (labelled) => checkJoined(labelled, options))
    : checkJoined(traces, options);
}

function checkJoined(traces: readonly Trace[], options: CheckOptions): CheckResult {
  const joined = joinParts(traces);
  const part = isFast(joined.header)
    ? onlyDecisions(
        joined.header,
        [...joined.byNode.values()].flat().map(({ event }) => event),
      )
    : null;
  const parts =
    part === null
      ? joined
      : {
          ...joined,
          header: part.header,
          byNode: new Map([...joined.byNode].map(([node, events]) => [node, part.of(events)])),
        };
  const { trace, unexplained } = linearizeWhole(parts);
  const result = claimed(explained({ ...checkDecision(trace, options), unexplained }, options), {
    ...trace,
    events: [...parts.byNode.values()].flat(),
  });
  // A log that contradicts itself, though it breaks no rule, by causes that come after what they cause, say.
  const verdict =
    result.verdict === 'conforms' && unexplained.size > 0 ? 'inconclusive' : result.verdict;
  return part === null ? { ...result, verdict } : part.claim({ ...result, verdict });
}
