/** The configuration and command line of one Cassandra node. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { jarFolder } from './cassandra-install.js';

export const NODES = [1, 2, 3] as const;
export type Node = (typeof NODES)[number];

export const PAXOS_VARIANTS = ['v1', 'v2'] as const;

export interface Release {
  readonly version: string;
  readonly paxos: (typeof PAXOS_VARIANTS)[number];
}

export interface Ports {
  readonly storage: number;
  readonly client: number;
}

/** Trace rows name a node by its address, so each node has a loopback address of its own. */
export const addressOf = (node: Node): string => `127.0.0.1${node}`;
export const logFileOf = (node: Node): string => `n${node}.log`;
export const dataFolderOf = (node: Node): string => `data${node}`;

const REQUEST_TIMEOUT_MS = 30_000;

/** Cassandra's own line pattern, with the two loggers that the map `cassandra-log` needs. */
const LOGBACK = `<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%-5level [%thread] %date{ISO8601} %F:%L - %msg%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="out"/></root>
  <logger name="org.apache.cassandra.service.paxos" level="TRACE"/>
  <logger name="org.apache.cassandra.tracing" level="TRACE"/>
</configuration>
`;

/** The JDK packages whose internals Cassandra uses. */
const OPENED_PACKAGES = [
  'java.io',
  'java.lang',
  'java.lang.ref',
  'java.lang.reflect',
  'java.math',
  'java.net',
  'java.nio',
  'java.util',
  'java.util.concurrent',
  'java.util.concurrent.atomic',
  'jdk.internal.misc',
  'jdk.internal.ref',
  'sun.nio.ch',
];

/** Writes the node's configuration files into the folder, and returns the arguments for `java`. */
export function configureNode(
  node: Node,
  folder: string,
  release: Release,
  ports: Ports,
): string[] {
  const settingsFile = join(folder, `n${node}.yaml`);
  const logbackFile = join(folder, `logback${node}.xml`);
  writeFileSync(settingsFile, JSON.stringify(settings(node, release, ports)));
  writeFileSync(logbackFile, LOGBACK);
  const jars = jarFolder(release.version);
  const memoryMeter = readdirSync(jars).find((name) => name.startsWith('jamm-'))!;
  return [
    // The nodes live for a minute, so a quick start matters more than throughput.
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-XX:-UsePerfData',
    '-Xms256m',
    '-Xmx768m',
    ...OPENED_PACKAGES.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
    `-javaagent:${join(jars, memoryMeter)}`,
    '-Djava.net.preferIPv4Stack=true',
    `-Djava.io.tmpdir=${folder}`,
    `-Duser.home=${folder}`,
    `-Dlogback.configurationFile=${logbackFile}`,
    `-Dcassandra.config=${pathToFileURL(settingsFile).href}`,
    `-Dcassandra.storagedir=${join(folder, dataFolderOf(node))}`,
    '-Dcassandra-foreground=yes',
    '-Dcassandra.skip_wait_for_gossip_to_settle=0',
    '-Dcassandra.ring_delay_ms=5000',
    `--class-path=${join(jars, '*')}`,
    'org.apache.cassandra.service.CassandraDaemon',
  ];
}

/** Uses the names of Cassandra 4.0, which later versions still accept. */
function settings(node: Node, { paxos }: Release, ports: Ports): object {
  return {
    cluster_name: 'paxcheck',
    partitioner: 'Murmur3Partitioner',
    endpoint_snitch: 'SimpleSnitch',
    num_tokens: 1,
    initial_token: String(node),
    auto_bootstrap: false,
    auto_snapshot: false,
    listen_address: addressOf(node),
    rpc_address: addressOf(node),
    storage_port: ports.storage,
    native_transport_port: ports.client,
    seed_provider: [
      {
        class_name: 'org.apache.cassandra.locator.SimpleSeedProvider',
        parameters: [{ seeds: NODES.map(addressOf).join(',') }],
      },
    ],
    // A disk image of a running node then contains every write that the node has acknowledged.
    commitlog_sync: 'batch',
    commitlog_segment_size_in_mb: 8,
    // A busy machine must not make a node look dead.
    phi_convict_threshold: 16,
    request_timeout_in_ms: REQUEST_TIMEOUT_MS,
    read_request_timeout_in_ms: REQUEST_TIMEOUT_MS,
    range_request_timeout_in_ms: REQUEST_TIMEOUT_MS,
    write_request_timeout_in_ms: REQUEST_TIMEOUT_MS,
    cas_contention_timeout_in_ms: REQUEST_TIMEOUT_MS,
    // Cassandra 4.0 has only v1, and refuses this setting.
    ...(paxos === 'v1' ? {} : { paxos_variant: paxos }),
  };
}
