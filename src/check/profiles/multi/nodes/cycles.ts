/**
 * Finds per-node logs that are valid in each slot alone, but in no interleaving of all slots. The
 * nodes then wait for each other in a cycle that passes through several slots.
 *
 * Take a deadlock of the merge, and a set of blocked nodes that wait only for each other. In every
 * interleaving, the next event of one of these nodes comes first. If each of those events violates
 * a rule when it comes first, no interleaving is valid. cycles.test.ts compares this with trying
 * every interleaving.
 */

import { loggedEventOf } from '../../../../trace/logged-event.js';
import type { PartEvent } from '../../../../trace/node-cursor.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { type Visibility, createClassifyingContext } from '../../../diagnosis/classify.js';
import type { Resolution } from '../../../evidence/resolution.js';
import type { MergedTrace, PhaseOf, WaitChain } from '../../../ordering/linearize.js';
import { needsEvent, rootCauses } from '../../../ordering/root-causes.js';
import { checkEvent } from '../../../rules/check-event.js';
import { compileTrace } from '../../../rules/compile.js';
import { isSafetyFinding } from '../../../rules/finding.js';
import { namedSlotsOf, onlySlotOf } from '../slots/projection.js';

/** The next events of all blocked nodes, starting with the event that the merge took anyway. */
export type Deadlock = readonly PartEvent[];

/** Orders one slot's events on their own. */
export type SlotOrderer = (slot: number, phaseOf?: PhaseOf) => MergedTrace;

/** An event that violates a rule if it comes before the next events of the other blocked nodes. */
interface BlockedEvent {
  readonly head: PartEvent;
  readonly slot: number;
  /** The slot's events in that order, and the line of `head` among them. */
  readonly order: MergedTrace;
  readonly line: number;
  /** For each other node, its first event after the deadlock that may be a prerequisite. */
  readonly awaited: readonly PartEvent[];
  readonly isSafetyViolation: boolean;
  /** Undefined unless blind spots explain every finding. */
  readonly resolutions: readonly Resolution[] | undefined;
}

export interface Cycle extends BlockedEvent {
  readonly waitChain: WaitChain;
}

const MAX_EXAMINED_DEADLOCKS = 20;
const MAX_SLOTS_PER_EVENT = 20;

const slotsOfDeadlock = (deadlock: Deadlock): number[] => [
  ...new Set(deadlock.flatMap(({ event }) => namedSlotsOf(event).slice(-MAX_SLOTS_PER_EVENT))),
];

/** An event that spans slots, such as a promise, is tested in all slots of the deadlock. */
const slotsToTest = (head: PartEvent, deadlock: Deadlock): number[] =>
  slotsOfDeadlock(onlySlotOf(head.event) === undefined ? deadlock : [head]);

const lineOf = ({ trace }: MergedTrace, { event: { at, i } }: PartEvent): number | undefined =>
  trace.events.find(({ event }) => event.at === at && event.i === i)?.line;

/** Returns true if the event follows its prerequisites in this order of a slot's events. */
function isInPlace(order: MergedTrace, head: PartEvent): boolean {
  const line = lineOf(order, head);
  return line !== undefined && !order.unexplained.has(line);
}

/**
 * Returns the event to report for the first cycle across slots. `orderBySlot` has the slots that
 * were ordered on their own, and `readSlots` reads the logs again.
 */
