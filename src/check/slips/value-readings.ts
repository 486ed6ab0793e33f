/** Readings of a value that no client proposed. */

import type { TracedEvent } from '../../trace/trace.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import { canonicalJson } from '../../trace/wire/values.js';
import { showValue } from '../clients/violation.js';
import {
  type FailedRun,
  type Reading,
  eventsOfKind,
  placeOfDeclarations,
  rewriteEvents,
} from './reading.js';

const entriesOf = (run: FailedRun) =>
  eventsOfKind(run, 'accept', 'accepted', 'chosen', 'decided', 'applied');

const requestsOf = (run: FailedRun): Set<string> =>
  new Set(eventsOfKind(run, 'propose').map(({ value }) => canonicalJson(value ?? null)));

/** Lists the first event with each value that neither a request nor a declaration accounts for. */
function strayEntries(run: FailedRun): ReturnType<typeof entriesOf> {
  if (run.cause.rule !== 'validity' || traceProfileOf(run.header).hasMutableValue) return [];
  const known = requestsOf(run);
  if (run.header.noop !== undefined) known.add(canonicalJson(run.header.noop));
  const entries = entriesOf(run).filter(({ value }) => value !== undefined);
  for (const entry of entries) if ('ops' in entry) known.add(canonicalJson(entry.value));
  return entries.filter(({ value }) => {
    const key = canonicalJson(value);
    const isNew = !known.has(key);
    known.add(key);
    return isNew;
  });
}

const SEPARATORS = /[\s,;:|+"[\]{}]+/;

function holdsRequest(value: unknown, requests: ReadonlySet<string>): boolean {
  if (requests.has(canonicalJson(value))) return true;
  if (typeof value === 'string')
    return value.split(SEPARATORS).some((word) => requests.has(canonicalJson(word)));
  return Object.values(value ?? {}).some((part) => holdsRequest(part, requests));
}

export const isEmpty = (value: unknown): boolean =>
  !value || (typeof value === 'object' && Object.values(value).every(isEmpty));

function withProposals(run: FailedRun, entries: ReturnType<typeof entriesOf>): TracedEvent[] {
  const values = new Map(entries.map((entry) => [entry as object, entry.value!]));
  return rewriteEvents(run, (event) =>
    values.has(event)
      ? [{ at: event.at, kind: 'propose', value: values.get(event)! }, event]
      : event,
  );
}

export function undeclaredNoop(run: FailedRun): Reading | undefined {
  const { header } = run;
  if (!traceProfileOf(header).hasSlots || header.noop !== undefined) return undefined;
  // Where commands are verbatim, an empty value is more likely a damaged one.
  const noop = strayEntries(run).find(
    ({ value }) =>
      /no[-_ ]?o?p/i.test(canonicalJson(value)) || (!header.verbatim && isEmpty(value)),
  )?.value;
  if (noop === undefined) return undefined;
  return {
    header: { ...header, noop },
    condition: `${showValue(noop)} is a no-op, and never takes the place of a client's value`,
    remedy: `declare it as "noop" in ${placeOfDeclarations(run)}`,
  };
}

export function undeclaredBatch(run: FailedRun): Reading | undefined {
  if (run.header.verbatim) return undefined;
  const requests = requestsOf(run);
  const batches = strayEntries(run).filter(
    ({ value }) => !isEmpty(value) && [value].flat().every((item) => holdsRequest(item, requests)),
  );
  if (batches.length === 0) return undefined;
  const source = run.adapter?.terms.enable('requests') ?? 'give each propose event an "op"';
  const report = 'first report it as {"kind":"propose","value":...}';
  return {
    events: withProposals(run, batches),
    condition: `${showValue(batches[0]!.value)} is a batch or wrapper that keeps the clients' values intact`,
    remedy:
      traceProfileOf(run.header).hasSlots && run.adapter?.terms.isProgram !== true
        ? `${source}, and list the requests' ids as "ops" in accept and decided events (or, if it holds the values as plain JSON, ${report})`
        : report,
  };
}

export function ownValue(run: FailedRun): Reading | undefined {
  const { header } = run;
  if (header.verbatim) return undefined;
  const requests = requestsOf(run);
  const entries = strayEntries(run).filter(
    ({ value }) => !isEmpty(value) && !holdsRequest(value, requests),
  );
  if (entries.length === 0) return undefined;
  const mayBeNoop = traceProfileOf(header).hasSlots && header.noop === undefined;
  return {
    events: withProposals(run, entries),
    condition: `the node makes up ${showValue(entries[0]!.value)} by design, like its name in an election, and it is no damaged request`,
    remedy:
      'report it as {"kind":"propose","value":...} when the node gets the request or makes the value up' +
      (mayBeNoop
        ? `, or declare it as "noop" in ${placeOfDeclarations(run)} if it only fills a slot`
        : ''),
  };
}
