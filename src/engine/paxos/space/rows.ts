/**
 * Assigns ids to the rows of an acceptor's transition table, and computes the steps between them. A
 * row is an acceptor's local state together with its message history.
 */

import type { AcceptorMachine } from '../../../../model/acceptor.js';
import { type History, EMPTY_HISTORY } from '../../../../model/history.js';
import { type Acceptor, type Synod, afterStep, localStep } from '../../../../model/synod.js';
import type { Reply, Value } from '../../../../model/types.js';
import { LimitError } from '../../../base/base.js';
import type { InputAlphabet } from './inputs.js';
import { renameHistory, renameValues } from './rename.js';

const MAX_ROWS = 1 << 20;

/** Assigns ids from 0 to items. Items with the same string key get the same id. */
class Interner<T> {
  readonly list: T[] = [];
  readonly keys: string[] = [];
  private readonly ids = new Map<string, number>();

  constructor(private readonly keyOf: (item: T) => string) {}

  idOf(item: T): number {
    return this.idOfKey(this.keyOf(item), () => item);
  }

  /** Returns the id for this key, and calls `create` only if the key is new. */
  idOfKey(key: string, create: () => T): number {
    const existingId = this.ids.get(key);
    if (existingId !== undefined) return existingId;
    this.ids.set(key, this.list.length);
    this.keys.push(key);
    return this.list.push(create()) - 1;
  }

  /** Returns the item's id, or -1 if it is unknown. */
  find(item: T): number {
    return this.findKey(this.keyOf(item));
  }

  findKey(key: string): number {
    return this.ids.get(key) ?? -1;
  }
}

/**
 * Interns message histories. Each distinct message gets a character, and a history's key is the
 * sorted string of its characters.
 */
class HistoryInterner {
  private readonly charByMessage = new Map<string, string>();
  /**
   * Maps the character code that stands for a message to the history that contains only that
   * message.
   */
  private readonly singletonHistories: History[] = [];
  readonly interner = new Interner<History>((history) => this.keyOf(history));

  /**
   * Returns the id of the message history that results from adding `messages` to history `id`.
   * Calls `create` only if that history is new.
   */
  extend(id: number, messages: string, create: () => History): number {
    const oldKey = this.interner.keys[id]!;
    let key = oldKey;
    for (const char of messages) if (!key.includes(char)) key = insertSorted(key, char);
    return key === oldKey ? id : this.interner.idOfKey(key, create);
  }

  /**
   * Maps each message history to the history with its values permuted, or to -1 if the permuted
   * history was never interned.
   */
  permuteValues(permutation: readonly Value[]): number[] {
    const chars = this.singletonHistories.map((history) =>
      this.keyOf(renameHistory(history, permutation)),
    );
    return this.interner.keys.map((key) => {
      let image = '';
      for (let index = 0; index < key.length; index++)
        image = insertSorted(image, chars[key.charCodeAt(index)]!);
      return this.interner.findKey(image);
    });
  }

  keyOf({ promises, votes, nacks }: History): string {
    const chars = [
      ...promises.map((promise) =>
        this.encodeMessageAsChar(
          `promise ${promise.ballot} ${promise.vote?.ballot} ${promise.vote?.value} ${promise.floor}`,
          { promises: [promise] },
        ),
      ),
      ...votes.map((vote) =>
        this.encodeMessageAsChar(`vote ${vote.ballot} ${vote.value}`, { votes: [vote] }),
      ),
      ...nacks.map((ballot) => this.encodeMessageAsChar(`nack ${ballot}`, { nacks: [ballot] })),
    ];
    return chars.sort().join('');
  }

  private encodeMessageAsChar(messageKey: string, message: Partial<History>): string {
    let char = this.charByMessage.get(messageKey);
    if (char === undefined)
      this.charByMessage.set(
        messageKey,
        (char = String.fromCharCode(
          this.singletonHistories.push({ ...EMPTY_HISTORY, ...message }) - 1,
        )),
      );
    return char;
  }
}

/** Inserts a character into a sorted string. */
function insertSorted(key: string, char: string): string {
  let index = key.length;
  while (index > 0 && key[index - 1]! > char) index--;
  return key.slice(0, index) + char + key.slice(index);
}

/**
 * Maps pairs of numbers to numbers. It uses nested maps, because a single combined key would soon
 * exceed V8's small integers and cause allocations.
 */
export class PairMap {
  private readonly maps: (Map<number, number> | undefined)[] = [];

  /**
   * Returns the value stored for the pair of keys. `outerKey` should be the key with fewer distinct
   * values.
   */
  get(outerKey: number, innerKey: number): number | undefined {
    return this.maps[outerKey]?.get(innerKey);
  }

  set(outerKey: number, innerKey: number, value: number): number {
    (this.maps[outerKey] ??= new Map()).set(innerKey, value);
    return value;
  }
}

/** The result of an acceptor step: the ids of the next local state and of the list of replies. */
interface StepIds {
  readonly state: number;
  readonly replyId: number;
}

/**
 * The rows of an acceptor's transition table that were found so far. A row is a local state with a
 * message history. The two parts are interned separately, because many rows share one part and the
 * acceptor's step depends only on the local state.
 */
