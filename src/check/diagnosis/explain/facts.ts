/** The lines of a log as what an explanation must account for: who voted for what by when, who proposed, promised, decided. */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { setOf } from '../../../../model/quorum.js';
import type { Ballot, PromiseMessage, Vote } from '../../../../model/words.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type {
  AcceptEvent,
  RestartEvent,
  StateEvent,
  TraceEvent,
} from '../../../trace/wire/wire.js';
import type { Compiled } from '../../rules/compile.js';
import { isUnknownVotes } from '../../rules/hidden-votes.js';
import { decisionIn } from '../../rules/learner.js';
import { highestOf, isNone, votesIn } from '../../rules/terms.js';

/** A promise in the log; `at`: the place of its line among those that are explained. */
export interface LoggedPromise extends PromiseMessage {
  readonly at: number;
}

/** What an acceptor says of itself, after a restart or at any time; undefined: nothing. */
export interface Claim {
  readonly at: number;
  readonly promised: Ballot | undefined;
  readonly highest: Ballot | undefined;
}

/** A vote that the log speaks of. */
export interface KnownVote extends Vote {
  /** Where it is spoken of first. */
  readonly spoken: number;
  /** That is its own line, and not a report. */
  readonly isCast: boolean;
}

export interface AcceptorFacts {
  readonly votes: Map<Ballot, KnownVote>;
  readonly promises: LoggedPromise[];
  readonly claims: Claim[];
  /** Where it may have stopped with a vote that it had not announced. */
  readonly stops: number[];
}

export interface LoggedProposal extends Vote {
  readonly at: number;
  readonly node: string;
  readonly used: AcceptorSet | undefined;
}

export interface LoggedDecision extends ReturnType<typeof decisionIn> {
  readonly at: number;
}

export interface Facts {
  readonly compiled: Compiled;
  readonly lines: readonly TracedEvent[];
  readonly acceptors: readonly AcceptorFacts[];
  readonly proposals: readonly LoggedProposal[];
  readonly decisions: readonly LoggedDecision[];
  /** For each line those that are before it, whatever the order: the line before, or that of its node and its cause. */
  readonly before: () => readonly (readonly number[])[];
  readonly hides: {
    readonly votes: boolean;
    readonly promises: boolean;
    readonly proposals: boolean;
  };
}

/** What these lines of the trace say. The judges have found nothing seriously wrong with them. */
export function factsOf(compiled: Compiled, lines: readonly TracedEvent[]): Facts {
  const hasUnknownVotes = lines.some(({ event }) => isUnknownVotes(event));
  const hides = (kind: TraceEvent['kind']): boolean =>
    !compiled.isComplete(kind) || (kind === 'accepted' && hasUnknownVotes);
  const acceptors = compiled.acceptors.map((): AcceptorFacts => ({
    votes: new Map(),
    promises: [],
    claims: [],
    stops: [],
  }));
  const [proposals, decisions]: [LoggedProposal[], LoggedDecision[]] = [[], []];
  const down = new Set<string>();
  lines.forEach(({ event }, at) => {
    const own = acceptors[compiled.acceptors.indexOf(event.at)];
    if (own !== undefined) readAcceptor(compiled, own, event, at, down, hides('restart'));
    if (event.kind === 'accept') proposals.push(proposalIn(compiled, event, at));
    decisions.push(...decisionsIn(compiled, event).map((decision) => ({ ...decision, at })));
  });
  return {
    compiled,
    lines,
    acceptors,
    proposals,
    decisions: withoutRepeats(compiled, lines, decisions),
    before: () => before(compiled, lines),
    hides: { votes: hides('accepted'), promises: hides('promise'), proposals: hides('accept') },
  };
}

const proposalIn = (
  { rankOf, valueOf, acceptors }: Compiled,
  { at: node, ballot, value, quorum }: AcceptEvent,
  at: number,
): LoggedProposal => ({
  ballot: rankOf(ballot),
  value: valueOf(value),
  at,
  node,
  used: quorum === undefined ? undefined : setOf(quorum.map((id) => acceptors.indexOf(id))),
});

