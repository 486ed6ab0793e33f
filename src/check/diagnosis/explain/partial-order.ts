/**
 * A partial order of steps with incremental cycle detection and undo. It maintains a topological
 * order as in Pearce and Kelly, "A Dynamic Topological Sort Algorithm for Directed Acyclic Graphs"
 * (2007): a new edge reorders only the steps between its two ends. An edge that would close a cycle
 * is refused, and the decisions on that cycle are returned. explain.test.ts compares this with a
 * plain reachability search.
 */

/**
 * The numbers of the search decisions that cause a conflict. Decision 0, the trace itself, is never
 * included.
 */
export type Blame = ReadonlySet<number>;

export const NOBODY: Blame = new Set();

export class StepOrder {
  /** The number of steps visited so far, which is charged to the search budget. */
  visited = 0;
  private readonly after: number[][] = [];
  private readonly before: number[][] = [];
  private readonly decisions: number[][] = [];
  private readonly place: number[] = [];
  private readonly trail: number[] = [];
  private last = 0;

  /** Adds a step and returns its number. Without a position, the step initially comes last. */
  add(position?: number): number {
    this.last = Math.max(this.last + 1, position ?? 0);
    this.after.push([]);
    this.before.push([]);
    this.decisions.push([]);
    return this.place.push(position ?? this.last) - 1;
  }

  /** Returns all steps in a topological order. */
  sorted(): number[] {
    return this.place.map((_, step) => step).sort((a, b) => this.place[a]! - this.place[b]!);
  }

  /** Returns a checkpoint for `undo`. */
  mark(): { readonly edges: number; readonly steps: number } {
    return { edges: this.trail.length, steps: this.place.length };
  }

  undo({ edges, steps }: ReturnType<StepOrder['mark']>): void {
    while (this.trail.length > edges) {
      const from = this.trail.pop()!;
      this.before[this.after[from]!.pop()!]!.pop();
      this.decisions[from]!.pop();
    }
    for (const list of [this.after, this.before, this.decisions, this.place]) list.length = steps;
  }

  /**
   * Requires step `earlier` to precede step `later`. Returns null on success, or the conflict set
   * if that would close a cycle.
   */
  require(earlier: number, later: number, decision: number): Blame | null {
    this.visited++;
    if (earlier === later) return NOBODY;
    if (this.place[earlier]! > this.place[later]!) {
      const conflict = this.follow(later, earlier);
      if (conflict !== null) return conflict;
    }
    this.after[earlier]!.push(later);
    this.before[later]!.push(earlier);
    this.decisions[earlier]!.push(decision);
    this.trail.push(earlier);
    return null;
  }

  /**
   * Moves the descendants of `from` behind the ancestors of `to`. If `from` reaches `to`, returns
   * the decisions on that path instead.
   */
  private follow(from: number, to: number): Blame | null {
    const parents = new Map<number, number>([[from, -1]]);
    const descendants = this.reach(
      from,
      this.after,
      (step) => this.place[step]! <= this.place[to]!,
      parents,
    );
    if (parents.has(to)) return this.blameFor(to, parents);
    const ancestors = this.reach(
      to,
      this.before,
      (step) => this.place[step]! >= this.place[from]!,
      new Map([[to, -1]]),
    );
    const byPosition = (a: number, b: number): number => this.place[a]! - this.place[b]!;
    const steps = [...ancestors.sort(byPosition), ...descendants.sort(byPosition)];
    const positions = steps.map((step) => this.place[step]!).sort((a, b) => a - b);
    steps.forEach((step, index) => (this.place[step] = positions[index]!));
    return null;
  }

  private reach(
    from: number,
    adjacency: readonly number[][],
    isInRange: (step: number) => boolean,
    parents: Map<number, number>,
  ): number[] {
    const reached = [from];
    for (let index = 0; index < reached.length; index++) {
      this.visited++;
      for (const step of adjacency[reached[index]!]!) {
        if (parents.has(step) || !isInRange(step)) continue;
        parents.set(step, reached[index]!);
        reached.push(step);
      }
    }
    return reached;
  }

  private blameFor(to: number, parents: ReadonlyMap<number, number>): Blame {
    const conflictSet = new Set<number>();
    for (
      let step = to, parent = parents.get(step)!;
      parent >= 0;
      step = parent, parent = parents.get(step)!
    ) {
      const decision = this.decisions[parent]![this.after[parent]!.indexOf(step)]!;
      if (decision > 0) conflictSet.add(decision);
    }
    return conflictSet;
  }
}
