/**
 * The fast path for repetitive lines in long Multi-Paxos traces. Most lines repeat an earlier event
 * for another slot and value, and only move that slot along a cached transition (state-cache.ts).
 * Such lines are matched as bytes and applied without building an event; their trace-wide effects
 * already happened with the earlier event. Every other line goes to `StreamingChecker.feed`.
 * fast-path.test.ts compares both paths.
 */
import type { Ballot } from '../../../../../model/words.js';
import { AlikeLines } from '../../../../trace/alike-lines.js';
import { CountedLines } from '../../../../trace/counted-lines.js';
import type { Skip } from '../../../../trace/parse/lines.js';
import type { BallotToken, TraceEvent } from '../../../../trace/wire/wire.js';
import { keyOfValue } from '../slots/live-terms.js';
import type { OwnBallots } from '../slots/own-ballots.js';
import { numberIn, placeAmong } from '../slots/own-ballots.js';
import { SIZE } from '../slots/slot-pages.js';
import { after, readyKey } from '../slots/slot-states.js';
import type { Step } from '../slots/slot-states.js';
import { FREQUENT, NODES, plainKey } from '../slots/step-keys.js';
import type { LogChecker } from './log.js';

/** The slot-independent part of an event, shared by lines with the same prefix. */
interface EventTemplate {
  readonly event: TraceEvent;
  readonly node: number;
  /** The event kind's code in transition keys. */
  readonly kind: number;
  /** The event's ballot, if it has one. */
  readonly ballots: readonly Ballot[];
  /**
   * Caches the last change of a slot's ballots. Consecutive slots start identically and can then
   * share one object.
   */
  renaming: { readonly step: Step; readonly own: OwnBallots; readonly names: OwnBallots } | null;
}

const FAST_PATH_KINDS: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
  'applied',
]);

/** Tracks the next event index of each node when per-node logs are merged. */
export interface Turns {
  readonly isNext: (at: string, index: number) => boolean;
  readonly pass: (at: string) => void;
}

export class AlikeEvents {
  /** The line being matched, or the unmatched line whose event the checker receives next. */
  line = 0;
  private readonly lines: AlikeLines<EventTemplate> | CountedLines<EventTemplate>;
  private bytes: Uint8Array = new Uint8Array(0);
  private start = 0;

  /**
   * `onEvent` receives each event that the fast path consumes. With `nodeTurns`, for per-node logs,
   * an event is consumed only if it is next and ready.
   */
  constructor(
    private readonly log: LogChecker,
    public tell: ((event: TraceEvent, line: number) => void) | null,
    private readonly turns: Turns | null = null,
  ) {
    this.lines =
      turns === null ? new AlikeLines<EventTemplate>() : new CountedLines<EventTemplate>();
  }

  /** Consumes consecutive matching lines. Throws the same errors as `StreamingChecker.feed`. */
  readonly skip: Skip = (bytes, start, line) => {
    // This line has already failed to match.
    if (this.line === line) return null;
    let next = start;
    for (this.line = line; this.takes(bytes, next); this.line++) next = this.lines.next;
    const lines = this.line - line;
    this.log.events += lines;
    [this.bytes, this.start] = [bytes, next];
    return lines === 0 ? null : { lines, next };
  };

  /**
   * Registers an event that the checker has processed, so that similar lines take the fast path.
   */
  learn(event: TraceEvent, line: number): void {
    const {
      terms: { header, ranks },
      spots,
      excluded,
    } = this.log;
    const { at, kind, ballot } = event as TraceEvent & { readonly ballot?: BallotToken };
    if (
      this.line !== line ||
      !FAST_PATH_KINDS.has(kind) ||
      excluded.end > 0 ||
      spots?.survey.areValuesSizes === true
    )
      return;
    const node = header.nodes.findIndex(({ id }) => id === at);
    // A proposal in another leader's ballot needs the full ownership check.
    if (node >= NODES || (kind === 'accept' && Array.isArray(ballot) && ballot[1] !== at)) return;
    this.lines.learn(this.bytes, this.start, event, () => ({
      event,
      node,
      kind: FREQUENT[kind]!,
      ballots: ballot === undefined ? [] : [ranks.of(ballot)],
      renaming: null,
    }));
  }

