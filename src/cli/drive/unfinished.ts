/** Reports the findings of a test that ends early, so that nobody takes them for a pass. */

import {
  type AnyReport,
  decideVerdict,
  impactsBehind,
  runAllCleanups,
  runCleanupsExceptBuilds,
} from '../../drive/drive.js';
import { handleInterrupts } from '../terminal/interrupt.js';
import { type DriveOutput, type DriveOutputOptions, printDriveOutput } from './formats.js';

/** Receives a function that prepares the findings so far for output, should a signal arrive. */
export type KeepFindings = (outputAfter: (signal: NodeJS.Signals) => DriveOutput) => void;

/** Known failures are not applied, because with its failures excused the test would seem to pass. */
export const keepingFindings =
  (outputOptions: DriveOutputOptions): KeepFindings =>
  (outputAfter) =>
    handleInterrupts({
      cleanUp: runCleanupsExceptBuilds,
      report(signal) {
        const output = outputAfter(signal);
        runAllCleanups();
        printDriveOutput(output, outputOptions);
      },
    });

export function asInterrupted<Report extends Pick<AnyReport, 'verdict' | 'tested' | 'summary'>>(
  report: Report,
  signal: NodeJS.Signals,
): Report {
  const { verdict, tested, summary } = report;
  const reason = `the test was interrupted by ${signal}`;
  return {
    ...report,
    verdict: decideVerdict({ impacts: impactsBehind(verdict), gaps: [reason], tested }),
    summary: `${summary}; ${reason}`,
    interrupted: signal,
  };
}
