/**
 * Ends the first pass over a Multi-Paxos trace, and selects the slots whose events the second pass
 * collects.
 */

import { ruleNamed } from '../../../../../model/rules/rules.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { limitOf, scaledByLimit } from '../../../evidence/limits.js';
import type { ExerciseCounts } from '../../../rules/context.js';
import { mayNeedUnloggedProposal } from '../../../single-decree/remembered-proposals.js';
import { type CandidateViolation, HARM } from './candidate-violations.js';
import type { StreamingChecker } from './streaming-checker.js';

export interface FirstPass {
  readonly checker: StreamingChecker;
  readonly ruleCoverage: ExerciseCounts;
  /**
   * The slots selected for the second pass because the first pass found a possible violation in
   * them.
   */
  readonly suspectSlots: readonly number[];
  /** All slots selected for the second pass, starting with the `suspectSlots`. */
  readonly examinedSlots: readonly number[];
  /** The slots that are searched for unlogged events. */
  readonly searchedSlots: ReadonlySet<number>;
  /** The searched slots that need nothing but that search. */
  readonly unsuspectedSlots: ReadonlySet<number>;
  /**
   * Maps a slot examined in the second pass to the unexamined slots that had the same findings in
   * the same states.
   */
  readonly equivalentSlots: ReadonlyMap<number, readonly number[]>;
  /**
   * The possible violations whose slots are not examined in the second pass and are not equivalent
   * to an examined slot.
   */
  readonly unexaminedCandidates: readonly CandidateViolation[];
  /**
   * The slots that were proposed in several ballots without logged values, and that the second pass
   * does not examine.
   */
  readonly unexaminedReproposedSlots: readonly number[];
}

/**
 * The maximum numbers of slots that the second pass examines for violations of rules other
 * than safety rules, and for proposals repeated without logged values. Like `MAX_GROUPS`, they scale
 * with `suspect-slots`, the limit for safety violations.
 */
const MAX_DEVIATING_SLOTS = 10;
const MAX_REPROPOSED_SLOTS = 200;
/**
 * The maximum number of slot groups that the second pass examines. A group consists of slots with
 * the same findings and state, and up to three of its slots are examined. A trace that starts mid-run can
 * have thousands of slots with missing earlier events, but they fall into few groups.
 */
const MAX_GROUPS = 300;

export function finishFirstPass(
  checker: StreamingChecker,
  blindSpots?: BlindSpots,
  expectsMore = false,
): FirstPass {
  const ruleCoverage = checker.end(expectsMore);
  const maxSeriousSlots = limitOf(checker.limits, 'suspect-slots');
  const scaled = (bound: number): number => scaledByLimit(checker.limits, 'suspect-slots', bound);
  const candidates = [...checker.candidateViolations.values()];
  const candidatesByLine = (
    checker.symbols.isInOrder ? candidates : withLinesInIndexOrder(candidates)
  ).sort((a, b) => a.line - b.line);
  const seriousCandidates = candidatesByLine.filter(({ isSerious }) => isSerious);
  const violations = seriousCandidates.filter(({ isDefiniteViolation }) => isDefiniteViolation);
  const groups = groupEquivalentSlots(
    checker,
    candidatesByLine.filter(mayBeUnresolved),
    blindSpots,
  );
  const selectedCandidates = new Set([
    ...seriousCandidates
      .filter(({ harm }) => harm !== HARM.none)
      .sort((a, b) => b.harm - a.harm)
      .slice(0, maxSeriousSlots),
    ...violations.slice(0, maxSeriousSlots),
    ...seriousCandidates.slice(0, maxSeriousSlots),
    ...firstOfEachLine(candidatesByLine.filter(({ isSerious }) => !isSerious)).slice(
      0,
      scaled(MAX_DEVIATING_SLOTS),
    ),
    ...groups
      .slice(0, scaled(MAX_GROUPS))
      .flatMap((group) => [group[0]!, group.at(-1)!, lowestOf(group)]),
  ]);
  const suspectSlots = [...selectedCandidates]
    .sort((a, b) => Number(b.isSerious) - Number(a.isSerious) || a.line - b.line)
    .map(({ slot }) => slot);
  // These come last, so that they take no search budget from the slots above.
  const firstSlots = checker.slots.candidateViolations.firstSlotsOfRules();
  for (const candidate of candidatesByLine) {
    if (!firstSlots.has(candidate.slot) || selectedCandidates.has(candidate)) continue;
    selectedCandidates.add(candidate);
    suspectSlots.push(candidate.slot);
  }
  const isLeftOut = (candidate: CandidateViolation): boolean => !selectedCandidates.has(candidate);
  // The trace can still pass if its only possible violations may be explained by events from before
  // the trace began or after a file ends, or by unlogged proposals.
  const hasOpenEnd = checker.symbols.header.nodes.some(
    ({ id }) => blindSpots?.hasOpenEnd(id) === true,
  );
  const mayPass =
    seriousCandidates.every(({ rule }) => mayNeedUnloggedProposal(checker.symbols.header, rule)) ||
    (violations.length === 0 && (hasOpenEnd || (blindSpots?.latestSlot ?? -1) >= 0));
  const searchedSlots = new Set(
    mayPass ? checker.hiddenEventSlots.selectSlots(checker.eventCount) : [],
  );
  const reproposedSlots = checker.slots.reproposedSlots();
  return {
    checker,
    ruleCoverage,
    suspectSlots,
    searchedSlots,
    unsuspectedSlots: searchedSlots.difference(
      new Set([...suspectSlots, ...seriousCandidates.map(({ slot }) => slot)]),
    ),
    examinedSlots: [
      ...new Set([
        ...suspectSlots,
        ...searchedSlots,
        ...reproposedSlots.slice(0, scaled(MAX_REPROPOSED_SLOTS)),
      ]),
    ],
    equivalentSlots: new Map(
      groups
        .slice(0, scaled(MAX_GROUPS))
        .map((group) => [group.at(-1)!.slot, group.filter(isLeftOut).map(({ slot }) => slot)]),
    ),
    unexaminedCandidates: [...violations, ...groups.slice(scaled(MAX_GROUPS)).flat()].filter(
      isLeftOut,
    ),
    unexaminedReproposedSlots: reproposedSlots
      .slice(scaled(MAX_REPROPOSED_SLOTS))
      .filter((slot) => !searchedSlots.has(slot)),
  };
}

