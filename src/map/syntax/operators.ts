/** The operators of a rule's `when` condition. */

export function parseInteger(text: string): bigint {
  if (!/^-?[0-9]+$/.test(text)) throw new RangeError(`"${text}" is not an integer`);
  return BigInt(text);
}

type Comparison = (left: string, right: string) => boolean;

export const OPERATORS: ReadonlyMap<string, Comparison> = new Map<string, Comparison>([
  ['=', (left, right) => left === right],
  ['==', (left, right) => left === right],
  ['!=', (left, right) => left !== right],
  ['<', (left, right) => parseInteger(left) < parseInteger(right)],
  ['<=', (left, right) => parseInteger(left) <= parseInteger(right)],
  ['>', (left, right) => parseInteger(left) > parseInteger(right)],
  ['>=', (left, right) => parseInteger(left) >= parseInteger(right)],
]);
