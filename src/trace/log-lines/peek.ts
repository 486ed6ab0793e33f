/** Peeks at the first bytes of a stream without consuming them. */

export interface PeekedInput {
  /** The first bytes of the input: at least the requested number, unless the input is shorter. */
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
    const nextChunk = await chunks.next();
    if (nextChunk.done === true) break;
    head = head.length === 0 ? nextChunk.value : concatBytes(head, nextChunk.value);
  }
  return { head, fullInput: prepend(head, chunks) };
}

function concatBytes(firstBytes: Uint8Array, secondBytes: Uint8Array): Uint8Array {
  const result = new Uint8Array(firstBytes.length + secondBytes.length);
  result.set(firstBytes);
  result.set(secondBytes, firstBytes.length);
  return result;
}

async function* prepend(
  leadingBytes: Uint8Array,
  remainingChunks: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    if (leadingBytes.length > 0) yield leadingBytes;
    yield* { [Symbol.asyncIterator]: () => remainingChunks };
  } finally {
    // A reader that stops within the leading bytes must close the file too.
    await remainingChunks.return?.();
  }
}
