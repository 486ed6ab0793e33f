/**
 * Exploration that stays responsive, on one thread or on several. A search shares the states by their hashes, and may be
 * saved now and then; a sweep shares the sheets, and a count its pieces.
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
  /** One thread searches so many states before others join in, ready or not, and counts none alone. Default: as many as that pays for. */
  readonly alone?: number;
  readonly checkpoint?: CheckpointOptions;
  /** Told what went wrong without ending the search. */
  readonly warn?: (message: string) => void;
}

export interface CheckpointOptions {
  readonly dir: string;
  /** At the end of a level, if so much time has passed since the last. Milliseconds. */
  readonly every: number;
  readonly resume: boolean;
}

/** Milliseconds to wait for others before control is given back, and before a thread that has nothing else to do looks again. */
const PATIENCE_MS = 20;
const SLEEP_MS = 1000;

export interface PartSearch {
  readonly search: Search;
  readonly rounds: Generator<undefined, SearchResult>;
  readonly report: () => PartReport;
}

/** The search of one part; `patience`: milliseconds after which it gives control back while it waits for others. */
export function searchPart(
  plan: Plan,
  task: SearchTask,
  patience: number,
  tell: (saved: Attempt) => void,
  more: Pick<ThreadOptions, 'interrupted' | 'progress'> & { wantsToSave?: () => boolean } = {},
): PartSearch {
  const crew = task.meeting === null ? null : new SharedCrew(task.meeting, task.id, patience);
  let { serial } = task;
  const search: Search = new Search({
    space: plan.space,
    goal: plan.goal,
    limits: {
      ...task.limits,
      ...(more.interrupted && { interrupted: more.interrupted }),
      ...(more.progress && { progress: more.progress }),
    },
    crew: crew ?? new Alone(),
    share:
      crew === null ? {} : { post: crew.post, allocate: (bytes) => new SharedArrayBuffer(bytes) },
    save: ({ part }) => {
      if (task.dir !== undefined) tell(attempt(task.dir, serial++, task.id, part));
    },
    ...(more.wantsToSave && { wantsToSave: more.wantsToSave }),
  });
  const { resumed, handedOver, dir } = task;
  if (resumed !== undefined && dir !== undefined) restore(dir, resumed, search.part);
  if (handedOver !== undefined) takeOver(handedOver, search.part);
  const rounds = search.run(
    resumed ? { levels: resumed.levels, findings: findingsOf(resumed) } : handedOver,
  );
  const report = (): PartReport => {
    const { counts, degrees, table, levels } = search.part;
    return { kind: 'end', counts, degrees, table: table.image, levels: levels.image };
  };
  return { search, rounds, report };
}

function attempt(dir: string, serial: number, id: number, part: Part): Attempt {
  try {
    return writePart(dir, serial, id, part);
  } catch (error) {
    return { kind: 'unsaved', reason: (error as Error).message };
  }
}

/** What a thread does in a sweep. If that is abandoned, it tells what it has found. */
export function sweepPart(plan: Plan, { arena, id }: SweepTask): SweepPart {
  const sheets = sheetsFor(plan, { maxBytes: Infinity })!;
  const sweep = new Sweep(plan.space, plan.goal, sheets);
  try {
    return toItsEnd(sweep.run(join(arena, sheets, id, SLEEP_MS)));
  } catch (error) {
    if (error instanceof CrewError) return sweep.part;
    throw error;
  }
}

/** Explores what the recipe makes. Throws LimitError if the bounds do not fit, CheckpointError if what was saved cannot be used. */
export async function exploreRecipe(
  recipe: Recipe,
  options: ThreadOptions,
): Promise<Exploration & { readonly threads: number }> {
  const workers = new Workers(recipe);
  try {
    if (isLong(recipe) && maySweep(options)) workers.start(options.threads - 1);
    const plan = planOf(protocolOf(recipe), optionsOf(recipe));
    return {
      ...explorationOf(plan, await exploreWith(workers, recipe, plan, options)),
      threads: workers.threads,
    };
  } finally {
    await workers.end();
  }
}

/** Others take as long to begin as one thread does to search so many states, and to sweep so many possible ones for each of these. */
const ALONE = 1 << 20;
const SWEPT_FOR_ONE = 1 << 6;

