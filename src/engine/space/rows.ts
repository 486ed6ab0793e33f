/**
 * Interns the rows of an acceptor table, and computes the steps between them. A row is a local
 * state together with a message history.
 */
import type { AcceptorMachine } from '../../../model/acceptor.js';
import type { History } from '../../../model/history.js';
import { EMPTY_HISTORY } from '../../../model/history.js';
import type { Acceptor, Synod } from '../../../model/synod.js';
import { afterStep, localStep } from '../../../model/synod.js';
import type { Reply, Value } from '../../../model/words.js';
import type { Inputs } from './inputs.js';
import { renameHistory, renameValues } from './rename.js';
import { LimitError } from '../../base/base.js';

const MAX_ROWS = 1 << 20;

/** Assigns ids from 0 to items. Items with the same string key get the same id. */
class Interner<T> {
  readonly list: T[] = [];
  readonly texts: string[] = [];
  private readonly ids = new Map<string, number>();

  constructor(private readonly textOf: (item: T) => string) {}

  idOf(item: T): number {
    return this.idOfText(this.textOf(item), () => item);
  }

  /** Returns the id for this key, and calls `create` only if the key is new. */
  idOfText(key: string, create: () => T): number {
    const existing = this.ids.get(key);
    if (existing !== undefined) return existing;
    this.ids.set(key, this.list.length);
    this.texts.push(key);
    return this.list.push(create()) - 1;
  }

  /** Returns the item's id, or -1 if it is unknown. */
  find(item: T): number {
    return this.findText(this.textOf(item));
  }

  findText(key: string): number {
    return this.ids.get(key) ?? -1;
  }
}

/**
 * Interns message histories. Each distinct message gets a character, and a history's key is the
 * sorted string of its characters.
 */
class HistoryInterner {
  private readonly letters = new Map<string, string>();
  /** By character code, the history that contains only that message. */
  private readonly alone: History[] = [];
  readonly distinct = new Interner<History>((history) => this.textOf(history));

  /**
   * Returns the id of history `id` extended by `messages`. Calls `create` only if the result is
   * new.
   */
  with(id: number, messages: string, create: () => History): number {
    const oldKey = this.distinct.texts[id]!;
    let key = oldKey;
    for (const char of messages) if (!key.includes(char)) key = insertSorted(key, char);
    return key === oldKey ? id : this.distinct.idOfText(key, create);
  }

  /** Maps each history to its image under a permutation of values, or to -1 if there is none. */
  renamed(permutation: readonly Value[]): number[] {
    const chars = this.alone.map((history) => this.textOf(renameHistory(history, permutation)));
    return this.distinct.texts.map((key) => {
      let image = '';
      for (let index = 0; index < key.length; index++)
        image = insertSorted(image, chars[key.charCodeAt(index)]!);
      return this.distinct.findText(image);
    });
  }

  textOf({ promises, votes, nacks }: History): string {
    const chars = [
      ...promises.map((promise) =>
        this.letterFor(
          `promise ${promise.ballot} ${promise.vote?.ballot} ${promise.vote?.value} ${promise.floor}`,
          { promises: [promise] },
        ),
      ),
      ...votes.map((vote) =>
        this.letterFor(`vote ${vote.ballot} ${vote.value}`, { votes: [vote] }),
      ),
      ...nacks.map((ballot) => this.letterFor(`nack ${ballot}`, { nacks: [ballot] })),
    ];
    return chars.sort().join('');
  }

