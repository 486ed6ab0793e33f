/** Describes a run of the model, with one line per action, for an 80-column terminal. */

import { chosenValues, chosenVotes } from '../../../model/learner.js';
import { namesOf } from '../../../model/names.js';
import { modelProfileOf } from '../../../model/profiles.js';
import {
  type Transition,
  type Synod,
  type Cluster,
  messageHistoryOf,
} from '../../../model/synod.js';
import {
  type Names,
  type Reply,
  PLAIN_NAMES,
  showValueOf,
  showVote,
} from '../../../model/types.js';
import type { Run } from '../../engine/paxos/counterexample/run.js';
import { wordingOf } from './profiles.js';

/**
 * Describes an acceptor's replies. In a replicated log, the votes reported for several slots are
 * shown as one promise.
 */
export function describeReplies(replies: readonly Reply[], names: Names): string {
  const votes = replies.flatMap((reply) =>
    reply.kind === 'promise' && reply.vote !== null ? [showVote(reply.vote, names)] : [],
  );
  if (votes.length < 2) return replies.map((reply) => describeReply(reply, names)).join('; ');
  return `promises ballot ${names.ballot(replies[0]!.ballot)}, reports its votes ${votes.join(' and ')}`;
}

function describeReply(reply: Reply, names: Names): string {
  switch (reply.kind) {
    case 'promise': {
      const report =
        reply.vote === null ? 'reports no vote' : `reports its vote ${showVote(reply.vote, names)}`;
      return `promises ballot ${names.ballot(reply.ballot)}, ${report}`;
    }
    case 'accepted':
      return `votes for ${showVote(reply, names)}`;
    case 'nack':
      return `refuses ballot ${names.ballot(reply.ballot)}`;
  }
}

/** Describes one action as an unnumbered sentence. */
export function describeStep(
  { action, replies }: Transition,
  names: Names = PLAIN_NAMES,
  arrow = '->',
): string {
  const { acceptor, ballot, value } = names;
  const repliesText = describeReplies(replies, names);
  switch (action.kind) {
    case 'prepare':
      return `the leader of ballot ${ballot(action.ballot)} sends prepare(${ballot(action.ballot)})`;
    case 'accept':
      return (
        `the leader of ballot ${ballot(action.ballot)} sends ` +
        `accept(${ballot(action.ballot)}, ${showValueOf(action, names)})`
      );
    case 'promise':
      return `prepare(${ballot(action.ballot)}) ${arrow} ${acceptor(action.acceptor)}: ${repliesText || 'no answer'}`;
    case 'vote':
      return (
        `accept(${ballot(action.ballot)}, ${showValueOf(action, names)}) ${arrow} ` +
        `${acceptor(action.acceptor)}: ${repliesText || 'no answer'}`
      );
    case 'crash':
      return `${acceptor(action.acceptor)} crashes and restarts`;
    case 'act':
      return `${acceptor(action.acceptor)} takes an internal step${repliesText && `: ${repliesText}`}`;
    case 'learn':
      return (
        `${acceptor(action.acceptor)} learns that ` +
        `${action.value === undefined ? 'its vote' : value(action.value)} was ` +
        'chosen'
      );
  }
}

/**
 * The text for one step of a run. `outcomes` describes the values that the step caused to be chosen
 * or wrongly decided.
 */
export interface StepDescription {
  readonly text: string;
  readonly outcomes: readonly string[];
}

/** Describes each step of a run. */
export function describeRunSteps(
  protocol: Synod,
  run: Run,
  names: Names = namesOf(protocol),
): StepDescription[] {
  let clusterBefore: Cluster = run.start;
  return run.transitions.map((transition): StepDescription => {
    const { choices, wrongDecisions } = describeOutcomes(
      protocol,
      clusterBefore,
      transition.next,
      names,
    );
    clusterBefore = transition.next;
    return { text: describeStep(transition, names), outcomes: [...choices, ...wrongDecisions] };
  });
}

/** Formats a run as numbered lines, with each step's outcomes on the lines below it. */
export const describeRun = (
  protocol: Synod,
  run: Run,
  names: Names = namesOf(protocol),
): string[] => formatNumberedSteps(describeRunSteps(protocol, run, names));

export function formatNumberedSteps(
  steps: readonly StepDescription[],
  layOut = (prefix: string, text: string): readonly string[] => [prefix + text],
): string[] {
  const width = String(steps.length).length;
  const indent = ' '.repeat(width + 2);
  return steps.flatMap(({ text, outcomes }, index) => [
    ...layOut(`${String(index + 1).padStart(width)}. `, text),
    ...outcomes.flatMap((outcome) => layOut(`${indent}=> `, outcome)),
  ]);
}

export function describeOutcomes(
  protocol: Synod,
  clusterBefore: Cluster,
  clusterAfter: Cluster,
  names: Names,
): { readonly choices: string[]; readonly wrongDecisions: string[] } {
  const [historyBefore, historyAfter] = [
    messageHistoryOf(protocol, clusterBefore),
    messageHistoryOf(protocol, clusterAfter),
  ];
  const votesChosenBefore = new Set(chosenVotes(historyBefore).map((vote) => showVote(vote)));
  const newlyChosenVotes = chosenVotes(historyAfter).filter(
    (vote) => !votesChosenBefore.has(showVote(vote)),
  );
  const validDecisions = modelProfileOf(protocol).hasDerivedValues
    ? chosenVotes(historyAfter).map(({ ballot }) => ballot)
    : chosenValues(historyAfter);
  const wrongDecisions = protocol
    .learner(historyAfter)
    .filter(
      (value) =>
        !protocol.learner(historyBefore).includes(value) && !validDecisions.includes(value),
    );
  return {
    choices: newlyChosenVotes.map(
      (vote) => `${showValueOf(vote, names)} is chosen in ballot ${names.ballot(vote.ballot)}`,
    ),
    wrongDecisions: wrongDecisions.map(
      (value) => `${wordingOf(protocol).describeDecision(value, names)}, which is not chosen`,
    ),
  };
}
