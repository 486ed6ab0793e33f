/** A leader or learner under test: it takes inputs and returns wire messages, wherever it runs. */

import { memoizeByKey } from '../../../base/memoize.js';
import type { ClientRequest } from '../../../trace/client-request.js';
import type {
  ColocatedOutAnswer,
  DriveAnnouncement,
  DriveCaps,
  DriveDecision,
  DriveReply,
  DriveRequest,
  DriveRoleOutput,
  HelloAnswer,
} from '../../../trace/wire/wire.js';
import type { CommandBody, Connection } from '../../adapter/connection.js';
import { DriverError } from '../../adapter/error.js';
import { fastQuorumRule } from '../../adapter/fast-quorums.js';
import { type ValueKind, type DriveProfile, singleRoleProfileOf } from '../../adapter/profiles.js';
import { requireRole } from '../../adapter/roles.js';
import type { Disks } from '../../adapter/temp-folder.js';
import { type Factories, type SubjectHello, Terms, withExportedRoles } from '../../terms.js';
import { BallotNumbering, COLOCATED_LEADER_IDS, LEADER_IDS } from './ballots.js';

export type RoleName = 'leader' | 'learner';

/** An input to a leader or learner. */
export type RoleInput =
  | ({ readonly kind: 'propose' } & ClientRequest)
  | { readonly kind: 'fire' }
  | { readonly kind: 'restart' }
  /**
   * An input that permanently isolates the current node. Later inputs go to a new node that runs
   * the same implementation.
   */
  | { readonly kind: 'another'; readonly node: string }
  /** Only a colocated node receives requests, which come from rival leaders. */
  | {
      readonly kind: 'deliver';
      readonly from: string;
      readonly message: DriveReply | DriveRequest;
    };

/** The implementation's response to one input. */
export interface RoleOutcome {
  readonly out: readonly DriveAnnouncement[];
  /** The reason why the adapter did not pass the input to the implementation. */
  readonly skipped?: string;
  /** A colocated node's replies to rival leaders. Absent if there are none. */
  readonly replies?: readonly DriveReply[];
  /** The decisions that its promise reports instead of votes. They are also announced in `out`. */
  readonly decided?: readonly DriveDecision[];
}

export const isSilent = ({ out, replies }: RoleOutcome): boolean =>
  out.length === 0 && replies === undefined;

/** The node id of the implementation in a scenario, and the ids of the acceptors around it. */
export interface NodePlacement {
  readonly node: string;
  readonly acceptors: readonly [string, ...string[]];
}

export interface RoleSubject {
  readonly role: RoleName;
  readonly implementation: HelloAnswer['implementation'];
  readonly caps: DriveCaps;
  readonly terms: Terms;
  readonly ballots: BallotNumbering;
  /** The kind of values that the adapter declares it supports. */
  readonly valueKind: ValueKind;
  readonly profile: DriveProfile;
  /** False if the adapter declares no profile, so that `profile` is the default. */
  readonly declaresProfile: boolean;
  /** For Multi-Paxos: the no-op value, which needs no client request, if there is one. */
  readonly noop: unknown;
  /** How the node is restarted: by the `crash` command, by killing its process, or not at all. */
  readonly restartMode: 'crash' | 'kill' | 'none';
  /**
   * Starts a new node with an empty disk. `upcomingInputs` lists the inputs that will follow, for
   * pipelining. Like `sendInput`, it throws DriverError.
   */
  startFresh(placement: NodePlacement, upcomingInputs?: readonly RoleInput[]): Promise<void>;
  /** Returns true if these inputs can be sent before the previous sequence has been answered. */
  canPipeline(inputs: readonly RoleInput[]): boolean;
  /**
   * Pipelines these sequences, each for a new node. The caller must run them next, in this order.
   */
  pipeline(placement: NodePlacement, sequences: readonly (readonly RoleInput[])[]): void;
  sendInput(input: RoleInput): Promise<RoleOutcome>;
  /** Restarts the adapter after a failure. Throws DriverError. */
  restartAfterFailure(): Promise<void>;
}

/**
 * Starts the connection and returns the leader or learner. Throws DriverError, also if the adapter
 * lacks the role.
 */
export async function openRoleSubject(
  connection: Connection,
  disks: Disks,
  role: RoleName,
  seed: number,
  module?: Factories,
): Promise<RoleSubject> {
  const hello = withExportedRoles(await connection.start(), module);
  const { hasFastBallots, hasMutableValue, id } = singleRoleProfileOf(hello);
  requireRole(hello.roles, role);
  const terms = new Terms(hello);
  if (isColocatedLeader({ role, caps: hello.caps ?? {} }) && (hasFastBallots || hasMutableValue))
    throw new DriverError(
      'ADAPTER_ERROR',
      `The ${terms.noun} declares ${terms.capability('colocated')} with the profile "${id}", but colocated nodes ` +
        'can be tested only in single-decree Paxos and Multi-Paxos',
      {},
      'Test whole nodes with --role cluster, or test the leader and the acceptor separately.',
    );
  return new ConnectedRole(connection, disks, role, seed, hello);
}

