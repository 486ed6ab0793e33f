/** What every leader in this folder gets from its process: membership, a disk and a network. */

import type {
  DriveAnnouncement,
  InitCommand,
  LeaderModule,
  LocalLeader,
} from '../../../../src/drive.js';

export type Vote = { ballot: number; value: unknown; slot?: number };
export type Promised = { kind: 'promise'; ballot: number; votes: Vote[]; floor?: number };
export type Accepted = { kind: 'accepted' } & Vote;
export type Nack = { kind: 'nack'; ballot: number; of: string; promised?: number | [] };
export type LeaderClass = new (host: Host) => Leader;

export class Host {
  readonly outbox: DriveAnnouncement[] = [];
  readonly acceptors: readonly string[];
  readonly majority: number;
  private readonly leaderCount: number;
  private readonly firstBallot: number;

  constructor(
    init: InitCommand,
    private readonly disk: Map<string, unknown>,
  ) {
    const leaders = init.leaders ?? [init.node];
    this.acceptors = init.nodes;
    this.majority = Math.floor(init.nodes.length / 2) + 1;
    this.leaderCount = leaders.length;
    this.firstBallot = leaders.indexOf(init.node) + 1;
  }

  /** Returns this leader's lowest ballot that is higher than all the given ones. */
  ballotAbove(...ballots: number[]): number {
    const rounds = Math.floor((Math.max(...ballots) - this.firstBallot) / this.leaderCount) + 1;
    return this.firstBallot + rounds * this.leaderCount;
  }

  read<T>(key: string, fallback: T): T {
    return this.disk.has(key) ? (this.disk.get(key) as T) : fallback;
  }

  write(key: string, value: unknown): void {
    this.disk.set(key, value);
  }

  send(message: DriveAnnouncement): void {
    this.outbox.push(message);
  }
}

export abstract class Leader {
  /** The highest ballot that a nack has named. */
  protected rival = 0;

  constructor(protected readonly host: Host) {}

  abstract onRequest(value: unknown): void;
  abstract onTick(): void;
  abstract onPromise(promise: Promised, from: string): void;
  abstract onAccepted(vote: Accepted, from: string): void;

  onNack({ promised }: Nack, _from: string): void {
    if (typeof promised === 'number') this.rival = Math.max(this.rival, promised);
  }

  /** Picks a ballot that this leader has never used, and records it on disk. */
  protected takeBallot(): number {
    const ballot = this.host.ballotAbove(this.host.read('ballot', 0), this.rival);
    this.host.write('ballot', ballot);
    return ballot;
  }
}

export const highestVote = (votes: readonly Vote[]): Vote | undefined =>
  [...votes].sort((a, b) => b.ballot - a.ballot)[0];

export const votesIn = (promises: Map<string, Promised>): Vote[] =>
  [...promises.values()].flatMap(({ votes }) => votes);

function connect(leader: Leader, host: Host): LocalLeader {
  const handle = (event: () => void): DriveAnnouncement[] => {
    event();
    return host.outbox.splice(0);
  };
  return {
    propose: (value) => handle(() => leader.onRequest(value)),
    fire: () => handle(() => leader.onTick()),
    deliver: (message, from) =>
      handle(() => {
        if (message.kind === 'promise') leader.onPromise(message as Promised, from);
        else if (message.kind === 'accepted') leader.onAccepted(message as Accepted, from);
        else leader.onNack(message as Nack, from);
      }),
  };
}

/** Returns a module with its own, empty disks. Use each module for one test run only. */
export function toModule(
  Design: LeaderClass,
  declarations: Pick<LeaderModule, 'profiles' | 'noop'> = {},
): LeaderModule {
  const disks = new Map<string, Map<string, unknown>>();
  return {
    ...declarations,
    capabilities: { crash: true },
    disks: 'names',
    createLeader(init) {
      const disk = disks.get(init.dir) ?? new Map<string, unknown>();
      disks.set(init.dir, disk);
      const host = new Host(init, disk);
      return connect(new Design(host), host);
    },
  };
}
