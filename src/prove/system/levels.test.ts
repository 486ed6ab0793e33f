import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { EMPTY_HISTORY, maxBal } from '../../../model/history.js';
import { majorities } from '../../../model/quorum.js';
import { asConsensus, asVoting, votingOf } from '../../../model/refinement/refinement.js';
import {
  type Voting,
  type VotingState,
  initialVoting,
  votingSuccessors,
} from '../../../model/refinement/voting.js';
import { type Cluster, initialCluster, successors, synod } from '../../../model/synod.js';
import { assignments, holds } from '../formula/ground.js';
import { SHARED_QUORUM_SORT } from '../formula/smt.js';
import type { Solver } from '../formula/solver.js';
import { z3Solver } from '../formula/z3.nodejs.js';
import { obligationsOf, smtOf } from '../obligations.js';
import { refinesVoting, votingWith } from './levels.js';
import {
  atomsOf,
  isMoveEnabled,
  interpretationKey,
  scopeOf,
  interpretationAfter,
  interpretationOf,
} from './structure.js';
import { systemNamed } from './variants.js';

const RUNS_SLOW_TESTS = process.env.PAXCHECK_SLOW !== undefined;

function reachableStates<T>(initialState: T, successorsOf: (state: T) => readonly T[]): T[] {
  const states = new Map([[JSON.stringify(initialState), initialState]]);
  for (const state of states.values())
    for (const candidate of successorsOf(state))
      states.set(JSON.stringify(candidate), states.get(JSON.stringify(candidate)) ?? candidate);
  return [...states.values()];
}

/** Builds a Synod cluster whose message histories map to the given Voting state. */
const clusterOf = ({ votes, maxBal: ballots }: VotingState): Cluster => ({
  prepares: [],
  accepts: [],
  acceptors: votes.map((castVotes, a) => ({
    state: null,
    history: {
      ...EMPTY_HISTORY,
      promises: ballots[a] === 0 ? [] : [{ kind: 'promise', ballot: ballots[a]!, vote: null }],
      votes: castVotes,
    },
  })),
});

describe('Voting as formulas', () => {
  test.each([
    [2, 2, 2],
    ...(RUNS_SLOW_TESTS
      ? [
          [3, 2, 2],
          [2, 3, 2],
        ]
      : []),
  ] as [number, number, number][])(
    'allows exactly the steps of the model, and satisfies its clauses (A=%i B=%i V=%i)',
    (acceptors, ballots, values) => {
      const votingModel: Voting = { ballots, values, quorums: majorities(acceptors) };
      const protocol = synod(acceptors, ballots, values);
      const system = votingWith('majority');
      const scope = scopeOf(protocol);
      const keyOf = (state: VotingState): string =>
        interpretationKey(system, scope, interpretationOf(system, protocol, clusterOf(state)));
      for (const state of reachableStates(initialVoting(votingModel), (sourceState) =>
        votingSuccessors(votingModel, sourceState).map(({ next }) => next),
      )) {
        const interpretation = interpretationOf(system, protocol, clusterOf(state));
        for (const { name, formula } of [...system.clauses, ...system.goals])
          expect(holds(formula, scope, interpretation), name).toBe(true);
        const formulaSteps = system.moves.flatMap((move) =>
          [...assignments(scope, move.parameters)]
            .filter((bindings) => isMoveEnabled(move, scope, interpretation, bindings))
            .map(
              (bindings) =>
                `${move.name} ` +
                interpretationKey(
                  system,
                  scope,
                  interpretationAfter(system, move, scope, interpretation, bindings),
                ),
            ),
        );
        const modelSteps = votingSuccessors(votingModel, state).map(
          ({ action, next }) => `${action.kind} ${keyOf(next)}`,
        );
        expect(new Set(formulaSteps)).toEqual(new Set(modelSteps));
      }
    },
  );
});

describe('the refinement mapping from Synod to Voting', () => {
  const protocol = synod(2, 2, 2);
  const system = systemNamed(undefined, 'majority');
  const { relationMapping, abstractSystem, witness } = refinesVoting('majority');
  const states = reachableStates(initialCluster(protocol), (sourceState) =>
    successors(protocol, sourceState).map(({ next }) => next),
  );
  const scope = scopeOf(protocol);

  test("matches the model's mapping in all states (A=2 B=2 V=2)", { tags: 'long' }, () => {
    expect(states).toHaveLength(145);
    for (const state of states) {
      const interpretation = interpretationOf(system, protocol, state);
      const upperInterpretation = interpretationOf(
        abstractSystem,
        protocol,
        clusterOf(asVoting(state)),
      );
      for (const { relation, args } of atomsOf(abstractSystem, scope)) {
        const terms = args.map((_, index) => ({
          name: `x${index}`,
          sort: abstractSystem.relations[relation]!.sorts[index]!,
        }));
        expect(
          holds(
            relationMapping[relation]!(...terms),
            scope,
            interpretation,
            Object.fromEntries(args.map((arg, index) => [`x${index}`, arg])),
          ),
          relation,
        ).toBe(upperInterpretation(relation, args));
      }
      expect(state.acceptors.map(({ history }) => maxBal(history))).toEqual(asVoting(state).maxBal);
      const { isChosen } = abstractSystem.refinement!.relationMapping;
      const chosenValues = [0, 1].filter((value) =>
        holds(isChosen!({ name: 'x', sort: 'value' }), scope, interpretation, { x: value }),
      );
      expect(chosenValues).toEqual(asConsensus(votingOf(protocol), asVoting(state)).chosen);
    }
  });

  test('has a witness for every proposal in all states (A=2 B=2 V=2)', () => {
    for (const state of states) {
      const interpretation = interpretationOf(system, protocol, state);
      const witnesses = [...assignments(scope, witness!.parameters)].filter((bindings) =>
        holds(witness!.formula, scope, interpretation, bindings),
      );
      for (const { ballot, value } of state.accepts)
        expect(witnesses.some(({ b, v }) => b === ballot && v === value)).toBe(true);
    }
  });
});

describe.runIf(RUNS_SLOW_TESTS)('mutants that do not refine Voting', () => {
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
    const obligation = obligationsOf({ ...mutant, refinement: refinesVoting('majority') }).find(
      (candidate) => candidate.id === `refinement: ${name}`,
    )!;
    expect((await solver.solve(smtOf(obligation, SHARED_QUORUM_SORT), 60_000)).answer).toBe('sat');
  });
});
