/** The operations of a register, and whether parts of what clients were told can be true. */
import type { Effect } from './effect.js';
import { ANY, OTHER, isReader } from './effect.js';
import type { Operation } from './operations.js';
import { effectOf } from './operations.js';
import type { Budget } from './search.js';
import { endPassed } from './search.js';

/** Seconds; and for each operation what it takes where few overlap. */
const MOST_LOOKED_AT = 20_000_000;
const FOR_EACH = 100;

export class History {
  /** By their ends; operations whose end is known. */
  readonly told: readonly Operation[];
  /** By value, the first one first: the line from which on somebody may have written it, and be done. */
  private readonly writtenBy = new Map<number, number>();

  /** `operations`: by their beginning. `initial`: the value before them; undefined: nobody knows. */
  constructor(
    private readonly operations: readonly Operation[],
    private readonly initial: number | undefined,
  ) {
    this.told = operations
      .filter(({ ended }) => ended !== Infinity)
      .sort((one, other) => one.ended - other.ended);
    for (const { does, value, answer, ended } of this.told)
      if (does !== 'read' && answer !== 'failed' && !this.writtenBy.has(value))
        this.writtenBy.set(value, ended);
  }

  newBudget(): Budget {
    return { left: MOST_LOOKED_AT + FOR_EACH * this.operations.length };
  }

  /**
   * How far some order explains these answers, up to a line: Infinity if all of them, otherwise the first one that may be wrong; null if there was no time
   * left to find out. Whoever is not `believed` took effect by its end, or not at all. Whoever failed had no effect, but for a `suspect`.
   * `isShort`: of what was over before all of these, anything is taken to be possible; that is quicker.
   */
  passes(
    budget: Budget,
    until = Infinity,
    believed?: ReadonlySet<Operation>,
    isShort = false,
    suspect?: Operation,
  ): number | null {
    const since =
      believed === undefined || !isShort
        ? -Infinity
        : [...believed].reduce(
            (first, { begun }) => Math.min(first, begun),
            suspect?.begun ?? Infinity,
          );
    const effects: Effect[] = [];
    for (const operation of this.operations) {
      if (operation.begun > until) break;
      if (operation.ended < since) continue;
      const isOpen = operation.ended > until;
      const effect = effectOf(
        isOpen ? { ...operation, ended: Infinity, answer: 'none' } : operation,
        operation !== suspect &&
          (operation.answer === 'failed' || believed?.has(operation) !== false),
      );
      if (effect !== null) effects.push(effect);
    }
    return endPassed(effects, this.possibleAt(since, effects), budget);
  }

  /** What the value can be before these operations: for those that are over, nobody is believed. */
  private possibleAt(line: number, effects: readonly Effect[]): Iterable<number> {
    const { initial, writtenBy } = this;
    const isPossible = (value: number): boolean =>
      initial === undefined || initial === value || (writtenBy.get(value) ?? Infinity) < line;
    // Whoever found the value of the beginning had begun before anybody was told what it is, or wrote another one.
    const first = effects.reduce(
      (least, effect) =>
        effect.isSure && (effect.needs !== ANY || !isReader(effect))
          ? Math.min(least, effect.ended)
          : least,
      Infinity,
    );
    const found = new Set([initial ?? OTHER]);
    const known = new Set(effects.flatMap(({ needs, not }) => [needs, not]));
    for (const [value, written] of writtenBy) {
      if (written >= line || found.has(OTHER)) break;
      if (!known.has(value)) found.add(OTHER);
    }
    for (const { needs, begun } of effects)
      if (begun < first && needs !== ANY && isPossible(needs)) found.add(needs);
    return found;
  }
}
