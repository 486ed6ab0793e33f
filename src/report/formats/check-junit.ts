/**
 * Reports `check` verdicts as JUnit XML, with one test case per trace and the full diagnosis in
 * each failure.
 */
import type { TraceError } from '../../trace/parse/errors.js';
import { describeError } from '../../trace/parse/errors.js';
import { printable } from '../../trace/parse/show.js';
import type { Trace } from '../../trace/trace.js';
import { placeIn } from '../../trace/trace.js';
import { refusalsOf } from '../check/check-problems.js';
import type { CheckReporter, Pieces } from './formats.js';
import { inPieces } from './formats.js';
import { describeCheck, statementOf } from '../check/check.js';
import { noteText, rowText } from '../check/evidence-rows.js';
import { inputRows, skippedNote, skippedWithEvents } from './input-rows.js';
import { secondsText, xmlAttribute, xmlText } from './xml.js';

const testCaseName = (trace: Trace): string =>
  `${trace.header.id ?? 'trace'} (line ${placeIn(trace, trace.headerLine).line})`;

interface TestCase {
  readonly milliseconds: number;
  readonly outcome: 'failures' | 'skipped' | 'passed';
  readonly xml: string;
}

const testCaseXml = (file: string, name: string, milliseconds: number, content: string): string =>
  `  <testcase classname="${xmlAttribute(file)}" name="${xmlAttribute(name)}" time="${secondsText(milliseconds)}">${content}</testcase>`;

/** Creates the JUnit reporter. With `strict`, deviations count as failures. */
export function junitReporter(strict: boolean): CheckReporter {
  const cases: string[] = [];
  const counts = { failures: 0, errors: 0, skipped: 0, passed: 0 };
  let inputs = '';
  let totalMs = 0;
  let lastReportTime = performance.now();
  /**
   * Returns the milliseconds since this thread reported the previous trace, which is the time spent
   * reading and checking the current one.
   */
  const takeElapsedMs = (): number => {
    const previousTime = lastReportTime;
    lastReportTime = performance.now();
    return lastReportTime - previousTime;
  };
  const addTestCase = (file: string, name: string, content: string): void => {
    const milliseconds = takeElapsedMs();
    totalMs += milliseconds;
    cases.push(testCaseXml(file, name, milliseconds, content));
  };
  const fragments: Pieces<TestCase> = {
    of: (result) => {
      const { verdict, trace } = result;
      const fullText = xmlText(describeCheck(result, { verbose: true }).join('\n'));
      const message = `message="${xmlAttribute(`${verdict}: ${statementOf(result)}`)}"`;
      const isFailure = verdict === 'unsafe' || (verdict === 'deviates' && strict);
      const content = isFailure
        ? `<failure type="${verdict}" ${message}>${fullText}</failure>`
        : verdict === 'inconclusive'
          ? `<skipped ${message}/><system-out>${fullText}</system-out>`
          : `<system-out>${fullText}</system-out>`;
      const milliseconds = takeElapsedMs();
      return {
        milliseconds,
        outcome: isFailure ? 'failures' : verdict === 'inconclusive' ? 'skipped' : 'passed',
        xml: testCaseXml(
          placeIn(trace, trace.headerLine).file,
          testCaseName(trace),
          milliseconds,
          content,
        ),
      };
    },
    add: ({ outcome, milliseconds, xml }) => {
      counts[outcome]++;
      totalMs += milliseconds;
      cases.push(xml);
    },
  };
  return {
    ...inPieces(fragments),
    error: (error: TraceError) => {
      counts.errors++;
      addTestCase(
        error.location.file,
        'file',
        `<error type="${error.name} ${error.code}" message="${xmlAttribute(error.message)}">${xmlText(describeError(error))}</error>`,
      );
    },
    refused: (trace) => {
      counts.errors++;
      const strictErrors = refusalsOf(trace);
      const fullText = strictErrors
        .map(({ place, code, message }) => `${place.file}:${place.line}: ${code}: ${message}`)
        .join('\n');
      addTestCase(
        trace.file,
        testCaseName(trace),
        `<error type="${strictErrors[0]!.code}" message="${xmlAttribute(strictErrors[0]!.message)}">${xmlText(fullText)}</error>`,
      );
    },
    inputs: (summary) => {
      inputs = inputRows(summary).map(rowText).map(printable).join('\n');
      for (const skippedFile of skippedWithEvents(summary)) {
        counts.skipped++;
        const message = printable(`inconclusive: skipped ${noteText(skippedNote(skippedFile))}`);
        addTestCase(skippedFile.file, 'file', `<skipped message="${xmlAttribute(message)}"/>`);
      }
    },
    end: () =>
      [
        '<?xml version="1.0" encoding="UTF-8"?>',
        `<testsuite name="paxcheck" tests="${cases.length}" failures="${counts.failures}" errors="${counts.errors}" skipped="${counts.skipped}" time="${secondsText(totalMs)}">`,
        ...cases,
        ...(inputs === '' ? [] : [`  <system-out>${xmlText(inputs)}</system-out>`]),
        '</testsuite>',
      ].join('\n'),
  };
}
