/**
 * What a checker knows after some lines of a trace: what was said, by whom and in which line. Acceptors are taken at
 * their word: a state is what the reference would have if it had said the same.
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
  /** Since a crash that was logged; asked for only where a crash may have swallowed votes. */
  isDown: boolean;
  swallowed: Swallowed;
}

/** What a proposal was founded on. */
export interface PlacedFoundation extends Foundation {
  /** The acceptors whose promises the leader can have used, as far as it says. */
  readonly used: AcceptorSet;
  /** How many proposals are known to have been made before. */
  readonly proposed: number;
}

const higher = (one: Vote | null, other: Vote | null): Vote | null =>
  one === null || (other !== null && other.ballot > one.ballot) ? other : one;

/** Copies of a state share its lists: a list is replaced when it grows, unless this state made it and nobody else has seen it. */
export class CheckState {
  readonly acceptors: AcceptorRecord[];
  prepares: readonly Ballot[] = [];
  owners: readonly Owner[] = [];
  /** Ballots that a leader began again when it came back, though it had proposed in them: it does not know what. */
  begunAgain: readonly Ballot[] = [];
  private highestOwned: Ballot = 0;
  accepts: readonly Vote[] = [];
  /** Of these, the ones that were sent after a promise of a higher ballot, with the acceptors that had given it. */
  late: readonly Tally[] = [];
  /** Of proposals that promises which are not in the log must have allowed. */
  foundations: readonly PlacedFoundation[] = [];
  decidedBy: readonly { readonly node: string; readonly value: Value }[] = [];
  /** The votes cast, each with its voters, kept up as votes are heard: what the model would find again and again. */
  tallies: readonly Tally[] = [];
  /** The values chosen so far; and these with those decided. */
  chosen: readonly Value[] = [];
  settled: readonly Value[] = [];
  /** Grows: there may be many. */
  readonly proposed: Value[] = [];
  /** Lists that nobody else has. */
  private unshared = new WeakSet<readonly unknown[]>();

  /** `lines`: where something was said first, by what was said as text; null if nobody is going to ask. */
  constructor(
    readonly quorums: Quorums,
    readonly nodes = new NodeFacts(),
    private readonly lines: Map<string, number> | null = new Map(),
    from?: CheckState,
  ) {
    this.acceptors = [];
    for (let acceptor = 0; acceptor < quorums.acceptors; acceptor++) {
      const known = from?.acceptors[acceptor];
      this.acceptors.push(
        known === undefined
          ? {
              history: EMPTY_HISTORY,
              state: referenceParts.initial,
              isDown: false,
              swallowed: NOTHING_SWALLOWED,
            }
          : { ...known },
      );
    }
    if (from === undefined) return;
    this.prepares = from.prepares;
    this.owners = from.owners;
    this.highestOwned = from.highestOwned;
    this.begunAgain = from.begunAgain;
    this.accepts = from.accepts;
    this.late = from.late;
    this.foundations = from.foundations;
    this.decidedBy = from.decidedBy;
    this.tallies = from.tallies;
    this.chosen = from.chosen;
    this.settled = from.settled;
    this.proposed.push(...from.proposed);
  }

  /** The same for those who are going to change it, without lines. With other quorums, only if it is not used. */
  copy(quorums = this.quorums, nodes = this.nodes): CheckState {
    this.share();
    return new CheckState(quorums, nodes, null, this);
  }

