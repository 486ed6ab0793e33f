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
  readonly voted: boolean;
  readonly chosen: readonly Value[];
}> = {
  'trimmed-is-chosen': {
    formula: 'the acceptor voted in no ballot of this slot, or a value is chosen in it',
    holds: ({ voted, chosen }) => !voted || chosen.length > 0,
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
  readonly applied: ApplyProgress;
  readonly slot: number;
  /**
   * Whether the slots from `next` up to `slot` may be skipped, because they have nothing to apply
   * or the trace omits some applied slots.
   */
  readonly mayPass: boolean;
}

/** A state machine applies the slots in order, each exactly once and without gaps. */
export const appliedInOrder: Guard<ApplyContext> = {
  'not-again': {
    formula: 'slot >= the one that comes next, or the node has restarted',
    holds: ({ applied, slot }) =>
      applied.next === undefined || applied.mayRepeat || slot >= applied.next,
    numbers: ({ applied, slot }) => `slot ${slot}; next is slot ${applied.next ?? '?'}`,
  },
  'none-left-out': {
    formula: 'slot <= the one that comes next, or what lies between is nothing to apply',
    holds: ({ applied, slot, mayPass }) =>
      applied.next === undefined || slot <= applied.next || mayPass,
    numbers: ({ applied, slot }) => `slot ${slot}; next is slot ${applied.next ?? '?'}`,
  },
};

/**
 * A local read, such as one under a lease, must see every slot acknowledged to a client before the
 * read began.
 */
export const readIsFresh: Guard<{ readonly upto: number; readonly acknowledgedSlot: number }> = {
  'read-is-fresh': {
    formula:
      'the state that is read has every slot of which a client was told before the read began',
    holds: ({ upto, acknowledgedSlot }) => upto >= acknowledgedSlot,
    numbers: ({ upto, acknowledgedSlot }) =>
      `the state after slot ${upto}; a client was told of slot ${acknowledgedSlot}`,
  },
};

export interface ConfigureContext {
  /** The configuration that the node announces it has adopted. */
  readonly announced: Configuration;
  /** The configuration that was first announced with the same epoch number, if any. */
  readonly first: Configuration | undefined;
  /** The known configurations of other epochs. */
  readonly others: readonly Configuration[];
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
    holds: ({ announced, first }) => first === undefined || sameConfiguration(announced, first),
    numbers: ({ announced, first }, names) =>
      `${formatConfiguration(announced, names)}; said before: ` +
      (first === undefined ? 'nothing' : formatConfiguration(first, names)),
  },
  'epochs-in-order': {
    formula: 'a lower epoch begins in no later slot, a higher one in no earlier slot',
    holds: ({ announced, others }) =>
      others.every(({ epoch, from }) =>
        epoch < announced.epoch
          ? from <= announced.from
          : epoch === announced.epoch || from >= announced.from,
      ),
    numbers: ({ announced, others }) =>
      [announced, ...others]
        .sort((a, b) => a.epoch - b.epoch)
        .map(({ epoch, from }) => `epoch ${epoch} from slot ${from}`)
        .join(', '),
  },
  'known-before-use': {
    formula:
      'no slot from the first on was used without it: nothing proposed, voted for, or decided ' +
      'there before anybody had adopted it, nothing proposed there by this node before it did',
    holds: ({ prematureSlot }) => prematureSlot === undefined,
    numbers: ({ announced, prematureSlot }) =>
      `in force from slot ${announced.from}; slot ${prematureSlot ?? '?'} was used before`,
  },
};
