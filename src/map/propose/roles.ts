/** Guesses which variables of a message are its ballot, slot and value. */

import { isNumber } from './compounds.js';
import { type MessageShape, type Variable, textOf } from './shapes.js';
import { type DataType, PHRASE, dataTypeOf } from './tokens.js';
import {
  type Role,
  CONFIDENCE,
  OWNER_LABEL,
  guessStep,
  labelConfidence,
  splitIdentifiers,
} from './vocabulary.js';

export interface RoleGuess {
  readonly variable: Variable;
  readonly confidence: number;
  /** Completes the sentence "The ballot ...", for the user who reviews the draft. */
  readonly reason: string;
  /** True if the guess holds only if other messages have the same values. */
  readonly needsMatch?: boolean;
}

export type Roles = Partial<Record<Role, RoleGuess>>;

/** The types that each role can have, in the order in which the roles are assigned. */
const TYPES_BY_ROLE: readonly (readonly [Role, readonly DataType[]])[] = [
  ['ballot', ['int', 'pair', 'timeuuid']],
  ['owner', ['int', 'text']],
  ['from', ['int']],
  ['slot', ['int', 'list']],
  ['key', ['int', 'quoted', 'text']],
  ['value', ['int', 'pair', 'quoted', 'text']],
];
/** Two variables hold the same quantity if this share of one's values also occurs in the other. */
const MIN_SHARED_VALUES = 0.6;
/** Fewer values than this can coincide by chance. */
const MIN_VALUES_TO_COMPARE = 3;

/** After this many variables, a vague label such as `v` probably belongs to application data. */
const MAX_VAGUE_POSITION = 3;

const PEER_LABEL =
  /\b(?:sender|from|src|source|origin|recipient|receiver|to|dst|dest|destination|target|peer|acceptor|learner|member|client)\b/;

const sharedFraction = (values: ReadonlySet<string>, others: ReadonlySet<string>): number =>
  [...values].filter((value) => others.has(value)).length / values.size;

