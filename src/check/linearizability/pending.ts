/** Goes through the ends of operations, and back, and knows which operations are under way. */
import type { Effect } from './effect.js';
import { isReader } from './effect.js';

export class Pending {
  /** Operations by their ends, those without an end left out. */
  readonly ends: readonly number[];
  /** The next end is this one of them. */
  place = 0;
  readonly readers: number[] = [];
  /** The first to end comes first. */
  readonly writers: number[] = [];
  private begun = 0;

  /** `effects`: by their beginning. */
  constructor(private readonly effects: readonly Effect[]) {
    this.ends = [...effects.keys()]
      .filter((each) => effects[each]!.ended !== Infinity)
      .sort((one, other) => effects[one]!.ended - effects[other]!.ended);
    this.begin();
  }

  /** When the last end was. */
  get now(): number {
    return this.place === 0 ? -Infinity : this.effects[this.ends[this.place - 1]!]!.ended;
  }

  moveTo(place: number): void {
    while (this.place < place) {
      this.remove(this.ends[this.place++]!);
      this.begin();
    }
    while (this.place > place) {
      const back = this.ends[--this.place]!;
      for (; this.effects[this.begun - 1]!.begun > this.effects[back]!.ended; this.begun--)
        this.remove(this.begun - 1);
      this.add(back);
    }
  }

  /** What begins before the next end. */
  private begin(): void {
    const next = this.ends[this.place];
    const until = next === undefined ? Infinity : this.effects[next]!.ended;
    for (
      ;
      this.begun < this.effects.length && this.effects[this.begun]!.begun < until;
      this.begun++
    )
      this.add(this.begun);
  }

  private add(each: number): void {
    const effect = this.effects[each]!;
    if (isReader(effect)) {
      this.readers.push(each);
      return;
    }
    let at = this.writers.length;
    while (at > 0 && this.effects[this.writers[at - 1]!]!.ended > effect.ended) at--;
    this.writers.splice(at, 0, each);
  }

  private remove(each: number): void {
    const list = isReader(this.effects[each]!) ? this.readers : this.writers;
    const at = list.indexOf(each);
    // Ended operations that were without an end are none of these.
    if (at >= 0) list.splice(at, 1);
  }
}
