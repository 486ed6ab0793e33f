/**
 * What is likely in a phase of a random run. A run has few phases, and in each little changes: who is slow, whose turn it is. Most
 * bugs need few changes at the right places, and not a lot of them (Burckhardt et al., A Randomized Scheduler with Probabilistic
 * Guarantees of Finding Bugs, 2010); and some kinds of trouble keep others from happening (Groce et al., Swarm Testing, 2012).
 * Nothing here knows what nodes do: messages are texts.
 */
import type { Arbitrary } from 'fast-check';
import type { Cluster, InFlight } from '../cluster/cluster.js';
import type { Lab } from '../cluster/lab.js';
import type { NodeAction } from '../cluster/schedule.js';

export type Step = Exclude<NodeAction, { do: 'quiet' }>;

/** How likely each kind of action is, a message that arrives being OFTEN; and which messages are slow. */
export interface Likelihoods extends Readonly<Record<Exclude<Step['do'], 'deliver'>, number>> {
  /** Which message comes next: the oldest, the youngest, any, or the one with the lowest rank, drawn by lot for each text, or for all that differ in numbers only. */
  readonly order: 'oldest' | 'newest' | 'any' | 'ranked' | 'sent' | 'alike';
  /** These messages wait while there is anything else to do: those to one node, from it, both, or of all other nodes to one another. */
  readonly held: 'none' | 'to' | 'from' | 'both' | 'others';
  /** Which node that is, counted from the one that was asked last when the phase began. */
  readonly whom: number;
  /** So many of SIXTEENTH waits, drawn by lot: what is sent at once to several nodes, for all of them; and each message. */
  readonly stalled: number;
  readonly straggling: number;
  /** Whether what a node sends to itself may have to wait, too. */
  readonly selfToo: boolean;
  /** How likely one that waits arrives while clients may ask or timers fire instead. */
  readonly release: number;
  readonly salt: number;
}

/** For each step: which kind, out of SCALE; and which one of that kind. */
export type Draw = readonly [kind: number, pick: number];

export interface Phase {
  readonly likely: Likelihoods;
  readonly steps: readonly Draw[];
}

const SCALE = 1000;
const PICKS = 10_000;
const OFTEN = 30;
const SOMETIMES = 8;
const SELDOM = 1;

/** Phases of a run. Small numbers do no harm, so that what is left when they are made smaller is what matters. */
export async function phases(nodes: number, actions: number): Promise<Arbitrary<Phase[]>> {
  const { default: fc } = await import('fast-check');
  const likely = fc.record({
    propose: fc.constantFrom(2, SOMETIMES, OFTEN),
    fire: fc.constantFrom(0, 0, 2, SOMETIMES),
    duplicate: fc.constantFrom(0, 2, 8),
    drop: fc.constantFrom(0, 0, 0, 3),
    crash: fc.constantFrom(0, 0, 0, 4),
    restart: fc.constantFrom(SOMETIMES, 2, OFTEN),
    partition: fc.constantFrom(0, 0, 0, 0, 2),
    heal: fc.constantFrom(SOMETIMES, 1),
    order: fc.constantFrom(
      'oldest' as const,
      'any' as const,
      'ranked' as const,
      'sent' as const,
      'alike' as const,
      'newest' as const,
    ),
    held: fc.constantFrom(
      'none' as const,
      'none' as const,
      'none' as const,
      'none' as const,
      'to' as const,
      'from' as const,
      'both' as const,
      'others' as const,
    ),
    whom: fc.nat(nodes - 1),
    stalled: fc.constantFrom(0, 4, 8),
    straggling: fc.constantFrom(0, 4, 8),
    selfToo: fc.boolean(),
    release: fc.constantFrom(SOMETIMES, SELDOM, OFTEN),
    salt: fc.nat(PICKS - 1),
  });
  const draw = fc.tuple(fc.nat(SCALE - 1), fc.nat(PICKS - 1));
  const steps = fc.oneof(
    ...[4, 2, 1].map((part) =>
      fc.array(draw, { maxLength: Math.ceil(actions / part), size: 'max' }),
    ),
  );
  // Most runs use all actions that they may; short ones are easier to read where they are wrong.
  const all = fc.array(draw, { minLength: actions, maxLength: actions });
  const rest = fc.record({ likely, steps: fc.oneof(all, all, all, steps) });
  return fc
    .tuple(
      fc.array(fc.record({ likely, steps }), { maxLength: MOST_PHASES - 1, size: 'max' }),
      rest,
    )
    .map(([some, last]) => [...some, last]);
}

const MOST_PHASES = 4;

const split = (nodes: readonly string[], mask: number): string[][] => [
  nodes.filter((_, index) => (mask >> index) % 2 === 1),
  nodes.filter((_, index) => (mask >> index) % 2 === 0),
];

const oneOf = <T>(list: readonly T[], pick: number): T => list[pick % list.length]!;

/** Where a run is: what is likely, which node clients ask first, and which one may be slow. */
export interface Course {
  readonly likely: Likelihoods;
  readonly turn: number;
  readonly node: string;
}

/** The phase begins. */
export const courseOf = (cluster: Cluster, likely: Likelihoods, turn: number): Course => ({
  likely,
  turn,
  node: oneOf(cluster.nodes, turn + cluster.proposals + cluster.nodes.length - 1 + likely.whom),
});

