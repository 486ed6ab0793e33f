/** Runs a breadth-first search across threads, one partition each, and writes its checkpoints. */

import { type LevelFilter, LevelQueue, filterStatesInLevel } from '../paxos/bfs/level-queue.js';
import type { Partition } from '../paxos/bfs/partition.js';
import { SinglePartitionGroup } from '../paxos/bfs/rounds.js';
import { type StrategyOutcome, type SearchResult, Search } from '../paxos/bfs/search.js';
import { StateTable } from '../paxos/bfs/visited.js';
import type { ExplorationPlan } from '../paxos/engine.js';
import type { ModelConfig } from '../paxos/model-config.js';
import { setUpWithin } from '../search-limits.js';
import {
  type Checkpoint,
  checkpointFindings,
  prepareCheckpointFolder,
  readCheckpoint,
  restorePartition,
  writeManifest,
  writePartition,
} from './checkpoint.nodejs.js';
import { CheckpointError } from './errors.js';
import { type SearchSnapshot, restoreFromSnapshot } from './search-snapshot.js';
import {
  type SharedSearchMemory,
  SharedPartitionGroup,
  abortSearch,
  allocateSearchMemory,
} from './shared-search.js';
import type { SaveResult, WorkerMessage, PartitionReport, SearchTask } from './tasks.nodejs.js';
import { type ThreadOptions, MAIN_WAIT_MS } from './thread-options.js';
import { type WorkerPool, runInTimeSlices } from './workers.nodejs.js';

export interface PartitionSearch {
  readonly search: Search;
  readonly rounds: Generator<undefined, SearchResult>;
  readonly report: () => PartitionReport;
}

/** Sets up the search of one partition. `maxWaitMs` limits each wait for the other threads. */
export function createPartitionSearch(
  plan: ExplorationPlan,
  task: SearchTask,
  maxWaitMs: number,
  onSaved: (saveResult: SaveResult) => void,
  hooks: Pick<ThreadOptions, 'interrupted' | 'progress'> & { wantsToSave?: () => boolean } = {},
): PartitionSearch {
  const group =
    task.sharedMemory === null
      ? null
      : new SharedPartitionGroup(task.sharedMemory, task.id, maxWaitMs);
  let { serial } = task;
  const search: Search = new Search({
    space: plan.space,
    goal: plan.goal,
    limits: {
      ...task.limits,
      ...(hooks.interrupted && { interrupted: hooks.interrupted }),
      ...(hooks.progress && { progress: hooks.progress }),
    },
    group: group ?? new SinglePartitionGroup(),
    partitionConfig:
      group === null ? {} : { post: group.post, allocate: (bytes) => new SharedArrayBuffer(bytes) },
    save: ({ partition }) => {
      if (task.dir !== undefined) onSaved(trySavePartition(task.dir, serial++, task.id, partition));
    },
    ...(hooks.wantsToSave && { wantsToSave: hooks.wantsToSave }),
  });
  const { checkpoint: resumedCheckpoint, snapshot, dir } = task;
  if (resumedCheckpoint !== undefined && dir !== undefined)
    restorePartition(dir, resumedCheckpoint, search.partition);
  if (snapshot !== undefined) restoreFromSnapshot(snapshot, search.partition);
  const rounds = search.run(
    resumedCheckpoint
      ? { levels: resumedCheckpoint.levels, findings: checkpointFindings(resumedCheckpoint) }
      : snapshot,
  );
  const report = (): PartitionReport => {
    const { counts, degrees, table, levels } = search.partition;
    return { kind: 'end', counts, degrees, table: table.snapshot, levels: levels.snapshot };
  };
  return { search, rounds, report };
}

function trySavePartition(
  dir: string,
  serial: number,
  id: number,
  partition: Partition,
): SaveResult {
  try {
    return writePartition(dir, serial, id, partition);
  } catch (error) {
    return { kind: 'unsaved', reason: (error as Error).message };
  }
}

/** Coordinates a search that runs on several threads or writes checkpoints. */
export class SearchCoordinator {
  private readonly reports = new Map<number, PartitionReport>();
  private lastSaveTime = performance.now();
  private saveResults: SaveResult[] = [];
  private savedProgress: Pick<Search, 'levels' | 'findings'> = { levels: [], findings: [] };

  constructor(
    private readonly workers: WorkerPool,
    private readonly config: ModelConfig,
    private readonly plan: ExplorationPlan,
    private readonly options: ThreadOptions,
  ) {}

