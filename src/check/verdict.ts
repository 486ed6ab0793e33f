/** Turns an analysis into a result. The verdict table of spec/evidence.md is here, and nowhere else. */
import type { Verdict } from '../../model/rules/rules.js';
import type { Trace } from '../trace/trace.js';
import type { Analysis, Unresolved } from './types/analysis.js';
import { isExcused } from './types/analysis.js';
import type { CheckResult } from './types/result.js';
import type { BlindSpots } from './evidence/blind-spots.js';
import type {
  Assumption,
  Evidence,
  EvidenceGap,
  UnresolvedPrerequisite,
} from './evidence/types.js';

function verdictOf({ first, impact, tested }: Analysis, gaps: readonly EvidenceGap[]): Verdict {
  if (impact === 'counterexample') return 'unsafe';
  if (impact === 'unknown' || gaps.length > 0) return 'inconclusive';
  if (first !== undefined) return 'deviates';
  return tested ? 'conforms' : 'inconclusive';
}

/** True for an `inconclusive` result whose only flaw is that no safety rule was exercised. */
export const isUntested = ({ verdict, tested, first, evidence }: CheckResult): boolean =>
  verdict === 'inconclusive' && !tested && first === undefined && evidence?.gaps.length === 0;

export function decide(given: Analysis, spots: BlindSpots): CheckResult {
  const analysis = withViolationsExercised(given);
  const {
    impact: _impact,
    unresolved,
    extent,
    gaps: _gaps,
    inferredKinds: _kinds,
    ...result
  } = analysis;
  const evidence = evidenceOf(analysis, spots);
  const { lost, unreadable } = spots.survey.missing;
  const missed = neverLoggedIn(unresolved);
  const excused = extent?.excused ?? 0;
  const verdict = verdictOf(analysis, evidence.gaps);
  return {
    ...result,
    verdict,
    evidence,
    lost: lost + unreadable,
    unlogged: spots.unloggedKinds,
    ...(missed.length > 0 && result.first === undefined && { missed }),
    ...(spots.survey.areValuesSizes === true && { bySize: true }),
    ...(excused > 0 && result.log !== undefined && { since: lastExcusedSlot(unresolved) + 1 }),
    ...(excused > 0 &&
      verdict === 'conforms' &&
      result.log !== undefined && {
        log: { ...result.log, slots: result.log.slots - excused, begunBefore: excused },
      }),
  };
}

function withViolationsExercised(analysis: Analysis): Analysis {
  const violated = analysis.findings.map(({ rule }) => rule);
  if (violated.every((rule) => (analysis.exercised[rule] ?? 0) > 0)) return analysis;
  const exercised = { ...analysis.exercised };
  for (const rule of violated) exercised[rule] = Math.max(1, exercised[rule] ?? 0);
  return {
    ...analysis,
    exercised,
    notTested: analysis.notTested.filter((rule) => !violated.includes(rule)),
    lacking: analysis.lacking.filter(({ rule }) => !violated.includes(rule)),
  };
}

const neverLoggedIn = (unresolved: readonly Unresolved[]): string[] => [
  ...new Set(
    unresolved
      .flatMap(({ resolution }) => resolution.blindSpots)
      .flatMap((spot) => (spot.kind === 'never-logged' ? [spot.eventKind] : [])),
  ),
];

const lastExcusedSlot = (unresolved: readonly Unresolved[]): number =>
  unresolved
    .filter(({ resolution }) => resolution.excuse === 'early-slot')
    .reduce((last, { finding }) => Math.max(last, finding.slot ?? -1), -1);

/** The kinds of event that the rules are about, and that are inferred unless they are complete. */
const PROTOCOL_KINDS = ['promise', 'accept', 'accepted'];

function evidenceOf(analysis: Analysis, spots: BlindSpots): Evidence {
  const { provenance, header, trust } = spots;
  const inferred =
    analysis.inferredKinds ?? PROTOCOL_KINDS.filter((kind) => !header.complete.includes(kind));
  return {
    trust,
    files: provenance?.files ?? filesOf(analysis.trace, spots),
    ...(provenance !== undefined && { map: provenance.map }),
    blindSpots: spots.describe(inferred),
    assumptions: assumptionsOf(analysis, spots),
    gaps: gapsOf(analysis, spots),
  };
}

