/**
 * Supplies the values that log lines omit, from what other lines say about the same ballot and from
 * `sameAs`. A value that the logs do not determine stays unknown, and the checker reports that.
 */
import type { MapFile } from '../trace/wire/wire.js';
import { inOrder } from './ballots.js';
import type { MappedEvent } from './interpreter.js';
import { isRegister } from '../trace/wire/profiles.js';

type Slot = string | undefined;

/** What the logs say about the value of one ballot in one slot. */
interface Proposal {
  /** `NO_BALLOT` for a line that has a value but no ballot. */
  readonly ballot: string;
  /** The first value logged. */
  logged: unknown;
  /** The ballot whose value this one proposes again, or this ballot if the value is new. */
  sameAs: string | undefined;
}

const NO_BALLOT = '';
/** Stands for a slot's value where an event needs a name for it and no line has one. */
const NOT_LOGGED = 'not logged';
/** `412 bytes`, or with a label that tells values of one size apart, `412 bytes, written at 12:00`. */
const SIZE = /^(\d+ ?(?:bytes?|octets?|[kKMG]i?B|B))(?:,|$)/;

const sizeOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? SIZE.exec(value)?.[1] : undefined;
const isBareSize = (value: unknown): boolean => value !== undefined && sizeOf(value) === value;
const isNew = ({ ballot, sameAs }: Proposal): boolean => ballot === sameAs;

export class Values {
  /** Most slots have one ballot, and need no map of their own. */
  private readonly slots = new Map<Slot, Proposal | Map<string, Proposal>>();
  private readonly resolved = new Map<Slot, SlotValues>();

  constructor(private readonly source: MapFile) {}

  /** All events must be added before the first value is requested. */
  add(event: MappedEvent): void {
    const { kind, slot, ballot, value, sameAs, votes = [] } = event;
    for (const vote of votes) this.record(vote.slot ?? slot, vote.ballot, vote.value);
    if (kind === 'prepare' || kind === 'promise' || kind === 'nack' || kind === 'propose') return;
    if (ballot !== undefined || value !== undefined)
      this.record(slot, ballot ?? NO_BALLOT, value, sameAs);
  }

  /** The value of an event in this slot and ballot whose own line says `logged`; undefined if unknown. */
  of(slot: Slot, ballot: string | undefined, logged?: unknown): unknown {
    if (logged !== undefined && !isBareSize(logged)) return logged;
    const known = this.slots.get(slot);
    if (known instanceof Map) return this.resolve(slot, known).of(ballot, logged);
    if (logged !== undefined) return logged;
    if (ballot === undefined) return known?.logged ?? this.nameOfOnly(known);
    return known?.ballot === ballot ? (known.logged ?? this.nameIfNew(known)) : undefined;
  }

  private nameOfOnly(only: Proposal | undefined): string {
    return (only && this.nameIfNew(only)) ?? NOT_LOGGED;
  }

  private nameIfNew(proposal: Proposal): string | undefined {
    return isNew(proposal) ? newName(proposal) : undefined;
  }

  private resolve(slot: Slot, proposals: ReadonlyMap<string, Proposal>): SlotValues {
    let values = this.resolved.get(slot);
    if (values === undefined) {
      if (this.resolved.size >= MAX_CACHED_SLOTS) this.resolved.clear();
      this.resolved.set(slot, (values = new SlotValues(proposals, this.source)));
    }
    return values;
  }

  private record(slot: Slot, ballot: string, logged: unknown, sameAs?: string): void {
    const known = this.slots.get(slot);
    const same =
      known instanceof Map ? known.get(ballot) : known?.ballot === ballot ? known : undefined;
    if (same !== undefined) {
      same.logged ??= logged;
      same.sameAs ??= sameAs;
      return;
    }
    const proposal = { ballot, logged, sameAs };
    if (known === undefined) this.slots.set(slot, proposal);
    else if (known instanceof Map) known.set(ballot, proposal);
    else this.slots.set(slot, new Map([known, proposal].map((each) => [each.ballot, each])));
  }
}

const MAX_CACHED_SLOTS = 1000;

const newName = ({ ballot }: Proposal): string => `proposed in ${ballot}`;

