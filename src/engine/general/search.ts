/**
 * The breadth-first search of the general model checker. It applies the limits and keeps all
 * threads on the same level, so the first run that decides a property is a shortest one.
 * search.test.ts compares it with reference-explorer.ts on random protocols.
 */

import type { Protocol } from '../../../model/protocol.js';
import type { Progress, SearchLimits, StopReason } from '../search-limits.js';
import { sumCoverage } from './coverage/coverage.js';
import { coverageOfCalmRun } from './coverage/step-counter.js';
import type { FieldOptions } from './fields/field-watch.js';
import { missingFieldsOf } from './fields/missing-fields.js';
import type { Frontier, OrderFindings, SharedValue } from './frontier.js';
import { compareKeyOrders } from './key-order-sample.js';
import { runUntil } from './pacer.js';
import { planHandovers } from './shares/balance.js';
import { type ShareOptions, SearchShare } from './shares/search-share.js';
import type { StepPaths } from './shares/search-tree.js';
import {
  type SearchHelpers,
  type ShareReport,
  type ShareSummary,
  type ShareTask,
  NeedsOneThread,
  PAUSE,
  RUN,
  STOP,
} from './shares/tasks.js';
import type { ProtocolSearchResult } from './types.js';

export interface GeneralSearchOptions extends SearchLimits, ShareOptions, FieldOptions {
  readonly helpers?: SearchHelpers | undefined;
  /** Whether a complete search ends with a comparison of the orders of keys and inboxes. */
  readonly comparesOrders?: boolean;
  /** False for a guided search, and for tests that compare counts with those of the sets. */
  readonly sendsEagerly?: boolean;
  /** For tests: after this many states, a reduced search goes on with sets, whatever they cost. */
  readonly setsAfter?: number;
  /** For tests: the further states that may be spent on replacing a guided run by a shortest one. */
  readonly statesForShortest?: number;
}

export type SearchOutcome<S, A> = Omit<
  ProtocolSearchResult<S, A>,
  'symmetry' | 'collisionProbability' | 'keyOrder' | 'inboxOrder'
> & { readonly orders: OrderFindings | undefined };

/** How often the other threads pause to report their progress and memory. */
const REPORT_INTERVAL_MS = 250;

export class GeneralSearch<S, A> {
  private readonly share: SearchShare<S, A>;
  private readonly buffers: ArrayBufferLike[] = [];
  private readonly signal: Int32Array;
  private readonly emptyReport: ShareReport;
  /** The latest report of each thread that has joined. */
  private readonly reports: ShareReport[] = [];
  private limit: StopReason | null = null;
  private pauseAt = Infinity;
  /** The progress of the work that is done during pauses. */
  private beside: Progress = { states: 0, bytes: 0 };

  constructor(
    private readonly protocol: Protocol<S, A>,
    private readonly frontier: Frontier,
    private readonly options: GeneralSearchOptions,
  ) {
    this.share = new SearchShare(protocol, frontier, options);
    this.emptyReport = this.share.report();
    this.signal = new Int32Array(options.helpers ? new SharedArrayBuffer(4) : new ArrayBuffer(4));
  }

  /** Yields every few milliseconds, so that the caller can handle signals. */
  *run(): Generator<undefined, SearchOutcome<S, A>> {
    yield* this.explore();
    return yield* this.conclude();
  }

  /**
   * The first half of `run`. Returns the limit that ended it. It pauses once it has more than
   * `pauseAt` states, and the next call goes on from there.
   */
  *explore(pauseAt = Infinity): Generator<undefined, StopReason | null> {
    const { share } = this;
    this.pauseAt = pauseAt;
    if (pauseAt === Infinity) this.beside = { states: 0, bytes: 0 };
    if (this.reports.length === 0) {
      this.allocate();
      share.visitInitial();
      this.reports.push(share.report());
    }
    while (this.canContinue() && this.distinct <= pauseAt) {
      if (share.visited.shouldGrow(this.total('distinct'))) yield* this.grow();
      else if (this.total('remaining') > 0) yield* this.expand(this.level, []);
      else yield* this.expand(this.level + 1, yield* this.balance());
      if (this.canContinue()) this.pollLimits();
      yield;
    }
    return this.limit;
  }

