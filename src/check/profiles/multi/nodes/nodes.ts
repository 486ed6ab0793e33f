/**
 * Analyses per-node Multi-Paxos logs, which have no common clock and may be larger than memory. The
 * first pass checks them in one merged order. Each slot selected for examination is then ordered
 * and analysed separately.
 */
import type { Place } from '../../../../trace/parse/errors.js';
import { TraceError } from '../../../../trace/parse/errors.js';
import type { PartEvent } from '../../../../trace/parts.js';
import { sameRun } from '../../../../trace/parts.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import { readEach } from '../../../../trace/trace.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { SlotOrder } from './slot-orders.js';
import { Cuts } from './slot-orders.js';

import { linearizeWhole } from '../../../single-decree/whole.js';
import type { LogChecker } from '../stream/log.js';
import { analyzeLog } from '../stream/log-check.js';
import { endPass } from '../stream/selection.js';
import type { Merged } from './order.js';
import { headerInOrder, LineNumbers, merged } from './order.js';
import type { EventPosition, Heard } from '../slots/elections.js';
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

/**
 * Analyses the logs of one run, and gives `orderConsumer` all events in the order in which they
 * were checked. Throws TraceError if the logs do not belong to one run.
 */
export async function analyzeNodeLogs(
  parts: readonly NodeLog[],
  context: CheckContext,
  orderConsumer?: OrderTaker,
): Promise<Analysis> {
  const { spots: blindSpots } = context;
  const [first] = parts as [NodeLog, ...NodeLog[]];
  for (const { trace } of parts) sameRun(first.trace, trace);
  const header = headerInOrder(parts);
  const lineNumbers = new LineNumbers(parts.map(({ trace }) => trace.file));
  const {
    log: checker,
    last,
    tooEarly,
  } = await merged(parts, header, lineNumbers, blindSpots, orderConsumer);
  const firstPass = endPass(checker, blindSpots);
  const implicitPromises = new Set<TraceEvent>();
  const horizon =
    blindSpots.mayExist && firstPass.wrong.length > 0 ? new CausalHorizon(header) : undefined;
  const eventsInSlot = await collectSlotEvents(parts, firstPass.looked, header, {
    unnamed: implicitPromises,
    upto: checker.upto,
    horizon,
  });
  if (horizon !== undefined)
    for (const part of parts) await forEachEvent(part, ({ event }) => horizon.seeMessage(event));

  const places: Required<Place>[] = [{ file: first.trace.file, line: first.trace.headerLine }];
  const slots = firstPass.looked.map((slot): SlotTrace => {
    const slotHeader = checker.configurations.headerIn(slot);
    const { trace, unexplained } = linearizeWhole(
      {
        header: slotHeader,
        first: places[0]!,
        byNode: eventsInSlot(slot, slotHeader),
        lastOf: last,
        warnings: [],
      },
      { spots: blindSpots, slot, horizon },
    );
    const offset = places.length - 1;
    places.push(...trace.places!.slice(1));
    const events = trace.events.map(({ event, line }) => ({ event, line: line + offset }));
    return {
      slot,
      unnamed: new Set(
        events.filter(({ event }) => implicitPromises.has(event)).map(({ line }) => line),
      ),
      unexplained: new Map([...unexplained].map(([line, wait]) => [line + offset, wait])),
      trace: { ...trace, events, places },
    };
  });
  const prematureEvents = new Map(
    [...tooEarly].map(([line, wait]) => [places.push(lineNumbers.placeOf(line)) - 1, wait]),
  );
  relocateFindings(checker, lineNumbers, places);
  const warnings = parts.flatMap(({ trace: { file, warnings: fileWarnings } }) =>
    fileWarnings.map((warning) => ({ ...warning, file })),
  );
  const traceInfo = { file: first.trace.file, header, headerLine: 0, warnings, places };
  const analysis = analyzeLog(
    firstPass,
    traceInfo,
    { slots, horizon, tooEarly: prematureEvents },
    context,
  );
  if (orderConsumer !== undefined && (firstPass.wrong.length > 0 || analysis.findings.length > 0))
    await mergeInReportedOrder(
      parts,
      header,
      lineNumbers,
      blindSpots,
      orderConsumer,
      buildOrderConstraints(slots, analysis, lineNumbers),
    );
  return analysis;
}

