import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const HANG_MS = 60_000;

/** A process that reads and prints lines. */
export class LineProcess {
  stderr = '';
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string>;
  private readonly closed: Promise<unknown>;

  constructor([program, ...args]: string[], cwd: string) {
    this.child = spawn(program!, args, { cwd, detached: true });
    this.closed = new Promise((resolve) => this.child.on('close', resolve));
    this.child.stderr.on('data', (data: Buffer) => (this.stderr += data.toString()));
    this.child.stdin.on('error', (error) => (this.stderr += error.message));
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  write(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  async read(): Promise<string> {
    const watchdog = setTimeout(() => void this.kill(), HANG_MS);
    const line = await this.lines.next();
    clearTimeout(watchdog);
    if (line.done)
      throw new Error(`${this.child.spawnargs.join(' ')} hung or ended.\n${this.stderr}`);
    return line.value;
  }

  /** Ends the process and its children. */
  async kill(): Promise<void> {
    const isRunning = this.child.exitCode === null && this.child.signalCode === null;
    if (isRunning) process.kill(-this.child.pid!, 'SIGKILL');
    await this.closed;
  }
}
