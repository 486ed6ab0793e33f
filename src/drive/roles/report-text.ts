/** The report on a leader or learner for people: the verdict first, then what was seen, what it can cost, and what was not looked at. */
import type { Verdict } from '../../../model/rules/rules.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { count, plural } from '../../base/base.js';
import { implementationText, indent, list, numbered } from '../../report/text/lines.js';
import type { RoleCase, RoleReport } from './report.js';

export function describeRole(
  report: RoleReport,
  { paint = (verdict) => verdict }: { readonly paint?: (verdict: Verdict) => string } = {},
): string[] {
  const { implementation, consequence, nondeterministic } = report;
  return [
    `${paint(report.verdict)}: ${implementationText(implementation)}: ${report.summary}`,
    ...(report.symptom ? section('symptom', report.symptom) : []),
    ...(report.proof ? section('proof', report.proof) : []),
    ...(consequence
      ? [
          '',
          `consequence: ${plural(consequence.actions, 'more action')} to a ${report.profile === 'register' ? 'lost update' : 'disagreement'} (${consequence.cluster})`,
          ...indent(consequence.run),
          `  ${consequence.because}`,
        ]
      : []),
    ...(nondeterministic
      ? [
          '',
          'nondeterministic: the same inputs, two different answers to the last of them',
          ...indent(numbered(nondeterministic.inputs)),
          ...indent([
            `first     ${nondeterministic.first.join('; ')}`,
            `then      ${nondeterministic.second.join('; ')}`,
          ]),
        ]
      : []),
    ...list(
      'also broken',
      report.others.map(
        ({ rule, slot, inputs, expected, got }) =>
          `${rule}${slotText({ slot })} by ${inputs.join(', ')}: expected ${expected}; got ${got}`,
      ),
    ),
    ...list('what to do next', report.next),
    '',
    'rules',
    ...indent(
      report.rules.map(
        ({ id, result, exercised, broken }) =>
          `${id.padEnd(29)} ${{ kept: `kept, put to the test by ${plural(exercised, 'answer')}`, broken: `broken by ${plural(broken, 'answer')}`, 'not tested': 'not tested' }[result]}`,
      ),
    ),
    '',
    'bounds',
    ...indent(boundsLines(report)),
    ...list('taken for granted', report.assumptions),
    ...list('not checked', report.notChecked),
  ];
}

const slotText = ({ slot }: { readonly slot?: number | undefined }): string =>
  slot === undefined ? '' : ` in slot ${slot}`;

/** What a quorum is depends on it. */
const acceptorsIn = ({ trace: [{ nodes }] }: RoleCase): number =>
  nodes.filter(({ roles }) => roles.includes('acceptor')).length;

/** A case for reports that have a title, lines and facts of their own. */
export const describeRoleCase = (
  shown: RoleCase,
): {
  readonly title: string;
  readonly lines: string[];
  readonly facts: (readonly [string, string])[];
} => ({
  title: `${plural(shown.inputs.length, 'input')} where there are ${acceptorsIn(shown)} acceptors, and the last answer breaks ${shown.rule}${slotText(shown)}`,
  lines: numbered(shown.steps),
  facts: [
    ['expected', shown.expected],
    ['got', shown.got],
    ['must hold', shown.formula],
    ['here', shown.numbers],
    ['rule', ruleNamed(shown.rule).sentence],
  ],
});

function section(name: string, shown: RoleCase): string[] {
  const { title, lines, facts } = describeRoleCase(shown);
  return [
    '',
    `${name}: ${title}`,
    ...indent(lines),
    ...facts.map(([term, text]) =>
      term === 'rule' ? `  ${shown.rule}: ${text}` : `  ${term.padEnd(9)} ${text}`,
    ),
  ];
}

function boundsLines({ bounds }: RoleReport): string[] {
  const restart = {
    crash: 'with restarts (by the command crash)',
    kill: 'with restarts (SIGKILL and a new process)',
    none: 'no restarts',
  }[bounds.restarts];
  return [
    `${plural(bounds.sequences, 'sequence')} run, ${count(bounds.observed)} with their beginnings; ${restart}`,
    ...bounds.situations
      .filter(({ reached }) => reached)
      .map(
        ({ name, acceptors, length, sequences, complete }) =>
          `${name} (${acceptors} acceptors): up to ${plural(length, 'more input')}, ${plural(sequences, 'new sequence')}${complete ? '' : '; ended early'}`,
      ),
  ];
}
