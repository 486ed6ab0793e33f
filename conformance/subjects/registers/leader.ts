/**
 * Correct and faulty leaders of a replicated register. A correct leader computes the register's
 * next value from the value of the highest reported vote.
 */

import type {
  Announced,
  LocalLeader,
  NodeModule,
} from '../../../src/drive/adapter/module/module.js';
import { applyRegisterRequest, type ClientRequest } from '../../../src/trace/client-request.js';
import type { DriveReply, InitCommand } from '../../../src/trace/wire/wire.js';

interface Vote {
  readonly ballot: number;
  readonly value: unknown;
}

/**
 * The selectable leader bugs. `right` selects the correct leader. `plain` selects a leader that
 * does not declare support for register operations, and so handles only writes.
 */
export const LEADER_BUGS = [
  'right',
  'plain',
  'any-value',
  'heedless',
  'cached-value',
  'counts-twice',
  'minority',
] as const;
export type RegisterLeaderBug = (typeof LEADER_BUGS)[number];

class RegisterLeader implements LocalLeader {
  private readonly waitingRequests: ClientRequest[] = [];
  private request: ClientRequest | undefined;
  private promises: readonly (readonly [from: string, votes: readonly Vote[]])[] = [];
  private voters: readonly string[] = [];
  private proposal: Vote | undefined;
  private ballot = 0;
  private highestSeenBallot = 0;
  /** The register's value when this node last led. */
  private cachedValue: unknown;

  constructor(
    private readonly init: InitCommand,
    private readonly bug: RegisterLeaderBug,
  ) {}

  propose(value: unknown, operation: Omit<ClientRequest, 'value'> = {}): Announced {
    this.waitingRequests.push({ value, ...operation });
    return this.request === undefined ? this.startNextRequest() : [];
  }

  fire(): Announced {
    return this.request === undefined ? [] : this.startBallot();
  }

  deliver(message: DriveReply, from: string): Announced {
    if (message.kind === 'nack')
      this.highestSeenBallot = Math.max(this.highestSeenBallot, Number(message.promised ?? 0));
    if (message.kind === 'nack' || message.ballot !== this.ballot || this.request === undefined)
      return [];
    if (message.kind === 'promise')
      return this.onPromise(from, message.votes as unknown as readonly Vote[]);
    if (this.bug === 'counts-twice' || !this.voters.includes(from))
      this.voters = [...this.voters, from];
    if (this.voters.length < this.quorumSize) return [];
    const { value } = this.proposal!;
    this.cachedValue = value;
    this.request = undefined;
    const [chosenMessage, nextMessages] = [
      { kind: 'chosen', value } as const,
      this.startNextRequest(),
    ];
    return [chosenMessage, ...(nextMessages as readonly never[])];
  }

  private get quorumSize(): number {
    return Math.floor(this.init.nodes.length / 2) + (this.bug === 'minority' ? 0 : 1);
  }

  private startNextRequest(): Announced {
    this.request = this.waitingRequests.shift();
    return this.request === undefined ? [] : this.startBallot();
  }

  private startBallot(): Announced {
    const leaders = this.init.leaders!;
    do this.highestSeenBallot++;
    while (leaders[(this.highestSeenBallot - 1) % leaders.length] !== this.init.node);
    this.ballot = this.highestSeenBallot;
    [this.promises, this.voters, this.proposal] = [[], [], undefined];
    return [{ kind: 'prepare', ballot: this.ballot }];
  }

  private onPromise(from: string, votes: readonly Vote[]): Announced {
    if (this.proposal !== undefined || this.promises.some(([sender]) => sender === from)) return [];
    this.promises = [...this.promises, [from, votes]];
    if (this.promises.length < this.quorumSize) return [];
    const reportedVotes = this.promises
      .flatMap(([, votes]) => votes)
      .sort((a, b) => b.ballot - a.ballot);
    const [adoptedVote] =
      this.bug === 'any-value'
        ? reportedVotes.slice(-1)
        : this.bug === 'heedless'
          ? []
          : reportedVotes;
    const currentValue =
      this.bug === 'cached-value' && this.cachedValue !== undefined
        ? this.cachedValue
        : (adoptedVote?.value ?? null);
    this.proposal = {
      ballot: this.ballot,
      value: applyRegisterRequest(this.request!, currentValue),
    };
    return [{ kind: 'accept', ...this.proposal }];
  }
}

export const registerLeader = (bug: RegisterLeaderBug): NodeModule => ({
  implementation: {
    name: bug === 'right' ? 'a leader of a register' : `a leader of a register: ${bug}`,
    language: 'TypeScript',
  },
  ...(bug !== 'plain' && { profiles: ['register'] }),
  createLeader: (init) => new RegisterLeader(init, bug),
});
