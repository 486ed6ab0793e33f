/** Selects the generated cases (src/vectors/cases) that apply to a leader. */

import { range } from '../../../../model/util/lists.js';
import { memoizeByKey } from '../../../base/memoize.js';
import { asColocated, otherAcceptors } from '../../../vectors/cases/colocated/own-acceptor.js';
import { PACE_GROUP } from '../../../vectors/cases/leader/pace.js';
import { FIRST_BALLOT_WAIT } from '../../../vectors/cases/leader/waits.js';
import {
  type CaseGroup,
  type Step,
  type TestCase,
  AWKWARD_VALUES,
  LEADER_COUNT,
  TIMEOUT,
} from '../../../vectors/table/steps.js';
import { VECTOR_FILE_DEFINITIONS } from '../../../vectors/vectors.js';
import type { RoleSubject } from '../scenario/subject.js';
import { fastCases } from './fast.js';
import type { LeaderCase } from './player.js';

/** What decides which cases apply. */
interface CaseFilter {
  readonly subject: RoleSubject;
  readonly hasSlots: boolean;
  readonly isRegister: boolean;
  /** True if a sample of each group is enough. */
  readonly isQuick: boolean;
}

/** Reaching such a ballot takes long for a leader that counts up to it, so no search starts there. */
export const MIN_SLOW_BALLOT = 2 ** 15;

/** The size of each group's sample: if a restart needs a new process, and in a quick test. */
const [RESTARTS_PER_GROUP, QUICK_CASES_PER_GROUP] = [20, 10];
/** The number of cases that are played again with the leader as the owner of the lowest ballot. */
const FIRST_LEADER_CASES = 100;

type FileDefinition = (typeof VECTOR_FILE_DEFINITIONS)[number];

const groupsOfFile = memoizeByKey((file: FileDefinition): readonly CaseGroup[] =>
  file.groups(file.shape),
);

const groupsOf = (prefix: string, acceptors: number): CaseGroup[] =>
  VECTOR_FILE_DEFINITIONS.filter(
    ({ id, shape }) => id.startsWith(prefix) && shape.acceptors === acceptors,
  ).flatMap((file) => groupsOfFile(file));

/**
 * A colocated node also gets the leader's cases for which its vector files have no room: the longest
 * logs, and all those for five nodes, because it combines two replies only among five nodes.
 */
function groupsFor({ subject, hasSlots }: CaseFilter, acceptors: number): CaseGroup[] {
  const profile = hasSlots ? 'multi-' : '';
  const leaderGroups = (): CaseGroup[] => groupsOf(`${profile}leader-`, acceptors);
  if (subject.caps.colocated !== true) return leaderGroups();
  const longestLogs = groupsOf(`${profile}leader-long`, acceptors).filter(
    ({ id }) => id === 'hundred-slots',
  );
  const inheritedGroups = (acceptors === 5 ? leaderGroups() : longestLogs)
    // The replies in their waits would include the node's own.
    .filter(({ id }) => !id.startsWith(PACE_GROUP))
    .map((group) => ({
      ...group,
      cases: group.cases.map((steps) => asColocated(steps, acceptors - 1, acceptors)),
    }));
  return [...groupsOf(`colocated/${profile}node-`, acceptors), ...inheritedGroups];
}

/** Returns about how high the case's refusals push the ballots. */
export const reachOf = (steps: TestCase): number =>
  steps.reduce((sum, step) => sum + (step.kind === 'nack' ? step.gap : 0), 0);

export const hasRestart = (steps: TestCase): boolean =>
  steps.some(({ kind }) => kind === 'restart');

function votesOf(step: Step): readonly { readonly slot?: number; readonly value: string }[] {
  if (step.kind === 'promise') return step.votes;
  if (step.kind === 'accept' || step.kind === 'accepted') return [step.vote];
  if (step.kind === 'wait')
    return step.until.flatMap((output) => (output.kind === 'accept' ? output.vote : []));
  return step.kind === 'propose' ? [step] : [];
}

export const highestSlotOf = (steps: TestCase): number =>
  Math.max(
    ...steps.map((step) => (step.kind === 'promise' ? (step.floor ?? 1) : 1)),
    ...steps.flatMap(votesOf).map(({ slot = 1 }) => slot),
  );

const hasValue = (steps: TestCase, values: readonly string[]): boolean =>
  steps.flatMap(votesOf).some(({ value }) => values.includes(value));

function isApplicable({ subject, isRegister }: CaseFilter, steps: TestCase): boolean {
  const takesAnyString = subject.valueKind !== 'word' && !isRegister;
  return (
    (subject.restartMode !== 'none' || !hasRestart(steps)) &&
    2 * reachOf(steps) < subject.ballots.maxCounter &&
    (takesAnyString || !hasValue(steps, Object.values(AWKWARD_VALUES)))
  );
}

/** Returns at most `count` items, evenly spread over the list. */
const spreadSample = <T>(items: readonly T[], count: number): T[] =>
  range(0, Math.min(count, items.length) - 1).map(
    (index) => items[Math.floor(index * Math.max(1, items.length / count))]!,
  );