  *conclude(): Generator<undefined, SearchOutcome<S, A>> {
    const { share } = this;
    const isExhausted = this.queueLength === 0 && this.limit === null;
    const needsOrders = isExhausted && this.options.comparesOrders === true;
    const orders = needsOrders ? yield* this.compareOrders() : undefined;
    const { limit } = this;
    const isComplete = isExhausted && limit === null;
    const summaries = yield* this.summarise();
    const [unresolved] = this.reports
      .flatMap((report) => report.unresolved ?? [])
      .sort((left, right) => right.stateCount - left.stateCount);
    const isRecoveryLarger = (unresolved?.stateCount ?? 0) > this.total('distinct');
    const widest = limit === null || isRecoveryLarger ? undefined : this.frontier.widestParts?.();
    const results = share.findings.results(isComplete, limit === null ? undefined : unresolved);
    return {
      ...results,
      ...(widest && { widest }),
      distinct: this.total('distinct'),
      depth: this.level + (this.total('waiting') > 0 ? 2 : 1),
      transitions: this.total('transitions'),
      complete: isComplete,
      limit,
      exploredLength: share.refutation?.level ?? this.level,
      bytes: this.bytes,
      coverage: sumCoverage([
        ...summaries.map(({ coverage }) => coverage),
        ...results.properties.map(({ run }) => coverageOfCalmRun(this.protocol, run)),
      ]),
      ...(this.options.watchesFields === true && {
        missingFields: missingFieldsOf(summaries.flatMap(({ fieldUses }) => fieldUses)),
      }),
      threads: this.reports.length,
      orders,
    };
  }

  get distinct(): number {
    return this.total('distinct');
  }

  get hasViolation(): boolean {
    return this.share.findings.hasViolation;
  }

  /** The further states that all runs of this length take, if the levels keep their width. */
  estimateStatesUntil(length: number): number {
    return this.queueLength * Math.max(1, length - this.level);
  }

  /** Applies the limits to other work, which shares the heap and the memo, and shows its progress. */
  pollDuringPause(beside: Progress): void {
    this.beside = beside;
    this.reports[0] = this.share.report();
    this.pollLimits();
  }

  private total(field: 'distinct' | 'transitions' | 'remaining' | 'waiting' | 'bytes'): number {
    return this.reports.reduce((sum, report) => sum + report[field], 0);
  }

  private get level(): number {
    return this.reports[0]!.level;
  }

  private get queueLength(): number {
    return this.total('remaining') + this.total('waiting');
  }

  get bytes(): number {
    return this.share.visited.bytes + this.total('bytes');
  }

  canContinue(): boolean {
    if (this.limit !== null || this.share.isDecided()) return false;
    if (this.total('distinct') > (this.options.maxStates ?? Infinity)) this.limit = 'states';
    return this.limit === null && this.queueLength > 0;
  }

  hasRoomFor(extraBytes: number): boolean {
    return this.bytes + extraBytes <= (this.options.maxBytes ?? Number.MAX_SAFE_INTEGER);
  }

  private pollLimits(): void {
    const { helpers, progress, interrupted, maxStates = Infinity } = this.options;
    helpers?.noteProgress?.({
      expanded: this.total('distinct') - this.queueLength,
      queued: this.queueLength,
      memoSize: this.frontier.memoSize ?? 0,
    });
    progress?.({
      states: Math.max(this.distinct, this.beside.states),
      bytes: this.bytes + this.beside.bytes,
      length: this.level,
      queue: this.queueLength,
    });
    if (this.reports.some(({ unresolved }) => (unresolved?.stateCount ?? 0) > maxStates))
      this.limit ??= 'states';
    this.limit ??= this.hasRoomFor(0) ? (interrupted?.() ?? null) : 'memory';
    if (this.limit !== null) Atomics.or(this.signal, 0, STOP);
  }

  /** Lets ready threads join, and returns the states of the next level that each thread takes over. */
  private *balance(): Generator<undefined, StepPaths[][]> {
    const { reports } = this;
    const { helpers } = this.options;
    if (helpers === undefined) return [];
    while (reports.length <= helpers.readyCount()) reports.push(this.emptyReport);
    const widths = reports.map(({ waiting }) => waiting);
    const handovers = planHandovers(widths, helpers.minLevelWidth);
    const byGiver = reports.map((_, thread) => handovers.filter(({ from }) => from === thread));
    yield* this.perform((thread) => {
      const counts = byGiver[thread]!.map(({ count }) => count);
      return counts.length > 0 ? { kind: 'give', counts } : undefined;
    });
    const adopted = reports.map((): StepPaths[] => []);
    for (const gifts of byGiver)
      for (const [index, { from, to }] of gifts.entries())
        adopted[to]!.push(reports[from]!.given[index]!);
    return adopted;
  }

