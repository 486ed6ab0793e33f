/** The rules of a replicated log: applying slots in order, trimming, reads and configurations. */
import type { Configuration } from '../configuration.js';
import type { Guard } from '../guard.js';
import { distinct } from '../learner.js';
import type { AcceptorSet } from '../quorum.js';
import { membersOf } from '../quorum.js';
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
 * A snapshot or a local read stands for the values of all slots up to its last one, so each of
 * them must be chosen by then.
 */
export const snapshotIsChosen: Guard<{
  readonly lastCoveredSlot: number;
  /** A slot in which no value is chosen yet, if there is one. */
  readonly unchosenSlot: number | undefined;
}> = {
  'snapshot-is-chosen': {
    formula: 'a value is chosen in every slot that the snapshot or read covers',
    holds: ({ lastCoveredSlot, unchosenSlot }) =>
      unchosenSlot === undefined || unchosenSlot > lastCoveredSlot,
    numbers: ({ lastCoveredSlot, unchosenSlot }) =>
      `it covers the slots up to ${lastCoveredSlot}, but no value is chosen in slot ${unchosenSlot ?? '?'} yet`,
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
