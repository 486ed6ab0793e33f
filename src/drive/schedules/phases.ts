/**
 * Generates the phases of a random run. A run has few phases, each with fixed action weights and a
 * fixed set of slow messages. Most bugs need only a few scheduling changes at the right points
 * (Burckhardt et al., A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs, 2010),
 * and some kinds of fault suppress others (Groce et al., Swarm Testing, 2012). Messages are treated
 * as opaque text.
 */
import type { Arbitrary } from 'fast-check';
import type { DrivenCluster, InFlightMessage } from '../cluster/cluster.js';
import type { ClusterHarness } from '../cluster/harness.js';
import type { Envelope, NodeAction } from '../cluster/schedule.js';

export type SingleAction = Exclude<NodeAction, { do: 'quiet' }>;

/**
 * The parameters of one phase of a random run: the weight of each kind of action, and which
 * messages are slow. Deliveries normally have the weight `HIGH_WEIGHT`.
 */
export interface PhaseWeights extends Readonly<
  Record<Exclude<SingleAction['do'], 'deliver'>, number>
> {
  /**
   * The order in which messages are delivered: oldest first, newest first, uniformly random, or
   * sorted by a hash. With `ranked`, the hash covers the whole message. With `sent`, it ignores the
   * recipient. With `alike`, it ignores the numbers in the message.
   */
  readonly order: 'oldest' | 'newest' | 'any' | 'ranked' | 'sent' | 'alike';
  /**
   * Which messages are slow: those to the slow node, from it, in both directions, or between all
   * other nodes.
   */
  readonly slowLinks: 'none' | 'to' | 'from' | 'both' | 'others';
  /**
   * Selects the node whose messages are delayed in this part of the random run. It is given as an
   * offset from the node that last received a client request.
   */
  readonly slowNodeOffset: number;
  /**
   * The probability, in sixteenths, that a broadcast is slow for all recipients. `slowMessageRate`
   * is the corresponding probability for a single message.
   */
  readonly slowBroadcastRate: number;
  readonly slowMessageRate: number;
  /** True if the messages that a node sends to itself can also be randomly delayed. */
  readonly maySlowSelfMessages: boolean;
  /** The selection weight of a message delivery when only slow messages are deliverable. */
  readonly slowDeliveryWeight: number;
  readonly salt: number;
}

/**
 * The random numbers for one step: the first, below `KIND_RANGE`, selects the kind of action, and
 * the second selects among actions of that kind.
 */
export type RandomDraw = readonly [kind: number, randomPick: number];

export interface Phase {
  readonly weights: PhaseWeights;
  readonly steps: readonly RandomDraw[];
}

const KIND_RANGE = 1000;
const PICK_RANGE = 10_000;
const HIGH_WEIGHT = 30;
const MEDIUM_WEIGHT = 8;
const LOW_WEIGHT = 1;

/**
 * Returns a fast-check generator for the phases of a random run. Small random numbers select
 * fault-free actions, so shrinking leaves only the faults that are needed for the failure.
 */
export async function phasesArbitrary(nodes: number, actions: number): Promise<Arbitrary<Phase[]>> {
  const { default: fc } = await import('fast-check');
  const weights = fc.record({
    propose: fc.constantFrom(2, MEDIUM_WEIGHT, HIGH_WEIGHT),
    fire: fc.constantFrom(0, 0, 2, MEDIUM_WEIGHT),
    duplicate: fc.constantFrom(0, 2, 8),
    drop: fc.constantFrom(0, 0, 0, 3),
    crash: fc.constantFrom(0, 0, 0, 4),
    restart: fc.constantFrom(MEDIUM_WEIGHT, 2, HIGH_WEIGHT),
    partition: fc.constantFrom(0, 0, 0, 0, 2),
    heal: fc.constantFrom(MEDIUM_WEIGHT, 1),
    order: fc.constantFrom(
      'oldest' as const,
      'any' as const,
      'ranked' as const,
      'sent' as const,
      'alike' as const,
      'newest' as const,
    ),
    slowLinks: fc.constantFrom(
      'none' as const,
      'none' as const,
      'none' as const,
      'none' as const,
      'to' as const,
      'from' as const,
      'both' as const,
      'others' as const,
    ),
    slowNodeOffset: fc.nat(nodes - 1),
    slowBroadcastRate: fc.constantFrom(0, 4, 8),
    slowMessageRate: fc.constantFrom(0, 4, 8),
    maySlowSelfMessages: fc.boolean(),
    slowDeliveryWeight: fc.constantFrom(MEDIUM_WEIGHT, LOW_WEIGHT, HIGH_WEIGHT),
    salt: fc.nat(PICK_RANGE - 1),
  });
  const draw = fc.tuple(fc.nat(KIND_RANGE - 1), fc.nat(PICK_RANGE - 1));
  const steps = fc.oneof(
    ...[4, 2, 1].map((divisor) =>
      fc.array(draw, { maxLength: Math.ceil(actions / divisor), size: 'max' }),
    ),
  );
  // Most runs use the maximum number of actions. Some runs are shorter, because a short failing run
  // is easier to read.
  const fullLengthSteps = fc.array(draw, { minLength: actions, maxLength: actions });
  const finalPhase = fc.record({
    weights,
    steps: fc.oneof(fullLengthSteps, fullLengthSteps, fullLengthSteps, steps),
  });
  return fc
    .tuple(
      fc.array(fc.record({ weights, steps }), { maxLength: MAX_PHASES - 1, size: 'max' }),
      finalPhase,
    )
    .map(([earlierPhases, lastPhase]) => [...earlierPhases, lastPhase]);
}

