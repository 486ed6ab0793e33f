/**
 * Formats a leader or learner report as text: the verdict, the rule violation, whether it can break
 * safety, and the limits of the test.
 */
import type { Verdict } from '../../../model/rules/rules.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { count, plural } from '../../base/base.js';
import { formatImplementation, indent, titledList, numberLines } from '../../report/text/lines.js';
import { driveProfileNamed } from '../adapter/profiles.js';
import type { RoleCase, RoleReport } from './report.js';

export function describeRoleReport(
  report: RoleReport,
  { paint = (verdict) => verdict }: { readonly paint?: (verdict: Verdict) => string } = {},
): string[] {
  const { implementation, consequence, nondeterministic } = report;
  return [
    `${paint(report.verdict)}: ${formatImplementation(implementation)}: ${report.summary}`,
    ...(report.symptom ? formatCaseSection('symptom', report.symptom) : []),
    ...(report.proof ? formatCaseSection('proof', report.proof) : []),
    ...(consequence
      ? [
          '',
          `consequence: ${plural(consequence.actions, 'more action')} to a ` +
            `${driveProfileNamed(report.profile).failureWording.noun} (${consequence.cluster})`,
          ...indent(consequence.run),
          `  ${consequence.because}`,
        ]
      : []),
    ...(nondeterministic
      ? [
          '',
          'nondeterministic: the same inputs, two different answers to the last of them',
          ...indent(numberLines(nondeterministic.inputs)),
          ...indent([
            `first     ${nondeterministic.first.join('; ')}`,
            `then      ${nondeterministic.second.join('; ')}`,
          ]),
        ]
      : []),
    ...titledList(
      'also broken',
      report.others.map(
        ({ rule, slot, inputs, expected, got }) =>
          `${rule}${formatSlotSuffix({ slot })} by ${inputs.join(', ')}: expected ${expected}; got ${got}`,
      ),
    ),
    ...titledList('what to do next', report.next),
    '',
    'rules',
    ...indent(
      report.rules.map(
        ({ id, result, exercised, broken }) =>
          `${id.padEnd(29)} ` +
          {
            kept: `kept, put to the test by ${plural(exercised, 'answer')}`,
            broken: `broken by ${plural(broken, 'answer')}`,
            'not tested': 'not tested',
          }[result],
      ),
    ),
    '',
    'bounds',
    ...indent(formatBounds(report)),
    ...titledList('taken for granted', report.assumptions),
    ...titledList('not checked', report.notChecked),
  ];
}

const formatSlotSuffix = ({ slot }: { readonly slot?: number | undefined }): string =>
  slot === undefined ? '' : ` in slot ${slot}`;

/**
 * Counts the acceptors in a failing scenario. The report states this number because it determines
 * the quorum size.
 */
const countAcceptors = ({ trace: [{ nodes }] }: RoleCase): number =>
  nodes.filter(({ roles }) => roles.includes('acceptor')).length;

/**
 * Returns the title, steps and labelled details of a failing scenario, for output formats that do
 * their own layout.
 */
export const describeRoleCase = (
  roleCase: RoleCase,
): {
  readonly title: string;
  readonly lines: string[];
  readonly labelledDetails: (readonly [string, string])[];
} => ({
  title:
    `${plural(roleCase.inputs.length, 'input')} where there are ${countAcceptors(roleCase)} ` +
    `acceptors, and the last answer breaks ${roleCase.rule}${formatSlotSuffix(roleCase)}`,
  lines: numberLines(roleCase.steps),
  labelledDetails: [
    ['expected', roleCase.expected],
    ['got', roleCase.got],
    ['must hold', roleCase.formula],
    ['here', roleCase.numbers],
    ['rule', ruleNamed(roleCase.rule).sentence],
  ],
});

function formatCaseSection(name: string, roleCase: RoleCase): string[] {
  const { title, lines, labelledDetails } = describeRoleCase(roleCase);
  return [
    '',
    `${name}: ${title}`,
    ...indent(lines),
    ...labelledDetails.map(([term, text]) =>
      term === 'rule' ? `  ${roleCase.rule}: ${text}` : `  ${term.padEnd(9)} ${text}`,
    ),
  ];
}

function formatBounds({ bounds }: RoleReport): string[] {
  const restartDescription = {
    crash: 'with restarts (by the command crash)',
    kill: 'with restarts (SIGKILL and a new process)',
    none: 'no restarts',
  }[bounds.restarts];
  return [
    `${plural(bounds.sequences, 'sequence')} run, ` +
      `${count(bounds.observed)} with their beginnings; ` +
      restartDescription,
    ...bounds.situations
      .filter(({ reached }) => reached)
      .map(
        ({ name, acceptors, length, sequences, complete }) =>
          `${name} (${acceptors} acceptors): up to ${plural(length, 'more input')}, ` +
          `${plural(sequences, 'new sequence')}${complete ? '' : '; ended early'}`,
      ),
  ];
}
