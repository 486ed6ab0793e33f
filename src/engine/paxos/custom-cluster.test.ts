import { describe, expect, it } from 'vitest';
import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../../model/acceptor.js';
import { type Leader, type ProposalContext, referenceLeader } from '../../../model/leader.js';
import { type Learner, distinct, referenceLearner } from '../../../model/learner.js';
import { log, logAcceptor } from '../../../model/log.js';
import { propertiesOf, propertyNamed } from '../../../model/properties/invariants.js';
import type {
  Property,
  StateInvariant,
  StepInvariant,
} from '../../../model/properties/properties.js';
import { majorities } from '../../../model/quorum.js';
import { type Synod, messageHistoryOf, synod } from '../../../model/synod.js';
import { explore as exploreReference } from '../reference-explorer.js';
import { walk } from '../testing/walk.js';
import { SYMMETRIC_LEARNERS, exploreCustomCluster } from './custom-cluster.js';
import { createSymmetryCheck } from './custom/property-symmetry.js';
import type { ExploreOptions } from './engine.js';

const description = { formula: '', sentence: '', source: '', because: () => '' };
const stateInvariant = (holds: StateInvariant['holds'], name = 'Mine'): StateInvariant => ({
  ...description,
  name,
  kind: 'state',
  holds,
});
const stepInvariant = (holds: StepInvariant['holds']): StepInvariant => ({
  ...description,
  name: 'Mine',
  kind: 'step',
  holds,
});
const agreement = propertyNamed('Agreement')!;

/** Expects the counterexample length and, without symmetry, the count of the reference search. */
function expectReferenceResult(
  protocol: Synod,
  property: Property,
  outcome: 'holds' | 'is violated',
  options: ExploreOptions = {},
): void {
  const expected = exploreReference(protocol, [property]);
  expect(expected.shortestLengths.has(property.name)).toBe(outcome === 'is violated');
  const result = exploreCustomCluster(protocol, {
    properties: [property],
    exhaust: true,
    ...options,
  });
  const { holds, run } = result.properties.find(({ name }) => name === property.name)!;
  expect([holds, run?.transitions.length]).toEqual([
    outcome === 'holds',
    expected.shortestLengths.get(property.name),
  ]);
  if (!result.merged.acceptors && !result.merged.values)
    expect(result.distinct).toBe(expected.distinct);
  if (run === undefined) return;
  const states = [run.start, ...run.transitions.map(({ next }) => next)];
  expect(
    property.kind === 'step'
      ? property.holds(states.at(-2)!, run.transitions.at(-1)!)
      : property.holds(protocol, states.at(-1)!),
  ).toBe(false);
}

const oneValue = referenceLeader.mayAccept['one-value-per-ballot']!;
const leaderWith = (name: string, holds: (context: ProposalContext) => boolean): Leader => ({
  ...referenceLeader,
  mayAccept: { ...referenceLeader.mayAccept, [name]: { ...oneValue, holds } },
});
const withAcceptor = (machine: AcceptorMachine): Synod =>
  synod(2, 2, 2, { machines: [machine, machine] });

describe('a custom leader', () => {
  it.each([1, 2])('may relax a rule under its own name in ballot %i (A=1 B=2 V=2)', (ballot) => {
    const leader = leaderWith(
      'one-value-per-ballot',
      (context) => context.ballot === ballot || oneValue.holds(context),
    );
    expectReferenceResult(synod(1, 2, 2, { leader }), agreement, 'is violated');
  });

  it('may catch exceptions while it reads the promises (A=2 B=1 V=2)', () => {
    const leader = leaderWith('one-value-per-ballot', (context) => {
      try {
        return context.heard.length > 0;
      } catch {
        return false;
      }
    });
    expectReferenceResult(synod(2, 1, 2, { leader }), agreement, 'is violated');
  });

  it.each([
    ['in slot order', 'holds', (slot: number, count: number) => slot <= count],
    ['only once', 'is violated', (_slot: number, count: number) => count === 0],
  ] as const)('may propose %s in a replicated log (A=1 B=1 S=2 V=1)', (_, outcome, mayPropose) => {
    const leader = leaderWith('mine', ({ log: all }) =>
      mayPropose(all!.slot, all!.proposed.length),
    );
    const protocol = log(1, 1, 2, 1, { leader });
    expectReferenceResult(protocol, propertyNamed('FreshBallotDecides')!, outcome);
  });
});

