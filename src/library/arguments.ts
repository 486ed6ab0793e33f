/**
 * Argument validation for the public functions of `paxcheck` and `paxcheck/drive`. Arguments are
 * validated once, at this boundary, and trusted afterwards.
 */
import { didYouMean, nearest } from '../trace/parse/nearest.js';
import { show, showChoice } from '../trace/parse/show.js';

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
export type Want = (actual: unknown) => ArgumentProblem | null;

/** Describes a value briefly for an error message. */
function describeValue(actual: unknown): string {
  if (typeof actual === 'function') return 'a function';
  if (typeof actual === 'number' || typeof actual === 'bigint' || typeof actual === 'symbol')
    return String(actual);
  if (actual instanceof Promise) return 'a promise';
  if (typeof actual !== 'object' || actual === null) return show(actual);
  return Array.isArray(actual)
    ? `a list of ${actual.length}`
    : `an object${Object.keys(actual).length === 0 ? '' : ` with ${showChoice(Object.keys(actual)).replace(/ or (?=[^ ]+$)/, ' and ')}`}`;
}

const hintFor = (actual: unknown): string | undefined =>
  actual instanceof Promise ? 'await it first' : undefined;

export const want =
  (expected: string, holds: (actual: unknown) => boolean): Want =>
  (actual) =>
    holds(actual)
      ? null
      : { path: '', expected, got: describeValue(actual), hint: hintFor(actual) };

export const isObject = (actual: unknown): actual is Readonly<Record<string, unknown>> =>
  typeof actual === 'object' && actual !== null && !Array.isArray(actual);

export const aText = want('a string', (actual) => typeof actual === 'string');
export const aFlag = want('true or false', (actual) => typeof actual === 'boolean');
export const aFunction = want('a function', (actual) => typeof actual === 'function');
export const anything: Want = () => null;

export const wholeNumber = (min: number, max = Infinity): Want =>
  want(
    max === Infinity ? `a whole number, ${min} or more` : `a whole number from ${min} to ${max}`,
    (actual) =>
      Number.isSafeInteger(actual) && (actual as number) >= min && (actual as number) <= max,
  );

/** Validates an upper limit, which may be fractional or Infinity. */
export const aLimit = want(
  'a number, 0 or more',
  (actual) => typeof actual === 'number' && actual >= 0,
);

export const oneOf =
  (names: readonly string[]): Want =>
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
  (item: Want, min = 0): Want =>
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

type FieldValidators = Readonly<Record<string, Want>>;

/**
 * Validates an object that has at least these fields, and reports a failure for the object as a
 * whole. `description` names the expected object, and `hint` says how to obtain one.
 */
export const having =
  (description: string, fields: FieldValidators, hint?: string): Want =>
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
export const withFields =
  (fields: FieldValidators): Want =>
  (actual) =>
    isObject(actual)
      ? firstProblem(
          Object.entries(fields).map(([name, field]) =>
            prefixPath(`.${name}`, field(actual[name])),
          ),
        )
      : { path: '', expected: 'an object', got: describeValue(actual), hint: hintFor(actual) };

export const orNothing =
  (validator: Want): Want =>
  (actual) =>
    actual === undefined ? null : validator(actual);

/** Validates an options object: every field is optional, and unknown fields are rejected. */
export const optionsOf =
  (fields: FieldValidators): Want =>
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
      names.map((name) => prefixPath(`.${name}`, orNothing(fields[name]!)(actual[name]))),
    );
  };

/**
 * Returns true if a long name is one edit away from a known name. Short names are too often that
 * close by chance.
 */
const isMisspelled = (name: string, names: readonly string[]): boolean =>
  name.length > 5 && !names.includes(name) && nearest(name, names, 1) !== undefined;

/**
 * Drops unrelated fields, but keeps likely misspellings of known fields so that validation reports
 * them.
 */
export const ownFields = (actual: object, names: readonly string[]): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(actual).filter(([name]) => names.includes(name) || isMisspelled(name, names)),
  );

/**
 * Validates options leniently, for functions that were released before validation existed. Existing
 * callers pass objects with extra fields, or pass the function to `map`, which supplies an index as
 * the options.
 */
export const releasedOptionsOf =
  (fields: FieldValidators): Want =>
  (actual) => {
    if (typeof actual === 'number') return null;
    return optionsOf(fields)(isObject(actual) ? ownFields(actual, Object.keys(fields)) : actual);
  };

/** Throws ArgumentError for the first invalid argument. */
export function expectArguments(
  functionName: string,
  args: Readonly<Record<string, readonly [value: unknown, validator: Want]>>,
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
export const given = <T extends object>(options: T): T =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
