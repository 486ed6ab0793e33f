/** The traces that the comparison reads from files. */

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Verdict } from '../../../src/index.js';
import type { Subject } from './subject.js';

const FOLDERS = { 'stored traces': 'traces', recordings: '../../recordings' };

interface Manifest {
  readonly traces: readonly { id: string; file: string; verdict: Verdict }[];
}

/** Each file holds one run, whose nodes are correct unless its name ends in `-bug.ndjson`. */
export function readFolder(kind: string, folder: string): Subject[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ndjson'))
    .sort()
    .map((file) => {
      const name = file.replace(/\.ndjson$/, '').replaceAll(sep, '/');
      const bug = name.endsWith('-bug') ? 'safety' : undefined;
      const files = [readFileSync(join(folder, file), 'utf8')];
      return { group: `${bug ? 'faulty' : 'correct'} ${kind}`, name, bug, files };
    });
}

/** The checkout's own examples would guard nothing, because they are generated again with a rule. */
export function readReleasedTraces(release: string): Subject[] {
  const read = (file: string): string => readFileSync(join(release, 'traces', file), 'utf8');
  return (JSON.parse(read('manifest.json')) as Manifest).traces.map(({ id, file, verdict }) => ({
    group: 'released traces',
    name: id,
    bug: verdict === 'unsafe' ? 'safety' : undefined,
    rightVerdict: verdict,
    files: [read(file)],
  }));
}

export const readStoredTraces = (): Subject[] =>
  Object.entries(FOLDERS).flatMap(([kind, path]) =>
    readFolder(kind, fileURLToPath(new URL(path, import.meta.url))),
  );
