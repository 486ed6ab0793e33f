/** Real implementations whose logs are adopted as a whole: each seed is a run of three nodes with losses, crashes and elections. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { checkAll, readTraces } from '../src/index.js';
import { knownMap } from '../src/map/known-maps.js';
import { asTraceFile, mapLogs } from '../src/map/map.js';

interface Line {
  readonly at: string;
  readonly kind: string;
  readonly ballot?: unknown;
  readonly to?: string;
  readonly upto?: number | string;
  readonly last?: unknown;
  readonly log?: readonly (readonly [unknown, number])[];
}

const SEEDS = [1, 2, 3, 4, 5];
/** Of each mistake, from the beginning to the end of a run. */
const MOST = 20;
const programs = {
  omnipaxos: 'omnipaxos/build/debug/omnipaxos-trace',
  'tikv-raft': 'tikv-raft/build/debug/tikv-raft-trace',
  'etcd-raft': 'etcd-raft/build/etcd-raft-trace',
} as const;
type Name = keyof typeof programs;
const names = Object.keys(programs) as Name[];
const path = (name: Name): string =>
  fileURLToPath(new URL(`adapters/${programs[name]}`, import.meta.url));
const run = (name: Name, ...words: readonly (string | number)[]): string =>
  execFileSync(path(name), words.map(String), {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    stdio: ['ignore', 'pipe', 'ignore'],
  });

async function* once<T>(item: T): AsyncGenerator<T> {
  yield await Promise.resolve(item);
}

/** The lines of its trace, the header first; those of etcd's Raft by the map that comes along. */
async function traceOf(name: Name, seed: number): Promise<string[]> {
  const text = run(name, seed);
  if (name !== 'etcd-raft') return text.trimEnd().split('\n');
  const map = knownMap(name)!;
  const bytes: Uint8Array[] = [];
  for await (const some of asTraceFile(
    await mapLogs(map, once({ file: name, input: once(Buffer.from(text)) })),
    map,
  ))
    bytes.push(some);
  return Buffer.concat(bytes).toString().trimEnd().split('\n');
}

async function judge(
  lines: readonly string[],
): Promise<readonly [verdict: string, first: string | undefined]> {
  const traces = [];
  for await (const trace of readTraces(lines.join('\n'), 'log')) traces.push(trace);
  const [{ verdict, first }] = (await checkAll(traces)) as [
    Awaited<ReturnType<typeof checkAll>>[number],
  ];
  return [verdict, first && `${first.rule} ${first.line}`];
}

/** A line of the trace changed, or left out; and the event that shows it first, by which rule. */
interface Planted {
  readonly at: number;
  readonly changed?: Line;
  readonly seen: number;
  readonly rule: string;
}

/** Wherever it can be made. */
type Mistake = (events: readonly Line[]) => Iterable<Planted>;

const lengthOf = ({ upto }: Line): number => Number(upto);
const isSame = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

const MISTAKES: Readonly<Record<string, Mistake>> = {
  *'a node votes for two leaders in a term'(events) {
    const before = new Map<string, Line>();
    for (const [at, line] of events.entries()) {
      if (line.kind === 'accepted') before.delete(line.at);
      if (line.kind !== 'promise') continue;
      const last = before.get(line.at);
      if (last !== undefined && last.to !== line.to)
        yield {
          at,
          changed: { ...line, ballot: last.ballot },
          seen: at,
          rule: 'one-promise-per-ballot',
        };
      before.set(line.at, line);
    }
  },
  *'a node drops an entry that it had voted for'(events) {
    const before = new Map<string, Line>();
    for (const [at, line] of events.entries()) {
      if (line.kind !== 'accepted') continue;
      const last = before.get(line.at);
      if (
        last !== undefined &&
        line.last !== undefined &&
        isSame(last.ballot, line.ballot) &&
        lengthOf(last) > 1
      )
        yield {
          at,
          changed: { ...line, upto: lengthOf(last) - 1, last: lengthOf(last) - 1 },
          seen: at,
          rule: 'vote-keeps-log',
        };
      before.set(line.at, line);
    }
  },
  *'a leader goes on from an empty log'(events) {
    const led = new Set<string>();
    for (const [at, line] of events.entries()) {
      if (line.kind !== 'accept' || led.has(JSON.stringify(line.ballot))) continue;
      if (led.size > 0)
        yield { at, changed: { ...line, last: [0, 0] }, seen: at, rule: 'adopts-most-up-to-date' };
      led.add(JSON.stringify(line.ballot));
    }
  },
  *'an acknowledgement that a leader counted was never given'(events) {
    for (const [seen, line] of events.entries()) {
      if (line.kind !== 'chosen') continue;
      const votes = [...events.slice(0, seen).entries()].filter(
        ([, { kind, ballot, upto }]) =>
          kind === 'accepted' && isSame(ballot, line.ballot) && Number(upto) >= lengthOf(line),
      );
      // Of three nodes two are a quorum: without the second there is none, and nobody went by it before.
      const [at] = votes[1] ?? [seen];
      if (
        votes.length === 2 &&
        events.slice(at, seen).every(({ kind }) => kind.startsWith('accept'))
      )
        yield { at, seen: seen - 1, rule: 'chosen-has-votes' };
    }
  },
  *'a node comes back without its last entry'(events) {
    for (const [at, line] of events.entries()) {
      const [last, ...others] = [...(line.kind === 'restart' ? (line.log ?? []) : [])].reverse();
      const hadVoted = events
        .slice(0, at)
        .filter((event) => event.at === line.at && event.kind === 'accepted')
        .at(-1);
      if (last !== undefined && hadVoted !== undefined && lengthOf(hadVoted) === last[1])
        yield {
          at,
          changed: { ...line, log: [...others.reverse(), [last[0], last[1] - 1]] },
          seen: at,
          rule: 'restart-remembers',
        };
    }
  },
};

