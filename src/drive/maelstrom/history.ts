/**
 * Records the clients' operations, streams them to a Jepsen history file, and checks each key for
 * linearizability while the run continues. Only the keys in use stay in memory.
 */

import { appendFileSync, closeSync } from 'node:fs';
import {
  type Output,
  createOutput,
  derivedOutput,
  markedKind,
  requireReplaceable,
} from '../../base/output.js';
import type { Limits } from '../../check/evidence/limits.js';
import { checkLinearizability } from '../../check/linearizability/linearizability.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { Completion } from './replies.js';
import type { MaelstromOperation, MaelstromViolation } from './types.js';

export type Invocation = Omit<MaelstromOperation, 'line' | 'endLine' | 'outcome' | 'endMs'>;

export type KeyViolation = Pick<MaelstromViolation, 'key' | 'operations' | 'otherOperations'>;

interface KeyHistory {
  /** By the line of the invocation. */
  readonly operations: Map<number, MaelstromOperation>;
  readonly events: TracedEvent[];
  hasUncheckedReplies: boolean;
}

const MAX_OTHER_OPERATIONS = 50;
/** A key that needs more steps is checked only once more, when it retires. */
const ONLINE_LIMITS: Limits = { 'linearizability-steps': 50_000 };
/** A search blocks the process, so the last check of a key gets fewer steps than `check` has. */
const FINAL_LIMITS: Limits = { 'linearizability-steps': 2_000_000 };

/** Jepsen orders these fields differently, and writes no initial value. */
const HISTORY = markedKind(
  'a history',
  'drive',
  /^\{:index 0, :time \d+, :process (\d+, :type :invoke, .*, :node "n\d+"|:nemesis, .*), :initial-value nil\}/,
);

export const historyOutput = (file: string): Output => derivedOutput('--out', file, HISTORY);

export class History {
  violation: KeyViolation | undefined;
  /** The keys whose search for a linearization reached its limit. */
  readonly undecidedKeys = new Set<number>();
  keyCount = 0;
  /** True once a read or cas has found a written value. Until then, any history is linearizable. */
  hasObservedWrite = false;
  private readonly historiesByKey = new Map<number, KeyHistory>();
  private unwrittenText = '';
  private lineCount = 0;
  private hasGivenUp = false;

  constructor(
    private readonly file: string,
    private readonly limits?: Limits,
    private readonly guardWrite = (_file: string, write: () => void): void => write(),
  ) {
    closeSync(createOutput(historyOutput(file)));
  }

  /**
   * Call this before the request is sent, and `complete` after the reply has arrived. A stall of
   * this process then only widens an operation, which cannot cause a violation.
   */
  invoke(process: number, invocation: Invocation): MaelstromOperation {
    const { key, type, value, from, startMs } = invocation;
    const line = this.lineCount + 1;
    const operation = { ...invocation, line, endLine: null, outcome: 'info', endMs: null } as const;
    if (!this.historiesByKey.has(key)) {
      this.historiesByKey.set(key, {
        operations: new Map(),
        events: [],
        hasUncheckedReplies: false,
      });
      this.keyCount++;
    }
    this.writeOperation(process, 'invoke', operation, startMs);
    this.addEvent(operation, {
      kind: 'propose',
      does: type === 'cas' ? 'compare-and-set' : type,
      value,
      expected: from,
    });
    return operation;
  }

  complete(
    process: number,
    invoked: MaelstromOperation,
    { outcome, error, readValue }: Completion,
    endMs: number,
  ): void {
    const operation = {
      ...invoked,
      ...(error !== undefined && { error }),
      value: readValue ?? invoked.value,
      endLine: this.lineCount + 1,
      outcome,
      endMs,
    };
    this.writeOperation(process, outcome, operation, endMs);
    const kind = ({ ok: 'returned', fail: 'failed', info: 'unknown' } as const)[outcome];
    this.addEvent(operation, { kind, value: readValue });
    this.historiesByKey.get(operation.key)!.hasUncheckedReplies ||= outcome !== 'info';
    this.hasObservedWrite ||=
      typeof readValue === 'number' || (operation.type === 'cas' && outcome === 'ok');
  }

