/** The reports that `paxcheck drive` can write. */
import { plural } from '../../base/base.js';
import { existsSync, statSync } from 'node:fs';
import type { AcceptorReport, DriverError } from '../../drive/drive.js';
import { describeCase, describeReport, sentenceOf } from '../../drive/drive.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { gravityOf } from '../../../model/rules/rules.js';
import { badgeFormat } from '../../report/formats/badge.js';
import type { SubjectGithub, SubjectFormat } from '../../report/formats/subject-formats.js';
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
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { print } from '../terminal/print.js';
import type { DriveFormat } from '../terminal/options.js';
import { appendSummary } from '../terminal/save-text.js';
import { VERSION } from '../terminal/version.js';

export const FORMAT_HELP =
  'text; json: one object; junit, sarif, github: for what shows test results, findings, annotations; html: a page; badge: a picture for a README, or badge-json for a service that draws it';

/** How it is told. */
export interface Telling {
  readonly format: DriveFormat;
  readonly strict: boolean;
  /** That of the adapter. */
  readonly file: string;
}

/** The file that is driven: the module, or the last argument that is a file; else the program. */
export const adapterFile = (command: readonly string[], module?: string): string =>
  module ??
  [...command].reverse().find((word) => existsSync(word) && statSync(word).isFile()) ??
  command[0] ??
  '';

/** Null for those that are written from the report of the suite itself. */
export function formatNamed({
  format,
  strict,
  file,
}: Telling): SubjectFormat | SubjectGithub | null {
  switch (format) {
    case 'junit':
      return junitFormat(strict);
    case 'sarif':
      return sarifFormat(VERSION, file);
    case 'github':
      return githubFormat();
    case 'html':
      return htmlFormat(VERSION);
    case 'badge':
    case 'badge-json':
      return badgeFormat(format);
    default:
      return null;
  }
}

/** Prints what was driven. `subject`: as it is told in all formats but text and JSON. */
export function printDriven({ report, subject, text }: Driven, telling: Telling): void {
  const { format } = telling;
  const other = formatNamed(telling);
  if (other === null) {
    print(format === 'json' ? JSON.stringify(report) : text().join('\n'));
    return;
  }
  const formatted = other.report(subject);
  if (formatted !== '') print(formatted);
  finishFormat(other);
}

/** Tells the rest. */
export function finishFormat(format: SubjectFormat | SubjectGithub): void {
  if ('summary' in format) appendSummary(format.summary);
}

/** What was driven, ready to be told in any format. */
export interface Driven {
  /** As JSON. */
  readonly report: { readonly tested: boolean; readonly verdict: Verdict };
  readonly subject: SubjectReport;
  /** For people. */
  readonly text: () => readonly string[];
  /** What goes wrong, as a file of paxos-trace; for `--open`. */
  readonly trace?: string | undefined;
}

/** The lines of a trace as a file. */
export const textOf = (
  trace: readonly [TraceHeader, ...TraceEvent[]] | undefined,
): string | undefined => trace && writeTrace(trace[0], trace.slice(1) as TraceEvent[]);

/** `whole`: the report for people, if it says more. */
export function subjectReport(
  report: AcceptorReport,
  whole: readonly string[] = describeReport(report),
): SubjectReport {
  const {
    implementation: { name, version },
    role,
    verdict,
    tested,
    summary,
    rules,
    bounds: { ballots, values },
  } = report;
  return {
    name: version === undefined ? name : `${name} ${version}`,
    role,
    verdict,
    tested,
    within: `${plural(ballots, 'ballot')}, ${plural(values, 'value')}`,
    summary,
    findings: findingsOf(report).sort((one, other) => one.gravity - other.gravity),
    rules: rules.map(({ id, result }) => ({ id, sentence: sentenceOf(id), result })),
    whole,
  };
}

function findingsOf({
  symptom,
  proof,
  others,
  consequence,
  deviations,
  nondeterministic,
  rules,
}: AcceptorReport): SubjectFinding[] {
  const severityOf = (id: string): SubjectFinding['gravity'] =>
    gravityOf(rules.find((rule) => rule.id === id)?.severity ?? 'deviation');
  const cases = [symptom, proof, ...others]
    .filter((one) => one !== undefined)
    .map((one): SubjectFinding => ({
      id: one.rule,
      gravity: severityOf(one.rule),
      ...describeCase(one),
    }));
  const cost: SubjectFinding[] =
    consequence === undefined
      ? []
      : [
          {
            id: consequence.property,
            gravity: 0,
            title: `${consequence.actions} actions break ${consequence.property} in a cluster (${consequence.cluster})`,
            lines: consequence.run,
            facts: [['because', consequence.because]],
          },
        ];
  const odd = deviations.map(({ property, because }): SubjectFinding => ({
    id: property,
    gravity: 1,
    title: `${property} is broken in a cluster`,
    lines: [],
    facts: [['because', because]],
  }));
  return [...cases, ...cost, ...odd, ...unsteady(nondeterministic)];
}

/** The same inputs, answered in two ways. */
export const unsteady = (
  odd: { readonly first: readonly string[]; readonly second: readonly string[] } | undefined,
): SubjectFinding[] =>
  odd === undefined
    ? []
    : [
        {
          id: 'nondeterministic',
          gravity: 1,
          title: 'the same inputs, two different answers',
          lines: [...odd.first, 'and then', ...odd.second],
          facts: [],
        },
      ];

export const subjectFailure = (
  name: string,
  role: string,
  { code, message, hint, command, stderr }: DriverError,
): SubjectFailure => ({
  name,
  role,
  code,
  message,
  lines: [
    `hint: ${hint}`,
    ...(command === undefined ? [] : [`last command: ${command}`]),
    ...(stderr.length === 0 ? [] : ['its last words on stderr:', ...stderr]),
  ],
});
