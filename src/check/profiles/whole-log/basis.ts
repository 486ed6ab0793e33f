/**
 * States what the findings of each whole-log rule are derived from. classify.ts reports a finding
 * as definite only if the trace shows all of its sources completely.
 */

/**
 * - `promises`: the absence of a promise.
 * - `proposals`: the absence of a leader's `accept`.
 * - `logs`: the replicated logs and chosen entries, which are reconstructed from earlier events.
 * - `own-log`: the entries that the node holds, which an installed snapshot may replace.
 * - `configuration`: the configuration in force, or the entries that its quorums chose.
 * - `prerequisite`: the absence of another node's event, which missing.ts describes.
 */
export type Source =
  'promises' | 'proposals' | 'logs' | 'own-log' | 'configuration' | 'prerequisite';

const CHOSEN_ENTRIES: readonly Source[] = ['logs', 'configuration', 'prerequisite'];
const OWN_CHOSEN_ENTRIES: readonly Source[] = [...CHOSEN_ENTRIES, 'own-log'];
const ALL_SOURCES: readonly Source[] = [...OWN_CHOSEN_ENTRIES, 'promises'];

const SOURCES_BY_RULE: Readonly<Record<string, readonly Source[]>> = {
  'promise-is-highest': [],
  'one-promise-per-ballot': [],
  'promise-reports-log': ['logs', 'own-log'],
  'leader-has-quorum': ['promises', 'configuration', 'prerequisite'],
  'adopts-most-up-to-date': ALL_SOURCES,
  'leader-has-chosen': ['logs', 'own-log', 'configuration'],
  'one-leader-per-ballot': [],
  'leader-only-appends': ['logs'],
  'vote-keeps-promise': [],
  'vote-has-accept': ['proposals', 'prerequisite'],
  'vote-keeps-log': ['logs'],
  'vote-cuts-stale-tail': ['logs', 'own-log'],
  'chosen-has-votes': CHOSEN_ENTRIES,
  'decided-is-chosen': OWN_CHOSEN_ENTRIES,
  'restart-remembers': ['logs', 'own-log'],
  agreement: ['logs', 'own-log', 'configuration'],
  'one-change-at-a-time': CHOSEN_ENTRIES,
  'commit-before-change': CHOSEN_ENTRIES,
  'configurations-intersect': ['configuration'],
  'activation-is-due': OWN_CHOSEN_ENTRIES,
  'configuration-is-current': ['logs', 'configuration'],
  'stop-sign-is-last': ['logs', 'configuration'],
  'configuration-of-slot': ['logs', 'own-log'],
  'snapshot-is-chosen': OWN_CHOSEN_ENTRIES,
  'snapshot-keeps-log': ['logs'],
  'trim-is-chosen': OWN_CHOSEN_ENTRIES,
  'reply-is-chosen': OWN_CHOSEN_ENTRIES,
  'applied-is-decided': OWN_CHOSEN_ENTRIES,
};

/** A rule that is not listed depends on everything, so that forgetting it cannot blame a guess. */
export const sourcesOf = (rule: string): readonly Source[] => SOURCES_BY_RULE[rule] ?? ALL_SOURCES;

/** The event kinds from which the checker derives each source. */
export const KINDS_BY_SOURCE: Readonly<Record<Source, readonly string[]>> = {
  promises: ['promise'],
  proposals: ['accept'],
  logs: ['accept', 'accepted'],
  'own-log': ['snapshot'],
  configuration: ['configure'],
  prerequisite: [],
};
