/**
 * The state space for testing a learner: the votes of a correct cluster reach it in any order,
 * duplicated, late or never.
 */

import { isFastIn } from '../../../model/quorum.js';
import type { Vote } from '../../../model/types.js';
import { plural } from '../../base/base.js';
import { memoizeByKey } from '../../base/memoize.js';
import { unequalValues } from '../acceptor/alternative-namings.js';
import type { ValueKind } from '../adapter/profiles.js';
import type { RoleStateSpace, PreparedMove } from './explore.js';
import { encodeAcceptorReply } from './leader/state.js';
import type { BallotNumbering } from './scenario/ballots.js';
import {
  type EnvironmentUpdate,
  type SimulatedEnvironment,
  createEnvironment,
  openRivalBallot,
  promisedBy,
  quorumsToTry,
  rivalBallots,
  emptyUpdate,
  voteFor,
} from './scenario/environment.js';
import { type AcceptorReply, type Scenario, inputsKeyOf, cachedJson } from './scenario/scenario.js';
import type { RoleInput } from './scenario/subject.js';
import { acceptorId } from './scenario/trace.js';
import { type ValueTable, X, Y } from './scenario/values.js';

export interface LearnerState {
  readonly environment: SimulatedEnvironment;
  readonly scenario: Scenario;
  readonly receivedReplies: readonly AcceptorReply[];
  readonly delayedReplies: readonly AcceptorReply[];
  readonly duplicateCount: number;
  readonly restartCount: number;
}

/**
 * One step of a learner scenario. With `open`, a leader opens a ballot and proposes, unseen by the
 * learner. A vote with `isDeliveredNow` false is delayed.
 */
export type LearnerMove =
  | { readonly kind: 'open'; readonly quorum: readonly number[] }
  | {
      readonly kind: 'vote';
      readonly acceptor: number;
      readonly rival: number;
      readonly isDeliveredNow: boolean;
    }
  | { readonly kind: 'again' | 'arrive'; readonly replyIndex: number }
  | { readonly kind: 'restart' };

type VoteMove = Extract<LearnerMove, { kind: 'vote' }>;

export interface LearnerSetting {
  readonly name: string;
  /** The moves that lead to the state in which the search begins. */
  readonly script?: readonly LearnerMove[];
  readonly acceptors: number;
  /** For Multi-Paxos: the number of slots with proposals. */
  readonly slots?: number;
  /** The maximum number of ballots with a proposal. */
  readonly ballotCount: number;
  /** True if the first ballot is fast, so that clients propose in it. */
  readonly hasFastFirstBallot?: boolean;
  /**
   * If set, all ballots belong to one leader and use this numbering, in which the second ballot's
   * number is well above the first's.
   */
  readonly spacedBallots?: BallotNumbering;
  /** The values to propose instead of the default letters. */
  readonly values?: ValueTable;
  readonly maxDelayedReplies: number;
  readonly maxDuplicates: number;
  readonly maxRestarts: number;
  readonly length: number;
}

const openBallot: LearnerMove = { kind: 'open', quorum: [0, 1] };
const deliverVote: VoteMove = { kind: 'vote', acceptor: 0, rival: 0, isDeliveredNow: true };
const redeliverVote: LearnerMove = { kind: 'again', replyIndex: 0 };
const restartLearner: LearnerMove = { kind: 'restart' };
/** The second leader does not hear of the first vote, so the same acceptor votes for another value. */
const TWO_VOTES: readonly LearnerMove[] = [
  openBallot,
  deliverVote,
  { kind: 'open', quorum: [1, 2] },
  { ...deliverVote, rival: 1 },
];

/** Distinct values that JavaScript's `String()` converts to the same text. */
const OBJECT_VALUES = [{ of: 'x' }, { of: 'y' }, { of: 'z' }] as const;

/** Builds the configuration of a learner test. By default it has three acceptors and no faults. */
const createSetting = (
  name: string,
  ballotCount: number,
  length: number,
  overrides: Partial<LearnerSetting> = {},
): LearnerSetting => ({
  name,
  acceptors: 3,
  ballotCount,
  maxDelayedReplies: 0,
  maxDuplicates: 0,
  maxRestarts: 0,
  length,
  ...overrides,
});

/**
 * Returns the configurations in which a learner is tested, omitting those that need features that
 * it lacks.
 */
