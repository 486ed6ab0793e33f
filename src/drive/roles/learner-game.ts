/**
 * The state space for testing a learner: the votes of a correct cluster reach it in any order,
 * duplicated, late or never.
 */
import { isFastIn } from '../../../model/quorum.js';
import type { Vote } from '../../../model/words.js';
import { plural } from '../../base/base.js';
import { once } from '../../base/once.js';
import type { ValueKind } from '../acceptor/acceptor.js';
import type { Ballots } from '../scenario/ballots.js';
import { acceptorId } from '../scenario/trace.js';
import type { Game, Prepared } from './explore.js';
import type { Cue } from './leader-game.js';
import { wire } from './leader-state.js';
import type { Letter, Story } from '../scenario/story.js';
import { inputsText, textOf } from '../scenario/story.js';
import type { RoleInput } from '../scenario/subject.js';
import type { Values } from '../scenario/values.js';
import { X, Y } from '../scenario/values.js';
import type { Moved, World } from '../scenario/world.js';
import {
  newWorld,
  openRival,
  promisedBy,
  quorumsToTry,
  rivalBallots,
  stay,
  voteFor,
} from '../scenario/world.js';

export interface LearnerState {
  readonly world: World;
  readonly story: Story;
  readonly told: readonly Letter[];
  readonly late: readonly Letter[];
  readonly repeats: number;
  readonly restarts: number;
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
      readonly tells: boolean;
    }
  | { readonly kind: 'again' | 'arrive'; readonly letter: number }
  | { readonly kind: 'restart' };

type VoteMove = Extract<LearnerMove, { kind: 'vote' }>;

export interface LearnerSetting {
  readonly name: string;
  readonly script?: readonly Cue<LearnerState, LearnerMove>[];
  readonly acceptors: number;
  /** For Multi-Paxos: the number of slots with proposals. */
  readonly slots?: number;
  /** The maximum number of ballots with a proposal. */
  readonly opened: number;
  /** True if the first ballot is fast, so that clients propose in it. */
  readonly letsClients?: boolean;
  /**
   * If set, all ballots belong to one leader and use this numbering, which puts a gap after the
   * first.
   */
  readonly apart?: Ballots;
  /** The values to propose instead of the default letters. */
  readonly values?: Values;
  readonly late: number;
  readonly repeats: number;
  readonly restarts: number;
  readonly length: number;
}

const openBallot = (): LearnerMove => ({ kind: 'open', quorum: [0, 1] });
const deliverVote = (): LearnerMove => ({ kind: 'vote', acceptor: 0, rival: 0, tells: true });
const redeliverVote = (): LearnerMove => ({ kind: 'again', letter: 0 });
const restartLearner = (): LearnerMove => ({ kind: 'restart' });

/** Distinct values that JavaScript's `String()` converts to the same text. */
const OBJECT_VALUES = [{ of: 'x' }, { of: 'y' }, { of: 'z' }] as const;

/** Builds a setting with three acceptors and no faults, unless the overrides say otherwise. */
const createSetting = (
  name: string,
  opened: number,
  length: number,
  overrides: Partial<LearnerSetting> = {},
): LearnerSetting => ({
  name,
  acceptors: 3,
  opened,
  late: 0,
  repeats: 0,
  restarts: 0,
  length,
  ...overrides,
});

/** Returns the settings in which every learner is tested, as far as it supports them. */
export function learnerSettings(
  restartMode: 'crash' | 'kill' | 'none',
  ballots: Ballots,
  values: Values,
  valueKind: ValueKind,
): LearnerSetting[] {
  const withNumbering = (name: string, apart: Ballots | null): LearnerSetting[] =>
    apart === null ? [] : [createSetting(name, 2, 2, { apart })];
  // Restarts that need a new process are slow, so place them where there is a vote to forget.
  const restartAfterVote = createSetting('it restarts after a vote', 2, 2, {
    script: [openBallot, deliverVote, restartLearner],
    repeats: 1,
  });
  const objectValues = createSetting('3 acceptors, 2 ballots, values are objects', 2, 3, {
    values: values.called(...OBJECT_VALUES),
  });
  return [
    createSetting('3 acceptors, 1 ballot', 1, 4, {
      late: 1,
      repeats: 2,
      restarts: Number(restartMode === 'crash'),
    }),
    ...(restartMode === 'none' ? [] : [restartAfterVote]),
    createSetting('3 acceptors, 2 ballots', 2, 4, { late: 1, repeats: 1 }),
    ...withNumbering('3 acceptors, 2 ballots far apart', ballots.farApart()),
    ...withNumbering('3 acceptors, ballots 1 and 10', ballots.oneAndTen()),
    ...(valueKind === 'json' ? [objectValues] : []),
    createSetting('3 acceptors, 3 ballots', 3, 4),
    // A learner that counts only duplicated votes gets too few duplicates in the other settings to
    // decide wrongly.
    createSetting('3 acceptors, 3 ballots, votes come twice', 3, 2, {
      script: [openBallot, deliverVote, redeliverVote],
      repeats: 2,
    }),
    createSetting('4 acceptors', 1, 5, { acceptors: 4, repeats: 1 }),
    createSetting('5 acceptors', 1, 6, { acceptors: 5, repeats: 1 }),
  ];
}

