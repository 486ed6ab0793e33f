/** What operations that have not ended need of the value, and can make of it. */
import type { Effect } from './effect.js';
import { ANY, OTHER, isReader } from './effect.js';

export class Coming {
  /** By value: when the last operation ends that can tell it from others. */
  private readonly toldUntil: Float64Array;
  /** By value: when the last operation begins that surely finds it. */
  private readonly soughtFrom: Float64Array;
  /** By value: the operations that leave it, the last to end first. */
  private readonly sources: readonly number[][];
  /** How many there are. */
  readonly values: number;

  constructor(private readonly effects: readonly Effect[]) {
    this.values =
      1 + effects.reduce((most, { needs, not, gives }) => Math.max(most, needs, not, gives), -1);
    this.toldUntil = new Float64Array(this.values).fill(-Infinity);
    this.soughtFrom = new Float64Array(this.values).fill(-Infinity);
    this.sources = Array.from({ length: this.values }, () => []);
    for (const [each, effect] of effects.entries()) {
      const { needs, not, gives, begun, ended, isSure } = effect;
      for (const value of [needs, not])
        if (value >= 0) this.toldUntil[value] = Math.max(this.toldUntil[value]!, ended);
      if (needs !== ANY && isSure)
        this.soughtFrom[needs] = Math.max(this.soughtFrom[needs]!, begun);
      if (!isReader(effect)) this.sources[gives]!.push(each);
    }
    for (const list of this.sources)
      list.sort((one, other) => effects[other]!.ended - effects[one]!.ended);
  }

  /** The value; or OTHER, if nobody is left who can tell. */
  known(value: number, now: number): number {
    return value >= 0 && this.toldUntil[value]! > now ? value : OTHER;
  }

  /** Somebody who has not begun will find this value, and once it is written over nobody can bring it back. */
  isLost(value: number, done: readonly number[], now: number): boolean {
    if (value < 0 || this.soughtFrom[value]! <= now) return false;
    for (const each of this.sources[value]!) {
      if (this.effects[each]!.ended < now) return true;
      if (!done.includes(each)) return false;
    }
    return true;
  }
}
