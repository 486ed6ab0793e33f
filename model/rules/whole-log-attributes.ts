/**
 * States which evidence each rule depends on in a whole-log trace. A checker reports a finding as
 * definite only if the trace shows all of its sources completely.
 */

import type { EvidenceKind } from './attributes.js';
import type { RuleId } from './rules.js';
import type { WholeLogRuleId } from './whole-log-rules.js';

/**
 * - `promises`: the absence of a promise.
 * - `proposals`: the absence of a leader's `accept`.
 * - `logs`: the replicated logs and chosen entries, which are reconstructed from earlier events.
 * - `own-log`: the entries that the node holds, which an installed snapshot may replace.
 * - `configuration`: the configuration in force, or the entries that its quorums chose.
 * - `prerequisite`: the absence of another node's event.
 */
export type Source =
  | 'promises'
  | 'proposals'
  | 'logs'
  | 'own-log'
  | 'configuration'
  | 'prerequisite';

interface WholeLogAttributes {
  /** The facts from which a finding is derived. */
  readonly sources: readonly Source[];
  /** The rule cannot be checked in a trace that has no event of this kind. */
  readonly needs: EvidenceKind | null;
  /** If the trace has this kind of event but not the needed kind, the report says what it lacks. */
  readonly trigger?: EvidenceKind;
  /** An acceptor violates the rule by acting against its own promise. */
  readonly breaksPromise?: true;
}

const CHOSEN_ENTRIES: readonly Source[] = ['logs', 'configuration', 'prerequisite'];
const OWN_CHOSEN_ENTRIES: readonly Source[] = [...CHOSEN_ENTRIES, 'own-log'];
const ALL_SOURCES: readonly Source[] = [...OWN_CHOSEN_ENTRIES, 'promises'];

/** A whole-log rule without a row is a type error. The other rows are for shared rules. */
const ATTRIBUTES: Readonly<
  Record<WholeLogRuleId, WholeLogAttributes> & Partial<Record<RuleId, WholeLogAttributes>>
> = {
  'promise-is-highest': { sources: [], needs: null, breaksPromise: true },
  'one-promise-per-ballot': { sources: [], needs: null, breaksPromise: true },
  'promise-reports-log': {
    sources: ['logs', 'own-log'],
    needs: 'accepted',
    trigger: 'promise',
  },
  'leader-has-quorum': {
    sources: ['promises', 'configuration', 'prerequisite'],
    needs: 'promise',
    trigger: 'accept',
  },
  'adopts-most-up-to-date': { sources: ALL_SOURCES, needs: 'promise', trigger: 'accept' },
  'leader-has-chosen': { sources: ['logs', 'own-log', 'configuration'], needs: null },
  'one-leader-per-ballot': { sources: [], needs: null },
  'leader-only-appends': { sources: ['logs'], needs: null },
  'vote-keeps-promise': { sources: [], needs: null, breaksPromise: true },
  'vote-has-accept': {
    sources: ['proposals', 'prerequisite'],
    needs: 'accept',
    trigger: 'accepted',
  },
  'vote-keeps-log': { sources: ['logs'], needs: 'accept', trigger: 'accepted' },
  'vote-cuts-stale-tail': { sources: ['logs', 'own-log'], needs: 'accept', trigger: 'accepted' },
  'chosen-has-votes': { sources: CHOSEN_ENTRIES, needs: 'accepted', trigger: 'chosen' },
  'decided-is-chosen': { sources: OWN_CHOSEN_ENTRIES, needs: 'accepted', trigger: 'decided' },
  'one-change-at-a-time': { sources: CHOSEN_ENTRIES, needs: 'accepted' },
  'commit-before-change': { sources: CHOSEN_ENTRIES, needs: 'accepted' },
  'configurations-intersect': { sources: ['configuration'], needs: null },
  'activation-is-due': { sources: OWN_CHOSEN_ENTRIES, needs: null },
  'configuration-is-current': { sources: ['logs', 'configuration'], needs: null },
  'stop-sign-is-last': { sources: ['logs', 'configuration'], needs: null },

  'restart-remembers': { sources: ['logs', 'own-log'], needs: null },
  agreement: { sources: ['logs', 'own-log', 'configuration'], needs: null },
  'configuration-of-slot': { sources: ['logs', 'own-log'], needs: null },
  'snapshot-is-chosen': {
    sources: OWN_CHOSEN_ENTRIES,
    needs: 'accepted',
  },
  'snapshot-keeps-log': { sources: ['logs'], needs: 'accepted' },
  'trim-is-chosen': { sources: OWN_CHOSEN_ENTRIES, needs: 'accepted' },
  'reply-is-chosen': { sources: OWN_CHOSEN_ENTRIES, needs: 'accepted' },
  'applied-is-decided': { sources: OWN_CHOSEN_ENTRIES, needs: 'accepted' },
};

/** A shared rule without a row depends on everything, so that it is never blamed on a guess. */
export const wholeLogAttributesOf = (rule: string): WholeLogAttributes =>
  ATTRIBUTES[rule as RuleId] ?? { sources: ALL_SOURCES, needs: null };