/** What can be done now, each kind with its weight; kinds that do no harm come first. */
function choices(
  cluster: Cluster,
  lab: Lab,
  course: Course,
): { readonly weight: number; readonly at: (pick: number) => Step }[] {
  const { inFlight, timers, nodes, down } = cluster;
  const { likely, turn } = course;
  const { proposals, crashes } = lab.options;
  const up = nodes.filter((node) => !down.has(node));
  const [prompt, slow] = arrivalsOf(cluster, course);
  const canPropose = up.length > 0 && cluster.proposals < proposals;
  const next = prompt.length > 0 ? OFTEN : slow.length === 0 ? 0 : likely.release;
  // Clients ask one node after the other, most often.
  const asked = (pick: number): string =>
    pick % 10 < 9 ? oneOf(up, turn + cluster.proposals) : oneOf(up, Math.floor(pick / 10));
  const envelope = ({ from, to, message }: InFlight) => ({ from, to, message });
  const all = [
    {
      weight: next,
      at: (pick: number): Step => ({
        do: 'deliver',
        ...envelope(nextOf(prompt, slow, likely, pick)),
      }),
    },
    {
      weight: canPropose
        ? cluster.proposals === 0 || prompt.length === 0
          ? OFTEN
          : likely.propose
        : 0,
      at: (pick: number): Step => ({
        do: 'propose',
        node: asked(pick),
        ...lab.nextRequest(cluster, Math.floor(pick / 100)),
      }),
    },
    {
      weight: timers.length > 0 ? (prompt.length + slow.length === 0 ? OFTEN : likely.fire) : 0,
      at: (pick: number): Step => ({
        do: 'fire',
        node: oneOf(timers, pick).node,
        timer: oneOf(timers, pick).timer,
      }),
    },
    {
      weight: down.size > 0 ? likely.restart : 0,
      at: (pick: number): Step => ({ do: 'restart', node: oneOf([...down], pick) }),
    },
    { weight: cluster.isDivided ? likely.heal : 0, at: (): Step => ({ do: 'heal' }) },
    {
      weight: inFlight.length > 0 && cluster.links.once !== true ? likely.duplicate : 0,
      at: (pick: number): Step => ({ do: 'duplicate', ...envelope(oneOf(inFlight, pick)) }),
    },
    {
      weight: inFlight.length > 0 ? likely.drop : 0,
      at: (pick: number): Step => ({ do: 'drop', ...envelope(oneOf(inFlight, pick)) }),
    },
    {
      weight:
        cluster.canCrash && up.length > 0 && cluster.crashes < crashes && lab.mayKill()
          ? likely.crash
          : 0,
      at: (pick: number): Step => ({ do: 'crash', node: oneOf(up, pick) }),
    },
    {
      weight: nodes.length > 1 && !cluster.isDivided ? likely.partition : 0,
      at: (pick: number): Step => ({
        do: 'partition',
        groups: split(nodes, 1 + (pick % (2 ** nodes.length - 2))),
      }),
    },
  ];
  return all.filter(({ weight }) => weight > 0);
}

/** The first one most often, but where any message is as good as another. */
function nextOf(
  prompt: readonly InFlight[],
  slow: readonly InFlight[],
  { order }: Likelihoods,
  pick: number,
): InFlight {
  const [isUsual, which] = [pick % 10 < 9, Math.floor(pick / 10)];
  if (prompt.length === 0) return oneOf(slow, which);
  return isUsual && order !== 'any' ? prompt[0]! : oneOf(prompt, which);
}

/** The messages that can arrive, the next one first: those that need not wait, and those that must. */
function arrivalsOf(cluster: Cluster, { likely, node }: Course): readonly [InFlight[], InFlight[]] {
  const arriving = inOrder(
    cluster.inFlight.filter((message) => cluster.canArrive(message)),
    likely,
  );
  const isHeld = ({ from, to, text }: InFlight): boolean => {
    const mayStall = from !== to || likely.selfToo;
    if (
      mayStall &&
      (rankOf(sentAs(text), likely.salt) % 16 < likely.stalled ||
        rankOf(text, likely.salt + 1) % 16 < likely.straggling)
    )
      return true;
    switch (likely.held) {
      case 'none':
        return false;
      case 'to':
        return to === node;
      case 'from':
        return from === node;
      case 'both':
        return (from === node) !== (to === node);
      case 'others':
        return from !== node && to !== node && from !== to;
    }
  };
  return [arriving.filter((message) => !isHeld(message)), arriving.filter(isHeld)];
}

function inOrder(messages: readonly InFlight[], { order, salt }: Likelihoods): readonly InFlight[] {
  switch (order) {
    case 'oldest':
    case 'any':
      return messages;
    case 'newest':
      return [...messages].reverse();
    case 'ranked':
    case 'sent':
    case 'alike': {
      const rank = ({ text, to }: InFlight): number =>
        rankOf(
          order === 'ranked'
            ? text
            : order === 'sent'
              ? sentAs(text)
              : `${to} ${text.replace(/\d+/g, '#')}`,
          salt,
        );
      return messages
        .map((message) => ({ message, rank: rank(message) }))
        .sort((one, other) => one.rank - other.rank)
        .map(({ message }) => message);
    }
  }
}

/** The same for all whom it is sent to. */
const sentAs = (text: string): string => text.replace(/>\S*/, '');

/** FNV-1a, from the salt on. */
function rankOf(text: string, salt: number): number {
  let hash = 2_166_136_261 ^ salt;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 16_777_619);
  return (hash ^ (hash >>> 15)) >>> 0;
}

/** The action that these numbers choose; null if there is nothing that can be done. */
export function chosen(
  cluster: Cluster,
  lab: Lab,
  course: Course,
  [kind, pick]: Draw,
): Step | null {
  const possible = choices(cluster, lab, course);
  const total = possible.reduce((sum, { weight }) => sum + weight, 0);
  let left = (kind / SCALE) * total;
  for (const { weight, at } of possible) {
    if (left < weight) return at(pick);
    left -= weight;
  }
  return null;
}
