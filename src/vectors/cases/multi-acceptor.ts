/**
 * The cases for a Multi-Paxos acceptor. The table lists every combination of votes that a promise may
 * report, so the groups with more slots have fewer ballots.
 */

import { range } from '../../../model/util/lists.js';
import { type CaseGroup, type Input, type Step, RESTART } from '../table/steps.js';
import {
  type Bounds,
  type SequenceGroup,
  VALUES,
  alternatingValue,
  extend,
  extendUpTo,
  heldRequestsOf,
  probed,
  requestsAndRestart,
  requestsOf,
  stateCover,
  toCaseGroups,
  transitionCover,
} from './acceptor-exploration.js';
import { type Sequence, proposalsIn } from './acceptor-histories.js';
import {
  awaitPromise,
  awaitVote,
  nextSlotProgressGroup,
  progressGroups,
} from './acceptor-progress.js';
import {
  manyBallotsGroup,
  overwritesGroup,
  renameBallots,
  renameSlots,
  transformedGroups,
  withPrepares,
} from './acceptor-transformations.js';

const ONE_SLOT: Bounds = { slots: 1, ballots: 3, hasFreeValues: true };
const ONE_SLOT_TWO_BALLOTS: Bounds = { slots: 1, ballots: 2 };
const ONE_SLOT_ONE_BALLOT: Bounds = { slots: 1, ballots: 1 };
const TWO_SLOTS: Bounds = { slots: 2, ballots: 2 };
const TWO_SLOTS_ONE_BALLOT: Bounds = { slots: 2, ballots: 1 };
const THREE_SLOTS: Bounds = { slots: 3, ballots: 1 };

/** A file's `from` is at least 2, so slot 1 is only for cases whose slots are renamed. */
const preparesFrom = (ballots: readonly number[], slots: readonly number[]): Input[] =>
  ballots.flatMap((ballot) => slots.map((from): Input => ({ kind: 'prepare', ballot, from })));
const decisionsIn = (slots: readonly number[]): Input[] =>
  slots.flatMap((slot) => VALUES.map((value): Input => ({ kind: 'decided', slot, value })));
const compactionsUpTo = (slots: readonly number[]): Input[] =>
  slots.flatMap((upto): Input[] => [
    { kind: 'trim', upto },
    { kind: 'install', upto },
  ]);

const fullLogsOf = (bounds: Bounds): Sequence[] =>
  stateCover(bounds).filter((inputs) => proposalsIn(inputs).length === bounds.slots);

function requestGroups(): SequenceGroup[] {
  const held = heldRequestsOf(TWO_SLOTS);
  const overlaps = extend(stateCover(TWO_SLOTS_ONE_BALLOT), held, held);
  return [
    {
      id: 'one-slot',
      about: 'Every state of one slot, then up to two inputs, then probes.',
      cases: [
        ...probed(ONE_SLOT, withPrepares(extendUpTo(transitionCover(ONE_SLOT), [RESTART], 1))),
        ...probed(ONE_SLOT, transitionCover(ONE_SLOT, 2)),
      ],
    },
    {
      id: 'two-slots',
      about: 'Every state of two slots, then up to two inputs, then probes.',
      cases: probed(TWO_SLOTS, [
        ...transitionCover(TWO_SLOTS, 2),
        ...withPrepares(transitionCover(TWO_SLOTS)),
      ]),
    },
    {
      id: 'three-slots',
      about: 'Every state of three slots in one ballot, then one input, then probes.',
      cases: probed(THREE_SLOTS, withPrepares(transitionCover(THREE_SLOTS))),
    },
    {
      id: 'short-sequences',
      about: 'Every sequence of up to three inputs in two slots, then probes.',
      cases: probed(TWO_SLOTS, extendUpTo([[]], requestsAndRestart(TWO_SLOTS), 3)),
    },
    {
      id: 'overlapping-writes',
      about: 'Two requests whose writes are pending, perhaps a restart, then probes.',
      cases: probed(TWO_SLOTS, [...overlaps, ...withPrepares(extend(overlaps, [RESTART]))]),
    },
  ];
}

/** Returns the cases that give one of `special` in each state, and perhaps one of `following`. */
const casesWith = (bounds: Bounds, special: Sequence, following: Sequence): Sequence[] =>
  probed(bounds, withPrepares(extendUpTo(extend(stateCover(bounds), special), following, 1)));

