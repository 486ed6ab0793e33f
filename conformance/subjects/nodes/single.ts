/** The base class of complete single-decree nodes: promises, nacks and the decision. */
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import type { StateStore } from '../../../src/drive/module/model-acceptor.js';
import { BaseNode } from './base.js';

export interface Cast {
  readonly ballot: number;
  readonly value: unknown;
}

/** The messages that all single-decree nodes use. */
export type Common<Vote extends Cast> =
  | { readonly kind: 'prepare'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly vote: Vote | null }
  | { readonly kind: 'nack'; readonly ballot: number; readonly promised: number }
  | { readonly kind: 'decide'; readonly value: unknown };

/** The state that survives a crash. */
export interface SingleDisk<Vote extends Cast> {
  promised: number;
  vote: Vote | null;
  /** The highest ballot that this node opened. */
  opened: number;
}

/** A single-decree node. `ExtraMessage` is the type of the subclass's additional messages. */
export abstract class SingleNode<ExtraMessage, Vote extends Cast = Cast> extends BaseNode<
  ExtraMessage | Common<Vote>,
  SingleDisk<Vote>
> {
  protected readonly isRestart: boolean;
  protected readonly disk: SingleDisk<Vote>;
  protected decided: { readonly value: unknown } | null = null;
  protected highest = 0;

  constructor(init: InitCommand, store: StateStore) {
    super(init, store);
    const savedState = this.kept();
    this.isRestart = savedState !== undefined;
    this.disk = { promised: 0, vote: null, opened: 0, ...savedState };
  }

  protected onPrepare(ballot: number, from: string): void {
    if (ballot < this.disk.promised) {
      this.refuse(ballot, 'prepare', from);
      return;
    }
    this.disk.promised = ballot;
    const { vote } = this.disk;
    this.tell({
      kind: 'promise',
      ballot,
      votes: vote === null ? [] : [{ ballot: vote.ballot, value: vote.value }],
    });
    this.send(from, { kind: 'promise', ballot, vote });
  }

  protected learn(value: unknown): void {
    if (this.decided !== null) return;
    this.decided = { value };
    this.tell({ kind: 'decided', value });
  }

  protected refuse(ballot: number, of: 'prepare' | 'accept', to: string): void {
    this.tell({ kind: 'nack', ballot, of, promised: this.disk.promised });
    this.send(to, { kind: 'nack', ballot, promised: this.disk.promised });
  }
}