/** Whatever says that a value is decided. */
function decisionsIn(compiled: Compiled, event: TraceEvent): ReturnType<typeof decisionIn>[] {
  switch (event.kind) {
    case 'chosen':
    case 'decided':
      return [decisionIn(compiled, event)];
    case 'applied':
      return [decisionIn(compiled, { value: event.value })];
    case 'returned':
      return event.value === undefined ? [] : [decisionIn(compiled, { value: event.value })];
    case 'state':
      return (event.decided ?? []).map(({ value }) => decisionIn(compiled, { value }));
    default:
      return [];
  }
}

/** What was said of a decision before is not said anew; and whoever says nothing of ballots and voters says nothing new after any. */
function withoutRepeats(
  { isInOrder }: Compiled,
  lines: readonly TracedEvent[],
  decisions: readonly LoggedDecision[],
): LoggedDecision[] {
  const known = new Set<string>();
  return decisions.filter(({ at, ballot, counted }) => {
    const where = isInOrder ? '' : lines[at]!.event.at;
    const said = [where, `${where} ${ballot} ${counted}`];
    if (known.has(ballot === undefined && counted === undefined ? said[0]! : said[1]!))
      return false;
    for (const each of said) known.add(each);
    return true;
  });
}

function readAcceptor(
  compiled: Compiled,
  own: AcceptorFacts,
  event: TraceEvent,
  at: number,
  down: Set<string>,
  hidesRestarts: boolean,
): void {
  const speak = (votes: readonly Vote[], isCast: boolean): void => {
    for (const vote of votes)
      if (!own.votes.has(vote.ballot)) own.votes.set(vote.ballot, { ...vote, spoken: at, isCast });
  };
  switch (event.kind) {
    case 'promise': {
      const votes = votesIn(compiled, event.votes ?? []);
      own.promises.push({
        kind: 'promise',
        ballot: compiled.rankOf(event.ballot),
        vote: highestOf(votes),
        at,
      });
      speak(votes, false);
      break;
    }
    case 'accepted':
      speak(
        [{ ballot: compiled.rankOf(event.ballot), value: compiled.valueOf(event.value) }],
        true,
      );
      break;
    case 'crash':
      own.stops.push(at);
      down.add(event.at);
      break;
    case 'restart':
      // It stopped in the line before that says so, if it cannot have come back in between.
      if (!down.has(event.at) || hidesRestarts) own.stops.push(at);
      down.delete(event.at);
      claim(
        compiled,
        own,
        compiled.header.durable === 'none'
          ? { ...event, promised: event.promised ?? [], votes: event.votes ?? [] }
          : event,
        at,
        speak,
      );
      break;
    case 'state':
      claim(compiled, own, event, at, speak);
      break;
    default:
      break;
  }
}

function claim(
  compiled: Compiled,
  own: AcceptorFacts,
  { promised, votes }: RestartEvent | StateEvent,
  at: number,
  speak: (votes: readonly Vote[], isCast: boolean) => void,
): void {
  const cast = votes && votesIn(compiled, votes);
  speak(cast ?? [], false);
  own.claims.push({
    at,
    promised: promised === undefined ? undefined : isNone(promised) ? 0 : compiled.rankOf(promised),
    highest: cast && (highestOf(cast)?.ballot ?? 0),
  });
}

function before({ isInOrder }: Compiled, lines: readonly TracedEvent[]): number[][] {
  if (isInOrder) return lines.map((_, at) => (at === 0 ? [] : [at - 1]));
  const ofNode = new Map<string, { readonly i: bigint; readonly at: number }[]>();
  // An order that was found may have lost its indices since; then nothing is known of causes.
  lines.forEach(
    ({ event: { at: node, i } }, at) => i !== undefined && push(ofNode, node, { i: BigInt(i), at }),
  );
  const last = new Map<string, number>();
  return lines.map(({ event: { at: node, cause } }, at) => {
    // What it names may be of a kind that is not known here; and no order has all causes before what they cause, if this one has not.
    const caused =
      cause &&
      ofNode
        .get(cause.at)
        ?.filter(({ i }) => i <= BigInt(cause.i))
        .at(-1)?.at;
    const earlier = [last.get(node), caused].filter(
      (place) => place !== undefined && place < at,
    ) as number[];
    last.set(node, at);
    return earlier;
  });
}

function push<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