export class RowInterner {
  readonly acceptorStates: Acceptor[] = [];
  private readonly ids = new PairMap();
  private readonly states = new Interner<unknown>((state) => JSON.stringify(state));
  private readonly histories = new HistoryInterner();
  private readonly replyLists = new Interner<readonly Reply[]>((replies) =>
    JSON.stringify(replies),
  );
  /**
   * For each reply list id, the encoded messages that those replies add to an acceptor's history.
   */
  private readonly messages: string[] = [];
  /**
   * The id of the local state in each transition-table row. `historyIdByRow` holds the id of the
   * row's message history.
   */
  private readonly stateIdByRow: number[] = [];
  private readonly historyIdByRow: number[] = [];
  /** The cached acceptor steps, keyed by state * inputCount + input. */
  private readonly stepCache = new Map<number, StepIds>();
  /** Maps a reply id and a history id to the id of the extended history. */
  private readonly extendedHistories = new PairMap();
  /**
   * The transition table: the next row is at index row * inputCount + input, or is -1 if it has not
   * been computed yet.
   */
  readonly transitionTargets: number[] = [];

  constructor(
    private readonly machine: AcceptorMachine,
    private readonly protocol: Synod,
    private readonly inputs: InputAlphabet,
  ) {}

  idOf({ state, history }: Acceptor): number {
    return this.internRow(this.states.idOf(state), this.histories.interner.idOf(history));
  }

  /**
   * Returns the index of this acceptor state in the transition table, or -1 if the table does not
   * contain it.
   */
  find({ state, history }: Acceptor): number {
    return this.ids.get(this.states.find(state), this.histories.interner.find(history)) ?? -1;
  }

  /**
   * Maps each transition-table row to the row with its values permuted, or to -1 if there is no
   * such row. rows.test.ts compares the result with renaming each row directly.
   */
  permuteValues(permutation: readonly Value[]): Int32Array {
    const states = this.states.list.map((state) =>
      this.states.find(renameValues(state, permutation)),
    );
    const histories = this.histories.permuteValues(permutation);
    return new Int32Array(
      this.stateIdByRow.map(
        (state, row) => this.ids.get(states[state]!, histories[this.historyIdByRow[row]!]!) ?? -1,
      ),
    );
  }

  step(row: number, input: number): number {
    const index = row * this.inputs.actions.length + input;
    if (this.transitionTargets[index] === -1)
      this.transitionTargets[index] = this.computeStep(row, input);
    return this.transitionTargets[index]!;
  }

  /** Returns the id of the acceptor's replies to the input. Equal reply lists have the same id. */
  replyIdOf(row: number, input: number): number {
    return this.localStep(this.stateIdByRow[row]!, input).replyId;
  }

  /** Returns the id of the acceptor's message history in this transition-table row. */
  historyIdOf(row: number): number {
    return this.historyIdByRow[row]!;
  }

  repliesOf(replyId: number): readonly Reply[] {
    return this.replyLists.list[replyId]!;
  }

  private internRow(state: number, history: number): number {
    const existingRow = this.ids.get(state, history);
    if (existingRow !== undefined) return existingRow;
    if (this.acceptorStates.length >= MAX_ROWS)
      throw new LimitError(
        'ACCEPTOR_TOO_LARGE',
        `The acceptor has more than ${MAX_ROWS} local states within these bounds.`,
        'Use fewer ballots or values.',
      );
    this.ids.set(state, history, this.acceptorStates.length);
    this.stateIdByRow.push(state);
    this.historyIdByRow.push(history);
    for (let input = this.inputs.actions.length; input > 0; input--)
      this.transitionTargets.push(-1);
    return (
      this.acceptorStates.push({
        state: this.states.list[state],
        history: this.histories.interner.list[history]!,
      }) - 1
    );
  }

  private computeStep(row: number, input: number): number {
    const { state, replyId } = this.localStep(this.stateIdByRow[row]!, input);
    const historyId = this.historyIdByRow[row]!;
    // Most replies are rejections, which add nothing to the history.
    const history =
      this.messages[replyId] === ''
        ? historyId
        : (this.extendedHistories.get(replyId, historyId) ??
          this.extendedHistories.set(replyId, historyId, this.extendHistory(historyId, replyId)));
    return history === historyId && state === this.stateIdByRow[row]
      ? row
      : this.internRow(state, history);
  }

  private localStep(state: number, input: number): StepIds {
    const key = state * this.inputs.actions.length + input;
    const cachedStep = this.stepCache.get(key);
    if (cachedStep !== undefined) return cachedStep;
    const { state: nextState, replies } = localStep(
      this.machine,
      this.states.list[state],
      this.inputs.actions[input]!,
    );
    const outcome: StepIds = {
      replyId: this.replyLists.idOf(replies),
      state: this.states.idOf(nextState),
    };
    this.stepCache.set(key, outcome);
    return outcome;
  }

  private extendHistory(historyId: number, replyId: number): number {
    const addReplies = (history: History): History =>
      afterStep(this.protocol.leader, history, {
        state: null,
        replies: this.replyLists.list[replyId]!,
      }).history;
    // A history is a set that only grows, so a reply adds the same messages to every history.
    const messages = (this.messages[replyId] ??= this.histories.keyOf(addReplies(EMPTY_HISTORY)));
    return this.histories.extend(historyId, messages, () =>
      addReplies(this.histories.interner.list[historyId]!),
    );
  }
}
