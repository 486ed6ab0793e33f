/**
 * The impact of an acceptor falling below its promise after a restart. It is unknown: the
 * counterexample search assumes that acceptors keep their state, and this one may not.
 */
export const AMNESIA_IMPACT = {
  kind: 'unknown',
  reason:
    'the acceptor fell below its promise after a restart, so it may have ' +
    'lost more state; log "promised" in each restart event',
} as const;
