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
    formula: 'the acceptor voted in no ballot of this slot, or a value is chosen in it',
    holds: ({ hasVoted, chosen }) => !hasVoted || chosen.length > 0,
    numbers: () => 'it voted in this slot, and nothing is chosen in it',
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
    formula: 'slot >= the one that comes next, or the node has restarted',
    holds: ({ progress, slot }) =>
      progress.next === undefined || progress.mayRepeat || slot >= progress.next,
    numbers: ({ progress, slot }) => `slot ${slot}; next is slot ${progress.next ?? '?'}`,
  },
  'none-left-out': {
    formula: 'slot <= the one that comes next, or what lies between is nothing to apply',
    holds: ({ progress, slot, maySkipSlots }) =>
      progress.next === undefined || slot <= progress.next || maySkipSlots,
    numbers: ({ progress, slot }) => `slot ${slot}; next is slot ${progress.next ?? '?'}`,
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
    formula:
      'the state that is read has every slot of which a client was told before the read began',
    holds: ({ lastReadSlot, acknowledgedSlot }) => lastReadSlot >= acknowledgedSlot,
    numbers: ({ lastReadSlot, acknowledgedSlot }) =>
      `the state after slot ${lastReadSlot}; a client was told of slot ${acknowledgedSlot}`,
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
    formula: 'whatever was said of the epoch before: the same members, quorums and first slot',
    holds: ({ announcedConfiguration, firstConfigurationOfEpoch }) =>
      firstConfigurationOfEpoch === undefined ||
      sameConfiguration(announcedConfiguration, firstConfigurationOfEpoch),
    numbers: ({ announcedConfiguration, firstConfigurationOfEpoch }, names) =>
      `${formatConfiguration(announcedConfiguration, names)}; said before: ` +
      (firstConfigurationOfEpoch === undefined
        ? 'nothing'
        : formatConfiguration(firstConfigurationOfEpoch, names)),
  },
  'epochs-in-order': {
    formula: 'a lower epoch begins in no later slot, a higher one in no earlier slot',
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
      'no slot from the first on was used without it: nothing proposed, voted for, or decided ' +
      'there before anybody had adopted it, nothing proposed there by this node before it did',
    holds: ({ prematureSlot }) => prematureSlot === undefined,
    numbers: ({ announcedConfiguration, prematureSlot }) =>
      `in force from slot ${announcedConfiguration.from}; slot ${prematureSlot ?? '?'} was used before`,
  },
};
