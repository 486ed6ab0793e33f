/** Works out the members of a cluster, and when they changed, from the member lists in its logs. */

/** A member list that a log line contains. */
export interface MemberList {
  readonly names: readonly string[];
  /** Present if the list may differ from earlier ones; it grows with each change. */
  readonly epoch?: number;
  /** The first slot in which the list is in force, if the line says so. */
  readonly from?: number;
  readonly loc: string;
}

export interface Configuration {
  readonly epoch: number;
  readonly from: number;
  readonly members: readonly string[];
  readonly loc: string;
}

export interface Membership {
  /** The members at the first slot of the logs. */
  readonly initial: readonly string[];
  readonly changes: readonly Configuration[];
  /** True if some members are known only because they logged events. */
  readonly isInferred: boolean;
}

interface PlacedList extends MemberList {
  /** `from`, or else the next slot that the same log mentions. */
  slot: number;
}

export class Members {
  /** One entry for each distinct list, at the lowest slot where it was seen. */
  private readonly lists = new Map<string, PlacedList>();
  private unplaced: PlacedList[] = [];
  /** By node, the lowest slot in which it voted. */
  private readonly firstVotes = new Map<string, number>();
  private firstSlot = Infinity;

  add(list: MemberList): void {
    const key = JSON.stringify([list.epoch, list.from, list.names]);
    const placed = this.lists.get(key) ?? { ...list, slot: list.from ?? Infinity };
    this.lists.set(key, placed);
    if (list.from === undefined) this.unplaced.push(placed);
  }

  seeEvent(kind: string, at: string, slot: number): void {
    this.firstSlot = Math.min(this.firstSlot, slot);
    if (kind === 'accepted')
      this.firstVotes.set(at, Math.min(slot, this.firstVotes.get(at) ?? Infinity));
    if (this.unplaced.length === 0) return;
    for (const list of this.unplaced) list.slot = Math.min(list.slot, slot);
    this.unplaced = [];
  }

  endLog(): void {
    this.unplaced = [];
  }

  /** Undefined if no line listed the members. */
  membership(): Membership | undefined {
    const lists = [...this.lists.values()];
    const epochs = this.epochs();
    const unnumbered = lists.filter(({ epoch }) => epoch === undefined);
    const [first] = epochs;
    if (first === undefined)
      return lists.length === 0 ? undefined : this.with(namesIn(lists), [], false);
    const current = epochs.filter(({ slot }) => slot <= this.firstSlot).at(-1);
    const later = epochs.filter(({ slot }) => slot > this.firstSlot);
    if (current !== undefined) return this.with(current.names, later, false);
    const earlier = unnumbered.filter(({ slot }) => slot < first.slot);
    if (earlier.length > 0) return this.with(namesIn(earlier), later, false);
    // Nothing suggests that the earliest list was a change.
    if (first.from === undefined) return this.with(first.names, later, false);
    const voters = [...this.firstVotes].filter(([, slot]) => slot < first.slot);
    return this.with(voters.length > 0 ? voters.map(([at]) => at) : first.names, later, true);
  }

  /** The lists that were in force in some slot, oldest first. */
  private epochs(): PlacedList[] {
    const newestFirst = [...this.lists.values()]
      .filter(({ epoch }) => epoch !== undefined)
      .sort(
        (one, other) =>
          other.epoch! - one.epoch! ||
          one.slot - other.slot ||
          Number(one.from === undefined) - Number(other.from === undefined),
      );
    const kept: PlacedList[] = [];
    for (const list of newestFirst)
      if (list.slot < (kept.at(-1)?.slot ?? Infinity)) kept.push(list);
    return kept.reverse();
  }

  private with(
    initial: readonly string[],
    later: readonly PlacedList[],
    isGuessed: boolean,
  ): Membership {
    const changes: Configuration[] = [];
    for (const { names, epoch, slot, loc } of later) {
      const previous = changes.at(-1)?.members ?? initial;
      if (names.length !== previous.length || names.some((name) => !previous.includes(name)))
        // The header's members are epoch 0 of a trace.
        changes.push({ epoch: Math.max(epoch!, 1), from: slot, members: names, loc });
    }
    const listed = new Set([...initial, ...namesIn(later)]);
    const hasUnlistedVoter = [...this.firstVotes.keys()].some((at) => !listed.has(at));
    return { initial, changes, isInferred: isGuessed || hasUnlistedVoter };
  }
}

const namesIn = (lists: readonly MemberList[]): string[] => [
  ...new Set(lists.flatMap(({ names }) => names)),
];