/** The number of violating slots whose own event order the merged order preserves. */
const MAX_CONSTRAINED_SLOTS = 10;

/**
 * Returns the ordering constraints of the violating slots, starting with the slot that decides the
 * verdict.
 */
function buildOrderConstraints(
  slots: readonly SlotTrace[],
  { consequence, findings }: Analysis,
  lineNumbers: LineNumbers,
): Cuts {
  const orderedFindings = consequence === undefined ? findings : [consequence.finding, ...findings];
  const firstPerSlot = [
    ...new Map([...orderedFindings].reverse().map((finding) => [finding.slot, finding])).values(),
  ].reverse();
  return new Cuts(
    firstPerSlot.slice(0, MAX_CONSTRAINED_SLOTS).flatMap(({ slot, line }): SlotOrder[] => {
      const trace = slots.find((entry) => entry.slot === slot)?.trace;
      const numberOf = (placeIndex: number): number =>
        lineNumbers.ofPlace(trace!.places![placeIndex]!);
      return trace === undefined
        ? []
        : [{ lines: trace.events.map((traced) => numberOf(traced.line)), wrong: numberOf(line) }];
    }),
  );
}

/**
 * Merges all events again, in an order in which the violations have the causes that were reported.
 */
async function mergeInReportedOrder(
  parts: readonly NodeLog[],
  header: TraceHeader,
  lineNumbers: LineNumbers,
  { trust, unit }: BlindSpots,
  orderConsumer: OrderTaker,
  constraints: Cuts,
): Promise<Merged> {
  // Use fresh blind spots, because the events have been surveyed once already.
  const createBlindSpots = (): BlindSpots => new BlindSpots(header, trust, unit);
  try {
    return await merged(parts, header, lineNumbers, createBlindSpots(), orderConsumer, constraints);
  } catch (error) {
    // The constraints may require buffering too many events. Fall back to an unconstrained order.
    if (!(error instanceof TraceError) || error.code !== 'LIMIT') throw error;
    return await merged(parts, header, lineNumbers, createBlindSpots(), orderConsumer);
  }
}

type EventsByNode = Map<string, PartEvent[]>;

/** `unnamed` collects the multi-slot promises that do not name the projected slot. */
interface ProjectionInputs {
  readonly unnamed: Set<TraceEvent>;
  readonly upto: VotesUpTo;
  readonly horizon: CausalHorizon | undefined;
}

/**
 * Reads the logs again, and returns a function that gives each node's events as one slot sees them.
 */