/**
 * Returns the Fast Paxos settings: each setting with a fast first ballot, plus the one-ballot
 * settings unchanged.
 */
export const fastSettings = (settings: readonly LearnerSetting[]): LearnerSetting[] => [
  // A fast ballot doubles the number of possible next votes, so limit the length.
  ...settings.map((setting): LearnerSetting => ({
    ...setting,
    name: `clients propose: ${setting.name}`,
    letsClients: true,
    length: Math.min(setting.length, 5),
  })),
  ...settings.filter(({ opened }) => opened === 1),
];

/** Multi-Paxos settings, with votes in two slots. */
export const slotSettings: readonly LearnerSetting[] = [1, 2].map(
  (ballotCount): LearnerSetting => ({
    name: `2 slots, ${plural(ballotCount, 'ballot')}`,
    slots: 2,
    acceptors: 3,
    opened: ballotCount,
    late: 0,
    repeats: 1,
    restarts: 0,
    length: 5 - ballotCount,
  }),
);

export const newLearner = ({
  acceptors,
  letsClients = false,
  slots,
}: LearnerSetting): LearnerState => ({
  world: newWorld(acceptors, { isFast: letsClients, slots }),
  story: [],
  told: [],
  late: [],
  repeats: 0,
  restarts: 0,
});

const LEADER_IDS = ['p0', 'p1', 'p2'] as const;

export function learnerGame(
  setting: LearnerSetting,
  defaultBallots: Ballots,
  defaultValues: Values,
): Game<LearnerState, LearnerMove> {
  const { apart: ballots = defaultBallots, values = defaultValues } = setting;
  const environments = new EnvironmentCache(setting, ballots, values);
  return {
    cast: { role: 'learner', node: 'l1', acceptors: setting.acceptors, ballots, values },
    open: (state) => state,
    moves: (state) => learnerMoves(setting, state),
    prepare: (state, move) => prepareLearnerMove(state, move, environments),
    after: ({ state, input }, outcome) =>
      input === null
        ? state
        : {
            ...state,
            story: [...state.story, { kind: 'input', input, told: state.told, outcome }],
          },
    storyOf: ({ story }) => story,
    worldOf: ({ world }) => world,
    key: ({ story, world, late, repeats }) =>
      `${inputsText(story)} ${environments.numberOf(textOf(world.cluster))} ${late.map(textOf).join()} ${repeats}`,
  };
}

function learnerMoves(
  setting: LearnerSetting,
  { world, told, late, repeats, restarts }: LearnerState,
): LearnerMove[] {
  const acceptors = [...world.cluster.acceptors.keys()];
  const replyKeys = repeats < setting.repeats ? told.map(textOf) : [];
  const [firstUntouchedAcceptor] = acceptors.filter(
    (acceptor) => promisedBy(world, acceptor) === 0,
  );
  const votes = world.rivals.flatMap((proposal, rival) =>
    isSymmetricFastVote(world, proposal)
      ? []
      : acceptors
          .filter(
            (acceptor) => promisedBy(world, acceptor) > 0 || acceptor === firstUntouchedAcceptor,
          )
          .map((acceptor): VoteMove => ({ kind: 'vote', acceptor, rival, tells: true })),
  );
  return [
    ...votes,
    ...(late.length < setting.late
      ? votes.map((vote): VoteMove => ({ ...vote, tells: false }))
      : []),
    ...(rivalBallots(world).length < setting.opened
      ? quorumsToTry(world).map((quorum) => ({ kind: 'open', quorum }) as const)
      : []),
    ...late.map((__, letter): LearnerMove => ({ kind: 'arrive', letter })),
    ...[...replyKeys.keys()]
      .filter((index) => replyKeys.indexOf(replyKeys[index]!) === index)
      .map((letter): LearnerMove => ({ kind: 'again', letter })),
    ...(restarts < setting.restarts ? [{ kind: 'restart' } as const] : []),
  ];
}

/**
 * Returns true for a first vote for y in a fast ballot, which is skipped because it is symmetric to
 * one for x.
 */
const isSymmetricFastVote = ({ protocol, cluster }: World, { ballot, value }: Vote): boolean =>
  value === Y &&
  isFastIn(protocol.quorums, ballot) &&
  !cluster.acceptors.some(({ history }) => history.votes.some((vote) => vote.ballot === ballot));

