/** Describes the nodes that the model leaves implicit: clients, replicas and the learner. */

import { chosenVotes } from '../../../model/learner.js';
import { messageHistoryOf } from '../../../model/synod.js';
import {
  type SceneFact,
  type SceneMessage,
  type SceneNode,
  markChanges,
} from '../cluster/scene.js';
import type { ClientRequest } from '../lessons/lesson.js';
import type { Playback } from '../playback/playback.js';
import {
  chosenLogAt,
  doublePaymentStepOf,
  executedOf,
  OPENING_BALANCE,
  PAYMENT,
  paymentsIn,
} from '../playback/replicas.js';
import { type ClusterConfig, hasFaultyLearner, leaderName, leaderOf } from '../run/config.js';

export interface Participants {
  /** The whole run, including the causes that a lesson still hides. */
  readonly playback: Playback;
  readonly config: ClusterConfig;
  readonly requests: readonly ClientRequest[];
  /** The slot whose first chosen value r2 does not learn. */
  readonly missedSlot?: number | undefined;
  /** Wrong decisions up to this step would give away a lesson's answer. -1 after the answer. */
  readonly lastConcealedStep: number;
  /** Set while what is chosen would give away the answer. The replicas learn it only afterwards. */
  readonly concealsChoices?: boolean;
}

const REQUEST_TEXTS = { update: 'update', read: 'read', pay: `pay $${PAYMENT}` } as const;

function nodeWith(id: string, cursor: number, factsAt: (step: number) => SceneFact[]): SceneNode {
  return { id, facts: markChanges(factsAt(Math.max(0, cursor - 1)), factsAt(cursor)) };
}

interface Answer {
  /** What the client's box shows. */
  readonly fact: string;
  readonly message: string;
}

const done = (fact: string): Answer => ({ fact, message: 'done' });
const readOf = (value: number): Answer => ({
  fact: `got v${value}`,
  message: `v${value}`,
});

/** Returns the leader's answer to a request, once it has one. */
function answerAt(
  { playback, lastConcealedStep }: Participants,
  { kind, ballot }: ClientRequest,
  cursor: number,
): Answer | undefined {
  const history = messageHistoryOf(playback.protocol, playback.clusterAt(cursor));
  const chosen = chosenVotes(history).find((vote) => vote.ballot === ballot);
  if (kind === 'pay') return chosen && done('paid');
  if (kind === 'update') return chosen && done(`v${ballot} from v${chosen.value}`);
  if (chosen !== undefined) return readOf(chosen.value);
  // A faulty leader answers a read as soon as it has a quorum of promises.
  const step = playback.rows.findIndex((row) => row.isCause && row.ballot === ballot) + 1;
  if (step === 0 || step > cursor || cursor <= lastConcealedStep) return undefined;
  const reports = history.histories
    .flatMap(({ promises }) => promises)
    .map((promise) => (promise.ballot === ballot ? (promise.vote?.ballot ?? 0) : 0));
  return readOf(Math.max(...reports));
}

const isSentAt = ({ playback }: Participants, { ballot }: ClientRequest, cursor: number): boolean =>
  playback.clusterAt(cursor).prepares.includes(ballot);

function clientFacts(participants: Participants, client: string, cursor: number): SceneFact[] {
  const requests = participants.requests.filter((request) => request.client === client);
  return requests.map((request, attempt) => ({
    label: attempt === 0 ? REQUEST_TEXTS[request.kind] : 'retry',
    text: isSentAt(participants, request, cursor)
      ? (answerAt(participants, request, cursor)?.fact ?? 'no answer')
      : 'not sent',
  }));
}

