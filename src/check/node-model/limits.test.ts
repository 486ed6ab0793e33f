import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeGroup } from '../../../model/nodes/types.js';
import { checkModelTrace } from './check.js';
import type { ModelDeclarations, ModelLine } from './types.js';

type Options = Parameters<typeof checkModelTrace>[2] & ModelDeclarations;

/** Checks a node with a timer of `period` values, which no message shows. */
function check(lines: ModelLine[], period: number, options: Options, logLength = 0) {
  const servers: NodeGroup<{ timer: number; log: number[] }, string> = {
    names: ['s'],
    initial: { timer: 0, log: Array.from({ length: logLength }, () => 0) },
    steps: {
      tick: ({ timer, log }) => ({ state: { timer: (timer + 1) % period, log } }),
      ping: () => ({ send: { to: 's', message: 'ping' } }),
    },
  };
  const events = lines.map((data, index) => ({ file: 's', line: index + 1, node: 's', data }));
  return checkModelTrace(
    nodeProtocol({ nodes: { servers }, network: { loss: true }, properties: [] }),
    [{ ...options, node: 's', batches: events.map((event) => [event]) }],
    options,
  );
}

const pings = (length: number): ModelLine[] =>
  Array.from({ length }, () => ({ to: 's', message: 'ping' }));

describe('an unlogged counter below the limit on candidates', () => {
  it(
    'stops at the same line however long the trace is, with remedies that work',
    { tags: 'long' },
    async () => {
      const { verdict, gaps } = await check(pings(400), 20, { maxCandidates: 20 });
      expect(verdict).toBe('inconclusive');
      expect(gaps[0]!.remedy).toContain('"loggedSteps": ["tick"]');
      expect((await check(pings(4000), 20, { maxCandidates: 20 })).gaps).toEqual(gaps);
      const logged = pings(400).flatMap((ping) => [{ step: 'tick' }, ping]);
      const options = { maxCandidates: 20, loggedSteps: ['tick'] };
      expect((await check(logged, 20, options)).verdict).toBe('conforms');
      expect((await check(pings(400), 20, { maxCandidates: 40 })).verdict).toBe('conforms');
    },
  );

  it('stops sooner if the states are large', async () => {
    expect((await check(pings(50), 20, { maxCandidates: 20 })).verdict).toBe('conforms');
    expect((await check(pings(50), 20, { maxCandidates: 20 }, 640)).verdict).toBe('inconclusive');
  });
});

describe('a full heap', () => {
  function fullWhen(isFull: (eventsRead: number, handlerCalls: number) => boolean): Options {
    let hasFilled = false;
    return {
      complete: true,
      onProgress: (...counts) => {
        hasFilled = isFull(...counts);
      },
      isHeapFull: () => hasFilled,
    };
  }

  it.each([
    ['while reading', 1000, 1, fullWhen((events) => events > 10)],
    ['within the search for one line', 1, 1000, fullWhen((_, calls) => calls > 10)],
  ])('is a named limit %s', async (_, length, period, options) => {
    expect(await check(pings(length), period, options)).toMatchObject({
      verdict: 'inconclusive',
      gaps: [{ kind: 'memory-limit' }],
    });
  });

  it('keeps a mismatch that was being explained', async () => {
    const lines = [{ from: 's', message: 'pong' }, ...pings(9000)];
    const options = fullWhen((events) => events > 8000);
    expect(await check(lines, 1, options)).toMatchObject({
      verdict: 'deviates',
      gaps: [{ kind: 'memory-limit' }],
    });
  });
});
