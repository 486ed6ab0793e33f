/**
 * The impact of falling below a promise after a restart. The counterexample search assumes that an
 * acceptor remembers all that it said, and this one has shown that it may not.
 */
export const AMNESIA = {
  kind: 'unknown',
  reason:
    'the acceptor fell below its promise after a restart, so it may have lost more state; log "promised" in each restart event',
} as const;
