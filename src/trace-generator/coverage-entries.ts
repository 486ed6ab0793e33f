/**
 * Correct runs that together deliver every possible request in every reachable acceptor state. Each
 * run continues until a value is chosen.
 */

import { chosenValues } from '../../model/learner.js';
import {
  type Action,
  type Cluster,
  type Synod,
  type Transition,
  initialCluster,
  messageHistoryOf,
  successors,
  synod,
} from '../../model/synod.js';
import { traceOfRun } from '../trace/from-run.js';
import type { CorpusEntry } from './corpus.js';

const BOUNDS = { acceptors: 3, ballots: 2, values: 2 } as const;

interface SearchNode {
  readonly cluster: Cluster;
  /** A shortest run to this state. */
  readonly path: readonly Transition[];
}

const stateKey = (cluster: Cluster): string => JSON.stringify(cluster);

/** Yields the reachable states in breadth-first order. */
function* reachableNodes(protocol: Synod, startState: Cluster): Generator<SearchNode> {
  const seenKeys = new Set([stateKey(startState)]);
  const queue: SearchNode[] = [{ cluster: startState, path: [] }];
  for (let index = 0; index < queue.length; index++) {
    const node = queue[index]!;
    yield node;
    for (const transition of successors(protocol, node.cluster)) {
      if (seenKeys.has(stateKey(transition.next))) continue;
      seenKeys.add(stateKey(transition.next));
      queue.push({ cluster: transition.next, path: [...node.path, transition] });
    }
  }
}

/**
 * Returns the key under which a message delivery is counted for coverage: the acceptor's state plus
 * the request. Only deliveries have a key. Crashes need no coverage, because they do not change the
 * correct acceptor's state.
 */
function coverageKey(stateBefore: Cluster, action: Action): string | undefined {
  if (action.kind !== 'promise' && action.kind !== 'vote') return undefined;
  const { acceptor, ...message } = action;
  return JSON.stringify([stateBefore.acceptors[acceptor]!.state, message]);
}

function coverageKeysOf(startState: Cluster, run: readonly Transition[]): string[] {
  return run.flatMap(
    (transition, index) =>
      coverageKey(index === 0 ? startState : run[index - 1]!.next, transition.action) ?? [],
  );
}

/** Returns a shortest run from `startState` to a state with a chosen value. */
function shortestPathToDecision(protocol: Synod, startState: Cluster): readonly Transition[] {
  for (const node of reachableNodes(protocol, startState))
    if (chosenValues(messageHistoryOf(protocol, node.cluster)).length > 0) return node.path;
  throw new Error('No run from this state chooses a value.');
}

/**
 * Returns runs that together cover every reachable pair of acceptor state and request. The pairs
 * that need the longest runs are handled first, because those runs also cover many other pairs.
 */
export function coveringRuns(protocol: Synod): Transition[][] {
  const startState = initialCluster(protocol);
  const targets = new Map<string, { sourceNode: SearchNode; delivery: Transition }>();
  for (const node of reachableNodes(protocol, startState)) {
    for (const delivery of successors(protocol, node.cluster)) {
      const targetKey = coverageKey(node.cluster, delivery.action);
      if (targetKey !== undefined && !targets.has(targetKey))
        targets.set(targetKey, { sourceNode: node, delivery });
    }
  }
  const coveredKeys = new Set<string>();
  const runs: Transition[][] = [];
  for (const [targetKey, { sourceNode: node, delivery }] of [...targets].reverse()) {
    if (coveredKeys.has(targetKey)) continue;
    const run = [...node.path, delivery, ...shortestPathToDecision(protocol, delivery.next)];
    for (const coveredKey of coverageKeysOf(startState, run)) coveredKeys.add(coveredKey);
    runs.push(run);
  }
  return runs;
}

export function coverageEntries(): CorpusEntry[] {
  const protocol = synod(BOUNDS.acceptors, BOUNDS.ballots, BOUNDS.values);
  return coveringRuns(protocol).map((run, index) => {
    const id = `run-${String(index + 1).padStart(2, '0')}`;
    const about =
      `correct run ${index + 1} of a set that together delivers ` +
      'every message in every acceptor state';
    return {
      id,
      about,
      lines: traceOfRun(protocol, { start: initialCluster(protocol), transitions: run }, { id }),
      bounds: BOUNDS,
      expectedVerdict: 'conforms' as const,
    };
  });
}
