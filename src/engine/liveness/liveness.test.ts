import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { referenceAcceptor } from '../../../model/acceptor.js';
import type { Duel, DuelState, Surroundings } from '../../../model/duel.js';
import { duelSteps, initialDuel, renamed, renumbered, withoutDead } from '../../../model/duel.js';
import { referenceLeader } from '../../../model/leader.js';
import { chosenValues } from '../../../model/learner.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { flexible, majorities } from '../../../model/quorum.js';
import { saidIn, synod } from '../../../model/synod.js';
import { Alone } from './duel-alone.js';
import { duelGraph, firstHopeless } from './duel-graph.js';
import { replay } from './duel-replay.js';
import { notForDuels } from './duel-rules.js';
import { explore } from '../engine.js';
import { components, lassoOf } from './lasso.js';
import { liveness } from './liveness.js';

const HIGHER = { again: true, above: 'all' } as const;
const duelOf = (acceptors: number, leaders: number, parts: Partial<Duel> = {}): Duel => ({
  leaders,
  values: 2,
  quorums: majorities(acceptors),
  machine: referenceAcceptor,
  leader: referenceLeader,
  retry: HIGHER,
  ...parts,
});
const machineOf = (id: string): AcceptorMachine<AcceptorState> =>
  mutantNamed(id)!.machine!(0, 3) as AcceptorMachine<AcceptorState>;
const ANYTHING = { leaders: [0, 1], alive: 0b111, patient: false, crashes: true };
const FAIR = { leaders: [0, 1], alive: 0b111, patient: true, crashes: false };

/** A state after some steps. */
function after(duel: Duel, around: Surroundings, choices: readonly number[]): DuelState {
  return choices.reduce((state, choice) => {
    const steps = duelSteps(duel, state, around);
    return steps.length === 0 ? state : steps[choice % steps.length]!.next;
  }, initialDuel(duel));
}

describe('ballots up to their order', () => {
  const runs = fc.array(fc.nat(1000), { maxLength: 40 });

  it('make no difference: the same steps lead to the same states, whatever numbers ballots have (A=3, two leaders, reference and mutants)', () => {
    const machines = [
      referenceAcceptor,
      ...['A1', 'A5', 'A23', 'A24', 'H1', 'H4', 'D1'].map(machineOf),
    ];
    fc.assert(
      fc.property(
        fc.constantFrom(...machines),
        runs,
        fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 30, maxLength: 30 }),
        (machine, choices, gaps) => {
          const duel = duelOf(3, 2, { machine });
          const state = after(duel, ANYTHING, choices);
          const spread = renamed(state, (ballot) =>
            gaps.slice(0, ballot).reduce((sum, gap) => sum + gap, 0),
          );
          const [plain, wide] = [
            duelSteps(duel, state, ANYTHING),
            duelSteps(duel, spread, ANYTHING),
          ];
          expect(wide.map(({ next }) => next)).toEqual(plain.map(({ next }) => next));
          expect(wide.map(({ action: { kind } }) => kind)).toEqual(
            plain.map(({ action: { kind } }) => kind),
          );
        },
      ),
      { numRuns: 300 },
    );
  });

  it('are numbered 1, 2, ... without gaps, and once', () => {
    fc.assert(
      fc.property(runs, (choices) => {
        const state = after(duelOf(3, 2), ANYTHING, choices);
        expect(renumbered(state)).toEqual(state);
      }),
      { numRuns: 100 },
    );
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'campaigns that are over change nothing: a decision is possible with them exactly if it is without them (A=2)',
    () => {
      const duel = duelOf(2, 2);
      const around = { leaders: [0, 1], alive: 0b11, patient: false, crashes: false };
      const whole = duelGraph(duel, around, false);
      const merged = duelGraph(duel, around, true);
      expect(firstHopeless(whole)).toBe(firstHopeless(merged));
      expect(merged.states.length).toBeLessThan(whole.states.length / 2);
      for (const state of whole.states.filter(({ decided }) => !decided).slice(0, 500)) {
        const kinds = (of: DuelState): number =>
          duelSteps(duel, of, around).filter(({ action: { kind } }) => kind === 'accept').length;
        expect(kinds(withoutDead(duel, state))).toBeLessThanOrEqual(kinds(state));
      }
    },
  );
});

describe('liveness (ballots without end)', () => {
  it.runIf(process.env.PAXCHECK_SLOW)(
    'of the reference: a decision stays possible, a leader alone decides, two may compete for ever (A=3)',
    () => {
      const found = liveness(duelOf(3, 2));
      expect([found.hopeless, found.stuck, found.neededAtFirst]).toEqual([null, null, 2]);
      // Accepted by one, and the other of the quorum has promised: its vote decides. A leader must have proposed, so there is no shorter way.
      expect([found.fewest!.alive, found.fewest!.steps.length]).toEqual([0b010, 5]);
      expect([
        found.endless!.leaders,
        found.endless!.lasso.stem.length,
        found.endless!.lasso.cycle.length,
      ]).toEqual([2, 5, 16]);
    },
  );

  it('of the reference, where both acceptors are needed (A=2)', () => {
    const found = liveness(duelOf(2, 2));
    expect([found.hopeless, found.stuck, found.neededAtFirst, found.endless!.leaders]).toEqual([
      null,
      null,
      2,
      2,
    ]);
    // In a round each of two leaders opens a ballot, gets two promises, proposes, and is refused twice.
    expect(found.endless!.lasso.cycle.length).toBe(2 * (1 + 2 + 1 + 2));
  });

  const STUCK = [['A23', 'accept uses > where >= is meant', 2, 1]] as const;
  const SLOWLY = [['A24', 'refuses any second value', 3, 2]] as const;
  it.each(process.env.PAXCHECK_SLOW === 'all' ? [...STUCK, ...SLOWLY] : STUCK)(
    'of %s (%s, A=%i, %i leaders), which no invariant of safety catches: stuck',
    (id, _, acceptors, leaders) => {
      const found = liveness(duelOf(acceptors, leaders, { machine: machineOf(id) }));
      expect(found.stuck).not.toBeNull();
      const properties = explore(synodWith(mutantNamed(id)!, 3, 2, 2)).properties.filter(
        ({ name }) => name !== 'FreshBallotDecides' && name !== 'CanChoose',
      );
      expect(properties.every(({ holds }) => holds)).toBe(true);
    },
  );

  it.each([
    ['never', { again: false, above: 'all' }],
    ['own', { again: true, above: 'own' }],
  ] as const)('of leaders that retry %s: stuck, though a decision stays possible', (_, retry) => {
    const found = liveness(duelOf(2, 2, { retry }));
    expect(found.hopeless).toBeNull();
    expect(found.stuck).toMatchObject({ outcome: 'never' });
  });

  it('of quorums of all: every acceptor is needed from the start (A=3, 3 and 1)', () => {
    expect(liveness(duelOf(3, 1, { quorums: flexible(3, 3, 1) })).neededAtFirst).toBe(3);
  });

  it('one leader alone cannot go on for ever (A=3)', () => {
    expect(liveness(duelOf(3, 1)).endless).toBeNull();
  });
});

