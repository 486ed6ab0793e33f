/** Ends the first pass over a replicated log, and selects the slots whose events the second pass collects. */
import { ruleNamed } from '../../../../../model/rules/rules.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Exercised } from '../../../rules/context.js';
import type { Suspicion } from '../slots/limits.js';
import type { LogChecker } from './log.js';

export interface LogPass {
  readonly log: LogChecker;
  readonly exercised: Exercised;
  /** The suspicious slots that are examined. */
  readonly wrong: readonly number[];
  /** Those, followed by the other slots that are examined. */
  readonly looked: readonly number[];
  /** The slots that are searched for hidden events. */
  readonly searched: ReadonlySet<number>;
  /** For an examined slot: the unexamined ones that had the same findings in the same states. */
  readonly alike: ReadonlyMap<number, readonly number[]>;
  /** Suspicious slots that are neither examined nor like one that is. */
  readonly unexamined: readonly Suspicion[];
  /** The slots that were proposed again without logged values, and are not examined. */
  readonly uncompared: readonly number[];
}

/** The numbers of slots that are examined: with a safety rule in doubt, with another rule in doubt, and for their values. */
const MAX_SERIOUS = 50;
const MAX_DEVIANT = 10;
const MAX_REPROPOSED = 200;
/** A cut log can leave thousands of slots unresolved, but only in a few ways. Two slots of each are examined. */
const MAX_GROUPS = 300;

export function endPass(log: LogChecker, spots?: BlindSpots): LogPass {
  const exercised = log.end();
  const byLine = [...log.suspicions.values()].sort((one, other) => one.line - other.line);
  const serious = byLine.filter(({ isSerious }) => isSerious);
  const violations = serious.filter(({ isViolation }) => isViolation);
  const groups = groupsOf(log, byLine.filter(mayBeUnresolved), spots);
  const selected = new Set([
    ...violations.slice(0, MAX_SERIOUS),
    ...serious.slice(0, MAX_SERIOUS),
    ...firstOfEachLine(byLine.filter(({ isSerious }) => !isSerious)).slice(0, MAX_DEVIANT),
    ...groups.slice(0, MAX_GROUPS).flatMap((group) => [group[0]!, group.at(-1)!]),
  ]);
  const wrong = [...selected]
    .sort((one, other) => Number(other.isSerious) - Number(one.isSerious) || one.line - other.line)
    .map(({ slot }) => slot);
  const isLeftOut = (suspicion: Suspicion): boolean => !selected.has(suspicion);
  // Suspicions that an open start may excuse do not settle the verdict.
  const mayPass =
    serious.length === 0 || (violations.length === 0 && (spots?.latestSlot ?? -1) >= 0);
  const searched = new Set(mayPass ? log.hidden.slotsAmong(log.events) : []);
  const reproposed = log.slots.reproposed();
  return {
    log,
    exercised,
    wrong,
    searched,
    looked: [...new Set([...wrong, ...searched, ...reproposed.slice(0, MAX_REPROPOSED)])],
    alike: new Map(
      groups
        .slice(0, MAX_GROUPS)
        .map((group) => [group.at(-1)!.slot, group.filter(isLeftOut).map(({ slot }) => slot)]),
    ),
    unexamined: [...violations, ...groups.slice(MAX_GROUPS).flat()].filter(isLeftOut),
    uncompared: reproposed.slice(MAX_REPROPOSED).filter((slot) => !searched.has(slot)),
  };
}

const mayBeUnresolved = ({ history, isViolation, rule }: Suspicion): boolean =>
  history !== 0 && !isViolation && ruleNamed(rule).severity !== 'warning';

/** Groups slots by their findings and their final state. Groups that no open start can excuse come first. */
function groupsOf(
  { slots: { pages } }: LogChecker,
  suspicions: readonly Suspicion[],
  spots: BlindSpots | undefined,
): Suspicion[][] {
  const latestSlot = spots?.latestSlot ?? -1;
  const groups = new Map<string, Suspicion[]>();
  for (const suspicion of suspicions) {
    const key = `${suspicion.history} ${pages.stateOf(suspicion.slot)} ${suspicion.slot <= latestSlot}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [suspicion]);
    else group.push(suspicion);
  }
  const isEarly = ([first]: readonly Suspicion[]): number => Number(first!.slot <= latestSlot);
  return [...groups.values()].sort((one, other) => isEarly(one) - isEarly(other));
}

/** An event about many slots has the same finding in each of them. */
function firstOfEachLine(suspicions: readonly Suspicion[]): Suspicion[] {
  const first = new Map<string, Suspicion>();
  for (const each of suspicions)
    if (!first.has(`${each.line} ${each.rule}`)) first.set(`${each.line} ${each.rule}`, each);
  return [...first.values()];
}
