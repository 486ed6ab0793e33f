/** Selects the generated cases (src/vectors/cases) that apply to a leader. */
import { range } from '../../../../model/util/lists.js';
import { memoizeByKey } from '../../../base/memoize.js';
import type { CaseGroup, Step, TestCase } from '../../../vectors/table/steps.js';
import { AWKWARD_VALUES, LEADER_COUNT } from '../../../vectors/table/steps.js';
import { FIRST_BALLOT_WAIT } from '../../../vectors/cases/leader/waits.js';
import { VECTOR_FILE_DEFINITIONS } from '../../../vectors/vectors.js';
import type { RoleSubject } from '../../scenario/subject.js';

export interface LeaderCase {
  /** The id of the case's group. */
  readonly group: string;
  readonly steps: TestCase;
  readonly acceptors: number;
  /** The index of the leader under test among the leaders. By default it is the last. */
  readonly leader?: number;
  /** True if acceptors promise a ballot again even if no step shows that they do. */
  readonly allowsRepeatedPromises?: boolean;
  /** For Fast Paxos: the rival's ballot in which clients propose. */
  readonly fastBallot?: number;
  /** The slot in which rivals also propose in the ballots that the leader never hears of. */
  readonly contestedSlot?: number;
  /** Set if `null` replaces the empty string. */
  readonly hasNullForEmpty?: true;
}

/** What decides which cases apply. */
export interface CaseFilter {
  readonly subject: RoleSubject;
  readonly hasSlots: boolean;
  readonly isRegister: boolean;
}

type FileDefinition = (typeof VECTOR_FILE_DEFINITIONS)[number];

const groupsOfFile = memoizeByKey((file: FileDefinition): readonly CaseGroup[] =>
  file.groups(file.shape),
);

function filesFor({ subject, hasSlots }: CaseFilter, acceptors: number): FileDefinition[] {
  const profile = hasSlots ? 'multi-' : '';
  const prefix = subject.caps.colocated ? `colocated/${profile}node-` : `${profile}leader-`;
  return VECTOR_FILE_DEFINITIONS.filter(
    ({ id, shape }) => id.startsWith(prefix) && shape.acceptors === acceptors,
  );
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
export const spreadSample = <T>(items: readonly T[], count: number): T[] =>
  range(0, Math.min(count, items.length) - 1).map(
    (index) => items[Math.floor(index * Math.max(1, items.length / count))]!,
  );

/** Returns the cases for a cluster of this size. */
export function generatedCases(filter: CaseFilter, acceptors: number): LeaderCase[] {
  const { caps, valueKind } = filter.subject;
  const cases = filesFor(filter, acceptors)
    .flatMap((file) => groupsOfFile(file))
    .filter(({ unless }) => !(caps.matchedReplies && unless?.includes('matched-replies')))
    .flatMap(({ id, cases }) =>
      cases.map((steps) => ({ group: id.replace(/-unmatched$/, ''), acceptors, steps })),
    )
    .filter(({ steps }) => isApplicable(filter, steps));
  const nullCases = cases
    .filter(({ steps }) => valueKind === 'json' && hasValue(steps, [AWKWARD_VALUES.EMPTY]))
    .map((testCase): LeaderCase => ({ ...testCase, hasNullForEmpty: true }));
  return [...cases, ...nullCases];
}

/** Returns the steps in which these acceptors promise and vote in the leader's n-th ballot. */
export function plainBallot(acceptors: readonly number[], value: string, n = 1): Step[] {
  const ballot = n * LEADER_COUNT;
  const vote = { ballot, value };
  return [
    { kind: 'propose', value },
    { ...FIRST_BALLOT_WAIT, until: [{ kind: 'prepare', ballot }] },
    ...acceptors.map((acceptor): Step => ({ kind: 'promise', acceptor, ballot, votes: [] })),
    { ...FIRST_BALLOT_WAIT, until: [{ kind: 'accept', vote }], times: 1 },
    ...acceptors.map((acceptor): Step => ({ kind: 'accepted', acceptor, vote })),
  ];
}
