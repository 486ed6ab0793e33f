/** Driving a learner: votes of a correct cluster reach it in any order, again, late, or never. */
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

/** `open`: a leader opens a ballot and proposes, which a learner does not see. `tells`: the vote reaches it at once. */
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

export interface LearnerSetting {
  readonly name: string;
  readonly script?: readonly Cue<LearnerState, LearnerMove>[];
  readonly acceptors: number;
  /** Of a log: something is proposed in so many. */
  readonly slots?: number;
  /** Ballots in which something is proposed. */
  readonly opened: number;
  /** In the first of them clients do. */
  readonly letsClients?: boolean;
  /** The second of them is that of the same leader, and far above the first: so these are their names. */
  readonly apart?: Ballots;
  /** What is proposed, if it is no words. */
  readonly values?: Values;
  readonly late: number;
  readonly repeats: number;
  readonly restarts: number;
  readonly length: number;
}

const open = (): LearnerMove => ({ kind: 'open', quorum: [0, 1] });
const tell = (): LearnerMove => ({ kind: 'vote', acceptor: 0, rival: 0, tells: true });
const again = (): LearnerMove => ({ kind: 'again', letter: 0 });
const restartIt = (): LearnerMove => ({ kind: 'restart' });

/** As text they are all alike. */
const OBJECTS = [{ of: 'x' }, { of: 'y' }, { of: 'z' }] as const;

export const learnerSettings = (
  restart: 'crash' | 'kill' | 'none',
  ballots: Ballots,
  values: Values,
  take: ValueKind,
): LearnerSetting[] => {
  const [apart, alike] = [ballots.farApart(), ballots.oneAndTen()];
  const usual = { late: 0, repeats: 1, restarts: 0 };
  return [
    {
      name: '3 acceptors, 1 ballot',
      acceptors: 3,
      opened: 1,
      late: 1,
      repeats: 2,
      restarts: Number(restart === 'crash'),
      length: 4,
    },
    // A restart that is a new process is slow: so all of them are where there is something to forget.
    ...(restart === 'none'
      ? []
      : [
          {
            name: 'it restarts after a vote',
            script: [open, tell, restartIt],
            acceptors: 3,
            opened: 2,
            ...usual,
            length: 2,
          },
        ]),
    {
      name: '3 acceptors, 2 ballots',
      acceptors: 3,
      opened: 2,
      late: 1,
      repeats: 1,
      restarts: 0,
      length: 4,
    },
    ...(apart === null
      ? []
      : [
          {
            name: '3 acceptors, 2 ballots far apart',
            acceptors: 3,
            opened: 2,
            apart,
            ...usual,
            repeats: 0,
            length: 2,
          },
        ]),
    ...(alike === null
      ? []
      : [
          {
            name: '3 acceptors, ballots 1 and 10',
            acceptors: 3,
            opened: 2,
            apart: alike,
            ...usual,
            repeats: 0,
            length: 2,
          },
        ]),
    ...(take === 'json'
      ? [
          {
            name: '3 acceptors, 2 ballots, values are objects',
            acceptors: 3,
            opened: 2,
            values: values.called(...OBJECTS),
            ...usual,
            repeats: 0,
            length: 3,
          },
        ]
      : []),
    { name: '3 acceptors, 3 ballots', acceptors: 3, opened: 3, ...usual, repeats: 0, length: 4 },
    // Whoever believes only what came twice decides nothing false elsewhere, for too little comes there.
    {
      name: '3 acceptors, 3 ballots, votes come twice',
      script: [open, tell, again],
      acceptors: 3,
      opened: 3,
      ...usual,
      repeats: 2,
      length: 2,
    },
    { name: '4 acceptors', acceptors: 4, opened: 1, ...usual, length: 5 },
    { name: '5 acceptors', acceptors: 5, opened: 1, ...usual, length: 6 },
  ];
};

/** Where clients may propose: the same with a first ballot in which they do; and with none, where only one is opened. */
export const fastSettings = (settings: readonly LearnerSetting[]): LearnerSetting[] => [
  // There are twice as many votes that can come next.
  ...settings.map((setting): LearnerSetting => ({
    ...setting,
    name: `clients propose: ${setting.name}`,
    letsClients: true,
    length: Math.min(setting.length, 5),
  })),
  ...settings.filter(({ opened }) => opened === 1),
];

/** Of a log: votes in two slots. */
export const slotSettings: readonly LearnerSetting[] = [1, 2].map((opened) => ({
  name: `2 slots, ${plural(opened, 'ballot')}`,
  slots: 2,
  acceptors: 3,
  opened,
  late: 0,
  repeats: 1,
  restarts: 0,
  length: 5 - opened,
}));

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

const RIVALS = ['p0', 'p1', 'p2'] as const;

export function learnerGame(
  setting: LearnerSetting,
  usual: Ballots,
  words: Values,
): Game<LearnerState, LearnerMove> {
  const { apart: ballots = usual, values = words } = setting;
  const worlds = new Worlds(setting, ballots, values);
  return {
    cast: { role: 'learner', node: 'l1', acceptors: setting.acceptors, ballots, values },
    open: (state) => state,
    moves: (state) => movesOf(setting, state),
    prepare: (state, move) => prepare(state, move, worlds),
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
      `${inputsText(story)} ${worlds.numberOf(textOf(world.cluster))} ${late.map(textOf).join()} ${repeats}`,
  };
}

