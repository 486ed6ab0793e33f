/** What the erasure properties need to know about each profile. */

import type { RunHeader } from './run.js';

/**
 * The fields of each event kind whose absence means "not logged". `votes.value` is the value of a
 * reported vote, and `log.earlier` is every pair of a restart's `log` except the last. Fields such
 * as `floor`, `from` and `any` are not listed, because omitting them changes what an event claims.
 */
type OptionalFields = Readonly<Record<string, readonly string[]>>;

export interface ErasureProfile {
  /** What a run decides: one value, a value per slot or per ballot, or a growing replicated log. */
  readonly decides: 'once' | 'slots' | 'ballots' | 'prefixes';
  readonly hasFastBallots?: true;
  readonly optionalFields: OptionalFields;
}

const SYNOD_FIELDS: OptionalFields = {
  promise: ['votes', 'votes.value'],
  accept: ['value', 'quorum'],
  accepted: ['value'],
  nack: ['promised'],
  chosen: ['value', 'ballot', 'quorum'],
  decided: ['value', 'ballot', 'quorum'],
  restart: ['promised', 'votes', 'votes.value'],
  returned: ['value'],
};

const CLIENT_FIELDS: OptionalFields = {
  applied: ['ops'],
  executed: ['result'],
  skipped: ['result'],
  returned: ['value', 'slot'],
};

const PROFILES: Readonly<Record<string, ErasureProfile>> = {
  synod: { decides: 'once', optionalFields: SYNOD_FIELDS },
  register: { decides: 'ballots', optionalFields: SYNOD_FIELDS },
  fast: {
    decides: 'once',
    hasFastBallots: true,
    optionalFields: {
      accept: ['quorum'],
      nack: ['promised'],
      decided: ['ballot', 'quorum'],
      restart: ['promised', 'votes'],
    },
  },
  multi: {
    decides: 'slots',
    optionalFields: {
      ...SYNOD_FIELDS,
      ...CLIENT_FIELDS,
      accept: ['value', 'quorum', 'ops'],
      accepted: ['value', 'ops'],
      chosen: ['value', 'ballot', 'quorum', 'ops'],
      decided: ['value', 'ballot', 'quorum', 'ops'],
      snapshot: ['value'],
    },
  },
  'whole-log': {
    decides: 'prefixes',
    optionalFields: {
      ...CLIENT_FIELDS,
      propose: ['slot'],
      promise: ['to', 'last'],
      accept: ['quorum', 'last', 'ops'],
      accepted: ['last', 'ops'],
      chosen: ['ballot', 'quorum', 'ops'],
      decided: ['ops'],
      restart: ['promised', 'log', 'log.earlier'],
      snapshot: ['value', 'ballot', 'last'],
      configure: ['epoch', 'from'],
    },
  },
};

export const profileOf = ({ profile }: RunHeader): ErasureProfile => PROFILES[profile]!;
