/** A leader or learner under test: inputs in, announcements out, in the words of the wire. Where it runs does not show. */
import type {
  DriveAnnouncement,
  DriveCaps,
  DriveReply,
  HelloAnswer,
} from '../../trace/wire/wire.js';
import { once } from '../../base/once.js';
import type { ValueKind } from '../acceptor/acceptor.js';
import type { CommandBody, Connection } from '../adapter/connection.js';
import { DriverError } from '../adapter/error.js';
import type { Profile } from '../adapter/profile.js';
import { profileOf } from '../adapter/profile.js';
import type { ClientRequest } from '../adapter/request.js';
import type { Disks } from '../adapter/temp-folder.js';
import { Ballots, LEADERS } from './ballots.js';
import { fastRule } from './fast.js';

export type RoleName = 'leader' | 'learner';

/** What a leader or learner can be given. */
export type RoleInput =
  | ({ readonly kind: 'propose' } & ClientRequest)
  | { readonly kind: 'fire' }
  | { readonly kind: 'restart' }
  /** Nothing more comes to or from it: what follows is given to another node, which runs the same implementation. */
  | { readonly kind: 'another'; readonly node: string }
  | { readonly kind: 'deliver'; readonly from: string; readonly message: DriveReply };

/** What came of it. */
export interface RoleOutcome {
  readonly out: readonly DriveAnnouncement[];
  /** Why the input was not given to the implementation. */
  readonly skipped?: string;
}

/** Who the subject is in a run. */
export interface Place {
  readonly node: string;
  readonly acceptors: readonly [string, ...string[]];
}

export interface RoleSubject {
  readonly role: RoleName;
  readonly implementation: HelloAnswer['implementation'];
  readonly caps: DriveCaps;
  readonly ballots: Ballots;
  /** What it takes for a value. */
  readonly valueKind: ValueKind;
  /** Whether it says that its value changes; undefined: it does not say what it is. */
  readonly isRegister: boolean | undefined;
  readonly profile: Profile;
  /** It decides slot after slot. */
  readonly isLog: boolean;
  /** Of a log: the value that nobody has to ask for, if there is one. */
  readonly noop: unknown;
  /** How restarts come about; none: they do not. */
  readonly restarts: 'crash' | 'kill' | 'none';
  /** A new node with an empty disk. `coming`: what it will be given then, in this order. Throws DriverError, as the other does. */
  fresh(place: Place, coming?: readonly RoleInput[]): Promise<void>;
  /** Whether these inputs can be sent before those of the sequence before them are answered. */
  canForesee(inputs: readonly RoleInput[]): boolean;
  /** Such sequences, each for a new node: all of them are given next, in this order. */
  foresee(place: Place, sequences: readonly (readonly RoleInput[])[]): void;
  give(input: RoleInput): Promise<RoleOutcome>;
  /** Starts the adapter anew after it has failed. Throws DriverError. */
  again(): Promise<void>;
}

/** Says hello. Throws DriverError. */
export async function openRole(
  connection: Connection,
  disks: Disks,
  role: RoleName,
  seed: number,
): Promise<RoleSubject> {
  const hello = await connection.start();
  if (!hello.roles.includes(role))
    throw new DriverError(
      'ADAPTER_ERROR',
      `the adapter offers the roles ${hello.roles.join(', ')}, and not ${role}`,
      {},
      `name ${role} among the roles in the answer to hello`,
    );
  return new DrivenRole(connection, disks, role, seed, hello);
}

const requestOf = ({ value, does, expected }: ClientRequest): ClientRequest => ({
  value,
  ...(does !== undefined && { does }),
  ...(expected !== undefined && { expected }),
});

function bodyOf(input: Exclude<RoleInput, { kind: 'restart' | 'another' }>): CommandBody {
  switch (input.kind) {
    case 'propose':
      return { command: 'propose', ...requestOf(input) };
    case 'fire':
      return { command: 'fire', timer: 'retry' };
    case 'deliver':
      return { command: 'deliver', message: input.message, from: input.from };
  }
}

export const namesSlot = (message: DriveAnnouncement): boolean =>
  message.kind !== 'prepare' && message.slot !== undefined;

const SILENCE: RoleOutcome = { out: [] };

class DrivenRole implements RoleSubject {
  readonly implementation: HelloAnswer['implementation'];
  readonly caps: DriveCaps;
  readonly ballots: Ballots;
  readonly valueKind: ValueKind;
  readonly isRegister: boolean | undefined;
  readonly profile: Profile;
  readonly noop: unknown;
  private place: Place = { node: '', acceptors: [''] };
  private disk = '';
  /** What will be given, as far as that is known. */
  private coming: readonly RoleInput[] = [];
  /** Sequences that are sent, and not begun here. */
  private foreseen = 0;
  /** What was sent ahead is known again by being the same object. */
  private bodyOf = once(bodyOf);

  constructor(
    private readonly connection: Connection,
    private readonly disks: Disks,
    readonly role: RoleName,
    private readonly seed: number,
    hello: HelloAnswer,
  ) {
    this.implementation = hello.implementation;
    this.caps = hello.caps ?? {};
    this.isRegister = hello.profiles && profileOf(hello) === 'register';
    this.profile = profileOf(hello);
    this.noop = hello.noop;
    this.valueKind = hello.values?.kind ?? 'string';
    this.ballots = new Ballots(
      hello.ballots?.kind ?? 'integer',
      Number(hello.ballots?.max ?? Infinity),
    );
  }