describe('a leader left alone', () => {
  it('may decide, or not, where a step may lead round: what can still decide is not said never to (votes only for x, A=1)', () => {
    // Votes for one of two values only; a leader without a report proposes its own, which is refused, and comes round: leader 1 never decides, leader 0 does.
    const picky: AcceptorMachine<AcceptorState> = {
      ...referenceAcceptor,
      accept: (state, ballot, value) =>
        value === 0 ? referenceAcceptor.accept(state, ballot, value) : { state, replies: [] },
    };
    const alone = new Alone(duelOf(1, 2, { machine: picky, quorums: majorities(1) }));
    const start = initialDuel(duelOf(1, 2));
    expect([alone.outcome(start, 0, 1), alone.outcome(start, 1, 1)]).toEqual(['always', 'never']);
  });

  it('decides sometimes where it may choose (proposes either value, A=1)', () => {
    const picky: AcceptorMachine<AcceptorState> = {
      ...referenceAcceptor,
      accept: (state, ballot, value) =>
        value === 1 ? referenceAcceptor.accept(state, ballot, value) : { state, replies: [] },
    };
    // Its own value is not allowed, any other is.
    const leader = {
      ...referenceLeader,
      mayAccept: {
        ...referenceLeader.mayAccept,
        other: {
          formula: 'v is not its own',
          holds: ({ value }: { value: number }) => value !== 0,
          numbers: () => '',
        },
      },
    };
    const alone = new Alone({
      ...duelOf(1, 1, { machine: picky, quorums: majorities(1), leader }),
      values: 3,
    });
    expect(alone.outcome(initialDuel(duelOf(1, 1)), 0, 1)).toBe('sometimes');
  });
});

describe('the run that never ends', () => {
  it.runIf(process.env.PAXCHECK_SLOW).each([
    ['the reference', referenceAcceptor, 2],
    ['A23', machineOf('A23'), 1],
  ] as const)(
    'replays in the model for 100 rounds without a decision, in ever higher ballots (%s, A=3)',
    (_, machine, leaders) => {
      const duel = duelOf(3, 2, { machine });
      const graph = duelGraph(duel, { ...FAIR, leaders: [0, 1].slice(0, leaders) }, false);
      const lasso = lassoOf(graph)!;
      const { protocol, actions, clusters } = replay(duel, graph, lasso, 100);
      expect(actions).toHaveLength(lasso.stem.length + 100 * lasso.cycle.length);
      expect(
        clusters.filter((cluster) => chosenValues(saidIn(protocol, cluster)).length > 0),
      ).toEqual([]);
      const opened = actions.flatMap((action) =>
        action.kind === 'prepare' ? [action.ballot] : [],
      );
      expect(opened).toEqual([...opened].sort((one, other) => one - other));
      expect(new Set(opened).size).toBeGreaterThanOrEqual(100);
    },
  );
});

describe('rules that only compare ballots', () => {
  it('are those of the reference, and not those that know a ballot by its number or remember more', () => {
    expect(notForDuels(synod(3, 1, 2))).toBeUndefined();
    const refused = MUTANTS.filter(
      ({ role }) => role === 'acceptor' || role === 'durability' || role === 'leader',
    )
      .filter((mutant) => notForDuels(synodWith(mutant, 3, 1, 2)) !== undefined)
      .map(({ id }) => id);
    expect(refused.sort()).toEqual([
      'A19',
      'A20',
      'A21',
      'A8',
      'D4',
      'D6',
      'D7',
      'P11',
      'P14',
      'P6',
    ]);
  });
});

describe('strongly connected components', () => {
  it('are the sets of nodes that reach each other (brute force, up to 8 nodes)', () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(7), fc.nat(7)), { maxLength: 20 }), (pairs) => {
        const next = (node: number): number[] =>
          pairs.flatMap(([from, to]) => (from === node ? [to] : []));
        const reaches = (from: number): Set<number> => {
          const seen = new Set([from]);
          for (const node of seen) for (const to of next(node)) seen.add(to);
          return seen;
        };
        const found = components(8, next);
        for (let one = 0; one < 8; one++)
          for (let other = 0; other < 8; other++)
            expect(found[one] === found[other]).toBe(
              reaches(one).has(other) && reaches(other).has(one),
            );
      }),
      { numRuns: 200 },
    );
  });
});
