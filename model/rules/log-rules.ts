/** The rules of a log: many decisions, one in each slot, and a state machine that goes by them in the order of the slots. */
import type { Configuration } from '../configuration.js';
import type { Guard } from '../guard.js';
import { distinct } from '../learner.js';
import type { AcceptorSet } from '../quorum.js';
import { membersOf } from '../quorum.js';
import type { Names, Value } from '../words.js';

/** A state machine applies only what is chosen in its slot. */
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

/** What an acceptor has dropped it cannot report: nothing may be left to report. */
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

/** What a node has applied: the slots below `next`, from wherever it began. */
export interface Applied {
  /** The slot that comes next; undefined before the first. */
  readonly next: number | undefined;
  /** After a restart the state machine may begin anew, from an older state. */
  readonly mayRepeat: boolean;
}

export interface ApplyContext {
  readonly applied: Applied;
  readonly slot: number;
  /** True if every slot from `next` to the one before this may be passed over: for nothing was to be applied there, or applied slots are not all logged. */
  readonly mayPass: boolean;
}

/** A state machine applies each slot once, in order, none left out. */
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

/** A node may answer a read from its own state, as under a lease, if that lacks nothing that somebody was told of before the read began. */
export const readIsFresh: Guard<{ readonly upto: number; readonly told: number }> = {
  'read-is-fresh': {
    formula:
      'the state that is read has every slot of which a client was told before the read began',
    holds: ({ upto, told }) => upto >= told,
    numbers: ({ upto, told }) => `the state after slot ${upto}; a client was told of slot ${told}`,
  },
};

export interface ConfigureContext {
  /** What a node says when it adopts a configuration. */
  readonly said: Configuration;
  /** What was said of the same epoch first. */
  readonly first: Configuration | undefined;
  /** What is known of other epochs. */
  readonly others: readonly Configuration[];
  /** A slot that it governs and that was used already, without it; undefined if there is none. */
  readonly used: number | undefined;
}

const sameSets = (one: readonly AcceptorSet[], other: readonly AcceptorSet[]): boolean =>
  one.length === other.length && one.every((set) => other.includes(set));

/** They say the same: which acceptors, which quorums, from which slot on. */
export const sameConfiguration = (one: Configuration, other: Configuration): boolean =>
  one.from === other.from &&
  one.members === other.members &&
  (one.quorums === other.quorums ||
    (sameSets(one.quorums.phase1, other.quorums.phase1) &&
      sameSets(one.quorums.phase2, other.quorums.phase2)));

const showConfiguration = (
  { epoch, from, members, quorums }: Configuration,
  names: Names,
): string =>
  `epoch ${epoch}: {${membersOf(members).map(names.acceptor).join(', ')}}, ${quorums.name}, from slot ${from}`;

/** Nodes that go by different configurations in a slot may go by quorums that do not meet. */
export const configurationOfSlot: Guard<ConfigureContext> = {
  'same-everywhere': {
    formula: 'whatever was said of the epoch before: the same members, quorums and first slot',
    holds: ({ said, first }) => first === undefined || sameConfiguration(said, first),
    numbers: ({ said, first }, names) =>
      `${showConfiguration(said, names)}; said before: ${first === undefined ? 'nothing' : showConfiguration(first, names)}`,
  },
  'epochs-in-order': {
    formula: 'a lower epoch begins in no later slot, a higher one in no earlier slot',
    holds: ({ said, others }) =>
      others.every(({ epoch, from }) =>
        epoch < said.epoch ? from <= said.from : epoch === said.epoch || from >= said.from,
      ),
    numbers: ({ said, others }) =>
      [said, ...others]
        .sort((one, other) => one.epoch - other.epoch)
        .map(({ epoch, from }) => `epoch ${epoch} from slot ${from}`)
        .join(', '),
  },
  'known-before-use': {
    formula:
      'no slot from the first on was used without it: nothing proposed, voted for, or decided there before anybody had adopted it, nothing proposed there by this node before it did',
    holds: ({ used }) => used === undefined,
    numbers: ({ said, used }) =>
      `in force from slot ${said.from}; slot ${used ?? '?'} was used before`,
  },
};
