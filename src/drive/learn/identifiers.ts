/** What tells the states of a machine apart: for each two of them words that both may be asked, the same for both. */
import type { Alphabet, Carried, Word } from '../acceptor/alphabet.js';
import { NOTHING_CARRIED } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import { followFrom } from './hypothesis.js';
import { keyOf } from '../acceptor/observations.js';

interface Located {
  readonly state: number;
  readonly carried: Carried;
}

/** The answers that the machine gives to the word in this state; null if it lacks a move. */
const answersIn = (machine: Hypothesis, state: number, word: Word): string | null =>
  followFrom(machine, state, word)?.answers.map(keyOf).join() ?? null;

/** The shortest word of these inputs that two states answer differently, where both may be given it; null if there is none. */
function separating(
  alphabet: Alphabet,
  machine: Hypothesis,
  usable: readonly number[],
  one: Located,
  other: Located,
): Word | null {
  const places = [{ a: one, b: other, word: [] as Word }];
  const seen = new Set<string>();
  for (const { a, b, word } of places) {
    for (const index of usable) {
      const [left, right] = [
        machine[a.state]!.moves.get(index),
        machine[b.state]!.moves.get(index),
      ];
      const [leftCarried, rightCarried] = [
        alphabet.carry(a.carried, index),
        alphabet.carry(b.carried, index),
      ];
      if (!left || !right || leftCarried === null || rightCarried === null) continue;
      const longer = [...word, index];
      if (keyOf(left.answer) !== keyOf(right.answer)) return longer;
      const key = `${left.to} ${right.to} ${leftCarried} ${rightCarried}`;
      if (left.to === right.to || seen.has(key)) continue;
      seen.add(key);
      places.push({
        a: { state: left.to, carried: leftCarried },
        b: { state: right.to, carried: rightCarried },
        word: longer,
      });
    }
  }
  return null;
}

/** The identifiers of a machine's states, for the places at which they are needed. */
export class Identifiers {
  /** True if any two places in different states can be told apart. */
  complete = true;
  private readonly words = new Map<string, readonly Word[]>();
  private readonly carriedIn = new Map<number, ReadonlySet<Carried>>();
  /** By state, wherever it is reached: places are many times as many. */
  private readonly byState = new Map<number, readonly Word[]>();

  constructor(
    private readonly alphabet: Alphabet,
    private readonly machine: Hypothesis,
    private readonly usable: readonly number[],
    places: readonly Located[],
  ) {
    for (const { state, carried } of places)
      this.carriedIn.set(state, new Set([...(this.carriedIn.get(state) ?? []), carried]));
    const states = [...this.carriedIn.keys()].sort((one, other) => one - other);
    const pairs = states.flatMap((one) =>
      states.filter((other) => other > one).map((other) => [one, other] as const),
    );
    const pool = this.freePool(pairs);
    for (const [one, other] of pairs)
      this.words.set(`${one}/${other}`, this.between(one, other, pool));
  }

  /** What to ask in this state, as far as a correct cluster can ask it there. */
  of(state: number, carried: Carried): Word[] {
    const words = this.byState.get(state) ?? this.fromAllOthers(state);
    this.byState.set(state, words);
    return words.filter((word) => this.mayFollow(carried, word));
  }

  private fromAllOthers(state: number): Word[] {
    const words = [...this.carriedIn.keys()].flatMap(
      (other) => this.words.get(state < other ? `${state}/${other}` : `${other}/${state}`) ?? [],
    );
    return [...new Map(words.map((word) => [word.join(), word])).values()];
  }

  private mayFollow(carried: Carried, word: Word): boolean {
    return (
      word.reduce<Carried | null>(
        (now, index) => (now === null ? null : this.alphabet.carry(now, index)),
        carried,
      ) !== null
    );
  }

  /** Few words without accepts, which may be asked anywhere, that tell apart all pairs which such words can tell apart. */
  private freePool(pairs: readonly (readonly [number, number])[]): Word[] {
    const { alphabet, machine } = this;
    const free = this.usable.filter((index) => alphabet.input(index).kind !== 'accept');
    const pool: Word[] = [];
    for (const [one, other] of pairs) {
      if (pool.some((word) => this.separates(word, one, other))) continue;
      const word = separating(
        alphabet,
        machine,
        free,
        { state: one, carried: NOTHING_CARRIED },
        { state: other, carried: NOTHING_CARRIED },
      );
      if (word !== null) pool.push(word);
    }
    return pool.sort((one, other) => one.length - other.length);
  }

  private separates(word: Word, one: number, other: number): boolean {
    const [left, right] = [
      answersIn(this.machine, one, word),
      answersIn(this.machine, other, word),
    ];
    return left !== null && right !== null && left !== right;
  }

  /** Words for two states, so that of any two places in them both may be asked one. */
  private between(one: number, other: number, pool: readonly Word[]): Word[] {
    const free = pool.find((word) => this.separates(word, one, other));
    if (free !== undefined) return [free];
    const found: Word[] = [];
    for (const left of this.carriedIn.get(one)!) {
      for (const right of this.carriedIn.get(other)!) {
        if (found.some((word) => this.mayFollow(left, word) && this.mayFollow(right, word)))
          continue;
        const word = separating(
          this.alphabet,
          this.machine,
          this.usable,
          { state: one, carried: left },
          { state: other, carried: right },
        );
        if (word === null) this.complete = false;
        else found.push(word);
      }
    }
    return found;
  }
}
