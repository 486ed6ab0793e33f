/**
 * What the timers of an implementation do, as probes/timer-probe.ts has seen it. A timer may fire at any moment,
 * so a wrong role wastes steps, but cannot cause a wrong verdict.
 */

import type { RunSetup } from '../../../schedule/schedule.js';
import type { DriveCaps } from '../../../trace/wire/wire.js';
import type { TimerKind } from './timer-kinds.js';
import { MAX_TICKS_PER_TIMEOUT } from './timers.js';

/** One timer can have several roles, as does a tick that drives everything. */
export interface TimerRole {
  /** It makes a node campaign, at once or through further timers. */
  readonly isTimeout?: boolean;
  /** That takes more than one firing. */
  readonly isCounted?: boolean;
  /** It makes an idle leader send. */
  readonly isHeartbeat?: boolean;
  /** It is set for the rest of a step's work, such as a sync or a batch. */
  readonly isDeferredWork?: boolean;
  /** It runs all the time, and picks up deferred work within so many milliseconds. */
  readonly polls?: { readonly withinMs: number; readonly onlyRequests: boolean };
  /** It runs all the time, and is neither a timeout nor a heartbeat. */
  readonly isHousekeeping?: boolean;
  /** A node that counts very many ticks gets this many in one step. */
  readonly ticksPerStep?: number;
  /** The steps in a row after which it is no longer expected to send anything. */
  readonly maxSilentSteps: number;
}

export interface TimerRoles {
  readonly kinds: readonly (TimerKind & TimerRole)[];
  /** The role of every other timer. */
  readonly unknown: TimerRole;
  /** The shapes of the messages with which a campaign begins. */
  readonly campaignShapes: readonly string[];
  /** The shapes of the messages that all nodes keep sending, whatever happens. */
  readonly chatterShapes: readonly string[];
  /** The most steps that one wait at a node takes. */
  readonly maxStepsPerWait: number;
  /** The least time that has led a cut-off node to campaign. */
  readonly shortestTimeoutMs?: number;
}

/** The shares of the shortest timeout that one action's ticks may cover. */
export const TICK_SPANS = {
  /** A fault can then still fall between two timeouts. */
  wait: 1 / 2,
  /** A leader may be early by so much and its follower ahead, and yet the heartbeat must come in time. */
  runAhead: 1 / 6,
};

interface Subject {
  readonly hosts: { readonly caps: DriveCaps };
  readonly traits: { readonly timers: TimerRoles };
}

/** Returns the setup in which ticks run ahead, if some timer is short enough to gain from that. */
export function runAheadFor({ hosts, traits }: Subject): Pick<RunSetup, 'runAheadMs'> {
  const { kinds, shortestTimeoutMs = 0 } = traits.timers;
  const runAheadMs = Math.floor(TICK_SPANS.runAhead * shortestTimeoutMs);
  const hasTicks = kinds.some(
    ({ minMs, isDeferredWork }) => !isDeferredWork && minMs > 0 && 2 * minMs <= runAheadMs,
  );
  return hasTicks && hosts.caps.ticks === true ? { runAheadMs } : {};
}

/** Without a probe, any timer may be the timeout or the heartbeat, and only the delays decide. */
export const UNWATCHED: TimerRoles = {
  kinds: [],
  unknown: { isTimeout: true, isHeartbeat: true, maxSilentSteps: Infinity },
  campaignShapes: [],
  chatterShapes: [],
  maxStepsPerWait: MAX_TICKS_PER_TIMEOUT,
};
