/** The analysis of a replicated log: combines the first pass with the analyses of the examined slots. */
import type { Trace } from '../../../../trace/trace.js';
import type { Analysis, Impact, Unresolved } from '../../../types/analysis.js';
import { worstImpact } from '../../../types/analysis.js';
import type { CheckContext, TraceInfo } from '../../../types/profile.js';
import type { CheckOptions, LogCounts } from '../../../types/result.js';
import { isTested, MAX_ERRORS, newExplorations, notTestedOf } from '../../../types/result.js';
import { hasIncomparableValues } from '../../../single-decree/comparable.js';
import { readDecision } from '../../../single-decree/reading.js';
import { withoutAssumedCoverage } from '../../../single-decree/untold.js';
import { GRAVITY } from '../../../diagnosis/cost.js';
import type { CausalHorizon } from '../../../evidence/horizon.js';
import type { EvidenceGap } from '../../../evidence/types.js';
import { acceptorsOf } from '../../../rules/compile.js';
import type { Finding } from '../../../rules/finding.js';
import { isSerious } from '../../../rules/finding.js';
import { lackingIn } from '../../../rules/unlogged.js';
import type { Dispute } from '../configurations/disputes.js';
import { apart } from '../configurations/disputes.js';
import type { SlotTrace } from '../slots/slot-traces.js';
import type { LogPass } from './selection.js';
import type { SlotAnalysis } from './slot-analyses.js';
import { analyzeSlots } from './slot-analyses.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { resolve } from '../../../evidence/resolution.js';

/** What the second pass collected. */
export interface Replayed {
  readonly slots: readonly SlotTrace[];
  readonly horizon?: CausalHorizon | undefined;
  /** Events that came before the `cause` that they name. */
  readonly tooEarly?: Analysis['unexplained'];
}

export function analyzeLog(
  pass: LogPass,
  about: TraceInfo,
  replayed: Replayed,
  { spots, options: given }: CheckContext,
): Analysis {
  const { log } = pass;
  const options = { explorations: newExplorations(), ...given };
  const trace: Trace = { ...about, events: [] };
  // Quorums that do not intersect are a violation whatever else was logged.
  const ofHeader = readDecision(trace, options);
  const disputes = log.configurations.disputes.map((dispute) => {
    const settled = settle(dispute, trace, options);
    if (settled.impact === 'counterexample') options.explorations.left = 0;
    return settled;
  });
  if (ofHeader.impact === 'counterexample') options.explorations.left = 0;
  const visibility = { spots, horizon: replayed.horizon };
  const { analyses, explanation } = analyzeSlots(
    replayed.slots,
    pass.searched,
    visibility,
    options,
  );

  const settledFindings = new Map(disputes.map(({ disputed, finding }) => [disputed, finding]));
  const skips = unresolvedSkips(pass, spots);
  const skipped = new Set(skips.map(({ finding }) => finding));
  const ofNodes = log.findings
    .filter((finding) => !skipped.has(finding))
    .map((finding) => settledFindings.get(finding) ?? finding);
  const findings = distinct([
    ...ofNodes,
    ...[ofHeader, ...analyses].flatMap((each) => each.findings),
  ]);
  const first =
    findings.find(isSerious) ?? findings.find(({ severity }) => severity === 'deviation');
  const parts = [...disputes, ofHeader, ...analyses];
  const [consequence] = parts
    .flatMap((each) => each.consequence ?? [])
    .sort((one, other) => GRAVITY[other.consequence.kind] - GRAVITY[one.consequence.kind]);
  const counts = countsOf(pass, analyses, first);
  const isBroken = ofNodes.some(({ severity }) => severity === 'consensus');
  const unresolved = [...unresolvedIn(pass, analyses), ...skips];
  const exercised = { ...exercisedInChecked(pass, analyses), 'quorums-intersect': 1 };
  const notTested = notTestedOf(exercised);
  const unexplained = new Map([
    ...analyses
      .filter(({ slot }) => log.suspicions.has(slot))
      .flatMap((each) => [...each.unexplained]),
    ...(replayed.tooEarly ?? []),
  ]);
  const analysis: Analysis = {
    trace,
    events: log.events,
    impact: isBroken ? 'counterexample' : worstImpact(parts.map(({ impact }) => impact)),
    findings: reported(findings, first, consequence?.finding, options.maxErrors ?? MAX_ERRORS),
    first,
    consequence,
    tested: isTested(exercised) || first !== undefined,
    exercised,
    notTested,
    lacking: lackingIn(about.header, spots.survey.kinds, notTested),
    unexplained,
    unresolved,
    extent: { excused: excusedSlots(unresolved), total: log.slotCount },
    gaps: [
      ...(first === undefined && hasNoValidOrder(pass, analyses, unexplained, spots.latestSlot)
        ? [{ kind: 'no-valid-order' as const }]
        : []),
      ...gapsOf(pass, replayed, analyses, counts, first),
    ],
    log: counts,
    ...(explanation !== undefined && { explanation }),
    slots: new Map(replayed.slots.map((each) => [each.slot, each.trace])),
  };
  return withoutAssumedCoverage(analysis, log.untold, [
    { values: log.supposed.size > 0, promises: log.hidesPromises },
    ...replayed.slots.map((each) => each.trace.supposed),
  ]);
}

