/**
 * An archive of the abstract states that random runs have reached, so that later runs can start
 * from rarely visited ones (Ecoffet et al., First return, then explore, Nature 2021). An abstract
 * state is each node's latest event of each kind, with ballots numbered in order of appearance.
 */
import type { Cluster } from '../cluster/cluster.js';
import type { NodeAction } from '../cluster/schedule.js';

interface ArchivedState {
  /** The shortest known schedule that reaches the state. */
  way: readonly NodeAction[];
  /** The number of distinct ballots that nodes have mentioned. */
  readonly ballots: number;
  /**
   * The number of distinct proposed values plus that of voted or decided values, each in the slot
   * with the most. Disagreement needs more than one value.
   */
  readonly values: number;
  /** True if a safety rule was violated on the way here, so a disagreement may be near. */
  readonly isWrong: boolean;
  /** The number of runs that passed through the state. `starts` counts those that began there. */
  visits: number;
  starts: number;
}

/** Event kinds that say nothing about progress and are left out of the abstract state. */
const IGNORED_EVENT_KINDS = new Set(['propose', 'crash', 'restart', 'nack', 'prepare']);

export class Situations {
  private readonly known = new Map<string, ArchivedState>();
  /** The schedule that each selector has chosen, so that shrinking can repeat the choice. */
  private readonly taken = new Map<number, readonly NodeAction[]>();
  private frozen = false;

  /** Stops all updates, so that a selector keeps choosing the same state while a run is shrunk. */
  freeze(): void {
    this.frozen = true;
  }

  /**
   * Records the cluster's current state. `visitedKeys` holds the states that this run has already
   * visited.
   */
  note(cluster: Cluster, tracker: Trail, visitedKeys: Set<string>): void {
    if (this.frozen || cluster.journal.split !== undefined) return;
    const current = tracker.follow(cluster);
    if (current === null || visitedKeys.has(current.text)) return;
    const { text, ballots, values } = current;
    visitedKeys.add(text);
    const archived = this.known.get(text);
    if (archived === undefined)
      this.known.set(text, {
        way: [...cluster.performed],
        ballots,
        values,
        isWrong: cluster.journal.broken !== undefined,
        visits: 1,
        starts: 0,
      });
    else {
      archived.visits++;
      if (cluster.performed.length < archived.way.length) archived.way = [...cluster.performed];
    }
  }

  /**
   * Returns the schedule to a state, favouring states that few runs have visited or started from.
   * `selector` is between 0 and 1.
   */
  wayTo(selector: number): readonly NodeAction[] {
    const schedule = this.taken.get(selector) ?? this.rare(selector)?.way ?? [];
    if (!this.frozen) this.taken.set(selector, schedule);
    return schedule;
  }

  private rare(selector: number): ArchivedState | undefined {
    const states = [...this.known.values()];
    const weights = states.map(weightOf);
    let remainingWeight = selector * weights.reduce((sum, weight) => sum + weight, 0);
    const selectedState = states[weights.findIndex((weight) => (remainingWeight -= weight) < 0)];
    if (selectedState !== undefined && !this.frozen) selectedState.starts++;
    return selectedState;
  }
}

/** The weight factor for states in which a rule has been violated. */
const VIOLATION_WEIGHT = 8;

/**
 * Returns a state's selection weight. It grows with the number of values, and falls with visits,
 * path length and ballots beyond the third.
 */
const weightOf = ({ visits, starts, ballots, values, isWrong, way }: ArchivedState): number =>
  ((isWrong ? VIOLATION_WEIGHT : 1) * 8 ** Math.min(values, 4)) /
  (Math.sqrt(visits) * (1 + starts) * 3 ** Math.max(0, ballots - 3) * (5 + way.length));

/** Computes the abstract state of one run incrementally from its events. */
export class Trail {
  private read = 0;
  private readonly last = new Map<string, string>();
  private readonly numbers = new Map<string, number>();
  private readonly asked = new Map<unknown, Set<string>>();
  private readonly voted = new Map<unknown, Set<string>>();
  private text = '';

  /** Returns the cluster's current abstract state, or null if it has not changed. */
  follow({
    journal: { events },
  }: Cluster): (Pick<ArchivedState, 'ballots' | 'values'> & { readonly text: string }) | null {
    const previousKey = this.text;
    if (this.read < events.length) {
      for (const event of events.slice(this.read))
        if (!IGNORED_EVENT_KINDS.has(event.kind)) this.add(event);
      this.read = events.length;
      this.text = [...this.last]
        .map(([eventKey, eventContent]) => `${eventKey} ${eventContent}`)
        .sort()
        .join('\n');
    }
    return this.text === previousKey
      ? null
      : {
          text: this.text,
          ballots: this.numbers.size,
          values: largestSetSize(this.asked) + largestSetSize(this.voted),
        };
  }

  private add({ at, kind, slot = null, ballot, value }: EventFields): void {
    if (value !== undefined) {
      const valuesBySlot = kind === 'accept' ? this.asked : this.voted;
      valuesBySlot.set(slot, (valuesBySlot.get(slot) ?? new Set()).add(JSON.stringify(value)));
    }
    this.last.set(
      JSON.stringify([at, kind, slot]),
      JSON.stringify([ballot === undefined ? 0 : this.numberOf(ballot), value ?? null]),
    );
  }

  private numberOf(ballot: unknown): number {
    const ballotKey = JSON.stringify(ballot);
    const ballotNumber = this.numbers.get(ballotKey) ?? this.numbers.size + 1;
    this.numbers.set(ballotKey, ballotNumber);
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
