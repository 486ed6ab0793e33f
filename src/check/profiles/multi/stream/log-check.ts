/** A log of many decisions as a whole: what is wrong in which slots, and why. */
import type { Verdict } from '../../../../../model/rules/rules.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import type { Exercised } from '../../../rules/context.js';
import { acceptorsOf, compile } from '../../../rules/compile.js';
import { GRAVITY } from '../../../diagnosis/cost.js';
import { findingsIn } from '../../../diagnosis/contradiction.js';
import { doubted, withClaims } from '../../../decision/claims.js';
import { checkDecision } from '../../../decision/decision.js';
import type { Dispute } from '../configurations/disputes.js';
import { apart } from '../configurations/disputes.js';
import type { Finding } from '../../../rules/finding.js';
import { isSerious } from '../../../rules/finding.js';
import type { LogOptions, Suspicion } from '../slots/limits.js';
import { LogChecker } from './log.js';
import type { SlotTrace } from '../slots/slot-traces.js';
import { LogProjector } from '../slots/slot-traces.js';
import { ELECTION_RULES } from '../slots/elections.js';
import type { CheckOptions, CheckResult, LogCounts } from '../../../analysis/result.js';
import { isTested, MAX_ERRORS, newExplorations, notTestedOf } from '../../../analysis/result.js';
import { lackingIn, unloggedOf } from '../../../rules/unlogged.js';
import { SlotSearch } from './hidden-slots.js';

/** What is known of a log when all of its lines have been read once. */
export interface LogPass {
  readonly log: LogChecker;
  readonly exercised: Exercised;
  /** The slots whose lines must be looked at again to say what is wrong. */
  readonly wrong: readonly number[];
  /** Those, and others that may hide something. */
  readonly looked: readonly number[];
  readonly searched: ReadonlySet<number>;
}

/** So many slots are looked into, the first that are wrong; and so many of those in which nothing is wrong that matters for safety. */
const MAX_WRONG = 50;
const MAX_DEVIANT = 10;

/** Ends the first reading. */
export function endPass(log: LogChecker): LogPass {
  const exercised = log.end();
  const byLine = [...log.suspicions.values()].sort((one, other) => one.line - other.line);
  const serious = byLine.filter(({ isSerious }) => isSerious).slice(0, MAX_WRONG);
  // What is wrong in one line is wrong in many slots, if the line is of many.
  const others = [
    ...new Map(
      byLine
        .filter(({ isSerious }) => !isSerious)
        .reverse()
        .map((each): [string, Suspicion] => [`${each.line} ${each.rule}`, each]),
    ).values(),
  ]
    .reverse()
    .slice(0, MAX_DEVIANT);
  const wrong = [...serious, ...others].map(({ slot }) => slot);
  const searched = new Set(serious.length > 0 ? [] : log.hidden.slotsAmong(log.events));
  return { log, exercised, wrong, searched, looked: [...new Set([...wrong, ...searched])] };
}

