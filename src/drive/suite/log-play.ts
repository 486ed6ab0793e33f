/** The acceptor of a log beside two correct ones, under correct leaders. Each slot is a run of one decision in the model, in which it says what it really said. */
import type { AcceptorMachine } from '../../../model/acceptor.js';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { chosenValues } from '../../../model/learner.js';
import { namesIn, repliesIn, slotOf } from '../../../model/slots.js';
import type { Action, Cluster, Transition } from '../../../model/synod.js';
import { afterStep, initialCluster, isEnabled, saidIn, synod, take } from '../../../model/synod.js';
import type { Reply, Value } from '../../../model/words.js';
import type { Answer, Subject } from '../acceptor/acceptor.js';
import type { Input } from '../acceptor/alphabet.js';
import { ACCEPTORS } from '../acceptor/cost.js';
import type { Broken } from '../acceptor/judge.js';
import { brokenBy, unfounded } from '../acceptor/judge.js';
import { isSafety } from '../acceptor/review.js';
import type { Move } from './log-moves.js';
import { BALLOTS, SUBJECT, VALUES } from './log-moves.js';

/** Nothing is supposed of the subject but what it was seen to say. */
const silent: AcceptorMachine<null> = {
  initial: null,
  prepare: (state) => ({ state, replies: [] }),
  accept: (state) => ({ state, replies: [] }),
  restart: (state) => state,
};

export const ONE_SLOT = synod(ACCEPTORS, BALLOTS, VALUES, {
  machines: [silent, referenceAcceptor, referenceAcceptor],
});
const START = initialCluster(ONE_SLOT);

/** The first answer that breaks a rule of safety. */
export interface LogBreach {
  readonly broken: Broken;
  readonly slot: number;
  /** What it says to be decided there, if that is what is wrong. */
  readonly believed?: Value;
  /** All that happened in the slot. */
  readonly transitions: readonly Transition[];
  readonly steps: readonly { readonly input: Input; readonly answer: Answer }[];
}

/** Plays the moves with a new acceptor. Throws DriverError. */
export async function breachIn(
  subject: Subject,
  moves: readonly Move[],
): Promise<LogBreach | undefined> {
  await subject.fresh();
  const play = new Play(subject);
  for (const move of moves) if (play.breach === undefined) await play.make(move);
  return play.breach;
}

class Play {
  breach: LogBreach | undefined;
  private readonly runs: Transition[][];
  private readonly steps: LogBreach['steps'][number][] = [];
  /** Slots that the subject knows to be decided. */
  private readonly told = new Set<number>();

  constructor(private readonly subject: Subject) {
    this.runs = Array.from({ length: subject.tokens.values / VALUES }, () => []);
  }

  make(move: Move): Promise<void> {
    if (move.kind === 'prepare') return this.prepare(move);
    if (move.kind === 'accept') return this.accept(move);
    return move.kind === 'restart' ? this.give(move) : this.tell(move.kind, move.slot);
  }

  private async prepare({ to, ballot, from }: Extract<Move, { kind: 'prepare' }>): Promise<void> {
    for (let slot = from; slot < this.runs.length; slot++) {
      if (!this.now(slot).prepares.includes(ballot)) this.take(slot, { kind: 'prepare', ballot });
      if (to !== SUBJECT) this.take(slot, { kind: 'promise', acceptor: to, ballot });
    }
    if (to === SUBJECT) await this.give({ kind: 'prepare', ballot, ...(from > 0 && { from }) });
  }

  private async accept({
    to,
    ballot,
    slot,
    wanted,
  }: Extract<Move, { kind: 'accept' }>): Promise<void> {
    const proposed = this.now(slot).accepts.find((proposal) => proposal.ballot === ballot)?.value;
    const value =
      proposed ??
      [wanted, (wanted + 1) % VALUES].find((one) =>
        isEnabled(ONE_SLOT, this.now(slot), { kind: 'accept', ballot, value: one }),
      );
    if (value === undefined) return;
    if (proposed === undefined) this.take(slot, { kind: 'accept', ballot, value });
    if (to === SUBJECT) await this.give({ kind: 'accept', ballot, value: slot * VALUES + value });
    else this.take(slot, { kind: 'vote', acceptor: to, ballot, value });
  }

