/**
 * Exports a trace in the Informal Trace Format (ITF) of Apalache and Quint. Each event becomes one
 * state, whose variables describe the cluster after that event. Ballots are replaced by their
 * position in ballot order, and values by strings. The `#meta` fields keep the original ballots,
 * values, header and events.
 */

import type { AcceptorState } from '../../model/acceptor.js';
import type { Acceptor } from '../../model/synod.js';
import { type PromiseMessage, type Vote, NO_BALLOT } from '../../model/types.js';
import { stringifyExactJson } from '../base/exact-json.js';
import { type CompiledTrace, compileTrace } from '../check/rules/compile.js';
import { type TraceError, traceError } from '../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { requireClassicPaxos } from './classic-paxos.js';
import {
  type ConvertedEventFields,
  exportHeaderOf,
  traceValuesOf,
  formatValues,
} from './convert.js';
import { type ReplayedState, replayTrace } from './replay.js';

/**
 * The placeholder that the ITF export writes for a missing value, such as the vote of an acceptor
 * that has not voted.
 */
const NO_VALUE = 'none';

const itfInteger = (number: number): object => ({ '#bigint': String(number) });
const itfSet = (members: readonly unknown[]): object => ({ '#set': members });
const itfMap = (entries: Iterable<readonly [unknown, unknown]>): object => ({
  '#map': [...entries],
});

type ValueFormatter = (value: number) => string;

const voteRecord = ({ ballot, value }: Vote, formatValue: ValueFormatter): object => ({
  ballot: itfInteger(ballot),
  value: formatValue(value),
});
const votesSet = (votes: readonly Vote[], formatValue: ValueFormatter): object =>
  itfSet(votes.map((vote) => voteRecord(vote, formatValue)));

const promiseRecord = ({ ballot, vote }: PromiseMessage, formatValue: ValueFormatter): object => ({
  ballot: itfInteger(ballot),
  maxVBal: itfInteger(vote?.ballot ?? NO_BALLOT),
  maxVal: vote === null ? NO_VALUE : formatValue(vote.value),
});

function actionRecord(
  lastEvent: TracedEvent | undefined,
  compiledTrace: CompiledTrace,
  formatValue: ValueFormatter,
): object {
  if (lastEvent === undefined)
    return { kind: 'init', at: NO_VALUE, ballot: itfInteger(NO_BALLOT), value: NO_VALUE };
  const { ballot, value } = lastEvent.event as ConvertedEventFields;
  return {
    kind: lastEvent.event.kind,
    at: lastEvent.event.at,
    ballot: itfInteger(ballot === undefined ? NO_BALLOT : compiledTrace.rankOf(ballot)),
    value: 'value' in lastEvent.event ? formatValue(compiledTrace.valueOf(value)) : NO_VALUE,
  };
}

/**
 * Returns the ITF variables of one replayed state. Every state has the same variables in the same
 * order.
 */
function stateVariables(
  { lastEvent, cluster, chosenValues, decidedValueByNode }: ReplayedState,
  compiledTrace: CompiledTrace,
  formatValue: ValueFormatter,
): Record<string, unknown> {
  const perAcceptor = (
    select: (acceptor: Acceptor & { readonly state: AcceptorState }) => unknown,
  ): object =>
    itfMap(
      cluster.acceptors.map((acceptor, index) => [
        compiledTrace.acceptors[index],
        select({ ...acceptor, state: acceptor.state as AcceptorState }),
      ]),
    );
  return {
    action: actionRecord(lastEvent, compiledTrace, formatValue),
    prepares: itfSet(cluster.prepares.map(itfInteger)),
    accepts: votesSet(cluster.accepts, formatValue),
    promises: perAcceptor(({ history }) =>
      itfSet(history.promises.map((promise) => promiseRecord(promise, formatValue))),
    ),
    votes: perAcceptor(({ history }) => votesSet(history.votes, formatValue)),
    maxBal: perAcceptor(({ state }) => itfInteger(state.promised)),
    maxVBal: perAcceptor(({ state }) => itfInteger(state.vote?.ballot ?? NO_BALLOT)),
    maxVal: perAcceptor(({ state }) =>
      state.vote === null ? NO_VALUE : formatValue(state.vote.value),
    ),
    chosen: itfSet(chosenValues.map(formatValue)),
    decided: itfMap([...decidedValueByNode].map(([node, value]) => [node, formatValue(value)])),
  };
}

/**
 * The size limit of an ITF export. Each state repeats all earlier messages, so the file grows
 * quadratically with the trace.
 */
const MAX_CHARACTERS = 2 ** 28;

/**
 * Yields the ITF file in pieces, one state per line. Throws TraceSchemaError LIMIT if the states
 * exceed `maxCharacters`.
 */
export function formatItf(trace: Trace, maxCharacters = MAX_CHARACTERS): Generator<string> {
  requireClassicPaxos(trace, 'itf');
  return itfPiecesOf(trace, maxCharacters);
}

function* itfPiecesOf(trace: Trace, maxCharacters: number): Generator<string> {
  const compiledTrace = compileTrace(trace);
  const values = traceValuesOf(compiledTrace);
  const valueStrings = formatValues(values);
  const meta = {
    format: 'ITF',
    'format-description': 'https://apalache-mc.org/docs/adr/015adr-trace.html',
    source: 'paxcheck convert',
    ballots: Array.from({ length: compiledTrace.ballots }, (_, index) => [
      index + 1,
      compiledTrace.tokenOf(index + 1),
    ]),
    values: valueStrings.map((text, index) => [text, values[index]]),
    'paxos-trace': exportHeaderOf(trace),
  };
  let index = 0;
  let length = 0;
  for (const state of replayTrace(compiledTrace)) {
    const variables = stateVariables(state, compiledTrace, (value) => valueStrings[value]!);
    yield index === 0
      ? `{"#meta":${stringifyExactJson(meta)},\n"vars":${stringifyExactJson(Object.keys(variables))},\n"states":[\n`
      : ',\n';
    const text = stringifyExactJson({
      '#meta': {
        index,
        ...(state.lastEvent !== undefined && {
          line: state.lastEvent.line,
          event: state.lastEvent.event,
        }),
      },
      ...variables,
    });
    length += text.length;
    if (length > maxCharacters) throw outputTooLargeError(trace, index, maxCharacters);
    yield text;
    index += 1;
  }
  yield '\n]}\n';
}

function outputTooLargeError(
  { file, headerLine }: Trace,
  stateCount: number,
  maxCharacters: number,
): TraceError {
  const details = {
    expected: `at most ${maxCharacters} characters of ITF output`,
    got: `more after ${stateCount} states`,
    hint:
      'minimize the trace with "paxcheck shrink", or use another ' +
      'format. ITF repeats the whole state after every event',
  };
  return traceError('LIMIT', { file, line: headerLine }, details);
}
