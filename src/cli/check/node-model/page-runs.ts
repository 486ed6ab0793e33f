/** `paxcheck web --module`: gives the page the last steps of each failing run, as a counterexample. */

import { basename } from 'node:path';
import type { NodeAction } from '../../../../model/nodes/types.js';
import { plural } from '../../../base/base.js';
import { UsageError } from '../../../base/usage-error.js';
import type { ModelEvent } from '../../../check/node-model/types.js';
import {
  type CheckedModelRun,
  causeLines,
  failureOf,
  statementOf,
} from '../../../report/check/model-report.js';
import { createProgressLine } from '../../terminal/progress.js';
import type { EmbeddedTrace } from '../../terminal/web-server.js';
import { MAX_PAGE_BYTES } from '../runs/page-traces.js';
import { type ModuleOptions, checkRecordedRun, withNodeModel } from './check-runs.js';
import { findRuns } from './find-runs.js';

/** Presents the line that the model does not allow as a last step. */
function actionOfLine({ node, data }: ModelEvent): NodeAction<unknown> {
  const { from, to, message, restart, step = '(not in the model)' } = data;
  if (from !== undefined) return { kind: 'receive', node, from, message, sent: [] };
  if (restart === true) return { kind: 'crash', node, sent: [] };
  return {
    kind: 'step',
    node,
    name: step,
    sent: to === undefined ? [] : [{ to: [to].flat(), message }],
  };
}

export function toPageFile({ name, module, params, result }: CheckedModelRun): EmbeddedTrace {
  const { start, transitions, events, omittedSteps } = result.run!;
  const steps = transitions.map((step, index) => ({ ...step, event: events[index]! }));
  const { rule, event } = failureOf(result)!;
  if (result.mismatch !== undefined)
    steps.push({ action: actionOfLine(event), next: steps.at(-1)?.next ?? start, event });
  const omission = omittedSteps === 0 ? '' : ` (${plural(omittedSteps, 'earlier step')} not shown)`;
  const violation = {
    invariant: rule,
    actions: steps.map(({ action }) => action),
    states: [start, ...steps.map(({ next }) => next)],
    recorded: {
      title: `${statementOf(result)}${omission}`,
      cause: causeLines(result, Infinity).join('\n'),
      places: steps.map(({ event: { file, line } }) => `${basename(file)}:${line}`),
    },
  };
  return {
    name,
    bytes: Buffer.from(
      JSON.stringify({ format: 'paxcheck-exploration', module, params, violation }),
    ),
  };
}

export const loadFailingRuns = (
  paths: readonly string[],
  options: ModuleOptions,
): Promise<EmbeddedTrace[]> =>
  withNodeModel(options, async (model) => {
    const pageFiles: EmbeddedTrace[] = [];
    for (const run of (await findRuns(paths, model)).runs) {
      const checked = await checkRecordedRun(run, model, createProgressLine());
      if (failureOf(checked.result) !== undefined) pageFiles.push(toPageFile(checked));
    }
    if (pageFiles.length === 0)
      throw new UsageError(
        'There is no mismatch or violation to show.',
        'Give the files of a run that fails "paxcheck check --module".',
      );
    if (pageFiles.reduce((sum, { bytes }) => sum + bytes.length, 0) > MAX_PAGE_BYTES)
      throw new UsageError(
        `The page cannot show more than ${MAX_PAGE_BYTES / 2 ** 20} MiB of runs.`,
        'Give the files of one run, or use "paxcheck check --format html".',
      );
    return pageFiles;
  });
