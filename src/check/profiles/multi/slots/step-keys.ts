/** What an event is, up to the names of its values: a number or a text, equal for events that mean the same to a decision. */
import type {
  AcceptEvent,
  BallotToken,
  PrepareEvent,
  ReportedVote,
  TraceEvent,
} from '../../../../trace/wire/wire.js';
import type { LiveTerms } from './live-terms.js';
import type { NodeFacts } from '../../../rules/node-facts.js';
import type { ToldLater } from '../../../rules/leader.js';
import type { Ballot } from '../../../../../model/words.js';
import { including, numberIn, placeAmong } from './own-ballots.js';
import { isNone } from '../../../rules/terms.js';
import { keyOfValue } from './live-terms.js';

/** What says which event it is, up to the names of its values and ballots: a number if it is a frequent one. */
export type StepKey = number | string;

/** Kinds of event about one decision that are frequent. */
export const FREQUENT: Readonly<Record<string, number>> = {
  prepare: 0,
  promise: 1,
  accept: 2,
  accepted: 3,
  nack: 4,
  chosen: 5,
  decided: 6,
  applied: 7,
};

/** Events of others are not plain. */
export const NODES = 64;
const VALUES = 7;
const MAX_PLACE = 2 ** 36;

/** All fields that an event of some kind may have. */
interface AnyFields {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
  readonly votes?: readonly ReportedVote[];
  readonly promised?: BallotToken | [];
  readonly floor?: unknown;
  readonly quorum?: readonly string[];
  readonly of?: string;
  readonly decided?: readonly { readonly value: unknown }[];
}

/** Of an event that has nothing but these: the place of its ballot among those of the slot, and one more than that of its value; 0 for what it lacks. */
export const plainKey = (
  kind: number,
  node: number,
  ballot: number,
  value: number,
  isProposed: number,
): number => (((ballot * NODES + node) * (VALUES + 1) + value) * 2 + isProposed) * 8 + kind;

const isLeaders = (event: TraceEvent): event is PrepareEvent | AcceptEvent =>
  event.kind === 'prepare' || event.kind === 'accept';

export class StepKeys {
  private readonly nodes: ReadonlyMap<string, number>;
  private readonly asksForProposals: boolean;

  constructor(
    private readonly terms: LiveTerms,
    private readonly facts: NodeFacts,
    private readonly wasProposed: (key: string) => boolean,
  ) {
    this.asksForProposals = terms.isComplete('propose');
    this.nodes = new Map(terms.header.nodes.map(({ id }, index) => [id, index]));
  }

  /** `known`: the ballots that the state speaks of; `ballots`: those of the event. `placeOf`: the place of a value among those of the slot; it is kept if it is new. */
  of(
    event: TraceEvent,
    known: readonly Ballot[],
    ballots: readonly Ballot[],
    placeOf: (value: unknown) => number,
  ): StepKey {
    const fields = event as AnyFields;
    const kind = FREQUENT[event.kind];
    const value = fields.value === undefined ? 0 : placeOf(fields.value) + 1;
    const place = fields.ballot === undefined ? 0 : placeAmong(known, ballots[0]!);
    const node = this.nodes.get(event.at)!;
    const isPlain =
      kind !== undefined &&
      value <= VALUES &&
      place < MAX_PLACE &&
      node < NODES &&
      (fields.votes === undefined ? event.kind !== 'promise' : fields.votes.length === 0) &&
      fields.quorum === undefined &&
      fields.promised === undefined &&
      fields.of !== 'accept' &&
      fields.floor === undefined &&
      (!isLeaders(event) ||
        (this.leaderOf(event) === event.at && this.declaredIn(event) === event.at));
    // Whether its value was proposed is known to the log, not to the slot.
    const isProposed = fields.value === undefined ? 0 : this.isProposed(fields.value);
    if (isPlain) return plainKey(kind, node, place, value, isProposed);
    return this.text(event, fields, value, isProposed, known, ballots, placeOf);
  }

  private isProposed(value: unknown): 0 | 1 {
    return this.asksForProposals && this.wasProposed(keyOfValue(value)) ? 1 : 0;
  }

  /** Whose the ballot is by its name. */
  private declaredIn({ at, ballot }: PrepareEvent | AcceptEvent): string {
    return Array.isArray(ballot) ? ballot[1] : at;
  }

  /** A leader that came back is another one. */
  private leaderOf(event: TraceEvent & ToldLater): string {
    return event.leader ?? this.facts.nameOf(event.at);
  }

  private text(
    event: TraceEvent,
    fields: AnyFields,
    value: number,
    isProposed: number,
    known: readonly Ballot[],
    ballots: readonly Ballot[],
    placeOf: (value: unknown) => number,
  ): string {
    const { votes, promised, quorum, of, decided, floor } = fields;
    const all = including(known, ballots);
    // With them the numbers of the ballots say between which of the others each is.
    const unknown =
      all === known ? 0 : all.flatMap((ballot, at) => (known.includes(ballot) ? [] : [at]));
    const reported = votes?.map((vote) => [placeOf(vote.value), this.isProposed(vote.value)]);
    const who = isLeaders(event)
      ? [this.leaderOf(event), event.at, this.declaredIn(event)]
      : event.at;
    return JSON.stringify([
      event.kind,
      who,
      value,
      isProposed,
      unknown,
      ballots.map((ballot) => numberIn(all, ballot)),
      reported,
      promised === undefined ? 0 : isNone(promised) ? 1 : 2,
      fields.ballot === undefined,
      quorum,
      of,
      floor !== undefined,
      decided?.map((decision) => [placeOf(decision.value), this.isProposed(decision.value)]),
    ]);
  }
}
