/** What a user who knows the whole run does on reading each remedy. */

import { check } from '../../../src/index.js';
import { traceIn } from '../../../src/testing/stored.nodejs.js';
import type { ConfigureEvent } from '../../../src/trace/wire/wire.js';
import { type Case, textOf } from './cases.js';
import { type Erasure, erase, firstWholeSlot, removesLine } from './erasures.js';
import { isDecision, lastSlotOf, withSince } from './run.js';

/**
 * `untrue` if the remedy states a condition that the run does not meet, or asks for more than the
 * run has. The same case if the input is already as the remedy asks.
 */
type Action = (testCase: Case, match: RegExpExecArray) => Case | 'untrue';

function restore(testCase: Case, isRestored: (erasure: Erasure) => boolean): Case {
  const erasures = testCase.erasures.filter((erasure) => !isRestored(erasure));
  return erasures.length === testCase.erasures.length ? testCase : { ...testCase, erasures };
}

const restoreTypes = (testCase: Case, ...types: Erasure['type'][]): Case =>
  restore(testCase, ({ type }) => types.includes(type));

const restoreFields = (testCase: Case, ...fields: string[]): Case =>
  restore(
    testCase,
    (erasure) =>
      erasure.type === 'field' &&
      fields.some((field) => erasure.field === field || erasure.field.startsWith(`${field}.`)),
  );

const startsLate = ({ run, erasures }: Case): boolean =>
  erasures.some(
    (erasure) =>
      erasure.type === 'prefix' &&
      run.events.some((event, line) => removesLine(erasure, event, line)),
  );

const declareSince = (testCase: Case, since: number): Case =>
  testCase.run.header.since === since
    ? testCase
    : { ...testCase, run: withSince(testCase.run, since) };

const wordsOf = (list: string): string[] => list.split(/, | and /);

const logKinds: Action = (testCase, [, list]) => {
  const { header, events } = testCase.run;
  const kinds = wordsOf(list!);
  if (
    kinds.some(
      (kind) => !header.complete?.includes(kind) && !events.some((event) => event.kind === kind),
    )
  )
    return 'untrue';
  const restored = restore(
    testCase,
    (erasure) => erasure.type === 'kind' && kinds.includes(erasure.kind),
  );
  const complete = [...new Set([...(header.complete ?? []), ...kinds])];
  if (complete.length === header.complete?.length) return restored;
  return { ...restored, run: { header: { ...header, complete }, events } };
};

const logFields: Action = (testCase, [, list]) => {
  const fields = [...list!.matchAll(/"(\w+)" of (\w+)/g)];
  const isGenerated = fields.every(([, field, kind]) =>
    testCase.run.events.some((event) => event.kind === kind && Object.hasOwn(event, field!)),
  );
  return isGenerated ? restoreFields(testCase, ...fields.map(([, field]) => field!)) : 'untrue';
};

const supplyNodes: Action = (testCase, [, list]) => {
  const nodes = wordsOf(list!);
  const hasNodes = ({ run, erasures }: Case): boolean => {
    const { events } = erase(run, erasures);
    return nodes.every((node) => events.some(({ at }) => at === node));
  };
  const supplied = restore(
    testCase,
    (erasure) => 'node' in erasure && nodes.includes(erasure.node),
  );
  return hasNodes(supplied) ? supplied : 'untrue';
};

const coverKinds: Action = (testCase, [, list]) =>
  wordsOf(list!).every((kind) => testCase.run.events.some((event) => event.kind === kind))
    ? restoreTypes(testCase, 'prefix', 'suffix', 'lost', 'lossy', 'node')
    : 'untrue';

const keepLogging: Action = (testCase, [, slotCount]) => {
  const { run, erasures } = testCase;
  const lastLogged = Math.max(
    firstWholeSlot(run, erasures),
    ...erase(run, erasures).events.map(lastSlotOf),
  );
  const lastDecided = Math.max(...run.events.filter(isDecision).map(lastSlotOf));
  const longer = restoreTypes(testCase, 'suffix');
  return longer !== testCase && lastDecided - lastLogged >= Number(slotCount) ? longer : 'untrue';
};

const withHeaderFields = (testCase: Case, fields: object): Case => ({
  ...testCase,
  run: { ...testCase.run, header: { ...testCase.run.header, version: '1.7', ...fields } },
});

const declareConfiguration: Action = (testCase) => {
  const { run, erasures } = testCase;
  const since = Math.max(2, run.header.since ?? firstWholeSlot(run, erasures));
  const change = (run.events as readonly Partial<ConfigureEvent>[])
    .filter(({ kind, pending, from }) => kind === 'configure' && !pending && Number(from) < since)
    .sort((a, b) => Number(a.from) - Number(b.from))
    .at(-1);
  if (!startsLate(testCase) || change === undefined) return 'untrue';
  const { members, outgoing = [], from } = change;
  return withHeaderFields(testCase, { since, configuration: { members, outgoing, from } });
};

