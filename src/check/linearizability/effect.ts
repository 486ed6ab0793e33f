/** Operations of a register as what they need of its value, and what they make of it. Values are numbers from 0 on. */

export interface Effect {
  /** The only value that it can have found; ANY. */
  readonly needs: number;
  /** The only value that it cannot have found; NONE. */
  readonly not: number;
  /** The value that it leaves; SAME as before. */
  readonly gives: number;
  readonly begun: number;
  /** It takes effect between its beginning and its end. Infinity: nobody knows when it ended. */
  readonly ended: number;
  /** It did take effect. Otherwise it may have, or not. */
  readonly isSure: boolean;
}

export const ANY = -1;
export const NONE = -1;
export const SAME = -1;
/** A value that nobody needs: each of them is as good as another. */
export const OTHER = -2;

export const fits = ({ needs, not }: Effect, value: number): boolean =>
  (needs === ANY || needs === value) && (not === NONE || not !== value);

export const isReader = ({ gives }: Effect): boolean => gives === SAME;

/** It writes, whatever was there before. */
export const isBlind = ({ needs, gives }: Effect): boolean => needs === ANY && gives !== SAME;
