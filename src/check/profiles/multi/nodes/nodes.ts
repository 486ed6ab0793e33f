/** Logs of many decisions that were written node by node, without a common clock, and may be longer than memory. */
import type { Place } from '../../../../trace/parse/errors.js';
import { TraceError } from '../../../../trace/parse/errors.js';
import type { PartEvent } from '../../../../trace/parts.js';
import { sameRun } from '../../../../trace/parts.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import { readEach } from '../../../../trace/trace.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { Cuts } from './slot-orders.js';

import { linearizeWhole } from '../../../single-decree/whole.js';
import type { LogChecker } from '../stream/log.js';
import { analyzeLog } from '../stream/log-check.js';
import { endPass } from '../stream/selection.js';
import type { Merged } from './order.js';
import { headerInOrder, LineNumbers, merged } from './order.js';
import type { Heard } from '../slots/elections.js';
import { Elections, isOfElection } from '../slots/elections.js';
import { eventIn, onlySlotOf, slotsNamed, voteIn } from '../slots/slots.js';
import type { SlotTrace } from '../slots/slot-traces.js';
import { Ranks } from '../slots/ranks.js';
import type { Analysis } from '../../../types/analysis.js';
import type { CheckContext, NodeLog, OrderTaker } from '../../../types/profile.js';
import { BlindSpots } from '../../../evidence/blind-spots.js';
import { CausalHorizon } from '../../../evidence/horizon.js';
import { unknownVotes } from '../../../rules/hidden-votes.js';
import type { VotesUpTo } from '../slots/votes-up-to.js';

/** Throws TraceError if the logs do not fit together. `taker` is given all lines in the order in which they were checked. */
export async function analyzeNodeLogs(
  parts: readonly NodeLog[],
  context: CheckContext,
  taker?: OrderTaker,
): Promise<Analysis> {
  const { spots } = context;
  const [first] = parts as [NodeLog, ...NodeLog[]];
  for (const { trace } of parts) sameRun(first.trace, trace);
  const header = headerInOrder(parts);
  const numbers = new LineNumbers(parts.map(({ trace }) => trace.file));
  const { log, last, tooEarly } = await merged(parts, header, numbers, spots, taker);
  const pass = endPass(log, spots);
  const unnamedEvents = new Set<TraceEvent>();
  const horizon = spots.mayExist && pass.wrong.length > 0 ? new CausalHorizon(header) : undefined;
  const eventsIn = await eventsOf(parts, pass.looked, header, {
    unnamed: unnamedEvents,
    upto: log.upto,
    horizon,
  });
  if (horizon !== undefined)
    for (const part of parts) await eachEvent(part, ({ event }) => horizon.seeMessage(event));

  const places: Required<Place>[] = [{ file: first.trace.file, line: first.trace.headerLine }];
  const slots = pass.looked.map((slot): SlotTrace => {
    const inSlot = log.configurations.headerIn(slot);
    const { trace, unexplained } = linearizeWhole(
      {
        header: inSlot,
        first: places[0]!,
        byNode: eventsIn(slot, inSlot),
        lastOf: last,
        warnings: [],
      },
      { spots, slot, horizon },
    );
    const offset = places.length - 1;
    places.push(...trace.places!.slice(1));
    const events = trace.events.map(({ event, line }) => ({ event, line: line + offset }));
    return {
      slot,
      unnamed: new Set(
        events.filter(({ event }) => unnamedEvents.has(event)).map(({ line }) => line),
      ),
      unexplained: new Map([...unexplained].map(([line, wait]) => [line + offset, wait])),
      trace: { ...trace, events, places },
    };
  });
  const early = new Map(
    [...tooEarly].map(([line, wait]) => [places.push(numbers.placeOf(line)) - 1, wait]),
  );
  placeFindings(log, numbers, places);
  const warnings = parts.flatMap(({ trace: { file, warnings: own } }) =>
    own.map((warning) => ({ ...warning, file })),
  );
  const about = { file: first.trace.file, header, headerLine: 0, warnings, places };
  const analysis = analyzeLog(pass, about, { slots, horizon, tooEarly: early }, context);
  if (taker !== undefined && (pass.wrong.length > 0 || analysis.findings.length > 0))
    await mergedAsJudged(parts, header, numbers, spots, taker, cutsOf(slots, analysis, numbers));
  return analysis;
}

/** In so many slots the same lines come before the wrong one. */
const MAX_CUTS = 10;

/** Where the wrong slots are wrong; first that which decides the verdict. */
function cutsOf(
  slots: readonly SlotTrace[],
  { consequence, findings }: Analysis,
  numbers: LineNumbers,
): Cuts {
  const wrong = consequence === undefined ? findings : [consequence.finding, ...findings];
  const inSlots = [
    ...new Map([...wrong].reverse().map((finding) => [finding.slot, finding])).values(),
  ].reverse();
  return new Cuts(
    inSlots.slice(0, MAX_CUTS).flatMap(({ slot, line }) => {
      const trace = slots.find((each) => each.slot === slot)?.trace;
      const numberOf = (at: number): number => numbers.ofPlace(trace!.places![at]!);
      return trace === undefined
        ? []
        : [{ lines: trace.events.map((traced) => numberOf(traced.line)), wrong: numberOf(line) }];
    }),
  );
}

