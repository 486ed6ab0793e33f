/**
 * The model delivers a request and its reply in one step. The picture divides that step: the
 * request travels, the acceptor changes and its reply travels, and then the leader knows.
 */

import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { TRAVEL_MS } from '../diagram/dimensions.js';
import type { RunAction } from '../run/run-action.js';

export type Phase = 'request' | 'reply' | 'done';

export interface Moment {
  readonly step: number;
  readonly phase: Phase;
  /** The number of steps that the acceptors, the table and the invariants show. */
  readonly acceptorStep: number;
  /** The number of steps whose replies have arrived. */
  readonly leaderStep: number;
}

export const momentOf = (step: number, phase: Phase = 'done'): Moment => ({
  step,
  phase,
  acceptorStep: phase === 'request' ? step - 1 : step,
  leaderStep: phase === 'done' ? step : step - 1,
});

export const isMotionReduced = (): boolean =>
  matchMedia('(prefers-reduced-motion: reduce)').matches;

/** Returns the phase of the current step, and whether it was reached by one step forwards. */
export function usePhase(cursor: number, action: RunAction | undefined): readonly [Phase, boolean] {
  const previousCursor = useRef(cursor);
  const arrival = useMemo(() => {
    const isMoving = cursor === previousCursor.current + 1 && !isMotionReduced();
    previousCursor.current = cursor;
    return {
      isMoving,
      travels: isMoving && (action?.kind === 'promise' || action?.kind === 'vote'),
    };
  }, [cursor]);
  const [reached, setReached] = useState<{ arrival: object; phase: Phase } | null>(null);
  useEffect(() => {
    const timers = (arrival.travels ? (['reply', 'done'] as const) : []).map((phase, index) =>
      setTimeout(() => setReached({ arrival, phase }), (index + 1) * TRAVEL_MS),
    );
    return () => timers.forEach((timer) => clearTimeout(timer));
  }, [arrival]);
  if (!arrival.travels) return ['done', arrival.isMoving];
  return [reached?.arrival === arrival ? reached.phase : 'request', true];
}
