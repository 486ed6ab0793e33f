/**
 * Collects, while events are read, the facts needed to tell which parts of the run the input does
 * not show. Memory use grows only with the number of gaps in the log files.
 */
import { gapCauseOf, provenanceOf } from '../../trace/provenance.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import type { AcceptEvent, BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { LogStart, slotOf } from './log-start.js';
import type { OpeningRules } from './opening.js';
import { HIGHEST_INITIAL_NUMBER } from './opening.js';
import type { GapCause } from './types.js';

/** A stretch of missing lines in one node's events. */
export interface Gap {
  readonly cause: GapCause;
  /** The gap's position among the node's own events. */
  readonly index: number;
  /**
   * The line numbers of the node's events just before and after the gap. They are meaningful only
   * in a totally ordered trace.
   */
  readonly previousLine: number;
  nextLine: number;
}

export interface NodeSurvey {
  readonly start: LogStart;
  readonly gaps: Gap[];
  lastLine: number;
  /** The gaps in the node's log file that come after its latest event so far. */
  trailingGaps: Gap[];
}

/** Returns the position of an event among those of its node. Traces in total order may have no `i`. */
export const indexOf = (event: TraceEvent, line: number): number => Number(event.i ?? line);

/** The fields of any event that name ballots. */
interface BallotFields {
  readonly ballot?: BallotToken;
  readonly votes?: readonly { readonly ballot?: BallotToken; readonly slot?: number | string }[];
}

const NO_VOTES: NonNullable<BallotFields['votes']> = [];

const BYTE_SIZE_PATTERN = /^\d+ ?(?:bytes?|octets?|[kKMG]i?B|B)$/;

/** Returns true if no ballot can be lower, or only ballot 0. */
function isInitialBallot(header: TraceHeader, ballot: BallotToken): boolean {
  const { ballots } = header;
  if (ballots.kind !== 'list')
    return Number(Array.isArray(ballot) ? ballot[0] : ballot) <= HIGHEST_INITIAL_NUMBER;
  // For log files converted by a log map, the header lists only the ballots that were seen, so
  // its first ballot need not be the run's first ballot.
  return provenanceOf(header) === undefined && ballots.order[0] === ballot;
}

/** The kinds of event that concern a slot, in the order in which they first occur in it. */
const SLOT_KINDS = ['accept', 'accepted', 'chosen', 'decided', 'applied', 'executed', 'skipped'];

/**
 * Returns the kinds of event with which a slot can first appear: those up to the first complete
 * kind among `witnessedKinds`, which the events in question must include.
 */
function slotOpeningKinds({ complete }: TraceHeader, witnessedKinds: readonly string[]): string[] {
  const firstCompleteKind = witnessedKinds.find((kind) => complete.includes(kind));
  return firstCompleteKind === undefined
    ? SLOT_KINDS
    : SLOT_KINDS.slice(0, SLOT_KINDS.indexOf(firstCompleteKind) + 1);
}

export class Survey {
  readonly acceptors: readonly string[];
  readonly kinds = new Set<string>();
  readonly nodes = new Map<string, NodeSurvey>();
  /**
   * The starting point of the trace as a whole, which applies to every node if the trace is totally
   * ordered.
   */
  readonly traceStart: LogStart;
  /** The number of missing lines, by cause. */
  readonly missingLineCounts: Record<GapCause, number> = { lost: 0, unreadable: 0, join: 0 };
  hasGaps = false;
  /**
   * True if every logged value is only a size, such as "412 bytes". Undefined until a value has
   * been seen.
   */
  areValuesSizes: boolean | undefined;
  readonly compareBallots: (a: BallotToken, b: BallotToken) => number;
  readonly isInitialBallot: (ballot: BallotToken) => boolean;
  /** The lowest ballot of any event. */
  lowestBallot: BallotToken | undefined;
  /** The lowest ballot with a logged or reported vote. */
  lowestVotedBallot: BallotToken | undefined;
  hasVoteAfterFirstSlot = false;
  /** The lowest ballot in which a leader's events begin with a proposal beyond the first slots. */
  lowestResumedBallot: BallotToken | undefined;
  private hasFloor = false;
  private readonly nodeOpeningRules: OpeningRules;