export function learnerSettings(
  restartMode: 'crash' | 'kill' | 'none',
  ballots: BallotNumbering,
  values: ValueTable,
  valueKind: ValueKind,
): LearnerSetting[] {
  const spacedBallotSettings = (
    name: string,
    spacedBallots: BallotNumbering | null,
  ): LearnerSetting[] =>
    spacedBallots === null ? [] : [createSetting(name, 2, 2, { spacedBallots })];
  // Restarts that need a new process are slow, so restart only after the learner has received a
  // vote that it could forget.
  const restartAfterVote = createSetting('the learner restarts after a vote', 2, 2, {
    script: [openBallot, deliverVote, restartLearner],
    maxDuplicates: 1,
  });
  const [long, short, third] = unequalValues(valueKind);
  const restartAfterOverwrite = (length: string, first: string, second: string): LearnerSetting =>
    createSetting(`the learner restarts after a vote for a ${length} value`, 2, 2, {
      values: values.copyWithWireValues(first, second, third),
      script: [...TWO_VOTES, restartLearner],
    });
  const restarts = [
    restartAfterVote,
    restartAfterOverwrite('shorter', long, short),
    restartAfterOverwrite('longer', short, long),
  ];
  const objectValues = createSetting('3 acceptors, 2 ballots, values are objects', 2, 3, {
    values: values.copyWithWireValues(...OBJECT_VALUES),
  });
  return [
    createSetting('3 acceptors, 1 ballot', 1, 4, {
      maxDelayedReplies: 1,
      maxDuplicates: 2,
      maxRestarts: Number(restartMode === 'crash'),
    }),
    ...(restartMode === 'none' ? [] : restarts),
    createSetting('3 acceptors, 2 ballots', 2, 4, { maxDelayedReplies: 1, maxDuplicates: 1 }),
    ...spacedBallotSettings('3 acceptors, 2 ballots far apart', ballots.withLargeGap()),
    ...spacedBallotSettings('3 acceptors, ballots 1 and 10', ballots.withBallotsOneAndTen()),
    ...(valueKind === 'json' ? [objectValues] : []),
    createSetting('3 acceptors, 3 ballots', 3, 4),
    // This test catches a learner that counts a vote only when it arrives twice. The other tests
    // send too few duplicates to make such a learner decide wrongly.
    createSetting('3 acceptors, 3 ballots, votes arrive twice', 3, 2, {
      script: [openBallot, deliverVote, redeliverVote],
      maxDuplicates: 2,
    }),
    createSetting('4 acceptors', 1, 5, { acceptors: 4, maxDuplicates: 1 }),
    createSetting('5 acceptors', 1, 6, { acceptors: 5, maxDuplicates: 1 }),
  ];
}

/**
 * Returns the learner test configurations for Fast Paxos. Each given configuration is copied with a
 * fast first ballot. Configurations with only one ballot are also kept in their classic form.
 */
export const fastSettings = (settings: readonly LearnerSetting[]): LearnerSetting[] => [
  // A fast ballot doubles the number of possible next votes, so limit the number of inputs
  // explored.
  ...settings.map((setting): LearnerSetting => ({
    ...setting,
    name: `fast ballot: ${setting.name}`,
    hasFastFirstBallot: true,
    length: Math.min(setting.length, 5),
  })),
  ...settings.filter(({ ballotCount }) => ballotCount === 1),
];

/** Multi-Paxos settings, with votes in two slots. */
export const slotSettings: readonly LearnerSetting[] = [1, 2].map(
  (ballotCount): LearnerSetting => ({
    name: `2 slots, ${plural(ballotCount, 'ballot')}`,
    slots: 2,
    acceptors: 3,
    ballotCount,
    maxDelayedReplies: 0,
    maxDuplicates: 1,
    maxRestarts: 0,
    length: 5 - ballotCount,
  }),
);

export const initialLearnerState = ({
  acceptors,
  hasFastFirstBallot = false,
  slots,
}: LearnerSetting): LearnerState => ({
  environment: createEnvironment(acceptors, { isFast: hasFastFirstBallot, slots }),
  scenario: [],
  receivedReplies: [],
  delayedReplies: [],
  duplicateCount: 0,
  restartCount: 0,
});

const LEADER_IDS = ['p0', 'p1', 'p2'] as const;

