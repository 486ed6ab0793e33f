/** The machines of one run of a program: their disks, and the faults that each step has met. */

import { posix } from 'node:path';
import {
  type Damage,
  type MachineFault,
  type MetFault,
  type PowerLoss,
  faultsOf,
  isRuledOut,
} from '../../../schedule/machine-faults.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type {
  DriveCaps,
  FileOperation,
  MetFaults,
  NodeAnswer,
  NodeOutAnswer,
  NodeSync,
  StepFaults,
} from '../../../trace/wire/wire.js';
import { type Pause, findContestedFile } from './damage.js';
import { Disk } from './disk.js';

/** The timer at which a paused thread continues. */
export const PAUSE_TIMER = 'pause';

/** A point before which a step can be cut. */
export interface CutPoint extends NodeSync {
  /** Names a program's operation on a file, and the line that makes it. */
  readonly place?: string;
  /** True if that operation refills a file which the step has emptied or taken away. */
  readonly isGap?: boolean;
  /** True if the step has sent its reply by then. */
  readonly followsReply?: boolean;
  /** The kind of the reply that the step has sent, if a sync is still to come. */
  readonly unsyncedReply?: string;
}

/** The name under which a report counts each fault. */
export const COUNTED_AS: Readonly<Record<MachineFault, string>> = {
  kill: 'crashesWithinSteps',
  powerFailure: 'powerFailures',
  overlap: 'overlappingRequests',
  join: 'joinedReads',
  split: 'splitReads',
  short: 'shortWrites',
  refusal: 'refusedConnections',
  pause: 'threadPauses',
};

const STEP_TEXTS: Readonly<Record<keyof MetFaults, (node: string) => string>> = {
  overlap: (node) => `${node} took a request while an earlier one was unfinished`,
  join: (node) => `${node} got several writes in one read`,
  split: (node) => `${node} got a long write in several reads`,
  short: (node) => `${node} had a write that took only part of its bytes`,
  refusal: (node) => `${node} had a connection refused`,
  pause: (node) => `${node} ran other threads while one was paused`,
};

/** `replies` are the step's messages, if they all go to the sender of its input. */
function listCutPoints(
  operations: readonly FileOperation[],
  replies: NodeOutAnswer['out'],
): CutPoint[] {
  const lastSync = operations.findLastIndex(({ do: kind }) => kind === 'sync');
  const replyKind = (replies[0]?.message as { type?: string } | undefined)?.type;
  const [created, emptied] = [new Set<unknown>(), new Set<unknown>()];
  return operations.map(({ do: kind, path, to = path, at = '', out, events }, index) => {
    const isGap = ['create', 'write', 'rename'].includes(kind) && emptied.delete(to);
    if (kind === 'create') created.add(path);
    if (['truncate', 'remove', 'rename'].includes(kind) && !created.has(path)) emptied.add(path);
    const followsReply = replyKind !== undefined && out === replies.length;
    return {
      out,
      events,
      place: `${kind} ${at}`,
      isGap,
      followsReply,
      ...(followsReply && index <= lastSync && { unsyncedReply: replyKind }),
    };
  });
}

export class Machines {
  /** Set by the shrinker, once it has tried this run with milder faults in vain. */
  need: MetFault['need'];
  private readonly metByStep = new Map<number, MetFault[]>();
  private readonly pauses = new Map<string, Pause>();
  private latestPoints: readonly CutPoint[] = [];
  /** Includes those that lost nothing, because all was synced. */
  private powerFailureCount = 0;
  private readonly disks: ReadonlyMap<string, Disk>;

  constructor(
    private readonly caps: DriveCaps,
    folders: ReadonlyMap<string, string>,
  ) {
    this.disks = new Map([...folders].map(([node, folder]) => [node, new Disk(folder)]));
  }

  allows(fault: MachineFault): boolean {
    return !isRuledOut(fault, this.caps);
  }

  metIn(step: number): MetFault[] | undefined {
    const met = this.metByStep.get(step);
    const { need } = this;
    return need === undefined ? met : met?.map((each) => ({ ...each, need }));
  }

