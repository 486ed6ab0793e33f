/**
 * An archive of the abstract states that random runs have reached, so that later runs can start
 * from rarely visited ones (Ecoffet et al., First return, then explore, Nature 2021). An abstract
 * state is each node's latest event of each kind, with ballots numbered in order of appearance.
 */
import type { DrivenCluster } from '../cluster/cluster.js';
import type { NodeAction } from '../cluster/schedule.js';

interface ArchivedState {
  /** The shortest known schedule that reaches the state. */
  schedule: readonly NodeAction[];
  /** The number of distinct ballots that nodes have mentioned. */
  readonly ballotCount: number;
  /**
   * The number of distinct proposed values plus the number of distinct voted or decided values. In
   * Multi-Paxos, each count is the maximum over all slots. States with more values are preferred,
   * because disagreement needs at least two.
   */
  readonly valueCount: number;
  /** True if a safety rule was violated on the way to this state, so a disagreement may be near. */
  readonly hasViolation: boolean;
  /**
   * The number of runs that passed through this state. `startCount` is the number of runs that
   * began in it.
   */
  visitCount: number;
  startCount: number;
}

/** Event kinds that say nothing about progress and are left out of the abstract state. */
const IGNORED_EVENT_KINDS = new Set(['propose', 'crash', 'restart', 'nack', 'prepare']);

export class StateArchive {
  private readonly statesByKey = new Map<string, ArchivedState>();
  /**
   * Remembers which schedule was chosen for each random number passed to `selectSchedule`, so that
   * shrinking can repeat the same choice.
   */
  private readonly schedulesBySelector = new Map<number, readonly NodeAction[]>();
  private isFrozen = false;

  /**
   * Stops all updates to the archive, so that the same random number keeps selecting the same start
   * state while a run is shrunk.
   */
  freeze(): void {
    this.isFrozen = true;
  }

  /**
   * Records the cluster's current state. `visitedKeys` holds the states that this run has already
   * visited.
   */
  record(cluster: DrivenCluster, tracker: AbstractStateTracker, visitedKeys: Set<string>): void {
    if (this.isFrozen || cluster.recorder.consensusViolation !== undefined) return;
    const currentState = tracker.update(cluster);
    if (currentState === null || visitedKeys.has(currentState.key)) return;
    const { key, ballotCount, valueCount } = currentState;
    visitedKeys.add(key);
    const archivedState = this.statesByKey.get(key);
    if (archivedState === undefined)
      this.statesByKey.set(key, {
        schedule: [...cluster.performedActions],
        ballotCount,
        valueCount,
        hasViolation: cluster.recorder.firstViolation !== undefined,
        visitCount: 1,
        startCount: 0,
      });
    else {
      archivedState.visitCount++;
      if (cluster.performedActions.length < archivedState.schedule.length)
        archivedState.schedule = [...cluster.performedActions];
    }
  }

  /**
   * Returns the schedule to a state, favouring states that few runs have visited or started from.
   * `selector` is between 0 and 1.
   */
  selectSchedule(selector: number): readonly NodeAction[] {
    const schedule =
      this.schedulesBySelector.get(selector) ?? this.selectRareState(selector)?.schedule ?? [];
    if (!this.isFrozen) this.schedulesBySelector.set(selector, schedule);
    return schedule;
  }

  private selectRareState(selector: number): ArchivedState | undefined {
    const states = [...this.statesByKey.values()];
    const weights = states.map(weightOf);
    let remainingWeight = selector * weights.reduce((sum, weight) => sum + weight, 0);
    const selectedState = states[weights.findIndex((weight) => (remainingWeight -= weight) < 0)];
    if (selectedState !== undefined && !this.isFrozen) selectedState.startCount++;
    return selectedState;
  }
}

/** The weight factor for states in which a rule has been violated. */
const VIOLATION_WEIGHT = 8;

/**
 * Returns the weight with which a state is picked as the start of a random run. The weight grows
 * with the number of distinct values. It falls with the number of visits, the length of the
 * schedule and each ballot beyond the third.
 */
const weightOf = ({
  visitCount,
  startCount,
  ballotCount,
  valueCount,
  hasViolation,
  schedule,
}: ArchivedState): number =>
  ((hasViolation ? VIOLATION_WEIGHT : 1) * 8 ** Math.min(valueCount, 4)) /
  (Math.sqrt(visitCount) *
    (1 + startCount) *
    3 ** Math.max(0, ballotCount - 3) *
    (5 + schedule.length));

/**
 * Incrementally computes a summary of the cluster's state during one run. The summary is each
 * node's latest event of each kind.
 */
export class AbstractStateTracker {
  private processedEventCount = 0;
  private readonly latestEvents = new Map<string, string>();
  private readonly ballotNumbers = new Map<string, number>();
  private readonly proposedValuesBySlot = new Map<unknown, Set<string>>();
  private readonly votedValuesBySlot = new Map<unknown, Set<string>>();
  private key = '';

  /**
   * Returns the summary of the cluster's current state, or null if the summary has not changed
   * since the last call.
   */
  update({
    recorder: { events },
  }: DrivenCluster):
    (Pick<ArchivedState, 'ballotCount' | 'valueCount'> & { readonly key: string }) | null {
    const previousKey = this.key;
    if (this.processedEventCount < events.length) {
      for (const event of events.slice(this.processedEventCount))
        if (!IGNORED_EVENT_KINDS.has(event.kind)) this.add(event);
      this.processedEventCount = events.length;
      this.key = [...this.latestEvents]
        .map(([eventKey, eventContent]) => `${eventKey} ${eventContent}`)
        .sort()
        .join('\n');
    }
    return this.key === previousKey
      ? null
      : {
          key: this.key,
          ballotCount: this.ballotNumbers.size,
          valueCount:
            largestSetSize(this.proposedValuesBySlot) + largestSetSize(this.votedValuesBySlot),
        };
  }

  private add({ at, kind, slot = null, ballot, value }: EventFields): void {
    if (value !== undefined) {
      const valuesBySlot = kind === 'accept' ? this.proposedValuesBySlot : this.votedValuesBySlot;
      valuesBySlot.set(slot, (valuesBySlot.get(slot) ?? new Set()).add(JSON.stringify(value)));
    }
    this.latestEvents.set(
      JSON.stringify([at, kind, slot]),
      JSON.stringify([ballot === undefined ? 0 : this.ballotNumberOf(ballot), value ?? null]),
    );
  }

  private ballotNumberOf(ballot: unknown): number {
    const ballotKey = JSON.stringify(ballot);
    const ballotNumber = this.ballotNumbers.get(ballotKey) ?? this.ballotNumbers.size + 1;
    this.ballotNumbers.set(ballotKey, ballotNumber);
    return ballotNumber;
  }
}

interface EventFields {
  readonly at: string;
  readonly kind: string;
  readonly slot?: unknown;
  readonly ballot?: unknown;
  readonly value?: unknown;
}

const largestSetSize = (sets: ReadonlyMap<unknown, ReadonlySet<string>>): number =>
  Math.max(0, ...[...sets.values()].map(({ size }) => size));
