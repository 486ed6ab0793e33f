/**
 * Correct and faulty Multi-Paxos learners, which derive decisions from all votes that they have
 * received.
 */

import { type History, EMPTY_HISTORY, addReply } from '../../../model/history.js';
import { type Learner, referenceLearner } from '../../../model/learner.js';
import { majorities } from '../../../model/quorum.js';
import { valuesInSlot } from '../../../model/slots.js';
import type { Value, Vote } from '../../../model/types.js';
import type {
  Announced,
  LocalLearner,
  NodeModule,
} from '../../../src/drive/adapter/module/module.js';
import type { DriveReply, InitCommand } from '../../../src/trace/wire/wire.js';
import { SLOT_LAYOUT, repliesOf, slotValue } from './slot-encoding.js';

export const logLearner = (
  learner: Learner = referenceLearner,
  name = 'Multi-Paxos learner',
): NodeModule => ({
  implementation: { name, language: 'TypeScript' },
  capabilities: { crash: true },
  profiles: ['multi'],
  values: { kind: 'word' },
  disks: 'names',
  createLearner: (init) => new LogLearner(init, learner),
});

const inFirstSlot = (vote: Vote): Vote => ({
  ...vote,
  value: vote.value % valuesInSlot(SLOT_LAYOUT),
});

/** A faulty learner that counts votes in any slot as votes in the first slot. */
export const slotMixingLearner: Learner = (messages) =>
  referenceLearner({
    ...messages,
    histories: messages.histories.map((history) => ({
      ...history,
      votes: history.votes.map(inFirstSlot),
    })),
  });

/** A faulty learner that reports each chosen value one slot too high. */
export const offByOneSlotLearner: Learner = (messages) =>
  referenceLearner(messages).map((value) => value + valuesInSlot(SLOT_LAYOUT));

class LogLearner implements LocalLearner {
  private histories: readonly History[];
  private accepts: readonly Vote[] = [];
  private decidedValues: readonly Value[] = [];

  constructor(
    private readonly init: InitCommand,
    private readonly learner: Learner,
  ) {
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
  }

  deliver(message: DriveReply, from: string): Announced {
    const acceptor = this.init.nodes.indexOf(from);
    const replies = repliesOf(message);
    this.histories = this.histories.map((history, index) =>
      index === acceptor ? replies.reduce(addReply, history) : history,
    );
    this.accepts = [
      ...this.accepts,
      ...replies.flatMap((reply) =>
        reply.kind === 'accepted' ? [{ ballot: reply.ballot, value: reply.value }] : [],
      ),
    ];
    const messages = {
      accepts: this.accepts,
      histories: this.histories,
      quorums: majorities(this.init.nodes.length),
    };
    const newlyDecidedValues = this.learner(messages).filter(
      (value) => !this.decidedValues.includes(value),
    );
    this.decidedValues = [...this.decidedValues, ...newlyDecidedValues];
    return newlyDecidedValues.map((value) => ({ kind: 'decided', ...slotValue(value) }));
  }
}
