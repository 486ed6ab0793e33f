/** The models of Multi-Paxos, registers and whole logs, in the one form that the generator needs. */

import type { Protocol } from '../../model/protocol.js';
import { majorities } from '../../model/quorum.js';
import {
  type Action,
  type Cluster,
  type Synod,
  initialCluster,
  successors,
} from '../../model/synod.js';
import {
  type WholeAction,
  type WholeBounds,
  type WholeState,
  wholeCluster,
} from '../../model/whole-log/cluster.js';
import type { ProtocolRun } from '../engine/general/protocol.js';
import { countClientValues } from '../report/explore/synod-model.js';
import { traceOfExploredRun } from '../trace/from-explored.js';
import type { RunLike } from '../trace/from-run.js';
import { traceOfWholeLogRun } from '../trace/from-whole-log-run.js';
import type { CorpusEntry } from './corpus.js';

export interface TracedModel<S, A> extends Pick<Protocol<S, A>, 'initial' | 'next'> {
  readonly bounds: CorpusEntry['bounds'];
  /** Converts a run whose steps come from this model. */
  readonly traceOf: (run: ProtocolRun<S, A>, id: string) => CorpusEntry['lines'];
}

export const tracedSynod = (protocol: Synod): TracedModel<Cluster, Action> => ({
  initial: initialCluster(protocol),
  next: (cluster) => successors(protocol, cluster),
  bounds: {
    acceptors: protocol.machines.length,
    ballots: protocol.ballots,
    values: countClientValues(protocol),
  },
  traceOf: (run, id) => traceOfExploredRun(protocol, run as RunLike, { id }),
});

export function tracedWholeLog(bounds: WholeBounds): TracedModel<WholeState, WholeAction> {
  const { acceptors, ballots, stamp } = bounds;
  const quorums = majorities(acceptors);
  return {
    ...wholeCluster(bounds),
    // These traces have no values, so the manifest gives the length of a log in their place.
    bounds: { acceptors, ballots, values: bounds.length },
    traceOf: (run, id) =>
      traceOfWholeLogRun(run, { stamp, quorums, id }) as unknown as CorpusEntry['lines'],
  };
}
