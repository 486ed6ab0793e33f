/**
 * A partial order of steps with incremental cycle detection and undo. It maintains a topological
 * order as in Pearce and Kelly, "A Dynamic Topological Sort Algorithm for Directed Acyclic Graphs"
 * (2007): a new edge reorders only the steps between its two ends. An edge that would close a cycle
 * is refused, and the backtracking choices that added the cycle's other edges are returned.
 * explain.slow.test.ts compares the class with a plain reachability search.
 */

/**
 * The numbers of the backtracking choices that together cause a conflict. Number 0 stands for the
 * logged events themselves and is never included.
 */
export type ConflictSet = ReadonlySet<number>;

export const EMPTY_CONFLICT_SET: ConflictSet = new Set();

export class StepOrder {
  /** The number of steps visited so far, which is charged to the search budget. */
  visitedStepCount = 0;
  private readonly successors: number[][] = [];
  private readonly predecessors: number[][] = [];
  private readonly edgeChoicePoints: number[][] = [];
  private readonly positions: number[] = [];
  private readonly edgeUndoLog: number[] = [];
  private lastPosition = 0;

  /** Adds a step and returns its number. Without a position, the step initially comes last. */
  add(position?: number): number {
    this.lastPosition = Math.max(this.lastPosition + 1, position ?? 0);
    this.successors.push([]);
    this.predecessors.push([]);
    this.edgeChoicePoints.push([]);
    return this.positions.push(position ?? this.lastPosition) - 1;
  }

  /** Returns all steps in a topological order. */
  sortedSteps(): number[] {
    return this.positions
      .map((_, step) => step)
      .sort((a, b) => this.positions[a]! - this.positions[b]!);
  }

  /** Returns a checkpoint for `undo`. */
  createUndoCheckpoint(): { readonly edges: number; readonly steps: number } {
    return { edges: this.edgeUndoLog.length, steps: this.positions.length };
  }

  undo({ edges, steps }: ReturnType<StepOrder['createUndoCheckpoint']>): void {
    while (this.edgeUndoLog.length > edges) {
      const from = this.edgeUndoLog.pop()!;
      this.predecessors[this.successors[from]!.pop()!]!.pop();
      this.edgeChoicePoints[from]!.pop();
    }
    for (const list of [this.successors, this.predecessors, this.edgeChoicePoints, this.positions])
      list.length = steps;
  }

  /**
   * Adds the constraint that the first step precedes the second. Returns null on success. If the
   * constraint would close a cycle, returns the backtracking choices that added the cycle's other
   * edges.
   */
  requireBefore(earlierStep: number, laterStep: number, choicePoint: number): ConflictSet | null {
    this.visitedStepCount++;
    if (earlierStep === laterStep) return EMPTY_CONFLICT_SET;
    if (this.positions[earlierStep]! > this.positions[laterStep]!) {
      const conflict = this.reorder(laterStep, earlierStep);
      if (conflict !== null) return conflict;
    }
    this.successors[earlierStep]!.push(laterStep);
    this.predecessors[laterStep]!.push(earlierStep);
    this.edgeChoicePoints[earlierStep]!.push(choicePoint);
    this.edgeUndoLog.push(earlierStep);
    return null;
  }

  /**
   * Updates the topological order so that the ancestors of `to` precede the descendants of `from`.
   * If a path leads from `from` to `to`, changes nothing and returns the backtracking choices that
   * added the path's edges.
   */
  private reorder(from: number, to: number): ConflictSet | null {
    const parents = new Map<number, number>([[from, -1]]);
    const descendants = this.collectReachable(
      from,
      this.successors,
      (step) => this.positions[step]! <= this.positions[to]!,
      parents,
    );
    if (parents.has(to)) return this.decisionsOnPath(to, parents);
    const ancestors = this.collectReachable(
      to,
      this.predecessors,
      (step) => this.positions[step]! >= this.positions[from]!,
      new Map([[to, -1]]),
    );
    const comparePositions = (a: number, b: number): number =>
      this.positions[a]! - this.positions[b]!;
    const steps = [...ancestors.sort(comparePositions), ...descendants.sort(comparePositions)];
    const positions = steps.map((step) => this.positions[step]!).sort((a, b) => a - b);
    steps.forEach((step, index) => (this.positions[step] = positions[index]!));
    return null;
  }

  private collectReachable(
    from: number,
    adjacency: readonly number[][],
    isInRange: (step: number) => boolean,
    parents: Map<number, number>,
  ): number[] {
    const reachedSteps = [from];
    for (let index = 0; index < reachedSteps.length; index++) {
      this.visitedStepCount++;
      for (const step of adjacency[reachedSteps[index]!]!) {
        if (parents.has(step) || !isInRange(step)) continue;
        parents.set(step, reachedSteps[index]!);
        reachedSteps.push(step);
      }
    }
    return reachedSteps;
  }

  private decisionsOnPath(to: number, parents: ReadonlyMap<number, number>): ConflictSet {
    const conflictSet = new Set<number>();
    for (
      let step = to, parent = parents.get(step)!;
      parent >= 0;
      step = parent, parent = parents.get(step)!
    ) {
      const choicePoint = this.edgeChoicePoints[parent]![this.successors[parent]!.indexOf(step)]!;
      if (choicePoint > 0) conflictSet.add(choicePoint);
    }
    return conflictSet;
  }
}
