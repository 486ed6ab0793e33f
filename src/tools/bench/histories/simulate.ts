/** Simulates the clients of a correct register, and returns their Jepsen history. */

import { randomBelow, randomNumbers } from '../../../base/random.js';

export interface Workload {
  readonly operations: number;
  readonly clients: number;
  /** The number of distinct values. With Infinity, each value is written once. */
  readonly values: number;
  /** The share of writes and compare-and-sets that time out. Half of them still take effect. */
  readonly timeoutShare?: number;
  /** The share of the history after which one read returns a value that was overwritten long ago. */
  readonly staleReadAt?: number;
}

export interface HistoryEntry {
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: 'read' | 'write' | 'cas';
  readonly value: number | null;
  readonly expected?: number;
}

const STALE_READ_AGE_WRITES = 200;

export function simulateHistory(workload: Workload): HistoryEntry[] {
  const { operations, clients, values, timeoutShare = 0, staleReadAt = Infinity } = workload;
  const random = randomNumbers(1, 0);
  const entries: HistoryEntry[] = [];
  const pastValues: (number | null)[] = [null];
  let staleReadEntry = staleReadAt * 2 * operations;
  let startedCount = 0;

  const invoke = (process: number): HistoryEntry => {
    startedCount++;
    const pickValue = (): number => 1 + randomBelow(random, values);
    const f = (['read', 'write', 'cas'] as const)[randomBelow(random, 3)]!;
    if (f === 'read') return { process, type: 'invoke', f, value: null };
    const value = values === Infinity ? startedCount : pickValue();
    if (f === 'write') return { process, type: 'invoke', f, value };
    const expected = values === Infinity ? (pastValues.at(-1) ?? 0) : pickValue();
    return { process, type: 'invoke', f, value, expected };
  };

  const execute = (request: HistoryEntry): HistoryEntry => {
    if (request.f === 'read') {
      const isStale = entries.length > staleReadEntry;
      if (isStale) staleReadEntry = Infinity;
      const value = pastValues.at(isStale ? -STALE_READ_AGE_WRITES : -1) ?? null;
      return { ...request, type: 'ok', value };
    }
    const timesOut = random() < timeoutShare * 2 ** 32;
    const matches = request.f === 'write' || request.expected === pastValues.at(-1);
    if (matches && (!timesOut || randomBelow(random, 2) === 0)) pastValues.push(request.value);
    return { ...request, type: timesOut ? 'info' : matches ? 'ok' : 'fail' };
  };

  // A client's operation takes three steps: the request, its execution and the response.
  const processes = Array.from({ length: clients }, (_, client) => client);
  const inFlight = new Map<number, HistoryEntry>();
  while (entries.length < 2 * operations) {
    const client = randomBelow(random, clients);
    const entry = inFlight.get(client);
    if (entry === undefined) {
      if (startedCount === operations) continue;
      const request = invoke(processes[client]!);
      entries.push(request);
      inFlight.set(client, request);
    } else if (entry.type === 'invoke') inFlight.set(client, execute(entry));
    else {
      entries.push(entry);
      inFlight.delete(client);
      // Jepsen replaces a process whose operation may still be running.
      if (entry.type === 'info') processes[client]! += clients;
    }
  }
  return entries;
}
