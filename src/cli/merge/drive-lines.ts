/** Parses the output of `paxcheck drive --role cluster --json --shard i/n`. */

import { hasFields } from '../../base/objects.js';
import { type Shard, parseShard } from '../../base/shard.js';
import { type ClusterReport, NO_COVERAGE } from '../../drive/drive.js';
import { type SourcePosition, traceError } from '../../trace/parse/errors.js';
import type { JsonObject } from '../../trace/parse/parse.js';
import { isBoolean, isCount, isList, isShard, isVerdict, fieldReader } from './fields.js';

export interface ShardResult {
  readonly file: string;
  readonly shard: Shard;
  readonly report: ClusterReport & Required<Pick<ClusterReport, 'shard'>>;
  /** The adapter's error, if one ended the job after it had found something. */
  readonly message?: string;
  readonly isInterrupted: boolean;
}

/** A job whose adapter failed. */
export interface FailedJob {
  readonly file: string;
  readonly message: string;
}

type Test = (value: unknown) => boolean;

const isString: Test = (value) => typeof value === 'string';
const isCounts: Test = (value) => hasFields(value) && Object.values(value).every(isCount);
const isFlags: Test = (value) => hasFields(value) && Object.values(value).every(isBoolean);
const listOf =
  (test: Test): Test =>
  (value) =>
    isList(value) && value.every(test);
const objectWith =
  (tests: Readonly<Record<string, Test>>): Test =>
  (value) =>
    hasFields(value) && Object.entries(tests).every(([name, test]) => test(value[name]));

const optional =
  (test: Test): Test =>
  (value) =>
    value === undefined || test(value);

const isCoverage: Test = (value) =>
  hasFields(value) &&
  (value.requiredKinds === undefined || isFlags(value.requiredKinds)) &&
  (value.simulatedByKind === undefined ||
    objectWith({ runs: isCounts, withLeader: isCounts, evidence: isCounts })(
      value.simulatedByKind,
    )) &&
  Object.entries(NO_COVERAGE).every(([name, zero]) =>
    hasFields(zero) ? isCounts(value[name]) : isCount(value[name]) || value[name] === zero,
  );

/** The fields that merging reads, each with its test and its description for errors. */
const FIELDS: Readonly<Record<string, readonly [Test, string]>> = {
  shard: [
    objectWith({ name: isShard, options: isCounts, knownFailures: optional(listOf(isString)) }),
    'a shard and its options',
  ],
  implementation: [objectWith({ name: isString }), 'an object with a name'],
  verdict: [isVerdict, 'a verdict'],
  tested: [isBoolean, 'true or false'],
  summary: [isString, 'a string'],
  findings: [listOf(objectWith({ rule: isString })), 'a list of findings'],
  rules: [listOf(objectWith({ id: isString, exercised: isCount })), 'a list of rules'],
  reached: [isCoverage, 'the counters of the search'],
  assumptions: [listOf(isString), 'a list of strings'],
  caveats: [optional(listOf(isString)), 'a list of strings'],
  gaps: [optional(listOf(isString)), 'a list of strings'],
  shortfall: [optional(isString), 'a string'],
  notChecked: [listOf(isString), 'a list of strings'],
};

/** Throws TraceError. */
export function parseDriveLine(
  data: JsonObject,
  sourcePosition: Required<SourcePosition>,
): ShardResult | FailedJob {
  const { file } = sourcePosition;
  const failedJob = hasFields(data.error)
    ? { file, message: String(data.error.message).split('\n')[0]! }
    : undefined;
  if (failedJob !== undefined && data.shard === undefined) return failedJob;
  if (data.shard === undefined)
    throw traceError(
      'MISSING_FIELD',
      { ...sourcePosition, field: 'shard' },
      {
        expected: 'the report of one shard',
        got: 'a report without a shard',
        hint: 'run each job with "paxcheck drive --role cluster --json --shard i/n"',
      },
    );
  const field = fieldReader(data, sourcePosition);
  for (const [name, [test, expected]] of Object.entries(FIELDS))
    field(name, (value): value is unknown => test(value), expected);
  const report = data as unknown as ShardResult['report'];
  return {
    ...failedJob,
    file,
    shard: parseShard(report.shard.name)!,
    report,
    isInterrupted: data.interrupted !== undefined,
  };
}