  async run(snapshot?: SearchSnapshot): Promise<StrategyOutcome> {
    const { threads, checkpoint, maxStates, maxBytes } = this.options;
    if (checkpoint !== undefined) prepareCheckpointFolder(checkpoint.dir);
    const resumedCheckpoint = checkpoint?.resume ? this.checkpointToResume(checkpoint.dir) : null;
    const { layout } = this.plan.space;
    const sharedMemory =
      threads > 1
        ? allocateSearchMemory(threads, layout.words, this.plan.goal.properties.length)
        : null;
    const task: Omit<SearchTask, 'id'> = {
      kind: 'search',
      sharedMemory,
      limits: {
        ...(maxStates !== undefined && { maxStates }),
        ...(maxBytes !== undefined && { maxBytes }),
      },
      serial: resumedCheckpoint === null ? 0 : resumedCheckpoint.serial + 1,
      ...(checkpoint && { dir: checkpoint.dir }),
      ...(resumedCheckpoint && { checkpoint: resumedCheckpoint }),
      ...(snapshot && { snapshot }),
    };
    for (let id = 1; id < threads; id++)
      this.workers.assign(id, { ...task, id }, (message) => this.handleMessage(id, message));
    const createSearch = (): PartitionSearch =>
      createPartitionSearch(
        this.plan,
        { ...task, id: 0 },
        MAIN_WAIT_MS,
        (saveResult) => this.onSavedHere(search, saveResult),
        this.searchHooks(checkpoint?.intervalMs),
      );
    // A search that continues from a snapshot already has results, which must not be abandoned.
    const { search, rounds, report } =
      snapshot === undefined ? setUpWithin(this.options, createSearch) : createSearch();
    const result = await this.finish(rounds, sharedMemory);
    this.reports.set(0, report());
    await this.workers.waitUntil(() => this.reports.size === threads);
    return { result, tallies: [...this.reports.values()], filterInLevel: this.createLevelFilter() };
  }

  private checkpointToResume(dir: string): Checkpoint | null {
    const checkpoint = readCheckpoint(dir);
    if (checkpoint !== null && JSON.stringify(checkpoint.recipe) !== JSON.stringify(this.config)) {
      throw new CheckpointError(
        'OTHER_SEARCH',
        `The checkpoint in ${dir} belongs to a different search: ${describeDifferences(checkpoint.recipe, this.config)}.`,
        'Resume with the original bounds and options, or pass another folder to --checkpoint.',
      );
    }
    return checkpoint;
  }

  private searchHooks(intervalMs: number | undefined): Parameters<typeof createPartitionSearch>[4] {
    const { interrupted, progress } = this.options;
    return {
      ...(interrupted && { interrupted }),
      ...(progress && { progress }),
      ...(intervalMs !== undefined && {
        wantsToSave: () =>
          this.saveResults.length === 0 && performance.now() - this.lastSaveTime >= intervalMs,
      }),
    };
  }

  private handleMessage(id: number, message: WorkerMessage): boolean {
    if (message.kind === 'end') this.reports.set(id, message);
    else if (message.kind === 'saved' || message.kind === 'unsaved') this.onSaved(message);
    return message.kind === 'end';
  }

  private async finish(
    rounds: Generator<undefined, SearchResult>,
    sharedMemory: SharedSearchMemory | null,
  ): Promise<SearchResult> {
    try {
      return await runInTimeSlices(rounds, this.workers);
    } catch (error) {
      if (sharedMemory !== null) abortSearch(sharedMemory);
      throw await this.workers.causeOf(error);
    }
  }

  private onSavedHere({ levels, findings }: Search, saveResult: SaveResult): void {
    this.savedProgress = { levels: [...levels], findings: [...findings] };
    this.lastSaveTime = performance.now();
    this.onSaved(saveResult);
  }

  /**
   * Collects the result of saving each search partition, and writes the checkpoint's manifest once
   * all results have arrived.
   */
  private onSaved(saveResult: SaveResult): void {
    this.saveResults.push(saveResult);
    if (this.saveResults.length < this.options.threads) return;
    const savedPartitions = this.saveResults.flatMap((partitionResult) =>
      partitionResult.kind === 'saved' ? [partitionResult] : [],
    );
    const failure = this.saveResults.find((partitionResult) => partitionResult.kind === 'unsaved');
    this.saveResults = [];
    try {
      if (failure !== undefined) throw new Error(failure.reason);
      writeManifest(
        this.options.checkpoint!.dir,
        this.config,
        this.savedProgress,
        savedPartitions,
        this.plan.space.layout.words,
      );
    } catch (error) {
      this.options.warn?.(`Cannot save the checkpoint: ${(error as Error).message}`);
    }
  }

  private createLevelFilter(): LevelFilter {
    const partitions = [...this.reports.values()].map(({ table, levels }) => ({
      table: StateTable.fromSnapshot(table),
      levels: LevelQueue.fromSnapshot(levels, this.plan.space.addsOneMessagePerStep),
    }));
    return (keys, level) =>
      partitions.flatMap(({ table, levels }) => filterStatesInLevel(table, levels, keys, level));
  }
}

/** Describes the fields in which two model configurations differ. */
function describeDifferences(savedConfig: ModelConfig, requestedConfig: ModelConfig): string {
  const names = [
    ...new Set([...Object.keys(savedConfig), ...Object.keys(requestedConfig)]),
  ] as (keyof ModelConfig)[];
  const format = (value: unknown): string => (value === undefined ? 'none' : JSON.stringify(value));
  return names
    .filter((name) => format(savedConfig[name]) !== format(requestedConfig[name]))
    .map(
      (name) =>
        `${name} was ${format(savedConfig[name])} but is now ${format(requestedConfig[name])}`,
    )
    .join('; ');
}
