/**
 * Chooses the steps to remove from a long schedule. Which cuts keep a failure depends on the
 * protocol and the bug, so each kind of cut is tried in proportion to its recent gains, with a size
 * that follows its success.
 */

import { RandomChoices } from '../../../base/random-choices.js';
import { kindOfAction } from '../../../schedule/actions.js';
import { type NodeAction, actingNode } from '../../../schedule/schedule.js';
import { timerNameOf } from '../timers/timers.js';
import type { Matching } from './matching.js';
import { kindOf, slotOf } from './message-format.js';
import type { Step } from './step.js';

/** Selects the steps of which a cut removes consecutive ones. `sample` is a random action. */
type Group = (steps: readonly Step[], sample: NodeAction) => readonly Step[];

const ofKind =
  (kind: NodeAction['do']): Group =>
  (steps) =>
    steps.filter(({ action }) => action.do === kind);

const withSame =
  (keyOf: (action: NodeAction) => unknown): Group =>
  (steps, sample) => {
    const key = keyOf(sample);
    return steps.filter(({ action }) => keyOf(action) === key);
  };

function inputKindOf(action: NodeAction): unknown {
  if (action.do === 'fire') return timerNameOf(action.timer);
  return 'message' in action ? kindOf(action.message) : action.do;
}

const partiesOf = (action: NodeAction): string | null =>
  'message' in action ? [action.from, action.to].sort().join() : actingNode(action);

/** Steps whose messages never arrive, such as surplus replies and idle ticks. */
const deadEnds =
  (kind: NodeAction['do']): Group =>
  (steps) => {
    const origins = new Set(steps.map(({ origin }) => origin));
    return steps.slice(0, -1).filter(({ id, action }) => action.do === kind && !origins.has(id));
  };

/** Returns the ids of the last `count` steps that can go without taking a message from another. */
export function lastDeadEnds(
  steps: readonly Step[],
  neededIds: ReadonlySet<number>,
  count: number,
): number[] {
  const origins = new Set<number | undefined>();
  const ids: number[] = [];
  for (const { id, origin } of [...steps].reverse())
    if (neededIds.has(id) || origins.has(id)) origins.add(origin);
    else ids.push(id);
  return ids.slice(0, count);
}

/** Returns the ids of the dead ends with each kind of input, the most frequent first. */
export function listDeadEndsByKind(
  steps: readonly Step[],
  keptIds: ReadonlySet<number | undefined>,
): number[][] {
  const ends = deadEnds('deliver')(steps, steps[0]!.action).filter(({ id }) => !keptIds.has(id));
  return [...Map.groupBy(ends, ({ action }) => inputKindOf(action)).values()]
    .map((alike) => alike.map(({ id }) => id))
    .filter((ids) => ids.length > 1)
    .sort((a, b) => b.length - a.length);
}

/** Returns the ids of each *chain*: a request, a timer or a crash, with all that follows from it. */
export function listChains(steps: readonly Step[]): number[][] {
  const chains = new Map<number | undefined, number[]>();
  const crashes = new Map<string | null, number>();
  for (const { id, action, origin } of steps) {
    if (action.do === 'crash') crashes.set(action.node, id);
    const cause = action.do === 'restart' ? crashes.get(action.node) : origin;
    const chain = chains.get(cause) ?? [];
    chain.push(id);
    chains.set(id, chain);
  }
  return [...new Set(chains.values())];
}

/**
 * Returns the ids of each request, of each node's crashes and restarts, and of the messages between
 * each two nodes. A failure often needs none of such a whole, although it needs every step of a part.
 */
export function listWholes(steps: readonly Step[]): number[][] {
  const wholeOf = ({ id, action }: Step): string | undefined => {
    if (action.do === 'propose') return `request ${id}`;
    if (action.do === 'crash' || action.do === 'restart') return `restarts ${action.node}`;
    return 'message' in action ? `link ${partiesOf(action)}` : undefined;
  };
  const wholes = Map.groupBy(steps, wholeOf);
  wholes.delete(undefined);
  return [...wholes.values()].map((whole) => whole.map(({ id }) => id));
}

