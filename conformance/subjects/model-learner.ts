/**
 * Exposes a learner from the Paxos model, correct or mutant, as an implementation under test. The
 * learner receives only votes, and infers from them which values were proposed.
 */

import { type History, EMPTY_HISTORY, addReply } from '../../model/history.js';
import { type Learner, type MessageHistory, referenceLearner } from '../../model/learner.js';
import { majorities } from '../../model/quorum.js';
import type { Value, Vote } from '../../model/types.js';
import type { Announced, LocalLearner, NodeModule } from '../../src/drive/adapter/module/module.js';
import { BallotNumbering } from '../../src/drive/leader-learner/scenario/ballots.js';
import { ValueTable } from '../../src/drive/leader-learner/scenario/values.js';
import type { DriveReply, InitCommand } from '../../src/trace/wire/wire.js';

export const modelLearner = (
  learner: Learner = referenceLearner,
  name = 'the reference learner',
): NodeModule => ({
  implementation: { name, language: 'TypeScript' },
  capabilities: { restart: true, crash: true },
  disks: 'names',
  createLearner: (init) => new ModelLearner(init, learner),
});

class ModelLearner implements LocalLearner {
  private readonly ballots: BallotNumbering;
  private readonly values = new ValueTable();
  private histories: readonly History[];
  private accepts: readonly Vote[] = [];
  private decidedValues: readonly Value[] = [];

  constructor(
    private readonly init: InitCommand,
    private readonly learner: Learner,
  ) {
    this.ballots = new BallotNumbering(init.ballots.kind === 'pair' ? 'pair' : 'integer');
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
  }

  deliver(message: DriveReply, from: string): Announced {
    if (message.kind !== 'accepted') return [];
    const vote = {
      ballot: this.ballots.rankOf(message.ballot),
      value: this.values.indexOf(message.value),
    };
    const acceptor = this.init.nodes.indexOf(from);
    this.histories = this.histories.map((history, index) =>
      index === acceptor ? addReply(history, { kind: 'accepted', ...vote }) : history,
    );
    this.accepts = [...this.accepts, vote];
    const messages: MessageHistory = {
      accepts: this.accepts,
      histories: this.histories,
      quorums: majorities(this.init.nodes.length),
    };
    const newlyDecidedValues = this.learner(messages).filter(
      (value) => !this.decidedValues.includes(value),
    );
    this.decidedValues = [...this.decidedValues, ...newlyDecidedValues];
    return newlyDecidedValues.map((value) => ({
      kind: 'decided',
      value: this.values.toWireValue(value),
    }));
  }
}
