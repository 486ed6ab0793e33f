/**
 * Ends the first pass over a Multi-Paxos trace, and selects the slots whose events the second pass
 * collects.
 */
import { ruleNamed } from '../../../../../model/rules/rules.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { ExerciseCounts } from '../../../rules/context.js';
import type { CandidateViolation } from './candidate-violations.js';
import type { StreamingChecker } from './streaming-checker.js';

export interface FirstPass {
  readonly checker: StreamingChecker;
  readonly exercised: ExerciseCounts;
  /** The examined slots that have a candidate violation. */
  readonly suspectSlots: readonly number[];
  /** All examined slots, starting with the `suspectSlots`. */
  readonly examinedSlots: readonly number[];
  /** The slots that are searched for unlogged events. */
  readonly searchedSlots: ReadonlySet<number>;
  /** Maps an examined slot to the unexamined ones that had the same findings in the same states. */
  readonly equivalentSlots: ReadonlyMap<number, readonly number[]>;
  /** The candidate violations that are neither examined nor equivalent to an examined one. */
  readonly unexamined: readonly CandidateViolation[];
  /** The unexamined slots that were proposed again without logged values. */
  readonly uncomparedSlots: readonly number[];
}

/**
 * The numbers of slots that are examined for a safety rule, for another rule, and for their values.
 */
const MAX_SERIOUS_SLOTS = 50;
const MAX_DEVIATING_SLOTS = 10;
const MAX_REPROPOSED_SLOTS = 200;
/**
 * A trace that starts mid-run can leave thousands of slots unresolved, but only in a few ways. Two
 * slots of each group are examined.
 */
const MAX_GROUPS = 300;

export function finishFirstPass(checker: StreamingChecker, blindSpots?: BlindSpots): FirstPass {
  const exercised = checker.end();
  const byLine = [...checker.candidateViolations.values()].sort((a, b) => a.line - b.line);
  const seriousCandidates = byLine.filter(({ isSerious }) => isSerious);
  const violations = seriousCandidates.filter(({ isViolation }) => isViolation);
  const groups = groupEquivalentSlots(checker, byLine.filter(mayBeUnresolved), blindSpots);
  const selected = new Set([
    ...violations.slice(0, MAX_SERIOUS_SLOTS),
    ...seriousCandidates.slice(0, MAX_SERIOUS_SLOTS),
    ...firstOfEachLine(byLine.filter(({ isSerious }) => !isSerious)).slice(0, MAX_DEVIATING_SLOTS),
    ...groups.slice(0, MAX_GROUPS).flatMap((group) => [group[0]!, group.at(-1)!]),
  ]);
  const suspectSlots = [...selected]
    .sort((a, b) => Number(b.isSerious) - Number(a.isSerious) || a.line - b.line)
    .map(({ slot }) => slot);
  const isLeftOut = (candidate: CandidateViolation): boolean => !selected.has(candidate);
  // Candidates that an open start may excuse do not settle the verdict.
  const mayPass =
    seriousCandidates.length === 0 ||
    (violations.length === 0 && (blindSpots?.latestSlot ?? -1) >= 0);
  const searchedSlots = new Set(
    mayPass ? checker.hiddenEventSlots.selectSlots(checker.eventCount) : [],
  );
  const reproposedSlots = checker.slots.reproposedSlots();
  return {
    checker,
    exercised,
    suspectSlots,
    searchedSlots,
    examinedSlots: [
      ...new Set([
        ...suspectSlots,
        ...searchedSlots,
        ...reproposedSlots.slice(0, MAX_REPROPOSED_SLOTS),
      ]),
    ],
    equivalentSlots: new Map(
      groups
        .slice(0, MAX_GROUPS)
        .map((group) => [group.at(-1)!.slot, group.filter(isLeftOut).map(({ slot }) => slot)]),
    ),
    unexamined: [...violations, ...groups.slice(MAX_GROUPS).flat()].filter(isLeftOut),
    uncomparedSlots: reproposedSlots
      .slice(MAX_REPROPOSED_SLOTS)
      .filter((slot) => !searchedSlots.has(slot)),
  };
}

const mayBeUnresolved = ({ history, isViolation, rule }: CandidateViolation): boolean =>
  history !== 0 && !isViolation && ruleNamed(rule).severity !== 'warning';

/** Groups slots by their findings and their final state. Groups that no open start can excuse come first. */
function groupEquivalentSlots(
  { slots: { pages } }: StreamingChecker,
  candidates: readonly CandidateViolation[],
  blindSpots: BlindSpots | undefined,
): CandidateViolation[][] {
  const latestSlot = blindSpots?.latestSlot ?? -1;
  const groups = new Map<string, CandidateViolation[]>();
  for (const candidate of candidates) {
    const key = `${candidate.history} ${pages.stateOf(candidate.slot)} ${candidate.slot <= latestSlot}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [candidate]);
    else group.push(candidate);
  }
  const isEarly = ([first]: readonly CandidateViolation[]): number =>
    Number(first!.slot <= latestSlot);
  return [...groups.values()].sort((a, b) => isEarly(a) - isEarly(b));
}

/**
 * Keeps one candidate per line and rule, because a multi-slot event has the same finding in each
 * slot.
 */
function firstOfEachLine(candidates: readonly CandidateViolation[]): CandidateViolation[] {
  const first = new Map<string, CandidateViolation>();
  for (const candidate of candidates)
    if (!first.has(`${candidate.line} ${candidate.rule}`))
      first.set(`${candidate.line} ${candidate.rule}`, candidate);
  return [...first.values()];
}
