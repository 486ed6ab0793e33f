/**
 * Weighs the steps of random runs of a user's model. Uniform choices mostly start every timeout and
 * ballot at once, and so repeat a few short runs that decide nothing. Every weight is positive, so
 * every run remains possible.
 */

import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { Protocol, ProtocolStep } from '../../../../model/protocol.js';
import type { RandomNumbers } from '../../../base/random.js';
import { HashFingerprinter } from '../fingerprint.js';

/** Each run draws its factors between 1 and this number, uniformly on a logarithmic scale. */
const MAX_FACTOR = 30;
/** A step's weight falls with this power of the number of visits to its target. */
const VISIT_EXPONENT = 3;
/** An ignored message must still be delivered at times, because it can block a channel. */
const IDLE_STEP_FACTOR = 1 / 30;
/** Targets that share a counter only distort the weights. */
const VISIT_COUNTERS = 1 << 22;

type NodeStep = ProtocolStep<ClusterState, NodeAction<unknown>>;

export interface StepTraits {
  /** Steps of one kind share a factor during a run (swarm testing). */
  readonly kind: string;
  /** Identifies the step for as long as it stays enabled. */
  readonly event: number | string;
  /** A hash of the state that the step leads to. For a node model, it omits the messages. */
  target: number;
  /** True if no node changes its state or sends a message. */
  isIdle: boolean;
  /** The swarm notes here what it has looked up for the step, which is valid during that `run`. */
  run: number;
  firstTurn: number;
  kindIndex: number;
}

const counterOf = (target: number): number => target & (VISIT_COUNTERS - 1);
const penaltyOf = (visits: number): number => (1 + visits) ** VISIT_EXPONENT;
/** A power is slow to compute for every step. */
const PENALTIES = Float64Array.from({ length: 1024 }, (_, visits) => penaltyOf(visits));

const fractionFrom = (random: RandomNumbers): number => random() / 2 ** 32;
const factorFrom = (random: RandomNumbers): number => MAX_FACTOR ** fractionFrom(random);

/** Returns the first word of an action or message, or of its `type`, `kind`, `name` or first item. */
function kindOf(value: unknown): string {
  const { type, kind, name, 0: first } = Object(value) as Record<string, unknown>;
  const label = [value, type, kind, name, first].find((item) => typeof item === 'string');
  return label?.split(/[\s(]/, 1)[0] ?? '';
}

export function kindOfNodeAction(action: NodeAction<unknown>): string {
  const label = 'message' in action ? kindOf(action.message) : 'name' in action ? action.name : '';
  return `${action.kind} ${label}`;
}

export class Swarm<S, A> {
  private readonly isNodeModel: boolean;
  private readonly fingerprinter = new HashFingerprinter();
  /** Counts over all runs, so that later runs go where earlier ones did not. */
  private readonly visits = new Uint32Array(VISIT_COUNTERS);
  private run = 1;
  private readonly indexByKind = new Map<string, number>();
  private readonly kindFactors: number[] = [];
  /** Counts the states of the run that have been weighed. */
  private turn = 0;
  private readonly firstTurnByEvent = new Map<StepTraits['event'], number>();
  /** Favours steps that have just become enabled, so that an exchange of messages can finish. */
  private newEventFactor: number | undefined;
  private traits: readonly StepTraits[] = [];
  private readonly weights: number[] = [];

  constructor(protocol: Protocol<S, A>) {
    this.isNodeModel = clusterBehind(protocol) !== undefined;
  }

  startRun(): void {
    this.run++;
    this.indexByKind.clear();
    this.firstTurnByEvent.clear();
    this.turn = 0;
    this.newEventFactor = undefined;
  }

  weighSteps(source: S, steps: readonly ProtocolStep<S, A>[], random: RandomNumbers): void {
    const traits = this.isNodeModel
      ? this.nodeTraits(source as ClusterState, steps as readonly NodeStep[])
      : this.plainTraits(source, steps);
    this.weigh(traits, traits.length, random);
  }

  /** Weighs the first `count` steps. */
  weigh(traits: readonly StepTraits[], count: number, random: RandomNumbers): void {
    const { kindFactors, weights } = this;
    const newEventFactor = (this.newEventFactor ??= factorFrom(random));
    const turn = this.turn++;
    this.traits = traits;
    // In a loop of their own, the reads that miss the processor's cache overlap.
    for (let index = 0; index < count; index++)
      weights[index] = this.visits[counterOf(traits[index]!.target)]!;
    for (let index = 0; index < count; index++) {
      const step = traits[index]!;
      if (step.run !== this.run) this.lookUp(step, turn, random);
      const { kindIndex, firstTurn, isIdle } = step;
      const eventFactor = firstTurn === turn ? newEventFactor : 1;
      const weight = kindFactors[kindIndex]! * (isIdle ? IDLE_STEP_FACTOR : eventFactor);
      const visits = weights[index]!;
      weights[index] =
        weight / (visits < PENALTIES.length ? PENALTIES[visits]! : penaltyOf(visits));
    }
  }

  /** Draws one of the weighed steps, and returns its position in `stepIndices`. */
  draw(stepIndices: readonly number[], random: RandomNumbers): number {
    const { weights } = this;
    let total = 0;
    for (const index of stepIndices) total += weights[index]!;
    let rest = fractionFrom(random) * total;
    let position = 0;
    while (position < stepIndices.length - 1 && rest >= weights[stepIndices[position]!]!)
      rest -= weights[stepIndices[position++]!]!;
    return position;
  }

  recordStep(stepIndex: number): void {
    this.visits[counterOf(this.traits[stepIndex]!.target)]!++;
  }

  private lookUp(step: StepTraits, turn: number, random: RandomNumbers): void {
    const { indexByKind, firstTurnByEvent } = this;
    let kindIndex = indexByKind.get(step.kind);
    if (kindIndex === undefined) {
      indexByKind.set(step.kind, (kindIndex = indexByKind.size));
      this.kindFactors[kindIndex] = factorFrom(random);
    }
    let firstTurn = firstTurnByEvent.get(step.event);
    if (firstTurn === undefined) firstTurnByEvent.set(step.event, (firstTurn = turn));
    step.run = this.run;
    step.kindIndex = kindIndex;
    step.firstTurn = firstTurn;
  }

  private plainTraits(source: S, steps: readonly ProtocolStep<S, A>[]): StepTraits[] {
    this.fingerprinter.setBase(source);
    return steps.map(({ action, next }) => {
      const kind = kindOf(action);
      const event = typeof action === 'string' ? action : kind;
      return {
        kind,
        event,
        target: this.hashOf(next),
        isIdle: false,
        run: 0,
        firstTurn: 0,
        kindIndex: 0,
      };
    });
  }

  private nodeTraits(source: ClusterState, steps: readonly NodeStep[]): StepTraits[] {
    this.fingerprinter.setBase(source.nodes);
    const sourceHash = this.hashOf(source.nodes);
    return steps.map(({ action, next }) => {
      const { sent, ...event } = action;
      const target = this.hashOf(next.nodes);
      return {
        kind: kindOfNodeAction(action),
        event: this.hashOf(event),
        target,
        isIdle: target === sourceHash && sent.length === 0,
        run: 0,
        firstTurn: 0,
        kindIndex: 0,
      };
    });
  }

  private hashOf(value: unknown): number {
    this.fingerprinter.fingerprint(value);
    return this.fingerprinter.words[0]!;
  }
}
