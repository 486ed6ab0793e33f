/**
 * Correct runs that together deliver every possible request in every reachable acceptor state. Each
 * run continues until a value is chosen.
 */
import type { Action, Cluster, Synod, Transition } from '../../model/synod.js';
import { initialCluster, messageHistoryOf, successors, synod } from '../../model/synod.js';
import { chosenValues } from '../../model/learner.js';
import { traceOfRun } from '../trace/from-run.js';
import type { CorpusEntry } from './corpus.js';

const BOUNDS = { acceptors: 3, ballots: 2, values: 2 } as const;

interface SearchNode {
  readonly cluster: Cluster;
  readonly parent: SearchNode | undefined;
  readonly transition: Transition | undefined;
}

const stateKey = (cluster: Cluster): string => JSON.stringify(cluster);

/** Yields the reachable states in breadth-first order, each linked to its predecessor. */
function* reachable(protocol: Synod, start: Cluster): Generator<SearchNode> {
  const seen = new Set([stateKey(start)]);
  const queue: SearchNode[] = [{ cluster: start, parent: undefined, transition: undefined }];
  for (let index = 0; index < queue.length; index++) {
    const node = queue[index]!;
    yield node;
    for (const transition of successors(protocol, node.cluster)) {
      if (seen.has(stateKey(transition.next))) continue;
      seen.add(stateKey(transition.next));
      queue.push({ cluster: transition.next, parent: node, transition });
    }
  }
}

function pathTo(node: SearchNode): Transition[] {
  const path: Transition[] = [];
  for (let step: SearchNode | undefined = node; step?.transition !== undefined; step = step.parent)
    path.unshift(step.transition);
  return path;
}

/**
 * Returns the coverage key of a delivery: the acceptor's state and the request. Other actions have
 * no key; crashes do not affect the reference.
 */
function coverageKey(before: Cluster, action: Action): string | undefined {
  if (action.kind !== 'promise' && action.kind !== 'vote') return undefined;
  const { acceptor, ...message } = action;
  return JSON.stringify([before.acceptors[acceptor]!.state, message]);
}

function coverageKeysOf(start: Cluster, run: readonly Transition[]): string[] {
  return run.flatMap(
    (transition, index) =>
      coverageKey(index === 0 ? start : run[index - 1]!.next, transition.action) ?? [],
  );
}

/** Returns a shortest run from `start` to a state with a chosen value. */
function shortestPathToDecision(protocol: Synod, start: Cluster): Transition[] {
  for (const node of reachable(protocol, start))
    if (chosenValues(messageHistoryOf(protocol, node.cluster)).length > 0) return pathTo(node);
  throw new Error('no run from here chooses a value');
}

/**
 * Returns runs that cover every key. The deepest keys are handled first, because their runs also
 * cover many others.
 */
export function coveringRuns(protocol: Synod): Transition[][] {
  const start = initialCluster(protocol);
  const targets = new Map<string, { reached: SearchNode; delivery: Transition }>();
  for (const node of reachable(protocol, start)) {
    for (const delivery of successors(protocol, node.cluster)) {
      const targetKey = coverageKey(node.cluster, delivery.action);
      if (targetKey !== undefined && !targets.has(targetKey))
        targets.set(targetKey, { reached: node, delivery });
    }
  }
  const coveredKeys = new Set<string>();
  const runs: Transition[][] = [];
  for (const [targetKey, { reached: node, delivery }] of [...targets].reverse()) {
    if (coveredKeys.has(targetKey)) continue;
    const run = [...pathTo(node), delivery, ...shortestPathToDecision(protocol, delivery.next)];
    for (const coveredKey of coverageKeysOf(start, run)) coveredKeys.add(coveredKey);
    runs.push(run);
  }
  return runs;
}

export function coverageEntries(): CorpusEntry[] {
  const protocol = synod(BOUNDS.acceptors, BOUNDS.ballots, BOUNDS.values);
  return coveringRuns(protocol).map((run, index) => {
    const id = `run-${String(index + 1).padStart(2, '0')}`;
    const about =
      `a correct run to a decision, number ${index + 1} of those that ` +
      'together deliver every message in every acceptor state';
    return {
      id,
      about,
      lines: traceOfRun(protocol, { start: initialCluster(protocol), transitions: run }, { id }),
      bounds: BOUNDS,
      expected: 'conforms' as const,
    };
  });
}
