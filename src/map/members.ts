/** Works out the members of a cluster, and when they changed, from the member lists in its logs. */

/** A member list that a log line contains. */
export interface MemberList {
  readonly names: readonly string[];
  /** Present if the list may differ from earlier ones. It increases with each membership change. */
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
  /**
   * The slot from which the list applies: `from`, or else the next slot that the same log file
   * mentions.
   */
  slot: number;
}

export class MembershipTracker {
  /** One entry for each distinct list, at the lowest slot where it was seen. */
  private readonly lists = new Map<string, PlacedList>();
  private listsAwaitingSlot: PlacedList[] = [];
  /** By node, the lowest slot in which it voted. */
  private readonly firstVotes = new Map<string, number>();
  private firstSlot = Infinity;

  add(list: MemberList): void {
    const key = JSON.stringify([list.epoch, list.from, list.names]);
    const placedList = this.lists.get(key) ?? { ...list, slot: list.from ?? Infinity };
    this.lists.set(key, placedList);
    if (list.from === undefined) this.listsAwaitingSlot.push(placedList);
  }

  observeEvent(kind: string, at: string, slot: number): void {
    this.firstSlot = Math.min(this.firstSlot, slot);
    if (kind === 'accepted')
      this.firstVotes.set(at, Math.min(slot, this.firstVotes.get(at) ?? Infinity));
    if (this.listsAwaitingSlot.length === 0) return;
    for (const list of this.listsAwaitingSlot) list.slot = Math.min(list.slot, slot);
    this.listsAwaitingSlot = [];
  }

  endLog(): void {
    this.listsAwaitingSlot = [];
  }

  /** Returns the initial members and their changes, or undefined if no line listed the members. */
  membership(): Membership | undefined {
    const lists = [...this.lists.values()];
    const epochs = this.effectiveLists();
    const listsWithoutEpoch = lists.filter(({ epoch }) => epoch === undefined);
    const [firstEpoch] = epochs;
    if (firstEpoch === undefined)
      return lists.length === 0 ? undefined : this.buildMembership(namesIn(lists), [], false);
    const initialList = epochs.filter(({ slot }) => slot <= this.firstSlot).at(-1);
    const laterLists = epochs.filter(({ slot }) => slot > this.firstSlot);
    if (initialList !== undefined)
      return this.buildMembership(initialList.names, laterLists, false);
    const earlierLists = listsWithoutEpoch.filter(({ slot }) => slot < firstEpoch.slot);
    if (earlierLists.length > 0)
      return this.buildMembership(namesIn(earlierLists), laterLists, false);
    // Nothing suggests that the earliest list was a change.
    if (firstEpoch.from === undefined)
      return this.buildMembership(firstEpoch.names, laterLists, false);
    const voters = [...this.firstVotes].filter(([, slot]) => slot < firstEpoch.slot);
    return this.buildMembership(
      voters.length > 0 ? voters.map(([at]) => at) : firstEpoch.names,
      laterLists,
      true,
    );
  }

  /** Returns the lists that were in force in some slot, oldest first. */
  private effectiveLists(): PlacedList[] {
    const newestFirst = [...this.lists.values()]
      .filter(({ epoch }) => epoch !== undefined)
      .sort(
        (a, b) =>
          b.epoch! - a.epoch! ||
          a.slot - b.slot ||
          Number(a.from === undefined) - Number(b.from === undefined),
      );
    const effectiveLists: PlacedList[] = [];
    for (const list of newestFirst)
      if (list.slot < (effectiveLists.at(-1)?.slot ?? Infinity)) effectiveLists.push(list);
    return effectiveLists.reverse();
  }

  private buildMembership(
    initial: readonly string[],
    laterLists: readonly PlacedList[],
    isGuessed: boolean,
  ): Membership {
    const changes: Configuration[] = [];
    for (const { names, epoch, slot, loc } of laterLists) {
      const previous = changes.at(-1)?.members ?? initial;
      if (names.length !== previous.length || names.some((name) => !previous.includes(name)))
        // The header's members are epoch 0 of a trace.
        changes.push({ epoch: Math.max(epoch!, 1), from: slot, members: names, loc });
    }
    const listedNames = new Set([...initial, ...namesIn(laterLists)]);
    const hasUnlistedVoter = [...this.firstVotes.keys()].some((at) => !listedNames.has(at));
    return { initial, changes, isInferred: isGuessed || hasUnlistedVoter };
  }
}

const namesIn = (lists: readonly MemberList[]): string[] => [
  ...new Set(lists.flatMap(({ names }) => names)),
];