/** The values of a slot that has several ballots. */
class SlotValues {
  /** By ballot, lowest first. Ballots whose value is unknown are absent. */
  private readonly names = new Map<string, unknown>();
  /** By size, the value of the highest ballot so far that has this size. */
  private readonly bySize = new Map<string, unknown>();
  /** The ballots that `sameAs` says have one value, by the lowest of them. */
  private readonly groups = new Map<Proposal, Proposal[]>();

  constructor(
    private readonly proposals: ReadonlyMap<string, Proposal>,
    { ballots = 'integer', header }: MapFile,
  ) {
    const numbered = [...proposals.keys()].filter((ballot) => ballot !== NO_BALLOT);
    this.group(inOrder(numbered, ballots).map((ballot) => proposals.get(ballot)!));
    for (const [origin, group] of this.groups) this.name(group, this.nameOf(origin, group));
    // A register's value may change in any ballot, so other ballots say nothing about this one.
    if (!isRegister(header)) this.nameUnknown();
  }

  of(ballot: string | undefined, logged: unknown): unknown {
    if (ballot === undefined) {
      if (logged !== undefined) return this.bySize.get(logged as string) ?? logged;
      const all = distinct([...this.names.values(), this.proposals.get(NO_BALLOT)?.logged]);
      return all.length > 1 ? undefined : (all[0] ?? NOT_LOGGED);
    }
    const name = this.names.get(ballot);
    return logged === undefined || sizeOf(name) === logged ? name : logged;
  }

  private group(ascending: readonly Proposal[]): void {
    const groupOf = new Map<string | undefined, Proposal[]>();
    for (const proposal of ascending) {
      let group = groupOf.get(proposal.sameAs);
      if (group === undefined || contradicts(proposal.logged, loggedIn(group)))
        this.groups.set(proposal, (group = []));
      group.push(proposal);
      groupOf.set(proposal.ballot, group);
    }
  }

  private nameOf(origin: Proposal, group: readonly Proposal[]): unknown {
    const logged = loggedIn(group);
    if (logged === undefined) return isNew(origin) ? newName(origin) : undefined;
    if (!isBareSize(logged)) return logged;
    const earlier = this.bySize.get(logged as string);
    if (earlier === undefined) return logged;
    return isNew(origin) ? `${logged as string}, ${newName(origin)}` : earlier;
  }

  private name(group: readonly Proposal[], name: unknown): void {
    if (name === undefined) return;
    for (const { ballot } of group) this.names.set(ballot, name);
    const size = sizeOf(name);
    if (size !== undefined) this.bySize.set(size, name);
  }

  /**
   * A trace can state that two values are equal, or differ, only by naming both. So an unknown value
   * is named if a later ballot repeats it or declares a new one. It gets the name of the one value
   * that it may equal, which claims no further difference, and none if there are several.
   */
  private nameUnknown(): void {
    const origins = [...this.groups.keys()];
    const lastNew = origins.map(isNew).lastIndexOf(true);
    const known = origins.map(({ ballot }) => this.names.get(ballot));
    const decided = this.proposals.get(NO_BALLOT)?.logged;
    for (const [index, origin] of origins.entries()) {
      const group = this.groups.get(origin)!;
      if (known[index] !== undefined || (index > lastNew && group.length === 1)) continue;
      const possible = known.filter((_, other) => other < index || !isNew(origins[other]!));
      const candidates = distinct([...possible, ...(known.includes(decided) ? [] : [decided])]);
      if (candidates.length <= 1) this.name(group, candidates[0] ?? NOT_LOGGED);
    }
  }
}

const loggedIn = (group: readonly Proposal[]): unknown =>
  group.find(({ logged }) => logged !== undefined)?.logged;

/** Logged values take precedence over `sameAs`. */
function contradicts(one: unknown, other: unknown): boolean {
  if (one === undefined || other === undefined) return false;
  if (isBareSize(one) || isBareSize(other)) return sizeOf(one) !== sizeOf(other);
  return JSON.stringify(one) !== JSON.stringify(other);
}

const distinct = (values: readonly unknown[]): unknown[] => [
  ...new Map(
    values.filter((value) => value !== undefined).map((value) => [JSON.stringify(value), value]),
  ).values(),
];
