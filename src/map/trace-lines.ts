/** Turns what logs say into traces: a header, then the events, with the values that a log tells elsewhere or not at all. */
import { SLOT_KINDS } from '../trace/wire/slots.js';
import { isLog, traceProfileOf } from '../trace/wire/profiles.js';
import type { MapFile } from '../trace/wire/wire.js';
import { inOrder } from './ballots.js';
import type { MappedEvent } from './interpreter.js';
import { votersOf } from './map-file.js';
import { compilePattern } from './patterns.js';
import type { TraceFacts } from './reading.js';
import { Values } from './values.js';

const ALL_ROLES = ['acceptor', 'leader', 'learner'];

/** The lines of one trace. Throws SyntaxError for a ballot that is not as the map says. */
export const traceLines = (
  events: Iterable<MappedEvent>,
  source: MapFile,
  facts: TraceFacts,
): Generator<string> => new EventLines(events, source, facts).of(events);

/** The lines of a trace that may be in several parts. One part may hold the values of another's events. */
export class EventLines {
  readonly header: string;
  private readonly values: Values;
  /** The `configure` events that each node starts with. */
  private readonly configurations: readonly object[];

  /** `events`: those of all parts. They are read at most once, and not kept. */
  constructor(
    events: Iterable<MappedEvent>,
    private readonly source: MapFile,
    facts: TraceFacts,
  ) {
    this.values = new Values(source);
    const ballots = new Set<string>();
    const listsBallots = !hasIntegerBallots(source);
    const needsValues = hasSameAs(source) || !(hasNoValues(source) || tellsValues(source));
    for (const event of listsBallots || needsValues ? this.sorted(events) : []) {
      if (needsValues) this.values.add(event);
      if (listsBallots) for (const ballot of ballotsOf(event)) ballots.add(ballot);
    }
    this.header = JSON.stringify(headerOf(source, facts, ballots));
    const isAcceptor = acceptorTest(source);
    this.configurations = (facts.membership?.changes ?? []).map(({ members, ...change }) => ({
      kind: 'configure',
      ...change,
      members: members.filter(isAcceptor),
      quorums: { kind: 'majority' },
    }));
  }

  /** The header, and the lines of one part, which has all events of its nodes. */
  *of(part: Iterable<MappedEvent>): Generator<string> {
    yield this.header;
    const counts = new Map<string, number>();
    const isPerNode = this.source.header.order !== 'total';
    const hasNumbers = hasIntegerBallots(this.source);
    const toLine = hasNoValues(this.source) ? asLogged : withValues;
    for (const event of this.sorted(part)) {
      const { at, kind, loc } = event;
      let i = counts.get(at) ?? 0;
      // Only some nodes log a member list, and late. A configuration applies by slot, not by time.
      for (; i < this.configurations.length; i++)
        yield JSON.stringify({ at, ...this.configurations[i], ...(isPerNode && { i }) });
      counts.set(at, i + 1);
      if (isPerNode && isSimple(event)) {
        const { ballot, slot } = event;
        const value = this.values.of(slot, ballot, event.value);
        const named = hasNumbers ? numbered(ballot) : ballot;
        yield JSON.stringify({ at, kind, ballot: named, slot: numbered(slot), value, loc, i });
      } else {
        const line = toLine(event, this.values, hasNumbers);
        yield JSON.stringify(isPerNode ? { ...line, i } : line);
      }
    }
  }

  private sorted(events: Iterable<MappedEvent>): Iterable<MappedEvent> {
    return isSorted(this.source) ? inTheirOrder([...events]) : events;
  }
}

/** These profiles are checked by their ballots, whatever the values are. */
const hasNoValues = ({ header }: MapFile): boolean => !traceProfileOf(header).comparesValues;

const hasIntegerBallots = ({ ballots = 'integer' }: MapFile): boolean => ballots === 'integer';

const hasSameAs = ({ lines }: MapFile): boolean =>
  lines.some(({ events = [] }) => events.some(({ sameAs }) => sameAs !== undefined));

const omitsReports = ({ lines }: MapFile): boolean =>
  lines.some(({ events = [] }) =>
    events.some(({ kind, votes }) => kind === 'promise' && votes === undefined),
  );

/** True if the map's events can be written as trace lines without knowing any other event. */
export const areToldAlone = (source: MapFile): boolean =>
  isLog(source.header) &&
  source.header.order !== 'total' &&
  hasIntegerBallots(source) &&
  !isSorted(source) &&
  tellsValues(source) &&
  !hasSameAs(source) &&
  source.lines.every(({ members }) => members?.epoch === undefined);

/** The line of such an event; `i`: which one of its node it is. */
export function lineAlone(event: MappedEvent, i: number): string {
  const { at, kind, ballot, slot, value, loc } = event;
  if (isSimple(event))
    return JSON.stringify({
      at,
      kind,
      ballot: numbered(event.ballot),
      slot: numbered(event.slot),
      value,
      loc,
      i,
    });
  return JSON.stringify({
    ...event,
    ...(ballot !== undefined && { ballot: numbered(ballot) }),
    ...(slot !== undefined && { slot: numbered(slot) }),
    i,
  });
}

/** Most events of a long log are, and take a third of the time then. */
const isSimple = (
  event: MappedEvent,
): event is MappedEvent & { readonly ballot: string; readonly slot: string } =>
  event.ballot !== undefined &&
  event.slot !== undefined &&
  SLOT_KINDS.has(event.kind) &&
  Object.keys(event).length === (event.value === undefined ? 5 : 6);

/** Then all events are in memory at once. */
export const isSorted = ({ sort }: MapFile): boolean => sort !== undefined;

