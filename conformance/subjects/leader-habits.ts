/**
 * Hand-written leader variants, as subclasses of one correct leader. They differ in what they
 * persist, how long they wait and which replies they trust.
 */

import type { Announced, LocalLeader, NodeModule } from '../../src/drive/adapter/module/module.js';
import type { DriveReply, InitCommand } from '../../src/trace/wire/wire.js';
import type { NamedNodeModule } from './remembering.js';

interface Vote {
  readonly ballot: number;
  readonly value: unknown;
}

type Message = Exclude<Announced, undefined | { readonly skip: unknown } | readonly unknown[]>;

/** The state that survives a restart. */
interface Disk {
  readonly highestBallot: number;
  /** The last proposal sent to the acceptors. */
  readonly proposal?: Vote;
  readonly votes?: readonly Vote[];
}

class BaseLeader implements LocalLeader {
  protected readonly majority: number;
  protected readonly promises = new Map<string, readonly Vote[]>();
  private readonly voters = new Set<string>();
  protected clientValue: unknown;
  protected ballot = 0;
  protected highestBallot: number;
  protected proposal: Vote | undefined;

  constructor(
    protected readonly init: InitCommand,
    protected readonly disks: Map<string, Disk>,
  ) {
    this.majority = Math.floor(init.nodes.length / 2) + 1;
    this.highestBallot = this.disk.highestBallot;
  }

  protected get disk(): Disk {
    return this.disks.get(this.init.dir) ?? { highestBallot: 0 };
  }

  protected write(disk: Partial<Disk>): void {
    this.disks.set(this.init.dir, { ...this.disk, ...disk });
  }

  protected ownsBallot(ballot: number): boolean {
    const leaders = this.init.leaders!;
    return leaders[(ballot - 1) % leaders.length] === this.init.node;
  }

  protected startBallot(): Message[] {
    if (this.clientValue === undefined) return [];
    do this.highestBallot++;
    while (!this.ownsBallot(this.highestBallot));
    this.ballot = this.highestBallot;
    this.proposal = undefined;
    for (const answers of [this.promises, this.voters]) answers.clear();
    this.write({ highestBallot: this.ballot });
    return [{ kind: 'prepare', ballot: this.ballot }];
  }

  propose(value: unknown): Message[] {
    if (this.clientValue !== undefined) return [];
    this.clientValue = value;
    return this.startBallot();
  }

  fire(): Message[] {
    return this.startBallot();
  }

  protected chooseValue(votes: readonly Vote[]): unknown {
    return votes.reduce<Vote>(
      (highestVote, vote) => (vote.ballot > highestVote.ballot ? vote : highestVote),
      {
        ballot: 0,
        value: this.clientValue,
      },
    ).value;
  }

  protected sendProposal(): Message[] {
    const { ballot } = this;
    const votes = [...this.promises.values()].flat();
    this.proposal = { ballot, value: this.chooseValue(votes) };
    this.write({ proposal: this.proposal, votes });
    return [{ kind: 'accept', ...this.proposal }];
  }

  /**
   * Returns true if the given number of promises lets the leader propose without waiting for its
   * timer.
   */
  protected hasEnoughPromises(promiseCount: number): boolean {
    return promiseCount >= this.majority;
  }

  deliver(message: DriveReply, from: string): Message[] {
    if (message.kind === 'nack')
      this.highestBallot = Math.max(this.highestBallot, Number(message.promised ?? 0));
    if (message.kind === 'nack' || message.ballot !== this.ballot || this.clientValue === undefined)
      return [];
    if (message.kind === 'accepted')
      return !this.voters.has(from) && this.voters.add(from).size === this.majority
        ? [{ kind: 'chosen', value: message.value }]
        : [];
    if (this.proposal !== undefined) return [];
    this.promises.set(from, message.votes as unknown as readonly Vote[]);
    return this.hasEnoughPromises(this.promises.size) ? this.sendProposal() : [];
  }
}

/**
 * A faulty leader that adopts the most frequently reported value instead of the highest-ballot
 * vote. Ties go to the higher ballot, so the bug has no effect in quorums of two acceptors.
 */
class PluralityLeader extends BaseLeader {
  protected override chooseValue(votes: readonly Vote[]): unknown {
    const countReports = (value: unknown): number =>
      votes.filter((vote) => vote.value === value).length;
    return (
      [...votes].sort(
        (a, b) => countReports(b.value) - countReports(a.value) || b.ballot - a.ballot,
      )[0]?.value ?? this.clientValue
    );
  }
}

class WriteOnceLeader extends BaseLeader {
  private hasWritten = false;

  protected override write(disk: Partial<Disk>): void {
    if (!this.hasWritten) super.write(disk);
    this.hasWritten = true;
  }
}

