/**
 * Logs of any length, as traces: events are put aside as they are found (event-store.ts), and made lines of traces again when these are read. What
 * it takes for granted of maps and events, map.ts does in memory, with all lines and no short cuts: stored-logs.test.ts compares them.
 */
import { Spool } from '../trace/files/spool.js';
import { traceError } from '../trace/parse/errors.js';
import { EventStore } from './event-store.js';
import { FittingLines } from './fitting-lines.js';
import type { MappedEvent, Taken } from './interpreter.js';
import { literalsOf } from './literals.js';
import type { LogFile } from './map.js';
import { asBytes, sorted, takeAll } from './map.js';
import type { LineRule, LogMap } from './map-file.js';
import { Reading } from './reading.js';
import type { LogRecord } from './records.js';
import { MAX_TEXT, recordOf, recordsOf } from './records.js';
import { areToldAlone, EventLines, isSorted, lineAlone } from './trace-lines.js';
import { traceProfileOf } from '../trace/wire/profiles.js';

/** What the logs of some nodes say of one trace. */
export interface StoredPart {
  readonly files: readonly string[];
  /** As the file of a trace, as often as it is asked for. */
  readonly open: () => AsyncIterable<Uint8Array>;
}

export interface StoredLogs {
  readonly parts: readonly StoredPart[];
  /** Lines, or rows. */
  readonly records: number;
  readonly events: number;
  /** By reason, the number of records that may be events and cannot be read. */
  readonly unreadable: ReadonlyMap<string, number>;
}

/** What one log says of one trace. */
interface Stretch {
  readonly key: string;
  readonly file: string;
  readonly nodes: Set<string>;
}

/** Reads logs by a map. Throws TraceError for a log or a map that is at fault, with the place. */
export async function storeLogs(map: LogMap, logs: AsyncIterable<LogFile>): Promise<StoredLogs> {
  const store = new EventStore<MappedEvent>();
  const stretches = new Map<string, Stretch>();
  /** Then lines are made at once, and not of events that were put aside and read again. */
  const areAlone = areToldAlone(map.source);
  /** By trace and node. */
  const counts = new Map<string, Map<string, number>>();
  let records = 0;
  let file = '';
  /** By trace, the stretches of the current file. */
  const own = new Map<string, Stretch & { readonly list: string }>();
  const stretchOf = (key: string): Stretch & { readonly list: string } => {
    let stretch = own.get(key);
    if (stretch !== undefined) return stretch;
    stretch = { key, file, nodes: new Set(), list: String(stretches.size) };
    own.set(key, stretch);
    stretches.set(stretch.list, stretch);
    return stretch;
  };
  const reading = new Reading(map, (key, events) => {
    const { list, nodes } = stretchOf(key);
    let counted = counts.get(key);
    if (counted === undefined) counts.set(key, (counted = new Map<string, number>()));
    for (const event of events) {
      if (areAlone) {
        const i = counted.get(event.at) ?? 0;
        counted.set(event.at, i + 1);
        store.addLine(list, lineAlone(event, i));
      } else store.add(list, event);
      nodes.add(event.at);
    }
  });
  const take = (_: LogRecord, taken: Taken): void => reading.take(taken);
  for await (const log of logs) {
    const { input, isPipe } = log;
    file = log.file;
    own.clear();
    const interpreter = reading.open(log, isPipe === true || !hasPlainLines(map));
    for await (const some of fitting(input, map, file, (lines) => (records += lines))) {
      takeAll(sorted(some, map, file), interpreter, take, map, file);
      if (isSorted(map.source) && reading.events > MAX_SORTED)
        throw traceError(
          'TOO_MANY_EVENTS',
          { file },
          {
            expected: `logs of at most ${MAX_SORTED} events, for a map with "sort"`,
            got: 'more',
            hint: 'sort the logs, and leave "sort" out of the map: then they may have any length',
          },
        );
    }
  }
  reading.finish();
  const { events, unreadable } = reading;
  return { parts: partsOf(stretches, store, map, reading), records, events, unreadable };
}

/** They are sorted in memory. */
const MAX_SORTED = 2_000_000;

function partsOf(
  stretches: ReadonlyMap<string, Stretch>,
  store: EventStore<MappedEvent>,
  map: LogMap,
  reading: Reading,
): StoredPart[] {
  const byTrace = new Map<string, string[]>();
  for (const [list, { key }] of stretches) {
    const lists = byTrace.get(key);
    if (lists === undefined) byTrace.set(key, [list]);
    else lists.push(list);
  }
  const all = (lists: readonly string[]): Iterable<MappedEvent> => ({
    [Symbol.iterator]: () => inTurn(lists.map((list) => store.of(list))),
  });
  const areAlone = areToldAlone(map.source);
  return [...byTrace]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([key, lists]) => {
      let made: EventLines | undefined;
      const lines = (): EventLines =>
        (made ??= new EventLines(all(lists), map.source, reading.factsOf(key)));
      return grouped(lists, stretches, map).map((group): StoredPart => ({
        files: group.map((list) => stretches.get(list)!.file),
        open: areAlone
          ? () => asStored(lines().header, group, store)
          : kept(
              () => asBytes(lines().of(all(group))),
              group.some((list) => store.sizeOf(list) > LONG),
            ),
      }));
    });
}

