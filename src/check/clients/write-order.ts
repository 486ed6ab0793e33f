/**
 * Checks `write-follows-reply`: a request takes effect above every slot that was acknowledged before
 * it began. A request in a lower slot is only a suspect, because later events may show that it is
 * skipped there, or that the acknowledged request took effect lower still.
 */

import { allows } from '../../../model/guard.js';
import { writeFollowsReply } from '../../../model/rules/client-rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { PassOverReason } from '../evidence/types.js';
import type { Monitor } from './monitor.js';
import { type RequestPlaces, recentRequestsIn } from './places.js';
import type { Reply } from './replies.js';
import type { Request, RequestTable, Start } from './requests.js';
import { type Outcome, MAX_VIOLATIONS, createViolation, describeRequest } from './violation.js';

/** A reply that claims its request to be chosen in `slot`. */
interface Acknowledgement {
  readonly reply: Reply;
  readonly slot: number;
  /** The highest slot of this reply and of those before it. */
  readonly highestSlot: number;
}

interface Suspect {
  readonly request: Request;
  readonly start: Start;
  readonly slot: number;
  /** The request's execution, or else the first event that shows its slot. */
  source: TracedEvent;
  /** The replies before `start` that name a higher slot. */
  readonly overtaken: readonly Acknowledgement[];
  /** The number of requests and replies before the suspicion arose. */
  readonly eventCount: number;
}

/** One reply is enough to blame a suspect, unless that reply was for a duplicate. */
const MAX_OVERTAKEN_REPLIES = 16;
/** Later attempts of a request matter only if this many have failed. */
const MAX_STARTS = 16;

export class WriteOrder {
  /** The number of requests that began after a reply, and whose slot then became known. */
  comparedCount = 0;
  /** By client in per-node order, and otherwise all under the empty string. */
  private readonly acknowledgements = new Map<string, Acknowledgement[]>();
  private readonly suspects = new Map<number, Suspect[]>();
  /** The violations of old suspects, if the lines are in real order and if clocks are skewed. */
  private readonly settled = { inOrder: [] as Outcome[], skewed: [] as Outcome[] };
  private eventCount = 0;

  constructor(
    private readonly requests: RequestTable,
    private readonly places: RequestPlaces,
    private readonly isInOrder: boolean,
    private readonly window: number,
    private readonly monitor: Monitor,
  ) {}

  private acknowledgementsAt(at: string): Acknowledgement[] {
    const scope = this.isInOrder ? '' : at;
    let list = this.acknowledgements.get(scope);
    if (list === undefined) this.acknowledgements.set(scope, (list = []));
    return list;
  }

  /** Records a `propose` event. `isAttempt` is false if it repeats another node's. */
  recordProposal(request: Request, { event, line }: TracedEvent, isAttempt: boolean): void {
    this.settleOldSuspects();
    const { starts, attemptCount: attempt } = request;
    // Without the real order, a leader may see only a retry, and any client's attempt may be the first.
    const isStart = this.isInOrder ? isAttempt : !this.requests.isLeader(event.at);
    if (!isStart || request.isRetry || starts.length >= MAX_STARTS) return;
    const acknowledgedSlot = this.requests.asksForSlot(request)
      ? undefined
      : this.acknowledgementsAt(event.at).at(-1)?.highestSlot;
    const start = { event, line, attempt, acknowledgedSlot };
    request.starts = starts.length === 0 ? [start] : [...starts, start];
  }

  /** A failed attempt has no effect, so the request begins anew with the next one. */
  recordFailure(request: Request, failedAttempt: number): void {
    if (this.isInOrder)
      request.starts = request.starts.filter(({ attempt }) => attempt !== failedAttempt);
  }

  /** Records a reply that claims its request to be chosen in `slot`. */
  recordReply(reply: Reply, slot: number): void {
    this.settleOldSuspects();
    const { request } = reply;
    // A request with another's value may be its retry, which is answered with the old slot.
    if (request !== undefined && this.requests.isOnlySource(request))
      this.recordPlace(request, slot, reply);
    const list = this.acknowledgementsAt(reply.event.at);
    const highestSlot = Math.max(slot, list.at(-1)?.highestSlot ?? slot);
    const capacity = recentRequestsIn(this.window);
    if (list.push({ reply, slot, highestSlot }) >= capacity) list.splice(0, capacity >> 1);
  }

  /** Records that `source` shows the request to be in the slot. */
  recordPlace(request: Request, slot: number, source: TracedEvent): void {
    const start = request.starts[0];
    if (start?.acknowledgedSlot === undefined) return;
    if (!request.isCompared) this.comparedCount += 1;
    request.isCompared = true;
    if (allows(writeFollowsReply, { slot, acknowledgedSlot: start.acknowledgedSlot })) return;
    // The reply was for this slot, or an attempt that is no longer in memory has put the request there.
    if (slot === start.acknowledgedSlot || this.precedesStart(request, slot, start)) return;
    const suspects = this.suspects.get(slot) ?? [];
    const known = suspects.find((suspect) => suspect.request === request);
    if (known === undefined) {
      const overtaken = this.findOvertaken(start, slot);
      suspects.push({ request, start, slot, source, overtaken, eventCount: this.eventCount });
      this.suspects.set(slot, suspects);
    } else if (source.event.kind === 'executed') known.source = source;
    else return;
    this.monitor.onSuspicion();
  }

  recordApplied(slot: number): void {
    if (this.suspects.has(slot)) this.monitor.onSuspicion();
  }