const unquoted = (text = ''): string => text.replace(/^["']|["']$/g, '');

const valuesOf = (variables: readonly Variable[]): Set<string> =>
  new Set(variables.flatMap(({ values }) => [...values]));

/** `cmd.key` is part of a value, so the parent's name also counts. */
function confidenceOf({ label }: Variable, role: Role): number {
  const [name = '', parent = ''] = label.split('.').reverse();
  const inheritsRole = role === 'value' || role === 'ballot';
  return Math.max(labelConfidence(name, role), inheritsRole ? labelConfidence(parent, role) : 0);
}

/** Returns the texts that any message labels as a value, without their quotes. */
export const labelledValuesOf = (shapes: readonly MessageShape[]): Set<string> =>
  new Set(
    valuesOf(
      shapes.flatMap(({ variables }) =>
        variables.filter(
          (variable) => variable.type !== 'int' && confidenceOf(variable, 'value') > 0,
        ),
      ),
    )
      .values()
      .map(unquoted),
  );

export class RoleGuesser {
  /** Labels under which acceptors write their own names. */
  private readonly nodeLabels: ReadonlySet<string>;
  private readonly slotValues: ReadonlySet<string>;
  private readonly ballotValues: ReadonlySet<string>;
  /** Labels that suggest a ballot, although their values show that they number the slots. */
  private readonly slotLabels = new Set<string>();

  constructor(shapes: readonly MessageShape[]) {
    const variables = shapes.flatMap((shape) => shape.variables);
    const stepShapes = shapes.filter(({ step }) => step !== undefined);
    this.nodeLabels = new Set(
      stepShapes
        .filter(({ step }) => step!.kind === 'promise' || step!.kind === 'accepted')
        .flatMap(({ variables: own, lines }) =>
          own.filter((variable) =>
            lines.every((line) => unquoted(textOf(line, variable)) === line.node),
          ),
        )
        .map(({ label }) => label),
    );
    const labelledAs = (role: Role, from: readonly Variable[], minimum: number): Variable[] =>
      from.filter(
        (variable) => variable.type !== 'noise' && confidenceOf(variable, role) >= minimum,
      );
    const stepVariables = stepShapes.flatMap((shape) => shape.variables);
    this.slotValues = valuesOf([
      ...labelledAs('slot', variables, CONFIDENCE.ambiguous),
      ...labelledAs('slot', stepVariables, CONFIDENCE.vague),
    ]);
    for (const shape of stepShapes)
      if (labelledAs('slot', shape.variables, CONFIDENCE.clear).length === 0)
        this.findSlotLabel(labelledAs('ballot', shape.variables, CONFIDENCE.ambiguous));
    const prepared = stepShapes
      .filter(({ step }) => step!.kind === 'prepare' && !step!.isReceived)
      .flatMap((shape) => shape.variables.find(({ type }) => type === 'pair') ?? []);
    this.ballotValues = valuesOf([
      ...labelledAs('ballot', stepVariables, CONFIDENCE.clear).filter(
        ({ label }) => !this.slotLabels.has(label),
      ),
      ...prepared.filter(({ label }) => /^(?:|for|with|in|prepar\w*)$/i.test(label)),
    ]);
  }

  rolesOf({ variables, tokens, step }: MessageShape): Roles {
    const roles: Roles = {};
    // A promise may also report an earlier vote.
    let unassigned = variables.filter(
      ({ label }) => step?.kind !== 'promise' || !/^accept/i.test(label),
    );
    for (const [role, types] of TYPES_BY_ROLE) {
      const [best, runnerUp] = unassigned
        .filter(({ type }) => types.includes(type))
        .flatMap((variable) => this.guess(variable, role, variables) ?? [])
        .sort((a, b) => b.confidence - a.confidence);
      if (best === undefined) continue;
      const isTie = runnerUp?.confidence === best.confidence && runnerUp.reason !== best.reason;
      roles[role] = isTie
        ? { ...best, reason: `${best.reason}, or else it ${runnerUp.reason}` }
        : best;
      unassigned = unassigned.filter((variable) => variable !== best.variable);
    }
    const variable = unassigned.find(
      ({ tokenIndex = -1, label }) =>
        tokens[tokenIndex]?.pattern === PHRASE && labelConfidence(label, 'value') === 0,
    );
    const reason = 'has no label, but also occurs as a value in other lines';
    if (variable !== undefined)
      roles.value ??= { variable, confidence: CONFIDENCE.unlabelled, reason, needsMatch: true };
    return roles;
  }

  /**
   * A message has one ballot. If two of its labels suggest a ballot, and only one of them has the
   * values of the slots, that label numbers the slots.
   */
  private findSlotLabel(ballots: readonly Variable[]): void {
    const slotLike = ballots.filter(({ values }) => this.areSlots(values));
    const others = ballots.filter(
      ({ values }) => sharedFraction(values, this.slotValues) < MIN_SHARED_VALUES,
    );
    const [first] = slotLike;
    if (
      first !== undefined &&
      others.length > 0 &&
      others.every(({ label }) => label !== first.label)
    )
      this.slotLabels.add(first.label);
  }

  private areSlots(values: ReadonlySet<string>): boolean {
    return (
      values.size >= MIN_VALUES_TO_COMPARE &&
      sharedFraction(values, this.slotValues) >= MIN_SHARED_VALUES
    );
  }

  private guess(
    variable: Variable,
    role: Role,
    siblings: readonly Variable[],
  ): RoleGuess | undefined {
    const { label, tokenIndex } = variable;
    if (this.slotLabels.has(label)) {
      const reason = `follows "${label}", but has the same numbers as the slots in other lines`;
      return role === 'slot' ? { variable, confidence: CONFIDENCE.ambiguous, reason } : undefined;
    }
    const confidence = confidenceOf(variable, role);
    if (confidence === 0) {
      const reason = this.reasonWithoutLabel(variable, role, siblings);
      // In `decided "x"`, the step itself is the label.
      const needsMatch = role === 'value' && guessStep(label) === undefined;
      return reason === undefined
        ? undefined
        : { variable, confidence: CONFIDENCE.unlabelled, reason, needsMatch };
    }
    if (tokenIndex !== undefined) {
      const isLate = siblings.indexOf(variable) >= MAX_VAGUE_POSITION;
      if (confidence === CONFIDENCE.vague && isLate) return undefined;
      // `v=3` may also be a version or a column of the application's data.
      const needsMatch = confidence === CONFIDENCE.vague && [...variable.values].every(isNumber);
      return { variable, confidence, reason: `follows "${label}"`, needsMatch };
    }
    return { variable, confidence, reason: `is the field "${label}"` };
  }

  private reasonWithoutLabel(
    variable: Variable,
    role: Role,
    siblings: readonly Variable[],
  ): string | undefined {
    const { type, values, tokenIndex } = variable;
    if (tokenIndex === undefined) return undefined;
    if (role === 'value') {
      const isNoise = [...values].some((text) => dataTypeOf(text.slice(1, -1)) === 'noise');
      const words = splitIdentifiers(variable.label);
      const isNode =
        PEER_LABEL.test(words) || OWNER_LABEL.test(words) || this.nodeLabels.has(variable.label);
      return type === 'quoted' && !isNoise && !isNode ? 'is the quoted text' : undefined;
    }
    if (role === 'slot')
      return variable === siblings[0] && this.areSlots(values)
        ? 'has no label, but has the same numbers as the slots in other lines'
        : undefined;
    if (role !== 'ballot') return undefined;
    if (type !== 'int' && sharedFraction(values, this.ballotValues) >= MIN_SHARED_VALUES)
      return 'has no label, but also occurs as a ballot in other lines';
    if (type !== 'timeuuid' && /^(?:preparing|promis(?:ed?|ing))$/i.test(variable.label))
      return `follows "${variable.label}"`;
    return type === 'pair' && [...values].every((text) => /^[0-9]+\.[A-Za-z]/.test(text))
      ? 'has no label, but looks like a number with a node name'
      : undefined;
  }
}
