/** Runs a breadth-first search across threads, one partition each, and writes its checkpoints. */
import type { HandOver } from './hand-over.js';
import { takeOver } from './hand-over.js';
import { CheckpointError } from './errors.js';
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
import type { Plan } from '../engine.js';
import type { Among } from '../bfs/levels.js';
import { Levels, statesAmong } from '../bfs/levels.js';
import type { Part } from '../bfs/part.js';
import type { Recipe } from '../recipe.js';
import type { Explored, SearchResult } from '../bfs/search.js';
import { Search } from '../bfs/search.js';
import type { Meeting } from './shared-search.js';
import { SharedCrew, giveUp, meetingFor } from './shared-search.js';
import type { Attempt, FromWorker, PartReport, SearchTask } from './tasks-node.js';
import { Workers, inSlices } from './workers-node.js';
import { StateTable } from '../bfs/visited.js';
import type { ThreadOptions } from './thread-options.js';
import { MAIN_WAIT_MS } from './thread-options.js';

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
  const { checkpoint: resumedCheckpoint, snapshot, dir } = task;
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

/** Coordinates a search that runs on several threads or writes checkpoints. */
export class SearchCoordinator {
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
    const task: Omit<SearchTask, 'id'> = {
      kind: 'search',
      meeting: sharedMemory,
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
