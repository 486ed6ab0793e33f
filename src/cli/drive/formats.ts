/** Prints the reports of `paxcheck drive` and `paxcheck learn` in each output format. */
import { plural } from '../../base/base.js';
import { existsSync, statSync } from 'node:fs';
import type {
  AcceptorReport,
  CommonReport,
  DriverError,
  RuleResult,
  SingleRoleReport,
} from '../../drive/drive.js';
import {
  describeCase,
  describeConsequence,
  describeReport,
  reproduceCommands,
  ruleSentence,
} from '../../drive/drive.js';
import type { DriveTextOptions, ViolationText } from '../../report/text/drive-layout.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { severityRankOf } from '../../../model/rules/rules.js';
import { badgeFormat } from '../../report/formats/badge.js';
import type { SubjectGithubFormat, SubjectFormat } from '../../report/formats/subject-formats.js';
import {
  githubFormat,
  htmlFormat,
  junitFormat,
  sarifFormat,
} from '../../report/formats/subject-formats.js';
import type {
  SubjectFailure,
  SubjectFinding,
  SubjectReport,
} from '../../report/formats/subject-report.js';
import { programNounOf } from '../../report/formats/subject-report.js';
import { escapeWorkflowCommands, toPrintableJson } from '../../report/text/terminal.js';
import { toPrintable } from '../../trace/parse/show.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { print } from '../terminal/print.js';
import type { DriveFormat } from '../terminal/options.js';
import { appendSummary } from '../terminal/save-text.js';
import { VERSION } from '../terminal/version.js';

/** The settings for printing a report. */
export interface DriveOutputOptions {
  readonly format: DriveFormat;
  readonly strict: boolean;
  /** The adapter's file, which SARIF results point to. */
  readonly file: string;
}

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/**
 * Guesses the adapter's source file. Returns the `--module` path if given, otherwise the last
 * command argument that names a file, and otherwise the program name.
 */
export const adapterFile = (command: readonly string[], module?: string): string =>
  module ?? [...command].reverse().find(isFile) ?? command[0] ?? '';

/**
 * Returns the formatter for the selected format, or null for text and JSON, which print the suite's
 * own report.
 */
export function createFormatter({
  format,
  strict,
  file,
}: DriveOutputOptions): SubjectFormat | SubjectGithubFormat | null {
  switch (format) {
    case 'junit':
      return junitFormat(strict);
    case 'sarif':
      return sarifFormat(VERSION, file, strict);
    case 'github':
      return githubFormat(strict);
    case 'html':
      return htmlFormat(VERSION);
    case 'badge':
    case 'badge-json':
      return badgeFormat(format, strict);
    default:
      return null;
  }
}

/** Prints a report in the selected format. */
export function printDriveOutput(
  { report, subject, text }: DriveOutput,
  outputOptions: DriveOutputOptions,
): void {
  const { format } = outputOptions;
  const formatter = createFormatter(outputOptions);
  if (formatter === null) {
    print(format === 'json' ? toPrintableJson(report) : text().join('\n'));
    return;
  }
  const formattedReport = formatter.report(subject);
  if (formattedReport !== '') print(formattedReport);
  finishFormat(formatter);
}

/**
 * Prints the reason why a test could not run. It goes to standard output in the selected format,
 * where tools expect the report. Unless that format is JSON, `text` also goes to standard error.
 */
export function printFailure(
  failure: SubjectFailure,
  json: object,
  text: readonly string[],
  outputOptions: DriveOutputOptions,
): void {
  const formatter = createFormatter(outputOptions);
  if (formatter !== null) {
    print(formatter.failure(failure));
    finishFormat(formatter);
  }
  if (outputOptions.format === 'json') print(toPrintableJson(json));
  // Escape control characters, so that adapter output cannot manipulate the terminal or CI.
  else
    console.error(
      text
        .flatMap((line) => line.split('\n'))
        .map(toPrintable)
        .map(escapeWorkflowCommands)
        .join('\n'),
    );
}

/** Appends the GitHub job summary, if the output format produces one. */
function finishFormat(format: SubjectFormat | SubjectGithubFormat): void {
  if ('summary' in format) appendSummary(format.summary);
}

/** A suite's report, prepared for output in any format. */
export interface DriveOutput {
  /** The report that `--json` prints. */
  readonly report: { readonly verdict: Verdict };
  readonly subject: SubjectReport;
  /** Returns the lines of the text report. */
  readonly text: () => readonly string[];
  /** The counterexample in paxos-trace format, for `--open`. */
  readonly trace?: string | undefined;
}