/** The design is textbook Paxos if the whole run needs no exception. */
const forbidExceptions: Action = (testCase) => {
  const { evidence } = check(traceIn(textOf(withSince(testCase.run, 0))));
  return evidence!.assumptions.some(({ kind }) => kind === 'exception')
    ? 'untrue'
    : withHeaderFields(testCase, { version: '1.10', exceptions: [] });
};

const ACTIONS: readonly (readonly [RegExp, Action])[] = [
  [
    /^if logging began with the run, declare "since": 0/,
    (testCase) => (startsLate(testCase) ? 'untrue' : declareSince(testCase, 0)),
  ],
  [
    /^if earlier log files still exist, supply them/,
    // Logging then began with the run, so the remedy also asks for `since: 0`.
    (testCase) =>
      startsLate(testCase) ? declareSince(restoreTypes(testCase, 'prefix'), 0) : 'untrue',
  ],
  [/give the last membership change below "since"/, declareConfiguration],
  [
    /, write ("(?:since|configuration)": .*\})/,
    (testCase, [, fields]) => withHeaderFields(testCase, JSON.parse(`{${fields!}}`) as object),
  ],
  // An erased prefix cannot spare single lines, so multi's configurations.test.ts follows this one.
  [/^keep the first header of the run/, () => 'untrue'],
  // This remedy is for a declaration that is too low, and the generated ones are right.
  [/^read that line, which may show a real fault/, () => 'untrue'],
  [
    /^set "since" to the first slot above all .*\(at least (\d+)\)/,
    (testCase, [, lowest]) =>
      startsLate(testCase)
        ? declareSince(
            testCase,
            Math.max(Number(lowest), firstWholeSlot(testCase.run, testCase.erasures)),
          )
        : 'untrue',
  ],
  [/^keep logging for (\d+) more/, keepLogging],
  [
    /^if .+ every event of the whole run, pass --strict/,
    (testCase) => {
      const { run, erasures } = testCase;
      const isWhole = erase(run, erasures).events.length === run.events.length;
      return isWhole ? { ...testCase, isStrict: true } : 'untrue';
    },
  ],
  [
    /^copy the log files while the cluster is idle, and set "events"/,
    (testCase) => ({ ...restoreTypes(testCase, 'suffix'), isCounted: true, hasFilePerNode: true }),
  ],
  [
    /^copy the log files while the cluster is idle$/,
    (testCase) => ({ ...restoreTypes(testCase, 'suffix') }),
  ],
  [/^if this is not your design, forbid it with "exceptions": \[\]/, forbidExceptions],
  [/^supply the log files? of ([^.]+)/, supplyNodes],
  [/^supply every node's log file from a period with (.+) events/, coverKinds],
  [/^supply the missing lines/, (testCase) => restoreTypes(testCase, 'lost')],
  [/^turn off sampling/, (testCase) => restoreTypes(testCase, 'lossy')],
  [/^log every (.+) event, and list each logged kind/, logKinds],
  [/^log (.+) events in full/, logFields],
  [
    /^log "value" in every .*, and "votes"/,
    (testCase) => restoreFields(testCase, 'value', 'votes'),
  ],
  [/^log "votes" in every promise/, (testCase) => restoreFields(testCase, 'votes')],
  [/^log "value" in every proposal/, (testCase) => restoreFields(testCase, 'value', 'votes.value')],
  [/^log each proposal's "value"/, (testCase) => restoreFields(testCase, 'value')],
  [
    /^log every promise and vote with all its fields/,
    (testCase) => restoreTypes(testCase, 'field', 'kind'),
  ],
  [/^list the requests of each value in "ops"/, (testCase) => restoreFields(testCase, 'ops')],
  [
    /^log all nodes to one file/,
    (testCase) => {
      if (testCase.order === 'total') return testCase;
      // One file starts and ends at the same instant for all nodes.
      const erasures = testCase.erasures.flatMap((erasure): Erasure[] => {
        if (erasure.type === 'prefix' || erasure.type === 'suffix')
          return [{ type: erasure.type, line: erasure.line }];
        return erasure.type === 'node' ? [] : [erasure];
      });
      return { ...testCase, erasures, order: 'total', hasFilePerNode: false };
    },
  ],
  [
    /^declare "order": "per-node"/,
    (testCase) => (testCase.order === 'per-node' ? testCase : { ...testCase, order: 'per-node' }),
  ],
  // The generated runs have neither of these defects.
  [/^if votes have "upto"|^check that the files come from one run/, () => 'untrue'],
  // These remedies buy more search, and promise no result.
  [/--limit|^check a shorter part|^record a history with fewer|^resolve the other/, () => 'untrue'],
];

/** Follows one alternative of a remedy. A remedy without an action is untested, which is an error. */
export function follow(testCase: Case, remedy: string): ReturnType<Action> {
  for (const [pattern, action] of ACTIONS) {
    const match = pattern.exec(remedy);
    if (match !== null) return action(testCase, match);
  }
  throw new Error(`no action for the remedy: ${remedy}`);
}
