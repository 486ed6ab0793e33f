/**
 * No false verdict on cut, partial or re-encoded traces. properties.ts states the properties. To
 * get a small trace for a failure, run `npm run erasure` with the options that the failure names.
 */
import { describe, expect, it } from 'vitest';
import * as checker from '../../src/index.js';
import { describeCase } from './cases.js';
import { ORDERS } from './run.js';
import { SOURCES } from './sources.js';
import { survey } from './survey.js';

/** The cases for each source and order. */
const CASE_COUNTS: Readonly<Record<string, number>> = { '': 40, '1': 160, all: 2000 };
const caseCount = CASE_COUNTS[process.env.PAXCHECK_SLOW ?? '']!;

const SEED = 1;

describe.each(SOURCES)('runs of $name', (source) => {
  it.each(ORDERS)(`get no false verdict in %s order (${caseCount} cases)`, async (order) => {
    const result = await survey(checker, source, { order, seed: SEED, caseCount });
    expect(
      result.failures.map(({ problem, testCase }) => `${problem} (${describeCase(testCase)})`),
      `npm run erasure -- --source ${source.name} --order ${order} --cases ${caseCount} --out FOLDER`,
    ).toEqual([]);
  });
});
