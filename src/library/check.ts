/** What nodes did, judged: traces, the logs of several nodes, and events while they happen. */
import type { Verdict } from '../../model/rules/rules.js';
import type { Checker, CheckerHeader } from '../check/checker.js';
import { createChecker as checkerFor } from '../check/checker.js';
import { inOneOrder } from '../check/run-in-order.js';
import type { Shrunk } from '../check/shrink.js';
import { shrink as shrinkTrace } from '../check/shrink.js';
import type { CheckTextOptions } from '../report/check/check.js';
import { checkJson as reportJson, describeCheck as reportLines } from '../report/check/check.js';
import { groupParts } from '../trace/parts.js';
import type { Trace } from '../trace/trace.js';
import {
  aFlag,
  aFunction,
  aLimit,
  aText,
  ArgumentError,
  expectArguments,
  given,
  having,
  isObject,
  listOf,
  releasedOptionsOf,
  want,
  withFields,
} from './arguments.js';
import { asSound, aTrace, mustBeSound } from './wanted.js';
import type { CheckOptions, CheckResult } from '../check/pipeline.js';
import { checkNodeLogs, checkTrace, heldLogs } from '../check/pipeline.js';

const someOptions = releasedOptionsOf({
  maxErrors: aLimit,
  maxSteps: aLimit,
  explorations: withFields({ left: aLimit }),
});
const aResult = having(
  'the result of a check',
  {
    trace: want('a trace', isObject),
    findings: listOf(want('a finding', isObject)),
    verdict: aText,
  },
  'check, checkAll and a checker give one',
);

function told(result: CheckResult): CheckResult {
  asSound(result.trace);
  return result;
}

/**
 * Checks one trace. A broken rule is a finding, never an exception. For logs of several nodes see `checkAll`.
 *
 * ```ts
 * import { check, clusterOf, explore, readTraces, traceOfRun, writeTrace } from 'paxcheck';
 *
 * const cluster = clusterOf({ ballots: 2, mutant: 'A4' });
 * const broken = explore(cluster).properties.find(({ name }) => name === 'Agreement');
 * const [header, ...events] = traceOfRun(cluster, broken!.run!);
 * for await (const trace of readTraces(writeTrace(header, events), 'run.ndjson')) {
 *   check(trace).verdict; // => 'unsafe'
 * }
 * ```
 */
export function check(trace: Trace, options: CheckOptions = {}): CheckResult {
  expectArguments('check', { trace: [trace, aTrace], options: [options, someOptions] });
  mustBeSound(trace);
  return told(checkTrace(trace, 'log', given(options)));
}

/**
 * Checks traces as `paxcheck check` does: those with an order each by itself, then logs of single nodes (`"order": "per-node"`) together,
 * one result for each run that they are of. Throws TraceError if they do not fit together.
 *
 * ```ts
 * import type { Trace, TraceHeader } from 'paxcheck';
 * import { checkAll, readTraces, writeTrace } from 'paxcheck';
 *
 * const header: TraceHeader = {
 *   format: 'paxos-trace', version: '1.0', profile: 'synod', nodes: [{ id: 'a1', roles: ['acceptor'] }, { id: 'a2', roles: ['acceptor'] }],
 *   quorums: { kind: 'flexible', phase1: 2, phase2: 1 }, ballots: { kind: 'integer' }, order: 'per-node', complete: ['promise', 'accepted'],
 *   durable: 'before-send', source: { implementation: 'mine' },
 * };
 * const logs: Trace[] = [];
 * for (const at of ['a1', 'a2']) {
 *   // Each votes for a value of its own, in the same ballot.
 *   const log = writeTrace(header, [{ at, i: 0, kind: 'promise', ballot: 1, votes: [] }, { at, i: 1, kind: 'accepted', ballot: 1, value: at }]);
 *   for await (const trace of readTraces(log, `${at}.ndjson`)) logs.push(trace);
 * }
 * const results = await checkAll(logs);
 * results.map(({ verdict }) => verdict); // => ['unsafe']
 * ```
 */
export async function checkAll(
  traces: readonly Trace[],
  options: CheckOptions = {},
): Promise<CheckResult[]> {
  expectArguments('checkAll', {
    traces: [traces, listOf(aTrace)],
    options: [options, someOptions],
  });
  traces.forEach(mustBeSound);
  const isPart = ({ header }: Trace): boolean => header.order === 'per-node';
  const results = traces
    .filter((trace) => !isPart(trace))
    .map((trace) => checkTrace(trace, 'log', given(options)));
  for (const run of groupParts(traces.filter(isPart))) {
    results.push(await checkNodeLogs(heldLogs(run), 'log', given(options)));
  }
  return results.map(told);
}

