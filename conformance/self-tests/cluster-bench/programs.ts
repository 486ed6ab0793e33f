/**
 * Compares the sample of `init --template program` with the cluster starter on the same host, and
 * times the verdicts of `drive --program` on the subjects in ../programs, and on Node's sample.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { count, plural } from '../../../src/base/base.js';
import { findJdk } from '../../../src/cli/drive/program/jdk.js';
import { prepareProgram } from '../../../src/cli/drive/program/program.js';
import type { ClusterReport } from '../../../src/drive/drive.js';
import { createBuiltCopy } from '../../../src/tools/bench/peers/dist.js';
import { ToolError, missingPrograms, runTool } from '../../../src/tools/bench/peers/tools.js';
import { log, print, withStopwatch } from '../../../src/tools/bench/script.js';
import type { Stopwatch } from '../../../src/tools/bench/stopwatch.js';
import {
  PLANTED_BUGS,
  PROGRAM_NAMES,
  type ProgramName,
  languageOf,
  placeProgram,
} from '../programs/planted-bugs.js';
import { MAX_SECONDS, findMissingGo, findPython, printRow, timeTest } from './processes.js';

interface Language {
  readonly name: string;
  readonly findMissing?: () => string | undefined;
  /** Builds the cluster starter in the project, and returns its command. */
  readonly buildStarter: (project: string) => string[] | Promise<string[]>;
  readonly sampleAdapter: string;
}

const LANGUAGES: readonly Language[] = [
  {
    name: 'python',
    buildStarter: (project) => [
      'env',
      'PYTHONHASHSEED=0',
      findPython(),
      join(project, 'paxos-cluster/paxos_main.py'),
    ],
    sampleAdapter: 'paxos-program/paxos_adapter.py',
  },
  {
    name: 'go',
    findMissing: findMissingGo,
    async buildStarter(project) {
      const node = join(project, 'node');
      await runTool(project, 'go', ['mod', 'init', 'paxos']);
      const build = ['run', './repeatable', 'build', '-o', node, '.'];
      await runTool(join(project, 'paxoscluster'), 'go', build);
      return [node];
    },
    sampleAdapter: 'paxosprogram/sample/adapter.go',
  },
  {
    name: 'java',
    findMissing: () => missingPrograms({ mvn: 'maven' }),
    async buildStarter(project) {
      const folder = join(project, 'paxos-cluster');
      const copy = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies';
      await runTool(folder, 'mvn', ['--batch-mode', '--quiet', 'compile', copy]);
      const classPath = `${folder}/target/classes:${folder}/target/dependency/*`;
      return [
        join(findJdk(), 'bin/java'),
        '-XX:TieredStopAtLevel=1',
        '-cp',
        classPath,
        'paxoscluster.PaxosNode',
      ];
    },
    sampleAdapter: 'paxos-program/PaxosAdapter.java',
  },
  {
    name: 'javascript',
    buildStarter: (project) => [process.execPath, join(project, 'paxos-cluster/main.mjs')],
    sampleAdapter: 'paxos-program/adapter.mjs',
  },
];

interface Bench {
  readonly stopwatch: Stopwatch;
  readonly cli: string;
  readonly runCount: number;
  readonly newFolder: () => string;
}

async function initTemplate(
  { cli, newFolder }: Bench,
  template: 'cluster' | 'program',
  language: string,
): Promise<string> {
  const project = newFolder();
  const init = ['init', `--template=${template}`, `--language=${language}`, '--ci=none'];
  await runTool(project, process.execPath, [cli, ...init]);
  return project;
}

async function compareSamples(
  bench: Bench,
  { name, buildStarter, sampleAdapter }: Language,
): Promise<void> {
  const { runCount } = bench;
  async function timeTemplate(template: 'cluster' | 'program'): Promise<number> {
    const project = await initTemplate(bench, template, name);
    // Both run as commands, so that they get the same search, and their builds do not count.
    const command =
      template === 'cluster'
        ? await buildStarter(project)
        : (await prepareProgram(join(project, sampleAdapter))).command;
    const args = [`--random-runs=${runCount}`, '--', ...command];
    const { cpuSeconds, seconds, steps } = await timeTest(bench.stopwatch, bench.cli, args);
    const remark = `${count(steps)} steps, ${seconds.toFixed(1)} s elapsed`;
    printRow(`${template} template`, cpuSeconds, remark);
    return cpuSeconds;
  }

  print(`Samples in ${name}: ${count(runCount)} runs`);
  const starterSeconds = await timeTemplate('cluster');
  const ratio = (await timeTemplate('program')) / starterSeconds;
  print(`  a run of the program costs ${ratio.toFixed(1)} times as much`);
}

/** The seed decides how soon a bug is found. */
const SEEDS = [1, 2, 3];

