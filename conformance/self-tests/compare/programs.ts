/** The programs of programs/ and the lease node of hosts/, on seeds that their tests leave out. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterReport } from '../../../src/drive/drive.js';
import { ToolError, missingPrograms } from '../../../src/tools/bench/peers/tools.js';
import { withStopwatch } from '../../../src/tools/bench/script.js';
import { findMissingGo } from '../cluster-bench/processes.js';
import { canRunJava } from '../programs/java/jdk.js';
import {
  MACHINE_BUGS,
  MACHINE_PROGRAMS,
  PLANTED_BUGS,
  PROGRAM_NAMES,
  languageOf,
  placeProgram,
} from '../programs/planted-bugs.js';
import { observeReport } from './observe.js';
import type { Outcome, Paxcheck, SearchSubject } from './subject.js';

const MAX_SEARCH_SECONDS = 3600;

/** A bug ends its search early, so that search may be longer. */
const MAX_RUNS = { correct: 200, faulty: 600 };

/** The tests search with seed 1, so the comparison's seeds count from there. */
const TESTED_SEEDS = 1;

/** On each layer, a correct program and a faulty one; stores, faults of a machine and a lease. */
const DEFAULT_PROGRAMS = [
  'py_udp',
  'py_asyncio promise',
  'py_store local',
  'go_rpc',
  'go_retries late-vote',
  'go_store twice',
  'java_objects',
  'java_objects unsaved',
  'node_machine',
  'node_machine no-lock',
  'node_machine in-place',
  'lease node from-reply',
];

const FIND_MISSING = {
  python: () => missingPrograms({ python3: 'python3' }),
  go: findMissingGo,
  java: () => (canRunJava ? undefined : 'no JDK that is new enough'),
  node: () => undefined,
  c: () => missingPrograms({ cc: 'gcc' }),
  rust: () => missingPrograms({ cargo: 'cargo' }),
};

interface Program {
  readonly name: string;
  /** The value of the variable BUG, which is empty for the correct program. */
  readonly bug: string;
  /** Further variables, as NAME=VALUE. */
  readonly variables?: readonly string[];
  /** Returns the arguments of `drive` that name the program. It may use the empty folder. */
  readonly place: (folder: string) => string[];
  /** Returns the reason why it cannot run here. */
  readonly findMissing?: () => string | undefined;
}

const search = (
  paxcheck: Paxcheck,
  { name, bug, variables = [], place }: Program,
  seed: number,
): Promise<Outcome> =>
  withStopwatch(MAX_SEARCH_SECONDS, async (stopwatch, { newFolder }) => {
    const options = [
      '--json',
      '--threads=1',
      '--shrink-runs=0',
      `--seed=${TESTED_SEEDS + seed}`,
      `--random-runs=${bug === '' ? MAX_RUNS.correct : MAX_RUNS.faulty}`,
    ];
    const drive = [process.execPath, paxcheck.program, 'drive', ...options, ...place(newFolder())];
    const { output, stderrTail, cpuSeconds } = await stopwatch.run({
      command: 'env',
      args: [`BUG=${bug}`, ...variables, ...drive],
    });
    const report = JSON.parse(output || '{}') as ClusterReport | { role?: undefined };
    if (report.role === undefined)
      throw new ToolError(`${name} gave no report: ${output}${stderrTail}`);
    return { ...observeReport(report), cpuSeconds: cpuSeconds ?? 0 };
  });

const nameOf = ({ name, bug }: Program): string => `${name} ${bug}`.trimEnd();

const subjectOf = (program: Program): SearchSubject => ({
  group: program.bug === '' ? 'correct programs' : 'faulty programs',
  name: nameOf(program),
  bug: program.bug === '' ? undefined : 'safety',
  isOptional: !DEFAULT_PROGRAMS.includes(nameOf(program)),
  install: () => program.findMissing?.(),
  search: (paxcheck, seed) => search(paxcheck, program, seed),
});

const ON_LAYERS = [
  ...PROGRAM_NAMES.map((name) => ({ name, bugs: PLANTED_BUGS[name] })),
  ...MACHINE_PROGRAMS.map((name) => ({ name, bugs: MACHINE_BUGS })),
].flatMap(({ name, bugs }) =>
  ['', ...bugs].map((bug): Program => ({
    name,
    bug,
    place: (folder) => ['--program', placeProgram(name, folder)],
    findMissing: FIND_MISSING[languageOf(name)],
  })),
);

/** The README of go-retries describes its other ways to call its peers. */
const RETRY_STYLES = ['each', 'direct'].map((style): Program => ({
  name: `go_retries in the style ${style}`,
  bug: '',
  variables: [`STYLE=${style}`],
  place: (folder) => ['--program', placeProgram('go_retries', folder)],
  findMissing: FIND_MISSING.go,
}));

const LEASE_NODES = ['', 'from-reply'].map((bug): Program => ({
  name: 'lease node',
  bug,
  place(folder) {
    for (const part of ['../../starters/cluster/javascript', '../hosts/javascript'])
      cpSync(join(import.meta.dirname, part), folder, { recursive: true });
    const node = [process.execPath, join(folder, 'lease.mjs'), bug || 'correct'];
    return ['--role=cluster', '--max-schedules=3', '--', ...node];
  },
}));

export const PROGRAMS: readonly SearchSubject[] = [
  ...ON_LAYERS,
  ...RETRY_STYLES,
  ...LEASE_NODES,
].map(subjectOf);