  constructor(header: TraceHeader) {
    const order = ballotOrder(header);
    this.compareBallots = (a, b) => order.compare(a, b);
    this.isInitialBallot = (ballot) => isInitialBallot(header, ballot);
    this.acceptors = header.nodes.flatMap(({ id, roles }) =>
      roles.includes('acceptor') ? id : [],
    );
    this.traceStart = new LogStart(this.compareBallots, {
      slotOpeningKinds: slotOpeningKinds(header, ['accept', 'accepted']),
      // If members change, a majority of the header's nodes may never have been voters.
      witnessCount:
        header.activation === undefined
          ? Math.floor(this.acceptors.length / 2) + 1
          : this.acceptors.length,
      isInitialBallot: this.isInitialBallot,
    });
    this.nodeOpeningRules = {
      // A follower's events do not include the proposals.
      slotOpeningKinds: slotOpeningKinds(header, ['accepted']),
      witnessCount: 1,
      isInitialBallot: this.isInitialBallot,
    };
  }

  /**
   * Records one event. Each node's events must arrive in that node's order. Repeats of an event in
   * later slots may be skipped.
   */
  recordEvent(event: TraceEvent, line: number): void {
    this.kinds.add(event.kind);
    const node = this.nodes.get(event.at) ?? this.addNode(event.at);
    if (event.kind === 'lost') {
      const cause = gapCauseOf(event);
      const index = indexOf(event, line);
      const gap = { cause, index, previousLine: node.lastLine, nextLine: Infinity };
      node.gaps.push(gap);
      node.trailingGaps.push(gap);
      this.hasGaps = true;
      this.missingLineCounts[cause] += Number(event.count ?? 1);
      return;
    }
    node.lastLine = line;
    if (node.trailingGaps.length > 0) {
      for (const gap of node.trailingGaps) gap.nextLine = line;
      node.trailingGaps = [];
    }
    if (event.kind === 'accept' && node.start.firstLedBallot === undefined)
      this.recordFirstProposal(event, node.start);
    node.start.recordEvent(event);
    this.traceStart.recordEvent(event);
    this.recordBallots(event);
    if (event.kind === 'promise' && Number(event.floor) > HIGHEST_INITIAL_NUMBER)
      this.hasFloor = true;
    if (this.areValuesSizes !== false && 'value' in event && event.value !== undefined)
      this.areValuesSizes = typeof event.value === 'string' && BYTE_SIZE_PATTERN.test(event.value);
  }

  /** True if some node has a snapshot or has trimmed its replicated log. */
  get showsTrimming(): boolean {
    return this.hasFloor || this.kinds.has('trim') || this.kinds.has('snapshot');
  }

  private recordBallots(event: TraceEvent): void {
    const { ballot, votes = NO_VOTES } = event as BallotFields;
    this.lowestBallot = this.lowerBallot(this.lowestBallot, ballot);
    if (event.kind === 'accepted') this.recordVote(ballot, slotOf(event));
    for (const vote of votes) {
      this.lowestBallot = this.lowerBallot(this.lowestBallot, vote.ballot);
      this.recordVote(vote.ballot, Number(vote.slot ?? slotOf(event)));
    }
  }

  /** Call it for a proposal that follows no prepare or proposal of its node. */
  private recordFirstProposal({ ballot, slot = 0 }: AcceptEvent, start: LogStart): void {
    // A trace that was cut inside the first slot continues with a proposal in the second.
    if (Number(slot) <= HIGHEST_INITIAL_NUMBER + 1 || this.isInitialBallot(ballot)) return;
    if (this.compareBallots(ballot, start.firstBallot ?? ballot) <= 0)
      this.lowestResumedBallot = this.lowerBallot(this.lowestResumedBallot, ballot);
  }

  private recordVote(ballot: BallotToken | undefined, slot = 0): void {
    this.lowestVotedBallot = this.lowerBallot(this.lowestVotedBallot, ballot);
    this.hasVoteAfterFirstSlot ||= slot > HIGHEST_INITIAL_NUMBER;
  }

  private lowerBallot(a?: BallotToken, b?: BallotToken): BallotToken | undefined {
    if (a === undefined || b === undefined || a === b) return a ?? b;
    return this.compareBallots(b, a) < 0 ? b : a;
  }

  private addNode(id: string): NodeSurvey {
    const node = {
      start: new LogStart(this.compareBallots, this.nodeOpeningRules),
      gaps: [],
      lastLine: 0,
      trailingGaps: [],
    };
    this.nodes.set(id, node);
    return node;
  }
}
