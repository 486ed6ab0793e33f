/**
 * Explores any protocol: breadth first, plain data, one screen. It optimises nothing. `explore` is for Synod and its relatives, and a
 * thousand times as fast; this is the oracle that it is tested against (toy.ts), and the place to start reading.
 */
import type { Claim, Protocol, ProtocolStep } from '../../model/protocol.js';
import type { Verdict } from '../../model/rules/rules.js';
import { checkExchanges, checkPlain, classBy } from './protocol-names.js';

export interface ProtocolRun<S, A> {
  readonly start: S;
  readonly transitions: readonly ProtocolStep<S, A>[];
}

export interface ProtocolExploration<S, A> {
  /** `unsafe`: something broke. `deviates`: a possibility is none. `inconclusive`: there are more states than were to be looked at. */
  readonly verdict: Verdict;
  readonly distinct: number;
  /** As TLC counts it: the states on the longest shortest path. */
  readonly depth: number;
  /** Steps that change the state. */
  readonly transitions: number;
  /** True if every state was seen. */
  readonly complete: boolean;
  /** `holds` is null where nothing is known. `run`: a shortest one that breaks it, or that shows a possibility. */
  readonly properties: readonly {
    readonly name: string;
    readonly kind: Claim<S, A>['kind'];
    readonly holds: boolean | null;
    readonly run?: ProtocolRun<S, A>;
  }[];
}

/** States that are checked to be plain data, and to have names that may be exchanged. */
const CHECKED = 200;

/**
 * Explores every state that the protocol can reach, or so many. Throws if states are no plain data, or if names are exchanged that
 * the protocol tells apart, as far as the first states show it.
 *
 * @example
 * const clock = { initial: 0, next: (hour) => [{ action: 'tick', next: (hour + 1) % 12 }], properties: [{ name: 'Hour', kind: 'state', holds: (hour) => hour < 12 }] };
 * exploreProtocol(clock).distinct; // 12
 */
export function exploreProtocol<S, A>(
  protocol: Protocol<S, A>,
  { maxStates = 1_000_000 }: { readonly maxStates?: number } = {},
): ProtocolExploration<S, A> {
  const classOf = classBy(protocol.exchanges ?? []);
  return exploreClasses(protocol, classOf, maxStates, (state, known) => {
    if (known > CHECKED) return;
    checkPlain(state);
    checkExchanges(protocol, state, classOf);
  });
}

/** How a state was first met: from which one, by which of its steps. */
interface Origin {
  readonly before: number;
  readonly choice: number;
}

/** The same, where the caller says which states count as one. `visit` is told each new state, and how many there are. */
export function exploreClasses<S, A>(
  protocol: Protocol<S, A>,
  classOf: (state: S) => string,
  maxStates: number,
  visit: (state: S, known: number) => void = () => undefined,
): ProtocolExploration<S, A> {
  const { initial, next, properties } = protocol;
  const seen = new Set<string>();
  const origins: Origin[] = [];
  const found = new Map<Claim<S, A>, Origin>();
  const meet = (state: S, origin: Origin): boolean => {
    const known = seen.size;
    if (known === seen.add(classOf(state)).size) return false;
    origins.push(origin);
    visit(state, seen.size);
    for (const claim of properties)
      if (
        claim.kind !== 'step' &&
        !found.has(claim) &&
        claim.holds(state) === (claim.kind === 'possibility')
      )
        found.set(claim, origin);
    return true;
  };
  meet(initial, { before: -1, choice: 0 });
  let [depth, transitions, first] = [0, 0, 0];
  for (let level = [initial]; level.length > 0 && seen.size <= maxStates; depth++) {
    const following: S[] = [];
    for (const [at, state] of level.entries()) {
      if (seen.size > maxStates) break;
      const text = JSON.stringify(state);
      for (const [choice, step] of next(state).entries()) {
        const origin = { before: first + at, choice };
        if (JSON.stringify(step.next) !== text) transitions++;
        for (const claim of properties)
          if (claim.kind === 'step' && !found.has(claim) && !claim.holds(state, step))
            found.set(claim, origin);
        if (meet(step.next, origin)) following.push(step.next);
      }
    }
    first += level.length;
    level = following;
  }
  const complete = seen.size <= maxStates;
  const results = properties.map((claim) => {
    const { name, kind } = claim;
    const origin = found.get(claim);
    if (origin === undefined)
      return { name, kind, holds: complete ? kind !== 'possibility' : null };
    return { name, kind, holds: kind === 'possibility', run: runTo(protocol, origins, origin) };
  });
  return {
    verdict: verdictOf(results, complete),
    distinct: seen.size,
    depth,
    transitions,
    complete,
    properties: results,
  };
}

function verdictOf(
  results: readonly { readonly kind: string; readonly holds: boolean | null }[],
  complete: boolean,
): Verdict {
  if (results.some(({ kind, holds }) => holds === false && kind !== 'possibility')) return 'unsafe';
  if (!complete) return 'inconclusive';
  return results.some(({ holds }) => holds === false) ? 'deviates' : 'conforms';
}

/** Takes the steps again that led there. */
function runTo<S, A>(
  { initial, next }: Protocol<S, A>,
  origins: readonly Origin[],
  last: Origin,
): ProtocolRun<S, A> {
  const choices: number[] = [];
  for (let origin = last; origin.before >= 0; origin = origins[origin.before]!)
    choices.unshift(origin.choice);
  const transitions: ProtocolStep<S, A>[] = [];
  for (const choice of choices)
    transitions.push(next(transitions.at(-1)?.next ?? initial)[choice]!);
  return { start: initial, transitions };
}
