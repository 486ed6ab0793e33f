import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';

const live = (...args: readonly string[]) =>
  spawnSync(process.execPath, [bundled('src/cli/main.js'), 'live', ...args], {
    encoding: 'utf8',
    timeout: 60_000,
  });

describe('paxcheck live', () => {
  it('the reference: exit code 0, what holds and what need not (A=2)', () => {
    const { status, stdout } = live('-a', '2');
    expect(status).toBe(0);
    expect(stdout).toMatch(
      /holds +A decision stays possible[^]*holds +From every state[^]*these 12 steps come round for ever[^]*live: /,
    );
  });

  it('an acceptor that votes for nothing: exit code 1, one JSON object (A23, A=2)', () => {
    const { status, stdout } = live('-a', '2', '--mutant', 'A23', '--json');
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

  it('rules that are not for it: exit code 64, why, and what to do', () => {
    const { status, stderr } = live('--mutant', 'A8');
    expect(status).toBe(64);
    expect(stderr).toContain(
      'A8 cannot be asked this: its rules do more with ballots than compare them',
    );
    expect(stderr).toContain('paxcheck explore');
  });
});
