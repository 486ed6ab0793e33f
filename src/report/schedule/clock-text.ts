/** Formats the clocks of nodes that declare a bound on drift. */

import type { RecordedStep, RunClocks } from '../../schedule/schedule.js';

export const formatDrift = (drift: number): string => `${Number((100 * drift).toPrecision(12))}%`;

function formatRate(rate: number): string {
  const drift = formatDrift(Number(Math.abs(rate - 1).toPrecision(3)));
  return rate === 1 ? 'on time' : `${drift} ${rate < 1 ? 'slow' : 'fast'}`;
}

/** Returns one line, or none if the clocks are arbitrary. */
export function describeClocks(clocks: RunClocks | undefined): string[] {
  if (clocks?.nodes === undefined) return [];
  const rates = Object.entries(clocks.nodes).map(([id, { rate }]) => `${id} ${formatRate(rate)}`);
  return [`Clocks: ${rates.join(', ')} (declared drift: ${formatDrift(clocks.drift)})`];
}

/** Returns one line, or none if the run has no calm start. */
export const describeCalmStart = (calmMs = 0): string[] =>
  calmMs === 0 ? [] : [`Start: ${calmMs} ms without a fault or a request, for the nodes to join`];

/** Returns the simulated time of a step, which alone can be compared between nodes. */
export function timeOfStep(
  { node = '', clockMs }: RecordedStep,
  clocks: RunClocks | undefined,
): number | undefined {
  const clock = clocks?.nodes?.[node];
  return clock && clockMs !== undefined ? (clockMs - clock.offsetMs) / clock.rate : undefined;
}

/** A reading has no separators, so that it looks like the timestamps in messages. */
export function describeStepClock(step: RecordedStep, clocks: RunClocks | undefined): string[] {
  const timeMs = timeOfStep(step, clocks);
  return timeMs === undefined
    ? []
    : [`time ${Math.round(timeMs)} ms, ${step.node}'s clock ${step.clockMs}`];
}

export function describeClockAt(
  timeMs: number,
  node: string,
  clocks: RunClocks | undefined,
): string[] {
  const clock = clocks?.nodes?.[node];
  return clock === undefined
    ? []
    : [`${Math.round(clock.offsetMs + clock.rate * timeMs)} (${formatRate(clock.rate)})`];
}
