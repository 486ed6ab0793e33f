/** Splits a byte stream into lines and counts the bytes that have not been consumed yet. */
const NEWLINE_BYTE = 10;

export class LineBuffer {
  private readonly completeLines: Buffer[] = [];
  private readonly partialLineChunks: Buffer[] = [];
  /** The number of bytes received but not yet consumed. */
  bufferedBytes = 0;

  push(chunk: Buffer): void {
    this.bufferedBytes += chunk.length;
    let lineStart = 0;
    for (
      let newlineIndex = chunk.indexOf(NEWLINE_BYTE);
      newlineIndex >= 0;
      newlineIndex = chunk.indexOf(NEWLINE_BYTE, lineStart)
    ) {
      const lastChunk = chunk.subarray(lineStart, newlineIndex);
      this.completeLines.push(
        this.partialLineChunks.length === 0
          ? lastChunk
          : Buffer.concat([...this.partialLineChunks.splice(0), lastChunk]),
      );
      lineStart = newlineIndex + 1;
    }
    if (lineStart < chunk.length) this.partialLineChunks.push(chunk.subarray(lineStart));
  }

  /** Removes and returns the next line without its newline, or undefined if no line is complete. */
  shift(): Buffer | undefined {
    const line = this.completeLines.shift();
    if (line !== undefined) this.bufferedBytes -= line.length + 1;
    return line;
  }

  /** Removes and returns all complete lines. */
  shiftAll(): Buffer[] {
    const lines = this.completeLines.splice(0);
    for (const line of lines) this.bufferedBytes -= line.length + 1;
    return lines;
  }

  get hasLine(): boolean {
    return this.completeLines.length > 0;
  }

  /** True if the received bytes end in a line that has no newline yet. */
  get hasPartialLine(): boolean {
    return this.partialLineChunks.length > 0;
  }
}

/**
 * Escapes U+2028 and U+2029 in JSON text. `JSON.stringify` leaves them as they are, but some line
 * readers, such as `readline` in Node 24, end a line at these characters.
 */
export const escapeLineSeparators = (json: string): string =>
  /[\u2028\u2029]/.test(json)
    ? json.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')
    : json;
