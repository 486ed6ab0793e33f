/** Turns a finding into a schedule file that explains itself without the adapter. */

import { type Schedule, setupOf } from '../../../schedule/schedule.js';
import {
  describeHarm,
  describeScheduleFailure,
  explainFinding,
  marksOf,
  stepOf,
} from './failure-text.js';
import type { ClusterFinding } from './finding.js';
import type { ClusterReport } from './report.js';

export function recordedScheduleOf(
  { shortRun: _, ...finding }: ClusterFinding,
  { implementation: { name, version } }: ClusterReport,
): Schedule {
  const { actions, start, steps, trace, rule, cause, trigger, verdict, sentence, expected, got } =
    finding;
  const { step, cited } = marksOf(finding);
  const { harm } = finding;
  const harmText = describeHarm(finding).join(' ');
  const isContinued = harm?.observed === true && cause === undefined && harmText !== '';
  return {
    format: 'paxcheck-schedule',
    version: 1,
    ...setupOf(finding),
    ...(finding.defaultSettings && { defaultSettings: finding.defaultSettings }),
    ...(finding.clocks && { clocks: finding.clocks }),
    ...(finding.sortsOutput && { sortsOutput: true }),
    ...(finding.outcomesOnly && { outcomesOnly: true }),
    ...(finding.verbatim && { verbatim: finding.verbatim }),
    ...(isContinued && { continuedAfter: step + 1 }),
    actions,
    implementation: version === undefined ? name : `${name} ${version}`,
    failure: {
      rule,
      ...(cause !== undefined && { cause }),
      trigger,
      verdict,
      title: describeScheduleFailure(finding),
      sentence,
      expected,
      got,
      step,
      cited,
      ...(harmText !== '' && {
        harm: {
          text: harmText,
          ...(harm?.observed && { rule: harm.rule, step: stepOf(finding, harm.line) }),
        },
      }),
      explanation: explainFinding(finding, false),
    },
    ...(start && steps && { start, steps }),
    // A stuck run's trace is mostly the liveness check, whose steps are not shown.
    ...(finding.severity !== 'liveness' && { trace }),
  };
}