describe('a custom step invariant', () => {
  const invariants: Record<string, StepInvariant['holds']> = {
    'one acceptor': (_, { action }) => action.kind !== 'vote' || action.acceptor !== 1,
    'one ballot': (_, { action }) => !('ballot' in action) || action.ballot !== 2,
    'another acceptor': ({ acceptors }, { action }) =>
      action.kind !== 'vote' || action.acceptor !== 0 || acceptors[1]!.history.votes.length === 0,
    'the next state': (_, { next }) => next.accepts.length < 2,
    'a step that changes nothing': (_, { action }) => action.kind !== 'crash',
  };

  it.each(Object.entries(invariants))(
    'may be about %s (A=2 B=2 V=2)',
    { tags: 'long' },
    (_, holds) => {
      const property = stepInvariant(holds);
      expectReferenceResult(synod(2, 2, 2), property, 'is violated');
      const { properties } = walk(synod(2, 2, 2), {
        runs: 50,
        depth: 20,
        seed: 1,
        properties: [property],
      });
      expect(properties.at(-1)).toMatchObject({ name: 'Mine', holds: false });
    },
  );

  it('does not hide a later violation of Agreement (A=2 B=2 V=2)', () => {
    const forgetful = { ...referenceAcceptor, restart: () => referenceAcceptor.initial };
    const properties = [stepInvariant(() => false)];
    expect(exploreCustomCluster(withAcceptor(forgetful), { properties }).verdict).toBe('unsafe');
  });
});

describe('a custom state invariant', () => {
  it.each(['NoLostUpdate', 'ReadIsChosen', 'MadeFromProposal', 'SetIsKept'])(
    "may have the name of another protocol's property %s (A=2 B=1 V=2)",
    (name) => {
      const protocol = synod(2, 1, 2);
      expectReferenceResult(
        protocol,
        stateInvariant(() => false, name),
        'is violated',
      );
      expectReferenceResult(
        protocol,
        stateInvariant(() => true, name),
        'holds',
      );
    },
  );

  it('is refused if it is asynchronous (A=2 B=1 V=2)', () => {
    const properties = [stateInvariant(() => Promise.resolve(false) as unknown as boolean)];
    expect(() => exploreCustomCluster(synod(2, 1, 2), { properties })).toThrow(
      'returned a promise',
    );
  });

  it.each([undefined, 1, 'error'])('is refused if it returns %s (A=2 B=1 V=2)', (answer) => {
    const properties = [stateInvariant(() => answer as unknown as boolean)];
    expect(() => exploreCustomCluster(synod(2, 1, 2), { properties })).toThrow(
      'instead of true or false',
    );
  });
});

describe('a declared symmetry', () => {
  it.each([0, 1])(
    'of a property is not trusted for acceptor or value %i (A=2 B=1 V=2)',
    (index) => {
      const properties = [
        stateInvariant((_, { accepts }) => accepts.every(({ value }) => value !== index)),
        stateInvariant(
          (_, { acceptors }) =>
            acceptors[index]!.history.votes.length <= acceptors[1 - index]!.history.votes.length,
        ),
        stepInvariant((_, { action }) => action.kind !== 'vote' || action.value !== index),
      ];
      for (const property of properties)
        expectReferenceResult(synod(2, 1, 2), { ...property, symmetric: true }, 'is violated');
    },
  );

  it('of a property is used if it is true (A=3 B=1 V=2)', () => {
    const properties = [{ ...agreement, name: 'Mine', symmetric: true }];
    expect(exploreCustomCluster(synod(3, 1, 2), { properties })).toMatchObject({
      verdict: 'conforms',
      merged: { acceptors: true, values: true },
    });
  });

  it.each([0b01, 0b10])(
    'of quorums is not trusted for phase 2 quorum %i (A=2 B=2 V=2)',
    { tags: 'long' },
    (set) => {
      const quorums = { ...majorities(2), phase1: [0b01, 0b10], phase2: [set] };
      expectReferenceResult(synod(2, 2, 2, { quorums }), agreement, 'is violated');
    },
  );
});

