/**
 * Generates Multi-Paxos traces of a five-acceptor cluster for benchmarking: totally ordered, per
 * node, as plain-text logs, and with one invalid event near the end.
 */

import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { type BenchEvent, type LogStyle, slog } from './log-styles.js';

const ACCEPTORS = ['a1', 'a2', 'a3', 'a4', 'a5'];
const LEADERS = ['p1', 'p2'];
const LEARNERS = ['l1', 'l2'];
const WINDOW_SLOTS = 8;
/**
 * The number of slots between leader changes. SHORT_TERM_SLOTS is for traces with many elections.
 */
const TERM_SLOTS = 20_000;
export const SHORT_TERM_SLOTS = WINDOW_SLOTS;

const header = (order: TraceHeader['order']): TraceHeader => ({
  format: 'paxos-trace',
  version: '1.0',
  profile: 'multi',
  nodes: [
    ...ACCEPTORS.map((id) => ({ id, roles: ['acceptor' as const] })),
    ...LEADERS.map((id) => ({ id, roles: ['leader' as const] })),
    ...LEARNERS.map((id) => ({ id, roles: ['learner' as const] })),
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'pair', owners: LEADERS },
  order,
  complete: [
    'prepare',
    'promise',
    'accept',
    'accepted',
    'decided',
    'applied',
    'crash',
    'restart',
    'snapshot',
  ],
  durable: 'before-send',
  source: { implementation: 'paxcheck bench' },
});

class BufferedLineWriter {
  private readonly descriptor: number;
  private lines: string[];
  private size = 0;

  /** Writes a trace header with this `order`, or no header if it is null. */
  constructor(path: string, order: TraceHeader['order'] | null) {
    this.descriptor = openSync(path, 'w');
    this.lines = order === null ? [] : [JSON.stringify(header(order))];
  }

  add(line: string): void {
    this.lines.push(line);
    this.size += line.length;
    if (this.size > 2 ** 20) this.flush();
  }

  close(): void {
    this.flush();
    closeSync(this.descriptor);
  }

  private flush(): void {
    writeSync(this.descriptor, `${this.lines.join('\n')}\n`);
    this.lines = [];
    this.size = 0;
  }
}

/**
 * The log map that converts the generated plain-text logs back to trace events. Those logs also
 * contain lines that match no event.
 */
const MAP_YAML = `format: paxcheck-map
version: 1
name: bench
header: { profile: multi, complete: [prepare, promise, accept, accepted, decided, applied], quorums: { kind: majority, of: '^a' } }
prefix: '^\\S+ %{word:at} '
lines:
  - { match: 'opens ballot %{int:ballot} from slot %{int:from}', events: [{ kind: prepare, ballot: '{ballot}', from: '{from}' }] }
  - { match: 'promises ballot %{int:ballot} from slot %{int:from}', events: [{ kind: promise, \
ballot: '{ballot}', from: '{from}', votes: [] }] }
  - { match: 'proposes in slot %{int:slot}, ballot %{int:ballot}: (?<value>\
command [0-9]+)', events: [{ kind: accept, ballot: '{ballot}', slot: '{slot}', value: '{value}' }] }
  - { match: 'votes in slot %{int:slot}, ballot %{int:ballot}: (?<value>\
command [0-9]+)', events: [{ kind: accepted, ballot: '{ballot}', slot: '{slot}', value: '{value}' }] }
  - { match: 'decides slot %{int:slot}: (?<value>command [0-9]+)', events: [{ kind: decided, slot: '{slot}', value: '{value}' }] }
  - { match: 'applies slot %{int:slot}: (?<value>command [0-9]+)', events: [{ kind: applied, slot: '{slot}', value: '{value}' }] }
`;
const VERB_BY_KIND: Readonly<Record<string, string>> = {
  prepare: 'opens',
  promise: 'promises',
  accept: 'proposes in',
  accepted: 'votes in',
  decided: 'decides',
  applied: 'applies',
};

function formatPlainTextLines({ at: nodeId, kind, ballot, slot, from }: BenchEvent): string {
  const details =
    slot === undefined
      ? `ballot ${ballot![0]} from slot ${from}`
      : `slot ${slot}${ballot === undefined ? '' : `, ballot ${ballot[0]}`}: command ${slot}`;
  return (
    `2026-01-01T00:00:00.000Z ${nodeId} ${VERB_BY_KIND[kind]} ${details}\n` +
    `2026-01-01T00:00:00.001Z ${nodeId} sent 3 messages, 2 of them at once, and waits for the ` +
    'others'
  );
}

