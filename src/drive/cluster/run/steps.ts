/** Lists what the nodes answered in each step of a finished run. */

import type { Finding } from '../../../check/rules/finding.js';
import { kindOfAction } from '../../../schedule/actions.js';
import {
  type NodeAction,
  type RecordedStep,
  type Schedule,
  actingNode,
} from '../../../schedule/schedule.js';
import type { DrivenCluster } from './cluster.js';

export interface RunSteps {
  /** What each node did as it started. */
  readonly start: readonly RecordedStep[];
  /** What happened in each action. */
  readonly steps: readonly RecordedStep[];
}

export const scheduleOfRun = (cluster: DrivenCluster): Schedule => ({
  format: 'paxcheck-schedule',
  version: 1,
  ...cluster.savedSetup,
  ...(cluster.hosts.hello.outcomesOnly && { outcomesOnly: true }),
  ...(cluster.sortsOutput && { sortsOutput: true }),
  actions: cluster.performedActions,
});

const toStep = (
  node: string,
  { out = [], timers = [], cut }: RecordedStep = {},
  events: RecordedStep['events'] = [],
  clockMs?: number,
): RecordedStep => ({
  node,
  ...(clockMs !== undefined && { clockMs }),
  ...(out.length > 0 && { out }),
  ...(events.length > 0 && { events }),
  ...(timers.length > 0 && { timers }),
  ...(cut && { cut }),
});

/** `actions` are the cluster's own, in which a `quiet` action may stand for a liveness phase. */
export function stepsOf(cluster: DrivenCluster, actions: readonly NodeAction[]): RunSteps {
  const { nodes, answers, recorder, performedActions, startEventCount } = cluster;
  const events = recorder.events.map((event, index) => ({ number: index + 1, event }));
  const startEvents = events.splice(0, startEventCount);
  const eventsByStep = performedActions.map((): typeof events => []);
  for (const numbered of events)
    eventsByStep[recorder.stepOf({ line: numbered.number } as Finding)]?.push(numbered);

  let answerIndex = 0;
  const start = nodes.map((node) =>
    toStep(
      node,
      answers[answerIndex++],
      startEvents.filter(({ event }) => event.at === node),
    ),
  );
  const performedSteps = performedActions.map((action, index) => {
    const node = actingNode(action);
    if (node === null) return {};
    const step = toStep(
      node,
      kindOfAction(action).role === 'input' ? answers[answerIndex++] : {},
      eventsByStep[index],
      cluster.readingsByStep.get(index),
    );
    const met = cluster.machines?.metIn(index);
    return met === undefined ? step : { ...step, met };
  });

  let position = 0;
  const steps = actions.map((action) => {
    const index = performedActions.indexOf(action, position);
    position = Math.max(position, index + 1);
    return performedSteps[index] ?? {};
  });
  return { start, steps };
}
