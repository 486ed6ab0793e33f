/**
 * The fast path for repetitive lines in long Multi-Paxos traces. Most lines differ from an earlier
 * line only in their slot and value. Such a line is matched as bytes, without building an event,
 * and the slot's next state is looked up in the transition cache (state-cache.ts). Its effects
 * outside the slot were already applied for the earlier line. Every other line goes to
 * `StreamingChecker.feed`. fast-path.slow.test.ts compares both paths.
 */
import type { Ballot } from '../../../../../model/types.js';
import { LineCache } from '../../../../trace/line-cache.js';
import { IndexedLineCache } from '../../../../trace/indexed-line-cache.js';
import type { LineSkipper } from '../../../../trace/parse/lines.js';
import type { BallotToken, TraceEvent } from '../../../../trace/wire/wire.js';
import { keyOfValue } from '../slots/streaming-symbols.js';
import type { SlotBallots } from '../slots/slot-ballots.js';
import { localNumberOf, relativePositionOf } from '../slots/slot-ballots.js';
import { SLOTS_PER_PAGE } from '../slots/slot-pages.js';
import { ballotsAfterTransition, readinessKey } from '../slots/state-cache.js';
import type { SlotTransition } from '../slots/state-cache.js';
import { EVENT_KIND_CODES, MAX_PACKED_NODES, packTransitionKey } from '../slots/transition-keys.js';
import type { NodeSurvey } from '../../../evidence/survey.js';
import type { StreamingChecker } from './streaming-checker.js';
import { settlesValue } from './slot-table.js';

/**
 * The minimum trace length, in events, for using the fast path that consumes repetitive lines
 * without parsing them. It does not pay off in shorter traces.
 */
export const MIN_FAST_PATH_EVENTS = 500;

/**
 * The parts of an event that do not depend on its slot. Log lines that start with the same bytes
 * share one template.
 */
interface EventTemplate {
  readonly event: TraceEvent;
  readonly node: number;
  readonly survey: NodeSurvey | undefined;
  /** The event kind's code in transition keys. */
  readonly kind: number;
  /** The event's ballot, if it has one. */
  readonly ballots: readonly Ballot[];
  /**
   * Caches a slot's ballots before and after the last use of this template. Consecutive slots
   * usually start with the same ballots, so they can share the resulting object.
   */
  lastBallotChange: {
    readonly transition: SlotTransition;
    readonly ballotsBefore: SlotBallots;
    readonly ballotsAfter: SlotBallots;
  } | null;
}

const FAST_PATH_KINDS: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
  'applied',
]);

/** Tracks the next event index of each node when per-node logs are merged. */
export interface NodeTurns {
  readonly isNext: (at: string, index: number) => boolean;
  readonly skipNext: (at: string) => void;
}

export class RepeatedLineFastPath {
  /**
   * The number of the line that the fast path is trying to match. If the match fails, this line is
   * parsed normally, and its event is the next one that the checker receives.
   */
  line = 0;
  private readonly lines: LineCache<EventTemplate> | IndexedLineCache<EventTemplate>;
  private bytes: Uint8Array = new Uint8Array(0);
  private start = 0;

  /**
   * `onEvent` receives each event that the fast path consumes. `nodeTurns` is given when per-node
   * logs are merged. The fast path then consumes an event only if it is next in its node's order
   * and its prerequisites have been merged.
   */
  constructor(
    private readonly checker: StreamingChecker,
    public onEvent: ((event: TraceEvent, line: number) => void) | null,
    private readonly nodeTurns: NodeTurns | null = null,
  ) {
    this.lines =
      nodeTurns === null ? new LineCache<EventTemplate>() : new IndexedLineCache<EventTemplate>();
  }

  /** Consumes consecutive matching lines. Throws the same errors as `StreamingChecker.feed`. */
  readonly skip: LineSkipper = (bytes, start, line) => {
    // The fast path has already failed to match this line.
    if (this.line === line) return null;
    let nextLineStart = start;
    for (this.line = line; this.tryConsume(bytes, nextLineStart); this.line++)
      nextLineStart = this.lines.nextLineStart;
    const lines = this.line - line;
    this.checker.eventCount += lines;
    [this.bytes, this.start] = [bytes, nextLineStart];
    return lines === 0 ? null : { lines, next: nextLineStart };
  };

  /**
   * Registers an event that the checker has processed, so that similar lines take the fast path.
   */
  registerTemplate(event: TraceEvent, line: number): void {
    const {
      symbols: { header, ranks },
      blindSpots,
    } = this.checker;
    const { at, kind, ballot } = event as TraceEvent & { readonly ballot?: BallotToken };
    if (
      this.line !== line ||
      !FAST_PATH_KINDS.has(kind) ||
      // The checker must see a replica's first line from `since` on.
      ('slot' in event && Number(event.slot) < this.checker.slots.since) ||
      blindSpots?.isInOpening(at) === true ||
      blindSpots?.survey.areValuesSizes === true
    )
      return;
    const node = header.nodes.findIndex(({ id }) => id === at);
    // A proposal in another leader's ballot needs the full ownership check.
    if (
      node >= MAX_PACKED_NODES ||
      (kind === 'accept' && Array.isArray(ballot) && ballot[1] !== at)
    )
      return;
    this.lines.cachePrefix(this.bytes, this.start, event, () => ({
      event,
      node,
      survey: blindSpots?.survey.nodes.get(at),
      kind: EVENT_KIND_CODES[kind]!,
      ballots: ballot === undefined ? [] : [ranks.rankOf(ballot)],
      lastBallotChange: null,
    }));
  }

