/**
 * Mutates the proposer of the npm package gryadka, which is installed on demand. It implements
 * CASPaxos, so a change that writes only to an empty register makes it a single-decree leader.
 *
 * The adapter is not mutated, and does what gryadka leaves to its callers and to Redis: it retries,
 * matches replies to calls, and stores the ballot. A ballot is a tick without its last part, `era`,
 * so a retry stays in its ballot until an acceptor refuses it.
 */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { install, SUBJECTS } from '../../installers.mjs';
import { type LoadedSource, type MutatedSource, mutateSource } from '../source/mutants.js';
import { type MutatedSubject, boundedStart } from '../source/subjects.js';
import type { Accept, Message, Prepare, Start } from '../source/subjects/types.js';

type Tick = { eon: number; id: number };
type Change = (current: string | null) => [next: string, error: null];
type Response = { status: string; details: string };

interface Gryadka {
  Tick: new (eon: number, id: number, era: number) => Tick;
  Cache: new (id: number) => { fastforward(key: string, tick: Tick): void };
  Proposer: new (
    cache: object,
    acceptors: object[],
    quorums: object,
  ) => {
    changeQuery(key: string, change: Change, query: (value: string) => string): Inspectable;
  };
}

/** The parts of Bluebird, a dependency of gryadka, that let its async functions run in one call. */
type Inspectable = { isPending(): boolean; value(): Response; suppressUnhandledRejections(): void };
type Bluebird = PromiseConstructor & {
  setScheduler(schedule: (job: () => void) => void): void;
  onPossiblyUnhandledRejection(handle: () => void): void;
};

const SOURCES = new URL('../../../adapters/gryadka/node_modules/gryadka/src/', import.meta.url);
/** Each file follows those that it requires. */
const FILES = ['Tick', 'Cache', 'utils/MultiPromise', 'Proposer'];
const KEY = 'register';

const jobs: (() => void)[] = [];

const adapt =
  ({ Tick, Cache, Proposer }: Gryadka, Promise: Bluebird): Start =>
  ({ node, nodes, leaders }, disk) => {
    const ballotOf = ({ eon, id }: Tick): number => eon * leaders.length + id + 1;
    const tickOf = (ballot: number): Tick =>
      new Tick(Math.floor((ballot - 1) / leaders.length), (ballot - 1) % leaders.length, 0);
    const outbox: Message[] = [];
    const calls = new Map<string, (reply: object) => void>();
    let request: string | undefined;
    let attempt: Inspectable | undefined;
    let isDecided = false;

    function call(to: string, message: Prepare | Accept): Promise<object> {
      disk.set('ballot', String(message.ballot));
      if (to === nodes[0]) outbox.push(message);
      return new Promise((resolve) => {
        calls.set(`${to} ${message.kind} ${message.ballot}`, (msg) =>
          resolve({ acceptor: {}, msg }),
        );
      });
    }
    const acceptors = nodes.map((to) => ({
      prepare: (_key: string, tick: Tick) => call(to, { kind: 'prepare', ballot: ballotOf(tick) }),
      accept: (_key: string, tick: Tick, value: string) =>
        call(to, { kind: 'accept', slot: 1, ballot: ballotOf(tick), value }),
    }));
    const cache = new Cache(leaders.indexOf(node));
    if (disk.has('ballot')) cache.fastforward(KEY, tickOf(Number(disk.get('ballot'))));
    const majority = Math.floor(nodes.length / 2) + 1;
    const proposer = new Proposer(cache, acceptors, { read: majority, write: majority });

    function settle(): Message[] {
      while (jobs.length > 0) jobs.shift()!();
      if (attempt?.isPending() === false) {
        // This throws if the proposer has thrown.
        const { status, details } = attempt.value();
        isDecided = status === 'OK';
        if (isDecided) outbox.push({ kind: 'chosen', slot: 1, value: details });
        attempt = undefined;
      }
      return outbox.splice(0);
    }

    function attemptIfIdle(): Message[] {
      if (isDecided || request === undefined || attempt !== undefined) return [];
      attempt = proposer.changeQuery(
        KEY,
        (current) => [current ?? request!, null],
        (value) => value,
      );
      attempt.suppressUnhandledRejections();
      return settle();
    }

    return {
      propose(value) {
        // A retry in the same ballot must not bring another value.
        request ??= value;
        return attemptIfIdle();
      },
      timeout() {
        for (const answer of calls.values()) answer({ isError: true });
        calls.clear();
        return [...settle(), ...attemptIfIdle()];
      },
      deliver(message, from) {
        if (message.kind === 'promise') {
          const { ballot = 0, value = null } = message.votes.find(({ slot }) => slot === 1) ?? {};
          const reply = { isPrepared: true, tick: tickOf(ballot), value };
          calls.get(`${from} prepare ${message.ballot}`)?.(reply);
        } else if (message.kind === 'nack') {
          const reply = { isConflict: true, tick: tickOf(message.promised) };
          calls.get(`${from} ${message.of} ${message.ballot}`)?.(reply);
        } else if (message.kind === 'accepted')
          calls.get(`${from} accept ${message.ballot}`)?.({ isOk: true });
        return settle();
      },
    };
  };

export async function mutateGryadka(): Promise<MutatedSubject> {
  // The proposer needs no Redis.
  const failure = existsSync(SOURCES)
    ? null
    : install('gryadka', { ...SUBJECTS.gryadka, tools: {} });
  if (failure !== null) throw new Error(failure);
  const requireInPackage = createRequire(SOURCES);
  const bluebird = requireInPackage('bluebird') as Bluebird;
  bluebird.setScheduler((job) => jobs.push(job));
  bluebird.onPossiblyUnhandledRejection(() => undefined);

  const logging = requireInPackage('./utils/Logging.js') as object;
  const modules: Record<string, object> = { './Logging': logging, './utils/Logging': logging };
  const sources = new Map<string, MutatedSource<object>>();
  for (const file of FILES)
    sources.set(file, await mutateSource(new URL(`${file}.js`, SOURCES), modules, bluebird));
  const origins = [...sources].flatMap(([file, { mutants }]) =>
    mutants.map((mutant) => ({ file, mutant })),
  );

  function loadFiles(origin?: (typeof origins)[number]): LoadedSource<{ start: Start }> {
    const gryadka = {} as Gryadka;
    let bounded: LoadedSource<object>['bounded'] = (action) => action();
    for (const [file, { load }] of sources) {
      const loaded = file === origin?.file ? load(origin.mutant) : load(undefined, Infinity);
      if (file === origin?.file) bounded = loaded.bounded;
      modules[`./${file}`] = Object.assign(gryadka, loaded.exports);
    }
    return { exports: { start: adapt(gryadka, bluebird) }, bounded };
  }

  return {
    mutants: origins.map(({ file, mutant }, index) => ({
      id: String(index),
      description: `${file}.js, ${mutant.description}`,
    })),
    load: (mutant) => ({
      isColocated: false,
      isSingleDecree: true,
      start: boundedStart(loadFiles(mutant && origins[Number(mutant.id)])),
    }),
  };
}