export async function findCycle(
  deadlocks: readonly Deadlock[],
  orderBySlot: ReadonlyMap<number, MergedTrace>,
  readSlots: (slots: readonly number[]) => Promise<SlotOrderer>,
  visibility: Visibility,
): Promise<Cycle | undefined> {
  const suspects = deadlocks
    .filter((deadlock) =>
      slotsToTest(deadlock[0]!, deadlock).some(
        (slot) => orderBySlot.has(slot) && isInPlace(orderBySlot.get(slot)!, deadlock[0]!),
      ),
    )
    .slice(0, MAX_EXAMINED_DEADLOCKS);
  const orderSlot = await readSlots([...new Set(suspects.flatMap(slotsOfDeadlock))]);
  for (const deadlock of suspects) {
    const cycle = cycleIn(deadlock, orderSlot, visibility);
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}

function cycleIn(
  deadlock: Deadlock,
  orderSlot: SlotOrderer,
  visibility: Visibility,
): Cycle | undefined {
  const blockedByNode = new Map<string, BlockedEvent>();
  // A set's iterator also visits the members that are added during the iteration.
  const heads = new Set(deadlock.slice(0, 1));
  for (const head of heads) {
    const blocked = findBlockedEvent(head, deadlock, orderSlot, visibility);
    if (blocked === undefined || isExcused(blocked, visibility)) return undefined;
    blockedByNode.set(head.event.at, blocked);
    for (const other of deadlock) if (awaits(blocked, other.event.at)) heads.add(other);
  }
  // Replies come last, because no node can really answer a message before it is sent.
  const blockedEvents = [...blockedByNode.values()].sort(
    (a, b) => Number(isReply(a.head.event)) - Number(isReply(b.head.event)),
  );
  const members = rootCauses(blockedEvents, (blocked, { head }) => awaits(blocked, head.event.at));
  // Any one violation explains the cycle, so only the mildest one is certain.
  const culprit =
    blockedEvents.find(({ resolutions }) => resolutions !== undefined) ??
    members.find(({ isSafetyViolation }) => !isSafetyViolation) ??
    members[0]!;
  return { ...culprit, waitChain: waitChainOf(culprit, blockedByNode) };
}

const isReply = ({ kind }: TraceEvent): boolean => kind === 'accepted' || kind === 'promise';

const awaits = ({ awaited }: BlockedEvent, node: string): boolean =>
  awaited.some(({ event }) => event.at === node);

/**
 * Returns true if an open start excuses the event. The awaited events pass for repeats only if the
 * whole trace starts late.
 */
const isExcused = (blocked: BlockedEvent, { spots }: Visibility): boolean =>
  blocked.resolutions?.every(
    ({ excuse, blindSpots }) =>
      excuse !== undefined &&
      (spots.start.ofTrace.kind === 'cut' ||
        blindSpots.some(
          (spot) =>
            'node' in spot && spot.node !== blocked.head.event.at && !awaits(blocked, spot.node),
        )),
  ) === true;

function findBlockedEvent(
  head: PartEvent,
  deadlock: Deadlock,
  orderSlot: SlotOrderer,
  visibility: Visibility,
): BlockedEvent | undefined {
  const headIndexByNode = new Map(deadlock.map(({ event }) => [event.at, Number(event.i)]));
  const phaseOf: PhaseOf = ({ at, i }) => {
    if (Number(i) < (headIndexByNode.get(at) ?? Infinity)) return 0;
    return at === head.event.at && i === head.event.i ? 1 : 2;
  };
  for (const slot of slotsToTest(head, deadlock)) {
    // The slot's own analysis reports an event that is valid in no order of that slot.
    if (!isInPlace(orderSlot(slot), head)) continue;
    const order = orderSlot(slot, phaseOf);
    const line = lineOf(order, head)!;
    const checker = createClassifyingContext(compileTrace(order.trace), { ...visibility, slot });
    for (const entry of order.trace.events.slice(0, line))
      checkEvent(checker, entry.event, entry.line);
    const findings = checker.findings.filter(
      (finding) => finding.line === line && finding.severity !== 'warning',
    );
    const awaited = awaitedEvents(order, line);
    if (!order.unexplained.has(line) || findings.length === 0 || awaited.length === 0) continue;
    const resolutions = findings.flatMap((finding) => checker.resolutions.get(finding) ?? []);
    return {
      head,
      slot,
      order,
      line,
      awaited,
      isSafetyViolation: findings.some(isSafetyFinding),
      resolutions: resolutions.length === findings.length ? resolutions : undefined,
    };
  }
  return undefined;
}

function awaitedEvents({ trace: { events, places } }: MergedTrace, line: number): PartEvent[] {
  const blockedEvent = events[line - 1]!.event;
  const firstByNode = new Map<string, PartEvent>();
  for (const { event, line: laterLine } of events.slice(line))
    if (
      event.at !== blockedEvent.at &&
      !firstByNode.has(event.at) &&
      needsEvent(blockedEvent, event)
    )
      firstByNode.set(event.at, { event, ...places![laterLine]! });
  return [...firstByNode.values()];
}

function waitChainOf(
  culprit: BlockedEvent,
  blockedByNode: ReadonlyMap<string, BlockedEvent>,
): WaitChain {
  const chain: WaitChain[number][] = [];
  const add = (how: 'needed' | 'earlier', { file, line, event }: PartEvent): number =>
    chain.push({ how, file, line, kind: loggedEventOf(event).kind, loc: event.loc });
  const visited = new Set<BlockedEvent>();
  for (let blocked = culprit; !visited.has(blocked);) {
    visited.add(blocked);
    const needed = blocked.awaited[0]!;
    blocked = blockedByNode.get(needed.event.at)!;
    add('needed', needed);
    if (needed.event.i !== blocked.head.event.i) add('earlier', blocked.head);
  }
  return chain;
}
