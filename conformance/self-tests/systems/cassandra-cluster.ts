/** Three real Cassandra nodes on loopback addresses, with all their files in one folder. */

import type { ChildProcess } from 'node:child_process';
import { closeSync, cpSync, openSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CassandraClient } from './cassandra-client.js';
import { CQLSH_FOLDER, CQLSH_PYTHON, findJava } from './cassandra-install.js';
import {
  type Node,
  type Ports,
  type Release,
  addressOf,
  configureNode,
  dataFolderOf,
  logFileOf,
  NODES,
} from './cassandra-node.js';
import { freePorts } from './ports.js';
import { isRunning, run, start, stop, TIMEOUT_MS } from './processes.js';
import { SystemUnavailable } from './system.js';

export const REPLICATION = "replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";

/** Three JVMs that start at once need far longer than any other step. */
const START_TIMEOUT_MS = 2 * TIMEOUT_MS;

export class CassandraCluster {
  private readonly processes = new Map<Node, ChildProcess>();
  private readonly clients = new Map<Node, CassandraClient>();

  private constructor(
    readonly folder: string,
    private readonly release: Release,
    private readonly ports: Ports,
  ) {}

  /** No node runs yet. */
  static async create(folder: string, release: Release): Promise<CassandraCluster> {
    const [storage, client] = await freePorts(2, NODES.map(addressOf));
    return new CassandraCluster(folder, release, { storage: storage!, client: client! });
  }

  /** Starts all nodes for the first time, and waits until each has the schema. */
  async bootstrap(schema: readonly string[]): Promise<void> {
    await this.launch(NODES);
    const statements = [
      // With the default of two replicas, trace rows are lost while a node is down.
      `ALTER KEYSPACE system_traces WITH ${REPLICATION}`,
      ...schema,
      // A node that knows the last table knows the others too.
      `CREATE KEYSPACE probe WITH ${REPLICATION}`,
      'CREATE TABLE probe.empty (id int PRIMARY KEY)',
    ];
    for (const text of statements) await this.client(1).execute({ text, consistency: 'one' });
    await this.waitForPeers();
  }

  /** Starts stopped nodes, and waits until all running nodes reach each other. */
  async restart(...nodes: Node[]): Promise<void> {
    await this.launch(nodes);
    await this.waitForPeers();
  }

  /** Stops nodes with SIGTERM, so that the others do not wait for the failure detector. */
  async stop(...nodes: Node[]): Promise<void> {
    await this.waitForTraceRows();
    await Promise.all(
      nodes.map(async (node) => {
        await this.client(node).close();
        await stop(this.processes.get(node)!, 'SIGTERM');
        this.processes.delete(node);
      }),
    );
  }

  /** Closes the clients, whose timers would keep the test's process alive. */
  async disconnect(): Promise<void> {
    await Promise.all([...this.clients.values()].map((client) => client.close()));
  }

  client(node: Node): CassandraClient {
    return this.clients.get(node)!;
  }

  /** Copies the files of a running node, as a snapshot of its virtual machine's disk would. */
  takeDiskImage(node: Node): void {
    const child = this.processes.get(node)!;
    const data = join(this.folder, dataFolderOf(node));
    child.kill('SIGSTOP');
    try {
      cpSync(data, `${data}.image`, { recursive: true });
    } catch (error) {
      throw new SystemUnavailable(`could not copy the files of node ${node}: ${String(error)}`);
    } finally {
      child.kill('SIGCONT');
    }
  }

  /** Replaces the files of a stopped node with its disk image. */
  restoreDiskImage(node: Node): void {
    const data = join(this.folder, dataFolderOf(node));
    rmSync(data, { recursive: true });
    renameSync(`${data}.image`, data);
  }