/** Gives all lines once more, in an order in which the wrong ones are wrong for the reasons that were told. */
async function mergedAsJudged(
  parts: readonly NodeLog[],
  header: TraceHeader,
  numbers: LineNumbers,
  { trust, unit }: BlindSpots,
  taker: OrderTaker,
  cuts: Cuts,
): Promise<Merged> {
  // The events have been surveyed once already.
  const newSpots = (): BlindSpots => new BlindSpots(header, trust, unit);
  try {
    return await merged(parts, header, numbers, newSpots(), taker, cuts);
  } catch (error) {
    // What waits for its place must be held, and that may be too much. Then any order must do.
    if (!(error instanceof TraceError) || error.code !== 'LIMIT') throw error;
    return await merged(parts, header, numbers, newSpots(), taker);
  }
}

type Events = Map<string, PartEvent[]>;

/** `unnamed` is told of promises for many slots that do not name the one. */
interface Known {
  readonly unnamed: Set<TraceEvent>;
  readonly upto: VotesUpTo;
  readonly horizon: CausalHorizon | undefined;
}

/** What each of these slots sees of each node, in its own order. */
async function eventsOf(
  parts: readonly NodeLog[],
  slots: readonly number[],
  header: TraceHeader,
  { unnamed, upto, horizon }: Known,
): Promise<(slot: number, inSlot: TraceHeader) => Events> {
  const found = new Map(slots.map((slot): [number, Heard<Required<Place>>[]] => [slot, []]));
  const elections = new Elections<Required<Place>>(header);
  const nodes = new Set<string>();
  const take = (event: TraceEvent, place: Required<Place>): void => {
    nodes.add(event.at);
    horizon?.seeAnswer(event);
    const moment = { time: event.at, order: Number(event.i) };
    const isNamed = onlySlotOf(event) !== undefined || isOfElection(event);
    for (const slot of isNamed ? slotsNamed(event) : slots) {
      const isUpto =
        event.kind === 'accepted' && event.upto !== undefined && Number(event.upto) >= slot;
      const seen = isUpto ? event : eventIn(event, slot);
      if (seen !== null) found.get(slot)?.push({ event: seen, place, ...moment });
    }
    if (isOfElection(event)) elections.add(event, place, moment);
  };
  if (slots.length > 0)
    for (const part of parts)
      await eachEvent(part, ({ event, line }) => take(event, { file: part.trace.file, line }));
  return (slot, inSlot) => {
    const own = found.get(slot)!;
    const heard = elections.heardIn(slot, inSlot, own);
    for (const { event } of heard) if (event.kind === 'promise') unnamed.add(event);
    const byNode: Events = new Map([...nodes].map((node) => [node, []]));
    for (const { event, place, time } of [...own, ...heard].sort(
      (one, other) => one.order - other.order,
    ))
      byNode.get(time)!.push({ event, ...place });
    for (const [node, events] of byNode) if (events.length === 0) byNode.delete(node);
    votedUpto(byNode, new Ranks(header), upto);
    return byNode;
  };
}

async function eachEvent(
  { trace, open }: NodeLog,
  take: (traced: TracedEvent) => void,
): Promise<void> {
  if (open === null) {
    trace.events.forEach(take);
    return;
  }
  const own = {
    event: (event: TraceEvent, line: number) => take({ event, line }),
    end: () => undefined,
  };
  const nothing = { event: () => undefined, end: () => undefined };
  for await (const _ of readEach(open(), trace.file, (_context, { line }) =>
    line === trace.headerLine ? own : nothing,
  ));
}

/**
 * Votes for all that a ballot proposed up to some slot: for what it proposed in this one, the first time. If it did not propose slot after
 * slot, nobody knows whether this one was among them by then.
 */
function votedUpto(events: Events, ranks: Ranks, upto: VotesUpTo): void {
  const proposals = [...events.values()]
    .flat()
    .flatMap(({ event }) => (event.kind === 'accept' ? [event] : []));
  const isOf = (ballot: BallotToken) => (proposal: { readonly ballot: BallotToken }) =>
    ranks.of(proposal.ballot) === ranks.of(ballot);
  for (const [node, own] of events) {
    const voted = new Set<number>();
    events.set(
      node,
      own.flatMap((each) => {
        const { event } = each;
        if (event.kind !== 'accepted' || event.upto === undefined) return [each];
        if (voted.has(ranks.of(event.ballot))) return [];
        voted.add(ranks.of(event.ballot));
        const meant = proposals
          .filter(isOf(event.ballot))
          .map(({ value }) =>
            upto.isAscending(ranks.of(event.ballot)) ? voteIn(event, value) : unknownVotes(event),
          );
        return meant.map((seen) => ({
          ...each,
          event: { ...seen, ...(event.i !== undefined && { i: event.i }) },
        }));
      }),
    );
  }
}

/** Findings of the log as a whole name lines as the first reading did; here they become places. */
function placeFindings(log: LogChecker, numbers: LineNumbers, places: Required<Place>[]): void {
  const placeOf = (line: number): number => places.push(numbers.placeOf(line)) - 1;
  const placed = new Map(
    log.findings.map((finding) => [
      finding,
      { ...finding, because: finding.because.map(placeOf), line: placeOf(finding.line) },
    ]),
  );
  log.findings.splice(0, placed.size, ...placed.values());
  const { disputes } = log.configurations;
  disputes.splice(
    0,
    disputes.length,
    ...disputes.map((dispute) => ({ ...dispute, finding: placed.get(dispute.finding)! })),
  );
}
