/**
 * Generates Multi-Paxos traces of a five-acceptor cluster for benchmarking: totally ordered, per
 * node, as plain-text logs, and with one invalid event near the end.
 */
import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { TraceHeader } from '../../trace/wire/wire.js';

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

interface EventFields {
  readonly kind: string;
  readonly ballot?: readonly [number, string];
  readonly slot?: number;
  readonly from?: number;
}

function formatPlainTextLines(
  nodeId: string,
  { kind, ballot, slot, from }: EventFields,
  value: string | undefined,
): string {
  const details =
    slot === undefined
      ? `ballot ${ballot![0]} from slot ${from}`
      : `slot ${slot}${ballot === undefined ? '' : `, ballot ${ballot[0]}`}: ${value}`;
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
  const addEvent = (nodeId: string, fieldsJson: string, value?: string): void => {
    const line = `{"at":"${nodeId}",${fieldsJson}${value === undefined ? '' : `,"value":"${value}"`}`;
    eventCount++;
    validWriter.add(`${line}}`);
    const isInvalid =
      invalidLine === 0 && eventCount > events * 0.99 && fieldsJson.startsWith('"kind":"accepted"');
    if (isInvalid) invalidLine = eventCount + 1;
    invalidWriter.add(
      isInvalid ? `{"at":"${nodeId}",${fieldsJson},"value":"not proposed"}` : `${line}}`,
    );
    const node = nodes.get(nodeId)!;
    node.file.add(`${line},"i":${node.next++}}`);
    node.log.add(formatPlainTextLines(nodeId, JSON.parse(`{${fieldsJson}}`) as EventFields, value));
  };
  for (let slot = 0, round = 0; eventCount < events; slot += WINDOW_SLOTS) {
    if (slot % termSlots === 0) logElection(addEvent, ++round, slot);
    logDecisions(addEvent, round, slot);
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

type AddEvent = (nodeId: string, fieldsJson: string, value?: string) => void;

const leaderOf = (round: number): string => LEADERS[round % LEADERS.length]!;

function logElection(addEvent: AddEvent, round: number, slot: number): void {
  const ballot = `[${round},"${leaderOf(round)}"]`;
  addEvent(leaderOf(round), `"kind":"prepare","ballot":${ballot},"from":${slot}`);
  for (const nodeId of ACCEPTORS.slice(1))
    addEvent(nodeId, `"kind":"promise","ballot":${ballot},"from":${slot},"votes":[]`);
}

/**
 * Logs the events that decide a batch of consecutive slots in parallel. Some acceptors do not vote
 * in some slots.
 */
function logDecisions(addEvent: AddEvent, round: number, firstSlot: number): void {
  const ballot = `[${round},"${leaderOf(round)}"]`;
  const slots = Array.from({ length: WINDOW_SLOTS }, (_, index) => firstSlot + index);
  for (const slot of slots)
    addEvent(
      leaderOf(round),
      `"kind":"accept","ballot":${ballot},"slot":${slot}`,
      `command ${slot}`,
    );
  for (const slot of slots)
    ACCEPTORS.forEach(
      (nodeId, index) =>
        (slot + index) % 7 !== 0 &&
        addEvent(nodeId, `"kind":"accepted","ballot":${ballot},"slot":${slot}`, `command ${slot}`),
    );
  for (const kind of ['decided', 'applied'])
    for (const slot of slots)
      for (const nodeId of LEARNERS)
        addEvent(nodeId, `"kind":"${kind}","slot":${slot}`, `command ${slot}`);
}