/**
 * Checks events while they happen, for a test of your own implementation in the same process. What a header says has defaults: one decision, majorities,
 * integer ballots, everything durable, nothing complete.
 *
 * ```ts
 * import { createChecker } from 'paxcheck';
 *
 * const checker = createChecker({ nodes: [{ id: 'a1', roles: ['acceptor'] }], complete: ['promise', 'accepted'] });
 * checker.add({ at: 'a1', kind: 'promise', ballot: 2, votes: [] }); // => []
 * const [wrong] = checker.add({ at: 'a1', kind: 'accepted', ballot: 1, value: 'x' });
 * wrong!.rule; // => 'promise-kept'
 * ```
 */
export function createChecker(header: CheckerHeader, options: CheckOptions = {}): Checker {
  expectArguments('createChecker', {
    header: [
      header,
      want('a header, such as { nodes: [{ id: "a1", roles: ["acceptor"] }] }', isObject),
    ],
    options: [options, someOptions],
  });
  const { add, result } = checkerFor(given(header), given(options));
  return { add, result: () => told(result()) };
}

/**
 * What came of a check, for people: the verdict, then for each broken rule where, what was expected, and what it can cost.
 *
 * ```ts
 * import { createChecker, describeCheck } from 'paxcheck';
 *
 * const checker = createChecker({ nodes: [{ id: 'a1', roles: ['acceptor'] }] });
 * checker.add({ at: 'a1', kind: 'promise', ballot: 2, votes: [] });
 * checker.add({ at: 'a1', kind: 'accepted', ballot: 1, value: 'x' });
 * describeCheck(checker.result())[1]; // => 'events:2: wrong: promise-kept at a1'
 * ```
 */
export function describeCheck(result: CheckResult, options: CheckTextOptions = {}): string[] {
  expectArguments('describeCheck', {
    result: [result, aResult],
    options: [options, releasedOptionsOf({ verbose: aFlag, paint: aFunction, width: aLimit })],
  });
  return reportLines(result, given(options));
}

/** The object that `paxcheck check --json` prints for each trace; spec/json.md, has all of its fields. */
export interface CheckJson {
  readonly format: 'paxcheck-verdict';
  readonly version: 1;
  readonly file: string;
  readonly line: number;
  readonly verdict: Verdict;
  readonly statement: string;
  readonly [field: string]: unknown;
}

/** What the command knows, and a result does not: `paxcheck merge` wants both. */
export interface CheckJsonAbout {
  /** The version of paxcheck. */
  readonly checker: string;
  /** Of the bytes of the trace. */
  readonly sha256: string;
}

/**
 * What came of a check, for programs: as `paxcheck check --json` prints it.
 *
 * ```ts
 * import { checkJson, createChecker } from 'paxcheck';
 *
 * const checker = createChecker({ nodes: [{ id: 'a1', roles: ['acceptor'] }] });
 * checker.add({ at: 'a1', kind: 'promise', ballot: 2, votes: [] });
 * checker.add({ at: 'a1', kind: 'accepted', ballot: 1, value: 'x' });
 * const { format, verdict, first } = checkJson(checker.result());
 * [format, verdict, first]; // => ['paxcheck-verdict', 'unsafe', { line: 2, rule: 'promise-kept' }]
 * ```
 */
export function checkJson(result: CheckResult, about?: CheckJsonAbout): CheckJson {
  expectArguments('checkJson', {
    result: [result, aResult],
    about: [about ?? { checker: '', sha256: '' }, withFields({ checker: aText, sha256: aText })],
  });
  return reportJson(result, about) as CheckJson;
}

/**
 * The few events of a run that are needed to break the same rule in the same line; null if no line breaks one. Takes a trace, or the logs of
 * all nodes of one run.
 *
 * ```ts
 * import { createChecker, shrink } from 'paxcheck';
 *
 * const checker = createChecker({ nodes: [{ id: 'a1', roles: ['acceptor'] }], complete: ['promise', 'accepted'] });
 * for (const ballot of [1, 2, 3]) checker.add({ at: 'a1', kind: 'promise', ballot, votes: [] });
 * checker.add({ at: 'a1', kind: 'accepted', ballot: 1, value: 'x' });
 * const small = await shrink(checker.result().trace);
 * small!.events.map(({ kind }) => kind); // => ['promise', 'accepted']
 * ```
 */
export async function shrink(run: Trace | readonly Trace[]): Promise<Shrunk | null> {
  const traces = Array.isArray(run) ? (run as readonly Trace[]) : [run as Trace];
  expectArguments('shrink', { run: [traces, listOf(aTrace, 1)] });
  if (traces.length > 1 && traces.some(({ header }) => header.order === 'total'))
    throw new ArgumentError(
      'shrink: run',
      'one trace, or the logs of single nodes',
      `${traces.length} traces, one of which has all nodes in it`,
      'call it for each trace',
    );
  traces.forEach(mustBeSound);
  return shrinkTrace((await inOneOrder(traces as readonly [Trace, ...Trace[]])).trace);
}
