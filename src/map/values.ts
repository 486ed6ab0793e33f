/**
 * Infers the proposed values that log lines omit. A value is taken from other lines about the same
 * ballot, or from a `sameAs` field, which states that one ballot proposed the same value as
 * another. A value that the log files do not determine stays unknown, and the checker reports it as
 * unknown.
 */

import { isRegister } from '../trace/wire/profiles.js';
import type { MapFile } from '../trace/wire/wire.js';
import { sortBallotNames } from './fields/ballots.js';
import type { MappedEvent } from './interpreter.js';

type Slot = string | undefined;

/** What the log files say about the value proposed in one ballot of one slot. */
interface Proposal {
  /** The ballot, or `NO_BALLOT` for a line that has a value but no ballot. */
  readonly ballot: string;
  /** The first value that any log line gave for this ballot and slot. */
  loggedValue: unknown;
  /**
   * The ballot whose value this proposal reuses. It is the proposal's own ballot if the leader
   * proposed a new value, and undefined if the log files do not say.
   */
  sameValueBallot: string | undefined;
}

const NO_BALLOT = '';
/** The placeholder for a slot's value when an event needs a value and no log line gives one. */
const NOT_LOGGED = 'not logged';
/**
 * Matches a value that is logged as a size: `412 bytes`, or with a distinguishing label, `412
 * bytes, written at 12:00`.
 */
const SIZE_PATTERN = /^(\d+ ?(?:bytes?|octets?|[kKMG]i?B|B))(?:,|$)/;

const sizeOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? SIZE_PATTERN.exec(value)?.[1] : undefined;
const isBareSize = (value: unknown): boolean => value !== undefined && sizeOf(value) === value;
const isNewValue = ({ ballot, sameValueBallot }: Proposal): boolean => ballot === sameValueBallot;

export class ValueResolver {
  /** The proposals of each slot. Most slots have one ballot and store it without a Map. */
  private readonly slots = new Map<Slot, Proposal | Map<string, Proposal>>();
  private readonly resolvedSlots = new Map<Slot, SlotValues>();

  constructor(private readonly source: MapFile) {}

  /**
   * Records what an event says about values. All events must be added before the first value is
   * requested.
   */
  add(event: MappedEvent): void {
    const { kind, slot, ballot, value, sameAs, votes = [] } = event;
    for (const vote of votes)
      this.recordProposal(vote.slot ?? slot, vote.ballot ?? NO_BALLOT, vote.value);
    if (kind === 'prepare' || kind === 'promise' || kind === 'nack' || kind === 'propose') return;
    if (ballot !== undefined || value !== undefined)
      this.recordProposal(slot, ballot ?? NO_BALLOT, value, sameAs);
  }

  /**
   * Returns the value of an event in this slot and ballot, or undefined if it is unknown.
   * `loggedValue` is the value on the event's own line.
   */
  valueFor(slot: Slot, ballot: string | undefined, loggedValue?: unknown): unknown {
    if (loggedValue !== undefined && !isBareSize(loggedValue)) return loggedValue;
    const slotProposals = this.slots.get(slot);
    if (slotProposals instanceof Map)
      return this.resolveSlot(slot, slotProposals).valueFor(ballot, loggedValue);
    if (loggedValue !== undefined) return loggedValue;
    if (ballot === undefined)
      return slotProposals?.loggedValue ?? this.nameOfSoleProposal(slotProposals);
    return slotProposals?.ballot === ballot
      ? (slotProposals.loggedValue ?? this.nameIfNew(slotProposals))
      : undefined;
  }

  private nameOfSoleProposal(onlyProposal: Proposal | undefined): string {
    return (onlyProposal && this.nameIfNew(onlyProposal)) ?? NOT_LOGGED;
  }

  private nameIfNew(proposal: Proposal): string | undefined {
    return isNewValue(proposal) ? nameForNewValue(proposal) : undefined;
  }

  private resolveSlot(slot: Slot, proposals: ReadonlyMap<string, Proposal>): SlotValues {
    let values = this.resolvedSlots.get(slot);
    if (values === undefined) {
      if (this.resolvedSlots.size >= MAX_CACHED_SLOTS) this.resolvedSlots.clear();
      this.resolvedSlots.set(slot, (values = new SlotValues(proposals, this.source)));
    }
    return values;
  }

  private recordProposal(slot: Slot, ballot: string, loggedValue: unknown, sameAs?: string): void {
    const slotProposals = this.slots.get(slot);
    const existingProposal =
      slotProposals instanceof Map
        ? slotProposals.get(ballot)
        : slotProposals?.ballot === ballot
          ? slotProposals
          : undefined;
    if (existingProposal !== undefined) {
      existingProposal.loggedValue ??= loggedValue;
      existingProposal.sameValueBallot ??= sameAs;
      return;
    }
    const proposal = { ballot, loggedValue, sameValueBallot: sameAs };
    if (slotProposals === undefined) this.slots.set(slot, proposal);
    else if (slotProposals instanceof Map) slotProposals.set(ballot, proposal);
    else
      this.slots.set(
        slot,
        new Map([slotProposals, proposal].map((entry) => [entry.ballot, entry])),
      );
  }
}

const MAX_CACHED_SLOTS = 1000;

const nameForNewValue = ({ ballot }: Proposal): string => `proposed in ${ballot}`;