async function collectSlotEvents(
  parts: readonly NodeLog[],
  slots: readonly number[],
  header: TraceHeader,
  { unnamed, upto, horizon }: ProjectionInputs,
): Promise<(slot: number, slotHeader: TraceHeader) => EventsByNode> {
  const eventsBySlot = new Map(slots.map((slot): [number, Heard<Required<Place>>[]] => [slot, []]));
  const elections = new Elections<Required<Place>>(header);
  const nodes = new Set<string>();
  const collect = (event: TraceEvent, place: Required<Place>): void => {
    nodes.add(event.at);
    horizon?.seeAnswer(event);
    const position: EventPosition = { time: event.at, order: Number(event.i) };
    const isNamed = onlySlotOf(event) !== undefined || isOfElection(event);
    for (const slot of isNamed ? slotsNamed(event) : slots) {
      const isCumulativeVote =
        event.kind === 'accepted' && event.upto !== undefined && Number(event.upto) >= slot;
      const projected = isCumulativeVote ? event : eventIn(event, slot);
      if (projected !== null)
        eventsBySlot.get(slot)?.push({ event: projected, place, ...position });
    }
    if (isOfElection(event)) elections.add(event, place, position);
  };
  if (slots.length > 0)
    for (const part of parts)
      await forEachEvent(part, ({ event, line }) =>
        collect(event, { file: part.trace.file, line }),
      );
  return (slot, slotHeader) => {
    const slotEvents = eventsBySlot.get(slot)!;
    const electionEvents = elections.heardIn(slot, slotHeader, slotEvents);
    for (const { event } of electionEvents) if (event.kind === 'promise') unnamed.add(event);
    const byNode: EventsByNode = new Map([...nodes].map((node) => [node, []]));
    for (const { event, place, time } of [...slotEvents, ...electionEvents].sort(
      (a, b) => a.order - b.order,
    ))
      byNode.get(time)!.push({ event, ...place });
    for (const [node, events] of byNode) if (events.length === 0) byNode.delete(node);
    expandCumulativeVotes(byNode, new Ranks(header), upto);
    return byNode;
  };
}

async function forEachEvent(
  { trace, open }: NodeLog,
  onEvent: (traced: TracedEvent) => void,
): Promise<void> {
  if (open === null) {
    trace.events.forEach(onEvent);
    return;
  }
  const traceConsumer = {
    event: (event: TraceEvent, line: number) => onEvent({ event, line }),
    end: () => undefined,
  };
  const ignoringConsumer = { event: () => undefined, end: () => undefined };
  for await (const _ of readEach(open(), trace.file, (_context, { line }) =>
    line === trace.headerLine ? traceConsumer : ignoringConsumer,
  ));
}

/**
 * Replaces each node's first cumulative vote (`upto`) in a ballot by votes for that ballot's
 * proposals in this slot. If the ballot did not propose in slot order, the slot may not have been
 * proposed yet, so the vote is unknown.
 */
function expandCumulativeVotes(events: EventsByNode, ranks: Ranks, upto: VotesUpTo): void {
  const proposals = [...events.values()]
    .flat()
    .flatMap(({ event }) => (event.kind === 'accept' ? [event] : []));
  const hasBallot = (ballot: BallotToken) => (proposal: { readonly ballot: BallotToken }) =>
    ranks.of(proposal.ballot) === ranks.of(ballot);
  for (const [node, nodeEvents] of events) {
    const votedBallots = new Set<number>();
    events.set(
      node,
      nodeEvents.flatMap((entry) => {
        const { event } = entry;
        if (event.kind !== 'accepted' || event.upto === undefined) return [entry];
        if (votedBallots.has(ranks.of(event.ballot))) return [];
        votedBallots.add(ranks.of(event.ballot));
        const impliedVotes = proposals
          .filter(hasBallot(event.ballot))
          .map(({ value }) =>
            upto.isAscending(ranks.of(event.ballot)) ? voteIn(event, value) : unknownVotes(event),
          );
        return impliedVotes.map((projected) => ({
          ...entry,
          event: { ...projected, ...(event.i !== undefined && { i: event.i }) },
        }));
      }),
    );
  }
}

/**
 * Rewrites the findings about nodes and configurations from the merge's line numbers to indices
 * into `places`.
 */
function relocateFindings(
  checker: LogChecker,
  lineNumbers: LineNumbers,
  places: Required<Place>[],
): void {
  const placeOf = (line: number): number => places.push(lineNumbers.placeOf(line)) - 1;
  const relocated = new Map(
    checker.findings.map((finding) => [
      finding,
      { ...finding, because: finding.because.map(placeOf), line: placeOf(finding.line) },
    ]),
  );
  checker.findings.splice(0, relocated.size, ...relocated.values());
  const { disputes } = checker.configurations;
  disputes.splice(
    0,
    disputes.length,
    ...disputes.map((conflict) => ({ ...conflict, finding: relocated.get(conflict.finding)! })),
  );
}
