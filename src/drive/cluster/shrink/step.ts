/** The steps of a plan, from which an AdaptedRun makes the actions of a run. */

import type { Envelope, NodeAction } from '../../../schedule/schedule.js';
import { kindOf } from './message-format.js';

export type Fire = Extract<NodeAction, { do: 'fire' }>;
export type OnMessage = Extract<NodeAction, Envelope>;

/** An action whose identity stays the same in all shorter schedules. */
export interface Step {
  readonly id: number;
  readonly action: NodeAction;
  /** For an action on a message: the id of the step that sent or duplicated the message. */
  readonly origin?: number;
  /** For a timer: how often it fires, unless the node sends a message first. The default is once. */
  ticks?: number;
  /** If true, the step's first call to each peer goes unanswered until it times out. */
  readonly timesOut?: boolean;
  /** Set in an outline: the routes of the messages that follow from the step, and arrive unplanned. */
  readonly routine?: ReadonlySet<string>;
  /** Set in an outline if the step delivers a segment without new data. */
  readonly isUpkeep?: boolean;
  /** Set in an outline on a timer that fires until it serves its purpose. */
  wait?: Wait;
  /**
   * Set in an outline on an idle step. `silence` is time in which the node hears no heartbeat, and
   * which may matter unseen, as when its trust in a leader ends.
   */
  idleness?: 'routine' | 'silence';
}

export interface Wait {
  /** True if it lasts until the node reports or stores something, should no step use its messages. */
  readonly seeksEffect: boolean;
  /** The most ticks, unless the node stays silent. */
  readonly maxTicks: number;
  /** Takes the place of the step's `routine` at the earlier ticks. */
  readonly routine: ReadonlySet<string>;
  /** What keeps the node from timing out meanwhile. */
  readonly heartbeat?: Heartbeat | undefined;
}

export interface Heartbeat {
  /** The peer's timer. */
  readonly action: Fire;
  readonly routine: ReadonlySet<string>;
  /** The waiting node's ticks between two heartbeats. */
  readonly gap: number;
}

/** One action of a run. */
export interface PerformedStep extends Step {
  id: number;
  action: NodeAction;
  /** The id of the planned step that it belongs to. */
  readonly plannedId: number;
  /** The action's message. If that brings a write which TCP has sent again, this is the first copy. */
  readonly received?: SentMessage;
  hasSent?: boolean;
  /** Set if the node has reported an event or touched a file. */
  hasEffects?: boolean;
}

export interface SentMessage extends Envelope {
  readonly origin: number;
  /** The id of the planned step, which differs from `origin` if that was derived. */
  readonly plannedOrigin: number;
  /** True for a TCP segment that has no data of its own to bring. */
  isUpkeep?: boolean;
  /** True for such a segment that opens a connection. */
  isHandshake?: boolean;
}

/** The origin of the messages that nodes send when the cluster starts. */
export const START = -1;

export const linkOf = ({ from, to }: Envelope): string => `${from}>${to}`;

/** Messages on the same *route* can take each other's place. */
export const routeOf = (envelope: Envelope): string =>
  `${linkOf(envelope)} ${kindOf(envelope.message)}`;

export const pairOf = ({ from, to }: Envelope): string => [from, to].sort().join();

/** The connects between two nodes, with their answers, count as one route. */
export const dialingRouteOf = (envelope: Envelope): string => `${pairOf(envelope)} dialing`;

/** So does their other upkeep. */
export function routineRouteOf(message: SentMessage): string {
  if (message.isHandshake) return dialingRouteOf(message);
  return message.isUpkeep ? `${pairOf(message)} upkeep` : routeOf(message);
}

export const partiesOf = (route: string): string[] => route.split(' ', 1)[0]!.split(/[>,]/);

/** Returns undefined unless both of the route's nodes have a new name. */
export function renameRoute(route: string, names: ReadonlyMap<string, string>): string | undefined {
  const [from, to] = partiesOf(route).map((node) => names.get(node));
  if (from === undefined || to === undefined) return undefined;
  const envelope = { from, to, message: null };
  return route.replace(/^\S+/, (old) => (old.includes('>') ? linkOf(envelope) : pairOf(envelope)));
}

export const isOutline = (steps: readonly Step[]): boolean => steps[0]?.routine !== undefined;
