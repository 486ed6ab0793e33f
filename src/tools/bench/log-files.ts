/** Logs of a cluster of five acceptors that decides slot after slot: in real order, node by node, and with one wrong line near the end. */
import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { TraceHeader } from '../../trace/wire/wire.js';

const ACCEPTORS = ['a1', 'a2', 'a3', 'a4', 'a5'];
const LEADERS = ['p1', 'p2'];
const LEARNERS = ['l1', 'l2'];
const WINDOW = 8;
/** Slots until the other leader takes over; and in logs with many elections. */
const REIGN = 20_000;
export const SHORT_REIGN = WINDOW;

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

class LineFile {
  private readonly descriptor: number;
  private lines: string[];
  private size = 0;

  /** `order`: null for what is no trace. */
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

/** The same events in other words, among lines that say nothing, and the map that tells them. */
const MAP = `format: paxcheck-map
version: 1
name: bench
header: { profile: multi, complete: [prepare, promise, accept, accepted, decided, applied], quorums: { kind: majority, of: '^a' } }
prefix: '^\\S+ %{word:at} '
lines:
  - { match: 'opens ballot %{int:ballot} from slot %{int:from}', events: [{ kind: prepare, ballot: '{ballot}', from: '{from}' }] }
  - { match: 'promises ballot %{int:ballot} from slot %{int:from}', events: [{ kind: promise, ballot: '{ballot}', from: '{from}', votes: [] }] }
  - { match: 'proposes in slot %{int:slot}, ballot %{int:ballot}: (?<value>command [0-9]+)', events: [{ kind: accept, ballot: '{ballot}', slot: '{slot}', value: '{value}' }] }
  - { match: 'votes in slot %{int:slot}, ballot %{int:ballot}: (?<value>command [0-9]+)', events: [{ kind: accepted, ballot: '{ballot}', slot: '{slot}', value: '{value}' }] }
  - { match: 'decides slot %{int:slot}: (?<value>command [0-9]+)', events: [{ kind: decided, slot: '{slot}', value: '{value}' }] }
  - { match: 'applies slot %{int:slot}: (?<value>command [0-9]+)', events: [{ kind: applied, slot: '{slot}', value: '{value}' }] }
`;
const WORDS: Readonly<Record<string, string>> = {
  prepare: 'opens',
  promise: 'promises',
  accept: 'proposes in',
  accepted: 'votes in',
  decided: 'decides',
  applied: 'applies',
};

interface Said {
  readonly kind: string;
  readonly ballot?: readonly [number, string];
  readonly slot?: number;
  readonly from?: number;
}

function inOtherWords(
  at: string,
  { kind, ballot, slot, from }: Said,
  value: string | undefined,
): string {
  const what =
    slot === undefined
      ? `ballot ${ballot![0]} from slot ${from}`
      : `slot ${slot}${ballot === undefined ? '' : `, ballot ${ballot[0]}`}: ${value}`;
  return `2026-01-01T00:00:00.000Z ${at} ${WORDS[kind]} ${what}\n2026-01-01T00:00:00.001Z ${at} sent 3 messages, 2 of them at once, and waits for the others`;
}

export interface LogFiles {
  readonly map: string;
  readonly mapped: readonly string[];
  readonly whole: string;
  readonly wrong: string;
  /** The line that is wrong in it. */
  readonly wrongLine: number;
  readonly byNode: readonly string[];
  readonly events: number;
}

/** Writes so many events, or a few more, into files of this folder. */
export function writeLogs(folder: string, events: number, reign = REIGN): LogFiles {
  const paths = {
    whole: join(folder, 'log.ndjson'),
    wrong: join(folder, 'wrong.ndjson'),
    map: join(folder, 'map.yaml'),
  };
  writeFileSync(paths.map, MAP);
  const [whole, wrong] = [new LineFile(paths.whole, 'total'), new LineFile(paths.wrong, 'total')];
  const nodes = new Map(
    [...ACCEPTORS, ...LEADERS, ...LEARNERS].map((id) => [
      id,
      {
        path: join(folder, `${id}.ndjson`),
        file: new LineFile(join(folder, `${id}.ndjson`), 'per-node'),
        mapped: join(folder, `${id}.log`),
        log: new LineFile(join(folder, `${id}.log`), null),
        next: 0,
      },
    ]),
  );
  let count = 0;
  let wrongLine = 0;
  const add = (at: string, rest: string, value?: string): void => {
    const line = `{"at":"${at}",${rest}${value === undefined ? '' : `,"value":"${value}"`}`;
    count++;
    whole.add(`${line}}`);
    const isWrong =
      wrongLine === 0 && count > events * 0.99 && rest.startsWith('"kind":"accepted"');
    if (isWrong) wrongLine = count + 1;
    wrong.add(isWrong ? `{"at":"${at}",${rest},"value":"not proposed"}` : `${line}}`);
    const node = nodes.get(at)!;
    node.file.add(`${line},"i":${node.next++}}`);
    node.log.add(inOtherWords(at, JSON.parse(`{${rest}}`) as Said, value));
  };
  for (let slot = 0, round = 0; count < events; slot += WINDOW) {
    if (slot % reign === 0) takeOver(add, ++round, slot);
    decide(add, round, slot);
  }
  for (const file of [
    whole,
    wrong,
    ...[...nodes.values()].flatMap((node) => [node.file, node.log]),
  ])
    file.close();
  return {
    ...paths,
    wrongLine,
    byNode: [...nodes.values()].map(({ path }) => path),
    mapped: [...nodes.values()].map(({ mapped }) => mapped),
    events: count,
  };
}

type Add = (at: string, rest: string, value?: string) => void;

const leaderOf = (round: number): string => LEADERS[round % LEADERS.length]!;

function takeOver(add: Add, round: number, slot: number): void {
  const ballot = `[${round},"${leaderOf(round)}"]`;
  add(leaderOf(round), `"kind":"prepare","ballot":${ballot},"from":${slot}`);
  for (const at of ACCEPTORS.slice(1))
    add(at, `"kind":"promise","ballot":${ballot},"from":${slot},"votes":[]`);
}

/** A window of slots, side by side; now and then a vote is missing. */
function decide(add: Add, round: number, first: number): void {
  const ballot = `[${round},"${leaderOf(round)}"]`;
  const slots = Array.from({ length: WINDOW }, (_, index) => first + index);
  for (const slot of slots)
    add(leaderOf(round), `"kind":"accept","ballot":${ballot},"slot":${slot}`, `command ${slot}`);
  for (const slot of slots)
    ACCEPTORS.forEach(
      (at, index) =>
        (slot + index) % 7 !== 0 &&
        add(at, `"kind":"accepted","ballot":${ballot},"slot":${slot}`, `command ${slot}`),
    );
  for (const kind of ['decided', 'applied'])
    for (const slot of slots)
      for (const at of LEARNERS) add(at, `"kind":"${kind}","slot":${slot}`, `command ${slot}`);
}
