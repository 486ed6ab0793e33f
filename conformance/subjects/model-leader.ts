/**
 * Exposes a leader from the Paxos model, correct or mutant, as an implementation under test. Tests
 * use it to verify that the leader test suite detects the known bugs.
 */

import { type History, EMPTY_HISTORY, addReply } from '../../model/history.js';
import { type Leader, proposable, referenceLeader, reportedVotes } from '../../model/leader.js';
import { type MessageHistory, referenceLearner } from '../../model/learner.js';
import { type Quorums, majorities } from '../../model/quorum.js';
import type { Ballot, Reply, Value, Vote } from '../../model/types.js';
import {
  type StateStore,
  createMemoryStore,
} from '../../src/drive/adapter/module/model-acceptor.js';
import type { Announced, LocalLeader, NodeModule } from '../../src/drive/adapter/module/module.js';
import { BallotNumbering, LEADER_IDS } from '../../src/drive/leader-learner/scenario/ballots.js';
import { ValueTable } from '../../src/drive/leader-learner/scenario/values.js';
import type {
  BallotToken,
  DriveAnnouncement,
  DriveReply,
  InitCommand,
} from '../../src/trace/wire/wire.js';

export interface ModelLeaderOptions {
  readonly name?: string;
  readonly store?: StateStore;
  readonly ballotKind?: 'integer' | 'pair';
  readonly leader?: Leader;
  readonly quorums?: (acceptors: number) => Quorums;
  /**
   * Returns the values that the leader considers chosen, given all messages that it sent and
   * received.
   */
  readonly learner?: (messages: MessageHistory) => readonly Value[];
  /** If true, the leader starts again from its first ballot after a restart. */
  readonly forgetsBallot?: boolean;
}

/** The state that survives a restart: the highest ballot used. */
interface DurableState {
  readonly ballot: Ballot;
}

/** The values x, y and z. A leader also considers any further value that it has seen. */
const NAMED_VALUE_COUNT = 3;

const majoritiesBySize = new Map([3, 4, 5].map((acceptors) => [acceptors, majorities(acceptors)]));

export function modelLeader(options: ModelLeaderOptions = {}): NodeModule {
  const store = options.store ?? createMemoryStore();
  return {
    implementation: { name: options.name ?? 'a leader of the model', language: 'TypeScript' },
    capabilities: { restart: true, crash: true, timers: true },
    ballots: { kind: options.ballotKind ?? 'integer' },
    disks: options.store === undefined ? 'names' : 'folders',
    createLeader: (init) => new ModelLeader(init, options, store),
  };
}

class ModelLeader implements LocalLeader {
  private readonly ballots: BallotNumbering;
  private readonly values = new ValueTable();
  private readonly leader: Leader;
  private readonly quorums: Quorums;
  private histories: readonly History[];
  private clientValue: Value | undefined;
  private ballot: Ballot = 0;
  private highestSeenBallot: Ballot = 0;
  private accepts: readonly Vote[] = [];
  private announcedValues: readonly Value[] = [];

  constructor(
    private readonly init: InitCommand,
    private readonly options: ModelLeaderOptions,
    private readonly store: StateStore,
  ) {
    this.ballots = new BallotNumbering(init.ballots.kind === 'pair' ? 'pair' : 'integer');
    this.leader = options.leader ?? referenceLeader;
    this.quorums =
      options.quorums?.(init.nodes.length) ??
      majoritiesBySize.get(init.nodes.length) ??
      majorities(init.nodes.length);
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
    const durableState = store.load(init.dir) as DurableState | undefined;
    if (durableState !== undefined && options.forgetsBallot !== true)
      this.highestSeenBallot = durableState.ballot;
  }

  propose(value: unknown): Announced {
    if (this.clientValue !== undefined) return { skip: { reason: 'it has a value to propose' } };
    this.clientValue = this.values.indexOf(value);
    return this.startBallot();
  }

