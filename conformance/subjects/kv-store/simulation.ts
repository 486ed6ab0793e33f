/**
 * Runs a key-value store on Multi-Paxos, as a course lab would ask for it, and returns its trace.
 * The seeded network loses, duplicates and reorders messages, and servers crash or are cut off.
 */

import { randomBelow, randomSequence } from '../../../src/base/random.js';
import { Client } from './client.js';
import type { Bug, Environment, Message, Settings } from './messages.js';
import { Server } from './server.js';

export const DEFAULT_SETTINGS: Settings = {
  serverCount: 3,
  durationMs: 600,
  logsResends: false,
  slotsPerSnapshot: 4,
  storesDecisions: false,
  clientCount: 3,
  maxBatchSize: 3,
  batchesPerTick: 1,
  maxOpenSlots: Infinity,
  logsAtServers: false,
  hasLocalReads: false,
  latePercent: 0,
  cutsOffLeader: false,
  bugStartMs: 0,
};
const TICK_MS = 10;
const MAX_DELAY_MS = 8;
const MAX_LATE_DELAY_MS = 100;
/** One server at a time crashes or is cut off, for this long. */
const FAULT_MS = 70;
const LOSS_PERCENT = 15;
const DUPLICATION_PERCENT = 5;

export interface StoreEvent {
  readonly at: string;
  readonly i: number;
  readonly kind: string;
  readonly slot?: number;
  readonly ballot?: number;
  readonly op?: string;
  readonly ops?: readonly string[];
}

const serverNamesOf = ({ serverCount }: Settings): string[] =>
  Array.from({ length: serverCount }, (_, index) => `n${index + 1}`);

const clientNamesOf = ({ clientCount }: Settings): string[] =>
  Array.from({ length: clientCount }, (_, index) => `c${index + 1}`);

/** Returns the events of one run, in the order in which they happened. */
export function runStore(seed: number, bug?: Bug, settings = DEFAULT_SETTINGS): StoreEvent[] {
  const serverNames = serverNamesOf(settings);
  const numbers = randomSequence(seed);
  const random = (count: number): number => randomBelow(numbers, count);
  const events: StoreEvent[] = [];
  const eventCounts = new Map<string, number>();
  const deliveriesByTime: ({ from: string; to: string; message: Message }[] | undefined)[] = [];
  let now = 0;
  let crashed: string | undefined;
  let cutOff: string | undefined;

  function log(at: string, kind: string, fields?: object): void {
    if (settings.logsAtServers && !serverNames.includes(at)) return;
    const i = eventCounts.get(at) ?? 0;
    eventCounts.set(at, i + 1);
    events.push({ at, i, kind, ...fields });
  }

  function send(from: string, to: string, message: Message): void {
    const isBetweenServers = from !== to && serverNames.includes(from) && serverNames.includes(to);
    if (isBetweenServers && (from === cutOff || to === cutOff)) return;
    if (from !== to && random(100) < LOSS_PERCENT) return;
    const isLate = settings.latePercent > 0 && random(100) < settings.latePercent;
    const maxDelayMs = isLate ? MAX_LATE_DELAY_MS : MAX_DELAY_MS;
    do (deliveriesByTime[now + 1 + random(maxDelayMs)] ??= []).push({ from, to, message });
    while (random(100) < DUPLICATION_PERCENT);
  }

  const environmentOf = (name: string): Environment => ({
    servers: serverNames,
    settings,
    get bug() {
      const { bugStartMs, faultyServer = name } = settings;
      return now >= bugStartMs && name === faultyServer ? bug : undefined;
    },
    random,
    send: (to, message) => send(name, to, message),
    log: (kind, fields) => log(name, kind, fields),
  });
  const servers = new Map(
    serverNames.map((name, index) => [name, new Server(environmentOf(name), index)]),
  );
  const nodes = new Map<string, Server | Client>(servers);
  for (const name of clientNamesOf(settings))
    nodes.set(name, new Client(environmentOf(name), name));

  function changeFault(): void {
    if (crashed !== undefined) servers.get(crashed)!.restart();
    const victim = serverNames[random(serverNames.length)];
    [crashed, cutOff] = random(2) === 0 ? [victim, undefined] : [undefined, victim];
    if (cutOff !== undefined && settings.cutsOffLeader)
      cutOff = events.filter(({ kind }) => kind === 'chosen').at(-1)?.at ?? cutOff;
    if (crashed !== undefined) log(crashed, 'crash');
  }

  while (++now <= settings.durationMs) {
    if (now % FAULT_MS === 0) changeFault();
    for (const { from, to, message } of deliveriesByTime[now] ?? [])
      if (to !== crashed) nodes.get(to)!.receive(from, message);
    [...nodes].forEach(([name, node], index) => {
      if (name !== crashed && now % TICK_MS === index) node.tick();
    });
  }
  return events;
}

/** Returns a run as a trace. In `per-node` order, each node's events form one block. */
export function storeTrace(
  events: readonly StoreEvent[],
  order: 'total' | 'per-node',
  settings = DEFAULT_SETTINGS,
): string {
  const clientNames = settings.logsAtServers ? [] : clientNamesOf(settings);
  const header = {
    format: 'paxos-trace',
    version: '1.4',
    profile: 'multi',
    nodes: [
      ...serverNamesOf(settings).map((id) => ({ id, roles: ['leader', 'acceptor', 'learner'] })),
      ...clientNames.map((id) => ({ id, roles: ['client'] })),
    ],
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    order,
    complete: [
      ...['propose', 'prepare', 'promise', 'accept', 'accepted', 'chosen', 'decided'],
      ...['executed', 'skipped', 'applied', 'snapshot', 'trim', 'crash', 'restart'],
    ],
    durable: 'before-send',
    noop: [],
    source: { implementation: 'kv-store' },
    events: events.length,
  };
  const lines =
    order === 'total' ? events : [...events].sort((left, right) => left.at.localeCompare(right.at));
  return [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('');
}
