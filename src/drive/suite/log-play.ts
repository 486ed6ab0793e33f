/**
 * Runs a schedule against a Multi-Paxos acceptor, together with two reference acceptors and correct
 * leaders. Each slot is tracked as a single-decree run of the model, in which the acceptor under
 * test gives its observed replies.
 */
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

/**
 * A model acceptor that never replies. It stands in for the acceptor under test, so that only
 * observed replies enter the model.
 */
const silentAcceptor: AcceptorMachine<null> = {
  initial: null,
  prepare: (state) => ({ state, replies: [] }),
  accept: (state) => ({ state, replies: [] }),
  restart: (state) => state,
};

export const ONE_SLOT = synod(ACCEPTORS, BALLOTS, VALUES, {
  machines: [silentAcceptor, referenceAcceptor, referenceAcceptor],
});
const INITIAL_CLUSTER = initialCluster(ONE_SLOT);

/** The first answer in a schedule that violates a safety rule. */
export interface LogBreach {
  readonly broken: Broken;
  readonly slot: number;
  /** The value that the acceptor wrongly reported as decided, if that is the violation. */
  readonly believed?: Value;
  /** The model transitions of the slot, up to the violation. */
  readonly transitions: readonly Transition[];
  readonly steps: readonly { readonly input: Input; readonly answer: Answer }[];
}

/**
 * Runs the schedule on a fresh acceptor and returns the first safety violation, if any. Throws
 * DriverError.
 */
export async function breachIn(
  subject: Subject,
  moves: readonly Move[],
): Promise<LogBreach | undefined> {
  await subject.fresh();
  const runner = new ScheduleRunner(subject);
  for (const move of moves) if (runner.breach === undefined) await runner.make(move);
  return runner.breach;
}

class ScheduleRunner {
  breach: LogBreach | undefined;
  private readonly runs: Transition[][];
  private readonly steps: LogBreach['steps'][number][] = [];
  /** The slots that the acceptor under test has been told are decided. */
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
    const proposedValue = this.now(slot).accepts.find(
      (proposal) => proposal.ballot === ballot,
    )?.value;
    const value =
      proposedValue ??
      [wanted, (wanted + 1) % VALUES].find((candidate) =>
        isEnabled(ONE_SLOT, this.now(slot), { kind: 'accept', ballot, value: candidate }),
      );
    if (value === undefined) return;
    if (proposedValue === undefined) this.take(slot, { kind: 'accept', ballot, value });
    if (to === SUBJECT) await this.give({ kind: 'accept', ballot, value: slot * VALUES + value });
    else this.take(slot, { kind: 'vote', acceptor: to, ballot, value });
  }

  private async tell(kind: 'decided' | 'trim' | 'install', slot: number): Promise<void> {
    const {
      told,
      subject: { caps },
    } = this;
    const slotsUpTo = Array.from({ length: slot + 1 }, (_, coveredSlot) => coveredSlot);
    const slots = kind === 'decided' ? [slot] : slotsUpTo;
    if (slots.some((coveredSlot) => this.chosenIn(coveredSlot).length === 0)) return;
    if (kind === 'decided' && (told.has(slot) || (caps.gaps !== true && told.size < slot))) return;
    if (
      kind === 'trim' &&
      caps.decided === true &&
      !slotsUpTo.every((coveredSlot) => told.has(coveredSlot))
    )
      return;
    for (const coveredSlot of slots) told.add(coveredSlot);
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
      // A leader uses a promise only for slots that it prepared and for which the reply carries no
      // decision.
      const isUsedByLeader = ({ kind, ballot }: Reply): boolean =>
        kind === 'accepted' ||
        (kind === 'promise' &&
          this.now(slot).prepares.includes(ballot) &&
          !decisions.some((decision) => decision.slot === slot));
      for (const reply of repliesIn(tokens, replies, slot).filter(isUsedByLeader))
        this.hear(slot, reply);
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
    const previousCluster = this.now(slot);
    const { history } = previousCluster.acceptors[SUBJECT]!;
    const { ballot } = reply;
    const action: Action =
      reply.kind === 'accepted'
        ? { kind: 'vote', acceptor: SUBJECT, ballot, value: reply.value }
        : { kind: 'promise', acceptor: SUBJECT, ballot };
    const acceptors = previousCluster.acceptors.map((acceptor, index) =>
      index === SUBJECT
        ? afterStep(ONE_SLOT.leader, history, { state: null, replies: [reply] })
        : acceptor,
    );
    this.runs[slot]!.push({ action, replies: [reply], next: { ...previousCluster, acceptors } });
    const safetyViolations = (names?: Subject['tokens']['names']): Broken[] =>
      brokenBy({ ...previousCluster, history }, reply, names).filter(({ rule }) => isSafety(rule));
    if (safetyViolations().length > 0)
      this.note(slot, safetyViolations(namesIn(tokens, tokens.names, slot)));
  }

  private note(
    slot: number,
    [broken]: readonly Broken[],
    details: Pick<LogBreach, 'believed'> = {},
  ): void {
    if (broken !== undefined)
      this.breach ??= {
        broken,
        slot,
        transitions: [...this.runs[slot]!],
        steps: this.steps,
        ...details,
      };
  }

  private now(slot: number): Cluster {
    return this.runs[slot]!.at(-1)?.next ?? INITIAL_CLUSTER;
  }

  private take(slot: number, action: Action): void {
    this.runs[slot]!.push(take(ONE_SLOT, this.now(slot), action));
  }

  private chosenIn(slot: number): Value[] {
    return chosenValues(saidIn(ONE_SLOT, this.now(slot)));
  }
}