const MAX_PHASES = 4;

const partitionByMask = (nodes: readonly string[], mask: number): string[][] => [
  nodes.filter((_, index) => (mask >> index) % 2 === 1),
  nodes.filter((_, index) => (mask >> index) % 2 === 0),
];

const pickFrom = <T>(list: readonly T[], randomPick: number): T => list[randomPick % list.length]!;

/**
 * The context of one phase of a random run: the action weights, the index of the node that gets the
 * first client request, and the id of the slow node.
 */
export interface PhaseContext {
  readonly weights: PhaseWeights;
  readonly firstRequestNode: number;
  readonly node: string;
}

/** Creates the context for a new phase of a random run, which includes choosing the slow node. */
export const startPhase = (
  cluster: DrivenCluster,
  weights: PhaseWeights,
  firstRequestNode: number,
): PhaseContext => ({
  weights,
  firstRequestNode,
  node: pickFrom(
    cluster.nodes,
    firstRequestNode + cluster.proposalCount + cluster.nodes.length - 1 + weights.slowNodeOffset,
  ),
});

/** One kind of action with its weight, which is 0 if no such action is possible now. */
interface WeightedChoice {
  readonly weight: number;
  /** Returns the action of this kind that the random number selects. */
  readonly actionFor: (randomPick: number) => SingleAction;
}

const envelopeOf = ({ from, to, message }: InFlightMessage): Envelope => ({ from, to, message });

/** Returns the choices that are not faults: deliveries, client requests and timers. */
function normalChoices(
  cluster: DrivenCluster,
  harness: ClusterHarness,
  context: PhaseContext,
): WeightedChoice[] {
  const { timers, nodes, crashedNodes } = cluster;
  const { weights, firstRequestNode } = context;
  const { proposals } = harness.options;
  const runningNodes = nodes.filter((node) => !crashedNodes.has(node));
  const [promptMessages, slowMessages] = splitDeliverable(cluster, context);
  const canPropose = runningNodes.length > 0 && cluster.proposalCount < proposals;
  const deliveryWeight =
    promptMessages.length > 0
      ? HIGH_WEIGHT
      : slowMessages.length === 0
        ? 0
        : weights.slowDeliveryWeight;
  // Nine times out of ten, client requests go to the nodes in turn.
  const requestTarget = (randomPick: number): string =>
    randomPick % 10 < 9
      ? pickFrom(runningNodes, firstRequestNode + cluster.proposalCount)
      : pickFrom(runningNodes, Math.floor(randomPick / 10));
  return [
    {
      weight: deliveryWeight,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'deliver',
        ...envelopeOf(pickMessage(promptMessages, slowMessages, weights, randomPick)),
      }),
    },
    {
      weight: canPropose
        ? cluster.proposalCount === 0 || promptMessages.length === 0
          ? HIGH_WEIGHT
          : weights.propose
        : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'propose',
        node: requestTarget(randomPick),
        ...harness.nextRequest(cluster, Math.floor(randomPick / 100)),
      }),
    },
    {
      weight:
        timers.length > 0
          ? promptMessages.length + slowMessages.length === 0
            ? HIGH_WEIGHT
            : weights.fire
          : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'fire',
        node: pickFrom(timers, randomPick).node,
        timer: pickFrom(timers, randomPick).timer,
      }),
    },
  ];
}

