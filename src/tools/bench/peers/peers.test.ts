import { afterAll, describe, expect, it } from 'vitest';
import type { Peer, Text } from './peers.js';
import { Workshop } from './files.js';
import { limit } from './limit.js';
import { rumur } from './rumur.js';
import { packedText as rumurText } from './rumur-text.js';
import { spin } from './spin.js';
import { packedText as spinText } from './spin-text.js';
import { stateright } from './stateright.js';
import { Stopwatch } from '../stopwatch.js';
import type { Bounds } from './yardstick.js';

const small: Bounds = { acceptors: 3, ballots: 2, values: 2, symmetry: 'full', states: 443 };
const log: Bounds = { ...small, slots: 2, states: 30_261 };
const register: Bounds = { ...small, isRegister: true, symmetry: 'none', states: 1_777 };
const workshop = new Workshop();
afterAll(() => workshop.clear());

const count = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

describe('texts for peers', () => {
  it('have a step for each prepare, promise, vote and proposal (A=3 B=2 V=2)', () => {
    const steps = 2 + 2 * 3 * 2 + 2 * 2;
    expect(count(rumurText(small), /^rule "/gm)).toBe(steps);
    expect(count(spinText(small), /:: d_step/g)).toBe(steps);
  });

  it('bring the canonical form only where states are merged', () => {
    expect(rumurText(small)).toContain('settle');
    expect(rumurText({ ...small, symmetry: 'none' })).not.toContain('settle');
    expect(spinText({ ...small, symmetry: 'none' })).not.toContain('settle');
  });

  it('are refused by name where they do not fit (A=9 B=4)', () => {
    expect(() => spinText({ ...small, acceptors: 9, ballots: 4 })).toThrow(
      expect.objectContaining({ name: 'ToolError' }),
    );
  });

  // Stateright takes a minute to compile.
  const peers: readonly Peer[] = process.env.PAXCHECK_SLOW
    ? [rumur, spin, limit, stateright]
    : [rumur, limit];
  const installed = peers.filter((peer) => peer.missing() === undefined);
  const texts: readonly Text[] = process.env.PAXCHECK_SLOW ? ['packed', 'faithful'] : ['packed'];
  const tried = installed.flatMap((peer) =>
    [small, ...(peer.knowsAll ? [log, register] : [])].flatMap((bounds) =>
      texts.flatMap((text) =>
        peer.contenders(bounds, text).map((contender) => ({ ...contender, states: bounds.states })),
      ),
    ),
  );
  it.runIf(installed.length > 0).each(tried)(
    '$who, $mode: $states states (A=3 B=2 V=2, a log has two slots)',
    async ({ prepare, states }) => {
      const program = await prepare(workshop.newFolder());
      const { output } = await new Stopwatch(workshop.folder, 30).run(program);
      expect(program.read(output)?.count).toBe(states);
    },
  );
});

describe('stopwatch', () => {
  it('ends what takes too long', async () => {
    const run = await new Stopwatch(workshop.folder, 0.2).run({
      command: process.execPath,
      args: ['-e', 'setInterval(() => {}, 1000)'],
      read: () => undefined,
    });
    expect(run).toMatchObject({ tooSlow: true, exitCode: null });
  });

  it('a program that is not there is a run with a complaint', async () => {
    const run = await new Stopwatch(workshop.folder, 5).run({
      command: 'no-such-program',
      args: [],
      read: () => undefined,
    });
    expect(run.exitCode).not.toBe(0);
    expect(run.complaint).toContain('no-such-program');
  });
});