async function exploreWith(
  workers: Workers,
  recipe: Recipe,
  plan: Plan,
  options: ThreadOptions,
): Promise<Explored> {
  const { threads, checkpoint, interrupted, progress, alone: most = ALONE } = options;
  const coordinator = new Coordinator(workers, recipe, plan, options);
  if (checkpoint !== undefined) return coordinator.run();
  if (threads === 1) return inSlices(exploring(plan, options, { count: counting }), workers);
  const isEager = options.alone !== undefined;
  let [isSwept, isLarge] = [maySweep(options), false];
  let handedOver: HandOver | undefined;
  const alone: ThreadOptions = {
    ...options,
    interrupted: () => interrupted?.() ?? (handedOver === undefined ? null : 'states'),
    progress: (now) => {
      if (!isSwept && now.states > most / 2) workers.start(threads - 1);
      isLarge = !isSwept && now.states > most;
      progress?.(now);
    },
  };
  function* trying(): ReturnType<Sweeping> {
    const swept = yield* sweeping(workers, plan, alone);
    isSwept = swept !== null;
    return swept;
  }
  const rounds = exploring(plan, alone, {
    count: countingWith(workers, threads, isEager),
    sweeping: trying,
    wantsToSave: () => isLarge && (isEager || workers.areReady),
    save: (search) => {
      if (isEager || isGrowing(search.levels))
        handedOver = orOutOfMemory(() => handOver(search)) ?? undefined;
    },
  });
  try {
    const found = await inSlices(rounds, workers);
    return handedOver !== undefined && found.result.limit === 'states'
      ? await coordinator.run(handedOver)
      : found;
  } catch (error) {
    throw await workers.causeOf(error);
  }
}

/** Once levels shrink, what is left is searched sooner than all is handed over. */
const isGrowing = (levels: readonly number[]): boolean => levels.at(-1)! > (levels.at(-2) ?? 0);

/** Sweeps with as many threads as are worth it. */
function* sweeping(workers: Workers, plan: Plan, options: ThreadOptions): ReturnType<Sweeping> {
  const { threads, alone = ALONE } = options;
  const sheets = sheetsFor(plan, options);
  const arena =
    sheets === null || sheets.size <= alone * SWEPT_FOR_ONE
      ? null
      : orOutOfMemory(() => arenaFor(threads, sheets));
  if (sheets === null || arena === null) return yield* sweepingAlone(plan, sheets, options);
  const parts = new Map<number, SweepPart>();
  const areThere = workers.calling(threads - 1, options.alone !== undefined);
  let isShared = false;
  const callIfDue = (done: number): void => {
    if (isShared || !areThere(done)) return;
    isShared = true;
    for (let id = 1; id < threads; id++)
      workers.give(
        id,
        { kind: 'sweep', arena, id },
        (message) => message.kind === 'swept' && parts.set(id, message.part).has(id),
      );
  };
  callIfDue(0);
  return yield* sweepingTogether(plan, sheets, arena, parts, () => !isShared, {
    ...options,
    progress: (now) => {
      callIfDue(now.done!);
      options.progress?.(now);
    },
  });
}

function* sweepingTogether(
  plan: Plan,
  sheets: Sheets,
  arena: Arena,
  parts: ReadonlyMap<number, SweepPart>,
  isAlone: () => boolean,
  limits: SearchLimits,
): ReturnType<Sweeping> {
  const sweep = new Sweep(plan.space, plan.goal, sheets);
  const own = yield* untilInterrupted(
    sweep.run(join(arena, sheets, 0, PATIENCE_MS, isAlone)),
    limits,
  );
  if (own === null) abandon(arena);
  // Who came too late to do anything is not waited for.
  const others = Array.from({ length: arena.parts - 1 }, (_, index) => index + 1).filter((id) =>
    hasPart(arena, id),
  );
  while (!others.every((id) => parts.has(id))) yield;
  const theirs = others.map((id) => parts.get(id)!);
  return own === null ? sweep.glimpse([sweep.part, ...theirs]) : sweep.sum([own, ...theirs]);
}

/** A search that several threads share, or that is saved now and then. */
class Coordinator {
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

