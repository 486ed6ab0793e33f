/**
 * Runs an exploration on one or more threads without blocking the event loop. The search is divided
 * by state hash and can write checkpoints; the sweep is divided by bitset, and counting by work
 * item.
 */
import { counting } from '../count/count.js';
import { countingWith } from './count-node.js';
import type { HandOver } from './hand-over.js';
import { handOver, takeOver } from './hand-over.js';
import { CheckpointError, CrewError } from './errors.js';
import type { Checkpoint } from './checkpoint-node.js';
import {
  findingsOf,
  makeFolder,
  readCheckpoint,
  restore,
  writeManifest,
  writePart,
} from './checkpoint-node.js';
import { Alone } from '../bfs/rounds.js';
import type { Exploration, ExploreOptions, Plan, Sweeping } from '../engine.js';
import {
  exploring,
  explorationOf,
  maySweep,
  orOutOfMemory,
  planOf,
  sheetsFor,
  sweepingAlone,
  untilInterrupted,
} from '../engine.js';
import type { Among } from '../bfs/levels.js';
import { Levels, statesAmong } from '../bfs/levels.js';
import type { Part } from '../bfs/part.js';
import type { Recipe } from '../recipe.js';
import { optionsOf, protocolOf } from '../recipe.js';
import type { Explored, SearchLimits, SearchResult } from '../bfs/search.js';
import { Search, toItsEnd } from '../bfs/search.js';
import type { Meeting } from './shared-search.js';
import { SharedCrew, giveUp, meetingFor } from './shared-search.js';
import type { Arena } from './shared-sweep.js';
import { abandon, arenaFor, hasPart, join } from './shared-sweep.js';
import type { Sheets } from '../sweep/sheets.js';
import type { SweepPart } from '../sweep/sweep.js';
import { Sweep } from '../sweep/sweep.js';
import type { Attempt, FromWorker, PartReport, SearchTask, SweepTask } from './tasks-node.js';
import { Workers, inSlices } from './workers-node.js';
import { isLong } from './worth.js';
import { StateTable } from '../bfs/visited.js';

export interface ThreadOptions extends SearchLimits, Pick<ExploreOptions, 'sweep'> {
  readonly threads: number;
  /**
   * The number of states that one thread searches before the others join, whether or not they are
   * ready. Setting it also starts the other threads at once for counting. By default they join when
   * that pays off.
   */
  readonly alone?: number;
  readonly checkpoint?: CheckpointOptions;
  /** Called with problems that do not end the search. */
  readonly warn?: (message: string) => void;
}

export interface CheckpointOptions {
  readonly dir: string;
  /**
   * The minimum time between checkpoints, in milliseconds. They are written at the end of a level.
   */
  readonly every: number;
  readonly resume: boolean;
}

/** How long the main thread waits for others before it yields. Workers wait WORKER_WAIT_MS. */
const MAIN_WAIT_MS = 20;
const WORKER_WAIT_MS = 1000;

export interface PartSearch {
  readonly search: Search;
  readonly rounds: Generator<undefined, SearchResult>;
  readonly report: () => PartReport;
}

/** Sets up the search of one partition. `maxWaitMs` limits each wait for the other threads. */
export function searchPart(
  plan: Plan,
  task: SearchTask,
  maxWaitMs: number,
  onSaved: (saveResult: Attempt) => void,
  hooks: Pick<ThreadOptions, 'interrupted' | 'progress'> & { wantsToSave?: () => boolean } = {},
): PartSearch {
  const group = task.meeting === null ? null : new SharedCrew(task.meeting, task.id, maxWaitMs);
  let { serial } = task;
  const search: Search = new Search({
    space: plan.space,
    goal: plan.goal,
    limits: {
      ...task.limits,
      ...(hooks.interrupted && { interrupted: hooks.interrupted }),
      ...(hooks.progress && { progress: hooks.progress }),
    },
    crew: group ?? new Alone(),
    share:
      group === null ? {} : { post: group.post, allocate: (bytes) => new SharedArrayBuffer(bytes) },
    save: ({ part }) => {
      if (task.dir !== undefined) onSaved(trySavePartition(task.dir, serial++, task.id, part));
    },
    ...(hooks.wantsToSave && { wantsToSave: hooks.wantsToSave }),
  });
  const { resumed: resumedCheckpoint, handedOver: snapshot, dir } = task;
  if (resumedCheckpoint !== undefined && dir !== undefined)
    restore(dir, resumedCheckpoint, search.part);
  if (snapshot !== undefined) takeOver(snapshot, search.part);
  const rounds = search.run(
    resumedCheckpoint
      ? { levels: resumedCheckpoint.levels, findings: findingsOf(resumedCheckpoint) }
      : snapshot,
  );
  const report = (): PartReport => {
    const { counts, degrees, table, levels } = search.part;
    return { kind: 'end', counts, degrees, table: table.image, levels: levels.image };
  };
  return { search, rounds, report };
}