  private letterFor(messageKey: string, message: Partial<History>): string {
    let char = this.letters.get(messageKey);
    if (char === undefined)
      this.letters.set(
        messageKey,
        (char = String.fromCharCode(this.alone.push({ ...EMPTY_HISTORY, ...message }) - 1)),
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
 * Maps pairs of numbers to numbers. A single combined key would soon exceed V8's small integers and
 * cause allocations.
 */
export class Pairs {
  private readonly maps: (Map<number, number> | undefined)[] = [];

  /** `outerKey` should be the key with fewer distinct values. */
  get(outerKey: number, innerKey: number): number | undefined {
    return this.maps[outerKey]?.get(innerKey);
  }

  set(outerKey: number, innerKey: number, value: number): number {
    (this.maps[outerKey] ??= new Map()).set(innerKey, value);
    return value;
  }
}

/** The ids of the next local state and of the reply list. */
interface StepIds {
  readonly state: number;
  readonly answer: number;
}

/**
 * The rows found so far. Local states and histories are interned separately, because many rows
 * share one of them and the machine's step depends only on the local state.
 */
export class Rows {
  readonly list: Acceptor[] = [];
  private readonly ids = new Pairs();
  private readonly states = new Interner<unknown>((state) => JSON.stringify(state));
  private readonly histories = new HistoryInterner();
  private readonly answers = new Interner<readonly Reply[]>((replies) => JSON.stringify(replies));
  /** By reply id, the encoded messages that the replies add to a history. */
  private readonly messages: string[] = [];
  /** The local state id of each row. `historyOf` has its history id. */
  private readonly stateOf: number[] = [];
  private readonly historyOf: number[] = [];
  /** The cached machine steps, keyed by state * inputCount + input. */
  private readonly local = new Map<number, StepIds>();
  /** Maps a reply id and a history id to the id of the extended history. */
  private readonly longer = new Pairs();
  /** The next row at index row * inputCount + input, or -1 if it has not been computed. */
  readonly next: number[] = [];

  constructor(
    private readonly machine: AcceptorMachine,
    private readonly protocol: Synod,
    private readonly inputs: Inputs,
  ) {}

  idOf({ state, history }: Acceptor): number {
    return this.pair(this.states.idOf(state), this.histories.distinct.idOf(history));
  }

  /** Returns the row's index, or -1 if it is unknown. */
  find({ state, history }: Acceptor): number {
    return this.ids.get(this.states.find(state), this.histories.distinct.find(history)) ?? -1;
  }

  /**
   * Maps each row to its image under a permutation of values, or to -1 if there is none.
   * rows.test.ts compares this with renaming each row directly.
   */
  renamed(permutation: readonly Value[]): Int32Array {
    const states = this.states.list.map((state) =>
      this.states.find(renameValues(state, permutation)),
    );
    const histories = this.histories.renamed(permutation);
    return new Int32Array(
      this.stateOf.map(
        (state, row) => this.ids.get(states[state]!, histories[this.historyOf[row]!]!) ?? -1,
      ),
    );
  }

  step(row: number, input: number): number {
    const index = row * this.inputs.actions.length + input;
    if (this.next[index] === -1) this.next[index] = this.take(row, input);
    return this.next[index]!;
  }

  /** Returns the id of the acceptor's replies to the input. Equal reply lists have the same id. */
  answerTo(row: number, input: number): number {
    return this.localStep(this.stateOf[row]!, input).answer;
  }

  /** Returns the id of the row's message history. */
  saidIn(row: number): number {
    return this.historyOf[row]!;
  }

  repliesOf(replyId: number): readonly Reply[] {
    return this.answers.list[replyId]!;
  }

  private pair(state: number, history: number): number {
    const existing = this.ids.get(state, history);
    if (existing !== undefined) return existing;
    if (this.list.length >= MAX_ROWS)
      throw new LimitError(
        'ACCEPTOR_TOO_LARGE',
        `the acceptor has more than ${MAX_ROWS} local states within these bounds`,
        'use fewer ballots or values',
      );
    this.ids.set(state, history, this.list.length);
    this.stateOf.push(state);
    this.historyOf.push(history);
    for (let input = this.inputs.actions.length; input > 0; input--) this.next.push(-1);
    return (
      this.list.push({
        state: this.states.list[state],
        history: this.histories.distinct.list[history]!,
      }) - 1
    );
  }

  private take(row: number, input: number): number {
    const { state, answer: replyId } = this.localStep(this.stateOf[row]!, input);
    const historyId = this.historyOf[row]!;
    // Most replies are rejections, which add nothing to the history.
    const history =
      this.messages[replyId] === ''
        ? historyId
        : (this.longer.get(replyId, historyId) ??
          this.longer.set(replyId, historyId, this.after(historyId, replyId)));
    return history === historyId && state === this.stateOf[row] ? row : this.pair(state, history);
  }

  private localStep(state: number, input: number): StepIds {
    const key = state * this.inputs.actions.length + input;
    const existing = this.local.get(key);
    if (existing !== undefined) return existing;
    const { state: nextState, replies } = localStep(
      this.machine,
      this.states.list[state],
      this.inputs.actions[input]!,
    );
    const outcome: StepIds = {
      answer: this.answers.idOf(replies),
      state: this.states.idOf(nextState),
    };
    this.local.set(key, outcome);
    return outcome;
  }

  private after(historyId: number, replyId: number): number {
    const withReplies = (history: History): History =>
      afterStep(this.protocol.leader, history, {
        state: null,
        replies: this.answers.list[replyId]!,
      }).history;
    // A history is a set that only grows, so a reply adds the same messages to every history.
    const messages = (this.messages[replyId] ??= this.histories.textOf(withReplies(EMPTY_HISTORY)));
    return this.histories.with(historyId, messages, () =>
      withReplies(this.histories.distinct.list[historyId]!),
    );
  }
}
