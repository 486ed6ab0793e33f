/**
 * A Node program and its adapter have separate pools of HTTP connections to their own node, and a
 * schedule says so if both call that node. Those of 0.10.0 say nothing, and shared one pool.
 * Their program's calls on the adapter's connection are no steps, and must not become messages.
 */

import type { HelloAnswer } from '../trace/wire/wire.js';
import type { Schedule } from './schedule.js';

/** The setting's name and values. */
export const POOLS = {
  name: 'HTTP connections of adapter and program',
  separate: 'separate',
  shared: 'shared',
} as const;

export function withSavedPools(
  schedule: Schedule,
  { caps, implementation }: HelloAnswer,
): Schedule {
  if (caps?.sockets !== true || implementation.language !== 'JavaScript') return schedule;
  const { settings } = schedule;
  // Only later releases draw settings for such a program.
  if (settings?.seed !== undefined) return schedule;
  return { ...schedule, settings: { chosen: { [POOLS.name]: POOLS.shared, ...settings?.chosen } } };
}