/** The verdict of a log, with what the lines of its wrong slots say. */
export function logResult(
  { log, exercised, wrong, looked, searched }: LogPass,
  about: Omit<Trace, 'events'>,
  slots: readonly SlotTrace[],
  options: CheckOptions = {},
): CheckResult {
  const { maxErrors = MAX_ERRORS, explorations = newExplorations() } = options;
  // Quorums that do not meet are wrong whatever else was logged.
  const results = [checkDecision(logAlone(about), { ...options, explorations })];
  const search = new SlotSearch(options.maxSteps);
  const disputes: Settled[] = [];
  for (const dispute of log.configurations.disputes) {
    disputes.push(settled(dispute, about, { ...options, explorations }));
    if (disputes.at(-1)!.verdict === 'unsafe') explorations.left = 0;
  }
  for (const slot of slots) {
    // Where one slot can cost agreement, nothing depends on the others.
    if (results.at(-1)!.verdict === 'unsafe') explorations.left = 0;
    const decision = checkDecision(slot.trace, { ...options, explorations });
    results.push(
      inSlot(
        slot,
        doubted(searched.has(slot.slot) ? search.in(slot, decision, explorations) : decision),
      ),
    );
  }
  const findings = distinct([
    ...ofLog(log, disputes),
    ...results.flatMap((result) => result.findings.filter(isOfSlot)),
  ]);
  const serious = findings.filter(isSerious);
  const first = serious[0] ?? findings.find(({ severity }) => severity === 'deviation');
  const consequence = [...disputes, ...results]
    .flatMap((result) => result.consequence ?? [])
    .sort((one, other) => GRAVITY[other.consequence.kind] - GRAVITY[one.consequence.kind])[0];
  const told = new Set([
    ...serious.slice(0, maxErrors),
    ...(consequence === undefined ? [] : [consequence.finding]),
  ]);
  const tested = isTested(exercised);
  const counts = countsOf(log, wrong, searched.size);
  const { explanation } = search;
  const isContradicted = explanation?.outcome === 'none';
  const all = {
    ...exercised,
    'quorums-intersect': 1,
    ...(isContradicted && first !== undefined && { [first.rule]: exercised[first.rule]! + 1 }),
  };
  const notTested = notTestedOf(all);
  const isWrong = (at: number): boolean => results[at + 1]!.findings.some(isOfSlot);
  const since =
    counts.unexplored > 0
      ? undefined
      : log.beginnings.since(
          about.header,
          findings,
          slots.filter((_, at) => isWrong(at)),
        );
  const result: CheckResult = {
    trace: logAlone(about),
    events: log.events,
    verdict: verdictOf(
      log,
      slots,
      results,
      disputes,
      first,
      counts,
      tested || isContradicted,
      looked.length,
    ),
    findings: findings.filter(
      (finding) =>
        told.has(finding) ||
        (!isSerious(finding) &&
          (first === undefined || finding.line <= first.line || !isSerious(first))),
    ),
    first,
    consequence,
    tested: tested || isContradicted,
    exercised: all,
    notTested,
    lacking: lackingIn(about.header, log.kinds, notTested),
    lost: log.lost,
    unlogged: unloggedOf(about.header, log.kinds),
    unexplained: new Map(),
    log: counts,
    ...(since !== undefined && { since }),
    ...(log.hidden.sizes.areAll && { bySize: true }),
    ...(explanation !== undefined && { explanation }),
    slots: new Map(slots.map(({ slot, trace }) => [slot, trace])),
  };
  const claim = (some: CheckResult): CheckResult =>
    withClaims(some, log.untold, [
      { supposed: { values: log.supposed.size > 0, promises: log.hidesPromises, isOpen: false } },
      ...slots.map(({ trace }) => trace),
    ]);
  const left = results.slice(1).filter((_, at) => isWrong(at));
  if (left.length === 0 || counts.unexplored > 0) return claim(result);
  const others = [results[0]!, ...results.slice(1).filter((_, at) => !isWrong(at))];
  const apart = {
    verdict: verdictOf(log, [], others, disputes, undefined, counts, true, 0),
    exercised: exercisedBesides(
      result,
      left,
      slots.reduce((sum, { untold = 0 }) => sum + untold, 0),
    ),
  };
  return {
    ...claim(result),
    apart,
    ...(since !== undefined && { begun: claim(withoutSlots(result, apart, left.length)) }),
  };
}

/** What these slots put to the test does not count, nor do lines that they were not told: at most so many. */
function exercisedBesides(
  { exercised }: CheckResult,
  left: readonly CheckResult[],
  untold: number,
): Exercised {
  const timesIn = (rule: string): number =>
    rule === 'quorums-intersect'
      ? 0
      : left.reduce(
          (sum, each) => sum + each.exercised[rule]!,
          ELECTION_RULES.has(rule) ? untold : 0,
        );
  return Object.fromEntries(
    Object.entries(exercised).map(([rule, times]) => [rule, Math.max(0, times - timesIn(rule))]),
  );
}

