/**
 * Which updates a register has lost, as far as its log tells. A value contains the update of a ballot if it was made from that ballot's, directly
 * or by way of others; a correct leader makes it from the highest vote that a quorum reports. So a ballot can contain another's update only if some
 * acceptor can have reported a vote that does. What a log leaves open is taken to be so.
 */
import { distinct } from '../../../../model/learner.js';
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { Compiled } from '../../rules/compile.js';

interface Cast {
  /** The highest ballot in which the acceptor had taken part before: a promise of it, or of one below, came before the vote. */
  readonly after: Ballot;
  /** The place of its line among all. */
  readonly at: number;
}

/** What an acceptor has told of itself. */
interface Told {
  readonly cast: Map<Ballot, Cast>;
  /** For ballots that it promised the highest ballot that it made known to them; undefined where nobody knows. */
  readonly reports: Map<Ballot, Ballot | undefined>;
  /** The highest ballots in which it took part, in which it voted, and that it knows to be decided. */
  past: Ballot;
  voted: Ballot;
  decided: Ballot;
}

/** The highest vote below this ballot. */
const lastBelow = ({ cast, voted }: Told, ballot: Ballot): Ballot =>
  voted < ballot
    ? voted
    : [...cast.keys()].reduce(
        (highest, each) => (each < ballot ? Math.max(highest, each) : highest),
        NO_BALLOT,
      );

export class Updates {
  private readonly acceptors: readonly Told[];
  /** Where each ballot is first seen to have proposed something. */
  private readonly proposedAt = new Map<Ballot, number>();
  private readonly usedBy = new Map<Ballot, AcceptorSet>();
  private readonly voters = new Map<Ballot, AcceptorSet>();
  private readonly decided = new Set<Ballot>();
  private readonly knows: {
    readonly votes: boolean;
    readonly promises: boolean;
    readonly order: boolean;
  };
  /** New values are made from what is decided; what is not is proposed again first. */
  readonly finishes: boolean;
  /** Ballots in which something was proposed, ascending; and the place of each. */
  readonly proposed: readonly Ballot[];
  private readonly places: ReadonlyMap<Ballot, number>;

  /** Events of each node in its own order; of a log with an order between nodes, in that. */
  constructor(
    private readonly compiled: Compiled,
    events: readonly TraceEvent[],
    private readonly haveSameValue: (one: Ballot, other: Ballot) => boolean,
  ) {
    this.acceptors = compiled.acceptors.map(() => ({
      cast: new Map(),
      reports: new Map(),
      past: NO_BALLOT,
      voted: NO_BALLOT,
      decided: NO_BALLOT,
    }));
    const { finishes = false, complete } = compiled.header;
    this.finishes = finishes && complete.includes('decided');
    this.knows = {
      votes: compiled.isComplete('accepted'),
      promises: compiled.isComplete('promise'),
      order: compiled.header.order === 'total' && compiled.isInOrder,
    };
    for (const [at, event] of events.entries()) this.see(event, at);
    this.proposed = distinct(this.proposedAt.keys());
    this.places = new Map(this.proposed.map((ballot, at) => [ballot, at]));
  }

