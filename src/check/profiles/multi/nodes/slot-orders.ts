/**
 * Constrains the merged order of per-node logs so that it reproduces the reported violations.
 *
 * Each slot with a violation was analysed in an event order of its own, and the violation's safety
 * impact depends on which of the slot's events precede it. Where possible, the merged order
 * therefore puts the same events before the violation. The slot's remaining events follow the
 * violation, in the order in which they were analysed.
 */

/**
 * The log lines of one slot's events, divided into those before and those after the slot's
 * violation.
 */
interface SlotConstraint {
  readonly violatingLine: number;
  /** The lines that must precede the violation and have not been merged yet. */
  readonly linesBefore: Set<number>;
  /** The lines that must follow the violation and have not been merged yet, in order. */
  readonly linesAfter: Set<number>;
  /** True once the violating line has been merged. */
  isPastViolation: boolean;
}

/**
 * The line numbers of one slot's events, in the order in which the slot was checked, and the line
 * of its violation.
 */
export interface SlotOrder {
  readonly lines: readonly number[];
  readonly violatingLine: number;
}

export class OrderConstraints {
  private readonly constraints: SlotConstraint[];

  /**
   * `slots` must be sorted by importance, highest first. If the constraints conflict, those of the
   * last slots are dropped first.
   */
  constructor(slots: readonly SlotOrder[]) {
    this.constraints = slots.map(({ lines, violatingLine }): SlotConstraint => {
      const violationIndex = lines.indexOf(violatingLine);
      const linesBefore = new Set(
        lines.slice(0, violationIndex).filter((line) => line !== violatingLine),
      );
      return {
        violatingLine,
        linesBefore,
        isPastViolation: false,
        linesAfter: new Set(
          lines
            .slice(violationIndex + 1)
            .filter((line) => line !== violatingLine && !linesBefore.has(line)),
        ),
      };
    });
  }

  canMergeLine(line: number): boolean {
    return this.constraints.every(({ violatingLine, linesBefore, linesAfter, isPastViolation }) =>
      isPastViolation
        ? !linesAfter.has(line) || firstOf(linesAfter) === line
        : line === violatingLine
          ? linesBefore.size === 0
          : !linesAfter.has(line),
    );
  }

  recordMergedLine(line: number): void {
    for (const constraint of this.constraints) {
      constraint.linesBefore.delete(line);
      constraint.linesAfter.delete(line);
      constraint.isPastViolation ||= constraint.violatingLine === line;
    }
  }

  /**
   * Breaks a deadlock in the merge: returns the element of `lines` that comes next in its slot's
   * order, whether or not its prerequisites are met.
   */
  nextInSlotOrder(lines: readonly number[]): number | undefined {
    const nextLines = this.constraints.map(
      ({ violatingLine, linesBefore, linesAfter, isPastViolation }) =>
        isPastViolation
          ? firstOf(linesAfter)
          : linesBefore.size > 0
            ? firstOf(linesBefore)
            : violatingLine,
    );
    return nextLines.find(
      (line) => line !== undefined && lines.includes(line) && this.canMergeLine(line),
    );
  }

  /** Drops the constraint of the least important slot. Returns false if none is left. */
  dropLastConstraint(): boolean {
    return this.constraints.pop() !== undefined;
  }
}

const firstOf = (lines: ReadonlySet<number>): number | undefined => lines.values().next().value;