describe('a learner', () => {
  it.each([0, 1])('may distinguish acceptor or value %i (A=2 B=1 V=2)', (index) => {
    const learners: Learner[] = [
      ({ histories }) =>
        histories[index]!.votes.length > histories[1 - index]!.votes.length ? [0, 1] : [],
      (messages) => distinct([...referenceLearner(messages), index]),
    ];
    for (const learner of learners)
      expectReferenceResult(synod(2, 1, 2, { learner }), agreement, 'is violated');
  });

  it('is symmetric if it is listed as such (A=2 B=2 V=2)', { tags: 'long' }, () => {
    const protocol = synod(2, 2, 2, {
      leader: leaderWith('accept-takes-highest-vote', () => true),
    });
    for (const learner of SYMMETRIC_LEARNERS) {
      const property = stateInvariant(
        (_, cluster) => learner(messageHistoryOf(protocol, cluster)).length === 1,
      );
      const assertSymmetric = createSymmetryCheck(
        protocol,
        { acceptors: true, values: true },
        property,
      );
      const everyState = stateInvariant((_, cluster) => {
        assertSymmetric(cluster, property.holds(protocol, cluster));
        return true;
      });
      expect(
        exploreCustomCluster(protocol, { properties: [everyState], exhaust: true }).complete,
      ).toBe(true);
    }
  });
});

describe('a custom acceptor', () => {
  /** Returns an acceptor that passes its state through `change` after voting in ballot 2. */
  const changingLate = (
    change: (next: AcceptorState, previous: AcceptorState) => object,
  ): AcceptorMachine<AcceptorState> => ({
    ...referenceAcceptor,
    accept(state, ballot, value) {
      const step = referenceAcceptor.accept(state, ballot, value);
      return ballot === 2 ? { ...step, state: change(step.state, state) as AcceptorState } : step;
    },
  });
  let callCount = 0;

  it.each([
    ['Set in state.extra', changingLate((next) => ({ ...next, extra: new Set() }))],
    ['Map in state.extra', changingLate((next) => ({ ...next, extra: new Map() }))],
    ['NaN in state.extra', changingLate((next) => ({ ...next, extra: NaN }))],
    ['Date in state.extra', changingLate((next) => ({ ...next, extra: new Date(0) }))],
    ['modified that state', changingLate((next, previous) => Object.assign(previous, next))],
    ['and then', changingLate((next) => ({ ...next, extra: callCount++ % 2 }))],
  ])('is refused with "%s" (A=2 B=2 V=2)', (message, machine) => {
    expect(() => exploreCustomCluster(withAcceptor(machine), {})).toThrow(message);
  });

  it('is refused if its promises differ only in unknown fields (A=2 B=2 V=2)', () => {
    const machine: AcceptorMachine<AcceptorState> = {
      ...referenceAcceptor,
      prepare(state, ballot) {
        const step = referenceAcceptor.prepare(state, ballot);
        return {
          ...step,
          replies: step.replies.map((reply) => ({ ...reply, was: state.promised })),
        };
      },
    };
    expect(() => exploreCustomCluster(withAcceptor(machine), {})).toThrow('cannot tell apart');
  });

  it('may order the keys of its state in any way (A=2 B=2 V=2)', () => {
    const machine = {
      ...referenceAcceptor,
      restart: ({ promised, vote }: AcceptorState) => ({ vote, promised }),
    };
    expect(exploreCustomCluster(withAcceptor(machine), { symmetry: 'none' }).distinct).toBe(
      exploreReference(synod(2, 2, 2), []).distinct,
    );
  });

  it('may vote in only one slot of a replicated log (A=1 B=1 S=2 V=1)', () => {
    const base = logAcceptor({ slots: 2, values: 2 });
    const machine: typeof base = {
      ...base,
      accept: (state, ballot, value) =>
        state.votes.some((vote) => vote !== null)
          ? { state, replies: [] }
          : base.accept(state, ballot, value),
    };
    const protocol = log(1, 1, 2, 1, { machines: [machine] });
    expectReferenceResult(protocol, propertyNamed('FreshBallotDecides')!, 'is violated');
  });

  it.each([0, 1])('may forget its votes on learning value %i (A=1 B=2 S=1 V=2)', (forgotten) => {
    const base = logAcceptor({ slots: 1, values: 2 });
    const machine: typeof base = {
      ...base,
      learn: (state, value) => (value === forgotten ? { ...state, votes: [null] } : state),
    };
    const protocol = log(1, 2, 1, 2, { machines: [machine] });
    const slotAgreement = propertiesOf(protocol).find(({ name }) => name === 'Agreement')!;
    expectReferenceResult(protocol, slotAgreement, 'is violated');
  });
});

it('uses fast quorums even if the profile does not say so (A=2 B=1 V=3)', () => {
  const quorums = { ...majorities(2), fast: { ballots: [1], sets: [0b01, 0b10] } };
  expectReferenceResult(synod(2, 1, 3, { quorums }), agreement, 'is violated');
});