export const isColocatedLeader = ({ role, caps }: Pick<RoleSubject, 'role' | 'caps'>): boolean =>
  role === 'leader' && caps.colocated === true;

const pickRequestFields = ({ value, does, expected }: ClientRequest): ClientRequest => ({
  value,
  ...(does !== undefined && { does }),
  ...(expected !== undefined && { expected }),
});

function commandFor(input: Exclude<RoleInput, { kind: 'restart' | 'another' }>): CommandBody {
  switch (input.kind) {
    case 'propose':
      return { command: 'propose', ...pickRequestFields(input) };
    case 'fire':
      return { command: 'fire', timer: 'retry' };
    case 'deliver':
      return { command: 'deliver', message: input.message, from: input.from };
  }
}

export const hasSlotNumber = (message: DriveRoleOutput): boolean =>
  message.kind === 'promise'
    ? message.floor !== undefined || message.votes.some(({ slot }) => slot !== undefined)
    : message.kind !== 'prepare' && message.slot !== undefined;

const isReply = (message: DriveRoleOutput): message is DriveReply =>
  message.kind === 'promise' || message.kind === 'accepted' || message.kind === 'nack';

const NO_OUTPUT: RoleOutcome = { out: [] };

class ConnectedRole implements RoleSubject {
  readonly implementation: HelloAnswer['implementation'];
  readonly caps: DriveCaps;
  readonly terms: Terms;
  readonly ballots: BallotNumbering;
  readonly valueKind: ValueKind;
  readonly declaresProfile: boolean;
  readonly profile: DriveProfile;
  readonly noop: unknown;
  private placement: NodePlacement = { node: '', acceptors: [''] };
  private diskPath = '';
  /**
   * The inputs of the running test sequence that have not been sent yet. Empty unless the caller
   * listed them in advance for pipelining.
   */
  private upcomingInputs: readonly RoleInput[] = [];
  /** The number of pipelined sequences that have not been started yet. */
  private pipelinedCount = 0;
  /**
   * Caches commands by input, so that the connection can recognize a pipelined command by identity.
   */
  private cachedCommandFor = memoizeByKey(commandFor);

  constructor(
    private readonly connection: Connection,
    private readonly disks: Disks,
    readonly role: RoleName,
    private readonly seed: number,
    hello: SubjectHello,
  ) {
    this.implementation = hello.implementation;
    this.caps = hello.caps ?? {};
    this.terms = new Terms(hello);
    this.profile = singleRoleProfileOf(hello);
    this.declaresProfile = hello.profiles !== undefined;
    this.noop = hello.noop;
    this.valueKind = hello.values?.kind ?? 'string';
    this.ballots = new BallotNumbering(
      hello.ballots?.kind ?? 'integer',
      Number(hello.ballots?.max ?? Infinity),
      isColocatedLeader({ role, caps: this.caps }) ? COLOCATED_LEADER_IDS : LEADER_IDS,
      0,
      this.terms,
    );
  }

  get restartMode(): 'crash' | 'kill' | 'none' {
    if (this.caps.crash === true) return 'crash';
    return this.caps.restart === true ? 'kill' : 'none';
  }

  async startFresh(
    placement: NodePlacement,
    upcomingInputs: readonly RoleInput[] = [],
  ): Promise<void> {
    this.upcomingInputs = upcomingInputs;
    await this.startNode(placement);
  }

  private async startNode(placement: NodePlacement): Promise<void> {
    this.placement = placement;
    this.diskPath = this.disks.next();
    if (this.pipelinedCount > 0) this.pipelinedCount--;
    else this.sendAhead();
    await this.init();
  }

  canPipeline(inputs: readonly RoleInput[]): boolean {
    return this.caps.pipelining === true && !inputs.some((input) => this.endsPipelining(input));
  }

  pipeline(placement: NodePlacement, sequences: readonly (readonly RoleInput[])[]): void {
    const commandBodies: CommandBody[] = [];
    this.cachedCommandFor = memoizeByKey(commandFor);
    for (const inputs of sequences)
      commandBodies.push(
        ...this.commandsFor(
          this.initCommand(placement, this.disks.reserve(this.pipelinedCount++)),
          inputs,
        ),
      );
    this.connection.sendAhead?.(commandBodies);
  }

  private sendAhead(): void {
    if (this.caps.pipelining === true)
      this.connection.sendAhead?.(
        this.commandsFor(this.initCommand(this.placement, this.diskPath), this.upcomingInputs),
      );
  }