function movesOf(
  setting: LearnerSetting,
  { world, told, late, repeats, restarts }: LearnerState,
): LearnerMove[] {
  const acceptors = [...world.cluster.acceptors.keys()];
  const letters = repeats < setting.repeats ? told.map(textOf) : [];
  const [first] = acceptors.filter((acceptor) => promisedBy(world, acceptor) === 0);
  const votes = world.rivals.flatMap((proposal, rival) =>
    isSecondChoice(world, proposal)
      ? []
      : acceptors
          .filter((acceptor) => promisedBy(world, acceptor) > 0 || acceptor === first)
          .map((acceptor) => ({ kind: 'vote', acceptor, rival, tells: true }) as const),
  );
  return [
    ...votes,
    ...(late.length < setting.late ? votes.map((vote) => ({ ...vote, tells: false })) : []),
    ...(rivalBallots(world).length < setting.opened
      ? quorumsToTry(world).map((quorum) => ({ kind: 'open', quorum }) as const)
      : []),
    ...late.map((__, letter) => ({ kind: 'arrive', letter }) as const),
    ...[...letters.keys()]
      .filter((at) => letters.indexOf(letters[at]!) === at)
      .map((letter) => ({ kind: 'again', letter }) as const),
    ...(restarts < setting.restarts ? [{ kind: 'restart' } as const] : []),
  ];
}

/** Clients propose both values in the same ballot, where nobody has voted so far: they are alike. */
const isSecondChoice = ({ protocol, cluster }: World, { ballot, value }: Vote): boolean =>
  value === Y &&
  isFastIn(protocol.quorums, ballot) &&
  !cluster.acceptors.some(({ history }) => history.votes.some((vote) => vote.ballot === ballot));

/** What a move of the cluster comes to: the parts of the story that lead to the world, and the vote for the learner, if there is one. */
interface Happened {
  readonly world: World;
  readonly parts: Story;
  readonly letter?: Letter;
}

type ClusterMove = Extract<LearnerMove, { kind: 'open' | 'vote' }>;

/** The cluster is the same whatever the learner says, and in whatever order it hears of votes: there are few worlds, and each is worked out once. */
class Worlds {
  private readonly byText = new Map<string, World>();
  private readonly movesIn = once((_: World) => new Map<string, Happened | null>());
  private clusters = 0;
  /** Short for the text of a cluster. */
  readonly numberOf = once((_: string) => this.clusters++);
  private readonly inputs = new Map<Letter, RoleInput>();

  constructor(
    private readonly setting: LearnerSetting,
    private readonly ballots: Ballots,
    private readonly values: Values,
  ) {}

  /** Null if the move is not possible. */
  after(world: World, move: ClusterMove): Happened | null {
    const known = this.movesIn(world);
    const key =
      move.kind === 'open' ? `open ${move.quorum.join()}` : `${move.acceptor} ${move.rival}`;
    if (!known.has(key))
      known.set(
        key,
        move.kind === 'open'
          ? this.open(world, move.quorum)
          : this.vote(world, move.acceptor, world.rivals[move.rival]),
      );
    return known.get(key) ?? null;
  }

  inputOf(letter: Letter): RoleInput {
    return this.inputs.get(letter)!;
  }

  private open(world: World, quorum: readonly number[]): Happened | null {
    const {
      ballots,
      setting: { apart, letsClients = false },
    } = this;
    const count = rivalBallots(world).length;
    const leader = apart !== undefined ? RIVALS[0] : RIVALS[count % RIVALS.length]!;
    const moved = openRival(
      stay(world),
      ballots,
      {
        leader,
        value: count % 2 === 0 ? X : Y,
        from: ballots.first,
        letsClients: letsClients && count === 0,
      },
      quorum,
    );
    return moved && this.happened(moved);
  }

  private vote(world: World, acceptor: number, proposal: Vote | undefined): Happened | null {
    const moved = proposal === undefined ? null : voteFor(stay(world), acceptor, proposal);
    const replies = moved?.steps.at(-1)?.replies ?? [];
    if (moved === null || replies[0]?.kind !== 'accepted') return null;
    const letter: Letter = { from: acceptor, replies, promised: 0 };
    this.inputs.set(letter, {
      kind: 'deliver',
      from: acceptorId(acceptor),
      message: wire({ ballots: this.ballots, values: this.values }, moved.world, letter),
    });
    return { ...this.happened(moved), letter };
  }

  private happened({ world, steps }: Moved): Happened {
    const text = textOf(world.cluster) + textOf(world.rivals);
    if (!this.byText.has(text)) this.byText.set(text, world);
    return {
      world: this.byText.get(text)!,
      parts: steps.map((transition) => ({ kind: 'step', transition })),
    };
  }
}

function prepare(
  state: LearnerState,
  move: LearnerMove,
  worlds: Worlds,
): Prepared<LearnerState> | null {
  const tell = (from: LearnerState, letter: Letter): Prepared<LearnerState> => ({
    state: { ...from, told: [...from.told, letter] },
    input: worlds.inputOf(letter),
  });
  switch (move.kind) {
    case 'open':
    case 'vote': {
      const happened = worlds.after(state.world, move);
      if (happened === null) return null;
      const { world, parts, letter } = happened;
      const next = { ...state, world, story: state.story.concat(parts) };
      if (move.kind === 'open') return { state: next, input: null };
      return move.tells
        ? tell(next, letter!)
        : { state: { ...next, late: [...next.late, letter!] }, input: null };
    }
    case 'again': {
      const letter = state.told[move.letter];
      return letter === undefined ? null : tell({ ...state, repeats: state.repeats + 1 }, letter);
    }
    case 'arrive': {
      const letter = state.late[move.letter];
      return letter === undefined
        ? null
        : tell({ ...state, late: state.late.filter((other) => other !== letter) }, letter);
    }
    case 'restart':
      return { state: { ...state, restarts: state.restarts + 1 }, input: { kind: 'restart' } };
  }
}
