/**
 * Enumerates an acceptor's input sequences by the W-method (Chow, 1978): reach each state of the
 * reference acceptor, give it further inputs, and then probe which state it is in.
 */

import { type AcceptorMachine, referenceAcceptor } from '../../../model/acceptor.js';
import { logAcceptor } from '../../../model/log.js';
import { range } from '../../../model/util/lists.js';
import { LITERAL_BALLOTS as notation } from '../table/notation.js';
import { distinctBy, valueIndex } from '../table/role.js';
import {
  type AcceptorInput,
  type CaseGroup,
  type Input,
  type SlotVote,
  RESTART,
} from '../table/steps.js';
import {
  type Sequence,
  canFollow,
  hasDecisionGap,
  highestBallotIn,
  proposalsIn,
} from './acceptor-histories.js';

export const VALUES = ['x', 'y'] as const;

export interface Bounds {
  /** The inputs use the ballots from 1 to this one. The last probe uses the next ballot. */
  readonly ballots: number;
  /** The number of slots. Absent for single-decree Paxos. */
  readonly slots?: number;
  /**
   * Whether a ballot can propose either value. Otherwise, the value alternates from ballot to ballot
   * and from slot to slot, which keeps the table of promises small.
   */
  readonly hasFreeValues?: boolean;
}

export const alternatingValue = (ballot: number, slot = 1): string =>
  VALUES[(ballot + slot) % VALUES.length]!;

export const voteIn = (slot: number | undefined, ballot: number, value: string): SlotVote => ({
  ...(slot !== undefined && { slot }),
  ballot,
  value,
});

const slotsOf = ({ slots }: Bounds): (number | undefined)[] =>
  slots === undefined ? [undefined] : range(1, slots);

const acceptsOf = (bounds: Bounds, ballot: number, slot: number | undefined): AcceptorInput[] =>
  (bounds.hasFreeValues ? VALUES : [alternatingValue(ballot, slot)]).map((value) => ({
    kind: 'accept',
    vote: voteIn(slot, ballot, value),
  }));

/** Returns every prepare and accept within the bounds. */
export const requestsOf = (bounds: Bounds): AcceptorInput[] =>
  range(1, bounds.ballots).flatMap((ballot) => [
    { kind: 'prepare', ballot } as const,
    ...slotsOf(bounds).flatMap((slot) => acceptsOf(bounds, ballot, slot)),
  ]);

export const requestsAndRestart = (bounds: Bounds): Input[] => [...requestsOf(bounds), RESTART];

export const heldRequestsOf = (bounds: Bounds): Input[] =>
  requestsOf(bounds).map((request) => ({ ...request, hold: true }));

/** Runs the requests on the model's acceptor, and returns its final state and all its votes. */
function runReference({ slots }: Bounds, inputs: Sequence): { state: unknown; votes: SlotVote[] } {
  const machine: AcceptorMachine =
    slots === undefined ? referenceAcceptor : logAcceptor({ slots, values: slots * VALUES.length });
  const votes: SlotVote[] = [];
  let state = machine.initial;
  for (const input of inputs) {
    if (input.kind === 'prepare') state = machine.prepare(state, input.ballot).state;
    if (input.kind !== 'accept') continue;
    const { slot = 1, ballot, value } = input.vote;
    const step = machine.accept(state, ballot, (slot - 1) * VALUES.length + valueIndex(value));
    if (step.replies.some(({ kind }) => kind === 'accepted')) votes.push(input.vote);
    state = step.state;
  }
  return { state, votes };
}

/** Extends each sequence by one input from each list in turn, in every way that a cluster can. */
export const extend = (sequences: readonly Sequence[], ...steps: Sequence[]): Sequence[] =>
  steps.reduce<Sequence[]>(
    (prefixes, inputs) =>
      prefixes.flatMap((prefix) =>
        inputs.filter((input) => canFollow(prefix, input)).map((input) => [...prefix, input]),
      ),
    [...sequences],
  );

