/** The words of the model for a log that is read as it comes: ballots as ranks, acceptors as numbers. */
import type { Quorums } from '../../../../model/quorum.js';
import type { LogEnd, Stamp } from '../../../../model/whole-log/whole.js';
import type { Ballot, Names } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';
import { shorten } from '../../../trace/parse/show.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { BallotToken, LogEnd as WireEnd, TraceHeader } from '../../../trace/wire/wire.js';
import { acceptorsOf, quorumsOf } from '../../rules/compile.js';
import { Ranks } from '../multi/slots/ranks.js';

export class WholeTerms {
  readonly stamp: Stamp;
  readonly acceptors: readonly string[];
  readonly quorums: Quorums;
  readonly names: Names;
  private readonly ranks: Ranks;
  private readonly tokens = new Map<Ballot, BallotToken>();

  constructor(readonly header: TraceHeader) {
    this.stamp = header.stamp!;
    this.acceptors = acceptorsOf(header);
    this.quorums = quorumsOf(header.quorums, this.acceptors);
    this.ranks = new Ranks(header);
    const ballot = (rank: Ballot): string => {
      const token = this.tokenOf(rank);
      return token === undefined
        ? 'none'
        : shorten(typeof token === 'object' ? canonicalJson(token) : String(token));
    };
    this.names = {
      ballot,
      value: String,
      acceptor: (index) => this.acceptors[index] ?? `acceptor ${index}`,
    };
  }

  /** As the log has it. */
  readonly tokenOf = (rank: Ballot): BallotToken | undefined => this.tokens.get(Math.floor(rank));

  readonly rankOf = (token: BallotToken): Ballot => {
    const rank = this.ranks.of(token);
    if (!this.tokens.has(rank)) this.tokens.set(rank, token);
    return rank;
  };

  /** An empty log ends in no ballot: [0, 0], whatever ballots look like. */
  readonly endOf = ([ballot, length]: WireEnd): LogEnd => ({
    ballot:
      (ballot === 0 || ballot === '0') && Number(length) === 0 ? NO_BALLOT : this.rankOf(ballot),
    length: Number(length),
  });

  readonly isComplete = (kind: string): boolean =>
    (this.header.complete as readonly string[]).includes(kind);
}

/** Without a line of these kinds nothing is known of what the rule needs. */
export const NEEDS: Readonly<Record<string, readonly string[]>> = {
  'leader-has-quorum': ['promise'],
  'adopts-most-up-to-date': ['promise'],
  'promise-reports-log': ['accepted'],
  'vote-has-accept': ['accept'],
  'vote-keeps-log': ['accept'],
  'chosen-has-votes': ['accepted'],
  'decided-is-chosen': ['accepted'],
};

/** Which kinds put a rule to the test, if what it needs is there. */
export const ASKED_BY: Readonly<Record<string, string>> = {
  'leader-has-quorum': 'accept',
  'adopts-most-up-to-date': 'accept',
  'promise-reports-log': 'promise',
  'vote-has-accept': 'accepted',
  'vote-keeps-log': 'accepted',
  'chosen-has-votes': 'chosen',
  'decided-is-chosen': 'decided',
};
