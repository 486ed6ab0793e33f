/** The rows of a table: local states of an acceptor with all that it has said, each once, and the steps between them. */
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

/** Things of which equal ones are the same: numbered from 0, compared by their texts. */
class Distinct<T> {
  readonly list: T[] = [];
  readonly texts: string[] = [];
  private readonly ids = new Map<string, number>();

  constructor(private readonly textOf: (thing: T) => string) {}

  idOf(thing: T): number {
    return this.idOfText(this.textOf(thing), () => thing);
  }

  /** The number of what has this text, which nothing else has; it is made only if it is new. */
  idOfText(text: string, make: () => T): number {
    const known = this.ids.get(text);
    if (known !== undefined) return known;
    this.ids.set(text, this.list.length);
    this.texts.push(text);
    return this.list.push(make()) - 1;
  }

  /** -1 if there is no such thing. */
  find(thing: T): number {
    return this.findText(this.textOf(thing));
  }

  findText(text: string): number {
    return this.ids.get(text) ?? -1;
  }
}

/** What acceptors have said. A history is a set of messages: a text with a letter for each, in order. */
class Histories {
  private readonly letters = new Map<string, string>();
  /** For each letter the history that has nothing else. */
  private readonly alone: History[] = [];
  readonly distinct = new Distinct<History>((history) => this.textOf(history));

  /** The history that this one becomes when these messages are said as well; `make` makes it, if it is new. */
  with(id: number, messages: string, make: () => History): number {
    const before = this.distinct.texts[id]!;
    let text = before;
    for (const letter of messages) if (!text.includes(letter)) text = including(text, letter);
    return text === before ? id : this.distinct.idOfText(text, make);
  }

  /** For each history the number of that with these other names for values; -1 if there is none. */
  renamed(to: readonly Value[]): number[] {
    const letters = this.alone.map((history) => this.textOf(renameHistory(history, to)));
    return this.distinct.texts.map((text) => {
      let image = '';
      for (let at = 0; at < text.length; at++)
        image = including(image, letters[text.charCodeAt(at)]!);
      return this.distinct.findText(image);
    });
  }

  textOf({ promises, votes, nacks }: History): string {
    const letters = [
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
    return letters.sort().join('');
  }

  private letterFor(word: string, message: Partial<History>): string {
    let letter = this.letters.get(word);
    if (letter === undefined)
      this.letters.set(
        word,
        (letter = String.fromCharCode(this.alone.push({ ...EMPTY_HISTORY, ...message }) - 1)),
      );
    return letter;
  }
}

/** The text, whose letters are in order, with one more. */
function including(text: string, letter: string): string {
  let at = text.length;
  while (at > 0 && text[at - 1]! > letter) at--;
  return text.slice(0, at) + letter + text.slice(at);
}

/** A number for each pair of numbers. One key made of both would soon be too large for V8 to keep it without allocating. */
export class Pairs {
  private readonly maps: (Map<number, number> | undefined)[] = [];

  /** `few`: the one of both of which there are fewer. */
  get(few: number, many: number): number | undefined {
    return this.maps[few]?.get(many);
  }

  set(few: number, many: number, value: number): number {
    (this.maps[few] ??= new Map()).set(many, value);
    return value;
  }
}

/** The numbers of the next state and of the answer. */
interface Outcome {
  readonly state: number;
  readonly answer: number;
}

/** A row is a pair: what the acceptor remembers, and what it has said. Many rows share one of the two, and what the machine does depends on the first only. */
export class Rows {
  readonly list: Acceptor[] = [];
  private readonly ids = new Pairs();
  private readonly states = new Distinct<unknown>((state) => JSON.stringify(state));
  private readonly histories = new Histories();
  private readonly answers = new Distinct<readonly Reply[]>((answer) => JSON.stringify(answer));
  /** For each answer the messages that it adds to a history. */
  private readonly messages: string[] = [];
  /** For each row the numbers of its state and of its history. */
  private readonly stateOf: number[] = [];
  private readonly historyOf: number[] = [];
  /** State s, input i: at s * inputs + i. */
  private readonly local = new Map<number, Outcome>();
  /** An answer and a history -> the history after it. */
  private readonly longer = new Pairs();
  /** Row r, input i: at r * inputs + i the row after it, -1 as long as nobody has asked. */
  readonly next: number[] = [];

  constructor(
    private readonly machine: AcceptorMachine,
    private readonly protocol: Synod,
    private readonly inputs: Inputs,
  ) {}

  idOf({ state, history }: Acceptor): number {
    return this.pair(this.states.idOf(state), this.histories.distinct.idOf(history));
  }

  /** -1 if there is no such row. */
  find({ state, history }: Acceptor): number {
    return this.ids.get(this.states.find(state), this.histories.distinct.find(history)) ?? -1;
  }

  /** Row -> the row with these other names for values; -1 if there is none. `rows.test.ts` renames each row as a whole. */
  renamed(to: readonly Value[]): Int32Array {
    const states = this.states.list.map((state) => this.states.find(renameValues(state, to)));
    const histories = this.histories.renamed(to);
    return new Int32Array(
      this.stateOf.map(
        (state, row) => this.ids.get(states[state]!, histories[this.historyOf[row]!]!) ?? -1,
      ),
    );
  }

  step(row: number, input: number): number {
    const at = row * this.inputs.actions.length + input;
    if (this.next[at] === -1) this.next[at] = this.take(row, input);
    return this.next[at]!;
  }

  /** What the acceptor answers to the input: a number, the same for equal answers. */
  answerTo(row: number, input: number): number {
    return this.localStep(this.stateOf[row]!, input).answer;
  }

  /** The number of what the acceptor has said. */
  saidIn(row: number): number {
    return this.historyOf[row]!;
  }

  repliesOf(answer: number): readonly Reply[] {
    return this.answers.list[answer]!;
  }

  private pair(state: number, history: number): number {
    const known = this.ids.get(state, history);
    if (known !== undefined) return known;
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
    const { state, answer } = this.localStep(this.stateOf[row]!, input);
    const said = this.historyOf[row]!;
    // Most answers are refusals, which add nothing.
    const history =
      this.messages[answer] === ''
        ? said
        : (this.longer.get(answer, said) ??
          this.longer.set(answer, said, this.after(said, answer)));
    return history === said && state === this.stateOf[row] ? row : this.pair(state, history);
  }

  private localStep(state: number, input: number): Outcome {
    const key = state * this.inputs.actions.length + input;
    const known = this.local.get(key);
    if (known !== undefined) return known;
    const { state: after, replies } = localStep(
      this.machine,
      this.states.list[state],
      this.inputs.actions[input]!,
    );
    const outcome = { answer: this.answers.idOf(replies), state: this.states.idOf(after) };
    this.local.set(key, outcome);
    return outcome;
  }

  private after(said: number, answer: number): number {
    const saying = (before: History): History =>
      afterStep(this.protocol.leader, before, { state: null, replies: this.answers.list[answer]! })
        .history;
    // Histories are sets that only grow: an answer adds the same to each.
    const messages = (this.messages[answer] ??= this.histories.textOf(saying(EMPTY_HISTORY)));
    return this.histories.with(said, messages, () => saying(this.histories.distinct.list[said]!));
  }
}
