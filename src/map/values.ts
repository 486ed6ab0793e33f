/**
 * Infers the proposal values that log lines omit. It uses other lines about the same ballot, and
 * `sameAs` references from one ballot to another. A value that the logs do not determine stays
 * unknown, and the checker reports it as unknown.
 */
import type { MapFile } from '../trace/wire/wire.js';
import { sortBallotNames } from './ballots.js';
import type { MappedEvent } from './interpreter.js';
import { isRegister } from '../trace/wire/profiles.js';

type Slot = string | undefined;

/** The logged facts about the value of one ballot in one slot. */
interface Proposal {
  /** The ballot, or `NO_BALLOT` for a line that has a value but no ballot. */
  readonly ballot: string;
  /** The first value that any log line gave for this ballot and slot. */
  loggedValue: unknown;
  /**
   * The ballot whose value this ballot proposes again. It equals `ballot` if the value is new, and
   * is undefined if the logs do not say.
   */
  sameAs: string | undefined;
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
const isNewValue = ({ ballot, sameAs }: Proposal): boolean => ballot === sameAs;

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
    for (const vote of votes) this.record(vote.slot ?? slot, vote.ballot, vote.value);
    if (kind === 'prepare' || kind === 'promise' || kind === 'nack' || kind === 'propose') return;
    if (ballot !== undefined || value !== undefined)
      this.record(slot, ballot ?? NO_BALLOT, value, sameAs);
  }

  /**
   * Returns the value of an event in this slot and ballot, or undefined if it is unknown.
   * `loggedValue` is the value on the event's own line.
   */
  valueFor(slot: Slot, ballot: string | undefined, loggedValue?: unknown): unknown {
    if (loggedValue !== undefined && !isBareSize(loggedValue)) return loggedValue;
    const slotProposals = this.slots.get(slot);
    if (slotProposals instanceof Map)
      return this.resolve(slot, slotProposals).valueFor(ballot, loggedValue);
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

  private resolve(slot: Slot, proposals: ReadonlyMap<string, Proposal>): SlotValues {
    let values = this.resolvedSlots.get(slot);
    if (values === undefined) {
      if (this.resolvedSlots.size >= MAX_CACHED_SLOTS) this.resolvedSlots.clear();
      this.resolvedSlots.set(slot, (values = new SlotValues(proposals, this.source)));
    }
    return values;
  }

  private record(slot: Slot, ballot: string, loggedValue: unknown, sameAs?: string): void {
    const slotProposals = this.slots.get(slot);
    const existingProposal =
      slotProposals instanceof Map
        ? slotProposals.get(ballot)
        : slotProposals?.ballot === ballot
          ? slotProposals
          : undefined;
    if (existingProposal !== undefined) {
      existingProposal.loggedValue ??= loggedValue;
      existingProposal.sameAs ??= sameAs;
      return;
    }
    const proposal = { ballot, loggedValue, sameAs };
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
  private readonly names = new Map<string, unknown>();
  /**
   * For values that are logged only as a size, maps each size to the value of the highest ballot so
   * far that has this size.
   */
  private readonly bySize = new Map<string, unknown>();
  /**
   * The groups of ballots that share a value according to `sameAs`, keyed by the lowest ballot's
   * proposal.
   */
  private readonly groups = new Map<Proposal, Proposal[]>();

  constructor(
    private readonly proposals: ReadonlyMap<string, Proposal>,
    { ballots = 'integer', header }: MapFile,
  ) {
    const ballotNames = [...proposals.keys()].filter((ballot) => ballot !== NO_BALLOT);
    this.groupBySameAs(
      sortBallotNames(ballotNames, ballots).map((ballot) => proposals.get(ballot)!),
    );
    for (const [origin, group] of this.groups) this.assignName(group, this.nameOf(origin, group));
    // A register's value may change in any ballot, so an unknown value cannot be inferred from
    // other ballots.
    if (!isRegister(header)) this.nameUnknownValues();
  }

  valueFor(ballot: string | undefined, loggedValue: unknown): unknown {
    if (ballot === undefined) {
      if (loggedValue !== undefined) return this.bySize.get(loggedValue as string) ?? loggedValue;
      const slotValues = distinctValues([
        ...this.names.values(),
        this.proposals.get(NO_BALLOT)?.loggedValue,
      ]);
      return slotValues.length > 1 ? undefined : (slotValues[0] ?? NOT_LOGGED);
    }
    const name = this.names.get(ballot);
    return loggedValue === undefined || sizeOf(name) === loggedValue ? name : loggedValue;
  }

  private groupBySameAs(proposalsByBallot: readonly Proposal[]): void {
    const groupOf = new Map<string | undefined, Proposal[]>();
    for (const proposal of proposalsByBallot) {
      let group = groupOf.get(proposal.sameAs);
      if (group === undefined || contradicts(proposal.loggedValue, firstLoggedValue(group)))
        this.groups.set(proposal, (group = []));
      group.push(proposal);
      groupOf.set(proposal.ballot, group);
    }
  }

  private nameOf(origin: Proposal, group: readonly Proposal[]): unknown {
    const loggedValue = firstLoggedValue(group);
    if (loggedValue === undefined) return isNewValue(origin) ? nameForNewValue(origin) : undefined;
    if (!isBareSize(loggedValue)) return loggedValue;
    const earlierValue = this.bySize.get(loggedValue as string);
    if (earlierValue === undefined) return loggedValue;
    return isNewValue(origin)
      ? `${loggedValue as string}, ${nameForNewValue(origin)}`
      : earlierValue;
  }

  private assignName(group: readonly Proposal[], name: unknown): void {
    if (name === undefined) return;
    for (const { ballot } of group) this.names.set(ballot, name);
    const size = sizeOf(name);
    if (size !== undefined) this.bySize.set(size, name);
  }

  /**
   * Assigns names to unknown values where the logs relate them to other values, because a trace can
   * express that two values are equal or different only by naming both. An unknown value needs a
   * name if a later ballot repeats it or declares a new value. If exactly one known value could
   * equal it, it takes that value's name, which avoids claiming a false difference. If several
   * could, it stays unnamed.
   */
  private nameUnknownValues(): void {
    const origins = [...this.groups.keys()];
    const lastNewIndex = origins.map(isNewValue).lastIndexOf(true);
    const knownValues = origins.map(({ ballot }) => this.names.get(ballot));
    const decidedValue = this.proposals.get(NO_BALLOT)?.loggedValue;
    for (const [index, origin] of origins.entries()) {
      const group = this.groups.get(origin)!;
      if (knownValues[index] !== undefined || (index > lastNewIndex && group.length === 1))
        continue;
      const possibleValues = knownValues.filter(
        (_, otherIndex) => otherIndex < index || !isNewValue(origins[otherIndex]!),
      );
      const candidates = distinctValues([
        ...possibleValues,
        ...(knownValues.includes(decidedValue) ? [] : [decidedValue]),
      ]);
      if (candidates.length <= 1) this.assignName(group, candidates[0] ?? NOT_LOGGED);
    }
  }
}

const firstLoggedValue = (group: readonly Proposal[]): unknown =>
  group.find(({ loggedValue }) => loggedValue !== undefined)?.loggedValue;

/**
 * Returns true if two logged values are known to differ. Such a difference overrides a `sameAs`
 * claim that the values are equal.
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