  private *expand(level: number, adopted: readonly StepPaths[][]): Generator<undefined, void> {
    const { reports, buffers, signal } = this;
    const { helpers, maxStates = Infinity } = this.options;
    const hasStates = reports.map(
      ({ remaining, waiting }, thread) =>
        thread === 0 || remaining + waiting > 0 || (adopted[thread] ?? []).length > 0,
    );
    const threadCount = hasStates.filter(Boolean).length;
    const quotaOf = (limit: number): number =>
      Math.floor((limit - this.total('distinct')) / threadCount);
    const task = {
      kind: 'expand',
      level,
      buffers,
      signal,
      slotQuota: quotaOf(this.share.visited.capacity),
      stateQuota: quotaOf(Math.min(maxStates, this.pauseAt)),
      soloWidth: threadCount > 1 ? 0 : (helpers?.minLevelWidth ?? Infinity),
    } as const;
    Atomics.store(signal, 0, this.limit === null ? RUN : STOP);
    yield* this.perform((thread) =>
      hasStates[thread]! ? { ...task, adopted: adopted[thread] ?? [] } : undefined,
    );
    if (reports.some(({ isHeapFull }) => isHeapFull)) this.limit ??= 'memory';
    for (const { runs } of reports) this.share.findings.merge(runs);
    // If threads list a state's steps in different orders, a path leads each to another state.
    const checksum = reports.reduce((sum, report) => sum ^ report.checksum, 0);
    if (checksum !== 0 && this.limit === null && this.total('remaining') === 0)
      throw new NeedsOneThread();
  }

  /** Returns undefined if a limit was reached. */
  private *compareOrders(): Generator<undefined, OrderFindings | undefined> {
    if (this.frontier.orders !== undefined) return yield* this.compareOrdersInShares();
    const keyOrder = yield* runUntil(
      compareKeyOrders(this.protocol, this.total('distinct')),
      () => {
        this.pollLimits();
        return this.limit !== null;
      },
    );
    return keyOrder && { keyOrder, inboxOrder: 'unchecked' };
  }

  /** The threads exchange their values until none of them has a new one. */
  private *compareOrdersInShares(): Generator<undefined, OrderFindings | undefined> {
    const { reports, signal } = this;
    let values: SharedValue[] | undefined = reports.length > 1 ? [] : undefined;
    for (;;) {
      yield* this.perform(() => ({ kind: 'orders', values, signal }));
      if (this.limit !== null) return undefined;
      const findings = reports.map(({ orders }) => orders!);
      values = findings.flatMap(({ newValues }) => newValues);
      const keyOrders = findings.map(({ keyOrder }) => keyOrder);
      const isSampled = findings.some(({ inboxOrder }) => inboxOrder === 'sampled');
      const inboxOrder = isSampled ? 'sampled' : 'compared';
      if (keyOrders.includes('matters')) return { keyOrder: 'matters', inboxOrder };
      if (values.length === 0)
        return { keyOrder: keyOrders.includes('sampled') ? 'sampled' : 'compared', inboxOrder };
    }
  }

  private *summarise(): Generator<undefined, ShareSummary[]> {
    yield* this.perform(() => ({ kind: 'summary' }));
    return this.reports.map(({ summary }) => summary!);
  }

  private allocate(): void {
    const { visited } = this.share;
    this.buffers.push(visited.allocate(this.options.helpers !== undefined));
    visited.attach(this.buffers);
  }

  private *grow(): Generator<undefined, void> {
    try {
      if (this.hasRoomFor(this.share.visited.growthBytes)) this.allocate();
      else this.limit = 'memory';
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      // The operating system refused the allocation.
      this.limit = 'memory';
    }
    if (this.limit !== null) return;
    const { buffers } = this;
    const threadCount = this.reports.length;
    yield* this.perform((thread) => ({ kind: 'split', buffers, thread, threadCount }));
  }

  /** Runs a task on each thread that has one, and waits for all reports. */
  private *perform(taskOf: (thread: number) => ShareTask | undefined): Generator<undefined, void> {
    const { reports, share } = this;
    const { helpers } = this.options;
    const tasks = reports.map((_, thread) => taskOf(thread));
    const busyThreads = [...tasks.keys()].filter((thread) => thread > 0 && tasks[thread]);
    for (const thread of busyThreads) helpers!.assign(thread, tasks[thread]!);
    const pauseMs = performance.now() + REPORT_INTERVAL_MS;
    const poll = (): void => {
      this.pollLimits();
      if (helpers && performance.now() > pauseMs) Atomics.or(this.signal, 0, PAUSE);
    };
    if (tasks[0] !== undefined) {
      const work = share.perform(tasks[0]);
      let step = work.next();
      for (; step.done !== true; step = work.next()) {
        reports[0] = share.report();
        if (!share.isDecided() && (this.queueLength > 0 || tasks[0].kind === 'orders')) poll();
        yield;
      }
      reports[0] = step.value;
    }
    for (const thread of busyThreads) {
      let report = helpers!.reportOf(thread);
      for (; report === undefined; report = helpers!.reportOf(thread)) {
        poll();
        yield;
      }
      reports[thread] = report;
    }
  }
}
