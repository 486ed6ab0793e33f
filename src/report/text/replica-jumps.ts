/** Qualifies the headline of a pass in which state machines jumped. */

const SUFFIXES = {
  'unlogged-snapshot':
    '; replicas skipped commands, which is checked only if snapshot is listed under "complete"',
  'older-snapshot': '; a replica installed an older snapshot than its state',
};

export const describeJumps = (kinds: readonly string[] = []): string =>
  Object.entries(SUFFIXES)
    .map(([kind, suffix]) => (kinds.includes(kind) ? suffix : ''))
    .join('');
