import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { EMPTY_HISTORY, maxBal } from '../../../model/history.js';
import { majorities } from '../../../model/quorum.js';
import { asConsensus, asVoting, votingOf } from '../../../model/refinement/refinement.js';
import type { Cluster } from '../../../model/synod.js';
import { initialCluster, successors, synod } from '../../../model/synod.js';
import type { Voting, VotingState } from '../../../model/refinement/voting.js';
import { initialVoting, votingSuccessors } from '../../../model/refinement/voting.js';
import { assignments, holds } from '../formula/ground.js';
import { refinesVoting, votingWith } from './levels.js';
import { obligationsOf, smtOf } from '../obligations.js';
import { ONE_KIND } from '../formula/smt.js';
import type { Solver } from '../formula/solver.js';
import { atomsOf, isPossible, keyOfTruth, scopeOf, truthAfter, truthOf } from './structure.js';
import { systemNamed } from './variants.js';
import { z3Solver } from '../formula/z3-node.js';

const SLOW = process.env.PAXCHECK_SLOW === '1';

function reachable<T>(first: T, next: (state: T) => readonly T[]): T[] {
  const states = new Map([[JSON.stringify(first), first]]);
  for (const state of states.values())
    for (const one of next(state))
      states.set(JSON.stringify(one), states.get(JSON.stringify(one)) ?? one);
  return [...states.values()];
}

/** A cluster whose acceptors have said what is true of them in Voting. */
const clusterOf = ({ votes, maxBal: ballots }: VotingState): Cluster => ({
  prepares: [],
  accepts: [],
  acceptors: votes.map((cast, a) => ({
    state: null,
    history: {
      ...EMPTY_HISTORY,
      promises: ballots[a] === 0 ? [] : [{ kind: 'promise', ballot: ballots[a]!, vote: null }],
      votes: cast,
    },
  })),
});

describe('Voting as formulas', () => {
  test.each([
    [2, 2, 2],
    ...(SLOW
      ? [
          [3, 2, 2],
          [2, 3, 2],
        ]
      : []),
  ] as [number, number, number][])(
    'allows exactly the steps of the model, and keeps its clauses (A=%i B=%i V=%i)',
    (acceptors, ballots, values) => {
      const voting: Voting = { ballots, values, quorums: majorities(acceptors) };
      const protocol = synod(acceptors, ballots, values);
      const system = votingWith('majority');
      const scope = scopeOf(protocol);
      const keyOf = (state: VotingState): string =>
        keyOfTruth(system, scope, truthOf(system, protocol, clusterOf(state)));
      for (const state of reachable(initialVoting(voting), (from) =>
        votingSuccessors(voting, from).map(({ next }) => next),
      )) {
        const truth = truthOf(system, protocol, clusterOf(state));
        for (const { name, formula } of [...system.clauses, ...system.goals])
          expect(holds(formula, scope, truth), name).toBe(true);
        const formulas = system.moves.flatMap((move) =>
          [...assignments(scope, move.parameters)]
            .filter((given) => isPossible(move, scope, truth, given))
            .map(
              (given) =>
                `${move.name} ${keyOfTruth(system, scope, truthAfter(system, move, scope, truth, given))}`,
            ),
        );
        const model = votingSuccessors(voting, state).map(
          ({ action, next }) => `${action.kind} ${keyOf(next)}`,
        );
        expect(new Set(formulas)).toEqual(new Set(model));
      }
    },
  );
});

describe('Synod, seen from Voting', () => {
  const protocol = synod(2, 2, 2);
  const system = systemNamed(undefined, 'majority');
  const { as, upper, witness } = refinesVoting('majority');
  const states = reachable(initialCluster(protocol), (from) =>
    successors(protocol, from).map(({ next }) => next),
  );
  const scope = scopeOf(protocol);

  test('is what the model says that it is, in all states (A=2 B=2 V=2)', () => {
    expect(states).toHaveLength(145);
    for (const state of states) {
      const truth = truthOf(system, protocol, state);
      const seen = truthOf(upper, protocol, clusterOf(asVoting(state)));
      for (const { relation, args } of atomsOf(upper, scope)) {
        const terms = args.map((_, index) => ({
          name: `x${index}`,
          sort: upper.relations[relation]!.sorts[index]!,
        }));
        expect(
          holds(
            as[relation]!(...terms),
            scope,
            truth,
            Object.fromEntries(args.map((arg, index) => [`x${index}`, arg])),
          ),
          relation,
        ).toBe(seen(relation, args));
      }
      expect(state.acceptors.map(({ history }) => maxBal(history))).toEqual(asVoting(state).maxBal);
      const { isChosen } = upper.refines!.as;
      const chosen = [0, 1].filter((value) =>
        holds(isChosen!({ name: 'x', sort: 'value' }), scope, truth, { x: value }),
      );
      expect(chosen).toEqual(asConsensus(votingOf(protocol), asVoting(state)).chosen);
    }
  });

  test('some quorum has shown every proposal safe, in all states (A=2 B=2 V=2)', () => {
    for (const state of states) {
      const truth = truthOf(system, protocol, state);
      const shown = [...assignments(scope, witness!.parameters)].filter((given) =>
        holds(witness!.formula, scope, truth, given),
      );
      for (const { ballot, value } of state.accepts)
        expect(shown.some(({ b, v }) => b === ballot && v === value)).toBe(true);
    }
  });
});

describe.runIf(SLOW)('what does not refine Voting', () => {
  let solver: Solver;
  beforeAll(async () => {
    solver = await z3Solver();
  });
  afterAll(() => solver.close());

  test.each([
    ['H6', 'accept, in the lowest ballot without phase 1 shows its value safe'],
    ['A2', 'vote is voteFor: ballot-not-below-max-ballot'],
    ['P1', 'accept shows its value safe'],
  ])('%s fails the obligation "%s"', async (id, name) => {
    const mutant = systemNamed(id, 'majority');
    const obligation = obligationsOf({ ...mutant, refines: refinesVoting('majority') }).find(
      (one) => one.id === `refinement: ${name}`,
    )!;
    expect((await solver.solve(smtOf(obligation, ONE_KIND), 60_000)).answer).toBe('sat');
  });
});
