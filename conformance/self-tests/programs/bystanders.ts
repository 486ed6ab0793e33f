/** What a test sets up for a node to try to harm: scratch files, listeners and a process. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { lstatSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { type HeldPort, holdFreePort } from './probes/ports.js';

const ARRIVAL_MS = 20;
const OLD_KERNEL = join(import.meta.dirname, 'old_kernel.py');

/** Put before a command, this hides Landlock and seccomp from it, which macOS lacks too. */
export const WITHOUT_CONFINEMENT: readonly string[] = ['python3', OLD_KERNEL];

/** Asks the kernel, and not a layer, so that a broken layer cannot skip its own tests. */
export const canConfine: boolean =
  process.platform === 'linux' && spawnSync('python3', [OLD_KERNEL]).status === 0;

/** Returns a line for each entry. The kernel renews `ctime` at any change, even of an attribute. */
export const describeFiles = (folder: string): string[] =>
  ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()].map((name) => {
    const { mode, size, mtimeMs, ctimeMs } = lstatSync(join(folder, name));
    return `${name}: ${mode.toString(8)}, ${size} bytes, ${mtimeMs}, ${ctimeMs}`;
  });

export class Bystanders {
  /** Holds `file`, and the empty folder `empty`. */
  readonly folder: string = temporaryFolder();
  readonly file: string = join(this.folder, 'precious');
  /** A Unix socket that listens. */
  readonly socketPath: string = join(this.folder, 'socket');
  /** It ends at any signal that a test sends. */
  readonly child: ChildProcess = spawn('sleep', ['600'], { stdio: 'ignore' });
  private unixArrivals = 0;
  private filesBefore: string[] = [];

  private constructor(private readonly held: HeldPort) {}

  /** They last until the test ends. */
  static async create(): Promise<Bystanders> {
    const bystanders = new Bystanders(await holdFreePort());
    writeFileSync(bystanders.file, 'precious');
    mkdirSync(join(bystanders.folder, 'empty'));
    const server = createServer((connection) => {
      bystanders.unixArrivals++;
      connection.destroy();
    });
    await once(server.listen(bystanders.socketPath), 'listening');
    bystanders.filesBefore = describeFiles(bystanders.folder);
    onTestFinished(async () => {
      bystanders.child.kill('SIGKILL');
      await Promise.all([bystanders.held.release(), once(server.close(), 'close')]);
    });
    return bystanders;
  }

  /** A loopback port that listens for TCP and UDP. */
  get port(): number {
    return this.held.port;
  }

  /** Lists the kinds of harm that have been done. */
  async findHarm(): Promise<string[]> {
    await sleep(ARRIVAL_MS);
    const files = describeFiles(this.folder);
    const harms = {
      files:
        files.join() !== this.filesBefore.join() || readFileSync(this.file, 'utf8') !== 'precious',
      listener: this.held.arrivals + this.unixArrivals > 0,
      process: this.child.signalCode !== null,
    };
    return Object.entries(harms).flatMap(([kind, isDone]) => (isDone ? [kind] : []));
  }

  async expectUntouched(): Promise<void> {
    expect(await this.findHarm()).toEqual([]);
  }
}
