/** Loads the sample runs of the built-in maps. */

import { readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { LogTexts } from './check-logs.js';

export interface Sample {
  readonly map: string;
  readonly run: string;
  readonly logs: LogTexts;
  readonly isHealthy: boolean;
}

const SAMPLES = new URL('../samples/', import.meta.url);
/** A faulty run is named after its fault. */
const FAULTY_RUN = /broken|rollback|restored|while-held|loss|wiped/;

const list = (folder: string): string[] => readdirSync(new URL(folder, SAMPLES));
const unzip = (path: string): string => gunzipSync(readFileSync(new URL(path, SAMPLES))).toString();
const sampleOf = (
  map: string,
  run: string,
  files: readonly (readonly [string, string])[],
): Sample => ({
  map,
  run,
  logs: Object.fromEntries(files),
  isHealthy: !FAULTY_RUN.test(run),
});

/** Some synthetic samples omit the logger's prefix. This adds that of glog, which has no year. */
function withTimestamps(text: string): string {
  if (/\d:\d\d:\d/.test(text)) return text;
  let milliseconds = 0;
  const nextTime = (): string => new Date((milliseconds += 301)).toISOString().slice(11, 23);
  return text.replace(/.+/g, (line) => `I0301 ${nextTime()} 7 log.cc:1] ${line}`);
}

/** In a text file of synthetic samples, each log file starts with a line `=== run/file`. */
function syntheticSamples(file: string): Sample[] {
  const text = readFileSync(new URL(file, SAMPLES), 'utf8');
  const parts = [...text.matchAll(/^=== (\w+)\/(.*)\n((?:(?!=== ).*\n)*)/gm)];
  return [...new Set(parts.map((part) => part[1]!))].map((run) =>
    sampleOf(
      file.replace('.txt', ''),
      `synthetic ${run}`,
      parts.filter((part) => part[1] === run).map((part) => [part[2]!, withTimestamps(part[3]!)]),
    ),
  );
}

function recordedSample(map: string, run: string): Sample {
  const path = `${map}/${run}`;
  if (run.endsWith('.gz'))
    return sampleOf(run.includes('cqlsh') ? 'cassandra-text' : map, run, [
      ['events.log', unzip(path)],
    ]);
  return sampleOf(
    map,
    run,
    list(path).map((file) => [file.replace('.gz', ''), unzip(`${path}/${file}`)]),
  );
}

function cephExample(): Sample {
  const folder = '../../../docs/examples/';
  const files = list(folder).filter((file) => file.startsWith('mon.'));
  return sampleOf(
    'ceph',
    'broken example',
    files.map((file) => [file, readFileSync(new URL(folder + file, SAMPLES), 'utf8')]),
  );
}

export const loadSamples = (): Sample[] => [
  cephExample(),
  ...list('.').flatMap((name) =>
    name.endsWith('.txt')
      ? syntheticSamples(name)
      : list(name).map((run) => recordedSample(name, run)),
  ),
];
