/** A connection to one Cassandra node, through the Node.js driver. */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { DRIVER_FOLDER } from './cassandra-install.js';
import { TIMEOUT_MS } from './processes.js';
import { SystemUnavailable } from './system.js';

export type Row = Readonly<Record<string, unknown>>;
type Consistency = 'one' | 'quorum' | 'all' | 'serial';

export interface Query {
  readonly text: string;
  /** A query with parameters is sent as a prepared statement. */
  readonly parameters?: readonly (string | number)[];
  readonly consistency: Consistency;
  readonly isTraced?: boolean;
}

/** The driver is downloaded on demand, so its own type declarations are not available. */
interface Driver {
  readonly Client: new (options: object) => DriverClient;
  readonly types: { readonly consistencies: Readonly<Record<Consistency, number>> };
  readonly policies: {
    readonly loadBalancing: {
      readonly RoundRobinPolicy: new () => object;
      readonly AllowListPolicy: new (child: object, endpoints: string[]) => object;
    };
    readonly retry: { readonly FallthroughRetryPolicy: new () => object };
  };
}

interface DriverClient {
  execute(text: string, parameters: unknown, options: object): Promise<{ rows?: Row[] }>;
  shutdown(): Promise<void>;
}

const loadDriver = (): Driver =>
  createRequire(join(DRIVER_FOLDER, 'package.json'))('cassandra-driver') as Driver;

export class CassandraClient {
  private readonly driver = loadDriver();
  private readonly client: DriverClient;

  /** The connection opens with the first query. */
  constructor(private readonly endpoint: string) {
    const { AllowListPolicy, RoundRobinPolicy } = this.driver.policies.loadBalancing;
    this.client = new this.driver.Client({
      contactPoints: [endpoint],
      policies: {
        loadBalancing: new AllowListPolicy(new RoundRobinPolicy(), [endpoint]),
        // A retry would run one operation of the history twice.
        retry: new this.driver.policies.retry.FallthroughRetryPolicy(),
      },
      protocolOptions: { maxVersion: 4 },
      socketOptions: { connectTimeout: TIMEOUT_MS, readTimeout: TIMEOUT_MS },
      isMetadataSyncEnabled: false,
    });
  }

  /** Returns the first row of the result. */
  async execute({ text, parameters, consistency, isTraced }: Query): Promise<Row | undefined> {
    const options = {
      prepare: parameters !== undefined,
      consistency: this.driver.types.consistencies[consistency],
      traceQuery: isTraced,
    };
    try {
      return (await this.client.execute(text, parameters, options)).rows?.[0];
    } catch (error) {
      throw new SystemUnavailable(`${this.endpoint} did not execute ${text}: ${String(error)}`);
    }
  }

  close(): Promise<void> {
    return this.client.shutdown();
  }
}