const filesOf = ({ file }: Trace, { files }: BlindSpots): string[] =>
  files.size > 0 ? [...files] : [file];

function assumptionsOf(analysis: Analysis, spots: BlindSpots): Assumption[] {
  const { untold, clocks, log, unresolved } = analysis;
  const { provenance, header, survey } = spots;
  const assumptions: Assumption[] = [];
  if (unresolved.some(isExcused)) {
    const since = firstFullyChecked(analysis, spots);
    const lacksPhase1 = unresolved.some(({ resolution }) => resolution.excuse === 'phase-1');
    assumptions.push({ kind: 'excused-start', ...(since !== undefined && { since }), lacksPhase1 });
  }
  if (log?.begunBefore !== undefined)
    assumptions.push({ kind: 'since', since: String(header.since), slots: log.begunBefore });
  if (provenance?.hasInferredMembers === true)
    assumptions.push({ kind: 'inferred-members', nodes: header.nodes.map(({ id }) => id) });
  if (survey.areValuesSizes === true) assumptions.push({ kind: 'equal-sizes' });
  if (untold !== undefined)
    assumptions.push({
      kind: 'omitted-fields',
      events: untold.lines,
      hasUnknownValues: untold.supposes,
    });
  if (clocks !== undefined) assumptions.push({ kind: 'reordered', nodes: clocks.nodes });
  for (const text of provenance?.limits ?? []) assumptions.push({ kind: 'map-limit', text });
  return assumptions;
}

function firstFullyChecked({ unresolved, log }: Analysis, spots: BlindSpots): string | undefined {
  if (!unresolved.some(({ resolution }) => resolution.excuse === 'early-slot')) return undefined;
  if (spots.unit === 'ballot') return String(spots.latestBallot);
  return String((log === undefined ? spots.latestSlot : lastExcusedSlot(unresolved)) + 1);
}

function gapsOf(analysis: Analysis, { provenance, survey }: BlindSpots): EvidenceGap[] {
  const gaps: EvidenceGap[] = groupUnresolved(
    analysis.unresolved.filter((each) => !isExcused(each)),
  );
  const { excused = 0, total = 0 } = analysis.extent ?? {};
  if (excused > 0 && excused >= total - excused)
    gaps.push({ kind: 'mostly-excused', excused, checked: total - excused });
  if (survey.missing.lost > 0) gaps.push({ kind: 'lost-events', count: survey.missing.lost });
  const records = provenance?.unreadable ?? [];
  const unreadable = Math.max(
    survey.missing.unreadable,
    records.reduce((sum, { count }) => sum + count, 0),
  );
  if (unreadable > 0)
    gaps.push({
      kind: 'unreadable-records',
      count: unreadable,
      reasons: records.map(({ reason }) => reason),
    });
  if (provenance !== undefined && provenance.neverLogged.length > 0)
    gaps.push({ kind: 'never-logged', eventKinds: provenance.neverLogged });
  return [...gaps, ...analysis.gaps];
}

/** Returns one gap for each kind of missing event and set of blind spots, with its first finding. */
function groupUnresolved(unresolved: readonly Unresolved[]): UnresolvedPrerequisite[] {
  const groups = new Map<string, { gap: UnresolvedPrerequisite; counted: Set<number> }>();
  for (const { finding, resolution, count } of unresolved) {
    const { rule, line, at, slot, expected, got } = finding;
    const { needs, blindSpots } = resolution;
    const key = JSON.stringify([needs, blindSpots]);
    const group = groups.get(key) ?? {
      gap: {
        kind: 'unresolved',
        rule,
        line,
        at,
        ...(slot !== undefined && { slot }),
        needs,
        expected,
        got,
        blindSpots,
        count: 0,
      },
      counted: new Set<number>(),
    };
    groups.set(key, group);
    if (group.counted.has(slot ?? line)) continue;
    group.counted.add(slot ?? line);
    group.gap = { ...group.gap, count: group.gap.count + count };
  }
  return [...groups.values()].map(({ gap }) => gap);
}