export function clientMessages(participants: Participants, cursor: number): SceneMessage[] {
  const { requests, config } = participants;
  const previous = Math.max(0, cursor - 1);
  return requests.flatMap((request): SceneMessage[] => {
    const { client, kind, ballot } = request;
    const leader = leaderName(config, leaderOf(config, ballot));
    const answer = answerAt(participants, request, cursor);
    if (isSentAt(participants, request, cursor) && !isSentAt(participants, request, previous))
      return [{ from: client, to: leader, text: REQUEST_TEXTS[kind], status: 'delivered' }];
    if (answer === undefined || answerAt(participants, request, previous) !== undefined) return [];
    return [{ from: leader, to: client, text: answer.message, status: 'delivered' }];
  });
}

/** If two values are chosen in a slot, r1 learns the first, and r2 only the second. */
function replicas(
  { playback, requests, missedSlot, concealsChoices }: Participants,
  cursor: number,
): SceneNode[] {
  const { names } = playback;
  const isBank = requests.some(({ kind }) => kind === 'pay');
  const finalLog = chosenLogAt(playback, playback.rows.length);
  const factsOf = (replica: number, step: number): SceneFact[] => {
    const log = chosenLogAt(playback, concealsChoices ? 0 : step).map((values, slot) =>
      values
        .slice(slot === missedSlot ? replica : 0)
        .find((value) => value === finalLog[slot]!.at(-replica)),
    );
    const executed = executedOf(log);
    if (!isBank)
      return [
        {
          label: 'log',
          text: log.map((value) => (value === undefined ? '_' : names.value(value))).join(', '),
        },
        {
          label: 'executed',
          text: executed.map((value) => names.value(value)).join(', ') || 'nothing',
        },
      ];
    const hasTable = replica === 1;
    const payments = paymentsIn(executed).slice(0, hasTable ? 1 : undefined);
    const table = payments.length === 0 ? 'empty' : `${requests[0]!.client} paid`;
    return [
      {
        label: 'executed',
        text: payments.map((value) => names.value(value)).join(', ') || 'nothing',
      },
      { label: 'balance', text: `$${OPENING_BALANCE - PAYMENT * payments.length}` },
      { label: 'duplicate table', text: hasTable ? table : 'has none' },
    ];
  };
  const [first, second] = [0, 1].map((replica) =>
    nodeWith(`r${replica + 1}`, cursor, (step) => factsOf(replica, step)),
  );
  const faultStep = isBank ? doublePaymentStepOf(playback) : Infinity;
  return [
    { ...first!, fault: faultStep > cursor ? undefined : `paid again in step ${faultStep}` },
    second!,
  ];
}

function learner({ playback, lastConcealedStep }: Participants, cursor: number): SceneNode {
  const { protocol, names, rows } = playback;
  const node = nodeWith('learner', cursor, (step) => {
    const decisions = protocol.learner(messageHistoryOf(protocol, playback.clusterAt(step)));
    const text = decisions.map((value) => names.value(value)).join(', ') || 'nothing';
    return [{ label: 'decided', text: step === lastConcealedStep ? '?' : text }];
  });
  const step = rows.findIndex(({ fault }) => fault?.laneIndex === null) + 1;
  const isFaulty = step > 0 && step <= cursor && lastConcealedStep < 0;
  return { ...node, fault: isFaulty ? `wrong in step ${step}` : undefined };
}

export interface Client extends SceneNode {
  /** The leaders that get its requests. */
  readonly leaders: readonly string[];
}

export function clientsAt(participants: Participants, cursor: number): Client[] {
  const { config, requests } = participants;
  return [...new Set(requests.map(({ client }) => client))].map((id) => ({
    ...nodeWith(id, cursor, (step) => clientFacts(participants, id, step)),
    leaders: requests
      .filter(({ client }) => client === id)
      .map(({ ballot }) => leaderName(config, leaderOf(config, ballot))),
  }));
}

/** Returns the replicas of a log, and a learner if it has a bug. */
export const learnersAt = (participants: Participants, cursor: number): SceneNode[] => [
  ...(hasFaultyLearner(participants.config) ? [learner(participants, cursor)] : []),
  ...(participants.config.slots === undefined ? [] : replicas(participants, cursor)),
];
