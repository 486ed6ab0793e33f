/** Returns true for an object that is neither null nor an array. */
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const omitUndefined = <T extends object>(fields: T): T =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;

type Fields = Readonly<Record<string, unknown>>;

/** Returns true for an object or an array. */
export const hasFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null;

function isSameList(left: readonly unknown[], right: readonly unknown[]): boolean {
  if (left.length !== right.length) return false;
  for (let index = 0; index < left.length; index++)
    if (!isSameJson(left[index], right[index])) return false;
  return true;
}

/** Returns true if two values have the same canonical JSON, in which an undefined field is absent. */
export function isSameJson(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (!hasFields(left) || !hasFields(right)) return false;
  if (Array.isArray(left)) return Array.isArray(right) && isSameList(left, right);
  if (Array.isArray(right)) return false;
  let surplus = 0;
  for (const key in left) {
    const field = left[key];
    if (field === undefined) continue;
    const other = right[key];
    if (field !== other && !isSameJson(field, other)) return false;
    if (key === '__proto__' && !Object.hasOwn(right, key)) return false;
    surplus++;
  }
  for (const key in right) if (right[key] !== undefined) surplus--;
  return surplus === 0;
}

/** Returns true if arrays and objects are nested more than `levels` deep. */
export function isNestedDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  if (Array.isArray(value)) return value.some((item) => isNestedDeeperThan(item, levels - 1));
  for (const name in value)
    if (isNestedDeeperThan((value as Record<string, unknown>)[name], levels - 1)) return true;
  return false;
}
