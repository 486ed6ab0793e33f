/** Puts the layer's functions in the place of Node's. */

type AnyFunction = (...args: never[]) => unknown;

/** Under this private symbol, a function names its callback's results for `util.promisify`. */
const RESULT_NAMES = 'customPromisifyArgs';

export function withResultNames<Own extends AnyFunction>(own: Own, original: object): Own {
  for (const key of Object.getOwnPropertySymbols(original))
    if (key.description === RESULT_NAMES) Reflect.set(own, key, Reflect.get(original, key));
  return own;
}

export function replaceFunctions(owner: object, functions: Record<string, AnyFunction>): void {
  for (const [name, own] of Object.entries(functions))
    Reflect.set(owner, name, withResultNames(own, Object(Reflect.get(owner, name)) as object));
}
