/**
 * Formats the acceptor report as text: the verdict, the violating sequence, its safety impact, and
 * the bounds of the test.
 */

import { ruleNamed } from '../../../../model/rules/rules.js';
import { count, plural } from '../../../base/base.js';
import { formatCommand } from '../../../base/shell.js';
import {
  type DriveTextOptions,
  type LabelledDetail,
  type ViolationText,
  PLACEHOLDER_INVOCATION,
  formatDetail,
  violationDetails,
  consequenceSection,
  layOutSingleRoleReport,
} from '../../../report/text/drive-layout.js';
import { indent, numberLines } from '../../../report/text/lines.js';
import type { ViolationCase } from '../case.js';
import { TYPE_OK_RULE } from '../check-answer.js';
import { describeSuiteGuarantee } from '../suite/bounds.js';
import type { AcceptorReport, Consequence } from './acceptor-report.js';

/** The report of `drive`, or the part of it that the report of `learn` shares. */
type AnyAcceptorReport = Omit<AcceptorReport, 'format'> & {
  readonly format: AcceptorReport['format'] | 'paxcheck-learn';
};

export function describeReport(
  report: AnyAcceptorReport,
  options: DriveTextOptions = {},
): string[] {
  const deviationLines = report.deviations.flatMap(({ property, because }) => [
    '',
    `Consequence: a cluster violates ${property}`,
    `  ${because}`,
  ]);
  return layOutSingleRoleReport(
    report,
    {
      describe: describeCase,
      summarize: ({ rule, inputs }) => `${rule}, with the inputs ${inputs.join('; ')}`,
      reproduce: (cause) => reproduceCommands(report, cause, options),
      consequences: [
        ...counterexampleLines(report),
        ...deviationLines,
        ...nondeterminismLines(report),
      ],
      bounds: boundsLines(report),
      statistics: statisticsLines(report),
    },
    options,
  );
}

/** Returns the sentence that states a rule. */
export const ruleSentence = (rule: string): string =>
  rule === TYPE_OK_RULE
    ? 'An answer mentions only ballots and values that exist.'
    : ruleNamed(rule).sentence;

export const describeCase = (violation: ViolationCase, verbose: boolean): ViolationText => ({
  title:
    `the answer to input ${violation.inputs.length} violates ${violation.rule}` +
    (violation.shownBy === undefined ? '' : ` (${violation.shownBy} holds without the restart)`),
  lines: numberLines(violation.steps),
  labelledDetails: violationDetails(violation, ruleSentence(violation.rule), verbose),
});

/**
 * Returns two commands, or none if there is no adapter. The verdict rests on all that the suite
 * learns, so only the whole suite reproduces it. The second command shows just this violation.
 */
export function reproduceCommands(
  { format }: AnyAcceptorReport,
  { inputs }: ViolationCase,
  { invocation = PLACEHOLDER_INVOCATION }: DriveTextOptions,
): LabelledDetail[] {
  if (invocation === null) return [];
  const commandWith = (...words: string[]): string =>
    `paxcheck ${formatCommand([...words, ...invocation.adapterArguments])}`;
  const suite = format === 'paxcheck-learn' ? 'learn' : 'drive';
  return [
    ['Reproduce', commandWith(suite, ...invocation.boundArguments)],
    ['Sequence', commandWith('drive', '--inputs', inputs.join('; '))],
  ];
}

/**
 * Lists the rules violated in the cluster counterexample. They may differ from the rule that the
 * shortest violating input sequence violates.
 */
function violatedRulesLines({ breaks }: Consequence, symptom: ViolationCase | undefined): string[] {
  if (breaks.length === 0) return [];
  const rules = breaks
    .map(({ rule, acceptor, action }) => `${rule} (${acceptor}, step ${action})`)
    .join(', ');
  const includesSymptomRule =
    symptom === undefined || breaks.some(({ rule }) => rule === (symptom.shownBy ?? symptom.rule));
  return [
    `Violations in this run: ${rules}`,
    ...(includesSymptomRule ? [] : [`This run does not violate ${symptom.rule}.`]),
  ];
}

export const describeConsequence = ({ property, actions, cluster }: Consequence): string =>
  `a cluster can violate ${property} in ${plural(actions, 'step')} (${cluster})`;

