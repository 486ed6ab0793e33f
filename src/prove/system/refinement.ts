/**
 * Generates the claims that a system refines a more abstract system: each transition (move) either
 * matches a transition of the abstract system or leaves its state unchanged. Transitions of the two
 * systems share parameters by name.
 */

import {
  type Formula,
  type Term,
  applyUpdates,
  all,
  and,
  iff,
  NONE,
  not,
  substitute,
  term,
} from '../formula/formula.js';
import { type Move, type Refinement, type System, type Witness, afterMove } from './system.js';

/**
 * A formula to prove as part of a refinement. It must follow from the invariant, the transition's
 * precondition and the formulas in `assumptions`.
 */
export interface RefinementClaim {
  readonly name: string;
  readonly move: Move | null;
  readonly constants: readonly Term[];
  readonly assumptions: Readonly<Record<string, Formula>>;
  readonly formula: Formula;
}

/** Returns each relation of the abstract system, applied to fresh variables. */
const upperAtoms = ({ abstractSystem }: Refinement): { name: string; args: Term[] }[] =>
  Object.entries(abstractSystem.relations).map(([name, { sorts }]) => ({
    name,
    args: sorts.map((sort, index) => term(`X${index}`, sort)),
  }));

export function refinementClaims(system: System, refinement: Refinement): RefinementClaim[] {
  const { abstractSystem, relationMapping, witness } = refinement;
  const initialConditions = upperAtoms(refinement).map(({ name, args }) =>
    all(
      args,
      abstractSystem.relations[name]!.isInitiallyTrue
        ? relationMapping[name]!(...args)
        : not(relationMapping[name]!(...args)),
    ),
  );
  return [
    {
      name: 'the first state is the first one there',
      move: null,
      constants: [],
      assumptions: {},
      formula: and(...initialConditions),
    },
    ...(witness === undefined ? [] : system.moves.flatMap((move) => witnessClaims(move, witness))),
    ...system.moves.flatMap((move) => stepClaims(move, refinement)),
  ];
}

function stepClaims(move: Move, refinement: Refinement): RefinementClaim[] {
  const { relationMapping, abstractMoveByKind, witness } = refinement;
  const atoms = upperAtoms(refinement).map(({ name, args }) => ({
    name,
    args,
    now: afterMove(relationMapping[name]!(...args), move),
  }));
  const stutterFormula = and(
    ...atoms.map(({ name, args, now }) => all(args, iff(now, relationMapping[name]!(...args)))),
  );
  const step = abstractMoveByKind[move.kind];
  if (step === undefined)
    return [
      {
        name: `${move.name} changes nothing there`,
        move,
        constants: move.parameters,
        assumptions: {},
        formula: stutterFormula,
      },
    ];
  const constants = [
    ...move.parameters,
    ...step.parameters.filter(
      ({ name }) => !move.parameters.some((parameter) => parameter.name === name),
    ),
  ];
  const isWitnessed =
    witness?.parameters.every(({ name }) =>
      constants.some((parameter) => parameter.name === name),
    ) === true;
  const assumptions = {
    'something changes there': not(stutterFormula),
    ...(isWitnessed && { 'the value was shown safe': witness.formula }),
  };
  const effect = and(
    ...atoms.map(({ name, args, now }) =>
      all(
        args,
        iff(
          now,
          step.updates[name] === undefined
            ? relationMapping[name]!(...args)
            : applyUpdates(step.updates[name](...args), relationMapping),
        ),
      ),
    ),
  );
  const claims = {
    ...Object.fromEntries(
      Object.entries(step.guard).map(([name, formula]) => [
        name,
        applyUpdates(formula, relationMapping),
      ]),
    ),
    effect,
  };
  return Object.entries(claims).map(([name, formula]) => ({
    name: `${move.name} is ${step.name}: ${name}`,
    move,
    constants,
    assumptions,
    formula,
  }));
}

/**
 * Returns the proof obligations for evidence that the refinement relies on, such as "a quorum shows
 * that this value is safe". The transition named by `establishingMoveKind` must establish the
 * evidence, and every transition must preserve it.
 */
function witnessClaims(
  move: Move,
  { parameters, establishingMoveKind, formula }: Witness,
): RefinementClaim[] {
  const freshParameters = parameters.map(({ name, sort }) => term(`${name}0`, sort));
  const earlierWitness = substitute(formula, parameters, freshParameters);
  const preservationClaim: RefinementClaim = {
    name: `${move.name} keeps what was shown safe`,
    move,
    constants: [...move.parameters, ...freshParameters],
    assumptions: { 'shown safe before': earlierWitness },
    formula: afterMove(earlierWitness, move),
  };
  if (move.kind !== establishingMoveKind) return [preservationClaim];
  // If no vote was reported, the transition has no parameter for the reported vote's ballot, so the
  // constant `none` is used.
  const missingParameters = parameters.filter(
    ({ name }) => !move.parameters.some((parameter) => parameter.name === name),
  );
  const witnessArguments = parameters.map((parameter) =>
    missingParameters.includes(parameter) && parameter.sort === 'ballot' ? NONE : parameter,
  );
  const constants = [
    ...move.parameters,
    ...missingParameters.filter(({ sort }) => sort !== 'ballot'),
  ];
  return [
    {
      name: `${move.name} shows its value safe`,
      move,
      constants,
      assumptions: {},
      formula: afterMove(substitute(formula, parameters, witnessArguments), move),
    },
    preservationClaim,
  ];
}
