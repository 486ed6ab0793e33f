/** Lists the messages between leaders and acceptors at one moment of a model run. */

import { valueColour, valueLabel } from '../diagram/labels.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { leaderName, leaderOf, shortValueName } from '../run/config.js';
import { type Delivery, isSameRunAction } from '../run/run-action.js';
import { type Run, executeRun } from '../run/run.js';
import { type RequestInFlight, requestTakenBy, requestsInFlightAfter } from '../run/traffic.js';
import { drawnBallot } from './drawn.js';
import type { Moment } from './moment.js';

export interface Envelope {
  /** Identifies the message across steps. */
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly text: string;
  /** The class of the value that it proposes or votes for. */
  readonly colour?: string | undefined;
  /** What a request's dot says: its ballot, and then its value. */
  readonly shortText?: string;
  readonly status: 'in flight' | 'arriving' | 'delivered' | 'lost';
  /** True if the current step concerns it. Other messages are dots. */
  readonly isCurrent: boolean;
  /** True if a question names it, which gives it a label too. */
  readonly isNamed?: boolean;
  /** True if it leaves its sender in this step. */
  readonly isNew: boolean;
  /** Set for a request. */
  readonly delivery?: Delivery;
}

/** More would not fit anyway. */
const MAX_DRAWN_REQUESTS = 30;

function envelopeOf(run: Run, request: RequestInFlight, step: number): Envelope {
  const { config } = run;
  const execution = executeRun(run);
  const { names } = execution;
  const { id, delivery, sentInStep } = request;
  const ballot = names.ballot(delivery.ballot);
  const isAccept = delivery.kind === 'vote';
  return {
    id,
    from: leaderName(config, leaderOf(config, delivery.ballot)),
    to: names.acceptor(delivery.acceptor),
    text: isAccept ? `accept(${ballot}, ${shortValueName(delivery, names)})` : `prepare(${ballot})`,
    colour: isAccept ? valueColour(delivery, names) : undefined,
    shortText:
      drawnBallot(delivery.ballot, execution) +
      (isAccept ? `, ${valueLabel(delivery, names)}` : ''),
    status: 'in flight',
    isCurrent: sentInStep === step,
    isNew: sentInStep === step,
    delivery,
  };
}

/** Returns the request that the step loses, or that is on its last stretch. */
function takenEnvelopes(run: Run, { step, phase }: Moment): Envelope[] {
  const action = run.actions[step - 1];
  const isArriving = phase === 'request' && (action?.kind === 'promise' || action?.kind === 'vote');
  if (!isArriving && action?.kind !== 'lose') return [];
  const earlier = requestsInFlightAfter(run.actions.slice(0, step - 1), run.config.acceptors);
  const delivery = 'delivery' in action ? action.delivery : action;
  const request = requestTakenBy(action, earlier) ?? { id: `${step}`, delivery, sentInStep: step };
  const status = isArriving ? 'arriving' : 'lost';
  return [{ ...envelopeOf(run, request, step), status, isCurrent: true }];
}

function replyEnvelopes(run: Run, { step, phase }: Moment): Envelope[] {
  const { rows, lanes, names } = playbackOfRun(run);
  const row = rows[step - 1];
  if (row?.reply === undefined || phase === 'request') return [];
  const { ballot, value, text } = row.reply;
  return [
    {
      id: `reply ${step}`,
      from: lanes[row.laneIndex]!.id,
      to: leaderName(run.config, leaderOf(run.config, ballot)),
      text,
      colour: value === undefined ? undefined : valueColour({ ballot, value }, names),
      status: phase === 'reply' ? 'in flight' : 'delivered',
      isCurrent: true,
      isNew: true,
    },
  ];
}

function waitingEnvelopes(run: Run, { step }: Moment, namedRequest?: Delivery): Envelope[] {
  const requests = requestsInFlightAfter(run.actions.slice(0, step), run.config.acceptors);
  const named = requests.find(
    ({ delivery }) => namedRequest && isSameRunAction(delivery, namedRequest),
  );
  return requests
    .filter((request, index) => request === named || requests.length - index <= MAX_DRAWN_REQUESTS)
    .map((request) => ({ ...envelopeOf(run, request, step), isNamed: request === named }));
}

export const envelopesAt = (run: Run, moment: Moment, namedRequest?: Delivery): Envelope[] => [
  ...waitingEnvelopes(run, moment, namedRequest),
  ...takenEnvelopes(run, moment),
  ...replyEnvelopes(run, moment),
];
