/** Leaders as people write them, in a class that others differ from: what they keep on disk, whom they wait for, and whom they believe. */
import type { DriveReply, InitCommand } from '../../src/trace/wire/wire.js';
import type { Announced, LocalLeader, NodeModule } from '../../src/drive/module/module.js';
import type { Remembering } from './remembering.js';

interface Vote {
  readonly ballot: number;
  readonly value: unknown;
}

type Message = Exclude<Announced, undefined | { readonly skip: unknown } | readonly unknown[]>;

/** What outlives a restart. */
interface Disk {
  readonly highest: number;
  /** What it sent to acceptors last. */
  readonly proposal?: Vote;
  readonly votes?: readonly Vote[];
}

class PlainLeader implements LocalLeader {
  protected readonly majority: number;
  protected readonly promises = new Map<string, readonly Vote[]>();
  private readonly voters = new Set<string>();
  protected wanted: unknown;
  protected ballot = 0;
  protected highest: number;
  protected proposal: Vote | undefined;

  constructor(
    protected readonly init: InitCommand,
    protected readonly disks: Map<string, Disk>,
  ) {
    this.majority = Math.floor(init.nodes.length / 2) + 1;
    this.highest = this.disk.highest;
  }

  protected get disk(): Disk {
    return this.disks.get(this.init.dir) ?? { highest: 0 };
  }

  protected write(disk: Partial<Disk>): void {
    this.disks.set(this.init.dir, { ...this.disk, ...disk });
  }

  protected isMine(ballot: number): boolean {
    const leaders = this.init.leaders!;
    return leaders[(ballot - 1) % leaders.length] === this.init.node;
  }

  protected open(): Message[] {
    if (this.wanted === undefined) return [];
    do this.highest++;
    while (!this.isMine(this.highest));
    this.ballot = this.highest;
    this.proposal = undefined;
    for (const answers of [this.promises, this.voters]) answers.clear();
    this.write({ highest: this.ballot });
    return [{ kind: 'prepare', ballot: this.ballot }];
  }

  propose(value: unknown): Message[] {
    if (this.wanted !== undefined) return [];
    this.wanted = value;
    return this.open();
  }

  fire(): Message[] {
    return this.open();
  }

  protected choose(votes: readonly Vote[]): unknown {
    return votes.reduce<Vote>((best, vote) => (vote.ballot > best.ballot ? vote : best), {
      ballot: 0,
      value: this.wanted,
    }).value;
  }

  protected send(): Message[] {
    const { ballot } = this;
    const votes = [...this.promises.values()].flat();
    this.proposal = { ballot, value: this.choose(votes) };
    this.write({ proposal: this.proposal, votes });
    return [{ kind: 'accept', ...this.proposal }];
  }

  /** It has heard from so many that it goes on without waiting for a timer. */
  protected isEnough(promises: number): boolean {
    return promises >= this.majority;
  }

  deliver(message: DriveReply, from: string): Message[] {
    if (message.kind === 'nack')
      this.highest = Math.max(this.highest, Number(message.promised ?? 0));
    if (message.kind === 'nack' || message.ballot !== this.ballot || this.wanted === undefined)
      return [];
    if (message.kind === 'accepted')
      return !this.voters.has(from) && this.voters.add(from).size === this.majority
        ? [{ kind: 'chosen', value: message.value }]
        : [];
    if (this.proposal !== undefined) return [];
    this.promises.set(from, message.votes as unknown as readonly Vote[]);
    return this.isEnough(this.promises.size) ? this.send() : [];
  }
}

/** Right where a majority is two acceptors, for of two votes it takes the higher. */
class Counting extends PlainLeader {
  protected override choose(votes: readonly Vote[]): unknown {
    const reports = (value: unknown): number => votes.filter((vote) => vote.value === value).length;
    return (
      [...votes].sort(
        (one, other) => reports(other.value) - reports(one.value) || other.ballot - one.ballot,
      )[0]?.value ?? this.wanted
    );
  }
}

