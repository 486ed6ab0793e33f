/**
 * States Paxos phase by phase, as "Paxos Made Simple" does, and files the model's rules and
 * invariants under the phases. Their wording comes from the model.
 */

import { registerLeader } from '../../../model/register.js';
import { type PaxosRuleId, ruleNamed } from '../../../model/rules/rules.js';
import type { ClusterConfig } from '../run/config.js';

export type PartName =
  | 'Quorums'
  | 'Phase 1a'
  | 'Phase 1b'
  | 'Phase 2a'
  | 'Phase 2b'
  | 'Learning'
  | 'Storage';

interface AlgorithmPart {
  readonly text: string;
  readonly rules: readonly { readonly id: string; readonly sentence: string }[];
  readonly invariants: readonly string[];
}

interface Algorithm {
  readonly title: string;
  readonly parts: Readonly<Record<PartName, AlgorithmPart>>;
}

const rulesNamed = (...ids: PaxosRuleId[]): AlgorithmPart['rules'] => ids.map(ruleNamed);

const PARTS: Algorithm['parts'] = {
  Quorums: {
    text: 'Messages can be lost, so each phase needs only a quorum, usually a majority.',
    rules: rulesNamed('quorums-intersect'),
    invariants: ['QuorumsIntersect'],
  },
  'Phase 1a': {
    text: 'A leader picks a new ballot b and sends prepare(b) to the acceptors.',
    rules: rulesNamed('ballot-owned'),
    invariants: ['FreshBallotDecides'],
  },
  'Phase 1b': {
    text: 'If b is above its promise, an acceptor promises b and reports its highest vote.',
    rules: rulesNamed('promise-monotone', 'promise-reports-highest-vote'),
    invariants: ['PromiseReportsHighestVote'],
  },
  'Phase 2a': {
    text:
      'With promises for b from a quorum, the leader sends accept(b, v), where v is the value ' +
      'of the highest reported vote, or its own value if none is reported.',
    rules: rulesNamed('accept-has-quorum', 'one-value-per-ballot', 'accept-takes-highest-vote'),
    invariants: ['OneValuePerBallot', 'SafeAt'],
  },
  'Phase 2b': {
    text:
      'Unless it has promised a higher ballot, an acceptor votes for v, raises its promise to b ' +
      'and replies accepted(b, v).',
    rules: rulesNamed('promise-kept', 'vote-monotone', 'vote-has-proposal', 'needless-refusal'),
    invariants: ['PromiseKept'],
  },
  Learning: {
    text:
      'v is chosen once a quorum has voted for it in one ballot. A learner decides v when it ' +
      'has heard of those votes.',
    rules: rulesNamed('decision-has-quorum'),
    invariants: ['DecidedIsChosen', 'Agreement'],
  },
  Storage: {
    text:
      'An acceptor saves each promise and vote to disk before it replies. A leader saves ' +
      'its ballot before it sends prepare, so that it never reuses one.',
    rules: rulesNamed('restart-remembers'),
    invariants: [],
  },
};

const SINGLE_DECREE: Algorithm = { title: 'Single-decree Paxos', parts: PARTS };

const ADOPTION_RULE: PaxosRuleId = 'accept-takes-highest-vote';

const REGISTER: Algorithm = {
  title: 'Paxos for a register',
  parts: {
    ...PARTS,
    'Phase 2a': {
      text:
        "With promises for b from a quorum, the leader applies its client's change to the value " +
        'of the highest reported vote (v0 if there is none), and sends the result v in accept(b, v).',
      rules: [
        ...rulesNamed('accept-has-quorum', 'one-value-per-ballot'),
        // The catalogue's sentence says that the value is adopted unchanged.
        { id: ADOPTION_RULE, sentence: `${registerLeader.mayAccept[ADOPTION_RULE]!.formula}.` },
      ],
      invariants: ['OneValuePerBallot', 'SafeOrigin'],
    },
    Learning: {
      ...PARTS.Learning,
      text:
        'v is chosen once a quorum has voted for it in one ballot. Only then may a client ' +
        'receive v, even from a read.',
      invariants: ['ReadIsChosen', 'NoLostUpdate', 'AppliedOnce'],
    },
  },
};

const REPLICATED_LOG: Algorithm = {
  title: 'Multi-Paxos (rules and invariants apply per slot)',
  parts: {
    ...PARTS,
    'Phase 1b': {
      ...PARTS['Phase 1b'],
      text:
        'If b is above its promise, an acceptor promises b for all slots and reports its ' +
        'highest vote in each. If it has trimmed slots, it must say so.',
      rules: [...PARTS['Phase 1b'].rules, ...rulesNamed('promise-covers-slots')],
    },
    'Phase 2a': {
      ...PARTS['Phase 2a'],
      text:
        'With promises for b from a quorum, the leader sends accept(b, v) for each slot, where v ' +
        "is the value of the slot's highest reported vote, or else a new command or a no-op.",
    },
    Learning: {
      ...PARTS.Learning,
      text:
        'v is chosen in a slot once a quorum has voted for it in one ballot. Replicas execute ' +
        'the chosen commands in slot order.',
    },
  },
};

export const algorithmOf = ({ isRegister, slots }: ClusterConfig): Algorithm =>
  isRegister ? REGISTER : slots === undefined ? SINGLE_DECREE : REPLICATED_LOG;
