import { describe, expect, it } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';

const runLive = (...args: readonly string[]) =>
  runPaxcheck(['live', ...args], { timeoutMs: 60_000 });

describe('paxcheck live', () => {
  it('exits with 0 for the reference, showing the liveness guarantees and a livelock (A=2)', () => {
    const { status, stdout } = runLive('-a', '2');
    expect(status).toBe(0);
    expect(stdout).toMatch(
      /^LIVE [^]*Holds: +A decision is reachable[^]*Holds: +From every state[^]*Livelock: [^]*Steps\s+5\s+to\s+16\s+repeat/,
    );
  });

  it('exits with 1 and prints one JSON object for an acceptor that never votes (A23, A=2)', () => {
    const { status, stdout } = runLive('-a', '2', '--mutant', 'A23', '--json');
    expect(status).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      format: 'paxcheck-live',
      version: 1,
      verdict: 'stuck',
      possible: { holds: false, after: [] },
      alone: { holds: false, outcome: 'never' },
      needed: { first: null },
      endless: { leaders: 1 },
    });
  });

  it('exits with 64 and a hint for a mutant that the liveness checker does not support', () => {
    const { status, stderr } = runLive('--mutant', 'A8');
    expect(status).toBe(64);
    expect(stderr).toContain(
      'Cannot check the liveness of A8, because its rules depend on ballot numbers, not only on their order',
    );
    expect(stderr).toContain('paxcheck explore');
  });
});
