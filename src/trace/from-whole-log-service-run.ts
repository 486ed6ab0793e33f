/** Converts a run of the whole-log model with snapshots or reads to a trace. */

import { PLAIN_NAMES } from '../../model/types.js';
import type { WholeAction, WholeState } from '../../model/whole-log/cluster.js';
import type {
  ServiceAction,
  WholeServiceState,
  WholeServiceStep,
} from '../../model/whole-log/service/state.js';
import { traceOfWholeLogRun } from './from-whole-log-run.js';

interface ServiceRun {
  readonly start: WholeServiceState;
  readonly transitions: readonly WholeServiceStep[];
}

interface ClusterRun {
  readonly start: WholeState;
  readonly transitions: readonly { readonly action: WholeAction; readonly next: WholeState }[];
}

type Line = Readonly<Record<string, unknown>>;

/** Returns the cluster's part in a step, as a run of one step or none. */
export function clusterRunOf(
  before: WholeServiceState,
  { action, next }: WholeServiceStep,
): ClusterRun {
  const runOf = (...actions: WholeAction[]): ClusterRun => ({
    start: before.cluster,
    transitions: actions.map((clusterAction) => ({ action: clusterAction, next: next.cluster })),
  });
  if (action.kind === 'cluster') return runOf(action.step);
  if (action.kind !== 'install') return runOf();
  return runOf({
    kind: 'vote',
    acceptor: action.acceptor,
    ballot: action.ballot,
    upto: action.upto,
  });
}

function eventsOf(action: ServiceAction): Line[] {
  if (action.kind === 'trim')
    return [{ at: PLAIN_NAMES.acceptor(action.acceptor), kind: 'trim', upto: action.upto }];
  const at = `p${action.ballot}`;
  switch (action.kind) {
    case 'snapshot':
      return [{ at, kind: 'snapshot', upto: action.upto, value: action.applied }];
    case 'install':
      return [
        {
          at: PLAIN_NAMES.acceptor(action.acceptor),
          kind: 'snapshot',
          upto: action.upto,
          value: action.applied,
          installed: true,
          ballot: action.applied[action.upto - 1],
          last: action.length,
        },
      ];
    case 'reply':
      return [{ at, kind: 'returned', slot: action.upto }];
    case 'read':
      return [{ at, kind: 'read' }];
    case 'answer':
      return [{ at, kind: 'read', upto: action.upto }];
    // The trace format has no event for a heartbeat.
    case 'confirm':
      return [];
  }
}

export function traceOfWholeServiceRun(
  { start, transitions }: ServiceRun,
  options: Parameters<typeof traceOfWholeLogRun>[1],
): Line[] {
  const clusterRuns = transitions.map((step, index) =>
    clusterRunOf(transitions[index - 1]?.next ?? start, step),
  );
  const events = transitions.flatMap(({ action }, index) => [
    ...(action.kind === 'cluster' ? [] : eventsOf(action)),
    ...traceOfWholeLogRun(clusterRuns[index]!, options).slice(1),
  ]);
  const [header] = traceOfWholeLogRun(
    { start: start.cluster, transitions: clusterRuns.flatMap((run) => run.transitions) },
    options,
  );
  return [{ ...header, events: events.length }, ...events];
}