function withoutSlots(
  result: CheckResult,
  { verdict, exercised }: NonNullable<CheckResult['apart']>,
  left: number,
): CheckResult {
  const tested = isTested(exercised);
  const counts = result.log!;
  return {
    ...result,
    exercised,
    tested,
    verdict: verdict === 'conforms' && !tested ? 'inconclusive' : verdict,
    notTested: notTestedOf(exercised),
    findings: result.findings.filter(({ severity }) => severity === 'warning'),
    first: undefined,
    consequence: undefined,
    log: { ...counts, slots: counts.slots - left, wrongSlots: 0, begunBefore: left },
  };
}

/** A dispute, and what it can cost. */
type Settled = Pick<CheckResult, 'verdict' | 'consequence'> & {
  readonly disputed: Finding;
  readonly finding: Finding;
};

/** Nodes that go by quorums that do not meet may choose two values: the explorer says how. */
function settled(
  { finding, mixtures }: Dispute,
  about: Omit<Trace, 'events'>,
  options: CheckOptions,
): Settled {
  const quorums = apart(mixtures(), acceptorsOf(about.header));
  if (quorums === null)
    return {
      verdict: 'deviates',
      consequence: undefined,
      disputed: finding,
      finding: {
        ...finding,
        got: `${finding.got}; all quorums in question meet, so that this by itself costs nothing`,
      },
    };
  const { verdict, consequence } = checkDecision(
    logAlone({ ...about, header: { ...about.header, quorums } }),
    options,
  );
  return {
    verdict,
    consequence: consequence && { ...consequence, finding },
    disputed: finding,
    finding,
  };
}

/** What is wrong with nodes, told with what it costs. */
function ofLog({ findings }: LogChecker, disputes: readonly Settled[]): Finding[] {
  const told = new Map(disputes.map(({ disputed, finding }) => [disputed, finding]));
  return findings.map((finding) => told.get(finding) ?? finding);
}

/** Quorums of a header are told of the log, those of a configuration where it is adopted. */
const isOfSlot = ({ rule, slot }: Finding): boolean =>
  !IS_OF_NODES.has(rule) && !(rule === 'quorums-intersect' && slot !== undefined);

const logAlone = (about: Omit<Trace, 'events'>): Trace => ({ ...about, events: [] });

/** All that is found in a log, as if there were no others; costs are not looked for. */
export function findingsOfLog(trace: Trace): Finding[] {
  const { pass, slots } = readTwice(trace, {});
  return distinct(
    [
      ...pass.log.findings,
      ...slots.flatMap(({ slot, trace: single, unnamed }) =>
        findingsIn(compile(single), single.events).map((finding) => placed(finding, slot, unnamed)),
      ),
    ].filter((finding) => finding.slot === undefined || isOfSlot(finding)),
  );
}

/** Judged for the log as a whole, not slot by slot. */
const IS_OF_NODES: ReadonlySet<string> = new Set(['down-is-silent']);

function countsOf(log: LogChecker, looked: readonly number[], searched: number): LogCounts {
  const wrong = [...log.suspicions.values()].filter((each) => each.isSerious);
  const known = new Set(looked);
  return {
    slots: log.slotCount,
    wrongSlots: wrong.length,
    unexplored: wrong.filter(({ slot }) => !known.has(slot)).length + log.configurations.untold,
    unsearched: log.hidden.besides(searched, log.slotCount),
    notJudged: log.notJudged,
    ...(log.beginnings.left > 0 && { begunBefore: log.beginnings.left }),
  };
}

/** The findings of one slot, with its number. */
function inSlot({ slot, unnamed }: SlotTrace, result: CheckResult): CheckResult {
  const here = new Map(result.findings.map((finding) => [finding, placed(finding, slot, unnamed)]));
  const { consequence } = result;
  return {
    ...result,
    findings: [...here.values()],
    first: result.first && here.get(result.first),
    consequence: consequence && {
      ...consequence,
      finding: here.get(consequence.finding) ?? consequence.finding,
    },
  };
}

