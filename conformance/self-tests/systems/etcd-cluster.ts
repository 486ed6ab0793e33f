/** Real etcd members on the loopback interface, with all their files in one folder. */

import type { ChildProcess } from 'node:child_process';
import { closeSync, cpSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from './ports.js';
import { type Output, isRunning, run, start, stop, TIMEOUT_MS } from './processes.js';
import { SystemUnavailable } from './system.js';

export const PROGRAMS = ['etcd', 'etcdctl'];
export const PACKAGES = ['etcd-server', 'etcd-client'];

const LOOPBACK = '127.0.0.1';
const FAST_ELECTIONS = ['--heartbeat-interval=50', '--election-timeout=800'];

/** The environment without ETCD* variables, which could point the tools at another cluster. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD')),
);

interface MemberStatus {
  readonly name: string;
  readonly isLeader: boolean;
  readonly term: number;
  readonly commitIndex: number;
}

export class EtcdCluster {
  private readonly processes = new Map<string, ChildProcess>();

  private constructor(
    readonly folder: string,
    private readonly members: readonly string[],
    private readonly ports: readonly number[],
    private readonly flags: readonly string[],
  ) {}

  /** Chooses the members' ports. No member runs yet. `flags` are passed to every member. */
  static async create(
    folder: string,
    members: readonly string[],
    flags: readonly string[],
  ): Promise<EtcdCluster> {
    return new EtcdCluster(folder, members, await freePorts(2 * members.length, [LOOPBACK]), flags);
  }

  /** Starts the members and waits until all running ones follow one leader. */
  async start(...names: string[]): Promise<void> {
    for (const name of names) this.launch(name);
    await this.leader();
  }

  /** Starts a member that cannot answer clients, and waits until it has loaded its data. */
  async startWithoutQuorum(name: string): Promise<void> {
    const earlierLength = this.logOf(name).length;
    this.launch(name);
    await this.waitFor(`${name} to load its data`, () =>
      Promise.resolve(this.logOf(name).includes('newRaft', earlierLength) || undefined),
    );
  }

  async kill(...names: string[]): Promise<void> {
    await Promise.all(names.map((name) => stop(this.processes.get(name)!, 'SIGKILL')));
    for (const name of names) this.processes.delete(name);
  }

  /** Waits until all running members have the term and the commit index of a leader. */
  leader(): Promise<MemberStatus> {
    return this.waitFor('a leader', async () => {
      const statuses = await Promise.all(
        [...this.processes.keys()].map((name) => this.status(name)),
      );
      const leader = statuses.find((status) => status?.isLeader === true);
      const isSettled = statuses.every(
        (status) => status?.term === leader?.term && status?.commitIndex === leader?.commitIndex,
      );
      return isSettled ? leader : undefined;
    });
  }

  /** Writes a key and returns once the cluster has acknowledged the write. */
  async put(key: string, value: string): Promise<void> {
    await this.request('put', key, value);
  }

  /** Reads a key linearizably. Returns undefined if the key does not exist. */
  async get(key: string): Promise<string | undefined> {
    const value = (await this.request('get', key, '--print-value-only')).trim();
    return value === '' ? undefined : value;
  }

  /** Copies a stopped member's data directory, and returns a function that puts the copy back. */
  backUp(name: string): () => void {
    const [data, copy] = [join(this.folder, `${name}.etcd`), join(this.folder, `${name}.backup`)];
    cpSync(data, copy, { recursive: true });
    return () => {
      rmSync(data, { recursive: true });
      cpSync(copy, data, { recursive: true });
    };
  }

  private launch(name: string): void {
    const logFile = openSync(join(this.folder, `${name}.log`), 'a');
    const stdio = ['ignore' as const, logFile, logFile];
    this.processes.set(name, start('etcd', this.options(name), { cwd: this.folder, env, stdio }));
    closeSync(logFile);
  }

  private async waitFor<Result>(
    description: string,
    poll: () => Promise<Result | undefined>,
  ): Promise<Result> {
    const deadline = Date.now() + TIMEOUT_MS;
    while (Date.now() < deadline) {
      await sleep(200);
      for (const [name, child] of this.processes)
        if (!isRunning(child)) throw new Error(`${name} exited:\n${this.logOf(name).slice(-2000)}`);
      const result = await poll();
      if (result !== undefined) return result;
    }
    throw new SystemUnavailable(`timed out waiting for ${description}`);
  }

  /** Returns undefined if the member does not answer. */
  private async status(name: string): Promise<MemberStatus | undefined> {
    const { status, stdout } = await this.runClient([name], 'endpoint', 'status', '-w', 'fields');
    if (status !== 0) return undefined;
    // The format `fields` keeps the digits of 64-bit ids, which parsing JSON would round.
    const field = (key: string): string | undefined =>
      new RegExp(`^"${key}" : (\\d+)$`, 'm').exec(stdout)?.[1];
    return {
      name,
      isLeader: field('Leader') === field('MemberID'),
      term: Number(field('RaftTerm')),
      commitIndex: Number(field('RaftIndex')),
    };
  }

  private async request(...args: string[]): Promise<string> {
    const { status, stdout, stderr } = await this.runClient([...this.processes.keys()], ...args);
    if (status !== 0) throw new SystemUnavailable(`etcdctl ${args.join(' ')}: ${stderr.trim()}`);
    return stdout;
  }

  private runClient(names: readonly string[], ...args: string[]): Promise<Output> {
    const endpoints = names.map((name) => this.url(name, 'client')).join(',');
    return run('etcdctl', [`--endpoints=${endpoints}`, ...args], { cwd: this.folder, env });
  }

  private url(name: string, purpose: 'client' | 'peer'): string {
    const index = 2 * this.members.indexOf(name) + (purpose === 'peer' ? 1 : 0);
    return `http://${LOOPBACK}:${this.ports[index]!}`;
  }

  private options(name: string): string[] {
    const peers = this.members.map((member) => `${member}=${this.url(member, 'peer')}`);
    return [
      `--name=${name}`,
      `--listen-client-urls=${this.url(name, 'client')}`,
      `--advertise-client-urls=${this.url(name, 'client')}`,
      `--listen-peer-urls=${this.url(name, 'peer')}`,
      `--initial-advertise-peer-urls=${this.url(name, 'peer')}`,
      `--initial-cluster=${peers.join(',')}`,
      ...FAST_ELECTIONS,
      ...this.flags,
    ];
  }

  private logOf(name: string): string {
    return readFileSync(join(this.folder, `${name}.log`), 'utf8');
  }
}
