/** Where the nodes of a cluster run: a process for each, or one process, or a module, for all of them. */
import type {
  ClientDeed,
  DriveCaps,
  HelloAnswer,
  InitCommand,
  NodeAnswer,
} from '../../trace/wire/wire.js';
import type { CommandBody, Connection } from '../adapter/connection.js';
import { DriverError } from '../adapter/error.js';
import { profileOf } from '../adapter/profile.js';
import { DEEDS } from '../adapter/request.js';

/** What is asked of one node. */
export type NodeRequest = Extract<
  CommandBody,
  { command: 'propose' | 'deliver' | 'fire' | 'state' }
>;

/** What a node is told when it begins. */
export type NodeInit = Omit<InitCommand, 'id' | 'command'>;

export interface Hosts {
  readonly hello: HelloAnswer;
  readonly caps: DriveCaps;
  readonly canCrash: boolean;
  /** What clients can do to its register; with nothing here they ask for a value, and no more. */
  readonly deeds: Set<ClientDeed>;
  /** Says with what `init` will be called next for its node: where nodes are processes of their own, they begin all at once. */
  ahead?(body: NodeInit): void;
  /** A node with this disk: new, or restarted. Throws DriverError, as the others do. */
  init(body: NodeInit): Promise<NodeAnswer>;
  ask(node: string, body: NodeRequest): Promise<NodeAnswer>;
  /** Ends the node as a power failure would. */
  crash(node: string): Promise<void>;
  close(): Promise<void>;
}

/** All that there is, until a node says that it does not know it. */
const deedsOf = (hello: HelloAnswer): Set<ClientDeed> =>
  new Set(profileOf(hello) === 'register' ? DEEDS : []);

/** The same nodes, taken for a register though they do not say so: clients ask for values as before. */
export const asRegister = (hosts: Hosts): Hosts => ({
  hello: { ...hosts.hello, profiles: ['register'] },
  caps: hosts.caps,
  canCrash: hosts.canCrash,
  deeds: new Set(),
  ahead: (body) => hosts.ahead?.(body),
  init: (body) => hosts.init(body),
  ask: (node, body) => hosts.ask(node, body),
  crash: (node) => hosts.crash(node),
  close: () => hosts.close(),
});

/** Starts what the nodes need; `connect` makes the connection to a process. Throws DriverError; closes what it started. */
export async function openHosts(
  nodes: readonly string[],
  connect: (node: string) => Connection,
): Promise<Hosts> {
  const connections = new Map(nodes.map((node) => [node, connect(node)]));
  const close = async (): Promise<void> => {
    await Promise.all([...connections.values()].map((connection) => connection.close()));
  };
  try {
    const [first = '', ...others] = nodes;
    const hello = await connections.get(first)!.start();
    if (!hello.roles.some((role) => role === 'node' || role === 'cluster')) {
      throw new DriverError(
        'ADAPTER_ERROR',
        `the adapter offers the roles ${hello.roles.join(', ')}, and neither node nor cluster`,
        {},
        'name node among the roles in the answer to hello; other roles: --role',
      );
    }
    if (hello.caps?.cluster === true) return new Together(connections.get(first)!, hello, close);
    for (const node of others) await connections.get(node)!.start();
    return new Apart(connections, hello, close);
  } catch (error) {
    await close();
    throw error;
  }
}

/** One process is all nodes: only itself can end one of them. */
class Together implements Hosts {
  readonly caps: DriveCaps;
  readonly canCrash: boolean;
  readonly deeds: Set<ClientDeed>;

  constructor(
    private readonly connection: Connection,
    readonly hello: HelloAnswer,
    readonly close: () => Promise<void>,
  ) {
    this.deeds = deedsOf(hello);
    this.caps = hello.caps ?? {};
    this.canCrash = this.caps.crash === true;
  }

  init(body: NodeInit): Promise<NodeAnswer> {
    return must(this.connection, { command: 'init', ...body });
  }

  ask(node: string, body: NodeRequest): Promise<NodeAnswer> {
    return answerOf(this.connection, { ...body, node });
  }

  async crash(node: string): Promise<void> {
    await must(this.connection, { command: 'crash', node });
  }
}

/** A process for each node. */
class Apart implements Hosts {
  readonly caps: DriveCaps;
  readonly canCrash: boolean;
  readonly deeds: Set<ClientDeed>;
  private readonly ended = new Set<string>();

  constructor(
    private readonly connections: ReadonlyMap<string, Connection>,
    readonly hello: HelloAnswer,
    readonly close: () => Promise<void>,
  ) {
    this.deeds = deedsOf(hello);
    this.caps = hello.caps ?? {};
    this.canCrash = this.caps.crash === true || this.caps.restart === true;
  }

  ahead(body: NodeInit): void {
    if (!this.ended.has(body.node))
      this.connections.get(body.node)!.ahead?.([{ command: 'init', ...body }]);
  }

  async init(body: NodeInit): Promise<NodeAnswer> {
    const connection = this.connections.get(body.node)!;
    const isBack = this.ended.delete(body.node);
    if (isBack) await connection.start();
    const answer = await must(connection, { command: 'init', ...body });
    // It will be killed again, most likely.
    if (isBack) connection.prepare?.();
    return answer;
  }

  ask(node: string, body: NodeRequest): Promise<NodeAnswer> {
    return answerOf(this.connections.get(node)!, { ...body, node });
  }

  async crash(node: string): Promise<void> {
    const connection = this.connections.get(node)!;
    if (this.caps.crash === true) {
      await must(connection, { command: 'crash', node });
      return;
    }
    await connection.kill();
    this.ended.add(node);
  }
}

/** The answers of nodes have a schema of their own, by which they were checked. */
const answerOf = async (connection: Connection, body: CommandBody): Promise<NodeAnswer> =>
  (await connection.call(body)) as unknown as NodeAnswer;

async function must(connection: Connection, body: CommandBody): Promise<NodeAnswer> {
  const answer = await answerOf(connection, body);
  if ('ok' in answer) return answer;
  const why = 'skip' in answer ? answer.skip.reason : 'unsupported';
  throw new DriverError(
    'ADAPTER_ERROR',
    `the adapter does not do ${body.command}: ${why}`,
    { command: JSON.stringify(body) },
    'claim in hello only what the adapter can do',
  );
}
