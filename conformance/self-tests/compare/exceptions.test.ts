import { describe, expect, test } from 'vitest';
import { EXCEPTIONS as RULES_EXCEPTIONS, isExceptionId } from '../../../model/rules/exceptions.js';
import { exceptionsIn } from '../../../src/check/precheck/precheck.js';
import { type CheckResult, type Trace, checkAll, readTraces } from '../../../src/index.js';
import { sampleOf } from '../../../src/testing/sample.js';
import { EXCEPTIONS } from './exceptions.js';
import { type ScriptedSubject, subjectsOf } from './twins.js';

/** Whether a run passes does not depend on the impact search, which takes most of the time. */
async function check({ files }: ScriptedSubject): Promise<CheckResult> {
  const traces: Trace[] = [];
  for (const [index, text] of files.entries())
    for await (const trace of readTraces(text, `${index}.ndjson`)) traces.push(trace);
  return (await checkAll(traces, { explorations: { left: 0 } }))[0]!;
}

describe.each(sampleOf(8, EXCEPTIONS))('$name', (exception) => {
  const subjects = subjectsOf(exception);
  const { name, verdict = 'conforms', variants = {} } = exception;

  test('spares the variants, and the twins that no trace can tell from a correct run', async () => {
    const isVariant = ({ title }: ScriptedSubject): boolean => title in variants;
    for (const subject of subjects.filter((each) => isVariant(each) || each.passesBecause))
      expect((await check(subject)).verdict, subject.name).toBe(verdict);
  });

  test('spares no other twin', async () => {
    for (const subject of subjects.filter(({ bug, passesBecause }) => bug && !passesBecause))
      expect([verdict, 'conforms'], subject.name).not.toContain((await check(subject)).verdict);
  });

  test('spares the correct run, whose pass names it and no other exception', async () => {
    for (const subject of subjects.filter(({ title }) => title === 'correct')) {
      const result = await check(subject);
      expect([result.verdict, ...exceptionsIn(result)], subject.name).toEqual(
        isExceptionId(name) ? [verdict, name] : [verdict],
      );
    }
  });
});

test.each([
  ['reported-choice', 'has one variable for both ballots', 'n2 promise 3', 'decided'],
  [
    'remembered-proposal',
    'ignores reports, with a value that a rival proposed',
    'p3 prepare',
    'accepted',
  ],
])('the evidence for %s may be in lost lines', async (name, title, nextEvent, kind) => {
  const exception = EXCEPTIONS.find((each) => each.name === name)!;
  const run = (exception.twins[title] as string).replace(nextEvent, 'n2 lost; $&');
  for (const subject of subjectsOf({ ...exception, correct: run, variants: {}, twins: {} }))
    expect((await check(subject)).evidence!.gaps, subject.name).toContainEqual(
      expect.objectContaining({ kind: 'unresolved', needs: [kind] }),
    );
});

test('every exception has twins', () => {
  expect(EXCEPTIONS.map(({ name }) => name)).toEqual(
    expect.arrayContaining(Object.keys(RULES_EXCEPTIONS)),
  );
});
