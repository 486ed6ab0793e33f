/** The rules of a replicated log: applying slots in order, trimming, reads and configurations. */

import type { Configuration } from '../configuration.js';
import type { Guard } from '../guard.js';
import { distinct } from '../learner.js';
import { type AcceptorSet, membersOf } from '../quorum.js';
import type { Names, Value } from '../types.js';

/** A replica's state machine applies a value in a slot only if that value is chosen in the slot. */
export const appliedIsDecided: Guard<{
  readonly value: Value;
  readonly decided: readonly Value[];
}> = {
  'applied-is-decided': {
    formula: 'v is chosen in this slot',
    holds: ({ value, decided }) => decided.includes(value),
    numbers: ({ value, decided }, names) =>
      `${names.value(value)} is applied; decided: ${distinct(decided).map(names.value).join(', ') || 'nothing'}`,
  },
};

/**
 * An acceptor may trim (discard) a slot in which it voted only after a value is chosen in that
 * slot, because the acceptor can no longer report the vote afterwards.
 */
export const trimmedIsChosen: Guard<{
  readonly hasVoted: boolean;
  readonly chosen: readonly Value[];
}> = {
  'trimmed-is-chosen': {
    formula: 'the acceptor never voted in this slot, or a value is chosen in the slot',
    holds: ({ hasVoted, chosen }) => !hasVoted || chosen.length > 0,
    numbers: () => 'the acceptor voted in this slot, but no value is chosen in the slot',
  },
};

/**
 * A node's progress in applying the log: it has applied the slots from its starting point up to,
 * but excluding, `next`.
 */
export interface ApplyProgress {
  /** The next slot to apply; undefined until the node has applied a slot. */
  readonly next: number | undefined;
  /** Whether slots may be applied again, because a restart may have restored an older state. */
  readonly mayRepeat: boolean;
}

export interface ApplyContext {
  readonly progress: ApplyProgress;
  readonly slot: number;
  /**
   * Whether the slots from `next` up to `slot` may be skipped, because they have nothing to apply
   * or the trace omits some applied slots.
   */
  readonly maySkipSlots: boolean;
}

/** A state machine applies the slots in order, each exactly once and without gaps. */
export const appliedInOrder: Guard<ApplyContext> = {
  'not-again': {
    formula: 'the slot was not applied before, unless the node has restarted',
    holds: ({ progress, slot }) =>
      progress.next === undefined || progress.mayRepeat || slot >= progress.next,
    numbers: ({ progress, slot }) =>
      `the node applied slot ${slot}, but its next slot is ${progress.next ?? '?'}`,
  },
  'none-left-out': {
    formula: 'no slot is skipped, except no-ops',
    holds: ({ progress, slot, maySkipSlots }) =>
      progress.next === undefined || slot <= progress.next || maySkipSlots,
    numbers: ({ progress, slot }) =>
      `the node applied slot ${slot}, but its next slot is ${progress.next ?? '?'}`,
  },
};

/**
 * A local read, such as one under a lease, must see every slot acknowledged to a client before the
 * read began.
 */
export const readIsFresh: Guard<{
  readonly lastReadSlot: number;
  readonly acknowledgedSlot: number;
}> = {
  'read-is-fresh': {
    formula: 'the read includes every slot that was acknowledged to a client before the read began',
    holds: ({ lastReadSlot, acknowledgedSlot }) => lastReadSlot >= acknowledgedSlot,
    numbers: ({ lastReadSlot, acknowledgedSlot }) =>
      `the read ends at slot ${lastReadSlot}, but slot ` +
      `${acknowledgedSlot} was already acknowledged to a client`,
  },
};

/**
 * Returns the last slot in (after, upto] that a read shows to its client, who can see neither a
 * no-op nor a slot of skipped retries.
 */
export function lastVisibleSlot(
  after: number,
  upto: number,
  isInvisible: (slot: number) => boolean,
): number | undefined {
  for (let slot = upto; slot > after; slot--) if (!isInvisible(slot)) return slot;
  return undefined;
}

/**
 * A snapshot or a local read stands for the values of all slots up to its last one, so each of
 * them must be chosen by then.
 */
export const snapshotIsChosen: Guard<{
  readonly lastCoveredSlot: number;
  /** A slot in which no value is chosen yet, if there is one. */
  readonly unchosenSlot: number | undefined;
  /** In a whole-log protocol: true if that slot has a chosen entry, but the node covers another. */
  readonly isOverwritten?: boolean;
}> = {
  'snapshot-is-chosen': {
    formula: 'a value is chosen in every slot that the snapshot or read covers',
    holds: ({ lastCoveredSlot, unchosenSlot }) =>
      unchosenSlot === undefined || unchosenSlot > lastCoveredSlot,
    numbers: ({ lastCoveredSlot, unchosenSlot, isOverwritten = false }) =>
      `it covers the slots up to ${lastCoveredSlot}, but ` +
      (isOverwritten
        ? `another entry is chosen in slot ${unchosenSlot ?? '?'}`
        : `no value is chosen in slot ${unchosenSlot ?? '?'} yet`),
  },
};

/** The part of `snapshot-is-chosen` for a node that takes a snapshot of its own replicated log. */
export const snapshotIsOwn: Guard<{ readonly upto: number; readonly heldLength: number }> = {
  'snapshot-is-chosen': {
    formula: 'the node has every entry that its own snapshot covers',
    holds: ({ upto, heldLength }) => upto <= heldLength,
    numbers: ({ upto, heldLength }) => `it covers ${upto} entries, but the node has ${heldLength}`,
  },
};

