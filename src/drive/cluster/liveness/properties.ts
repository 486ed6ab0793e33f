/** The properties that a liveness phase checks. A stall names its record, which says all about it. */
import type { DrivenCluster } from '../cluster.js';
import type { LivenessCheck, NodeAction } from '../../../report/schedule/schedule.js';
import type { ClientRequest } from '../../../trace/client-request.js';
import { RegisterWrites } from './register-writes.js';
import type { Laggard } from '../replica-positions.js';
import { ReplicaPositions } from '../replica-positions.js';

type Check = Omit<LivenessCheck, 'do'>;

/** What a search knows when it lists what it has not tested. */
interface LivenessFacts {
  readonly hasChecks: boolean;
  readonly hasOutages: boolean;
  /** Set if a log's replicas were not expected to catch up, although liveness was checked. */
  readonly excusesReplicas: 'declared' | 'observed' | undefined;
}

/** What a property still waits for. */
export interface Pending {
  readonly laggard?: Laggard;
  /** The client sends this instead of its usual requests. */
  readonly request?: ClientRequest;
}

export interface LivenessProperty {
  /** The `trigger` of its findings. */
  readonly name: string;
  readonly appliesTo: (check: Check, cluster: DrivenCluster) => boolean;
  /**
   * Every property needs a completed request. One that needs more is watched from then on, by a
   * function that returns what is still pending among the reachable `nodes`.
   */
  readonly watch?: (
    check: Check,
    cluster: DrivenCluster,
    nodes: readonly string[],
  ) => () => Pending | undefined;
  /** A longer run leaves more to recover from, so each of its actions adds to the step limit. */
  readonly stepsPerAction: number;
  /** A search reports the failure with the highest rank in each group. */
  readonly group: string;
  readonly rank: number;
  /** The share of the usual steps that a trial's phase gets, and the work for all trials. */
  readonly shrinking: { readonly phaseShare: number; readonly maxSteps: number };
  readonly problem: (laggard: Laggard | undefined) => string;
  /** Labels the steps of the phase that a report shows. */
  readonly stepsLabel: string;
  /** `isIdleFromStart` is true if the nodes did nothing in a run without faults. */
  readonly advice: (isIdleFromStart: boolean) => string | false;
  readonly untested: (facts: LivenessFacts) => string | false;
}

const hasNodesDown = ({ down = [] }: Check): boolean => down.length > 0;

const PROGRESS: LivenessProperty = {
  name: 'liveness check',
  appliesTo: (check) => !hasNodesDown(check),
  stepsPerAction: 20,
  group: 'stuck',
  rank: 0,
  shrinking: { phaseShare: 0.05, maxSteps: 30_000 },
  problem: () => 'the cluster completes no request',
  stepsLabel: 'Ends in',
  advice: (isIdleFromStart) =>
    isIdleFromStart &&
    'A new cluster fell idle without any fault. If your nodes work outside this test, check ' +
      'that init resets all in-memory state: one adapter process serves many runs.',
  untested: ({ hasChecks }) => !hasChecks && 'liveness',
};

export const FAULT_TOLERANCE: LivenessProperty = {
  ...PROGRESS,
  name: 'liveness check with nodes down',
  appliesTo: hasNodesDown,
  rank: -1,
  advice: () =>
    'Check that a node waits only for a quorum, that its calls time out, and that another ' +
    'node can take over from the leader. If the protocol needs more nodes by design, ' +
    'declare its "quorums" in the answer to hello.',
  untested: ({ hasChecks, hasOutages }) =>
    hasChecks &&
    (hasOutages
      ? 'liveness on a slow or lossy network, or if a quorum needs a node that is recovering'
      : 'liveness during faults or on a slow network'),
};

const WRITES: LivenessProperty = {
  ...PROGRESS,
  name: 'write check',
  appliesTo: ({ write = false }, { profile }) => write && profile.hasMutableValue,
  watch(_check, cluster, nodes) {
    const writes = new RegisterWrites(cluster, nodes);
    return () => (writes.isPending ? { request: writes.nextRequest() } : undefined);
  },
  rank: -1,
  problem: () => 'the register completes no further write',
  advice: () =>
    'Check what a write needs that a read does not, such as phase 2 or a lock. If the register ' +
    'is read-only, answer write and compare-and-set with "skip". If it can be written only ' +
    'once by design, test it as single-decree Paxos, without the profile "register".',
  untested: () => false,
};

const CATCH_UP: LivenessProperty = {
  name: 'catch-up check',
  appliesTo: ({ catchUp = false }, { profile, knowsMembers }) =>
    catchUp && profile.hasSlots && knowsMembers,
  watch({ witnesses }, cluster, nodes) {
    const positions = new ReplicaPositions(cluster, nodes);
    const { goal } = positions;
    return () => {
      const laggard = positions.findLaggard(goal, witnesses);
      return laggard && { laggard };
    };
  },
  stepsPerAction: 2,
  group: 'lag',
  rank: -2,
  shrinking: { phaseShare: 0.02, maxSteps: Infinity },
  problem: (laggard) => `replica ${laggard!.node} does not catch up`,
  stepsLabel: 'Repeats',
  advice: () =>
    'Check how a replica gets the entries or the snapshot that it has missed, also if those ' +
    'are lost. If replicas need not catch up by design, declare "caps": {"catchUp": false}.',
  untested: ({ excusesReplicas }) =>
    excusesReplicas !== undefined &&
    (excusesReplicas === 'declared'
      ? 'whether replicas catch up (the adapter declares caps.catchUp false)'
      : 'whether replicas catch up (followers were not seen to learn decisions unasked; declare caps.catchUp to require it)'),
};

/** In the order in which a phase waits for them. */
export const LIVENESS_PROPERTIES = [PROGRESS, FAULT_TOLERANCE, WRITES, CATCH_UP] as const;

export const livenessPropertyNamed = (trigger: string): LivenessProperty =>
  LIVENESS_PROPERTIES.find(({ name }) => name === trigger) ?? PROGRESS;

/** Describes the stall in the liveness phase that ends a schedule. */
export function describeStall(stall: {
  readonly trigger: string;
  readonly actions: readonly NodeAction[];
  readonly laggard?: Laggard | undefined;
}): string {
  const problem = livenessPropertyNamed(stall.trigger).problem(stall.laggard);
  const { down = [] } = stall.actions.at(-1) as LivenessCheck;
  return down.length === 0
    ? `${problem} after all faults are healed`
    : `${problem} while ${down.join(' and ')} ${down.length === 1 ? 'is' : 'are'} unreachable`;
}