/** Returns the sequences, and their extensions by up to `length` of the inputs. */
export const extendUpTo = (
  sequences: readonly Sequence[],
  inputs: Sequence,
  length: number,
): Sequence[] =>
  range(0, length).flatMap((count) => extend(sequences, ...range(1, count).map(() => inputs)));

/** Returns a shortest sequence to each state of the reference acceptor, by breadth-first search. */
export function stateCover(bounds: Bounds): Sequence[] {
  const keyOf = (inputs: Sequence): string => JSON.stringify(runReference(bounds, inputs).state);
  const sequenceByState = new Map<string, Sequence>([[keyOf([]), []]]);
  // Iteration over a Map also visits the entries that are added meanwhile.
  for (const sequence of sequenceByState.values())
    for (const successor of extend([sequence], requestsOf(bounds)))
      if (!sequenceByState.has(keyOf(successor))) sequenceByState.set(keyOf(successor), successor);
  return [...sequenceByState.values()];
}

/** Returns the state cover, and its extensions by up to `length` requests or restarts. */
export const transitionCover = (bounds: Bounds, length = 1): Sequence[] =>
  extendUpTo(stateCover(bounds), requestsAndRestart(bounds), length);

/**
 * Appends the probes. Accepts in overtaken ballots reveal a forgotten promise, and a prepare in a new
 * ballot reveals a forgotten or overwritten vote. No probe repeats a vote, because the repetition
 * would restore a forgotten one.
 */
function withProbes(bounds: Bounds, inputs: Sequence): Sequence {
  const { votes } = runReference(bounds, inputs);
  const staleBallots = range(1, Math.min(highestBallotIn(inputs) - 1, bounds.ballots)).reverse();
  const staleAccepts = staleBallots.flatMap((ballot) =>
    slotsOf(bounds)
      .filter((slot) => !votes.some((vote) => vote.slot === slot && vote.ballot === ballot))
      .flatMap((slot) =>
        acceptsOf(bounds, ballot, slot)
          .filter((accept) => canFollow(inputs, accept))
          .slice(-1),
      ),
  );
  const lastPrepare: Input = { kind: 'prepare', ballot: bounds.ballots + 1 };
  return [...inputs, ...staleAccepts, ...(canFollow(inputs, lastPrepare) ? [lastPrepare] : [])];
}

/**
 * Drops the accepts that repeat a known decision. Some acceptors acknowledge them without checking or
 * storing anything, which breaks the rules but cannot violate agreement.
 */
const withoutHarmlessAccepts = (inputs: Sequence): Sequence =>
  inputs.filter(
    (input, index) =>
      input.kind !== 'accept' ||
      !inputs
        .slice(0, index)
        .some(
          (earlier) =>
            earlier.kind === 'decided' &&
            earlier.slot === input.vote.slot &&
            earlier.value === input.vote.value,
        ),
  );

/** Turns sequences into cases. Of two that differ only by swapping the values, it keeps one. */
export const probed = (bounds: Bounds, sequences: readonly Sequence[]): Sequence[] =>
  sequences
    .filter((inputs) => !bounds.hasFreeValues || proposalsIn(inputs)[0]?.value !== VALUES[1])
    .map((inputs) => withoutHarmlessAccepts(withProbes(bounds, inputs)));

export interface SequenceGroup extends CaseGroup {
  readonly cases: readonly Sequence[];
}

/** Keeps each case only in its first group, and sets apart the cases that need `decided-gaps`. */
export function toCaseGroups(groups: readonly SequenceGroup[]): CaseGroup[] {
  const entries = distinctBy(
    groups.flatMap((group) => group.cases.map((inputs) => ({ group, inputs }))),
    ({ inputs }) => inputs.map((input) => notation.inputName(input)).join(' '),
  );
  return groups.flatMap((group): CaseGroup[] => {
    const cases = entries.filter((entry) => entry.group === group).map(({ inputs }) => inputs);
    return [
      { ...group, cases: cases.filter((inputs) => !hasDecisionGap(inputs)) },
      { ...group, requires: ['decided-gaps'], cases: cases.filter(hasDecisionGap) },
    ];
  });
}
