/** Looks at how an input begins, and gives it back whole. */

export interface Begun {
  /** So many bytes at least, if there are as many. */
  readonly beginning: Uint8Array;
  readonly whole: AsyncGenerator<Uint8Array>;
}

export async function begun(input: AsyncIterable<Uint8Array>, bytes: number): Promise<Begun> {
  const chunks = input[Symbol.asyncIterator]();
  let beginning: Uint8Array = new Uint8Array(0);
  while (beginning.length < bytes) {
    const next = await chunks.next();
    if (next.done === true) break;
    beginning = beginning.length === 0 ? next.value : joined(beginning, next.value);
  }
  return { beginning, whole: after(beginning, { [Symbol.asyncIterator]: () => chunks }) };
}

function joined(one: Uint8Array, other: Uint8Array): Uint8Array {
  const both = new Uint8Array(one.length + other.length);
  both.set(one);
  both.set(other, one.length);
  return both;
}

async function* after(
  beginning: Uint8Array,
  rest: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (beginning.length > 0) yield beginning;
  yield* rest;
}
