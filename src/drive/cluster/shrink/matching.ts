/** Finds the message in flight that stands for a planned or saved one. */

import { entryOf } from '../../../base/entries.js';
import { isSameJson } from '../../../base/objects.js';
import type { Envelope } from '../../../schedule/schedule.js';
import { isExtensionOf, kindOf } from './message-format.js';
import { nearestMessage } from './similarity.js';
import { type SentMessage, type Step, dialingRouteOf, linkOf, routeOf } from './step.js';

/**
 * Which message a step uses. `content`: the oldest equal one, as in a replay, or else the nearest.
 * `origin`: one that the step's origin sent. `substitute`: the same, or else a similar message that
 * no other step uses. `burst`: like `substitute`, with all that were sent together on its link, such
 * as a new leader's proposals for every slot.
 * `saved`: the oldest that is equal apart from added or removed fields, or else
 * a similar one of the same kind that no later step names.
 */
export type Matching = 'content' | 'origin' | 'substitute' | 'burst' | 'saved';

/** Below this similarity, two messages are probably of different kinds. */
const MIN_SUBSTITUTE_SIMILARITY = 0.6;

/** How many steps ahead a saved schedule can reserve a message. It keeps long replays fast. */
export const MAX_RESERVING_STEPS = 200;

const isCounterpart = (a: Envelope, b: Envelope): boolean =>
  linkOf(a) === linkOf(b) &&
  (isExtensionOf(a.message, b.message) || isExtensionOf(b.message, a.message));

const nearestOfKind = (wanted: Envelope, alike: readonly SentMessage[]): SentMessage | undefined =>
  nearestMessage(
    wanted,
    alike,
    kindOf(wanted.message) === undefined ? MIN_SUBSTITUTE_SIMILARITY : 0,
  );

/** A planned action on a message. */
type Use = Step & { readonly action: Envelope };

const suits = (message: SentMessage, { action, isUpkeep = false }: Use): boolean =>
  isUpkeep === (message.isUpkeep ?? false) && routeOf(action) === routeOf(message);

export class Matcher {
  /** For the id of a step, the planned actions on the messages that it sends. */
  private readonly usesByOrigin = new Map<number, Use[]>();

  constructor(
    private readonly steps: readonly Step[],
    private readonly matching: Matching,
  ) {
    for (const step of steps)
      if ('message' in step.action && step.origin !== undefined)
        entryOf(this.usesByOrigin, step.origin, () => []).push(step as Use);
  }

  listUses(origin: number): readonly Use[] {
    return this.usesByOrigin.get(origin) ?? [];
  }

  /** True if a planned step takes such a message from the same origin. */
  readonly isPlanned = (message: SentMessage): boolean =>
    this.listUses(message.plannedOrigin).some((use) => suits(message, use));

  /** True if each use of a step's messages has one of these for itself. */
  coversUses(origin: number, sent: readonly SentMessage[]): boolean {
    const left = new Set(sent);
    return this.listUses(origin).every((use) =>
      left.delete(left.values().find((message) => suits(message, use))!),
    );
  }

  /** Returns the routes of the handshakes for which the step's messages may have to wait. */
  dialsFor(origin: number): Set<string> {
    const writes = this.listUses(origin).filter(({ isUpkeep }) => !isUpkeep);
    return new Set(writes.map(({ action }) => dialingRouteOf(action)));
  }

  /** True if the plan has a use for what the message's origin sends on its link. */
  private isUsed(message: SentMessage): boolean {
    return this.listUses(message.plannedOrigin).some(
      ({ action }) => action.to === message.to && action.from === message.from,
    );
  }

  /** Returns the message for the step at this index, given those on its link. */
  find(index: number, inFlight: readonly SentMessage[]): SentMessage | undefined {
    const { action, origin, routine, isUpkeep = false } = this.steps[index]!;
    const wanted = action as Envelope;
    const messages = routine
      ? inFlight.filter((message) => (message.isUpkeep ?? false) === isUpkeep)
      : inFlight;
    if (this.matching === 'saved') return this.findSaved(index, messages);
    if (this.matching === 'content')
      return (
        messages.find(({ message }) => isSameJson(message, wanted.message)) ??
        nearestMessage(wanted, messages, 0)
      );
    const fromOrigin = messages.filter((message) => message.plannedOrigin === origin);
    const kind = kindOf(wanted.message);
    const isSameKind = ({ message }: SentMessage): boolean => kindOf(message) === kind;
    if (fromOrigin.some(isSameKind))
      return nearestMessage(wanted, fromOrigin.filter(isSameKind), 0);
    if (this.matching === 'origin') return nearestMessage(wanted, fromOrigin, 0);
    const spares = messages.filter((message) => !this.isUsed(message) && isSameKind(message));
    return nearestOfKind(wanted, spares.reverse()) ?? nearestMessage(wanted, fromOrigin, 0);
  }

  private findSaved(index: number, messages: readonly SentMessage[]): SentMessage | undefined {
    const wanted = this.steps[index]!.action as Envelope;
    const counterpart =
      messages.find(({ message }) => isSameJson(message, wanted.message)) ??
      messages.find((message) => isCounterpart(message, wanted));
    if (counterpart !== undefined) return counterpart;
    const kind = kindOf(wanted.message);
    const spares = messages.filter(({ message }) => kindOf(message) === kind);
    for (const { action } of this.steps.slice(index + 1, index + MAX_RESERVING_STEPS)) {
      const reserved =
        'message' in action ? spares.findIndex((message) => isCounterpart(message, action)) : -1;
      if (reserved >= 0) spares.splice(reserved, 1);
    }
    return nearestOfKind(wanted, spares);
  }
}
