/**
 * What a suite leaves untested whatever the implementation does. These limits do not tell one pass
 * from another, so a pass lists them only with `--verbose`.
 */
export const FIXED_LIMITS = {
  otherSchedules: 'schedules beyond these bounds, and other cluster sizes',
  damagedDisks: 'torn writes and wiped disks',
  slowNetwork:
    'liveness on a slow or lossy network, or if a quorum needs a node that is recovering',
  races: 'races between concurrent messages',
  time: 'time-dependent behaviour, such as a promise that expires',
  anonymousMessages: 'messages without a sender',
  announcedDecisions: 'decisions announced by other nodes',
};

/** Replaces the fixed limits by one line that says where to find them. */
export function collapseFixedLimits(untested: readonly string[]): string[] {
  const own = untested.filter((text) => !Object.values(FIXED_LIMITS).includes(text));
  return own.length === untested.length
    ? own
    : [...own, 'what every test of this kind leaves out (--verbose lists it)'];
}
