/**
 * Constrains the merged order so that it reproduces the reported violations. A violation's impact
 * depends on the events of its slot that precede it, and each violating slot was ordered
 * separately. Where possible, the merged order keeps the same events before each violation, and the
 * others after it in their slot order.
 */

/** One slot's lines, split at its violation. */
interface SlotConstraint {
  readonly wrong: number;
  /** The lines that must precede the violation and have not been taken yet. */
  readonly before: Set<number>;
  /** The lines that must follow the violation and have not been taken yet, in order. */
  readonly after: Set<number>;
  /** True once the violating line has been taken. */
  isPast: boolean;
}

/** A slot's line numbers in the order found for it, and its violating line. */
export interface SlotOrder {
  readonly lines: readonly number[];
  readonly wrong: number;
}

export class Cuts {
  private readonly cuts: SlotConstraint[];

  /** `slots` must be sorted by importance, highest first. */
  constructor(slots: readonly SlotOrder[]) {
    this.cuts = slots.map(({ lines, wrong }): SlotConstraint => {
      const violationIndex = lines.indexOf(wrong);
      const before = new Set(lines.slice(0, violationIndex).filter((line) => line !== wrong));
      return {
        wrong,
        before,
        isPast: false,
        after: new Set(
          lines.slice(violationIndex + 1).filter((line) => line !== wrong && !before.has(line)),
        ),
      };
    });
  }

  mayCome(line: number): boolean {
    return this.cuts.every(({ wrong, before, after, isPast }) =>
      isPast
        ? !after.has(line) || firstOf(after) === line
        : line === wrong
          ? before.size === 0
          : !after.has(line),
    );
  }

  take(line: number): void {
    for (const constraint of this.cuts) {
      constraint.before.delete(line);
      constraint.after.delete(line);
      constraint.isPast ||= constraint.wrong === line;
    }
  }

  /**
   * Breaks a deadlock: returns the one of `lines` that is next in its slot's order, whether or not
   * it is ready.
   */
  turnOf(lines: readonly number[]): number | undefined {
    const nextLines = this.cuts.map(({ wrong, before, after, isPast }) =>
      isPast ? firstOf(after) : before.size > 0 ? firstOf(before) : wrong,
    );
    return nextLines.find(
      (line) => line !== undefined && lines.includes(line) && this.mayCome(line),
    );
  }

  /** Drops the constraint of the least important slot. Returns false if none is left. */
  relax(): boolean {
    return this.cuts.pop() !== undefined;
  }
}

const firstOf = (lines: ReadonlySet<number>): number | undefined => lines.values().next().value;
