/**
 * That a system refines the level above: each of its moves is a move there, or changes nothing there. Moves of both
 * levels have their parameters in common, by name.
 */
import type { Formula, Term } from '../formula/formula.js';
import { after, all, and, implies, NONE, not, renamed, term } from '../formula/formula.js';
import type { Move, Refinement, System, Witness } from './system.js';
import { afterMove } from './system.js';

/** Something that must follow from the invariant, the guard of the move, and what is assumed besides. */
export interface Claim {
  readonly name: string;
  readonly move: Move | null;
  readonly constants: readonly Term[];
  readonly assumed: Readonly<Record<string, Formula>>;
  readonly formula: Formula;
}

const iff = (one: Formula, other: Formula): Formula =>
  and(implies(one, other), implies(other, one));

/** The relations of the upper level, each with arguments that nothing else is called. */
const atomsAbove = ({ upper }: Refinement): { name: string; args: Term[] }[] =>
  Object.entries(upper.relations).map(([name, { sorts }]) => ({
    name,
    args: sorts.map((sort, index) => term(`X${index}`, sort)),
  }));

export function claimsOf(system: System, refinement: Refinement): Claim[] {
  const { upper, as, witness } = refinement;
  const first = atomsAbove(refinement).map(({ name, args }) =>
    all(args, upper.relations[name]!.initially ? as[name]!(...args) : not(as[name]!(...args))),
  );
  return [
    {
      name: 'the first state is the first one there',
      move: null,
      constants: [],
      assumed: {},
      formula: and(...first),
    },
    ...(witness === undefined ? [] : system.moves.flatMap((move) => witnessClaims(move, witness))),
    ...system.moves.flatMap((move) => stepClaims(move, refinement)),
  ];
}

function stepClaims(move: Move, refinement: Refinement): Claim[] {
  const { as, steps, witness } = refinement;
  const atoms = atomsAbove(refinement).map(({ name, args }) => ({
    name,
    args,
    now: afterMove(as[name]!(...args), move),
  }));
  const unchanged = and(
    ...atoms.map(({ name, args, now }) => all(args, iff(now, as[name]!(...args)))),
  );
  const step = steps[move.kind];
  if (step === undefined)
    return [
      {
        name: `${move.name} changes nothing there`,
        move,
        constants: move.parameters,
        assumed: {},
        formula: unchanged,
      },
    ];
  const constants = [
    ...move.parameters,
    ...step.parameters.filter(({ name }) => !move.parameters.some((one) => one.name === name)),
  ];
  const isWitnessed =
    witness?.parameters.every(({ name }) => constants.some((one) => one.name === name)) === true;
  const assumed = {
    'something changes there': not(unchanged),
    ...(isWitnessed && { 'the value was shown safe': witness.formula }),
  };
  const effect = and(
    ...atoms.map(({ name, args, now }) =>
      all(
        args,
        iff(
          now,
          step.updates[name] === undefined
            ? as[name]!(...args)
            : after(step.updates[name](...args), as),
        ),
      ),
    ),
  );
  const claims = {
    ...Object.fromEntries(
      Object.entries(step.guard).map(([name, formula]) => [name, after(formula, as)]),
    ),
    effect,
  };
  return Object.entries(claims).map(([name, formula]) => ({
    name: `${move.name} is ${step.name}: ${name}`,
    move,
    constants,
    assumed,
    formula,
  }));
}

/** The witness is there when the move that needs it later is prepared, and no move takes it away. */
function witnessClaims(move: Move, { parameters, madeBy, formula }: Witness): Claim[] {
  const others = parameters.map(({ name, sort }) => term(`${name}0`, sort));
  const old = renamed(formula, parameters, others);
  const kept: Claim = {
    name: `${move.name} keeps what was shown safe`,
    move,
    constants: [...move.parameters, ...others],
    assumed: { 'shown safe before': old },
    formula: afterMove(old, move),
  };
  if (move.kind !== madeBy) return [kept];
  // Without a vote reported there is no ballot of it.
  const missing = parameters.filter(
    ({ name }) => !move.parameters.some((one) => one.name === name),
  );
  const given = parameters.map((one) =>
    missing.includes(one) && one.sort === 'ballot' ? NONE : one,
  );
  const constants = [...move.parameters, ...missing.filter(({ sort }) => sort !== 'ballot')];
  return [
    {
      name: `${move.name} shows its value safe`,
      move,
      constants,
      assumed: {},
      formula: afterMove(renamed(formula, parameters, given), move),
    },
    kept,
  ];
}
