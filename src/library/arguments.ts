/**
 * The library: what `paxcheck` and `paxcheck/drive` export, each function with an example that a test runs. This file says what is wrong with an
 * argument; behind it nobody asks again.
 */
import { didYouMean, nearest } from '../trace/parse/nearest.js';
import { show, showChoice } from '../trace/parse/show.js';

/** A function was given something that it cannot use: a mistake in the program that calls it. */
export class ArgumentError extends TypeError {
  override readonly name = 'ArgumentError';

  /** `argument`: its name, with the way to the part that is wrong, such as `options.maxStates`. */
  constructor(
    readonly argument: string,
    readonly expected: string,
    readonly got: string,
    readonly hint?: string,
  ) {
    super(`${argument}: expected ${expected}, got ${got}${hint === undefined ? '' : ` (${hint})`}`);
  }
}

interface Fault {
  /** From the argument on: `.quorums`, `[2].name`. */
  readonly path: string;
  readonly expected: string;
  readonly got: string;
  readonly hint?: string | undefined;
}

/** What is wrong with a value; null if nothing is. */
export type Want = (given: unknown) => Fault | null;

/** A value in few words: what it is, if JSON has no word for it. */
function shown(given: unknown): string {
  if (typeof given === 'function') return 'a function';
  if (typeof given === 'number' || typeof given === 'bigint' || typeof given === 'symbol')
    return String(given);
  if (given instanceof Promise) return 'a promise';
  if (typeof given !== 'object' || given === null) return show(given);
  return Array.isArray(given)
    ? `a list of ${given.length}`
    : `an object${Object.keys(given).length === 0 ? '' : ` with ${showChoice(Object.keys(given)).replace(/ or (?=[^ ]+$)/, ' and ')}`}`;
}

const hintFor = (given: unknown): string | undefined =>
  given instanceof Promise ? 'await it first' : undefined;

export const want =
  (expected: string, holds: (given: unknown) => boolean): Want =>
  (given) =>
    holds(given) ? null : { path: '', expected, got: shown(given), hint: hintFor(given) };

export const isObject = (given: unknown): given is Readonly<Record<string, unknown>> =>
  typeof given === 'object' && given !== null && !Array.isArray(given);

export const aText = want('a string', (given) => typeof given === 'string');
export const aFlag = want('true or false', (given) => typeof given === 'boolean');
export const aFunction = want('a function', (given) => typeof given === 'function');
export const anything: Want = () => null;

export const wholeNumber = (least: number, most = Infinity): Want =>
  want(
    most === Infinity
      ? `a whole number, ${least} or more`
      : `a whole number from ${least} to ${most}`,
    (given) =>
      Number.isSafeInteger(given) && (given as number) >= least && (given as number) <= most,
  );

/** How much at most. It may be what came of a division, or Infinity. */
export const aLimit = want(
  'a number, 0 or more',
  (given) => typeof given === 'number' && given >= 0,
);

export const oneOf =
  (names: readonly string[]): Want =>
  (given) =>
    names.includes(given as string)
      ? null
      : {
          path: '',
          expected: showChoice(names),
          got: shown(given),
          hint: didYouMean(given, names, '') || undefined,
        };

const below = (step: string, fault: Fault | null): Fault | null =>
  fault && { ...fault, path: `${step}${fault.path}` };

/** The first that is wrong. */
function firstOf(faults: Iterable<Fault | null>): Fault | null {
  for (const fault of faults) if (fault !== null) return fault;
  return null;
}

export const listOf =
  (item: Want, least = 0): Want =>
  (given) => {
    if (!Array.isArray(given) || given.length < least)
      return {
        path: '',
        expected: least === 0 ? 'a list' : `a list of at least ${least}`,
        got: shown(given),
        hint: hintFor(given),
      };
    return firstOf((given as unknown[]).map((each, index) => below(`[${index}]`, item(each))));
  };

type Wants = Readonly<Record<string, Want>>;

/** An object that has these fields, and perhaps others. `what` says what it is, `hint` where one comes from. */
export const having =
  (what: string, fields: Wants, hint?: string): Want =>
  (given) => {
    if (!isObject(given))
      return { path: '', expected: what, got: shown(given), hint: hintFor(given) ?? hint };
    return (
      firstOf(
        Object.entries(fields).map(([name, field]) => below(`.${name}`, field(given[name]))),
      ) && { path: '', expected: what, got: shown(given), hint: hintFor(given) ?? hint }
    );
  };

/** The same, and what is wrong is a field, not the whole. */
export const withFields =
  (fields: Wants): Want =>
  (given) =>
    isObject(given)
      ? firstOf(
          Object.entries(fields).map(([name, field]) => below(`.${name}`, field(given[name]))),
        )
      : { path: '', expected: 'an object', got: shown(given), hint: hintFor(given) };

export const orNothing =
  (wanted: Want): Want =>
  (given) =>
    given === undefined ? null : wanted(given);

/** Options: any of these, and no others. */
export const optionsOf =
  (fields: Wants): Want =>
  (given) => {
    if (!isObject(given))
      return { path: '', expected: 'an object with options', got: shown(given) };
    const names = Object.keys(fields);
    const unknown = Object.keys(given).find((name) => !names.includes(name));
    if (unknown !== undefined)
      return {
        path: `.${unknown}`,
        expected: 'no such option',
        got: shown(given[unknown]),
        hint: didYouMean(
          unknown,
          names,
          `there ${names.length === 1 ? 'is' : 'are'} ${names.join(', ')}`,
        ),
      };
    return firstOf(names.map((name) => below(`.${name}`, orNothing(fields[name]!)(given[name]))));
  };

/** Long, and a character away from a name that is known. Short words are often that by chance. */
const isMisspelled = (name: string, names: readonly string[]): boolean =>
  name.length > 5 && !names.includes(name) && nearest(name, names, 1) !== undefined;

/** Without the fields that are somebody else's; those that are misspelled stay, to be found. */
export const ownFields = (given: object, names: readonly string[]): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(given).filter(([name]) => names.includes(name) || isMisspelled(name, names)),
  );

/**
 * Options of a function that was released before anybody looked at them. Programs hand it an object that has more than its options, or
 * the function itself to `map`, which gives it an index for them.
 */
export const releasedOptionsOf =
  (fields: Wants): Want =>
  (given) => {
    if (typeof given === 'number') return null;
    return optionsOf(fields)(isObject(given) ? ownFields(given, Object.keys(fields)) : given);
  };

/** Throws ArgumentError for the first argument that is not what the function wants. */
export function expectArguments(
  ofFunction: string,
  given: Readonly<Record<string, readonly [value: unknown, wanted: Want]>>,
): void {
  for (const [name, [value, wanted]] of Object.entries(given)) {
    const fault = wanted(value);
    if (fault !== null)
      throw new ArgumentError(
        `${ofFunction}: ${name}${fault.path}`,
        fault.expected,
        fault.got,
        fault.hint,
      );
  }
}

/** Options without those that are undefined: these have their defaults. */
export const given = <T extends object>(options: T): T =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