/**
 * A leader may have counted the entries that a node acknowledged, so a snapshot that arrives late
 * or twice must not remove them. Entries that follow a conflicting entry must go.
 */
export const snapshotKeepsLog: Guard<{
  /** The length of the node's replicated log after the installation. */
  readonly length: number;
  /** The snapshot's length, or that of the acknowledged entries if they extend the snapshot. */
  readonly requiredLength: number;
  /** True if the node keeps entries behind the snapshot although its log conflicts with it. */
  readonly keepsConflictingTail: boolean;
}> = {
  'snapshot-keeps-log': {
    formula:
      'the node keeps the acknowledged entries that extend the snapshot, and no conflicting ones',
    holds: ({ length, requiredLength, keepsConflictingTail }) =>
      length >= requiredLength && !keepsConflictingTail,
    numbers: ({ length, requiredLength, keepsConflictingTail }) =>
      keepsConflictingTail
        ? `the node keeps its entries up to ${length}, which follow a conflicting entry`
        : `${length} >= ${requiredLength}`,
    isTerse: ({ keepsConflictingTail }) => !keepsConflictingTail,
  },
};

/** The state machine is deterministic, so a prefix of the replicated log has one state. */
export const snapshotsAgree: Guard<{
  /** The state, or its hash, as text. */
  readonly state: string;
  /** The state of an earlier snapshot of the same prefix, if there is one. */
  readonly earlierState: string | undefined;
}> = {
  'snapshots-agree': {
    formula: 'snapshots that end in the same slot have the same state',
    holds: ({ state, earlierState }) => earlierState === undefined || state === earlierState,
    numbers: ({ state, earlierState }) => `here: ${state}; before: ${earlierState ?? 'nothing'}`,
    isTerse: true,
  },
};

/** In a whole-log protocol, a trimmed entry can be neither sent to a follower nor overwritten. */
export const trimIsChosen: Guard<{
  readonly upto: number;
  /** The number of the node's entries that are chosen, or that its snapshot covers. */
  readonly chosenLength: number;
}> = {
  'trim-is-chosen': {
    formula: 'every trimmed entry is chosen or in a snapshot',
    holds: ({ upto, chosenLength }) => upto <= chosenLength,
    numbers: ({ upto, chosenLength }) => `${chosenLength} of ${upto} entries are chosen`,
  },
};

export interface ConfigureContext {
  /** The configuration that the node announces it has adopted. */
  readonly announcedConfiguration: Configuration;
  /** The configuration that was first announced with the same epoch number, if any. */
  readonly firstConfigurationOfEpoch: Configuration | undefined;
  /** The known configurations of other epochs. */
  readonly otherConfigurations: readonly Configuration[];
  /**
   * A slot that this configuration governs but that was used before the configuration was adopted,
   * if there is such a slot.
   */
  readonly prematureSlot: number | undefined;
}

const sameSets = (a: readonly AcceptorSet[], b: readonly AcceptorSet[]): boolean =>
  a.length === b.length && a.every((set) => b.includes(set));

/** Returns true if both configurations have the same first slot, members and quorums. */
export const sameConfiguration = (a: Configuration, b: Configuration): boolean =>
  a.from === b.from &&
  a.members === b.members &&
  (a.quorums === b.quorums ||
    (sameSets(a.quorums.phase1, b.quorums.phase1) && sameSets(a.quorums.phase2, b.quorums.phase2)));

const formatConfiguration = (
  { epoch, from, members, quorums }: Configuration,
  names: Names,
): string =>
  `epoch ${epoch}: {${membersOf(members).map(names.acceptor).join(', ')}}, ${quorums.name}, from slot ${from}`;

/**
 * All nodes must use the same configuration in a slot; otherwise their quorums may not intersect.
 */
export const configurationOfSlot: Guard<ConfigureContext> = {
  'same-everywhere': {
    formula: 'every announcement of an epoch has the same members, quorums and first slot',
    holds: ({ announcedConfiguration, firstConfigurationOfEpoch }) =>
      firstConfigurationOfEpoch === undefined ||
      sameConfiguration(announcedConfiguration, firstConfigurationOfEpoch),
    numbers: ({ announcedConfiguration, firstConfigurationOfEpoch }, names) =>
      `${formatConfiguration(announcedConfiguration, names)}; announced earlier: ` +
      (firstConfigurationOfEpoch === undefined
        ? 'nothing'
        : formatConfiguration(firstConfigurationOfEpoch, names)),
  },
  'epochs-in-order': {
    formula: 'a higher epoch never starts at an earlier slot than a lower epoch',
    holds: ({ announcedConfiguration, otherConfigurations }) =>
      otherConfigurations.every(({ epoch, from }) =>
        epoch < announcedConfiguration.epoch
          ? from <= announcedConfiguration.from
          : epoch === announcedConfiguration.epoch || from >= announcedConfiguration.from,
      ),
    numbers: ({ announcedConfiguration, otherConfigurations }) =>
      [announcedConfiguration, ...otherConfigurations]
        .sort((a, b) => a.epoch - b.epoch)
        .map(({ epoch, from }) => `epoch ${epoch} from slot ${from}`)
        .join(', '),
  },
  'known-before-use': {
    formula:
      "no node proposed, voted or decided in the epoch's slots before some node adopted " +
      'the epoch, and this node did not propose there before adopting it',
    holds: ({ prematureSlot }) => prematureSlot === undefined,
    numbers: ({ announcedConfiguration, prematureSlot }) =>
      `the configuration applies from slot ${announcedConfiguration.from}, ` +
      `but slot ${prematureSlot ?? '?'} was already used`,
  },
};
