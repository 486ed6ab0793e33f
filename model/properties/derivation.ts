/**
 * The safety argument of "Paxos Made Simple" (section 2.2): a chain of ever stronger requirements
 * from agreement down to the behaviour of acceptors and leaders. Also lists the rules on which each
 * property in `invariants.ts` depends.
 */

import type { PropertyDescription } from './properties.js';

export interface DerivationStep extends PropertyDescription {
  /** The name of the weaker requirement that this one implies. */
  readonly implies?: string;
  /** The ids of the rules (see rules.ts) that this requirement depends on. */
  readonly needs: readonly string[];
  /** The properties in invariants.ts that express all or part of this requirement. */
  readonly properties: readonly string[];
}

const SAFE_PROPOSAL_RULES = [
  'promise-kept',
  'promise-reports-highest-vote',
  'restart-remembers',
  'accept-has-quorum',
  'accept-takes-highest-vote',
  'quorums-intersect',
] as const;
const ONE_VALUE_RULES = ['one-value-per-ballot', 'vote-has-proposal'] as const;

export const DERIVATION: readonly DerivationStep[] = [
  {
    name: 'P1',
    formula: 'a has no promise or vote and receives accept(b, v) => a may vote for v in b',
    sentence:
      'An acceptor with no promise or vote accepts the first proposal that ' +
      'it receives, so a single proposal can be chosen.',
    source: 'PMS 2.2, P1',
    needs: ['needless-refusal'],
    properties: ['CanChoose', 'FreshBallotDecides'],
  },
  {
    name: 'P1a',
    formula: 'a votes for v in b <=> a promised no ballot above b',
    sentence: 'An acceptor votes unless it has promised a higher ballot. This implies P1.',
    source: 'PMS 2.2, P1a',
    implies: 'P1',
    needs: ['promise-kept', 'restart-remembers'],
    properties: ['PromiseKept'],
  },
  {
    name: 'P2',
    formula: 'ChosenAt(b, v) and ChosenAt(c, w) and b < c => v = w',
    sentence: 'Once a value is chosen, every value chosen in a higher ballot is the same.',
    source: 'PMS 2.2, P2',
    implies: 'Agreement',
    needs: [...SAFE_PROPOSAL_RULES, ...ONE_VALUE_RULES],
    properties: ['Agreement'],
  },
  {
    name: 'P2a',
    formula: 'ChosenAt(b, v) and VotedFor(a, c, w) and b < c => v = w',
    sentence: 'Once a value is chosen, every vote in a higher ballot is for that value.',
    source: 'PMS 2.2, P2a',
    implies: 'P2',
    needs: [...SAFE_PROPOSAL_RULES, ...ONE_VALUE_RULES],
    properties: ['VotesSafe'],
  },
  {
    name: 'P2b',
    formula: 'ChosenAt(b, v) and 2a(c, w) in msgs and b < c => v = w',
    sentence:
      'Once a value is chosen, every proposal in a higher ballot has that value. Leaders ' +
      'must ensure this, because an acceptor may not know of the chosen value.',
    source: 'PMS 2.2, P2b',
    implies: 'P2a',
    needs: [...SAFE_PROPOSAL_RULES, 'vote-has-proposal', 'one-value-per-ballot'],
    properties: ['VotesSafe', 'SafeAt'],
  },
  {
    name: 'P2c',
    formula:
      '2a(b, v) in msgs => for some quorum Q: no acceptor in Q voted below ' +
      'b, or v is the value of the highest vote below b in Q',
    sentence:
      "A leader proposes the value of its quorum's highest vote in a " +
      'lower ballot, or any value if there is no such vote. The quorum ' +
      'casts no further votes in lower ballots.',
    source: 'PMS 2.2, P2c',
    implies: 'P2b',
    needs: [...SAFE_PROPOSAL_RULES],
    properties: ['SafeAt', 'PromiseReportsHighestVote', 'PromiseKept'],
  },
];

/** The ids of the rules that each property depends on. */
export const RULES_BEHIND: Readonly<Record<string, readonly string[]>> = {
  TypeOK: [],
  QuorumsIntersect: ['quorums-intersect'],
  PromiseKept: ['promise-kept', 'restart-remembers'],
  PromiseReportsHighestVote: ['promise-reports-highest-vote', 'restart-remembers'],
  OneVotePerBallot: ['one-vote-per-ballot', 'one-value-per-ballot'],
  OneValuePerBallot: [...ONE_VALUE_RULES],
  VoteHasProposal: ['vote-has-proposal'],
  VotesSafe: [...SAFE_PROPOSAL_RULES, 'vote-has-proposal'],
  SafeAt: [...SAFE_PROPOSAL_RULES],
  DecidedIsChosen: ['decision-has-quorum'],
  Validity: ['vote-has-proposal', 'decision-has-quorum'],
  Agreement: [...SAFE_PROPOSAL_RULES, ...ONE_VALUE_RULES, 'decision-has-quorum'],
  CanChoose: ['needless-refusal'],
  FreshBallotDecides: ['needless-refusal'],
};

/**
 * The refinement levels (Consensus, Voting, Synod), most abstract first. Each entry describes the
 * steps allowed at that level.
 */
export const LEVELS: readonly PropertyDescription[] = [
  {
    name: 'Consensus',
    formula: "chosen = {} and chosen' = {v}",
    sentence: 'At most one value is chosen, and the choice never changes.',
    source: 'Consensus.tla',
  },
  {
    name: 'Voting',
    formula: 'VoteFor(a, b, v) or IncreaseMaxBal(a, b)',
    sentence:
      'An acceptor votes for a value only if some quorum shows that the value is safe. ' +
      'Each step is a Consensus step or leaves the Consensus state unchanged.',
    source: 'Voting.tla',
  },
  {
    name: 'Synod',
    formula: 'Phase1a(b) or Phase1b(a) or Phase2a(b, v) or Phase2b(a)',
    sentence:
      'A leader learns from messages which values are safe to propose. Each step ' +
      'is a Voting step or leaves the Voting state unchanged.',
    source: 'Paxos.tla',
  },
];
