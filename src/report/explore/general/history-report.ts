/** Shows the calls and results of a run that violates the invariant of `linearizable`. */

import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import {
  type HistoryInvoke,
  type HistoryReturn,
  type HistoryState,
  HISTORY_NODE,
} from '../../../../model/nodes/linearizable.js';
import type { ClusterRun } from '../../../engine/general/nodes/recovery/stuck-run.js';
import { indent } from '../../text/lines.js';
import { fieldLines } from '../layout.js';
import { formatValue } from './state-text.js';

interface Call {
  readonly client: string;
  readonly op: unknown;
  readonly invokedInStep: number;
  returnedInStep?: number;
  result?: unknown;
}

export interface RunHistory {
  readonly calls: readonly (Call & { readonly text: string })[];
  readonly statement: string;
}

const historyIn = ({ nodes }: ClusterState): HistoryState =>
  nodes.history![HISTORY_NODE] as HistoryState;

function callsOf({ transitions }: ClusterRun): Call[] {
  const calls: Call[] = [];
  for (const [index, { action }] of transitions.entries()) {
    if (action.node !== HISTORY_NODE) continue;
    for (const { to, message } of action.sent)
      calls.push({
        client: to[0]!,
        op: (message as HistoryInvoke<unknown>).op,
        invokedInStep: index + 1,
      });
    if (action.kind !== 'receive' && action.kind !== 'duplicate') continue;
    const { id, result = null } = action.message as HistoryReturn;
    const call = calls.filter(({ client }) => client === action.from)[id]!;
    if (call.returnedInStep === undefined)
      Object.assign(call, { returnedInStep: index + 1, result });
  }
  return calls;
}

function describeCall({ client, op, returnedInStep, result }: Call): string {
  const ending = `returns ${formatValue(result)}`;
  return `${client}: ${formatValue(op)} ${returnedInStep === undefined ? 'is still open' : ending}`;
}

export function historyOfRun(run: ClusterRun): RunHistory {
  const { client, result, possible } = historyIn(run.transitions.at(-1)!.next).unexplained!;
  const expected = new Intl.ListFormat('en', { type: 'disjunction' }).format(
    possible.map(formatValue),
  );
  return {
    calls: callsOf(run).map((call) => ({ ...call, text: describeCall(call) })),
    statement: `No order of these calls explains the last result of ${client}. Expected ${expected}, but got ${formatValue(result)}.`,
  };
}

const COLUMNS_PER_EVENT = 3;

/** Draws each call as a bar from its invocation to its return. */
export function historyLines({ calls, statement }: RunHistory): string[] {
  const events = calls
    .flatMap(({ invokedInStep, returnedInStep }) => [invokedInStep, returnedInStep ?? []].flat())
    .sort((left, right) => left - right);
  const width = COLUMNS_PER_EVENT * events.length;
  const columnOf = (step: number): number => COLUMNS_PER_EVENT * events.indexOf(step);
  const bars = calls.map(({ invokedInStep, returnedInStep, text }) => {
    const start = `${' '.repeat(columnOf(invokedInStep))}|`;
    return returnedInStep === undefined
      ? `${start.padEnd(width, '-')}  ${text} (from step ${invokedInStep})`
      : `${`${start.padEnd(columnOf(returnedInStep), '-')}|`.padEnd(width)}  ${text} (steps ${invokedInStep} to ${returnedInStep})`;
  });
  return ['', 'Calls and results:', ...indent(bars), '', ...fieldLines('Cause', statement)];
}
