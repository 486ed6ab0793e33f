/**
 * Wraps a model acceptor, correct or mutated, as a module, so that `drive` can be tested on known
 * bugs.
 */

import type { AcceptorMachine } from '../../../../model/acceptor.js';
import { type Ballot, type Value, PLAIN_NAMES } from '../../../../model/types.js';
import type {
  BallotToken,
  DriveReply,
  InitCommand,
  PromisedBallot,
} from '../../../trace/wire/wire.js';
import type { AcceptorModule, LocalAcceptor, Released } from './module.js';
import { BALLOT_OWNERS, TokenCodec, type BallotKind } from './tokens.js';

/** Stores a model acceptor's state across restarts. */
export interface StateStore {
  load(dir: string): unknown;
  save(dir: string, state: unknown): void;
}

/**
 * When the model acceptor takes its spontaneous step (`act`), which no message triggers: after each
 * delivery, on the `persist` command, or never.
 */
export type InternalStepTiming = 'at-once' | 'persist' | 'never';

export interface ModelAcceptorOptions {
  readonly name?: string;
  readonly store?: StateStore;
  readonly ownStep?: InternalStepTiming;
  readonly ballotKind?: 'integer' | 'pair';
}

export function createMemoryStore(): StateStore {
  const states = new Map<string, unknown>();
  return { load: (dir) => states.get(dir), save: (dir, state) => void states.set(dir, state) };
}

/**
 * The number of values that are written as the letters x, y, z and so on. Other values get indexes
 * in order of appearance.
 */
const LETTER_VALUE_COUNT = 6;

/**
 * Converts arbitrary ballots and values between the wire format and the model. The model's ballot
 * is computed from the wire ballot's number instead of being looked up in a fixed list of tested
 * ballots.
 */
class UnboundedTokenCodec extends TokenCodec {
  /** `orderedOwners` lists the ballot owners from lowest to highest. */
  constructor(
    kind: BallotKind,
    private readonly extraValues: string[],
    private readonly orderedOwners: readonly string[],
  ) {
    super(kind, { ballots: [], values: [] });
  }

  override ballot(rank: Ballot): BallotToken {
    return this.kind === 'integer'
      ? rank
      : [
          Math.ceil(rank / this.orderedOwners.length),
          this.orderedOwners[(rank - 1) % this.orderedOwners.length]!,
        ];
  }

  override rankOf(token: PromisedBallot): Ballot {
    return Array.isArray(token)
      ? (Number(token[0]) - 1) * this.orderedOwners.length +
          this.orderedOwners.indexOf(token[1]!) +
          1
      : Number(token);
  }

  override value(index: Value): unknown {
    return index < LETTER_VALUE_COUNT
      ? PLAIN_NAMES.value(index)
      : JSON.parse(this.extraValues[index - LETTER_VALUE_COUNT]!);
  }

  override indexOf(value: unknown): Value {
    const text = JSON.stringify(value);
    const letterIndex = Array.from({ length: LETTER_VALUE_COUNT }, (_, index) =>
      this.value(index),
    ).indexOf(value);
    if (letterIndex >= 0) return letterIndex;
    const extraIndex = this.extraValues.indexOf(text);
    return LETTER_VALUE_COUNT + (extraIndex >= 0 ? extraIndex : this.extraValues.push(text) - 1);
  }
}

export function modelAcceptor(
  machine: AcceptorMachine,
  options: ModelAcceptorOptions = {},
): AcceptorModule {
  const { store = createMemoryStore(), ownStep = 'at-once', ballotKind = 'integer' } = options;
  const values: string[] = [];
  return {
    implementation: { name: options.name ?? 'an acceptor of the model', language: 'TypeScript' },
    // With a custom state store, each step may write a file, so restoring a snapshot is no faster
    // than starting a new acceptor.
    capabilities: {
      restart: true,
      crash: true,
      snapshot: options.store === undefined,
      ...(ownStep === 'persist' && { persist: true }),
    },
    ballots: { kind: ballotKind },
    disks: options.store === undefined ? 'names' : 'folders',
    createAcceptor: (init) =>
      new ModelAcceptor(
        machine,
        store,
        ownStep,
        init,
        new UnboundedTokenCodec(
          ballotKind,
          values,
          init.ballots.kind === 'pair' ? (init.ballots.owners ?? BALLOT_OWNERS) : BALLOT_OWNERS,
        ),
      ),
  };
}

class ModelAcceptor implements LocalAcceptor {
  private currentState: unknown;

  constructor(
    private readonly machine: AcceptorMachine,
    private readonly store: StateStore,
    private readonly ownStep: InternalStepTiming,
    private readonly init: InitCommand,
    private readonly tokens: TokenCodec,
  ) {
    const savedState = store.load(init.dir);
    this.setState(savedState === undefined ? machine.initial : machine.restart(savedState));
  }

  deliver(message: Parameters<LocalAcceptor['deliver']>[0]): Released {
    const ballot = this.tokens.rankOf(message.ballot);
    const step =
      message.kind === 'prepare'
        ? this.machine.prepare(this.currentState, ballot)
        : this.machine.accept(this.currentState, ballot, this.tokens.indexOf(message.value));
    this.setState(step.state);
    const replies = step.replies.map((reply) => this.tokens.encodeReply(reply));
    return this.ownStep === 'at-once' ? [...replies, ...this.persist()] : replies;
  }

  persist(): DriveReply[] {
    const step = this.machine.act?.(this.currentState) ?? { state: this.currentState, replies: [] };
    this.setState(step.state);
    return step.replies.map((reply) => this.tokens.encodeReply(reply));
  }

  snapshot(): unknown {
    return this.currentState;
  }

  restore(snapshot: unknown): void {
    this.setState(snapshot);
  }

  private setState(state: unknown): void {
    this.currentState = state;
    this.store.save(this.init.dir, state);
  }
}