/**
 * The result of a cluster move: the new environment, the scenario steps that led to it and any vote
 * message for the learner.
 */
interface ClusterMoveResult {
  readonly world: World;
  readonly parts: Story;
  readonly letter?: Letter;
}

type ClusterMove = Extract<LearnerMove, { kind: 'open' | 'vote' }>;

/**
 * Caches cluster moves. The cluster does not depend on the learner's answers or on delivery order,
 * so there are few distinct environments.
 */
class EnvironmentCache {
  private readonly byText = new Map<string, World>();
  private readonly movesIn = once((_: World) => new Map<string, ClusterMoveResult | null>());
  private clusters = 0;
  /** Maps a serialized cluster to a small number, to keep state keys short. */
  readonly numberOf = once((_: string) => this.clusters++);
  private readonly inputs = new Map<Letter, RoleInput>();

  constructor(
    private readonly setting: LearnerSetting,
    private readonly ballots: Ballots,
    private readonly values: Values,
  ) {}

  /** Applies a cluster move. Returns null if it is not enabled. */
  after(environment: World, move: ClusterMove): ClusterMoveResult | null {
    const moveResults = this.movesIn(environment);
    const key =
      move.kind === 'open' ? `open ${move.quorum.join()}` : `${move.acceptor} ${move.rival}`;
    if (!moveResults.has(key))
      moveResults.set(
        key,
        move.kind === 'open'
          ? this.open(environment, move.quorum)
          : this.vote(environment, move.acceptor, environment.rivals[move.rival]),
      );
    return moveResults.get(key) ?? null;
  }

  inputOf(reply: Letter): RoleInput {
    return this.inputs.get(reply)!;
  }

  private open(environment: World, quorum: readonly number[]): ClusterMoveResult | null {
    const {
      ballots,
      setting: { apart, letsClients = false },
    } = this;
    const openedCount = rivalBallots(environment).length;
    const leader =
      apart !== undefined ? LEADER_IDS[0] : LEADER_IDS[openedCount % LEADER_IDS.length]!;
    const update = openRival(
      stay(environment),
      ballots,
      {
        leader,
        value: openedCount % 2 === 0 ? X : Y,
        from: ballots.first,
        letsClients: letsClients && openedCount === 0,
      },
      quorum,
    );
    return update && this.happened(update);
  }

  private vote(
    environment: World,
    acceptor: number,
    proposal: Vote | undefined,
  ): ClusterMoveResult | null {
    const update = proposal === undefined ? null : voteFor(stay(environment), acceptor, proposal);
    const replies = update?.steps.at(-1)?.replies ?? [];
    if (update === null || replies[0]?.kind !== 'accepted') return null;
    const letter: Letter = { from: acceptor, replies, promised: 0 };
    this.inputs.set(letter, {
      kind: 'deliver',
      from: acceptorId(acceptor),
      message: wire({ ballots: this.ballots, values: this.values }, update.world, letter),
    });
    return { ...this.happened(update), letter };
  }

  private happened({ world: environment, steps }: Moved): ClusterMoveResult {
    const key = textOf(environment.cluster) + textOf(environment.rivals);
    if (!this.byText.has(key)) this.byText.set(key, environment);
    return {
      world: this.byText.get(key)!,
      parts: steps.map((transition) => ({ kind: 'step', transition })),
    };
  }
}

function prepareLearnerMove(
  state: LearnerState,
  move: LearnerMove,
  environments: EnvironmentCache,
): Prepared<LearnerState> | null {
  const deliverVote = (baseState: LearnerState, reply: Letter): Prepared<LearnerState> => ({
    state: { ...baseState, told: [...baseState.told, reply] },
    input: environments.inputOf(reply),
  });
  switch (move.kind) {
    case 'open':
    case 'vote': {
      const moveResult = environments.after(state.world, move);
      if (moveResult === null) return null;
      const { world, parts, letter: reply } = moveResult;
      const nextState = { ...state, world, story: state.story.concat(parts) };
      if (move.kind === 'open') return { state: nextState, input: null };
      return move.tells
        ? deliverVote(nextState, reply!)
        : { state: { ...nextState, late: [...nextState.late, reply!] }, input: null };
    }
    case 'again': {
      const reply = state.told[move.letter];
      return reply === undefined
        ? null
        : deliverVote({ ...state, repeats: state.repeats + 1 }, reply);
    }
    case 'arrive': {
      const reply = state.late[move.letter];
      return reply === undefined
        ? null
        : deliverVote({ ...state, late: state.late.filter((other) => other !== reply) }, reply);
    }
    case 'restart':
      return { state: { ...state, restarts: state.restarts + 1 }, input: { kind: 'restart' } };
  }
}