function trySavePartition(dir: string, serial: number, id: number, partition: Part): Attempt {
  try {
    return writePart(dir, serial, id, partition);
  } catch (error) {
    return { kind: 'unsaved', reason: (error as Error).message };
  }
}

/** Runs a worker's share of a sweep. If the sweep is aborted, returns the results so far. */
export function sweepPart(plan: Plan, { arena: sharedMemory, id }: SweepTask): SweepPart {
  const sweepLayout = sheetsFor(plan, { maxBytes: Infinity })!;
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  try {
    return toItsEnd(sweep.run(join(sharedMemory, sweepLayout, id, WORKER_WAIT_MS)));
  } catch (error) {
    if (error instanceof CrewError) return sweep.part;
    throw error;
  }
}

/**
 * Explores the configured model. Throws LimitError if the bounds are too large, and CheckpointError
 * if a checkpoint cannot be used.
 */
export async function exploreRecipe(
  config: Recipe,
  options: ThreadOptions,
): Promise<Exploration & { readonly threads: number }> {
  const workers = new Workers(config);
  try {
    if (isLong(config) && maySweep(options)) workers.start(options.threads - 1);
    const plan = planOf(protocolOf(config), optionsOf(config));
    return {
      ...explorationOf(plan, await exploreWithWorkers(workers, config, plan, options)),
      threads: workers.threads,
    };
  } finally {
    await workers.end();
  }
}

/**
 * One thread searches this many states in the time that workers take to start. It sweeps
 * SWEEP_SPEEDUP times as many possible states.
 */
const DEFAULT_SOLO_STATES = 1 << 20;
const SWEEP_SPEEDUP = 1 << 6;

async function exploreWithWorkers(
  workers: Workers,
  config: Recipe,
  plan: Plan,
  options: ThreadOptions,
): Promise<Explored> {
  const {
    threads,
    checkpoint,
    interrupted,
    progress,
    alone: soloStates = DEFAULT_SOLO_STATES,
  } = options;
  const coordinator = new SearchCoordinator(workers, config, plan, options);
  if (checkpoint !== undefined) return coordinator.run();
  if (threads === 1) return inSlices(exploring(plan, options, { count: counting }), workers);
  const isEager = options.alone !== undefined;
  let [isSwept, isLarge] = [maySweep(options), false];
  let snapshot: HandOver | undefined;
  const soloOptions: ThreadOptions = {
    ...options,
    interrupted: () => interrupted?.() ?? (snapshot === undefined ? null : 'states'),
    progress: (current) => {
      if (!isSwept && current.states > soloStates / 2) workers.start(threads - 1);
      isLarge = !isSwept && current.states > soloStates;
      progress?.(current);
    },
  };
  function* trySweep(): ReturnType<Sweeping> {
    const sweepResult = yield* sweepWithWorkers(workers, plan, soloOptions);
    isSwept = sweepResult !== null;
    return sweepResult;
  }
  const rounds = exploring(plan, soloOptions, {
    count: countingWith(workers, threads, isEager),
    sweeping: trySweep,
    wantsToSave: () => isLarge && (isEager || workers.areReady),
    save: (search) => {
      if (isEager || isGrowing(search.levels))
        snapshot = orOutOfMemory(() => handOver(search)) ?? undefined;
    },
  });
  try {
    const outcome = await inSlices(rounds, workers);
    return snapshot !== undefined && outcome.result.limit === 'states'
      ? await coordinator.run(snapshot)
      : outcome;
  } catch (error) {
    throw await workers.causeOf(error);
  }
}

