import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const folder = temporaryFolder();

const paxcheck = (...args: string[]) => runPaxcheck(args, { cwd: root, env: { NO_COLOR: '1' } });

describe('paxcheck prove', () => {
  test('exits with 1 for a mutant, showing the failed obligation and a state, and writes SMT-LIB files', () => {
    const { status, stdout } = paxcheck('prove', '--mutant', 'A7', '--smt2', folder);
    expect(status).toBe(1);
    expect(stdout.split('\n')[0]).toBe('FAILS  mutant A7: 1 of 112 proof obligations failed');
    expect(stdout).toContain(
      'Failed obligation "consecution: promise, reports no vote: NoVoteAboveReport"',
    );
    expect(stdout).toMatch(/a1 +stores (no )?promise/);
    expect(stdout).toContain('paxcheck explore --mutant A7 -a 1 -b 2');
    const files = readdirSync(folder);
    expect(files).toHaveLength(112);
    expect(readFileSync(join(folder, files.sort()[0]!), 'utf8')).toMatch(
      /^; A7: initiation: ProposalHasBallot\n; expected: unsat\n\(set-logic UF\)/,
    );
  });

  test('for a register, exits with 0 for the reference and 1 for a mutant, naming values by their origin', () => {
    const { status, stdout } = paxcheck('prove', '--protocol', 'register', '--json');
    expect([status, JSON.parse(stdout)]).toMatchObject([
      0,
      { verdict: 'proved', protocol: 'register', subject: 'reference' },
    ]);
    const mutant = paxcheck('prove', '-p', 'register', '-m', 'C4');
    expect([mutant.status, mutant.stdout]).toEqual([
      1,
      expect.stringContaining('FAILS  register, mutant C4: '),
    ]);
    expect(mutant.stdout).toMatch(
      /accept\(3, f\(v1\)\)[^]*Violates SafeOrigin[^]*paxcheck explore --protocol register --mutant C4 -b 3/,
    );
  });

  test('exits with 64 for conflicting options', () => {
    expect(paxcheck('prove', '--mutants', '--mutant', 'A7').status).toBe(64);
    expect(paxcheck('prove', '-p', 'register', '--mutant', 'P3')).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('The register protocol has no mutant P3') as string,
    });
    expect(paxcheck('prove', '--mutant', 'A99').status).toBe(64);
  });
});

describe('paxcheck explain', () => {
  test('explains an invariant as JSON and with counterexamples, and exits with 64 for an unknown name', () => {
    expect(JSON.parse(paxcheck('explain', 'SafeAt', '--json').stdout)).toMatchObject({
      name: 'SafeAt',
      source: 'Paxos.tla, MsgInv (2a); PMS 2.2, P2c',
    });
    const { status, stdout } = paxcheck('explain', 'PromiseKept', '--run');
    expect(status).toBe(0);
    expect(stdout).toContain('Without promise-kept (A2):\n  Violated: PromiseKept');
    expect(paxcheck('explain', 'Paxos').status).toBe(64);
  });
});
