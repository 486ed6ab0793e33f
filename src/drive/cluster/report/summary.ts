/** Writes the headline of a cluster report, after its verdict. */

import { count, plural } from '../../../base/base.js';
import { joinWithAnd } from '../../../base/join-with-and.js';
import { describeJumps } from '../../../report/text/replica-jumps.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { describeStall } from '../liveness/properties.js';
import { ASSERTION, describeFailing } from '../recording/node-failure.js';
import { type Assessment, describeNoDecision, mayPass, unknownImpacts } from './assessment.js';
import { describeGuarantees } from './assumptions.js';
import { listCaveats } from './caveats.js';
import type { FailureFacts, ReplayFacts, ReplayFit } from './facts.js';
import type { ClusterFinding } from './finding.js';
import { replayGapOf } from './gaps.js';
import { ONLY_DECISIONS, comparesOnlyDecisions, summarizeRules } from './rules.js';
import { SHORT_SEARCH, isShortPass } from './short-search.js';
import { describeWeakSearch } from './weak-search.js';

export function composeSummary(assessment: Assessment): string {
  const { suite, verdict, findings, evidence } = assessment;
  const { isTooEarly, lackOfTime, lackOfEvidence, onlyLacksRuns } = assessment;
  const { hello, reached, replayed, nondeterminism = null } = suite;
  const result =
    (isTooEarly ? evidence.gaps[0] : null) ??
    (!evidence.tested && findings[0]?.rule !== ASSERTION ? lackOfTime?.reason : null) ??
    (onlyLacksRuns ? lackOfEvidence! : summarize(assessment));
  const caveats = mayPass(verdict) ? listCaveats(suite) : [];
  return (
    result +
    (hello.outcomesOnly ? '; only decisions, applied entries and answers were judged' : '') +
    (verdict === 'conforms' ? describeJumps(reached.replicaJumps) : '') +
    caveats.map(({ headline }) => `; ${headline}`).join('') +
    (mayPass(verdict) ? describeWeakSearch(reached) : '') +
    (isShortPass(suite, verdict) ? SHORT_SEARCH : '') +
    (replayed && mayPass(verdict) ? describeDeparture(replayed) : '') +
    (replayed?.fit.isAdapted ? describeAdaptation(replayed.fit) : '') +
    describeChangedClocks(replayed?.fit) +
    (nondeterminism === null ? '' : '; the nodes are not deterministic')
  );
}

const describeDeparture = ({ actionCount, fit: { matched, departedAt } }: ReplayFacts): string =>
  departedAt === undefined
    ? ''
    : `; the nodes first departed from it in step ${count(departedAt)}, ` +
      `and the replay matched ${count(matched)} of its ${plural(actionCount, 'step')} to theirs`;

const describeAdaptation = ({ departedAt = 1 }: ReplayFit): string =>
  `; the replay adapted the schedule, since the nodes departed from it in step ${count(departedAt)}`;

/** A failure within the nodes' own bound counts, but it may not be the one that was saved. */
const describeChangedClocks = ({ changedClocks, mismatch }: Partial<ReplayFit> = {}): string =>
  changedClocks === undefined || mismatch !== undefined
    ? ''
    : `; the schedule ran on other clocks: ${changedClocks}`;

/** Names the rule violation that preceded the consensus violation, as a suffix for the summary. */
function describeCause(finding: ClusterFinding, failures: readonly FailureFacts[]): string {
  if (finding.cause === undefined) return '';
  const { causeAt = 'a node' } = failures.find((failure) => failure.finding === finding)!;
  return ` after ${causeAt} violates ${finding.cause}`;
}

/** Says, as a suffix for the summary, what the violation has led to, or else what it can lead to. */
function describeConsequence({ rule, harm }: ClusterFinding, possible: string): string {
  if (harm?.observed !== true) return `, so the cluster can ${possible}`;
  return harm.rule === rule ? '' : `, and the cluster then violates ${harm.rule}`;
}

function summarize({ suite, verdict, evidence, findings }: Assessment): string {
  const { hello, options, replayed, failures } = suite;
  const { tested, gaps } = evidence;
  const nodes = findings[0]?.nodes ?? options.nodes;
  const cluster = `${[8, 11, 18].includes(nodes) ? 'an' : 'a'} ${nodes}-node cluster`;
  const { failureWording } = driveProfileOf(hello);
  const replayMismatch = replayGapOf(suite)?.reason;
  if (replayMismatch !== undefined) return replayMismatch;
  const [primaryFinding] = findings;
  if (primaryFinding?.rule === ASSERTION)
    return `a node in ${cluster} ${describeFailing(primaryFinding.got)}: ${primaryFinding.got}`;
  const guarantees = joinWithAnd(describeGuarantees(suite));
  const assumed = guarantees && `, assuming that ${guarantees}`;
  switch (verdict) {
    case 'unsafe':
      return primaryFinding!.severity === 'consensus'
        ? `${cluster} violates ` + primaryFinding!.rule + describeCause(primaryFinding!, failures)
        : `a node in ${cluster} violates ` +
            primaryFinding!.rule +
            describeConsequence(primaryFinding!, failureWording.possible);
    case 'deviates':
      if (failures.some(({ usesUnsafeQuorumSizes }) => usesUnsafeQuorumSizes))
        return `the nodes use quorums whose sizes need not intersect, although no tested run ${failureWording.actual}`;
      return primaryFinding!.severity === 'liveness'
        ? describeStall(primaryFinding!)
        : `a node violates ${primaryFinding!.rule}; no tested run ` +
            `${failureWording.actual} as a result, but other runs might`;
    case 'inconclusive':
      if (!tested) return `nothing was tested: ${describeNoDecision(suite)}`;
      return primaryFinding?.verdict !== 'inconclusive'
        ? gaps[0]!
        : `a node violates ${primaryFinding.rule}, and the safety impact is unknown: ` +
            (unknownImpacts(suite)[0]?.reason ?? gaps[0] ?? 'the search for it did not finish');
    case 'conforms':
      return replayed === undefined
        ? 'the cluster has no violations in the tested schedules' +
            (!hello.outcomesOnly &&
            options.program === undefined &&
            comparesOnlyDecisions(summarizeRules(suite))
              ? ONLY_DECISIONS
              : '') +
            assumed
        : 'no violations in the replayed schedule' + (hello.clocks ? assumed : '');
  }
}
