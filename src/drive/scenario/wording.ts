/** What happened, in words. */
import type { Names, Reply } from '../../../model/words.js';
import { showValue } from '../module/token-text.js';
import type { DriveAnnouncement, DriveReply } from '../../trace/wire/wire.js';
import { showRequest } from '../adapter/request.js';
import { describeStep } from '../../report/text/run.js';
import type { Cast } from './trace.js';
import { acceptorId, nodeIn } from './trace.js';
import type { Story } from './story.js';
import type { RoleInput, RoleOutcome } from './subject.js';
import type { Proposed } from './values.js';

const ballotText = (ballot: unknown): string =>
  Array.isArray(ballot) ? `[${ballot.join(',')}]` : String(ballot);

function showReply(message: DriveReply): string {
  const ballot = ballotText(message.ballot);
  if (message.kind === 'accepted') return `accepted(${ballot}, ${textIn(message)})`;
  if (message.kind === 'nack')
    return `nack(${ballot}), for it promised ${ballotText(message.promised)}`;
  const votes = message.votes.map((vote) => `${textIn(vote)} in ballot ${ballotText(vote.ballot)}`);
  return `promise(${ballot})${message.floor === undefined ? '' : ` from slot ${message.floor} on`} that reports ${votes.join(' and ') || 'no vote'}`;
}

/** `x`, `x in slot 2`. */
const textIn = ({ slot, value, any }: Proposed): string =>
  `${any === true ? 'any' : showValue(value)}${slot === undefined ? '' : ` in slot ${slot}`}`;

/** `propose x`, `time-out`, `crash and restart`, `a1: promise(2) that reports no vote`. */
export function showRoleInput(input: RoleInput): string {
  switch (input.kind) {
    case 'propose':
      return showRequest(input, showValue);
    case 'fire':
      return 'time-out';
    case 'restart':
      return 'crash and restart';
    case 'another':
      return `nobody hears of it any more, and ${input.node} runs the same implementation`;
    case 'deliver':
      return `${input.from}: ${showReply(input.message)}`;
  }
}

function showAnnouncement(message: DriveAnnouncement): string {
  switch (message.kind) {
    case 'prepare':
      return `sends prepare(${ballotText(message.ballot)})${toText(message.to)}`;
    case 'accept':
      return `sends accept(${ballotText(message.ballot)}, ${textIn(message)})${toText(message.to)}`;
    case 'chosen':
      return `says that ${textIn(message)} is chosen`;
    case 'decided':
      return `decides ${textIn(message)}`;
  }
}

const toText = (to: readonly string[] | undefined): string =>
  to === undefined ? '' : ` to ${to.join(', ') || 'nobody'}`;

const showOutcome = ({ out, skipped }: RoleOutcome): string =>
  skipped !== undefined
    ? `not given to it (${skipped})`
    : out.map(showAnnouncement).join('; ') || 'no answer';

const namesOf = ({ ballots, values }: Cast): Names => ({
  acceptor: acceptorId,
  ballot: (ballot) => ballots.show(ballot),
  value: (value) => values.show(value),
});

function silenceOf([reply]: readonly Reply[]): string {
  return reply?.kind === 'promise' && reply.floor !== undefined
    ? `, says nothing of slots below ${reply.floor + 1}`
    : '';
}

/** One line for each part. */
export const showStory = (cast: Cast, story: Story): string[] =>
  story.map((part, index) => {
    if (part.kind === 'step')
      return `${describeStep(part.transition, namesOf(cast))}${silenceOf(part.transition.replies)}`;
    return part.input.kind === 'another'
      ? showRoleInput(part.input)
      : `${showRoleInput(part.input)} -> ${nodeIn(cast, story.slice(0, index))}: ${showOutcome(part.outcome)}`;
  });

export const showAnswers = (outcomes: readonly RoleOutcome[]): string[] =>
  outcomes.map(showOutcome);

/** Traces write ballots as pairs; here they are called what the subject calls them. */
export const asOnWire = ({ ballots }: Cast, sentence: string): string =>
  sentence.replace(/\["?(\d+)"?,"?(p\d)"?\]/g, (pair, counter: string, owner: string) => {
    for (let place = 1; place <= 3; place++)
      if (ballots.ownerOf(place) === owner)
        return ballots.show(ballots.rankWritten(Number(counter) * 3 + place));
    return pair;
  });