  private async tell(kind: 'decided' | 'trim' | 'install', slot: number): Promise<void> {
    const {
      told,
      subject: { caps },
    } = this;
    const upTo = Array.from({ length: slot + 1 }, (_, each) => each);
    const slots = kind === 'decided' ? [slot] : upTo;
    if (slots.some((each) => this.chosenIn(each).length === 0)) return;
    if (kind === 'decided' && (told.has(slot) || (caps.gaps !== true && told.size < slot))) return;
    if (kind === 'trim' && caps.decided === true && !upTo.every((each) => told.has(each))) return;
    for (const each of slots) told.add(each);
    await this.give({
      kind: 'decided',
      value: slot * VALUES + this.chosenIn(slot)[0]!,
      ...(kind !== 'decided' && { upto: kind }),
    });
  }

  private async give(input: Input): Promise<void> {
    const { tokens, caps } = this.subject;
    const answer = await this.subject.give(input);
    this.steps.push({ input, answer });
    const { decisions = [], replies } = answer.told ?? { replies: answer.replies };
    for (const { slot, value } of decisions) {
      const believed = value - slot * VALUES;
      this.note(
        slot,
        unfounded(believed, this.chosenIn(slot), namesIn(tokens, tokens.names, slot)),
        { believed },
      );
    }
    const slots = replies.some(({ kind }) => kind === 'promise')
      ? this.runs.keys()
      : new Set(
          replies.flatMap((reply) =>
            reply.kind === 'accepted' && reply.value < tokens.values
              ? [slotOf(tokens, reply.value)]
              : [],
          ),
        );
    for (const slot of slots) {
      // A leader goes by a promise where it has asked for one, and is not told the decision in its place.
      const counts = ({ kind, ballot }: Reply): boolean =>
        kind === 'accepted' ||
        (kind === 'promise' &&
          this.now(slot).prepares.includes(ballot) &&
          !decisions.some((one) => one.slot === slot));
      for (const reply of repliesIn(tokens, replies, slot).filter(counts)) this.hear(slot, reply);
    }
    if (
      caps.persist === true &&
      input.kind !== 'persist' &&
      input.kind !== 'restart' &&
      this.breach === undefined
    )
      await this.give({ kind: 'persist' });
  }

  private hear(slot: number, reply: Reply): void {
    const { tokens } = this.subject;
    const before = this.now(slot);
    const { history } = before.acceptors[SUBJECT]!;
    const { ballot } = reply;
    const action: Action =
      reply.kind === 'accepted'
        ? { kind: 'vote', acceptor: SUBJECT, ballot, value: reply.value }
        : { kind: 'promise', acceptor: SUBJECT, ballot };
    const acceptors = before.acceptors.map((acceptor, at) =>
      at === SUBJECT
        ? afterStep(ONE_SLOT.leader, history, { state: null, replies: [reply] })
        : acceptor,
    );
    this.runs[slot]!.push({ action, replies: [reply], next: { ...before, acceptors } });
    const brokenAs = (names?: Subject['tokens']['names']): Broken[] =>
      brokenBy({ ...before, history }, reply, names).filter(({ rule }) => isSafety(rule));
    if (brokenAs().length > 0) this.note(slot, brokenAs(namesIn(tokens, tokens.names, slot)));
  }

  private note(
    slot: number,
    [broken]: readonly Broken[],
    more: Pick<LogBreach, 'believed'> = {},
  ): void {
    if (broken !== undefined)
      this.breach ??= {
        broken,
        slot,
        transitions: [...this.runs[slot]!],
        steps: this.steps,
        ...more,
      };
  }

  private now(slot: number): Cluster {
    return this.runs[slot]!.at(-1)?.next ?? START;
  }

  private take(slot: number, action: Action): void {
    this.runs[slot]!.push(take(ONE_SLOT, this.now(slot), action));
  }

  private chosenIn(slot: number): Value[] {
    return chosenValues(saidIn(ONE_SLOT, this.now(slot)));
  }
}
