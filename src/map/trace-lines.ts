/**
 * Serializes mapped events as a trace: a header, then the events, with omitted values filled in
 * where the logs determine them.
 */

import { isMultiPaxos, traceProfileOf } from '../trace/wire/profiles.js';
import { SLOT_KINDS } from '../trace/wire/slots.js';
import { versionNeededBy } from '../trace/wire/versions.js';
import type { MapFile } from '../trace/wire/wire.js';
import { sortBallotNames } from './fields/ballots.js';
import { separateGenerations } from './generations.js';
import type { MappedEvent } from './interpreter.js';
import { acceptorPatternOf } from './map-file.js';
import type { TraceFacts } from './mapping-pass.js';
import { type CombinedTrace, combineReplies } from './replies/combine.js';
import { hasReplies } from './replies/fields.js';
import { compilePattern } from './syntax/patterns.js';
import { ValueResolver } from './values.js';

const ALL_ROLES = ['acceptor', 'leader', 'learner'];

/**
 * Returns the lines of one trace. Throws SyntaxError if a ballot does not have the form that the
 * map declares.
 */
export const mappedTraceLines = (
  events: Iterable<MappedEvent>,
  source: MapFile,
  facts: TraceFacts,
): Generator<string> => new MappedTraceWriter(events, source, facts).linesOf(events);

/**
 * Serializes the events extracted from log files as trace lines. The trace may be split into parts,
 * one per group of nodes. An omitted value may be inferred from an event in another part.
 */
export class MappedTraceWriter {
  readonly header: string;
  /**
   * True if the trace is left out, because its replies have no vote to be compared with. If no trace
   * has a vote, all are kept, so that the report can name the missing log setting.
   */
  readonly isOmitted: boolean;
  private readonly isPerNode: boolean;
  private readonly values: ValueResolver;
  /**
   * The `configure` events (membership changes) that are inserted at the start of each node's
   * events.
   */
  private readonly configurations: readonly object[];

  /**
   * `events` must contain the events of all nodes in the trace. The iterable is read at most once
   * and is not retained.
   */
  constructor(
    events: Iterable<MappedEvent>,
    private readonly source: MapFile,
    facts: TraceFacts,
  ) {
    this.isPerNode = facts.order === 'per-node';
    this.values = new ValueResolver(source);
    const ballots = new Set<string>();
    const needsBallotList = !hasIntegerBallots(source);
    const needsValues = hasSameAs(source) || !(ignoresValues(source) || capturesAllValues(source));
    const combined = hasReplies(source) ? this.combineReplies(events) : undefined;
    this.isOmitted = combined?.isIdle === true && hasVotesAndNoGaps(source, facts);
    const isReadTwice = needsBallotList || needsValues;
    for (const event of combined?.events ?? (isReadTwice ? this.sortIfNeeded(events) : [])) {
      if (needsValues) this.values.add(event);
      if (needsBallotList) for (const ballot of ballotsOf(event)) ballots.add(ballot);
    }
    this.header = JSON.stringify(
      headerOf(
        source,
        combined
          ? withReplyFacts(facts, combined, source)
          : withGenerationGaps(facts, events, source),
        ballots,
      ),
    );
    const isAcceptor = createAcceptorPredicate(source);
    this.configurations = (facts.membership?.changes ?? []).map(({ members, ...change }) => ({
      kind: 'configure',
      ...change,
      members: members.filter(isAcceptor),
      quorums: { kind: 'majority' },
    }));
  }

  /**
   * Yields the trace header and the event lines of one part of the trace. The part must contain all
   * events of its nodes.
   */
  *linesOf(part: Iterable<MappedEvent>): Generator<string> {
    if (this.isOmitted) return;
    yield this.header;
    const countsByNode = new Map<string, number>();
    const { isPerNode } = this;
    const hasNumericBallots = hasIntegerBallots(this.source);
    const toLine = ignoresValues(this.source) ? toLineAsLogged : toLineWithValues;
    for (const event of this.sortIfNeeded(part)) {
      const { at } = event;
      let i = countsByNode.get(at) ?? 0;
      // Insert all membership changes before each node's first event, because only some nodes log
      // those changes, and often late. Moving them is safe, because a configuration takes effect at
      // a slot, not at a point in time.
      for (; i < this.configurations.length; i++)
        yield JSON.stringify({ at, ...this.configurations[i], ...(isPerNode && { i }) });
      countsByNode.set(at, i + 1);
      if (isPerNode && isPlainSlotEvent(event) && event.ballot !== undefined) {
        const value = this.values.valueFor(event.slot, event.ballot, event.value);
        yield serializePlainEvent(event, value, hasNumericBallots, i);
      } else {
        const line = toLine(event, this.values, hasNumericBallots);
        yield JSON.stringify(isPerNode ? { ...line, i } : line);
      }
    }
  }

