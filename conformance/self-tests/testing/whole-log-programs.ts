/** Runs the programs in adapters/ that simulate a cluster of a real whole-log implementation. */

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { builtInMap } from '../../../src/map/built-in-maps.js';
import { asTraceFile, mapLogs } from '../../../src/map/map.js';

const programs = {
  omnipaxos: 'omnipaxos/build/debug/omnipaxos-trace',
  'tikv-raft': 'tikv-raft/build/debug/tikv-raft-trace',
  'etcd-raft': 'etcd-raft/build/etcd-raft-trace',
} as const;
export type ProgramName = keyof typeof programs;
export const programNames = Object.keys(programs) as ProgramName[];
export const programPath = (name: ProgramName): string =>
  fileURLToPath(new URL(`../../adapters/${programs[name]}`, import.meta.url));
export const runProgram = (name: ProgramName, ...args: readonly (string | number)[]): string =>
  execFileSync(programPath(name), args.map(String), {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    stdio: ['ignore', 'pipe', 'ignore'],
  });

async function* singleItem<T>(item: T): AsyncGenerator<T> {
  yield await Promise.resolve(item);
}

/**
 * Returns the lines of an implementation's trace, header first. The output of etcd's Raft is
 * converted with the built-in map.
 */
export async function traceOf(
  name: ProgramName,
  seed: number,
  ...args: readonly string[]
): Promise<string[]> {
  const text = runProgram(name, seed, ...args);
  if (name !== 'etcd-raft') return text.trimEnd().split('\n');
  const map = builtInMap(name)!;
  const bytes: Uint8Array[] = [];
  for await (const chunk of asTraceFile(
    await mapLogs(map, singleItem({ file: name, input: singleItem(Buffer.from(text)) })),
    map,
  ))
    bytes.push(chunk);
  return Buffer.concat(bytes).toString().trimEnd().split('\n');
}
