/** The defaults that the acceptor, leader and learner suites share. */
export const SEARCH_DEFAULTS = { seed: 1, maxStates: 2_000_000 } as const;
