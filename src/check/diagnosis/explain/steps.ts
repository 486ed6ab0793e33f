/**
 * The steps of a run that could have left a log: those in it, and those assumed besides. Whatever is assumed requires some steps
 * before others, and excludes some; nothing else. So a run exists exactly if what is assumed suffices for every line and
 * its requirements have no cycle:
 * - A vote comes after its proposal, and before the lines that speak of it.
 * - A promise of b that reports r excludes all votes of its acceptor between r and b (before it they would be left out, after it
 *   they are forbidden), and comes after its other votes below b, and after the one it reports. Votes from b on are free.
 * - A proposal comes after promises of a quorum that allow it. One that is not in the log is given for a proposal, just before it,
 *   for any earlier it would only forbid more.
 * - A decision comes after votes of a quorum; what an acceptor claims after a restart, after the promises and votes that it
 *   covers, and before all higher ones.
 */
import { forbids, rulesOut } from '../../../../model/rules/hidden-rules.js';
import type { Ballot, Value, Vote } from '../../../../model/words.js';
import type { Blame } from './partial-order.js';
import { NOBODY, StepOrder } from './partial-order.js';
import type { Facts, KnownVote } from './facts.js';
import type { AcceptorSet } from '../../../../model/quorum.js';

/** What a line, or another assumption, still needs. `decision`: the one that made it necessary. */
export type Need =
  | {
      readonly kind: 'cast';
      readonly decision: number;
      readonly ballot: Ballot;
      readonly acceptor: number;
      readonly vote: KnownVote;
      readonly stop: number;
    }
  | {
      readonly kind: 'decide';
      readonly decision: number;
      readonly ballot: 0;
      readonly at: number;
      readonly value: Value;
      readonly named: Ballot | undefined;
      readonly counted: AcceptorSet | undefined;
    }
  | {
      readonly kind: 'found';
      readonly decision: number;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly step: number;
      readonly used: AcceptorSet;
    };

export type Founding = Extract<Need, { kind: 'found' }>;

const TURN: Readonly<Record<Need['kind'], number>> = { cast: 0, decide: 1, found: 2 };
const placeOf = (need: Need): number =>
  need.kind === 'cast' ? need.acceptor : need.kind === 'decide' ? need.at : need.step;
const inTurn = (one: Need, other: Need): number =>
  TURN[one.kind] - TURN[other.kind] ||
  other.decision - one.decision ||
  one.ballot - other.ballot ||
  placeOf(one) - placeOf(other);

/** A promise that is not in the log, just before this step. It reports no vote above `highest`. */
interface HiddenPromise {
  readonly ballot: Ballot;
  readonly highest: Ballot;
  readonly step: number;
  readonly decision: number;
}

interface Assumed {
  readonly step: number;
  readonly decision: number;
}

/** Room for hidden steps between two lines. */
const SPAN = 2 ** 20;

export class Steps {
  readonly order = new StepOrder();
  /** The steps of the lines. */
  readonly lines: readonly number[];
  readonly values = new Map<Ballot, { readonly value: Value; readonly decision: number }>();
  readonly proposals = new Map<Ballot, number>();
  readonly votes: readonly Map<Ballot, Assumed & Vote>[];
  readonly promises: readonly HiddenPromise[][];
  readonly chosen: (Vote & { readonly decision: number })[] = [];
  /** Of the lines, in the order in which they are met; and of what is assumed. */
  private readonly ofLines: Need[] = [];
  private met = 0;
  private readonly ofOthers = new Set<Need>();
  /** Why no assumption helps. */
  contradiction: Blame | null = null;
  private readonly undoing: (() => void)[] = [];
  private readonly used = new Map<number, number>();
  private readonly everybody: AcceptorSet;

  /** `lowest`: the ballot that may do without phase 1. */
  constructor(
    readonly facts: Facts,
    private readonly lowest: Ballot,
  ) {
    this.lines = facts.lines.map((_, at) => this.order.add((at + 1) * SPAN));
    this.everybody = (1 << facts.acceptors.length) - 1;
    this.votes = facts.acceptors.map(() => new Map());
    this.promises = facts.acceptors.map(() => []);
    facts
      .before()
      .forEach((earlier, at) =>
        earlier.forEach((place) =>
          this.insist(this.order.require(this.lines[place]!, this.lines[at]!, 0)),
        ),
      );
    this.readProposals();
    facts.acceptors.forEach(({ votes }, acceptor) =>
      votes.forEach((vote) => this.readVote(acceptor, vote)),
    );
    for (const { at, value, ballot, counted } of facts.decisions)
      this.ofLines.push({
        kind: 'decide',
        decision: 0,
        ballot: 0,
        at,
        value,
        named: ballot,
        counted,
      });
    this.ofLines.sort(inTurn);
  }