  /** Counts the faults so far, by their names in a report. A kill counts as a crash within a step. */
  countFaults(): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const { fault } of [...this.metByStep.values()].flat())
      if (fault !== 'kill' && fault !== 'powerFailure')
        counts[COUNTED_AS[fault]] = (counts[COUNTED_AS[fault]] ?? 0) + 1;
    if (this.powerFailureCount > 0) counts[COUNTED_AS.powerFailure] = this.powerFailureCount;
    return counts;
  }

  /** What a node writes at its first start may be its configuration, so that counts as synced. */
  takeFirstStart(node: string, answer: NodeAnswer): NodeAnswer {
    const { files: _, ...rest } = answer as NodeOutAnswer;
    this.disks.get(node)!.settle();
    return rest;
  }

  /** Returns the rest of the answer, the faults that took effect, and where the step can be cut. */
  takeStep(
    node: string,
    answer: NodeAnswer,
    step: number,
    action: NodeAction,
  ): { rest: NodeAnswer; faults: StepFaults; points: readonly CutPoint[] } {
    const asked = faultsOf(action) ?? {};
    const { files = [], met = {}, ...rest } = answer as NodeOutAnswer;
    const { out = [] } = rest as Partial<NodeOutAnswer>;
    const kinds = (Object.keys(asked) as (keyof StepFaults)[]).filter((kind) => kind in met);
    for (const kind of kinds)
      this.note(step, kind, STEP_TEXTS[kind](node) + (met[kind] ? ` at ${met[kind]}` : ''));
    const operations = this.disks.get(node)!.takeStep(files) ? files : [];
    if (action.do === 'fire' && action.timer === PAUSE_TIMER) this.endPause(node, operations);
    this.pauses.get(node)?.meanwhile.push(...operations);
    if (met.pause !== undefined)
      this.pauses.set(node, { step, at: met.pause, before: operations, meanwhile: [] });
    const isReply = action.do === 'deliver' && out.every(({ to }) => to === action.from);
    this.latestPoints = listCutPoints(operations, isReply ? out : []);
    return {
      rest,
      faults: Object.fromEntries(kinds.map((kind) => [kind, asked[kind]])),
      points: this.latestPoints,
    };
  }

  hasUnsyncedChanges(node: string): boolean {
    return this.disks.get(node)!.hasUnsyncedChanges();
  }

  /** A step of such a node cannot be cut, because those files would be ahead of the others. */
  hasHiddenFiles(node: string): boolean {
    return this.disks.get(node)!.listHiddenFiles().length > 0;
  }

  /** Call it once the node has crashed. Returns true if the power failure has cost it anything. */
  crash(node: string, step: number, before?: number, loss?: PowerLoss): boolean {
    const effects = this.disks.get(node)!.crash(before, loss);
    const { kill, tornFile, powerFailure, hasLostWrite, hasTestedSyncs } = effects;
    this.pauses.delete(node);
    if (hasTestedSyncs === true) this.powerFailureCount++;
    if (kill !== undefined) {
      const text = `${node} was killed ${kill}`;
      if (tornFile !== undefined)
        this.note(step, 'kill', `${text}, which left ${tornFile}`, 'tornFile');
      else if (this.precedesWriteAfterReply(before!))
        this.note(step, 'kill', `${text}, although it had replied`, 'earlyReply');
      else this.note(step, 'kill', text);
    }
    if (powerFailure !== undefined) {
      const text = `${node} lost data in a power failure: ${powerFailure}`;
      this.note(step, 'powerFailure', text, hasLostWrite ? 'lostWrite' : undefined);
    }
    return powerFailure !== undefined;
  }

  /** A kill that only keeps a sync from happening loses nothing. */
  private precedesWriteAfterReply(before: number): boolean {
    const undone = this.latestPoints.slice(before - 1);
    return (
      undone[0]?.followsReply === true && undone.some(({ place }) => !place!.startsWith('sync'))
    );
  }

  private endPause(node: string, resumed: readonly FileOperation[]): void {
    const pause = this.pauses.get(node);
    this.pauses.delete(node);
    const path = pause && findContestedFile(pause, resumed);
    if (path === undefined) return;
    const withRace = (met: MetFault): MetFault =>
      met.fault === 'pause'
        ? {
            ...met,
            text: `${met.text}, and two of them wrote ${posix.basename(path)} at once`,
            damage: 'race',
          }
        : met;
    this.metByStep.set(pause!.step, this.metByStep.get(pause!.step)?.map(withRace) ?? []);
  }

  private note(step: number, fault: MachineFault, text: string, damage?: Damage): void {
    const met = { fault, text, ...(damage && { damage }) };
    this.metByStep.set(step, [...(this.metByStep.get(step) ?? []), met]);
  }
}