/** Once levels shrink, finishing alone is faster than copying all states to the other threads. */
const isGrowing = (levels: readonly number[]): boolean => levels.at(-1)! > (levels.at(-2) ?? 0);

/** Sweeps with worker threads if the space is large enough, and otherwise on this thread. */
function* sweepWithWorkers(
  workers: Workers,
  plan: Plan,
  options: ThreadOptions,
): ReturnType<Sweeping> {
  const { threads, alone = DEFAULT_SOLO_STATES } = options;
  const sweepLayout = sheetsFor(plan, options);
  const sharedMemory =
    sweepLayout === null || sweepLayout.size <= alone * SWEEP_SPEEDUP
      ? null
      : orOutOfMemory(() => arenaFor(threads, sweepLayout));
  if (sweepLayout === null || sharedMemory === null)
    return yield* sweepingAlone(plan, sweepLayout, options);
  const workerResults = new Map<number, SweepPart>();
  const areWorkersAvailable = workers.calling(threads - 1, options.alone !== undefined);
  let isShared = false;
  const assignWorkersIfDue = (done: number): void => {
    if (isShared || !areWorkersAvailable(done)) return;
    isShared = true;
    for (let id = 1; id < threads; id++)
      workers.give(
        id,
        { kind: 'sweep', arena: sharedMemory, id },
        (message) => message.kind === 'swept' && workerResults.set(id, message.part).has(id),
      );
  };
  assignWorkersIfDue(0);
  return yield* runSharedSweep(plan, sweepLayout, sharedMemory, workerResults, () => !isShared, {
    ...options,
    progress: (current) => {
      assignWorkersIfDue(current.done!);
      options.progress?.(current);
    },
  });
}

function* runSharedSweep(
  plan: Plan,
  sweepLayout: Sheets,
  sharedMemory: Arena,
  workerResults: ReadonlyMap<number, SweepPart>,
  isAlone: () => boolean,
  limits: SearchLimits,
): ReturnType<Sweeping> {
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  const ownResult = yield* untilInterrupted(
    sweep.run(join(sharedMemory, sweepLayout, 0, MAIN_WAIT_MS, isAlone)),
    limits,
  );
  if (ownResult === null) abandon(sharedMemory);
  // Do not wait for workers that started too late to claim any work.
  const activeWorkerIds = Array.from(
    { length: sharedMemory.parts - 1 },
    (_, index) => index + 1,
  ).filter((id) => hasPart(sharedMemory, id));
  while (!activeWorkerIds.every((id) => workerResults.has(id))) yield;
  const otherResults = activeWorkerIds.map((id) => workerResults.get(id)!);
  return ownResult === null
    ? sweep.glimpse([sweep.part, ...otherResults])
    : sweep.sum([ownResult, ...otherResults]);
}

/** Coordinates a search that runs on several threads or writes checkpoints. */
class SearchCoordinator {
  private readonly reports = new Map<number, PartReport>();
  private lastSave = performance.now();
  private saved: Attempt[] = [];
  private snapshot: Pick<Search, 'levels' | 'findings'> = { levels: [], findings: [] };

  constructor(
    private readonly workers: Workers,
    private readonly recipe: Recipe,
    private readonly plan: Plan,
    private readonly options: ThreadOptions,
  ) {}

  async run(snapshot?: HandOver): Promise<Explored> {
    const { threads, checkpoint, maxStates, maxBytes } = this.options;
    if (checkpoint !== undefined) makeFolder(checkpoint.dir);
    const resumedCheckpoint = checkpoint?.resume ? this.checkpointToResume(checkpoint.dir) : null;
    const { layout } = this.plan.space;
    const sharedMemory =
      threads > 1 ? meetingFor(threads, layout.words, this.plan.goal.properties.length) : null;
    const task = {
      kind: 'search',
      meeting: sharedMemory,
      limits: {
        ...(maxStates !== undefined && { maxStates }),
        ...(maxBytes !== undefined && { maxBytes }),
      },
      serial: resumedCheckpoint === null ? 0 : resumedCheckpoint.serial + 1,
      ...(checkpoint && { dir: checkpoint.dir }),
      ...(resumedCheckpoint && { resumed: resumedCheckpoint }),
      ...(snapshot && { handedOver: snapshot }),
    } as const;
    for (let id = 1; id < threads; id++)
      this.workers.give(id, { ...task, id }, (message) => this.hear(id, message));
    const { search, rounds, report } = searchPart(
      this.plan,
      { ...task, id: 0 },
      MAIN_WAIT_MS,
      (saveResult) => this.onSavedHere(search, saveResult),
      this.extras(checkpoint?.every),
    );
    const result = await this.finish(rounds, sharedMemory);
    this.reports.set(0, report());
    await this.workers.until(() => this.reports.size === threads);
    return { result, tallies: [...this.reports.values()], among: this.among() };
  }

