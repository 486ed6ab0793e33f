/**
 * Checks that a slot holds the request that a replica executes, in a trace without `ops`. Only the
 * request's `propose` event shows that, so the monitor of commands cannot.
 */

import { commandIsChosen } from '../../../model/rules/command-rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { RequestTable } from './requests.js';
import type { SlotContent } from './slot-contents.js';
import { type ClientViolation, createViolation, describeRequest } from './violation.js';

/** Returns a violation if the slot's value is another request's. It is void if batches turn up. */
export function judgeExecution(
  execution: TracedEvent,
  op: string,
  { slot, source, valueKey }: SlotContent,
  requests: RequestTable,
): ClientViolation | undefined {
  const request = requests.latestWithOp(op);
  if (request === undefined || valueKey === undefined || valueKey === request.valueKey)
    return undefined;
  if (request.isAmbiguous || !requests.isSingleRequest(valueKey)) return undefined;
  const context = { request: op, chosenBatch: ['another request'] };
  return createViolation(commandIsChosen, context, execution, [request, source!], {
    rule: 'applied-is-decided',
    severity: 'consensus',
    expected: `the request whose value is chosen in slot ${slot!}`,
    got: `executed ${describeRequest(request)}, which has another value`,
  });
}
