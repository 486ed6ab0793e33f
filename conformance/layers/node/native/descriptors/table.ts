/** The descriptors of a process. */

import { systemError } from '../../network/handle.js';
import { terminal } from '../../runtime/console.js';
import type { File } from './file.js';
import { Pipe, Screen } from './pipes.js';

export const MAX_DESCRIPTORS = 65_536;

type FileClass<Kind> = abstract new (...args: never[]) => Kind;

export class Descriptors {
  private readonly table: (File | undefined)[] = [];

  constructor(
    readonly wake: () => void,
    print: (stream: 'stdout' | 'stderr', data: Buffer) => void,
    /** All of standard input. Without it, the process reads what the adapter types. */
    input: string | undefined,
  ) {
    const keyboard = new Pipe(wake, 0, 'reader');
    if (input === undefined) terminal().stdin.on('data', (data: Buffer) => keyboard.receive(data));
    else {
      const writer = keyboard.connect();
      writer.write(Buffer.from(input));
      writer.close();
    }
    this.add(keyboard);
    for (const name of ['stdout', 'stderr'] as const)
      this.add(new Screen(wake, (data) => print(name, data)));
  }

  find(descriptor: number): File | undefined {
    return this.table[descriptor | 0];
  }

  /** Throws EBADF, or `code` if the file is of another kind. */
  get<Kind extends File = File>(
    descriptor: number,
    kind?: FileClass<Kind>,
    code: Parameters<typeof systemError>[0] = 'EINVAL',
  ): Kind {
    const file = this.find(descriptor);
    if (file === undefined) throw systemError('EBADF', '');
    if (kind !== undefined && !(file instanceof kind)) throw systemError(code, '');
    return file as Kind;
  }

  /** Returns the lowest descriptor that was free. */
  add(file: File, least = 0): number {
    let descriptor = least;
    while (this.table[descriptor] !== undefined) descriptor++;
    return this.set(descriptor, file);
  }

  /** Closes what the descriptor stood for. */
  set(descriptor: number, file: File | undefined): number {
    if (descriptor < 0 || descriptor >= MAX_DESCRIPTORS) throw systemError('EMFILE', '');
    const old = this.table[descriptor];
    this.table[descriptor] = file;
    if (file !== undefined) file.references++;
    if (old !== undefined && --old.references === 0) old.close();
    return descriptor;
  }

  closeAll(): void {
    for (const descriptor of this.table.keys()) this.set(descriptor, undefined);
  }
}
