/**
 * Probes the acceptor's dialect: the behaviours in which correct acceptors may differ
 * (spec/synod.md). The results are reported and do not affect the verdict.
 */

import type { DriveAnswer, DriveReply } from '../../../trace/wire/wire.js';
import type { Connection } from '../../adapter/connection.js';
import type { AcceptorSubject } from '../acceptor.js';
import type { Input } from '../alphabet.js';
import { formatAcceptorInput } from '../format.js';

export interface DialectTrait {
  /** A stable identifier of the probed behaviour, such as `equal-prepare`. */
  readonly id: string;
  readonly question: string;
  readonly answer: string;
  /**
   * The input sequence that was sent to observe this behaviour. Empty if the adapter declared the
   * behaviour in its `hello` handshake.
   */
  readonly inputs: readonly string[];
  /** The row number in the table of permitted differences in spec/synod.md. */
  readonly difference: number;
}

/** Wraps a connection and records the adapter's most recent raw answer. */
export class RecordingConnection implements Connection {
  lastAnswer: DriveAnswer | undefined;

  constructor(private readonly innerConnection: Connection) {}

  start = (): ReturnType<Connection['start']> => this.innerConnection.start();
  restartAfterFailure = async (): Promise<Awaited<ReturnType<Connection['start']>>> =>
    (this.innerConnection.restartAfterFailure ?? this.innerConnection.start).call(
      this.innerConnection,
    );
  kill = (): Promise<void> => this.innerConnection.kill();
  close = (): Promise<void> => this.innerConnection.close();
  sendAhead = (...bodies: Parameters<NonNullable<Connection['sendAhead']>>): void =>
    this.innerConnection.sendAhead?.(...bodies);
  async call(body: Parameters<Connection['call']>[0]): Promise<DriveAnswer> {
    return (this.lastAnswer = await this.innerConnection.call(body));
  }
}

/** The acceptor's response to the last input of a probe, as wire messages. */
interface ProbeResponse {
  readonly replies: readonly DriveReply[];
  readonly wasSkipped: boolean;
  /**
   * True if the acceptor promised or voted in response to every input of the probe before the last
   * one.
   */
  readonly didSetupSucceed: boolean;
}

const prepareInput = (ballot: number): Input => ({ kind: 'prepare', ballot });
const acceptInput = (ballot: number, value: number): Input => ({ kind: 'accept', ballot, value });

const describeRefusal = ({ replies, wasSkipped }: ProbeResponse): string => {
  if (wasSkipped) return 'skipped by the acceptor';
  const [message] = replies;
  if (message === undefined) return 'no reply';
  return message.kind === 'nack' ? 'nack' : `${message.kind} with another ballot`;
};

/**
 * A test of one acceptor behaviour: an input sequence, and a function that describes the answer to
 * its last input. The description is valid only if the acceptor promised or voted in response to
 * every earlier input.
 */
interface Probe {
  readonly id: string;
  readonly question: string;
  readonly difference: number;
  readonly inputs: readonly Input[];
  /**
   * True if the probe's inputs must be sent unchanged. Otherwise, if the acceptor refuses an input
   * before the last one, the probe is retried with a prepare inserted before each earlier accept.
   */
  readonly requiresNoPrepare?: true;
  readonly describeResponse: (
    response: ProbeResponse,
    matchesBallot: (reply: DriveReply) => boolean,
  ) => string;
}

const PROBES: readonly Probe[] = [
  {
    id: 'equal-prepare',
    question: 'repeated prepare',
    difference: 1,
    inputs: [prepareInput(2), prepareInput(2)],
    describeResponse: (response, matchesBallot) =>
      response.replies.some((reply) => reply.kind === 'promise' && matchesBallot(reply))
        ? 'promises again'
        : describeRefusal(response),
  },
  {
    id: 'lower-prepare',
    question: 'prepare below the promised ballot',
    difference: 2,
    inputs: [prepareInput(2), prepareInput(1)],
    describeResponse: (response, matchesBallot) =>
      response.replies.some((reply) => reply.kind === 'promise' && matchesBallot(reply))
        ? 'promises'
        : describeRefusal(response),
  },
  {
    id: 'lower-accept',
    question: 'accept below the promised ballot',
    difference: 2,
    inputs: [prepareInput(2), acceptInput(1, 0)],
    describeResponse: (response, matchesBallot) =>
      response.replies.some((reply) => reply.kind === 'accepted' && matchesBallot(reply))
        ? 'votes'
        : describeRefusal(response),
  },
  {
    id: 'nack-ballot',
    question: 'content of a nack',
    difference: 2,
    inputs: [prepareInput(2), acceptInput(1, 0)],
    describeResponse: ({ replies: [message] }) =>
      message?.kind !== 'nack'
        ? 'no nack is sent'
        : message.promised === undefined
          ? 'omits the promised ballot'
          : 'includes the promised ballot',
  },
  {
    id: 'accept-unprepared',
    question: 'accept without an earlier prepare',
    difference: 3,
    inputs: [acceptInput(1, 0)],
    describeResponse: describeVote,
  },
  {
    id: 'accept-above',
    question: 'accept above the promised ballot',
    difference: 3,
    inputs: [prepareInput(1), acceptInput(2, 0)],
    describeResponse: describeVote,
  },
  {
    id: 'duplicate-accept',
    question: 'repeated accept',
    difference: 4,
    inputs: [acceptInput(1, 0), acceptInput(1, 0)],
    describeResponse: describeRepeatedAccept,
  },
  {
    id: 'late-duplicate',
    question: 'repeated accept after a higher promise',
    difference: 4,
    inputs: [acceptInput(1, 0), prepareInput(2), acceptInput(1, 0)],
    describeResponse: describeRepeatedAccept,
  },
  {
    id: 'vote-raises-promise',
    question: 'prepare below a vote, with no earlier promise',
    difference: 6,
    inputs: [acceptInput(2, 0), prepareInput(1)],
    requiresNoPrepare: true,
    describeResponse: (response, matchesBallot) =>
      response.replies.some((reply) => reply.kind === 'promise' && matchesBallot(reply))
        ? 'promises: a vote does not raise the promise'
        : describeRefusal(response),
  },
  {
    id: 'report',
    question: 'votes reported in a promise after two votes',
    difference: 7,
    inputs: [acceptInput(1, 0), acceptInput(2, 1), prepareInput(3)],
    describeResponse: ({ replies }) => {
      const promise = replies.find((reply) => reply.kind === 'promise');
      return promise === undefined
        ? 'no promise'
        : promise.votes.length === 1
          ? 'one vote'
          : promise.votes.length === 0
            ? 'no vote'
            : 'all votes';
    },
  },
];

