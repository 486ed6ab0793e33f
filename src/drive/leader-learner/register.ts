/**
 * Defines the client requests for testing leaders of a CASPaxos-style register. Also detects
 * leaders that behave like a register although their adapter does not declare one.
 */

import type { ClientRequest } from '../../trace/client-request.js';
import { driveProfileNamed } from '../adapter/profiles.js';
import { adviseDeclaringRegister } from '../undeclared-register.js';
import { plainBallot } from './leader/cases.js';
import { NO_FAULTS } from './leader/moves.js';
import { CasePlayer } from './leader/player.js';
import { Patience } from './leader/positions.js';
import { leaderStateSpace } from './leader/space.js';
import { type LeaderSetting, initialLeaderState, placementOf } from './leader/state.js';
import type { RoleReport } from './report/report.js';
import { ScenarioRunner } from './scenario/runner.js';
import type { RoleSubject } from './scenario/subject.js';
import { ValueTable } from './scenario/values.js';

type RequestPair = readonly [first: ClientRequest, later: ClientRequest];

const [FIRST_VALUE, LATER_VALUE] = ['x', 'u'];
/** Plain proposals, for leaders that support no typed register operation. */
const PLAIN_PROPOSALS: RequestPair = [{ value: FIRST_VALUE }, { value: LATER_VALUE }];

/**
 * Pairs of register requests, in order of preference. In the compare-and-set pair, the first
 * request expects an empty register, so the leader handles it correctly only if it considers all
 * reported votes. The second request of each pair replaces the first request's value.
 */
const TYPED_REQUEST_PAIRS: readonly RequestPair[] = [
  [
    { value: FIRST_VALUE, does: 'compare-and-set', expected: null },
    { value: LATER_VALUE, does: 'compare-and-set', expected: FIRST_VALUE },
  ],
  [
    { value: FIRST_VALUE, does: 'write' },
    { value: LATER_VALUE, does: 'write' },
  ],
];

/**
 * Returns the first request pair that the leader supports, or undefined if it does not declare a
 * register.
 */
export async function findSupportedRequests(
  subject: RoleSubject,
): Promise<RequestPair | undefined> {
  if (!subject.profile.hasMutableValue) return undefined;
  for (const requests of TYPED_REQUEST_PAIRS) {
    await subject.startFresh(placementOf({ node: 'p1', acceptors: 3 }));
    if ((await subject.sendInput({ kind: 'propose', ...requests[0] })).skipped === undefined)
      return requests;
  }
  return PLAIN_PROPOSALS;
}

/**
 * Tests whether the leader proposes a new value for a second client after its first value was
 * chosen. Returns `'knowing'` if the leader does so after it has itself announced the first value
 * as chosen.
 */
async function probeValueChange(subject: RoleSubject): Promise<'knowing' | 'unknowing' | 'none'> {
  const values = new ValueTable(driveProfileNamed('register'));
  const setting: LeaderSetting = {
    role: 'leader',
    node: subject.ballots.leaderIds[1],
    acceptors: 3,
    ballots: subject.ballots,
    values,
    requests: PLAIN_PROPOSALS,
  };
  const context = {
    space: leaderStateSpace(setting, NO_FAULTS),
    runner: new ScenarioRunner(subject, placementOf(setting)),
    patience: new Patience(subject.caps.timers !== false),
    observe: () => false,
  };
  const steps = [...plainBallot([0, 1, 2], FIRST_VALUE), ...plainBallot([0, 1, 2], LATER_VALUE, 2)];
  const player = new CasePlayer(
    context,
    { group: 'probe', acceptors: 3, steps },
    initialLeaderState(setting),
  );
  await player.play();
  const { state } = player;
  if (
    !state.sentMessages.some(
      (sentMessage) =>
        sentMessage.kind === 'accept' && sentMessage.value === values.indexOf(LATER_VALUE),
    )
  )
    return 'none';
  const hasAnnouncedChosen = state.scenario.some(
    (scenarioStep) =>
      scenarioStep.kind === 'input' &&
      scenarioStep.outcome.out.some(
        (message) => message.kind === 'chosen' && message.value === FIRST_VALUE,
      ),
  );
  return hasAnnouncedChosen ? 'knowing' : 'unknowing';
}

/**
 * Adds advice to an unsafe report if the leader changes a chosen value, as an undeclared register
 * would. A leader that ignores the reported votes looks the same, so the verdict stays.
 */
export async function withRegisterAdvice(
  report: RoleReport,
  subject: RoleSubject,
): Promise<RoleReport> {
  if (
    report.verdict !== 'unsafe' ||
    subject.role !== 'leader' ||
    subject.declaresProfile ||
    subject.caps.colocated === true
  )
    return report;
  const change = await probeValueChange(subject);
  if (change === 'none') return report;
  return {
    ...report,
    ...(change === 'knowing' && { changes: true }),
    next: [...report.next, adviseDeclaringRegister(subject.terms)],
  };
}