  private see(event: TraceEvent, at: number): void {
    const { rankOf, acceptors, quorums } = this.compiled;
    const acceptor = acceptors.indexOf(event.at);

    if (event.kind === 'promise') {
      const ballot = rankOf(event.ballot);
      const told = this.acceptors[acceptor]!;
      // Whoever has proposed does not go by what comes later.
      if (this.knows.order && this.proposedAt.has(ballot) && !told.reports.has(ballot))
        told.reports.set(ballot, Infinity);
      const supposed = this.finishes
        ? told.decided
        : this.knows.votes
          ? lastBelow(told, ballot)
          : undefined;
      if (!told.reports.has(ballot))
        told.reports.set(
          ballot,
          event.votes === undefined || this.finishes
            ? supposed
            : Math.max(NO_BALLOT, ...event.votes.map((vote) => rankOf(vote.ballot))),
        );
      told.past = Math.max(told.past, ballot);
    }
    if (
      (event.kind !== 'accept' &&
        event.kind !== 'accepted' &&
        event.kind !== 'decided' &&
        event.kind !== 'chosen') ||
      event.ballot === undefined
    )
      return;
    const ballot = rankOf(event.ballot);
    if (!this.proposedAt.has(ballot)) this.proposedAt.set(ballot, at);
    if (event.kind === 'accept' && event.quorum !== undefined)
      this.usedBy.set(
        ballot,
        event.quorum.reduce((set, id) => set | (1 << acceptors.indexOf(id)), 0),
      );
    if (event.kind === 'decided' || event.kind === 'chosen') {
      this.decided.add(ballot);
      const told = this.acceptors[acceptor];
      if (told !== undefined) told.decided = Math.max(told.decided, ballot);
    }
    if (event.kind !== 'accepted') return;
    const told = this.acceptors[acceptor]!;
    if (!told.cast.has(ballot)) told.cast.set(ballot, { at, after: told.past });
    [told.past, told.voted] = [Math.max(told.past, ballot), Math.max(told.voted, ballot)];
    const voters = (this.voters.get(ballot) ?? 0) | (1 << acceptor);
    this.voters.set(ballot, voters);
    if (includesQuorum(quorums.phase2, voters)) this.decided.add(ballot);
  }

  /** Ballots that were chosen, or that somebody took for chosen; ascending. */
  get chosen(): Ballot[] {
    return distinct(this.decided);
  }

  /** The ballots whose values can contain the update of this one, up to another one; `surely`: those that cannot be without it. */
  containing(update: Ballot, upTo = Infinity, surely = false): ReadonlySet<Ballot> {
    const found = new Set([update]);
    const others = new Set([NO_BALLOT]);
    for (
      let at = this.places.get(update)! + 1;
      at < this.proposed.length && this.proposed[at]! <= upTo;
      at++
    ) {
      const ballot = this.proposed[at]!;
      (this.canBeMadeFrom(ballot, found) && !(surely && this.canBeMadeFrom(ballot, others))
        ? found
        : others
      ).add(ballot);
    }
    return found;
  }

  /** Chosen ballots whose update is in the value of none that was chosen next. */
  get lost(): Ballot[] {
    const { chosen } = this;
    return chosen.filter(
      (ballot, index) =>
        index + 1 < chosen.length &&
        !this.containing(ballot, chosen[index + 1]).has(chosen[index + 1]!),
    );
  }

  /** True if one of these can be the highest ballot that a quorum reported to this one; 0: none was reported. */
  private canBeMadeFrom(ballot: Ballot, origins: ReadonlySet<Ballot>): boolean {
    const used = this.usedBy.get(ballot) ?? -1;
    for (const origin of origins) {
      if (origin >= ballot) continue;
      if (this.finishes && origin !== NO_BALLOT && this.haveSameValue(origin, ballot)) return true;
      let [quiet, reporters] = [0, 0];
      for (const [acceptor, told] of this.acceptors.entries()) {
        if (((used >>> acceptor) & 1) === 0) continue;
        const report = told.reports.get(ballot);
        if (report !== undefined) {
          if (report <= origin) quiet |= 1 << acceptor;
          if (report === origin) reporters |= 1 << acceptor;
        } else if (told.reports.has(ballot) || !this.knows.promises) {
          quiet |= 1 << acceptor;
          const vote = told.cast.get(origin);
          if (
            origin === NO_BALLOT ||
            !this.knows.votes ||
            (vote !== undefined && this.isBefore(vote, ballot))
          )
            reporters |= 1 << acceptor;
        }
      }
      if (includesQuorum(this.compiled.quorums.phase1, quiet) && (quiet & reporters) !== 0)
        return true;
    }
    return false;
  }

  /** A promise that is not in the log can have come after the vote, and before the ballot proposed anything. */
  private isBefore({ after, at }: Cast, ballot: Ballot): boolean {
    return after < ballot && (!this.knows.order || at < this.proposedAt.get(ballot)!);
  }
}
