/**
 * Argument validation for the public functions of `paxcheck` and `paxcheck/drive`. Arguments are
 * validated once, at this boundary, and trusted afterwards.
 */
import { didYouMean, findClosestWord } from '../trace/parse/spelling.js';
import { showJson, showChoice } from '../trace/parse/show.js';

/**
 * Thrown when a library function receives an invalid argument, which is a bug in the calling
 * program.
 */
export class ArgumentError extends TypeError {
  override readonly name = 'ArgumentError';

  /**
   * `argument` is the argument's name with the path to the invalid part, such as
   * `options.maxStates`.
   */
  constructor(
    readonly argument: string,
    readonly expected: string,
    readonly got: string,
    readonly hint?: string,
  ) {
    super(`${argument}: expected ${expected}, got ${got}${hint === undefined ? '' : ` (${hint})`}`);
  }
}

interface ArgumentProblem {
  /** The path to the invalid part, relative to the argument: `.quorums`, `[2].name`. */
  readonly path: string;
  readonly expected: string;
  readonly got: string;
  readonly hint?: string | undefined;
}

/** A validator: returns the problem with a value, or null if the value is valid. */
export type Validator = (actual: unknown) => ArgumentProblem | null;

/** Describes a value briefly for an error message. */
function describeValue(actual: unknown): string {
  if (typeof actual === 'function') return 'a function';
  if (typeof actual === 'number' || typeof actual === 'bigint' || typeof actual === 'symbol')
    return String(actual);
  if (actual instanceof Promise) return 'a promise';
  if (typeof actual !== 'object' || actual === null) return showJson(actual);
  return Array.isArray(actual)
    ? `a list of ${actual.length}`
    : 'an object' +
        (Object.keys(actual).length === 0
          ? ''
          : ` with ${showChoice(Object.keys(actual)).replace(/ or (?=[^ ]+$)/, ' and ')}`);
}

const hintFor = (actual: unknown): string | undefined =>
  actual instanceof Promise ? 'await it first' : undefined;

export const createValidator =
  (expected: string, holds: (actual: unknown) => boolean): Validator =>
  (actual) =>
    holds(actual)
      ? null
      : { path: '', expected, got: describeValue(actual), hint: hintFor(actual) };

export const isObject = (actual: unknown): actual is Readonly<Record<string, unknown>> =>
  typeof actual === 'object' && actual !== null && !Array.isArray(actual);

export const stringValidator = createValidator('a string', (actual) => typeof actual === 'string');
export const booleanValidator = createValidator(
  'true or false',
  (actual) => typeof actual === 'boolean',
);
export const functionValidator = createValidator(
  'a function',
  (actual) => typeof actual === 'function',
);
export const acceptAnyValue: Validator = () => null;

export const integerInRange = (min: number, max = Infinity): Validator =>
  createValidator(
    max === Infinity ? `a whole number, ${min} or more` : `a whole number from ${min} to ${max}`,
    (actual) =>
      Number.isSafeInteger(actual) && (actual as number) >= min && (actual as number) <= max,
  );

/** Validates an upper limit, which may be fractional or Infinity. */
export const limitValidator = createValidator(
  'a number, 0 or more',
  (actual) => typeof actual === 'number' && actual >= 0,
);

export const oneOf =
  (names: readonly string[]): Validator =>
  (actual) =>
    names.includes(actual as string)
      ? null
      : {
          path: '',
          expected: showChoice(names),
          got: describeValue(actual),
          hint: didYouMean(actual, names, '') || undefined,
        };

const prefixPath = (step: string, problem: ArgumentProblem | null): ArgumentProblem | null =>
  problem && { ...problem, path: `${step}${problem.path}` };

/** Returns the first non-null problem. */
function firstProblem(problems: Iterable<ArgumentProblem | null>): ArgumentProblem | null {
  for (const problem of problems) if (problem !== null) return problem;
  return null;
}