export interface LogFiles {
  readonly map: string;
  readonly plainTextLogs: readonly string[];
  readonly totalOrderTrace: string;
  readonly invalidTrace: string;
  /** The line number of the invalid event in `invalidTrace`. */
  readonly invalidLine: number;
  readonly perNodeTraces: readonly string[];
  readonly events: number;
}

/** Writes at least `events` events, in every format, into the folder. */
export function writeLogs(folder: string, events: number, termSlots = TERM_SLOTS): LogFiles {
  const paths = {
    totalOrderTrace: join(folder, 'log.ndjson'),
    invalidTrace: join(folder, 'wrong.ndjson'),
    map: join(folder, 'map.yaml'),
  };
  writeFileSync(paths.map, MAP_YAML);
  const [validWriter, invalidWriter] = [
    new BufferedLineWriter(paths.totalOrderTrace, 'total'),
    new BufferedLineWriter(paths.invalidTrace, 'total'),
  ];
  const nodes = new Map(
    [...ACCEPTORS, ...LEADERS, ...LEARNERS].map((id) => [
      id,
      {
        path: join(folder, `${id}.ndjson`),
        file: new BufferedLineWriter(join(folder, `${id}.ndjson`), 'per-node'),
        mapped: join(folder, `${id}.log`),
        log: new BufferedLineWriter(join(folder, `${id}.log`), null),
        next: 0,
      },
    ]),
  );
  let eventCount = 0;
  let invalidLine = 0;
  for (const event of generateEvents(events, termSlots)) {
    const line = slog(event, ++eventCount);
    validWriter.add(line);
    const isInvalid = invalidLine === 0 && eventCount > events * 0.99 && event.kind === 'accepted';
    if (isInvalid) invalidLine = eventCount + 1;
    invalidWriter.add(isInvalid ? slog({ ...event, value: commandOf(-1) }, eventCount) : line);
    const node = nodes.get(event.at)!;
    node.file.add(slog({ ...event, i: node.next++ }, eventCount));
    node.log.add(formatPlainTextLines(event));
  }
  for (const file of [
    validWriter,
    invalidWriter,
    ...[...nodes.values()].flatMap((node) => [node.file, node.log]),
  ])
    file.close();
  return {
    ...paths,
    invalidLine,
    perNodeTraces: [...nodes.values()].map(({ path }) => path),
    plainTextLogs: [...nodes.values()].map(({ mapped }) => mapped),
    events: eventCount,
  };
}

/** Writes the totally ordered trace of `writeLogs` in another style, and returns its path. */
export function writeStyledTrace(folder: string, events: number, style: LogStyle): string {
  const path = join(folder, 'log.ndjson');
  const writer = new BufferedLineWriter(path, 'total');
  let eventCount = 0;
  for (const event of generateEvents(events, TERM_SLOTS)) writer.add(style(event, ++eventCount));
  writer.close();
  return path;
}

function* generateEvents(minEvents: number, termSlots: number): Generator<BenchEvent> {
  for (let slot = 0, eventCount = 0; eventCount < minEvents; slot += WINDOW_SLOTS) {
    const round = Math.floor(slot / termSlots) + 1;
    const ballot: Ballot = [round, LEADERS[round % LEADERS.length]!];
    const events = [
      ...(slot % termSlots === 0 ? elect(ballot, slot) : []),
      ...decide(ballot, slot),
    ];
    eventCount += events.length;
    yield* events;
  }
}

type Ballot = NonNullable<BenchEvent['ballot']>;

const CITIES = ['Orléans', '東京', 'Oslo', 'the "Big Apple"'];

const commandOf = (slot: number): object => ({
  op: 'put',
  key: `user/${slot}`,
  city: CITIES.at(slot % CITIES.length),
});

function* elect(ballot: Ballot, from: number): Generator<BenchEvent> {
  yield { at: ballot[1], kind: 'prepare', ballot, from };
  for (const at of ACCEPTORS.slice(1)) yield { at, kind: 'promise', ballot, from, votes: [] };
}

/** Decides a batch of consecutive slots in parallel. Some acceptors do not vote in some slots. */
function* decide(ballot: Ballot, firstSlot: number): Generator<BenchEvent> {
  const slots = Array.from({ length: WINDOW_SLOTS }, (_, index) => firstSlot + index);
  for (const slot of slots)
    yield { at: ballot[1], kind: 'accept', ballot, slot, value: commandOf(slot) };
  for (const slot of slots)
    for (const [index, at] of ACCEPTORS.entries())
      if ((slot + index) % 7 !== 0)
        yield { at, kind: 'accepted', ballot, slot, value: commandOf(slot) };
  for (const kind of ['decided', 'applied'])
    for (const slot of slots)
      for (const at of LEARNERS) yield { at, kind, slot, value: commandOf(slot) };
}
