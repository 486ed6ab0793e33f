/** Computes the verdict on an acceptor and its one-sentence summary. */
import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import { findSafetyViolation } from '../acceptor/impact.js';
import type { SuiteFindings } from './findings.js';
import { BALLOTS_TO_LOSE_VALUE } from './findings.js';
import { isSafetyRule } from '../acceptor/review.js';

/**
 * Returns the verdict. An otherwise conforming acceptor deviates if it rejects all ballots above a
 * small limit, because its cluster would stop deciding there.
 */
export function acceptorVerdict(findings: SuiteFindings): Verdict {
  const verdict = verdictWithinBounds(findings);
  // The verdict is inconclusive if a long sequence violates a safety rule but uses more ballots
  // than the model checker can explore.
  if (verdict !== 'unsafe' && findings.risingBallotCase) return 'inconclusive';
  return verdict === 'conforms' && (findings.renaming?.unsupportedSmallBallots.length ?? 0) > 0
    ? 'deviates'
    : verdict;
}

function verdictWithinBounds({ study, cases, cluster, replay, options }: SuiteFindings): Verdict {
  const { exploration } = cluster ?? {};
  if (cluster !== null && findSafetyViolation(cluster) !== null)
    return replay?.confirmed === false ? 'inconclusive' : 'unsafe';
  if (study.machine === null || exploration === undefined) return 'inconclusive';
  const hasDeviation =
    cases.length > 0 || exploration.properties.some(({ holds }) => holds === false);
  // If the learned state machine satisfies every safety rule, agreement holds even if model
  // checking did not finish. A multi-slot test can then pass, because progress was already checked
  // in the single-slot test.
  if (exploration.complete || isSafeAtAnyLength(study.machineCheck) === true)
    return hasDeviation
      ? 'deviates'
      : exploration.complete || options.slots !== undefined
        ? 'conforms'
        : 'inconclusive';
  return 'inconclusive';
}

export function isSafeAtAnyLength(check: SuiteFindings['study']['machineCheck']): boolean | null {
  if (check === null) return null;
  if ([...check.violations.keys()].some(isSafetyRule)) return false;
  return check.isComplete ? true : null;
}

/** Returns the phrases for a safety failure, as an infinitive and in the third person. */
const safetyFailurePhrases = (
  isRegister: boolean,
): readonly [failureInfinitive: string, failureThirdPerson: string] =>
  isRegister ? ['lose an update', 'loses an update'] : ['choose two values', 'chooses two values'];

export function summarizeVerdict(
  findings: SuiteFindings,
  verdict: Verdict,
  wasTested: boolean,
): string {
  const { subject, study, cases, cluster, options, replay, renaming } = findings;
  const [failureInfinitive, failureThirdPerson] = safetyFailurePhrases(subject.isRegister);
  const values = options.values / (options.slots ?? 1);
  const boundsText =
    `${options.acceptors} acceptors, ${options.ballots} ` +
    `ballots${options.slots === undefined ? '' : `, ${options.slots} slots`} and ` +
    `${plural(values, 'value')}${options.slots === undefined ? '' : ' in each'}`;
  if (!wasTested)
    return `nothing was tested: ${study.failure ?? 'it promised nothing and voted for nothing'}`;
  switch (verdict) {
    case 'unsafe':
      return findSafetyViolation(cluster!)?.name === 'Validity'
        ? 'a cluster with this acceptor can choose a value that nobody proposed'
        : `a cluster with this acceptor can ${failureInfinitive}`;
    case 'deviates':
      if (verdictWithinBounds(findings) === 'conforms')
        return (
          'it keeps the rules, and does not take all of ' +
          `${renaming!.lowestUnsupportedBallots!}: a cluster of it would stop ` +
          'deciding there'
        );
      if (cluster?.exploration.complete !== true)
        return cases.length > 0
          ? 'it breaks a rule that agreement does not need, and keeps those that it needs'
          : 'it can keep a cluster from deciding, and keeps all rules that agreement needs';
      return (
        `${cases.length > 0 ? 'it breaks a rule' : 'it can keep a cluster from deciding'}, ` +
        `and no run of ${boundsText} ${failureThirdPerson} because of it`
      );
    case 'conforms':
      if (cluster?.exploration.complete === false)
        return (
          'it keeps the rules in sequences of any length, which is enough for agreement; of the ' +
          `runs of ${boundsText} only those within --max-states were explored`
        );
      return (
        `it keeps the rules, and no run of ${boundsText} goes wrong` +
        (renaming?.lowestUnsupportedBallots === undefined
          ? ''
          : `; it does not take all of ${renaming.lowestUnsupportedBallots}`)
      );
    case 'inconclusive':
      if (findings.risingBallotCase)
        return (
          `it breaks a rule of safety after ${findings.risingBallotCase.inputs.length - 1} ` +
          'inputs; what that costs was looked for with ' +
          `${Math.max(options.ballots, BALLOTS_TO_LOSE_VALUE)} ballots, and not found: ` +
          '--ballots looks with more'
        );
      if (replay?.confirmed === false)
        return (
          `its machine ${failureThirdPerson} in a cluster, and the implementation did not ` +
          'repeat its part: the machine is wrong, or it is not deterministic'
        );
      return study.failure === undefined
        ? `the exploration of ${boundsText} did not come to its end: --max-states ` +
            `${options.maxStates} was the limit, and a larger one goes on`
        : `it was not learned: ${study.failure}`;
  }
}
