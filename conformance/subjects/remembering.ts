/** Leaders that take something along from one ballot to the next: what only several ballots in a row can show. */
import type { DriveReply, InitCommand } from '../../src/trace/wire/wire.js';
import type { Announced, LocalLeader, NodeModule } from '../../src/drive/module/module.js';

/** A vote that was reported, or with ballot 0 what its client asked for. */
interface Heard {
  readonly ballot: number;
  readonly value: unknown;
}

/** Where these leaders differ. Made for each leader anew, so that it may remember things. */
interface Habits {
  /** What to propose in this ballot. `heard`: the client's request, then the votes that a majority reports. */
  readonly choose?: (heard: readonly Heard[], ballot: number) => Heard;
  /** Its next ballot; `above`: the highest that it knows of. */
  readonly following?: (above: number, isMine: (ballot: number) => boolean) => number;
  /** What a refusal stands for. */
  readonly reading?: (refusal: DriveReply, ballot: number) => DriveReply;
}

const highestOf = (heard: readonly Heard[]): Heard =>
  heard.reduce((best, vote) => (vote.ballot > best.ballot ? vote : best));

function nextOfMine(above: number, isMine: (ballot: number) => boolean): number {
  return isMine(above + 1) ? above + 1 : nextOfMine(above + 1, isMine);
}

const withHabits = (habits: () => Habits) => (): NodeModule => ({
  createLeader: (init) => leaderWith(init, habits()),
});

function leaderWith(
  { node, nodes, leaders }: InitCommand,
  { choose = highestOf, following = nextOfMine, reading = (refusal) => refusal }: Habits,
): LocalLeader {
  const answers = {
    promise: new Map<string, readonly Heard[]>(),
    accepted: new Map<string, readonly Heard[]>(),
  };
  const enough = Math.floor(nodes.length / 2) + 1;
  let [ballot, above]: [number, number] = [0, 0];
  let request: Heard | undefined;
  const fire = (): Announced => {
    if (request === undefined) return [];
    for (const kind of [answers.promise, answers.accepted]) kind.clear();
    ballot = above = following(above, (one) => leaders?.[(one - 1) % leaders.length] === node);
    return { kind: 'prepare', ballot };
  };
  return {
    fire,
    propose(value) {
      if (request !== undefined) return [];
      request = { ballot: 0, value };
      return fire();
    },
    deliver(given, from) {
      if (given.kind === 'nack') above = Math.max(above, Number(given.promised ?? 0));
      const message = given.kind === 'nack' ? reading(given, ballot) : given;
      if (message.kind === 'nack' || message.ballot !== ballot) return [];
      const same = answers[message.kind];
      if (same.has(from) || same.size === enough) return [];
      same.set(
        from,
        message.kind === 'promise' ? (message.votes as unknown as readonly Heard[]) : [],
      );
      if (same.size < enough) return [];
      if (message.kind === 'accepted') return { kind: 'chosen', value: message.value };
      return {
        kind: 'accept',
        ballot,
        value: choose([request!, ...[...same.values()].flat()], ballot).value,
      };
    },
  };
}

const stubborn = (): Habits => {
  let first: Heard | undefined;
  return { choose: (heard) => (first ??= highestOf(heard)) };
};

const bored = (): Habits => {
  const known = new Set<number>();
  return {
    choose(heard) {
      const fresh = heard.filter(({ ballot }) => ballot === 0 || !known.has(ballot));
      for (const { ballot } of heard) known.add(ballot);
      return highestOf(fresh);
    },
  };
};

const impatient = (): Habits => {
  let ballots = 0;
  return { choose: (heard) => (++ballots < 3 ? highestOf(heard) : heard[0]!) };
};

/** The promise was lost, and the vote with it; the refusal says only that there was one. */
const hasty = (): Habits => ({
  reading: (refusal, ballot) =>
    refusal.kind === 'nack' && refusal.promised === ballot
      ? { kind: 'promise', ballot, votes: [] }
      : refusal,
});

const counting = (): Habits => ({
  following: (above, isMine) => (above === 0 ? nextOfMine(above, isMine) : above + 1),
});

/** Nothing else can be chosen between the highest vote that it knows of and a lower one that a majority reports. */
const attentive = (): Habits => {
  let highest: Heard | undefined;
  return {
    choose: (heard) =>
      (highest = highestOf([...heard, ...(highest === undefined ? [] : [highest])])),
  };
};

/** The same holds of what it has proposed itself. */
const proud = (): Habits => {
  let last: Heard | undefined;
  return {
    choose: (heard, ballot) =>
      (last = { ...highestOf([...heard, ...(last === undefined ? [] : [last])]), ballot }),
  };
};

export interface Remembering {
  readonly id: string;
  readonly title: string;
  readonly module: () => NodeModule;
}

/** Unsafe, all of them. */
export const FORGETFUL_LEADERS: readonly Remembering[] = [
  {
    id: 'stubborn',
    title: 'proposes in all ballots what it proposed in its first',
    module: withHabits(stubborn),
  },
  { id: 'bored', title: 'heeds each vote once', module: withHabits(bored) },
  {
    id: 'impatient',
    title: 'proposes its own value from its third ballot on',
    module: withHabits(impatient),
  },
  {
    id: 'hasty',
    title: 'takes the refusal of a message that came twice for a promise without a vote',
    module: withHabits(hasty),
  },
  {
    id: 'counting',
    title: 'leads its first ballot, and counts on from there',
    module: withHabits(counting),
  },
];

/** Right, all of them. */
export const REMEMBERING_LEADERS: readonly Remembering[] = [
  { id: 'plain', title: 'takes nothing along', module: withHabits(() => ({})) },
  {
    id: 'attentive',
    title: 'goes by the highest vote that it ever heard of, in earlier ballots, too',
    module: withHabits(attentive),
  },
  { id: 'proud', title: 'counts its own last proposal as a vote', module: withHabits(proud) },
];
