/**
 * Describes the whole-log model, in which a new leader adopts an entire replicated log as in Raft,
 * for the reports.
 */

import type { Protocol } from '../../../../model/protocol.js';
import { majorities } from '../../../../model/quorum.js';
import { type Names, PLAIN_NAMES } from '../../../../model/types.js';
import {
  type WholeAction,
  type WholeBounds,
  type WholeState,
  ballotOfLeader,
} from '../../../../model/whole-log/cluster.js';
import type { WholeLogMutant } from '../../../../model/whole-log/mutants.js';
import { plural } from '../../../base/base.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import { traceOfWholeLogRun } from '../../../trace/from-whole-log-run.js';
import { formatNumberedSteps } from '../../text/run.js';
import { formatEntryCount, describeWholeLogSteps } from '../../text/whole-log-run.js';
import { fieldLines, modelName, mutantLines } from '../layout.js';
import type { GeneralModel } from './general-model.js';

/** The model marks a stale tail with a fractional ballot, which no node would report. */
const NAMES: Names = {
  ...PLAIN_NAMES,
  ballot: (ballot) => PLAIN_NAMES.ballot(ballotOfLeader(ballot)),
};

const STAMP_DESCRIPTIONS = {
  entry: "A log's ballot is the ballot of its last entry, as in Raft.",
  history:
    "A log takes a leader's ballot once it contains that leader's whole initial log, as in Viewstamped Replication.",
} as const;

export function wholeLogModel(
  protocol: Protocol<WholeState, WholeAction>,
  bounds: WholeBounds,
  mutant: WholeLogMutant | undefined,
): GeneralModel<WholeState, WholeAction> {
  const { acceptors, ballots, length, stamp } = bounds;
  const quorums = majorities(acceptors);
  const boundsText = `${plural(acceptors, 'acceptor')}, ${plural(ballots, 'ballot')}, replicated logs of up to ${formatEntryCount(length)}`;
  const traceOf = (run: ProtocolRun<WholeState, WholeAction>): readonly object[] =>
    traceOfWholeLogRun(run, { stamp, quorums, id: `whole-log-${mutant?.id ?? 'reference'}` });
  return {
    protocol,
    name: modelName(mutant),
    boundsText,
    setupLines: [
      ...fieldLines('Bounds', `${boundsText}; quorums: majorities`),
      ...fieldLines('Model', STAMP_DESCRIPTIONS[stamp]),
      ...mutantLines(mutant),
    ],
    identityJson: {
      protocol: 'whole-log',
      bounds: { acceptors, ballots, entries: length, stamp, quorums: 'majorities' },
      mutant: mutant?.id,
    },
    safeText: 'chosen logs agree within these bounds',
    describeViolation: () => ({
      headline: 'two conflicting logs are chosen',
      sentence: 'Of any two chosen logs, one is a prefix of the other.',
    }),
    counterexampleLines: (run) =>
      formatNumberedSteps(
        describeWholeLogSteps({ run, rules: { ...bounds, quorums }, names: NAMES }),
      ),
    counterexampleJson: (run) => ({ trace: traceOf(run) }),
    traceOf,
  };
}
