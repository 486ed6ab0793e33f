/**
 * A stepper that calls the model directly, for replicated logs whose acceptors have too many states
 * to tabulate. Each step is slower than in tabulated-stepper.ts, but there is no start-up cost.
 */

import type { Property } from '../../../../model/properties/properties.js';
import {
  type Action,
  type Cluster,
  type Synod,
  type Transition,
  actionsOf,
  initialCluster,
  isEnabled,
  take,
} from '../../../../model/synod.js';
import { type RandomNumbers, randomBelow } from '../../../base/random.js';
import { SynodStepper } from './synod-stepper.js';

/** The limit is low because this stepper stores states as JSON strings. */
const MAX_DISTINCT_STATES = 50_000;

export class ModelStepper extends SynodStepper {
  readonly visitedStates = new Set<string>();
  private readonly allActions: readonly Action[];
  private readonly timesTaken: Map<Action, number>;
  private cluster: Cluster;
  private path: Action[] = [];

  constructor(
    protocol: Synod,
    private readonly properties: readonly Property[],
    maxDistinctStates = MAX_DISTINCT_STATES,
  ) {
    super(protocol, maxDistinctStates);
    this.cluster = initialCluster(protocol);
    this.allActions = actionsOf(protocol);
    // A crash is added only when a walk first takes it, because in some models a crash never
    // changes the state.
    this.timesTaken = new Map(
      this.allActions.filter(({ kind }) => kind !== 'crash').map((action) => [action, 0]),
    );
  }

  start(walk: number): void {
    this.walk = walk;
    this.path = [];
    this.moveTo(initialCluster(this.protocol));
  }

  step(random: RandomNumbers): boolean {
    const step = pickRandomStep(this.protocol, this.cluster, this.allActions, random);
    if (step === null) return false;
    this.path.push(step.action);
    this.timesTaken.set(step.action, (this.timesTaken.get(step.action) ?? 0) + 1);
    this.moveTo(step.next, step);
    return true;
  }

  countActions(): ReadonlyMap<Action, number> {
    return this.timesTaken;
  }

  /** Checks the properties on the new state and on the step that leads to it. */
  private moveTo(cluster: Cluster, step?: Transition): void {
    if (this.visitedStates.size < this.maxDistinctStates)
      this.visitedStates.add(JSON.stringify(cluster));
    const isFinding = (property: Property): boolean =>
      property.kind === 'step'
        ? step !== undefined && !property.holds(this.cluster, step)
        : property.holds(this.protocol, cluster) === (property.kind === 'possibility');
    for (const property of this.properties)
      if (!this.firstFindings.has(property) && isFinding(property))
        this.recordFinding(property, [...this.path]);
    this.cluster = cluster;
  }
}

/** Picks a state-changing step uniformly at random, or returns null if there is none. */
function pickRandomStep(
  protocol: Synod,
  cluster: Cluster,
  actions: readonly Action[],
  random: RandomNumbers,
): Transition | null {
  for (const candidates = [...actions]; candidates.length > 0;) {
    const action = candidates.splice(randomBelow(random, candidates.length), 1)[0]!;
    if (!isEnabled(protocol, cluster, action)) continue;
    const step = take(protocol, cluster, action);
    const serializeAffectedPart = ({ prepares, accepts, acceptors }: Cluster): string =>
      JSON.stringify('acceptor' in action ? acceptors[action.acceptor] : [prepares, accepts]);
    if (serializeAffectedPart(step.next) !== serializeAffectedPart(cluster)) return step;
  }
  return null;
}
