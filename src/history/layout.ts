/** Decides whether the values in a history include a key and a version. */

import { traceError } from '../trace/parse/errors.js';
import { showJson } from '../trace/parse/show.js';
import { type HistoryOptions, LAYOUT_NAMES } from './options.js';
import { type Call, type HistoryStep, isEqual, isFlatCas, isPair } from './step.js';

export interface Layout {
  /** True if entries name their register in a field, such as `:key`. */
  readonly hasKeyField: boolean;
  /** True if each value is `[key value]`. */
  readonly isKeyed: boolean;
  /** True if each value, apart from its key, is `[version value]`. */
  readonly isVersioned: boolean;
}

export const LAYOUT_HINT = `If the values have another layout, pass --history-layout with one of: ${LAYOUT_NAMES.join(', ')}.`;

/** Throws a TraceError if no layout is stated and the values can be read in two ways. */
export function layoutOf(
  allCalls: readonly Call[],
  file: string,
  statedLayout: HistoryOptions['historyLayout'],
): Layout {
  const calls = allCalls.filter(({ invocation }) => invocation.f !== 'txn');
  const hasKeyField = calls.some(
    ({ invocation, completion }) => (invocation.key ?? completion?.key ?? null) !== null,
  );
  if (statedLayout !== undefined)
    return {
      hasKeyField,
      isKeyed: statedLayout.includes('key'),
      isVersioned: statedLayout.includes('version'),
    };
  if (hasVersions(calls, (value) => value))
    return { hasKeyField, isKeyed: false, isVersioned: true };
  if (hasVersions(calls, (value) => (isPair(value) ? value[1] : undefined)))
    return { hasKeyField, isKeyed: true, isVersioned: true };
  const isKeyed = calls.some(showsKey);
  if (!isKeyed && !hasKeyField) {
    assertNoAmbiguousPairs(calls, file);
    assertNoReadArguments(calls, file);
  }
  return { hasKeyField, isKeyed, isVersioned: false };
}

/**
 * A client learns the version only from the reply. So updates are invoked with `[nil argument]`,
 * and either a reply fills in the version or a read is invoked with `[nil nil]`.
 */
function hasVersions(calls: readonly Call[], withoutKey: (value: unknown) => unknown): boolean {
  const lacksVersion = (value: unknown): boolean => isPair(value) && value[0] === null;
  const showsVersion = ({ invocation, completion }: Call): boolean => {
    const reply = withoutKey(completion?.value);
    return invocation.f === 'read'
      ? isEqual(withoutKey(invocation.value), [null, null])
      : isPair(reply) && Number.isInteger(reply[0]);
  };
  return (
    calls.every(
      ({ invocation }) => invocation.f === 'read' || lacksVersion(withoutKey(invocation.value)),
    ) && calls.some(showsVersion)
  );
}

/** Recognises a read of `[key nil]`, and a cas of `[key [expected new]]` or `[key expected new]`. */
function showsKey({ invocation: { f, value } }: Call): boolean {
  if (f === 'cas' && isFlatCas(value)) return true;
  if (!isPair(value) || value[0] === null) return false;
  if (f === 'read') return value[1] === null || isEqual(value[1], [null, null]);
  return f === 'cas' && isPair(value[1]) && !isPair(value[0]);
}

/**
 * Throws if every value is a pair, and the pairs differ in their first element. They may then be
 * the values of one register, or the keys and values of several.
 */
function assertNoAmbiguousPairs(calls: readonly Call[], file: string): void {
  const hasRead = calls.some(({ invocation }) => invocation.f === 'read');
  let firstPair: readonly [unknown, unknown] | undefined;
  let otherStep: HistoryStep | undefined;
  for (const { invocation, completion } of calls) {
    const isRead = invocation.f === 'read';
    if (isRead && completion?.type !== 'ok') continue;
    const step = isRead ? completion! : invocation;
    if (!isPair(step.value)) return;
    if (step.f === 'cas' && (hasRead || !isPair(step.value[1]))) return;
    firstPair ??= step.value;
    if (!isEqual(step.value[0], firstPair[0])) otherStep ??= step;
  }
  if (otherStep === undefined) return;
  throw traceError(
    'BAD_VALUE',
    { file, line: otherStep.line },
    {
      expected:
        'a history that shows whether its values include a key, as a read of [key nil] does',
      got: `only pairs, such as ${showJson(firstPair)} and ${showJson(otherStep.value)}`,
      hint:
        'Pass --history-layout key-value if each pair is [key value], --history-layout version-value ' +
        'if it is [version value], or --history-layout value if one register holds the pairs.',
    },
  );
}

/**
 * Throws if the arguments of reads may name registers: they differ, or one is a map or the first
 * element of a written pair. An argument that equals the result is none: Knossos copies results
 * into invocations.
 */
function assertNoReadArguments(calls: readonly Call[], file: string): void {
  const reads = calls
    .filter(
      ({ invocation: { f, value }, completion }) =>
        f === 'read' &&
        value !== null &&
        completion?.type === 'ok' &&
        !isEqual(value, completion.value),
    )
    .map(({ invocation }) => invocation);
  const [firstRead] = reads;
  if (firstRead === undefined) return;
  const looksLikeKey =
    (typeof firstRead.value === 'object' && !Array.isArray(firstRead.value)) ||
    calls.some(
      ({ invocation: { f, value } }) =>
        f === 'write' && isPair(value) && isEqual(value[0], firstRead.value),
    );
  const otherRead = reads.find(({ value }) => !isEqual(value, firstRead.value));
  if (otherRead === undefined && !looksLikeKey) return;
  throw traceError(
    'BAD_VALUE',
    { file, line: (otherRead ?? firstRead).line },
    {
      expected: 'reads that are invoked with nil or [key nil]',
      got:
        otherRead === undefined
          ? `a read of ${showJson(firstRead.value)}`
          : `reads of ${showJson(firstRead.value)} and ${showJson(otherRead.value)}`,
      hint: 'If these name registers, move them to a field :key. If there is only one register, pass --history-layout value.',
    },
  );
}
