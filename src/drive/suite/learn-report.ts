/** What `paxcheck learn` found: the report of the suite, the machine, how it differs from the reference, and its dialect. Format `paxcheck-learn`, version 1. */
import type { MachineFile } from '../../trace/wire/wire.js';
import type { AcceptorReport } from './acceptor-report.js';
import type { Trait } from '../learn/dialect.js';
import type { Difference } from '../learn/difference.js';
import { differences } from '../learn/difference.js';
import type { Findings } from './findings.js';
import { machineDot } from '../learn/machine-dot.js';
import { machineFile } from '../learn/machine-file.js';
import type { ReportTextOptions } from './report-text.js';
import { describeReport } from './report-text.js';

export interface LearnReport extends Omit<AcceptorReport, 'format'> {
  readonly format: 'paxcheck-learn';
  /** Where the machine and the reference part, shortest first; null without a machine. */
  readonly differences: readonly Difference[] | null;
  readonly dialect: readonly Trait[];
  readonly machine: MachineFile | null;
}

/** The report with the picture of the machine. */
export interface Learned {
  readonly report: LearnReport;
  /** For Graphviz; null without a machine. */
  readonly dot: string | null;
}

export function composeLearned(
  findings: Findings,
  dialect: readonly Trait[],
  report: AcceptorReport,
): Learned {
  const { subject, study, options } = findings;
  const { machine, alphabet, observations } = study;
  const { acceptors, ballots, values } = options;
  const agrees = report.verdict === 'conforms' || report.verdict === 'deviates';
  return {
    report: {
      ...report,
      format: 'paxcheck-learn',
      summary: agrees
        ? `${subject.isRegister ? 'no lost update' : 'no disagreement'} within ${acceptors} acceptors, ${ballots} ballots, ${values} values; ${report.summary}`
        : report.summary,
      differences: machine && differences(alphabet, machine, observations.exchange),
      dialect,
      machine: machine && machineFile(alphabet, machine, subject.implementation),
    },
    dot:
      machine &&
      machineDot(
        alphabet,
        machine,
        `${subject.implementation.name}: ${machine.length} states (${ballots} ballots, ${values} values)`,
      ),
  };
}

/** The report for people. */
export function describeLearned(report: LearnReport, options: ReportTextOptions = {}): string[] {
  const [first, ...rest] = describeReport({ ...report, format: 'paxcheck-drive' }, options);
  return [first!, ...differenceLines(report), ...dialectLines(report), ...rest];
}

function differenceLines({ differences: found, machine }: LearnReport): string[] {
  if (found === null || machine === null) return [];
  if (found.length === 0)
    return [
      '',
      `its machine has ${machine.states.length} states; it promises and votes as the reference does`,
    ];
  return [
    '',
    `its machine has ${machine.states.length} states; it differs from the reference in ${found.length === 1 ? 'one way' : `${found.length} ways`}; the shortest sequence of each`,
    ...found.flatMap(({ kind, inputs, answers, reference }, at) => [
      `  ${at + 1}. ${kind}`,
      `     after      ${inputs.join(', ')}`,
      `     it         ${answers}`,
      `     reference  ${reference}`,
    ]),
  ];
}

function dialectLines({ dialect }: LearnReport): string[] {
  if (dialect.length === 0) return [];
  const width = Math.max(...dialect.map(({ question }) => question.length));
  return [
    '',
    'dialect (in these correct acceptors differ, too: spec/synod.md)',
    ...dialect.map(({ question, answer }) => `  ${question.padEnd(width)}  ${answer}`),
  ];
}
