/**
 * An *outline* is a plan with only the steps that matter: requests, faults, and the timers and
 * messages that bring news. An AdaptedRun derives the rest, so that a trial which removes a request
 * also loses the idle time around it.
 */

import { entryOf } from '../../../base/entries.js';
import { isSameJson } from '../../../base/objects.js';
import { EMPTY_REPLY, type ObservedStep, findIdleSteps } from '../../../schedule/idle-steps.js';
import { listFaults } from '../../../schedule/machine-faults.js';
import {
  type Envelope,
  type NodeAction,
  actingNode,
  countTicks,
  cutOf,
  ticksOf,
  withTicks,
} from '../../../schedule/schedule.js';
import { segmentOf } from '../../../schedule/segment.js';
import { PAUSE_TIMER } from '../machine/machines.js';
import { timerNameOf } from '../timers/timers.js';
import { textOf } from './message-format.js';
import {
  type Fire,
  type Heartbeat,
  type PerformedStep,
  type SentMessage,
  type Step,
  START,
  partiesOf,
  routineRouteOf,
} from './step.js';

type Observed = ObservedStep & { readonly action: NodeAction };

const hasFault = (action: NodeAction): boolean =>
  listFaults(action).length > 0 ||
  cutOf(action) !== undefined ||
  (action.do === 'fire' && action.timer === PAUSE_TIMER);

const writeOf = ({ received }: PerformedStep): SentMessage | undefined =>
  received?.isUpkeep ? undefined : received;

function observe(steps: readonly PerformedStep[]): Observed[] {
  const indices = new Map(steps.map(({ id }, index) => [id, index]));
  return steps.map((step, index) => ({
    action: step.action,
    text: writeOf(step) && textOf(step.received!),
    cause: indices.get(step.received?.origin ?? START),
    hasEffects: step.hasEffects === true || hasFault(step.action) || index === steps.length - 1,
  }));
}

/** True if its recipient has had another input than a message since the step's message was sent. */
function isLate(steps: readonly Observed[], index: number): boolean {
  const { action, cause = -1 } = steps[index]!;
  return steps
    .slice(cause + 1, index)
    .some((step) => step.action.do !== 'deliver' && actingNode(step.action) === actingNode(action));
}

/** Returns the indices of the handshakes, and of the other segments that tell a program nothing. */
function findControlSegments(
  steps: readonly PerformedStep[],
  observed: readonly Observed[],
): Set<number> {
  const control = new Set<number>();
  const leadsToWrite = new Set<number | undefined>();
  for (const [index, { action, text, cause, hasEffects }] of [...observed.entries()].reverse()) {
    if (action.do === 'drop') continue;
    const isEmpty = (text === undefined || EMPTY_REPLY.test(text)) && !leadsToWrite.has(index);
    const isPlain = action.do === 'deliver' && !hasEffects && segmentOf(action) !== undefined;
    if (isPlain && (isEmpty || steps[index]!.received!.isHandshake)) control.add(index);
    if (!control.has(index) || leadsToWrite.has(index)) leadsToWrite.add(cause);
  }
  return control;
}

/** Counts the steps that the shortest outline would leave to its run. */
export function countDerivable(steps: readonly PerformedStep[]): number {
  const observed = observe(steps);
  return findControlSegments(steps, observed).union(findIdleSteps(observed)).size;
}

/** The idle firings of one timer at a node. */
interface Ticks {
  /** Those since the node last heard a repeated message, or took a step that is not idle. */
  silent: Step[];
  /** The number since the timer last served a purpose. */
  span: number;
  /** What has followed from the latest that sent something. */
  routine: ReadonlySet<string>;
  heartbeat?: Heartbeat | undefined;
}

/** A timeout is several heartbeats long, so a wait does with one in this many. */
const HEARTBEATS_PER_GAP = 2;

const countTicksIn = (steps: readonly Step[]): number =>
  countTicks(steps.map(({ action }) => action));

class Outliner {
  readonly plan = new Set<Step>();
  /** The nodes whose latest step is a tick without any output. */
  private readonly silentTicks = new Map<string | null, Step>();
  private readonly observed: readonly Observed[];
  private readonly idle: ReadonlySet<number>;
  /** For each step, the index of the planned one that it is or belongs to. */
  private readonly owners: (number | undefined)[] = [];
  /** For each planned step, the routes of its control segments. */
  private readonly routines = new Map<number | undefined, Set<string>>();
  /** For each idle step, the index of the timer from which it follows before that node's next one. */
  private readonly roots = new Map<number | undefined, number>();
  /** For each idle timer, the routes of those steps. */
  private readonly idleRoutines = new Map<number, Set<string>>();
  private readonly ticksByNode = new Map<string | null, Map<string, Ticks>>();

