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
    `${plural(values, 'value')}${options.slots === undefined ? '' : ' per slot'}`;
  if (!wasTested)
    return `nothing was tested: ${study.failure ?? 'the acceptor never promised or voted'}`;
  switch (verdict) {
    case 'unsafe':
      return findSafetyViolation(cluster!)?.name === 'Validity'
        ? 'a cluster with this acceptor can choose a value that nobody proposed'
        : `a cluster with this acceptor can ${failureInfinitive}`;
    case 'deviates':
      if (verdictWithinBounds(findings) === 'conforms')
        return (
          'the acceptor violates no rule, but does not support all of ' +
          `${renaming!.lowestUnsupportedBallots!}, so a cluster would stop deciding at those ` +
          'ballots'
        );
      if (cluster?.exploration.complete !== true)
        return cases.length > 0
          ? 'the acceptor violates a rule, but satisfies every safety rule'
          : 'the acceptor can stop a cluster from deciding, but satisfies every safety rule';
      return (
        'the acceptor ' +
        `${cases.length > 0 ? 'violates a rule' : 'can stop a cluster from deciding'}, ` +
        `but no run with ${boundsText} ${failureThirdPerson}`
      );
    case 'conforms':
      if (cluster?.exploration.complete === false)
        return (
          'no violations in sequences of any length, which implies agreement; ' +
          `model checking with ${boundsText} stopped at --max-states`
        );
      return (
        `no violations, and no counterexample with ${boundsText}` +
        (renaming?.lowestUnsupportedBallots === undefined
          ? ''
          : `; the acceptor does not support all of ${renaming.lowestUnsupportedBallots}`)
      );
    case 'inconclusive':
      if (findings.risingBallotCase)
        return (
          'the acceptor violates a safety rule after ' +
          `${findings.risingBallotCase.inputs.length - 1} inputs, but no counterexample ` +
          `was found with ${Math.max(options.ballots, BALLOTS_TO_LOSE_VALUE)} ballots; ` +
          'raise --ballots'
        );
      if (replay?.confirmed === false)
        return (
          `a cluster of the learned state machine ${failureThirdPerson}, but ` +
          'the implementation did not reproduce that run; the machine is ' +
          'inaccurate or the acceptor is nondeterministic'
        );
      return study.failure === undefined
        ? `model checking with ${boundsText} stopped at the limit of ` +
            `${options.maxStates} states; raise --max-states`
        : `no state machine was learned: ${study.failure}`;
  }
}
