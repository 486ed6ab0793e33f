/**
 * The report of `paxcheck learn` (format `paxcheck-learn`, version 1). It extends the acceptor
 * suite's report with the learned state machine, its differences from the reference acceptor, and
 * its dialect (the choices on which correct acceptors differ).
 */

import { plural } from '../../../base/base.js';
import type { DriveTextOptions } from '../../../report/text/drive-layout.js';
import { toReportLine } from '../../../report/text/terminal.js';
import type { MachineFile } from '../../../trace/wire/wire.js';
import type { DialectTrait } from '../learn/dialect.js';
import { formatMachineDot } from '../learn/machine-dot.js';
import { toMachineFile } from '../learn/machine-file.js';
import { type ReferenceDifference, findDifferences } from '../learn/reference-differences.js';
import type { SuiteFindings } from '../suite/findings.js';
import type { AcceptorReport } from './acceptor-report.js';
import { describeReport } from './report-text.js';

export interface LearnReport extends Omit<AcceptorReport, 'format'> {
  readonly format: 'paxcheck-learn';
  /**
   * The differences between the learned state machine and the reference acceptor, ordered by the
   * length of the input sequence that shows them. Null if no machine was learned.
   */
  readonly differences: readonly ReferenceDifference[] | null;
  readonly dialect: readonly DialectTrait[];
  readonly machine: MachineFile | null;
}

/** The learn report together with a diagram of the machine. */
export interface Learned {
  readonly report: LearnReport;
  /** The machine in Graphviz format; null if no machine was learned. */
  readonly dot: string | null;
}

export function composeLearnResult(
  findings: SuiteFindings,
  dialect: readonly DialectTrait[],
  report: AcceptorReport,
): Learned {
  const { subject, study, options } = findings;
  const { machine, alphabet, observations } = study;
  const { ballots, values } = options;
  return {
    report: {
      ...report,
      format: 'paxcheck-learn',
      differences: machine && findDifferences(alphabet, machine, observations.useValueSymmetry),
      dialect,
      machine: machine && toMachineFile(alphabet, machine, subject.implementation),
    },
    dot:
      machine &&
      formatMachineDot(
        alphabet,
        machine,
        `${subject.implementation.name}: ${machine.length} states (${ballots} ballots, ${values} values)`,
      ),
  };
}

/** Formats the learn report as lines of text. */
export const describeLearned = (report: LearnReport, options: DriveTextOptions = {}): string[] => [
  ...describeReport(report, options),
  ...[...differenceLines(report), ...dialectLines(report)].map(toReportLine),
];

function differenceLines({ differences: foundDifferences, machine }: LearnReport): string[] {
  if (foundDifferences === null || machine === null) return [];
  if (foundDifferences.length === 0)
    return [
      '',
      `State machine: ${machine.states.length} states; promises ` +
        'and votes match the reference acceptor',
    ];
  return [
    '',
    `State machine: ${machine.states.length} states; ` +
      `${plural(foundDifferences.length, 'difference')} from the reference acceptor`,
    ...foundDifferences.flatMap(({ kind, inputs, answers, reference }, index) => [
      `  ${index + 1}. ${kind}`,
      `     Inputs:    ${inputs.join('; ')}`,
      `     Actual:    ${answers}`,
      `     Reference: ${reference}`,
    ]),
  ];
}

function dialectLines({ dialect }: LearnReport): string[] {
  if (dialect.length === 0) return [];
  const width = Math.max(...dialect.map(({ question }) => question.length));
  return [
    '',
    'Design choices (correct acceptors differ in these; see spec/synod.md):',
    ...dialect.map(({ question, answer }) => `  ${question.padEnd(width)}  ${answer}`),
  ];
}