/** Serializes a trace, if there is one. */
export const serializeTrace = (
  trace: readonly [TraceHeader, ...TraceEvent[]] | undefined,
): string | undefined => trace && writeTrace(trace[0], trace.slice(1) as TraceEvent[]);

/** Completes the format-independent report of any role that has an adapter. */
export function toSubjectReport(
  report: CommonReport<string> & { readonly rules: readonly RuleResult[] },
  details: Pick<SubjectReport, 'boundsText' | 'findings' | 'textLines'>,
): SubjectReport {
  const {
    implementation: { name, version },
    role,
    verdict,
    tested,
    summary,
    rules,
  } = report;
  return {
    name: version === undefined ? name : `${name} ${version}`,
    role,
    verdict,
    tested,
    summary,
    rules: rules.map(({ id, result }) => ({ id, sentence: ruleSentence(id), result })),
    ...details,
  };
}

/**
 * Converts an acceptor report to the format-independent report. `fullText` overrides the embedded
 * text report, which is always the verbose one.
 */
export function subjectReport(
  report: AcceptorReport,
  textOptions: DriveTextOptions = {},
  fullText: readonly string[] = describeReport(report, { ...textOptions, verbose: true }),
): SubjectReport {
  const { ballots, values } = report.bounds;
  return toSubjectReport(report, {
    boundsText: `${plural(ballots, 'ballot')}, ${plural(values, 'value')}`,
    findings: listAcceptorFindings(report, textOptions),
    textLines: fullText,
  });
}

function listAcceptorFindings(
  report: AcceptorReport,
  textOptions: DriveTextOptions,
): SubjectFinding[] {
  const { consequence } = report;
  return listSingleRoleFindings(
    report,
    (violation) => {
      const text = describeCase(violation, true);
      const commands = reproduceCommands(violation, textOptions);
      return { ...text, labelledDetails: [...text.labelledDetails, ...commands] };
    },
    consequence && {
      title: describeConsequence(consequence),
      ...(consequence.replay?.confirmed === false && { status: 'unconfirmed' }),
    },
  );
}

/** Lists the findings on an acceptor, leader or learner, most severe first. */
export function listSingleRoleFindings<Case extends { readonly rule: string }>(
  report: SingleRoleReport<string, Case>,
  describeViolation: (violation: Case) => ViolationText,
  consequenceHeading: Pick<SubjectFinding, 'title' | 'status'> | undefined,
): SubjectFinding[] {
  const { symptom, proof, others, consequence, deviations, nondeterministic, rules } = report;
  const findings = [symptom, proof, ...others]
    .filter((violation) => violation !== undefined)
    .map((violation): SubjectFinding => ({
      id: violation.rule,
      severityRank: severityRankOf(
        rules.find(({ id }) => id === violation.rule)?.severity ?? 'deviation',
      ),
      ...describeViolation(violation),
    }));
  if (consequence && consequenceHeading)
    findings.push({
      ...consequenceHeading,
      id: consequence.property,
      severityRank: 0,
      lines: consequence.run,
      labelledDetails: [['Result', consequence.because]],
    });
  for (const { property, because } of deviations)
    findings.push({
      id: property,
      severityRank: 1,
      title: `a cluster violates ${property}`,
      lines: [],
      labelledDetails: [['Result', because]],
    });
  if (nondeterministic)
    findings.push({
      id: 'nondeterministic',
      severityRank: 1,
      status: 'unconfirmed',
      title: 'the implementation answered the same inputs in two different ways',
      lines: ['First run:', ...nondeterministic.first, 'Second run:', ...nondeterministic.second],
      labelledDetails: [],
    });
  return findings.sort((a, b) => a.severityRank - b.severityRank);
}

/** Stack traces are indented with tabs, which would otherwise be printed as escapes. */
export const expandTabs = (line: string): string => line.replaceAll('\t', '    ');

/** Escapes control characters, because CI formats pass the program's output on to a terminal. */
export const subjectFailure = (
  name: string,
  role: string,
  { code, message, hint, command, stderr }: DriverError,
): SubjectFailure => ({
  name,
  role,
  code,
  message: message.split('\n').map(toPrintable).join('\n'),
  lines: [
    `hint: ${hint}`,
    ...(command === undefined ? [] : [`last command: ${command}`]),
    ...(stderr.length === 0
      ? []
      : [`last lines of the ${programNounOf(role)}'s stderr:`, ...stderr.map(expandTabs)]),
  ].flatMap((text) => text.split('\n').map(toPrintable)),
});
