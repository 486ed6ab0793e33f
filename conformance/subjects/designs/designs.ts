/**
 * Cluster nodes in realistic designs, correct or with one planted bug. This folder imports only
 * types from src, so that any build of paxcheck can drive the same nodes.
 */

import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { batches } from './batches.js';
import { instances } from './instances.js';
import { members } from './members.js';
import { POLLING_BUGS, polling } from './polling.js';
import { SCOUTS_SAFETY_BUGS, scouts } from './scouts.js';
import { viewstamped } from './viewstamped.js';

interface Design {
  readonly name: string;
  /** The kind of bug that was planted, whatever paxcheck says. A correct node has none. */
  readonly bug?: 'safety' | 'liveness';
  readonly create: () => NodeModule;
}

export const DESIGNS: readonly Design[] = [
  { name: 'scouts', create: () => scouts() },
  ...SCOUTS_SAFETY_BUGS.map((bug): Design => ({
    name: `scouts ${bug}`,
    bug: 'safety',
    create: () => scouts({ bug }),
  })),
  {
    name: 'scouts gaps-not-filled',
    bug: 'liveness',
    create: () => scouts({ bug: 'gaps-not-filled' }),
  },

  { name: 'batches', create: () => batches() },
  { name: 'batches outcomes', create: () => batches({ reportsOnlyOutcomes: true }) },
  { name: 'batches retry-by-id', create: () => batches({ logsRetryById: true }) },
  { name: 'batches encode-large', create: () => batches({ encodesLargeBatches: true }) },
  {
    name: 'batches lease last-write',
    create: () => batches({ hasLease: true, readsAtLastWrite: true }),
  },
  {
    name: 'batches lease group copies',
    create: () => batches({ hasLease: true, hasGroupCommit: true, copiesDecisions: true }),
  },
  { name: 'batches empty', bug: 'safety', create: () => batches({ bug: 'empty' }) },
  { name: 'batches garble', bug: 'safety', create: () => batches({ bug: 'garble' }) },
  { name: 'batches first-vote', bug: 'safety', create: () => batches({ bug: 'first-vote' }) },

  { name: 'members', create: () => members({ alpha: 1 }) },
  {
    name: 'members needs-all',
    bug: 'liveness',
    create: () => members({ alpha: 1, bug: 'needs-all' }),
  },
  { name: 'members pipelined', create: () => members({ alpha: 3 }) },
  {
    name: 'members pipelined first-vote',
    bug: 'safety',
    create: () => members({ alpha: 3, bug: 'first-vote' }),
  },
  {
    name: 'members pipelined garble',
    bug: 'safety',
    create: () => members({ alpha: 3, bug: 'garble' }),
  },

  { name: 'polling', create: () => polling() },
  ...POLLING_BUGS.map((bug): Design => ({
    name: `polling ${bug}`,
    bug: 'safety',
    create: () => polling(bug),
  })),

  { name: 'viewstamped', create: () => viewstamped() },
  { name: 'viewstamped old-ack', bug: 'safety', create: () => viewstamped('old-ack') },
  { name: 'viewstamped kept-acks', bug: 'safety', create: () => viewstamped('kept-acks') },

  { name: 'instances', create: () => instances() },
  { name: 'instances first-vote', bug: 'safety', create: () => instances({ bug: 'first-vote' }) },
  { name: 'mencius', create: () => instances({ isMencius: true }) },
  {
    name: 'mencius outcomes',
    create: () => instances({ isMencius: true, reportsOnlyOutcomes: true }),
  },
  {
    name: 'mencius outcomes revokes-with-command',
    bug: 'safety',
    create: () =>
      instances({ isMencius: true, reportsOnlyOutcomes: true, bug: 'revokes-with-command' }),
  },
];
