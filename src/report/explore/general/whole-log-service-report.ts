/** Describes the whole-log models of snapshots and reads, for the reports. */

import { majorities } from '../../../../model/quorum.js';
import { ruleNamed } from '../../../../model/rules/rules.js';
import { PLAIN_NAMES } from '../../../../model/types.js';
import { type WholeBounds, wholeCluster } from '../../../../model/whole-log/cluster.js';
import type { WholeServiceMutant } from '../../../../model/whole-log/service/mutants.js';
import { type FeatureName, wholeService } from '../../../../model/whole-log/service/service.js';
import type {
  ServiceAction,
  WholeServiceAction,
  WholeServiceState,
} from '../../../../model/whole-log/service/state.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import { clusterRunOf, traceOfWholeServiceRun } from '../../../trace/from-whole-log-service-run.js';
import { type StepDescription, formatNumberedSteps } from '../../text/run.js';
import { describeWholeLogSteps, formatEntryCount } from '../../text/whole-log-run.js';
import { modelName, mutantLines } from '../layout.js';
import type { GeneralModel } from './general-model.js';
import { wholeLogModel } from './whole-log-report.js';

type ServiceRun = ProtocolRun<WholeServiceState, WholeServiceAction>;

interface Violation {
  readonly headline: string;
  readonly sentence: string;
}

const SAFE_TEXTS: Readonly<Record<FeatureName, string>> = {
  snapshots: 'chosen logs and snapshots agree within these bounds',
  reads: 'every read is fresh within these bounds',
};

const violationOf = (headline: string, rule: string): Violation => ({
  headline,
  sentence: ruleNamed(rule).sentence,
});

/** The violations of the invariants that these models add to `Agreement`. */
const VIOLATIONS: Readonly<Record<string, Violation>> = {
  SnapshotIsChosen: violationOf('a snapshot covers an unchosen entry', 'snapshot-is-chosen'),
  SnapshotsAgree: violationOf('two snapshots of one prefix differ', 'snapshots-agree'),
  TrimIsChosen: violationOf('an unchosen entry is trimmed', 'trim-is-chosen'),
  CompactedEntriesStay: {
    headline: 'a chosen entry is overwritten',
    sentence: 'No leader overwrites an entry that a node has trimmed or holds in a snapshot.',
  },
  ReadIsFresh: violationOf('a read is stale', 'read-is-fresh'),
  ReadIsChosen: violationOf('a read reflects an unchosen entry', 'snapshot-is-chosen'),
};

function describeAction(action: ServiceAction): string {
  if (action.kind === 'trim')
    return `${PLAIN_NAMES.acceptor(action.acceptor)} trims ${formatEntryCount(action.upto)}`;
  const leader = `the leader of ballot ${action.ballot}`;
  switch (action.kind) {
    case 'snapshot':
      return (
        `${leader} takes a snapshot of ${formatEntryCount(action.upto)}; its state reflects ` +
        formatEntryCount(action.applied.length)
      );
    case 'install':
      return (
        `${PLAIN_NAMES.acceptor(action.acceptor)} installs the snapshot of ` +
        `${formatEntryCount(action.upto)} from ${leader}; its log now has ` +
        formatEntryCount(action.length)
      );
    case 'reply':
      return `${leader} tells a client that entry ${action.upto} is chosen`;
    case 'read':
      return `a read begins at ${leader}`;
    case 'confirm':
      return `${PLAIN_NAMES.acceptor(action.acceptor)} confirms that ${leader} still leads`;
    case 'answer':
      return `${leader} answers the read from ${formatEntryCount(action.upto)}`;
  }
}

function describeSteps({ start, transitions }: ServiceRun, bounds: WholeBounds): StepDescription[] {
  const rules = { ...bounds, quorums: majorities(bounds.acceptors) };
  return transitions.map((step, index) => {
    const run = clusterRunOf(transitions[index - 1]?.next ?? start, step);
    const [clusterStep] = describeWholeLogSteps({ run, rules, names: PLAIN_NAMES });
    return step.action.kind === 'cluster'
      ? clusterStep!
      : { text: describeAction(step.action), outcomes: clusterStep?.outcomes ?? [] };
  });
}

export function wholeServiceModel(
  feature: FeatureName,
  bounds: WholeBounds,
  mutant: WholeServiceMutant | undefined,
): GeneralModel<WholeServiceState, WholeServiceAction> {
  const base = wholeLogModel(wholeCluster(bounds), bounds, undefined);
  const traceOf = (run: ServiceRun): readonly object[] =>
    traceOfWholeServiceRun(run, {
      stamp: bounds.stamp,
      quorums: majorities(bounds.acceptors),
      id: `${feature}-${mutant?.id ?? 'reference'}`,
    });
  return {
    protocol: wholeService(feature, bounds, mutant?.parts),
    name: modelName(mutant),
    boundsText: base.boundsText,
    setupLines: [...base.setupLines, ...mutantLines(mutant)],
    identityJson: { ...base.identityJson, protocol: feature, mutant: mutant?.id },
    safeText: SAFE_TEXTS[feature],
    describeViolation: (invariant) => VIOLATIONS[invariant] ?? base.describeViolation(invariant),
    counterexampleLines: (run) => formatNumberedSteps(describeSteps(run, bounds)),
    counterexampleJson: (run) => ({ trace: traceOf(run) }),
    traceOf,
  };
}