/** Resolves the values of a slot that has several ballots. */
class SlotValues {
  /** The value of each ballot, lowest ballot first. Ballots whose value is unknown are absent. */
  private readonly valueByBallot = new Map<string, unknown>();
  /**
   * Some systems log only a value's size, such as `412 bytes`. This maps each size to the value of
   * that size in the highest ballot processed so far.
   */
  private readonly valueBySize = new Map<string, unknown>();
  /**
   * Groups of proposals that have the same value according to their `sameAs` fields. Each group is
   * keyed by its proposal with the lowest ballot.
   */
  private readonly sameValueGroups = new Map<Proposal, Proposal[]>();

  constructor(
    private readonly proposals: ReadonlyMap<string, Proposal>,
    { ballots = 'integer', header }: MapFile,
  ) {
    const ballotNames = [...proposals.keys()].filter((ballot) => ballot !== NO_BALLOT);
    this.groupBySameAs(
      sortBallotNames(ballotNames, ballots).map((ballot) => proposals.get(ballot)!),
    );
    for (const [firstProposal, group] of this.sameValueGroups)
      this.assignGroupValue(group, this.inferGroupValue(firstProposal, group));
    // In a CASPaxos register, any ballot may change the value, so an unknown value cannot be
    // inferred from other ballots.
    if (!isRegister(header)) this.nameUnknownValues();
  }

  valueFor(ballot: string | undefined, loggedValue: unknown): unknown {
    if (ballot === undefined) {
      if (loggedValue !== undefined)
        return this.valueBySize.get(loggedValue as string) ?? loggedValue;
      const slotValues = distinctValues([
        ...this.valueByBallot.values(),
        this.proposals.get(NO_BALLOT)?.loggedValue,
      ]);
      return slotValues.length > 1 ? undefined : (slotValues[0] ?? NOT_LOGGED);
    }
    const name = this.valueByBallot.get(ballot);
    return loggedValue === undefined || sizeOf(name) === loggedValue ? name : loggedValue;
  }

  private groupBySameAs(proposalsByBallot: readonly Proposal[]): void {
    const groupOf = new Map<string | undefined, Proposal[]>();
    for (const proposal of proposalsByBallot) {
      let group = groupOf.get(proposal.sameValueBallot);
      if (group === undefined || contradicts(proposal.loggedValue, firstLoggedValue(group)))
        this.sameValueGroups.set(proposal, (group = []));
      group.push(proposal);
      groupOf.set(proposal.ballot, group);
    }
  }

  private inferGroupValue(firstProposal: Proposal, group: readonly Proposal[]): unknown {
    const loggedValue = firstLoggedValue(group);
    if (loggedValue === undefined)
      return isNewValue(firstProposal) ? nameForNewValue(firstProposal) : undefined;
    if (!isBareSize(loggedValue)) return loggedValue;
    const earlierValue = this.valueBySize.get(loggedValue as string);
    if (earlierValue === undefined) return loggedValue;
    return isNewValue(firstProposal)
      ? `${loggedValue as string}, ${nameForNewValue(firstProposal)}`
      : earlierValue;
  }

  private assignGroupValue(group: readonly Proposal[], name: unknown): void {
    if (name === undefined) return;
    for (const { ballot } of group) this.valueByBallot.set(ballot, name);
    const size = sizeOf(name);
    if (size !== undefined) this.valueBySize.set(size, name);
  }

  /**
   * Fills in the unlogged value of a ballot if a later ballot reuses that value or proposes a new
   * one. The trace needs both values to show whether they are equal.
   *
   * If exactly one known value could equal the unlogged value, that known value is used, which
   * avoids reporting a false disagreement. If none could, a placeholder is used. If several could,
   * the value stays unknown.
   */
  private nameUnknownValues(): void {
    const firstProposals = [...this.sameValueGroups.keys()];
    const lastNewIndex = firstProposals.map(isNewValue).lastIndexOf(true);
    const knownValues = firstProposals.map(({ ballot }) => this.valueByBallot.get(ballot));
    const decidedValue = this.proposals.get(NO_BALLOT)?.loggedValue;
    for (const [index, firstProposal] of firstProposals.entries()) {
      const group = this.sameValueGroups.get(firstProposal)!;
      if (knownValues[index] !== undefined || (index > lastNewIndex && group.length === 1))
        continue;
      const possibleValues = knownValues.filter(
        (_, otherIndex) => otherIndex < index || !isNewValue(firstProposals[otherIndex]!),
      );
      const candidates = distinctValues([
        ...possibleValues,
        ...(knownValues.includes(decidedValue) ? [] : [decidedValue]),
      ]);
      if (candidates.length <= 1) this.assignGroupValue(group, candidates[0] ?? NOT_LOGGED);
    }
  }
}

const firstLoggedValue = (group: readonly Proposal[]): unknown =>
  group.find(({ loggedValue }) => loggedValue !== undefined)?.loggedValue;

/**
 * Returns true if two logged values are known to differ. Such a difference takes precedence over a
 * `sameAs` field that claims that two ballots proposed the same value.
 */
function contradicts(a: unknown, b: unknown): boolean {
  if (a === undefined || b === undefined) return false;
  if (isBareSize(a) || isBareSize(b)) return sizeOf(a) !== sizeOf(b);
  return JSON.stringify(a) !== JSON.stringify(b);
}

const distinctValues = (values: readonly unknown[]): unknown[] => [
  ...new Map(
    values.filter((value) => value !== undefined).map((value) => [JSON.stringify(value), value]),
  ).values(),
];
