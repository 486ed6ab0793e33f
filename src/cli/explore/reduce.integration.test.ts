import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { resultOf, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const folder = temporaryFolder();

/**
 * A sender counts its rounds, and may announce each to a receiver that ignores everything. Ten
 * rounds give 2^11 - 1 states, or 11 without the messages. `isSlow` advances the clock by a minute.
 */
const MODEL = `import { nodeProtocol } from 'paxcheck/model';
const realNow = performance.now.bind(performance);
export default ({ rounds = 10, max = 99, network, hasStepProperty, isSlow, isDeaf }) => nodeProtocol({
  network,
  nodes: {
    senders: { names: ['s'], initial: 0, steps: { count(round) {
      if (isSlow) performance.now = () => realNow() + 60_000;
      const state = round + 1;
      if (state <= rounds) return [{ state }, { state, send: { to: 'r', message: state } }];
    } } },
    receivers: { names: ['r'], initial: null, receive: isDeaf ? undefined : () => {} },
  },
  properties: [
    { name: 'Bounded', kind: 'state', holds: ({ nodes }) => nodes.senders.s <= max },
    ...(hasStepProperty ? [{ name: 'AnyStep', kind: 'step', holds: () => true }] : []),
  ],
});`;
writeFileSync(join(folder, 'rounds.mjs'), MODEL);

const paxcheck = (args: string) => resultOf(startPaxcheck(args.trim().split(' '), { cwd: folder }));
const explore = (flags: string) => paxcheck(`explore --module rounds.mjs ${flags}`);
const exploreJson = async (flags: string): Promise<unknown> =>
  JSON.parse((await explore(`--json ${flags}`)).stdout);

const OBSTACLES = [
  ['--param network={}', /--reduce is off, because .*persistent/],
  ['--param hasStepProperty=true', /--reduce is off, because .*AnyStep/],
] as const;

describe('explore --module --reduce', () => {
  it.each(['', '--exact', '--threads 2', '--param hasStepProperty=true --invariant Bounded'])(
    'drops the dead messages on one thread (%s)',
    async (flags) => {
      expect(await exploreJson(`--reduce ${flags}`)).toMatchObject({
        verdict: 'conforms',
        distinct: 11,
        threads: 1,
        reduction: { applied: true },
      });
    },
  );

  it.each(OBSTACLES)('says why it is off, and searches every state (%s)', async (flags, reason) => {
    const { status, stdout } = await explore(`--reduce ${flags}`);
    expect(stdout).toMatch(reason);
    expect(stdout).toContain('2,047 states');
    expect(status).toBe(0);
  });

  it('gives a shortest counterexample, and a command that repeats the reduced search', async () => {
    const { stdout } = await explore('--reduce --param max=3');
    expect(stdout).toContain('Shortest counterexample, 4 steps');
    const repeated = await paxcheck(/^Save: +paxcheck (.*) > /m.exec(stdout)![1]!);
    expect(JSON.parse(repeated.stdout)).toMatchObject({
      violation: { length: 4 },
      reduction: { applied: true },
    });
  });

  it.each(['--random 5', '--graph states.dot'])('refuses %s', async (flags) => {
    const { status, stderr } = await explore(`--reduce ${flags}`);
    expect(stderr).toContain('cannot be combined');
    expect(status).toBe(64);
  });
});

describe('the advice to add --reduce', () => {
  it('follows a limit, and lets the same command finish', async () => {
    const flags = '--param rounds=40 --max-states 500';
    const stopped = await explore(flags);
    expect(stopped.status).toBe(2);
    const advisedFlag = /^Next: +Add (--\w+)/m.exec(stopped.stdout)![1]!;
    expect(await exploreJson(flags)).toHaveProperty('hint', expect.stringContaining(advisedFlag));
    const finished = await explore(`${flags} ${advisedFlag}`);
    expect(finished.stdout).toMatch(/^CONFORMS[^]*41 states[^]*^Reduced:/m);
  });

  it('appears once during a long search, and in its report', async () => {
    const { status, stdout, stderr } = await explore('--param isSlow=true --param rounds=12 -t 1');
    expect(stderr.match(/Add --reduce/g)).toHaveLength(1);
    expect(stdout).toContain('Add --reduce');
    expect(status).toBe(0);
  });

  it('is absent from a short search', async () => {
    expect((await explore('--param rounds=1')).stdout).not.toContain('--reduce');
  });

  it.each([
    ...OBSTACLES.map(([flags]) => flags),
    '--param isDeaf=true',
    '--graph states.dot',
    '--reduce',
  ])('is absent if it cannot help (%s)', async (flags) => {
    const { status, stdout, stderr } = await explore(`--param isSlow=true --max-states 5 ${flags}`);
    expect(stdout + stderr).not.toContain('Add --reduce');
    expect(status).toBe(2);
  });
});
