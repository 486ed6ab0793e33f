/**
 * Wrappers that make an acceptor answer immediately, because pending work creates too many states
 * for automaton learning. One wrapper sends `persist` after each input. The other repeats each
 * message, for acceptors that refuse the first copy.
 */

import type { DriveCaps } from '../../trace/wire/wire.js';
import type { TokenNaming, TokenCodec } from '../adapter/module/tokens.js';
import type { ValueKind } from '../adapter/profiles.js';
import type { AcceptorAnswer, AcceptorSubject } from './acceptor.js';
import type { Input } from './alphabet.js';
import type { ObservationEdge, ObservationNode } from './observations.js';

const PERSIST: Input = { kind: 'persist' };

class ExpandingSubject implements AcceptorSubject {
  readonly implementation: AcceptorSubject['implementation'];
  readonly roles: readonly string[];
  readonly caps: DriveCaps;
  readonly terms: AcceptorSubject['terms'];
  readonly profile: AcceptorSubject['profile'];
  readonly maxBallot: bigint;
  readonly valueKind: ValueKind;
  readonly wrapperInfo: NonNullable<AcceptorSubject['wrapperInfo']>;

  /**
   * The function parameter returns the extra inputs that the wrapper sends after a given input. No
   * extra inputs follow a restart.
   */
  constructor(
    private readonly subject: AcceptorSubject,
    caps: DriveCaps,
    private readonly followUpInputsFor: (input: Input) => readonly Input[],
  ) {
    ({
      implementation: this.implementation,
      roles: this.roles,
      terms: this.terms,
      profile: this.profile,
      maxBallot: this.maxBallot,
      valueKind: this.valueKind,
    } = subject);
    this.caps = caps;
    this.wrapperInfo = { subject, inputs: (inputs) => this.expandInputs(inputs) };
  }

  get tokens(): TokenCodec {
    return this.subject.tokens;
  }

  setSlotCount(slots: number): void {
    this.subject.setSlotCount(slots);
  }

  setNaming(naming: TokenNaming): void {
    this.subject.setNaming(naming);
  }

  announceSequences(sequences: readonly (readonly Input[])[]): void {
    this.subject.announceSequences?.(sequences.map((inputs) => this.expandInputs(inputs)));
  }

  startFresh(upcomingInputs: readonly Input[] = []): Promise<void> {
    return this.subject.startFresh(this.expandInputs(upcomingInputs));
  }

  async sendInput(input: Input): Promise<AcceptorAnswer> {
    const firstAnswer = await this.subject.sendInput(input);
    if (input.kind === 'restart') return firstAnswer;
    const allAnswers = [firstAnswer];
    for (const followUpInput of this.followUpInputsFor(input))
      allAnswers.push(await this.subject.sendInput(followUpInput));
    // Drop nacks and duplicate replies, since neither affects the model.
    const nonNackReplies = allAnswers
      .flatMap((answer) => answer.replies)
      .filter(({ kind }) => kind !== 'nack');
    const replies = [
      ...new Map(nonNackReplies.map((reply) => [JSON.stringify(reply), reply])).values(),
    ];
    return {
      ...firstAnswer,
      replies,
      ballotMentions: allAnswers.flatMap((answer) => answer.ballotMentions),
    };
  }

  private expandInputs(inputs: readonly Input[]): Input[] {
    return inputs.flatMap((input) =>
      input.kind === 'restart' ? [input] : [input, ...this.followUpInputsFor(input)],
    );
  }

  restartAfterFailure(): Promise<void> {
    return this.subject.restartAfterFailure();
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

export const withImmediatePersist = (subject: AcceptorSubject): AcceptorSubject =>
  new ExpandingSubject(subject, { ...subject.caps, persist: false }, () => [PERSIST]);

export const withRepeatedMessages = (subject: AcceptorSubject, copies: number): AcceptorSubject =>
  new ExpandingSubject(subject, subject.caps, (input) => Array<Input>(copies - 1).fill(input));

const isRefusal = ({ replies, skipped }: AcceptorAnswer): boolean =>
  skipped === undefined && replies.every(({ kind }) => kind === 'nack');

/**
 * Returns how many times in a row a message must be sent, in the worst observed case, before the
 * acceptor grants it. Returns 1 if no message had to be repeated.
 */
export const copiesNeeded = ({ edges }: ObservationNode): number =>
  [...edges].reduce(
    (maxCopies, [index, edge]) =>
      Math.max(maxCopies, countCopiesUntilReply(index, edge), copiesNeeded(edge.node)),
    1,
  );

/**
 * Returns how many times this input had to be repeated before the acceptor sent a reply, counting
 * the first copy. Returns 0 if no copy got a reply.
 */
function countCopiesUntilReply(index: number, { answer, node }: ObservationEdge): number {
  if (!isRefusal(answer)) return 1;
  const repeatEdge = node.edges.get(index);
  const furtherCopies = repeatEdge === undefined ? 0 : countCopiesUntilReply(index, repeatEdge);
  return furtherCopies === 0 ? 0 : furtherCopies + 1;
}
