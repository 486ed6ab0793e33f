/**
 * An order of steps that grows by "this before that" and can be taken back: Pearce and Kelly, "A Dynamic Topological Sort
 * Algorithm for Directed Acyclic Graphs" (2007). Where both cannot be, it says which decisions are to blame.
 */

/** The decisions that exclude something, by number; 0, which is always in force, is left out. */
export type Blame = ReadonlySet<number>;

export const NOBODY: Blame = new Set();

export class StepOrder {
  /** Nodes that were looked at: what the search costs. */
  visited = 0;
  private readonly after: number[][] = [];
  private readonly before: number[][] = [];
  private readonly decisions: number[][] = [];
  private readonly place: number[] = [];
  private readonly trail: number[] = [];
  private last = 0;

  /** The number of a new step; without a place it is last, for now. */
  add(place?: number): number {
    this.last = Math.max(this.last + 1, place ?? 0);
    this.after.push([]);
    this.before.push([]);
    this.decisions.push([]);
    return this.place.push(place ?? this.last) - 1;
  }

  /** All steps, in an order that keeps what was required. */
  sorted(): number[] {
    return this.place
      .map((_, step) => step)
      .sort((one, other) => this.place[one]! - this.place[other]!);
  }

  /** What there is now, for `undo`. */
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

  /** Requires the one before the other; null if that can be. */
  require(one: number, other: number, decision: number): Blame | null {
    this.visited++;
    if (one === other) return NOBODY;
    if (this.place[one]! > this.place[other]!) {
      const path = this.follow(other, one);
      if (path !== null) return path;
    }
    this.after[one]!.push(other);
    this.before[other]!.push(one);
    this.decisions[one]!.push(decision);
    this.trail.push(one);
    return null;
  }

  /** Puts what follows `from` after what leads to `to`; or the decisions by which `to` follows `from`. */
  private follow(from: number, to: number): Blame | null {
    const parents = new Map<number, number>([[from, -1]]);
    const ahead = this.reach(
      from,
      this.after,
      (step) => this.place[step]! <= this.place[to]!,
      parents,
    );
    if (parents.has(to)) return this.blameFor(to, parents);
    const behind = this.reach(
      to,
      this.before,
      (step) => this.place[step]! >= this.place[from]!,
      new Map([[to, -1]]),
    );
    const byPlace = (one: number, other: number): number => this.place[one]! - this.place[other]!;
    const steps = [...behind.sort(byPlace), ...ahead.sort(byPlace)];
    const places = steps.map((step) => this.place[step]!).sort((one, other) => one - other);
    steps.forEach((step, index) => (this.place[step] = places[index]!));
    return null;
  }

  private reach(
    from: number,
    next: readonly number[][],
    isNear: (step: number) => boolean,
    parents: Map<number, number>,
  ): number[] {
    const found = [from];
    for (let at = 0; at < found.length; at++) {
      this.visited++;
      for (const step of next[found[at]!]!) {
        if (parents.has(step) || !isNear(step)) continue;
        parents.set(step, found[at]!);
        found.push(step);
      }
    }
    return found;
  }

  private blameFor(to: number, parents: ReadonlyMap<number, number>): Blame {
    const blame = new Set<number>();
    for (
      let step = to, parent = parents.get(step)!;
      parent >= 0;
      step = parent, parent = parents.get(step)!
    ) {
      const decision = this.decisions[parent]![this.after[parent]!.indexOf(step)]!;
      if (decision > 0) blame.add(decision);
    }
    return blame;
  }
}