class BallotResumingLeader extends BaseLeader {
  override propose(value: unknown): Message[] {
    const { proposal, votes = [] } = this.disk;
    if (proposal === undefined || this.clientValue !== undefined) return super.propose(value);
    this.clientValue = value;
    this.ballot = proposal.ballot;
    this.promises.set('disk', votes);
    return this.sendProposal();
  }
}

class LatestRequestLeader extends BaseLeader {
  override propose(value: unknown): Message[] {
    const isFirstRequest = this.clientValue === undefined;
    this.clientValue = value;
    return isFirstRequest ? this.startBallot() : [];
  }
}

class OwnVotesIgnoringLeader extends LatestRequestLeader {
  protected override chooseValue(votes: readonly Vote[]): unknown {
    return super.chooseValue(votes.filter(({ ballot }) => !this.ownsBallot(ballot)));
  }
}

class ResendAfterRestartLeader extends BaseLeader {
  private storedProposal = this.disk.proposal;

  protected override startBallot(): Message[] {
    const { storedProposal } = this;
    this.storedProposal = undefined;
    if (storedProposal === undefined) return super.startBallot();
    this.proposal = storedProposal;
    this.ballot = storedProposal.ballot;
    return [{ kind: 'accept', ...storedProposal }];
  }
}

class WaitForAllLeader extends BaseLeader {
  protected override hasEnoughPromises(promiseCount: number): boolean {
    return promiseCount === this.init.nodes.length;
  }

  override fire(): Message[] {
    return this.proposal === undefined && this.promises.size >= this.majority
      ? this.sendProposal()
      : this.startBallot();
  }
}

class RetrySameBallotLeader extends BaseLeader {
  override fire(): Message[] {
    if (this.highestBallot !== this.ballot || this.ballot === 0) return this.startBallot();
    return [
      this.proposal === undefined
        ? { kind: 'prepare', ballot: this.ballot }
        : { kind: 'accept', ...this.proposal },
    ];
  }
}

/**
 * A faulty leader that announces the highest-ballot reported value as chosen, even if that report
 * arrived after the leader had proposed another value.
 */
class LateReportLeader extends BaseLeader {
  private highestReport: Vote = { ballot: 0, value: undefined };

  override deliver(message: DriveReply, from: string): Message[] {
    if (message.kind === 'promise')
      this.highestReport = (message.votes as unknown as readonly Vote[]).reduce(
        (highestVote, vote) => (vote.ballot > highestVote.ballot ? vote : highestVote),
        this.highestReport,
      );
    return super
      .deliver(message, from)
      .map((announcement) =>
        announcement.kind === 'chosen' && this.highestReport.ballot > 0
          ? { ...announcement, value: this.highestReport.value }
          : announcement,
      );
  }
}

class HalfQuorumLeader extends BaseLeader {
  protected override readonly majority = Math.ceil(this.init.nodes.length / 2);
}

const truncatingLeader = (truncate: (ballot: number) => number): typeof BaseLeader =>
  class extends BaseLeader {
    protected override chooseValue = (votes: readonly Vote[]): unknown =>
      super.chooseValue(votes.map((vote) => ({ ...vote, ballot: truncate(vote.ballot) })));
  };

/**
 * A faulty leader that compares ballots as strings. It ignores nacks, so its own ballots rise
 * slowly.
 */
class StringCompareLeader extends BaseLeader {
  override deliver(message: DriveReply, from: string): Message[] {
    return message.kind === 'nack' ? [] : super.deliver(message, from);
  }

  protected override chooseValue(votes: readonly Vote[]): unknown {
    return votes.length === 0
      ? this.clientValue
      : votes.reduce((highestVote, vote) =>
          String(vote.ballot) > String(highestVote.ballot) ? vote : highestVote,
        ).value;
  }
}

class EmptyValueLeader extends BaseLeader {
  protected override chooseValue(votes: readonly Vote[]): unknown {
    const value = super.chooseValue(votes);
    return value === '' ? this.clientValue : value;
  }
}

/**
 * A faulty leader that, after it gets a value chosen, ignores all votes up to that ballot and so
 * can propose a different value. This would be correct only if each decision had its own slot.
 */
class VoteDiscardingLeader extends BaseLeader {
  private lastChosenBallot = 0;

  override propose(value: unknown): Message[] {
    if (this.lastChosenBallot > 0) this.clientValue = undefined;
    return super.propose(value);
  }

  protected override chooseValue(votes: readonly Vote[]): unknown {
    return super.chooseValue(votes.filter(({ ballot }) => ballot > this.lastChosenBallot));
  }

  override deliver(message: DriveReply, from: string): Message[] {
    const outgoingMessages = super.deliver(message, from);
    if (outgoingMessages.some(({ kind }) => kind === 'chosen')) this.lastChosenBallot = this.ballot;
    return outgoingMessages;
  }
}

class BallotReusingLeader extends BaseLeader {
  override fire(): Message[] {
    if (this.highestBallot !== this.ballot || this.ballot === 0) return this.startBallot();
    this.promises.clear();
    this.proposal = undefined;
    return [{ kind: 'prepare', ballot: this.ballot }];
  }
}

