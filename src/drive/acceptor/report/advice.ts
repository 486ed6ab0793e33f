/** Suggests a fix for each violated rule or property. */

import type { Verdict } from '../../../../model/rules/rules.js';
import { RULE_GUIDES } from '../../../report/text/rule-guides.js';
import { TOO_MANY_STATES } from '../suite/study.js';

const VOTE_IN_PROMISED_BALLOT_ADVICE =
  'Vote in the ballot that was just promised: compare ballots with >=, not >, and allow a ' +
  'new value in a higher ballot. The acceptor must also keep voting after a restart.';

const ADVICE_BY_RULE: Readonly<Record<string, string>> = {
  'promise-kept': RULE_GUIDES['promise-kept'].how,
  'promise-reports-highest-vote': RULE_GUIDES['promise-reports-highest-vote'].how,
  'vote-has-proposal': RULE_GUIDES['vote-has-proposal'].how,
  'one-vote-per-ballot': 'Never vote for two different values in one ballot.',
  'restart-remembers': RULE_GUIDES['restart-remembers'].how,
  'promise-monotone':
    'Refuse a prepare whose ballot is below the promised ballot. ' +
    'Violating promise-monotone alone is harmless.',
  'vote-monotone': RULE_GUIDES['vote-monotone'].how,
  'promise-has-prepare':
    'Send a promise only in reply to a prepare. Violating ' +
    'promise-has-prepare alone is harmless.',
  'decision-has-quorum':
    'Report a value as decided only if it is known to be ' +
    "chosen. The acceptor's own vote is not enough.",
  TypeOK:
    'Check how ballots and values are converted: an ' +
    'answer contains one that paxcheck never sent.',
  FreshBallotDecides: VOTE_IN_PROMISED_BALLOT_ADVICE,
  CanChoose: VOTE_IN_PROMISED_BALLOT_ADVICE,
};

/**
 * Returns advice for an inconclusive verdict. `failure` is the reason why learning failed, if it
 * did.
 */
function adviceForInconclusive(failure: string | undefined): string {
  if (failure === undefined) return 'Raise --max-states.';
  if (failure === TOO_MANY_STATES)
    return (
      'Reduce the number of states with --ballots 2 or --values 1. Also check whether ' +
      'call counters or clocks affect the answers, because they add states.'
    );
  return (
    'Make the acceptor deterministic: fix random seeds and ' +
    'clocks, and reset all in-memory state on init.'
  );
}

/** Returns suggested next steps as sentences, most urgent first. */
export function adviceFor(
  verdict: Verdict,
  wasTested: boolean,
  rules: readonly string[],
  properties: readonly string[],
  failure?: string,
): string[] {
  if (!wasTested)
    return [
      'Make the acceptor answer prepare with promise or ' +
        'nack, and accept with accepted or nack.',
    ];
  const advice = [
    ...new Set([...rules, ...properties].flatMap((name) => ADVICE_BY_RULE[name] ?? [])),
  ];
  if (advice.length > 0) return advice;
  if (verdict === 'inconclusive') return [adviceForInconclusive(failure)];
  return ['To test the acceptor further, raise --length.'];
}