/** Of logs whose order a map names. Those that have none stay behind the one before them. */
function inTheirOrder(events: readonly MappedEvent[]): readonly MappedEvent[] {
  if (!events.some(({ order }) => order !== undefined)) return events;
  const places = new Map(
    inOrder(new Set(events.map(({ order = '' }) => order)), 'moments').map((name, place) => [
      name,
      place,
    ]),
  );
  let last = 0;
  const placed = events.map((event) => ({
    event,
    place: (last = event.order === undefined ? last : places.get(event.order)!),
  }));
  return placed.sort((one, other) => one.place - other.place).map(({ event }) => event);
}

/** With no more than the log tells. */
const asLogged = (
  { sameAs, order: _, ballot, ...event }: MappedEvent,
  values: Values,
  hasNumbers: boolean,
): object => ({
  ...event,
  ...(ballot !== undefined && { ballot: hasNumbers ? numbered(ballot) : ballot }),
  ...(sameAs !== undefined && { value: values.of(event.slot, ballot, event.value) }),
});

/** As far as the map says, each line tells the value that a trace needs. */
const tellsValues = ({ lines }: MapFile): boolean =>
  lines.every(({ events = [] }) =>
    events.every(
      ({ kind, upto, value, votes }) =>
        (value !== undefined || upto !== undefined || !SLOT_KINDS.has(kind)) &&
        (votes === undefined || (Array.isArray(votes) && votes.length === 0)),
    ),
  );

/** The event with every value that the logs determine. Unknown values are omitted. */
function withValues(
  { sameAs: _, order: __, ...event }: MappedEvent,
  values: Values,
  hasNumbers: boolean,
): object {
  const { kind, at, ballot, slot, loc } = event;
  const hasValue = SLOT_KINDS.has(kind) && !('upto' in event);
  const value = hasValue ? values.of(slot, ballot, event.value) : event.value;
  // An event with neither a value nor a ballot cannot be written in a trace.
  if (hasValue && value === undefined && ballot === undefined)
    return { kind: 'lost', at, 'x-gap': 'unreadable', loc, 'x-line': event['x-line'] };
  const votes = event.votes?.map((vote) => ({
    ...vote,
    value: values.of(vote.slot ?? slot, vote.ballot, vote.value),
  }));
  return {
    ...event,
    ...(ballot !== undefined && { ballot: hasNumbers ? numbered(ballot) : ballot }),
    ...(slot !== undefined && { slot: numbered(slot) }),
    value,
    votes,
  };
}

/** The same to the format, and read many times as fast. */
const numbered = (text: string): string | number =>
  /^(?:0|[1-9][0-9]{0,8})$/.test(text) ? Number(text) : text;

function acceptorTest(source: MapFile): (id: string) => boolean {
  const voters = votersOf(source);
  const pattern = voters === undefined ? undefined : compilePattern(voters, source.patterns);
  return (id) => pattern?.test(id) !== false;
}

function clusterOf(source: MapFile, { nodes: logged, membership }: TraceFacts): object {
  const { of: _, ...quorums } = { of: '', kind: 'majority', ...source.header.quorums };
  const { initial = [], changes = [] } = membership ?? {};
  const listed = [...initial, ...changes.flatMap(({ members }) => members)];
  const ids = source.header.nodes ?? [...new Set([...logged, ...listed])].sort();
  const isAcceptor = acceptorTest(source);
  const nodes = ids.map((id) => ({ id, roles: isAcceptor(id) ? ALL_ROLES : ALL_ROLES.slice(1) }));
  const isFixed = changes.length === 0 && source.header.nodes !== undefined;
  const acceptors = ids.filter(isAcceptor);
  const size = acceptors.filter((id) => initial.includes(id)).length;
  if (isFixed || size === 0 || size === acceptors.length || quorums.kind !== 'majority')
    return { nodes, quorums };
  // A header declares the acceptors of all configurations. Those that are not members yet weigh 0.
  const weights = Object.fromEntries(acceptors.map((id) => [id, Number(initial.includes(id))]));
  const majority = Math.floor(size / 2) + 1;
  return { nodes, quorums: { kind: 'weighted', weights, phase1: majority, phase2: majority } };
}

function versionOf(source: MapFile): string {
  const { stamp, since } = source.header;
  if (stamp !== undefined) return '1.2';
  return since === undefined && tellsValues(source) && !omitsReports(source) ? '1.0' : '1.1';
}

function headerOf(source: MapFile, facts: TraceFacts, ballotNames: ReadonlySet<string>): object {
  const { name = 'log', header, ballots = 'integer' } = source;
  const { key, provenance } = facts;
  const {
    profile,
    order = 'per-node',
    complete = [],
    durable = 'before-send',
    noop,
    finishes,
    since,
    stamp,
  } = header;
  return {
    format: 'paxos-trace',
    version: versionOf(source),
    ...(key !== '' && { id: key, title: key }),
    profile,
    ...clusterOf(source, facts),
    ballots:
      ballots === 'integer'
        ? { kind: 'integer' }
        : { kind: 'list', order: inOrder(ballotNames, ballots) },
    order,
    complete,
    durable,
    source: { implementation: name },
    ...(noop !== undefined && { noop }),
    ...(since !== undefined && { since }),
    ...(finishes !== undefined && { finishes }),
    ...(stamp !== undefined && { stamp }),
    // Reports show where the log says it, not this line.
    'x-mapped': true,
    'x-log': provenance,
  };
}

function* ballotsOf({ ballot, votes = [], ...rest }: MappedEvent): Generator<string> {
  if (ballot !== undefined) yield ballot;
  for (const vote of votes) yield vote.ballot;
  if ('promised' in rest && typeof rest.promised === 'string') yield rest.promised;
}
