/**
 * A minimal, unoptimised breadth-first model checker for any protocol whose states are plain data.
 * The packed engine (engine.ts) handles only the Paxos models and is about a thousand times faster;
 * it is tested against this one through reference-explorer.ts.
 */
import type { ProtocolProperty, Protocol, ProtocolStep } from '../../model/protocol.js';
import type { Verdict } from '../../model/rules/rules.js';
import { assertSymmetries, assertPlainData, createSymmetryKey } from './protocol-symmetry.js';

export interface ProtocolRun<S, A> {
  readonly start: S;
  readonly transitions: readonly ProtocolStep<S, A>[];
}

export interface ProtocolExploration<S, A> {
  /**
   * `unsafe`: an invariant is violated. `deviates`: a reachability property holds in no reachable
   * state. `inconclusive`: the state limit was reached.
   */
  readonly verdict: Verdict;
  readonly distinct: number;
  /**
   * The search depth, as the TLC model checker reports it: the number of states on a shortest path
   * to the most distant state.
   */
  readonly depth: number;
  /** The number of steps that change the state. */
  readonly transitions: number;
  /** True if every reachable state was explored. */
  readonly complete: boolean;
  /**
   * The result for each property. `holds` is null if unknown. `run` is a shortest counterexample
   * or, for a reachability property, a shortest witness.
   */
  readonly properties: readonly {
    readonly name: string;
    readonly kind: ProtocolProperty<S, A>['kind'];
    readonly holds: boolean | null;
    readonly run?: ProtocolRun<S, A>;
  }[];
}

/**
 * The number of states that the search validates before it trusts the protocol definition. Each of
 * these states must be plain data and respect the declared symmetries.
 */
const VALIDATED_STATES = 200;

/**
 * Explores every reachable state of the protocol, up to `maxStates`. Throws if one of the first
 * states is not plain data, or shows that a declared symmetry does not hold.
 *
 * @example
 * const clock = {
 *   initial: 0,
 *   next: (hour) => [{ action: 'tick', next: (hour + 1) % 12 }],
 *   properties: [{ name: 'Hour', kind: 'state', holds: (hour) => hour < 12 }],
 * };
 * exploreProtocol(clock).distinct; // 12
 */
export function exploreProtocol<S, A>(
  protocol: Protocol<S, A>,
  { maxStates = 1_000_000 }: { readonly maxStates?: number } = {},
): ProtocolExploration<S, A> {
  const stateKeyOf = createSymmetryKey(protocol.exchanges ?? []);
  return exploreByKey(protocol, stateKeyOf, maxStates, (state, stateCount) => {
    if (stateCount > VALIDATED_STATES) return;
    assertPlainData(state);
    assertSymmetries(protocol, state, stateKeyOf);
  });
}

/**
 * Records how a state was first reached: the index of its parent state, and the index of the step
 * among the parent's successors.
 */
interface ParentLink {
  readonly parentStateIndex: number;
  readonly stepIndex: number;
}

/**
 * Explores the protocol, treating states with equal keys as one. Calls `visit` with each new state
 * and the number of states so far.
 */
export function exploreByKey<S, A>(
  protocol: Protocol<S, A>,
  stateKeyOf: (state: S) => string,
  maxStates: number,
  visit: (state: S, stateCount: number) => void = () => undefined,
): ProtocolExploration<S, A> {
  const { initial, next, properties } = protocol;
  const visitedKeys = new Set<string>();
  const parentLinks: ParentLink[] = [];
  const findings = new Map<ProtocolProperty<S, A>, ParentLink>();
  const addIfNew = (state: S, parentLink: ParentLink): boolean => {
    const stateCount = visitedKeys.size;
    if (stateCount === visitedKeys.add(stateKeyOf(state)).size) return false;
    parentLinks.push(parentLink);
    visit(state, visitedKeys.size);
    for (const property of properties)
      if (
        property.kind !== 'step' &&
        !findings.has(property) &&
        property.holds(state) === (property.kind === 'possibility')
      )
        findings.set(property, parentLink);
    return true;
  };
  addIfNew(initial, { parentStateIndex: -1, stepIndex: 0 });
  let [depth, transitions, levelStart] = [0, 0, 0];
  for (let level = [initial]; level.length > 0 && visitedKeys.size <= maxStates; depth++) {
    const nextLevel: S[] = [];
    for (const [index, state] of level.entries()) {
      if (visitedKeys.size > maxStates) break;
      const stateJson = JSON.stringify(state);
      for (const [stepIndex, step] of next(state).entries()) {
        const parentLink: ParentLink = { parentStateIndex: levelStart + index, stepIndex };
        if (JSON.stringify(step.next) !== stateJson) transitions++;
        for (const property of properties)
          if (property.kind === 'step' && !findings.has(property) && !property.holds(state, step))
            findings.set(property, parentLink);
        if (addIfNew(step.next, parentLink)) nextLevel.push(step.next);
      }
    }
    levelStart += level.length;
    level = nextLevel;
  }
  const isComplete = visitedKeys.size <= maxStates;
  const results = properties.map((property) => {
    const { name, kind } = property;
    const parentLink = findings.get(property);
    if (parentLink === undefined)
      return { name, kind, holds: isComplete ? kind !== 'possibility' : null };
    return {
      name,
      kind,
      holds: kind === 'possibility',
      run: reconstructRun(protocol, parentLinks, parentLink),
    };
  });
  return {
    verdict: verdictOf(results, isComplete),
    distinct: visitedKeys.size,
    depth,
    transitions,
    complete: isComplete,
    properties: results,
  };
}

function verdictOf(
  results: readonly { readonly kind: string; readonly holds: boolean | null }[],
  isComplete: boolean,
): Verdict {
  if (results.some(({ kind, holds }) => holds === false && kind !== 'possibility')) return 'unsafe';
  if (!isComplete) return 'inconclusive';
  return results.some(({ holds }) => holds === false) ? 'deviates' : 'conforms';
}

/**
 * Rebuilds a run by following the parent links back to the initial state and replaying their steps.
 */
function reconstructRun<S, A>(
  { initial, next }: Protocol<S, A>,
  parentLinks: readonly ParentLink[],
  lastLink: ParentLink,
): ProtocolRun<S, A> {
  const stepIndices: number[] = [];
  for (
    let parentLink = lastLink;
    parentLink.parentStateIndex >= 0;
    parentLink = parentLinks[parentLink.parentStateIndex]!
  )
    stepIndices.unshift(parentLink.stepIndex);
  const transitions: ProtocolStep<S, A>[] = [];
  for (const stepIndex of stepIndices)
    transitions.push(next(transitions.at(-1)?.next ?? initial)[stepIndex]!);
  return { start: initial, transitions };
}
