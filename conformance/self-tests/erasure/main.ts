/**
 * Checks the erasure properties on more cases than the tests do, and writes the smallest trace of
 * each kind of failure to a folder. README.md describes the options.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import * as checker from '../../../src/index.js';
import { findBadAdvice } from './advice.js';
import { type Case, describeCase, filesOf, textOf } from './cases.js';
import { reencode } from './encodings.js';
import { type Outcome, LATE_START_MEASURES, LAYOUTS, measureLateStarts } from './late-starts.js';
import { checkCase } from './properties.js';
import { ORDERS } from './run.js';
import { shrink } from './shrink.js';
import { LATE_START_SOURCES, SOURCES } from './sources.js';
import { type Failure, survey } from './survey.js';
import { RUST_SOURCES, SIMULATOR_SOURCES } from './windows/sources.js';
import { surveyWindows } from './windows/windows.js';

/** Shrinking is slow, so only the first failures with each problem are shrunk and written. */
const SHRUNK_PER_PROBLEM = 4;

const { values: options } = parseArgs({
  options: {
    source: { type: 'string', default: '' },
    order: { type: 'string' },
    cases: { type: 'string', default: '200' },
    seed: { type: 'string', default: '1' },
    windows: { type: 'boolean', default: false },
    late: { type: 'string' },
    out: { type: 'string' },
  },
});

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function writeCase(folder: string, testCase: Case): void {
  mkdirSync(folder, { recursive: true });
  for (const [index, file] of filesOf(testCase).entries())
    writeFileSync(join(folder, `${index + 1}.ndjson`), textOf(file));
}

/** Writes the input that results from following the remedy that does not work. */
async function writeFollowed(folder: string, testCase: Case): Promise<void> {
  const [result] = await checkCase(checker, testCase);
  const advice = await findBadAdvice(checker, testCase, result!);
  if (advice !== undefined) writeCase(`${folder}-followed`, advice.followed);
}

const lineCountOf = ({ testCase }: Failure): number =>
  filesOf(testCase).flatMap(({ events }) => events).length;

async function writeSmallest(out: string, name: string, failures: Failure[]): Promise<void> {
  failures.sort((a, b) => lineCountOf(a) - lineCountOf(b));
  for (const [index, failure] of failures.slice(0, SHRUNK_PER_PROBLEM).entries()) {
    const small = await shrink(checker, failure);
    const { testCase, problem, encoding } = small;
    const folder = join(out, `${name} ${problem} ${index + 1}`.replace(/\W+/g, '-'));
    writeCase(folder, testCase);
    if (problem.startsWith('advice')) await writeFollowed(folder, testCase);
    if (encoding !== undefined && /re-encod|throws/.test(problem))
      writeCase(`${folder}-re-encoded`, reencode(testCase, encoding));
    print(`      ${describeCase(testCase)}, ${lineCountOf(small)} lines: ${folder}`);
  }
}

/** Prints how often each outcome occurred, and writes the traces of the unwanted ones. */
function printOutcomes(name: string, outcomes: readonly Outcome[]): void {
  const wrongCount = outcomes.filter(({ grade }) => grade === 'wrong').length;
  print(`${name}: ${outcomes.length} traces, ${wrongCount} wrong`);
  if (wrongCount > 0) process.exitCode = 1;
  for (const text of new Set(outcomes.map((outcome) => outcome.text).sort())) {
    const group = outcomes.filter((outcome) => outcome.text === text);
    print(`  ${group.length} (${Math.round((100 * group.length) / outcomes.length)}%) ${text}`);
    if (options.out === undefined) continue;
    for (const [index, { testCase, runSeed }] of group
      .filter(({ grade }) => grade !== 'right')
      .entries())
      writeCase(
        join(options.out, `${name} ${text} ${runSeed} ${index + 1}`.replace(/\W+/g, '-')),
        testCase,
      );
  }
}

const sample = { seed: Number(options.seed), caseCount: Number(options.cases) };

async function printLateStarts(selection: string): Promise<void> {
  const measures = LATE_START_MEASURES.filter(
    ({ name }) => selection === 'all' || selection.split(',').includes(name),
  );
  if (measures.length === 0) throw new Error(`--late ${selection} names no measure`);
  for (const source of LATE_START_SOURCES.filter(({ name }) => name.includes(options.source)))
    for (const measure of measures)
      for (const layout of LAYOUTS.filter(({ order }) => order === (options.order ?? order)))
        printOutcomes(
          `${source.name}, ${measure.name}, ${layout.name}`,
          await measureLateStarts(checker, source, measure, layout, sample),
        );
}

async function printSurveys(): Promise<void> {
  for (const source of SOURCES.filter(({ name }) => name.includes(options.source)))
    for (const order of ORDERS.filter((each) => each === (options.order ?? each))) {
      const surveyOptions = { order, ...sample, followsAdvice: true };
      const { failures } = await survey(checker, source, surveyOptions);
      print(`${source.name}, ${order}: ${failures.length} failures`);
      for (const problem of new Set(failures.map((failure) => failure.problem))) {
        const group = failures.filter((failure) => failure.problem === problem);
        print(`  ${group.length} ${problem}`);
        if (options.out !== undefined)
          await writeSmallest(options.out, `${source.name} ${order}`, group);
      }
      if (failures.length > 0) process.exitCode = 1;
    }
}

async function printWindows(): Promise<void> {
  const sources = [...RUST_SOURCES, ...SIMULATOR_SOURCES];
  for (const source of sources.filter(({ name }) => name.includes(options.source)))
    printOutcomes(source.name, await surveyWindows(checker, source, sample));
}

if (options.windows) await printWindows();
else if (options.late === undefined) await printSurveys();
else await printLateStarts(options.late);
