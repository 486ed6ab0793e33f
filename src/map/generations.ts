/**
 * Separates the generations of a re-created object, such as a lease, whose slots start again at 1.
 * A node may miss a whole generation, so no single log file can count them. This module therefore
 * uses the times of all nodes' events, and gives each generation its own range of slots.
 */

import { findFirstIndex } from '../../model/util/lists.js';
import type { MappedEvent } from './interpreter.js';

/** A value that was decided in a slot. Times are ranks among the events' sort keys. */
interface Decision {
  readonly slot: number;
  readonly time: number;
  readonly event: MappedEvent;
  releaseTime: number;
}

/** One node's events in one slot, up to its decision and the release that follows. */
interface Attempt {
  readonly slot: number;
  readonly time: number;
  decision?: Decision | undefined;
}

interface Generation {
  readonly startTime: number;
  readonly decisions: Decision[];
  readonly decisionBySlot: Map<number, Decision>;
}

interface SeparatedEvents {
  readonly events: readonly MappedEvent[];
  /** One sentence for each change of generation that the events do not show to be harmless. */
  readonly gapReasons: readonly string[];
}

const FIRST_SLOT = 1;
const MIN_SLOTS_PER_GENERATION = 1000;

/**
 * Returns the events with the slots of each generation moved to a range of their own: 1, 1001, 2001
 * and so on. `events` must be sorted by time. Reports a gap wherever a generation begins before the
 * previous holder has released the object.
 */
export function separateGenerations(events: readonly MappedEvent[]): SeparatedEvents {
  const { attemptByEvent, decisions } = findAttempts(events);
  const generations = groupIntoGenerations(decisions);
  const unfinished = findUnfinishedRepeats(attemptByEvent, generations);
  if (generations.length < 2 && unfinished.size === 0) return { events, gapReasons: [] };

  const indexByDecision = new Map(
    generations.flatMap((generation, index) =>
      generation.decisions.map((decision) => [decision, index] as const),
    ),
  );
  const indexOf = ({ decision, time }: Attempt): number =>
    decision === undefined ? indexAt(generations, time) : indexByDecision.get(decision)!;
  const rangeSize = rangeSizeFor(attemptByEvent.values());
  const move = (event: MappedEvent): MappedEvent => {
    const attempt = attemptByEvent.get(event);
    if (attempt === undefined) return event;
    return { ...event, slot: String(indexOf(attempt) * rangeSize + attempt.slot) };
  };
  const gapReasons = [
    ...describeUnreleasedHolds(generations),
    ...describeLateStarts(generations),
    ...[...unfinished.values()].map(describeUnfinishedRepeat),
  ];
  const isKept = (event: MappedEvent): boolean => {
    const attempt = attemptByEvent.get(event);
    return attempt === undefined || !unfinished.has(attempt);
  };
  return { events: events.filter(isKept).map(move), gapReasons };
}

/**
 * Returns the attempts that propose a new value for a decided slot, and would start a generation if
 * their decision were logged. Each is mapped to its proposal.
 */
function findUnfinishedRepeats(
  attemptByEvent: ReadonlyMap<MappedEvent, Attempt>,
  generations: readonly Generation[],
): Map<Attempt, MappedEvent> {
  const proposalByAttempt = new Map<Attempt, MappedEvent>();
  for (const [event, attempt] of attemptByEvent) {
    if (event.kind !== 'accept' || attempt.decision !== undefined) continue;
    const { slot, time } = attempt;
    const generation = generations[indexAt(generations, time)];
    const earlier = generation?.decisionBySlot.get(slot);
    if (earlier === undefined || earlier.time >= time || earlier.event.value === event.value)
      continue;
    const latest = generation!.decisions.filter((other) => other.time <= time).at(-1)!;
    const isHeld = latest.releaseTime > time;
    if (slot === FIRST_SLOT || !isHeld) proposalByAttempt.set(attempt, event);
  }
  return proposalByAttempt;
}

const describeUnfinishedRepeat = ({ slot, loc }: MappedEvent): string =>
  `Slot ${slot!} gets a new proposal at ${loc}, but no log file shows the outcome. ` +
  'The object may have been re-created.';

function findAttempts(events: readonly MappedEvent[]): {
  attemptByEvent: Map<MappedEvent, Attempt>;
  decisions: Decision[];
} {
  const attemptByEvent = new Map<MappedEvent, Attempt>();
  const attemptByNode = new Map<string, Attempt>();
  const decisions = new Map<string, Decision>();
  let time = 0;
  let lastOrder: string | undefined;
  for (const event of events) {
    if (event.order !== undefined && event.order !== lastOrder) {
      lastOrder = event.order;
      time++;
    }
    if (event.slot === undefined) continue;
    const slot = Number(event.slot);
    const isRelease = 'x-released' in event;
    let attempt = attemptByNode.get(event.at);
    if (attempt?.slot !== slot || (attempt.decision !== undefined && !isRelease))
      attemptByNode.set(event.at, (attempt = { slot, time }));
    attemptByEvent.set(event, attempt);
    if (event.kind !== 'decided') continue;
    const key = JSON.stringify([slot, event.value]);
    attempt.decision ??= decisions.get(key);
    if (attempt.decision === undefined)
      decisions.set(key, (attempt.decision = { slot, time, event, releaseTime: Infinity }));
    if (isRelease) attempt.decision.releaseTime = time;
  }
  return { attemptByEvent, decisions: [...decisions.values()] };
}

