/** Looks for slips of the adapter in a failed run, whose messages can rule some of them out. */

import { withHeaderDefaults } from '../../../check/checker.js';
import type { CheckResult } from '../../../check/pipeline.js';
import { withSlips } from '../../../check/slips/slips.js';
import { keepsWrites } from '../../../schedule/schedule.js';
import { Terms } from '../../terms.js';
import type { DrivenCluster } from '../run/cluster.js';
import { stepsOf } from '../run/steps.js';

export function withAdapterSlips(result: CheckResult, cluster: DrivenCluster): CheckResult {
  const { header, events } = cluster.recorder;
  const { steps } = stepsOf(cluster, cluster.performedActions);
  const stepOf = (eventNumber: number): number =>
    steps.findIndex((step) => step.events?.some(({ number }) => number === eventNumber));
  function keepsWritesAround(line: number): boolean {
    const { at } = events[line - 1]!;
    const crashLines = events.flatMap((event, index) =>
      event.at === at && event.kind === 'crash' ? [index + 1] : [],
    );
    return [
      ...crashLines.filter((crashLine) => crashLine < line).slice(-1),
      ...crashLines.filter((crashLine) => crashLine > line).slice(0, 1),
    ].some((crashLine) => keepsWrites(cluster.performedActions[stepOf(crashLine)]!));
  }
  function sendsAfter(line: number): boolean {
    const { at } = events[line - 1]!;
    const crashIndex = events.findIndex(
      (event, index) => index >= line && event.at === at && event.kind === 'crash',
    );
    return steps
      .slice(Math.max(0, stepOf(line)), stepOf(crashIndex + 1))
      .some(({ node, out }) => node === at && out !== undefined);
  }
  const run = {
    header: withHeaderDefaults(header),
    events: events.map((event, index) => ({ event, line: index + 1 })),
  };
  return withSlips(result, run, 'harness', {
    terms: new Terms(cluster.hosts.hello),
    sendsAfter,
    keepsWritesAround,
  });
}