export function learnerStateSpace(
  setting: LearnerSetting,
  defaultBallots: BallotNumbering,
  defaultValues: ValueTable,
): RoleStateSpace<LearnerState, LearnerMove> {
  const { spacedBallots: ballots = defaultBallots, values = defaultValues } = setting;
  const environments = new EnvironmentCache(setting, ballots, values);
  return {
    config: { role: 'learner', node: 'l1', acceptors: setting.acceptors, ballots, values },
    moves: (state) => learnerMoves(setting, state),
    prepare: (state, move) => prepareLearnerMove(state, move, environments),
    applyOutcome: ({ state, input }, outcome) =>
      input === null
        ? state
        : {
            ...state,
            scenario: [
              ...state.scenario,
              { kind: 'input', input, receivedReplies: state.receivedReplies, outcome },
            ],
          },
    scenarioOf: ({ scenario }) => scenario,
    environmentOf: ({ environment }) => environment,
    key: ({ scenario, environment, delayedReplies, duplicateCount }) =>
      `${inputsKeyOf(scenario)} ` +
      `${environments.clusterIdOf(cachedJson(environment.cluster))} ` +
      `${delayedReplies.map(cachedJson).join()} ${duplicateCount}`,
  };
}

function learnerMoves(
  setting: LearnerSetting,
  { environment, receivedReplies, delayedReplies, duplicateCount, restartCount }: LearnerState,
): LearnerMove[] {
  const acceptors = [...environment.cluster.acceptors.keys()];
  const replyKeys = duplicateCount < setting.maxDuplicates ? receivedReplies.map(cachedJson) : [];
  const [firstUntouchedAcceptor] = acceptors.filter(
    (acceptor) => promisedBy(environment, acceptor) === 0,
  );
  const votes = environment.rivalProposals.flatMap((proposal, rival) =>
    isSymmetricFastVote(environment, proposal)
      ? []
      : acceptors
          .filter(
            (acceptor) =>
              promisedBy(environment, acceptor) > 0 || acceptor === firstUntouchedAcceptor,
          )
          .map((acceptor): VoteMove => ({ kind: 'vote', acceptor, rival, isDeliveredNow: true })),
  );
  return [
    ...votes,
    ...(delayedReplies.length < setting.maxDelayedReplies
      ? votes.map((vote): VoteMove => ({ ...vote, isDeliveredNow: false }))
      : []),
    ...(rivalBallots(environment).length < setting.ballotCount
      ? quorumsToTry(environment).map((quorum) => ({ kind: 'open', quorum }) as const)
      : []),
    ...delayedReplies.map((__, replyIndex): LearnerMove => ({ kind: 'arrive', replyIndex })),
    ...[...replyKeys.keys()]
      .filter((index) => replyKeys.indexOf(replyKeys[index]!) === index)
      .map((replyIndex): LearnerMove => ({ kind: 'again', replyIndex })),
    ...(restartCount < setting.maxRestarts ? [{ kind: 'restart' } as const] : []),
  ];
}

/**
 * Returns true if this would be the first vote in a fast ballot and it is for value y. The search
 * skips that vote because it is symmetric to a first vote for x.
 */
const isSymmetricFastVote = (
  { protocol, cluster }: SimulatedEnvironment,
  { ballot, value }: Vote,
): boolean =>
  value === Y &&
  isFastIn(protocol.quorums, ballot) &&
  !cluster.acceptors.some(({ history }) => history.votes.some((vote) => vote.ballot === ballot));

/**
 * The result of one step of the simulated cluster: its new state, the transitions that it took and
 * the vote message for the learner, if any.
 */
interface ClusterMoveResult {
  readonly environment: SimulatedEnvironment;
  readonly steps: Scenario;
  readonly reply?: AcceptorReply;
}

type ClusterMove = Extract<LearnerMove, { kind: 'open' | 'vote' }>;

/**
 * Caches the results of the simulated cluster's steps. The cluster has few distinct states, because
 * it does not depend on the learner's answers or on the order in which the learner receives votes.
 */
class EnvironmentCache {
  private readonly environmentsByKey = new Map<string, SimulatedEnvironment>();
  private readonly moveResultsOf = memoizeByKey(
    (_: SimulatedEnvironment) => new Map<string, ClusterMoveResult | null>(),
  );
  private clusterCount = 0;
  /** Maps a serialized cluster to a small number, to keep state keys short. */
  readonly clusterIdOf = memoizeByKey((_: string) => this.clusterCount++);
  private readonly inputsByReply = new Map<AcceptorReply, RoleInput>();

  constructor(
    private readonly setting: LearnerSetting,
    private readonly ballots: BallotNumbering,
    private readonly values: ValueTable,
  ) {}