  private insist(blame: Blame | null): void {
    this.contradiction ??= blame;
  }

  /** A step just before this line. */
  private stepBefore(at: number): number {
    const place = (this.used.get(at) ?? 0) + 1;
    this.used.set(at, place);
    return this.order.add(at * SPAN + place);
  }

  private readProposals(): void {
    const { proposals, acceptors, hides, decisions } = this.facts;
    const first = new Map<Ballot, Vote & { at: number; used?: AcceptorSet | undefined }>();
    const votes = acceptors.flatMap((own) =>
      [...own.votes.values()].map(({ spoken: at, ballot, value }) => ({ ballot, value, at })),
    );
    const named = hides.proposals
      ? [...proposals, ...votes].sort((one, other) => one.at - other.at)
      : proposals;
    for (const each of named) if (!first.has(each.ballot)) first.set(each.ballot, each);
    for (const vote of [
      ...named,
      ...votes,
      ...decisions.flatMap(({ ballot, value }) =>
        ballot === undefined ? [] : [{ ballot, value }],
      ),
    ])
      this.insist(this.setValue(vote, 0));
    for (const { ballot, value, at, used } of first.values()) {
      const step = hides.proposals ? this.stepBefore(at) : this.lines[at]!;
      this.proposals.set(ballot, step);
      if (hides.proposals || used === undefined)
        this.found({ ballot, value }, step, this.everybody, 0);
    }
    for (const { ballot, value, at, used } of proposals) {
      if (hides.proposals)
        this.insist(this.order.require(this.proposals.get(ballot)!, this.lines[at]!, 0));
      if (used !== undefined) this.found({ ballot, value }, this.lines[at]!, used, 0);
    }
  }

  private readVote(acceptor: number, vote: KnownVote): void {
    const stop = this.facts.acceptors[acceptor]!.stops.filter((at) => at <= vote.spoken).at(-1);
    if (this.facts.hides.votes) this.insist(this.castBefore(acceptor, vote, vote.spoken, 0));
    else if (stop === undefined)
      this.insist(
        vote.isCast
          ? this.cast(acceptor, vote, this.lines[vote.spoken]!, 0)
          : this.castBefore(acceptor, vote, vote.spoken, 0),
      );
    else if (vote.isCast)
      this.ofLines.push({ kind: 'cast', decision: 0, ballot: vote.ballot, acceptor, vote, stop });
    else this.insist(this.castBefore(acceptor, vote, stop, 0));
  }

  mark(): { readonly order: ReturnType<StepOrder['mark']>; readonly done: number } {
    return { order: this.order.mark(), done: this.undoing.length };
  }

  undo({ order, done }: ReturnType<Steps['mark']>): void {
    while (this.undoing.length > done) this.undoing.pop()!();
    this.order.undo(order);
  }

  /** Votes first, then decisions, then what proposals were founded on: those assumed last, then the lowest ballot. */
  nextNeed(): Need | undefined {
    const next = this.ofLines[this.met];
    if (next !== undefined && next.kind !== 'found') return next;
    let last: Need | undefined;
    for (const need of this.ofOthers) if (last === undefined || inTurn(need, last) < 0) last = need;
    return last ?? next;
  }

  /** Nothing is to be done any more for the next need. */
  meet(need: Need): void {
    if (this.ofOthers.delete(need)) this.undoing.push(() => this.ofOthers.add(need));
    else {
      this.met++;
      this.undoing.push(() => this.met--);
    }
  }

  private found({ ballot, value }: Vote, step: number, used: AcceptorSet, decision: number): void {
    if (ballot === this.lowest) return;
    const need: Need = { kind: 'found', decision, ballot, value, step, used };
    if (decision === 0) this.ofLines.push(need);
    else {
      this.ofOthers.add(need);
      this.undoing.push(() => this.ofOthers.delete(need));
    }
  }

  /** S11 of its ballot; and nothing else than a value chosen below. */
  private setValue({ ballot, value }: Vote, decision: number): Blame | null {
    const known = this.values.get(ballot);
    if (known !== undefined) return known.value === value ? null : blame(known.decision);
    const chosen = this.chosen.find((other) => other.ballot < ballot && other.value !== value);
    if (chosen !== undefined) return blame(chosen.decision);
    this.values.set(ballot, { value, decision });
    this.undoing.push(() => this.values.delete(ballot));
    return null;
  }

