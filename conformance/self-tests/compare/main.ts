/** `npm run compare`: runs two builds on the same subjects, and exits with 1 if anything got worse. */

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants } from 'node:os';
import { join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import {
  type Build,
  buildCheckout,
  buildCommit,
  cacheFolder,
  findCommit,
  stateOf,
} from './builds.js';
import { digestOfCode, openCache } from './cache.js';
import { type Runner, compareOn } from './compare.js';
import { type Comparison, judge } from './judge.js';
import { LIBRARIES } from './libraries.js';
import { NODES } from './nodes.js';
import { PROGRAMS } from './programs.js';
import { composeReport } from './report.js';
import { readReleasedTraces, readStoredTraces } from './stored.js';
import { type Outcome, type Subject, titleOf } from './subject.js';
import { listTraces } from './traces.js';
import type { Job } from './worker.js';

const LAST_RELEASE = '924f6423a';
const PROGRESS_INTERVAL_MS = 15_000;

const command = new Command('npm run compare --')
  .description('Lists what got better and worse since an earlier commit.')
  .argument('[earlier]', 'the commit to compare with', LAST_RELEASE)
  .argument('[later]', 'a commit to use in place of the checkout')
  .option('--all', 'run every subject, as before a release, which takes hours')
  .option('--only <text...>', 'run every subject whose group or name has one of these texts')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 64))
  .parse();

const beside = (file: string): URL => new URL(file, import.meta.url);

function build(name: string | undefined): Build {
  if (name === undefined) return buildCheckout();
  return buildCommit(
    findCommit(name) ??
      command.error(
        `error: There is no commit ${name}. In a shallow clone, run git fetch --unshallow.`,
      ),
  );
}

function select(subjects: readonly Subject[]): Subject[] {
  const { all = false, only } = command.opts();
  if (only === undefined) return subjects.filter(({ isOptional }) => all || !isOptional);
  const groups = [...new Set(subjects.map(({ group }) => group))].join(', ');
  for (const text of only)
    if (!subjects.some((subject) => titleOf(subject).includes(text)))
      command.error(`error: No subject matches "${text}". The groups are ${groups}.`);
  return subjects.filter((subject) => only.some((text) => titleOf(subject).includes(text)));
}

function isInstalled(subject: Subject): boolean {
  const reason = subject.install?.();
  if (reason !== undefined) process.stdout.write(`skipped: ${titleOf(subject)}: ${reason}\n`);
  return reason === undefined;
}

async function identifyCode(): Promise<(subject: Subject) => string> {
  // A mutant's id is its position in the source text.
  const nodeCode =
    (await digestOfCode([beside('nodes.ts')])) +
    stateOf('conformance/self-tests/mutation-score/source/subjects', 'package-lock.json');
  const traceCode = await digestOfCode([beside('observe.ts')]);
  const libraryCode =
    (await digestOfCode([beside('libraries.ts')])) +
    stateOf('conformance/adapters', 'conformance/starters/cluster');
  const programCode =
    (await digestOfCode([beside('programs.ts')])) +
    stateOf(
      'conformance/self-tests/programs',
      'conformance/self-tests/hosts/javascript',
      'conformance/starters/cluster/javascript',
    );
  return (subject) => {
    if (subject.files) return traceCode;
    if (subject.group.endsWith(' libraries')) return libraryCode;
    return subject.group.endsWith(' programs') ? programCode : nodeCode;
  };
}

const runnerOf =
  (worker: ChildProcess, { dist }: Build): Runner =>
  async (subject, seed) => {
    worker.send({ dist, subject, seed } satisfies Job);
    return ((await once(worker, 'message')) as [Outcome])[0];
  };

async function compareAll(
  subjects: readonly Subject[],
  builds: readonly Build[],
): Promise<Comparison[]> {
  const codeOf = await identifyCode();
  const caches = builds.map(({ cacheFile }) =>
    cacheFile === undefined ? undefined : openCache(cacheFile, codeOf),
  );
  const comparisons: Comparison[] = [];
  const queue = subjects.entries();
  const running = new Map<ChildProcess, string>();

  async function work(): Promise<void> {
    const worker = fork(beside('worker.ts')).once('exit', () => {
      if (running.has(worker)) throw new Error(`A worker ended during ${running.get(worker)}`);
    });
    process.once('exit', () => worker.kill());
    const [earlier, later] = builds.map((each, side) => {
      const runner = runnerOf(worker, each);
      return caches[side]?.(runner) ?? runner;
    });
    for (const [index, subject] of queue) {
      running.set(worker, titleOf(subject));
      comparisons[index] = await compareOn(subject, earlier!, later!);
    }
    running.delete(worker);
    worker.kill();
  }

  const progress = setInterval(() => {
    const done = `${comparisons.filter(Boolean).length} of ${subjects.length}`;
    process.stderr.write(`${done} compared; now ${[...running.values()].join('; ')}\n`);
  }, PROGRESS_INTERVAL_MS);
  await Promise.all(
    Array.from({ length: Math.min(availableParallelism(), subjects.length) }, work),
  );
  clearInterval(progress);
  return comparisons;
}

/** Returns the line that says where they are. */
function saveChangedTraces(comparisons: readonly Comparison[]): string[] {
  const folder = join(cacheFolder(), 'traces');
  rmSync(folder, { recursive: true, force: true });
  const changed = comparisons.filter((each) => each.subject.files && judge(each).length > 0);
  for (const { subject } of changed) {
    const traceFolder = join(folder, titleOf(subject).replace(/\W+/g, '-'));
    mkdirSync(traceFolder, { recursive: true });
    for (const [index, text] of subject.files!.entries())
      writeFileSync(join(traceFolder, `${index + 1}.ndjson`), text);
  }
  return changed.length === 0 ? [] : [`The listed traces are in ${folder}`];
}

for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => process.exit(128 + constants.signals[signal]));
process.stderr.write('Building, and simulating the traces\n');
const [earlier, later] = [build(command.processedArgs[0]), build(command.processedArgs[1])];
const subjects = select([
  ...LIBRARIES,
  ...PROGRAMS,
  ...NODES,
  ...(await listTraces()),
  ...readStoredTraces(),
  ...readReleasedTraces(earlier.root),
]).filter(isInstalled);
if (subjects.length === 0) command.error('error: None of these subjects could be installed.');
const comparisons = await compareAll(subjects, [earlier, later]);
const { lines, isWorse } = composeReport(comparisons, earlier.name, later.name);
lines.push('', ...saveChangedTraces(comparisons));
if (isWorse) lines.push('To repeat one subject, add --only with its name in quotes.');
process.stdout.write(`${lines.join('\n').trimEnd()}\n`);
process.exitCode = isWorse ? 1 : 0;
