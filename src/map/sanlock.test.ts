/**
 * The recordings in samples/sanlock come from `npm run test:systems -- sanlock --save FOLDER`, which
 * confirms each fault through sanlock's client.
 */

import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { checkAll } from '../library/check.js';
import { sampleOf } from '../testing/sample.js';
import { readTraces } from '../trace/trace.js';
import { builtInMap } from './built-in-maps.js';
import { readMap } from './map-file.js';
import { builtInMapText } from './map-folder.js';
import { asTraceFile, mapLogs } from './map.js';

const map = builtInMap('sanlock')!;

const recording = (scenario: string): string[] =>
  [1, 2, 3].map((host) => {
    const file = new URL(`samples/sanlock/${scenario}/host${host}.log.gz`, import.meta.url);
    return gunzipSync(readFileSync(file)).toString();
  });

async function verdictOf(logs: readonly string[]): Promise<string> {
  const files = logs.map((text, index) => ({
    file: `host${index + 1}.log`,
    input: Readable.from([Buffer.from(text)]),
  }));
  const traceFile = asTraceFile(await mapLogs(map, Readable.from(files)), map);
  const traces = [];
  for await (const trace of readTraces(traceFile, 'sanlock')) traces.push(trace);
  return (await checkAll(traces)).map(({ verdict }) => verdict).join();
}

const replacing = (logs: readonly string[], hostIndex: number, text: string): string[] =>
  logs.map((original, index) => (index === hostIndex ? text : original));

const withoutLines = (pattern: RegExp, logs: readonly string[]): string[] =>
  logs.map((text) => text.replace(new RegExp(`^.*${pattern.source}.*\n`, 'gm'), ''));

describe('recordings of sanlock 3.8.5', () => {
  it.each([
    ['healthy', 'conforms'],
    ['restored-while-held', 'unsafe'],
    ['re-created-while-held', 'unsafe'],
  ])('%s gets the verdict %s', async (scenario, verdict) => {
    expect(await verdictOf(recording(scenario))).toBe(verdict);
  });

  it('leaves two holders open until the first one tries to release the lease', async () => {
    const logs = recording('re-created-while-held');
    logs[1] = logs[1]!.slice(0, logs[1]!.lastIndexOf('cmd_acquire'));
    expect(await verdictOf(logs)).toBe('inconclusive');
  });

  it('raises no alarm if a host is absent or its log file is cut', { tags: 'long' }, async () => {
    const logs = recording('healthy');
    for (const [index, text] of logs.entries()) {
      const lines = text.split('\n');
      const variants = ['', lines.slice(0, 30).join('\n'), lines.slice(60).join('\n')];
      for (const variant of variants)
        expect(await verdictOf(replacing(logs, index, variant))).toMatch(
          /^(?:conforms|inconclusive)$/,
        );
    }
  });

  it('does not pass log files that lack the name of the lease', async () => {
    expect(await verdictOf(withoutLines(/ resource /, recording('healthy')))).toBe('inconclusive');
  });

  it('does not pass a log file with dropped entries', async () => {
    const logs = recording('healthy');
    expect(await verdictOf(replacing(logs, 0, `${logs[0]!}dropped 12 entries\n`))).toBe(
      'inconclusive',
    );
  });
});

it('refuses generations in a map that does not sort by time', () => {
  const text = builtInMapText('sanlock')!.replace('sort: time', '');
  expect(() => readMap(text, 'mine.yaml')).toThrow(/generations/);
});

/** A host acquires a lease version at one second of a minute, and perhaps releases it at another. */
type Hold = readonly [host: number, version: number, acquired: number, released?: number];

function logsOf(holds: readonly Hold[]): string[] {
  const line = (second: number, message: string): string =>
    `2026-01-10 09:00:${String(second).padStart(2, '0')} ${second} [812]: s1:r2 ${message}\n`;
  const logs = [1, 2, 3].map(() => line(0, 'resource vms:disk:/dev/vg/leases:1048576'));
  for (const [host, version, acquired, released] of holds) {
    const ballot = (version - 1) * 2000 + host;
    const owner = `${host} 1 ${acquired}`;
    logs[host - 1]! +=
      line(acquired, `ballot ${version} phase1 write mbal ${ballot}`) +
      line(acquired, `ballot ${version} phase2 write bal ${ballot} inp ${owner} q_max -1`) +
      line(acquired, `ballot ${version} commit self owner ${owner}`) +
      (released === undefined
        ? ''
        : line(released, `paxos_release leader ${version} owner ${owner}`));
  }
  return logs;
}

it.each([1, 2])('raises no alarm if host %i re-creates a lease and its log ends', async (host) => {
  const logs = logsOf([
    [1, 1, 1, 2],
    [host, 1, 5],
  ]);
  expect(await verdictOf(withoutLines(/ 5 .* commit self /, logs))).toBe('inconclusive');
});

// oxfmt-ignore
it.each<[string, string, Hold[]]>(sampleOf(4, [
  ['hosts that each see one generation', 'conforms', [[1, 1, 1, 2], [2, 1, 5, 6], [3, 1, 9]]],
  ['a first generation that began before the log files', 'conforms', [[1, 2, 1, 2], [2, 1, 5, 6], [3, 2, 9]]],
  ['a takeover from a dead host before a re-creation', 'conforms', [[1, 1, 1], [2, 2, 30, 31], [3, 1, 40]]],
  ['two generations within one second', 'conforms', [[1, 1, 1, 1], [3, 2, 5, 5], [2, 1, 5, 5], [1, 2, 5, 5]]],
  ['a re-creation without a release', 'inconclusive', [[1, 1, 1, 2], [2, 2, 3], [3, 1, 9]]],
  ['a re-creation without a release, in the same second', 'inconclusive', [[1, 1, 1, 2], [2, 2, 9], [3, 1, 9]]],
  ['a release after the next generation began', 'inconclusive', [[1, 7, 1, 20], [2, 1, 9, 10]]],
  ['a version that is repeated while the lease is free', 'inconclusive', [[1, 1, 1, 2], [2, 2, 3, 4], [3, 2, 9]]],
  ['a version that is repeated while a later one is held', 'unsafe', [[1, 1, 1, 2], [2, 2, 3, 4], [1, 3, 5], [3, 2, 9]]],
  ['two owners of one version', 'unsafe', [[1, 1, 1, 2], [2, 2, 3, 8], [3, 2, 5, 6]]],
  ['two owners of one version after a re-creation', 'unsafe', [[1, 1, 1, 2], [1, 1, 5, 6], [2, 2, 7], [3, 2, 9]]],
]))('%s gets the verdict %s', async (_, verdict, holds) => {
  expect(await verdictOf(logsOf(holds))).toBe(verdict);
});
