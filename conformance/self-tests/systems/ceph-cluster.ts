/** Three real Ceph monitors on the loopback interface, with all their files in one folder. */

import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from './ports.js';
import { type Output, isRunning, run, start, stop, TIMEOUT_MS } from './processes.js';
import { SystemUnavailable } from './system.js';

export const PROGRAMS = ['ceph-mon', 'ceph', 'monmaptool', 'ceph-kvstore-tool'];
export const PACKAGES = ['ceph-mon', 'ceph-base', 'ceph-common'];

export const MONITORS = ['a', 'b', 'c'] as const;
export type Monitor = (typeof MONITORS)[number];

const LOOPBACK = '127.0.0.1';
const ENOENT = 2;

/** The environment without CEPH_* variables, which could point the tools at another cluster. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('CEPH_')),
);

interface MonitorStatus {
  readonly state: string;
  readonly quorum: readonly number[];
}

export class CephCluster {
  private readonly processes = new Map<Monitor, ChildProcess>();

  private constructor(
    readonly folder: string,
    private readonly ports: readonly number[],
  ) {}

  /** Creates the monitors' stores in an empty folder. No monitor runs yet. */
  static async create(folder: string): Promise<CephCluster> {
    const ports = await freePorts(MONITORS.length, [LOOPBACK]);
    // Sort the ports, because Ceph may rank monitors by address and elects the lowest-ranked monitor
    // as leader.
    ports.sort((a, b) => a - b);
    const cluster = new CephCluster(folder, ports);
    const fsid = randomUUID();
    writeFileSync(join(folder, 'ceph.conf'), cluster.configuration(fsid));
    const members = MONITORS.flatMap((name) => ['--addv', name, cluster.address(name)]);
    await cluster.runCephTool('monmaptool', '--create', '--fsid', fsid, ...members, 'monmap');
    for (const name of MONITORS)
      await cluster.runCephTool(
        'ceph-mon',
        ...cluster.options(name),
        '--mkfs',
        '--monmap',
        'monmap',
      );
    return cluster;
  }

  /** Starts the monitors and waits until all running ones form a quorum. */
  async start(...names: Monitor[]): Promise<void> {
    for (const name of names) {
      const args = ['-c', 'ceph.conf', ...this.options(name), '-f'];
      this.processes.set(name, start('ceph-mon', args, { cwd: this.folder, env, stdio: 'ignore' }));
    }
    await this.leader();
  }

  /** Stops the monitors with SIGTERM, so that they flush their log files before exiting. */
  async stop(...names: Monitor[]): Promise<void> {
    await Promise.all(names.map((name) => stop(this.processes.get(name)!, 'SIGTERM')));
    for (const name of names) this.processes.delete(name);
  }

  /** Waits until all running monitors form a quorum, and returns its leader. */
  async leader(): Promise<Monitor> {
    const names = [...this.processes.keys()];
    const deadline = Date.now() + TIMEOUT_MS;
    while (Date.now() < deadline) {
      await sleep(250);
      for (const [name, child] of this.processes)
        if (!isRunning(child)) throw new Error(`mon.${name} exited:\n${this.endOfLog(name)}`);
      const statuses = await Promise.all(names.map((name) => this.status(name)));
      const hasQuorum = statuses.every(
        (status) =>
          (status?.state === 'leader' || status?.state === 'peon') &&
          status.quorum.length === names.length,
      );
      const leader = names[statuses.findIndex((status) => status?.state === 'leader')];
      if (hasQuorum && leader !== undefined) return leader;
    }
    throw new SystemUnavailable(`no quorum of ${names.join(', ')}:\n${this.endOfLog(names[0]!)}`);
  }

  /** Writes a key and returns once the cluster has acknowledged the write. */
  async put(key: string, value: string): Promise<void> {
    requireSuccess('ceph config-key set', await this.runConfigKeyCommand('set', key, value));
  }

  /** Reads a key. Returns undefined if the cluster answers that the key does not exist. */
  async get(key: string): Promise<string | undefined> {
    const output = await this.runConfigKeyCommand('get', key);
    return output.status === ENOENT && output.stderr.includes('ENOENT')
      ? undefined
      : requireSuccess('ceph config-key get', output).trim();
  }

  /**
   * Performs Ceph's disaster recovery procedure: it rewrites a stopped monitor's membership list
   * (monmap) so that the monitor is the only member.
   */
  async makeSoleMember(name: Monitor): Promise<void> {
    const removalArgs = MONITORS.filter((otherMonitor) => otherMonitor !== name).flatMap(
      (otherMonitor) => ['--rm', otherMonitor],
    );
    await this.runCephTool('ceph-mon', ...this.options(name), '--extract-monmap', 'alone');
    await this.runCephTool('monmaptool', 'alone', ...removalArgs);
    await this.runCephTool('ceph-mon', ...this.options(name), '--inject-monmap', 'alone');
  }

  /** Returns the checksum of each Paxos version (slot) in the store of a stopped monitor. */
  async checksums(name: Monitor): Promise<Map<number, string>> {
    const store = `store.${name}/store.db`;
    const checksumOutput = await this.runCephTool(
      'ceph-kvstore-tool',
      'rocksdb',
      store,
      'list-crc',
      'paxos',
    );
    const rows = [...checksumOutput.matchAll(/^paxos\s+(\d+)\s+(\d+)$/gm)];
    return new Map(rows.map(([, version, checksum]) => [Number(version), checksum!]));
  }

  private configuration(fsid: string): string {
    return `[global]
fsid = ${fsid}
mon_host = ${MONITORS.map((name) => this.address(name)).join(',')}
auth_cluster_required = none
auth_service_required = none
auth_client_required = none
keyring = ${this.folder}/keyring
run_dir = ${this.folder}
crash_dir = ${this.folder}/crash
log_file =
[mon]
mon_data = ${this.folder}/store.$id
log_file = ${this.folder}/mon.$id.log
mon_cluster_log_to_file = false
mon_data_avail_crit = 0
paxos_propose_interval = 0.2
debug_paxos = 10
`;
  }

  private address(name: Monitor): string {
    return `[v2:${LOOPBACK}:${this.ports[MONITORS.indexOf(name)]}]`;
  }

  private options(name: Monitor): string[] {
    return ['-i', name, '--public-addrv', this.address(name)];
  }

  private async runCephTool(program: string, ...args: string[]): Promise<string> {
    const options = { cwd: this.folder, env };
    return requireSuccess(program, await run(program, ['-c', 'ceph.conf', ...args], options));
  }

  /**
   * Runs `ceph config-key` against the running monitors only, because another process may have
   * taken a stopped monitor's port.
   */
  private runConfigKeyCommand(...args: string[]): Promise<Output> {
    const hosts = [...this.processes.keys()].map((name) => this.address(name)).join(',');
    const options = ['-c', 'ceph.conf', '--mon-host-override', hosts];
    return run('ceph', [...options, 'config-key', ...args], { cwd: this.folder, env });
  }

  /** Queries the monitor's admin socket. Returns undefined if it does not answer. */
  private async status(name: Monitor): Promise<MonitorStatus | undefined> {
    const socket = connect(join(this.folder, `ceph-mon.${name}.asok`));
    socket.setTimeout(10_000, () => socket.destroy());
    socket.write('{"prefix":"mon_status"}\0');
    try {
      const chunks: Buffer[] = [];
      for await (const chunk of socket) chunks.push(chunk as Buffer);
      // The admin socket's response starts with a four-byte length prefix, which is skipped here.
      return JSON.parse(Buffer.concat(chunks).toString('utf8', 4)) as MonitorStatus;
    } catch {
      return undefined;
    }
  }

  private endOfLog(name: Monitor): string {
    const log = readFileSync(join(this.folder, `mon.${name}.log`), 'utf8');
    return log.split('\n').slice(-20).join('\n');
  }
}

function requireSuccess(command: string, { status, stdout, stderr }: Output): string {
  if (status !== 0) throw new Error(`${command} ended with ${status ?? 'a signal'}: ${stderr}`);
  return stdout;
}
