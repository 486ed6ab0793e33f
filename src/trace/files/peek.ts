/** Peeks at the first bytes of a stream without consuming them. */

export interface PeekedInput {
  /** At least the requested number of bytes, unless the input is shorter. */
  readonly head: Uint8Array;
  readonly fullInput: AsyncGenerator<Uint8Array>;
}

export async function peekInput(
  input: AsyncIterable<Uint8Array>,
  minBytes: number,
): Promise<PeekedInput> {
  const chunks = input[Symbol.asyncIterator]();
  let head: Uint8Array = new Uint8Array(0);
  while (head.length < minBytes) {
    const next = await chunks.next();
    if (next.done === true) break;
    head = head.length === 0 ? next.value : concatBytes(head, next.value);
  }
  return { head, fullInput: prepend(head, { [Symbol.asyncIterator]: () => chunks }) };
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
