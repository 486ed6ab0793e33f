/**
 * The checker's state for one decision: the messages seen so far, with their senders and lines. An
 * acceptor's state is the one that the reference acceptor would have after sending the same
 * replies.
 */
import type { AcceptorState } from '../../../model/acceptor.js';
import { referenceParts } from '../../../model/acceptor.js';
import { allows } from '../../../model/guard.js';
import type { Foundation } from '../../../model/foundation.js';
import type { Grow, History } from '../../../model/history.js';
import { EMPTY_HISTORY, hasVote, highestPromise, sayGrowing } from '../../../model/history.js';
import type { Tally } from '../../../model/learner.js';
import type { AcceptorSet, Quorums } from '../../../model/quorum.js';
import { includesQuorum, quorumsIn, setOf } from '../../../model/quorum.js';
import { promiseReportsHighestVote } from '../../../model/rules/acceptor-rules.js';
import type { Cluster } from '../../../model/synod.js';
import type { Ballot, Reply, Value, Vote } from '../../../model/words.js';
import { sameVote } from '../../../model/words.js';
import type { Owner } from './node-facts.js';
import { NodeFacts } from './node-facts.js';
import type { Swallowed } from './swallowed.js';
import { NOTHING_SWALLOWED, withSwallowed } from './swallowed.js';

export interface AcceptorRecord {
  history: History;
  state: AcceptorState;
  /**
   * True between a logged crash and the restart. Used only where a crash may leave votes unlogged.
   */
  isDown: boolean;
  swallowed: Swallowed;
}

/**
 * The hidden promises that may justify a proposal, and the proposal's position among all proposals.
 */
export interface PlacedFoundation extends Foundation {
  /**
   * The acceptors whose promises the leader may have used: the quorum that it names, or else all.
   */
  readonly used: AcceptorSet;
  /** The number of proposals known to precede this one. */
  readonly proposed: number;
}

const higherVote = (a: Vote | null, b: Vote | null): Vote | null =>
  a === null || (b !== null && b.ballot > a.ballot) ? b : a;

/**
 * The state of one decision. Copies share their lists (copy-on-write): a list grows in place only
 * if this state created it and has not shared it since.
 */
export class CheckState {
  readonly acceptors: AcceptorRecord[];
  prepares: readonly Ballot[] = [];
  owners: readonly Owner[] = [];
  /**
   * Ballots that a restarted leader prepared again after proposing in them. It may have forgotten
   * its proposal.
   */
  begunAgain: readonly Ballot[] = [];
  private highestOwned: Ballot = 0;
  accepts: readonly Vote[] = [];
  /**
   * The proposals sent after some acceptor had promised a higher ballot, each with those acceptors.
   */
  late: readonly Tally[] = [];
  /** One entry for each proposal that unlogged promises must justify. */
  foundations: readonly PlacedFoundation[] = [];
  decidedBy: readonly { readonly node: string; readonly value: Value }[] = [];
  /**
   * Each vote with its voters. Maintained incrementally, because the model would recompute it for
   * every event.
   */
  tallies: readonly Tally[] = [];
  /** The values chosen so far. `chosenOrDecided` adds the values that nodes have decided. */
  chosen: readonly Value[] = [];
  settled: readonly Value[] = [];
  /** The values that clients requested. Appended in place, because there may be many. */
  readonly proposed: Value[] = [];
  /** The lists that no other state or caller references. */
  private unshared = new WeakSet<readonly unknown[]>();

