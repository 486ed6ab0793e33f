/**
 * The run of overtaking.ts for a store. Its rounds cannot be counted, because a client may choose the
 * leader, and lookups or heartbeats may come between the phases. But a proposal is the broadcast that
 * carries the written value, so the script holds messages back by their contents, and waits for answers:
 *
 *     1. n5 proposes old1, which is held back
 *     2. n1 is elected without the witness n2, and has new2 chosen by n1, n2 and n3
 *     3. old1 reaches n2, and a read among n2, n4 and n5 returns it if n2 has given way
 *     4. a read at n1 returns new2
 */

import { dataOf } from '../../../../schedule/segment.js';
import { isStore } from '../../declarations/store.js';
import type { ClusterHarness } from '../../harness/harness.js';
import type { InFlightMessage } from '../../run/cluster.js';
import { shapeIn } from '../message-shape.js';
import type { NodeStep } from '../network.js';
import type { Stage } from './stage.js';
import { MAX_WAIT_MS, begin, complete, passTime } from './store-moves.js';

/** The run waits for timeouts three times, while five nodes exchange heartbeats. */
const LENGTH_FACTOR = 2;

/** The script needs peers that all vote and broadcast. */
export const canOvertakeWrite = ({ hosts: { hello }, traits }: ClusterHarness): boolean =>
  isStore(hello) && hello.nodeRoles === undefined && traits.pace?.callsOneByOne !== true;

/** Returns false if it sees no proposal, as when a store encodes its values. */
export async function overtakeWrite(stage: Stage): Promise<boolean> {
  const { network, waves, nodes } = stage;
  network.maxSteps *= LENGTH_FACTOR;
  const server = await complete(stage, 'read', nodes);
  const oldLeader = server && (await strandProposal(stage, server));
  if (oldLeader === undefined) return false;

  const others = stage.allBut(oldLeader);
  const decision = await decideWithWitness(stage, others);
  if (decision === undefined) return true;

  const challengers = [decision.witness, ...stage.allBut(...decision.voters)];
  waves.release(challengers);
  await complete(stage, 'read', challengers);
  // A retry of the old write would make the answers agree again.
  waves.withhold = ({ sent }) => sent.filter((message) => carries(message, 'old'));
  await complete(stage, 'read', others, [decision.server]);
  return true;
}

/** Begins a write, and holds its proposal back. Returns the node that has proposed it. */
async function strandProposal(stage: Stage, server: string): Promise<string | undefined> {
  let leader: string | undefined;
  stage.waves.withhold = (step) => {
    const proposal = findProposal(stage, step, 'old');
    if (proposal.length > 0) leader ??= step.node;
    return proposal;
  };
  const endOf = await begin(stage, { tag: 'old' }, server);
  await passTime(stage, stage.nodes, MAX_WAIT_MS, () => (leader ?? endOf()) !== undefined);
  stage.waves.withhold = undefined;
  return leader;
}

interface Decision {
  /** The node at which the write was made. */
  readonly server: string;
  readonly witness: string;
  /** A bare majority, with the witness. */
  readonly voters: readonly string[];
}

/** Completes a write in a group. Of its leader's broadcasts, the witness gets only the proposal. */
async function decideWithWitness(
  stage: Stage,
  group: readonly string[],
): Promise<Decision | undefined> {
  const { waves, layout, majority } = stage;
  const witnessOf = (leader: string): string => group.find((node) => node !== leader)!;
  let server = group[0]!;
  let decision: Decision | undefined;
  waves.withhold = (step) => {
    if (step.input === 'propose') server = step.node;
    const witness = decision?.witness ?? witnessOf(step.node);
    const proposal = decision === undefined ? findProposal(stage, step, 'new') : [];
    if (proposal.length > 0) {
      const voters = layout.groupOf([step.node, witness, server, ...group], majority);
      decision = { server, witness, voters };
    }
    return step.sent.filter(
      (message) =>
        // A client may retry the old write.
        carries(message, 'old') ||
        decision?.voters.includes(message.to) === false ||
        (message.to === witness &&
          !proposal.includes(message) &&
          goesToMajority(stage, step, message)),
    );
  };
  const hasCompleted = (await complete(stage, { tag: 'new' }, group)) !== undefined;
  waves.withhold = undefined;
  return hasCompleted ? decision : undefined;
}

const carries = (message: InFlightMessage, tag: string): boolean =>
  new RegExp(`${tag}\\d`).test(dataOf(message).toString('latin1'));

/** Returns the step's messages that carry a value with this tag, if they are a broadcast. */
function findProposal({ layout }: Stage, { node, sent }: NodeStep, tag: string): InFlightMessage[] {
  const carriers = sent.filter((message) => carries(message, tag));
  return layout.isBroadcast(node, carriers) ? carriers : [];
}

/** Fewer messages of one shape may be lookups or pings, without which no proposal would follow. */
function goesToMajority(
  { network, majority }: Stage,
  { sent }: NodeStep,
  { message }: InFlightMessage,
): boolean {
  const shape = shapeIn(network.cluster, message);
  const alike = sent.filter((other) => shapeIn(network.cluster, other.message) === shape);
  return new Set(alike.map(({ to }) => to)).size >= majority;
}
