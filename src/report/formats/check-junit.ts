/**
 * Reports `check` verdicts as JUnit XML, with one test case per trace and the full diagnosis in
 * each failure.
 */
import type { TraceError } from '../../trace/parse/errors.js';
import { describeError } from '../../trace/parse/errors.js';
import { toPrintable } from '../../trace/parse/show.js';
import type { Trace } from '../../trace/trace.js';
import { positionInTrace } from '../../trace/trace.js';
import { formatStrictError, listStrictErrors } from '../check/problems.js';
import type { CheckReporter, FragmentReporter } from './check-reporter.js';
import { reportInFragments } from './check-reporter.js';
import { describeCheck, describeVerdict } from '../check/check-report.js';
import { formatNote, formatEvidenceRow } from '../check/evidence-rows.js';
import { inputRows, skippedNote, skippedWithEvents } from './input-rows.js';
import { formatJunitTime, escapeXmlAttribute, escapeXmlText } from './xml.js';

const testCaseName = (trace: Trace): string =>
  `${trace.header.id ?? 'trace'} (line ${positionInTrace(trace, trace.headerLine).line})`;

interface TestCase {
  readonly milliseconds: number;
  readonly outcome: 'failures' | 'skipped' | 'passed';
  readonly xml: string;
}

const testCaseXml = (file: string, name: string, milliseconds: number, content: string): string =>
  `  <testcase classname="${escapeXmlAttribute(file)}" ` +
  `name="${escapeXmlAttribute(name)}" ` +
  `time="${formatJunitTime(milliseconds)}">${content}</testcase>`;

/**
 * Creates the JUnit reporter. If `isStrict` is true, a `deviates` verdict counts as a test failure.
 */
export function junitReporter(isStrict: boolean): CheckReporter {
  const cases: string[] = [];
  const counts = { failures: 0, errors: 0, skipped: 0, passed: 0 };
  let inputs = '';
  let totalMs = 0;
  let lastReportTime = performance.now();
  /**
   * Returns the milliseconds since this thread reported the previous trace, which is the time spent
   * reading and checking the current trace.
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
  const fragments: FragmentReporter<TestCase> = {
    render: (result) => {
      const { verdict, trace } = result;
      const fullText = escapeXmlText(describeCheck(result, { verbose: true }).join('\n'));
      const message = `message="${escapeXmlAttribute(`${verdict}: ${describeVerdict(result)}`)}"`;
      const isFailure = verdict === 'unsafe' || (verdict === 'deviates' && isStrict);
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
          positionInTrace(trace, trace.headerLine).file,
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
    ...reportInFragments(fragments),
    error: (error: TraceError) => {
      counts.errors++;
      addTestCase(
        error.location.file,
        'file',
        `<error type="${error.name} ${error.code}" ` +
          `message="${escapeXmlAttribute(error.message)}">` +
          `${escapeXmlText(describeError(error))}</error>`,
      );
    },
    strictError: (trace) => {
      counts.errors++;
      const strictErrors = listStrictErrors(trace);
      const fullText = strictErrors.map(formatStrictError).join('\n');
      addTestCase(
        trace.file,
        testCaseName(trace),
        `<error type="${strictErrors[0]!.code}" ` +
          `message="${escapeXmlAttribute(strictErrors[0]!.message)}">` +
          `${escapeXmlText(fullText)}</error>`,
      );
    },
    inputs: (summary) => {
      inputs = inputRows(summary).map(formatEvidenceRow).map(toPrintable).join('\n');
      for (const skippedFile of skippedWithEvents(summary)) {
        counts.skipped++;
        const message = toPrintable(
          `inconclusive: skipped ${formatNote(skippedNote(skippedFile))}`,
        );
        addTestCase(
          skippedFile.file,
          'file',
          `<skipped message="${escapeXmlAttribute(message)}"/>`,
        );
      }
    },
    end: () =>
      [
        '<?xml version="1.0" encoding="UTF-8"?>',
        `<testsuite name="paxcheck" tests="${cases.length}" failures="${counts.failures}" ` +
          `errors="${counts.errors}" skipped="${counts.skipped}" ` +
          `time="${formatJunitTime(totalMs)}">`,
        ...cases,
        ...(inputs === '' ? [] : [`  <system-out>${escapeXmlText(inputs)}</system-out>`]),
        '</testsuite>',
      ].join('\n'),
  };
}
