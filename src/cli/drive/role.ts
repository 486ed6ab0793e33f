/**
 * `paxcheck drive --role leader` and `--role learner`: runs the role's suite and prepares its
 * report.
 */

import { plural } from '../../base/base.js';
import {
  type RoleDriveOptions,
  type RoleName,
  type RoleReport,
  describeRoleCase,
  describeRoleConsequence,
  driveRoleCommandLine,
  driveRoleModule,
  loadRoleModule,
} from '../../drive/drive.js';
import type { SubjectFinding } from '../../report/formats/subject-report.js';
import type { DriveTextOptions } from '../../report/text/drive-layout.js';
import {
  type DriveOutput,
  serializeTrace,
  listSingleRoleFindings,
  toDriveOutput,
} from './formats.js';
import { prepareSubjectModule } from './subject-module.js';

export const isLeaderOrLearner = (role: string): role is RoleName =>
  role === 'leader' || role === 'learner';

export async function driveRole(
  role: RoleName,
  command: readonly string[],
  module: string | undefined,
  options: RoleDriveOptions,
): Promise<RoleReport> {
  if (module === undefined) return driveRoleCommandLine(role, command, options);
  const { path, name } = await prepareSubjectModule(module);
  return driveRoleModule(role, await loadRoleModule(path, role), name, options);
}

/** Prepares a leader or learner report for output in any format. */
export function roleOutput(report: RoleReport, textOptions: DriveTextOptions = {}): DriveOutput {
  const { situations, sequences } = report.bounds;
  return toDriveOutput(report, textOptions, {
    boundsText:
      `${plural(sequences, 'sequence')} in ` +
      plural(situations.filter(({ reached }) => reached).length, 'scenario'),
    findings: listRoleFindings(report),
    trace: serializeTrace((report.proof ?? report.symptom)?.trace),
  });
}

function listRoleFindings({ nondeterministic: answers, ...report }: RoleReport): SubjectFinding[] {
  const { consequence, profile } = report;
  return listSingleRoleFindings(
    // A role's report has only the last answer of each run, so the inputs must precede it.
    {
      ...report,
      ...(answers && {
        nondeterministic: { ...answers, first: [...answers.inputs, ...answers.first] },
      }),
    },
    (violation) => describeRoleCase(violation, true),
    consequence && { title: describeRoleConsequence(consequence, profile) },
  );
}