  private sortIfNeeded(events: Iterable<MappedEvent>): Iterable<MappedEvent> {
    if (!needsSorting(this.source)) return events;
    if (hasReplies(this.source)) return this.combineReplies(events).events;
    const sortedEvents = sortByOrderKey([...events]);
    return this.source.generations === true
      ? separateGenerations(sortedEvents).events
      : sortedEvents;
  }

  private combineReplies(events: Iterable<MappedEvent>): CombinedTrace {
    const { ballots: order = 'integer' } = this.source;
    return combineReplies([...events], (ballots) => sortBallotNames(ballots, order));
  }
}

/** Returns true if some trace is known to have votes, and this trace has no unreadable records. */
const hasVotesAndNoGaps = ({ header }: MapFile, { provenance }: TraceFacts): boolean =>
  header.complete?.includes('accepted') === true &&
  !provenance.neverLogged.includes('accepted') &&
  provenance.unreadable.length === 0;

function withReplyFacts(
  facts: TraceFacts,
  { nodes, gaps }: CombinedTrace,
  { requires }: MapFile,
): TraceFacts {
  const lacksAllVotes = gaps.length === 0 && facts.provenance.neverLogged.includes('accepted');
  const reasons = lacksAllVotes ? [{ reason: 'no acceptor logged a vote', count: 1 }] : gaps;
  const missingReplies = { reasons, ...(requires !== undefined && { requires }) };
  const provenance = { ...facts.provenance, ...(reasons.length > 0 && { missingReplies }) };
  return { ...facts, nodes, provenance };
}

/** Records each missing release as an ambiguity, so that the trace cannot conform. */
function withGenerationGaps(
  facts: TraceFacts,
  events: Iterable<MappedEvent>,
  { generations }: MapFile,
): TraceFacts {
  if (generations !== true) return facts;
  const { gapReasons } = separateGenerations(sortByOrderKey([...events]));
  if (gapReasons.length === 0) return facts;
  return { ...facts, provenance: { ...facts.provenance, ambiguities: gapReasons } };
}

/**
 * Returns true if the trace's protocol is checked by comparing ballots and never values, so that
 * omitted values need not be inferred.
 */
const ignoresValues = ({ header }: MapFile): boolean => !traceProfileOf(header).comparesValues;

const hasIntegerBallots = ({ ballots = 'integer' }: MapFile): boolean => ballots === 'integer';

const hasSameAs = ({ lines }: MapFile): boolean =>
  lines.some(({ events = [] }) => events.some(({ sameAs }) => sameAs !== undefined));

const omitsReports = ({ lines }: MapFile): boolean =>
  lines.some(({ events = [] }) =>
    events.some(({ kind, votes }) => kind === 'promise' && votes === undefined),
  );

/**
 * Returns true if every event that this log map produces can be serialized on its own, without
 * information from other events.
 */
export const hasSelfContainedEvents = (source: MapFile): boolean =>
  isMultiPaxos(source.header) &&
  source.header.order !== 'total' &&
  hasIntegerBallots(source) &&
  !needsSorting(source) &&
  capturesAllValues(source) &&
  !hasSameAs(source) &&
  source.lines.every(({ members }) => members?.epoch === undefined);

/**
 * Serializes an event whose trace line does not depend on any other event. `i` is the event's index
 * among the events of its node.
 */
export function serializeSelfContainedEvent(event: MappedEvent, i: number): string {
  const { ballot, slot, value } = event;
  if (isPlainSlotEvent(event)) return serializePlainEvent(event, value, true, i);
  return JSON.stringify({
    ...event,
    ...(ballot !== undefined && { ballot: toNumberIfShort(ballot) }),
    ...(slot !== undefined && { slot: toNumberIfShort(slot) }),
    i,
  });
}

/** Most events have a slot, and no other optional field than a ballot and a value. */
const isPlainSlotEvent = (event: MappedEvent): boolean =>
  event.slot !== undefined &&
  SLOT_KINDS.has(event.kind) &&
  Object.keys(event).length ===
    4 + Number(event.ballot !== undefined) + Number(event.value !== undefined);

const SHORT_NUMBER = /^(?:0|[1-9][0-9]{0,8})$/;

