/** The list of correct and faulty Multi-Paxos leaders and learners. */

import type { ProposalContext } from '../../../model/leader.js';
import { distinct } from '../../../model/learner.js';
import { logMutantNamed } from '../../../model/mutants/log-mutants.js';
import { slotOf, valuesInSlot } from '../../../model/slots.js';
import type { PromiseMessage } from '../../../model/types.js';
import type { NodeModule } from '../../../src/drive/adapter/module/module.js';
import type { RoleName } from '../../../src/drive/leader-learner/scenario/subject.js';
import { type PromiseInterpreter, logLeader } from './leader.js';
import { logLearner, slotMixingLearner, offByOneSlotLearner } from './learner.js';
import { SLOT_LAYOUT } from './slot-encoding.js';

type PromisesByAcceptor = ProposalContext['heard'];

export interface LogSubject {
  readonly id: string;
  readonly title: string;
  readonly expected: 'unsafe' | 'legitimate';
  readonly module: () => NodeModule;
}

const mutantLeaderSubject = (id: string): LogSubject => {
  const mutant = logMutantNamed(id)!;
  return { id, title: mutant.title, expected: 'unsafe', module: () => logLeader(mutant) };
};

const replaceCompactionFloors = (
  receivedPromises: PromisesByAcceptor,
  floorOf: (promise: PromiseMessage) => number,
): PromisesByAcceptor =>
  receivedPromises.map((promises) =>
    promises.map((promise) => ({ ...promise, floor: floorOf(promise) })),
  );
const compactionFloorsOf = (receivedPromises: PromisesByAcceptor): number[] =>
  receivedPromises.flatMap(([promise]) => (promise === undefined ? [] : [promise.floor ?? 0]));

type MisreadingLeader = readonly [id: string, title: string, takes: PromiseInterpreter];

/**
 * Faulty leaders that misinterpret a promise from an acceptor that has compacted its log and no
 * longer reports votes for the removed slots.
 */
const TRIM_MISREADING_LEADERS: readonly MisreadingLeader[] = [
  [
    'log-no-floor',
    'takes silence about a trimmed slot for "no vote"',
    (receivedPromises) => replaceCompactionFloors(receivedPromises, () => 0),
  ],
  [
    'log-lowest-floor',
    'goes by the lowest floor of all promises',
    (receivedPromises) =>
      replaceCompactionFloors(receivedPromises, () =>
        Math.min(...compactionFloorsOf(receivedPromises)),
      ),
  ],
  [
    'log-old-votes',
    'proposes below a floor what another acceptor voted for',
    (receivedPromises, slot) =>
      receivedPromises
        .flat()
        .some(({ vote }) => vote !== null && slotOf(SLOT_LAYOUT, vote.value) === slot)
        ? replaceCompactionFloors(receivedPromises, () => 0)
        : receivedPromises,
  ],
  [
    'log-floor-too-low',
    'takes the last trimmed slot for the first that is not',
    (receivedPromises) =>
      replaceCompactionFloors(receivedPromises, ({ floor = 0 }) => Math.max(0, floor - 1)),
  ],
];

const reportedSlots = (receivedPromises: PromisesByAcceptor): number[] =>
  distinct(
    receivedPromises
      .flat()
      .flatMap(({ vote }) => (vote === null ? [] : [slotOf(SLOT_LAYOUT, vote.value)])),
  );

/**
 * Returns the promises with each reported vote moved to `slotFor(slot)`, or removed if that is
 * null.
 */
const moveVotes = (
  receivedPromises: PromisesByAcceptor,
  slotFor: (slot: number) => number | null,
): PromisesByAcceptor =>
  receivedPromises.map((promises) =>
    promises.map((promise) => {
      const slot = promise.vote && slotOf(SLOT_LAYOUT, promise.vote.value);
      const targetSlot = slot === null ? null : slotFor(slot);
      return {
        ...promise,
        vote:
          slot === null || targetSlot === null
            ? null
            : {
                ...promise.vote!,
                value: promise.vote!.value + (targetSlot - slot) * valuesInSlot(SLOT_LAYOUT),
              },
      };
    }),
  );

/** Faulty leaders whose bugs show only in replicated logs of more than two slots. */
const LONG_LOG_FAULTY_LEADERS: readonly MisreadingLeader[] = [
  [
    'log-last-two',
    'takes over what is reported in the last two slots',
    (receivedPromises) =>
      moveVotes(receivedPromises, (slot) =>
        slot < Math.max(...reportedSlots(receivedPromises)) - 1 ? null : slot,
      ),
  ],
  [
    'log-one-gap',
    'after a gap goes on with the next slot in which a vote is reported, however large the gap is',
    (receivedPromises) => {
      const slots = reportedSlots(receivedPromises);
      return moveVotes(
        receivedPromises,
        (slot) => slot - Math.max(0, slot - slots.indexOf(slot) - 1),
      );
    },
  ],
];

const learnerMutantM13 = logMutantNamed('M13')!;

export const LOG_SUBJECTS: Readonly<Record<RoleName, readonly LogSubject[]>> = {
  leader: [
    ...['M4', 'M5', 'M7', 'M9'].map(mutantLeaderSubject),
    ...[...TRIM_MISREADING_LEADERS, ...LONG_LOG_FAULTY_LEADERS].map(
      ([id, title, interpretPromises]): LogSubject => ({
        id,
        title: `of a log: ${title}`,
        expected: 'unsafe',
        module: () => logLeader(undefined, true, { interpretPromises }),
      }),
    ),
    {
      id: 'log-insists',
      title: 'of a log: proposes below a floor what it has proposed there before',
      expected: 'unsafe',
      module: () => logLeader(undefined, true, { trimmedSlotPolicy: 'insists' }),
    },
    {
      id: 'log',
      title: 'of a log: prepares once, and goes on in new slots',
      expected: 'legitimate',
      module: () => logLeader(),
    },
    {
      id: 'log-fills-gaps',
      title: 'of a log: fills gaps with a no-op',
      expected: 'legitimate',
      module: () => logLeader(undefined, true),
    },
    {
      id: 'log-waits',
      title: 'of a log: waits until a quorum tells of a slot that others have trimmed',
      expected: 'legitimate',
      module: () => logLeader(undefined, true, { trimmedSlotPolicy: 'waits' }),
    },
    {
      id: 'log-resigns',
      title: 'of a log: does not lead if an acceptor has trimmed anything',
      expected: 'legitimate',
      module: () => logLeader(undefined, true, { trimmedSlotPolicy: 'resigns' }),
    },
    {
      id: 'log-repeats',
      title: 'of a log: proposes what it knows to be chosen, though acceptors have trimmed it',
      expected: 'legitimate',
      module: () => logLeader(undefined, true, { trimmedSlotPolicy: 'repeats' }),
    },
  ],
  learner: [
    {
      id: 'M13',
      title: learnerMutantM13.title,
      expected: 'unsafe',
      module: () => logLearner(learnerMutantM13.parts(SLOT_LAYOUT, 3).learner, 'M13'),
    },
    {
      id: 'log-mixes-slots',
      title: 'Multi-Paxos: counts votes from every slot as votes in the first slot',
      expected: 'unsafe',
      module: () => logLearner(slotMixingLearner),
    },
    {
      id: 'log-next-slot',
      title: 'Multi-Paxos: reports each chosen value one slot too high',
      expected: 'unsafe',
      module: () => logLearner(offByOneSlotLearner),
    },
    {
      id: 'log',
      title: 'Multi-Paxos: counts the votes of each slot separately',
      expected: 'legitimate',
      module: () => logLearner(),
    },
  ],
};
