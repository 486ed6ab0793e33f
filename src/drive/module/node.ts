/** Whole nodes in this process: a module that exports `createNode`, behind the same commands as an adapter. */
import type {
  DriveAnswer,
  DriveCaps,
  DriveCommand,
  HelloAnswer,
  InitCommand,
  NodeEvent,
  NodeTimer,
  SentMessage,
} from '../../trace/wire/wire.js';
import type { Recorder } from '../adapter/connection.js';
import type { ClientOperation } from './in-process.js';
import { InProcess, answered, operationOf } from './in-process.js';

/** What a node sends, does, and sets; nothing at all: undefined. `skip`: the implementation does not expect this here. */
export type Effects =
  | {
      readonly out?: readonly SentMessage[];
      readonly events?: readonly NodeEvent[];
      readonly timers?: readonly NodeTimer[];
    }
  | { readonly skip: { readonly reason: string } }
  | undefined;

export interface LocalNode {
  /** `operation`: of registers only. */
  propose(value: unknown, operation?: ClientOperation): Effects | Promise<Effects>;
  deliver(message: unknown, from: string): Effects | Promise<Effects>;
  /** For timers that it has set. */
  fire?(timer: string): Effects | Promise<Effects>;
  /** What it does on start. */
  start?(): Effects | Promise<Effects>;
  /** With `capabilities.state`: all that it goes by. */
  state?(): unknown;
}

/** What a module exports to be driven as a cluster. `createNode` restores what it wrote to `init.dir` before, if it claims `crash`. */
export interface NodeModule extends Partial<
  Pick<
    HelloAnswer,
    | 'implementation'
    | 'ballots'
    | 'values'
    | 'profiles'
    | 'complete'
    | 'noop'
    | 'quorums'
    | 'fastQuorums'
    | 'links'
  >
> {
  readonly createNode: (init: InitCommand) => LocalNode | Promise<LocalNode>;
  readonly capabilities?: DriveCaps;
  /** `names`: `init.dir` is a name and no folder. Default: a folder, if `capabilities.crash`. */
  readonly disks?: 'names' | 'folders';
}

type NodeCommand = Extract<DriveCommand, { command: 'propose' | 'deliver' | 'fire' | 'state' }>;

/** Answers commands on behalf of a module, for all of its nodes; the other end of the protocol. */
export class NodeResponder {
  private readonly nodes = new Map<string, LocalNode>();

  constructor(
    private readonly module: NodeModule,
    private readonly name: string,
  ) {}

  answer(command: DriveCommand): Promise<DriveAnswer> {
    return answered(command.id, () => this.body(command));
  }

  private async body(command: DriveCommand): Promise<object> {
    switch (command.command) {
      case 'hello':
        return this.hello();
      case 'init': {
        const node = await this.module.createNode(command);
        this.nodes.set(command.node, node);
        return { ok: true, ...(await node.start?.()) };
      }
      case 'crash':
        this.nodes.delete(command.node!);
        return { ok: true };
      case 'stop':
        return { ok: true };
      case 'propose':
      case 'deliver':
      case 'fire':
      case 'state':
        return this.ask(command, this.nodes.get(command.node!));
      default:
        return { unsupported: true };
    }
  }

  private async ask(command: NodeCommand, node: LocalNode | undefined): Promise<object> {
    if (node === undefined) throw new Error(`${command.command} before init`);
    switch (command.command) {
      case 'propose':
        return effects(await node.propose(command.value, operationOf(command)));
      case 'deliver':
        return effects(await node.deliver(command.message, command.from!));
      case 'fire':
        return node.fire === undefined
          ? { unsupported: true }
          : effects(await node.fire(command.timer));
      case 'state':
        return node.state === undefined ? { unsupported: true } : { state: node.state() };
    }
  }

  private hello(): object {
    const {
      createNode: _,
      capabilities,
      disks: __,
      implementation = { name: this.name },
      ...rest
    } = this.module;
    const told = Object.fromEntries(
      Object.entries(rest).filter(([field]) =>
        [
          'ballots',
          'values',
          'profiles',
          'complete',
          'noop',
          'quorums',
          'fastQuorums',
          'links',
        ].includes(field),
      ),
    );
    return {
      version: 1,
      implementation,
      roles: ['node'],
      caps: { ...capabilities, cluster: true, restart: false },
      ...told,
    };
  }
}

const effects = (what: Effects): object =>
  what === undefined ? { out: [] } : 'skip' in what ? what : { out: [], ...what };

/** Speaks to a module as to an adapter that is all nodes in one process, without a process: no time-outs. */
export class LocalNodes extends InProcess {
  private readonly responder: NodeResponder;

  constructor(module: NodeModule, name: string, record?: Recorder) {
    super(name, record, 'node');
    this.responder = new NodeResponder(module, name);
  }

  protected override answer(command: DriveCommand): Promise<unknown> {
    return this.responder.answer(command);
  }
}