/** Deliveries of messages that a later one on their link has overtaken. Nodes ignore most of them. */
const overtaken: Group = (steps) => {
  const positions = new Map<number | undefined, number>(steps.map(({ id }, index) => [id, index]));
  const latestByLink = new Map<string, number>();
  return steps.filter(({ action, origin }) => {
    if (action.do !== 'deliver') return false;
    const link = `${action.from}>${action.to}`;
    const sentAt = positions.get(origin) ?? 0;
    const latest = Math.max(sentAt, latestByLink.get(link) ?? 0);
    latestByLink.set(link, latest);
    return sentAt < latest;
  });
};

/** The slots of a replicated log are mostly independent, and the run ends with the faulty one. */
const otherSlots: Group = (steps) => {
  const slots = steps.map(({ action }) =>
    'message' in action ? slotOf(action.message) : undefined,
  );
  const lastSlot = slots.filter((slot) => slot !== undefined).at(-1);
  return steps.filter((_, index) => (slots[index] ?? lastSlot) !== lastSlot);
};

/** Cuts in these groups remove requests, and so change the slots of all later ones. */
const RENUMBERING_GROUPS: readonly Group[] = [
  (steps) => steps.slice(0, -1),
  ofKind('propose'),
  ofKind('operate'),
];

/** Removing a step also removes the messages that follow from it. */
const GROUPS: readonly Group[] = [
  ...RENUMBERING_GROUPS,
  ofKind('fire'),
  (steps) => steps.filter(({ action }) => kindOfAction(action).role === 'fault'),
  deadEnds('deliver'),
  deadEnds('fire'),
  deadEnds('propose'),
  deadEnds('operate'),
  (steps) => steps.filter(({ idleness }) => idleness !== undefined),
  overtaken,
  otherSlots,
  withSame(inputKindOf),
  withSame(actingNode),
  withSame(partiesOf),
];

/** The size of a kind of cut shrinks by this factor after each failure, and doubles on success. */
const SIZE_DECAY = 0.7;
/** The weight of earlier attempts in a kind's gain. */
const GAIN_DECAY = 0.75;
const INITIAL_GAIN = 0.1;
/** Added to every gain, so that no kind is given up. */
const MIN_GAIN = 0.005;

interface CutKind {
  readonly group: Group;
  readonly matching: Matching;
  /** The share of the group to remove. */
  share: number;
  /** The moving average of the share of the schedule that an attempt has removed. */
  gain: number;
}

interface Cut {
  readonly kind: CutKind;
  readonly ids: ReadonlySet<number>;
}

export class CutChooser {
  private readonly random = new RandomChoices(1, 0);
  private readonly kinds: readonly CutKind[] = [
    ...GROUPS.map((group) => ({ group, matching: 'substitute' as const })),
    ...RENUMBERING_GROUPS.map((group) => ({ group, matching: 'burst' as const })),
  ].map((kind) => ({ ...kind, share: 1, gain: INITIAL_GAIN }));

  /** `steps` must not be empty. */
  choose(steps: readonly Step[]): Cut {
    const kind = this.chooseKind();
    const members = kind.group(steps, this.random.pick(steps).action);
    // Once single steps have failed too, large cuts get another chance.
    if (kind.share * members.length < 0.5) kind.share = 1;
    const size = Math.ceil(kind.share * members.length);
    // Early steps matter least, so the larger a cut, the more often it starts at the beginning.
    const end = Math.max(size, this.random.pick([0, ...members.keys()]) + 1);
    return { kind, ids: new Set(members.slice(end - size, end).map(({ id }) => id)) };
  }

  /** `gain` is the share of the schedule that the cut has removed, or 0 if it lost the failure. */
  learn({ kind }: Cut, gain: number): void {
    kind.gain = GAIN_DECAY * kind.gain + (1 - GAIN_DECAY) * gain;
    kind.share = gain > 0 ? Math.min(SIZE_DECAY, 2 * kind.share) : SIZE_DECAY * kind.share;
  }

  private chooseKind(): CutKind {
    const highestGain = Math.max(...this.kinds.map(({ gain }) => gain));
    for (;;) {
      const kind = this.random.pick(this.kinds);
      if (this.random.chance((kind.gain + MIN_GAIN) / (highestGain + MIN_GAIN))) return kind;
    }
  }
}