function counterexampleLines({ consequence, symptom }: AnyAcceptorReport): string[] {
  if (consequence === undefined) return [];
  return [
    ...consequenceSection(describeConsequence(consequence), consequence),
    ...indent([
      ...violatedRulesLines(consequence, symptom),
      "The leaders in this run are paxcheck's textbook leaders, not yours.",
      ...replayLines(consequence.replay),
    ]),
  ];
}

/** Describes whether the real implementation reproduced the counterexample. */
function replayLines(replay: Consequence['replay']): string[] {
  if (replay === undefined) return [];
  const replaySize = `${plural(replay.acceptors, 'acceptor')}, ${plural(replay.inputs, 'input')}`;
  if (replay.parted === undefined)
    return [`Confirmed by replaying this run on the implementation (${replaySize}).`];
  const { acceptor, inputs, expected, got } = replay.parted;
  return [
    `Not confirmed: the implementation answered differently in a replay (${replaySize}).`,
    formatDetail(['Inputs', `${inputs.join('; ')} (as ${acceptor})`]),
    formatDetail(['Expected', expected]),
    formatDetail(['Actual', got]),
  ];
}

function nondeterminismLines({ nondeterministic: nondeterminism }: AnyAcceptorReport): string[] {
  if (nondeterminism === undefined) return [];
  return [
    '',
    'Nondeterminism: the acceptor answered the same inputs in two different ways',
    '  First run:',
    ...indent(indent(numberLines(nondeterminism.first))),
    '  Second run:',
    ...indent(indent(numberLines(nondeterminism.second))),
  ];
}

function describeClusterBounds({ cluster }: AcceptorReport['bounds']): string {
  if (cluster === null) return 'no cluster was model-checked';
  const { acceptors, faulty, ballots, values, complete, runsUpTo } = cluster;
  return (
    `a cluster of ${acceptors} acceptors` +
    (faulty < acceptors ? ` (${faulty} like this one, the others correct)` : '') +
    `, ${ballots} ballots, ${plural(values, 'value')}, majority quorums: ` +
    (complete ? 'all runs' : `all runs of up to ${runsUpTo} steps`)
  );
}

function boundsLines({ bounds, besides }: AnyAcceptorReport): string[] {
  const restartText = {
    crash: 'with restarts',
    kill: `with restarts in sequences of up to ${bounds.restartLength}`,
    none: 'no restarts',
  }[bounds.restarts];
  return [
    `all sequences of up to ${plural(bounds.length, 'input')}, ${bounds.ballots} ballots, ` +
      `${plural(bounds.values, 'value')}, ${restartText}`,
    describeClusterBounds(bounds),
    ...(besides
      ? [
          `a separate test with ${plural(besides.slots, 'slot')}: ${besides.verdict} (${besides.summary})`,
        ]
      : []),
  ];
}

function statisticsLines({ bounds }: AnyAcceptorReport): string[] {
  const { restarts, cluster, walks, learnedStates, suite, otherNames, histories, logs } = bounds;
  return [
    `The exhaustive test ran ${plural(bounds.sequences, 'sequence')}. ` +
      `Answers to ${count(bounds.observed)} sequences were recorded, counting prefixes.`,
    restarts === 'crash' && 'Restarts used the crash command.',
    restarts === 'kill' &&
      'Restarts killed the process with SIGKILL' +
        (bounds.restartLength < 3 ? '.' : ', also after every two consecutive promises or votes.'),
    learnedStates === null
      ? 'No state machine was learned.'
      : `The learned state machine has ${plural(learnedStates, 'state')}. It matches all ` +
        `answers, including ${walks.count} random walks of ${walks.length} inputs (seed ${walks.seed}).`,
    suite !== null && describeSuiteGuarantee(suite, restarts),
    bounds.safeAtAnyLength === true &&
      'The state machine satisfies every safety rule in sequences of any length.',
    otherNames.length > 0 && `Each state was retested with ${otherNames.join('; ')}.`,
    histories !== undefined &&
      `${histories.count} sequences of ${histories.ballots} rising ballots were run.`,
    logs !== undefined &&
      `${logs.count} random replicated logs of up to ${logs.slots} slots and ${logs.ballots} ` +
        'ballots were tested, together with two correct acceptors.',
    cluster !== null &&
      `The model checker visited ${count(cluster.states)} cluster states` +
        (cluster.merged.length > 0
          ? `, with symmetry reduction of ${cluster.merged.join(' and ')}.`
          : '.'),
  ].filter((line) => line !== false);
}
