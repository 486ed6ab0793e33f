/** Turns what logs say into traces: a header, then the events, with the values that a log tells elsewhere or not at all. */
import { SLOT_KINDS } from '../trace/wire/slots.js';
import { isWhole } from '../trace/wire/whole.js';
import type { MapFile } from '../trace/wire/wire.js';
import { inOrder } from './ballots.js';
import type { MappedEvent } from './interpreter.js';
import { votersOf } from './map-file.js';
import { compilePattern } from './patterns.js';
import { Reports, reportsKnown } from './reports.js';
import { Values } from './values.js';

/** Of an event that has none. */
const NONE = Symbol('no value');
const ALL_ROLES = ['acceptor', 'leader', 'learner'];

/** The lines of one trace; `key`: which one of several. Throws SyntaxError for a ballot that is not as the map says. */
export const traceLines = (
  events: Iterable<MappedEvent>,
  source: MapFile,
  key: string,
): Generator<string> => new EventLines(events, source, key).of(events);

/** The lines of a trace that may be in several parts: what an event does not tell, the others do. */
export class EventLines {
  /** Ballots say all that is asked of it: what the values are does not matter. */
  private readonly hasNoValues: boolean;
  private readonly values: Values;
  readonly header: string;
  /** A promise that does not tell what it reported is no line of a trace where nobody knows: then promises are not complete. */
  private readonly isTold: ((event: MappedEvent) => boolean) | null;

  /** Of all parts; gone through more than once, and not kept. `nodes`: of all of them, if that is known. */
  constructor(
    events: Iterable<MappedEvent>,
    private readonly source: MapFile,
    key: string,
    nodes?: ReadonlySet<string>,
  ) {
    this.hasNoValues = hasNoValues(source);
    const names = new Names(source, nodes);
    const sorted = this.sorted(events);
    this.values = new Values(names.areKnown ? sorted : names.in(sorted));
    if (!names.areKnown || !tellsValues(source)) this.values.read();
    this.isTold = this.infersReports ? reportsKnown(sorted, source) : null;
    const isWhole = this.isTold === null || !some(sorted, (event) => !this.isTold!(event));
    this.header = JSON.stringify(headerOf(names, isWhole ? source : withoutPromises(source), key));
  }

  /** The header, and the lines of one part, which has all events of its nodes. */
  *of(part: Iterable<MappedEvent>): Generator<string> {
    yield this.header;
    const counts = new Map<string, number>();
    const reports = this.infersReports ? new Reports() : null;
    const isPerNode = this.source.header.order !== 'total';
    const hasNumbers = (this.source.ballots ?? 'integer') === 'integer';
    for (const event of this.sorted(part)) {
      if (this.isTold?.(event) === false) continue;
      const i = counts.get(event.at) ?? 0;
      counts.set(event.at, i + 1);
      if (isPerNode && reports === null && isSimple(event)) {
        const { at, kind, ballot, slot, loc } = event;
        const value = event.value ?? this.values.at(slot, ballot);
        if (value !== undefined) {
          yield JSON.stringify({
            at,
            kind,
            ballot: hasNumbers ? numbered(ballot) : ballot,
            slot: numbered(slot),
            value,
            loc,
            i,
          });
          continue;
        }
      }
      const line = this.hasNoValues
        ? asLogged(event, this.values, hasNumbers)
        : withValues(event, this.values, reports, hasNumbers);
      yield JSON.stringify(isPerNode ? { ...line, i } : line);
    }
  }

  private get infersReports(): boolean {
    return infersReports(this.source);
  }

  private sorted(events: Iterable<MappedEvent>): Iterable<MappedEvent> {
    return isSorted(this.source) ? inTheirOrder([...events]) : events;
  }
}

const hasNoValues = ({ header }: MapFile): boolean =>
  header.profile === 'register' || isWhole(header);

const infersReports = (source: MapFile): boolean =>
  !hasNoValues(source) &&
  source.lines.some(({ events = [] }) =>
    events.some(({ kind, votes }) => kind === 'promise' && votes === undefined),
  );

/** Nothing that other lines say is needed to make a line of any event, by what the map says. */
export const areToldAlone = (source: MapFile): boolean =>
  source.header.profile === 'multi' &&
  source.header.order !== 'total' &&
  (source.ballots ?? 'integer') === 'integer' &&
  !isSorted(source) &&
  !infersReports(source) &&
  tellsValues(source) &&
  source.lines.every(({ events = [] }) => events.every(({ sameAs }) => sameAs === undefined));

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