  /** Runs statements in cqlsh, connected to node 1, and returns its output. */
  async cqlsh(...statements: string[]): Promise<string> {
    const timeoutSeconds = TIMEOUT_MS / 1000;
    const args = [
      join(CQLSH_FOLDER, 'bin/cqlsh'),
      `--connect-timeout=${timeoutSeconds}`,
      `--request-timeout=${timeoutSeconds}`,
      `--execute=${statements.map((statement) => `${statement};`).join('\n')}`,
      addressOf(1),
      String(this.ports.client),
    ];
    const env = { ...process.env, HOME: this.folder, PYTHONPATH: CQLSH_FOLDER };
    const { status, stdout, stderr } = await run(CQLSH_PYTHON, args, { cwd: this.folder, env });
    if (status !== 0)
      throw new SystemUnavailable(`cqlsh ended with ${status ?? 'a signal'}: ${stderr}`);
    return stdout;
  }

  /** Exports all trace rows to a CSV file in the cluster's folder. All nodes must be running. */
  async exportTraceRows(file: string): Promise<void> {
    await this.waitForTraceRows();
    await this.cqlsh(
      'CONSISTENCY ALL',
      `COPY system_traces.events TO '${file}' WITH HEADER = true`,
    );
  }

  private async launch(nodes: readonly Node[]): Promise<void> {
    const java = findJava(this.release.version)!;
    for (const node of nodes) {
      const args = configureNode(node, this.folder, this.release, this.ports);
      const log = openSync(join(this.folder, logFileOf(node)), 'a');
      this.processes.set(
        node,
        start(java, args, { cwd: this.folder, stdio: ['ignore', log, log] }),
      );
      closeSync(log);
    }
    for (const node of nodes)
      await this.waitUntil(`node ${node} answers`, START_TIMEOUT_MS, async () => {
        // The driver does not use a host again soon after a failed connection.
        await this.clients.get(node)?.close();
        this.clients.set(node, new CassandraClient(`${addressOf(node)}:${this.ports.client}`));
        await this.client(node).execute({ text: 'SELECT * FROM system.local', consistency: 'one' });
        return true;
      });
  }

  /** The consistency level that needs an answer from every running node. */
  private get allRunningNodes(): 'all' | 'quorum' {
    return this.processes.size === NODES.length ? 'all' : 'quorum';
  }

  private async waitForPeers(): Promise<void> {
    const text = 'SELECT * FROM probe.empty WHERE id = 0';
    for (const node of this.processes.keys())
      await this.waitUntil(`node ${node} reaches its peers`, TIMEOUT_MS, async () => {
        await this.client(node).execute({ text, consistency: this.allRunningNodes });
        return true;
      });
  }

  /**
   * Cassandra writes trace rows in the background and drops them under load. It also logs each row,
   * so the log files tell when the table is complete.
   */
  private async waitForTraceRows(): Promise<void> {
    const text = 'SELECT count(*) FROM system_traces.events';
    await this.waitUntil('all trace rows are stored', TIMEOUT_MS, async () => {
      const row = await this.client(1).execute({ text, consistency: this.allRunningNodes });
      const loggedRows = NODES.flatMap((node) => this.readLog(node).match(/ - Adding </g) ?? []);
      return Number(row?.count) >= loggedRows.length;
    });
  }

  /** Polls the condition. A query that fails counts as "not yet". */
  private async waitUntil(
    description: string,
    timeoutMs: number,
    isMet: () => Promise<boolean>,
  ): Promise<void> {
    const deadline = Date.now() + timeoutMs;
    let lastFailure = '';
    while (Date.now() < deadline) {
      await sleep(1000);
      for (const [node, child] of this.processes)
        if (!isRunning(child))
          throw new SystemUnavailable(`node ${node} exited:\n${this.readLog(node).slice(-2000)}`);
      try {
        if (await isMet()) return;
      } catch (error) {
        if (!(error instanceof SystemUnavailable)) throw error;
        lastFailure = `: ${error.message}`;
      }
    }
    throw new SystemUnavailable(`timed out waiting until ${description}${lastFailure}`);
  }

  private readLog(node: Node): string {
    return readFileSync(join(this.folder, logFileOf(node)), 'utf8');
  }
}
