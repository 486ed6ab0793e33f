/**
 * Finds the quorums of each slot under reconfiguration, from bit masks of proposals and votes. The
 * model's rule asks a few questions, such as which values some quorums have chosen. The questions
 * and answers are recorded in a decision tree, so the rule runs once per sequence of answers, not
 * once per state. quorums-in-force.test.ts compares the results with the model.
 */

import { modelProfileOf } from '../../../../model/profiles.js';
import type { AcceptorSet } from '../../../../model/quorum.js';
import { type QuorumRule, quorumRuleOf } from '../../../../model/reconfiguration.js';
import { slotsOf } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import type { MachineTable } from './acceptor-table.js';
import { lowestBit } from './inputs.js';
import { valuesInMask } from './partial-guard.js';

export interface SlotQuorums {
  /** Equal quorums have the same id. Ids count up from 0. */
  readonly id: number;
  readonly phase1: readonly AcceptorSet[];
  readonly phase2: readonly AcceptorSet[];
}

/** The quorums whose chosen values the rule asks for, or null if it asks for the proposed values. */
type Question = readonly AcceptorSet[] | null;

/** A node of the decision tree. It has `quorums` if it is a leaf, and `question` otherwise. */
class DecisionNode {
  quorums: SlotQuorums | null = null;
  question: Question = null;
  /** Indexed by the answer, which is a bit mask of values. */
  readonly children: (DecisionNode | undefined)[] = [];
}

/** Returns the bits that all members of some quorum have, given one mask per acceptor. */
export function bitsSharedByQuorum(quorums: readonly AcceptorSet[], masks: Int32Array): number {
  let union = 0;
  for (let index = 0; index < quorums.length; index++) {
    let intersection = -1;
    for (let members = quorums[index]!; members !== 0; members &= members - 1)
      intersection &= masks[lowestBit(members)]!;
    union |= intersection;
  }
  return union;
}

/** Returns the proposals that a quorum voted for. Even the empty quorum needs one vote. */
export function chosenByQuorum(phase2: readonly AcceptorSet[], votes: Int32Array): number {
  let castVotes = 0;
  for (let acceptor = 0; acceptor < votes.length; acceptor++) castVotes |= votes[acceptor]!;
  return castVotes & bitsSharedByQuorum(phase2, votes);
}

export class QuorumsInForce {
  private readonly roots: readonly DecisionNode[];
  private readonly quorumsByJson = new Map<string, SlotQuorums>();

  constructor(private readonly rule: QuorumRule) {
    this.roots = slotsOf(rule.layout).map(() => new DecisionNode());
  }

  /** Returns the quorums of a slot, given the mask of proposals and each acceptor's mask of votes. */
  inSlot(slot: number, proposals: number, votes: Int32Array): SlotQuorums {
    let node = this.roots[slot];
    while (node !== undefined) {
      if (node.quorums !== null) return node.quorums;
      node = node.children[this.answer(node.question, proposals, votes)];
    }
    return this.runRule(slot, proposals, votes);
  }

  private answer(question: Question, proposals: number, votes: Int32Array): number {
    const { values } = this.rule.layout;
    let valueMask = 0;
    for (
      let remainingBallots = question === null ? proposals : chosenByQuorum(question, votes);
      remainingBallots !== 0;
      remainingBallots >>>= values
    )
      valueMask |= remainingBallots;
    return valueMask & ((1 << values) - 1);
  }

  /** Runs the model's rule, and adds its questions and their answers to the tree. */
  private runRule(slot: number, proposals: number, votes: Int32Array): SlotQuorums {
    let node = this.roots[slot]!;
    const ask = (question: Question): number[] => {
      const answer = this.answer(question, proposals, votes);
      node.question = question;
      node = node.children[answer] ??= new DecisionNode();
      return valuesInMask(answer, this.rule.layout.values);
    };
    const { phase1, phase2 } = this.rule.quorumsInSlot(
      { proposed: () => ask(null), chosenBy: ask },
      slot,
    );
    const json = JSON.stringify([phase1, phase2]);
    if (!this.quorumsByJson.has(json))
      this.quorumsByJson.set(json, { id: this.quorumsByJson.size, phase1, phase2 });
    return (node.quorums = this.quorumsByJson.get(json)!);
  }
}

/**
 * Returns the lookup of the protocol's changing quorums. Returns null if the quorums are fixed, or
 * if only the model can evaluate them.
 */
export function createQuorumsInForce(
  protocol: Synod,
  tables: readonly MachineTable[],
): QuorumsInForce | null {
  const { quorums, slots, values } = protocol;
  const rule = quorumRuleOf(quorums);
  return rule !== undefined &&
    modelProfileOf(protocol).hasSlots &&
    rule.layout.slots === slots &&
    rule.layout.values === values &&
    quorums.fast === undefined &&
    !tables.some(({ hasOutOfBoundsVotes }) => hasOutOfBoundsVotes)
    ? new QuorumsInForce(rule)
    : null;
}
