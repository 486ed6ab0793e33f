/** Splits a byte stream into lines and counts the bytes that have not been consumed yet. */
const NEWLINE_BYTE = 10;

export class LineBuffer {
  private readonly complete: Buffer[] = [];
  private readonly parts: Buffer[] = [];
  /** The number of bytes received but not yet consumed. */
  bytes = 0;

  push(chunk: Buffer): void {
    this.bytes += chunk.length;
    let lineStart = 0;
    for (
      let newlineIndex = chunk.indexOf(NEWLINE_BYTE);
      newlineIndex >= 0;
      newlineIndex = chunk.indexOf(NEWLINE_BYTE, lineStart)
    ) {
      const lastChunk = chunk.subarray(lineStart, newlineIndex);
      this.complete.push(
        this.parts.length === 0 ? lastChunk : Buffer.concat([...this.parts.splice(0), lastChunk]),
      );
      lineStart = newlineIndex + 1;
    }
    if (lineStart < chunk.length) this.parts.push(chunk.subarray(lineStart));
  }

  /** Removes and returns the next line without its newline, or undefined if no line is complete. */
  shift(): Buffer | undefined {
    const line = this.complete.shift();
    if (line !== undefined) this.bytes -= line.length + 1;
    return line;
  }

  get ready(): boolean {
    return this.complete.length > 0;
  }

  /** True if the received bytes end in a line that has no newline yet. */
  get unfinished(): boolean {
    return this.parts.length > 0;
  }
}
