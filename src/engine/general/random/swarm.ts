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

interface StepTraits {
  /** Steps of one kind share a factor during a run (swarm testing). */
  readonly kind: string;
  /** Identifies the step for as long as it stays enabled. */
  readonly event: number | string;
  /** A hash of the state that the step leads to. For a node model, it omits the messages. */
  readonly target: number;
  /** True if no node changes its state or sends a message. */
  readonly isIdle: boolean;
}

const fractionFrom = (random: RandomNumbers): number => random() / 2 ** 32;
const factorFrom = (random: RandomNumbers): number => MAX_FACTOR ** fractionFrom(random);

/** Returns the first word of an action or message, or of its `type`, `kind`, `name` or first item. */
function kindOf(value: unknown): string {
  const { type, kind, name, 0: first } = Object(value) as Record<string, unknown>;
  const label = [value, type, kind, name, first].find((item) => typeof item === 'string');
  return label?.split(/[\s(]/, 1)[0] ?? '';
}

export class Swarm<S, A> {
  private readonly isNodeModel: boolean;
  private readonly fingerprinter = new HashFingerprinter();
  /** Counts over all runs, so that later runs go where earlier ones did not. */
  private readonly visits = new Uint32Array(VISIT_COUNTERS);
  private readonly factorByKind = new Map<string, number>();
  private readonly seenEvents = new Set<StepTraits['event']>();
  /** Favours steps that have just become enabled, so that an exchange of messages can finish. */
  private newEventFactor: number | undefined;
  private traits: StepTraits[] = [];
  private weights: number[] = [];

  constructor(protocol: Protocol<S, A>) {
    this.isNodeModel = clusterBehind(protocol) !== undefined;
  }

  startRun(): void {
    this.factorByKind.clear();
    this.seenEvents.clear();
    this.newEventFactor = undefined;
  }

  weighSteps(source: S, steps: readonly ProtocolStep<S, A>[], random: RandomNumbers): void {
    const { factorByKind, seenEvents } = this;
    const newEventFactor = (this.newEventFactor ??= factorFrom(random));
    this.traits = this.isNodeModel
      ? this.nodeTraits(source as ClusterState, steps as readonly NodeStep[])
      : this.plainTraits(source, steps);
    this.weights = this.traits.map(({ kind, event, target, isIdle }) => {
      if (!factorByKind.has(kind)) factorByKind.set(kind, factorFrom(random));
      const eventFactor = seenEvents.has(event) ? 1 : newEventFactor;
      const weight = factorByKind.get(kind)! * (isIdle ? IDLE_STEP_FACTOR : eventFactor);
      return weight / (1 + this.visits[target % VISIT_COUNTERS]!) ** VISIT_EXPONENT;
    });
    for (const { event } of this.traits) seenEvents.add(event);
  }

  /** Draws one of the weighed steps, and returns its position in `stepIndices`. */
  draw(stepIndices: readonly number[], random: RandomNumbers): number {
    const weights = stepIndices.map((index) => this.weights[index]!);
    let rest = fractionFrom(random) * weights.reduce((sum, weight) => sum + weight);
    let position = 0;
    while (position < weights.length - 1 && rest >= weights[position]!)
      rest -= weights[position++]!;
    return position;
  }

  recordStep(stepIndex: number): void {
    this.visits[this.traits[stepIndex]!.target % VISIT_COUNTERS]!++;
  }

  private plainTraits(source: S, steps: readonly ProtocolStep<S, A>[]): StepTraits[] {
    this.fingerprinter.setBase(source);
    return steps.map(({ action, next }) => {
      const kind = kindOf(action);
      const event = typeof action === 'string' ? action : kind;
      return { kind, event, target: this.hashOf(next), isIdle: false };
    });
  }

  private nodeTraits(source: ClusterState, steps: readonly NodeStep[]): StepTraits[] {
    this.fingerprinter.setBase(source.nodes);
    const sourceHash = this.hashOf(source.nodes);
    return steps.map(({ action: { sent, ...event }, next }) => {
      const target = this.hashOf(next.nodes);
      const label = 'message' in event ? kindOf(event.message) : 'name' in event ? event.name : '';
      return {
        kind: `${event.kind} ${label}`,
        event: this.hashOf(event),
        target,
        isIdle: target === sourceHash && sent.length === 0,
      };
    });
  }

  private hashOf(value: unknown): number {
    this.fingerprinter.fingerprint(value);
    return this.fingerprinter.words[0]! >>> 0;
  }
}
