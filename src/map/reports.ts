/** What promises report where a log does not tell it: the last vote that the node cast there, if the log has all of them. */
import type { MapFile } from '../trace/wire/wire.js';
import type { MappedEvent } from './interpreter.js';

type Vote = NonNullable<MappedEvent['votes']>[number];
type Slots = Map<string | undefined, Vote>;

/**
 * Whether it is known what a promise reported. It is not where votes may be missing: if the map does not say that the logs have all, after one for
 * slots that nobody names, and in the first slot of a log that does not begin at the beginning.
 */
export function reportsKnown(
  events: Iterable<MappedEvent>,
  { header }: MapFile,
): (event: MappedEvent) => boolean {
  const first = new Map<string, number>();
  for (const { at, kind, slot, from, upto } of events) {
    // No comparison with NaN holds.
    if (kind === 'accepted' && upto !== undefined) first.set(at, NaN);
    else if ((slot ?? from) !== undefined)
      first.set(at, Math.min(Number(slot ?? from), first.get(at) ?? Infinity));
  }
  const hasVotes = header.complete?.includes('accepted') === true;
  return ({ at, kind, slot, from, votes }) => {
    const begins = first.get(at) ?? 0;
    return (
      kind !== 'promise' ||
      votes !== undefined ||
      (hasVotes && (begins <= 1 || begins < Number(slot ?? from)))
    );
  };
}

/** The votes of each node so far. */
export class Reports {
  private readonly votes = new Map<string, Slots>();

  see({ kind, at, ballot, slot, value, votes }: MappedEvent): void {
    if (kind === 'accepted' && ballot !== undefined)
      this.slotsOf(at).set(slot, {
        ballot,
        ...(slot !== undefined && { slot }),
        ...(value !== undefined && { value }),
      });
    else if (kind === 'restart' && votes !== undefined) {
      const slots: Slots = new Map();
      for (const vote of votes) slots.set(vote.slot, vote);
      this.votes.set(at, slots);
    }
  }

  of({ at, slot, from }: MappedEvent): Vote[] {
    const known = this.slotsOf(at);
    if (slot === undefined)
      return [...known.values()].filter(
        (vote) => from === undefined || Number(vote.slot) >= Number(from),
      );
    const vote = known.get(slot);
    return vote === undefined
      ? []
      : [{ ballot: vote.ballot, ...(vote.value !== undefined && { value: vote.value }) }];
  }

  private slotsOf(at: string): Slots {
    let slots = this.votes.get(at);
    if (slots === undefined) this.votes.set(at, (slots = new Map<string | undefined, Vote>()));
    return slots;
  }
}
