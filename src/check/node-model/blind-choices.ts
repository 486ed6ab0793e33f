/** Remembers the calls of `choose` whose value lay beyond the look-ahead, until a send shows it. */
import type { Effect } from '../../../model/nodes/local-steps.js';
import { isSameJson } from '../../base/objects.js';
import { NONE } from './candidates.js';
import { choiceIn } from './pending-lines.js';
import type { ChoiceReader, PendingLines } from './pending-lines.js';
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

  noteCall(handler: string, choices: readonly Choice[], effects: readonly Effect[]): void {
    for (const [index, choice] of choices.entries()) {
      const place = index === 0 ? handler : `${handler} ${index}`;
      if (choice.isBlind) this.byPlace.set(place, choice);
      if (effects.length > 0 && this.isSentAtOnce.get(place) !== false)
        this.isSentAtOnce.set(
          place,
          effects.every((effect) => showsChoice(effect, choice)),
        );
    }
  }

  noteSend(send: ModelSend): void {
    if (this.byPlace.size === 0) return;
    for (const [place, { read }] of this.byPlace)
      if (choiceIn(send, read) !== undefined) this.byPlace.delete(place);
  }

  /** Returns a value in the next sends that a handler was not offered, and that `expected` lacks. */
  missedValue(lines: PendingLines, expected: readonly ModelSend[]): unknown {
    for (const [place, { read, domain }] of this.byPlace) {
      if (this.isSentAtOnce.get(place) === true) continue;
      const [value] = lines.readChoices(read, NONE);
      const tried = [...domain, ...expected.map((send) => choiceIn(send, read))];
      if (value !== undefined && !tried.some((other) => isSameJson(other, value))) return value;
    }
    return undefined;
  }
}