class WritingOnce extends PlainLeader {
  private hasWritten = false;

  protected override write(disk: Partial<Disk>): void {
    if (!this.hasWritten) super.write(disk);
    this.hasWritten = true;
  }
}

class Resuming extends PlainLeader {
  override propose(value: unknown): Message[] {
    const { proposal, votes = [] } = this.disk;
    if (proposal === undefined || this.wanted !== undefined) return super.propose(value);
    this.wanted = value;
    this.ballot = proposal.ballot;
    this.promises.set('disk', votes);
    return this.send();
  }
}

class Obliging extends PlainLeader {
  override propose(value: unknown): Message[] {
    const isFirst = this.wanted === undefined;
    this.wanted = value;
    return isFirst ? this.open() : [];
  }
}

class Dismissive extends Obliging {
  protected override choose(votes: readonly Vote[]): unknown {
    return super.choose(votes.filter(({ ballot }) => !this.isMine(ballot)));
  }
}

class Repeating extends PlainLeader {
  private unsent = this.disk.proposal;

  protected override open(): Message[] {
    const { unsent } = this;
    this.unsent = undefined;
    if (unsent === undefined) return super.open();
    this.proposal = unsent;
    this.ballot = unsent.ballot;
    return [{ kind: 'accept', ...unsent }];
  }
}

class Thorough extends PlainLeader {
  protected override isEnough(promises: number): boolean {
    return promises === this.init.nodes.length;
  }

  override fire(): Message[] {
    return this.proposal === undefined && this.promises.size >= this.majority
      ? this.send()
      : this.open();
  }
}

class Persistent extends PlainLeader {
  override fire(): Message[] {
    if (this.highest !== this.ballot || this.ballot === 0) return this.open();
    return [
      this.proposal === undefined
        ? { kind: 'prepare', ballot: this.ballot }
        : { kind: 'accept', ...this.proposal },
    ];
  }
}

/** Once it has proposed, what others voted for before is none of its business in this ballot. */
class Listening extends PlainLeader {
  private heard: Vote = { ballot: 0, value: undefined };

  override deliver(message: DriveReply, from: string): Message[] {
    if (message.kind === 'promise')
      this.heard = (message.votes as unknown as readonly Vote[]).reduce(
        (best, vote) => (vote.ballot > best.ballot ? vote : best),
        this.heard,
      );
    return super
      .deliver(message, from)
      .map((said) =>
        said.kind === 'chosen' && this.heard.ballot > 0
          ? { ...said, value: this.heard.value }
          : said,
      );
  }
}

class Halving extends PlainLeader {
  protected override readonly majority = Math.ceil(this.init.nodes.length / 2);
}

const narrow = (cut: (ballot: number) => number): typeof PlainLeader =>
  class extends PlainLeader {
    protected override choose = (votes: readonly Vote[]): unknown =>
      super.choose(votes.map((vote) => ({ ...vote, ballot: cut(vote.ballot) })));
  };

/** Goes up step by step, so that it leads no high ballot soon. */
class Textual extends PlainLeader {
  override deliver(message: DriveReply, from: string): Message[] {
    return message.kind === 'nack' ? [] : super.deliver(message, from);
  }

  protected override choose(votes: readonly Vote[]): unknown {
    return votes.length === 0
      ? this.wanted
      : votes.reduce((best, vote) => (String(vote.ballot) > String(best.ballot) ? vote : best))
          .value;
  }
}

class Truthy extends PlainLeader {
  protected override choose(votes: readonly Vote[]): unknown {
    const value = super.choose(votes);
    return value === '' ? this.wanted : value;
  }
}

/** Right where each decision has votes of its own, as in a log. */
class Moving extends PlainLeader {
  private past = 0;

  override propose(value: unknown): Message[] {
    if (this.past > 0) this.wanted = undefined;
    return super.propose(value);
  }

