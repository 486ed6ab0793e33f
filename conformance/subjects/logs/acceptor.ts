/**
 * Multi-Paxos acceptors that compact their log, install snapshots and report decisions. Some
 * variants are correct, and the others have bugs that a test with only two slots does not reveal.
 */

import type { AcceptorModule, LocalAcceptor } from '../../../src/drive/adapter/module/module.js';
import type {
  DriveDecision,
  DriveReply,
  DriveRequest,
  DriveVote,
} from '../../../src/trace/wire/wire.js';

export const CORRECT_LOG_BEHAVIOURS = [
  'trims when it is told to',
  'trims at once',
  'trims in batches',
  'answers an accept with the decision',
  'tells decisions in place of votes',
] as const;
export const FAULTY_LOG_BEHAVIOURS = [
  'forgets a decided slot above a gap',
  'reports 16 votes at most',
  'reports from the slot after',
  'trims one slot more',
  'drops all votes for a snapshot',
  'drops its promise for a snapshot',
  'lets an old snapshot lower its floor',
  'keeps its floor in memory',
  'keeps its first vote in later slots',
  'tells its vote as decided',
  'compares slots as text when it trims',
  'acknowledges anything below its floor',
] as const;
export type LogAcceptorBehaviour =
  | (typeof CORRECT_LOG_BEHAVIOURS | typeof FAULTY_LOG_BEHAVIOURS)[number]
  | 'acknowledges what is decided in any ballot';

interface Disk {
  promised: number;
  floor: number;
  readonly votes: Map<number, DriveVote>;
  readonly decided: Map<number, unknown>;
}

const TRIM_BATCH_SLOTS = 4;

class LogAcceptor implements LocalAcceptor {
  constructor(
    private readonly disk: Disk,
    private readonly behaviour: LogAcceptorBehaviour,
  ) {
    if (behaviour === 'keeps its floor in memory') disk.floor = 1;
  }

  deliver(message: DriveRequest): DriveReply[] {
    const ballot = Number(message.ballot);
    return message.kind === 'prepare'
      ? this.prepare(ballot, message.from)
      : this.accept({ slot: message.slot!, ballot, value: message.value });
  }

  tells(message: DriveRequest): DriveDecision[] {
    const {
      disk: { decided, votes },
      behaviour,
    } = this;
    const decisions = [...decided].map(([slot, value]) => ({ slot, value }));
    if (message.kind === 'accept')
      return behaviour === 'answers an accept with the decision'
        ? decisions.filter(({ slot }) => slot === message.slot)
        : [];
    if (behaviour === 'tells its vote as decided')
      return [...votes]
        .filter(([slot]) => decided.has(slot + 1))
        .map(([slot, { value }]) => ({ slot, value }));
    return behaviour === 'tells decisions in place of votes' ? decisions : [];
  }

  decided(slot: number, value: unknown): undefined {
    const { disk, behaviour } = this;
    disk.decided.set(slot, value);
    if (
      behaviour === 'tells decisions in place of votes' ||
      (behaviour === 'forgets a decided slot above a gap' &&
        slot > disk.floor &&
        !disk.decided.has(slot - 1))
    )
      disk.votes.delete(slot);
    let firstUndecidedSlot = disk.floor;
    while (disk.decided.has(firstUndecidedSlot)) firstUndecidedSlot++;
    if (
      behaviour === 'trims at once' ||
      (behaviour === 'trims in batches' && firstUndecidedSlot >= disk.floor + TRIM_BATCH_SLOTS)
    )
      this.trim(firstUndecidedSlot - 1);
  }

  trim(upto: number): undefined {
    const { disk, behaviour } = this;
    disk.floor = Math.max(disk.floor, upto + 1);
    for (const slot of disk.votes.keys())
      if (
        slot <= upto + Number(behaviour === 'trims one slot more') ||
        (behaviour === 'compares slots as text when it trims' && String(slot) <= String(upto))
      )
        disk.votes.delete(slot);
  }

  install(upto: number): undefined {
    const { disk, behaviour } = this;
    this.trim(upto);
    if (behaviour === 'drops all votes for a snapshot') disk.votes.clear();
    if (behaviour === 'drops its promise for a snapshot') disk.promised = 0;
    if (behaviour === 'lets an old snapshot lower its floor') disk.floor = upto + 1;
  }

  private prepare(ballot: number, firstSlot = 0): DriveReply[] {
    const { disk, behaviour } = this;
    if (ballot <= disk.promised) return [];
    disk.promised = ballot;
    const votes = [...disk.votes.values()].filter(
      ({ slot }) => slot! >= firstSlot + Number(behaviour === 'reports from the slot after'),
    );
    return [
      {
        kind: 'promise',
        ballot,
        floor: disk.floor,
        votes: behaviour === 'reports 16 votes at most' ? votes.slice(0, 16) : votes,
      },
    ];
  }

  private accept(vote: {
    readonly slot: number;
    readonly ballot: number;
    readonly value: unknown;
  }): DriveReply[] {
    const { disk, behaviour } = this;
    const { slot, ballot, value } = vote;
    if (
      behaviour === 'acknowledges what is decided in any ballot' &&
      disk.decided.get(slot) === value
    )
      return [{ kind: 'accepted', ...vote }];
    if (behaviour === 'acknowledges anything below its floor' && slot < disk.floor)
      return [{ kind: 'accepted', ...vote }];
    if (ballot < disk.promised || slot < disk.floor || disk.decided.has(slot)) return [];
    disk.promised = ballot;
    if (behaviour !== 'keeps its first vote in later slots' || slot === 1 || !disk.votes.has(slot))
      disk.votes.set(slot, vote);
    return [{ kind: 'accepted', ...vote }];
  }
}

export function logAcceptorThat(behaviour: LogAcceptorBehaviour): AcceptorModule {
  let currentDisk: { readonly dir: string; readonly disk: Disk } | undefined;
  return {
    profiles: ['multi'],
    disks: 'names',
    capabilities: { crash: true, decided: true, gaps: true, from: true, trim: true, install: true },
    createAcceptor({ dir }) {
      if (currentDisk?.dir !== dir)
        currentDisk = {
          dir,
          disk: { promised: 0, floor: 1, votes: new Map(), decided: new Map() },
        };
      return new LogAcceptor(currentDisk.disk, behaviour);
    },
  };
}
