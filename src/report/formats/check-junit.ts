/** Verdicts for whatever shows test results: a test case for each trace, the whole diagnosis in the text of a failure. */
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

const nameOf = (trace: Trace): string =>
  `${trace.header.id ?? 'trace'} (line ${placeIn(trace, trace.headerLine).line})`;

interface Case {
  readonly milliseconds: number;
  readonly outcome: 'failures' | 'skipped' | 'passed';
  readonly xml: string;
}

const caseOf = (file: string, name: string, milliseconds: number, content: string): string =>
  `  <testcase classname="${xmlAttribute(file)}" name="${xmlAttribute(name)}" time="${secondsText(milliseconds)}">${content}</testcase>`;

/** `strict`: deviations are failures, too. */
export function junitReporter(strict: boolean): CheckReporter {
  const cases: string[] = [];
  const counts = { failures: 0, errors: 0, skipped: 0, passed: 0 };
  let inputs = '';
  let total = 0;
  let last = performance.now();
  /** Since the trace before this one was told, in the same thread: what it took to read and judge this one. */
  const elapsed = (): number => {
    const before = last;
    last = performance.now();
    return last - before;
  };
  const add = (file: string, name: string, content: string): void => {
    const milliseconds = elapsed();
    total += milliseconds;
    cases.push(caseOf(file, name, milliseconds, content));
  };
  const pieces: Pieces<Case> = {
    of: (result) => {
      const { verdict, trace } = result;
      const whole = xmlText(describeCheck(result, { verbose: true }).join('\n'));
      const message = `message="${xmlAttribute(`${verdict}: ${statementOf(result)}`)}"`;
      const fails = verdict === 'unsafe' || (verdict === 'deviates' && strict);
      const content = fails
        ? `<failure type="${verdict}" ${message}>${whole}</failure>`
        : verdict === 'inconclusive'
          ? `<skipped ${message}/><system-out>${whole}</system-out>`
          : `<system-out>${whole}</system-out>`;
      const milliseconds = elapsed();
      return {
        milliseconds,
        outcome: fails ? 'failures' : verdict === 'inconclusive' ? 'skipped' : 'passed',
        xml: caseOf(placeIn(trace, trace.headerLine).file, nameOf(trace), milliseconds, content),
      };
    },
    add: ({ outcome, milliseconds, xml }) => {
      counts[outcome]++;
      total += milliseconds;
      cases.push(xml);
    },
  };
  return {
    ...inPieces(pieces),
    error: (error: TraceError) => {
      counts.errors++;
      add(
        error.location.file,
        'file',
        `<error type="${error.name} ${error.code}" message="${xmlAttribute(error.message)}">${xmlText(describeError(error))}</error>`,
      );
    },
    refused: (trace) => {
      counts.errors++;
      const refusals = refusalsOf(trace);
      const whole = refusals
        .map(({ place, code, message }) => `${place.file}:${place.line}: ${code}: ${message}`)
        .join('\n');
      add(
        trace.file,
        nameOf(trace),
        `<error type="${refusals[0]!.code}" message="${xmlAttribute(refusals[0]!.message)}">${xmlText(whole)}</error>`,
      );
    },
    inputs: (summary) => {
      inputs = inputRows(summary).map(rowText).map(printable).join('\n');
      for (const skipped of skippedWithEvents(summary)) {
        counts.skipped++;
        const message = printable(`inconclusive: skipped ${noteText(skippedNote(skipped))}`);
        add(skipped.file, 'file', `<skipped message="${xmlAttribute(message)}"/>`);
      }
    },
    end: () =>
      [
        '<?xml version="1.0" encoding="UTF-8"?>',
        `<testsuite name="paxcheck" tests="${cases.length}" failures="${counts.failures}" errors="${counts.errors}" skipped="${counts.skipped}" time="${secondsText(total)}">`,
        ...cases,
        ...(inputs === '' ? [] : [`  <system-out>${xmlText(inputs)}</system-out>`]),
        '</testsuite>',
      ].join('\n'),
  };
}