/** A promise for many slots that says nothing of this one, says that nothing was voted in it. */
const placed = (finding: Finding, slot: number, unnamed: ReadonlySet<number>): Finding => ({
  ...finding,
  slot,
  rule:
    finding.rule === 'promise-reports-highest-vote' && unnamed.has(finding.line)
      ? 'promise-covers-slots'
      : finding.rule,
});

/** By line; what is wrong in the same way in many slots is told of the first. */
function distinct(findings: readonly Finding[]): Finding[] {
  const seen = new Set<string>();
  return [...findings]
    .sort((one, other) => one.line - other.line || (one.slot ?? -1) - (other.slot ?? -1))
    .filter(({ line, rule, severity }) => {
      const key = `${line} ${rule} ${severity}`;
      if (seen.has(key)) return false;
      seen.add(key);
      return true;
    });
}

function verdictOf(
  log: LogChecker,
  slots: readonly SlotTrace[],
  results: readonly CheckResult[],
  disputes: readonly Settled[],
  first: Finding | undefined,
  { unexplored, unsearched, notJudged }: LogCounts,
  tested: boolean,
  looked: number,
): Verdict {
  const verdicts = new Set<Verdict>(
    [...results.slice(1), ...disputes].map(({ verdict }) => verdict),
  );
  if (results[0]!.consequence !== undefined) verdicts.add(results[0]!.verdict);
  if (verdicts.has('unsafe') || log.findings.some(({ severity }) => severity === 'consensus'))
    return 'unsafe';
  // A slot that was wrong at the first reading, and is not at the second, or not to be found: the file is another one by now.
  if (
    slots.length < looked ||
    (log.untold.lines === 0 &&
      slots.some(
        ({ slot }, at) =>
          log.suspicions.get(slot)?.isCertain === true && results[at + 1]!.findings.length === 0,
      ))
  )
    return 'inconclusive';
  const isKnown =
    unexplored === 0 &&
    ![...results, ...disputes].some(
      ({ consequence }) => consequence?.consequence.kind === 'unknown',
    );
  if (!isKnown) return 'inconclusive';
  if (results.some(({ explanation }) => explanation?.outcome === 'spent')) return 'inconclusive';
  if (first !== undefined) return 'deviates';
  // Where only a stop may have swallowed a vote, the verdict says how much was not searched.
  const isUnknown = log.hidden.leavesOut && unsearched > 0;
  return log.lost > 0 || notJudged > 0 || isUnknown || !tested ? 'inconclusive' : 'conforms';
}

/** Looks at the lines of these slots again. */
export const projectorFor = (header: TraceHeader, { log, looked }: LogPass): LogProjector =>
  new LogProjector(header, looked, (slot) => log.configurations.headerIn(slot));

/** Checks a log of many decisions that is in memory. */
export function checkLog(trace: Trace, options: CheckOptions & LogOptions = {}): CheckResult {
  const { pass, slots } = readTwice(trace, options);
  return logResult(pass, trace, slots, options);
}

/** Once for which slots are wrong or hide something, and again for their lines. */
function readTwice(
  trace: Trace,
  options: LogOptions,
): { readonly pass: LogPass; readonly slots: readonly SlotTrace[] } {
  const log = new LogChecker(trace.header, options);
  for (const { event, line } of trace.events) log.feed(event, line);
  const pass = endPass(log);
  const projector = projectorFor(trace.header, pass);
  if (pass.looked.length > 0)
    for (const { event, line } of trace.events) projector.feed(event, line);
  return { pass, slots: projector.traces(trace) };
}

/** True for traces of many decisions. */
export const isLog = ({ profile }: TraceHeader): boolean => profile === 'multi';