function partialLogGroups(): SequenceGroup[] {
  const decisions = decisionsIn([1, 2]);
  const compactions = compactionsUpTo([1, 2]);
  const threeDecisions = range(1, 3).map((slot): Input => ({
    kind: 'decided',
    slot,
    value: alternatingValue(1, slot),
  }));
  const decidedThenCompacted = extend(
    [[1], [1, 2]].flatMap((slots) =>
      extend(stateCover(TWO_SLOTS_ONE_BALLOT), ...slots.map((slot) => decisionsIn([slot]))),
    ),
    compactions,
  );
  return [
    {
      id: 'prepare-from',
      about: 'Every state, then a prepare for the slots from some slot on, then probes.',
      cases: [
        ...casesWith(TWO_SLOTS, preparesFrom([2, 3], [2]), [RESTART]),
        ...casesWith(THREE_SLOTS, preparesFrom([2], [2, 3]), []),
      ],
    },
    {
      id: 'decisions',
      about: 'Every state, then a decision and perhaps another input, then probes.',
      cases: [
        ...casesWith(TWO_SLOTS, decisions, [RESTART]),
        ...casesWith(TWO_SLOTS_ONE_BALLOT, decisions, [
          ...requestsOf(TWO_SLOTS_ONE_BALLOT),
          ...decisions,
        ]),
        ...probed(
          THREE_SLOTS,
          withPrepares(extendUpTo(fullLogsOf(THREE_SLOTS), threeDecisions, 3)),
        ),
      ],
    },
    {
      id: 'compaction',
      about: 'Every state, then a trim or snapshot and perhaps another input, then probes.',
      cases: [
        ...casesWith(TWO_SLOTS, compactions, [RESTART]),
        ...casesWith(TWO_SLOTS_ONE_BALLOT, compactions, [
          ...requestsOf(TWO_SLOTS_ONE_BALLOT),
          ...compactions,
          ...preparesFrom([2], [2]),
        ]),
        ...probed(
          TWO_SLOTS_ONE_BALLOT,
          withPrepares(extendUpTo(decidedThenCompacted, [RESTART], 1)),
        ),
        ...casesWith(THREE_SLOTS, compactions, []),
      ],
    },
    {
      id: 'compaction-during-write',
      about: 'A decision, trim or snapshot during a pending write, perhaps a restart, then probes.',
      cases: probed(
        TWO_SLOTS,
        withPrepares(
          extendUpTo(
            extend([[]], heldRequestsOf(TWO_SLOTS), [...decisionsIn([1]), ...compactionsUpTo([1])]),
            [RESTART],
            1,
          ),
        ),
      ),
    },
  ];
}

function distantSlotsGroup(): SequenceGroup {
  const bounds = TWO_SLOTS_ONE_BALLOT;
  const plainCases = probed(bounds, withPrepares(transitionCover(bounds)));
  const partialCases = casesWith(
    bounds,
    [...compactionsUpTo([1]), ...preparesFrom([2], [1, 2])],
    [],
  );
  const moveTo = (cases: readonly Sequence[], slots: readonly number[]): Sequence[] =>
    cases.map((inputs) => renameSlots(inputs, (slot) => slots[slot - 1]!));
  return {
    id: 'distant-slots',
    about: 'Slots that sort differently as text, or are equal in their lowest 8 bits.',
    cases: [...moveTo([...plainCases, ...partialCases], [2, 10]), ...moveTo(plainCases, [1, 257])],
  };
}

/** The last of the slots that replace slot 1, and of those that replace slot 2. */
const LONG_LOG_ENDS = [2, 20];

/**
 * The table lists only the complete reports of a long log. In a ballot that other cases use, it would
 * also list their short reports, without the conditions that reject them here.
 */
const LONG_LOG_BALLOT_OFFSET = 70;

/** Replaces each accept by accepts in a block of slots, and waits for each answer. */
function stretch(inputs: Sequence): Step[] {
  const lastSlotOf = (slot: number): number => LONG_LOG_ENDS[slot - 1] ?? 0;
  return renameBallots(inputs, (ballot) => ballot + LONG_LOG_BALLOT_OFFSET).flatMap(
    (input, index): readonly Step[] => {
      if (input.kind === 'prepare' && index === 0) return [awaitPromise(input.ballot, [])];
      if (input.kind !== 'accept') return renameSlots([input], lastSlotOf);
      const { slot = 1, ballot } = input.vote;
      return range(lastSlotOf(slot - 1) + 1, lastSlotOf(slot)).map((newSlot) =>
        awaitVote({ slot: newSlot, ballot, value: alternatingValue(ballot, newSlot) }),
      );
    },
  );
}

function longLogGroup(): CaseGroup {
  const bounds = TWO_SLOTS_ONE_BALLOT;
  const fullLogs = fullLogsOf(bounds);
  const sequences = extendUpTo(fullLogs, [...compactionsUpTo([1]), RESTART], 2);
  return {
    id: 'long-log',
    about: 'Votes in 20 slots, then up to two restarts, trims or snapshots, then a prepare.',
    cases: probed(
      bounds,
      withPrepares([...sequences, ...extend(fullLogs, preparesFrom([2], [1]))]),
    ).map(stretch),
  };
}

export const multiAcceptorGroups = (): CaseGroup[] => [
  ...toCaseGroups([
    ...requestGroups(),
    ...partialLogGroups(),
    distantSlotsGroup(),
    ...transformedGroups(
      probed(ONE_SLOT_TWO_BALLOTS, withPrepares(transitionCover(ONE_SLOT_TWO_BALLOTS))),
    ),
    manyBallotsGroup(
      probed(ONE_SLOT_ONE_BALLOT, withPrepares(stateCover(ONE_SLOT_ONE_BALLOT))),
      24,
    ),
    overwritesGroup(1),
  ]),
  longLogGroup(),
  ...progressGroups(1),
  nextSlotProgressGroup([{ kind: 'decided', slot: 1, value: 'x' }, ...compactionsUpTo([1])]),
];
