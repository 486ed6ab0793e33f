/** Works out the members of a cluster, and when they changed, from the member lists in its logs. */

/** A list of cluster members, extracted from one log line. */
export interface MemberList {
  readonly names: readonly string[];
  /**
   * The configuration number, which increases with each membership change. It is present only if
   * the membership can change.
   */
  readonly epoch?: number;
  /** The first slot in which this membership is in force, if the log line states it. */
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
  /** The cluster's members at the lowest slot that the log files mention. */
  readonly initialMembers: readonly string[];
  readonly changes: readonly Configuration[];
  /** True if some members are known only because they logged events. */
  readonly isInferred: boolean;
}

interface PlacedList extends MemberList {
  /**
   * The first slot in which this member list applies. It equals `from` if the log line states a
   * starting slot. Otherwise it is the slot of the next event in the same log file.
   */
  slot: number;
}

export class MembershipTracker {
  /** Each distinct member list, with the lowest slot at which it was seen. */
  private readonly memberLists = new Map<string, PlacedList>();
  private listsAwaitingSlot: PlacedList[] = [];
  /** The lowest slot in which each node voted. */
  private readonly firstVotedSlotByNode = new Map<string, number>();
  private firstSlot = Infinity;

  add(list: MemberList): void {
    const key = JSON.stringify([list.epoch, list.from, list.names]);
    const placedList = this.memberLists.get(key) ?? { ...list, slot: list.from ?? Infinity };
    this.memberLists.set(key, placedList);
    if (list.from === undefined) this.listsAwaitingSlot.push(placedList);
  }

  observeEvent(kind: string, at: string, slot: number): void {
    this.firstSlot = Math.min(this.firstSlot, slot);
    if (kind === 'accepted')
      this.firstVotedSlotByNode.set(
        at,
        Math.min(slot, this.firstVotedSlotByNode.get(at) ?? Infinity),
      );
    if (this.listsAwaitingSlot.length === 0) return;
    for (const list of this.listsAwaitingSlot) list.slot = Math.min(list.slot, slot);
    this.listsAwaitingSlot = [];
  }

  endLogFile(): void {
    this.listsAwaitingSlot = [];
  }

  /** Returns the initial members and their changes, or undefined if no line listed the members. */
  membership(): Membership | undefined {
    const lists = [...this.memberLists.values()];
    const epochs = this.effectiveMemberLists();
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
    // The log line with the earliest member list states no starting slot, so nothing suggests that
    // it records a membership change. Treat that list as the initial membership.
    if (firstEpoch.from === undefined)
      return this.buildMembership(firstEpoch.names, laterLists, false);
    const voters = [...this.firstVotedSlotByNode].filter(([, slot]) => slot < firstEpoch.slot);
    return this.buildMembership(
      voters.length > 0 ? voters.map(([at]) => at) : firstEpoch.names,
      laterLists,
      true,
    );
  }

  /** Returns the member lists that were in force in at least one slot, oldest first. */
  private effectiveMemberLists(): PlacedList[] {
    const listsNewestFirst = [...this.memberLists.values()]
      .filter(({ epoch }) => epoch !== undefined)
      .sort(
        (a, b) =>
          b.epoch! - a.epoch! ||
          a.slot - b.slot ||
          Number(a.from === undefined) - Number(b.from === undefined),
      );
    const effectiveLists: PlacedList[] = [];
    for (const list of listsNewestFirst)
      if (list.slot < (effectiveLists.at(-1)?.slot ?? Infinity)) effectiveLists.push(list);
    return effectiveLists.reverse();
  }

  private buildMembership(
    initialMembers: readonly string[],
    laterLists: readonly PlacedList[],
    isGuessed: boolean,
  ): Membership {
    const changes: Configuration[] = [];
    for (const { names, epoch, slot, loc } of laterLists) {
      const previousMembers = changes.at(-1)?.members ?? initialMembers;
      if (
        names.length !== previousMembers.length ||
        names.some((name) => !previousMembers.includes(name))
      )
        // A change needs an epoch of at least 1, because epoch 0 is the membership in the trace
        // header.
        changes.push({ epoch: Math.max(epoch!, 1), from: slot, members: names, loc });
    }
    const listedNames = new Set([...initialMembers, ...namesIn(laterLists)]);
    const hasUnlistedVoter = [...this.firstVotedSlotByNode.keys()].some(
      (at) => !listedNames.has(at),
    );
    return { initialMembers, changes, isInferred: isGuessed || hasUnlistedVoter };
  }
}

const namesIn = (lists: readonly MemberList[]): string[] => [
  ...new Set(lists.flatMap(({ names }) => names)),
];
