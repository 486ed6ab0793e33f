/**
 * Streaming reporters for `check`, which print each verdict as soon as it is known, as text or as a
 * JSON line.
 */
import type { TraceError } from '../../trace/parse/errors.js';
import { strictErrorJson } from '../check/problems.js';
import type { CheckTextOptions } from '../check/check-report.js';
import { checkJson, describeCheck } from '../check/check-report.js';
import { evidenceRowLines } from '../check/evidence-text.js';
import { inputRows, omissionRows } from './input-rows.js';
import { escapeWorkflowCommands, wrapLine } from '../text/terminal.js';
import type { CheckReporter } from './check-reporter.js';
import { reportInFragments } from './check-reporter.js';

export type Print = (text: string) => void;

export interface TextReporterOptions extends CheckTextOptions {
  /** If true, nothing is printed for conforming traces. */
  readonly quiet: boolean;
}

/** Creates the text reporter. It ignores errors, because the caller prints them. */
export const textReporter = (options: TextReporterOptions, print: Print): CheckReporter => ({
  ...reportInFragments<string | null>({
    render: (result) =>
      options.quiet && result.verdict === 'conforms'
        ? null
        : describeCheck(result, options).join('\n'),
    add: (text) => {
      if (text !== null) print(text);
    },
  }),
  error: () => undefined,
  strictError: () => undefined,
  // Each trace's report already names its own files, so print the list of all input files only in
  // verbose mode.
  inputs: (summary) => {
    const lines = (options.verbose === true ? inputRows : omissionRows)(summary)
      .flatMap(evidenceRowLines)
      .flatMap((line) => wrapLine(line, options.width ?? Infinity));
    if (lines.length > 0) print(['input:', ...lines.map(escapeWorkflowCommands)].join('\n'));
  },
  end: () => '',
});

export const jsonReporter = (print: Print): CheckReporter => ({
  ...reportInFragments<string>({
    render: (result, identity) => JSON.stringify(checkJson(result, identity)),
    add: print,
  }),
  error: ({ location, name, code, message, hint }: TraceError) =>
    print(
      JSON.stringify({
        format: 'paxcheck-verdict',
        version: 1,
        ...location,
        error: { name, code, message, hint },
      }),
    ),
  strictError: (trace) => print(JSON.stringify(strictErrorJson(trace))),
  end: () => '',
});