  private tryConsume(bytes: Uint8Array, start: number): boolean {
    const { lines, checker, nodeTurns } = this;
    // The rules on commands need every event of a slot.
    if (checker.commands.isActive) return false;
    const template = lines.read(bytes, start);
    if (template === undefined || !this.isNodeEligible(template)) return false;
    const { slot } = lines;
    if (slot < checker.slots.since) return false;
    if (
      nodeTurns !== null &&
      !nodeTurns.isNext(template.event.at, (lines as IndexedLineCache<EventTemplate>).index)
    )
      return false;
    const {
      slots: { pages, stateCache, multiSlotEvents },
      configurations,
    } = checker;
    if (pages.stateOf(slot) === 0 && !this.tryBeginSlot(slot)) return false;
    const page = pages.pageOf(slot)!;
    const offset = slot % SLOTS_PER_PAGE;
    // Earlier events that cover many slots, such as promises, may not have been applied to this
    // slot yet.
    if (
      page.appliedEventCounts[offset] !== multiSlotEvents.length &&
      (configurations.hasReconfiguration || checker.slots.advance(slot) === undefined)
    )
      return false;
    if (page.states[offset]! < 0) return false;
    const canonical = stateCache.stateById(page.states[offset]! - 1);
    if (
      configurations.hasReconfiguration &&
      configurations.configurationForSlot(slot).quorums !== canonical.state.quorums
    )
      return false;
    const slotBallots = page.ballots[offset]!;
    const [ballot] = template.ballots;
    // The event's ballot may have been moved to the slot's archive of old ballots, which the fast
    // path cannot read.
    if (
      slotBallots.archive !== null &&
      ballot !== undefined &&
      !canonical.activeBallots.has(localNumberOf(slotBallots.active, ballot))
    )
      return false;
    if (!lines.isCacheHit) {
      if (pages.internValue(slot, keyOfValue(lines.value)) > 0) return false;
      lines.cacheSuffix();
    }
    const isProposed =
      checker.symbols.isComplete('propose') &&
      checker.values.wasProposed(page.firstValues[offset]!);
    const key = packTransitionKey(
      template.kind,
      template.node,
      ballot === undefined ? 0 : relativePositionOf(slotBallots.active, ballot),
      1,
      Number(isProposed),
    );
    const transition = canonical.transitions.get(key);
    if (transition === undefined || transition.suspectedRules.length > 0) return false;
    if (nodeTurns !== null) {
      if (canonical.readinessCache.get(readinessKey(key, 0)) !== true) return false;
      nodeTurns.skipNext(template.event.at);
    }
    if (checker.clients.isActive && settlesValue(canonical, transition.nextState)) {
      const event = { ...template.event, slot, value: lines.value } as TraceEvent;
      const valueKey =
        slot > checker.slots.trimmedUpTo ? page.firstValues[offset] : keyOfValue(lines.value);
      checker.clients.recordChosen(slot, valueKey, { event, line: this.line });
    }
    transition.useCount += 1;
    page.states[offset] = transition.nextState.id + 1;
    if (transition.keptBallots !== null)
      page.ballots[offset] = cachedBallotsAfter(transition, slotBallots, template);
    this.applySideEffects(slot, template);
    return true;
  }

  private isNodeEligible({ event: { at, kind } }: EventTemplate): boolean {
    const { crashLineByNode, restarts } = this.checker.nodes;
    return (
      (crashLineByNode.size === 0 || !crashLineByNode.has(at)) &&
      (kind !== 'accept' || !restarts.has(at))
    );
  }

  /** Initializes a new slot or restores a trimmed one. Returns false if the slot is forgotten. */
  private tryBeginSlot(slot: number): boolean {
    const { slots, droppedUpTo } = this.checker;
    if (slot <= droppedUpTo) return false;

    slots.beginSlot(slot);
    return true;
  }

  /** Applies the event's effects outside the slot's state. */
  private applySideEffects(slot: number, { event, ballots, survey }: EventTemplate): void {
    const {
      checker,
      line,
      onEvent,
      lines: { value },
    } = this;
    const { slotUsage } = checker.configurations;
    if (onEvent !== null) onEvent({ ...event, slot, value } as TraceEvent, line);
    if (survey !== undefined && slot > survey.highestSlot) survey.highestSlot = slot;
    if (slot > slotUsage.highestSlot || slotUsage.tracksProposals)
      slotUsage.record(slot, event, line);
    if (event.kind === 'accept') checker.cumulativeVotes.propose(ballots[0]!, slot);
    else if (event.kind === 'applied') checker.applyOrder.apply(event.at, slot, line);
  }
}

function cachedBallotsAfter(
  transition: SlotTransition,
  slotBallots: SlotBallots,
  template: EventTemplate,
): SlotBallots {
  if (
    template.lastBallotChange?.transition !== transition ||
    template.lastBallotChange.ballotsBefore !== slotBallots
  )
    template.lastBallotChange = {
      transition,
      ballotsBefore: slotBallots,
      ballotsAfter: ballotsAfterTransition(transition, slotBallots, template.ballots),
    };
  return template.lastBallotChange.ballotsAfter;
}
