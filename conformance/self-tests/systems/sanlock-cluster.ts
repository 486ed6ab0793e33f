/** Three sanlock daemons that share one lease file, without a watchdog or syslog. */

import type { ChildProcess } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Output, isRunning, run, start, TIMEOUT_MS } from './processes.js';
import { SystemUnavailable } from './system.js';

export const HOSTS = [1, 2, 3] as const;
export type Host = (typeof HOSTS)[number];

/** The lockspace and the lease each take one area of the file. */
const AREA_BYTES = 2 ** 20;
const IO_TIMEOUT_SECONDS = '2';
const POLL_INTERVAL_MS = 100;

/** The path of sanlock's log file is fixed, so each daemon gets a private /var/log. */
const DAEMON_SCRIPT =
  'mount --bind "$0" /var/log && ' +
  'exec sanlock daemon -D -w 0 -h 0 -l 0 -S -1 -L 7 -U root -G root -e "$1"';

export class SanlockCluster {
  /** On each host, the registered process on whose behalf the lease is acquired. */
  private readonly holders = new Map<Host, ChildProcess>();
  private readonly leaseFile: string;
  private readonly resource: string;

  private constructor(private readonly folder: string) {
    this.leaseFile = join(folder, 'leases');
    this.resource = `space:disk:${this.leaseFile}:${AREA_BYTES}`;
  }

  static async start(folder: string): Promise<SanlockCluster> {
    const cluster = new SanlockCluster(folder);
    writeFileSync(cluster.leaseFile, Buffer.alloc(2 * AREA_BYTES));
    await cluster.require(1, 'direct', 'init', ...cluster.lockspaceOptions(0));
    await cluster.createLease();
    await Promise.all(HOSTS.map((host) => cluster.startHost(host)));
    return cluster;
  }

  /** Writes a new, free lease over the old one, whether or not a host holds it. */
  async createLease(): Promise<void> {
    await this.require(1, 'direct', 'init', '-r', this.resource);
  }

  /** Copies the lease to a file, as a backup of the shared storage would. */
  async backUpLease(backup: string): Promise<void> {
    await this.copyArea(`if=${this.leaseFile}`, `of=${backup}`, 'skip=1', 'iflag=direct');
  }

  async restoreLease(backup: string): Promise<void> {
    await this.copyArea(`if=${backup}`, `of=${this.leaseFile}`, 'seek=1', 'oflag=direct');
  }

  /** Returns true if the host acquired the lease. */
  async acquire(host: Host, mode: 'exclusive' | 'shared' = 'exclusive'): Promise<boolean> {
    const resource = mode === 'shared' ? `${this.resource}:SH` : this.resource;
    return (await this.asHolder(host, 'acquire', '-r', resource)).status === 0;
  }

  async release(host: Host): Promise<void> {
    await this.asHolder(host, 'release', '-r', this.resource);
  }

  /** Returns the hosts whose daemons tell their client that it holds the lease. */
  async currentHolders(): Promise<Host[]> {
    const holders: Host[] = [];
    for (const host of HOSTS)
      if ((await this.asHolder(host, 'inquire')).stdout.includes('space:disk:')) holders.push(host);
    return holders;
  }

  /** Saves each host's log file as `hostN.log`, and its log_dump as `dumpN.log`. */
  async saveLogs(): Promise<void> {
    for (const host of HOSTS) {
      // log_dump exits with a nonzero status even if it succeeds.
      const { stdout: dump } = await this.sanlock(host, 'client', 'log_dump');
      if (dump === '') throw new SystemUnavailable(`host ${host} did not answer log_dump`);
      writeFileSync(join(this.folder, `dump${host}.log`), dump);
      // A separate thread writes the log file, so it may lag behind the dump.
      const lastLine = dump.trimEnd().split('\n').at(-1)!;
      const readLog = (): string => readFileSync(join(this.folderOf(host), 'sanlock.log'), 'utf8');
      await waitUntil(`host ${host} to write its log file`, () => readLog().includes(lastLine));
      writeFileSync(join(this.folder, `host${host}.log`), readLog());
    }
  }

  private async startHost(host: Host): Promise<void> {
    mkdirSync(this.folderOf(host));
    const options = { env: this.environmentOf(host), stdio: 'ignore' } as const;
    const daemonCommand = ['-m', 'sh', '-c', DAEMON_SCRIPT, this.folderOf(host), `host${host}`];
    const daemon = start('unshare', daemonCommand, options);
    await waitUntil(`the daemon of host ${host}`, async () => {
      if (!isRunning(daemon)) throw new SystemUnavailable(`the daemon of host ${host} exited`);
      return (await this.sanlock(host, 'client', 'status')).status === 0;
    });
    const holder = start('sanlock', ['client', 'command', '-c', '/bin/sleep', '3600'], options);
    this.holders.set(host, holder);
    await this.require(host, 'client', 'add_lockspace', ...this.lockspaceOptions(host));
    await waitUntil(
      `the holder on host ${host} to register`,
      async () => (await this.asHolder(host, 'inquire')).status === 0,
    );
  }

  private lockspaceOptions(hostId: number): string[] {
    return ['-s', `space:${hostId}:${this.leaseFile}:0`, '-o', IO_TIMEOUT_SECONDS];
  }

  private folderOf(host: Host): string {
    return join(this.folder, `host${host}`);
  }

  private environmentOf(host: Host): NodeJS.ProcessEnv {
    // In unprivileged mode, sanlock does not ask for higher resource limits.
    return { ...process.env, SANLOCK_RUN_DIR: this.folderOf(host), SANLOCK_PRIVILEGED: '0' };
  }

  private sanlock(host: Host, ...args: string[]): Promise<Output> {
    return run('sanlock', args, { env: this.environmentOf(host) });
  }

  private asHolder(host: Host, ...args: string[]): Promise<Output> {
    return this.sanlock(host, 'client', ...args, '-p', String(this.holders.get(host)!.pid));
  }

  private async require(host: Host, ...args: string[]): Promise<Output> {
    return requireSuccess(`sanlock ${args.join(' ')}`, await this.sanlock(host, ...args));
  }

  /** Uses direct I/O, because the daemons bypass the page cache. */
  private async copyArea(...args: string[]): Promise<void> {
    const output = await run('dd', [...args, `bs=${AREA_BYTES}`, 'count=1', 'conv=notrunc'], {});
    requireSuccess('dd', output);
  }
}

function requireSuccess(command: string, output: Output): Output {
  if (output.status === 0) return output;
  throw new SystemUnavailable(`${command} failed: ${output.stdout}${output.stderr}`);
}

async function waitUntil(subject: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = Date.now() + TIMEOUT_MS;
  while (!(await isDone())) {
    if (Date.now() > deadlineMs) throw new SystemUnavailable(`timed out waiting for ${subject}`);
    await sleep(POLL_INTERVAL_MS);
  }
}
