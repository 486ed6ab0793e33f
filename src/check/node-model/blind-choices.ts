/** Remembers the calls of `choose` whose value lay beyond the look-ahead, until a send shows it. */

import type { Effect } from '../../../model/nodes/local-steps.js';
import { isSameJson } from '../../base/objects.js';
import { NONE, type Candidate } from './candidates.js';
import {
  LOOKAHEAD_LINES,
  choiceIn,
  type ChoiceReader,
  type PendingLines,
} from './pending-lines.js';
import type { ModelSend } from './types.js';

export interface Choice {
  readonly read: ChoiceReader;
  readonly domain: readonly unknown[];
  readonly isBlind: boolean;
}

const showsChoice = ({ sent }: Effect, { read }: Choice): boolean =>
  sent.some(({ to, message }) =>
    to.some((name) => choiceIn({ to: name, message }, read) !== undefined),
  );

export class BlindChoices {
  private readonly byPlace = new Map<string, Choice>();
  /** A handler that always sends its choice cannot have made one that the next sends do not show. */
  private readonly isSentAtOnce = new Map<string, boolean>();
  /** The places of the blind choices that an outcome keeps to itself, by the outcome's `sent`. */
  private readonly hiddenPlaces = new WeakMap<Effect['sent'], string[]>();
  /** The places at which a candidate has taken such an outcome. */
  private readonly heldPlaces = new Set<string>();

  noteCall(handler: string, choices: readonly Choice[], effects: readonly Effect[]): void {
    for (const [index, choice] of choices.entries()) {
      const place = index === 0 ? handler : `${handler} ${index}`;
      if (choice.isBlind) this.noteBlindCall(place, choice, effects);
      if (effects.length > 0 && this.isSentAtOnce.get(place) !== false)
        this.isSentAtOnce.set(
          place,
          effects.every((effect) => showsChoice(effect, choice)),
        );
    }
  }

  private noteBlindCall(place: string, choice: Choice, effects: readonly Effect[]): void {
    this.byPlace.set(place, choice);
    const hidden = effects.filter((effect) => !showsChoice(effect, choice));
    const isUnused =
      choice.domain.length > 1 && hidden.every((effect) => isSameJson(effect, hidden[0]));
    if (isUnused) return;
    for (const { sent } of hidden)
      this.hiddenPlaces.set(sent, [...(this.hiddenPlaces.get(sent) ?? NONE), place]);
  }

  noteCandidates(candidates: readonly Candidate[]): void {
    if (this.byPlace.size === 0) return;
    for (const { move } of candidates)
      for (const place of this.hiddenPlaces.get(move.sent) ?? NONE) this.heldPlaces.add(place);
  }

  noteSend(send: ModelSend): void {
    if (this.byPlace.size === 0) return;
    for (const [place, { read }] of this.byPlace)
      if (choiceIn(send, read) !== undefined) {
        this.byPlace.delete(place);
        this.heldPlaces.delete(place);
      }
  }

  /** Finds a choice that no send shows, or whose value was neither offered nor `expected`. */
  missedChoice(
    lines: PendingLines,
    expected: readonly ModelSend[],
  ): { value: unknown } | undefined {
    for (const [place, { read, domain }] of this.byPlace) {
      if (this.isSentAtOnce.get(place) === true) continue;
      const isHeld = this.heldPlaces.has(place);
      const [value] = lines.readChoices(read, NONE, isHeld ? LOOKAHEAD_LINES : undefined);
      const tried = [...domain, ...expected.map((send) => choiceIn(send, read))];
      if (value === undefined ? isHeld : !tried.some((other) => isSameJson(other, value)))
        return { value };
    }
    return undefined;
  }
}
