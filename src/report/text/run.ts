/** A run of the model in words, one line an action, for a terminal of 80 columns. */
import type { Run } from '../../engine/counterexample/run.js';
import { chosenValues, chosenVotes } from '../../../model/learner.js';
import { namesOf } from '../../../model/names.js';
import type { Transition, Synod, Cluster } from '../../../model/synod.js';
import { saidIn } from '../../../model/synod.js';
import type { Names, Reply } from '../../../model/words.js';
import { PLAIN_NAMES, showVote } from '../../../model/words.js';

/** What the acceptor says. In a log it says in one promise what it voted for in each slot. */
function answersText(replies: readonly Reply[], names: Names): string {
  const votes = replies.flatMap((reply) =>
    reply.kind === 'promise' && reply.vote !== null ? [showVote(reply.vote, names)] : [],
  );
  if (votes.length < 2) return replies.map((reply) => answer(reply, names)).join('; ');
  return `promises ballot ${names.ballot(replies[0]!.ballot)}, reports its votes ${votes.join(' and ')}`;
}

function answer(reply: Reply, names: Names): string {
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

/** What one action does, as a sentence without its number. */
export function describeStep({ action, replies }: Transition, names: Names = PLAIN_NAMES): string {
  const { acceptor, ballot, value } = names;
  const answers = answersText(replies, names);
  switch (action.kind) {
    case 'prepare':
      return `the leader of ballot ${ballot(action.ballot)} sends prepare(${ballot(action.ballot)})`;
    case 'accept':
      return `the leader of ballot ${ballot(action.ballot)} sends accept(${ballot(action.ballot)}, ${value(action.value)})`;
    case 'promise':
      return `prepare(${ballot(action.ballot)}) -> ${acceptor(action.acceptor)}: ${answers || 'no answer'}`;
    case 'vote':
      return `accept(${ballot(action.ballot)}, ${value(action.value)}) -> ${acceptor(action.acceptor)}: ${answers || 'no answer'}`;
    case 'crash':
      return `${acceptor(action.acceptor)} crashes and restarts`;
    case 'act':
      return `${acceptor(action.acceptor)} goes on by itself${answers && `: ${answers}`}`;
    case 'learn':
      return `${acceptor(action.acceptor)} learns that ${action.value === undefined ? 'its vote' : value(action.value)} was chosen`;
  }
}

/** What a step does, and what it made chosen, or made learners decide. */
export interface StepText {
  readonly text: string;
  readonly news: readonly string[];
}

/** The run step by step. */
export function stepsOf(protocol: Synod, run: Run, names: Names = namesOf(protocol)): StepText[] {
  let before: Cluster = run.start;
  return run.transitions.map((transition) => {
    const news = newsOf(protocol, before, transition.next, names);
    before = transition.next;
    return { text: describeStep(transition, names), news };
  });
}

/** The run as numbered lines; a line below a step says what came of it. */
export const describeRun = (
  protocol: Synod,
  run: Run,
  names: Names = namesOf(protocol),
): string[] => numberedSteps(stepsOf(protocol, run, names));

export function numberedSteps(steps: readonly StepText[]): string[] {
  const width = String(steps.length).length;
  const indent = ' '.repeat(width + 2);
  return steps.flatMap(({ text, news }, index) => [
    `${String(index + 1).padStart(width)}. ${text}`,
    ...news.map((line) => `${indent}=> ${line}`),
  ]);
}

function newsOf(protocol: Synod, before: Cluster, after: Cluster, names: Names): string[] {
  const [old, now] = [saidIn(protocol, before), saidIn(protocol, after)];
  const known = new Set(chosenVotes(old).map((vote) => showVote(vote)));
  const chosen = chosenVotes(now).filter((vote) => !known.has(showVote(vote)));
  const isRegister = protocol.profile === 'register';
  const right = isRegister ? chosenVotes(now).map(({ ballot }) => ballot) : chosenValues(now);
  const believed = protocol
    .learner(now)
    .filter((value) => !protocol.learner(old).includes(value) && !right.includes(value));
  return [
    ...chosen.map(
      (vote) => `${names.value(vote.value)} is chosen in ballot ${names.ballot(vote.ballot)}`,
    ),
    ...believed.map(
      (value) =>
        (isRegister
          ? `a client can be given the value of ballot ${names.ballot(value)}`
          : `a learner decides ${names.value(value)}`) + ', which is not chosen',
    ),
  ];
}