  private checkpointToResume(dir: string): Checkpoint | null {
    const checkpoint = readCheckpoint(dir);
    if (checkpoint !== null && JSON.stringify(checkpoint.recipe) !== JSON.stringify(this.recipe)) {
      throw new CheckpointError(
        'OTHER_SEARCH',
        `the checkpoint in ${dir} is of another search: ${describeDifferences(checkpoint.recipe, this.recipe)}`,
        'resume with the same bounds and options that it was started with, or name another folder',
      );
    }
    return checkpoint;
  }

  private extras(intervalMs: number | undefined): Parameters<typeof searchPart>[4] {
    const { interrupted, progress } = this.options;
    return {
      ...(interrupted && { interrupted }),
      ...(progress && { progress }),
      ...(intervalMs !== undefined && {
        wantsToSave: () =>
          this.saved.length === 0 && performance.now() - this.lastSave >= intervalMs,
      }),
    };
  }

  private hear(id: number, message: FromWorker): boolean {
    if (message.kind === 'end') this.reports.set(id, message);
    else if (message.kind === 'saved' || message.kind === 'unsaved') this.onSaved(message);
    return message.kind === 'end';
  }

  private async finish(
    rounds: Generator<undefined, SearchResult>,
    sharedMemory: Meeting | null,
  ): Promise<SearchResult> {
    try {
      return await inSlices(rounds, this.workers);
    } catch (error) {
      if (sharedMemory !== null) giveUp(sharedMemory);
      throw await this.workers.causeOf(error);
    }
  }

  private onSavedHere({ levels, findings }: Search, saveResult: Attempt): void {
    this.snapshot = { levels: [...levels], findings: [...findings] };
    this.lastSave = performance.now();
    this.onSaved(saveResult);
  }

  /** Collects the partitions' save results, and writes the manifest once all have arrived. */
  private onSaved(saveResult: Attempt): void {
    this.saved.push(saveResult);
    if (this.saved.length < this.options.threads) return;
    const savedPartitions = this.saved.flatMap((part) => (part.kind === 'saved' ? [part] : []));
    const failure = this.saved.find((part) => part.kind === 'unsaved');
    this.saved = [];
    try {
      if (failure !== undefined) throw new Error(failure.reason);
      writeManifest(
        this.options.checkpoint!.dir,
        this.recipe,
        this.snapshot,
        savedPartitions,
        this.plan.space.layout.words,
      );
    } catch (error) {
      this.options.warn?.(`the search could not be saved: ${(error as Error).message}`);
    }
  }

  private among(): Among {
    const partitions = [...this.reports.values()].map(({ table, levels }) => ({
      table: StateTable.of(table),
      levels: Levels.of(levels, this.plan.space.graded),
    }));
    return (keys, level) =>
      partitions.flatMap(({ table, levels }) => statesAmong(table, levels, keys, level));
  }
}

/** Describes the fields in which two model configurations differ. */
function describeDifferences(savedConfig: Recipe, requestedConfig: Recipe): string {
  const names = [
    ...new Set([...Object.keys(savedConfig), ...Object.keys(requestedConfig)]),
  ] as (keyof Recipe)[];
  const format = (value: unknown): string => (value === undefined ? 'none' : JSON.stringify(value));
  return names
    .filter((name) => format(savedConfig[name]) !== format(requestedConfig[name]))
    .map(
      (name) =>
        `${name} was ${format(savedConfig[name])}, and is ${format(requestedConfig[name])} now`,
    )
    .join('; ');
}