/** Keeps the first serious findings, the one with the worst impact, and the lesser ones before them. */
function reported(
  findings: readonly Finding[],
  first: Finding | undefined,
  worst: Finding | undefined,
  maxErrors: number,
): Finding[] {
  const serious = new Set(findings.filter(isSerious).slice(0, maxErrors));
  const isEarly = ({ line }: Finding): boolean =>
    first === undefined || line <= first.line || !isSerious(first);
  return findings.filter(
    (finding) =>
      serious.has(finding) || finding === worst || (!isSerious(finding) && isEarly(finding)),
  );
}

/** Sorts by line. A finding that one event has in many slots is kept for the first of them. */
export function distinct(findings: readonly Finding[]): Finding[] {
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

/** A conflict between configurations, with its impact. */
interface Settled extends Pick<Analysis, 'consequence'> {
  readonly impact: Impact;
  readonly disputed: Finding;
  readonly finding: Finding;
}

/** Nodes that use quorums which do not intersect may choose two values. */
function settle({ finding, mixtures }: Dispute, trace: Trace, options: CheckOptions): Settled {
  const quorums = apart(mixtures(), acceptorsOf(trace.header));
  if (quorums === null) {
    const got = `${finding.got}; all quorums in question meet, so that this by itself costs nothing`;
    return {
      impact: 'harmless',
      consequence: undefined,
      disputed: finding,
      finding: { ...finding, got },
    };
  }
  const { impact, consequence } = readDecision(
    { ...trace, header: { ...trace.header, quorums } },
    options,
  );
  return {
    impact,
    consequence: consequence && { ...consequence, finding },
    disputed: finding,
    finding,
  };
}

/** A node may skip a slot whose no-op was chosen by votes in a blind spot. */
function unresolvedSkips({ log }: LogPass, spots: BlindSpots): Unresolved[] {
  const candidates = log.terms.acceptors.map((node) => ({
    node,
    fitsBeforeStart: true,
    fitsAfterEnd: true,
  }));
  const suffices = (nodes: readonly string[]): boolean => nodes.length > 0;
  return [...log.applied.unsettledSkips].flatMap(([position, slot]) => {
    const finding = log.findings[position]!;
    const before = {
      event: { at: finding.at!, kind: 'state' as const, i: 2 ** 31 - 1 },
      line: finding.line,
    };
    const resolution = resolve([{ kind: 'accepted', slot, candidates, before, suffices }], spots);
    return resolution === undefined ? [] : [{ finding, resolution, count: 1 }];
  });
}

/** Each examined slot also stands for the unexamined ones that are like it. */
const unresolvedIn = ({ alike }: LogPass, analyses: readonly SlotAnalysis[]): Unresolved[] =>
  analyses.flatMap(({ slot, unresolved }) =>
    unresolved.map((each) => ({ ...each, count: 1 + (alike.get(slot)?.length ?? 0) })),
  );

/** The rules that an excused slot exercised prove nothing. */
function exercisedInChecked(
  { exercised, alike }: LogPass,
  analyses: readonly SlotAnalysis[],
): Analysis['exercised'] {
  const excused = analyses.filter(({ unresolved }) =>
    unresolved.some(({ resolution }) => resolution.excuse === 'early-slot'),
  );
  const timesIn = (rule: string): number =>
    excused.reduce(
      (sum, each) => sum + each.exercised[rule]! * (1 + (alike.get(each.slot)?.length ?? 0)),
      0,
    );
  return Object.fromEntries(
    Object.entries(exercised).map(([rule, times]) => [rule, Math.max(0, times - timesIn(rule))]),
  );
}

function excusedSlots(unresolved: readonly Unresolved[]): number {
  const early = unresolved.filter(({ resolution }) => resolution.excuse === 'early-slot');
  const counts = new Map(early.map(({ finding, count }) => [finding.slot, count]));
  return [...counts.values()].reduce((sum, count) => sum + count, 0);
}

const hasNoFinding = ({ findings, unresolved }: Analysis): boolean =>
  findings.length + unresolved.length === 0;

function countsOf(
  pass: LogPass,
  analyses: readonly SlotAnalysis[],
  first: Finding | undefined,
): LogCounts {
  const { log, alike, unexamined, searched } = pass;
  const violated = analyses.filter(({ findings }) => findings.some(isSerious));
  const likeViolated = violated.reduce((sum, { slot }) => sum + (alike.get(slot)?.length ?? 0), 0);
  const unexplored = likeViolated + unexamined.filter(({ isViolation }) => isViolation).length;
  // Beside a violation, a slot that is valid in an order of its own only had to wait for the violating event.
  const unordered = analyses.filter(
    (each) =>
      first === undefined &&
      hasNoFinding(each) &&
      log.suspicions.get(each.slot)?.isSerious === true,
  );
  return {
    slots: log.slotCount,
    wrongSlots: violated.length + unordered.length + unexplored,
    unexplored: unexplored + log.configurations.untold,
    unsearched: log.hidden.besides(searched.size, log.slotCount),
    notJudged: log.notJudged,
    ...(log.excluded.count > 0 && { begunBefore: log.excluded.count }),
  };
}

/** True if the logs contradict each other across slots: a slot was invalid in the merged order, and is valid in its own. */
function hasNoValidOrder(
  { log }: LogPass,
  analyses: readonly SlotAnalysis[],
  unexplained: Analysis['unexplained'],
  latestSlot: number,
): boolean {
  if (unexplained.size > 0) return true;
  const wasInvalid = ({ slot }: SlotAnalysis): boolean =>
    slot > latestSlot && log.suspicions.get(slot)?.isCertain === true;
  return log.untold.lines === 0 && analyses.some((each) => wasInvalid(each) && hasNoFinding(each));
}

function gapsOf(
  pass: LogPass,
  { slots }: Replayed,
  analyses: readonly SlotAnalysis[],
  counts: LogCounts,
  first: Finding | undefined,
): EvidenceGap[] {
  const gaps = analyses.flatMap((each) => each.gaps).slice(0, 1);
  const unexamined =
    counts.unexplored + pass.unexamined.filter(({ isViolation }) => !isViolation).length;
  if (unexamined > 0) gaps.push({ kind: 'unexamined-slots', count: unexamined });
  const incomparable =
    slots.find(({ trace }) => hasIncomparableValues(trace))?.slot ?? pass.uncompared[0];
  if (incomparable !== undefined) gaps.push({ kind: 'values-not-comparable', slot: incomparable });
  if (counts.notJudged > 0) gaps.push({ kind: 'trimmed-slots', count: counts.notJudged });
  // A vote that a crash may have hidden only reduces coverage. After a violation no slot is searched.
  const isSettled =
    first !== undefined ||
    gaps.length > 0 ||
    analyses.some(({ unresolved }) =>
      unresolved.some(({ resolution }) => resolution.excuse === undefined),
    );
  if (pass.log.hidden.leavesOut && counts.unsearched > 0 && !isSettled)
    gaps.push({ kind: 'unsearched-slots', count: counts.unsearched });
  return gaps;
}