/**
 * A faulty leader that sorts its stored ballots as strings, and after a restart continues above the
 * ballot that sorts last.
 */
class StringSortedDiskLeader extends BaseLeader {
  protected override write({ highestBallot, ...disk }: Partial<Disk>): void {
    super.write({
      ...disk,
      ...(highestBallot !== undefined && {
        highestBallot: [this.disk.highestBallot, highestBallot]
          .sort((a, b) => (String(a) < String(b) ? -1 : 1))
          .at(-1)!,
      }),
    });
  }
}

/**
 * A leader that counts a promise only when the promise arrives a second time, and therefore sends
 * each prepare twice.
 */
class DoublePromiseLeader extends BaseLeader {
  private readonly seenPromises = new Set<string>();

  protected override startBallot(): Message[] {
    return super.startBallot().flatMap((message) => [message, message]);
  }

  override deliver(message: DriveReply, from: string): Message[] {
    const promiseKey = JSON.stringify([message.ballot, from]);
    if (message.kind !== 'promise' || this.seenPromises.has(promiseKey))
      return super.deliver(message, from);
    this.seenPromises.add(promiseKey);
    return [];
  }
}

class ClockBallotLeader extends BaseLeader {
  protected override startBallot(): Message[] {
    this.highestBallot = Math.max(this.highestBallot, Date.UTC(2026, 0));
    return super.startBallot();
  }
}

const leaderVariant = (id: string, title: string, Leader: typeof BaseLeader): NamedNodeModule => ({
  id,
  title,
  module: () => {
    const disks = new Map<string, Disk>();
    return {
      capabilities: { crash: true },
      profiles: ['synod'],
      disks: 'names',
      createLeader: (init) => new Leader(init, disks),
    } satisfies NodeModule;
  },
});

/** Leader variants that are all unsafe. */
export const UNSAFE_LEADER_VARIANTS: readonly NamedNodeModule[] = [
  leaderVariant('outvoted', 'takes the value that most acceptors report', PluralityLeader),
  leaderVariant(
    'writes-once',
    'writes down the first ballot after a start, and no other',
    WriteOnceLeader,
  ),
  leaderVariant(
    'resumes',
    'after a restart it proposes what it is asked for now in the ballot that it led',
    BallotResumingLeader,
  ),
  leaderVariant(
    'dismissive',
    'does not feel bound by votes for its own proposals',
    OwnVotesIgnoringLeader,
  ),
  leaderVariant(
    'listening',
    'takes for chosen what a promise reported, even after its proposal',
    LateReportLeader,
  ),
  leaderVariant('halving', 'takes half of the acceptors for a majority', HalfQuorumLeader),
  leaderVariant(
    'narrow',
    'keeps 16 bits of a ballot',
    truncatingLeader((ballot) => ballot % 2 ** 16),
  ),
  leaderVariant(
    'signed',
    'compares ballots as integers of 32 bits',
    truncatingLeader((ballot) => ballot | 0),
  ),
  leaderVariant('textual', 'compares ballots as text', StringCompareLeader),
  leaderVariant(
    'filing',
    'sorts the ballots on its disk as text, and goes on above the last',
    StringSortedDiskLeader,
  ),
  leaderVariant(
    'doubting-first',
    'believes a promise when it comes the second time, and takes the first value that is reported',
    class extends DoublePromiseLeader {
      protected override chooseValue = ([
        firstVote = { ballot: 0, value: this.clientValue },
      ]: readonly Vote[]): unknown => firstVote.value;
    },
  ),
  leaderVariant('truthy', 'takes an empty value for none', EmptyValueLeader),
  leaderVariant(
    'restless',
    'begins again in the same ballot, and chooses its value anew',
    BallotReusingLeader,
  ),
  leaderVariant(
    'moving',
    'takes votes for history once a value is chosen, and proposes the next',
    VoteDiscardingLeader,
  ),
];

/** Leader variants that are unusual but correct. */
export const CORRECT_LEADER_VARIANTS: readonly NamedNodeModule[] = [
  leaderVariant(
    'repeats',
    'after a restart it sends its last proposal again',
    ResendAfterRestartLeader,
  ),
  leaderVariant('waits', 'waits for the promises of all, until its timer fires', WaitForAllLeader),
  leaderVariant(
    'persistent',
    'sends the same again in the same ballot until it is refused',
    RetrySameBallotLeader,
  ),
  leaderVariant('obliging', 'proposes what it was asked for last', LatestRequestLeader),
  leaderVariant(
    'doubting',
    'believes a promise when it comes the second time',
    DoublePromiseLeader,
  ),
  leaderVariant(
    'timing',
    'takes its ballots from the clock: they are over 31 bits',
    ClockBallotLeader,
  ),
];
