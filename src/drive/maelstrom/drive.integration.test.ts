import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { driveMaelstrom } from './drive.js';
import { type MaelstromReport, composeMaelstromReport } from './report/report.js';
import type { MaelstromOptions } from './types.js';

const out = temporaryFolder();

/** Tests one node with a local store. `answer` is a statement that calls `reply`. */
async function driveNode(answer: string, options: MaelstromOptions = {}): Promise<MaelstromReport> {
  const script = `
    const store = new Map();
    function apply({ type, key, value, from, to }) {
      if (type !== 'write' && !store.has(key)) return { type: 'error', code: 20 };
      if (type === 'read') return { type: 'read_ok', value: store.get(key) };
      if (type === 'cas' && store.get(key) !== from) return { type: 'error', code: 22 };
      store.set(key, value ?? to);
      return { type: type + '_ok' };
    }
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      const reply = (fields) => console.log(
        JSON.stringify({ src: dest, dest: src, body: { ...fields, in_reply_to: body.msg_id } }));
      if (body.type === 'init') return reply({ type: 'init_ok' });
      ${answer};
    });`;
  const defaults = { nodeCount: 1, timeLimit: 2, rate: 300, faults: 'none', out };
  const result = await driveMaelstrom([process.execPath, '-e', script], {
    ...defaults,
    ...options,
  });
  return composeMaelstromReport(result, 'node', 'report.html');
}

describe('the verdict on Maelstrom nodes', () => {
  it('ignores a second reply that contradicts the first', async () => {
    const result = await driveNode(`reply(apply(body)); reply({ type: 'error', code: 11 })`);
    expect(result).toMatchObject({ verdict: 'conforms', tested: true });
    expect(result.irregularReplies.lateOrRepeated).toBeGreaterThan(0);
  });

  it('finds a write that took effect in spite of a definite error', async () => {
    const result = await driveNode(
      `const result = apply(body); reply(body.type === 'write' ? { type: 'error', code: 11 } : result)`,
      { timeLimit: 20 },
    );
    expect(result).toMatchObject({ verdict: 'unsafe', tested: true });
    expect(result.violation?.operations).toContainEqual(
      expect.objectContaining({ type: 'write', outcome: 'fail' }),
    );
  });

  it.each([
    ['refuses every request', `reply({ type: 'error', code: 11 })`],
    ['finds every key missing', `reply({ type: 'error', code: body.type === 'read' ? 20 : 13 })`],
  ])('is no pass if the node %s', async (_, answer) => {
    const result = await driveNode(answer, { timeLimit: 0.5 });
    expect(result).toMatchObject({ verdict: 'inconclusive', tested: false });
    expect(result.gaps[0]).toMatch(/most frequent error was 1[13]\./);
  });

  describe('with nodes that keep their data in a file', () => {
    const storeIn = (name: string): string => `
      const fs = require('node:fs');
      const file = ${JSON.stringify(join(out, name))};
      if (store.size === 0 && fs.existsSync(file))
        for (const [key, value] of JSON.parse(fs.readFileSync(file, 'utf8'))) store.set(key, value);
      if (dest !== 'n0') return reply({ type: 'error', code: 11 });
      const result = apply(body);
      fs.writeFileSync(file + '.new', JSON.stringify([...store]));
      fs.renameSync(file + '.new', file);
      reply(result)`;

    it('refuses the data of an earlier run, instead of reporting a violation', async () => {
      expect((await driveNode(storeIn('rerun'))).verdict).toBe('conforms');
      await expect(driveNode(storeIn('rerun'))).rejects.toThrow('must start empty');
    });

    it('cannot pass, because only the first cluster size is tested', async () => {
      const options = { nodeCount: undefined, timeLimit: 20, rate: 50 };
      const result = await driveNode(storeIn('sizes'), options);
      expect(result.verdict).toBe('inconclusive');
      expect(result.rounds.map(({ nodes }) => nodes.length)).toEqual([3]);
      expect(result.gaps).toEqual([expect.stringMatching(/keep their data.*--node-count/)]);
    }, 60_000);
  });

  it('is inconclusive if most requests were held back, and passes with the advised rate', async () => {
    const slowNode = `setTimeout(reply, 300, apply(body))`;
    const options = { concurrency: 4, rate: 40, timeLimit: 2 };
    const { verdict, gaps } = await driveNode(slowNode, options);
    expect([verdict, gaps]).toEqual([
      'inconclusive',
      [expect.stringContaining('of the 80 planned')],
    ]);
    const [, rate, timeLimit] = /--rate ([\d.]+) --time-limit (\d+)/.exec(gaps[0]!)!.map(Number);
    expect(rate! * timeLimit!).toBeGreaterThanOrEqual(80);
    expect((await driveNode(slowNode, { ...options, rate, timeLimit })).verdict).toBe('conforms');
  });

  it(
    'is inconclusive if time ends before a fault, and passes with the advised limit',
    { tags: 'needs-signals' },
    async () => {
      const options = { faults: 'pause', rate: 50 };
      const { verdict, gaps } = await driveNode('reply(apply(body))', { ...options, timeLimit: 1 });
      expect(verdict).toBe('inconclusive');
      const [, seconds] = /these faults: pause. Raise --time-limit to (\d+)/.exec(gaps.join())!;
      const advised = await driveNode('reply(apply(body))', {
        ...options,
        timeLimit: Number(seconds),
      });
      expect(advised.gaps).toEqual([]);
    },
  );

  it('is inconclusive if reads return strings', async () => {
    const result = await driveNode(
      `const result = apply(body); reply({ ...result, value: String(result.value) })`,
    );
    expect(result.verdict).toBe('inconclusive');
    expect(result.gaps.join()).toContain('another type');
  });

  it(
    'is inconclusive if the node serves only before the first fault',
    { tags: 'needs-signals' },
    async () => {
      const result = await driveNode(
        `if (process.listenerCount('SIGCONT') === 0) process.on('SIGCONT', () => store.set('stuck'));
       if (!store.has('stuck')) reply(apply(body))`,
        { faults: 'pause', timeLimit: 5 },
      );
      expect(result.verdict).toBe('inconclusive');
      expect(result.rounds[0]?.servedOnlyBeforeFaults).toBe(true);
    },
  );
});
