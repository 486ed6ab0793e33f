/** Templates of a map: `{pn}` is what was captured by that name, `{last+1}` one more, `{before+count}` the sum of two. */

export type Captures = Readonly<Record<string, string | undefined>>;

/** All that is known in a line: the first of these that has a name counts. To copy them into one for each line would take longer than the patterns do. */
export type Known = readonly Captures[];

/** What was captured in each item of the lists of a line, by the names of the lists. */
export type Lists = Readonly<Record<string, readonly Captures[]>>;
const NO_LISTS: Lists = {};

/** Thrown for a name that nothing captured so far. */
export class NotCaptured extends Error {
  override readonly name = 'NotCaptured';

  constructor(readonly capture: string) {
    super(`{${capture}} was not captured before this line`);
  }
}

const PLACE = /\{([A-Za-z_][\w.]*)([+-](?:[0-9]+|[A-Za-z_][\w.]*))?\}/g;

/** Templates that are a single name, most of all, and that name; null for others. A map has few. */
const WHOLE = new Map<string, string | null>();

function wholeName(template: string): string | null {
  let name = WHOLE.get(template);
  if (name === undefined)
    WHOLE.set(template, (name = /^\{([A-Za-z_][\w.]*)\}$/.exec(template)?.[1] ?? null));
  return name;
}

/** The text. Throws NotCaptured, and RangeError for a sum with something that is no whole number. */
export function fill(template: string, known: Known): string {
  const name = wholeName(template);
  return name === null ? filled(template, known) : lookUp(name, known);
}

/** Like `fill`, but undefined if the template names something that was not captured. */
export function fillIfKnown(template: string, known: Known): string | undefined {
  const name = wholeName(template);
  if (name !== null) return valueOf(name, known);
  try {
    return filled(template, known);
  } catch (error) {
    if (error instanceof NotCaptured) return undefined;
    throw error;
  }
}

const filled = (template: string, known: Known): string =>
  template.includes('{')
    ? template.replace(PLACE, (_, name: string, more: string | undefined) =>
        more === undefined ? lookUp(name, known) : sum(name, more, known),
      )
    : template;

function lookUp(name: string, known: Known): string {
  const text = valueOf(name, known);
  if (text === undefined) throw new NotCaptured(name);
  return text;
}

export function valueOf(name: string, known: Known): string | undefined {
  for (const captures of known) if (captures[name] !== undefined) return captures[name];
  return undefined;
}

function sum(name: string, more: string, known: Known): string {
  const [one, other] = [name, more.slice(1)].map((part) => {
    const text = /^[0-9]/.test(part) ? part : lookUp(part, known);
    if (!/^-?[0-9]+$/.test(text))
      throw new RangeError(`{${name}${more}}: "${text}" is no whole number`);
    return BigInt(text);
  }) as [bigint, bigint];
  return String(more.startsWith('-') ? one - other : one + other);
}

/** The same for all texts within a value. What says `each` stands in an array as often as its list has items. */
export function fillAll(template: unknown, known: Known, lists: Lists = NO_LISTS): unknown {
  if (typeof template === 'string') return fill(template, known);
  if (Array.isArray(template))
    return template.flatMap((item: unknown) =>
      knownToEach(item, known, lists).map((all) => fillAll(item, all, lists)),
    );
  if (typeof template !== 'object' || template === null) return template;
  return Object.fromEntries(
    Object.entries(template).flatMap(([key, item]) =>
      key === 'each' ? [] : [[key, fillAll(item, known, lists)]],
    ),
  );
}

/** For each time that the template is to be filled, what is known then. */
export function knownToEach(template: unknown, known: Known, lists: Lists): readonly Known[] {
  const { each } = (template ?? {}) as { readonly each?: string };
  return each === undefined ? [known] : (lists[each] ?? []).map((item) => [item, ...known]);
}
