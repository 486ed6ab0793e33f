/**
 * Decides whether an event of a per-node log may come next, which it may once the messages that it
 * depends on have been sent.
 */
import {
  decisionHasQuorum,
  promiseHasPrepare,
  validity,
} from '../../../model/rules/cluster-rules.js';
import { allows } from '../../../model/guard.js';
import { hasVote } from '../../../model/history.js';
import { isOfSafety, ruleNamed } from '../../../model/rules/rules.js';
import { voteHasProposal } from '../../../model/rules/acceptor-rules.js';
import type { Vote } from '../../../model/words.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import type { Bench } from '../rules/context.js';
import { isComplete, proposedIn } from '../rules/context.js';
import { mayLeaveOut } from './trimmed-slots.js';
import type { DecisionEvent } from '../rules/learner.js';
import { decisionIn, findsNothing } from '../rules/learner.js';
import { mayBeOlder } from '../rules/hidden-votes.js';
import { isExplained } from '../rules/leader.js';
import { votesIn } from '../rules/terms.js';

export type Matters = (rule: string) => boolean;
export const everyRule: Matters = () => true;
/** Selects the rules whose violation can affect safety. */
export const rulesOfSafety: Matters = (rule) => isOfSafety(ruleNamed(rule).severity);

/**
 * Returns true if the messages that the selected rules require for the event have been sent. Only
 * complete kinds of event are required.
 */
export function isReady(checker: Bench, event: TraceEvent, isRuleRelevant: Matters): boolean {
  const { compiled, state } = checker;
  switch (event.kind) {
    case 'promise': {
      if (event.floor !== undefined)
        return (
          !isComplete(checker, 'accepted') ||
          mayLeaveOut(state, compiled.acceptors.indexOf(event.at))
        );
      const hasPrepare =
        !isRuleRelevant('promise-has-prepare') ||
        !isComplete(checker, 'prepare') ||
        allows(promiseHasPrepare, {
          ballot: compiled.rankOf(event.ballot),
          prepares: state.prepares,
        });
      // A vote that a crash left unlogged appears only in this report, so its proposal must be
      // awaited here.
      const acceptor = compiled.acceptors.indexOf(event.at);
      return (
        hasPrepare &&
        areReady(
          checker,
          event.at,
          votesIn(compiled, event.votes ?? []).filter((vote) =>
            mayBeOlder(checker, acceptor, vote),
          ),
          isRuleRelevant,
        )
      );
    }
    case 'accept':
      return isExplained(
        checker,
        translateVote(checker, event),
        event.quorum?.map((id) => compiled.acceptors.indexOf(id)),
        isRuleRelevant,
      );
    case 'accepted':
      return isVoteEnabled(checker, event.at, translateVote(checker, event), isRuleRelevant);
    case 'restart':
    case 'state':
      return (
        areReady(checker, event.at, votesIn(compiled, event.votes ?? []), isRuleRelevant) &&
        (event.kind !== 'state' ||
          (event.decided ?? []).every(({ value }) => isDecisionEnabled(checker, { value })))
      );
    case 'nack': {
      const ballot = compiled.rankOf(event.ballot);
      return (
        !isRuleRelevant('needless-refusal') ||
        !isComplete(checker, event.of) ||
        (event.of === 'prepare'
          ? state.prepares.includes(ballot)
          : proposedIn(checker, ballot).length > 0)
      );
    }
    case 'chosen':
    case 'decided':
      return isDecisionEnabled(checker, event);
    case 'applied':
      return isComplete(checker, 'accepted') || !isComplete(checker, 'decided')
        ? isDecisionEnabled(checker, { value: event.value })
        : state.settled.includes(compiled.valueOf(event.value));
    case 'returned':
      return (
        findsNothing(checker, event.value) || isDecisionEnabled(checker, { value: event.value })
      );
    default:
      return true;
  }
}

const translateVote = (
  { compiled }: Bench,
  { ballot, value }: { readonly ballot: BallotToken; readonly value?: unknown },
): Vote => ({ ballot: compiled.rankOf(ballot), value: compiled.valueOf(value) });

/**
 * Returns true if the proposals that these votes of a node imply have been sent or are justified.
 */
export const areReady = (
  checker: Bench,
  nodeId: string,
  votes: readonly Vote[],
  isRuleRelevant: Matters,
): boolean => votes.every((vote) => isVoteEnabled(checker, nodeId, vote, isRuleRelevant));

function isVoteEnabled(
  checker: Bench,
  nodeId: string,
  vote: Vote,
  isRuleRelevant: Matters,
): boolean {
  const { compiled, state } = checker;
  const history = state.acceptors[compiled.acceptors.indexOf(nodeId)]?.history;
  if (
    history === undefined ||
    hasVote(history, vote) ||
    proposedIn(checker, vote.ballot).includes(vote.value)
  )
    return true;
  return isComplete(checker, 'accept')
    ? allows(voteHasProposal, { accepts: state.accepts, vote, any: compiled.fast?.any })
    : isExplained(checker, vote, undefined, isRuleRelevant);
}

function isDecisionEnabled(checker: Bench, event: DecisionEvent): boolean {
  const { compiled, state } = checker;
  const { value, ballot, counted } = decisionIn(compiled, event);
  // This test is faster than the rule below, which also checks the ballot and the voters.
  if (isComplete(checker, 'accepted') && !state.chosen.includes(value)) return false;
  const isRequested =
    !isComplete(checker, 'propose') ||
    allows(validity, {
      value,
      proposed: [...state.proposed, ...(compiled.proposed?.(value) ?? [])],
    });
  const hasProposal =
    !isComplete(checker, 'accept') ||
    state.accepts.some(
      (accept) =>
        (ballot === undefined || accept.ballot === ballot) &&
        (accept.value === value || accept.value === compiled.fast?.any),
    );
  return (
    isRequested &&
    hasProposal &&
    (!isComplete(checker, 'accepted') ||
      allows(decisionHasQuorum, {
        tallies: state.tallies,
        quorums: state.quorums,
        value,
        ballot,
        counted,
      }))
  );
}