  constructor(
    private readonly steps: readonly PerformedStep[],
    keepsDelays: boolean,
  ) {
    const observed = (this.observed = observe(steps));
    this.idle = findIdleSteps(observed);
    const control = findControlSegments(steps, observed);
    const latestFirings = new Map<string | null, number>();
    for (const [index, { action, received }] of steps.entries()) {
      const { cause = -1 } = observed[index]!;
      const isOwned = control.has(index) && !(keepsDelays && isLate(observed, index));
      this.owners.push(isOwned ? this.owners[cause] : index);
      if (isOwned) routesIn(this.routines, this.owners[index]).add(routineRouteOf(received!));
      if (action.do === 'fire') latestFirings.set(action.node, index);
      const root = action.do === 'fire' ? index : this.roots.get(cause);
      if (root === undefined || !this.idle.has(index)) continue;
      if (latestFirings.get(actingNode(steps[root]!.action)) !== root) continue;
      this.roots.set(index, root);
      if (received !== undefined) routesIn(this.idleRoutines, root).add(routineRouteOf(received));
    }
    for (const [index, { action }] of steps.entries())
      if (this.owners[index] === index && action.do !== 'drop') this.add(index);
  }

  private timersAt(node: string | null): Map<string, Ticks> {
    return entryOf(this.ticksByNode, node, () => new Map());
  }

  private ticksOfTimer({ node, timer }: Fire): Ticks {
    return entryOf(this.timersAt(node), timerNameOf(timer), () => ({
      silent: [],
      span: 0,
      routine: new Set(),
    }));
  }

  private add(index: number): void {
    const { id, action, received } = this.steps[index]!;
    const origin = this.steps[this.owners[this.observed[index]!.cause ?? -1] ?? -1]?.id ?? START;
    const step: Step = {
      id,
      action: received ? ({ ...action, message: received.message } as NodeAction) : action,
      routine: routesIn(this.routines, index),
      ...(received && { origin, isUpkeep: received.isUpkeep === true }),
      ...(this.idle.has(index) && { idleness: 'routine' }),
    };
    this.absorbSilentTick(step, index);
    this.plan.add(step);
    if (step.idleness === undefined) this.takeNews(step, index);
    else if (action.do === 'fire') this.takeTick(step, this.ticksOfTimer(action), index);
    else if (received?.isUpkeep !== true) this.takeRepeat(received!, index);
  }

  /** A wait, or a further silent tick, stands for the silent tick before it. */
  private absorbSilentTick(step: Step, index: number): void {
    const { action } = step;
    const earlier = this.silentTicks.get(actingNode(action));
    const isSilent = action.do === 'fire' && this.idle.has(index) && !this.steps[index]!.hasSent;
    if (isSilent) this.silentTicks.set(action.node, step);
    else this.silentTicks.delete(actingNode(action));
    const isSameTimer =
      earlier !== undefined && isSameJson(withTicks(earlier.action, 1), withTicks(action, 1));
    if (!isSameTimer || !(isSilent || !this.idle.has(index))) return;
    this.plan.delete(earlier);
    if (isSilent) step.ticks = (earlier.ticks ?? ticksOf(earlier.action)) + ticksOf(action);
  }

  private takeTick(step: Step, ticks: Ticks, index: number): void {
    ticks.silent.push(step);
    ticks.span += ticksOf(step.action);
    if (this.steps[index]!.hasSent) ticks.routine = routesIn(this.idleRoutines, index);
  }

  private takeRepeat({ from, to }: Envelope, index: number): void {
    const root = this.roots.get(index) ?? -1;
    const action = this.steps[root]?.action;
    const isHeartbeat = action?.do === 'fire' && action.node === from && from !== to;
    for (const ticks of this.timersAt(to).values()) {
      const gap = HEARTBEATS_PER_GAP * countTicksIn(ticks.silent.splice(0));
      if (!isHeartbeat || gap === 0) continue;
      const routes = [...routesIn(this.idleRoutines, root)];
      const routine = new Set(routes.filter((route) => partiesOf(route).includes(to)));
      ticks.heartbeat = { action, routine, gap: Math.max(gap, ticks.heartbeat?.gap ?? 0) };
    }
  }

  private takeNews(step: Step, index: number): void {
    const { action } = step;
    const node = actingNode(action);
    if (action.do === 'crash') this.ticksByNode.delete(node);
    const isWait = action.do === 'fire' && !hasFault(action);
    const own = isWait ? this.ticksOfTimer(action) : undefined;
    for (const ticks of this.timersAt(node).values()) {
      const silent = ticks.silent.splice(0);
      if (countTicksIn(silent) > (ticks.heartbeat?.gap ?? 0)) ticks.heartbeat = undefined;
      if (ticks !== own) for (const tick of silent) tick.idleness = 'silence';
    }
    if (own === undefined) return;
    const { span, routine, heartbeat } = own;
    const seeksEffect = this.observed[index]!.hasEffects;
    step.wait = { seeksEffect, maxTicks: span + ticksOf(action), routine, heartbeat };
    [own.span, own.routine] = [0, new Set()];
  }
}

const routesIn = <Key>(routes: Map<Key, Set<string>>, key: Key): Set<string> =>
  entryOf(routes, key, () => new Set());

/** Lists the outlines of a run, from the shortest to the one that repeats it most closely. */
export function listOutlines(steps: readonly PerformedStep[]): Step[][] {
  const prompt = [...new Outliner(steps, false).plan];
  const exact = [...new Outliner(steps, true).plan];
  return [
    prompt.filter(({ idleness }) => idleness === undefined),
    exact.filter(({ idleness }) => idleness !== 'routine'),
    exact,
  ];
}
