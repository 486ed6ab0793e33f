/** Formats scenarios for reports. */

import type { Names, Reply } from '../../../../model/types.js';
import { describeStep } from '../../../report/text/run.js';
import { formatClientRequest } from '../../../trace/client-request.js';
import type { DriveAnnouncement, DriveReply, DriveRequest } from '../../../trace/wire/wire.js';
import { formatWireValue } from '../../adapter/module/token-text.js';
import { nodeActionsOf } from './own-replies.js';
import type { NodeAction, Scenario } from './scenario.js';
import type { RoleInput, RoleOutcome } from './subject.js';
import { type ScenarioConfig, acceptorId, activeNode } from './trace.js';
import type { WireProposal } from './values.js';

const formatBallot = (ballot: unknown): string =>
  Array.isArray(ballot) ? `[${ballot.join(',')}]` : String(ballot);

function formatMessage(message: DriveReply | DriveRequest): string {
  const ballot = formatBallot(message.ballot);
  if (message.kind === 'prepare') return `prepare(${ballot})`;
  if (message.kind === 'accept' || message.kind === 'accepted')
    return `${message.kind}(${ballot}, ${formatProposal(message)})`;
  if (message.kind === 'nack')
    return `nack(${ballot}${message.slot === undefined ? '' : `, slot ${message.slot}`})${message.promised === undefined ? '' : ` with promised ballot ${formatBallot(message.promised)}`}`;
  const votes = message.votes.map(
    (vote) => `${formatProposal(vote)} in ballot ${formatBallot(vote.ballot)}`,
  );
  return (
    `promise(${ballot})` +
    `${message.floor === undefined ? '' : ` from slot ${message.floor} on`} that ` +
    `reports ${votes.join(' and ') || 'no vote'}`
  );
}

/** Formats a value with its slot, if any: `x`, `x in slot 2`. */
const formatProposal = ({ slot, value, any }: WireProposal): string =>
  `${any === true ? 'any' : formatWireValue(value)}${slot === undefined ? '' : ` in slot ${slot}`}`;

/**
 * Formats an input, for example `propose x`, `timeout` or `a1: promise(2) that reports no vote`.
 */
export function formatRoleInput(input: RoleInput): string {
  switch (input.kind) {
    case 'propose':
      return formatClientRequest(input, formatWireValue);
    case 'fire':
      return 'timeout';
    case 'restart':
      return 'crash and restart';
    case 'another':
      return `the leader is cut off, and ${input.node} starts with the same implementation`;
    case 'deliver':
      return `${input.from}: ${formatMessage(input.message)}`;
  }
}

function formatOutput(message: DriveAnnouncement): string {
  switch (message.kind) {
    case 'prepare':
      return `sends prepare(${formatBallot(message.ballot)})${formatRecipients(message.to)}`;
    case 'accept':
      return `sends accept(${formatBallot(message.ballot)}, ${formatProposal(message)})${formatRecipients(message.to)}`;
    case 'chosen':
      return `announces that ${formatProposal(message)} is chosen`;
    case 'decided':
      return `decides ${formatProposal(message)}`;
  }
}

const formatRecipients = (to: readonly string[] | undefined): string =>
  to === undefined ? '' : ` to ${to.join(', ') || 'nobody'}`;

const formatOutcome = ({ out, replies = [], skipped }: RoleOutcome): string =>
  skipped !== undefined
    ? `skipped (${skipped})`
    : [...replies.map((reply) => `answers ${formatMessage(reply)}`), ...out.map(formatOutput)].join(
        '; ',
      ) || 'no answer';

const namesOf = ({ ballots, values }: ScenarioConfig): Names => ({
  acceptor: acceptorId,
  ballot: (ballot) => ballots.format(ballot),
  value: (value) => values.format(value),
});

function formatFloor([reply]: readonly Reply[]): string {
  return reply?.kind === 'promise' && reply.floor !== undefined
    ? `, omitting slots below ${reply.floor + 1}`
    : '';
}

/** Describes the promises and votes of a colocated node that were inferred for one step. */
function formatInferredReplies(
  { ballots, values }: ScenarioConfig,
  actions: readonly NodeAction[],
): string {
  const descriptions = actions.flatMap((action) => {
    if (action.kind !== 'own' || !action.isInferred) return [];
    const reply = action.replies[0]!;
    return reply.kind === 'accepted'
      ? `its own vote for ${values.format(reply.value)} in ballot ${ballots.format(reply.ballot)}`
      : `its own promise of ballot ${ballots.format(reply.ballot)}` +
          (action.onlySlot === undefined ? '' : ` in slot ${action.onlySlot}`);
  });
  return descriptions.length === 0 ? '' : ` (inferred: ${descriptions.join(', ')})`;
}

/** Formats a scenario as one line per step. */
export const formatScenario = (config: ScenarioConfig, scenario: Scenario): string[] =>
  scenario.map((step, index) => {
    if (step.kind === 'step')
      return `${describeStep(step.transition, namesOf(config))}${formatFloor(step.transition.replies)}`;
    return step.input.kind === 'another'
      ? formatRoleInput(step.input)
      : `${formatRoleInput(step.input)} -> ` +
          `${activeNode(config, scenario.slice(0, index))}: ` +
          formatOutcome(step.outcome) +
          formatInferredReplies(config, nodeActionsOf(config, scenario)[index]!);
  });

export const formatOutcomes = (outcomes: readonly RoleOutcome[]): string[] =>
  outcomes.map(formatOutcome);
