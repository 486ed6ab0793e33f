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
export default ({ rounds = 10, max = 99, network, hasStepProperty, hasGoal, isSlow, isDeaf }) => nodeProtocol({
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
    ...(hasStepProperty ? [{ name: 'AnyStep', kind: 'step', holds: (_, { action }) => action.kind !== 'crash' }] : []),
    ...(hasGoal ? [{ name: 'AnyGoal', kind: 'recoverable', holds: () => true }] : []),
  ],
});`;
writeFileSync(join(folder, 'rounds.mjs'), MODEL);

/** The alarm rings after three ticks, or after five steps by way of three ignored messages. */
const DETOUR = `import { nodeProtocol } from 'paxcheck/model';
const send = ['hum', 'hum', 'hum', 'ring'].map((message) => ({ to: 'a', message }));
export default nodeProtocol({
  network: {},
  nodes: {
    callers: { names: ['c'], initial: false, steps: { call: (done) => done ? [] : { state: true, send } } },
    alarms: { names: ['a'], initial: 0,
      steps: { tick: (count) => count < 3 ? { state: count + 1 } : [] },
      receive: (_, message) => message === 'ring' ? { state: 3 } : [] },
  },
  properties: [
    { name: 'Silent', kind: 'state', holds: ({ nodes }) => nodes.alarms.a < 3 },
    { name: 'Rings', kind: 'possibility', holds: ({ nodes }) => nodes.alarms.a === 3 },
  ],
});`;
writeFileSync(join(folder, 'detour.mjs'), DETOUR);

const paxcheck = (args: string) => resultOf(startPaxcheck(args.trim().split(' '), { cwd: folder }));
const explore = (flags: string) => paxcheck(`explore --module rounds.mjs ${flags}`);
const exploreJson = async (flags: string): Promise<unknown> =>
  JSON.parse((await explore(`--json ${flags}`)).stdout);

const OBSTACLES = [
  ['--param network={} --param hasGoal=true', /--reduce is off, because .*loses no messages/],
  ['--param hasStepProperty=true', /--reduce is off, because .*AnyStep/],
] as const;

describe('explore --module --reduce', () => {
  it.each([
    '',
    '--exact',
    '--threads 2',
    '--param network={}',
    '--param hasStepProperty=true --invariant Bounded',
  ])('drops the dead messages on one thread (%s)', async (flags) => {
    expect(await exploreJson(`--reduce ${flags}`)).toMatchObject({
      verdict: 'conforms',
      distinct: 11,
      threads: 1,
      reduction: { applied: true },
    });
  });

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

  it('calls no run shortest that dead messages have made longer', async () => {
    const command = 'explore --module detour.mjs --reduce --verbose';
    const { stdout } = await paxcheck(command);
    expect(stdout).toContain('a shorter one may exist without --reduce), 5 steps');
    expect(stdout).toContain('A run that satisfies Rings, 5 steps');
    expect(stdout).not.toMatch(/shortest/i);
    expect(JSON.parse((await paxcheck(`${command} --json`)).stdout)).toMatchObject({
      violation: { length: 5, shorterMayExist: true },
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

describe('a search on sets of states', () => {
  /** Twelve counters from 0 to 3 have 4^12 states. The first three can add up to 9. */
  const COUNTERS = `import { nodeProtocol } from 'paxcheck/model';
export default ({ max = 9, throws = false, wraps = false }) => nodeProtocol({
  nodes: Object.fromEntries([...'abcdefghijkl'].map((name) =>
    [name, { names: [name], initial: 0, steps: { count: (n) => n < 3 ? { state: n + 1 } : wraps ? { state: 0 } : [] } }])),
  properties: [{ name: 'Small', kind: 'state', holds: ({ nodes }) => nodes.a.a + nodes.b.b + nodes.c.c <= max || (throws && missing) }],
});`;
  const file = join(folder, 'counters.mjs');
  writeFileSync(file, COUNTERS);
  const run = async (...flags: string[]) => {
    const args = ['explore', '--module', file, '--reduce', '--max-states', '30000', ...flags];
    const { status, stdout, stderr } = await resultOf(startPaxcheck(args));
    return { status, stderr, text: stdout.replaceAll(/\s+/g, ' ') };
  };

  it('counts all states, and says which statistics do not', async () => {
    const { status, text } = await run();
    expect(text).toMatch(/16,777,216 states.*sets of states.*only the first 20,\d+ states/);
    expect(status).toBe(0);
  });

  it('quotes an exception that lies beyond the limit', async () => {
    const { status, text } = await run('--param', 'max=8', '--param', 'throws=true');
    expect(text).toContain('exception: missing is not defined');
    expect(status).toBe(2);
  });

  it('announces a violation once, and shows a run that it does not call shortest', async () => {
    const { status, stderr, text } = await run('--param', 'max=8');
    expect(stderr.match(/Found a state that violates Small/g)).toHaveLength(1);
    expect(text).toContain('a shorter one may exist without --reduce), 9 steps');
    expect(status).toBe(1);
  });

  it('says that a violation lies beyond the limit, if every local state can lead to it', async () => {
    const { status, text } = await run('--param', 'max=8', '--param', 'wraps=true');
    expect(text).toContain('a reachable state violates Small');
    expect(status).toBe(2);
  });
});