/**
 * Exchanges the line numbers of each node's candidates so that they ascend with the node's event
 * index. Otherwise the order of a node's lines would decide which slots are examined first.
 */
function withLinesInIndexOrder(candidates: readonly CandidateViolation[]): CandidateViolation[] {
  const indicesByNode = new Map<string, Map<number, number>>();
  for (const { origin, line } of candidates) {
    if (origin === undefined) continue;
    const indexByLine = indicesByNode.get(origin.at) ?? new Map<number, number>();
    indicesByNode.set(origin.at, indexByLine.set(line, Number(origin.i)));
  }
  const newLines = new Map<number, number>();
  for (const indexByLine of indicesByNode.values()) {
    const ascendingLines = [...indexByLine.keys()].sort((a, b) => a - b);
    for (const [position, [line]] of [...indexByLine].sort((a, b) => a[1] - b[1]).entries())
      newLines.set(line, ascendingLines[position]!);
  }
  return candidates.map((candidate) => ({
    ...candidate,
    line: newLines.get(candidate.line) ?? candidate.line,
  }));
}

/** A group's lowest slot decides where the trace's tail begins. */
const lowestOf = (group: readonly CandidateViolation[]): CandidateViolation =>
  group.reduce((lowest, candidate) => (candidate.slot < lowest.slot ? candidate : lowest));

const mayBeUnresolved = ({
  violationHistoryId,
  isDefiniteViolation,
  rule,
}: CandidateViolation): boolean =>
  violationHistoryId !== 0 && !isDefiniteViolation && ruleNamed(rule).severity !== 'warning';

/**
 * Groups slots that have the same findings and the same final state. Groups whose findings cannot
 * be explained by events from before the trace began come first.
 */
function groupEquivalentSlots(
  { slots: { pages }, configurations }: StreamingChecker,
  candidates: readonly CandidateViolation[],
  blindSpots: BlindSpots | undefined,
): CandidateViolation[][] {
  const latestSlot = blindSpots?.latestSlot ?? -1;
  const isWhole = candidates.length > 0 && blindSpots?.showsWholeRun === true;
  const groups = new Map<string, CandidateViolation[]>();
  for (const candidate of candidates) {
    const key =
      isWhole && candidate.isCertain && candidate.quorumCause !== undefined
        ? `${configurations.configurationForSlot(candidate.slot).arrivalIndex}${candidate.quorumCause}`
        : `${candidate.violationHistoryId} ${pages.stateOf(candidate.slot)} ${candidate.slot <= latestSlot}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [candidate]);
    else group.push(candidate);
  }
  const isEarly = ([firstCandidate]: readonly CandidateViolation[]): number =>
    Number(firstCandidate!.slot <= latestSlot);
  return [...groups.values()].sort((a, b) => isEarly(a) - isEarly(b));
}

/**
 * Keeps one possible violation per line and rule, because an event that covers many slots may
 * violate the same rule in each of them.
 */
function firstOfEachLine(candidates: readonly CandidateViolation[]): CandidateViolation[] {
  const firstCandidateByKey = new Map<string, CandidateViolation>();
  for (const candidate of candidates)
    if (!firstCandidateByKey.has(`${candidate.line} ${candidate.rule}`))
      firstCandidateByKey.set(`${candidate.line} ${candidate.rule}`, candidate);
  return [...firstCandidateByKey.values()];
}