  get isLog(): boolean {
    return this.profile === 'multi';
  }

  get restarts(): 'crash' | 'kill' | 'none' {
    if (this.caps.crash === true) return 'crash';
    return this.caps.restart === true ? 'kill' : 'none';
  }

  async fresh(place: Place, coming: readonly RoleInput[] = []): Promise<void> {
    this.coming = coming;
    await this.begin(place);
  }

  private async begin(place: Place): Promise<void> {
    this.place = place;
    this.disk = this.disks.next();
    if (this.foreseen > 0) this.foreseen--;
    else this.sendAhead();
    await this.init();
  }

  canForesee(inputs: readonly RoleInput[]): boolean {
    return this.caps.pipelining === true && !inputs.some((input) => this.needsMore(input));
  }

  foresee(place: Place, sequences: readonly (readonly RoleInput[])[]): void {
    const bodies: CommandBody[] = [];
    this.bodyOf = once(bodyOf);
    for (const inputs of sequences)
      bodies.push(
        ...this.bodiesOf(this.initBody(place, this.disks.ahead(this.foreseen++)), inputs),
      );
    this.connection.ahead?.(bodies);
  }

  private sendAhead(): void {
    if (this.caps.pipelining === true)
      this.connection.ahead?.(this.bodiesOf(this.initBody(this.place, this.disk), this.coming));
  }

  /** A new process, or a new disk. */
  private needsMore({ kind }: RoleInput): boolean {
    return kind === 'another' || (kind === 'restart' && this.restarts !== 'crash');
  }

  /** Begins, and goes on with the inputs as far as commands are all that they need. */
  private bodiesOf(init: CommandBody, inputs: readonly RoleInput[]): CommandBody[] {
    const bodies = [init];
    for (const input of inputs) {
      if (this.needsMore(input)) break;
      if (input.kind === 'restart') bodies.push({ command: 'crash' }, init);
      else if (input.kind !== 'another') bodies.push(this.bodyOf(input));
    }
    return bodies;
  }

  async give(input: RoleInput): Promise<RoleOutcome> {
    this.coming = this.coming.slice(1);
    if (input.kind === 'restart') return this.restart();
    if (input.kind !== 'another') return this.ask(this.bodyOf(input));
    await this.begin({ ...this.place, node: input.node });
    return SILENCE;
  }

  async again(): Promise<void> {
    await this.connection.again?.();
    this.foreseen = 0;
    this.disks.skipAhead();
  }

  private async ask(body: CommandBody): Promise<RoleOutcome> {
    const answer = await this.connection.call(body);
    if ('skip' in answer) return { out: [], skipped: answer.skip.reason };
    if ('unsupported' in answer) return { out: [], skipped: `${body.command} is not supported` };
    // The schema of a leader's or learner's answer was asked for.
    const out = 'out' in answer ? (answer.out as unknown as readonly DriveAnnouncement[]) : [];
    if (!this.isLog && out.some(namesSlot))
      throw new DriverError(
        'ADAPTER_INVALID_ANSWER',
        'the adapter names a slot, and did not say that it decides a log',
        {},
        'let the answer to hello say "profiles": ["multi"]; or leave the slot out',
      );
    for (const message of out) if (message.kind === 'accept') this.checkProposal(message);
    return out.length === 0 ? SILENCE : { out };
  }

  private checkProposal({ value, any }: Extract<DriveAnnouncement, { kind: 'accept' }>): void {
    const refuse = (why: string, hint: string): DriverError =>
      new DriverError('ADAPTER_INVALID_ANSWER', `the adapter sends an accept ${why}`, {}, hint);
    if ((value === undefined) === (any === undefined))
      throw refuse(
        any === undefined ? 'without a value' : 'with "any" and with a value',
        'name the value that the leader proposes',
      );
    if (any === true && this.profile !== 'fast')
      throw refuse(
        'that lets clients propose, and did not say that they may',
        'let the answer to hello say "profiles": ["fast"]; or propose a value',
      );
  }

  private async restart(): Promise<RoleOutcome> {
    if (this.restarts === 'crash') await this.must({ command: 'crash' });
    else {
      await this.connection.kill();
      await this.connection.start();
      this.sendAhead();
    }
    await this.init();
    return SILENCE;
  }

  private init(): Promise<void> {
    return this.must(this.initBody(this.place, this.disk));
  }

  private initBody(place: Place, dir: string): CommandBody {
    const { ballots, role } = this;
    return {
      command: 'init',
      node: place.node,
      nodes: [...place.acceptors],
      ...(role === 'leader' && { leaders: [...LEADERS] }),
      role,
      quorums: { kind: 'majority' },
      ...(this.profile === 'fast' && { fastQuorums: fastRule(place.acceptors.length) }),
      ballots:
        ballots.kind === 'integer' ? { kind: 'integer' } : { kind: 'pair', owners: [...LEADERS] },
      dir,
      seed: this.seed,
    };
  }

  private async must(body: CommandBody): Promise<void> {
    const answer = await this.connection.call(body);
    if ('ok' in answer) return;
    throw new DriverError(
      'ADAPTER_ERROR',
      `the adapter does not do ${body.command}: ${'skip' in answer ? answer.skip.reason : 'unsupported'}`,
      { command: body.command },
      'claim in hello only what the adapter can do',
    );
  }
}
