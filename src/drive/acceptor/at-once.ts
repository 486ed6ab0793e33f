/**
 * Wrappers that make an acceptor answer immediately, because pending work creates too many states
 * to learn. One follows each input with `persist`. The other repeats each message for acceptors
 * that refuse it at first.
 */
import type { DriveCaps } from '../../trace/wire/wire.js';
import type { Naming, Tokens } from '../module/tokens.js';
import type { Answer, Subject, ValueKind } from './acceptor.js';
import type { Input } from './alphabet.js';
import type { Edge, Node } from './observations.js';

const PERSIST: Input = { kind: 'persist' };

class ExpandingSubject implements Subject {
  readonly implementation: Subject['implementation'];
  readonly roles: readonly string[];
  readonly caps: DriveCaps;
  readonly isRegister: boolean;
  readonly isLog: boolean;
  readonly isFast: boolean;
  readonly maxBallot: bigint;
  readonly valueKind: ValueKind;
  readonly behind: NonNullable<Subject['behind']>;

  /** `followUps` returns the inputs to send after each input other than a restart. */
  constructor(
    private readonly subject: Subject,
    caps: DriveCaps,
    private readonly then: (input: Input) => readonly Input[],
  ) {
    ({
      implementation: this.implementation,
      roles: this.roles,
      isRegister: this.isRegister,
      isLog: this.isLog,
      isFast: this.isFast,
      maxBallot: this.maxBallot,
      valueKind: this.valueKind,
    } = subject);
    this.caps = caps;
    this.behind = { subject, inputs: (inputs) => this.all(inputs) };
  }

  get tokens(): Tokens {
    return this.subject.tokens;
  }

  spread(slots: number): void {
    this.subject.spread(slots);
  }

  call(naming: Naming): void {
    this.subject.call(naming);
  }

  expect(sequences: readonly (readonly Input[])[]): void {
    this.subject.expect?.(sequences.map((inputs) => this.all(inputs)));
  }

  fresh(coming: readonly Input[] = []): Promise<void> {
    return this.subject.fresh(this.all(coming));
  }

  async give(input: Input): Promise<Answer> {
    const firstAnswer = await this.subject.give(input);
    if (input.kind === 'restart') return firstAnswer;
    const allAnswers = [firstAnswer];
    for (const followUp of this.then(input)) allAnswers.push(await this.subject.give(followUp));
    // Drop nacks and duplicate replies, since neither affects the model.
    const nonNackReplies = allAnswers
      .flatMap((answer) => answer.replies)
      .filter(({ kind }) => kind !== 'nack');
    const replies = [
      ...new Map(nonNackReplies.map((reply) => [JSON.stringify(reply), reply])).values(),
    ];
    return { ...firstAnswer, replies, claims: allAnswers.flatMap((answer) => answer.claims) };
  }

  private all(inputs: readonly Input[]): Input[] {
    return inputs.flatMap((input) =>
      input.kind === 'restart' ? [input] : [input, ...this.then(input)],
    );
  }

  again(): Promise<void> {
    return this.subject.again();
  }

  snapshot(): Promise<unknown> {
    return this.subject.snapshot();
  }

  restore(snapshot: unknown): Promise<void> {
    return this.subject.restore(snapshot);
  }

  close(): Promise<void> {
    return this.subject.close();
  }
}

export const writesAtOnce = (subject: Subject): Subject =>
  new ExpandingSubject(subject, { ...subject.caps, persist: false }, () => [PERSIST]);

export const asksAgain = (subject: Subject, copies: number): Subject =>
  new ExpandingSubject(subject, subject.caps, (input) => Array<Input>(copies - 1).fill(input));

const isRefusal = ({ replies, skipped }: Answer): boolean =>
  skipped === undefined && replies.every(({ kind }) => kind === 'nack');

/**
 * Returns the largest number of consecutive copies of a message that were needed to get a reply; 1
 * if no message was refused at first.
 */
export const copiesNeeded = ({ edges }: Node): number =>
  [...edges].reduce(
    (maxCopies, [index, edge]) =>
      Math.max(maxCopies, countCopiesUntilReply(index, edge), copiesNeeded(edge.node)),
    1,
  );

/** Returns how many copies of this input were needed to get a reply, or 0 if none was answered. */
function countCopiesUntilReply(index: number, { answer, node }: Edge): number {
  if (!isRefusal(answer)) return 1;
  const repeatEdge = node.edges.get(index);
  const furtherCopies = repeatEdge === undefined ? 0 : countCopiesUntilReply(index, repeatEdge);
  return furtherCopies === 0 ? 0 : furtherCopies + 1;
}
