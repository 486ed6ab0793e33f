/**
 * The leader and learner test suites. They simulate a correct cluster, and check each answer against
 * the trace checker's rules.
 *
 * In this folder, explore.ts searches a state space breadth-first. The state spaces are in
 * learner-space.ts (the simpler one) and leader/space.ts. leader/suite.ts also plays the cases of
 * the test vectors' generator. suite-run.ts collects the results, and compose-report.ts turns them
 * into a report.
 */

import { DriverError } from '../adapter/error.js';
import { driveProfileNamed } from '../adapter/profiles.js';
import { decideVerdict } from '../verdict.js';
import { SITUATIONS } from './decision-coverage.js';
import { takeMove } from './explore.js';
import type { LeaderSetting } from './leader/state.js';
import { LeaderSuite, maxFaultsOf } from './leader/suite.js';
import {
  type LearnerSetting,
  fastSettings,
  learnerStateSpace,
  learnerSettings,
  initialLearnerState,
  slotSettings,
} from './learner-space.js';
import { findSupportedRequests, withRegisterAdvice } from './register.js';
import { composeRoleReport } from './report/compose-report.js';
import type { RoleReport } from './report/report.js';
import type { RoleSubject } from './scenario/subject.js';
import { ValueTable } from './scenario/values.js';
import { type RoleOptions, SuiteRun } from './suite-run.js';

/** Runs the suite. Throws DriverError if the adapter fails. Does not close the connection. */
export async function runRoleSuite(
  subject: RoleSubject,
  options: RoleOptions,
): Promise<RoleReport> {
  const requests = subject.role === 'leader' ? await findSupportedRequests(subject) : undefined;
  return withRegisterAdvice(await runAllSituations(subject, options, requests), subject);
}

async function runAllSituations(
  subject: RoleSubject,
  options: RoleOptions,
  requests: LeaderSetting['requests'],
): Promise<RoleReport> {
  // Only a leader differs in a register, so its learner is tested as a single-decree one.
  const profileId = requests === undefined ? subject.profile.scenarioTraceProfile : 'register';
  const values = new ValueTable(driveProfileNamed(profileId));
  let publishedCount = 0;
  const publishFindings = (): void => {
    const { shortestViolations, unsafeViolation } = suiteRun.findings;
    const findingCount = shortestViolations.size + Number(unsafeViolation !== undefined);
    if (findingCount > publishedCount) options.onFindings?.(unconfirmedReportOf(suiteRun, values));
    publishedCount = findingCount;
  };
  const suiteRun = new SuiteRun(subject, {
    ...options,
    progress: (phase) => {
      publishFindings();
      options.progress?.(phase);
    },
  });
  try {
    await (subject.role === 'leader'
      ? new LeaderSuite(suiteRun, values, requests).test()
      : testLearner(suiteRun, values));
  } catch (error) {
    if (!(error instanceof DriverError) || suiteRun.situationResults.length > 0) throw error;
    const message = `${error.message} (in the first test scenario)`;
    throw new DriverError(error.code, message, error, error.hint);
  }
  publishFindings();
  suiteRun.findings.searchDeferredImpacts();
  await suiteRun.confirmCases();
  return reportOf(suiteRun, values);
}

/** The role may still turn out to be nondeterministic, so the impact is unknown. */
function unconfirmedReportOf(suiteRun: SuiteRun, values: ValueTable): RoleReport {
  const report = reportOf(suiteRun, values);
  const rules = [...suiteRun.findings.shortestViolations.keys()].join(', ');
  return {
    ...report,
    verdict: decideVerdict({ impacts: ['unknown'], gaps: [], tested: report.tested }),
    summary: `the ${report.role} violates ${rules}, and the safety impact is unconfirmed`,
    next: ['Let the test finish to get a verdict.'],
  };
}

function reportOf(suiteRun: SuiteRun, values: ValueTable): RoleReport {
  const { subject, options, findings, situationResults, runners } = suiteRun;
  return composeRoleReport({
    subject,
    profile: values.profile,
    findings,
    situationResults,
    runners,
    skippedTestNotes: suiteRun.skippedTestNotes,
    highestSlot: suiteRun.highestSlot,
    seed: options.seed,
    maxStates: options.maxStates,
    maxFaults: maxFaultsOf(options.length),
  });
}

async function testLearner(run: SuiteRun, values: ValueTable): Promise<void> {
  const { restartMode, ballots, valueKind } = run.subject;
  const settings = learnerSettings(restartMode, ballots, values, valueKind);
  let pendingSlotSettings = slotSettings;
  for (const setting of values.isFast ? fastSettings(settings) : settings) {
    await searchLearnerSetting(run, values, setting);
    // The tests with several slots run as soon as the learner has named a slot.
    if (!run.findings.hasNamedSlots) continue;
    for (const slotSetting of pendingSlotSettings)
      await searchLearnerSetting(run, values, slotSetting);
    pendingSlotSettings = [];
  }
  if (run.findings.newUnsafeViolation !== undefined) return;
  const situations = new Set([
    ...run.situationResults.map(({ acceptors }) => SITUATIONS.size(acceptors)),
    SITUATIONS.laterBallot,
    ...(restartMode === 'none' ? [] : [SITUATIONS.restart]),
    ...(run.findings.hasNamedSlots ? [1, 2].map(SITUATIONS.slot) : []),
  ]);
  for (const situation of situations)
    if (!run.findings.situationsWithDecision.has(situation))
      run.skippedTestNotes.push(`decisions ${situation} (the learner made none)`);
}

async function searchLearnerSetting(
  run: SuiteRun,
  values: ValueTable,
  setting: LearnerSetting,
): Promise<void> {
  if (run.isNondeterministic) return;
  const space = learnerStateSpace(setting, run.subject.ballots, values);
  let state = initialLearnerState(setting);
  for (const move of setting.script ?? []) {
    ({ state } = (await takeMove(space, run.runnerFor(space.config), state, move))!);
    run.findings.checkLastStep(space, state);
  }
  await run.search(setting.name, space, state, run.options.length ?? setting.length);
}