  private takes(bytes: Uint8Array, start: number): boolean {
    const { lines, log, turns } = this;
    const template = lines.read(bytes, start);
    if (template === undefined || !this.isUsual(template)) return false;
    const { slot } = lines;
    if (
      turns !== null &&
      (!turns.isNext(template.event.at, (lines as CountedLines<EventTemplate>).index) ||
        log.isGone(template.event.at, slot))
    )
      return false;
    const {
      slots: { pages, shapes, broad },
      configurations,
    } = log;
    if (pages.stateOf(slot) === 0 && !this.begins(slot)) return false;
    const page = pages.pageOf(slot)!;
    const offset = slot % SIZE;
    // The slot may still have pending multi-slot events.
    if (
      page.seen[offset] !== broad.length &&
      (configurations.isChanging || log.slots.upToDate(slot) === undefined)
    )
      return false;
    if (page.states[offset]! < 0) return false;
    const canonical = shapes.of(page.states[offset]! - 1);
    if (
      configurations.isChanging &&
      configurations.inForce(slot).quorums !== canonical.state.quorums
    )
      return false;
    const slotBallots = page.ballots[offset]!;
    const [ballot] = template.ballots;
    // The ballot may be archived, which only the slow path handles.
    if (
      slotBallots.aside !== null &&
      ballot !== undefined &&
      !canonical.atHand.has(numberIn(slotBallots.known, ballot))
    )
      return false;
    if (!lines.isKnown) {
      if (pages.placeOf(slot, keyOfValue(lines.said)) > 0) return false;
      lines.keep();
    }
    const isProposed =
      log.terms.isComplete('propose') && log.values.wasProposed(page.first[offset]!);
    const key = plainKey(
      template.kind,
      template.node,
      ballot === undefined ? 0 : placeAmong(slotBallots.known, ballot),
      1,
      Number(isProposed),
    );
    const transition = canonical.steps.get(key);
    if (transition === undefined || transition.suspects.length > 0) return false;
    if (turns !== null) {
      if (canonical.ready.get(readyKey(key, 0)) !== true) return false;
      turns.pass(template.event.at);
    }
    transition.times += 1;
    page.states[offset] = transition.to.id + 1;
    if (transition.kept !== null)
      page.ballots[offset] = cachedBallotsAfter(transition, slotBallots, template);
    this.note(slot, template);
    return true;
  }

  private isUsual({ event: { at, kind } }: EventTemplate): boolean {
    const { downSince, restarts } = this.log.nodes;
    return (downSince.size === 0 || !downSince.has(at)) && (kind !== 'accept' || !restarts.has(at));
  }

  /** Initializes a slot on its first event. Returns false if the slot was trimmed. */
  private begins(slot: number): boolean {
    const { slots, forgotten } = this.log;
    if (slot <= forgotten) return false;

    slots.beginWith(slot);
    return true;
  }

  /** Applies the event's effects outside the slot's state. */
  private note(slot: number, { event, ballots }: EventTemplate): void {
    const {
      log,
      line,
      tell,
      lines: { said: value },
    } = this;
    const { uses } = log.configurations;
    if (tell !== null) tell({ ...event, slot, value } as TraceEvent, line);
    if (slot > uses.highest || uses.areAsked) uses.see(slot, event, line);
    if (event.kind === 'accept') log.upto.propose(ballots[0]!, slot);
    else if (event.kind === 'applied') log.applied.apply(event.at, slot, line);
  }
}

function cachedBallotsAfter(
  transition: Step,
  slotBallots: OwnBallots,
  template: EventTemplate,
): OwnBallots {
  if (template.renaming?.step !== transition || template.renaming.own !== slotBallots)
    template.renaming = {
      step: transition,
      own: slotBallots,
      names: after(transition, slotBallots, template.ballots),
    };
  return template.renaming.names;
}
