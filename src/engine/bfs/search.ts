/**
 * Level-synchronous breadth-first search over packed states.
 *
 * Findings are reported only once their level is finished, so counts and findings do not depend on
 * the number of threads or the order of states. No parent pointers are stored;
 * counterexample/reconstruct.ts rebuilds a shortest run from the level of each state. Time is
 * linear in the number of transitions, and memory in the number of states. search.test.ts compares
 * counts, depth and counterexample lengths with the reference implementation.
 */
import type { Property } from '../../../model/properties/properties.js';
import type { Action } from '../../../model/synod.js';
import type { Crew, Standing } from './rounds.js';
import { Alone } from './rounds.js';
import { MAX_TAG } from '../space/layout.js';
import { Part } from './part.js';
import type { Share } from './share.js';
import type { Space } from '../space/space.js';
import { keyOf } from '../space/space.js';
import { Watch, isAfter } from '../invariants/watch.js';
import type { Among } from './levels.js';

/** The state in which an invariant was first violated, or a possibility first held. */
export interface Finding {
  readonly property: string;
  /** The number of actions from the start state to the finding. */
  readonly length: number;
  /** The packed state. For a step invariant, it is the state before the step. */
  readonly key: Uint32Array;
}

/** The reason why a search ended before it had explored every state. */
export type Limit = 'states' | 'memory' | 'time' | 'interrupt' | 'levels';
const LIMITS: readonly Limit[] = ['states', 'memory', 'time', 'interrupt', 'levels'];

export interface SearchLimits {
  readonly maxStates?: number;
  /** The memory limit for states, summed over all partitions. */
  readonly maxBytes?: number;
  /** Polled in every round. Returns the reason to stop, or null to continue. */
  readonly interrupted?: () => Limit | null;
  /** Called in every round with the totals so far. */
  readonly progress?: (progress: Progress) => void;
}

export interface Progress {
  readonly states: number;
  readonly bytes: number;
  /** Search only: every run of at most this many actions has been explored. */
  readonly length?: number;
  /** Search only: the number of unexpanded states in this level and the next. */
  readonly queue?: number;
  /** Sweep and count only: the estimated fraction of the work that is done, from 0 to 1. */
  readonly done?: number;
}

export interface SearchGoal {
  readonly properties: readonly Property[];
  /** Returns whether a finding for this property ends the search after the current level. */
  readonly stopAt?: (property: string) => boolean;
}

export type ActionCounts = Record<Exclude<Action['kind'], 'learn'>, number> & { learn?: number };

/** One partition's step counts per input, and its histogram of out-degrees. */
export interface Tally {
  readonly counts: Float64Array;
  readonly degrees: Float64Array;
}

export interface SearchResult {
  readonly distinct: number;
  /** The number of new states in each level. */
  readonly levels: readonly number[];
  readonly findings: readonly Finding[];
  /** True if every reachable state was explored. */
  readonly complete: boolean;
  readonly limit: Limit | null;
  /** All runs of at most this many actions were explored. */
  readonly exploredLength: number;
  /** The number of states that were found but not expanded when the search ended. */
  readonly frontier: number;
  readonly bytes: number;
}

/** The raw outcome of a search, sweep or count. */
export interface Explored {
  readonly result: SearchResult;
  readonly tallies: readonly Tally[];
  /** Looks states up by level, for counterexample reconstruction. */
  readonly among: Among;
  /** The number of states that an interrupted sweep visited in addition to the search. */
  readonly glimpsed?: number;
}

/** The findings of an interrupted sweep, and the number of states that it visited. */
export interface Glimpse extends Pick<SearchResult, 'findings'>, Pick<Explored, 'among'> {
  readonly met: number;
}

/** The maximum number of states that a partition expands between two barriers. */
export const ROUND = 2048;

/** The level sizes and findings from which a saved search resumes. */
export interface Resumed {
  readonly levels: readonly number[];
  readonly findings: readonly Finding[];
}

export interface SearchOptions {
  readonly space: Space;
  readonly goal: SearchGoal;
  readonly limits?: SearchLimits;
  readonly crew?: Crew;
  readonly share?: Omit<Share, 'id' | 'of'>;
  /** Saves the partition at the end of a level, if any partition has requested a checkpoint. */
  readonly save?: (search: Search) => void;
  readonly wantsToSave?: () => boolean;
}

export class Search {
  readonly part: Part;
  readonly findings: Finding[] = [];
  levels: number[] = [];
  private readonly space: Space;
  private readonly crew: Crew;
  private readonly watch: Watch;
  private readonly limits: SearchLimits;
  private limit: Limit | null = null;
  private ended = false;

  constructor(private readonly options: SearchOptions) {
    this.space = options.space;
    this.crew = options.crew ?? new Alone();
    this.limits = options.limits ?? {};
    this.watch = new Watch(this.space, options.goal.properties);
    this.part = new Part(this.space, this.watch, {
      ...options.share,
      id: this.crew.id,
      of: this.crew.parts,
    });
  }

