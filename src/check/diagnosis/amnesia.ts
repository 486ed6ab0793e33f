/**
 * The safety impact reported when a restarted acceptor acts on a ballot lower than one it had
 * promised. The impact is unknown, because the counterexample search assumes that acceptors keep
 * their state, and this acceptor may have lost some.
 */
export const AMNESIA_IMPACT = {
  kind: 'unknown',
  reason:
    'the acceptor went below its promise after a restart, so it may have ' +
    'lost more state; log "promised" in each restart event',
} as const;