  /**
   * `lines` maps each message's key to the line where it first appears. Pass null if line numbers
   * are not needed.
   */
  constructor(
    readonly quorums: Quorums,
    readonly nodes = new NodeFacts(),
    private readonly lines: Map<string, number> | null = new Map(),
    source?: CheckState,
  ) {
    this.acceptors = [];
    for (let acceptor = 0; acceptor < quorums.acceptors; acceptor++) {
      const existing = source?.acceptors[acceptor];
      this.acceptors.push(
        existing === undefined
          ? {
              history: EMPTY_HISTORY,
              state: referenceParts.initial,
              isDown: false,
              swallowed: NOTHING_SWALLOWED,
            }
          : { ...existing },
      );
    }
    if (source === undefined) return;
    this.prepares = source.prepares;
    this.owners = source.owners;
    this.highestOwned = source.highestOwned;
    this.begunAgain = source.begunAgain;
    this.accepts = source.accepts;
    this.late = source.late;
    this.foundations = source.foundations;
    this.decidedBy = source.decidedBy;
    this.tallies = source.tallies;
    this.chosen = source.chosen;
    this.settled = source.settled;
    this.proposed.push(...source.proposed);
  }

  /**
   * Returns an independent copy without line numbers. Other quorums may be passed only while
   * `dependsOnQuorums` is false.
   */
  copy(quorums = this.quorums, nodes = this.nodes): CheckState {
    this.share();
    return new CheckState(quorums, nodes, null, this);
  }

  /**
   * Returns a copy with renumbered ballots. `renumber` must preserve their order and map 0 and
   * Infinity to themselves. `nodes` belongs to the trace that the copy will be used in.
   */
  renamed(renumber: (ballot: Ballot) => Ballot, nodes = this.nodes): CheckState {
    const state = this.copy(this.quorums, nodes);
    const renumberItem = <T extends { readonly ballot: Ballot }>(item: T): T => ({
      ...item,
      ballot: renumber(item.ballot),
    });
    const renumberVote = (vote: Vote | null): Vote | null => vote && renumberItem(vote);
    for (const record of state.acceptors) {
      const {
        history: { promises, votes, nacks },
        state: { promised, vote },
        swallowed,
      } = record;
      record.history = {
        promises: promises.map((promise) => ({
          ...renumberItem(promise),
          vote: renumberVote(promise.vote),
        })),
        votes: votes.map(renumberItem),
        nacks: nacks.map(renumber),
      };
      record.state = { promised: renumber(promised), vote: renumberVote(vote) };
      record.swallowed = {
        votes: swallowed.votes.map(renumberItem),
        upTo: renumber(swallowed.upTo),
      };
    }
    const tally = ({ vote, voters }: Tally): Tally => ({ vote: renumberItem(vote), voters });
    state.prepares = this.prepares.map(renumber);
    state.owners = this.owners.map(renumberItem);
    state.highestOwned = Math.max(0, ...state.owners.map(({ ballot }) => ballot));
    state.begunAgain = this.begunAgain.map(renumber);
    state.accepts = this.accepts.map(renumberItem);
    state.late = this.late.map(tally);
    state.foundations = this.foundations.map((foundation) => ({
      ...foundation,
      vote: renumberItem(foundation.vote),
      ways: foundation.ways.map((way) => ({ ...way, highest: renumber(way.highest) })),
    }));
    state.tallies = this.tallies.map(tally);
    return state;
  }

  private share(): void {
    this.unshared = new WeakSet();
  }

  private readonly grow: Grow = (list, item) => {
    if (this.unshared.has(list)) {
      (list as unknown[]).push(item);
      return list;
    }
    const extendedList = list.concat([item]);
    this.unshared.add(extendedList);
    return extendedList;
  };

  /** The total length of the state's main lists, as an estimate of its size. */
  get weight(): number {
    const { prepares, owners, accepts, proposed } = this;
    return this.acceptors.reduce(
      (sum, { history: { promises, votes } }) => sum + promises.length + votes.length,
      prepares.length + owners.length + accepts.length + proposed.length,
    );
  }

  /**
   * True once something was proposed, voted for or decided, after which the quorums cannot be
   * replaced.
   */
  get isUsed(): boolean {
    return this.accepts.length + this.tallies.length + this.decidedBy.length > 0;
  }