  async run(handedOver?: HandOver): Promise<Explored> {
    const { threads, checkpoint, maxStates, maxBytes } = this.options;
    if (checkpoint !== undefined) makeFolder(checkpoint.dir);
    const resumed = checkpoint?.resume ? this.checkpointToResume(checkpoint.dir) : null;
    const { layout } = this.plan.space;
    const meeting =
      threads > 1 ? meetingFor(threads, layout.words, this.plan.goal.properties.length) : null;
    const task = {
      kind: 'search',
      meeting,
      limits: {
        ...(maxStates !== undefined && { maxStates }),
        ...(maxBytes !== undefined && { maxBytes }),
      },
      serial: resumed === null ? 0 : resumed.serial + 1,
      ...(checkpoint && { dir: checkpoint.dir }),
      ...(resumed && { resumed }),
      ...(handedOver && { handedOver }),
    } as const;
    for (let id = 1; id < threads; id++)
      this.workers.give(id, { ...task, id }, (message) => this.hear(id, message));
    const { search, rounds, report } = searchPart(
      this.plan,
      { ...task, id: 0 },
      PATIENCE_MS,
      (saved) => this.onSavedHere(search, saved),
      this.extras(checkpoint?.every),
    );
    const result = await this.finish(rounds, meeting);
    this.reports.set(0, report());
    await this.workers.until(() => this.reports.size === threads);
    return { result, tallies: [...this.reports.values()], among: this.among() };
  }

  private checkpointToResume(dir: string): Checkpoint | null {
    const checkpoint = readCheckpoint(dir);
    if (checkpoint !== null && JSON.stringify(checkpoint.recipe) !== JSON.stringify(this.recipe)) {
      throw new CheckpointError(
        'OTHER_SEARCH',
        `the checkpoint in ${dir} is of another search: ${differences(checkpoint.recipe, this.recipe)}`,
        'resume with the same bounds and options that it was started with, or name another folder',
      );
    }
    return checkpoint;
  }

  private extras(every: number | undefined): Parameters<typeof searchPart>[4] {
    const { interrupted, progress } = this.options;
    return {
      ...(interrupted && { interrupted }),
      ...(progress && { progress }),
      ...(every !== undefined && {
        wantsToSave: () => this.saved.length === 0 && performance.now() - this.lastSave >= every,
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
    meeting: Meeting | null,
  ): Promise<SearchResult> {
    try {
      return await inSlices(rounds, this.workers);
    } catch (error) {
      if (meeting !== null) giveUp(meeting);
      throw await this.workers.causeOf(error);
    }
  }

  private onSavedHere({ levels, findings }: Search, saved: Attempt): void {
    this.snapshot = { levels: [...levels], findings: [...findings] };
    this.lastSave = performance.now();
    this.onSaved(saved);
  }

  /** When all parts have saved their states, the checkpoint is complete. */
  private onSaved(saved: Attempt): void {
    this.saved.push(saved);
    if (this.saved.length < this.options.threads) return;
    const parts = this.saved.flatMap((part) => (part.kind === 'saved' ? [part] : []));
    const failed = this.saved.find((part) => part.kind === 'unsaved');
    this.saved = [];
    try {
      if (failed !== undefined) throw new Error(failed.reason);
      writeManifest(
        this.options.checkpoint!.dir,
        this.recipe,
        this.snapshot,
        parts,
        this.plan.space.layout.words,
      );
    } catch (error) {
      this.options.warn?.(`the search could not be saved: ${(error as Error).message}`);
    }
  }

  private among(): Among {
    const parts = [...this.reports.values()].map(({ table, levels }) => ({
      table: StateTable.of(table),
      levels: Levels.of(levels, this.plan.space.graded),
    }));
    return (keys, level) =>
      parts.flatMap(({ table, levels }) => statesAmong(table, levels, keys, level));
  }
}

/** What one recipe says otherwise than the other. */
function differences(saved: Recipe, asked: Recipe): string {
  const names = [...new Set([...Object.keys(saved), ...Object.keys(asked)])] as (keyof Recipe)[];
  const shown = (value: unknown): string => (value === undefined ? 'none' : JSON.stringify(value));
  return names
    .filter((name) => shown(saved[name]) !== shown(asked[name]))
    .map((name) => `${name} was ${shown(saved[name])}, and is ${shown(asked[name])} now`)
    .join('; ');
}
