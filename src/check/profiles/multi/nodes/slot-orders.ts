/**
 * What a wrong line is worth depends on the lines of its slot that came before it. Slots that are wrong were put in an order each by
 * itself; in an order of all lines the same lines come before the wrong one of each, and the others after it in their order, as far as that can be.
 */

/** One slot, up to its wrong line and from there on. */
interface Cut {
  readonly wrong: number;
  /** Those that have not come. */
  readonly before: Set<number>;
  /** The same, in their order. */
  readonly after: Set<number>;
  /** The wrong line has come. */
  isPast: boolean;
}

/** The lines of a slot as numbers, in its order. */
export interface SlotOrder {
  readonly lines: readonly number[];
  readonly wrong: number;
}

export class Cuts {
  private readonly cuts: Cut[];

  /** The slot that matters most comes first. */
  constructor(slots: readonly SlotOrder[]) {
    this.cuts = slots.map(({ lines, wrong }) => {
      const place = lines.indexOf(wrong);
      const before = new Set(lines.slice(0, place).filter((line) => line !== wrong));
      return {
        wrong,
        before,
        isPast: false,
        after: new Set(
          lines.slice(place + 1).filter((line) => line !== wrong && !before.has(line)),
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
    for (const cut of this.cuts) {
      cut.before.delete(line);
      cut.after.delete(line);
      cut.isPast ||= cut.wrong === line;
    }
  }

  /** Nothing may come: of these one whose turn it is in the order of its slot, whatever it needs. */
  turnOf(lines: readonly number[]): number | undefined {
    const turns = this.cuts.map(({ wrong, before, after, isPast }) =>
      isPast ? firstOf(after) : before.size > 0 ? firstOf(before) : wrong,
    );
    return turns.find((line) => line !== undefined && lines.includes(line) && this.mayCome(line));
  }

  /** Lets go of the slot that matters least; false if there is none. */
  relax(): boolean {
    return this.cuts.pop() !== undefined;
  }
}

const firstOf = (lines: ReadonlySet<number>): number | undefined => lines.values().next().value;