  /** The same for those who are going to change it, with other numbers for its ballots: `to` keeps their order, and 0 and Infinity as they are. `nodes`: of the log that it is in now. */
  renamed(to: (ballot: Ballot) => Ballot, nodes = this.nodes): CheckState {
    const state = this.copy(this.quorums, nodes);
    const named = <T extends { readonly ballot: Ballot }>(item: T): T => ({
      ...item,
      ballot: to(item.ballot),
    });
    const namedVote = (vote: Vote | null): Vote | null => vote && named(vote);
    for (const record of state.acceptors) {
      const {
        history: { promises, votes, nacks },
        state: { promised, vote },
        swallowed,
      } = record;
      record.history = {
        promises: promises.map((promise) => ({ ...named(promise), vote: namedVote(promise.vote) })),
        votes: votes.map(named),
        nacks: nacks.map(to),
      };
      record.state = { promised: to(promised), vote: namedVote(vote) };
      record.swallowed = { votes: swallowed.votes.map(named), upTo: to(swallowed.upTo) };
    }
    const tally = ({ vote, voters }: Tally): Tally => ({ vote: named(vote), voters });
    state.prepares = this.prepares.map(to);
    state.owners = this.owners.map(named);
    state.highestOwned = Math.max(0, ...state.owners.map(({ ballot }) => ballot));
    state.begunAgain = this.begunAgain.map(to);
    state.accepts = this.accepts.map(named);
    state.late = this.late.map(tally);
    state.foundations = this.foundations.map((foundation) => ({
      ...foundation,
      vote: named(foundation.vote),
      ways: foundation.ways.map((way) => ({ ...way, highest: to(way.highest) })),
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
    const longer = list.concat([item]);
    this.unshared.add(longer);
    return longer;
  };

  /** How long its lists are, all together. */
  get weight(): number {
    const { prepares, owners, accepts, proposed } = this;
    return this.acceptors.reduce(
      (sum, { history: { promises, votes } }) => sum + promises.length + votes.length,
      prepares.length + owners.length + accepts.length + proposed.length,
    );
  }

  /** Something was proposed, voted for or decided: quorums mattered. */
  get isUsed(): boolean {
    return this.accepts.length + this.tallies.length + this.decidedBy.length > 0;
  }

  /** All that matters for what may come, as text: states with the same text are the same. `idOf`: equal for equal lists; they may be long. */
  identity(idOf: (list: readonly unknown[]) => number): string {
    this.share();
    const decided = [...this.decidedBy].sort((one, other) => (one.node < other.node ? -1 : 1));
    const tallies = [...this.tallies].sort(
      (one, other) => one.vote.ballot - other.vote.ballot || one.vote.value - other.vote.value,
    );
    const acceptors = this.acceptors.map(({ history: { promises, votes, ...said }, ...known }) => [
      idOf(promises),
      idOf(votes),
      said,
      known,
    ]);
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

  /** The state of the cluster as the model sees it. */
  get cluster(): Cluster {
    this.share();
    return {
      prepares: [...this.prepares].sort((one, other) => one - other),
      accepts: [...this.accepts].sort(
        (one, other) => one.ballot - other.ballot || one.value - other.value,
      ),
      acceptors: this.acceptors.map(({ state, history }) => ({ state, history })),
    };
  }

  /**
   * The acceptor said this, so it is so. Its state is what it must remember to speak so truthfully: a promise or a vote
   * below an earlier one takes nothing back, unless it says itself that the vote is gone.
   */
  hear(acceptor: number, reply: Reply, line: number): void {
    const record = this.acceptors[acceptor]!;
    const { state, history } = record;
    if (reply.kind === 'promise') {
      const isTrue = allows(promiseReportsHighestVote, { history, promise: reply });
      record.state = {
        promised: Math.max(state.promised, reply.ballot),
        vote: isTrue ? higher(state.vote, reply.vote) : reply.vote,
      };
    }
    if (reply.kind === 'accepted' && !hasVote(history, reply)) {
      record.state = {
        promised: Math.max(state.promised, reply.ballot),
        vote: higher(state.vote, { ballot: reply.ballot, value: reply.value }),
      };
      this.count(acceptor, reply);
    }
    record.history = sayGrowing(this.grow, history, reply);
    this.note(line, reply.kind, acceptor, reply.ballot);
  }

  private count(acceptor: number, { ballot, value }: Vote): void {
    const at = placeOfVote(this.tallies, { ballot, value });
    const known = this.tallies[at];
    const tally = {
      vote: known?.vote ?? { ballot, value },
      voters: (known?.voters ?? 0) | (1 << acceptor),
    };
    if (known === undefined) this.tallies = this.grow(this.tallies, tally);
    else {
      if (!this.unshared.has(this.tallies)) this.unshared.add((this.tallies = [...this.tallies]));
      (this.tallies as Tally[])[at] = tally;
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

  /** What this node decided first. */
  decisionOf(node: string): Value | undefined {
    for (const decision of this.decidedBy) if (decision.node === node) return decision.value;
    return undefined;
  }

  /** When this was proposed, the acceptor had promised a higher ballot. */
  cameLate(acceptor: number, vote: Vote): boolean {
    return this.late.some(
      (each) => sameVote(each.vote, vote) && (each.voters & (1 << acceptor)) !== 0,
    );
  }

  /** The acceptor stops. `knowsProposals`: nothing else was proposed than is known. */
  crash(acceptor: number, knowsProposals: boolean): void {
    const record = this.acceptors[acceptor]!;
    record.swallowed = withSwallowed(record, this.accepts, knowsProposals);
    record.isDown = true;
  }

  /** It came back; with this highest vote, if it says so: then nothing above was swallowed. */
  comeBack(acceptor: number, highest: Vote | null | undefined): void {
    const record = this.acceptors[acceptor]!;
    record.isDown = false;
    if (highest === undefined) return;
    const top = highest?.ballot ?? 0;
    record.swallowed = {
      votes: record.swallowed.votes.filter(({ ballot }) => ballot <= top),
      upTo: Math.min(record.swallowed.upTo, top),
    };
  }

  open(ballot: Ballot): void {
    if (this.prepares.at(-1) !== ballot && !this.prepares.includes(ballot))
      this.prepares = this.grow(this.prepares, ballot);
  }

  propose(vote: Vote, line: number): void {
    if (!this.accepts.some((known) => sameVote(known, vote))) {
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

  /** Whoever began the ballot has it; a node that came back and remembers it goes on as the one that it is now. */
  own(ballot: Ballot, { node, at }: Omit<Owner, 'ballot'>, line: number): void {
    const known = this.ownerOf(ballot);
    if (known === undefined) this.owners = this.grow(this.owners, { ballot, node, at });
    else if (known.at === at && known.node !== node)
      this.owners = this.owners.map((owner) => (owner === known ? { ballot, node, at } : owner));
    this.highestOwned = Math.max(this.highestOwned, ballot);
    this.note(line, 'owner', ballot);
  }

  /** The acceptor promised the ballot, and said nothing of this decision. */
  passOver(acceptor: number, ballot: Ballot, line: number): void {
    this.note(line, 'floor', acceptor, ballot);
  }

  beginAgain(ballot: Ballot): void {
    this.begunAgain = [...this.begunAgain, ballot];
  }

  ownerOf(ballot: Ballot): Owner | undefined {
    if (ballot > this.highestOwned) return undefined;
    for (let at = this.owners.length - 1; at >= 0; at--)
      if (this.owners[at]!.ballot === ballot) return this.owners[at];
    return undefined;
  }

  private note(line: number, what: string, who: string | number, which?: number): void {
    if (this.lines === null) return;
    const key = keyOf(what, who, which);
    if (!this.lines.has(key)) this.lines.set(key, line);
  }

  /** The line in which this was first said, if it was. */
  lineOf(
    what: 'promise' | 'floor' | 'accepted' | 'accept' | 'owner' | 'decided',
    who: string | number,
    which?: number,
  ): number | undefined {
    return this.lines?.get(keyOf(what, who, which));
  }
}

/** From the end: most votes are for what was proposed last. */
function placeOfVote(tallies: readonly Tally[], { ballot, value }: Vote): number {
  let at = tallies.length - 1;
  while (at >= 0 && (tallies[at]!.vote.ballot !== ballot || tallies[at]!.vote.value !== value))
    at--;
  return at;
}

const keyOf = (what: string, who: string | number, which?: number): string =>
  `${what} ${who} ${which ?? ''}`;
