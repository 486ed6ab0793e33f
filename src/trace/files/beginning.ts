/** Peeks at the first bytes of a stream without consuming them. */

export interface Begun {
  /** At least the requested number of bytes, unless the input is shorter. */
  readonly beginning: Uint8Array;
  readonly whole: AsyncGenerator<Uint8Array>;
}

export async function begun(input: AsyncIterable<Uint8Array>, minBytes: number): Promise<Begun> {
  const chunks = input[Symbol.asyncIterator]();
  let beginning: Uint8Array = new Uint8Array(0);
  while (beginning.length < minBytes) {
    const next = await chunks.next();
    if (next.done === true) break;
    beginning = beginning.length === 0 ? next.value : concatBytes(beginning, next.value);
  }
  return { beginning, whole: prepend(beginning, { [Symbol.asyncIterator]: () => chunks }) };
}

function concatBytes(first: Uint8Array, second: Uint8Array): Uint8Array {
  const result = new Uint8Array(first.length + second.length);
  result.set(first);
  result.set(second, first.length);
  return result;
}

async function* prepend(
  beginning: Uint8Array,
  rest: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (beginning.length > 0) yield beginning;
  yield* rest;
}