  /** Applies a cluster move. Returns null if it is not enabled. */
  applyMove(environment: SimulatedEnvironment, move: ClusterMove): ClusterMoveResult | null {
    const moveResults = this.moveResultsOf(environment);
    const key =
      move.kind === 'open' ? `open ${move.quorum.join()}` : `${move.acceptor} ${move.rival}`;
    if (!moveResults.has(key))
      moveResults.set(
        key,
        move.kind === 'open'
          ? this.applyOpenBallot(environment, move.quorum)
          : this.applyVote(environment, move.acceptor, environment.rivalProposals[move.rival]),
      );
    return moveResults.get(key) ?? null;
  }

  inputOf(reply: AcceptorReply): RoleInput {
    return this.inputsByReply.get(reply)!;
  }

  private applyOpenBallot(
    environment: SimulatedEnvironment,
    quorum: readonly number[],
  ): ClusterMoveResult | null {
    const {
      ballots,
      setting: { spacedBallots, hasFastFirstBallot = false },
    } = this;
    const openedCount = rivalBallots(environment).length;
    const leader =
      spacedBallots !== undefined ? LEADER_IDS[0] : LEADER_IDS[openedCount % LEADER_IDS.length]!;
    const update = openRivalBallot(
      emptyUpdate(environment),
      ballots,
      {
        leader,
        value: openedCount % 2 === 0 ? X : Y,
        minBallot: ballots.firstRivalRank,
        opensFastBallot: hasFastFirstBallot && openedCount === 0,
      },
      quorum,
    );
    return update && this.toMoveResult(update);
  }

  private applyVote(
    environment: SimulatedEnvironment,
    acceptor: number,
    proposal: Vote | undefined,
  ): ClusterMoveResult | null {
    const update =
      proposal === undefined ? null : voteFor(emptyUpdate(environment), acceptor, proposal);
    const replies = update?.steps.at(-1)?.replies ?? [];
    if (update === null || replies[0]?.kind !== 'accepted') return null;
    const reply: AcceptorReply = { from: acceptor, replies, priorPromisedBallot: 0 };
    this.inputsByReply.set(reply, {
      kind: 'deliver',
      from: acceptorId(acceptor),
      message: encodeAcceptorReply(
        { ballots: this.ballots, values: this.values },
        update.environment,
        reply,
      ),
    });
    return { ...this.toMoveResult(update), reply };
  }

  private toMoveResult({ environment, steps }: EnvironmentUpdate): ClusterMoveResult {
    const key = cachedJson(environment.cluster) + cachedJson(environment.rivalProposals);
    if (!this.environmentsByKey.has(key)) this.environmentsByKey.set(key, environment);
    return {
      environment: this.environmentsByKey.get(key)!,
      steps: steps.map((transition) => ({ kind: 'step', transition })),
    };
  }
}

function prepareLearnerMove(
  state: LearnerState,
  move: LearnerMove,
  environments: EnvironmentCache,
): PreparedMove<LearnerState> | null {
  const deliverVote = (
    baseState: LearnerState,
    reply: AcceptorReply,
  ): PreparedMove<LearnerState> => ({
    state: { ...baseState, receivedReplies: [...baseState.receivedReplies, reply] },
    input: environments.inputOf(reply),
  });
  switch (move.kind) {
    case 'open':
    case 'vote': {
      const moveResult = environments.applyMove(state.environment, move);
      if (moveResult === null) return null;
      const { environment, steps, reply } = moveResult;
      const nextState = { ...state, environment, scenario: state.scenario.concat(steps) };
      if (move.kind === 'open') return { state: nextState, input: null };
      return move.isDeliveredNow
        ? deliverVote(nextState, reply!)
        : {
            state: { ...nextState, delayedReplies: [...nextState.delayedReplies, reply!] },
            input: null,
          };
    }
    case 'again': {
      const reply = state.receivedReplies[move.replyIndex];
      return reply === undefined
        ? null
        : deliverVote({ ...state, duplicateCount: state.duplicateCount + 1 }, reply);
    }
    case 'arrive': {
      const reply = state.delayedReplies[move.replyIndex];
      return reply === undefined
        ? null
        : deliverVote(
            {
              ...state,
              delayedReplies: state.delayedReplies.filter((otherReply) => otherReply !== reply),
            },
            reply,
          );
    }
    case 'restart':
      return {
        state: { ...state, restartCount: state.restartCount + 1 },
        input: { kind: 'restart' },
      };
  }
}
