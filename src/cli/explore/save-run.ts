/** Writes a counterexample to the `--trace` file. */
import { writeFileSync } from 'node:fs';

/** Writes the trace, or prints a note if `text` is undefined because there was no violation. */
export function saveCounterexample(text: string | undefined, file: string): void {
  if (text === undefined) console.error(`paxcheck: nothing was broken, so ${file} was not written`);
  else writeFileSync(file, text);
}
