/** Writes a counterexample to the `--save-trace` file. */
import { writeFileSync } from 'node:fs';

/** Writes the trace, or prints a note if `text` is undefined because there was no violation. */
export function saveCounterexample(text: string | undefined, file: string): void {
  if (text === undefined)
    console.error(`paxcheck: No counterexample was found, so ${file} was not written.`);
  else writeFileSync(file, text);
}