const sampleOfEachGroup = (cases: readonly LeaderCase[], count: number): LeaderCase[] =>
  [...Map.groupBy(cases, ({ group }) => group).values()].flatMap((group) =>
    spreadSample(group, count),
  );

/**
 * Returns the variant in which late refusals name the leader's own current ballot. The vectors lack
 * it, because their specification lets an adapter turn such a refusal into an empty promise.
 */
function refusedForOwnBallot(testCase: LeaderCase): LeaderCase[] {
  if (!testCase.steps.some((step) => 'gapFrom' in step)) return [];
  const steps = testCase.steps.map((step) => ('gapFrom' in step ? { ...step, gap: 0 } : step));
  return [{ ...testCase, steps }];
}

function generatedCases(filter: CaseFilter, acceptors: number): LeaderCase[] {
  const { caps, valueKind } = filter.subject;
  const cases = groupsFor(filter, acceptors)
    .filter(({ unless }) => !(caps.matchedReplies && unless?.includes('matched-replies')))
    .flatMap(({ id, cases }) =>
      cases.map((steps) => ({ group: id.replace(/-unmatched$/, ''), acceptors, steps })),
    )
    .filter(({ steps }) => isApplicable(filter, steps));
  const nullCases = cases
    .filter(({ steps }) => valueKind === 'json' && hasValue(steps, [AWKWARD_VALUES.EMPTY]))
    .map((testCase): LeaderCase => ({ ...testCase, hasNullForEmpty: true }));
  return [
    ...cases,
    ...nullCases,
    ...cases.flatMap(refusedForOwnBallot),
    ...(caps.colocated ? reportUseCases(acceptors) : []),
  ];
}

/** A second acceptor that trims comes late: a counterexample may need its vote in a trimmed slot. */
function complexityOf(steps: TestCase): number {
  const trims = steps.filter((step) => step.kind === 'promise' && step.floor !== undefined);
  return steps.length * Math.max(1, trims.length) + highestSlotOf(steps) + reachOf(steps);
}

/** Returns the cases to play, shortest first, so that the first counterexample is a short one. */
export function selectCases(filter: CaseFilter, acceptors: number): LeaderCase[] {
  const { profile, caps, restartMode } = filter.subject;
  let cases = [
    ...generatedCases(filter, acceptors),
    ...(profile.hasFastBallots ? fastCases(acceptors) : []),
  ];
  // The cases of a colocated node depend on which acceptor is its own.
  if (acceptors === 3 && caps.colocated !== true) {
    const ordinaryCases = cases.filter(({ steps }) => reachOf(steps) < MIN_SLOW_BALLOT);
    for (const { steps } of spreadSample(ordinaryCases, FIRST_LEADER_CASES))
      cases.push({ group: 'lowest-ballot', acceptors, steps, leader: 0 });
  }
  if (restartMode === 'kill') {
    const restartCases = cases.filter(({ steps }) => acceptors === 3 && hasRestart(steps));
    cases = [
      ...cases.filter(({ steps }) => !hasRestart(steps)),
      ...sampleOfEachGroup(restartCases, RESTARTS_PER_GROUP),
    ];
  }
  const sizeOf = memoizeByKey(({ steps }: LeaderCase) => complexityOf(steps));
  return (filter.isQuick ? sampleOfEachGroup(cases, QUICK_CASES_PER_GROUP) : cases).sort(
    (a, b) => sizeOf(a) - sizeOf(b),
  );
}

/** Returns the steps in which these acceptors promise and vote in the leader's n-th ballot. */
export function plainBallot(acceptors: readonly number[], value: string, n = 1): Step[] {
  const ballot = n * LEADER_COUNT;
  const vote = { ballot, value };
  const request = { kind: 'propose', value } as const;
  return [
    request,
    { ...FIRST_BALLOT_WAIT, until: [{ kind: 'prepare', ballot }] },
    ...acceptors.map((acceptor): Step => ({ kind: 'promise', acceptor, ballot, votes: [] })),
    {
      ...FIRST_BALLOT_WAIT,
      until: [{ kind: 'accept', vote }],
      retry: [request, TIMEOUT],
      times: 1,
    },
    ...acceptors.map((acceptor): Step => ({ kind: 'accepted', acceptor, vote })),
  ];
}

/**
 * Returns the cases that show each `ReportUse` of a colocated node. The vectors lack them, because
 * either use is allowed, and a runner cannot combine what two cases show.
 */
function reportUseCases(acceptors: number): LeaderCase[] {
  const ballot = LEADER_COUNT;
  const opening: Step[] = [{ kind: 'propose', value: 'x' }, FIRST_BALLOT_WAIT];
  const votes = [{ ballot: 1, value: 'y' }];
  const promises = otherAcceptors(acceptors).map((acceptor): Step => ({
    kind: 'promise',
    acceptor,
    ballot,
    votes,
  }));
  const rivalPrepare = (distance: number): Step => ({ kind: 'prepare', ballot: ballot + distance });
  return [
    promises,
    [promises[0]!, rivalPrepare(1)],
    [rivalPrepare(1), promises[0]!, rivalPrepare(2)],
  ].map((steps) => ({ group: 'reported-votes', acceptors, steps: [...opening, ...steps] }));
}