function some<Item>(items: Iterable<Item>, passes: (item: Item) => boolean): boolean {
  for (const item of items) if (passes(item)) return true;
  return false;
}

const withoutPromises = (source: MapFile): MapFile => ({
  ...source,
  header: {
    ...source.header,
    complete: (source.header.complete ?? []).filter((kind) => kind !== 'promise'),
  },
});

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
  ...(sameAs !== undefined &&
    event.value === undefined && { value: values.at(event.slot, ballot) }),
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

/** The event with all that it must tell; one that may tell any of several things tells that lines are missing. */
function withValues(
  { sameAs: _, order: __, ...event }: MappedEvent,
  values: Values,
  reports: Reports | null,
  hasNumbers: boolean,
): object {
  reports?.see(event);
  const told = event.kind === 'promise' ? (event.votes ?? reports?.of(event)) : event.votes;
  const votes = told?.map((vote) => ({
    ...vote,
    value: vote.value ?? values.at(vote.slot ?? event.slot, vote.ballot),
  }));
  const value =
    event.value ??
    (SLOT_KINDS.has(event.kind) && !('upto' in event) ? values.at(event.slot, event.ballot) : NONE);
  if (
    value === undefined ||
    votes?.some((vote) => vote.value === undefined) === true ||
    (event.kind === 'promise' && votes === undefined)
  )
    return { kind: 'lost', at: event.at, loc: event.loc, 'x-line': event['x-line'] };
  const { ballot, slot } = event;
  return {
    ...event,
    ...(ballot !== undefined && { ballot: hasNumbers ? numbered(ballot) : ballot }),
    ...(slot !== undefined && { slot: numbered(slot) }),
    ...(value !== NONE && { value }),
    ...(votes && { votes }),
  };
}

/** The same to the format, and read many times as fast. */
const numbered = (text: string): string | number =>
  /^(?:0|[1-9][0-9]{0,8})$/.test(text) ? Number(text) : text;

function headerOf(names: Names, source: MapFile, key: string): object {
  const { name = 'log', header, ballots = 'integer', patterns } = source;
  const {
    profile,
    order = 'per-node',
    complete = [],
    durable = 'before-send',
    nodes,
    noop,
    finishes,
    since,
    stamp,
  } = header;
  const { of: _, ...quorums } = { of: '', kind: 'majority', ...header.quorums };
  const voters = votersOf(source);
  const pattern = voters === undefined ? undefined : compilePattern(voters, patterns);
  const isAcceptor = (id: string): boolean => pattern?.test(id) !== false;
  const ids = nodes ?? [...names.nodes].sort();
  return {
    format: 'paxos-trace',
    version: stamp !== undefined ? '1.2' : since === undefined ? '1.0' : '1.1',
    ...(key !== '' && { id: key, title: key }),
    profile,
    nodes: ids.map((id) => ({ id, roles: isAcceptor(id) ? ALL_ROLES : ALL_ROLES.slice(1) })),
    quorums,
    ballots:
      ballots === 'integer'
        ? { kind: 'integer' }
        : { kind: 'list', order: inOrder(names.ballots, ballots) },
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
  };
}

/** The nodes and ballots that events mention; all of these are known when the events have gone through. */
class Names {
  readonly nodes: Set<string>;
  readonly ballots = new Set<string>();
  /** No event need be looked at for them. */
  readonly areKnown: boolean;
  private readonly areListed: boolean;

  constructor({ ballots = 'integer' }: MapFile, nodes?: ReadonlySet<string>) {
    this.nodes = new Set(nodes);
    this.areListed = ballots !== 'integer';
    this.areKnown = nodes !== undefined && !this.areListed;
  }

  *in(events: Iterable<MappedEvent>): Generator<MappedEvent> {
    for (const event of events) {
      this.nodes.add(event.at);
      if (this.areListed) for (const ballot of ballotsOf(event)) this.ballots.add(ballot);
      yield event;
    }
  }
}

function* ballotsOf({ ballot, votes = [], ...rest }: MappedEvent): Generator<string> {
  if (ballot !== undefined) yield ballot;
  for (const vote of votes) yield vote.ballot;
  if ('promised' in rest && typeof rest.promised === 'string') yield rest.promised;
}