async function timeVerdict(
  { stopwatch, cli, runCount }: Bench,
  adapter: string,
  bug: string,
): Promise<void> {
  const drive = [process.execPath, cli, 'drive', '--json', '--threads=1', '--program', adapter];
  const bounds = bug === '' ? [`--random-runs=${runCount}`] : [];
  let product = 1;
  const results: string[] = [];
  for (const seed of SEEDS) {
    const args = [`BUG=${bug}`, ...drive, ...bounds, `--seed=${seed}`];
    const { output, stderrTail, cpuSeconds } = await stopwatch.run({ command: 'env', args });
    const { verdict, reached } = JSON.parse(output || '{}') as Partial<ClusterReport>;
    if (verdict === undefined || reached === undefined)
      throw new ToolError(`${adapter} got no verdict: ${stderrTail}${output}`);
    product *= cpuSeconds ?? NaN;
    results.push(`${verdict} after ${plural(reached.simulatedRuns, 'run')}`);
  }
  printRow(
    bug === '' ? 'correct' : `BUG=${bug}`,
    product ** (1 / SEEDS.length),
    results.join(', '),
  );
}

async function timeVerdicts(bench: Bench, subject: ProgramName, adapter: string): Promise<void> {
  await prepareProgram(adapter); // fills the build's cache
  print(`Tests of ${subject}, to their verdict (geometric mean of three seeds)`);
  for (const bug of ['', ...PLANTED_BUGS[subject]]) await timeVerdict(bench, adapter, bug);
}

/** Users get the sample, so it has no switch for bugs. */
const NODE_SAMPLE_BUGS: Readonly<Record<string, readonly [correct: string, faulty: string]>> = {
  'ignores-votes': ['latest.ballot > 0 ? latest.value : ownValue', 'ownValue'],
  'forgets-promise': ['store({ promised: ballot });', ''],
};

async function timeNodeSample(bench: Bench): Promise<void> {
  const project = await initTemplate(bench, 'program', 'javascript');
  const adapter = join(project, 'paxos-program/adapter.mjs');
  const sample = join(project, 'paxos-program/sample-node.mjs');
  const text = readFileSync(sample, 'utf8');
  print("Tests of Node's sample, to their verdict (geometric mean of three seeds)");
  await timeVerdict(bench, adapter, '');
  for (const [bug, [correct, faulty]] of Object.entries(NODE_SAMPLE_BUGS)) {
    if (!text.includes(correct)) throw new ToolError(`The sample has no place for ${bug}.`);
    writeFileSync(sample, text.replace(correct, faulty));
    await timeVerdict(bench, adapter, bug);
  }
}

const SAMPLE_BUILDS: Readonly<Record<string, string>> = {
  javascript: 'true',
  c: 'cc -g -o sample-node sample-node.c',
  rust: 'rustc -g --edition 2021 sample-node.rs',
};

/** Each table has the same Paxos in three languages. */
async function compareNativeWithNode(bench: Bench): Promise<void> {
  const { stopwatch, cli, runCount, newFolder } = bench;
  // The program's own processes escape the count of CPU time, so only the elapsed time is fair.
  async function printTime(name: string, adapter: string): Promise<void> {
    const args = [`--random-runs=${runCount}`, '--program', adapter];
    const { seconds, steps } = await timeTest(stopwatch, cli, args);
    print(`  ${name.padEnd(28)}${seconds.toFixed(2).padStart(7)} s       ${count(steps)} steps`);
  }

  print(`The samples, on UDP: elapsed seconds for ${count(runCount)} runs`);
  for (const [language, build] of Object.entries(SAMPLE_BUILDS)) {
    const folder = join(await initTemplate(bench, 'program', language), 'paxos-program');
    await runTool(folder, 'sh', ['-c', build]);
    await printTime(language, join(folder, 'adapter.mjs'));
  }
  print(`A replicated log, on TCP: elapsed seconds for ${count(runCount)} runs`);
  for (const name of ['node_machine', 'c_machine', 'rust_machine'] as const)
    await printTime(name, placeProgram(name, newFolder()));
}

export const PROGRAM_BENCHMARKS: readonly string[] = [
  'samples',
  'node_sample',
  'native',
  ...PROGRAM_NAMES,
];

/** `names` are some of `PROGRAM_BENCHMARKS`. */
export const comparePrograms = (runCount: number, names: readonly string[]): Promise<void> =>
  withStopwatch(MAX_SECONDS, async (stopwatch, { newFolder }) => {
    const bench: Bench = { stopwatch, newFolder, runCount, cli: createBuiltCopy(newFolder(), log) };

    for (const language of LANGUAGES) {
      const missing =
        missingPrograms({ python3: 'python3', time: 'time' }) ?? language.findMissing?.();
      if (missing !== undefined) {
        print(`Programs in ${language.name}: skipped: ${missing}`);
        continue;
      }
      if (names.includes('samples')) await compareSamples(bench, language);
      if (language.name === 'javascript' && names.includes('node_sample'))
        await timeNodeSample(bench);
      for (const subject of PROGRAM_NAMES)
        if (languageOf(subject) === language.name && names.includes(subject))
          await timeVerdicts(bench, subject, placeProgram(subject, newFolder()));
    }
    if (!names.includes('native')) return;
    const missing = missingPrograms({ cc: 'gcc', cargo: 'cargo' });
    if (missing === undefined) await compareNativeWithNode(bench);
    else print(`Native programs: skipped: ${missing}`);
  });