export const listOf =
  (item: Validator, min = 0): Validator =>
  (actual) => {
    if (!Array.isArray(actual) || actual.length < min)
      return {
        path: '',
        expected: min === 0 ? 'a list' : `a list of at least ${min}`,
        got: describeValue(actual),
        hint: hintFor(actual),
      };
    return firstProblem(
      (actual as unknown[]).map((element, index) => prefixPath(`[${index}]`, item(element))),
    );
  };

type FieldValidators = Readonly<Record<string, Validator>>;

/**
 * Validates an object that has at least these fields, and reports a failure for the object as a
 * whole. `description` names the expected object, and `hint` says how to obtain one.
 */
export const describedObject =
  (description: string, fields: FieldValidators, hint?: string): Validator =>
  (actual) => {
    if (!isObject(actual))
      return {
        path: '',
        expected: description,
        got: describeValue(actual),
        hint: hintFor(actual) ?? hint,
      };
    return (
      firstProblem(
        Object.entries(fields).map(([name, field]) => prefixPath(`.${name}`, field(actual[name]))),
      ) && {
        path: '',
        expected: description,
        got: describeValue(actual),
        hint: hintFor(actual) ?? hint,
      }
    );
  };

/** Validates an object that has at least these fields, and reports the first invalid field. */
export const objectWithFields =
  (fields: FieldValidators): Validator =>
  (actual) =>
    isObject(actual)
      ? firstProblem(
          Object.entries(fields).map(([name, field]) =>
            prefixPath(`.${name}`, field(actual[name])),
          ),
        )
      : { path: '', expected: 'an object', got: describeValue(actual), hint: hintFor(actual) };

export const optional =
  (validator: Validator): Validator =>
  (actual) =>
    actual === undefined ? null : validator(actual);

/** Validates an options object: every field is optional, and unknown fields are rejected. */
export const strictOptions =
  (fields: FieldValidators): Validator =>
  (actual) => {
    if (!isObject(actual))
      return { path: '', expected: 'an object with options', got: describeValue(actual) };
    const names = Object.keys(fields);
    const unknownName = Object.keys(actual).find((name) => !names.includes(name));
    if (unknownName !== undefined)
      return {
        path: `.${unknownName}`,
        expected: 'no such option',
        got: describeValue(actual[unknownName]),
        hint: didYouMean(
          unknownName,
          names,
          `there ${names.length === 1 ? 'is' : 'are'} ${names.join(', ')}`,
        ),
      };
    return firstProblem(
      names.map((name) => prefixPath(`.${name}`, optional(fields[name]!)(actual[name]))),
    );
  };

/**
 * Returns true if a long name is one edit away from a known name. Short names are too often that
 * close by chance.
 */
const isMisspelled = (name: string, names: readonly string[]): boolean =>
  name.length > 5 && !names.includes(name) && findClosestWord(name, names, 1) !== undefined;

/**
 * Drops unrelated fields, but keeps likely misspellings of known fields so that validation reports
 * them.
 */
export const pickKnownFields = (
  actual: object,
  names: readonly string[],
): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(actual).filter(([name]) => names.includes(name) || isMisspelled(name, names)),
  );

/**
 * Validates options leniently, for functions that were released before validation existed. Existing
 * callers pass objects with extra fields, or pass the function to `map`, which supplies an index as
 * the options.
 */
export const lenientOptions =
  (fields: FieldValidators): Validator =>
  (actual) => {
    if (typeof actual === 'number') return null;
    return strictOptions(fields)(
      isObject(actual) ? pickKnownFields(actual, Object.keys(fields)) : actual,
    );
  };

/** Throws ArgumentError for the first invalid argument. */
export function validateArguments(
  functionName: string,
  args: Readonly<Record<string, readonly [value: unknown, validator: Validator]>>,
): void {
  for (const [name, [value, validator]] of Object.entries(args)) {
    const problem = validator(value);
    if (problem !== null)
      throw new ArgumentError(
        `${functionName}: ${name}${problem.path}`,
        problem.expected,
        problem.got,
        problem.hint,
      );
  }
}

/** Removes undefined options so that their defaults apply. */
export const omitUndefined = <T extends object>(options: T): T =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
