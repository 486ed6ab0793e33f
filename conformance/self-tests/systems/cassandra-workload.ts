/**
 * Lightweight transactions on registers, recorded as a Jepsen history. A register is the static
 * column of a partition with a composite key. Two tables use the same keys.
 */

import type { CassandraClient, Query, Row } from './cassandra-client.js';
import { REPLICATION } from './cassandra-cluster.js';
import { SystemUnavailable } from './system.js';

export const TABLES = ['bank.accounts', 'bank.limits'] as const;

export const SCHEMA = [
  `CREATE KEYSPACE bank WITH ${REPLICATION}`,
  ...TABLES.map(
    (table) =>
      `CREATE TABLE ${table} (tenant text, shard int, entry int, memo text, amount int STATIC, ` +
      'PRIMARY KEY ((tenant, shard), entry))',
  ),
];

export interface Register {
  readonly table: (typeof TABLES)[number];
  readonly shard: number;
}

/** A number, or the marker of a prepared statement's parameter. */
type Operand = number | '?';

const partition = (shard: Operand): string => `tenant = 'acme' AND shard = ${shard}`;

const create = ({ table, shard }: Register): string =>
  `INSERT INTO ${table} (tenant, shard, amount) VALUES ('acme', ${shard}, 0) IF NOT EXISTS`;

const select = ({ table, shard }: Register): string =>
  `SELECT amount FROM ${table} WHERE ${partition(shard)} LIMIT 1`;

const update = (table: string, shard: Operand, from: Operand, to: Operand): string =>
  `UPDATE ${table} SET amount = ${to} WHERE ${partition(shard)} IF amount = ${from}`;

/** The memo has a comma and quotes, which an export must escape. */
const insertEntry = ({ table, shard }: Register, entry: number): string =>
  `INSERT INTO ${table} (tenant, shard, entry, memo) VALUES ('acme', ${shard}, ${entry}, 'rent, "May"')`;

const updateInBatch = (register: Register, from: number, to: number): string =>
  `BEGIN BATCH ${update(register.table, register.shard, from, to)}; ` +
  `${insertEntry(register, to)}; APPLY BATCH`;

/** A cqlsh session with each kind of statement, on a register that has not been created yet. */
export const shellSession = (register: Register): string[] => [
  'CONSISTENCY QUORUM',
  'TRACING ON',
  create(register),
  update(register.table, register.shard, 0, 1),
  update(register.table, register.shard, 8, 9), // The condition fails.
  updateInBatch(register, 1, 2),
  `DELETE FROM ${register.table} WHERE ${partition(register.shard)} AND entry = 2 IF EXISTS`,
  `${insertEntry(register, 2)} IF NOT EXISTS`,
  'CONSISTENCY SERIAL',
  select(register),
];

export type StatementKind = 'prepared' | 'batch';

export class Workload {
  private readonly lines: string[] = [];
  private operationCount = 0;
  private lastAmount = 100;

  /** The client history in EDN. */
  get history(): string {
    return this.lines.join('');
  }

  async create(client: CassandraClient, register: Register): Promise<void> {
    const query = { text: create(register), consistency: 'quorum' } as const;
    await this.record(client, register, query, 'write', '0');
  }

  async read(client: CassandraClient, register: Register): Promise<number> {
    const query = { text: select(register), consistency: 'serial' } as const;
    return Number((await this.record(client, register, query, 'read', 'nil'))?.amount);
  }

  /** Writes an amount that no other operation writes. Returns whether the condition held. */
  async compareAndSet(
    client: CassandraClient,
    register: Register,
    kind: StatementKind,
    from: number,
  ): Promise<boolean> {
    const to = ++this.lastAmount;
    const statement =
      kind === 'prepared'
        ? { text: update(register.table, '?', '?', '?'), parameters: [to, register.shard, from] }
        : { text: updateInBatch(register, from, to) };
    const query = { ...statement, consistency: 'quorum' } as const;
    const row = await this.record(client, register, query, 'cas', `[${from} ${to}]`);
    return row?.['[applied]'] === true;
  }

  /** Reads and updates the register several times, while other clients may do the same. */
  async contend(client: CassandraClient, register: Register, kind: StatementKind): Promise<void> {
    for (let round = 0; round < 4; round++) {
      try {
        await this.compareAndSet(client, register, kind, await this.read(client, register));
      } catch (error) {
        // Under contention, a healthy cluster may answer that the outcome is unknown.
        if (!(error instanceof SystemUnavailable)) throw error;
      }
    }
  }

  private async record(
    client: CassandraClient,
    { table, shard }: Register,
    query: Query,
    operation: 'read' | 'write' | 'cas',
    argument: string,
  ): Promise<Row | undefined> {
    // Each operation has its own process, because a process may not go on after an unknown outcome.
    const processId = this.operationCount++;
    const note = (type: string, value: string): void => {
      this.lines.push(
        `{:process ${processId}, :type :${type}, :f :${operation}, :value ["${table}/${shard}" ${value}]}\n`,
      );
    };
    note('invoke', argument);
    try {
      const row = await client.execute({ ...query, isTraced: true });
      if (operation === 'read') note('ok', row === undefined ? 'nil' : String(row.amount));
      else note(row?.['[applied]'] === true ? 'ok' : 'fail', argument);
      return row;
    } catch (error) {
      note('info', argument);
      throw error;
    }
  }
}
