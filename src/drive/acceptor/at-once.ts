/**
 * An acceptor whose answers do not wait: one that writes first and answers later, with each write ended before anything else comes; one that
 * refuses a message before it answers it, with each message sent as often as that takes. What would pile up makes too many states for a machine.
 */
import type { DriveCaps } from '../../trace/wire/wire.js';
import type { Naming, Tokens } from '../module/tokens.js';
import type { Answer, Subject, ValueKind } from './acceptor.js';
import type { Input } from './alphabet.js';
import type { Edge, Node } from './observations.js';

const PERSIST: Input = { kind: 'persist' };

class AtOnce implements Subject {
  readonly implementation: Subject['implementation'];
  readonly roles: readonly string[];
  readonly caps: DriveCaps;
  readonly isRegister: boolean;
  readonly isLog: boolean;
  readonly isFast: boolean;
  readonly maxBallot: bigint;
  readonly valueKind: ValueKind;
  readonly behind: NonNullable<Subject['behind']>;

  /** `then`: what follows each input but a restart. */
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
    const first = await this.subject.give(input);
    if (input.kind === 'restart') return first;
    const all = [first];
    for (const next of this.then(input)) all.push(await this.subject.give(next));
    // To say the same twice says nothing more, and to refuse is no step.
    const answers = all.flatMap((answer) => answer.replies).filter(({ kind }) => kind !== 'nack');
    const replies = [...new Map(answers.map((reply) => [JSON.stringify(reply), reply])).values()];
    return { ...first, replies, claims: all.flatMap((answer) => answer.claims) };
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
  new AtOnce(subject, { ...subject.caps, persist: false }, () => [PERSIST]);

export const asksAgain = (subject: Subject, copies: number): Subject =>
  new AtOnce(subject, subject.caps, (input) => Array<Input>(copies - 1).fill(input));

const isRefusal = ({ replies, skipped }: Answer): boolean =>
  skipped === undefined && replies.every(({ kind }) => kind === 'nack');

/** How many copies of a message it was seen to need, one after the other, until it answered: 1 if it refused none at first. */
export const copiesNeeded = ({ edges }: Node): number =>
  [...edges].reduce(
    (most, [index, edge]) => Math.max(most, copiesOf(index, edge), copiesNeeded(edge.node)),
    1,
  );

/** 0 if it was not seen to answer at all. */
function copiesOf(index: number, { answer, node }: Edge): number {
  if (!isRefusal(answer)) return 1;
  const again = node.edges.get(index);
  const more = again === undefined ? 0 : copiesOf(index, again);
  return more === 0 ? 0 : more + 1;
}
