/**
 * Formats a leader or learner report as text: the verdict, the rule violation, whether it can break
 * safety, and the limits of the test.
 */

import { ruleNamed } from '../../../../model/rules/rules.js';
import { count, plural } from '../../../base/base.js';
import { formatCommand } from '../../../base/shell.js';
import {
  type DriveTextOptions,
  type LabelledDetail,
  type ViolationText,
  PLACEHOLDER_INVOCATION,
  violationDetails,
  consequenceSection,
  layOutSingleRoleReport,
} from '../../../report/text/drive-layout.js';
import { indent, numberLines } from '../../../report/text/lines.js';
import { driveProfileNamed } from '../../adapter/profiles.js';
import type { RoleCase, RoleReport } from './report.js';

export function describeRoleReport(report: RoleReport, options: DriveTextOptions = {}): string[] {
  return layOutSingleRoleReport(
    report,
    {
      describe: describeRoleCase,
      summarize: (roleCase) =>
        `${roleCase.rule}${formatSlotSuffix(roleCase)}, after ` +
        `${plural(roleCase.inputs.length, 'input')} (--verbose shows them)`,
      reproduce: () => reproduceCommands(report, options),
      consequences: [...consequenceLines(report), ...nondeterminismLines(report)],
      bounds: [describeBounds(report)],
      statistics: statisticsLines(report),
    },
    options,
  );
}

/** The suite is deterministic, so the same command finds the same scenario again. */
function reproduceCommands(
  { role }: RoleReport,
  { invocation = PLACEHOLDER_INVOCATION }: DriveTextOptions,
): LabelledDetail[] {
  if (invocation === null) return [];
  const words = ['--role', role, ...invocation.boundArguments, ...invocation.adapterArguments];
  return [['Reproduce', `paxcheck drive ${formatCommand(words)}`]];
}

/** Summarizes the safety impact of the violation in one line. */
export const describeRoleConsequence = (
  { property, actions, cluster }: NonNullable<RoleReport['consequence']>,
  profile: RoleReport['profile'],
): string =>
  `${property === 'Validity' ? 'an invalid decision' : driveProfileNamed(profile).failureWording.noun} ` +
  (actions === 0 ? 'in this scenario' : `after ${plural(actions, 'more step')} (${cluster})`);

const consequenceLines = ({ consequence, profile }: RoleReport): string[] =>
  consequence ? consequenceSection(describeRoleConsequence(consequence, profile), consequence) : [];

function nondeterminismLines({ nondeterministic, role }: RoleReport): string[] {
  if (nondeterministic === undefined) return [];
  return [
    '',
    `Nondeterminism: the ${role} answered the last of these inputs in two different ways`,
    ...indent([
      ...numberLines(nondeterministic.inputs),
      `First run:  ${nondeterministic.first.join('; ')}`,
      `Second run: ${nondeterministic.second.join('; ')}`,
    ]),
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

export const describeRoleCase = (roleCase: RoleCase, verbose: boolean): ViolationText => ({
  title:
    `step ${roleCase.steps.length} violates ${roleCase.rule}${formatSlotSuffix(roleCase)} ` +
    `(${countAcceptors(roleCase)} acceptors)`,
  lines: numberLines(roleCase.steps),
  labelledDetails: violationDetails(roleCase, ruleNamed(roleCase.rule).sentence, verbose),
});

function describeBounds({ bounds: { situations, sequences, restarts } }: RoleReport): string {
  const reachedSituations = situations.filter(({ reached }) => reached);
  const largest = (field: 'acceptors' | 'length'): number =>
    Math.max(0, ...reachedSituations.map((situation) => situation[field]));
  return (
    `${plural(sequences, 'sequence')} in ${plural(reachedSituations.length, 'scenario')} ` +
    `(up to ${largest('acceptors')} acceptors and ${plural(largest('length'), 'further input')}), ` +
    (restarts === 'none' ? 'no restarts' : 'with restarts')
  );
}

function statisticsLines({ bounds }: RoleReport): string[] {
  const restartLines = {
    crash: ['Restarts used the crash command.'],
    kill: ['Restarts killed the process with SIGKILL.'],
    none: [],
  }[bounds.restarts];
  return [
    `Answers to ${count(bounds.observed)} sequences were recorded, counting prefixes.`,
    ...restartLines,
    ...bounds.situations
      .filter(({ reached }) => reached)
      .map(
        ({ name, acceptors, length, sequences, complete }) =>
          `Scenario "${name}": ${acceptors} acceptors, ` +
          (length === 0 ? '' : `up to ${plural(length, 'further input')}, `) +
          `${plural(sequences, 'new sequence')}${complete ? '' : ', stopped at --max-states'}`,
      ),
  ];
}
