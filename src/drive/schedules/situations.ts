/**
 * Situations that random runs were in, so that others begin where few have been (first return, then explore: Ecoffet et al., Nature
 * 2021). A situation is what nodes told last, of each kind of event, with ballots numbered as they turn up.
 */
import type { Cluster } from '../cluster/cluster.js';
import type { NodeAction } from '../cluster/schedule.js';

interface Situation {
  /** The shortest way there that is known. */
  way: readonly NodeAction[];
  /** Different ballots that nodes spoke of. */
  readonly ballots: number;
  /** Different values that leaders proposed, and that nodes voted for or decided, in the slot with most: where there is one only, nobody can disagree. */
  readonly values: number;
  /** A rule of safety was broken on the way: from here on two values may be near. */
  readonly isWrong: boolean;
  /** Runs that were there, and runs that began there. */
  visits: number;
  starts: number;
}

/** What does not tell how far nodes have come. */
const BESIDE = new Set(['propose', 'crash', 'restart', 'nack', 'prepare']);

export class Situations {
  private readonly known = new Map<string, Situation>();
  /** The ways that were taken, by the number that led to them. */
  private readonly taken = new Map<number, readonly NodeAction[]>();
  private frozen = false;

  /** From now on the same number leads to the same situation: for runs that are to be like another one. */
  freeze(): void {
    this.frozen = true;
  }

  /** The cluster is here now; `visited`: where this run has been. */
  note(cluster: Cluster, trail: Trail, visited: Set<string>): void {
    if (this.frozen || cluster.journal.split !== undefined) return;
    const now = trail.follow(cluster);
    if (now === null || visited.has(now.text)) return;
    const { text, ballots, values } = now;
    visited.add(text);
    const before = this.known.get(text);
    if (before === undefined)
      this.known.set(text, {
        way: [...cluster.performed],
        ballots,
        values,
        isWrong: cluster.journal.broken !== undefined,
        visits: 1,
        starts: 0,
      });
    else {
      before.visits++;
      if (cluster.performed.length < before.way.length) before.way = [...cluster.performed];
    }
  }

  /** The way to a situation; those that few runs were in, or began in, most likely. `lot`: from 0 to 1. */
  wayTo(lot: number): readonly NodeAction[] {
    const way = this.taken.get(lot) ?? this.rare(lot)?.way ?? [];
    if (!this.frozen) this.taken.set(lot, way);
    return way;
  }

  private rare(lot: number): Situation | undefined {
    const all = [...this.known.values()];
    const weights = all.map(weightOf);
    let left = lot * weights.reduce((sum, weight) => sum + weight, 0);
    const found = all[weights.findIndex((weight) => (left -= weight) < 0)];
    if (found !== undefined && !this.frozen) found.starts++;
    return found;
  }
}

/** So much likelier are situations in which a rule has been broken. */
const WRONG = 8;

/** Ballots beyond the third bring more of the same; values, what a cluster can disagree about. */
const weightOf = ({ visits, starts, ballots, values, isWrong, way }: Situation): number =>
  ((isWrong ? WRONG : 1) * 8 ** Math.min(values, 4)) /
  (Math.sqrt(visits) * (1 + starts) * 3 ** Math.max(0, ballots - 3) * (5 + way.length));

/** What nodes have told so far in one run. */
export class Trail {
  private read = 0;
  private readonly last = new Map<string, string>();
  private readonly numbers = new Map<string, number>();
  private readonly asked = new Map<unknown, Set<string>>();
  private readonly voted = new Map<unknown, Set<string>>();
  private text = '';

  /** The situation that the cluster is in now; null if it is in the one it was in before. */
  follow({
    journal: { events },
  }: Cluster): (Pick<Situation, 'ballots' | 'values'> & { readonly text: string }) | null {
    const before = this.text;
    if (this.read < events.length) {
      for (const event of events.slice(this.read)) if (!BESIDE.has(event.kind)) this.add(event);
      this.read = events.length;
      this.text = [...this.last]
        .map(([who, what]) => `${who} ${what}`)
        .sort()
        .join('\n');
    }
    return this.text === before
      ? null
      : {
          text: this.text,
          ballots: this.numbers.size,
          values: most(this.asked) + most(this.voted),
        };
  }

  private add({ at, kind, slot = null, ballot, value }: Told): void {
    if (value !== undefined) {
      const counted = kind === 'accept' ? this.asked : this.voted;
      counted.set(slot, (counted.get(slot) ?? new Set()).add(JSON.stringify(value)));
    }
    this.last.set(
      JSON.stringify([at, kind, slot]),
      JSON.stringify([ballot === undefined ? 0 : this.numberOf(ballot), value ?? null]),
    );
  }

  private numberOf(ballot: unknown): number {
    const text = JSON.stringify(ballot);
    const known = this.numbers.get(text) ?? this.numbers.size + 1;
    this.numbers.set(text, known);
    return known;
  }
}

interface Told {
  readonly at: string;
  readonly kind: string;
  readonly slot?: unknown;
  readonly ballot?: unknown;
  readonly value?: unknown;
}

const most = (sets: ReadonlyMap<unknown, ReadonlySet<string>>): number =>
  Math.max(0, ...[...sets.values()].map(({ size }) => size));