/**
 * Starts a generation at each value decided in the first slot. Earlier decisions belong to a
 * generation that began before the log files.
 */
function groupIntoGenerations(decisions: readonly Decision[]): Generation[] {
  const generations: Generation[] = [{ startTime: 0, decisions: [], decisionBySlot: new Map() }];
  // The order of simultaneous decisions is unknown. Placing the longest hold first keeps an
  // overlap visible.
  const sortedDecisions = [...decisions].sort(
    (a, b) => a.time - b.time || a.slot - b.slot || (a.releaseTime > b.releaseTime ? -1 : 1),
  );
  for (const decision of sortedDecisions) {
    const { slot, time } = decision;
    let generation = generationFor(decision, generations);
    if (slot === FIRST_SLOT || mayFollowRecreation(decision, generation))
      generations.push(
        (generation = { startTime: time, decisions: [], decisionBySlot: new Map() }),
      );
    generation.decisions.push(decision);
    generation.decisionBySlot.set(slot, decision);
  }
  return generations.filter((generation) => generation.decisions.length > 0);
}

/**
 * Returns true if the slot is decided again, and a re-creation in a missing log file could explain
 * that: nobody holds the object, or the two decisions follow different predecessors.
 */
function mayFollowRecreation(
  { slot, time, event }: Decision,
  { decisions, decisionBySlot }: Generation,
): boolean {
  const earlier = decisionBySlot.get(slot);
  if (earlier === undefined) return false;
  const predecessors = [earlier.event, event].map(predecessorOf);
  const haveOtherPredecessors = !predecessors.includes('') && predecessors[0] !== predecessors[1];
  return haveOtherPredecessors || decisions.at(-1)!.releaseTime <= time;
}

const predecessorOf = (event: MappedEvent): unknown =>
  'x-follows' in event ? event['x-follows'] : '';

/**
 * A decision at the very time when a generation begins may belong to the previous one. It does if
 * it continues only that generation's slots.
 */
function generationFor({ slot, time }: Decision, generations: readonly Generation[]): Generation {
  const [previous, latest] = [generations.at(-2), generations.at(-1)!];
  if (previous === undefined || latest.startTime !== time) return latest;
  const continues = ({ decisionBySlot }: Generation): boolean =>
    decisionBySlot.has(slot - 1) && !decisionBySlot.has(slot);
  return continues(previous) && !continues(latest) ? previous : latest;
}

/** Returns the index of the generation that was current at this time, by binary search. */
function indexAt(generations: readonly Generation[], time: number): number {
  const nextIndex = findFirstIndex(generations, ({ startTime }) => startTime > time);
  return Math.max(0, nextIndex - 1);
}

/**
 * Describes each decision that was neither released nor replaced when the next generation
 * began. That is no definite violation: the holder may have stopped, or its log file may end early.
 */
function* describeUnreleasedHolds(generations: readonly Generation[]): Generator<string> {
  for (const [index, next] of generations.slice(1).entries()) {
    const { decisions } = generations[index]!;
    const lastEarlierSlot = decisions
      .filter(({ time }) => time < next.startTime)
      .reduce((highest, { slot }) => Math.max(highest, slot), 0);
    const lastHolds = decisions.filter(({ slot }) => slot >= lastEarlierSlot);
    // Nobody takes over from a holder in no time, so these may belong to the older generation.
    const instantlyReplaced = next.decisions
      .filter(({ time }) => time === next.startTime)
      .slice(0, -1);
    for (const { releaseTime, event } of [...lastHolds, ...instantlyReplaced])
      if (releaseTime > next.startTime)
        yield (
          `There may be two holders: the hold that began at ${event.loc} was not released ` +
          `when the re-created object was acquired at ${next.decisions[0]!.event.loc}.`
        );
  }
}

const describeLateStarts = (generations: readonly Generation[]): string[] =>
  generations
    .slice(1)
    .map(({ decisions }) => decisions[0]!)
    .filter(({ slot }) => slot !== FIRST_SLOT)
    .map(
      ({ slot, event }) =>
        `Slot ${slot} is decided again at ${event.loc}. Either an old copy of the object was ` +
        'restored, or the log file that shows its re-creation is missing.',
    );

/** Returns a power of ten above every slot, so that a moved slot ends in its original number. */
function rangeSizeFor(attempts: Iterable<Attempt>): number {
  let size = MIN_SLOTS_PER_GENERATION;
  for (const { slot } of attempts) while (size <= slot && Number.isFinite(size)) size *= 10;
  return size;
}