  /** Judges suspects for good while the facts about their slots and values are still in memory. */
  private settleOldSuspects(): void {
    const oldest = ++this.eventCount - Math.min(this.window, recentRequestsIn(this.window)) / 2;
    if (this.suspects.size === 0) return;
    for (const [slot, suspects] of this.suspects) {
      if (suspects[0]!.eventCount > oldest) break;
      for (const suspect of suspects) this.settle(suspect);
      this.suspects.delete(slot);
    }
  }

  private settle(suspect: Suspect): void {
    for (const hasClockSkew of [false, true]) {
      const settled = this.settled[hasClockSkew ? 'skewed' : 'inOrder'];
      const outcome = settled.length < MAX_VIOLATIONS && this.judge(suspect, hasClockSkew);
      if (!outcome) continue;
      if (typeof outcome[0] !== 'string') settled.push(outcome);
      else if (!hasClockSkew) this.monitor.passedOver.add(outcome[0], outcome[1]);
    }
  }

  private precedesStart(request: Request, slot: number, { line }: Start): boolean {
    const { places } = this;
    const slots = [
      slot,
      ...(this.requests.isOnlySource(request) ? [] : this.listedSlotsOf(request)),
    ];
    return this.isInOrder && slots.some((each) => places.isChosenBefore(each, line));
  }

  private listedSlotsOf({ event: { op } }: Request): readonly number[] {
    return op === undefined ? [] : this.places.facts.slotsListing(op);
  }

  private findOvertaken(start: Start, slot: number): Acknowledgement[] {
    const list = this.acknowledgementsAt(start.event.at);
    const overtaken: Acknowledgement[] = [];
    for (let index = list.length - 1; index >= 0; index--) {
      const each = list[index]!;
      if (each.highestSlot <= slot || overtaken.length === MAX_OVERTAKEN_REPLIES) break;
      if (each.reply.line < start.line && each.slot > slot) overtaken.push(each);
    }
    return overtaken;
  }

  /** Judges the events so far; more may follow. */
  *report(hasClockSkew: boolean): Generator<Outcome> {
    yield* this.settled[hasClockSkew ? 'skewed' : 'inOrder'];
    for (const suspects of this.suspects.values())
      for (const suspect of suspects) {
        const outcome = this.judge(suspect, hasClockSkew);
        if (outcome !== undefined) yield outcome;
      }
  }

  private judge(suspect: Suspect, hasClockSkew: boolean): Outcome | undefined {
    const { request, start, slot, source } = suspect;
    const unjudged = (reason: PassOverReason): Outcome => [reason, start];
    const effect = this.effectIn(slot, request);
    if (effect === 'none') return undefined;
    if (suspect.overtaken.length === 0) return unjudged('too-old');
    const isRealOrder = this.isInOrder && !hasClockSkew;
    const overtaken = suspect.overtaken.filter(
      ({ reply }) => isRealOrder || this.isOfOneClient(reply, suspect),
    );
    const higher = overtaken.find((each) => this.effectSlotOf(each) > slot);
    if (higher === undefined)
      return overtaken.some((each) => this.isAmbiguous(each.reply.request, each.slot))
        ? unjudged('same-value')
        : undefined;
    // Only the real order shows which of the requests with one value began first.
    if (!isRealOrder && this.isAmbiguous(request, slot)) return unjudged('same-value');
    if (effect === 'pending') return unjudged('not-executed');
    if (this.requests.mayBeLeadersOwn(request)) return unjudged('possible-batch');
    const { reply } = higher;
    const acknowledgedSlot = this.effectSlotOf(higher);
    const violation = createViolation(
      writeFollowsReply,
      { slot, acknowledgedSlot },
      source,
      [reply, start],
      {
        expected: `a slot above ${acknowledgedSlot}, which a client was told of before the request began`,
        got: `an effect of ${describeRequest(request)} in slot ${slot}`,
      },
    );
    return [{ ...violation, effect: reply, slot }, source];
  }

  /** Where replicas log their commands, a chosen request may yet be skipped. */
  private effectIn(slot: number, request: Request): 'certain' | 'pending' | 'none' {
    const { op } = request.event;
    const { chosen, reached, isApplied } = this.places.facts.contentOf(slot)?.commands ?? {};
    if (op !== undefined) {
      if (reached?.has(op) === true) return reached.get(op)! ? 'certain' : 'none';
      if (this.places.listsRequests(slot) && chosen?.has(op) !== true) return 'none';
    }
    return this.monitor.logsCommands() && isApplied !== true ? 'pending' : 'certain';
  }

  /** Without the real order, only one client's own lines show that a reply came first. */
  private isOfOneClient(
    { event: { at } }: Reply,
    { request: { starts }, start }: Suspect,
  ): boolean {
    return !this.requests.isLeader(at) && [start, ...starts].every(({ event }) => event.at === at);
  }

  /** An acknowledged request may also be chosen in a lower slot, and then takes effect there. */
  private effectSlotOf({ reply: { event, request }, slot }: Acknowledgement): number {
    const { places } = this;
    const op = event.op ?? request?.event.op;
    const executionSlot =
      op === undefined ? undefined : places.facts.commands().executionSlotOf(op);
    if (executionSlot !== undefined) return Math.min(slot, executionSlot);
    return Math.min(slot, ...places.unskippedSlotsOf(request, op));
  }

  /** Returns true if the slot may hold another request with the same value. */
  private isAmbiguous(request: Request | undefined, slot: number): boolean {
    if (request === undefined || this.requests.isOnlySource(request)) return false;
    return request.event.op === undefined || !this.places.listsRequests(slot);
  }
}