  /**
   * Returns a key that is equal for states that treat all future events alike. `idOf` must return
   * equal ids for equal lists; it keeps long lists out of the key.
   */
  identity(idOf: (list: readonly unknown[]) => number): string {
    this.share();
    const decided = [...this.decidedBy].sort((a, b) => (a.node < b.node ? -1 : 1));
    const tallies = [...this.tallies].sort(
      (a, b) => a.vote.ballot - b.vote.ballot || a.vote.value - b.vote.value,
    );
    const acceptors = this.acceptors.map(
      ({ history: { promises, votes, ...otherHistory }, ...existing }) => [
        idOf(promises),
        idOf(votes),
        otherHistory,
        existing,
      ],
    );
    return JSON.stringify([
      idOf(this.quorums.phase1),
      idOf(this.quorums.phase2),
      acceptors,
      idOf(this.prepares),
      idOf(this.owners),
      idOf(this.accepts),
      this.late,
      this.foundations,
      decided,
      tallies,
      this.chosen,
      this.settled,
      idOf(this.proposed),
    ]);
  }

  get decided(): Value[] {
    return this.decidedBy.map(({ value }) => value);
  }

  /** The state as a cluster of the model. */
  get cluster(): Cluster {
    this.share();
    return {
      prepares: [...this.prepares].sort((a, b) => a - b),
      accepts: [...this.accepts].sort((a, b) => a.ballot - b.ballot || a.value - b.value),
      acceptors: this.acceptors.map(({ state, history }) => ({ state, history })),
    };
  }

  /**
   * Records an acceptor's reply, valid or not. A promise or vote in a lower ballot never lowers the
   * acceptor's state, except that a false report replaces its vote.
   */
  hear(acceptor: number, reply: Reply, line: number): void {
    const record = this.acceptors[acceptor]!;
    const { state, history } = record;
    if (reply.kind === 'promise') {
      const isReportCorrect = allows(promiseReportsHighestVote, { history, promise: reply });
      record.state = {
        promised: Math.max(state.promised, reply.ballot),
        vote: isReportCorrect ? higherVote(state.vote, reply.vote) : reply.vote,
      };
    }
    if (reply.kind === 'accepted' && !hasVote(history, reply)) {
      record.state = {
        promised: Math.max(state.promised, reply.ballot),
        vote: higherVote(state.vote, { ballot: reply.ballot, value: reply.value }),
      };
      this.count(acceptor, reply);
    }
    record.history = sayGrowing(this.grow, history, reply);
    this.note(line, reply.kind, acceptor, reply.ballot);
  }

  private count(acceptor: number, { ballot, value }: Vote): void {
    const index = findTallyIndex(this.tallies, { ballot, value });
    const existing = this.tallies[index];
    const tally = {
      vote: existing?.vote ?? { ballot, value },
      voters: (existing?.voters ?? 0) | (1 << acceptor),
    };
    if (existing === undefined) this.tallies = this.grow(this.tallies, tally);
    else {
      if (!this.unshared.has(this.tallies)) this.unshared.add((this.tallies = [...this.tallies]));
      (this.tallies as Tally[])[index] = tally;
    }
    if (
      this.chosen.includes(value) ||
      !includesQuorum(quorumsIn(this.quorums, ballot).phase2, tally.voters)
    )
      return;
    this.chosen = [...this.chosen, value];
    this.settle(value);
  }

  private settle(value: Value): void {
    if (!this.settled.includes(value)) this.settled = [...this.settled, value];
  }

  decide(node: string, value: Value, line: number): void {
    if (this.decisionOf(node) === undefined) {
      this.decidedBy = [...this.decidedBy, { node, value }];
      this.settle(value);
    }
    this.note(line, 'decided', node);
  }

  /** Returns the first value that the node decided. */
  decisionOf(node: string): Value | undefined {
    for (const decision of this.decidedBy) if (decision.node === node) return decision.value;
    return undefined;
  }

  /**
   * Returns true if the acceptor had already promised a higher ballot when this vote's proposal was
   * sent.
   */
  cameLate(acceptor: number, vote: Vote): boolean {
    return this.late.some(
      (tally) => sameVote(tally.vote, vote) && (tally.voters & (1 << acceptor)) !== 0,
    );
  }