  /**
   * Runs the search, yielding after every round and while waiting for other partitions. To resume,
   * restore the partition's states first.
   */
  *run(resumePoint?: Resumed): Generator<undefined, SearchResult> {
    if (resumePoint === undefined) this.part.begin(keyOf(this.space, this.space.searchStart)!);
    else this.goOn(resumePoint);
    for (;;) {
      const statuses = yield* this.level();
      this.settle(statuses);
      if (this.limit !== null) return this.result(statuses);
      const nextLevelCount = sum(statuses, ({ waiting: states }) => states);
      if (nextLevelCount > 0) this.levels.push(nextLevelCount);
      if (this.levels.length >= MAX_TAG) this.limit = 'levels';
      if (nextLevelCount === 0 || this.ended || this.limit !== null) return this.result(statuses);
      this.part.nextLevel();
      if (statuses.some(({ save }) => save)) this.options.save?.(this);
      yield;
    }
  }

  private goOn({ levels, findings }: Resumed): void {
    this.levels = [...levels];
    this.findings.push(...findings);
    const { properties } = this.options.goal;
    this.watch.settle(
      findings.map(({ property }) => properties.findIndex(({ name }) => name === property)),
    );
  }

  /** Expands the current level in rounds, and returns the statuses of the last round. */
  private *level(): Generator<undefined, readonly Standing[]> {
    for (;;) {
      let isOutOfSpace = false;
      let postedCount = 0;
      try {
        this.crew.collect((keys, offset) => this.part.receive(keys, offset));
        this.part.flush();
        if (this.crew.isBehind !== true) postedCount = this.part.expandSome(ROUND);
      } catch (error) {
        if (!isOutOfMemory(error)) throw error;
        isOutOfSpace = true;
      }
      const status = this.standing(postedCount, isOutOfSpace);
      while (!this.crew.meet(status)) yield;
      const statuses = this.crew.all();
      this.limit = this.limitOf(statuses);
      if (this.crew.id === 0) this.tell(statuses);
      if (this.limit !== null || sum(statuses, ({ open }) => open) === 0) return statuses;
      yield;
    }
  }

  private standing(postedCount: number, isOutOfSpace: boolean): Standing {
    const { part, watch } = this;
    const interruption = this.limits.interrupted?.() ?? null;
    const stopReason = isOutOfSpace ? 'memory' : interruption;
    return {
      open: part.levels.open + postedCount,
      waiting: part.levels.waiting,
      stored: part.stored,
      bytes: part.bytes,
      stop: stopReason === null ? 0 : LIMITS.indexOf(stopReason) + 1,
      save: this.options.wantsToSave?.() === true,
      found: watch.found,
    };
  }

  private limitOf(statuses: readonly Standing[]): Limit | null {
    const stopReason = statuses.find((status) => status.stop !== 0)?.stop;
    if (stopReason !== undefined) return LIMITS[stopReason - 1]!;
    if (sum(statuses, ({ stored }) => stored) > (this.limits.maxStates ?? Infinity))
      return 'states';
    return sum(statuses, ({ bytes }) => bytes) > (this.limits.maxBytes ?? Infinity)
      ? 'memory'
      : null;
  }

  private tell(statuses: readonly Standing[]): void {
    this.limits.progress?.({
      states: sum(statuses, ({ stored }) => stored),
      length: this.length,
      queue: sum(statuses, ({ open, waiting: nextLevelCount }) => open + nextLevelCount),
      bytes: sum(statuses, ({ bytes }) => bytes),
    });
  }

  /** The length of the shortest runs to the level that is being expanded. */
  private get length(): number {
    return Math.max(0, this.levels.length - 1);
  }

  /**
   * Records the findings of all partitions in this level. The largest state wins for each property,
   * which makes the result deterministic.
   */
  private settle(statuses: readonly Standing[]): void {
    const largestKeys = new Map<number, Uint32Array>();
    for (const { found } of statuses) {
      for (const [index, key] of found) {
        const current = largestKeys.get(index);
        if (current === undefined || isAfter(key, 0, current)) largestKeys.set(index, key);
      }
    }
    for (const [index, key] of [...largestKeys].sort(([a], [b]) => a - b)) {
      const property = this.options.goal.properties[index]!.name;
      this.findings.push({ property, length: this.levels.length, key });
      if (this.options.goal.stopAt?.(property)) this.ended = true;
    }
    this.watch.settle(largestKeys.keys());
  }

  private result(statuses: readonly Standing[]): SearchResult {
    const { levels, findings, limit, ended } = this;
    const frontier = sum(statuses, ({ open, waiting: nextLevelCount }) => open + nextLevelCount);
    return {
      distinct: sum(statuses, ({ stored }) => stored),
      levels,
      findings,
      complete: limit === null && !ended,
      limit,
      exploredLength: this.length,
      frontier,
      bytes: sum(statuses, ({ bytes }) => bytes),
    };
  }
}

const sum = <T>(items: readonly T[], valueOf: (item: T) => number): number =>
  items.reduce((total, item) => total + valueOf(item), 0);

/** Runs a generator to completion and returns its result. */
export function toItsEnd<T>(generator: Generator<unknown, T>): T {
  for (;;) {
    const next = generator.next();
    if (next.done === true) return next.value;
  }
}

/** Returns the element-wise sum of arrays of equal length. */
export const added = ([first, ...otherArrays]: readonly Float64Array[]): Float64Array =>
  otherArrays.reduce(
    (sum, array) => sum.map((value, index) => value + array[index]!),
    Float64Array.from(first!),
  );

/** Returns whether the error is a failed array allocation. */
export const isOutOfMemory = (error: unknown): boolean =>
  error instanceof RangeError && error.message.includes('allocation');