async function* asStored(
  header: string,
  lists: readonly string[],
  store: EventStore<MappedEvent>,
): AsyncGenerator<Uint8Array> {
  yield* asBytes([header]);
  for (const list of lists)
    for (const lines of store.linesOf(list)) yield await Promise.resolve(lines);
}

/** Events of a log that is long enough for its trace to be kept, too: it is read two or three times. */
const LONG = 20_000;

/** What is made for the first reader is read by those after it, if it `isLong`. */
function kept(
  make: () => AsyncIterable<Uint8Array>,
  isLong: boolean,
): () => AsyncIterable<Uint8Array> {
  if (!isLong) return make;
  const copy = new Spool();
  let state: 'none' | 'begun' | 'whole' = 'none';
  async function* copied(): AsyncGenerator<Uint8Array> {
    yield* copy.through(make());
    state = 'whole';
  }
  return () => {
    if (state === 'whole') return copy.read();
    if (state === 'begun') return make();
    state = 'begun';
    return copied();
  };
}

function* inTurn<Item>(lists: readonly Iterable<Item>[]): Generator<Item> {
  for (const list of lists) yield* list;
}

/** The logs of different nodes apart, so that they can be read side by side; those of one node together, in their order. */
function grouped(
  lists: readonly string[],
  stretches: ReadonlyMap<string, Stretch>,
  { source }: LogMap,
): readonly (readonly string[])[] {
  if (
    source.header.order === 'total' ||
    !traceProfileOf(source.header).canSplitMappedTrace ||
    isSorted(source)
  )
    return [lists];
  const groups: { readonly lists: string[]; readonly nodes: Set<string> }[] = [];
  for (const list of lists) {
    const { nodes } = stretches.get(list)!;
    const related = groups.filter((group) => [...nodes].some((node) => group.nodes.has(node)));
    for (const group of related) groups.splice(groups.indexOf(group), 1);
    groups.push({
      lists: [...related.flatMap((group) => group.lists), list],
      nodes: new Set([...related.flatMap((group) => [...group.nodes]), ...nodes]),
    });
  }
  return groups.map((group) => group.lists.sort((one, other) => Number(one) - Number(other)));
}

/** Records that may fit the map, some at a time; `count` is told of all lines. */
async function* fitting(
  input: AsyncIterable<Uint8Array>,
  map: LogMap,
  file: string,
  count: (lines: number) => void,
): AsyncGenerator<readonly LogRecord[]> {
  const texts = textsIn(map);
  if (texts === null) {
    for await (const records of recordsOf(input, map, file)) {
      count(records.length);
      yield records;
    }
    return;
  }
  const lines = new FittingLines(texts, map.source.input === 'json' ? MOST_JSON : 3 * MAX_TEXT);
  const recordsIn = (found: ReturnType<FittingLines['end']>): LogRecord[] =>
    found.map(({ line, text }) => recordOf(line, text, map));
  // Many at once: to have them taken in bounded time costs as much as a thousand of them.
  let found: LogRecord[] = [];
  for await (const chunk of input) {
    for (const record of recordsIn(lines.push(chunk))) found.push(record);
    if (found.length < AT_ONCE) continue;
    yield found;
    found = [];
  }
  yield [...found, ...recordsIn(lines.end())];
  count(lines.lines);
}

const AT_ONCE = 10_000;
const MOST_JSON = 2 ** 24;

/** A line of the log is all that there is to show of an event. */
const hasPlainLines = ({ source: { input = 'lines' }, begin }: LogMap): boolean =>
  input === 'lines' && begin === undefined;

/** What only lines have that may fit the map; null if they cannot be told by that. */
function textsIn({
  source: { input = 'lines', sort },
  begin,
  lines,
}: LogMap): readonly string[] | null {
  if (begin !== undefined || sort !== undefined || input === 'csv') return null;
  const found = lines.filter(hasEffect).map(({ pattern }) => literalsOf(pattern));
  if (found.some((texts) => texts === null)) return null;
  const texts = [...new Set(found.flatMap((each) => each!))];
  if (input === 'lines') return texts;
  // In JSON a text may be written with escapes, a number in several ways, and a message may be null.
  return texts.every((text) => /[^-+.0-9a-z]/i.test(text)) ? [...texts, '\\', 'null'] : null;
}

/** A rule without any effect only hides lines from later rules, so its lines need not be found. */
const hasEffect = ({ pattern, events, members, set, forget, refuse }: LineRule): boolean =>
  (events ?? members ?? set ?? forget ?? refuse) !== undefined || /\(\?<[^=!]/.test(pattern.source);
