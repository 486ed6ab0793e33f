// Property tests use a fixed seed, so that a commit cannot fail on an unrelated random case. Set
// PAXCHECK_SEED=random to try new cases, or PAXCHECK_SEED=N to reproduce a failure.
export const seed = process.env.PAXCHECK_SEED ?? '20261123';