  /** S5: the vote has a proposal, in the log or not. */
  private propose(vote: Vote, decision: number): Blame | null {
    const other = this.setValue(vote, decision);
    if (other !== null || this.proposals.has(vote.ballot)) return other;
    if (!this.facts.hides.proposals) return NOBODY;
    const step = this.order.add();
    this.proposals.set(vote.ballot, step);
    this.undoing.push(() => this.proposals.delete(vote.ballot));
    this.found(vote, step, this.everybody, decision);
    return null;
  }

  /** A vote of which nothing is known but that it was cast before this line. */
  castBefore(acceptor: number, vote: Vote, at: number, decision: number): Blame | null {
    const step = decision === 0 ? this.stepBefore(at) : this.order.add();
    return (
      this.cast(acceptor, vote, step, decision) ??
      this.order.require(step, this.lines[at]!, decision)
    );
  }

  /** A vote that no line speaks of; or one that there is already. */
  assume(acceptor: number, vote: Vote, decision: number): Blame | null {
    const known = this.votes[acceptor]!.get(vote.ballot);
    if (known !== undefined) return known.value === vote.value ? null : blame(known.decision);
    if (this.facts.hides.votes) return this.cast(acceptor, vote, this.order.add(), decision);
    const stop = this.facts.acceptors[acceptor]!.stops.at(-1);
    return stop === undefined ? NOBODY : this.castBefore(acceptor, vote, stop, decision);
  }

  /** The vote is cast in this step: before the promises that it must be reported by, or be impossible. */
  cast(acceptor: number, { ballot, value }: Vote, step: number, decision: number): Blame | null {
    const { promises, claims } = this.facts.acceptors[acceptor]!;
    const unproposed = this.propose({ ballot, value }, decision);
    if (unproposed !== null) return unproposed;
    const vote = { ballot, value };
    if (promises.some((promise) => rulesOut(promise, vote))) return NOBODY;
    const hidden = this.promises[acceptor]!.find(
      (promise) => forbids(promise, vote) && ballot > promise.highest,
    );
    if (hidden !== undefined) return blame(hidden.decision);
    const forbidden = promises.find((promise) => forbids(promise, vote));
    this.votes[acceptor]!.set(ballot, { ...vote, step, decision });
    this.undoing.push(() => this.votes[acceptor]!.delete(ballot));
    return this.inOrder(decision, [
      [this.proposals.get(ballot)!, step],
      ...(forbidden === undefined ? [] : [[step, this.lines[forbidden.at]!] as const]),
      ...claims
        .filter(({ highest }) => highest !== undefined && highest < ballot)
        .map(({ at }) => [this.lines[at]!, step] as const),
      ...this.promises[acceptor]!.filter((promise) => forbids(promise, vote)).map(
        (promise) => [step, promise.step] as const,
      ),
    ]);
  }

  /** The acceptor gives the promise that this founding needs, and it is not in the log. */
  promise(
    acceptor: number,
    { ballot, step }: Founding,
    highest: Ballot,
    decision: number,
  ): Blame | null {
    const votes = [...this.votes[acceptor]!.values()].filter((vote) => forbids({ ballot }, vote));
    const leftOut = votes.filter((vote) => vote.ballot > highest);
    if (leftOut.length > 0) return blame(Math.min(...leftOut.map((vote) => vote.decision)));
    const list = this.promises[acceptor]!;
    list.push({ ballot, highest, step, decision });
    this.undoing.push(() => list.pop());
    const claims = this.facts.acceptors[acceptor]!.claims.filter(
      ({ promised }) => promised !== undefined && promised < ballot,
    );
    return this.inOrder(decision, [
      ...claims.map(({ at }) => [this.lines[at]!, step] as const),
      ...votes.map((vote) => [vote.step, step] as const),
    ]);
  }

  /** No ballot above one in which a value is chosen has another value. It follows from the rest, and is quicker. */
  choose(vote: Vote, decision: number): Blame | null {
    for (const [ballot, { value, decision: by }] of this.values)
      if (ballot > vote.ballot && value !== vote.value) return blame(by);
    this.chosen.push({ ...vote, decision });
    this.undoing.push(() => this.chosen.pop());
    return null;
  }

  inOrder(
    decision: number,
    pairs: readonly (readonly [one: number, other: number])[],
  ): Blame | null {
    for (const [one, other] of pairs) {
      const cycle = this.order.require(one, other, decision);
      if (cycle !== null) return cycle;
    }
    return null;
  }
}

export const blame = (decision: number): Blame => (decision === 0 ? NOBODY : new Set([decision]));