  /**
   * Records a crash of the acceptor. `areProposalsKnown` is true if `accepts` holds every proposal
   * so far.
   */
  crash(acceptor: number, areProposalsKnown: boolean): void {
    const record = this.acceptors[acceptor]!;
    record.swallowed = withSwallowed(record, this.accepts, areProposalsKnown);
    record.isDown = true;
  }

  /**
   * Records a restart. If the recovered vote is logged, the crash cannot have hidden a higher one.
   */
  comeBack(acceptor: number, highest: Vote | null | undefined): void {
    const record = this.acceptors[acceptor]!;
    record.isDown = false;
    if (highest === undefined) return;
    const highestBallot = highest?.ballot ?? 0;
    record.swallowed = {
      votes: record.swallowed.votes.filter(({ ballot }) => ballot <= highestBallot),
      upTo: Math.min(record.swallowed.upTo, highestBallot),
    };
  }

  open(ballot: Ballot): void {
    if (this.prepares.at(-1) !== ballot && !this.prepares.includes(ballot))
      this.prepares = this.grow(this.prepares, ballot);
  }

  propose(vote: Vote, line: number): void {
    if (!this.accepts.some((existing) => sameVote(existing, vote))) {
      this.accepts = this.grow(this.accepts, vote);
      const voters = setOf(
        this.acceptors.flatMap(({ history }, acceptor) =>
          highestPromise(history) > vote.ballot ? [acceptor] : [],
        ),
      );
      if (voters !== 0) this.late = [...this.late, { vote, voters }];
    }
    this.note(line, 'accept', vote.ballot, vote.value);
  }

  /**
   * Records the ballot's owner, which is the first node to use it. If that node has restarted, its
   * new incarnation takes over.
   */
  own(ballot: Ballot, { node, at }: Omit<Owner, 'ballot'>, line: number): void {
    const existing = this.ownerOf(ballot);
    if (existing === undefined) this.owners = this.grow(this.owners, { ballot, node, at });
    else if (existing.at === at && existing.node !== node)
      this.owners = this.owners.map((owner) => (owner === existing ? { ballot, node, at } : owner));
    this.highestOwned = Math.max(this.highestOwned, ballot);
    this.note(line, 'owner', ballot);
  }

  /** Records a promise that omits this slot because the slot is below the acceptor's floor. */
  passOver(acceptor: number, ballot: Ballot, line: number): void {
    this.note(line, 'floor', acceptor, ballot);
  }

  beginAgain(ballot: Ballot): void {
    this.begunAgain = [...this.begunAgain, ballot];
  }

  ownerOf(ballot: Ballot): Owner | undefined {
    if (ballot > this.highestOwned) return undefined;
    for (let index = this.owners.length - 1; index >= 0; index--)
      if (this.owners[index]!.ballot === ballot) return this.owners[index];
    return undefined;
  }

  private note(line: number, kind: string, owner: string | number, detail?: number): void {
    if (this.lines === null) return;
    const key = messageKey(kind, owner, detail);
    if (!this.lines.has(key)) this.lines.set(key, line);
  }

  /**
   * Returns the line at which a message was first logged. `owner` and `detail` are the acceptor and
   * ballot of a reply, or the ballot and value of a proposal; `owner` alone is the ballot of an
   * ownership or the node of a decision.
   */
  lineOf(
    kind: 'promise' | 'floor' | 'accepted' | 'accept' | 'owner' | 'decided',
    owner: string | number,
    detail?: number,
  ): number | undefined {
    return this.lines?.get(messageKey(kind, owner, detail));
  }
}

/**
 * Returns the index of the vote's tally, or -1. Searches backwards, because most votes are for the
 * latest proposal.
 */
function findTallyIndex(tallies: readonly Tally[], { ballot, value }: Vote): number {
  let index = tallies.length - 1;
  while (
    index >= 0 &&
    (tallies[index]!.vote.ballot !== ballot || tallies[index]!.vote.value !== value)
  )
    index--;
  return index;
}

const messageKey = (kind: string, owner: string | number, detail?: number): string =>
  `${kind} ${owner} ${detail ?? ''}`;
