/** Suggests a fix for each violated rule or property. */
import type { Verdict } from '../../../model/rules/rules.js';
import { TOO_MANY_STATES } from './study.js';

const VOTE_IN_PROMISED_BALLOT_ADVICE =
  'an acceptor must vote in the ballot that it has just promised: compare with ' +
  '>=, not with >, and do not refuse a second value; if it refuses after a ' +
  'restart only, a cluster runs out of acceptors';

const ADVICE_BY_RULE: Readonly<Record<string, string>> = {
  'promise-kept':
    'compare the ballot of an accept with the highest ballot promised, and record a promise before it is answered',
  'promise-reports-highest-vote':
    'keep the vote of the highest ballot, its ballot together with its value, and report it in ' +
    'every promise; let the adapter answer an accept that is voted for with accepted',
  'vote-has-proposal': 'vote for the value of the accept message, never for one remembered',
  'one-vote-per-ballot': 'a ballot carries one value: a second vote in it must be for the same',
  'restart-remembers':
    'write the promise and the vote to disk (fsync) before they are answered, and read both on start',
  'promise-monotone':
    'promise-monotone: harmless by itself; the textbook answers a prepare below its promise with a refusal',
  'vote-monotone':
    'let an accept raise the promise to its own ballot: then no lower accept can overwrite the vote',
  'promise-has-prepare': 'promise-has-prepare: harmless by itself; a promise answers a prepare',
  'decision-has-quorum':
    'tell as decided only what is known to be chosen: a vote of its own is not enough',
  TypeOK:
    'look at how the adapter translates ballots and values: it speaks of some that were never used',
  FreshBallotDecides: VOTE_IN_PROMISED_BALLOT_ADVICE,
  CanChoose: VOTE_IN_PROMISED_BALLOT_ADVICE,
};

/**
 * Returns advice for an inconclusive verdict. `failure` is the reason why learning failed, if it
 * did.
 */
function adviceForInconclusive(failure: string | undefined): string {
  if (failure === undefined) return 'raise the limit: --max-states';
  if (failure === TOO_MANY_STATES)
    return (
      'let it have fewer states: --ballots 2 or --values 1; and what counts calls, or ' +
      'tells the time, makes states that the protocol does not have'
    );
  return (
    'make the adapter deterministic: fix random seeds and clocks, and let ' +
    'nothing of an acceptor remain when the next one begins'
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
      'let the adapter answer a prepare with promise or nack, and an accept with accepted or nack',
    ];
  const advice = [
    ...new Set([...rules, ...properties].flatMap((name) => ADVICE_BY_RULE[name] ?? [])),
  ];
  if (advice.length > 0) return advice;
  if (verdict === 'inconclusive') return [adviceForInconclusive(failure)];
  return [
    'run it again with --length 5, or check the logs of whole clusters with "paxcheck check"',
  ];
}
