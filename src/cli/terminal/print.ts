/** Standard output is the report's: nobody else writes there, and whoever stops reading it changes no verdict. */
import { once } from 'node:events';
import { EXIT } from './exit-code.js';

type Write = typeof process.stdout.write;

let own: Write | undefined;

/** A line of the report. */
export function print(text: string): void {
  if (own === undefined) console.log(text);
  else own(`${text}\n`);
}

/** From here on whatever a module prints goes to standard error, and `print` does without what it may have replaced. To be called before the module is loaded. */
export function divertPrints(): void {
  if (own !== undefined) return;
  own = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
}

/** Text that need not fit into memory, as fast as it is read. Ends early if nobody reads on. */
export async function printChunks(chunks: Iterable<string>): Promise<void> {
  const { stdout } = process;
  try {
    for (const chunk of chunks)
      if (!stdout.write(chunk) && !stdout.destroyed) await once(stdout, 'drain');
  } catch (error) {
    if (!isClosed(error)) throw error;
  }
}

const isClosed = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EPIPE';

/** `| head -1` closes a pipe before all is told: that is no error, and the exit code is still that of the verdict. What cannot be written for another reason is lost. */
export function outliveReaders(): void {
  process.stdout.on('error', (error) => {
    if (!isClosed(error)) process.exit(EXIT.inconclusive);
  });
  process.stderr.on('error', () => undefined);
}