/** Returns the weighted actions that end a fault, followed by those that inject a fault. */
function faultChoices(
  cluster: DrivenCluster,
  harness: ClusterHarness,
  { weights }: PhaseContext,
): WeightedChoice[] {
  const { inFlightMessages, nodes, crashedNodes } = cluster;
  const { crashes } = harness.options;
  const runningNodes = nodes.filter((node) => !crashedNodes.has(node));
  return [
    {
      weight: crashedNodes.size > 0 ? weights.restart : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'restart',
        node: pickFrom([...crashedNodes], randomPick),
      }),
    },
    {
      weight: cluster.isPartitioned ? weights.heal : 0,
      actionFor: (): SingleAction => ({ do: 'heal' }),
    },
    {
      weight: inFlightMessages.length > 0 && cluster.links.once !== true ? weights.duplicate : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'duplicate',
        ...envelopeOf(pickFrom(inFlightMessages, randomPick)),
      }),
    },
    {
      weight: inFlightMessages.length > 0 ? weights.drop : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'drop',
        ...envelopeOf(pickFrom(inFlightMessages, randomPick)),
      }),
    },
    {
      weight:
        cluster.canCrash &&
        runningNodes.length > 0 &&
        cluster.crashCount < crashes &&
        harness.mayKill()
          ? weights.crash
          : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'crash',
        node: pickFrom(runningNodes, randomPick),
      }),
    },
    {
      weight: nodes.length > 1 && !cluster.isPartitioned ? weights.partition : 0,
      actionFor: (randomPick: number): SingleAction => ({
        do: 'partition',
        groups: partitionByMask(nodes, 1 + (randomPick % (2 ** nodes.length - 2))),
      }),
    },
  ];
}

/**
 * Picks the message to deliver. This is usually the first one in the configured delivery order, or
 * a random one if that order is `any`.
 */
function pickMessage(
  promptMessages: readonly InFlightMessage[],
  slowMessages: readonly InFlightMessage[],
  { order }: PhaseWeights,
  randomPick: number,
): InFlightMessage {
  const [takesFirstMessage, messagePick] = [randomPick % 10 < 9, Math.floor(randomPick / 10)];
  if (promptMessages.length === 0) return pickFrom(slowMessages, messagePick);
  return takesFirstMessage && order !== 'any'
    ? promptMessages[0]!
    : pickFrom(promptMessages, messagePick);
}

/**
 * Returns the deliverable messages in delivery order, split into normal messages and messages that
 * this phase of the run delays.
 */
function splitDeliverable(
  cluster: DrivenCluster,
  { weights, node }: PhaseContext,
): readonly [InFlightMessage[], InFlightMessage[]] {
  const deliverableMessages = sortForDelivery(
    cluster.inFlightMessages.filter((message) => cluster.canDeliver(message)),
    weights,
  );
  const isSlow = ({ from, to, key }: InFlightMessage): boolean => {
    const mayStall = from !== to || weights.maySlowSelfMessages;
    if (
      mayStall &&
      (saltedHash(removeRecipient(key), weights.salt) % 16 < weights.slowBroadcastRate ||
        saltedHash(key, weights.salt + 1) % 16 < weights.slowMessageRate)
    )
      return true;
    switch (weights.slowLinks) {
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
  return [
    deliverableMessages.filter((message) => !isSlow(message)),
    deliverableMessages.filter(isSlow),
  ];
}

function sortForDelivery(
  messages: readonly InFlightMessage[],
  { order, salt }: PhaseWeights,
): readonly InFlightMessage[] {
  switch (order) {
    case 'oldest':
    case 'any':
      return messages;
    case 'newest':
      return [...messages].reverse();
    case 'ranked':
    case 'sent':
    case 'alike': {
      const rank = ({ key, to }: InFlightMessage): number =>
        saltedHash(
          order === 'ranked'
            ? key
            : order === 'sent'
              ? removeRecipient(key)
              : `${to} ${key.replace(/\d+/g, '#')}`,
          salt,
        );
      return messages
        .map((message) => ({ message, rank: rank(message) }))
        .sort((a, b) => a.rank - b.rank)
        .map(({ message }) => message);
    }
  }
}

/**
 * Removes the recipient from a message key, so that all copies of a broadcast have the same key.
 */
const removeRecipient = (text: string): string => text.replace(/>\S*/, '');

/** Returns a salted FNV-1a hash of the text. */
function saltedHash(text: string, salt: number): number {
  let hash = 2_166_136_261 ^ salt;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 16_777_619);
  return (hash ^ (hash >>> 15)) >>> 0;
}

/** Returns the action that these random numbers select, or null if no action is possible. */
export function chooseAction(
  cluster: DrivenCluster,
  harness: ClusterHarness,
  context: PhaseContext,
  [kind, randomPick]: RandomDraw,
): SingleAction | null {
  // Harmless kinds of action come first in the list, so that shrinking the random numbers towards
  // zero removes faults.
  const choices = [
    ...normalChoices(cluster, harness, context),
    ...faultChoices(cluster, harness, context),
  ].filter(({ weight }) => weight > 0);
  const totalWeight = choices.reduce((sum, { weight }) => sum + weight, 0);
  let remainingWeight = (kind / KIND_RANGE) * totalWeight;
  for (const { weight, actionFor } of choices) {
    if (remainingWeight < weight) return actionFor(randomPick);
    remainingWeight -= weight;
  }
  return null;
}