  /**
   * Returns true if the input needs a new process or a new data folder. Commands cannot be
   * pipelined past such an input.
   */
  private endsPipelining({ kind }: RoleInput): boolean {
    return kind === 'another' || (kind === 'restart' && this.restartMode !== 'crash');
  }

  /** Returns `init` and the commands for the inputs, up to the first input that ends pipelining. */
  private commandsFor(init: CommandBody, inputs: readonly RoleInput[]): CommandBody[] {
    const commandBodies = [init];
    for (const input of inputs) {
      if (this.endsPipelining(input)) break;
      if (input.kind === 'restart') commandBodies.push({ command: 'crash' }, init);
      else if (input.kind !== 'another') commandBodies.push(this.cachedCommandFor(input));
    }
    return commandBodies;
  }

  async sendInput(input: RoleInput): Promise<RoleOutcome> {
    this.upcomingInputs = this.upcomingInputs.slice(1);
    if (input.kind === 'restart') return this.restart();
    if (input.kind !== 'another') return this.sendCommand(this.cachedCommandFor(input));
    await this.startNode({ ...this.placement, node: input.node });
    return NO_OUTPUT;
  }

  async restartAfterFailure(): Promise<void> {
    await this.connection.restartAfterFailure?.();
    this.pipelinedCount = 0;
    this.disks.discardReserved();
  }

  private async sendCommand(body: CommandBody): Promise<RoleOutcome> {
    const answer = await this.connection.call(body);
    if ('skip' in answer) return { out: [], skipped: answer.skip.reason };
    if ('unsupported' in answer) return { out: [], skipped: `${body.command} is not supported` };
    // The cast is safe because the answer was validated against the leader and learner schema.
    const { out: messages = [], decided = [] } = answer as Partial<ColocatedOutAnswer>;
    const out = [
      ...messages,
      ...decided.map((decision) => ({ kind: 'decided', ...decision }) as const),
    ];
    if (!this.profile.hasSlots && out.some(hasSlotNumber))
      throw new DriverError(
        'ADAPTER_INVALID_ANSWER',
        `The ${this.terms.noun} named a slot without declaring Multi-Paxos`,
        {},
        `Omit "slot", or ${this.terms.declare('profiles', '["multi"]')}.`,
      );
    for (const message of out) if (message.kind === 'accept') this.checkProposal(message);
    if (out.length === 0) return NO_OUTPUT;
    const [announcements, replies] = [
      out.filter((message) => !isReply(message)),
      out.filter(isReply),
    ];
    return {
      out: announcements,
      ...(replies.length > 0 && { replies }),
      ...(decided.length > 0 && { decided }),
    };
  }

  private checkProposal({ value, any }: Extract<DriveAnnouncement, { kind: 'accept' }>): void {
    const invalidAcceptError = (problem: string, hint: string): DriverError =>
      new DriverError(
        'ADAPTER_INVALID_ANSWER',
        `The ${this.terms.noun} sent an accept ${problem}`,
        {},
        hint,
      );
    if ((value === undefined) === (any === undefined))
      throw invalidAcceptError(
        any === undefined ? 'without a value' : 'with both "any" and a value',
        'Set "value" to the value that the leader proposes.',
      );
    if (any === true && !this.profile.hasFastBallots)
      throw invalidAcceptError(
        'with "any" without declaring Fast Paxos',
        `Propose a value, or ${this.terms.declare('profiles', '["fast"]')}.`,
      );
  }

  private async restart(): Promise<RoleOutcome> {
    if (this.restartMode === 'crash') await this.callExpectingOk({ command: 'crash' });
    else {
      await this.connection.kill();
      await this.connection.start();
      this.sendAhead();
    }
    await this.init();
    return NO_OUTPUT;
  }

  private init(): Promise<void> {
    return this.callExpectingOk(this.initCommand(this.placement, this.diskPath));
  }

  private initCommand(placement: NodePlacement, dir: string): CommandBody {
    const { ballots, role } = this;
    return {
      command: 'init',
      node: placement.node,
      nodes: [...placement.acceptors],
      ...(role === 'leader' && { leaders: [...ballots.leaderIds] }),
      role,
      quorums: { kind: 'majority' },
      ...(this.profile.hasFastBallots && {
        fastQuorums: fastQuorumRule(placement.acceptors.length),
      }),
      ballots:
        ballots.kind === 'integer'
          ? { kind: 'integer' }
          : { kind: 'pair', owners: [...ballots.leaderIds] },
      dir,
      seed: this.seed,
    };
  }

  private async callExpectingOk(body: CommandBody): Promise<void> {
    const answer = await this.connection.call(body);
    if ('ok' in answer) return;
    throw new DriverError(
      'ADAPTER_ERROR',
      `The ${this.terms.noun} does not support the ${body.command} command: ` +
        ('skip' in answer ? answer.skip.reason : 'unsupported'),
      { command: body.command },
      'Implement it, or remove the capability that needs it.',
    );
  }
}
