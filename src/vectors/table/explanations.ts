/** The sentences that a runner prints to explain a failure or a skipped case. */

import { ruleNamed } from '../../../model/rules/rules.js';
import type { Ability, Assumption, VectorFile } from './format.js';

/** Every file lists all names, so that a runner can recognize a misspelled one. */
export const ABILITY_SENTENCES: Readonly<Record<Ability | Assumption, string>> = {
  'any-strings': 'Finds values that are lost or altered, such as an empty value read as no vote.',
  decided: 'Finds acceptors whose promises omit a slot once they know that it is decided.',
  'decided-gaps': 'Finds acceptors that forget an undecided slot below a decided one.',
  install: 'Finds acceptors that lose a promise or a later vote when they install a snapshot.',
  'matched-replies':
    'No reply is duplicated, or arrives after the leader has changed its ballot or restarted.',
  'pending-writes': 'Finds acceptors that reply before their write is durable.',
  'prepare-from': 'Finds promises that omit a vote in the requested slots.',
  restart: 'Finds promises, votes and used ballots that are forgotten in a crash.',
  retry: 'Finds leaders that carry promises, votes or values over from an earlier ballot.',
  trim: 'Finds acceptors that report a discarded slot as empty, and leaders that treat it so.',
  'wide-ballots': 'Finds ballots that are truncated to 32 bits or overflow in a comparison.',
};

/** The rules that belong to the file format instead of the protocol. */
export const formatRulesFor = ({ role }: VectorFile['init']): Readonly<Record<string, string>> => ({
  'message-format': 'An output must have one of the forms that spec/vectors.md lists for the role.',
  progress:
    'The message that the last step waits for was never sent.' +
    (role === 'acceptor'
      ? ' An acceptor must answer every vote with an accepted message, even if yours only stores it.'
      : ''),
});

const MISCOUNT_ADVICE =
  "Check whether the leader counted a refusal, a repeated promise or an earlier ballot's promise. " +
  'Only if your acceptors never refuse a repeated prepare, let the adapter drop a nack that names ' +
  'the refused ballot itself as promised.';

const COLOCATED_ADVICE =
  'Only if your leader is also an acceptor and counts its own promise and vote without a message, ' +
  'test it with the files in colocated/ (role "colocated") instead of this file.';

const UNLISTED_ADVICE = 'A message with a missing or extra field also fails with this rule.';

/** A correct colocated node violates these rules in a leader's file. */
const QUORUM_RULES = ['accept-has-quorum', 'decision-has-quorum'];

/** Returns the rule's sentence, and the ways in which a correct implementation can violate it. */
export const ruleExplanation = (
  rule: string,
  { init, unlisted }: Pick<VectorFile, 'init' | 'unlisted'>,
): string =>
  [
    ruleNamed(rule).sentence,
    ...(rule === 'accept-has-quorum' ? [MISCOUNT_ADVICE] : []),
    ...(init.role === 'leader' && QUORUM_RULES.includes(rule) ? [COLOCATED_ADVICE] : []),
    ...(Object.values(unlisted).includes(rule) ? [UNLISTED_ADVICE] : []),
  ].join(' ');