  fire(): Announced {
    return this.clientValue === undefined ? [] : this.startBallot();
  }

  deliver(message: DriveReply, from: string): Announced {
    const acceptor = this.init.nodes.indexOf(from);
    if (
      message.kind === 'nack' &&
      message.promised !== undefined &&
      !(Array.isArray(message.promised) && message.promised.length === 0)
    ) {
      this.highestSeenBallot = Math.max(
        this.highestSeenBallot,
        this.ballots.rankOf(message.promised),
      );
    }
    this.histories = this.histories.map((history, index) =>
      index === acceptor ? addReply(history, this.toModelReply(message)) : history,
    );
    return [...this.proposeIfAllowed(), ...this.announceDecisions()];
  }

  /** Starts a ballot that this leader owns, above all ballots that it has seen. */
  private startBallot(): DriveAnnouncement[] {
    let ballot = Math.max(this.highestSeenBallot + 1, this.ballots.firstRivalRank);
    while (this.ballots.ownerOf(ballot) !== this.init.node) ballot++;
    this.ballot = this.highestSeenBallot = ballot;
    this.store.save(this.init.dir, { ballot } satisfies DurableState);
    return [
      { kind: 'prepare', ballot: this.ballots.toWireBallot(ballot) },
      ...this.proposeIfAllowed(),
    ];
  }

  /**
   * Sends a proposal if the model's leader rule allows one and this ballot has none yet. It
   * proposes the client's value if that is allowed, and otherwise the first allowed value.
   */
  private proposeIfAllowed(): DriveAnnouncement[] {
    const { clientValue } = this;
    const ballot = this.ballot - LEADER_IDS.length;
    if (clientValue === undefined || this.accepts.some((vote) => vote.ballot === ballot)) return [];
    const context = {
      ballot,
      opened: true,
      proposed: [],
      heard: this.histories.map((history) => this.leader.hears(history, ballot)),
      quorums: this.quorums,
    };
    const reportedValues = reportedVotes(context.heard.flat()).map(({ value }) => value);
    const valueCount = Math.max(NAMED_VALUE_COUNT - 1, clientValue, ...reportedValues) + 1;
    const allowedValues = proposable(this.leader, context, valueCount);
    const value = allowedValues.includes(clientValue) ? clientValue : allowedValues[0];
    if (value === undefined) return [];
    this.accepts = [...this.accepts, { ballot, value }];
    return [
      {
        kind: 'accept',
        ballot: this.ballots.toWireBallot(this.ballot),
        value: this.values.toWireValue(value),
      },
    ];
  }

  private announceDecisions(): DriveAnnouncement[] {
    const messages: MessageHistory = {
      accepts: this.accepts,
      histories: this.histories,
      quorums: this.quorums,
    };
    const newlyChosenValues = (this.options.learner ?? referenceLearner)(messages).filter(
      (value) => !this.announcedValues.includes(value),
    );
    this.announcedValues = [...this.announcedValues, ...newlyChosenValues];
    return newlyChosenValues.map((value) => ({
      kind: 'chosen',
      value: this.values.toWireValue(value),
    }));
  }

  /**
   * Converts a ballot from its message format to the model's numbering, in which the lowest ballot
   * that any leader owns is 1.
   */
  private rankOf(token: BallotToken): Ballot {
    return this.ballots.rankOf(token) - LEADER_IDS.length;
  }

  private toModelReply(message: DriveReply): Reply {
    const ballot = this.rankOf(message.ballot);
    switch (message.kind) {
      case 'promise': {
        const [vote] = message.votes;
        return {
          kind: 'promise',
          ballot,
          vote:
            vote === undefined
              ? null
              : { ballot: this.rankOf(vote.ballot), value: this.values.indexOf(vote.value) },
        };
      }
      case 'accepted':
        return { kind: 'accepted', ballot, value: this.values.indexOf(message.value) };
      case 'nack':
        return { kind: 'nack', ballot, of: message.of };
    }
  }
}