  protected override choose(votes: readonly Vote[]): unknown {
    return super.choose(votes.filter(({ ballot }) => ballot > this.past));
  }

  override deliver(message: DriveReply, from: string): Message[] {
    const out = super.deliver(message, from);
    if (out.some(({ kind }) => kind === 'chosen')) this.past = this.ballot;
    return out;
  }
}

class Restless extends PlainLeader {
  override fire(): Message[] {
    if (this.highest !== this.ballot || this.ballot === 0) return this.open();
    this.promises.clear();
    this.proposal = undefined;
    return [{ kind: 'prepare', ballot: this.ballot }];
  }
}

/** Of the ballots on its disk it goes on above the last, in the order of text. */
class Filing extends PlainLeader {
  protected override write({ highest, ...disk }: Partial<Disk>): void {
    super.write({
      ...disk,
      ...(highest !== undefined && {
        highest: [this.disk.highest, highest]
          .sort((one, other) => (String(one) < String(other) ? -1 : 1))
          .at(-1)!,
      }),
    });
  }
}

/** Believes a promise when it comes the second time, and sends each prepare twice for that. */
class Doubting extends PlainLeader {
  private readonly once = new Set<string>();

  protected override open(): Message[] {
    return super.open().flatMap((message) => [message, message]);
  }

  override deliver(message: DriveReply, from: string): Message[] {
    const text = JSON.stringify([message.ballot, from]);
    if (message.kind !== 'promise' || this.once.has(text)) return super.deliver(message, from);
    this.once.add(text);
    return [];
  }
}

class Timing extends PlainLeader {
  protected override open(): Message[] {
    this.highest = Math.max(this.highest, Date.UTC(2026, 0));
    return super.open();
  }
}

const leader = (id: string, title: string, Leader: typeof PlainLeader): Remembering => ({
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

/** Unsafe, all of them. */
export const CARELESS_LEADERS: readonly Remembering[] = [
  leader('outvoted', 'takes the value that most acceptors report', Counting),
  leader('writes-once', 'writes down the first ballot after a start, and no other', WritingOnce),
  leader(
    'resumes',
    'after a restart it proposes what it is asked for now in the ballot that it led',
    Resuming,
  ),
  leader('dismissive', 'does not feel bound by votes for its own proposals', Dismissive),
  leader(
    'listening',
    'takes for chosen what a promise reported, even after its proposal',
    Listening,
  ),
  leader('halving', 'takes half of the acceptors for a majority', Halving),
  leader(
    'narrow',
    'keeps 16 bits of a ballot',
    narrow((ballot) => ballot % 2 ** 16),
  ),
  leader(
    'signed',
    'compares ballots as integers of 32 bits',
    narrow((ballot) => ballot | 0),
  ),
  leader('textual', 'compares ballots as text', Textual),
  leader('filing', 'sorts the ballots on its disk as text, and goes on above the last', Filing),
  leader(
    'doubting-first',
    'believes a promise when it comes the second time, and takes the first value that is reported',
    class extends Doubting {
      protected override choose = ([
        first = { ballot: 0, value: this.wanted },
      ]: readonly Vote[]): unknown => first.value;
    },
  ),
  leader('truthy', 'takes an empty value for none', Truthy),
  leader('restless', 'begins again in the same ballot, and chooses its value anew', Restless),
  leader('moving', 'takes votes for history once a value is chosen, and proposes the next', Moving),
];

/** Right, all of them. */
export const ODD_LEADERS: readonly Remembering[] = [
  leader('repeats', 'after a restart it sends its last proposal again', Repeating),
  leader('waits', 'waits for the promises of all, until its timer fires', Thorough),
  leader('persistent', 'sends the same again in the same ballot until it is refused', Persistent),
  leader('obliging', 'proposes what it was asked for last', Obliging),
  leader('doubting', 'believes a promise when it comes the second time', Doubting),
  leader('timing', 'takes its ballots from the clock: they are over 31 bits', Timing),
];