  /** Jepsen's tools, and `paxcheck check`, skip the entries of the nemesis. */
  noteFault(phase: 'start' | 'stop', kind: string, timeMs: number): void {
    this.writeEntry(`:process :nemesis, :type :info, :f :${phase}, :value :${kind}`, timeMs);
  }

  /** Checks the keys with new replies. A pending operation may or may not have taken effect. */
  checkNewReplies(): void {
    this.flush();
    for (const key of this.historiesByKey.keys())
      if (!this.undecidedKeys.has(key)) this.checkKey(key, ONLINE_LIMITS);
  }

  /** Checks a key that has no pending operations for the last time, and forgets it. */
  retire(key: number): void {
    // One undecided key already rules out `conforms`, so further long searches gain little.
    this.checkKey(key, this.hasGivenUp ? ONLINE_LIMITS : { ...FINAL_LIMITS, ...this.limits });
    this.hasGivenUp ||= this.undecidedKeys.has(key);
    this.historiesByKey.delete(key);
  }

  flush(): void {
    this.guardWrite(this.file, () => {
      requireReplaceable(historyOutput(this.file));
      appendFileSync(this.file, this.unwrittenText);
    });
    this.unwrittenText = '';
  }

  private checkKey(key: number, limits: Limits | undefined): void {
    const keyHistory = this.historiesByKey.get(key);
    if (keyHistory?.hasUncheckedReplies !== true || this.violation !== undefined) return;
    const result = checkLinearizability(keyHistory.events, null, limits);
    keyHistory.hasUncheckedReplies = result.isLinearizable === null;
    if (result.isLinearizable === null) this.undecidedKeys.add(key);
    else this.undecidedKeys.delete(key);
    if (result.isLinearizable === false)
      this.violation = {
        key,
        ...selectOperations([...keyHistory.operations.values()], result.line!, result.because!),
      };
  }

  private addEvent(operation: MaelstromOperation, fields: object): void {
    const { operations, events } = this.historiesByKey.get(operation.key)!;
    operations.set(operation.line, operation);
    events.push({
      line: this.lineCount,
      event: { at: String(operation.line), ...fields } as TraceEvent,
    });
  }

  private writeOperation(
    process: number,
    entryType: 'invoke' | MaelstromOperation['outcome'],
    { type, key, value, from, node, error }: MaelstromOperation,
    timeMs: number,
  ): void {
    const valueText = typeof value === 'number' ? String(value) : 'nil';
    const argument = from === undefined ? valueText : `[${from} ${valueText}]`;
    this.writeEntry(
      `:process ${process}, :type :${entryType}, :f :${type}, :value [${key} ${argument}], ` +
        `:node "${node}"${error === undefined ? '' : `, :error ${error.code}`}`,
      timeMs,
    );
  }

  private writeEntry(fields: string, timeMs: number): void {
    const nanoseconds = Math.round(timeMs * 1e6);
    // Without this field, `paxcheck check` would also allow keys to start at 0.
    const initialValue = this.lineCount === 0 ? ', :initial-value nil' : '';
    this.unwrittenText += `{:index ${this.lineCount++}, :time ${nanoseconds}, ${fields}${initialValue}}\n`;
  }
}

/** Separates the operations on the given history lines from the ones that give them context. */
function selectOperations(
  keyOperations: readonly MaelstromOperation[],
  violatingLine: number,
  contradictedLines: readonly number[],
): Omit<KeyViolation, 'key'> {
  const violating = keyOperations.find(({ endLine }) => endLine === violatingLine)!;
  const earlier = keyOperations.filter(
    (operation) => operation !== violating && operation.line < violatingLine,
  );
  const operations = [
    ...earlier.filter((operation) => contradictedLines.includes(operation.line)),
    violating,
  ];
  const firstLine = Math.min(...operations.map(({ line }) => line));
  const concurrent = earlier.filter(
    (operation) => !operations.includes(operation) && (operation.endLine ?? Infinity) > firstLine,
  );
  return { operations, otherOperations: concurrent.slice(-MAX_OTHER_OPERATIONS) };
}