function describeVote(
  response: ProbeResponse,
  matchesBallot: (reply: DriveReply) => boolean,
): string {
  return response.replies.some((reply) => reply.kind === 'accepted' && matchesBallot(reply))
    ? 'votes'
    : `refuses: ${describeRefusal(response)}`;
}

function describeRepeatedAccept(
  response: ProbeResponse,
  matchesBallot: (reply: DriveReply) => boolean,
): string {
  return response.replies.some((reply) => reply.kind === 'accepted' && matchesBallot(reply))
    ? 'acknowledges again'
    : describeRefusal(response);
}

/**
 * Runs each probe on a fresh acceptor, skipping probes that need more ballots or values than are
 * configured. Throws DriverError.
 */
export async function probeDialect(
  subject: AcceptorSubject,
  recorder: RecordingConnection,
): Promise<DialectTrait[]> {
  const { tokens, caps } = subject;
  const isWithinBounds = ({ inputs }: Probe): boolean =>
    inputs.every(
      (input) =>
        !('ballot' in input) ||
        (input.ballot <= tokens.ballots &&
          (input.kind !== 'accept' || input.value < tokens.values)),
    );
  const traits: DialectTrait[] = [];
  for (const {
    id,
    question,
    difference,
    inputs: originalInputs,
    requiresNoPrepare,
    describeResponse,
  } of PROBES.filter(isWithinBounds)) {
    let inputs = originalInputs;
    let response = await runProbe(subject, recorder, inputs);
    if (!response.didSetupSucceed && requiresNoPrepare !== true)
      response = await runProbe(subject, recorder, (inputs = insertPrepares(originalInputs)));
    const lastInput = inputs.at(-1)!;
    const answer = response.didSetupSucceed
      ? describeResponse(response, (reply) => isReplyToBallot(subject, lastInput, reply))
      : 'unknown: the acceptor refuses the earlier inputs';
    traits.push({
      id,
      question,
      answer,
      inputs: inputs.map((input) => formatAcceptorInput(input, tokens.names)),
      difference,
    });
  }
  const restartSupport =
    caps.crash === true
      ? 'simulated with the crash command'
      : caps.restart === true
        ? 'by killing the process'
        : 'not supported';
  return [
    ...traits,
    {
      id: 'ballots',
      question: 'ballots',
      answer: tokens.kind === 'pair' ? '(counter, owner) pairs' : 'integers',
      inputs: [],
      difference: 5,
    },
    { id: 'restarts', question: 'restarts', answer: restartSupport, inputs: [], difference: 14 },
    {
      id: 'persist',
      question: 'disk write and reply',
      answer: caps.persist === true ? 'separate steps' : 'one step',
      inputs: [],
      difference: 14,
    },
  ];
}

const isReplyToBallot = ({ tokens }: AcceptorSubject, input: Input, reply: DriveReply): boolean =>
  'ballot' in input && tokens.rankOf(reply.ballot) === input.ballot;

/**
 * Inserts a prepare before each accept, unless that accept is the last input. Some acceptors vote
 * only in ballots that they have promised.
 */
const insertPrepares = (inputs: readonly Input[]): Input[] =>
  inputs.flatMap((input, position) =>
    input.kind === 'accept' && position < inputs.length - 1
      ? [prepareInput(input.ballot), input]
      : [input],
  );

/**
 * Sends the inputs to a fresh acceptor and returns its replies to the last input. If the acceptor
 * delays replies until a `persist` command completes its disk write, the delayed replies are
 * included.
 */
async function runProbe(
  subject: AcceptorSubject,
  recorder: RecordingConnection,
  inputs: readonly Input[],
): Promise<ProbeResponse> {
  const replies: DriveReply[] = [];
  let [wasSkipped, didSetupSucceed] = [false, true];
  await subject.startFresh();
  for (const [position, input] of inputs.entries()) {
    if (position > 0)
      didSetupSucceed &&= replies.some(
        (reply) => reply.kind !== 'nack' && isReplyToBallot(subject, inputs[position - 1]!, reply),
      );
    replies.length = 0;
    wasSkipped = (await subject.sendInput(input)).skipped !== undefined;
    replies.push(...releasedReplies(recorder.lastAnswer));
    if (subject.caps.persist !== true) continue;
    await subject.sendInput({ kind: 'persist' });
    replies.push(...releasedReplies(recorder.lastAnswer));
  }
  return { replies, wasSkipped, didSetupSucceed };
}

const releasedReplies = (answer: DriveAnswer | undefined): readonly DriveReply[] =>
  answer !== undefined && 'out' in answer ? answer.out : [];