const toJson = (value: unknown): string =>
  typeof value === 'string' && /^[ !#-[\]-~]*$/.test(value) ? `"${value}"` : JSON.stringify(value);

const numberToJson = (text: string): string => (SHORT_NUMBER.test(text) ? text : toJson(text));

/** This takes a fraction of the time of `JSON.stringify`. */
function serializePlainEvent(
  { at, kind, ballot, slot, loc }: MappedEvent,
  value: unknown,
  hasNumericBallots: boolean,
  i: number,
): string {
  let line = `{"at":${toJson(at)},"kind":"${kind}"`;
  if (ballot !== undefined)
    line += `,"ballot":${hasNumericBallots ? numberToJson(ballot) : toJson(ballot)}`;
  line += `,"slot":${numberToJson(slot!)}`;
  if (value !== undefined) line += `,"value":${toJson(value)}`;
  return `${line},"loc":${toJson(loc)},"i":${i}}`;
}

/** Returns true if the map sorts its events, which requires holding all of them in memory. */
export const needsSorting = (source: MapFile): boolean =>
  source.sort !== undefined || hasReplies(source);

/**
 * Sorts events by their sort key. An event without a sort key stays directly after the event that
 * preceded it.
 */
function sortByOrderKey(events: readonly MappedEvent[]): readonly MappedEvent[] {
  if (!events.some(({ order }) => order !== undefined)) return events;
  const ranks = new Map(
    sortBallotNames(new Set(events.map(({ order = '' }) => order)), 'moments').map((name, rank) => [
      name,
      rank,
    ]),
  );
  let lastRank = 0;
  const rankedEvents = events.map((event) => ({
    event,
    place: (lastRank = event.order === undefined ? lastRank : ranks.get(event.order)!),
  }));
  return rankedEvents.sort((a, b) => a.place - b.place).map(({ event }) => event);
}

/**
 * Converts an event to a trace line without inferring omitted values. Only an event with a `sameAs`
 * field gets an inferred value: that of the ballot which the field names.
 */
const toLineAsLogged = (
  { sameAs, order: _, ballot, ...event }: MappedEvent,
  values: ValueResolver,
  hasNumericBallots: boolean,
): object => ({
  ...event,
  ...(ballot !== undefined && { ballot: hasNumericBallots ? toNumberIfShort(ballot) : ballot }),
  ...(sameAs !== undefined && { value: values.valueFor(event.slot, ballot, event.value) }),
});

/** Returns true if the map captures a value for every event that needs one. */
const capturesAllValues = ({ lines }: MapFile): boolean =>
  lines.every(({ events = [] }) =>
    events.every(
      ({ kind, upto, value, votes }) =>
        (value !== undefined || upto !== undefined || !SLOT_KINDS.has(kind)) &&
        (votes === undefined || (Array.isArray(votes) && votes.length === 0)),
    ),
  );

/**
 * Converts an event to a trace line, filling in the values that can be inferred from other log
 * lines. Values that remain unknown are omitted.
 */
function toLineWithValues(
  { sameAs: _, order: __, ...event }: MappedEvent,
  values: ValueResolver,
  hasNumericBallots: boolean,
): object {
  const { kind, at, ballot, slot, loc } = event;
  const hasValue = SLOT_KINDS.has(kind) && !('upto' in event);
  const value = hasValue ? values.valueFor(slot, ballot, event.value) : event.value;
  // An event with neither a value nor a ballot cannot be written in a trace.
  if (hasValue && value === undefined && ballot === undefined)
    return { kind: 'lost', at, 'x-gap': 'unreadable', loc, 'x-line': event['x-line'] };
  const votes = event.votes?.map((vote) => ({
    ...vote,
    value: values.valueFor(vote.slot ?? slot, vote.ballot, vote.value),
  }));
  return {
    ...event,
    ...(ballot !== undefined && { ballot: hasNumericBallots ? toNumberIfShort(ballot) : ballot }),
    ...(slot !== undefined && { slot: toNumberIfShort(slot) }),
    value,
    votes,
  };
}

/**
 * Converts a short decimal string to a number. The trace format treats "7" and 7 as equal, but
 * numbers are parsed much faster.
 */
const toNumberIfShort = (text: string): string | number =>
  SHORT_NUMBER.test(text) ? Number(text) : text;

function createAcceptorPredicate(source: MapFile): (id: string) => boolean {
  const acceptorPattern = acceptorPatternOf(source);
  const pattern =
    acceptorPattern === undefined ? undefined : compilePattern(acceptorPattern, source.patterns);
  return (id) => pattern?.test(id) !== false;
}

function nodesAndQuorumsOf(
  source: MapFile,
  { nodes: loggingNodes, voters, membership, roles }: TraceFacts,
): { nodes: object[]; quorums: object; unknownAcceptors: readonly string[] } {
  const { of: _, ...quorums } = { of: '', kind: 'majority', ...source.header.quorums };
  const { initialMembers = [], changes = [] } = membership ?? {};
  const listedMembers = [...initialMembers, ...changes.flatMap(({ members }) => members)];
  const ids =
    source.header.nodes ?? [...new Set([...loggingNodes, ...voters, ...listedMembers])].sort();
  const isAcceptor = createAcceptorPredicate(source);
  const nodes = ids.map((id) => ({ id, roles: isAcceptor(id) ? ALL_ROLES : ALL_ROLES.slice(1) }));
  const isFixed = changes.length === 0 && source.header.nodes !== undefined;
  const acceptors = ids.filter(isAcceptor);
  const initialAcceptorCount = acceptors.filter((id) => initialMembers.includes(id)).length;
  if (
    isFixed ||
    initialAcceptorCount === 0 ||
    initialAcceptorCount === acceptors.length ||
    quorums.kind !== 'majority'
  ) {
    const unknownAcceptors =
      source.header.quorums === undefined
        ? roles.unknownAcceptorsAmong(ids, new Set([...voters, ...listedMembers]))
        : [];
    return { nodes, quorums, unknownAcceptors };
  }
  // The trace header lists the acceptors of all configurations. Acceptors that are not initial
  // members get a voting weight of 0.
  const weights = Object.fromEntries(
    acceptors.map((id) => [id, Number(initialMembers.includes(id))]),
  );
  const majority = Math.floor(initialAcceptorCount / 2) + 1;
  return {
    nodes,
    quorums: { kind: 'weighted', weights, phase1: majority, phase2: majority },
    unknownAcceptors: [],
  };
}

function versionOf(source: MapFile): string {
  const { stamp, since } = source.header;
  const templates = [...(source.first ?? []), ...source.lines.flatMap(({ events = [] }) => events)];
  const version = versionNeededBy(source.header, templates);
  if (version !== undefined) return version;
  if (stamp !== undefined) return '1.2';
  return since === undefined && capturesAllValues(source) && !omitsReports(source) ? '1.0' : '1.1';
}

function mappedKindsOf(source: MapFile): string[] {
  const templates = [...(source.first ?? []), ...source.lines.flatMap(({ events = [] }) => events)];
  const consumedKinds = hasReplies(source) ? ['prepare', 'reply'] : [];
  return [...new Set(templates.map(({ kind }) => kind))].filter(
    (kind) => !consumedKinds.includes(kind) && source.partial?.includes(kind) !== true,
  );
}

function headerOf(source: MapFile, facts: TraceFacts, ballotNames: ReadonlySet<string>): object {
  const { name = 'log', header, ballots = 'integer' } = source;
  const { key, order, provenance } = facts;
  const {
    profile,
    complete = [],
    exceptions,
    durable = 'before-send',
    noop,
    finishes,
    since,
    stamp,
    activation,
    configuration,
  } = header;
  const { nodes, quorums, unknownAcceptors } = nodesAndQuorumsOf(source, facts);
  return {
    format: 'paxos-trace',
    version: versionOf(source),
    ...(key !== '' && { id: key, title: key }),
    profile,
    nodes,
    quorums,
    ballots:
      ballots === 'integer'
        ? { kind: 'integer' }
        : { kind: 'list', order: sortBallotNames(ballotNames, ballots) },
    order,
    complete,
    ...(exceptions !== undefined && { exceptions }),
    durable,
    source: { implementation: name },
    ...(noop !== undefined && { noop }),
    ...(since !== undefined && { since }),
    ...(finishes !== undefined && { finishes }),
    ...(stamp !== undefined && { stamp }),
    ...(activation !== undefined && { activation }),
    ...(configuration !== undefined && { configuration }),
    // This flag makes reports cite the original log line instead of the generated trace line.
    'x-mapped': true,
    'x-log': {
      ...provenance,
      mappedKinds: mappedKindsOf(source),
      ...(unknownAcceptors.length > 0 && { unknownAcceptors }),
    },
  };
}

function* ballotsOf({ ballot, votes = [], ...otherFields }: MappedEvent): Generator<string> {
  if (ballot !== undefined) yield ballot;
  for (const vote of votes) if (vote.ballot !== undefined) yield vote.ballot;
  if ('promised' in otherFields && typeof otherFields.promised === 'string')
    yield otherFields.promised;
}