/** What a program does not log cannot be changed: etcd's trace has no counts of its leaders, and only one of the others says what a node came back with. */
const NOT_LOGGED: readonly string[] = [
  'etcd-raft: an acknowledgement that a leader counted was never given',
  'etcd-raft: a node comes back without its last entry',
  'omnipaxos: a node comes back without its last entry',
];

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined)(
  'whole logs of real implementations (npm run test:subjects)',
  () => {
    describe.each(names)('%s', (name) => {
      const it = test.skipIf(!existsSync(path(name)));

      it('conforms in five runs in which leaders change and nodes crash, and says the same again for the same seed', async () => {
        for (const seed of SEEDS) {
          const lines = await traceOf(name, seed);
          const events = lines.slice(1).map((line) => JSON.parse(line) as Line);
          expect(
            new Set(events.filter(({ kind }) => kind === 'accept').map(({ at }) => at)).size,
          ).toBeGreaterThan(1);
          expect(
            Math.max(...events.filter(({ kind }) => kind === 'decided').map(lengthOf)),
          ).toBeGreaterThan(20);
          expect(await judge(lines)).toEqual(['conforms', undefined]);
        }
        expect(run(name, 1)).toBe(run(name, 1));
      });

      // The lines of etcd's trace that say what is decided do not say who counted, so that their order matters.
      test.skipIf(name === 'etcd-raft' || !existsSync(path(name)))(
        'conforms node by node, too',
        async () => {
          const [header, ...lines] = await traceOf(name, 1);
          const events = lines.map((line) => JSON.parse(line) as Line);
          const parts = ['n3', 'n1', 'n2'].flatMap((id) => [
            { ...JSON.parse(header!), order: 'per-node' },
            ...events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i })),
          ]);
          expect(await judge(parts.map((part) => JSON.stringify(part)))).toEqual([
            'conforms',
            undefined,
          ]);
        },
      );

      it.each(
        Object.keys(MISTAKES).filter((mistake) => !NOT_LOGGED.includes(`${name}: ${mistake}`)),
      )('%s: seen at its line', async (mistake) => {
        const [header, ...lines] = await traceOf(name, 1);
        const all = [...MISTAKES[mistake]!(lines.map((line) => JSON.parse(line) as Line))];
        expect(all.length).toBeGreaterThan(0);
        const some = all.filter((_, index) => index % Math.ceil(all.length / MOST) === 0);
        for (const { at, changed, seen, rule } of some) {
          const line = changed === undefined ? [] : [JSON.stringify(changed)];
          expect(
            await judge([header!, ...lines.slice(0, at), ...line, ...lines.slice(at + 1)]),
          ).toEqual([expect.not.stringMatching('conforms'), `${rule} ${seen + 2}`]);
        }
      });
    });

    test.skipIf(!existsSync(path('omnipaxos')))(
      'omnipaxos stops by an assertion of its own if messages outlive their link: never conforming',
      async () => {
        expect(await judge(run('omnipaxos', 102, 'late').trimEnd().split('\n'))).toEqual([
          'inconclusive',
          undefined,
        ]);
      },
    );
  },
);
